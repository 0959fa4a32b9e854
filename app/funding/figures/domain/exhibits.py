"""Tables, charts and chapters as data: made once, shown on the page, in Word and in Excel. Pure."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from enum import StrEnum
from typing import NamedTuple

from app.funding.figures.domain.small_groups import HIDDEN, format_count
from app.kernel.core.money import NBSP

_FIGURE = re.compile(r"[-–−+±\d\s,.]*(?:%|t?kr|av\s\d+)?|dolt")
_LONGEST_GAUGE = 150  # per cent of its outline; a longer bar is cut, or it would dwarf the others


class Unit(StrEnum):
    """How the value of a cell is read."""

    ORE = "ore"
    ORE_AS_TKR = "ore_as_tkr"  # the value is öre here too
    COUNT = "count"
    PER_CENT = "per_cent"  # whole: 30 is 30 %
    PER_MILLE = "per_mille"  # 125 is 12,5 %; its bars are not drawn against the whole


@dataclass(frozen=True, slots=True)
class Cell:
    """What is printed, and the number behind it; a cell of words, or a hidden one, has none."""

    text: str
    value: int | None = None
    unit: Unit = Unit.COUNT
    href: str = ""  # the path of the rows behind it
    mark: str = ""  # a shape beside the word, as `mark` has them: done, rejected, warning


_EMPTY = Cell("")


def build_count_cell(value: int | None) -> Cell:
    """Build the cell for a count; None is a hidden group."""
    return Cell(format_count(value), value)


def build_per_cent_cell(percent: int | None) -> Cell:
    return Cell("–") if percent is None else Cell(f"{format_count(percent)}{NBSP}%", percent, Unit.PER_CENT)


class RowWeight(StrEnum):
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
    weight: RowWeight = RowWeight.PLAIN
    note: str = ""
    # For a sum's formula in Excel, where the rows above leave room for doubt: the sign of each row, by its key.
    terms: Mapping[str, int] = field(default_factory=dict, compare=False)


@dataclass(frozen=True, slots=True)
class Table:
    """A table; the first of ``columns`` heads the labels, and ``remark`` goes below."""

    key: str
    caption: str
    columns: tuple[str, ...]
    rows: tuple[Row, ...]
    remark: str = ""

    @property
    def has_notes(self) -> bool:
        """Say whether the table needs a column for the numbers of notes."""
        return any(row.note for row in self.rows)

    @property
    def is_all_hidden(self) -> bool:
        """Whether rule SMALL has hidden cells and left only blanks, dashes and zeros."""
        texts = {cell.text for row in self.rows for cell in row.cells}
        return HIDDEN in texts and texts <= {HIDDEN, "", "–", "0"}

    @property
    def numeric(self) -> tuple[bool, ...]:
        """For each column after the labels, whether it holds numbers and so is right-aligned."""
        rows = [self.get_padded_cells(row) for row in self.rows]
        return tuple(_are_numbers([row[index] for row in rows]) for index in range(len(self.columns) - 1))

    @property
    def shown(self) -> list[tuple[Row, list[Shown]]]:
        """Each row with its cells prepared for display on a page."""
        columns = [*zip(self.columns[1:], self.numeric, strict=True)]
        return [
            (
                row,
                [
                    Shown(*column, cell.text, cell.href, cell.mark)
                    for column, cell in zip(columns, self.get_padded_cells(row), strict=True)
                ],
            )
            for row in self.rows
        ]

    def get_padded_cells(self, row: Row) -> tuple[Cell, ...]:
        """Return a cell for each column after the labels; those that the row lacks are empty."""
        column_count = len(self.columns) - 1
        return (row.cells + (_EMPTY,) * column_count)[:column_count]


class Shown(NamedTuple):
    """A cell prepared for display, with its column's heading and alignment."""

    column: str
    numeric: bool
    text: str
    href: str
    mark: str


def _are_numbers(cells: Sequence[Cell]) -> bool:
    """Return whether any unmarked cell has a value, or all cells look like figures."""
    return any(cell.value is not None and not cell.mark for cell in cells) or all(
        not cell.mark and _FIGURE.fullmatch(cell.text) for cell in cells
    )


class Gauge(NamedTuple):
    """A bar within an outline, and a line across it, in per cent of the width."""

    filled: int
    outline: int
    mark: int | None = None


