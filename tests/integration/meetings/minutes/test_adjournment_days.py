"""A meeting that is adjourned to another day."""

import json
from datetime import date, time, timedelta

import pytest
import vobject
from icalendar import Calendar
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.association.register.models import Record
from app.decisions.matters.queries import list_signed
from app.kernel.database.storage import get_storage
from app.kernel.mail.message import build_message
from app.kernel.mail.outbox import messages_about
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.calendar.notifications import build_feed
from app.meetings.minutes import documents, exchange
from app.meetings.minutes.domain.decision.outcomes import NEVER_REACHED_SENTENCE, course_sentences
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.queries.draft_rows import list_day_adjournments, list_unannounced_resumptions
from app.meetings.minutes.queries.meeting_times import map_time_and_place
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle import adjournment_days, date_correction, not_held, undo_opening
from app.meetings.minutes.services.lifecycle.breaks import remove_adjournment
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs.paragraph_edits import move_paragraph
from tests.factories import cycle
from tests.integration.meetings.agenda.test_calendar_clients import CalendarClient
from tests.integration.meetings.minutes.outcome_help import HeldMeeting
from tests.integration.meetings.minutes.test_interrupted_meeting import DAY, act, list_waiting, plan, refusal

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
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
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
    row = act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    url = f"{DAY}/protokoll/ajournera?andra={row.id}"
    db_session.commit()
    sign_in(client, world.director)
    assert url in client.get("/oversikt").text
    assert "återupptas den 9 december 2016 kl. 12.00" in client.get(DAY).text
    assert url in client.get(f"{DAY}/protokoll/skriv?oppen={sitting.about('Förlängning').place}").text

    assert client.post(url, data=client.get(url).form()).location == f"{DAY}/protokoll/skriv"

    db_session.expire_all()
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, tell=True))  # as a second click
    assert len(list_day_adjournments(db_session, [sitting.meeting.id])) == 1
    messages = messages_about(db_session, subject_type="meeting", subject_id=sitting.meeting.id)
    assert {message.heading for message in messages} == {
        "Styrelsens sammanträde återupptas fredag den 9 december 2016 kl. 12.00"
    }
    assert [message.recipient for message in messages].count(world.chair.person.email) == 1
    assert list_unannounced_resumptions(db_session, cycle.HELD) == []


def test_the_new_day_is_added_moved_and_cancelled_in_a_calendar(sitting, world, outbox) -> None:
    def read_calendar():
        calendar = CalendarClient()
        for row in outbox():
            if row.calendar and row.recipient == world.board_users[4].person.email:
                calendar.receive(bytes(build_message(row, sender="klubba@forbund.example", storage=get_storage())))
        assert len({event.organizer.value for event in calendar.events.values()}) == 1
        return {uid: event.dtstart.value for uid, event in calendar.events.items()}

    for day in (RESUMED, RESUMED + timedelta(days=1)):
        row = act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, resumes_on=day, tell=True))
        shown = map_time_and_place(sitting.session, [sitting.meeting])
        feed = build_feed(
            [sitting.meeting], shown=shown, adjournments=[row], name="Förbundet", charter=None, private=True
        )
        assert list(read_calendar()) == [event.uid.value for event in vobject.readOne(feed.decode()).vevent_list]
        assert [start.date() for start in read_calendar().values()] == [cycle.HELD, day]

    act(sitting, adjournment_days.call_off_resumption, tell=True)

    assert list(read_calendar()) == [sitting.meeting.calendar_uid]


def test_feed_has_an_event_for_each_day(sitting) -> None:
    row = act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    shown = map_time_and_place(sitting.session, [sitting.meeting])
    feed = build_feed([sitting.meeting], shown=shown, adjournments=[row], name="Förbundet", charter=None, private=False)
    events = Calendar.from_ical(feed).walk("VEVENT")
    spans = [f"{event['dtstart'].dt:%F %H}–{event['dtend'].dt:%F %H}" for event in events]
    assert spans == [f"{cycle.HELD} 09–{cycle.HELD} 12", f"{RESUMED} 12–{RESUMED} 14"]
    assert len({event["uid"] for event in events}) == 2


def test_seat_that_ends_between_the_days_stops_the_lock(sitting, db_session, world) -> None:
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    db_session.scalars(select(Seat).filter_by(person_id=world.board_users[2].person_id)).one().valid_to = cycle.HELD
    problems = minutes_lock.list_freezing_problems(db_session, sitting.facts)
    places = [problem.position for problem in problems if problem.code == "freeze.unseated_later"]
    assert places[0] == sitting.about("Förlängning").place
    assert "freeze.same_attendance" in {problem.code for problem in problems}


def test_last_day_can_be_changed_and_comes_back(sitting) -> None:
    planned = cycle.HELD + timedelta(days=1)
    act(sitting, date_correction.correct_day, held_on=cycle.HELD, ends_on=planned)
    row = act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, starts_on=planned))
    assert sitting.meeting.ends_on == RESUMED
    act(sitting, remove_adjournment, adjournment_id=row.id)
    assert sitting.meeting.ends_on == planned
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    act(sitting, undo_opening.take_back_opening)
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
    assert refusal(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, **changed)) == code


