"""The review round before signing: services and database (K7, UNL, ATT)."""

from datetime import UTC, datetime

import pytest
from sqlalchemy import delete, insert, select, update
from sqlalchemy.exc import DBAPIError

from app.association.reminders.models import Reminder
from app.association.reminders.services import send_urgent_reminders
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, db
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.review import queries, services
from app.meetings.review.models import ReviewComment, ReviewMark, ReviewReading, ReviewRefusal, ReviewReminder
from app.meetings.review.services.reminders import remind_signer
from tests.factories import cycle
from tests.factories.people import create_person


def build_actor(user, *seats):
    return Actor(user.id, user.person_id, user.person.name, frozenset(seats))


def list_review_emails(session, heading=""):
    rows = session.scalars(
        select(OutboxMessage).where(OutboxMessage.subject_type == "minutes_version").order_by(OutboxMessage.id)
    )
    return [row for row in rows if heading in row.heading]


def first_paragraph(session, meeting):
    return next(iter(queries.map_paragraph_ids(session, meeting.id).values()))


def add_comment(session, world, version, text="Klockslaget stämmer inte.", user=None, paragraph_id=None):
    return services.add_comment(
        session, actor=build_actor(user or world.chair), version_id=version.id, paragraph_id=paragraph_id, text=text
    )


def send_back(session, version, user, reason="Namnet på insatsen är fel."):
    return services.send_back(session, actor=build_actor(user), version_id=version.id, reason=reason)


def change_background(session, world, meeting, background):
    paragraph = next(p for p in cycle.load_minutes_facts(session, meeting).paragraphs if "Förlängning" in p.heading)
    paragraph_edits.save_paragraph(
        session,
        actor=cycle.office(world),
        meeting=meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading=paragraph.heading,
        background=background,
        clauses=list(paragraph.clauses),
        notes="",
        confirmed=True,
    )
    return paragraph


def test_rule_k7_every_signer_but_the_one_who_locks_gets_an_email_with_the_first_and_last_day(db_session, world):
    cycle.create_frozen_minutes(db_session, world)

    emails = list_review_emails(db_session)

    assert {email.recipient for email in emails} == {
        user.person.email for user in cycle.signers(world) if user is not world.director
    }
    assert "låstes den 21 november 2016" in emails[0].body
    assert "senast den 2 december 2016" in emails[0].body
    assert "/sammantraden/2016-11-18/justering\n" in emails[0].body
    assert "ändrad sedan förra gången" not in emails[0].body


def test_rule_k7_minutes_frozen_too_late_give_one_overdue_email(db_session, world, clock):
    meeting = cycle.create_closed_meeting(db_session, world)
    clock.stop(datetime(2016, 12, 3, 11, 0, tzinfo=UTC))

    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    send_urgent_reminders(db_session)

    assert len(list_review_emails(db_session)) == 2
    assert "Sista dagen var 2 december 2016. Justera så snart du kan." in list_review_emails(db_session)[0].body
    assert "Justera senast" not in list_review_emails(db_session)[0].body
    clock.stop(datetime(2016, 12, 9, 11, 0, tzinfo=UTC))
    send_urgent_reminders(db_session)
    assert len(list_review_emails(db_session, "Påminnelse")) == 3


def test_signer_without_an_email_address_gets_no_email(db_session, world):
    world.chair.person.email = ""

    _meeting, version = cycle.create_frozen_minutes(db_session, world)

    assert len(list_review_emails(db_session)) == 1
    assert queries.map_signer_emails(db_session, version.id)[world.chair.person_id] == ""


def test_a_signer_and_the_office_comment_and_it_is_in_the_log(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    place = first_paragraph(db_session, meeting)

    add_comment(db_session, world, version, paragraph_id=place)
    add_comment(db_session, world, version, "Det ska stå kl. 9.05.", world.administrator)

    rows = queries.list_comments(db_session, version)
    assert [(row.paragraph_id, row.written_by, row.open) for row in rows] == [
        (place, "Bo Almqvist", True),
        (None, "Inga Stolt", True),
    ]
    stored_comment = db_session.get(ReviewComment, rows[0].id)
    assert (stored_comment.signer_id, stored_comment.by_office) == (world.chair.person_id, False)
    log_entry = audit_log.list_entries(db_session, stored_comment)[0]
    assert log_entry.sentence == "kommenterade § 1 före justeringen"
    assert queries.open_comments_by_paragraph(db_session, rows[0].meeting_id)[place] == rows[:1]


@pytest.mark.parametrize(
    ("place", "words", "code"), [(None, "  ", "review.no_text"), (999_999, "Hej", "review.no_such_paragraph")]
)
def test_an_empty_comment_or_one_on_another_paragraph_is_refused(db_session, world, place, words, code):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)

    with pytest.raises(DomainError) as refusal:
        add_comment(db_session, world, version, words, paragraph_id=place)

    assert refusal.value.code == code


