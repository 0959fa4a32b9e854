"""A meeting that is adjourned to another day."""

from __future__ import annotations

import json
from datetime import date, time, timedelta

import pytest
from icalendar import Calendar
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.association.register.models import Record
from app.decisions.matters.queries import list_signed
from app.kernel.mail.outbox import messages_about
from app.meetings.calendar.notifications import build_feed
from app.meetings.minutes import documents, exchange
from app.meetings.minutes.queries.writing import list_day_adjournments, list_untold_resumptions
from app.meetings.minutes.services import adjourning, freezing, redating, taking_back
from app.meetings.minutes.services.session import close_meeting, remove_adjournment
from tests.factories import cycle
from tests.integration.meetings.minutes.outcome_help import HeldMeeting
from tests.integration.meetings.minutes.test_ways_out import DAY, act, refusal

RESUMED = cycle.HELD + timedelta(days=21)  # longer than a meeting can be planned for


@pytest.fixture
def sitting(db_session, world):
    meeting = cycle.create_summoned_meeting(db_session, world)
    cycle.open_with_duties(db_session, world, meeting)
    return HeldMeeting(db_session, world, meeting)


def build_values(sitting, **changed):
    values = {"starts_on": cycle.HELD, "starts_at": time(12), "resumes_on": RESUMED, "resumes_at": time(12)}
    return {"first_paragraph_id": sitting.about("Förlängning").id} | values | changed


def test_minutes_extract_and_decision_have_the_second_day(sitting, db_session, world, clock) -> None:
    act(sitting, adjourning.adjourn_to_day, **build_values(sitting))
    cycle.read_every_decision(db_session, world, sitting.meeting)
    clock.stop(cycle.AFTERNOON + timedelta(days=22))
    assert refusal(sitting, close_meeting, closed_at=time(13), closed_on=cycle.HELD) == "minutes.closed_before_resumed"
    act(sitting, close_meeting, closed_at=time(13))

    frozen = cycle.freeze_and_sign(db_session, world, sitting.meeting).data

    paragraph = sitting.about("Förlängning")
    assert frozen["sammantradesdatum"] == f"{cycle.HELD} och {RESUMED}"
    assert frozen["plats_och_tid"].endswith("den 18 november kl. 09.00–12.00 och den 9 december kl. 12.00–13.00")
    assert frozen["justeras_senast"] == (RESUMED + timedelta(days=14)).isoformat()
    assert [row["narvaro"] for row in frozen["paragrafer"][paragraph.place - 2 : paragraph.place + 1]] == [
        [],
        ["Sammanträdet ajourneras den 18 november 2016 kl. 12.00 och återupptas den 9 december 2016 kl. 12.00."],
        ["Paragrafen behandlas den 9 december 2016."],
    ]
    assert db_session.get_one(Record, sitting.row().record_id).dated == RESUMED
    assert [each.meeting_on for each in list_signed(db_session, paragraph.case_id)] == [RESUMED]
    common = {"pattern": "§ {nr}", "year": 2016, "posted": "", "certified_by": ("", ""), "town_and_day": ""}
    days = [
        documents.build_extract_context(frozen, numbers=[number], attested=[RESUMED] * 3, **common)["sammantradesdatum"]
        for number in (1, paragraph.number)
    ]
    assert days == [cycle.HELD.isoformat(), RESUMED.isoformat()]
    document = json.loads(exchange.export_meeting(db_session, cycle.HELD))
    assert document["minutes"]["adjournments"][0]["resumes_on"] == RESUMED.isoformat()
    assert list(exchange.RULES[0](document)) == []


def test_called_are_told_once_or_a_task_is_due(sitting, db_session, world, client, sign_in) -> None:
    row = act(sitting, adjourning.adjourn_to_day, **build_values(sitting))
    url = f"{DAY}/protokoll/ajournera?andra={row.id}"
    db_session.commit()
    sign_in(client, world.director)
    assert url in client.get("/oversikt").text
    assert "återupptas den 9 december 2016 kl. 12.00" in client.get(DAY).text
    assert url in client.get(f"{DAY}/protokoll/skriv?oppen={sitting.about('Förlängning').place}").text

    assert client.post(url, data=client.get(url).form()).location == f"{DAY}/protokoll/skriv"

    db_session.expire_all()
    act(sitting, adjourning.adjourn_to_day, **build_values(sitting, tell=True))  # as a second click
    assert len(list_day_adjournments(db_session, [sitting.meeting.id])) == 1
    messages = messages_about(db_session, subject_type="meeting", subject_id=sitting.meeting.id)
    assert {message.heading for message in messages} == {
        "Styrelsens sammanträde återupptas fredag den 9 december 2016 kl. 12.00"
    }
    assert [message.recipient for message in messages].count(world.chair.person.email) == 1
    assert list_untold_resumptions(db_session, cycle.HELD) == []


def test_feed_has_an_event_for_each_day(sitting) -> None:
    row = act(sitting, adjourning.adjourn_to_day, **build_values(sitting))
    feed = build_feed([sitting.meeting], adjournments=[row], name="Förbundet", charter=None, private=False)
    events = Calendar.from_ical(feed).walk("VEVENT")
    spans = [f"{event['dtstart'].dt:%F %H}–{event['dtend'].dt:%F %H}" for event in events]
    assert spans == [f"{cycle.HELD} 09–{cycle.HELD} 12", f"{RESUMED} 12–{RESUMED} 14"]
    assert len({event["uid"] for event in events}) == 2


def test_seat_that_ends_between_the_days_stops_the_lock(sitting, db_session, world) -> None:
    act(sitting, adjourning.adjourn_to_day, **build_values(sitting))
    db_session.scalars(select(Seat).filter_by(person_id=world.board_users[2].person_id)).one().valid_to = cycle.HELD
    problems = freezing.list_freezing_problems(db_session, sitting.facts)
    places = [problem.position for problem in problems if problem.code == "freeze.unseated_later"]
    assert places[0] == sitting.about("Förlängning").place
    assert "freeze.same_attendance" in {problem.code for problem in problems}


def test_last_day_can_be_changed_and_comes_back(sitting) -> None:
    planned = cycle.HELD + timedelta(days=1)
    act(sitting, redating.correct_day, held_on=cycle.HELD, ends_on=planned)
    row = act(sitting, adjourning.adjourn_to_day, **build_values(sitting, starts_on=planned))
    assert sitting.meeting.ends_on == RESUMED
    act(sitting, remove_adjournment, adjournment_id=row.id)
    assert sitting.meeting.ends_on == planned
    act(sitting, adjourning.adjourn_to_day, **build_values(sitting))
    act(sitting, taking_back.take_back_opening)
    assert sitting.meeting.ends_on == planned


@pytest.mark.parametrize(
    ("changed", "code"),
    [
        ({"resumes_on": cycle.HELD}, "break.not_later_day"),
        ({"resumes_on": date(2061, 1, 1)}, "break.not_later_day"),
        ({"starts_at": time(8)}, "break.out_of_order"),
        ({"starts_on": cycle.HELD + timedelta(days=2)}, "break.not_sitting"),
    ],
)
def test_impossible_adjournment_is_refused(sitting, changed, code) -> None:
    assert refusal(sitting, adjourning.adjourn_to_day, **build_values(sitting, **changed)) == code
