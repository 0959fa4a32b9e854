"""The machine's actions for people who leave, and for meetings that do not go as planned (I20)."""

from copy import deepcopy
from datetime import date, time, timedelta

from sqlalchemy import select

from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import departures, seat_takeover
from app.association.organisation.services.board_size import confirm_board_seats
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.funding.applications.domain.states import ApplicationState
from app.funding.applying.services import submissions
from app.funding.casework.services import intake
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision.standard_clauses import RETURNS
from app.meetings.minutes.domain.terms import SignerAbsence
from app.meetings.minutes.services.lifecycle import (
    adjournment_days,
    date_correction,
    lost_quorum,
    not_held,
    undo_opening,
)
from app.meetings.minutes.services.lifecycle.open_and_close import set_times
from app.meetings.minutes.services.signatures import substitute_signers
from tests.factories.people import create_login, create_person, create_seat
from tests.integration.decisions.matters.actions.deciding import take_back_assignment, undo
from tests.integration.decisions.matters.actions.preparing import mark_present
from tests.integration.decisions.matters.actions.registry import (
    BEFORE_OPENING,
    WRITING,
    action,
    cases,
    is_pending,
    meetings_in,
)
from tests.integration.decisions.matters.actions.signing import lock
from tests.integration.decisions.matters.model import QUORUM, SEATS, BrokenInvariant, Tenure, map_holders

DAY = timedelta(days=1)


def _list_held_days(office):
    held = [meeting.decided_on for meeting in office.meetings if meeting.state not in {*BEFORE_OPENING, "cancelled"}]
    return [*held, *office.session.scalars(select(PerCapsulamDecision.decided_on).filter_by(carried=True))]


def _list_staying(office, *, substitutes):
    """The chair stays, since she approves the payments."""
    open_ended = (each for each in office.tenures if each.last_day == date.max and each.first_day < clock.today())
    return [each for each in open_ended if each.seat and each.is_substitute == substitutes]


@action(2, lambda office: _list_staying(office, substitutes=False), steps_in=(False, False, True))
def resign(office, tenure, steps_in):
    """Her last day is yesterday, unless the board has met or decided per capsulam today."""
    session, today = office.session, clock.today()
    last_day = today if today in _list_held_days(office) else today - DAY
    seats = seat_queries.list_person_seats(session, tenure.person_id)
    seat = [each for each in seats if each.body_id == office.world.board.id and each.role is not Role.SUBSTITUTE][-1]
    offered = seat_takeover.propose_substitute(session, seat_id=seat.id, last_day=last_day)
    entitled = map_holders(office.tenures, last_day + DAY, substitutes=True).get(tenure.seat)
    if (offered and offered.person_id) != entitled:
        raise BrokenInvariant([("I20", f"{entitled} may step in, and {offered} is offered")])
    choices = departures.Choices([each.id for each in seats], {seat.id: offered.id} if steps_in and offered else {})
    departure = departures.record_departure(
        session, actor=office.actor, person_id=tenure.person_id, last_day=last_day, choices=choices
    )
    office.departures.append((departure.id, tenure.person_id, last_day, deepcopy(office.tenures)))
    tenure.last_day = last_day
    if choices.substitute_seat_ids:
        (substitute,) = (each for each in office.tenures if each.person_id == entitled)
        substitute.last_day = last_day
        office.tenures.append(Tenure(tenure.seat, entitled, is_substitute=False, first_day=last_day + DAY))


def _list_mistaken_departures(office):
    """The latest, if no meeting has been opened since."""
    return [each for each in office.departures[-1:] if all(day <= each[2] for day in _list_held_days(office))]


@action(1, _list_mistaken_departures)
def take_back_resignation(office, departure):
    departure_id, person_id, _, tenures = departure
    departures.take_back_departure(office.session, actor=office.actor, person_id=person_id, departure_id=departure_id)
    office.tenures = tenures
    office.departures.pop()


def _list_vacant_seats(office):
    return [seat for seat in range(SEATS) if seat not in map_holders(office.tenures, date.max)]


