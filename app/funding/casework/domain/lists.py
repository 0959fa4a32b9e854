"""The application list's filters, export columns and chart bars. Pure."""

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
    """A status filter for the list: a group of states, or an outcome."""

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
# The pipeline's columns, left to right; decided applications leave it.
COLUMNS = tuple(state for state in domain.ApplicationState if state in domain.UNDECIDED)


@dataclass(frozen=True, slots=True)
class Wanted:
    """The list's filters; one that is None or empty is not applied."""

    text: str = ""
    year: int | None = None  # of submission
    standing: StateGroup | None = None
    kind: domain.ApplicationKind | None = None
    direction: domain.InitiativeDirection | None = None
    municipality: str = ""

    @property
    def narrows(self) -> bool:
        """Whether any filter is set."""
        return self != Wanted()

    @property
    def address(self) -> dict[str, str]:
        """The URL query parameters that reproduce this filter."""
        return {name: str(value) for name, value in asdict(self).items() if value}

    @property
    def query(self) -> str:
        """The URL query string, as a saved view stores it."""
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
        """The status label: the state, or the outcome once there is one."""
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
        """The status icon that goes with the label."""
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
    """Build one export row, in the order of ``EXPORT_HEAD``."""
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
    """How far back the charts go; future years are always included."""

    FIVE = "5"
    TEN = "10"
    ALL = "alla"


SPAN_WORDS = {
    Span.FIVE: "Fem år",
    Span.TEN: "Tio år",
    Span.ALL: "Alla år",
}


def span_of(text: str) -> Span:
    """Parse a span from a URL parameter, defaulting to the shortest."""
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
    """Build chart bars whose lengths are percentages of the largest amount."""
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
