"""Attendance services: the roster, the roll call, guests and remote attendance (F16)."""

from collections.abc import Container, Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts_queries
from app.association.accounts import services as accounts
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import pluralize
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.queries import ReplyRow
from app.meetings.minutes.domain.attendance.substitutes import match_substitutes, match_vacancies
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import SEATED, Capacity, ChangeKind, Mode
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.queries import draft_rows, minutes_facts
from app.meetings.minutes.services.access import audit_roster_change, get_meeting_attendance, require_writable
from app.meetings.minutes.services.attendance.presence_changes import build_change

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


@dataclass(frozen=True, slots=True)
class ModeMark:
    """How one person of the roster takes part; the reason is for sound only."""

    attendance_id: int
    mode: Mode
    reason: str = ""


def set_distance(
    session: Session, *, actor: Actor | None, meeting: Meeting, basis: str, marks: Iterable[ModeMark] = ()
) -> None:
    """Save who attends remotely, and the decision that allows it.

    Incomplete input is saved too: it is checked before the minutes are frozen (F16). People without
    a mark are unchanged.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    minutes = require_writable(session, meeting)
    rows = {row.id: row for row in draft_rows.list_attendances(session, meeting.id)}
    known_marks = [mark for mark in marks if mark.attendance_id in rows]
    changed = [mark for mark in known_marks if set_mode(rows[mark.attendance_id], mark.mode, mark.reason)]
    if minutes.distance_basis == basis.strip() and not changed:
        return
    minutes.distance_basis = basis.strip()
    audit_roster_change(session, actor, meeting, "distance", "ändrade vilka som deltar på distans")


def set_mode(row: Attendance, mode: Mode, reason: str = "") -> bool:
    """Set how a person attends, and return whether it changed; only audio has a reason."""
    before = (row.mode, row.mode_reason)
    row.mode, row.mode_reason = mode, reason.strip() if mode is Mode.AUDIO else ""
    return before != (row.mode, row.mode_reason)


NON_MEMBER_CAPACITIES = frozenset({Capacity.OFFICIAL, Capacity.CO_OPTED, Capacity.PRESENTER, Capacity.GUEST})


@dataclass(frozen=True, slots=True)
class RosterMark:
    """What the roster says of one person for the whole meeting."""

    attendance_id: int
    present: bool
    replaces_id: int | None = None


def set_attendance(session: Session, *, actor: Actor | None, meeting: Meeting, marks: Iterable[RosterMark]) -> set[int]:
    """Apply several roster marks, and return the ids of people whose presence changed.

    Raises:
        DomainError: ``attendance.seat_taken``, ``attendance.only_substitutes``;
            ``minutes.not_open``.
    """
    require_writable(session, meeting)
    rows = {row.id: row for row in draft_rows.list_attendances(session, meeting.id)}
    known_marks = [mark for mark in marks if mark.attendance_id in rows]
    _check_seats(rows, _merge_with_stored_marks(rows, known_marks))
    toggled_ids = {m.attendance_id for m in known_marks if m.present != rows[m.attendance_id].present}
    changed = [mark for mark in known_marks if apply_mark(rows[mark.attendance_id], mark)]
    if changed:
        count_text = pluralize(len(changed), "en person", "personer")
        audit_roster_change(session, actor, meeting, "attendance", f"ändrade närvaron för {count_text}")
    return toggled_ids


def mark_presence(session: Session, *, actor: Actor | None, meeting: Meeting, marks: Iterable[RosterMark]) -> None:
    """Apply roster marks, and let substitutes serve for regulars who are absent."""
    seat_substitutes(session, meeting, set_attendance(session, actor=actor, meeting=meeting, marks=marks))


def seat_substitutes(session: Session, meeting: Meeting, changed_ids: Container[int]) -> None:
    """Seat free substitutes for absent regulars, or in vacant seats, of their own organisation (rule SUB).

    Only pairs that include one of ``changed_ids`` are made.
    """
    session.flush()
    facts = minutes_facts.load_minutes(session, meeting.id)
    pairs = match_substitutes(facts.table, changed_ids)
    for substitute_id, regular_id in pairs.items():
        get_meeting_attendance(session, meeting, substitute_id).replaces_id = regular_id
    _seat_in_vacancies(session, meeting, facts, match_vacancies(facts, changed_ids, pairs))


def seat_in_own_vacancies(session: Session, meeting: Meeting, attendance_ids: Container[int]) -> None:
    """Let those of some attending substitutes whose member has a vacant seat serve in it (rule SUB)."""
    session.flush()
    facts = minutes_facts.load_minutes(session, meeting.id)
    _seat_in_vacancies(session, meeting, facts, match_vacancies(facts, attendance_ids, ()))


def _seat_in_vacancies(session: Session, meeting: Meeting, facts: MinutesFacts, attendance_ids: Iterable[int]) -> None:
    # A § that is attested by itself keeps those who served in it.
    frozen = [paragraph.place for paragraph in facts.paragraphs if paragraph.immediate_version]
    for first in facts.paragraphs[max(frozen, default=0) :][:1]:
        for attendance_id in attendance_ids:
            change = build_change(
                session, meeting, kind=ChangeKind.SERVING, from_paragraph_id=first.id, to_paragraph_id=None
            )
            row = get_meeting_attendance(session, meeting, attendance_id)
            row.changes.append(change)


def _leave_vacant_seat(row: Attendance) -> None:
    """Drop an open-ended service in a vacant seat. It would keep somebody present who is marked absent."""
    for change in list(row.changes):
        if change.kind is ChangeKind.SERVING and change.replaces_id is None and change.to_paragraph_id is None:
            row.changes.remove(change)


def _merge_with_stored_marks(rows: dict[int, Attendance], marks: Sequence[RosterMark]) -> list[RosterMark]:
    """Return a mark for everybody: the new one, or else the stored state."""
    marked_ids = {mark.attendance_id for mark in marks}
    stored_marks = [
        RosterMark(row.id, present=row.present, replaces_id=row.replaces_id)
        for row in rows.values()
        if row.id not in marked_ids
    ]
    return [*stored_marks, *marks]


def apply_mark(row: Attendance, mark: RosterMark) -> bool:
    """Set a row's presence and seat from a mark; return whether anything changed."""
    before = (row.present, row.replaces_id)
    has_left = row.present and not mark.present
    if row.capacity is Capacity.SUBSTITUTE and (has_left or mark.replaces_id not in {None, row.replaces_id}):
        _leave_vacant_seat(row)
    row.present, row.replaces_id = mark.present, mark.replaces_id
    return before != (mark.present, mark.replaces_id)


