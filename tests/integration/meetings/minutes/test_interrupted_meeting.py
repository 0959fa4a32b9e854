"""An opened meeting can be taken back, given its right day, or recorded as not held."""

import json
from datetime import date, time, timedelta

import pytest
from sqlalchemy import func, select

from app.association.organisation.models import Seat
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import FormerMeetingDay
from app.meetings.agenda.queries.items.agenda import list_annexes, list_removal_entries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items.agenda import map_previous_meeting_names
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.calendar.queries import list_public_meetings
from app.meetings.minutes import exchange, models
from app.meetings.minutes.domain.facts import PropositionFacts
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, MotionKind, StatementKind
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.lifecycle import already_held, date_correction, not_held, undo_opening
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting, open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.voting.deliberation import save_proposition
from app.reporting.year_end.queries import list_held_meetings
from tests.factories import cycle
from tests.integration.meetings.minutes.outcome_help import HeldMeeting

DAY = f"/sammantraden/{cycle.HELD}"


def act(held_meeting, service, **values):
    return service(held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting, **values)


def refusal(held_meeting, service, **values) -> str:
    with pytest.raises(DomainError) as refused:
        act(held_meeting, service, **values)
    return refused.value.code


def list_waiting(held_meeting) -> list[str]:
    rows = agenda_queries.list_waiting_matters(
        held_meeting.session, body_id=held_meeting.world.board.id, day=cycle.HELD
    )
    return [row.heading for row in rows]


def plan(session, world, day: date):
    values = {"held_on": day, "starts_at": time(9), "ends_at": time(12), "place": "Kansliet"}
    return agenda_services.create_meeting(session, actor=cycle.office(world), body_id=world.board.id, **values)


def record_afterwards(session, world, day: date = cycle.HELD) -> HeldMeeting:
    recorded = HeldMeeting(session, world, plan(session, world, day))
    act(recorded, already_held.record_held_meeting, opened_at=time(9), closed_at=time(11))
    return recorded


@pytest.fixture(autouse=True)
def _after_the_meeting(world, clock):
    clock.stop(cycle.AFTERNOON + timedelta(days=3))


@pytest.fixture
def browser(client, sign_in, world):
    sign_in(client, world.director)
    return client


def test_opening_is_taken_back_and_what_was_typed_is_kept(held_meeting, db_session) -> None:
    row = held_meeting.row()
    mover = db_session.get_one(models.Attendance, held_meeting.facts.chair.id)
    row.notes = "Egen anteckning."
    motion = models.Motion(paragraph_id=row.id, position=1, kind=MotionKind.ADDITION, text="följa upp", movers=[mover])
    db_session.add(motion)
    db_session.add(models.Statement(paragraph_id=row.id, position=1, kind=StatementKind.NOTE, text="Tveksamt."))
    paragraph_edits.store_unsaved_text(db_session, actor=held_meeting.actor, paragraph_id=row.id, text="Osparat.")
    held_meeting.do(
        lambda s, paragraph_id, **_: s.add(
            models.Dissent(paragraph_id=paragraph_id, attendance_id=mover.id, motion_id=motion.id, notified_at=time(10))
        )
    )

    assert refusal(held_meeting, undo_opening.take_back_opening) == "opening.has_decisions"
    assert refusal(held_meeting, not_held.record_not_held, cause=NotHeldCause.NOBODY_CAME) == "opening.has_decisions"
    act(held_meeting, undo_opening.take_back_opening, nothing_decided=True)

    assert held_meeting.meeting.state is MeetingState.SUMMONED
    for table in (models.Minutes, models.Paragraph, models.Attendance, models.Motion, models.MotionMover):
        assert db_session.scalar(select(func.count()).select_from(table)) == 0
    entries = list_removal_entries(db_session, held_meeting.meeting.id)
    (kept,) = [entry.details for entry in entries if entry.details["heading"].startswith("Förlängning")]
    assert kept["notes"] == "Egen anteckning."
    assert [text for text in ("följa upp", "Tveksamt.", "Osparat.") if text not in kept["beside"]] == []
    cycle.hold(db_session, held_meeting.world, held_meeting.meeting)
    held_meeting.attested()
    assert held_meeting.facts.at(1).number == 1