@action(3, _list_vacant_seats)
def appoint(office, seat):
    """The member sends a new ledamot from tomorrow."""
    session, world, first_day = office.session, office.world, clock.today() + DAY
    person = create_person(session, f"Nadja Ny{'a' * len(office.users)}", email=f"ny{len(office.users)}@alvby.example")
    create_seat(session, person, Role.REGULAR, body=world.board, member=world.members[seat], valid_from=first_day)
    office.users[person.id] = create_login(session, person)
    office.tenures.append(Tenure(seat, person.id, is_substitute=False, first_day=first_day))
    office.departures.clear()


@action(1, lambda office: office.departures[:1])
def confirm_seats(office, _departure):
    """The office takes the number that is proposed, whatever it is."""
    proposed = settings_queries.count_board_seats(office.session, clock.today()).seats
    confirm_board_seats(office.session, actor=office.actor, seats=proposed)


def _is_withdrawn(office, case):
    return office.get_application(case).state is ApplicationState.WITHDRAWN


@action(1, cases(lambda office, case: is_pending(office, case) and not _is_withdrawn(office, case)))
def withdraw_application(office, case):
    submissions.withdraw_application(office.session, **office.about_application(case))
    for paragraph in office.paragraphs:
        if paragraph.case is case and paragraph.is_open and (paragraph.proposed or paragraph.entered):
            paragraph.is_tabled, paragraph.is_dropped = False, True


@action(15, cases(_is_withdrawn))
def resume_application(office, case):
    intake.resume_application(office.session, **office.about_application(case))


def _forget_minutes(office, meeting):
    office.paragraphs[:] = [paragraph for paragraph in office.paragraphs if paragraph.meeting is not meeting]
    for pages in (office.editors, office.ballot_forms):
        for writer in [writer for writer, page in pages.items() if page[0].meeting is meeting]:
            del pages[writer]
    meeting.is_blocked, meeting.resumed_on = False, None
    meeting.words_id = None


@action(2, meetings_in(*WRITING))
def take_back_opening(office, meeting):
    undo_opening.take_back_opening(office.session, nothing_decided=True, **office.about_meeting(meeting))
    _forget_minutes(office, meeting)


@action(2, meetings_in("summoned", *WRITING))
def abandon(office, meeting):
    """Only the chair came."""
    office.test_clock.stop(f"{max(meeting.day, clock.today())}T17:00")
    came_ids, at = [office.world.chair.person_id], office.about_meeting(meeting)
    not_held.record_not_held(
        office.session, cause=NotHeldCause.NO_QUORUM, came_ids=came_ids, nothing_decided=True, **at
    )
    _forget_minutes(office, meeting)
    meeting.was_not_held = True


def _lacks_quorum(office):
    return meetings_in(*WRITING, where=lambda m: m.decides and len(office.list_serving(m)) < QUORUM)(office)


@action(6, _lacks_quorum)
def leave_untreated_and_lock(office, meeting):
    session = office.session
    first = minutes.load_minutes(session, meeting.id).paragraphs[1]
    lost_quorum.leave_untreated(session, from_paragraph_id=first.id, **office.about_meeting(meeting))
    open_ones = [p for p in office.paragraphs if p.meeting is meeting and p.is_open]
    lock(office, meeting)
    for paragraph in open_ones:
        paragraph.is_untreated = not (paragraph.is_tabled or paragraph.is_dropped)


def _take_back_answers_and_lock(office, meeting):
    """An untreated § cannot keep a question that was carried, and the lock says so."""
    for paragraph in office.paragraphs:
        while paragraph.meeting is meeting and paragraph.is_open and (paragraph.answers or paragraph.is_tabled):
            undo(office, paragraph)
            office.session.commit()
    leave_untreated_and_lock(office, meeting)


def give_up(office, meeting):
    """A meeting without a quorum has a way out, once its uppdrag are taken back (I15)."""
    for paragraph in office.paragraphs:
        while paragraph.meeting is meeting and paragraph.is_open and paragraph.assignments:
            take_back_assignment(office, paragraph)
            office.session.commit()
    refusals = []
    for way_out in (leave_untreated_and_lock, abandon, _take_back_answers_and_lock):
        try:
            return way_out(office, meeting)
        except DomainError as error:
            office.session.rollback()
            refusals.append((error.code, error.details))
    raise BrokenInvariant([("I15", f"no quorum, and no way out: {refusals}")])


