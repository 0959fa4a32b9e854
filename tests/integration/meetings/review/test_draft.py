"""The chair reads and comments on the draft before the lock."""

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.review import queries, services
from app.meetings.review.models import REMOVED_COMMENT
from app.meetings.review.services import drafts
from tests.factories import cycle
from tests.factories.people import actor_for

PAGE = "/sammantraden/2016-11-18/granskning/utkast"


@pytest.fixture
def meeting(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    db_session.commit()
    return meeting


def post_comment(client, paragraph_id, text="Insatsen heter Coachen."):
    return client.post(f"{PAGE}/kommentera", data={"place": str(paragraph_id), "text": text})


def map_open_comments(db_session, meeting):
    db_session.expire_all()
    comments = queries.open_comments_by_paragraph(db_session, meeting.id)
    return {key: [row.text for row in rows] for key, rows in comments.items()}


def test_the_chair_gets_the_draft_and_the_secretary_gets_the_comments(
    db_session, world, meeting, office, as_user, outbox, counting
):
    paragraph = cycle.load_minutes_facts(db_session, meeting).at(5)
    before, chair = len(outbox()), as_user(world.chair)

    office.post(f"{PAGE}/skicka")
    assert chair.get(PAGE).status_code == 200
    post_comment(chair, paragraph.id)
    post_comment(chair, 0, "Fel lokal.")
    chair.post(f"{PAGE}/klar")
    chair.post(f"{PAGE}/klar")

    mails = outbox()[before:]
    secretary = world.director.person.email
    assert [mail.recipient for mail in mails] == [world.chair.person.email, secretary, secretary]
    assert PAGE in mails[0].body
    assert map_open_comments(db_session, meeting) == {paragraph.id: ["Insatsen heter Coachen."], None: ["Fel lokal."]}
    [task] = queries.list_meetings_with_open_comments(db_session)
    assert (task.comments, task.version_id, task.is_locked) == (2, None, False)
    assert office.get("/oversikt").tree.find(f".//a[@href='{PAGE}']") is not None
    meeting_id = meeting.id
    with counting() as statements:
        [row] = queries.open_comments_by_paragraph(db_session, meeting_id)[None]
        assert row.version_label == "utkast"
    assert len(statements) == 1
    office.post(f"/sammantraden/2016-11-18/granskning/kommentar/{row.id}/atgardad")
    assert list(map_open_comments(db_session, meeting)) == [paragraph.id]


def test_the_draft_does_not_exist_for_other_members(world, meeting, office, as_user):
    office.post(f"{PAGE}/skicka")

    for user in (world.board_users[2], world.auditor):
        client = as_user(user)
        answers = [client.get(PAGE), post_comment(client, 0), client.post(f"{PAGE}/klar")]
        assert [answer.status_code for answer in answers] == [404, 404, 404]
        assert client.post(f"{PAGE}/skicka").status_code in {403, 404}


def test_a_comment_outlives_its_paragraph_and_a_late_one_keeps_its_text(db_session, world, meeting, as_user):
    paragraph, chair = cycle.load_minutes_facts(db_session, meeting).at(5), as_user(world.chair)
    post_comment(chair, paragraph.id)

    paragraph_edits.remove_paragraph(db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id)
    late = post_comment(chair, paragraph.id, "En sak till.")

    [row] = queries.open_comments_by_paragraph(db_session, meeting.id)[None]
    assert row.paragraph_heading == paragraph.heading
    assert (late.status_code, late.value("text")) == (422, "En sak till.")


def test_the_lock_ends_the_draft_and_keeps_its_comments(db_session, world, meeting, as_user):
    chair = as_user(world.chair)
    post_comment(chair, 0, "Fel lokal.")

    version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    late = post_comment(chair, 0, "För sent.")

    assert (late.status_code, late.value("text")) == (422, "För sent.")
    assert [row.text for row in queries.list_comments(db_session, version)] == ["Fel lokal."]
    assert chair.get(PAGE).location == "/sammantraden/2016-11-18/justering"
    assert chair.get("/sammantraden/2016-11-18/granskning").status_code == 200


def test_the_draft_needs_another_chair_with_an_address_and_a_comment_needs_text(db_session, world, meeting):
    chair = actor_for(world.chair)

    with pytest.raises(DomainError, match=r"review\.no_chair"):
        drafts.send_draft(db_session, actor=chair, meeting=meeting)
    with pytest.raises(DomainError, match=r"review\.no_text"):
        drafts.comment_on_draft(db_session, actor=chair, meeting=meeting, paragraph_id=None, text=" ")
    world.chair.person.email = ""
    with pytest.raises(DomainError, match=r"review\.chair_without_email"):
        drafts.send_draft(db_session, actor=cycle.office(world), meeting=meeting)

    assert queries.list_draft_requests(db_session, meeting.id) == []
    assert queries.list_meeting_comments(db_session, meeting.id) == []


def test_a_comment_that_is_taken_back_keeps_who_dealt_with_it(db_session, world, meeting):
    chair = {"actor": actor_for(world.chair), "meeting": meeting}
    comment = drafts.comment_on_draft(db_session, paragraph_id=None, text="Fel lokal.", **chair)
    db_session.flush()
    services.resolve_comment(db_session, actor=cycle.office(world), comment_id=comment.id)

    drafts.remove_comment(db_session, comment_id=comment.id, **chair)

    db_session.flush()
    db_session.refresh(comment)
    assert (comment.text, comment.resolved_by) == (REMOVED_COMMENT, world.director.person.name)
