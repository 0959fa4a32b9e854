"""Rebuild the paragraphs and tables of a PDF page from the positions of its words. Pure.

Words at the same height form a line, which is split into pieces at wide gaps. Lines of one piece are prose, and are
joined into paragraphs. Lines of several pieces are table rows. A value in the wrong column would mislead, so if any
table is uncertain, the whole page is instead given line by line in the file's order, with a remark that says so.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby, pairwise
from typing import NamedTuple

from app.documents.file_text.domain.uploads import Block, Cell, build_cell, is_list_item, join_lines

_CELL_GAP = 1.0  # of a word's height; a space is a third of that
_PARAGRAPH_GAP = 0.7  # of a line's height
_MAX_LINES_BETWEEN_ROWS = 4  # subheadings, and cells of several lines
_FULL_LINE = 40  # characters; a shorter line ends its paragraph
_LIST_LABEL = re.compile(r"[^\w\s]|\d+(?:\.\d+)*[.)]|\d+(?:\.\d+)+|[a-z][.)]|att")
_SHORT_CELL = 30  # characters
_LINE_BY_LINE_REMARK = Block(
    "Sidan återges rad för rad. Vilken kolumn en uppgift står i syns bara i filen.", is_remark=True
)


class Piece(NamedTuple):
    """A word, or words that stand together, with its box. ``top`` is less than ``bottom``."""

    text: str
    left: float
    top: float
    right: float
    bottom: float

    @property
    def height(self) -> float:
        return self.bottom - self.top

    @property
    def middle(self) -> float:
        return (self.top + self.bottom) / 2

    def overlaps(self, other: Piece) -> bool:
        """Return whether the two overlap horizontally."""
        return self.left < other.right and other.left < self.right


Line = list[Piece]


def iter_blocks(source: Iterable[Piece]) -> Iterator[Block]:
    """Yield a page's paragraphs and tables, given its words in the file's order."""
    words = list(source)
    right_margin = max((word.right for word in words), default=0)
    lines = _group_lines(sorted(words, key=lambda word: word.middle))
    blocks = list(_iter_paragraphs_and_tables(lines, right_margin))
    if _has_staggered_columns(lines) or _LINE_BY_LINE_REMARK in blocks:
        return _iter_line_by_line(_group_lines(words), right_margin)
    return iter(blocks)


def _has_staggered_columns(lines: Sequence[Line]) -> bool:
    """Return whether two lines stand side by side at slightly different heights."""
    starts = [line[0] for line in lines]
    return any(below.top < above.bottom and not above.overlaps(below) for above, below in pairwise(starts))


def _iter_line_by_line(lines: Sequence[Line], right_margin: float) -> Iterator[Block]:
    yield _LINE_BY_LINE_REMARK
    for has_gaps, group in groupby(lines, lambda line: len(line) > 1):
        if has_gaps:
            for line in group:
                yield Block(" … ".join(piece.text for piece in line if piece.text))
        else:
            yield from _iter_paragraphs([line[0] for line in group], right_margin)


def _iter_paragraphs_and_tables(lines: Sequence[Line], right_margin: float) -> Iterator[Block]:
    """Treat lines with gaps, and a few lines between them, as a table, and the other lines as prose."""
    tables: list[range] = []  # of line indexes
    for index, line in enumerate(lines):
        if len(line) <= 1:
            continue
        if tables and _is_same_table(lines[tables[-1].stop - 1 : index + 1]):
            tables[-1] = range(tables[-1].start, index + 1)
        else:
            tables.append(range(index, index + 1))
    position = 0
    for table in tables:
        end = table.stop
        while end < len(lines) and _is_lone_cell(lines[end], lines[end - 1]):
            end += 1
        yield from _iter_paragraphs([line[0] for line in lines[position : table.start]], right_margin)
        yield _build_table(lines[table.start : end]) or _LINE_BY_LINE_REMARK
        position = end
    yield from _iter_paragraphs([line[0] for line in lines[position:]], right_margin)


def _is_same_table(lines: Sequence[Line]) -> bool:
    """Return whether the first and last lines, which have gaps, are rows of one table."""
    between = lines[1:-1]
    is_near = all(below[0].top - above[0].bottom < 4 * above[0].height for above, below in pairwise(lines))
    is_prose = any(len(line[0].text) > 2 * _FULL_LINE for line in between)
    return is_near and not is_prose and len(between) <= _MAX_LINES_BETWEEN_ROWS


def _is_lone_cell(line: Line, above: Line) -> bool:
    """Return whether a line is a sum without a label, or the end of a cell, under a later column."""
    is_near = line[0].top - above[0].bottom < above[0].height
    return len(line) == 1 and is_near and line[0].left > above[0].right


def _group_lines(words: Iterable[Piece]) -> list[Line]:
    lines: list[Line] = []
    for word in words:
        if lines and abs(word.middle - lines[-1][0].middle) < min(word.height, lines[-1][0].height) / 2:
            lines[-1].append(word)
        else:
            lines.append([word])
    return [_join_words(sorted(line, key=lambda word: word.left)) for line in lines]


def _join_words(words: Line) -> Line:
    """Join a line's words into pieces, breaking at wide gaps. A struck word has no text, but fills its place."""
    pieces = [words[0]]
    for word in words[1:]:
        last = pieces[-1]
        is_list_label = len(pieces) == 1 and _LIST_LABEL.fullmatch(last.text) and word.text[:1].isalpha()
        max_gap = 3 if is_list_label else _CELL_GAP  # the indent after a bullet or number does not begin a column
        if word.left - last.right < word.height * max_gap:
            pieces[-1] = last._replace(text=f"{last.text} {word.text}".strip(), right=max(last.right, word.right))
        else:
            pieces.append(word)
    return pieces


