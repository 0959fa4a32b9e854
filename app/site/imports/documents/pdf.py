"""The text of a PDF: its ruled tables, and the rest line by line; a wide gap in a line is a tab."""

import ctypes
import math
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from itertools import groupby, pairwise
from typing import Any

import pypdfium2
import pypdfium2.raw as pdfium

from app.documents.pdf.page_images import PDFIUM_LOCK, open_pdf
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import join_words
from app.site.imports.documents import pdf_tables
from app.site.imports.documents.pdf_lines import Letter, Letters, lines_of, paragraphs_of
from app.site.imports.documents.pdf_tables import NEAR, Grid, Rule
from app.site.imports.domain import flow, source

_MOST_PAGES = 300
_MOST_RULES = 5000  # on a page; more is a drawing
_LABEL = 6  # letters of a number, a bullet or an "att" with its tab
_HYPHENS = {"\x02", "\ufffe"}  # PDFium's signs for a hyphen at the end of a line
_MARGIN = 0.13  # of a page's height, where headers and footers are
_NARROWEST = 0.65  # of a page's width: no text is broken further to the left


@dataclass(frozen=True, slots=True)
class _Page:
    number: int
    letters: Letters
    grids: list[Grid]
    width: float
    height: float

    def in_margin(self, bottom: float, top: float) -> bool:
        return top < self.height * _MARGIN or bottom > self.height * (1 - _MARGIN)


def read(name: str, content: bytes) -> source.Source:
    """Extract a PDF's paragraphs and tables; a scanned page gives no text."""
    with PDFIUM_LOCK:
        try:
            document = open_pdf(content)
        except pypdfium2.PdfiumError as error:
            if "password" in str(error).lower():
                raise DomainError("documents.locked", name=name) from error
            raise
        with closing(document):
            if len(document) > _MOST_PAGES:
                raise DomainError("moving_in.too_long", name=name, most=_MOST_PAGES, unit="sidor")
            pages = [
                _Page(n, list(_letters(page.get_textpage())), _grids(page), *page.get_size())
                for n, page in enumerate(document, start=1)
            ]
    return _source(name, pages)


def _source(name: str, pages: list[_Page]) -> source.Source:
    parts = list(_parts(pages))
    texts = [(page, part) for page, part in parts if not isinstance(part, _Ruled)]
    running = (line[-1].right for _, lines in texts for line in lines if not _has_columns(line))
    edge = max([*running, *(page.width * _NARROWEST for page in pages[:1])], default=math.inf)
    blocks: list[source.SourceParagraph | source.SourceTable] = []
    for page, part in parts:
        if not isinstance(part, _Ruled):
            blocks += paragraphs_of(part, page.number, edge)
        elif (table := source.table_of(part.rows)).lines:
            blocks.append(table)
    rows = pdf_tables.aligned(lines for _, lines in texts)
    return source.Source(
        name,
        source.SourceFormat.PDF,
        tuple(blocks),
        separated=source.table_of(rows) if rows else None,
        remarks=_describe_pages_without_text(pages),
    )


def _describe_pages_without_text(pages: list[_Page]) -> tuple[str, ...]:
    numbers = [str(page.number) for page in pages if not page.letters]
    if len(numbers) in {0, len(pages)}:
        return ()
    return (f"Sidor utan läsbar text: {join_words(numbers)}. De är tomma eller inskannade.",)


@dataclass(slots=True)
class _Ruled:
    xs: list[float]
    page: int  # the last that it has reached
    rows: list[list[source.SourceCell]]

    def goes_on_in(self, grid: Grid, page: _Page) -> bool:
        same = len(self.xs) == len(grid.xs) and math.dist(self.xs, grid.xs) < NEAR
        return same and self.page == page.number - 1

    def add(self, rows: list[list[source.SourceCell]], page: int) -> None:
        """Append a page's rows, merging a first row that continues the previous last row."""
        head, self.page = [one.text for one in self.rows[0]], page
        rows = [row for row in rows if [one.text for one in row] != head]
        cells = list(zip(self.rows[-1], rows[0], strict=True)) if rows else []
        rests = [(above, one) for above, one in cells if one.text]
        fewer = len(rests) < sum(bool(above.text) for above, _ in cells)
        if (
            fewer
            and all(above.text for above, _ in rests)
            and any(one.text[0].islower() for _, one in rests)
        ):
            self.rows[-1] = [
                source.SourceCell(
                    flow.together(above.text, one.text).strip(),
                    paragraphs=above.paragraphs + one.paragraphs,
                )
                for above, one in cells
            ]
            rows = rows[1:]
        self.rows += rows


