"""Tables, charts and chapters as data: made once, shown on the page, in Word and in Excel. Pure."""

from dataclasses import dataclass
from enum import StrEnum


class Unit(StrEnum):
    """How the value of a cell is read."""

    ORE = "ore"
    COUNT = "count"
    PER_CENT = "per_cent"


@dataclass(frozen=True, slots=True)
class Cell:
    """What is printed, and the number behind it; a cell of words, or a hidden one, has none."""

    text: str
    value: int | None = None
    unit: Unit = Unit.COUNT
    href: str = ""  # the path of the rows behind it
    mark: str = ""  # a shape beside the word, as `mark` has them: done, rejected, warning


class Weight(StrEnum):
    """What a row is in its table."""

    PLAIN = "plain"
    HEADING = "heading"
    SUM = "sum"


@dataclass(frozen=True, slots=True)
class Row:
    """One row; ``key`` names it for checks and fields, ``note`` is the number of its note."""

    key: str
    label: str
    cells: tuple[Cell, ...] = ()
    weight: Weight = Weight.PLAIN
    note: str = ""


@dataclass(frozen=True, slots=True)
class Table:
    """A table; the first of ``columns`` stands over the labels, ``remark`` under the rows."""

    key: str
    caption: str
    columns: tuple[str, ...]
    rows: tuple[Row, ...]
    remark: str = ""


@dataclass(frozen=True, slots=True)
class Chart:
    """Bars for the plain rows of a table, which is always shown with them."""

    table: Table
    series: tuple[int, ...]  # which of a row's cells are drawn
    description: str  # what it shows, for whoever does not see it


@dataclass(frozen=True, slots=True)
class Chapter:
    """A heading and what stands under it; a string is running text."""

    heading: str
    parts: tuple[str | Table | Chart, ...] = ()
    level: int = 1
