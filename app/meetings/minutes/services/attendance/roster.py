"""Builds a meeting's roster (its ``Attendance`` rows) from the seats on its day, and updates it if they change.

The roster is created when the meeting is opened. A person's ``Capacity`` is her role in it, such as chair or guest.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.domain.offices import covers
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import memo
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.meeting.meetings import list_meetings_in_states
from app.meetings.minutes import queries
from app.meetings.minutes.domain.attendance import seat_comparison
from app.meetings.minutes.domain.facts import NO_DELIBERATION, WRITING_STATES, MinutesFacts
from app.meetings.minutes.domain.terms import Capacity, Mode
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.access import audit_roster_change, require_writable
from app.meetings.minutes.services.attendance import roll_call
from app.meetings.minutes.services.attendance.roll_call import NON_MEMBER_CAPACITIES

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_CHAIRING_CAPACITIES = (Capacity.CHAIR, Capacity.VICE_CHAIR)


def seat_coming_substitutes(session: Session, meeting: Meeting, roster: Sequence[Attendance]) -> None:
    """Let the substitutes who will attend, and who replace nobody, serve in their own member's vacant seats."""
    coming = {row.id for row in roster if row.capacity is Capacity.SUBSTITUTE and row.present and not row.replaces_id}
    if coming:
        roll_call.seat_in_own_vacancies(session, meeting, coming)


def build_initial_roster(session: Session, meeting: Meeting) -> list[Attendance]:
    """Build the roster of members, office and guests. Presence is prefilled from the replies to the summons."""
    rows_by_person: dict[int, Attendance] = {}
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    for seat in seats:
        rows_by_person.setdefault(seat.person_id, _build_member_attendance(seat))
    office_seats = seat_queries.list_office_seats(session, meeting.held_on)
    # The office's seats begin at set-up, which may be after a meeting that is recorded afterwards.
    for seat in office_seats or seat_queries.list_office_seats(session, clock.today()):
        official = Attendance(person_id=seat.person_id, capacity=Capacity.OFFICIAL, present=seat.role is Role.DIRECTOR)
        official.title = seat.title or seat.role_word
        rows_by_person.setdefault(seat.person_id, official)
    for person in draft_rows.list_invited_guests(session, meeting.id):
        guest = Attendance(person_id=person.id, capacity=Capacity.GUEST, present=False)
        guest.title, guest.organisation = person.title, person.organisation
        rows_by_person.setdefault(person.id, guest)
    people = list(rows_by_person.values())
    for position, row in enumerate(people, start=1):
        row.meeting_id, row.position = meeting.id, position
    roll_call.prefill_from_replies(people, agenda_queries.list_replies(session, meeting.id))
    _assign_default_duties(people)
    return people


def is_roster_untouched(session: Session, meeting: Meeting, facts: MinutesFacts) -> bool:
    """Return whether the roster is what the opening made it, and nothing refers to it."""

    def summarize(rows: Sequence[Attendance]) -> list[tuple[object, ...]]:
        names = ("person_id", "capacity", "present", "title", "organisation", "chairs", "takes_minutes", "attests")
        return [(*(getattr(row, name) or None for name in names), row.mode or Mode.IN_ROOM) for row in rows]

    has_changes = any(person.changes for person in facts.attendees)  # such as arrivals, departures and recusals
    if has_changes or any(paragraph.deliberation != NO_DELIBERATION for paragraph in facts.paragraphs):
        return False
    rows = draft_rows.list_attendances(session, meeting.id)
    is_plain = not any(row.replaces_id or row.mode_reason or row.signing_stand_in_id for row in rows)
    return is_plain and summarize(rows) == summarize(build_initial_roster(session, meeting))


def delete_roster(session: Session, meeting: Meeting) -> None:
    """Delete the meeting's attendance. Motions, ballots and other rows that refer to it must be deleted first."""
    for change in draft_rows.list_attendance_changes(session, meeting.id):
        session.delete(change)
    rows = draft_rows.list_attendances(session, meeting.id)
    for row in rows:  # they refer to each other
        row.replaces_id = None
        row.signing_stand_in_id = None
        row.unsigned_because = None
    session.flush()
    for row in rows:
        session.expire(row)
        session.delete(row)
    session.flush()


def rebuild_roster(session: Session, meeting: Meeting) -> None:
    """Replace an untouched roster with the one that the seats of the meeting's day give."""
    delete_roster(session, meeting)
    roster = build_initial_roster(session, meeting)
    session.add_all(roster)
    session.flush()
    seat_coming_substitutes(session, meeting, roster)


def _build_member_attendance(seat: seat_queries.SeatRow) -> Attendance:
    capacity = seat_comparison.CAPACITIES[seat.role]
    return Attendance(
        person_id=seat.person_id,
        capacity=capacity,
        member_organisation_id=seat.member_organisation_id,
        present=capacity is not Capacity.SUBSTITUTE,
    )


