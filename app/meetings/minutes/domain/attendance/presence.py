"""Who attends and who serves at every § of a meeting. Pure.

Rules K14 (quorum per §), K10 (co-opted and guests never count), SUB (substitutes), ATT
(who chairs and who takes the minutes at each §).
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import time
from enum import IntEnum
from functools import cached_property, partial

from app.association.organisation.domain.quorum import Quorum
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
    signing_stand_in_id: int | None = None  # the attendee who signs in this person's place
    unsigned_because: terms.SignerAbsence | None = None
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
class QuestionPresence:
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
    questions: Mapping[tuple[int, str], QuestionPresence] = field(default_factory=dict)

    @property
    def every(self) -> range:
        """All places, from 1 to the number of §§."""
        return range(1, self.places + 1)

    def places_covered_by(self, change: Change) -> range:
        """Return the places that an attendance exception applies to."""
        return range(change.first, (change.last or self.places) + 1)

    def questions_at(self, place: int) -> tuple[str, ...]:
        """Return "" for the § as a whole, then its questions with other participants."""
        return ("", *(question for question_place, question in self.questions if question_place == place))

    def presence_of(self, person: Attendee, place: int, question: str = "") -> Presence:
        """Return a person's presence (away, partly, whole) at a § or one of its questions."""
        if question_presence := self.questions.get((place, question)):
            return question_presence.presence[person.id]
        return self.presence[person.id][place - 1]

    def overall_presence(self, person: Attendee, place: int) -> Presence:
        """Return a person's presence across all questions of a §; partly if they differ."""
        presences = {self.presence_of(person, place, question) for question in self.questions_at(place)}
        return presences.pop() if len(presences) == 1 else Presence.PARTLY

    def serving(self, place: int, question: str = "") -> tuple[Service, ...]:
        """Return who serves at a place, or in one question there, in the order of the roster."""
        question_presence = self.questions.get((place, question))
        return question_presence.services if question_presence else self.services[place - 1]

    def servers(self, place: int, *questions: str) -> list[Attendee]:
        """Return the people who serve in some questions of a place; in any, when none is named."""
        chosen_questions = questions or self.questions_at(place)
        serving_ids = {service.person.id for question in chosen_questions for service in self.serving(place, question)}
        return [person for person in self.attendees if person.id in serving_ids]

    def quorum(self, place: int, question: str = "") -> Quorum:
        """Return the quorum at a place, or in one question there (rules F13/K11, K14)."""
        return Quorum(len(self.serving(place, question)), self.seats)

    def present(self, place: int) -> list[Attendee]:
        """Return everybody who is there at a place, if only for a part of it."""
        return [person for person in self.attendees if self.overall_presence(person, place)]

    def ever_present(self, person: Attendee) -> bool:
        """Return whether a person attended any part of the meeting."""
        at_some_question = any(question_presence.presence[person.id] for question_presence in self.questions.values())
        return at_some_question or any(self.presence[person.id])

    @property
    def vacant(self) -> int:
        """Return how many of the ordinary seats nobody holds; they count in the quorum's total."""
        return self.seats - sum(person.seated for person in self.attendees)

    @cached_property
    def _possible_leaders(self) -> list[Attendee]:
        """Those who may chair or take the minutes at some §."""
        return [
            person
            for person in self.attendees
            if person.chairs or person.takes_minutes or person.changes or person.capacity is Capacity.VICE_CHAIR
        ]

    def chair(self, place: int, question: str = "") -> Attendee | None:
        """Return who chairs a §: the person chosen for it, the chair, else the vice chair."""
        fully_present = [p for p in self._possible_leaders if self.presence_of(p, place, question) is Presence.WHOLE]
        chosen = _list_chosen_for_duty(fully_present, ChangeKind.CHAIRING, place, question)
        chairs = [person for person in fully_present if person.chairs]
        vice_chairs = [person for person in fully_present if person.capacity is Capacity.VICE_CHAIR]
        return next(iter([*chosen, *chairs, *vice_chairs]), None)

    @cached_property
    def chairs(self) -> list[tuple[Attendee, list[Run]]]:
        """Return everybody who led, in the order they did, with the places."""
        return self._group_places_by_holder(self.chair)

    def secretary(self, place: int, question: str = "") -> Attendee | None:
        """Return who takes the minutes of a place: the one chosen for it, else the secretary."""
        present_people = [person for person in self._possible_leaders if self.presence_of(person, place, question)]
        chosen = _list_chosen_for_duty(present_people, ChangeKind.WRITING, place, question)
        return next(iter([*chosen, *(person for person in present_people if person.takes_minutes)]), None)

    @cached_property
    def secretaries(self) -> list[tuple[Attendee, list[Run]]]:
        """Return everybody who took the minutes, in the order they did, with the places."""
        return self._group_places_by_holder(self.secretary)

    def on_duty(self, place: int) -> list[Attendee]:
        """Return everybody who chaired or took the minutes at a § or in it (rule ATT)."""
        questions = self.questions_at(place)
        holders = [self.chair(place, question) for question in questions]
        holders += [self.secretary(place, question) for question in questions]
        return [person for person in holders if person is not None]

    def _group_places_by_holder(
        self, find_holder: Callable[[int], Attendee | None]
    ) -> list[tuple[Attendee, list[Run]]]:
        places_by_id: dict[int, list[int]] = {}
        people: dict[int, Attendee] = {}
        for place in self.every:
            if person := find_holder(place):
                people[person.id] = person
                places_by_id.setdefault(person.id, []).append(place)
        return [(people[attendee_id], terms.group_into_runs(places)) for attendee_id, places in places_by_id.items()]

    def places_served(self, person: Attendee) -> list[tuple[int, Attendee | None]]:
        """Return (place, replaced regular or None) for every place where somebody serves.

        Serving in one question of a § counts as serving there; see :meth:`serves_partly`.
        """
        served: list[tuple[int, Attendee | None]] = []
        for place in self.every:
            for question in self.questions_at(place):
                for service in self.serving(place, question):
                    pair = (place, service.replaces)
                    if service.person.id == person.id and pair not in served[-1:]:
                        served.append(pair)
        return served

    def serves_partly(self, person: Attendee, place: int) -> bool:
        """Return whether a person serves in only some of a §'s questions."""
        serves_by_question = [person in self.servers(place, question) for question in self.questions_at(place)]
        return any(serves_by_question) and not all(serves_by_question)


