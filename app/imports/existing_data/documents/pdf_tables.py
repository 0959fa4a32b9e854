"""Detect a PDF's tables from drawn rules, or else from the header words' positions."""

import math
import re
from bisect import bisect
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import NamedTuple

from app.imports.existing_data.documents.pdf_lines import (
    Glyph,
    Glyphs,
    build_cell,
    get_line_text,
    group_into_lines,
    is_bold,
)
from app.imports.existing_data.domain.source import SourceCell

NEAR = 3.0  # Points; closer lines count as the same rule or edge
_PADDING = 5.0  # points, between a cell's text and its rule
_MIN_COLUMNS = 3  # columns, of a table without rules
_VALUE_PATTERN = re.compile(r"@|\d\d[-/.:]\d|\d \d{3}")


class Rule(NamedTuple):
    """A drawn straight line: its position, start and end."""

    at: float
    start: float
    end: float


def _list_distinct_positions(rules: Iterable[Rule]) -> list[float]:
    """Return the rules' positions in order, merging those within ``NEAR`` points."""
    positions: list[float] = []
    for position in sorted(rule.at for rule in rules):
        if not positions or position - positions[-1] > NEAR:
            positions.append(position)
    return positions


def _has_rule_at(rules: Sequence[Rule], position: float, offset: float) -> bool:
    """Say whether a rule near ``position`` spans ``offset`` along its length."""
    return any(abs(rule.at - position) <= NEAR and rule.start <= offset <= rule.end for rule in rules)


class Grid:
    """A ruled table: connected vertical rules and the horizontal rules across them."""

    def __init__(self, vertical: Sequence[Rule], horizontal: Sequence[Rule]) -> None:
        self.bottom, self.top = (min(rule.start for rule in vertical), max(rule.end for rule in vertical))
        self._upright = vertical
        within = [rule for rule in horizontal if self.bottom - NEAR <= rule.at <= self.top + NEAR]
        # A line that reaches no border strikes or underlines a cell's text.
        self._level = [rule for rule in within if any(rule.start - NEAR <= x.at <= rule.end + NEAR for x in vertical)]
        ends = [Rule(x, 0, 0) for rule in self._level for x in (rule.start, rule.end)]
        self.xs = _list_distinct_positions([*vertical, *sorted(ends)[:1], *sorted(ends)[-1:]])
        self.ys = _list_distinct_positions([*self._level, Rule(self.bottom, 0, 0), Rule(self.top, 0, 0)])

    def contains(self, glyph: Glyph) -> bool:
        """Say whether a character is inside the grid."""
        return self.ys[0] < glyph.bottom < self.ys[-1] and self.xs[0] < glyph.right <= self.xs[-1]

    def rows(self, glyphs: Iterable[Glyph], page: int) -> list[list[SourceCell]]:
        """Sort the characters into rows of cells, repeating vertically merged cells."""
        columns, rows = range(len(self.xs) - 1), range(len(self.ys) - 1)
        origin_by_cell = {(x, y): self._find_merge_origin(x, y) for x in columns for y in rows}
        glyphs_by_cell: dict[tuple[int, int], Glyphs] = defaultdict(list)
        for glyph in glyphs:
            x = max(bisect(self.xs, (glyph.left + glyph.right) / 2) - 1, 0)
            glyphs_by_cell[origin_by_cell[min(x, columns[-1]), bisect(self.ys, glyph.bottom) - 1]].append(glyph)
        edges = {place: self.xs[x + 1] - _PADDING for (x, _), place in origin_by_cell.items()}
        cells = {place: _build_ruled_cell(glyphs_by_cell[place], edge, page) for place, edge in edges.items()}
        return [
            [cells[origin_by_cell[x, y]] if origin_by_cell[x, y][0] == x else SourceCell() for x in columns]
            for y in reversed(rows)
        ]

    def _find_merge_origin(self, x: int, y: int) -> tuple[int, int]:
        """Return the upper left cell of the merged area that contains this cell."""
        xs, ys = self.xs, self.ys
        while x and not _has_rule_at(self._upright, xs[x], (ys[y] + ys[y + 1]) / 2):
            x -= 1
        while ys[y + 2 :] and not _has_rule_at(self._level, ys[y + 1], (xs[x] + xs[x + 1]) / 2):
            y += 1
        return x, y


