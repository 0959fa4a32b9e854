"""Exceptions from default presence: comings, goings, service and recusal (K12, K13, SUB)."""

from collections.abc import Sequence
from datetime import time
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database.db import or_404
from app.meetings.minutes import queries
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.attendance import attendance_checks
from app.meetings.minutes.domain.attendance.arrivals import list_repeats
from app.meetings.minutes.domain.attendance.presence import Attendee, Change, list_services_during
from app.meetings.minutes.domain.attendance.substitutes import list_available_substitutes
from app.meetings.minutes.domain.facts import MinutesFacts, strip_question_prefix
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, RecusalGround, Ruling
from app.meetings.minutes.models import Attendance, AttendanceChange
from app.meetings.minutes.services import access

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_DUTIES = {ChangeKind.CHAIRING: "leder", ChangeKind.WRITING: "för protokollet vid", ChangeKind.ATTESTING: "justerar"}


def add_change(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    attendance_id: int,
    kind: ChangeKind,
    from_paragraph_id: int,
    to_paragraph_id: int | None = None,
    partly: bool = False,
    at: time | None = None,
    replaces_id: int | None = None,
    vacant: bool = False,
    ground: str = "",
    question: str = "",
) -> AttendanceChange:
    """Add an exception from somebody's default presence; no last § means to the end.

    With a ``question`` it applies only to that question of the §: "stödet till Vägen vidare". A
    substitute serves for ``replaces_id``, or in a ``vacant`` seat. A stand-in chair or secretary
    must be present, and be the only one at those §§ (rule ATT). An arrival corrects the
    person's other arrival unless a departure lies between them, and a departure likewise.

    Raises:
        DomainError: on ``to_paragraph``, ``question``, ``kind`` or ``replaces``;
            ``minutes.not_open``.
    """
    access.require_writable(session, meeting)
    row = access.get_meeting_attendance(session, meeting, attendance_id)
    if kind is ChangeKind.SERVING:
        _check_service(session, meeting, row, replaces_id, vacant=vacant)
    change = build_change(
        session,
        meeting,
        kind=kind,
        from_paragraph_id=from_paragraph_id,
        to_paragraph_id=None if kind in terms.MOVEMENTS else to_paragraph_id,
        partly=partly and kind not in _DUTIES,
        clock=at if kind in terms.MOVEMENTS else None,
        replaces_id=replaces_id if kind is ChangeKind.SERVING else None,
        ground=ground.strip() if kind is ChangeKind.RECUSED else "",
        ruling=Ruling.UNDISPUTED if kind is ChangeKind.RECUSED else None,
        question=question,
    )
    if kind in _DUTIES:
        _check_duty(session, meeting, row, change)
    row.changes.append(change)
    if kind in terms.MOVEMENTS:
        session.flush()
        for run in list_repeats(or_404(queries.load_minutes(session, meeting.id).attendee(row.id))):
            if change.id in (repeated_ids := {each.id for each in run}):
                row.changes = [each for each in row.changes if each is change or each.id not in repeated_ids]
    _audit_change(session, actor, meeting, row, "change_added")
    return change


def _check_service(
    session: Session, meeting: Meeting, row: Attendance, replaces_id: int | None, *, vacant: bool
) -> None:
    """Refuse service unless it is by a substitute, for a regular or a vacant seat."""
    if row.capacity is not Capacity.SUBSTITUTE:
        raise DomainError("attendance.only_substitutes", field="kind")
    if vacant:
        return
    regular = access.get_meeting_attendance(session, meeting, replaces_id) if replaces_id else None
    if regular is None or regular.capacity not in terms.SEATED:
        raise DomainError("attendance.replaces_whom", field="replaces", name=row.person.name)