@pytest.mark.parametrize("was_closed", [False, True])
def test_first_day_stands_when_the_meeting_never_resumes(sitting, db_session, world, clock, was_closed) -> None:
    first = sitting.about("Förlängning")
    later = sitting.facts.at(first.place + 1)
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, first_paragraph_id=later.id))
    cycle.read_every_decision(db_session, world, sitting.meeting)
    clock.stop(cycle.AFTERNOON + timedelta(days=22))
    if was_closed:
        act(sitting, close_meeting, closed_at=time(13))
    not_held_values = {"cause": NotHeldCause.NOBODY_CAME, "nothing_decided": True}
    assert refusal(sitting, not_held.record_not_held, **not_held_values) == "not_held.adjourned"

    act(sitting, adjournment_days.call_off_resumption, nothing_decided=True)

    assert refusal(sitting, not_held.record_not_held, **not_held_values) == "not_held.adjourned"
    if not was_closed:
        act(sitting, close_meeting, **sitting.facts.suggest_closing(cycle.AFTERNOON + timedelta(days=22)))
    frozen = cycle.freeze_and_sign(db_session, world, sitting.meeting).data
    rows = frozen["paragrafer"]
    assert (frozen["sammantradesdatum"], frozen["plats_och_tid"][-11:]) == (str(cycle.HELD), "09.00–12.00")
    assert [each.meeting_on for each in list_signed(db_session, first.case_id)] == [cycle.HELD]
    (sentence,) = rows[first.place]["narvaro"]
    assert sentence == (
        "Sammanträdet ajourneras den 18 november 2016 kl. 12.00 till den 9 december 2016 kl. 12.00, "
        "men återupptas inte."
    )
    assert {(*row["beslut"], *row["anteckningar"]) for row in rows[first.place :]} == {(NEVER_REACHED_SENTENCE,)}
    assert "avslutat" not in json.dumps(rows[-1], ensure_ascii=False)
    assert list_waiting(sitting) == [later.heading]
    assert json.loads(exchange.export_meeting(db_session, cycle.HELD))["minutes"]["adjournments"][0]["is_called_off"]


def test_second_day_is_called_off_in_advance_told_and_undone(sitting, db_session, world, as_user, outbox) -> None:
    decided = sitting.about("Förlängning").clauses
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, tell=True))
    office = as_user(world.director)
    url = f"{DAY}/protokoll/aterupptas-inte"
    assert url in office.get(f"{DAY}/kunde-inte-hallas").text

    office.post(url, data={})
    assert url in office.get("/oversikt").text
    office.post(url, data=office.get(url).form())

    assert url not in office.get("/oversikt").text
    assert outbox()[-1].heading == "Styrelsens sammanträde återupptas inte fredag den 9 december 2016 kl. 12.00"
    db_session.expire_all()
    assert (sitting.meeting.ends_on, sitting.about("Förlängning").clauses) == (None, ())
    assert office.get(f"{DAY}/protokoll/skriv?oppen={sitting.about('Förlängning').place}").status_code == 200
    db_session.commit()

    office.post(url, data={"do": "undo"})
    db_session.expire_all()
    assert (sitting.meeting.ends_on, sitting.about("Förlängning").clauses) == (RESUMED, decided)


def test_calling_off_asks_about_decisions_and_its_undo_changes_no_outcome(sitting, world, as_user) -> None:
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    sitting.do(outcomes.set_outcome, outcome=Outcome.TABLED)
    assert refusal(sitting, adjournment_days.call_off_resumption, nothing_decided=True) == "break.has_postponed"
    sitting.do(outcomes.set_outcome, outcome=Outcome.FILED)
    sitting.do(outcomes.set_closed_doors, closed=True)
    filed = sitting.about("Förlängning")
    assert refusal(sitting, adjournment_days.call_off_resumption) == "break.has_decisions"
    office = as_user(world.director)
    url = f"{DAY}/protokoll/aterupptas-inte"
    assert filed.heading in office.get(url).words

    assert office.post(url, data={"nothing_decided": "y"}).status_code == 303

    sitting.session.expire_all()
    assert (sitting.row().outcome, course_sentences(sitting.facts, filed.place)) == (Outcome.UNTREATED, [])
    act(sitting, adjournment_days.undo_call_off)
    assert (sitting.row().outcome, sitting.row().texts) == (Outcome.FILED, filed.clauses)


def test_opening_stands_while_people_expect_the_second_day(sitting, outbox) -> None:
    sitting.meeting.digital_link = "https://video.example.org/styrelsen"
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, tell=True))
    assert f"Delta digitalt: {sitting.meeting.digital_link}" in outbox()[-1].body
    assert refusal(sitting, undo_opening.take_back_opening) == "opening.resumption_stands"
    act(sitting, adjournment_days.call_off_resumption)
    assert refusal(sitting, undo_opening.take_back_opening) == "opening.resumption_stands"
    act(sitting, adjournment_days.call_off_resumption, tell=True)

    act(sitting, undo_opening.take_back_opening)

    assert sitting.meeting.state == "summoned"