def list_body_seats(session: Session, body_id: int) -> list[seat_queries.SeatRow]:
    return memo.memoize(session, f"seats:{body_id}", lambda: seat_queries.list_body_seats(session, body_id=body_id))


def list_seat_changes(session: Session, facts: MinutesFacts) -> list[seat_comparison.SeatChange]:
    """List how the roster differs from the seats. A register without any seat on the day is taken as incomplete."""
    seats = [seat for seat in list_body_seats(session, facts.body_id) if covers(seat, facts.held_on)]
    return seat_comparison.list_seat_changes(facts, seats) if seats else []


def follow_seats(session: Session, actor: Actor | None) -> None:
    """Let the rosters of unlocked minutes follow the seats, where that changes nobody's service.

    The changes are tried together, since a leaver and her successor offset each other, and then one by one. One that
    is refused, or would alter who serves or the quorum, is left for a person: see :func:`sync_roster_with_seats`.
    """
    for meeting in list_meetings_in_states(session, WRITING_STATES):
        agenda_queries.lock_meeting(session, meeting.id)
        changes = list_seat_changes(session, queries.load_minutes(session, meeting.id))
        if changes and not _try_changes(session, actor, meeting, changes):
            for change in changes:
                _try_changes(session, actor, meeting, [change])


def _try_changes(
    session: Session, actor: Actor | None, meeting: Meeting, changes: Sequence[seat_comparison.SeatChange]
) -> bool:
    service = seat_comparison.summarize_service(queries.load_minutes(session, meeting.id))
    with suppress(DomainError), session.begin_nested():  # a refusal undoes the block's writes
        _apply_changes(session, meeting, changes)
        if seat_comparison.summarize_service(queries.load_minutes(session, meeting.id)) != service:
            raise DomainError("attendance.still_serves", name=changes[0].after.name)
        _audit_changes(session, actor, meeting, changes)
        return True
    return False


def sync_roster_with_seats(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Update the roster to match the seats, also where that changes who serves (rule F11).

    Raises:
        DomainError: ``attendance.still_serves``, ``immediate.would_change``; ``minutes.not_open``.
    """
    require_writable(session, meeting)
    if changes := list_seat_changes(session, queries.load_minutes(session, meeting.id)):
        _apply_changes(session, meeting, changes)
        _audit_changes(session, actor, meeting, changes)


def _apply_changes(session: Session, meeting: Meeting, changes: Sequence[seat_comparison.SeatChange]) -> None:
    """Store the changes. A person who has gained a seat starts as absent; one who has lost it stays as a guest."""
    require_writable(session, meeting)
    rows = {row.id: row for row in draft_rows.list_attendances(session, meeting.id)}
    # The rows on either side of a substitution, which must stay a substitute and a ledamot.
    substitution_ids: set[int] = set()
    for row in rows.values():
        if row.replaces_id:
            substitution_ids |= {row.id, row.replaces_id}
    for change in draft_rows.list_attendance_changes(session, meeting.id):
        if change.replaces_id:
            substitution_ids |= {change.attendance_id, change.replaces_id}
    next_position = max((row.position for row in rows.values()), default=0) + 1
    for position, (before, after) in enumerate(changes, start=next_position):
        if before is None:
            row = Attendance(meeting_id=meeting.id, person_id=after.person_id, position=position, present=False)
        else:
            row = rows[before.id]
            changes_side = (before.seated, before.substitute) != (after.seated, after.substitute)
            loses_duty = after.capacity in NON_MEMBER_CAPACITIES and (row.chairs or row.attests)
            if loses_duty or (changes_side and row.id in substitution_ids):
                raise DomainError("attendance.still_serves", name=after.name)
        row.capacity, row.member_organisation_id = after.capacity, after.member_organisation_id
        session.add(row)
    session.flush()


def _audit_changes(
    session: Session, actor: Actor | None, meeting: Meeting, changes: Sequence[seat_comparison.SeatChange]
) -> None:
    sentence = f"rättade närvarolistan efter uppdragen: {'; '.join(change.log_text for change in changes)}"
    audit_roster_change(session, actor, meeting, "attendance", sentence)


def _assign_default_duties(people: Sequence[Attendance]) -> None:
    """Make the chair, or else the vice chair, lead, and the director take the minutes.

    One who has declined leads only when the other one has declined too.
    """
    chairs = [person for person in people if person.capacity in _CHAIRING_CAPACITIES]
    if chairs:
        min(chairs, key=_chairing_priority).chairs = True
    present_officials = [person for person in people if person.capacity is Capacity.OFFICIAL and person.present]
    if present_officials:
        present_officials[0].takes_minutes = True


def _chairing_priority(person: Attendance) -> tuple[bool, int]:
    return not person.present, _CHAIRING_CAPACITIES.index(person.capacity)