def _check_duty(session: Session, meeting: Meeting, row: Attendance, new_row: AttendanceChange) -> None:
    """Refuse a duty for an absent or recused person, or one that is already taken (rule ATT)."""
    if new_row.kind is not ChangeKind.WRITING and row.capacity not in terms.BOARD:
        raise DomainError("minutes.only_board_attests", field="kind")
    facts = queries.load_minutes(session, meeting.id)
    person, change = or_404(facts.attendee(row.id)), to_change_fact(facts, new_row)
    verb = _DUTIES[new_row.kind]
    away_places = attendance_checks.list_places_away(facts.table, person, change)
    if away_places:
        span = facts.spans(away_places)
        raise DomainError("attendance.duty_while_away", field="kind", name=person.name, does=verb, span=span)
    for other in facts.attendees:
        for other_change in other.changes:
            is_same_duty = (other_change.kind, other_change.question) == (new_row.kind, new_row.question)
            if is_same_duty and (span := _format_overlap(facts, change, [other_change])):
                raise DomainError("attendance.duty_taken", field="kind", other=other.name, does=verb, span=span)


def _format_overlap(facts: MinutesFacts, change: Change, others: Sequence[Change]) -> str:
    """Return the §§ where an exception overlaps any of the others; empty if none."""
    places = facts.table.places_covered_by(change)
    return facts.spans(place for place in places if any(other.covers(place, change.question) for other in others))


def to_change_fact(facts: MinutesFacts, row: AttendanceChange) -> Change:
    """Convert an unsaved AttendanceChange row to a ``Change`` between two places."""
    places = {paragraph.id: paragraph.place for paragraph in facts.paragraphs}
    last = places[row.to_paragraph_id] if row.to_paragraph_id else None
    first = places[row.from_paragraph_id]
    return Change(row.kind, first, last, ruling=row.ruling, question=row.question)


def build_change(
    session: Session,
    meeting: Meeting,
    *,
    kind: ChangeKind,
    from_paragraph_id: int,
    to_paragraph_id: int | None,
    question: str = "",
    **values: object,
) -> AttendanceChange:
    """Build an exception between two §§ of the meeting, not yet attached to a person.

    Raises:
        DomainError: ``attendance.span_backwards`` on ``to_paragraph``, ``attendance.question_span``
            on ``question``; NotFound for another meeting's §.
    """
    first = access.get_meeting_paragraph(session, meeting, from_paragraph_id)
    if to_paragraph_id is not None:
        last = access.get_meeting_paragraph(session, meeting, to_paragraph_id)
        if last.position < first.position:
            raise DomainError("attendance.span_backwards", field="to_paragraph")
    question_text = strip_question_prefix(question)
    if kind is ChangeKind.ASIDE and not question_text:
        raise DomainError("attendance.question_missing", field="question")
    if question_text and to_paragraph_id != from_paragraph_id:
        raise DomainError("attendance.question_span", field="question")
    return AttendanceChange(
        kind=kind,
        question=_reuse_question_spelling(session, from_paragraph_id, question_text),
        from_paragraph_id=from_paragraph_id,
        to_paragraph_id=to_paragraph_id,
        **values,
    )


def _reuse_question_spelling(session: Session, paragraph_id: int, question: str) -> str:
    """Return a §'s question as it was first spelled, so that case does not create another."""
    stored_questions = session.scalars(
        select(AttendanceChange.question)
        .where(AttendanceChange.from_paragraph_id == paragraph_id, AttendanceChange.question != "")
        .order_by(AttendanceChange.id)
    )
    return next((stored for stored in stored_questions if stored.casefold() == question.casefold()), question)


def remove_change(
    session: Session, *, actor: Actor | None, meeting: Meeting, attendance_id: int, change_id: int
) -> None:
    """Remove an attendance exception, if it is still there. A recusal takes its substitute's service with it."""
    access.require_writable(session, meeting)
    row = access.get_meeting_attendance(session, meeting, attendance_id)
    change_row = next((change for change in row.changes if change.id == change_id), None)
    if change_row is None:
        return
    if change_row.kind is ChangeKind.RECUSED:
        facts = queries.load_minutes(session, meeting.id)
        person, recusal = or_404(facts.attendee(row.id)), to_change_fact(facts, change_row)
        for substitute, service in list_services_during(facts.table, person, recusal):
            substitute_row = session.get_one(Attendance, substitute.id)
            substitute_row.changes.remove(session.get_one(AttendanceChange, service.id))
    row.changes.remove(change_row)
    _audit_change(session, actor, meeting, row, "change_removed")


