"""Who comes to a meeting, and which substitute is asked to serve (rule SUB). Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum

from app.association.organisation.domain.quorum import has_quorum
from app.association.organisation.domain.substitute_order import rank_substitute
from app.meetings.agenda.domain.meeting.states import MeetingState


class ReplyAnswer(StrEnum):
    """What somebody answers to a summons."""

    ATTENDS = "attends"
    DISTANCE = "distance"
    ABSENT = "absent"


ANSWER_WORDS = {
    ReplyAnswer.ATTENDS: "Kommer",
    ReplyAnswer.DISTANCE: "Deltar på distans",
    ReplyAnswer.ABSENT: "Kan inte komma",
}


COMING = frozenset({ReplyAnswer.ATTENDS, ReplyAnswer.DISTANCE})


def describe_answer(answer: ReplyAnswer | None) -> tuple[str, str]:
    """Return the status mark and the label for an answer: "Kommer", "Inget svar än"."""
    if answer is None:
        return "coming", "Inget svar än"
    return "rejected" if answer is ReplyAnswer.ABSENT else "done", ANSWER_WORDS[answer]


@dataclass(frozen=True, slots=True)
class SummonedPerson:
    """A summoned person and their answer.

    ``order`` is the place among the seats: chair first, substitutes by their order of call.
    ``serves_for`` is the regular that a substitute is asked to serve for.
    """

    person_id: int
    regular: bool
    substitute: bool = False
    member_id: int | None = None
    order: int = 0
    answer: ReplyAnswer | None = None
    serves_for: int | None = None
    serves_vacancy: bool = False

    @property
    def comes(self) -> bool:
        """Whether the person has answered that they attend, in the room or remotely."""
        return self.answer in COMING


@dataclass(frozen=True, slots=True)
class SubstituteChanges:
    """What changes among the substitutes: (substitute, regular) pairs, and regulars without one."""

    called_in: tuple[tuple[int, int], ...] = ()
    released: tuple[tuple[int, int], ...] = ()
    unserved: tuple[int, ...] = ()


def next_substitute(people: Iterable[SummonedPerson], regular: SummonedPerson) -> SummonedPerson | None:
    """Return the substitute to ask to serve for a regular (rule SUB, rules of procedure).

    Anyone who has declined or already serves for somebody is skipped.
    """
    available = [
        person
        for person in people
        if person.substitute
        and not person.serves_vacancy
        and person.serves_for is None
        and person.answer is not ReplyAnswer.ABSENT
    ]
    return min(available, key=lambda each: rank_substitute(each.member_id, each.order, regular.member_id), default=None)


def _has_same_member(person: SummonedPerson, other: SummonedPerson) -> bool:
    return person.member_id is not None and person.member_id == other.member_id


def choose_for_vacancies(people: Sequence[SummonedPerson], vacant_member_ids: Iterable[int]) -> set[int]:
    """Return the substitutes to ask for vacant seats: each member's own, in call order (rules SUB, F12).

    One who has been asked keeps the seat, and one who serves for an absent regular stays there.
    """
    people_by_id = {person.person_id: person for person in people}
    free = [
        person
        for person in sorted(people, key=lambda person: (not person.serves_vacancy, person.order))
        if person.substitute
        and person.answer is not ReplyAnswer.ABSENT
        and not _is_absent_regular(people_by_id.get(person.serves_for or 0))
    ]
    chosen: set[int] = set()
    for member_id in vacant_member_ids:
        own = [person.person_id for person in free if person.member_id == member_id and person.person_id not in chosen]
        chosen.update(own[:1])
    return chosen


def compute_substitute_changes(people: Sequence[SummonedPerson]) -> SubstituteChanges:
    """Work out which substitutes to ask and to release, given the answers (rule SUB).

    A substitute keeps serving while the regular is away and the substitute has not declined, so the
    same answers never ask or release anybody twice. She moves only to a seat of her own member.
    """
    people_by_id = {person.person_id: person for person in people}
    for person in people:
        if person.serves_for is not None and not _should_keep_serving(person, people_by_id.get(person.serves_for)):
            people_by_id[person.person_id] = replace(person, serves_for=None)
    # Every member's own substitutes are placed before anybody is borrowed from another member.
    while placed := _place_own_substitute(people_by_id):
        people_by_id[placed.person_id] = placed
    for regular in _list_unserved(people_by_id):
        if substitute := next_substitute(people_by_id.values(), regular):
            people_by_id[substitute.person_id] = replace(substitute, serves_for=regular.person_id)
    moves = [(person.person_id, person.serves_for, people_by_id[person.person_id].serves_for) for person in people]
    return SubstituteChanges(
        called_in=tuple((person_id, new) for person_id, old, new in moves if new is not None and new != old),
        released=tuple((person_id, old) for person_id, old, new in moves if old is not None and new != old),
        unserved=tuple(regular.person_id for regular in _list_unserved(people_by_id)),
    )


def _should_keep_serving(substitute: SummonedPerson, regular: SummonedPerson | None) -> bool:
    return substitute.substitute and substitute.answer is not ReplyAnswer.ABSENT and _is_absent_regular(regular)


def _is_absent_regular(person: SummonedPerson | None) -> bool:
    return person is not None and person.regular and person.answer is ReplyAnswer.ABSENT


def _list_unserved(people_by_id: Mapping[int, SummonedPerson]) -> list[SummonedPerson]:
    served_ids = {person.serves_for for person in people_by_id.values()}
    absent = filter(_is_absent_regular, people_by_id.values())
    return sorted((person for person in absent if person.person_id not in served_ids), key=lambda person: person.order)


def _place_own_substitute(people_by_id: Mapping[int, SummonedPerson]) -> SummonedPerson | None:
    """Return a substitute placed on an empty seat of her member: a free one, else one who serves for another member."""
    for regular in _list_unserved(people_by_id):
        own = [person for person in people_by_id.values() if _has_same_member(person, regular)]
        lent = [each for each in own if each.serves_for and not _has_same_member(each, people_by_id[each.serves_for])]
        if substitute := next_substitute(own, regular) or min(lent, key=lambda person: person.order, default=None):
            return replace(substitute, serves_for=regular.person_id)
    return None


@dataclass(frozen=True, slots=True)
class Forecast:
    """How many of the ordinary seats will be filled if everybody does as they have answered.

    ``silent`` counts the regulars and the asked substitutes that have not answered yet.
    """

    coming: int
    seats: int
    silent: int

    @property
    def reached(self) -> bool:
        """Whether those who have answered that they attend are a quorum."""
        return has_quorum(self.coming, self.seats)

    @property
    def possible(self) -> bool:
        """Whether there is a quorum if everyone who has not answered attends."""
        return has_quorum(self.coming + self.silent, self.seats)

    @property
    def text(self) -> str:
        """Return "5 av 8 har svarat att de kommer, beslutsför", or that it is not so yet."""
        if self.reached:
            return f"{self.coming} av {self.seats} har svarat att de kommer, beslutsför"
        word = "inte beslutsför än" if self.possible else "inte beslutsför"
        return f"{word}: {self.coming} av {self.seats} har svarat att de kommer"


def forecast_quorum(people: Iterable[SummonedPerson], seats: int) -> Forecast:
    """Forecast the quorum for a body whose charter has ``seats`` regular seats (rule F13/K11).

    Vacant seats count in the total; never fewer seats than there are regulars.
    """
    summoned = list(people)
    counted = [
        person for person in summoned if person.regular or person.serves_vacancy or person.serves_for is not None
    ]
    return Forecast(
        coming=sum(person.comes for person in counted),
        seats=max(seats, sum(person.regular for person in summoned)),
        silent=sum(person.answer is None for person in counted),
    )


def accepts_replies(state: MeetingState, held_on: date, today: date) -> bool:
    """Return whether replies are open: from the summons until the meeting opens or its day ends."""
    return state is MeetingState.SUMMONED and today <= held_on