def _parts(pages: list[_Page]) -> Iterator[tuple[_Page, _Ruled | list[Letters]]]:
    """Yield tables and runs of lines, joining a table that continues on the next page."""
    last: _Ruled | None = None
    for page in pages:
        # One row is only a box, and what is in the margin a header, unless a table goes on there.
        grids = [
            one
            for one in page.grids
            if (one.ys[2:] and not page.in_margin(one.bottom, one.top))
            or (last and last.goes_on_in(one, page))
        ]
        places = [
            next((grid for grid in grids if grid.contains(one)), None) for one in page.letters
        ]
        placed, done = list(zip(places, page.letters, strict=True)), set[Grid]()
        for grid, run in groupby(placed, key=lambda one: one[0]):
            if grid is None:
                lines = lines_of(letter for _, letter in run)
                if not all(page.in_margin(line[0].bottom, line[0].top) for line in lines):
                    last = None
                yield page, lines
            elif grid not in done:
                done.add(grid)
                rows = grid.rows((one for place, one in placed if place is grid), page.number)
                if last and last.goes_on_in(grid, page):
                    last.add(rows, page.number)
                else:
                    yield page, (last := _Ruled(grid.xs, page.number, rows))


def _letters(page: Any) -> Iterator[Letter]:
    font, space = ctypes.create_string_buffer(128), ""
    for index in range(page.count_chars()):
        sign = chr(pdfium.FPDFText_GetUnicode(page, index))
        if sign.isspace() or not (sign.isprintable() or sign in _HYPHENS or sign >= "\ue000"):
            space = " "
            continue
        pdfium.FPDFText_GetFontInfo(page, index, font, len(font), None)
        sign = "-" if sign in _HYPHENS else sign
        yield Letter(space + sign, *_box(page, index), b"bold" in font.value.lower())
        space = ""


def _box(page: Any, index: int) -> tuple[float, float, float, float]:
    """Return a character's box from baseline and font size; a full stop's own can be tiny."""
    x, y, matrix = ctypes.c_double(), ctypes.c_double(), pdfium.FS_MATRIX()
    pdfium.FPDFText_GetCharOrigin(page, index, x, y)
    pdfium.FPDFText_GetMatrix(page, index, matrix)
    size = pdfium.FPDFText_GetFontSize(page, index) * math.hypot(matrix.c, matrix.d)
    left, _, right, _ = page.get_charbox(index, loose=True)
    return left, y.value, right, y.value + size


def _grids(page: Any) -> list[Grid]:
    upright, level = [], []
    for path in page.get_objects([pdfium.FPDF_PAGEOBJ_PATH], max_depth=1):
        for left, bottom, right, top in _strokes(path):
            if right - left <= NEAR < top - bottom:
                upright.append(Rule((left + right) / 2, bottom, top))
            elif top - bottom <= NEAR < right - left:
                level.append(Rule((bottom + top) / 2, left, right))
        if len(upright) + len(level) > _MOST_RULES:
            return []
    return pdf_tables.grids(upright, level, page.get_height())


def _strokes(path: Any) -> Iterator[tuple[float, ...]]:
    """Yield the box of each stroke; Word draws its rules as thin filled boxes instead."""
    filled, stroked = ctypes.c_int(), ctypes.c_int()
    pdfium.FPDFPath_GetDrawMode(path, filled, stroked)
    if not stroked.value:
        yield path.get_bounds()
        return
    x, y, matrix, points = ctypes.c_float(), ctypes.c_float(), path.get_matrix(), []
    for n in range(pdfium.FPDFPath_CountSegments(path)):
        segment = pdfium.FPDFPath_GetPathSegment(path, n)
        pdfium.FPDFPathSegment_GetPoint(segment, x, y)
        drawn = pdfium.FPDFPathSegment_GetType(segment) == pdfium.FPDF_SEGMENT_LINETO
        points.append((*matrix.on_point(x.value, y.value), drawn))
    for (x1, y1, _), (x2, y2, drawn) in pairwise(points):
        if drawn:
            yield min(x1, x2), min(y1, y2), max(x1, x2), max(y1, y2)


def _has_columns(line: Letters) -> bool:
    """Say whether a line is of a table or a header, which may reach beyond the text's margin."""
    return any(letter.sign[0] == "\t" for letter in line[_LABEL:])
