"""State machines as typed tables, the life of background work among them. Pure."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from typing import Generic, TypeVar

from app.kernel.errors import DomainError

S = TypeVar("S", bound=StrEnum)
E = TypeVar("E", bound=StrEnum)
F = TypeVar("F")


@dataclass(frozen=True, slots=True)
class Transition(Generic[S, E, F]):
    """From ``source`` on ``event`` to ``target``, when no guard returns a reason code."""

    source: S
    event: E
    target: S
    guards: tuple[Callable[[F], str | None], ...] = ()


class Machine(Generic[S, E, F]):
    """A table of transitions; ``F`` is a frozen dataclass of the facts that guards look at."""

    def __init__(self, name: str, initial: S, transitions: Iterable[Transition[S, E, F]]) -> None:
        self.name = name
        self.initial = initial
        self._table: dict[tuple[S, E], Transition[S, E, F]] = {}
        for transition in transitions:
            key = (transition.source, transition.event)
            if key in self._table:
                raise ValueError(f"{name}: two transitions from {key}")
            self._table[key] = transition

    def __iter__(self) -> Iterator[Transition[S, E, F]]:
        return iter(self._table.values())

    def allowed(self, state: S) -> tuple[E, ...]:
        """Return the events that may happen in ``state``, guards aside: these make the buttons."""
        return tuple(event for source, event in self._table if source == state)

    def reasons(self, state: S, event: E, facts: F) -> list[str]:
        """Return the codes of everything that stops the event; empty when nothing does.

        Raises:
            DomainError: ``transition.not_allowed`` when the table has no such transition.
        """
        transition = self._table.get((state, event))
        if transition is None:
            raise DomainError("transition.not_allowed", state=state, event=event)
        return [reason for guard in transition.guards if (reason := guard(facts))]

    def next(self, state: S, event: E, facts: F) -> S:
        """Return the state after the event.

        Raises:
            DomainError: ``transition.not_allowed``, or ``transition.blocked`` with all reasons.
        """
        reasons = self.reasons(state, event, facts)
        if reasons:
            raise DomainError("transition.blocked", reasons=reasons)
        return self._table[state, event].target

    def mermaid(self) -> str:
        """Return the table as a mermaid state diagram for the docs."""
        lines = ["stateDiagram-v2", f"    [*] --> {self.initial}"]
        lines += [f"    {t.source} --> {t.target}: {t.event}" for t in self]
        return "\n".join(lines) + "\n"


AGAIN_AFTER = timedelta(minutes=1)
MOST_TRIES = 5  # that fail by themselves, each time that somebody asks


class JobState(StrEnum):
    """How far something that the worker makes has come."""

    QUEUED = "queued"
    RUNNING = "running"
    DONE = "done"
    FAILED = "failed"


UNDER_WAY = frozenset({JobState.QUEUED, JobState.RUNNING})


class Passing(DomainError):  # noqa: N818 -- an answer, like NotFound
    """The machine is at fault, not what is worked on: it is done later, when that is mended."""


class Uncertain(DomainError):  # noqa: N818 -- an answer, like NotFound
    """It may go better another time: tried a few times before it is given up."""


def last_try(tries: int) -> bool:
    """Say whether the try with this number is the last one before somebody has to ask again.

    The count goes on when somebody does, so that each try has a number of its own.
    """
    return tries % MOST_TRIES == 0


def from_the_start(tries: int) -> int:
    """Return the count after which there are as many tries left as when somebody asks."""
    return tries + -tries % MOST_TRIES


FAILED_WORDS = (
    "Arbetet avbröts flera gånger. Försök igen, och be den som sköter servern om hjälp om det "
    "händer igen."
)