def test_meeting_registered_as_held_returns_to_drafting_and_can_be_cancelled(db_session, world) -> None:
    recorded = record_afterwards(db_session, world)
    assert undo_opening.list_written(db_session, recorded.meeting) == []
    act(recorded, undo_opening.take_back_opening)
    assert recorded.meeting.state is MeetingState.DRAFTING
    act(recorded, send_summons.cancel_meeting, reason="Planerat av misstag.")
    assert recorded.meeting.state is MeetingState.CANCELLED


def test_numbered_paragraphs_stop_taking_back_but_not_a_new_day_in_their_year(held_meeting) -> None:
    act(held_meeting, minutes_lock.freeze_minutes)
    earlier = cycle.HELD - timedelta(days=1)
    assert refusal(held_meeting, date_correction.correct_day, held_on=earlier) == "opening.frozen"
    act(held_meeting, minutes_lock.unlock_minutes, reason="Fel dag.")
    assert refusal(held_meeting, undo_opening.take_back_opening) == "opening.numbered"
    assert refusal(held_meeting, not_held.record_not_held, cause=NotHeldCause.NOBODY_CAME) == "opening.numbered"
    assert (
        refusal(held_meeting, date_correction.correct_day, held_on=date(cycle.HELD.year - 1, 12, 30))
        == "redating.other_year"
    )
    act(held_meeting, date_correction.correct_day, held_on=earlier)
    version = cycle.freeze_and_sign(held_meeting.session, held_meeting.world, held_meeting.meeting)
    assert (version.data["datum"], version.data["paragrafer"][0]["tal"]) == (earlier.isoformat(), 1)
    assert refusal(held_meeting, date_correction.correct_day, held_on=cycle.HELD) == "redating.attested"


def test_corrected_day_takes_case_roster_series_and_next_agenda_along(db_session, world, clock) -> None:
    recorded = record_afterwards(db_session, world)
    new_day = date(cycle.HELD.year + 1, 1, 3)
    following = plan(db_session, world, new_day + timedelta(days=30))
    leaver = world.board_users[2].person_id
    db_session.scalars(select(Seat).filter_by(person_id=leaver)).one().valid_to = cycle.HELD
    assert refusal(recorded, date_correction.correct_day, held_on=new_day) == "redating.ahead"
    clock.stop(cycle.AFTERNOON + timedelta(days=90))

    act(recorded, date_correction.correct_day, held_on=new_day)

    assert recorded.meeting.case.heading == f"Styrelsens sammanträde {new_day}"
    assert recorded.facts.series == f"{world.board.id}:{new_day.year}"
    assert leaver not in {person.person_id for person in recorded.facts.attendees}
    assert any("3 januari" in clause.text for item in following.items for clause in item.clauses)


def test_edit_and_cancel_lead_to_the_ways_out(held_meeting, db_session, browser) -> None:
    db_session.commit()
    assert browser.get(f"{DAY}/andra").location == f"{DAY}/ratta-dag"
    assert browser.post(f"{DAY}/stall-in", data={"reason": "Fel."}).location == f"{DAY}/kunde-inte-hallas"
    moved = f"/sammantraden/{cycle.HELD + timedelta(days=1)}"
    form = browser.get(f"{DAY}/ratta-dag").form() | {"held_on": moved[-10:]}
    assert browser.post(f"{DAY}/ratta-dag", data=form).location == f"{moved}/protokoll/skriv"
    assert browser.get(DAY).location == moved
    form = browser.get(f"{moved}/angra-oppnandet").form()
    assert "Inget av de här besluten har fattats" in browser.post(f"{moved}/angra-oppnandet", data=form).words
    form["nothing_decided"] = "y"
    assert [browser.post(f"{moved}/angra-oppnandet", data=form).location for _ in range(2)] == [moved, moved]
    db_session.refresh(held_meeting.meeting)
    assert held_meeting.meeting.state is MeetingState.SUMMONED


@pytest.mark.parametrize("address", ["andra", "stall-in", "angra-oppnandet"])
def test_signed_meeting_points_to_a_correction(held_meeting, db_session, browser, address) -> None:
    held_meeting.attested()
    db_session.commit()
    advice = "Ta upp felet på nästa sammanträde" if address == "andra" else "Ett skrivfel rättas med en rättelse"
    assert advice in browser.get(f"{DAY}/{address}", follow_redirects=True).text


