"""Builds a meeting's roster (its ``Attendance`` rows) from the seats on its day, and updates it if they change.

The roster is created when the meeting is opened. A person's ``Capacity`` is her role in it, such as chair or guest.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries
from app.meetings.minutes.domain.elections import read_elections
from app.meetings.minutes.domain.facts import NO_DELIBERATION, MinutesFacts
from app.meetings.minutes.domain.terms import Capacity, Mode
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.queries import writing
from app.meetings.minutes.services.access import audit_roster_change, require_writable
from app.meetings.minutes.services.attendance import NON_MEMBER_CAPACITIES, prefill_from_replies, seat_in_own_vacancies

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_CAPACITIES = {
    Role.CHAIR: Capacity.CHAIR,
    Role.VICE_CHAIR: Capacity.VICE_CHAIR,
    Role.REGULAR: Capacity.REGULAR,
    Role.MEMBER: Capacity.REGULAR,
    Role.SUBSTITUTE: Capacity.SUBSTITUTE,
}
_CHAIRING_CAPACITIES = (Capacity.CHAIR, Capacity.VICE_CHAIR)


def seat_coming_substitutes(session: Session, meeting: Meeting, roster: Sequence[Attendance]) -> None:
    """Let the substitutes who will attend, and who replace nobody, serve in their own member's vacant seats."""
    coming = {row.id for row in roster if row.capacity is Capacity.SUBSTITUTE and row.present and not row.replaces_id}
    if coming:
        seat_in_own_vacancies(session, meeting, coming)


def build_initial_roster(session: Session, meeting: Meeting) -> list[Attendance]:
    """Build the roster of members, office and guests. Presence is prefilled from the replies to the summons."""
    rows_by_person: dict[int, Attendance] = {}
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    for seat in seats:
        rows_by_person.setdefault(seat.person_id, _build_member_attendance(seat))
    office_seats = seat_queries.list_office_seats(session, meeting.held_on)
    # The office's seats begin at set-up, which may be after a meeting that is recorded afterwards.
    for seat in office_seats or seat_queries.list_office_seats(session, clock.today()):
        rows_by_person.setdefault(seat.person_id, _build_official_attendance(seat))
    for person in writing.list_invited_guests(session, meeting.id):
        guest = Attendance(person_id=person.id, capacity=Capacity.GUEST, present=False)
        guest.title, guest.organisation = person.title, person.organisation
        rows_by_person.setdefault(person.id, guest)
    people = list(rows_by_person.values())
    for position, row in enumerate(people, start=1):
        row.meeting_id, row.position = meeting.id, position
    prefill_from_replies(people, agenda_queries.list_replies(session, meeting.id))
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
    rows = writing.list_attendances(session, meeting.id)
    is_plain = not any(row.replaces_id or row.mode_reason or row.signing_stand_in_id for row in rows)
    return is_plain and summarize(rows) == summarize(build_initial_roster(session, meeting))


def delete_roster(session: Session, meeting: Meeting) -> None:
    """Delete the meeting's attendance. Motions, ballots and other rows that refer to it must be deleted first."""
    for change in writing.list_attendance_changes(session, meeting.id):
        session.delete(change)
    rows = writing.list_attendances(session, meeting.id)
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
    capacity = _CAPACITIES[seat.role]
    return Attendance(
        person_id=seat.person_id,
        capacity=capacity,
        member_organisation_id=seat.member_organisation_id,
        present=capacity is not Capacity.SUBSTITUTE,
    )


def seats_differ(seats: Sequence[seat_queries.SeatRow], facts: MinutesFacts) -> bool:
    """Return whether the roster's members differ from the seats of the meeting's day."""
    # Reversed, so that a person with two seats gets the first, which ranks highest.
    capacities_by_person = {seat.person_id: _CAPACITIES[seat.role] for seat in reversed(seats)}
    capacities_by_person |= _map_kept_capacities(seats, facts)
    return capacities_by_person != {
        p.person_id: p.capacity for p in facts.attendees if p.capacity not in NON_MEMBER_CAPACITIES
    }