def _iter_paragraphs(lines: Sequence[Piece], right_margin: float) -> Iterator[Block]:
    paragraphs: list[list[Piece]] = []
    for line in lines:
        if paragraphs and _continues(paragraphs[-1][-1], line, right_margin):
            paragraphs[-1].append(line)
        else:
            paragraphs.append([line])
    texts = (join_lines(line.text for line in paragraph).strip() for paragraph in paragraphs)
    return map(Block, filter(None, texts))


def _continues(before: Piece, line: Piece, right_margin: float) -> bool:
    """Return whether a line continues a paragraph: it starts in lower case, or its first word did not fit above."""
    if is_list_item(line.text) or len(before.text) < _FULL_LINE or line.top < before.top or not line.overlaps(before):
        return False
    gap = (line.top - before.bottom) / before.height
    if line.text[:1].islower():
        return gap < 2 * _PARAGRAPH_GAP
    # The word's width is estimated from its share of the line's characters, with some slack.
    first_word = line.text.partition(" ")[0]
    first_word_width = (line.right - line.left) * (len(first_word) + 2) / (len(line.text) or 1)
    would_overflow = before.right + first_word_width + 2 * before.height > right_margin
    return gap < _PARAGRAPH_GAP and would_overflow


def _build_table(lines: Sequence[Line]) -> Block | None:
    """Sort the pieces into columns, or return None if those are uncertain.

    The columns are the narrowest pieces that do not overlap each other. A wider piece spans those that it overlaps.
    """
    pieces = [piece for line in lines for piece in line]
    columns: list[Piece] = []
    for piece in sorted(pieces, key=lambda piece: piece.right - piece.left):
        if not any(map(piece.overlaps, columns)):
            columns.append(piece)
    columns.sort(key=lambda column: column.left)
    rows = []
    for line in lines:
        cells: list[Cell] = []
        next_column = 0
        for piece in line:
            spanned = [index for index, column in enumerate(columns) if piece.overlaps(column)]
            if not spanned or spanned[0] < next_column:  # it has no column, or shares one with the piece before
                return None
            cells += [Cell()] * (spanned[0] - next_column)
            cells.append(build_cell(piece.text, len(spanned)))
            next_column = spanned[-1] + 1
        cells += [Cell()] * (len(columns) - next_column)
        rows.append(tuple(cells))
    is_certain = _has_numbers_under_headings(rows) if len(rows) > 1 else _has_short_cells(lines[0])
    return Block(rows=tuple(rows)) if is_certain else None


def _has_numbers_under_headings(rows: Sequence[tuple[Cell, ...]]) -> bool:
    """Return whether each column after the first has a heading, and only numbers or empty cells below it."""
    has_headings = all(cell.blocks and cell.span == 1 for cell in rows[0][1:])
    values = [cell for row in rows[1:] for cell in row[1:]]
    return has_headings and all(cell.span == 1 and (cell.is_number or not cell.blocks) for cell in values)


def _has_short_cells(line: Line) -> bool:
    return all(len(piece.text) < _SHORT_CELL for piece in line)