@pytest.mark.parametrize("step", [None, cycle.open_with_duties, cycle.hold])
def test_not_held_returns_the_matters_and_can_be_undone(db_session, world, step) -> None:
    due = HeldMeeting(db_session, world, cycle.create_summoned_meeting(db_session, world))
    following = plan(db_session, world, cycle.HELD + timedelta(days=30))
    if step:
        step(db_session, world, due.meeting)

    act(
        due,
        not_held.record_not_held,
        cause=NotHeldCause.NO_QUORUM,
        came_ids=[world.chair.person_id],
        nothing_decided=True,
    )

    assert (due.meeting.state, due.meeting.not_held_cause) == (MeetingState.CANCELLED, NotHeldCause.NO_QUORUM)
    assert list(db_session.scalars(select(models.Attendance.person_id))) == [world.chair.person_id]
    assert "Förlängning av tre insatser" in list_waiting(due)
    assert map_previous_meeting_names(db_session, world.board.id)[following] == ""
    assert list_held_meetings(db_session, cycle.HELD.year, also=None) == []
    document = json.loads(exchange.export_meeting(db_session, cycle.HELD))
    assert document["meeting"]["not_held_cause"] == "no_quorum"
    assert [problem for rule in exchange.RULES for problem in rule(document)] == []
    assert refusal(due, planning.reinstate_meeting) == "meeting.was_not_held"

    assert act(due, not_held.undo_not_held) == []
    assert (due.meeting.state, due.meeting.not_held_cause, list_waiting(due)) == (MeetingState.SUMMONED, None, [])
    act(due, open_meeting)


def test_not_held_refuses_what_cannot_be_true(held_meeting, db_session, world) -> None:
    chair = [world.chair.person_id]
    service = not_held.record_not_held
    assert refusal(held_meeting, service, cause=NotHeldCause.NOBODY_CAME, came_ids=chair) == "not_held.somebody_came"
    assert refusal(held_meeting, service, cause=NotHeldCause.NO_QUORUM) == "not_held.nobody_ticked"
    assert refusal(held_meeting, service, cause=NotHeldCause.OTHER) == "not_held.no_note"
    ahead = HeldMeeting(db_session, world, plan(db_session, world, cycle.HELD + timedelta(days=30)))
    assert refusal(ahead, service, cause=NotHeldCause.NOBODY_CAME) == "not_held.ahead"


def test_pages_say_that_the_meeting_could_not_be_held(held_meeting, db_session, world, browser) -> None:
    db_session.commit()
    assert "Skriv klart protokollet" in browser.get("/oversikt").text
    url = f"{DAY}/kunde-inte-hallas"
    values = {
        "cause": "no_quorum",
        "came_ids": [str(world.chair.person_id)],
        "note": "Snöstorm.",
        "nothing_decided": "y",
    }
    assert browser.post(url, data=browser.get(url).form() | values).location == DAY
    page = browser.get(DAY).text
    assert "fattas. Snöstorm." in page
    assert f"Närvarande: {world.chair.person.name}." in page
    for address in (DAY, f"/sammantraden?ar={cycle.HELD.year}", f"{DAY}/kallelse", f"{DAY}/svar"):
        text = browser.get(address).text.lower()
        assert "kunde inte hållas" in text or address.endswith("kallelse"), address
        assert "inställt" not in text, address
    assert "Skriv klart protokollet" not in browser.get("/oversikt").text
    assert browser.post(f"{url}/angra").location == DAY
    db_session.refresh(held_meeting.meeting)
    assert held_meeting.meeting.state is MeetingState.SUMMONED


def test_reinstated_meeting_stays_in_the_public_calendar(db_session, world) -> None:
    summoned = HeldMeeting(db_session, world, cycle.create_summoned_meeting(db_session, world))
    plan(db_session, world, cycle.HELD + timedelta(days=7))
    act(summoned, send_summons.cancel_meeting, reason="Snöoväder.", link="")
    act(summoned, planning.reinstate_meeting)
    assert list_public_meetings(db_session, cycle.HELD) == [summoned.meeting]


def summon(session, world) -> HeldMeeting:
    return HeldMeeting(session, world, cycle.create_summoned_meeting(session, world))


def test_not_held_and_its_undo_are_new_versions_for_the_calendars(db_session, world) -> None:
    due = summon(db_session, world)

    act(due, not_held.record_not_held, cause=NotHeldCause.NOBODY_CAME)
    assert due.meeting.calendar_sequence == 1
    assert list_public_meetings(db_session, cycle.HELD) == [due.meeting]

    act(due, not_held.undo_not_held)
    assert refusal(due, not_held.undo_not_held) == "not_held.not_recorded"
    assert due.meeting.calendar_sequence == 2


