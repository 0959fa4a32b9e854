"""Who attends and who serves at every § of a meeting. Pure.

Rules F13/K11 and K14 (quorum per §), K10 (co-opted and guests never count), SUB (substitutes), ATT
(who chairs and who takes the minutes at each §).
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import time
from enum import IntEnum
from functools import cached_property

from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, Mode, RecusalGround, Ruling, Run


@dataclass(frozen=True, slots=True)
class Change:
    """An exception from somebody's default presence, between two places (both included).

    ARRIVED: present from ``first`` on; LEFT: present up to and with ``first``; the other kinds
    hold from ``first`` to ``last``, or to the end when ``last`` is None.
    """

    kind: ChangeKind
    first: int
    last: int | None = None
    partly: bool = False
    clock: time | None = None
    replaces_id: int | None = None  # another attendee's id
    ground: str = ""
    id: int = 0
    ground_kind: RecusalGround | None = None
    raised_by_id: int | None = None  # another attendee's id; None when the person did
    ruling: Ruling | None = None  # of a recusal
    question: str = ""  # holds in this question of its § only: "stödet till Vägen vidare"

    def covers(self, place: int, question: str = "") -> bool:
        """Return whether the exception applies at a place, or to one question there."""
        if self.question not in {"", question}:
            return False
        return self.first <= place and (self.last is None or place <= self.last)

    @property
    def takes_out(self) -> bool:
        """Whether this is a recusal in force; not one that the body has ruled out."""
        return self.kind is ChangeKind.RECUSED and self.ruling is not Ruling.NOT_RECUSED


@dataclass(frozen=True, slots=True)
class Attendee:
    """One person at the meeting: a default for the whole meeting, exceptions in the changes."""

    id: int
    person_id: int
    name: str
    capacity: Capacity
    present: bool = True
    position: int = 0  # order of call among the substitutes (rule SUB)
    title: str = ""
    organisation: str = ""  # printed after the title
    member_organisation_id: int | None = None
    member_organisation: str = ""
    replaces_id: int | None = None  # serves the whole meeting for this attendee
    mode: Mode = Mode.IN_ROOM
    mode_reason: str = ""
    chairs: bool = False
    takes_minutes: bool = False
    attests: bool = False
    changes: tuple[Change, ...] = ()

    @property
    def seated(self) -> bool:
        """Whether the person holds an ordinary seat."""
        return self.capacity in terms.SEATED

    @property
    def substitute(self) -> bool:
        """Whether the person is a substitute, who may serve for somebody else."""
        return self.capacity is Capacity.SUBSTITUTE

    @property
    def where(self) -> str:
        """Return the member organisation, or the organisation of somebody from outside."""
        return self.member_organisation or self.organisation

    @property
    def role(self) -> str:
        """Return the title, or else the capacity in words."""
        return self.title or terms.CAPACITY_WORDS[self.capacity]

    @property
    def with_where(self) -> str:
        """The name with the organisation: "Ulla Marklén (Arbetsförmedlingen)"."""
        return f"{self.name} ({self.where})" if self.where else self.name


class Presence(IntEnum):
    """How much of one § somebody was there for; only the whole of it counts in the quorum."""

    AWAY = 0
    PARTLY = 1
    WHOLE = 2


@dataclass(frozen=True, slots=True)
class Service:
    """Somebody who serves at a §: in an own seat, or a substitute for a regular (or a vacancy)."""

    person: Attendee
    replaces: Attendee | None = None


@dataclass(frozen=True, slots=True)
class Quorum:
    """How many of the ordinary seats are filled at a § (rule F13/K11)."""

    serving: int
    seats: int

    @property
    def reached(self) -> bool:
        """Whether more than half of the seats are filled; vacant ones count in the total."""
        return 2 * self.serving > self.seats

    @property
    def text(self) -> str:
        """Return "7 av 8, beslutsför"."""
        word = "beslutsför" if self.reached else "inte beslutsför"
        return f"{self.serving} av {self.seats}, {word}"


@dataclass(frozen=True, slots=True)
class Question:
    """Presence and service for one question of a §, when it differs from the rest."""

    presence: Mapping[int, Presence]  # by attendee id
    services: tuple[Service, ...]


@dataclass(frozen=True)  # no slots, so that cached_property works
class PresenceTable:
    """Presence and service for a whole meeting; all text on presence derives from it."""

    attendees: tuple[Attendee, ...]
    places: int
    seats: int
    presence: dict[int, tuple[Presence, ...]]  # by attendee id, one per place
    services: tuple[tuple[Service, ...], ...]  # one per place
    questions: Mapping[tuple[int, str], Question] = field(default_factory=dict)

    @property
    def every(self) -> range:
        """All places, from 1 to the number of §§."""
        return range(1, self.places + 1)

    def covered(self, change: Change) -> range:
        """Return the places that an attendance exception applies to."""
        return range(change.first, (change.last or self.places) + 1)

    def asked(self, place: int) -> tuple[str, ...]:
        """Return "" for the § as a whole, then its questions with other participants."""
        return ("", *(question for at, question in self.questions if at == place))

    def of(self, person: Attendee, place: int, question: str = "") -> Presence:
        """Return a person's presence (away, partly, whole) at a § or one of its questions."""
        if apart := self.questions.get((place, question)):
            return apart.presence[person.id]
        return self.presence[person.id][place - 1]

    def through(self, person: Attendee, place: int) -> Presence:
        """Return a person's presence across all questions of a §; partly if they differ."""
        found = {self.of(person, place, question) for question in self.asked(place)}
        return found.pop() if len(found) == 1 else Presence.PARTLY

    def serving(self, place: int, question: str = "") -> tuple[Service, ...]:
        """Return who serves at a place, or in one question there, in the order of the roster."""
        apart = self.questions.get((place, question))
        return apart.services if apart else self.services[place - 1]

    def servers(self, place: int, *questions: str) -> list[Attendee]:
        """Return the people who serve in some questions of a place; in any, when none is named."""
        asked = questions or self.asked(place)
        found = {service.person.id for one in asked for service in self.serving(place, one)}
        return [person for person in self.attendees if person.id in found]

    def quorum(self, place: int, question: str = "") -> Quorum:
        """Return the quorum at a place, or in one question there (rules F13/K11, K14)."""
        return Quorum(len(self.serving(place, question)), self.seats)

    def present(self, place: int) -> list[Attendee]:
        """Return everybody who is there at a place, if only for a part of it."""
        return [person for person in self.attendees if self.through(person, place)]

    def ever_present(self, person: Attendee) -> bool:
        """Return whether a person attended any part of the meeting."""
        apart = any(one.presence[person.id] for one in self.questions.values())
        return apart or any(self.presence[person.id])

    @property
    def vacant(self) -> int:
        """Return how many of the ordinary seats nobody holds; they count in the quorum's total."""
        return self.seats - sum(person.seated for person in self.attendees)

    def chair(self, place: int, question: str = "") -> Attendee | None:
        """Return who chairs a §: the person chosen for it, the chair, else the vice chair."""
        there = [p for p in self.attendees if self.of(p, place, question) is Presence.WHOLE]
        chosen = _chosen(there, ChangeKind.CHAIRING, place, question)
        chairs = [person for person in there if person.chairs]
        vices = [person for person in there if person.capacity is Capacity.VICE_CHAIR]
        return next(iter([*chosen, *chairs, *vices]), None)

    @cached_property
    def chairs(self) -> list[tuple[Attendee, list[Run]]]:
        """Return everybody who led, in the order they did, with the places."""
        return self._in_turn(self.chair)

    def secretary(self, place: int, question: str = "") -> Attendee | None:
        """Return who takes the minutes of a place: the one chosen for it, else the secretary."""
        there = [person for person in self.attendees if self.of(person, place, question)]
        chosen = _chosen(there, ChangeKind.WRITING, place, question)
        return next(iter([*chosen, *(person for person in there if person.takes_minutes)]), None)

    @cached_property
    def secretaries(self) -> list[tuple[Attendee, list[Run]]]:
        """Return everybody who took the minutes, in the order they did, with the places."""
        return self._in_turn(self.secretary)

    def on_duty(self, place: int) -> list[Attendee]:
        """Return everybody who chaired or took the minutes at a § or in it (rule ATT)."""
        asked = self.asked(place)
        found = [self.chair(place, one) for one in asked]
        found += [self.secretary(place, one) for one in asked]
        return [person for person in found if person is not None]

    def _in_turn(self, who: Callable[[int], Attendee | None]) -> list[tuple[Attendee, list[Run]]]:
        found: dict[int, list[int]] = {}
        people: dict[int, Attendee] = {}
        for place in self.every:
            if person := who(place):
                people[person.id] = person
                found.setdefault(person.id, []).append(place)
        return [(people[key], terms.runs(places)) for key, places in found.items()]

    def places_served(self, person: Attendee) -> list[tuple[int, Attendee | None]]:
        """Return (place, replaced regular or None) for every place where somebody serves.

        Serving in one question of a § counts as serving there; see :meth:`serves_partly`.
        """
        found: list[tuple[int, Attendee | None]] = []
        for place in self.every:
            for question in self.asked(place):
                for service in self.serving(place, question):
                    pair = (place, service.replaces)
                    if service.person.id == person.id and pair not in found[-1:]:
                        found.append(pair)
        return found

    def serves_partly(self, person: Attendee, place: int) -> bool:
        """Return whether a person serves in only some of a §'s questions."""
        there = [person in self.servers(place, one) for one in self.asked(place)]
        return any(there) and not all(there)


