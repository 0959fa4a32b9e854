"""Attendance at a preparatory group's meeting, and members' notices that they cannot come ("regrets").

Attendance is stored as text, one attendee on each line of ``meeting.present`` and ``meeting.absent``. A regret is a
line among the absent, as when the office unticks a member in advance. The office can therefore correct it, and moving
the meeting to another day clears it.
"""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from sqlalchemy.orm import Session, object_session

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.seats import SeatRow
from app.funding.applications.models import GroupMeeting
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db

_record_audit = audit_log.Recorder("group_meeting")


class AttendanceLines(NamedTuple):
    seated: list[str]  # a line for everybody who has a seat in the group
    present: list[str]
    absent: list[str]


class Respondent(NamedTuple):
    """A member who can still decline a meeting, or withdraw her regret."""

    seat: SeatRow
    has_declined: bool


def read_attendance(meeting: GroupMeeting, seats: Sequence[SeatRow]) -> AttendanceLines:
    """Return the lines of the seats and of the recorded attendance, with the names as they are now."""
    seated = list(dict.fromkeys(_format_attendee(seat) for seat in seats))
    recorded = f"{meeting.present}\n{meeting.absent}".splitlines()
    unrecorded = [line for line in seated if line not in recorded]
    known = set(seated)
    if unrecorded and set(filter(None, recorded)) - known:  # a former member's line is not her successor's old name
        seated_ids = {seat.person_id for seat in seats}
        all_seats = seat_queries.list_body_seats(db.require(object_session(meeting)), body_id=meeting.body_id)
        known.update(_format_attendee(seat) for seat in all_seats if seat.person_id not in seated_ids)

    def read_with_current_names(text: str) -> list[str]:
        lines = [line for line in text.splitlines() if line.strip()]
        return [line if line in known else _match_renamed_seat(line, unrecorded) for line in lines]

    return AttendanceLines(seated, read_with_current_names(meeting.present), read_with_current_names(meeting.absent))


def propose_leader(meeting: GroupMeeting) -> str:
    """Return the director's line for a preparatory group's meeting that has been held, or ""."""
    if meeting.body.kind is not BodyKind.PREPARATORY or meeting.held_on > clock.today():
        return ""
    office = seat_queries.list_office_seats(db.require(object_session(meeting)), meeting.held_on)
    return next((f"{seat.name}, förbundschef, ledde mötet" for seat in office if seat.role is Role.DIRECTOR), "")


def _format_attendee(seat: SeatRow) -> str:
    """Return "Gun Berg, Norrsele kommun"."""
    return ", ".join(filter(None, (seat.name, seat.member_organisation)))


def _match_renamed_seat(line: str, candidates: Sequence[str]) -> str:
    """Return the line of a renamed attendee: one with the same name, or the same organisation and part of the name."""
    name, _, member = line.partition(", ")
    for candidate in candidates:
        candidate_name, _, candidate_member = candidate.partition(", ")
        if candidate_name == name or (candidate_member == member and set(candidate_name.split()) & set(name.split())):
            return candidate
    return line


def takes_regrets(meeting: GroupMeeting) -> bool:
    """Return whether members can still decline: until the day has passed, or the office has recorded who was there."""
    # A consultation (medlemssamråd) summons the member organisations, and not the group's members.
    return meeting.held_on >= clock.today() and not (meeting.present or meeting.is_cancelled or meeting.is_consultation)


def find_respondent(
    session: Session, meeting: GroupMeeting, *, person_id: int | None = None, addresses: Collection[str] = ()
) -> Respondent | None:
    """Find a member by her id, or by an address in lower case. An address that several members share finds nobody."""
    if not takes_regrets(meeting):
        return None
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    own_seats = [seat for seat in seats if seat.person_id == person_id or seat.email.lower() in addresses]
    if len({seat.person_id for seat in own_seats}) != 1:
        return None
    return Respondent(own_seats[0], _format_attendee(own_seats[0]) in read_attendance(meeting, seats).absent)


def record_reply(
    session: Session, *, actor: Actor | None, meeting_id: int, person_id: int | None, declines: bool
) -> None:
    """Record or withdraw a member's regret. Doing so twice changes nothing.

    Raises:
        DomainError: ``group.no_reply``.
    """
    meeting = meeting_queries.lock_group_meeting(session, meeting_id)
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    own_lines = {_format_attendee(seat) for seat in seats if seat.person_id == person_id}
    if not own_lines or not takes_regrets(meeting):
        raise DomainError("group.no_reply")
    attendance = read_attendance(meeting, seats)
    before = set(attendance.absent)
    absent = before.union(own_lines) if declines else before.difference(own_lines)
    if absent != before:
        meeting.absent = "\n".join(line for line in attendance.seated if line in absent)
        verb = "anmälde" if declines else "återkallade sitt"
        sentence = f"{verb} förhinder till mötet i {meeting.name} {meeting.held_on}"
        if actor is None or actor.person_id != person_id:
            name = next(seat.name for seat in seats if seat.person_id == person_id)
            sentence = f"registrerade att {name} {sentence}"
        _record_audit(session, actor, meeting, "reply", sentence)