def build_presence_table(attendees: Sequence[Attendee], places: int, seats: int | None = None) -> PresenceTable:
    """Work out presence and service for every place from 1 to ``places``.

    ``seats`` is the number of ordinary seats with the vacant ones; as many as are filled when None.
    """
    people = tuple(attendees)
    filled = sum(person.seated for person in people)
    total = max(filled, seats or 0)
    compute = partial(_compute_question_presence, people, question="", vacant=total - filled)
    has_changes = any(person.changes for person in people)
    by_place = list(map(compute, range(1, places + 1))) if has_changes else [compute(1)] * places
    presence = {
        person.id: tuple(place_presence.presence[person.id] for place_presence in by_place) for person in people
    }
    services = tuple(place_presence.services for place_presence in by_place)
    questions = {
        (place, question): _compute_question_presence(people, place, question, vacant=total - filled)
        for place, question in _list_separate_questions(people)
        if place <= places
    }
    return PresenceTable(people, places, total, presence, services, questions)


def _list_separate_questions(people: Iterable[Attendee]) -> list[tuple[int, str]]:
    """List (place, question) for each question with its own attendance, in entry order."""
    entries = [(c.first, c.id, c.question) for p in people for c in p.changes if c.question]
    return list(dict.fromkeys((place, question) for place, _, question in sorted(entries)))


def _compute_question_presence(
    people: Iterable[Attendee], place: int, question: str, *, vacant: int
) -> QuestionPresence:
    presence = {person.id: compute_presence(person, place, question) for person in people}
    return QuestionPresence(presence, tuple(_assign_seats(people, presence, place, question, vacant=vacant)))


def _list_chosen_for_duty(
    present_people: Iterable[Attendee], kind: ChangeKind, place: int, question: str
) -> list[Attendee]:
    """Return the people chosen to chair or take the minutes at a §, the latest first.

    Those chosen for the specific question come before the others.
    """
    candidates = [
        (change.question != "", change.id, person)
        for person in present_people
        for change in person.changes
        if change.kind is kind and change.covers(place, question)
    ]
    return [person for *_, person in sorted(candidates, key=lambda candidate: candidate[:2], reverse=True)]


