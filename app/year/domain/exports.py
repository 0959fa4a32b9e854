"""A page of values to carry to a national tool: their order, and which are carried. Pure."""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction

from app.books.domain.outcome import whole_kronor
from app.figures.domain.exhibits import Cell, Row, Table
from app.figures.domain.showing import number
from app.kernel.actor import office, permission
from app.kernel.money import HARD_SPACE
from app.year.domain.export_facts import Fact, Facts
from app.year.domain.export_forms import INITIATIVE, Field, Kind, Tool

EXPORT = permission("year.export", office)

SENTENCES = {
    "export.changed": "Värdet har ändrats sedan sidan öppnades. För över det nya värdet.",
    "export.order": "Ordningen har ändrats sedan sidan öppnades. Öppna den igen.",
}


@dataclass(frozen=True, slots=True)
class Kept:
    """What the office has done about a value: its own in the place of it, and what it carried."""

    own: str | None = None  # money in öre
    carried: str | None = None


@dataclass(frozen=True, slots=True)
class Value:
    """One row of the page."""

    key: str
    field: Field
    fact: Fact | None
    kept: Kept
    thousands: bool
    under: str  # the heading of its part

    @property
    def called(self) -> str:
        """Return which it is, away from its part."""
        return f"{self.field.label} ({self.under})"

    def _figure(self, raw: int | str) -> int | str:
        if self.field.kind is Kind.MONEY:
            return whole_kronor(
                math.trunc(Fraction(int(raw), 1000)) if self.thousands else int(raw)
            )
        return int(raw) if self.field.kind is Kind.COUNT else raw

    def _words(self, raw: int | str) -> str:
        figure = self._figure(raw)
        unit = f"{HARD_SPACE}{'tkr' if self.thousands else 'kr'}" * (self.field.kind is Kind.MONEY)
        return figure if isinstance(figure, str) else number(figure) + unit

    @property
    def _raw(self) -> int | str | None:
        return self.fact.value if self.fact and self.kept.own is None else self.kept.own

    @property
    def figure(self) -> int | str | None:
        """Return what is typed into the tool: no spaces and no unit."""
        return None if self._raw is None else self._figure(self._raw)

    @property
    def text(self) -> str:
        """Return it as it is read; nothing when it is unknown."""
        return "" if self._raw is None else self._words(self._raw)

    @property
    def computed(self) -> str:
        """Return what Klubba itself has."""
        return self._words(self.fact.value) if self.fact else ""

    @property
    def note(self) -> str:
        """Return where it comes from."""
        if self.kept.own is not None:
            return (
                f"Kansliets eget värde. {f'Klubba har {self.computed}.' * bool(self.fact)}".strip()
            )
        return " ".join(filter(None, [self.field.hint, self.fact.source if self.fact else ""]))

    @property
    def ticked(self) -> bool:
        """Say whether this very value has been carried over; a tick falls when it changes."""
        return self.kept.carried == self.text

    @property
    def fallen(self) -> bool:
        """Say whether another value has been carried over."""
        return self.kept.carried is not None and not self.ticked


@dataclass(frozen=True, slots=True)
class Part:
    """Values under one heading."""

    heading: str
    values: Sequence[Value]


@dataclass(frozen=True, slots=True)
class Initiative:
    """What is known of one initiative; ``without`` are the fields that are not asked of it."""

    id: str
    name: str
    facts: Facts
    without: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True)
class Layout:
    """How the office wants a tool's page, in all years."""

    thousands: bool
    order: Sequence[str] = ()

    def sorted(self, keys: Iterable[str]) -> list[str]:
        """Return keys in the office's order; those that it has not placed come last."""
        places = {key: at for at, key in enumerate(self.order)}
        return sorted(keys, key=lambda key: places.get(key, len(places)))


def parts(
    tool: Tool,
    layout: Layout,
    facts: Facts,
    initiatives: Sequence[Initiative],
    kept: Mapping[str, Kept],
) -> Iterator[Part]:
    """Yield the page from top to bottom."""
    for name in layout.sorted(tool.blocks):
        block = tool.blocks[name]
        for one in initiatives if name == INITIATIVE else [Initiative("", block.heading, facts)]:
            keys = {
                key: f"{key}-{one.id}" if one.id else key for key in layout.sorted(block.fields)
            }
            values = [
                Value(
                    own,
                    block.fields[key],
                    one.facts.get(key),
                    kept.get(own, Kept()),
                    layout.thousands,
                    one.name,
                )
                for key, own in keys.items()
                if key not in one.without
            ]
            yield Part(one.name, values)


def siblings(tool: Tool, layout: Layout, key: str) -> list[str]:
    """Return the blocks, or the fields of a block, that a key stands among; none if unknown."""
    groups = [tool.blocks.keys(), *(block.fields.keys() for block in tool.blocks.values())]
    return next((layout.sorted(group) for group in groups if key in group), [])


def moved(keys: Sequence[str], key: str, *, up: bool) -> list[str]:
    """Return the keys with one of them a step up or down."""
    rest = [one for one in keys if one != key]
    rest.insert(max(0, keys.index(key) + (-1 if up else 1)), key)
    return rest


def as_table(title: str, found: Iterable[Part], *, thousands: bool) -> Table:
    """Return the page for a workbook, a row for each value."""
    rows = [
        Row(
            one.key,
            part.heading,
            (
                Cell(one.field.label),
                Cell(one.text, one.figure if isinstance(one.figure, int) else None),
                Cell(("tkr" if thousands else "kr") * (one.field.kind is Kind.MONEY)),
                Cell("Ja" if one.ticked else "Ändrat sedan dess" if one.fallen else "Nej"),
                Cell(one.note),
            ),
        )
        for part in found
        for one in part.values
    ]
    columns = ("Del", "Uppgift", "Värde", "Enhet", "Överfört", "Varifrån")
    return Table("export", title, columns, tuple(rows))