def _map_kept_capacities(seats: Sequence[seat_queries.SeatRow], facts: MinutesFacts) -> dict[int, Capacity]:
    """Map the ledamöter to their present capacities in the roster, if this meeting has a signed election; else {}.

    An election of chair or vice chair that is attested immediately can change the seats on the meeting's own day. The
    roster must still show the capacities that people had at the opening.
    """
    signed_clauses = [
        clause for paragraph in facts.paragraphs if paragraph.immediate_version for clause in paragraph.clauses
    ]
    if not any(any(read_elections(clause)) for clause in signed_clauses):
        return {}
    regular_ids = {seat.person_id for seat in seats if _CAPACITIES[seat.role] is not Capacity.SUBSTITUTE}
    return {
        person.person_id: person.capacity
        for person in facts.attendees
        if person.seated and person.person_id in regular_ids
    }


def sync_roster_with_seats(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Update the roster to match seats that have changed since the opening (rule F11).

    A person who has gained a seat starts as absent; one who has lost it stays as a guest.

    Raises:
        DomainError: ``attendance.still_serves``; ``minutes.not_open``.
    """
    require_writable(session, meeting)
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    seated_by_person = {seat.person_id: _build_member_attendance(seat) for seat in reversed(seats)}
    for person_id, capacity in _map_kept_capacities(seats, queries.load_minutes(session, meeting.id)).items():
        seated_by_person[person_id].capacity = capacity
    rows = writing.list_attendances(session, meeting.id)
    changes = writing.list_attendance_changes(session, meeting.id)
    substitutions = [(row.id, row.replaces_id) for row in rows]
    substitutions += [(change.attendance_id, change.replaces_id) for change in changes]
    # The rows on either side of a substitution, whose capacities must not change.
    substitution_ids = {
        attendance_id for substitute, regular in substitutions if regular for attendance_id in (substitute, regular)
    }
    for row in rows:
        fallback_capacity = row.capacity if row.capacity in NON_MEMBER_CAPACITIES else Capacity.GUEST
        expected = seated_by_person.pop(row.person_id, None) or Attendance(capacity=fallback_capacity)
        if expected.capacity is row.capacity:
            continue
        if row.id in substitution_ids or (expected.capacity in NON_MEMBER_CAPACITIES and (row.chairs or row.attests)):
            raise DomainError("attendance.still_serves", name=row.person.name)
        row.capacity = expected.capacity
        row.member_organisation_id = expected.member_organisation_id
    # The people who remain in ``seated_by_person`` have gained a seat, and have no row yet.
    next_position = max(row.position for row in rows) + 1
    for position, row in enumerate(reversed(seated_by_person.values()), start=next_position):
        row.meeting_id, row.position, row.present = meeting.id, position, False
        session.add(row)
    audit_roster_change(session, actor, meeting, "attendance", "rättade närvarolistan efter uppdragen")


def _build_official_attendance(seat: seat_queries.SeatRow) -> Attendance:
    return Attendance(
        person_id=seat.person_id,
        capacity=Capacity.OFFICIAL,
        title=seat.title or seat.role_word,
        present=seat.role is Role.DIRECTOR,
    )


def _assign_default_duties(people: Sequence[Attendance]) -> None:
    """Make the chair, or else the vice chair, lead, and the director take the minutes.

    One who has declined leads only when the other one has declined too.
    """
    chairs = [person for person in people if person.capacity in _CHAIRING_CAPACITIES]
    for person in sorted(chairs, key=_chairing_priority)[:1]:  # the first, if there is any
        person.chairs = True
    present_officials = [person for person in people if person.capacity is Capacity.OFFICIAL and person.present]
    for person in present_officials[:1]:
        person.takes_minutes = True


def _chairing_priority(person: Attendance) -> tuple[bool, int]:
    return not person.present, _CHAIRING_CAPACITIES.index(person.capacity)
