"""A § attested at once has a notice of its own, which leaves the meeting as it is (IMM, K19)."""

from datetime import date

import pytest

from app.decisions.notice_board import queries
from app.decisions.notice_board.services import postings, take_down
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from app.kernel.core.todo import tasks
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle, immediately

DAY = "/sammantraden/2016-11-18"


@pytest.fixture
def immediate_paragraph(db_session, world):
    """The meeting, while its minutes are a draft, with § 5 attested at once by its signers."""
    meeting, version = immediately.create_attested_paragraph(db_session, world)
    db_session.flush()
    return meeting, version.paragraph_id


def test_rule_imm_a_paragraph_attested_at_once_has_its_own_notice_the_same_day(db_session, immediate_paragraph, client):
    meeting, paragraph_id = immediate_paragraph

    (posting,) = queries.list_meeting_postings(db_session, meeting.id)
    assert (posting.paragraphs, posting.last_day) == ("§ 5", date(2016, 12, 12))
    assert posting.minutes_version.paragraph_id == paragraph_id
    assert meeting.state is MeetingState.MINUTES_DRAFTING
    assert posting.proof.data["inledning"].startswith("§ 5 i protokollet är omedelbart justerad")
    for address in ("/anslagstavla", f"/anslagstavla/{posting.id}"):
        words = client.get(address).words
        assert "§ 5 i styrelsens protokoll den 18 november 2016 är omedelbart justerad" in words
        assert "Resten av protokollet justeras och anslås för sig." in words
        assert "Paragraf § 5" in words


def test_rule_imm_only_the_whole_minutes_notice_advances_the_meeting(db_session, world, immediate_paragraph, clock):
    meeting, paragraph_id = immediate_paragraph
    clock.stop("2016-11-23T09:00")
    version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    for user in cycle.signers(world):
        cycle.sign(db_session, meeting, version, user)
    db_session.flush()

    assert meeting.state is MeetingState.POSTED
    assert len(queries.list_postings_about(db_session, meeting.id)) == 1
    take_down.take_down_due_notices(db_session)
    (paragraph_posting,) = queries.list_postings_about(db_session, meeting.id, paragraph_id)
    cycle.record_board_watch(db_session, clock.stop("2016-12-13T00:00"))
    take_down.take_down_due_notices(db_session)

    db_session.flush()
    db_session.expire_all()
    assert paragraph_posting.taken_down_at is not None
    assert paragraph_posting.down_on == paragraph_posting.take_down_on
    assert meeting.state is MeetingState.POSTED
    cycle.record_board_watch(db_session, clock.stop("2016-12-15T00:00"), clock.move(days=-2))
    clock.move(days=2)
    take_down.take_down_due_notices(db_session)
    assert meeting.state is MeetingState.FINAL


def test_rule_k19_a_physical_board_waits_for_the_paragraph_from_its_own_attestation(
    app, db_session, world, physical, immediate_paragraph, as_user, clock
):
    meeting, paragraph_id = immediate_paragraph
    text = "Sätt upp anslaget på Kansliets anslagstavla för den omedelbart justerade § 5 från den 18 november 2016"

    def map_task_deadlines():
        db_session.commit()
        with app.test_request_context():
            answers = tasks(db_session, cycle.office(world), kernel_clock.today())
            return {task.text: task.due for answer in answers for task in answer}

    assert map_task_deadlines()[text] == date(2016, 11, 23)
    office = as_user(world.director)
    page = office.get(f"{DAY}/efter")
    assert "§ 5 justerades omedelbart, 21 november 2016" in page.words
    action = f"{DAY}/anslag/tavla/{physical.id}/paragraf/{paragraph_id}"
    early_response = office.post(action, data={f"tavla-{physical.id}-paragraf-{paragraph_id}-posted_on": "2016-11-20"})
    assert early_response.status_code == 422
    assert "inte ha satts upp före den 2016-11-21" in early_response.words
    office.post(action, data=page.form(action))

    assert text not in map_task_deadlines()
    assert queries.list_missing_boards(db_session, meeting.id, paragraph_id) == []
    with pytest.raises(DomainError) as twice:
        postings.register_postings(
            db_session,
            actor=None,
            meeting_id=meeting.id,
            board_ids=[physical.id],
            posted_on=date(2016, 11, 21),
            paragraph_id=paragraph_id,
        )
    assert twice.value.code == "posting.already_up"


def test_rule_imm_the_meetings_page_tells_the_two_notices_apart(
    db_session, world, physical, immediate_paragraph, as_user
):
    meeting, _ = immediate_paragraph
    version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    for user in cycle.signers(world):
        cycle.sign(db_session, meeting, version, user)

    words = as_user(world.director).get(DAY).words

    assert "Anslaget om § 5 är inte registrerat på Kansliets anslagstavla" in words
    assert "Anslaget är inte registrerat på Kansliets anslagstavla" in words
    page = as_user(world.director).get(f"{DAY}/efter").words
    assert "Digital anslagstavla: § 5" in page
    assert "Digital anslagstavla: §§ 1–8" in page
