"""Finds the paragraphs and tables of a PDF's page from where its words stand. Pure."""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby, pairwise
from typing import NamedTuple

from app.documents.file_text.domain.uploads import Block, Cell, build_cell, is_list_item, join_lines

_CELL_GAP = 1.0  # of a word's height; a space is a third of that
_PARAGRAPH_GAP = 0.7
_MAX_LINES_BETWEEN_ROWS = 4  # subheadings, and cells of several lines
_FULL_LINE = 40  # characters
_MARKER = re.compile(r"[^\w\s]|\d+(?:\.\d+)*[.)]|\d+(?:\.\d+)+|[a-z][.)]|att")
_SHORT_CELL = 30  # characters
_IN_OWN_ORDER = Block("Sidan återges rad för rad. Vilken kolumn en uppgift står i syns bara i filen.", is_remark=True)


class Piece(NamedTuple):
    """A word, or words that stand together. ``top`` is less than ``bottom``."""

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

    def overlaps(self, other: "Piece") -> bool:
        return self.left < other.right and other.left < self.right

    def measure_shift(self, character: "Piece") -> int:
        """Return -1 for a letter or digit that is raised above this word's line, 1 for a lowered one, or else 0."""
        shift = character.middle - self.middle
        return 0 if abs(shift) < self.height / 10 or not character.text.isalnum() else 1 if shift > 0 else -1

    def is_mark_after(self, word: "Piece") -> bool:
        is_beside = abs(self.left - word.right) < word.height / 2 and word.top < self.middle < word.bottom
        return is_beside and self.height < 0.8 * word.height

    def is_struck_by(self, rule: "Piece") -> bool:
        covered = min(self.right, rule.right) - max(self.left, rule.left)
        return abs(rule.middle - self.middle) < self.height / 6 and covered > (self.right - self.left) / 2


Line = list[Piece]


def iter_blocks(source: Iterable[Piece]) -> Iterator[Block]:
    """A page whose columns are not certain is given in the order of ``source``, which is the file's own."""
    words = list(source)
    margin = max((word.right for word in words), default=0)
    lines = [_join_words(line) for line in _group_lines(sorted(words, key=lambda word: word.middle))]
    blocks = list(_iter_placed(lines, margin))
    is_staggered = any(b[0].top < a[0].bottom and not a[0].overlaps(b[0]) for a, b in pairwise(lines))
    if is_staggered or _IN_OWN_ORDER in blocks:
        blocks = [_IN_OWN_ORDER]
        for has_gaps, group in groupby(map(_join_words, _group_lines(words)), lambda line: len(line) > 1):
            if has_gaps:
                blocks += (Block(" … ".join(piece.text for piece in line if piece.text)) for line in group)
            else:
                blocks += _iter_paragraphs([line[0] for line in group], margin)
    return iter(blocks)


def _iter_placed(lines: Sequence[Line], margin: float) -> Iterator[Block]:
    """Lines with gaps in them are the rows of a table, and so are a few lines between such lines."""
    tables: list[list[int]] = []
    for index in (index for index, line in enumerate(lines) if len(line) > 1):
        if tables and _is_same_table(lines[tables[-1][1] : index + 1]):
            tables[-1][1] = index
        else:
            tables.append([index, index])
    position = 0
    for first, last_with_gaps in tables:
        last = last_with_gaps
        while last + 1 < len(lines) and _is_lone_cell(lines[last + 1], lines[last]):
            last += 1
        yield from _iter_paragraphs([line[0] for line in lines[position:first]], margin)
        yield _build_table(lines[first : last + 1])
        position = last + 1
    yield from _iter_paragraphs([line[0] for line in lines[position:]], margin)


def _is_same_table(lines: Sequence[Line]) -> bool:
    between = lines[1:-1]
    is_near = all(below[0].top - above[0].bottom < 4 * above[0].height for above, below in pairwise(lines))
    is_prose = any(len(line[0].text) > 2 * _FULL_LINE for line in between)
    return is_near and not is_prose and len(between) <= _MAX_LINES_BETWEEN_ROWS


def _is_lone_cell(line: Line, above: Line) -> bool:
    """Say whether a line is a sum without a label, or the end of a cell, under a later column."""
    is_near = line[0].top - above[0].bottom < above[0].height
    return len(line) == 1 and is_near and line[0].left > above[0].right


def _group_lines(words: Iterable[Piece]) -> list[Line]:
    lines: list[Line] = []
    for word in words:
        if lines and abs(word.middle - lines[-1][0].middle) < min(word.height, lines[-1][0].height) / 2:
            lines[-1].append(word)
        else:
            lines.append([word])
    return [sorted(line, key=lambda word: word.left) for line in lines]


def _join_words(words: Line) -> Line:
    """A struck word has no text, but fills its place."""
    pieces = [words[0]]
    for word in words[1:]:
        last = pieces[-1]
        is_marker = len(pieces) == 1 and _MARKER.fullmatch(last.text) and word.text[:1].isalpha()
        if word.left - last.right < word.height * (3 if is_marker else _CELL_GAP):
            pieces[-1] = last._replace(text=f"{last.text} {word.text}".strip(), right=max(last.right, word.right))
        else:
            pieces.append(word)
    return pieces


def _iter_paragraphs(lines: Sequence[Piece], margin: float) -> Iterator[Block]:
    paragraphs: list[list[Piece]] = []
    for line in lines:
        if paragraphs and _continues(paragraphs[-1][-1], line, margin):
            paragraphs[-1].append(line)
        else:
            paragraphs.append([line])
    texts = (join_lines(line.text for line in paragraph).strip() for paragraph in paragraphs)
    return map(Block, filter(None, texts))


def _continues(before: Piece, line: Piece, margin: float) -> bool:
    """A line that the margin has broken had no room for the next word."""
    if is_list_item(line.text) or len(before.text) < _FULL_LINE or line.top < before.top or not line.overlaps(before):
        return False
    gap = (line.top - before.bottom) / before.height
    if line.text[:1].islower():
        return gap < 2 * _PARAGRAPH_GAP
    word_width = (line.right - line.left) * (len(line.text.partition(" ")[0]) + 2) / (len(line.text) or 1)
    return gap < _PARAGRAPH_GAP and before.right + word_width + 2 * before.height > margin


def _build_table(lines: Sequence[Line]) -> Block:
    """The narrowest pieces that stand apart mark the columns, which are certain only for numbers under headings."""
    columns: list[Piece] = []
    for piece in sorted((piece for line in lines for piece in line), key=lambda piece: piece.right - piece.left):
        if not any(map(piece.overlaps, columns)):
            columns.append(piece)
    columns.sort(key=lambda column: column.left)
    rows = []
    for line in lines:
        cells: list[Cell] = []
        position = 0
        for piece in line:
            covered = [index for index, column in enumerate(columns) if piece.overlaps(column)]
            if not covered or covered[0] < position:
                return _IN_OWN_ORDER
            cells += [*[Cell()] * (covered[0] - position), build_cell(piece.text, len(covered))]
            position = covered[-1] + 1
        rows.append((*cells, *[Cell()] * (len(columns) - position)))
    head, *body = rows
    if body:
        has_headings = all(cell.blocks and cell.span == 1 for cell in head[1:])
        is_certain = has_headings and all(
            cell.span == 1 and (cell.is_number or not cell.blocks) for row in body for cell in row[1:]
        )
    else:
        is_certain = all(len(piece.text) < _SHORT_CELL for piece in lines[0])
    return Block(rows=tuple(rows)) if is_certain else _IN_OWN_ORDER