def _is_free(office, day):
    return all(day not in {meeting.day, meeting.decided_on} for meeting in office.meetings)


def _list_plain_sittings(office):
    """List the open meetings where nobody has moved or voted, so that who served can still change."""
    busy = {p.meeting for p in office.paragraphs if p.motions or p.answers or p.at_once}
    return meetings_in(*WRITING, where=lambda meeting: meeting not in busy and not meeting.resumed_on)(office)


@action(2, lambda office: [m for m in _list_plain_sittings(office) if _is_free(office, m.day - DAY)])
def correct_day(office, meeting):
    date_correction.correct_day(office.session, held_on=meeting.day - DAY, **office.about_meeting(meeting))
    office.session.commit()
    meeting.day -= DAY
    office.editors.clear()
    mark_present(office, meeting, set(map_holders(office.tenures, meeting.day).values()))


def _list_adjournable(office):
    """The model has one attendance for a meeting, so the same people must have the seats on both days."""
    with_cases = [meeting for meeting in _list_plain_sittings(office) if _find_first_case(office, meeting)]
    last_days = {tenure.last_day for tenure in office.tenures}
    return [meeting for meeting in with_cases if _is_free(office, meeting.day + DAY) and meeting.day not in last_days]


def _find_first_case(office, meeting):
    return next((paragraph for paragraph in office.paragraphs if paragraph.meeting is meeting), None)


@action(3, _list_adjournable)
def adjourn(office, meeting):
    """The cases are decided on the next morning."""
    office.test_clock.stop(f"{max(meeting.day + DAY, clock.today())}T17:00")
    adjournment_days.adjourn_to_day(
        office.session,
        first_paragraph_id=_find_first_case(office, meeting).id,
        starts_on=meeting.day,
        starts_at=time(12),
        resumes_on=meeting.day + DAY,
        resumes_at=time(9),
        **office.about_meeting(meeting),
    )
    _close_on_next_day(office, meeting)


def _close_on_next_day(office, meeting):
    times = {"opened_at": time(9), "closed_at": time(14), "closed_on": meeting.day + DAY}
    set_times(office.session, place="Kansliet", **times, **office.about_meeting(meeting))
    meeting.resumed_on = meeting.day + DAY


def _list_resumed_without_postponement(office):
    return [
        meeting
        for meeting in meetings_in(*WRITING, where=lambda meeting: meeting.resumed_on)(office)
        if not any(each.outcome in RETURNS for each in minutes.load_minutes(office.session, meeting.id).paragraphs)
    ]


@action(6, _list_resumed_without_postponement)
def call_off_resumption(office, meeting):
    adjournment_days.call_off_resumption(
        office.session, nothing_decided=True, is_known=True, **office.about_meeting(meeting)
    )
    meeting.resumed_on = None
    for paragraph in office.paragraphs:
        if paragraph.meeting is meeting and not paragraph.is_dropped:
            paragraph.is_tabled, paragraph.is_untreated = False, True


def undo_call_off(office, meeting):
    """The meeting resumed after all, so its §§ have their decisions again."""
    adjournment_days.undo_call_off(office.session, **office.about_meeting(meeting))
    _close_on_next_day(office, meeting)
    for paragraph in office.paragraphs:
        if paragraph.meeting is meeting:
            paragraph.is_untreated = False


def _list_stand_ins(office):
    is_signing = {paragraph.meeting for paragraph in office.paragraphs if paragraph.at_once}
    meetings = meetings_in("frozen", where=lambda meeting: meeting.decides and meeting not in is_signing)(office)
    return [(m, each) for m in meetings for each in office.list_serving(m) if each not in m.signers]


@action(4, _list_stand_ins)
def replace_attester(office, target):
    meeting, stand_in_id = target
    (attester,) = minutes.load_minutes(office.session, meeting.id).attesters
    substitute_signers.replace_signer(
        office.session,
        person_id=attester.person_id,
        stand_in_id=stand_in_id,
        reason=SignerAbsence.PREVENTED,
        **office.about_meeting(meeting),
    )
    meeting.signers[-1] = stand_in_id
