"""Cases and records: their states, directions, confidentiality, and the deadline for registering. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.kernel.core.days import count_working_days, next_working_day
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import StateMachine, Transition
from app.kernel.text.sensitive_content import list_numbers_and_masks


class CaseState(StrEnum):
    """A case is open until it is closed; it is never removed (rule O7)."""

    OPEN = "open"
    CLOSED = "closed"


class CaseEvent(StrEnum):
    """What can happen to a case."""

    CLOSE = "close"
    REOPEN = "reopen"


class RecordDirection(StrEnum):
    """Where a record comes from: in, out, or made inside the association."""

    IN = "in"
    OUT = "out"
    INTERNAL = "internal"


STATE_WORDS = {CaseState.OPEN: "Pågår", CaseState.CLOSED: "Avslutat"}
DIRECTION_WORDS = {
    RecordDirection.IN: "Inkommen",
    RecordDirection.OUT: "Utgående",
    RecordDirection.INTERNAL: "Upprättad",
}
COUNTERPART_WORDS = {RecordDirection.IN: "Från", RecordDirection.OUT: "Till", RecordDirection.INTERNAL: "Av"}

RECORD_FIELD_WORDS = {
    "direction": "typ",
    "dated": "datum",
    "counterpart": "avsändare eller mottagare",
    "content": "innehåll",
}

CASE_MACHINE: StateMachine[CaseState, CaseEvent, None] = StateMachine(
    "case",
    CaseState.OPEN,
    [
        Transition(CaseState.OPEN, CaseEvent.CLOSE, CaseState.CLOSED),
        Transition(CaseState.CLOSED, CaseEvent.REOPEN, CaseState.OPEN),
    ],
)

# Chapter 21 applies at every authority. Chapters 25, 26 and 28 apply only in the members' own work.
PROVISION_EXAMPLE = "21 kap. 1 § offentlighets- och sekretesslagen"
PROVISION_HELP = (
    f"Till exempel {PROVISION_EXAMPLE} för uppgifter om hälsa. Sekretess som gäller hos en medlem följer "
    "inte automatiskt med handlingen till förbundet."
)


@dataclass(frozen=True, slots=True)
class Confidentiality:
    """A confidentiality mark: a reminder reassessed at every request, not a decision (rule O3)."""

    provision: str
    authority: str
    marked_on: date


def check_confidentiality(mark: Confidentiality, *, today: date) -> None:
    """Reject a mark that lacks provision or authority, or is dated in the future (rule O3).

    Raises:
        DomainError: on ``provision``, ``authority`` or ``marked_on``.
    """
    if not mark.provision.strip():
        raise DomainError("registry.provision_missing", field="provision")
    if not mark.authority.strip():
        raise DomainError("registry.authority_missing", field="authority")
    if mark.marked_on > today:
        raise DomainError("registry.dated_in_future", field="marked_on", day=mark.marked_on)


@dataclass(frozen=True, slots=True)
class RecordFacts:
    """What the law asks of every record: date, other party, content (rule O2)."""

    direction: RecordDirection
    dated: date
    counterpart: str
    content: str


def propose_heading(facts: RecordFacts) -> str:
    """Propose a new case's heading: the subject, unless it has a personnummer and so may name a private person."""
    return f"E-post {facts.dated.isoformat()}" if list_numbers_and_masks(facts.content) else facts.content


@dataclass(frozen=True, slots=True)
class EarlierCase:
    """A case as another register has it."""

    number: str
    heading: str
    opened_on: date
    counterpart: str
    records: tuple[RecordFacts, ...]
    is_closed: bool = False
    closed_on: date | None = None


def check_record(facts: RecordFacts, *, today: date) -> None:
    """Refuse a record that lacks one of its statutory facts (rule O2, OSL 5:2).

    Raises:
        DomainError: on ``dated``, ``counterpart`` or ``content``.
    """
    if facts.dated > today:
        raise DomainError("registry.dated_in_future", field="dated", day=facts.dated)
    if facts.direction is not RecordDirection.INTERNAL and not facts.counterpart.strip():
        raise DomainError("registry.counterpart_missing", field="counterpart")
    if not facts.content.strip():
        raise DomainError("registry.content_missing", field="content")


def compute_registration_deadline(dated: date) -> date:
    """Return the last day to register a record without being late (rule O1, OSL 5:1)."""
    return next_working_day(dated)


def count_days_late(direction: RecordDirection, *, dated: date, registered_on: date) -> int:
    """Return how many working days too late a record was registered; 0 when in time (rule O1).

    What is made inside the association becomes a record when the matter is finished, so only
    what came in or went out has a day to count from.
    """
    if direction is RecordDirection.INTERNAL:
        return 0
    return max(0, count_working_days(dated, registered_on) - 1)
