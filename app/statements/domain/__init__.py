"""What is computed for a document of the year: tables, fields and failed checks. Pure."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from app.figures.domain.exhibits import Chart, Table
from app.figures.domain.prose import Field
from app.kernel.actor import auditor, board, office, permission

SEE_STATEMENTS = permission("statements.see", office, board, auditor)

Part = str | Table | Chart


class Kind(StrEnum):
    """The documents of a year; a plan is of the year that it plans."""

    ANNUAL = "annual"
    INTERIM = "interim"
    PLAN = "plan"


HEADINGS = {
    "overview": "Översikt över verksamhetens utveckling",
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
}
_OF_THE_BOOKS = ("operating", "income_statement", "balance_sheet", "notes", "costs", "initiatives")
EXHIBITS = {
    Kind.ANNUAL: tuple(
        key for key in HEADINGS if key in {"overview", "investments", "cash_flow", *_OF_THE_BOOKS}
    ),
    Kind.INTERIM: _OF_THE_BOOKS,
    Kind.PLAN: ("budget", "contributions", "planned"),
}


@dataclass(frozen=True, slots=True)
class Fault:
    """A failed check. ``key`` stays as long as the same cells differ by the same amount."""

    key: str
    rule: str
    text: str
    href: str = ""  # where it is mended
    stops: bool = False  # until it is mended or explained; otherwise a warning


@dataclass(frozen=True, slots=True)
class Lack:
    """Something that the tables are made of and that is not there."""

    text: str
    href: str
    stops: bool = True  # otherwise the tables can be printed without it


@dataclass(frozen=True, slots=True)
class Frozen:
    """The tables of a document that no longer follows the books."""

    title: str
    path: str
    tables: tuple[Table, ...]


@dataclass(frozen=True, slots=True)
class Statements:
    """All that is computed for one document; ``exhibits`` has those of ``EXHIBITS`` that can be."""

    kind: Kind
    year: int
    exhibits: Mapping[str, tuple[Part, ...]] = field(default_factory=dict)
    fields: Mapping[str, Field] = field(default_factory=dict)
    faults: tuple[Fault, ...] = ()
    lacks: tuple[Lack, ...] = ()

    @property
    def remarks(self) -> tuple[Fault | Lack, ...]:
        """Return all that is wrong or lacking."""
        return (*self.faults, *self.lacks)

    @property
    def disagrees(self) -> bool:
        """Say whether a check stops the tables."""
        return any(one.stops for one in self.faults)

    @property
    def tables(self) -> tuple[Table, ...]:
        """Return every table, also those of charts: what next year's rule LAST is given."""
        return tuple(
            part.table if isinstance(part, Chart) else part
            for parts in self.exhibits.values()
            for part in parts
            if not isinstance(part, str)
        )