def presence_table(
    attendees: Sequence[Attendee], places: int, seats: int | None = None
) -> PresenceTable:
    """Work out presence and service for every place from 1 to ``places``.

    ``seats`` is the number of ordinary seats with the vacant ones; as many as are filled when None.
    """
    people = tuple(attendees)
    filled = sum(person.seated for person in people)
    total = max(filled, seats or 0)
    whole = [_question(people, place, "", vacant=total - filled) for place in range(1, places + 1)]
    presence = {person.id: tuple(one.presence[person.id] for one in whole) for person in people}
    services = tuple(one.services for one in whole)
    questions = {
        (place, question): _question(people, place, question, vacant=total - filled)
        for place, question in _asked(people)
        if place <= places
    }
    return PresenceTable(people, places, total, presence, services, questions)


def _asked(people: Iterable[Attendee]) -> list[tuple[int, str]]:
    """List (place, question) for each question with its own attendance, in entry order."""
    found = [(c.first, c.id, c.question) for p in people for c in p.changes if c.question]
    return list(dict.fromkeys((place, question) for place, _, question in sorted(found)))


def _question(people: Iterable[Attendee], place: int, question: str, *, vacant: int) -> Question:
    presence = {person.id: _presence(person, place, question) for person in people}
    return Question(presence, tuple(_services(people, presence, place, question, vacant=vacant)))


