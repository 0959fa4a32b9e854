"""Which parts of a file a reader has used, and the list of all the rest. Pure."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import groupby
from typing import Any

from app.imports.existing_data.domain import flow, grant_facts, times
from app.imports.existing_data.domain.source import Source, SourceCell, SourceLine, SourceParagraph, SourceTable
from app.kernel.core.money import format_kronor
from app.kernel.text.cleaning import clean_line, fold_for_search

_MAX_TITLES = 4  # lines before the first that is read
_MAX_TITLE_LENGTH = 120
_MAX_QUOTES = 8
_MAX_QUOTE_LENGTH = 160
_LEAD = re.compile(r"^\W*(?:\d\d?[.)]\s|[^\W\d]+:)")  # an item's number, or a label


@dataclass(frozen=True, slots=True)
class Unread:
    """Rows, a column or a paragraph that the import does not use."""

    where: str
    text: str
    ore: int | None = None  # the sum of its amounts
    cells: tuple[SourceCell, ...] = field(default=(), compare=False, repr=False)

    def __str__(self) -> str:
        amount = f" (belopp: {format_kronor(self.ore)})" if self.ore else ""
        return f"{self.where}: {self.text}{amount}" if self.where else f"{self.text}{amount}"

    def as_json(self) -> dict[str, Any]:
        """Return it with the amount in kronor."""
        kronor = grant_facts.to_kronor(self.ore) if self.ore else None
        return {"where": self.where, "text": self.text, "kronor": kronor}


class Usage:
    """Records what has been read: cells by their origin, and running text by its words."""

    def __init__(self) -> None:
        self.cells: set[object] = set()
        self.column_names: dict[object, str] = {}  # by the origin of each cell below the name
        self.amount_unit: str | None = None  # of bare numbers, in a file where they are money
        self._passages: dict[str, set[int]] = defaultdict(set)  # by word
        self._count = 0

    def use_cells(self, cells: Iterable[SourceCell]) -> None:
        """Mark cells as read."""
        self.cells.update(cell.origin for cell in cells)

    def use_text(self, text: str) -> None:
        """Note that a passage has been read. A line of the file may straddle two passages."""
        self._count += 1
        for word in _split_words(text):
            self._passages[word] |= {self._count - 1, self._count}

    def has_text(self, text: str) -> bool:
        """Say whether every line of a text occurs in a passage marked as read."""
        for line in text.split("\n"):
            passages = [self._passages.get(word, set()) for word in _split_words(_LEAD.sub("", line))]
            if passages and not set.intersection(*sorted(passages, key=len)):
                return False
        return bool(self._count) or not _split_words(text)

    def list_unread(self, source: Source) -> list[Unread]:
        """List everything in a source that was neither read nor a title of what was read."""
        tables = [block for block in source.blocks if isinstance(block, SourceTable)]
        delimited = source.tables[len(tables) :]
        if any(self.is_used(line) for table in delimited for line in table.lines):
            return [entry for table in (*delimited, *tables) for entry in self._list_unread_in_table(table)]
        blocks = flow.reflow_paragraphs(source, lambda line, _: not flow.ends_mid_word(line)).blocks
        return list(self._list_unread_in_blocks(blocks))

    def _list_unread_in_blocks(self, blocks: Sequence[SourceParagraph | SourceTable]) -> Iterator[Unread]:
        """Yield unread blocks, skipping opening titles and later repeats of their words."""
        is_opening, title_words = bool(self.cells or self._count), set[str]()
        tables = 0
        for index, block in enumerate(blocks):
            is_opening &= index < _MAX_TITLES and isinstance(block, SourceParagraph)
            if isinstance(block, SourceTable):
                tables += 1
                yield from self._list_unread_in_table(replace(block, name=block.name or f"Tabell {tables}"))
                continue
            words = {word for word in _split_words(block.text) if not word.isdecimal()}
            if self.has_text(block.text):
                is_opening &= not re.search(r"[\t@]", block.text) and _is_title(block.text)
            elif _is_title(block.text) and (is_opening or (title_words and words <= title_words)):
                title_words |= words
            else:
                yield self._build_entry("", [block.text], [SourceCell(block.text)])

    def is_used(self, line: SourceLine) -> bool:
        """Say whether any cell of a row has been read."""
        return any(cell.text and cell.origin in self.cells for cell in line.cells)

    def _list_unread_in_table(self, table: SourceTable) -> Iterator[Unread]:
        """Yield a table's unread rows and columns, marking its title rows as read."""
        used = [self.is_used(line) or self.has_text(line.text) for line in table.lines]
        is_data = (is_used and line.filled[1:] for is_used, line in zip(used, table.lines, strict=True))
        start = next((index for index, mark in enumerate(is_data) if mark), 0)
        for index, line in enumerate(table.lines[: min(start, _MAX_TITLES)]):
            if _is_title(line.text) and not line.filled[2:]:
                self.use_cells(line.cells)
                used[index] = True
        columns: dict[str, list[tuple[SourceLine, SourceCell]]] = defaultdict(list)
        for is_used, pairs in groupby(zip(used, table.lines, strict=True), lambda pair: pair[0]):
            lines = [line for _, line in pairs]
            if is_used:
                for line in filter(self.is_used, lines):
                    for index, cell in enumerate(line.cells):
                        if _split_words(cell.text) and cell.origin not in self.cells:
                            name = self.column_names.get(cell.origin, f"Kolumn {index + 1}")
                            columns[name].append((line, cell))
            else:
                last = f"–{lines[-1].number}" if lines[1:] else ""
                cells = [cell for line in lines for cell in line.cells]
                yield self._build_entry(table.where(lines[0]) + last, [n.text for n in lines], cells)
        for name, entries in columns.items():
            where = f"{table.name}, kolumnen ”{name}”" if table.name else f"Kolumnen ”{name}”"
            quotes = list(dict.fromkeys(cell.text for _, cell in entries))
            if len(entries) <= _MAX_QUOTES:
                quotes = [f"{cell.text} (rad {line.number})" for line, cell in entries]
            yield self._build_entry(where, quotes, [cell for _, cell in entries], name)

    def _build_entry(self, where: str, quotes: Sequence[str], cells: Sequence[SourceCell], name: str = "") -> Unread:
        """Build an ``Unread`` with shortened quotes and the sum of the cells' amounts."""
        short_quotes = [_shorten(quote) for quote in quotes[:_MAX_QUOTES]]
        suffix = f" och {len(quotes) - len(short_quotes)} till" if quotes[_MAX_QUOTES:] else ""
        amounts = [amount for cell in cells for amount in self._list_amounts(cell, name)]
        if amounts[1:] and amounts[-1] == sum(amounts[:-1]) and amounts[2:]:  # ends with its sum
            amounts.pop()
        return Unread(where, "; ".join(short_quotes) + suffix, sum(amounts) or None, tuple(cells))

    def _list_amounts(self, cell: SourceCell, column_name: str) -> list[int]:
        text = times.normalize_text(cell.text)
        unit = grant_facts.find_amount_unit(column_name) or self.amount_unit or cell.implied_unit
        amounts = [amount for _, amount in grant_facts.parse_yearly_amounts(text, range(0), unit)]
        is_number = re.fullmatch(r"\d+(?:,\d+)?", text) and not times.YEAR.fullmatch(text)
        if is_number and self.amount_unit is not None and grant_facts.may_be_grant(text, unit):
            amounts = [grant_facts.parse_amount(text, unit)]
        return [amount for amount in amounts if isinstance(amount, int)]


def _split_words(text: str) -> list[str]:
    return re.findall(r"\w+", fold_for_search(text).lower())


def _is_title(text: str) -> bool:
    """Say whether a text is short and has no final full stop, "@" or amount."""
    is_short = len(text) <= _MAX_TITLE_LENGTH and not text.endswith(".")
    return is_short and "@" not in text and not grant_facts.contains_amount(times.normalize_text(text))


def _shorten(text: str) -> str:
    text = clean_line(text)
    return text if len(text) <= _MAX_QUOTE_LENGTH else f"{text[:_MAX_QUOTE_LENGTH]}…"
