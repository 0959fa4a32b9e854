"""A rättelse of the first page: attendance, place and time (rule UNL). Pure.

The rättelse stores facts, which are laid over the minutes when they are read. Its wording is the lines of the first
page that differ before and after, so the signed words and the counted facts cannot disagree.
"""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from datetime import time
from typing import Any, Self

from app.kernel.core.errors import DomainError
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.movements import is_attending
from app.meetings.minutes.domain.outcomes import format_sitting_hours
from app.meetings.minutes.domain.presence import NO_CLAIM, Attendee, Change
from app.meetings.minutes.domain.roster import RosterLine, build_roster
from app.meetings.minutes.domain.terms import Capacity, ChangeKind
from app.meetings.minutes.domain.wall import needs_quorum

_MOVEMENTS = {ChangeKind.ARRIVED, ChangeKind.LEFT, ChangeKind.PRESENT, ChangeKind.ABSENT}
_GROUPS = {
    "beslutande": "Beslutande",
    "ej_tjanstgorande": "Ej tjänstgörande",
    "ovriga": "Övrig närvarande",
    "franvarande": "Frånvarande",
}


@dataclass(frozen=True, slots=True)
class PersonChange:
    """What was wrong about one attendee. People are named by their index in the list, which survives an export."""

    index: int
    name: str = ""
    is_present: bool | None = None  # at the places from ``first`` to ``last``; None if that was right
    first: int = 1
    last: int = 1
    serves_for: int | None = None


@dataclass(frozen=True, slots=True)
class FirstPageChange:
    """The corrected facts. An empty value was right as it stood."""

    people: tuple[PersonChange, ...] = ()
    guest_name: str = ""
    guest_title: str = ""
    place: str = ""
    opened_at: str = ""  # ISO
    closed_at: str = ""

    def to_json(self) -> dict[str, Any]:
        return asdict(self)

    @classmethod
    def from_json(cls, stored: Mapping[str, Any]) -> Self:
        return replace(cls(**stored), people=tuple(PersonChange(**person) for person in stored["people"]))


def is_valid_json(stored: Mapping[str, Any], attendee_count: int) -> bool:
    """Say whether an imported change can be applied."""
    try:
        change = FirstPageChange.from_json(stored)
        for text in filter(None, (change.opened_at, change.closed_at)):
            time.fromisoformat(text)
    except (KeyError, TypeError, ValueError):
        return False
    texts = [change.guest_name, change.guest_title, change.place]
    for person in change.people:
        indexes = [person.index] if person.serves_for is None else [person.index, person.serves_for]
        if not all(isinstance(number, int) for number in (*indexes, person.first, person.last)):
            return False
        if not all(0 <= index < attendee_count for index in indexes):
            return False
        texts.append(person.name)
    return all(isinstance(text, str) for text in texts)


def apply_change(facts: MinutesFacts, change: FirstPageChange) -> MinutesFacts:
    attendees = list(facts.attendees)
    for person in change.people:
        attendees[person.index] = _correct_attendee(facts, person)
    if change.guest_name:
        unused_id = -len(attendees)
        guest = Attendee(unused_id, unused_id, change.guest_name, Capacity.GUEST, title=change.guest_title)
        attendees.append(guest)
    return replace(
        facts,
        attendees=tuple(attendees),
        place=change.place or facts.place,
        opened_at=time.fromisoformat(change.opened_at) if change.opened_at else facts.opened_at,
        closed_at=time.fromisoformat(change.closed_at) if change.closed_at else facts.closed_at,
    )


def _correct_attendee(facts: MinutesFacts, change: PersonChange) -> Attendee:
    """Correct a name, and the presence and service at some §§. Jäv stands in its §, and is kept."""
    person = facts.attendees[change.index]
    person = replace(person, name=change.name or person.name)
    if change.is_present is None:
        return person
    changes = list(person.changes)
    if (change.first, change.last) == (1, facts.table.places):
        person = replace(person, present=change.is_present)
        outdated = _MOVEMENTS if change.is_present else {*_MOVEMENTS, ChangeKind.SERVING}
        changes = [each for each in changes if each.kind not in outdated]
    else:  # of presence, the last exception applies
        kind = ChangeKind.PRESENT if change.is_present else ChangeKind.ABSENT
        changes.append(Change(kind, change.first, change.last))
    if change.is_present and person.substitute:  # of service, the first applies
        seat_id = NO_CLAIM if change.serves_for is None else facts.attendees[change.serves_for].id
        changes.insert(0, Change(ChangeKind.SERVING, change.first, change.last, replaces_id=seat_id))
    return replace(person, changes=tuple(changes))


