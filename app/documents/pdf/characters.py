"""Read a PDF page's characters as a person sees them. The annex page, the import and the search all read through here.

PDFium's own text also has what is covered, cropped away or struck through, and joins a footnote's number to the figure
before it.
"""

import ctypes
import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby
from typing import Any, NamedTuple

from pypdfium2 import raw

from app.documents.pdf.hidden_words import WORD, find_unseen_characters, read_characters
from app.documents.pdf.strikes import find_struck_characters
from app.kernel.text.contrast import COVERED_MARK, join_marks
from app.kernel.text.word.word_reader import set_apart

_MIN_RISE, _MIN_DROP = 0.15, 0.05  # of the font's size; a lowered character is also smaller
_SMALLER = 0.8  # of the font's size too


@dataclass(frozen=True, slots=True)
class PageCharacters:
    """A page's characters by PDFium's indexes, which also give their positions."""

    stored: str  # as the file has them
    signs: list[str]  # as they are read: a raised 1 is "¹", and what is cropped away or invisible is ""
    covered: set[int]
    struck: set[int]

    def join(self, indexes: Iterable[int], *, with_struck: bool = False) -> str:
        """Return the text of some characters, with a mark in place of covered words."""
        included_indexes = (index for index in indexes if with_struck or index not in self.struck)
        text = "".join(COVERED_MARK if index in self.covered else self.signs[index] for index in included_indexes)
        # PDFium returns UTF-16 code units, so the round trip joins surrogate pairs.
        return join_marks(text).replace("\x00", "").encode("utf-16", "surrogatepass").decode("utf-16", "replace")

    def list_struck_passages(self) -> list[str]:
        """Return each run of struck characters, in the file's order. White space does not end a run."""
        runs = groupby(range(len(self.stored)), lambda index: index in self.struck or self.stored[index].isspace())
        texts = (" ".join(self.join(run, with_struck=True).split()) for is_struck, run in runs if is_struck)
        return ["".join(filter(str.isprintable, text)) for text in texts if text]


def read_page(page: Any, text_page: Any) -> PageCharacters:
    stored = read_characters(text_page)
    signs = list(stored)
    for index, is_lowered in _iter_shifted_digits(text_page, stored):
        signs[index] = set_apart(stored[index], lowered=is_lowered)
    covered, absent = find_unseen_characters(page, text_page, stored)
    for index in absent:
        signs[index] = ""
    return PageCharacters(stored, signs, covered, find_struck_characters(page, text_page, stored) - absent - covered)


class Origin(NamedTuple):
    """Where a character stands on its baseline, its font's size, and the direction of writing in radians."""

    x: float
    y: float
    size: float
    angle: float

    def measure_shift(self, other: Origin) -> int:
        """Return 1 if the other character is raised from this one's line, -1 if it is lowered, or else 0."""
        rise = (other.y - self.y) * math.cos(self.angle) - (other.x - self.x) * math.sin(self.angle)
        if self.size * _MIN_RISE < rise < self.size * _SMALLER:
            return 1
        return -1 if other.size < self.size * _SMALLER and self.size * _MIN_DROP < -rise < self.size / 2 else 0


def get_origin(text_page: Any, index: int) -> Origin:
    x, y, matrix = ctypes.c_double(), ctypes.c_double(), raw.FS_MATRIX()
    raw.FPDFText_GetCharOrigin(text_page, index, x, y)
    raw.FPDFText_GetMatrix(text_page, index, matrix)
    size = raw.FPDFText_GetFontSize(text_page, index) * math.hypot(matrix.c, matrix.d)
    return Origin(x.value, y.value, size, math.atan2(matrix.b, matrix.a))


def _iter_shifted_digits(text_page: Any, stored: str) -> Iterator[tuple[int, bool]]:
    """Yield the index of each raised or lowered digit, and whether it is lowered."""
    previous = None  # the index at which the word before ends
    for word in WORD.finditer(stored):
        if any(map(str.isdigit, word[0])):
            origins = {index: get_origin(text_page, index) for index in range(*word.span())}
            base = max(origins.values(), key=lambda origin: origin.size)
            before = base if previous is None else get_origin(text_page, previous)
            is_beside = math.dist((before.x, before.y), (base.x, base.y)) < before.size * 1.5
            if is_beside and base.size < before.size * _SMALLER:
                base = before  # the whole word may be raised from the word before
            for index, origin in origins.items():
                if stored[index].isdigit() and (shift := base.measure_shift(origin)):
                    yield index, shift < 0
        previous = word.end() - 1
