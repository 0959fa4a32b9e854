"""The application list's filters, export columns and chart bars. Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from datetime import date, datetime
from enum import StrEnum
from typing import NamedTuple
from urllib.parse import urlencode

from app.funding.applications.domain import grant_changes, states
from app.funding.applications.domain.states import ENDED, PENDING
from app.funding.casework.domain.status import StatusFacts, get_grant_status
from app.funding.initiatives.domain import InitiativeState, get_signed_status
from app.kernel.core.clock import local_date
from app.kernel.text.spreadsheets.table_writer import Cell, Ore


class StateGroup(StrEnum):
    """A status filter for the list: a group of states, or an outcome."""

    PENDING = "pending"
    ON_AGENDA = "on_agenda"
    GRANTED = "granted"
    REJECTED = "rejected"
    ENDED = "ended"


STATE_GROUP_LABELS = {
    StateGroup.PENDING: "Under handläggning",
    StateGroup.ON_AGENDA: "På dagordningen",
    StateGroup.GRANTED: "Beviljade, helt eller delvis",
    StateGroup.REJECTED: "Avslagna",
    StateGroup.ENDED: "Avslutade, återtagna och avskrivna",
}
STATES_BY_GROUP = {
    StateGroup.PENDING: PENDING,
    StateGroup.ON_AGENDA: frozenset({states.ApplicationState.ON_AGENDA}),
    StateGroup.ENDED: ENDED,
}
OUTCOMES_BY_GROUP = {
    StateGroup.GRANTED: states.GRANTED,
    StateGroup.REJECTED: frozenset({states.ApplicationOutcome.REJECTED}),
}


@dataclass(frozen=True, slots=True)
class ApplicationFilter:
    """The list's filters; one that is None or empty is not applied."""

    text: str = ""
    year: int | None = None  # of submission
    standing: StateGroup | None = None
    kind: states.ApplicationKind | None = None
    direction: states.InitiativeDirection | None = None
    municipality: str = ""

    @property
    def narrows(self) -> bool:
        """Whether any filter is set."""
        return self != ApplicationFilter()

    @property
    def address(self) -> dict[str, str]:
        """The URL query parameters that reproduce this filter."""
        return {name: str(value) for name, value in asdict(self).items() if value}

    @property
    def query(self) -> str:
        """The URL query string, as a saved view stores it."""
        return urlencode(self.address)


class ApplicationListRow(NamedTuple):
    """One application as lists show it; ``decided`` ones have an outcome and an amount."""

    id: int
    number: str
    name: str
    organisation: str
    organisation_number: str
    kind: states.ApplicationKind
    direction: states.InitiativeDirection | None
    state: states.ApplicationState
    outcome: states.ApplicationOutcome | None
    applied_ore: int
    granted_ore: int | None
    submitted_at: datetime | None
    starts_on: date | None
    ends_on: date | None
    decided_on: date | None
    paragraph_label: str
    completion_open: bool = False
    declined_on: date | None = None
    last_decision: states.DecisionKind | None = None
    topic: str | None = None
    adds_time: bool = False
    # Of the initiative that it is signed into, if the viewer may read that.
    initiative_id: int | None = None
    initiative_state: InitiativeState | None = None
    initiative_starts_on: date | None = None
    initiative_ends_on: date | None = None
    extends_id: int | None = None

    @property
    def title(self) -> str:
        """Return its name, with what a change is about."""
        return grant_changes.format_title(self.name, self.topic, adds_time=self.adds_time)

    @property
    def word(self) -> str:
        """The application's own label, for the export: declined by the applicant, else outcome, else state."""
        if self.declined_on:
            return states.DECLINED_WORD
        return states.OUTCOME_WORDS[self.outcome] if self.outcome else states.OFFICE_WORDS[self.state]

    def get_status(self, today: date, *, for_applicant: bool) -> tuple[str, str]:
        """Return the grant's status as (icon, label), as its own pages show it."""
        state, starts_on, ends_on = self.initiative_state, self.initiative_starts_on, self.initiative_ends_on
        signed_status = get_signed_status(state, starts_on, ends_on, today) if state and starts_on and ends_on else None
        facts = StatusFacts(
            state=self.state,
            outcome=self.outcome,
            is_declined=self.declined_on is not None,
            completion_open=self.completion_open,
            last_decision=self.last_decision,
            initiative_status=signed_status,
        )
        return get_grant_status(facts, for_applicant=for_applicant)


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


def build_export_row(application: ApplicationListRow) -> tuple[Cell, ...]:
    """Build one export row, in the order of ``EXPORT_HEAD``."""
    return (
        application.number,
        application.name,
        application.organisation,
        application.organisation_number,
        states.KIND_WORDS[application.kind],
        states.DIRECTION_WORDS[application.direction] if application.direction else "",
        local_date(application.submitted_at) if application.submitted_at else None,
        application.word,
        Ore(application.applied_ore),
        None if application.granted_ore is None else Ore(application.granted_ore),
        application.starts_on,
        application.ends_on,
        application.decided_on,
        application.paragraph_label,
    )


class Span(StrEnum):
    """How far back the charts go; future years are always included."""

    FIVE = "5"
    TEN = "10"
    ALL = "alla"


SPAN_WORDS = {Span.FIVE: "Fem år", Span.TEN: "Tio år", Span.ALL: "Alla år"}


def parse_span(text: str) -> Span:
    """Parse a span from a URL parameter, defaulting to the shortest."""
    return Span(text) if text in set(Span) else Span.FIVE


_EARLIEST_YEAR = 1990  # before any samordningsförbund


def get_first_year(span: Span, today: date) -> int:
    """Return the first calendar year of a span that ends with this year."""
    return _EARLIEST_YEAR if span is Span.ALL else today.year + 1 - int(span)


@dataclass(frozen=True, slots=True)
class Bar:
    """One row of a chart: its label, amounts in öre, and the bars' lengths in per cent."""

    label: str
    amounts: tuple[int, ...]
    lengths: tuple[str, ...] = field(default=())
    href: str = ""  # where what is added up is listed


def build_bars(rows: Iterable[tuple[str, Sequence[int]]]) -> tuple[Bar, ...]:
    """Build chart bars whose lengths are percentages of the largest amount."""
    labelled_amounts = [(label, tuple(amounts)) for label, amounts in rows]
    largest = max((amount for _, amounts in labelled_amounts for amount in amounts), default=0) or 1
    return tuple(
        Bar(label, amounts, tuple(f"{100 * max(0, amount) / largest:.1f}" for amount in amounts))
        for label, amounts in labelled_amounts
    )


def merge_sums(*sums: Mapping[str, int]) -> list[tuple[str, list[int]]]:
    """Return [(label, [öre from each])] for every label that any of the sums has, in order."""
    labels = dict.fromkeys(label for ore_by_label in sums for label in ore_by_label)
    return [(label, [ore_by_label.get(label, 0) for ore_by_label in sums]) for label in labels]
