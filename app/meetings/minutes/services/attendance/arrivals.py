"""Record that a person arrives or leaves at a §, and seat a substitute if one is free (rule SUB).

Who served at earlier §§ never changes. ``domain/movements.py`` computes the changes, and this module stores them.

An attendance row says whether a person is present, and whom a substitute replaces, for the whole meeting. Its
``changes`` are exceptions from some § on. ``facts`` is a read-only copy of the minutes, whose ``table`` says who is
present and serves at each §.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database.db import or_404
from app.meetings.minutes import queries
from app.meetings.minutes.domain.attendance import arrivals, substitutes
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.models import AttendanceChange
from app.meetings.minutes.services import access
from app.meetings.minutes.services.attendance import presence_changes, roll_call

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def set_presence_from(
    session: Session, *, actor: Actor | None, meeting: Meeting, attendance_id: int, paragraph_id: int, present: bool
) -> None:
    """Mark a person as present or absent from a § on.

    Raises:
        DomainError: ``attendance.has_exception``, ``immediate.would_change``, ``minutes.not_open``.
    """
    access.require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    person = or_404(facts.attendee(attendance_id))
    paragraph = or_404(facts.paragraph(paragraph_id))
    changed = arrivals.with_presence_from(person, paragraph.place, present=present)
    if changed is None:  # another recorded change contradicts this one
        raise DomainError("attendance.has_exception", name=person.name, label=paragraph.label)
    if changed is person:  # nothing changes
        return

    # Make the stored changes match the computed ones.
    row = access.get_meeting_attendance(session, meeting, attendance_id)
    kept_ids = {change.id for change in changed.changes}
    row.changes = [change for change in row.changes if change.id in kept_ids]
    for change in changed.changes:
        if change not in person.changes:
            first_id = facts.at(change.first).id
            stored = presence_changes.build_change(
                session, meeting, kind=change.kind, from_paragraph_id=first_id, to_paragraph_id=None
            )
            row.changes.append(stored)
    # A substitute goes on replacing the same member only if present at some § both before and after the change.
    keeps_seat = changed.present and facts.table.ever_present(person)
    roll_call.apply_mark(row, roll_call.RosterMark(row.id, changed.present, row.replaces_id if keeps_seat else None))
    _seat_substitute(session, meeting, attendance_id, paragraph.place)
    access.audit_roster_change(session, actor, meeting, "attendance", f"ändrade närvaron för {person.name}")


def record_change(session: Session, /, *, meeting: Meeting, **values: Any) -> None:
    """Add a change as ``add_change`` does. If it is an arrival or a departure, seat any free substitute."""
    change = presence_changes.add_change(session, meeting=meeting, **values)
    if change.kind is ChangeKind.ARRIVED:  # an arrival implies absence until then, which can affect the earlier §§ too
        roll_call.seat_substitutes(session, meeting, {values["attendance_id"]})
    elif change.kind is ChangeKind.LEFT:
        place = queries.load_minutes(session, meeting.id).by_id(change.from_paragraph_id).place
        _seat_substitute(session, meeting, values["attendance_id"], place + 1)


def follow_order(session: Session, meeting: Meeting, before: MinutesFacts, ids: Sequence[int], source_id: int) -> None:
    """Keep everybody's presence and recusals at each §, when the §§ get the order ``ids``.

    ``source_id`` is the § that is moved, or that the new § is divided from. It is 0 for any other new §.

    Raises:
        DomainError: ``minutes.breaks_attendance``.
    """
    places = {paragraph.id: paragraph.place for paragraph in before.paragraphs}
    moved = places.get(source_id, 0)
    for person in (person for person in before.attendees if person.changes):
        changed = arrivals.with_order(person, [places.get(each, moved) for each in ids])
        if changed is None:
            raise DomainError("minutes.breaks_attendance", name=person.name)
        row = access.get_meeting_attendance(session, meeting, person.id)
        unplaced = {stored.id: stored for stored in row.changes}
        for change in changed.changes:
            if (stored := unplaced.pop(change.id, None)) is None:  # a further part of a span that was split
                stored = session.get_one(AttendanceChange, change.id).copy()
                row.changes.append(stored)
            stored.from_paragraph_id = ids[change.first - 1]
            stored.to_paragraph_id = ids[change.last - 1] if change.last else None


def _seat_substitute(session: Session, meeting: Meeting, attendance_id: int, place: int) -> None:
    """Fill an empty seat from a § on, after the person's presence has changed there."""
    session.flush()
    facts = queries.load_minutes(session, meeting.id)
    if place not in facts.table.every:  # the person left after the last §
        return
    person = or_404(facts.attendee(attendance_id))
    was_present_earlier = any(facts.table.presence[person.id][: place - 1])  # one flag for each §
    if place == 1 or (person.substitute and not was_present_earlier):
        # This seats substitutes for the whole meeting, which is safe here since no earlier § is affected.
        roll_call.seat_substitutes(session, meeting, {attendance_id})
        facts = queries.load_minutes(session, meeting.id)
    pair = substitutes.match_substitute_at(
        facts.table, place, attendance_id
    )  # for a seat that is still empty at this §
    if pair is None:
        return
    substitute, regular = pair
    row = access.get_meeting_attendance(session, meeting, substitute.id)
    # A setting for the whole meeting is preferred: it needs no cleaning up if the departure is undone.
    if arrivals.can_replace_throughout(facts.table, place, substitute, regular):
        row.replaces_id = regular.id
    else:
        service = presence_changes.build_change(
            session,
            meeting,
            kind=ChangeKind.SERVING,
            from_paragraph_id=facts.at(place).id,
            to_paragraph_id=None,
            replaces_id=regular.id,
        )
        row.changes.append(service)
