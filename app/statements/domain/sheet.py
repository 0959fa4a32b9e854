"""Makes a table of money from rows that are laid out and columns of öre. Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from app.budget.domain import amount
from app.figures.domain.exhibits import Cell, Row, Table, Weight

IN_KRONOR = "Belopp i kronor"
UNKNOWN = amount(None)


@dataclass(frozen=True, slots=True)
class Column:
    """Öre by the key of the row, and where the accounts behind them are; unknown is left out."""

    heading: str
    ore: Mapping[str, int] = field(default_factory=dict)
    links: Mapping[str, str] = field(default_factory=dict)

    def cell(self, key: str) -> Cell:
        """Return what the column has on a row."""
        ore = self.ore.get(key)
        return amount(ore, self.links.get(key, "") if ore else "")

    def less(self, other: "Column", heading: str) -> "Column":
        """Return the difference, on the rows that both know."""
        both = self.ore.keys() & other.ore.keys()
        return Column(heading, {key: self.ore[key] - other.ore[key] for key in both})


@dataclass(frozen=True, slots=True)
class Item:
    """A row before it has cells; a ``rare`` one is printed only where there is an amount."""

    key: str
    label: str
    weight: Weight = Weight.PLAIN
    note: str = ""
    rare: bool = False


def heading(key: str, label: str) -> Item:
    """Return a row of words only."""
    return Item(key, label, Weight.HEADING)


def total(key: str, label: str, note: str = "") -> Item:
    """Return a row that sums others."""
    return Item(key, label, Weight.SUM, note)


def table(
    key: str, caption: str, items: Iterable[Item], columns: Sequence[Column], remark: str = ""
) -> Table:
    """Return the table; no cell is added up from rounded ones."""
    rows = tuple(
        Row(
            item.key,
            item.label,
            () if item.weight is Weight.HEADING else tuple(one.cell(item.key) for one in columns),
            item.weight,
            item.note,
        )
        for item in items
        if not item.rare or any(one.ore.get(item.key) for one in columns)
    )
    return Table(key, caption, (IN_KRONOR, *(one.heading for one in columns)), rows, remark)