def _check_seats(rows: dict[int, Attendance], marks: Sequence[RosterMark]) -> None:
    """Refuse anybody but a substitute in another's seat, and two substitutes in the same."""
    substitutes_by_seat: dict[int, Attendance] = {}
    for mark in marks:
        row, regular = rows[mark.attendance_id], rows.get(mark.replaces_id or 0)
        if mark.replaces_id is None:
            continue
        if row.capacity is not Capacity.SUBSTITUTE or regular is None or regular.capacity not in SEATED:
            raise DomainError("attendance.only_substitutes")
        if regular.id in substitutes_by_seat and mark.present:
            other_name = substitutes_by_seat[regular.id].person.name
            raise DomainError("attendance.seat_taken", other=other_name, regular=regular.person.name)
        if mark.present:
            substitutes_by_seat[regular.id] = row


def add_person(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    capacity: Capacity,
    person_id: int | None = None,
    given_name: str = "",
    family_name: str = "",
    title: str = "",
    organisation: str = "",
    from_paragraph_id: int | None = None,
    to_paragraph_id: int | None = None,
    partly: bool = False,
) -> Attendance:
    """Put a guest, presenter, co-opted person or official on the roster, known or new.

    With ``from_paragraph_id`` the person is there only for those §§. They never vote or count in
    the quorum (rule K10); seats in the board come from the mandates alone (rule F11).

    Raises:
        DomainError: on ``capacity``, ``person`` or ``family_name``; ``minutes.not_open``.
    """
    require_writable(session, meeting)
    if capacity not in NON_MEMBER_CAPACITIES:
        raise DomainError("attendance.only_outsiders", field="capacity")
    if person_id is not None:
        person = accounts_queries.get_person_entity(session, person_id)
    elif family_name.strip():
        facts = accounts.PersonFacts(
            given_name=given_name.strip(),
            family_name=family_name.strip(),
            title=title.strip(),
            organisation=organisation.strip(),
        )
        person = accounts.create_person(session, actor=actor, facts=facts)
    else:
        raise DomainError("attendance.name_missing", field="family_name")
    rows = draft_rows.list_attendances(session, meeting.id)
    if any(row.person_id == person.id for row in rows):
        raise DomainError("attendance.already_there", field="person", name=person.name)
    attendance = Attendance(
        meeting_id=meeting.id,
        person_id=person.id,
        position=max((row.position for row in rows), default=0) + 1,
        capacity=capacity,
        title=(title or person.title).strip(),
        organisation=(organisation or person.organisation).strip(),
        present=from_paragraph_id is None,
    )
    session.add(attendance)
    session.flush()
    if from_paragraph_id is not None:
        change = build_change(
            session,
            meeting,
            kind=ChangeKind.PRESENT,
            from_paragraph_id=from_paragraph_id,
            to_paragraph_id=to_paragraph_id or from_paragraph_id,
            partly=partly,
        )
        attendance.changes.append(change)
    audit_roster_change(session, actor, meeting, "person_added", f"satte upp {person.name} i närvaron")
    return attendance