def _chosen(
    there: Iterable[Attendee], kind: ChangeKind, place: int, question: str
) -> list[Attendee]:
    """Return the people chosen to chair or take the minutes at a §, the latest first.

    Those chosen for the specific question come before the others.
    """
    found = [
        (change.question != "", change.id, person)
        for person in there
        for change in person.changes
        if change.kind is kind and change.covers(place, question)
    ]
    return [person for *_, person in sorted(found, key=lambda one: one[:2], reverse=True)]


def _presence(person: Attendee, place: int, question: str = "") -> Presence:
    """Compute a person's presence at a § from arrivals, departures and other exceptions.

    A recused person is always away (rule K12).
    """
    if recused(person, place, question):
        return Presence.AWAY
    found = _after_moves(person, place, question)
    for change in person.changes:
        if change.covers(place, question):
            found = _overlaid(found, change)
    return found


def _overlaid(found: Presence, change: Change) -> Presence:
    if change.kind is ChangeKind.PRESENT:
        return max(found, Presence.PARTLY if change.partly else Presence.WHOLE)
    if change.kind is ChangeKind.ABSENT:
        return min(found, Presence.PARTLY if change.partly else Presence.AWAY)
    return found


def _after_moves(person: Attendee, place: int, question: str) -> Presence:
    """Compute a person's presence at a § from their arrivals and departures up to it.

    Without any, a person marked as serving at the § is present, even if not ticked for the meeting.
    """
    moves = sorted(
        (c for c in person.changes if c.kind in {ChangeKind.ARRIVED, ChangeKind.LEFT}),
        key=lambda c: (c.first, c.kind is ChangeKind.LEFT, c.id),
    )
    serves = any(c.kind is ChangeKind.SERVING and c.covers(place, question) for c in person.changes)
    there = moves[0].kind is ChangeKind.LEFT if moves else person.present or serves
    partly = False
    for move in moves:
        if move.kind is ChangeKind.ARRIVED and move.first <= place:
            there, partly = True, move.partly and move.first == place
        elif move.kind is ChangeKind.LEFT and move.first < place:
            there, partly = False, False
        elif move.kind is ChangeKind.LEFT and move.first == place:
            partly = partly or move.partly
    if not there:
        return Presence.AWAY
    return Presence.PARTLY if partly else Presence.WHOLE


