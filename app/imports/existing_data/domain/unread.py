"""What an import leaves unread: the file, minus what the values of its rows came from. Pure.

No reader can say that it has read something. It can only name the origin of a value.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import groupby
from typing import Any

from app.imports.existing_data.domain import flow, grant_facts, times
from app.imports.existing_data.domain.mentions import POLITICAL_PARTY
from app.imports.existing_data.domain.origins import Layout, Origin, Passage
from app.imports.existing_data.domain.rows import Group, ImportRow, Type, format_row_fields
from app.imports.existing_data.domain.source import (
    Source,
    SourceCell,
    SourceLine,
    SourceParagraph,
    SourceTable,
    comparison_key,
)
from app.kernel.core.money import format_kronor
from app.kernel.text.cleaning import clean_line, fold_for_search
from app.kernel.text.sensitive_content import mask_personal_numbers

_MAX_TITLES = 4  # lines before the first that is read
_MAX_TITLE_LENGTH = 120
_MAX_QUOTES = 8
_MAX_QUOTE_LENGTH = 160
_MAX_PLACE_LENGTH = 40
_JOINING_WORDS = {"och", "samt", "med", "som", "är", "av", "för", "från", "till", "på", "den", "nr", "fr", "sedan"}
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
    """The cells and passages that the rows' values name, less the words that the values lack.

    ``questions`` are the texts that the person is asked about, and so has seen.
    """

    def __init__(
        self, groups: Mapping[str, Group], rows: Iterable[ImportRow], layout: Layout, questions: Iterable[str]
    ) -> None:
        self.layout = layout
        self.cells = set(layout.skipped_cells)  # wholly or partly read
        self._questions = {comparison_key(text) for text in questions}
        self._whole = set(layout.skipped_cells)
        self._partly_read: dict[object, tuple[SourceCell, set[str]]] = {}
        self._passages: dict[str, set[int]] = defaultdict(set)  # by word
        self._count = 0
        for text in layout.skipped_texts:
            self._add_passage(text)
        for top_row in rows:
            for row in top_row.with_children():
                self._subtract_row(groups[row.group], row, is_left_out=top_row.left_out or row.left_out)

    def _subtract_row(self, group: Group, row: ImportRow, *, is_left_out: bool) -> None:
        """Subtract what gave a row its values; all of a row that is shown as not saved."""
        texts = format_row_fields(group, row)
        fields = {row_field.name: row_field for row_field in group.fields}
        for name, origins in row.origins.items():
            for origin in origins:
                if is_left_out or not group.saved:
                    self._subtract(origin)
                elif not name or fields[name].copied:
                    copy = texts.get(name, "")
                    self._subtract(origin, None if copy == origin.cell.text else " ".join([copy, *row.doubts.values()]))
                elif texts[name] or fields[name].type is Type.YES:
                    self._subtract(origin)

    def _subtract(self, origin: Origin, copy: str | None = None) -> None:
        """Subtract an origin; given the ``copy`` that was made of it, only the words in that."""
        cell = origin.cell
        if copy is None and not origin.part:
            self._whole.add(cell.origin)
        else:
            words = set(_split_words(origin.part or cell.text))
            words &= words if copy is None else set(_split_words(copy))
            if not words and not isinstance(cell.origin, Passage):
                return
            self._partly_read.setdefault(cell.origin, (cell, set()))[1].update(words)
        if isinstance(cell.origin, Passage) and cell.origin not in self.cells:
            self._add_passage(cell.origin.text)
        self.cells.add(cell.origin)

    def _add_passage(self, text: str) -> None:
        """Index a passage by its words. A line of the file may straddle two passages."""
        self._count += 1
        for word in _split_words(text):
            self._passages[word] |= {self._count - 1, self._count}

    def _find_rest(self, cell: SourceCell) -> str:
        """Return the words of a cell or passage that gave no value and are not asked about."""
        if cell.origin in self._whole or not _split_words(cell.text) or comparison_key(cell.text) in self._questions:
            return ""
        if cell.origin not in self._partly_read:
            return cell.text
        cell, read_words = self._partly_read[cell.origin]
        text = re.sub(POLITICAL_PARTY, "", fold_for_search(cell.text), flags=re.IGNORECASE)  # never imported
        rests = []
        words = list(re.finditer(r"\w+", text))
        for is_read, run in groupby(words, lambda word: word[0].lower() in read_words):
            matches = list(run)
            rest = text[matches[0].start() : matches[-1].end()]
            is_label = matches[-1] is not words[-1] and comparison_key(rest) in self.layout.labels
            says_more = any(word[1:] and word not in _JOINING_WORDS for word in _split_words(rest))
            if says_more and not (is_read or is_label or comparison_key(rest) in self._questions):
                rests.append(rest)
        return " … ".join(rests)

    def has_text(self, text: str) -> bool:
        """Say whether every line and sentence of a text occurs in a passage that gave a value."""
        for line in re.split(r"\n|(?<=\w\w\w\.) (?=[A-ZÅÄÖ])", text):
            passages = [self._passages.get(word, set()) for word in _split_words(_LEAD.sub("", line))]
            if passages and not set.intersection(*sorted(passages, key=len)):
                return False
        return bool(self._count) or not _split_words(text)

    def list_unread(self, source: Source) -> list[Unread]:
        """List everything in a source that was neither read nor a title of what was read."""
        passages = (cell for cell, _ in self._partly_read.values() if isinstance(cell.origin, Passage))
        rests = [
            self._build_entry(f"I ”{_shorten(cell.text, _MAX_PLACE_LENGTH)}”", [rest], [SourceCell(rest)])
            for cell in passages
            if (rest := self._find_rest(cell))
        ]
        return [*rests, *self._list_unread_in_source(source)]

    def _list_unread_in_source(self, source: Source) -> list[Unread]:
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
                self._whole.update(cell.origin for cell in line.cells)
                used[index] = True
        columns: dict[str, list[tuple[SourceLine, SourceCell]]] = defaultdict(list)
        for is_used, pairs in groupby(zip(used, table.lines, strict=True), lambda pair: pair[0]):
            lines = [line for _, line in pairs]
            if is_used:
                for line in filter(self.is_used, lines):
                    for index, cell in enumerate(line.cells):
                        if rest := self._find_rest(cell):
                            name = self.layout.column_names.get(cell.origin, f"Kolumn {index + 1}")
                            columns[name].append((line, replace(cell, text=rest)))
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
        unit = grant_facts.find_amount_unit(column_name) or self.layout.amount_unit or cell.implied_unit
        amounts = [amount for _, amount in grant_facts.parse_yearly_amounts(text, range(0), unit)]
        is_number = re.fullmatch(r"\d+(?:,\d+)?", text) and not times.YEAR.fullmatch(text)
        if is_number and self.layout.amount_unit is not None and grant_facts.may_be_grant(text, unit):
            amounts = [grant_facts.parse_amount(text, unit)]
        return [amount for amount in amounts if isinstance(amount, int)]


def _split_words(text: str) -> list[str]:
    return re.findall(r"\w+", fold_for_search(text).lower())


def _is_title(text: str) -> bool:
    """Say whether a text is short and has no final full stop, "@" or amount."""
    is_short = len(text) <= _MAX_TITLE_LENGTH and not text.endswith(".")
    return is_short and "@" not in text and not grant_facts.contains_amount(times.normalize_text(text))


def _shorten(text: str, length: int = _MAX_QUOTE_LENGTH) -> str:
    text = mask_personal_numbers(clean_line(text))
    return text if len(text) <= length else f"{text[:length]}…"