@pytest.mark.parametrize("is_announced", [False, True])
def test_removing_an_adjournment_cancels_the_day_for_those_who_were_told(sitting, outbox, is_announced) -> None:
    before = len(outbox())
    row = act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, tell=is_announced))
    told = outbox()[before:]

    act(sitting, remove_adjournment, adjournment_id=row.id)

    cancelled = [(mail.recipient, mail.calendar_method) for mail in outbox()[before + len(told) :]]
    assert (bool(told), cancelled) == (is_announced, [(mail.recipient, "CANCEL") for mail in told])


def test_days_between_show_the_resumption_and_not_today(sitting, world, as_user, clock) -> None:
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting, resumes_at=time(16)))
    clock.stop(cycle.AFTERNOON + timedelta(days=5))
    office = as_user(world.director)
    for page in (office.get("/oversikt"), office.get("/sammantraden"), as_user(world.chair).get("/oversikt")):
        assert "kl. 16.00, fortsättning från den 18 november" in page.words.lower()
        assert [
            text for text in ("sammanträder i dag", "Sammanträde i dag", "I dag,", "Led mötet") if text in page.words
        ] == []
    assert "kl. 09.00, återupptas fredag den 9 december kl. 16.00" in office.get(DAY).words
    clock.stop(f"{RESUMED}T08:00")
    assert "sammanträder i dag kl. 16.00" in as_user(world.director).get("/oversikt").words


def test_meeting_during_the_adjournment_does_not_file_its_minutes(sitting, db_session, world) -> None:
    between = plan(db_session, world, cycle.HELD + timedelta(days=7))
    (item,) = [
        row for row in list_item_entities(db_session, between.id) if row.standing is StandingPart.PREVIOUS_MINUTES
    ]
    proposed = item.clauses[0].text
    row = act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    assert item.clauses[0].text != proposed
    act(sitting, remove_adjournment, adjournment_id=row.id)
    assert item.clauses[0].text == proposed


def test_an_adjournment_needs_a_paragraph_before_it(sitting) -> None:
    values = build_values(sitting, first_paragraph_id=sitting.facts.at(1).id)

    assert refusal(sitting, adjournment_days.call_off_resumption) == "break.none_to_call_off"
    assert refusal(sitting, adjournment_days.adjourn_to_day, **values) == "break.no_paragraph_before"


def test_a_withdrawn_item_stays_withdrawn_when_the_second_day_is_called_off_and_on(sitting) -> None:
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    sitting.do(outcomes.set_outcome, outcome=Outcome.WITHDRAWN)

    act(sitting, adjournment_days.call_off_resumption)
    assert (sitting.row().outcome, sitting.row("Förstudie").outcome) == (Outcome.WITHDRAWN, Outcome.UNTREATED)
    assert refusal(sitting, adjournment_days.adjourn_to_day, **build_values(sitting)) == "break.called_off"

    for _ in range(2):
        act(sitting, adjournment_days.undo_call_off)
    assert (sitting.row().outcome, sitting.row("Förstudie").outcome) == (Outcome.WITHDRAWN, Outcome.NONE)


@pytest.mark.parametrize("is_planned_for_two_days", [False, True])
def test_a_corrected_first_day_leaves_the_days_of_resumption(sitting, is_planned_for_two_days) -> None:
    day = timedelta(days=1)
    if is_planned_for_two_days:
        act(sitting, date_correction.correct_day, held_on=cycle.HELD, ends_on=cycle.HELD + day)
    first = act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    later = {"starts_on": RESUMED, "starts_at": time(15), "resumes_on": RESUMED + day}
    values = build_values(sitting, first_paragraph_id=sitting.about("Förstudie").id, **later)
    second = act(sitting, adjournment_days.adjourn_to_day, **values)
    assert refusal(sitting, date_correction.correct_day, held_on=RESUMED) == "redating.after_resumption"

    act(sitting, date_correction.correct_day, held_on=cycle.HELD - day)

    assert (first.starts_on, first.resumes_on) == (cycle.HELD - day, RESUMED)
    assert (second.starts_on, sitting.meeting.ends_on) == (RESUMED, RESUMED + day)
    assert first.planned_ends_on == (cycle.HELD if is_planned_for_two_days else None)


def test_an_adjournment_is_a_new_version_for_the_calendars(sitting) -> None:
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))

    assert sitting.meeting.calendar_sequence == 1


def test_moving_another_paragraph_leaves_the_start_of_the_second_day(sitting, db_session) -> None:
    act(sitting, adjournment_days.adjourn_to_day, **build_values(sitting))
    first = sitting.about("Förlängning")
    moved = sitting.facts.at(first.place - 1)

    act(sitting, move_paragraph, paragraph_id=moved.id, step=-1)

    assert sitting.facts.by_id(moved.id).place == moved.place - 1
    assert [row.paragraph_id for row in list_day_adjournments(db_session, [sitting.meeting.id])] == [first.id]