def word_change(before: MinutesFacts, change: FirstPageChange) -> tuple[str, str]:
    """Return what the first page says and what it should say, or refuse a change that cannot be right."""
    after = apply_change(before, change)
    if after.hours.last_day == after.held_on and after.hours.ends_at < after.hours.starts_at:
        raise DomainError("correction.ends_before_start")
    for person in change.people:
        _check_person(before, after, person)
    old_lines = list_lines(before)
    new_lines = list_lines(after)
    was = "; ".join(line for line in old_lines if line not in new_lines)
    should_be = "; ".join(line for line in new_lines if line not in old_lines)
    if not was and not should_be:
        raise DomainError("correction.nothing_changed")
    for old, new in zip(before.attendees, after.attendees, strict=False):
        if not old.seated and before.table.ever_present(old) and not after.table.ever_present(new):
            should_be += f"; Frånvarande: {new.name}"  # the page itself lists only absent ledamöter
    return was or "(uppgift saknas)", should_be.removeprefix("; ")


def _check_person(before: MinutesFacts, after: MinutesFacts, change: PersonChange) -> None:
    person = after.attendees[change.index]
    places = range(change.first, change.last + 1)
    if not places:
        raise DomainError("correction.backwards", name=person.name)
    if change.is_present is False:
        was_on_duty = any(before.attendees[change.index] in before.table.on_duty(place) for place in places)
        if was_on_duty or (person.attests and not after.table.ever_present(person)):
            raise DomainError("correction.signer_absent", name=person.name)
    if change.serves_for is not None and not any(person in after.table.servers(place) for place in places):
        raise DomainError("correction.seat_taken", name=person.name, regular=after.attendees[change.serves_for].name)
    is_same = _list_presence(before, change.index, places) == _list_presence(after, change.index, places)
    if change.is_present is not None and is_same:
        raise DomainError("correction.presence_unchanged", name=person.name, spans=before.spans(list(places)))


def _list_presence(facts: MinutesFacts, index: int, places: range) -> list[tuple[bool, list[int]]]:
    """For each place, say whether an attendee is there, and in whose seat they serve as a substitute."""
    person = facts.attendees[index]
    states = []
    for place in places:
        seat_ids = [each.replaces.id for each in facts.table.serving(place) if each.person == person and each.replaces]
        states.append((is_attending(person, place), seat_ids))
    return states


def _group_lines(facts: MinutesFacts) -> dict[str, tuple[RosterLine, ...]]:
    roster = build_roster(facts)
    return dict(zip(_GROUPS, (roster.deciding, roster.not_serving, roster.others, roster.absent), strict=True))


def list_lines(facts: MinutesFacts) -> list[str]:
    """List the first page's place and time, and a line for each person."""
    lines = [f"Plats och tid: {facts.place}, {format_sitting_hours(facts)}"]
    for group, entries in _group_lines(facts).items():
        for entry in entries:
            seats = [f"för {name} {spans}".strip() for name, spans in entry.replaces]
            details = filter(None, [entry.name, entry.role, *seats, entry.spans])
            lines.append(f"{_GROUPS[group]}: {', '.join(details)}")
    return lines


def restore_signed_names(facts: MinutesFacts, frozen: Mapping[str, Any]) -> MinutesFacts:
    """Name people as the signed page does, since a misspelling may have been fixed in the register first."""
    current_names = {person.name for person in facts.attendees}
    signed_names = {}
    for group, entries in _group_lines(facts).items():
        for entry, row in zip(entries, frozen.get(group, ()), strict=False):
            if row["namn"] not in current_names:
                signed_names[entry.person.id] = row["namn"]
    attendees = tuple(replace(person, name=signed_names.get(person.id, person.name)) for person in facts.attendees)
    return replace(facts, attendees=attendees)


def describe_missing_quorum(facts: MinutesFacts) -> str:
    """Name the §§ that decided something without a quorum (rule F13); empty if there are none."""
    places = []
    for paragraph in facts.paragraphs:
        quorums = [facts.table.quorum(paragraph.place, each) for each in facts.table.questions_at(paragraph.place)]
        if needs_quorum(facts, paragraph) and not all(quorum.reached for quorum in quorums):
            places.append(paragraph.place)
    return f"Med den rättade närvaron saknades beslutsförhet vid {facts.spans(places)}." if places else ""