def _build_ruled_cell(glyphs: Glyphs, right_edge: float, page: int) -> SourceCell:
    """A wholly struck cell keeps its text for review, as in a Word file."""
    if glyphs and all(glyph.struck for glyph in glyphs):
        lines = group_into_lines(glyph._replace(struck=False) for glyph in glyphs)
        return replace(build_cell(lines, right_edge, page), struck=True)
    return build_cell(group_into_lines(glyphs), right_edge, page)


def find_grids(vertical: Sequence[Rule], horizontal: Sequence[Rule], height: float) -> list[Grid]:
    """Find a page's ruled tables from the top, ignoring a frame around the page."""
    bands: list[list[Rule]] = []
    bottom = math.inf
    for vertical_rule in sorted(vertical, key=lambda rule: -rule.end):
        if vertical_rule.end < bottom - NEAR:
            bands.append([])
        bands[-1].append(vertical_rule)
        bottom = min(bottom, vertical_rule.start)
    candidates = (Grid(band, horizontal) for band in bands)
    tables = (grid for grid in candidates if grid.xs[2:] and grid.ys[1:])
    return [grid for grid in tables if all(b - a < height / 2 for a, b in pairwise(grid.ys))]


def build_aligned_rows(pages: Iterable[Sequence[Glyphs]]) -> list[list[SourceCell]]:
    """Split lines into rows with each cell under its header, preserving empty cells."""
    table_rows: list[list[SourceCell]] = []
    lefts: list[float] = []
    for row in (row for lines in pages for row in _group_into_rows(lines)):
        lines = [line for cell in row for line in cell]
        has_only_words = not any(_VALUE_PATTERN.search(get_line_text(line)) for line in lines)
        if len(row) >= _MIN_COLUMNS and has_only_words and (not lefts or all(map(is_bold, lines))):
            lefts = [cell[0][0].left for cell in row]
        if not lefts or len(row) == 1:
            table_rows.append([build_cell(cell, math.inf) for cell in row])
            continue
        columns: list[Glyphs] = [[] for _ in lefts]
        for part in (part for line in lines for part in _split_line(line, lefts)):
            columns[max(bisect(lefts, (part[0].left + part[-1].right) / 2) - 1, 0)] += part
        edges = [*(left - 2 * _PADDING for left in lefts[1:]), 0]
        table_rows.append(
            [build_cell(group_into_lines(column), edge) for column, edge in zip(columns, edges, strict=True)]
        )
    return table_rows if lefts else []


def _split_line(line: Glyphs, lefts: Sequence[float] = ()) -> Iterator[Glyphs]:
    """Split a line at its tabs, and where a word begins at a column's edge."""
    starts = [
        n
        for n, glyph in enumerate(line)
        if n and glyph.sign[0].isspace()
        if glyph.sign[0] == "\t" or any(abs(glyph.left - left) < 1 for left in lefts)
    ]
    return (line[start:end] for start, end in pairwise([0, *starts, len(line)]))


def _group_into_rows(lines: Iterable[Glyphs]) -> Iterator[list[list[Glyphs]]]:
    """Yield the lines of each cell of each row; tables are written cell by cell."""
    row: list[list[Glyphs]] = []
    for part in (part for line in lines for part in _split_line(line)):
        last = row[-1][-1] if row else part
        if row and part[0].left > last[-1].right and part[0].top > last[0].bottom:
            if len(row) == 1:  # Lines higher up are text above the table
                above = [cell_line for cell_line in row[0] if cell_line[0].bottom > part[0].top]
                yield from ([[cell_line]] for cell_line in above)
                row[0] = row[0][len(above) :]
            row.append([part])
        elif row and part[0].left > row[-1][0][0].left - NEAR and part[0].top < last[0].top:
            row[-1].append(part)
        else:
            yield from _finish_row(row)
            row = [[part]]
    yield from _finish_row(row)


def _finish_row(row: list[list[Glyphs]]) -> list[list[list[Glyphs]]]:
    """Return a multi-cell row as it is, or each line of a lone cell as its own row."""
    return [row] if row[1:] else [[[line]] for cell in row for line in cell]
