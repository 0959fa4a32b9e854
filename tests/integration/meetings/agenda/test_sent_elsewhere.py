"""A summons sent outside Klubba and a meeting held without it are recorded; nothing is sent."""

from datetime import date, time

import pytest
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.association.register.models import Record
from app.association.reminders.services import send_urgent_reminders
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideMethod, OutsideSending
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons, sent_elsewhere
from app.meetings.agenda.services.summons.reminders import find_reminder_day, set_reminder
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import meetings as make

MEETING = "/sammantraden/2017-02-24"
OUTSIDE = f"{MEETING}/kallelse/utanfor-klubba"
HOURS = {"opened_at": "09:05", "closed_at": "11:30"}


@pytest.fixture
def office_at(clock, as_user, world):
    def sign_in(moment):
        clock.stop(moment)
        return as_user(world.director)

    return sign_in


def record_outside_summons(office, sent_on):
    return office.post(OUTSIDE, data={"sent_on": sent_on, "method": "post", "after_version": "0"})


@pytest.mark.parametrize(("sent_on", "late"), [("2017-02-01", False), ("2017-02-22", True)])
def test_the_recorded_day_decides_and_no_mail_follows(db_session, director, meeting, office_at, outbox, sent_on, late):
    office = office_at("2017-02-23T10:00")
    set_reminder(db_session, actor=director, meeting=meeting, enabled=True)
    assert [record_outside_summons(office, sent_on).status_code for _ in range(2)] == [303, 303]

    (summons,) = deliveries.list_summonses(db_session, meeting.id)
    day = date.fromisoformat(sent_on)
    assert (summons.outside, summons.late) == (OutsideSending(day, OutsideMethod.POST), late)
    assert db_session.scalars(select(Record.dated).filter_by(case_id=meeting.case_id)).all() == [day]
    for path in ("/kallelse", "/kallelse/1"):
        words = office.get(MEETING + path).words
        assert f"utanför Klubba {sent_on}, med post" in words
        assert "Skickad av" not in words
        assert "på papper" not in words.lower()
    send_urgent_reminders(db_session)
    send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Snöstorm")
    assert len(deliveries.list_summonses(db_session, meeting.id)) == 1
    assert not outbox()


@pytest.mark.parametrize("sent_on", ["2017-02-21", "", "snart"])
def test_future_or_invalid_sending_date_is_refused(db_session, meeting, office_at, sent_on):
    office = office_at("2017-02-20T10:00")
    assert record_outside_summons(office, sent_on).status_code == 422
    assert deliveries.find_last_summons(db_session, meeting.id) is None


def test_a_revision_from_klubba_goes_to_everybody(db_session, world, director, meeting, office, outbox):
    record_outside_summons(office, "2017-01-02")
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Nytt avtal")
    make.send_summons(db_session, world, meeting)
    everybody = deliveries.load_convened(db_session, meeting).everybody
    assert {mail.recipient for mail in outbox()} == {person.email for person in everybody}


@pytest.mark.parametrize("sent_on", ["", "2017-02-10"])
def test_last_weeks_meeting_goes_straight_to_its_minutes(db_session, world, director, office_at, outbox, sent_on):
    office = office_at("2017-03-02T10:00")
    planned = {"held_on": "2017-02-24", "starts_at": "9", "ends_at": "12", "place": "Kansliet"}
    planned |= {"body_id": world.board.id, "version": "1"}
    assert office.post("/sammantraden/nytt?hallet=1", data=planned).location == f"{MEETING}/hallet"
    response = office.post(f"{MEETING}/hallet", data={**HOURS, "sent_on": sent_on})
    assert response.location == f"{MEETING}/protokoll/skriv"

    meeting = queries.get_meeting_on(db_session, date(2017, 2, 24))
    assert meeting.state is MeetingState.MINUTES_DRAFTING
    paragraph_edits.add_paragraph(db_session, actor=director, meeting=meeting, heading="Nytt avtal")
    facts = minutes.load_minutes(db_session, meeting.id)
    assert (facts.hours.starts_at, facts.hours.ends_at) == (time(9, 5), time(11, 30))
    assert not any(paragraph.added for paragraph in facts.paragraphs)
    recorded = [(row.outside_on, row.late) for row in deliveries.list_summonses(db_session, meeting.id)]
    assert recorded == ([(date(2017, 2, 10), False)] if sent_on else [])
    for path in ("", "/kallelse", "/narvaro", "/handelser", "/protokoll", "/las-handlingar"):
        assert office.get(MEETING + path, follow_redirects=True).status_code == 200
    assert not outbox()


def test_marking_as_held_requires_a_past_meeting_with_members(db_session, meeting, office_at):
    def post(now):
        return office_at(now).post(f"{MEETING}/hallet", data=HOURS).status_code

    for now in ("2017-02-23T12:00", "2017-02-24T10:00"):
        assert post(now) == 422
    for seat in db_session.scalars(select(Seat).filter_by(body_id=meeting.body_id)):
        seat.valid_from = date(2017, 3, 1)
    assert post("2017-03-02T10:00") == 422
    assert meeting.state is MeetingState.PLANNED

    office = office_at("2017-03-02T10:00")
    assert f"{MEETING}/hallet/uppdrag" in office.get(f"{MEETING}/hallet").text
    office.post(f"{MEETING}/hallet/uppdrag")
    assert post("2017-03-02T10:00") == 303


def test_a_revision_sent_outside_follows_the_first_summons_and_changes_something(db_session, director, meeting, clock):
    clock.stop("2017-02-15T10:00")

    def record(day, after_version):
        by_post = OutsideSending(date(2017, 2, day), OutsideMethod.POST)
        sent_elsewhere.record_outside_summons(
            db_session, actor=director, meeting=meeting, outside=by_post, after_version=after_version
        )

    record(10, after_version=0)

    with pytest.raises(DomainError, match=r"summons\.outside_too_early") as refusal:
        record(9, after_version=1)
    assert (refusal.value.field, refusal.value.details["first_day"]) == ("sent_on", "2017-02-10")
    with pytest.raises(DomainError, match=r"summons\.nothing_changed"):
        record(10, after_version=1)
    assert [row.outside_on for row in deliveries.list_summonses(db_session, meeting.id)] == [date(2017, 2, 10)]


def test_only_a_summons_that_klubba_is_to_send_gets_a_day_for_its_reminder(db_session, director, meeting, clock):
    clock.stop("2017-02-15T10:00")
    set_reminder(db_session, actor=director, meeting=meeting, enabled=True)

    assert find_reminder_day(db_session, meeting, is_to_be_sent=True) == date(2017, 2, 21)
    assert find_reminder_day(db_session, meeting, is_to_be_sent=False) is None
