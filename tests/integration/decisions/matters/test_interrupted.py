"""What becomes of an application at a meeting that does not go as planned."""

from datetime import time, timedelta

from app.decisions.matters.services.audit import list_findings
from app.funding.applications.domain.states import ApplicationState
from app.funding.rulings.queries import find_treatment_day
from app.funding.rulings.queries.agenda import list_placements
from app.funding.rulings.queries.extracts import list_decision_letters
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.lifecycle import (
    adjournment_days,
    date_correction,
    lost_quorum,
    not_held,
    undo_opening,
)
from app.meetings.minutes.services.lifecycle.open_and_close import set_times
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import board, cycle, meetings
from tests.factories.people import create_person
from tests.integration.meetings.minutes.outcome_help import HeldMeeting


def act(sitting, service, **values):
    return service(sitting.session, actor=cycle.office(sitting.world), meeting=sitting.meeting, **values)


def go_to_after(sitting, clock, days: int) -> None:
    clock.stop(sitting.meeting.hours.ends + timedelta(days=days))


def test_application_stays_on_the_agenda_through_a_new_day_and_taking_back(sitting, application, clock) -> None:
    go_to_after(sitting, clock, 2)
    act(sitting, date_correction.correct_day, held_on=sitting.meeting.held_on - timedelta(days=1))
    act(sitting, undo_opening.take_back_opening, nothing_decided=True)
    assert application.state is ApplicationState.ON_AGENDA
    assert len(list_placements(sitting.session, sitting.meeting.id)) == 1


def test_application_waits_while_the_meeting_is_not_held(sitting, application, clock) -> None:
    go_to_after(sitting, clock, 1)
    act(sitting, not_held.record_not_held, cause=NotHeldCause.NOBODY_CAME, nothing_decided=True)
    assert application.state is ApplicationState.READY_FOR_BOARD
    act(sitting, not_held.undo_not_held)
    assert application.state is ApplicationState.ON_AGENDA


def test_untreated_application_is_not_granted_and_waits(sitting, application) -> None:
    span = {"from_paragraph_id": sitting.paragraph.id, "to_paragraph_id": None}
    for person in sitting.facts.attendees:
        if person.seated and not (person.chairs or person.attests):
            act(sitting, presence_changes.add_change, attendance_id=person.id, kind=ChangeKind.ABSENT, **span)
    act(sitting, lost_quorum.leave_untreated, from_paragraph_id=sitting.paragraph.id)
    cycle.freeze_and_sign(sitting.session, sitting.world, sitting.meeting)
    assert (application.state, application.decided_on) == (ApplicationState.READY_FOR_BOARD, None)
    assert list_findings(sitting.session) == []


def test_application_is_decided_on_the_day_of_resumption(sitting, application, clock) -> None:
    first_day = sitting.meeting.held_on
    resumed = first_day + timedelta(days=7)
    go_to_after(sitting, clock, 8)
    times = {"starts_on": first_day, "starts_at": time(12), "resumes_on": resumed, "resumes_at": time(9)}
    act(sitting, adjournment_days.adjourn_to_day, first_paragraph_id=sitting.paragraph.id, **times)
    codes = {problem.code for problem in minutes_lock.list_freezing_problems(sitting.session, sitting.facts)}
    assert {"freeze.closed_before_resumed", "freeze.early_attestation"} <= codes
    act(sitting, set_times, opened_at=None, closed_at=time(10), closed_on=resumed, place="")
    cycle.freeze_and_sign(sitting.session, sitting.world, sitting.meeting)
    assert application.decided_on == resumed
    assert [letter.held_on for letter in list_decision_letters(sitting.session, [application.case_id])] == [first_day]
    assert list_findings(sitting.session) == []


def test_applicant_is_told_the_day_that_the_application_is_adjourned_to(db_session, world, clock, outbox) -> None:
    applicant = create_person(db_session, "Fatima Hadad")
    applicant.email = "fatima@medlefors.example"
    application = board.create_ready_application(db_session, world, applicant=applicant)
    meeting = meetings.create_meeting(db_session, world)
    board.place_on_agenda(db_session, world, application, meeting)
    meetings.send_summons(db_session, world, meeting)
    cycle.open_with_duties(db_session, world, meeting)
    sitting = HeldMeeting(db_session, world, meeting)
    go_to_after(sitting, clock, 0)
    held_on = sitting.meeting.held_on
    resumes_on = held_on + timedelta(days=14)
    paragraphs = cycle.load_minutes_facts(sitting.session, sitting.meeting).paragraphs
    own = next(each for each in paragraphs if each.case_id == application.case_id)
    days = {"starts_on": held_on, "starts_at": time(12), "resumes_on": resumes_on, "resumes_at": time(16), "tell": True}

    def count_notices() -> int:
        return sum("tas upp vid sammanträdet den" in email.body for email in outbox())

    row = act(sitting, adjournment_days.adjourn_to_day, **days, first_paragraph_id=paragraphs[own.place].id)
    assert (count_notices(), find_treatment_day(sitting.session, application)) == (0, held_on)
    act(sitting, adjournment_days.adjourn_to_day, **days, first_paragraph_id=own.id, replaces_id=row.id)
    assert (count_notices(), find_treatment_day(sitting.session, application)) == (1, resumes_on)