def compute_presence(person: Attendee, place: int, question: str = "") -> Presence:
    """Compute a person's presence at a § from arrivals, departures and other exceptions.

    A recused person is always away (rule K12).
    """
    if has_recusal(person, place, question):
        return Presence.AWAY
    presence = _presence_after_arrivals(person, place, question)
    for change in person.changes:
        if change.kind is ChangeKind.PRESENT and change.covers(place, question):
            presence = max(presence, Presence.PARTLY if change.partly else Presence.WHOLE)
        elif change.kind is ChangeKind.ABSENT and change.covers(place, question):
            presence = min(presence, Presence.PARTLY if change.partly else Presence.AWAY)
    return presence


def list_movements(person: Attendee) -> list[Change]:
    """List a person's arrivals and departures in the order that they happened."""
    movements = (change for change in person.changes if change.kind in terms.MOVEMENTS)
    return sorted(movements, key=lambda change: (change.first, change.kind is ChangeKind.LEFT, change.id))


def _presence_after_arrivals(person: Attendee, place: int, question: str) -> Presence:
    """Compute a person's presence at a § from their arrivals and departures up to it.

    Without any, a person marked as serving at the § is present, even if not ticked for the meeting.
    """
    moves = list_movements(person)
    serves = any(c.kind is ChangeKind.SERVING and c.covers(place, question) for c in person.changes)
    is_present = moves[0].kind is ChangeKind.LEFT if moves else person.present or serves
    partly = False
    for move in moves:
        if move.kind is ChangeKind.ARRIVED and move.first <= place:
            is_present, partly = True, move.partly and move.first == place
        elif move.kind is ChangeKind.LEFT and move.first < place:
            is_present, partly = False, False
        elif move.kind is ChangeKind.LEFT and move.first == place:
            partly = partly or move.partly
    if not is_present:
        return Presence.AWAY
    return Presence.PARTLY if partly else Presence.WHOLE


def _assign_seats(
    people: Iterable[Attendee], presence: Mapping[int, Presence], place: int, question: str, *, vacant: int
) -> Iterable[Service]:
    """Give every ordinary seat to its holder, else to the first substitute set to serve in it.

    A regular who is there serves, so a substitute steps back by itself when the regular comes.
    """
    fully_present = [p for p in people if presence[p.id] is Presence.WHOLE]
    holders = {p.id: p for p in people if p.seated}
    free_seat_ids = {holder_id for holder_id, p in holders.items() if p not in fully_present}
    for person in fully_present:
        if person.seated:
            yield Service(person)
    for person in fully_present:
        if not person.substitute or (claim := find_claimed_seat(person, place, question)) is NO_CLAIM:
            continue
        if claim is None and vacant:
            vacant -= 1
            yield Service(person)
        elif claim in free_seat_ids:
            free_seat_ids.discard(claim)
            yield Service(person, holders[claim])


NO_CLAIM = 0  # no attendee has this id


def find_claimed_seat(person: Attendee, place: int, question: str = "") -> int | None:
    """Return the id of the regular that a substitute is set to replace at a §.

    None means a vacant seat. A setting for the question overrides one for the §, which overrides
    one for the whole meeting.
    """
    for change in sorted(person.changes, key=lambda change: not change.question):
        if change.kind is ChangeKind.SERVING and change.covers(place, question):
            return change.replaces_id
    return person.replaces_id or NO_CLAIM


def list_services_during(table: PresenceTable, person: Attendee, recusal: Change) -> list[tuple[Attendee, Change]]:
    """List who is entered to serve in a person's seat for exactly her recusal, each with that entry."""
    seat_id = person.id if person.seated else person.replaces_id
    wanted = (ChangeKind.SERVING, seat_id, recusal.first, recusal.last, recusal.question)
    return [
        (other, change)
        for other in table.attendees
        for change in other.changes
        if (change.kind, change.replaces_id, change.first, change.last, change.question) == wanted
    ]


def has_recusal(person: Attendee, place: int, question: str = "") -> bool:
    """Return whether a person is recused at a §, or in one question of it (rule K12)."""
    return any(c.takes_out and c.covers(place, question) for c in person.changes)


def is_recused_in_any_part(person: Attendee, place: int) -> bool:
    """Return whether a person is recused at a §, even if only in one question (rule K12)."""
    return any(c.takes_out and c.covers(place, c.question) for c in person.changes)


def was_ruled_not_recused(person: Attendee, place: int) -> bool:
    """Return whether the body has ruled that a person is not recused at a § (rule K12)."""
    return any(
        c.ruling is Ruling.NOT_RECUSED and c.covers(place) and not has_recusal(person, place) for c in person.changes
    )
