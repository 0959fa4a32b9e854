"""The text of a PDF, line by line; a wide gap in a line is a tab."""

from __future__ import annotations

import ctypes
import math
from collections.abc import Iterator
from contextlib import closing
from typing import Any, NamedTuple

from app.documents.pdf.drawing import ONE_AT_A_TIME, opened
from app.kernel.errors import DomainError
from app.moving_in.domain.source import Form, Paragraph, Source, kept

_MOST_PAGES = 300
_GAP = 0.75  # of a line's height: wider than any space
_SPACE = 0.25  # of its height too
_CLOSE = 0.6  # of its height too: more lies between paragraphs than between lines
_DIGITS_APART = 0.1  # a tab that ended just before its stop; digits are never spaced so
_LABEL = 6  # letters of a number, a bullet or an "att" with its tab
_HYPHENS = {"\x02", "\ufffe"}  # PDFium's signs for a hyphen at the end of a line


class _Letter(NamedTuple):
    sign: str
    left: float
    bottom: float
    right: float
    top: float
    bold: bool


def read(name: str, content: bytes) -> Source:
    """Return the lines of every page; none for a page that is a picture."""
    import pypdfium2  # noqa: PLC0415 -- only whoever reads a PDF pays for the library

    with ONE_AT_A_TIME:
        try:
            document = opened(content)
        except pypdfium2.PdfiumError as error:
            if "password" in str(error).lower():
                raise DomainError("documents.locked", name=name) from error
            raise
        with closing(document):
            if len(document) > _MOST_PAGES:
                raise DomainError("moving_in.too_long", name=name, most=_MOST_PAGES, unit="sidor")
            pages = [_lines(page.get_textpage()) for page in document]
    running = (line for lines in pages for line in lines if not _has_columns(line))
    edge = max((line[-1].right for line in running), default=math.inf)
    found = (one for n, lines in enumerate(pages, start=1) for one in _paragraphs(lines, n, edge))
    return Source(name, Form.PDF, tuple(found))


def _lines(page: Any) -> list[list[_Letter]]:
    """Return the letters of each line as they were written, which keeps a cell's lines together."""
    import pypdfium2.raw as pdfium  # noqa: PLC0415 -- as above

    lines: list[list[_Letter]] = []
    font, spaced = ctypes.create_string_buffer(128), False
    for index in range(page.count_chars()):
        sign = chr(pdfium.FPDFText_GetUnicode(page, index))
        if sign.isspace() or not (sign.isprintable() or sign in _HYPHENS or sign >= "\ue000"):
            spaced = True
            continue
        pdfium.FPDFText_GetFontInfo(page, index, font, len(font), None)
        left, bottom, right, top = _box(page, index)
        sign = "-" if sign in _HYPHENS else sign
        last = lines[-1][-1] if lines else None
        if last is None or not last.bottom <= (bottom + top) / 2 <= last.top:
            lines.append([])
        elif left - last.right > _widest(last.sign[-1] + sign, spaced=spaced) * (top - bottom):
            sign = f"\t{sign}"
        elif spaced:
            sign = f" {sign}"
        lines[-1].append(_Letter(sign, left, bottom, right, top, b"bold" in font.value.lower()))
        spaced = False
    return lines


def _box(page: Any, index: int) -> tuple[float, float, float, float]:
    """Return a sign's box by its baseline and size: in some fonts a full stop's own is tiny."""
    import pypdfium2.raw as pdfium  # noqa: PLC0415 -- as above

    x, y, matrix = ctypes.c_double(), ctypes.c_double(), pdfium.FS_MATRIX()
    pdfium.FPDFText_GetCharOrigin(page, index, x, y)
    pdfium.FPDFText_GetMatrix(page, index, matrix)
    size = pdfium.FPDFText_GetFontSize(page, index) * math.hypot(matrix.c, matrix.d)
    left, _, right, _ = page.get_charbox(index, loose=True)
    return left, y.value, right, y.value + size


def _widest(signs: str, *, spaced: bool) -> float:
    """Return the widest gap between two signs that is no tab."""
    return _DIGITS_APART if signs.isdecimal() and not spaced else _GAP


def _has_columns(line: list[_Letter]) -> bool:
    """Say whether a line is of a table or a header, which may reach beyond the text's margin."""
    return any(letter.sign[0] == "\t" for letter in line[_LABEL:])


def _paragraphs(lines: list[list[_Letter]], page: int, edge: float) -> Iterator[Paragraph]:
    for line, following in zip(lines, [*lines[1:], []], strict=False):
        yield Paragraph(
            kept("".join(letter.sign for letter in line)),
            bold=all(letter.bold for letter in line),
            page=page,
            wrapped=_goes_on(line, following, edge),
        )


def _goes_on(line: list[_Letter], following: list[_Letter], edge: float) -> bool:
    """Say whether the next line lies close below, and its first word had no room on this one."""
    if not following:
        return False
    height = line[-1].top - line[-1].bottom
    end = next((one for one in following[1:] if one.sign[0].isspace()), following[-1])
    word = end.left - following[0].left + height * _SPACE
    close = -height < line[-1].bottom - following[0].top < height * _CLOSE
    return close and line[-1].right + word > edge
