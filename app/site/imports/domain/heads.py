"""Find a table's header row, under the various names that offices use. Pure."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from itertools import pairwise

from app.site.imports.domain.source import (
    SourceCell,
    SourceLine,
    SourceTable,
    key,
    table_of,
)


@dataclass(frozen=True, slots=True)
class Head:
    """A table's header row, with the title rows above it and the data rows below."""

    table: SourceTable
    line: SourceLine
    columns: Mapping[str, int]
    above: tuple[SourceLine, ...]
    below: tuple[SourceLine, ...]
    years: Mapping[int, int] = field(default_factory=dict)  # by column, whose grant it holds

    def cell(self, line: SourceLine, name: str) -> SourceCell:
        """Return a row's cell in a named column, an empty one if the table lacks the column."""
        return line.at(self.columns.get(name))

    def text(self, line: SourceLine, name: str) -> str:
        """Return the text of a row's cell in a named column."""
        return self.cell(line, name).text


Synonyms = Mapping[str, Sequence[str]]
"""For each meaning, the column names that suggest it. The first is its label on the page, and
"sekretess*" stands for any name that contains the word."""


def synonyms(**columns: str) -> dict[str, list[str]]:
    """Split each meaning's comma-separated column names into a list."""
    return {column: names.split(", ") for column, names in columns.items()}


_TITLES = 30  # rows that may stand above a head
_WIDE = 3  # columns that make a row further down a head of its own
_NO_NAME = re.compile(r"(?i)[ _-]id$| - (?:label|type)$|@")
_DITTO = re.compile(r"[-– ]*[\"”″〃][-– ]*|d:o|dito", re.IGNORECASE)
_ASIDE = re.compile(r"(?<=\S)\s*\(.*\)")
_SHORTENED = re.compile(r"(?i)^dok(?!ument)\.?")
_DOTLESS = str.maketrans("åäö", "aao")
_LONGEST_NAME = 50  # characters of a column's name


def find_head(table: SourceTable, called: Synonyms, *, at_least: int = 2) -> Head | None:
    """Find the first row that names the most known columns; drop its repetitions."""
    named = [(_columns(line, called), line) for line in table.lines[:_TITLES]]
    columns, line = max(named, key=lambda one: len(one[0]), default=({}, None))
    if line is None or len(columns) < at_least:
        return None
    place = table.lines.index(line)
    below = (one for one in table.lines[place + 1 :] if one.filled != line.filled)
    return Head(table, line, columns, table.lines[:place], _without_dittos(below))


def _without_dittos(given: Iterable[SourceLine]) -> tuple[SourceLine, ...]:
    """Replace each ditto mark with the cell above it."""
    lines: list[SourceLine] = []
    for line in given:
        same = [bool(lines) and _DITTO.fullmatch(one.text) for one in line.cells]
        cells = (
            replace(lines[-1].at(n), origin=cell.origin) if same[n] else cell
            for n, cell in enumerate(line.cells)
        )
        lines.append(replace(line, cells=tuple(cells)) if any(same) else line)
    return tuple(lines)


def parted(table: SourceTable, called: Synonyms) -> list[SourceTable]:
    """Split a table into the lists stacked in it, each with its own header and titles."""
    starts, last = [0], None
    for place, line in enumerate(table.lines):
        if len(line.filled) < _WIDE or re.search(r"@|\d[-/ ]\d", line.text):
            continue
        if len(_columns(line, called)) >= max(_WIDE, len(line.filled) * 0.6):
            if last is not None and place > last + 1 and line.filled != table.lines[last].filled:
                own = (n for n in range(place, last + 1, -1) if table.lines[n - 1].filled[1:])
                starts.append(next(own, place))
            last = place
    spans = pairwise([*starts, len(table.lines)])
    return [replace(table, lines=table.lines[start:end]) for start, end in spans]


def _columns(line: SourceLine, called: Synonyms) -> dict[str, int]:
    """Suggest a meaning for each column, by its whole name, its first word, or a part."""
    texts = {n: one.text for n, one in enumerate(line.cells) if 0 < len(one.text) <= _LONGEST_NAME}
    whole = {n: _bare(text) for n, text in texts.items()}
    first = {
        n: _bare(re.split(r"[\s(/,:_]", text)[0])
        for n, text in texts.items()
        if not _NO_NAME.search(text)
    }
    columns: dict[str, int] = {}
    for keys in (whole, first):
        for meaning, names in called.items():
            free = [n for name in map(_bare, names) for n in keys if keys[n] == name]
            free = [n for n in free if n not in columns.values()]
            if free and meaning not in columns:
                same = (n for n in free if keys[n] == keys[free[0]])  # "Roll 2024", "Roll 2025"
                columns[meaning] = max(same, key=lambda n: re.findall(r"\b20\d\d\b", texts[n]))
    for meaning, names in called.items():
        parts = [_bare(name) for name in names if name.endswith("*") and meaning not in columns]
        free = [
            n for part in parts for n in first if part in whole[n] and n not in columns.values()
        ]
        columns |= {meaning: free[0]} if free else {}
    return columns


def is_known_name(name: str, called: Synonyms) -> bool:
    """Say whether every part of a column's name is a usual one, as in "Namn/titel"."""
    known = {_bare(synonym) for synonyms in called.values() for synonym in synonyms}
    name = re.sub(r"\d", "", _ASIDE.sub("", name))
    parts = {_bare(part) for part in re.split(r"[\s/,_]", name)} - {
        "",
        "och",
        "i",
        "för",
        "styrelsen",
    }
    return _bare(name) in known or parts <= known


@lru_cache(maxsize=4096)
def _bare(name: str) -> str:
    """Return a column's name as a database would have it too: "fornamn"."""
    return key(_SHORTENED.sub("dokument", name)).translate(_DOTLESS)


def upright(table: SourceTable, called: Synonyms, *, at_least: int = _WIDE) -> SourceTable:
    """Transpose a table whose header is in the first column instead of the first row."""
    lines = [line for line in table.lines[:_TITLES] if line.filled[1:]]
    side = SourceLine(0, tuple(line.cells[0] for line in lines))
    named = len(_columns(side, called))
    across = max((len(_columns(line, called)) for line in lines), default=0)
    if named < max(at_least, across + 1) or len(set(side.filled)) < len(side.filled):
        return table
    lines = [line for line in table.lines if line.filled[1:]]
    titles = [line.cells for line in table.lines if not line.filled[1:]]
    columns = range(max(len(line.cells) for line in lines))
    turned = table_of([*titles, *([line.at(n) for line in lines] for n in columns)], table.name)
    return replace(turned, hidden=table.hidden)
