"""Types for the computed parts of a year's documents: tables, fields, checks. Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from enum import StrEnum

from app.finance.books.domain.book_tables import kronor_cell
from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, Row, RowWeight, Table, iter_tables
from app.funding.figures.domain.prose import ProseField
from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.kernel.text.swedish import join_words

SEE_STATEMENTS = permission("statements.see", is_office, is_board, is_auditor)

Exhibit = str | Table | Chart


class PaperKind(StrEnum):
    """The documents of a year; a plan is of the year that it plans."""

    ANNUAL = "annual"
    INTERIM = "interim"
    PLAN = "plan"


HEADINGS = {
    "overview": "Översikt över verksamhetens utveckling",
    "balance_requirement": "Balanskravsutredning",
    "operating": "Driftredovisning",
    "investments": "Investeringsredovisning",
    "income_statement": "Resultaträkning",
    "balance_sheet": "Balansräkning",
    "cash_flow": "Kassaflödesanalys",
    "notes": "Noter",
    "costs": "Kostnad per insats",
    "initiatives": "Insatsernas deltagare och mål",
    "budget": "Budget och plan",
    "contributions": "Medlemmarnas bidrag",
    "planned": "Medel till insatser",
    "commitments": "Beviljade medel för kommande år",
}
_BOOK_EXHIBITS = ("operating", "income_statement", "balance_sheet", "notes", "costs", "initiatives")
_WHOLE_YEAR_EXHIBITS = ("overview", "balance_requirement", "investments", "cash_flow")
EXHIBITS = {
    PaperKind.ANNUAL: tuple(key for key in HEADINGS if key in {*_WHOLE_YEAR_EXHIBITS, *_BOOK_EXHIBITS}),
    PaperKind.INTERIM: _BOOK_EXHIBITS,
    PaperKind.PLAN: ("budget", "contributions", "planned"),
}


@dataclass(frozen=True, slots=True)
class FailedCheck:
    """A failed check. ``key`` stays as long as the same cells differ by the same amount."""

    key: str
    rule: str
    text: str
    href: str = ""  # the page where it is fixed
    stops: bool = False  # blocks until fixed or explained; otherwise only a warning


@dataclass(frozen=True, slots=True)
class MissingInput:
    """An input that the tables need and that is missing."""

    text: str
    href: str
    stops: bool = True  # otherwise the tables can be printed without it


@dataclass(frozen=True, slots=True)
class Frozen:
    """The tables of a document that no longer follows the books."""

    title: str
    path: str
    tables: tuple[Table, ...]
    until: date | None = None  # the last day of a delårsrapport


@dataclass(frozen=True, slots=True)
class Statements:
    """Everything computed for one document; ``exhibits`` omits those that lack data."""

    kind: PaperKind
    year: int
    exhibits: Mapping[str, tuple[Exhibit, ...]] = field(default_factory=dict)
    fields: Mapping[str, ProseField] = field(default_factory=dict)
    faults: tuple[FailedCheck, ...] = ()
    lacks: tuple[MissingInput, ...] = ()
    as_of: date | None = None  # the last day that the document is about
    balance_days: tuple[date, ...] = ()  # the days of the balansräkning's columns
    attended: Mapping[int, int | None] = field(default_factory=dict)  # see ``Participation``

    @property
    def remarks(self) -> tuple[FailedCheck | MissingInput, ...]:
        """All failed checks and missing inputs."""
        return (*self.faults, *self.lacks)

    @property
    def disagrees(self) -> bool:
        """Whether any failed check is blocking."""
        return any(check.stops for check in self.faults)

    @property
    def chapters(self) -> dict[str, Chapter]:
        """Return the exhibits under their headings."""
        return {key: Chapter(HEADINGS[key], parts) for key, parts in self.exhibits.items()}

    @property
    def tables(self) -> tuple[Table, ...]:
        """All tables, including those of charts. Next year's rule LAST compares with them."""
        return tuple(iter_tables(self.chapters.values()))


IN_KRONOR = "Belopp i kronor"
UNKNOWN = kronor_cell(None)


@dataclass(frozen=True, slots=True)
class Column:
    """A table column: öre and account links by row key. Unknown amounts are omitted."""

    heading: str
    ore: Mapping[str, int] = field(default_factory=dict)
    links: Mapping[str, str] = field(default_factory=dict)

    def cell(self, key: str) -> Cell:
        """Return the column's cell for a row key."""
        ore = self.ore.get(key)
        return kronor_cell(ore, self.links.get(key, "") if ore else "")

    def less(self, other: Column, heading: str) -> Column:
        """Subtract another column, on the rows that both have."""
        shared_keys = self.ore.keys() & other.ore.keys()
        return Column(heading, {key: self.ore[key] - other.ore[key] for key in shared_keys})


@dataclass(frozen=True, slots=True)
class Item:
    """A row before it has cells; a ``rare`` one is printed only where there is an amount."""

    key: str
    label: str
    weight: RowWeight = RowWeight.PLAIN
    rare: bool = False


def heading_item(key: str, label: str) -> Item:
    """Build a heading row without amounts."""
    return Item(key, label, RowWeight.HEADING)


def total_item(key: str, label: str) -> Item:
    """Build a sum row."""
    return Item(key, label, RowWeight.SUM)


def describe_missing_columns(columns: Iterable[Column]) -> str:
    """Return a sentence that names the columns without any amounts, or ""."""
    headings = [column.heading[0].lower() + column.heading[1:] for column in columns if not column.ore]
    return f"Uppgifter saknas för {join_words(headings)}." if headings else ""


def build_amounts_table(
    key: str, caption: str, items: Iterable[Item], columns: Sequence[Column], remark: str = ""
) -> Table:
    """Build a table from rows and columns; sums are never added up from rounded cells."""
    rows = tuple(
        Row(
            item.key,
            item.label,
            () if item.weight is RowWeight.HEADING else tuple(column.cell(item.key) for column in columns),
            item.weight,
        )
        for item in items
        if not item.rare or any(column.ore.get(item.key) for column in columns)
    )
    return Table(key, caption, (IN_KRONOR, *(column.heading for column in columns)), rows, remark)