def _services(
    people: Iterable[Attendee],
    presence: Mapping[int, Presence],
    place: int,
    question: str,
    *,
    vacant: int,
) -> Iterable[Service]:
    """Give every ordinary seat to its holder, else to the first substitute set to serve in it.

    A regular who is there serves, so a substitute steps back by itself when the regular comes.
    """
    there = [p for p in people if presence[p.id] is Presence.WHOLE]
    holders = {p.id: p for p in people if p.seated}
    free = {key for key, p in holders.items() if p not in there}
    for person in there:
        if person.seated:
            yield Service(person)
    for person in there:
        if not person.substitute or (claim := claimed(person, place, question)) is NO_CLAIM:
            continue
        if claim is None and vacant:
            vacant -= 1
            yield Service(person)
        elif claim in free:
            free.discard(claim)
            yield Service(person, holders[claim])


NO_CLAIM = 0  # no attendee has this id


def claimed(person: Attendee, place: int, question: str = "") -> int | None:
    """Return the id of the regular that a substitute is set to replace at a §.

    None means a vacant seat. A setting for the question overrides one for the §, which overrides
    one for the whole meeting.
    """
    for change in sorted(person.changes, key=lambda change: not change.question):
        if change.kind is ChangeKind.SERVING and change.covers(place, question):
            return change.replaces_id
    return person.replaces_id or NO_CLAIM


def offered(
    table: PresenceTable, place: int, absent: Attendee, question: str = "", *, called: bool = False
) -> list[Attendee]:
    """List the substitutes who may serve for an absent regular, in call order (rule SUB).

    Those of the same member organisation come first. Only those not already serving are listed, and
    only those present unless they are ``called`` in.
    """
    busy = {service.person.id for service in table.serving(place, question)}
    free = [
        person
        for person in table.attendees
        if person.substitute
        and person.id not in busy
        and (called or table.of(person, place, question) is Presence.WHOLE)
    ]
    own = absent.member_organisation_id
    return sorted(free, key=lambda p: (p.member_organisation_id != own or own is None, p.position))


def returned(table: PresenceTable) -> list[Attendee]:
    """Return the people who left, not for recusal, and later served again (rule SUB warns)."""
    return [person for person in table.attendees if _served_after_leaving(table, person)]


def _served_after_leaving(table: PresenceTable, person: Attendee) -> bool:
    served = [place for place, _ in table.places_served(person)]
    return bool(served) and broke_off(table, person, served[-1])


def broke_off(table: PresenceTable, person: Attendee, place: int) -> bool:
    """Return whether a person served and then left before a §, other than recused (SUB)."""
    served = [at for at, _ in table.places_served(person)]
    return any(
        table.of(person, at) is Presence.AWAY and not recused(person, at)
        for at in range(min(served, default=place), place)
    )


def recused(person: Attendee, place: int, question: str = "") -> bool:
    """Return whether a person is recused at a §, or in one question of it (rule K12)."""
    return any(c.takes_out and c.covers(place, question) for c in person.changes)


def recused_in_part(person: Attendee, place: int) -> bool:
    """Return whether a person is recused at a §, even if only in one question (rule K12)."""
    return any(c.takes_out and c.covers(place, c.question) for c in person.changes)


def tried(person: Attendee, place: int) -> bool:
    """Return whether the body has ruled that a person is not recused at a § (rule K12)."""
    return any(
        c.ruling is Ruling.NOT_RECUSED and c.covers(place) and not recused(person, place)
        for c in person.changes
    )