@dataclass(frozen=True, slots=True)
class Chart:
    """Bars for the plain rows of a table."""

    table: Table
    series: tuple[int, ...]  # which of a row's cells are drawn
    description: str  # what it shows, for whoever does not see it
    is_gauge: bool = False  # the second of two series is an outline that the first fills
    mark: int | None = None  # of a gauge: the cell whose per cent of the outline is marked

    @property
    def names(self) -> list[str]:
        """The name of each series."""
        return [self.table.columns[index + 1] for index in self.series]

    def get_series_cells(self, row: Row) -> list[Cell]:
        """Return a cell for each series; none for a row that has no bars."""
        if row.weight is not RowWeight.PLAIN:
            return []
        return [self.table.get_padded_cells(row)[index] for index in self.series]

    @property
    def _scale(self) -> tuple[int, int]:
        """The lowest value that is drawn, and the distance from it to the highest."""
        cells = [cell for row in self.table.rows for cell in self.get_series_cells(row)]
        full_scale = 100 if any(cell.unit is Unit.PER_CENT for cell in cells) else 0
        values = [0, full_scale, *(cell.value or 0 for cell in cells)]
        return min(values), (max(values) - min(values)) or 1

    @property
    def spans(self) -> list[list[tuple[int, int]]]:
        """Return row by row where each bar begins and how long it is, in per cent of the width.

        Shares are drawn against the whole, and what is below zero goes to the left.
        """
        rows = [self.get_series_cells(row) for row in self.table.rows]
        minimum, width = self._scale

        def span(value: int) -> tuple[int, int]:
            return 100 * (min(value, 0) - minimum) // width, -(-100 * abs(value) // width)

        return [[span(cell.value or 0) for cell in row] for row in rows]

    @property
    def zero(self) -> int:
        """Where zero is, in per cent of the width."""
        minimum, width = self._scale
        return -100 * minimum // width

    @property
    def gauges(self) -> list[Gauge | None]:
        """Return each row's gauge, on one scale of amounts. With a ``mark``, all outlines are equally long instead."""
        amounts = [[max(cell.value or 0, 0) for cell in self.get_series_cells(row)] for row in self.table.rows]
        if self.mark is None:
            longest = max((amount for row in amounts for amount in row), default=0) or 1
            return [Gauge(*(-(-100 * amount // longest) for amount in row)) if row else None for row in amounts]
        shares = [100 * row[0] / row[1] if row and row[1] else None for row in amounts]
        scale = 100 / min(max(100, *(share or 0 for share in shares)), _LONGEST_GAUGE)
        marks = (self.table.get_padded_cells(row)[self.mark].value for row in self.table.rows)
        return [
            None
            if share is None
            else Gauge(
                min(round(share * scale), 100), round(100 * scale), None if mark is None else round(mark * scale)
            )
            for share, mark in zip(shares, marks, strict=True)
        ]


@dataclass(frozen=True, slots=True)
class Picture:
    """A stored picture; its size is in pixels, and pages fetch it from ``href``."""

    sha256: str
    media_type: str
    width: int
    height: int
    alt_text: str
    caption: str = ""
    href: str = ""


@dataclass(frozen=True, slots=True)
class Caption:
    """A line that looks like a table's caption, above text: the heading of a typed note."""

    text: str


Part = str | Table | Chart | Picture | Caption


@dataclass(frozen=True, slots=True)
class Chapter:
    """A heading and its content; a string part is running text."""

    heading: str
    parts: tuple[Part, ...] = ()
    level: int = 1
    starts_page: bool = False  # only in documents that an earlier release froze


@dataclass(frozen=True, slots=True)
class DocumentSigner:
    """Somebody who signs a document, and as what."""

    name: str
    function: str
    signed: str = ""  # when and how; empty leaves room for a pen


@dataclass(frozen=True, slots=True)
class WholeDocument:
    """A whole document: front page, contents, chapters, signatures and annexes."""

    kind: str  # "Årsredovisning"
    title: str  # "Årsredovisning 2024"
    day: date
    chapters: tuple[Chapter, ...]
    annexes: tuple[Chapter, ...] = ()  # each of level 1 begins an annex
    subtitle: str = ""
    state: str = ""  # on the front page: "Utkast", "Fastställd av styrelsen 2025-03-20 § 14"
    case_number: str = ""
    signers: tuple[DocumentSigner, ...] = ()
    signing: str = ""  # the sentence above their names
    attestation: str = ""  # what they certify; it stands before ``signing``
    cover: Picture | None = None
    members: tuple[str, ...] = ()  # on the front page
    edition: int = 1  # raised when the same figures come to be printed in other tables

    @property
    def is_brief(self) -> bool:
        """Say whether it is one chapter, which needs no front page, contents or heading."""
        return len(self.chapters) == 1 and not (self.annexes or self.signers or self.cover)


def convert_to_annex(heading: str, chapters: Sequence[Chapter]) -> tuple[Chapter, ...]:
    """Return the chapters of a document of its own as one annex of another."""
    if len(chapters) == 1:
        return (Chapter(heading, chapters[0].parts),)
    return Chapter(heading), *(replace(chapter, level=chapter.level + 1) for chapter in chapters)


def iter_tables(chapters: Iterable[Chapter]) -> Iterator[Table]:
    """Yield every table, also those of the charts."""
    for chapter in chapters:
        for part in chapter.parts:
            if isinstance(part, (Table, Chart)):
                yield part.table if isinstance(part, Chart) else part


def iter_words(part: Part) -> Iterator[str]:
    """Yield the texts of a part, except the cells that hold a computed number."""
    if isinstance(part, str):
        yield part
    elif isinstance(part, Caption):
        yield part.text
    elif isinstance(part, Picture):
        yield from (part.alt_text, part.caption)
    else:
        table = part.table if isinstance(part, Chart) else part
        yield from (table.caption, table.remark, *table.columns)
        for row in table.rows:
            yield row.label
            yield from (cell.text for cell in row.cells if cell.value is None)