def edit_person(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    attendance_id: int,
    title: str = "",
    organisation: str = "",
    capacity: Capacity | None = None,
    mode: Mode | None = None,
    mode_reason: str = "",
) -> None:
    """Change what is printed after the name, how somebody takes part, and guests' capacity.

    ``mode_reason`` says why somebody takes part by sound only (rule F16).

    Raises:
        DomainError: ``attendance.only_outsiders`` on ``capacity``; ``minutes.not_open``.
    """
    require_writable(session, meeting)
    row = get_meeting_attendance(session, meeting, attendance_id)
    new_capacity = capacity or row.capacity
    if new_capacity is not row.capacity and not {new_capacity, row.capacity} <= NON_MEMBER_CAPACITIES:
        raise DomainError("attendance.only_outsiders", field="capacity")
    if mode is Mode.IN_ROOM and meeting.is_remote:
        raise DomainError("attendance.all_are_remote", field="mode")
    before = (row.capacity, row.title, row.organisation)
    after = (new_capacity, title.strip(), organisation.strip())
    mode_changed = mode is not None and set_mode(row, mode, mode_reason)
    if before == after and not mode_changed:
        return
    row.capacity, row.title, row.organisation = after
    audit_roster_change(session, actor, meeting, "person_edited", f"ändrade {row.person.name} i närvaron")


def remove_person(session: Session, *, actor: Actor | None, meeting: Meeting, attendance_id: int) -> None:
    """Remove a non-member without a duty from the roster.

    Raises:
        DomainError: ``attendance.cannot_remove``, ``attendance.raised_recusal``;
            ``minutes.not_open``.
    """
    require_writable(session, meeting)
    row = get_meeting_attendance(session, meeting, attendance_id)
    if row.capacity not in NON_MEMBER_CAPACITIES or row.takes_minutes:
        raise DomainError("attendance.cannot_remove")
    name = row.person.name
    if minutes_facts.is_named_in_deliberations(session, row.id):
        raise DomainError("attendance.named_in_paragraphs", name=name)
    if any(change.raised_by_id == row.id for change in draft_rows.list_attendance_changes(session, meeting.id)):
        raise DomainError("attendance.raised_recusal", name=name)
    session.delete(row)
    audit_roster_change(session, actor, meeting, "person_removed", f"tog bort {name} ur närvaron")


def prefill_from_replies(attendances: Sequence[Attendance], replies: Sequence[ReplyRow]) -> None:
    """Prefill the roster from the replies: absent, remote, or serving for a regular.

    A substitute who has accepted is present, in the seat of the regular they were asked to serve
    for. People who have not replied keep the roster's default.
    """
    rows = {row.person_id: row for row in attendances}
    for reply in replies:
        row = rows.get(reply.person_id)
        if row is None or reply.answer is None:
            continue
        if reply.answer is ReplyAnswer.ABSENT:
            row.present = False
            continue
        if reply.answer is ReplyAnswer.DISTANCE:
            row.mode = Mode.VIDEO
        if row.capacity is Capacity.SUBSTITUTE:
            row.present = True
            regular = rows.get(reply.serves_for_id or 0)
            if regular is not None and regular.capacity in SEATED:
                row.replaces = regular


def record_roll_call(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    attendance_id: int,
    present: bool,
    distance: bool = False,
) -> None:
    """Record a person's roll call answer: present, absent or remote (video unless audio).

    A substitute stops serving for a regular who is present after all.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    require_writable(session, meeting)
    row = get_meeting_attendance(session, meeting, attendance_id)
    rows = draft_rows.list_attendances(session, meeting.id)
    stand_ins = [stand_in for stand_in in rows if present and stand_in.replaces_id == row.id]
    for stand_in in stand_ins:
        stand_in.replaces_id = None
    changed = _set_remote(row, distance=present and distance)
    if row.present == present and not changed and not stand_ins:
        return
    is_toggled = row.present != present and row.capacity is Capacity.SUBSTITUTE
    row.present = present
    if is_toggled and present:
        seat_in_own_vacancies(session, meeting, {row.id})
    elif is_toggled:
        _leave_vacant_seat(row)
    name = row.person.name
    audit_roster_change(session, actor, meeting, "called", f"prickade av {name} vid uppropet")


def _set_remote(row: Attendance, *, distance: bool) -> bool:
    """Set a person in the room or remote (video unless audio); return whether it changed."""
    if not distance:
        return set_mode(row, Mode.IN_ROOM)
    if row.mode is not Mode.IN_ROOM:
        return False
    return set_mode(row, Mode.VIDEO)


def assign_substitute(
    session: Session, *, actor: Actor | None, meeting: Meeting, absent_id: int, substitute_id: int | None
) -> None:
    """Let a substitute serve the whole meeting for somebody absent; None for nobody.

    Raises:
        DomainError: ``attendance.seat_taken``, ``attendance.only_substitutes``;
            ``minutes.not_open``.
    """
    require_writable(session, meeting)
    absent = get_meeting_attendance(session, meeting, absent_id)
    marks = [
        RosterMark(attendance.id, present=attendance.present)
        for attendance in draft_rows.list_attendances(session, meeting.id)
        if attendance.replaces_id == absent.id and attendance.id != substitute_id
    ]
    if substitute_id is not None:
        get_meeting_attendance(session, meeting, substitute_id)
        marks.append(RosterMark(substitute_id, present=True, replaces_id=absent.id))
    set_attendance(session, actor=actor, meeting=meeting, marks=marks)
