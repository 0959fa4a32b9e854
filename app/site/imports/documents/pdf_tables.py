"""Detect a PDF's tables from drawn rules, or else from the header words' positions."""

import math
import re
from bisect import bisect
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from app.site.imports.documents.pdf_lines import (
    Letter,
    Letters,
    cell_of,
    is_bold,
    lines_of,
    text_of,
)
from app.site.imports.domain.source import SourceCell

NEAR = 3.0  # points: what lies nearer is the same rule, or the same edge
_PADDING = 5.0  # points, between a cell's text and its rule
_FEWEST = 3  # columns, of a table without rules
_A_VALUE = re.compile(r"@|\d\d[-/.:]\d|\d \d{3}")


class Rule(NamedTuple):
    """A drawn straight line: its position, start and end."""

    at: float
    start: float
    end: float


def _places(rules: Iterable[Rule]) -> list[float]:
    found: list[float] = []
    for at in sorted(one.at for one in rules):
        if not found or at - found[-1] > NEAR:
            found.append(at)
    return found


def _is_drawn(rules: Sequence[Rule], at: float, by: float) -> bool:
    return any(abs(one.at - at) <= NEAR and one.start <= by <= one.end for one in rules)


class Grid:
    """A ruled table: connected vertical rules and the horizontal rules across them."""

    def __init__(self, upright: Sequence[Rule], level: Sequence[Rule]) -> None:
        self.bottom, self.top = min(r.start for r in upright), max(r.end for r in upright)
        self._upright = upright
        self._level = [one for one in level if self.bottom - NEAR <= one.at <= self.top + NEAR]
        ends = [Rule(x, 0, 0) for one in self._level for x in (one.start, one.end)]
        self.xs = _places([*upright, *sorted(ends)[:1], *sorted(ends)[-1:]])
        self.ys = _places([*self._level, Rule(self.bottom, 0, 0), Rule(self.top, 0, 0)])

    def contains(self, one: Letter) -> bool:
        """Say whether a character is inside the grid."""
        return self.ys[0] < one.bottom < self.ys[-1] and self.xs[0] < one.right <= self.xs[-1]

    def rows(self, letters: Iterable[Letter], page: int) -> list[list[SourceCell]]:
        """Return the cells from the top; those merged downwards are repeated."""
        columns, rows = range(len(self.xs) - 1), range(len(self.ys) - 1)
        first = {(x, y): self._first(x, y) for x in columns for y in rows}
        inside: dict[tuple[int, int], Letters] = defaultdict(list)
        for one in letters:
            x = max(bisect(self.xs, (one.left + one.right) / 2) - 1, 0)
            inside[first[min(x, columns[-1]), bisect(self.ys, one.bottom) - 1]].append(one)
        edges = {place: self.xs[x + 1] - _PADDING for (x, _), place in first.items()}
        cells = {at: cell_of(lines_of(inside[at]), edge, page) for at, edge in edges.items()}
        return [
            [cells[first[x, y]] if first[x, y][0] == x else SourceCell() for x in columns]
            for y in reversed(rows)
        ]

    def _first(self, x: int, y: int) -> tuple[int, int]:
        """Return the upper left cell of the merged area that contains this cell."""
        xs, ys = self.xs, self.ys
        while x and not _is_drawn(self._upright, xs[x], (ys[y] + ys[y + 1]) / 2):
            x -= 1
        while ys[y + 2 :] and not _is_drawn(self._level, ys[y + 1], (xs[x] + xs[x + 1]) / 2):
            y += 1
        return x, y


def grids(upright: Sequence[Rule], level: Sequence[Rule], height: float) -> list[Grid]:
    """Find a page's ruled tables from the top, ignoring a frame around the page."""
    bands: list[list[Rule]] = []
    bottom = math.inf
    for one in sorted(upright, key=lambda rule: -rule.end):
        if one.end < bottom - NEAR:
            bands.append([])
        bands[-1].append(one)
        bottom = min(bottom, one.start)
    found = (Grid(band, level) for band in bands)
    return [
        one
        for one in found
        if one.xs[2:] and one.ys[1:] and all(b - a < height / 2 for a, b in pairwise(one.ys))
    ]


def aligned(pages: Iterable[Sequence[Letters]]) -> list[list[SourceCell]]:
    """Split lines into rows with each cell under its header, preserving empty cells."""
    found: list[list[SourceCell]] = []
    lefts: list[float] = []
    for row in (row for lines in pages for row in _rows(lines)):
        lines = [line for cell in row for line in cell]
        words = not any(_A_VALUE.search(text_of(line)) for line in lines)
        if len(row) >= _FEWEST and words and (not lefts or all(map(is_bold, lines))):
            lefts = [cell[0][0].left for cell in row]
        if not lefts or len(row) == 1:
            found.append([cell_of(cell, math.inf) for cell in row])
            continue
        columns: list[Letters] = [[] for _ in lefts]
        for part in (part for line in lines for part in _parted(line, lefts)):
            columns[max(bisect(lefts, (part[0].left + part[-1].right) / 2) - 1, 0)] += part
        edges = [*(left - 2 * _PADDING for left in lefts[1:]), 0]
        found.append([cell_of(lines_of(c), edge) for c, edge in zip(columns, edges, strict=True)])
    return found if lefts else []


def _parted(line: Letters, lefts: Sequence[float] = ()) -> Iterator[Letters]:
    """Split a line at its tabs, and where a word begins at a column's edge."""
    starts = [
        n
        for n, one in enumerate(line)
        if n and one.sign[0].isspace()
        if one.sign[0] == "\t" or any(abs(one.left - left) < 1 for left in lefts)
    ]
    return (line[start:end] for start, end in pairwise([0, *starts, len(line)]))


def _rows(lines: Iterable[Letters]) -> Iterator[list[list[Letters]]]:
    """Yield the lines of each cell of each row; tables are written cell by cell."""
    row: list[list[Letters]] = []
    for part in (part for line in lines for part in _parted(line)):
        last = row[-1][-1] if row else part
        if row and part[0].left > last[-1].right and part[0].top > last[0].bottom:
            if len(row) == 1:  # what stands higher up is text above the table
                above = [one for one in row[0] if one[0].bottom > part[0].top]
                yield from ([[one]] for one in above)
                row[0] = row[0][len(above) :]
            row.append([part])
        elif row and part[0].left > row[-1][0][0].left - NEAR and part[0].top < last[0].top:
            row[-1].append(part)
        else:
            yield from _ended(row)
            row = [[part]]
    yield from _ended(row)


def _ended(row: list[list[Letters]]) -> list[list[list[Letters]]]:
    return [row] if row[1:] else [[[line]] for cell in row for line in cell]
