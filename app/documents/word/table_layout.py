"""Fit the columns of a table on the page, so that no amount or word is broken.

Text wraps first. If that is not enough the type gets smaller, and last the table is divided into
parts that each repeat the label column.
"""

from collections.abc import Sequence
from math import ceil
from typing import NamedTuple

from app.documents.word import text_width

CELL_MARGIN = 85  # twips on each side
# In digits:
_LABEL_WIDTH, _TEXT_WIDTH = 15, 10  # the least for a label and for other text, unless it is shorter
_WRAP_WIDTH = 16  # shorter text stays on one line if there is room
_SENTENCE_WIDTH = 40  # preferred for a column of sentences; double for the label column
_NUMBER_WIDTH = 11  # preferred for a column of numbers
_MIN_BAR_WIDTH = 9
_BAR_TWIPS = 1800  # preferred for a column of bars
_MIN_LABEL_TWIPS = 600  # when even two columns do not fit


class Column(NamedTuple):
    """The texts of a column, and what kind it is."""

    head: str
    texts: Sequence[str]
    is_numeric: bool = False
    has_bars: bool = False
    indent: int = 0  # the largest, in digits


class Part(NamedTuple):
    """The label column and as many others as fit beside it. Widths are in twips."""

    columns: Sequence[int]
    widths: Sequence[int]


class Layout(NamedTuple):
    """The parts that a table is printed in."""

    parts: Sequence[Part]
    is_small: bool


class _Needs(NamedTuple):
    """The widths that a column asks for, in digits. Room is given out in this order."""

    minimum: float
    unwrapped: float
    preferred: float


def lay_out(columns: Sequence[Column], width: int, *, digit: float, small_digit: float) -> Layout:
    """Share ``width`` among the columns. It and the digits of the two type sizes are in twips."""
    is_statement = all(column.is_numeric for column in columns[2:])
    needs = [_measure(column, is_label=not index, is_statement=is_statement) for index, column in enumerate(columns)]
    normal, small = (_divide([_to_twips(n.minimum, size) for n in needs], width) for size in (digit, small_digit))
    overflows = any(sum(part.widths) > width for part in normal)
    is_small = overflows or len(small) < len(normal)
    parts, size = (small, small_digit) if is_small else (normal, digit)
    return Layout([_fill(part, columns, needs, width, size) for part in parts], is_small)


def _to_twips(digits: float, digit: float) -> int:
    return 2 * CELL_MARGIN + ceil(digits * digit)


def _measure(column: Column, *, is_label: bool, is_statement: bool) -> _Needs:
    if column.has_bars:
        return _Needs(_MIN_BAR_WIDTH, _MIN_BAR_WIDTH, _MIN_BAR_WIDTH)
    texts = set(column.texts)
    longest = max(map(text_width.measure, texts), default=0)
    unbroken = max(1, *map(text_width.measure_unbroken, (column.head, *texts)))
    if column.is_numeric:
        minimum = max(unbroken, min(longest, text_width.MAX_UNBROKEN))
        return _Needs(minimum, minimum, minimum)
    indent = column.indent
    minimum = max(unbroken, min(longest, _LABEL_WIDTH if is_label else _TEXT_WIDTH))
    has_sentences = longest > _SENTENCE_WIDTH // 2 and not is_statement
    preferred = _SENTENCE_WIDTH * (2 if is_label else 1) if has_sentences else min(longest, 2 * _SENTENCE_WIDTH)
    return _Needs(minimum + indent, min(longest, _WRAP_WIDTH) + indent, preferred + indent)


def _divide(minimum: Sequence[int], width: int) -> list[Part]:
    groups = [[0]]
    for column in range(1, len(minimum)):
        if groups[-1][1:] and sum(minimum[index] for index in groups[-1]) + minimum[column] > width:
            groups.append([0])
        groups[-1].append(column)
    return [Part(group, [minimum[index] for index in group]) for group in groups]


def _fill(part: Part, columns: Sequence[Column], needs: Sequence[_Needs], width: int, digit: float) -> Part:
    """Widen a part to the whole width."""
    widths, own_columns = list(part.widths), [columns[index] for index in part.columns]
    widen(widths, [_to_twips(needs[index].unwrapped, digit) for index in part.columns], width)
    widen(widths, [_to_twips(needs[index].preferred, digit) for index in part.columns], width)
    widen(widths, [_BAR_TWIPS if column.has_bars else 0 for column in own_columns], width)
    widen(widths, [_to_twips(_NUMBER_WIDTH, digit) if column.is_numeric else 0 for column in own_columns], width)
    # What is left goes to the label of a table of figures, and otherwise to all text alike.
    if own_columns[0].is_numeric or not any(column.is_numeric for column in own_columns):
        has_text = not all(column.is_numeric for column in own_columns)
        widen(widths, [0 if has_text and column.is_numeric else width for column in own_columns], width)
    widths[0] = max(min(widths[0], _MIN_LABEL_TWIPS), width - sum(widths[1:]))
    return Part(part.columns, widths)


def widen(widths: list[int], preferred: Sequence[int], total: int) -> None:
    """Share the unused width among the columns below their preferred width, in place."""
    deficits = [max(0, target - current) for current, target in zip(widths, preferred, strict=True)]
    spare = min(max(0, total - sum(widths)), sum(deficits))
    for index, deficit in enumerate(deficits):
        widths[index] += spare * deficit // (sum(deficits) or 1)
