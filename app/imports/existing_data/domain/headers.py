"""Find a table's header row, under the various names that offices use. Pure."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from itertools import pairwise

from app.imports.existing_data.domain.source import SourceCell, SourceLine, SourceTable, build_table, comparison_key


@dataclass(frozen=True, slots=True)
class TableHeader:
    """A table's header row, with the title rows above it and the data rows below."""

    table: SourceTable
    line: SourceLine
    columns: Mapping[str, int]
    above: tuple[SourceLine, ...]
    below: tuple[SourceLine, ...]
    # The grant year of each amount column, by column index
    years: Mapping[int, int] = field(default_factory=dict)

    def cell(self, line: SourceLine, name: str) -> SourceCell:
        """Return a row's cell in a named column, an empty one if the table lacks the column."""
        return line.at(self.columns.get(name))

    def text(self, line: SourceLine, name: str) -> str:
        """Return the text of a row's cell in a named column."""
        return self.cell(line, name).text

    def with_column(self, name: str, column: int) -> TableHeader:
        others = {other: n for other, n in self.columns.items() if n != column}
        return replace(self, columns=others | {name: column})


Synonyms = Mapping[str, Sequence[str]]
"""For each meaning, the column names that suggest it. The first is its label on the page, and
"sekretess*" stands for any name that contains the word."""


def build_synonyms(**columns: str) -> dict[str, list[str]]:
    """Split each meaning's comma-separated column names into a list."""
    return {column: names.split(", ") for column, names in columns.items()}


_MAX_TITLE_ROWS = 30  # Rows allowed above a header
_MIN_HEADER_COLUMNS = 3  # Known columns needed for a later row to count as a header
_NO_NAME = re.compile(r"(?i)[ _-]id$| - (?:label|type)$|@")
_DITTO = re.compile(r"[-– ]*[\"”″〃][-– ]*|d:o|dito", re.IGNORECASE)
_ASIDE = re.compile(r"(?<=\S)\s*\(.*\)")
_SHORTENED = re.compile(r"(?i)^dok(?!ument)\.?")
_DOTLESS = str.maketrans("åäö", "aao")
_LONGEST_NAME = 50  # characters of a column's name


def find_header(table: SourceTable, column_synonyms: Synonyms, *, min_columns: int = 2) -> TableHeader | None:
    """Find the first row that names the most known columns; drop its repetitions."""
    candidates = [(_guess_columns(line, column_synonyms), line) for line in table.lines[:_MAX_TITLE_ROWS]]
    columns, line = max(candidates, key=lambda candidate: len(candidate[0]), default=({}, None))
    if line is None or len(columns) < min_columns:
        return None
    header_index = table.lines.index(line)
    below = (row for row in table.lines[header_index + 1 :] if row.filled != line.filled)
    return TableHeader(table, line, columns, table.lines[:header_index], _expand_ditto_marks(below))


def _expand_ditto_marks(source_lines: Iterable[SourceLine]) -> tuple[SourceLine, ...]:
    """Replace each ditto mark with the cell above it."""
    lines: list[SourceLine] = []
    for line in source_lines:
        is_ditto = [bool(lines) and _DITTO.fullmatch(source_cell.text) for source_cell in line.cells]
        cells = (
            replace(lines[-1].at(n), origin=cell.origin) if is_ditto[n] else cell for n, cell in enumerate(line.cells)
        )
        lines.append(replace(line, cells=tuple(cells)) if any(is_ditto) else line)
    return tuple(lines)


def split_stacked_tables(table: SourceTable, column_synonyms: Synonyms) -> list[SourceTable]:
    """Split a table into the lists stacked in it, each with its own header and titles."""
    starts, last_header_index = [0], len(table.lines)  # no header yet
    for index, line in enumerate(table.lines):
        if len(line.filled) < _MIN_HEADER_COLUMNS or re.search(r"@|\d[-/ ]\d", line.text):
            continue
        if len(_guess_columns(line, column_synonyms)) >= max(_MIN_HEADER_COLUMNS, len(line.filled) * 0.6):
            has_list_above = index > last_header_index + 1
            if has_list_above and line.filled != table.lines[last_header_index].filled:
                title_starts = (n for n in range(index, last_header_index + 1, -1) if table.lines[n - 1].filled[1:])
                starts.append(next(title_starts, index))
            last_header_index = index
    spans = pairwise([*starts, len(table.lines)])
    return [replace(table, lines=table.lines[start:end]) for start, end in spans]


def _guess_columns(line: SourceLine, column_synonyms: Synonyms) -> dict[str, int]:
    """Suggest a meaning for each column, by its whole name, its first word, or a part."""
    texts = {n: cell.text for n, cell in enumerate(line.cells) if 0 < len(cell.text) <= _LONGEST_NAME}
    whole = {n: _normalize_column_name(text) for n, text in texts.items()}
    first = {
        n: _normalize_column_name(re.split(r"[\s(/,:_]", text)[0])
        for n, text in texts.items()
        if not _NO_NAME.search(text)
    }
    columns: dict[str, int] = {}
    for keys in (whole, first):
        for meaning, names in column_synonyms.items():
            candidates = [n for name in map(_normalize_column_name, names) for n in keys if keys[n] == name]
            candidates = [n for n in candidates if n not in columns.values()]
            if candidates and meaning not in columns:
                same = (n for n in candidates if keys[n] == keys[candidates[0]])  # "Roll 2024", "Roll 2025"
                columns[meaning] = max(same, key=lambda n: re.findall(r"\b20\d\d\b", texts[n]))
    for meaning, names in column_synonyms.items():
        parts = [_normalize_column_name(name) for name in names if name.endswith("*") and meaning not in columns]
        candidates = [n for part in parts for n in first if part in whole[n] and n not in columns.values()]
        columns |= {meaning: candidates[0]} if candidates else {}
    return columns


def is_known_column_name(name: str, column_synonyms: Synonyms) -> bool:
    """Say whether every part of a column's name is a usual one, as in "Namn/titel"."""
    known_names = {_normalize_column_name(synonym) for synonyms in column_synonyms.values() for synonym in synonyms}
    name = re.sub(r"\d", "", _ASIDE.sub("", name))
    parts = {_normalize_column_name(part) for part in re.split(r"[\s/,_]", name)} - {"", "och", "i", "för", "styrelsen"}
    return _normalize_column_name(name) in known_names or parts <= known_names


@lru_cache(maxsize=4096)
def _normalize_column_name(name: str) -> str:
    """Normalise a column name for comparison: "Förnamn" becomes "fornamn"."""
    return comparison_key(_SHORTENED.sub("dokument", name)).translate(_DOTLESS)


def transpose_if_sideways(
    table: SourceTable, column_synonyms: Synonyms, *, min_columns: int = _MIN_HEADER_COLUMNS
) -> SourceTable:
    """Transpose a table whose header is in the first column instead of the first row."""
    lines = [line for line in table.lines[:_MAX_TITLE_ROWS] if line.filled[1:]]
    side = SourceLine(0, tuple(line.cells[0] for line in lines))
    side_matches = len(_guess_columns(side, column_synonyms))
    row_matches = max((len(_guess_columns(line, column_synonyms)) for line in lines), default=0)
    if side_matches < max(min_columns, row_matches + 1) or len(set(side.filled)) < len(side.filled):
        return table
    lines = [line for line in table.lines if line.filled[1:]]
    titles = [line.cells for line in table.lines if not line.filled[1:]]
    columns = range(max(len(line.cells) for line in lines))
    transposed = build_table([*titles, *([line.at(n) for line in lines] for n in columns)], table.name)
    return replace(transposed, hidden=table.hidden)
