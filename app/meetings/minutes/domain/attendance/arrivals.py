"""Turn a tick in the attendance list beside a § into arrivals and departures (*movements*). Pure.

A ``place`` is a §'s position in the minutes, counted from 1.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.attendance.presence import (
    Attendee,
    Change,
    Presence,
    PresenceTable,
    Service,
    compute_presence,
    list_movements,
)
from app.meetings.minutes.domain.decision.quick_outcomes import ROLL_CALL_HEADINGS
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import MOVEMENTS, ChangeKind, group_into_runs


def is_attending(person: Attendee, place: int) -> bool:
    """Return whether a person is at the meeting during a §. A recusal is no departure."""
    changes = tuple(change for change in person.changes if change.kind is not ChangeKind.RECUSED)
    return bool(compute_presence(replace(person, changes=changes), place))


def find_tick_place(facts: MinutesFacts, place: int) -> int:
    """Return the § from which a tick beside the § at ``place`` applies.

    If only the opening and the roll call come before it, the tick applies from the start.
    """
    for earlier in facts.paragraphs[: place - 1]:
        if earlier.standing is not StandingPart.OPENING and earlier.heading.casefold() not in ROLL_CALL_HEADINGS:
            return place
    return 1


def list_repeats(person: Attendee) -> list[list[Change]]:
    """List each run of arrivals without a departure between them, and of departures without an arrival."""
    runs = (list(run) for _, run in groupby(list_movements(person), key=lambda change: change.kind))
    return [run for run in runs if len(run) > 1]


def _get_start(movement: Change) -> int:
    """Return the first § that a movement affects. A departure is stored at the last § attended."""
    return movement.first + 1 if movement.kind is ChangeKind.LEFT else movement.first


def has_first_movement_at(person: Attendee, place: int) -> bool:
    """Return whether the person's first arrival or departure takes effect at this §, which is not the first."""
    movements = list_movements(person)
    return place > 1 and bool(movements) and _get_start(movements[0]) == place


def with_presence_from(person: Attendee, place: int, *, present: bool) -> Attendee | None:
    """Return the person as present or absent from a § on, or None if other recorded changes prevent that.

    The tick holds until the person's next movement. Take a person who is away from § 3 and back at § 7. Ticked as
    present at § 5, the arrival moves from § 7 to § 5. Ticked as present at § 3, both the departure and the arrival are
    removed, so a second click undoes the first. A new movement has the id 0.
    """
    if is_attending(person, place) == present:
        return person
    kind = ChangeKind.ARRIVED if present else ChangeKind.LEFT
    movements = list_movements(person)
    opposite_here = [move for move in movements if move.kind is not kind and _get_start(move) == place]
    same_kind_later = [move for move in movements if move.kind is kind and _get_start(move) > place]
    removed = [*opposite_here, *same_kind_later[:1]]
    changes = [change for change in person.changes if change not in removed]
    if place > 1 and not opposite_here:
        changes.append(Change(kind, place if present else place - 1))
    has_movements = any(change.kind in MOVEMENTS for change in changes)
    if not (present or has_movements):  # absent throughout, but a substitute who is set to serve counts as present
        changes = [change for change in changes if change.kind is not ChangeKind.SERVING]
    changed = replace(person, present=present or has_movements, changes=tuple(changes))

    # A tick must neither affect an earlier §, nor contradict a span of presence or absence that covers this one.
    for earlier in range(1, place):
        if compute_presence(changed, earlier) != compute_presence(person, earlier):
            return None
    for change in person.changes:
        if change.kind in {ChangeKind.PRESENT, ChangeKind.ABSENT} and change.covers(place):
            return None
    return changed


def can_replace_throughout(table: PresenceTable, place: int, substitute: Attendee, regular: Attendee) -> bool:
    """Return whether naming a substitute for the whole meeting would leave the §§ before ``place`` unchanged."""
    if substitute.replaces_id or any(person.replaces_id == regular.id for person in table.attendees):
        return False
    for earlier in range(1, place):
        is_replaced_already = Service(substitute, regular) in table.serving(earlier)
        if table.overall_presence(regular, earlier) is not Presence.WHOLE and not is_replaced_already:
            return False
    return True


def describe_presence(facts: MinutesFacts, person: Attendee) -> str:
    """Say at which §§ a person attends, to confirm a change."""
    places = [place for place in facts.table.every if is_attending(person, place)]
    if not places:
        return f"{person.name} står som frånvarande under hela sammanträdet."
    if len(places) == facts.table.places:
        return f"{person.name} står som närvarande under hela sammanträdet."
    return f"{person.name} står som närvarande vid {facts.spans(places)}."


def with_order(person: Attendee, order: Sequence[int]) -> Attendee | None:
    """Return the person's changes at their new places, once a § is moved or inserted.

    ``order`` lists the old places in their new order, with 0 for a new § and twice for one that is divided. A span
    keeps its §§, in several parts if need be. An arrival or a departure follows its §, or else stays in its place.
    None means that neither keeps the presence at every §.
    """
    spans = [part for change in person.changes if change.kind not in MOVEMENTS for part in _split_span(change, order)]
    places = {old: new for new, old in enumerate(order, start=1) if old}
    stored = list_movements(person)
    with_last_part = [replace(move, first=places[move.first]) for move in stored]
    with_first_part = [replace(move, first=order.index(move.first) + 1) for move in stored]
    pairs = zip(with_first_part, with_last_part, strict=True)
    around = [first if first.kind is ChangeKind.ARRIVED else last for first, last in pairs]
    for movements in (around, with_first_part, stored):
        changed = replace(person, changes=(*movements, *spans))
        if all(compute_presence(changed, new) == compute_presence(person, old) for old, new in places.items()):
            return changed
    return None


def _split_span(span: Change, order: Sequence[int]) -> list[Change]:
    """Return a span's parts in a new order. A § that is inserted within it is covered too, but not by a recusal."""
    places = [new for new, old in enumerate(order, start=1) if span.covers(old, span.question)]
    if 0 in order and span.kind is not ChangeKind.RECUSED:
        places = list(range(places[0], (places[-1] if span.last else len(order)) + 1))
    open_end = None if span.last else len(order)
    return [
        replace(span, first=first, last=None if last == open_end else last) for first, last in group_into_runs(places)
    ]
