"""State machines as typed transition tables, and the life cycle of background jobs. Pure."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum

from app.kernel.core.errors import DomainError


@dataclass(frozen=True, slots=True)
class Transition[S: StrEnum, E: StrEnum, F = object]:
    """Go from ``source`` to ``target`` on ``event``, unless a guard returns a reason code."""

    source: S
    event: E
    target: S
    guards: tuple[Callable[[F], str | None], ...] = ()


class StateMachine[S: StrEnum, E: StrEnum, F]:
    """A transition table. ``F`` is a frozen dataclass of the facts that the guards inspect.

    ``final`` has every state that no event leaves, with what people do instead when they need to go on.
    """

    def __init__(
        self, name: str, initial: S, transitions: Iterable[Transition[S, E, F]], *, final: Mapping[S, str] | None = None
    ) -> None:
        self.name = name
        self.initial = initial
        self.final = dict(final or {})
        self._transitions: dict[tuple[S, E], Transition[S, E, F]] = {}
        for transition in transitions:
            key = (transition.source, transition.event)
            if key in self._transitions:
                raise ValueError(f"{name}: two transitions from {key}")
            self._transitions[key] = transition

    def __iter__(self) -> Iterator[Transition[S, E, F]]:
        return iter(self._transitions.values())

    def allowed_events(self, state: S) -> tuple[E, ...]:
        """The events defined for ``state``, ignoring guards. Decides which buttons a page shows."""
        return tuple(event for source, event in self._transitions if source == state)

    def blocking_reasons(self, state: S, event: E, facts: F) -> list[str]:
        """The reason codes of all guards that block the event; empty if none does.

        Raises:
            DomainError: ``transition.not_allowed`` if the table has no such transition.
        """
        transition = self._transitions.get((state, event))
        if transition is None:
            raise DomainError("transition.not_allowed", state=state, event=event)
        return [reason for guard in transition.guards if (reason := guard(facts))]

    def next_state(self, state: S, event: E, facts: F) -> S:
        """The state that the event leads to.

        Raises:
            DomainError: ``transition.not_allowed``, or ``transition.blocked`` with all reasons.
        """
        reasons = self.blocking_reasons(state, event, facts)
        if reasons:
            raise DomainError("transition.blocked", reasons=reasons)
        return self._transitions[state, event].target

    def to_mermaid(self) -> str:
        """Render the table as a Mermaid state diagram for the docs."""
        lines = ["stateDiagram-v2", f"    [*] --> {self.initial}"]
        lines += [f"    {t.source} --> {t.target}: {t.event}" for t in self]
        lines += [f"    {state} --> [*]" for state in self.final]
        return "\n".join(lines) + "\n"


RETRY_DELAY = timedelta(minutes=1)
MAX_ATTEMPTS = 5  # automatic attempts, each time that a user requests the job


class JobState(StrEnum):
    """The progress of a background job."""

    QUEUED = "queued"
    RUNNING = "running"
    DONE = "done"
    FAILED = "failed"


ACTIVE_JOB_STATES = frozenset({JobState.QUEUED, JobState.RUNNING})


class ServiceUnavailableError(DomainError):
    """The server is at fault, not the job. The job waits and is retried until that is fixed."""


class RetryableError(DomainError):
    """The job may succeed another time. It is retried a few times and then marked as failed."""


def is_last_attempt(attempt: int) -> bool:
    """Whether this is the last attempt before a user has to request the job again.

    The counter is not reset by a new request, so that every attempt has a unique number.
    """
    return attempt % MAX_ATTEMPTS == 0


def reset_attempts(attempts: int) -> int:
    """Round the counter up, so that the job has as many attempts left as a newly requested one."""
    return attempts + -attempts % MAX_ATTEMPTS


JOB_FAILED_MESSAGE = (
    "Arbetet avbröts flera gånger. Försök igen, och be den som sköter servern om hjälp om det händer igen."
)