def test_comment_is_resolved_and_reopened(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    comment = add_comment(db_session, world, version)
    office = cycle.office(world)

    for _ in range(2):
        services.resolve_comment(db_session, actor=office, comment_id=comment.id)
    assert (comment.resolved_by, comment.resolved_at) == ("Maj Lindell", kernel_clock.now())
    for _ in range(2):
        services.reopen_comment(db_session, actor=office, comment_id=comment.id)

    assert queries.list_comments(db_session, version)[0].open
    assert [entry.action for entry in audit_log.list_entries(db_session, comment)] == [
        "review.reopened",
        "review.resolved",
        "review.commented",
    ]
    with pytest.raises(NotFound):
        services.resolve_comment(db_session, actor=office, comment_id=999)


def test_ready_mark_is_set_once_and_can_be_removed(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    chair = build_actor(world.chair)

    for _ in range(2):
        services.mark_ready(db_session, actor=chair, version_id=version.id)
    assert queries.list_ready_person_ids(db_session, version.id) == {world.chair.person_id}
    for _ in range(2):
        services.unmark_ready(db_session, actor=chair, version_id=version.id)

    assert queries.list_ready_person_ids(db_session, version.id) == set()


def test_only_signers_mark_ready_or_send_back(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)

    for act in (services.mark_ready, services.unmark_ready):
        with pytest.raises(DomainError) as refusal:
            act(db_session, actor=build_actor(world.vice_chair), version_id=version.id)
        assert refusal.value.code == "review.not_signer"
    with pytest.raises(DomainError) as refusal:
        send_back(db_session, version, world.vice_chair)
    assert refusal.value.code == "review.not_signer"


def test_rule_unl_sending_back_voids_the_signatures_and_notifies_the_office(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)

    send_back(db_session, version, world.board_users[2])

    db_session.refresh(meeting)
    assert meeting.state is MeetingState.MINUTES_DRAFTING
    assert version.void_reason == ("Kent Arvidsson skickade tillbaka texten: Namnet på insatsen är fel.")
    emails = list_review_emails(db_session, "skickat tillbaka")
    assert {email.recipient for email in emails} == {world.director.person.email, world.administrator.person.email}
    assert "Skäl: Namnet på insatsen är fel." in emails[0].body
    assert [row.name for row in queries.list_sent_back(db_session)] == ["Kent Arvidsson"]


def test_rule_unl_earlier_signers_are_notified_of_their_voided_signature(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    for user in (world.chair, world.director):
        cycle.sign(db_session, meeting, version, user)

    minutes_services.unlock_minutes(db_session, actor=cycle.office(world), meeting=meeting, reason="Fel belopp i § 57.")

    (email,) = list_review_emails(db_session, "gäller inte längre")
    assert email.recipient == world.chair.person.email  # the director unlocked it herself
    assert "Din underskrift av version 1 gäller inte längre." in email.body
    assert "Skäl: Fel belopp i § 57." in email.body


def test_sending_back_needs_a_reason(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)

    with pytest.raises(DomainError) as refusal:
        send_back(db_session, version, world.chair, "   ")

    assert (refusal.value.code, refusal.value.field) == ("review.no_reason", "reason")


def test_rule_unl_unlocked_or_attested_version_is_closed_for_review(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    send_back(db_session, version, world.chair)

    with pytest.raises(DomainError) as refusal:
        add_comment(db_session, world, version)
    assert refusal.value.code == "review.not_open"

    _other, attested_version = cycle.create_attested_minutes(db_session, world, cycle.date(2016, 12, 9))
    with pytest.raises(DomainError) as refusal:
        send_back(db_session, attested_version, world.chair)
    assert refusal.value.code == "review.not_open"


def test_reading_is_recorded_once_per_version_with_fingerprints(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    chair = world.chair.person_id
    for _ in range(2):
        services.record_reading(db_session, version=version, person_id=chair)
    send_back(db_session, version, world.chair)
    paragraph = change_background(db_session, world, meeting, "Tre insatser förlängs till sommaren.")

    second_version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    services.record_reading(db_session, version=second_version, person_id=chair)

    rows = queries.list_readings(db_session, second_version)
    assert [row.version_number for row in rows] == [1, 2]
    before, after = rows[0].fingerprints, rows[1].fingerprints
    assert [place for place in after if after[place] != before[place]] == [str(paragraph.number)]
    assert len(list_review_emails(db_session, "Ny lydelse")) == 2
    assert queries.list_sent_back(db_session) == []


def test_rule_k7_reminders_begin_on_day_ten_and_nobody_gets_two_the_same_day(db_session, world, clock):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)
    world.director.person.email = ""
    day = datetime(2016, 11, 27, 11, 0, tzinfo=UTC)  # the ninth

    def reminded_on(month, number, hour=11):
        clock.stop(datetime(2016, month, number, hour, 0, tzinfo=UTC))
        for _ in range(2):
            send_urgent_reminders(db_session)
        db_session.flush()
        return [email.recipient for email in list_review_emails(db_session, "Påminnelse")]

    clock.stop(day)
    send_urgent_reminders(db_session)
    attester = world.board_users[2].person.email
    assert list_review_emails(db_session, "Påminnelse") == []
    assert reminded_on(11, 28, hour=3) == []  # nobody is woken
    assert reminded_on(11, 28) == [attester]
    assert reminded_on(11, 29) == [attester]
    assert reminded_on(12, 2) == [attester] * 2
    assert reminded_on(12, 3) == [attester] * 3
    assert "Sista dagen var 2 december 2016." in list_review_emails(db_session, "Påminnelse")[-1].body
    assert "/2016-11-18/justering\n" in list_review_emails(db_session, "Påminnelse")[-1].body
    assert reminded_on(12, 8) == [attester] * 3
    assert reminded_on(12, 9) == [attester] * 4
    assert {row.sent_on.day for row in db_session.scalars(select(Reminder))} == {28, 2, 3, 9}


# These tests bypass the services to check the database constraints.


def assert_database_refuses(db_session, statement):
    """Assert that the database refuses a statement that bypasses the services."""
    db_session.flush()
    with pytest.raises(DBAPIError), db_session.begin_nested():
        db_session.execute(statement)


def build_insert(table, version, person_id, **values):
    defaults = {"minutes_version_id": version.id, "person_id": person_id, **values}
    return insert(table).values(**defaults)


def build_comment_insert(version, person_id, **values):
    return build_insert(
        ReviewComment,
        version,
        person_id,
        **{
            "by_office": False,
            "signer_id": person_id,
            "written_by": "Någon",
            "written_at": kernel_clock.now(),
            "text": "Hej",
            **values,
        },
    )


def test_rule_att_the_database_lets_only_signers_and_the_office_comment(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    other = create_person(db_session, "Ylva Främling")

    assert_database_refuses(db_session, build_comment_insert(version, other.id))
    assert_database_refuses(db_session, build_comment_insert(version, other.id, signer_id=world.chair.person_id))
    assert_database_refuses(db_session, build_comment_insert(version, other.id, signer_id=None))
    assert_database_refuses(db_session, build_comment_insert(version, world.chair.person_id, by_office=True))
    assert_database_refuses(db_session, build_comment_insert(version, world.chair.person_id, text=""))
    assert_database_refuses(db_session, build_comment_insert(version, world.chair.person_id, resolved_by="Maj"))


def test_rule_att_the_database_lets_only_signers_mark_send_back_and_read(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    other, now = create_person(db_session, "Ylva Främling"), kernel_clock.now()
    services.mark_ready(db_session, actor=build_actor(world.chair), version_id=version.id)
    refusal = {"name": "Ylva", "reason": "Fel", "refused_at": now}

    assert_database_refuses(db_session, build_insert(ReviewMark, version, other.id, marked_at=now))
    assert_database_refuses(db_session, build_insert(ReviewMark, version, world.chair.person_id, marked_at=now))
    assert_database_refuses(db_session, build_insert(ReviewRefusal, version, other.id, **refusal))
    assert_database_refuses(
        db_session, build_insert(ReviewRefusal, version, world.chair.person_id, **{**refusal, "reason": ""})
    )
    assert_database_refuses(db_session, build_insert(ReviewReading, version, other.id, read_at=now, fingerprints={}))
    assert_database_refuses(db_session, build_insert(ReviewReminder, version, other.id, sent_on=now.date()))


def test_rule_o4_comments_refusals_and_readings_are_immutable(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    comment = add_comment(db_session, world, version)
    services.record_reading(db_session, version=version, person_id=world.chair.person_id)
    send_back(db_session, version, world.chair)

    assert_database_refuses(db_session, update(ReviewComment).values(text="Något annat"))
    assert_database_refuses(db_session, delete(ReviewComment).where(ReviewComment.id == comment.id))
    assert_database_refuses(db_session, update(ReviewRefusal).values(reason="Något annat"))
    assert_database_refuses(db_session, delete(ReviewReading))


def test_reading_recorded_from_a_read_only_session_is_stored_once(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    outsider = create_person(db_session, "Ylva Främling")
    db_session.commit()
    chair = world.chair.person_id

    for person_id in (chair, chair, outsider.id):  # the database refuses the last, which is noted
        with db.new_session(read_only=True) as reading:
            services.record_reading_separately(reading, version=version, person_id=person_id)

    assert queries.has_read(db_session, version_id=version.id, person_id=chair)
    assert not queries.has_read(db_session, version_id=version.id, person_id=outsider.id)


def test_a_signer_without_an_address_is_not_said_to_be_reminded(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    world.chair.person.email = ""

    with pytest.raises(DomainError, match=r"review\.no_address"):
        remind_signer(db_session, actor=cycle.office(world), version=version, person_id=world.chair.person_id)

    assert db_session.scalars(select(Reminder)).all() == []