@pytest.mark.parametrize(("prepare", "is_read"), [(summon, True), (record_afterwards, False)])
def test_rule_o5_members_read_a_meeting_that_was_not_held_only_if_it_was_summoned(
    db_session, world, as_user, prepare, is_read
) -> None:
    act(prepare(db_session, world), not_held.record_not_held, cause=NotHeldCause.NOBODY_CAME)

    page = as_user(world.board_users[3]).get(f"{DAY}/dagordning")

    assert (page.status_code == 200) is is_read


def test_corrected_day_keeps_the_address_that_the_summons_has(held_meeting, db_session) -> None:
    act(held_meeting, date_correction.correct_day, held_on=date(2016, 11, 17))

    assert db_session.scalars(select(FormerMeetingDay.was_shared)).all() == [True]


def test_a_meeting_of_two_days_keeps_its_length_when_its_day_is_corrected(db_session, world) -> None:
    due = summon(db_session, world)
    act(due, open_meeting)
    act(due, date_correction.correct_day, held_on=cycle.HELD, ends_on=date(2016, 11, 19))
    act(due, close_meeting, closed_at=time(12), closed_on=date(2016, 11, 19))
    sequence = due.meeting.calendar_sequence

    for _ in range(2):
        act(due, date_correction.correct_day, held_on=date(2016, 11, 16))

    assert due.meeting.ends_on == due.facts.closed_on == date(2016, 11, 17)
    assert "17 november" in due.facts.paragraphs[-1].notes
    assert due.meeting.calendar_sequence == sequence + 1


def test_corrected_day_is_neither_after_the_justering_nor_before_the_board(held_meeting, clock) -> None:
    clock.move(days=30)

    assert (
        refusal(held_meeting, date_correction.correct_day, held_on=date(2016, 11, 29)) == "redating.after_attestation"
    )
    assert (
        refusal(held_meeting, date_correction.correct_day, held_on=date(2006, 11, 18)) == "meeting.no_members_that_day"
    )


def test_corrected_day_keeps_what_is_noted_of_somebody_whose_seat_had_ended(held_meeting, db_session, world) -> None:
    leaver = held_meeting.facts.by_person(world.board_users[3].person_id)
    arrival = {"kind": ChangeKind.ARRIVED, "from_paragraph_id": held_meeting.row().id}
    act(held_meeting, presence_changes.add_change, attendance_id=leaver.id, **arrival)
    db_session.scalars(select(Seat).filter_by(person_id=leaver.person_id)).one().valid_to = cycle.HELD

    act(held_meeting, date_correction.correct_day, held_on=date(2016, 11, 19))

    guest = held_meeting.facts.attendee(leaver.id)
    assert (guest.capacity, [change.kind for change in guest.changes]) == (Capacity.GUEST, [ChangeKind.ARRIVED])


def test_taking_back_drops_absences_and_the_rulings_annex_but_not_the_proposals(db_session, world) -> None:
    due = summon(db_session, world)
    item_id = next(item.id for item in due.meeting.items if item.case_id)
    proposed = act(due, annex_files.add_annex, item_id=item_id, filename="Förslag.txt", content=b"100 kr")
    act(due, open_meeting)
    act(
        due,
        annex_files.set_ruling_annex,
        item_id=item_id,
        paper=("Enligt beslutet", proposed.file_version_id, "a" * 16),
    )
    due.without_quorum()

    act(due, undo_opening.take_back_opening)

    assert [annex.title for annex in list_annexes(db_session, due.meeting.id)] == ["Förslag"]
    assert db_session.scalars(select(models.AttendanceChange)).all() == []


def test_the_words_of_a_proposition_are_shown_before_an_opening_is_taken_back(held_meeting) -> None:
    words = ["Ordföranden frågar om förslaget bifalls", "Ordföranden finner att det bifalls"]
    proposition = PropositionFacts(0, asked=words[0], found=words[1], winner=PROPOSAL, loser=REJECTION)
    held_meeting.do(save_proposition, proposition=proposition)

    written = undo_opening.list_written(held_meeting.session, held_meeting.meeting)

    assert [texts for _, texts in written if texts] == [words]