def _audit_change(session: Session, actor: Actor | None, meeting: Meeting, row: Attendance, action: str) -> None:
    """Log an attendance change; refuse it if it alters a § frozen by itself (rule IMM)."""
    access.audit_roster_change(session, actor, meeting, action, f"ändrade närvaron för {row.person.name}")


def recuse(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    attendance_id: int,
    from_paragraph_id: int,
    to_paragraph_id: int | None,
    ruling: Ruling = Ruling.UNDISPUTED,
    ground_kind: RecusalGround | None = None,
    ground: str = "",
    raised_by_id: int | None = None,
    substitute_id: int | None = None,
    question: str = "",
) -> AttendanceChange:
    """Record a question of recusal, and who serves instead (rules K12, SUB; KL 6:28).

    ``raised_by_id`` is None when the person raised it; no last § means to the end. A person whom
    the body finds not recused keeps the seat. With a ``question`` it concerns only that question of
    the §.

    Raises:
        DomainError: on ``person``, ``to_paragraph`` or ``substitute``; ``minutes.not_open``.
    """
    access.require_writable(session, meeting)
    row = access.get_meeting_attendance(session, meeting, attendance_id)
    if raised_by_id is not None:
        access.get_meeting_attendance(session, meeting, raised_by_id)
    recusal = build_change(
        session,
        meeting,
        kind=ChangeKind.RECUSED,
        from_paragraph_id=from_paragraph_id,
        to_paragraph_id=to_paragraph_id,
        ground=ground.strip(),
        ground_kind=ground_kind,
        raised_by_id=None if raised_by_id == row.id else raised_by_id,
        ruling=ruling,
        question=question,
    )
    facts = queries.load_minutes(session, meeting.id)
    person, change = or_404(facts.attendee(row.id)), to_change_fact(facts, recusal)
    # Refuse a second matter of recusal about the same person at the same §.
    earlier = [other for other in person.changes if other.kind is ChangeKind.RECUSED]
    if span := _format_overlap(facts, change, earlier):
        raise DomainError("attendance.already_recused", field="person", name=person.name, span=span)
    if substitute_id is not None:
        _assign_recusal_substitute(session, meeting, facts, person, change, substitute_id, recusal)
    row.changes.append(recusal)
    _audit_change(session, actor, meeting, row, "change_added")
    return recusal


def _assign_recusal_substitute(
    session: Session,
    meeting: Meeting,
    facts: MinutesFacts,
    person: Attendee,
    change: Change,
    substitute_id: int,
    recusal: AttendanceChange,
) -> None:
    """Let a present and free substitute serve in the recused person's seat (SUB)."""
    substitute = access.get_meeting_attendance(session, meeting, substitute_id)
    regular_id = _get_freed_seat_id(facts, person, change)
    for place in facts.table.places_covered_by(change):
        available = list_available_substitutes(facts.table, place, person, change.question)
        if substitute.id == person.id or substitute.id not in {candidate.id for candidate in available}:
            raise DomainError(
                "attendance.substitute_busy",
                field="substitute",
                name=substitute.person.name,
                span=facts.span_of(place, place),
            )
    service = build_change(
        session,
        meeting,
        kind=ChangeKind.SERVING,
        from_paragraph_id=recusal.from_paragraph_id,
        to_paragraph_id=recusal.to_paragraph_id,
        replaces_id=regular_id,
        question=recusal.question,
    )
    substitute.changes.append(service)


def _get_freed_seat_id(facts: MinutesFacts, person: Attendee, change: Change) -> int | None:
    """Return the regular whose seat a recusal frees (None if vacant); raise if none is."""
    if not change.takes_out:
        raise DomainError("attendance.keeps_seat", field="substitute", name=person.name)
    if person.seated:
        return person.id
    for service in facts.table.serving(change.first, change.question):
        if service.person.id == person.id:
            return service.replaces.id if service.replaces else None
    raise DomainError("attendance.nobody_to_replace", field="substitute", name=person.name)
