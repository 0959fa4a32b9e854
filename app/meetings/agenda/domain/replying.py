"""Who comes to a meeting, and which substitute is asked to serve (rule SUB). Pure."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta

from app.meetings.agenda.domain import ANSWER_WORDS, MeetingState, ReplyAnswer

COMING = frozenset({ReplyAnswer.ATTENDS, ReplyAnswer.DISTANCE})
# this close to the meeting, the office is warned of a missing quorum
NEAR = timedelta(days=7)


def answer_words(answer: ReplyAnswer | None) -> tuple[str, str]:
    """Return the status mark and the label for an answer: "Kommer", "Inget svar än"."""
    if answer is None:
        return "coming", "Inget svar än"
    return "rejected" if answer is ReplyAnswer.ABSENT else "done", ANSWER_WORDS[answer]


@dataclass(frozen=True, slots=True)
class Called:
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

    @property
    def comes(self) -> bool:
        """Whether the person has answered that they attend, in the room or remotely."""
        return self.answer in COMING


@dataclass(frozen=True, slots=True)
class Shift:
    """What changes among the substitutes: (substitute, regular) pairs, and regulars without one."""

    asked: tuple[tuple[int, int], ...] = ()
    released: tuple[tuple[int, int], ...] = ()
    unserved: tuple[int, ...] = ()


def next_substitute(people: Iterable[Called], regular: Called) -> Called | None:
    """Return the substitute to ask to serve for a regular (rule SUB, rules of procedure).

    Substitutes from the same member organisation come first, then the others, each in call order.
    Anyone who has declined or already serves for somebody is skipped.
    """
    free = [
        one
        for one in people
        if one.substitute and one.serves_for is None and one.answer is not ReplyAnswer.ABSENT
    ]
    return min(free, key=lambda one: (not _same_member(one, regular), one.order), default=None)


def _same_member(one: Called, other: Called) -> bool:
    return one.member_id is not None and one.member_id == other.member_id


def shift(people: Sequence[Called]) -> Shift:
    """Work out which substitutes to ask and to release, given the answers (rule SUB).

    A substitute keeps serving while the regular is away and the substitute has not declined, so the
    same answers never ask or release anybody twice.
    """
    by_id = {one.person_id: one for one in people}
    released = tuple(
        (one.person_id, one.serves_for)
        for one in people
        if one.serves_for is not None and not _stands(one, by_id.get(one.serves_for))
    )
    for substitute, _ in released:
        by_id[substitute] = replace(by_id[substitute], serves_for=None)
    asked, unserved = _asked(by_id)
    return Shift(asked, released, unserved)


def _stands(one: Called, regular: Called | None) -> bool:
    return one.substitute and one.answer is not ReplyAnswer.ABSENT and _away(regular)


def _away(one: Called | None) -> bool:
    return one is not None and one.regular and one.answer is ReplyAnswer.ABSENT


def _asked(by_id: dict[int, Called]) -> tuple[tuple[tuple[int, int], ...], tuple[int, ...]]:
    taken = {one.serves_for for one in by_id.values()}
    asked, unserved = [], []
    away = (one for one in by_id.values() if _away(one) and one.person_id not in taken)
    for regular in sorted(away, key=lambda one: one.order):
        found = next_substitute(by_id.values(), regular)
        if found is None:
            unserved.append(regular.person_id)
            continue
        by_id[found.person_id] = replace(found, serves_for=regular.person_id)
        asked.append((found.person_id, regular.person_id))
    return tuple(asked), tuple(unserved)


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
        """Whether more than half of the seats will be filled (rule F13/K11)."""
        return 2 * self.coming > self.seats

    @property
    def possible(self) -> bool:
        """Whether there is a quorum if everyone who has not answered attends."""
        return 2 * (self.coming + self.silent) > self.seats

    @property
    def text(self) -> str:
        """Return "5 av 8 har svarat att de kommer, beslutsför", or that it is not so yet."""
        if self.reached:
            return f"{self.coming} av {self.seats} har svarat att de kommer, beslutsför"
        word = "inte beslutsför än" if self.possible else "inte beslutsför"
        return f"{word}: {self.coming} av {self.seats} har svarat att de kommer"


def forecast(people: Iterable[Called], seats: int) -> Forecast:
    """Forecast the quorum for a body whose charter has ``seats`` regular seats (rule F13/K11).

    Vacant seats count in the total; never fewer seats than there are regulars.
    """
    called = list(people)
    counted = [one for one in called if one.regular or one.serves_for is not None]
    return Forecast(
        coming=sum(one.comes for one in counted),
        seats=max(seats, sum(one.regular for one in called)),
        silent=sum(one.answer is None for one in counted),
    )


def worries(found: Forecast, held_on: date, today: date) -> bool:
    """Return whether the quorum is not reached and is either out of reach or due soon."""
    return not found.reached and (not found.possible or held_on - today <= NEAR)


def may_answer(state: MeetingState, held_on: date, today: date) -> bool:
    """Return whether replies are open: from the summons until the meeting opens or its day ends."""
    return state is MeetingState.SUMMONED and today <= held_on
