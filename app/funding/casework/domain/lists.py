"""The list of applications: what it is narrowed to, its columns, the lengths of its bars. Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from datetime import date, datetime
from enum import StrEnum
from typing import NamedTuple
from urllib.parse import urlencode

from app.funding.applications import domain
from app.funding.applications.domain import ENDED, PENDING, applicants_word, changes
from app.kernel.core.clock import local_date
from app.kernel.text.table_writer import Cell, Ore


class StateGroup(StrEnum):
    """Where an application stands, as one looks for it: a group of states, or an outcome."""

    PENDING = "pending"
    ON_AGENDA = "on_agenda"
    GRANTED = "granted"
    REJECTED = "rejected"
    ENDED = "ended"


STANDING_WORDS = {
    StateGroup.PENDING: "Under handläggning",
    StateGroup.ON_AGENDA: "På dagordningen",
    StateGroup.GRANTED: "Beviljade, helt eller delvis",
    StateGroup.REJECTED: "Avslagna",
    StateGroup.ENDED: "Avslutade, återtagna och avskrivna",
}
STATES_OF = {
    StateGroup.PENDING: PENDING,
    StateGroup.ON_AGENDA: frozenset({domain.ApplicationState.ON_AGENDA}),
    StateGroup.ENDED: ENDED,
}
OUTCOMES_OF = {
    StateGroup.GRANTED: domain.GRANTED,
    StateGroup.REJECTED: frozenset({domain.ApplicationOutcome.REJECTED}),
}
# The board of the pipeline, from the left; what is decided leaves it.
COLUMNS = tuple(state for state in domain.ApplicationState if state in domain.UNDECIDED)


@dataclass(frozen=True, slots=True)
class Wanted:
    """What the list is narrowed to; what is None or empty does not narrow it."""

    text: str = ""
    year: int | None = None  # of submission
    standing: StateGroup | None = None
    kind: domain.ApplicationKind | None = None
    direction: domain.InitiativeDirection | None = None
    municipality: str = ""

    @property
    def narrows(self) -> bool:
        """Say whether anything is left out."""
        return self != Wanted()

    @property
    def address(self) -> dict[str, str]:
        """Return the query of the address that gives the same list."""
        return {name: str(value) for name, value in asdict(self).items() if value}

    @property
    def query(self) -> str:
        """Return the address's query string, as a saved view keeps it."""
        return urlencode(self.address)


class Listed(NamedTuple):
    """One application as lists show it; ``decided`` ones have an outcome and an amount."""

    id: int
    number: str
    name: str
    organisation: str
    organisation_number: str
    kind: domain.ApplicationKind
    direction: domain.InitiativeDirection | None
    state: domain.ApplicationState
    outcome: domain.ApplicationOutcome | None
    applied_ore: int
    granted_ore: int | None
    submitted_at: datetime | None
    starts_on: date | None
    ends_on: date | None
    decided_on: date | None
    paragraph_label: str
    completion_open: bool = False
    declined_on: date | None = None
    last_decision: domain.DecisionKind | None = None
    topic: str | None = None

    @property
    def title(self) -> str:
        """Return its name, with what a change is about."""
        return changes.title_of(self.name, self.topic)

    @property
    def word(self) -> str:
        """Return the state in a word, or the outcome once there is one."""
        if self.declined_on:
            return domain.DECLINED_WORD
        return (
            domain.OUTCOME_WORDS[self.outcome] if self.outcome else domain.OFFICE_WORDS[self.state]
        )

    @property
    def applicants_word(self) -> str:
        """Return the state as the applicant sees it (rule DEC)."""
        if self.outcome:
            return self.word
        return applicants_word(
            self.state, completion_open=self.completion_open, last_decision=self.last_decision
        )

    @property
    def mark(self) -> str:
        """Return the shape that goes with the word."""
        if self.outcome is domain.ApplicationOutcome.REJECTED:
            return "rejected"
        if self.outcome and not self.declined_on:
            return "done"
        return "skipped" if self.state in ENDED else "current"


EXPORT_HEAD = (
    "Ärendenummer",
    "Insats",
    "Sökande",
    "Organisationsnummer",
    "Slag",
    "Inriktning",
    "Inkommen",
    "Läge",
    "Sökt belopp, kr",
    "Beviljat belopp, kr",
    "Från",
    "Till",
    "Beslutsdag",
    "Paragraf",
)


def export_row(one: Listed) -> tuple[Cell, ...]:
    """Return one row of the export, by ``EXPORT_HEAD``."""
    return (
        one.number,
        one.name,
        one.organisation,
        one.organisation_number,
        domain.KIND_WORDS[one.kind],
        domain.DIRECTION_WORDS[one.direction] if one.direction else "",
        local_date(one.submitted_at) if one.submitted_at else None,
        one.word,
        Ore(one.applied_ore),
        None if one.granted_ore is None else Ore(one.granted_ore),
        one.starts_on,
        one.ends_on,
        one.decided_on,
        one.paragraph_label,
    )


class Span(StrEnum):
    """How far back the charts go; what comes after today is always with."""

    FIVE = "5"
    TEN = "10"
    ALL = "alla"


SPAN_WORDS = {
    Span.FIVE: "Fem år",
    Span.TEN: "Tio år",
    Span.ALL: "Alla år",
}


def span_of(text: str) -> Span:
    """Return the span that an address names, the shortest for anything else."""
    return Span(text) if text in set(Span) else Span.FIVE


_EARLIEST_YEAR = 1990  # before any samordningsförbund


def first_year(span: Span, today: date) -> int:
    """Return the first calendar year of a span that ends with this year."""
    return _EARLIEST_YEAR if span is Span.ALL else today.year + 1 - int(span)


@dataclass(frozen=True, slots=True)
class Bar:
    """One row of a chart: its label, amounts in öre, and the bars' lengths in per cent."""

    label: str
    amounts: tuple[int, ...]
    lengths: tuple[str, ...] = field(default=())
    href: str = ""  # where what is added up is listed


def bars(rows: Iterable[tuple[str, Sequence[int]]]) -> tuple[Bar, ...]:
    """Return the rows with lengths in proportion to the largest amount, written with a point."""
    found = [(label, tuple(amounts)) for label, amounts in rows]
    most = max((amount for _, amounts in found for amount in amounts), default=0) or 1
    return tuple(
        Bar(label, amounts, tuple(f"{100 * max(0, amount) / most:.1f}" for amount in amounts))
        for label, amounts in found
    )


def merged(*sums: Mapping[str, int]) -> list[tuple[str, list[int]]]:
    """Return [(label, [öre from each])] for every label that any of the sums has, in order."""
    labels = dict.fromkeys(label for one in sums for label in one)
    return [(label, [one.get(label, 0) for one in sums]) for label in labels]
