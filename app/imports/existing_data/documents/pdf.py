"""The text of a PDF: its ruled tables, and the rest line by line; a wide gap in a line is a tab."""

import ctypes
import math
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby, pairwise
from typing import Any

import pypdfium2
import pypdfium2.raw as pdfium

from app.documents.pdf.characters import PageCharacters, get_origin, read_page
from app.documents.pdf.hidden_words import HYPHENS
from app.documents.pdf.page_images import open_pdf
from app.imports.existing_data.documents import pdf_tables
from app.imports.existing_data.documents.pdf_lines import Glyph, Glyphs, build_paragraphs, group_into_lines
from app.imports.existing_data.documents.pdf_tables import NEAR, Grid, Rule
from app.imports.existing_data.domain import flow, source
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import join_words

_MAX_PAGES = 300
_MAX_RULES = 5000  # on a page; more is a drawing
_MAX_LABEL_LENGTH = 6  # letters of a number, a bullet or an "att" with its tab
_MARGIN = 0.13  # of a page's height, where headers and footers are
_NARROWEST = 0.65  # of a page's width: no text is broken further to the left


@dataclass(frozen=True, slots=True)
class _Page:
    number: int
    letters: Glyphs
    grids: list[Grid]
    struck_passages: list[str]
    width: float
    height: float

    def is_in_margin(self, bottom: float, top: float) -> bool:
        return top < self.height * _MARGIN or bottom > self.height * (1 - _MARGIN)


def read_pdf(name: str, content: bytes) -> source.Source:
    """Extract a PDF's paragraphs and tables; a scanned page gives no text."""
    try:
        with open_pdf(content) as document:
            if len(document) > _MAX_PAGES:
                raise DomainError("moving_in.too_long", name=name, most=_MAX_PAGES, unit="sidor")
            pages = [_read_page(page, number) for number, page in enumerate(document, start=1)]
    except pypdfium2.PdfiumError as error:
        if "password" in str(error).lower():
            raise DomainError("documents.locked", name=name) from error
        raise
    return _build_source(name, pages)


def _read_page(page: Any, number: int) -> _Page:
    text_page = page.get_textpage()
    characters = read_page(page, text_page)
    letters = list(_extract_characters(text_page, characters))
    return _Page(number, letters, _find_page_grids(page), characters.list_struck_passages(), *page.get_size())


def _build_source(name: str, pages: list[_Page]) -> source.Source:
    parts = list(_split_tables_and_text(pages))
    texts = [(page, part) for page, part in parts if not isinstance(part, _RuledTable)]
    line_ends = (line[-1].right for _, lines in texts for line in lines if not _has_columns(line))
    right_edge = max([*line_ends, *(page.width * _NARROWEST for page in pages[:1])], default=math.inf)
    blocks: list[source.SourceParagraph | source.SourceTable] = []
    for page, part in parts:
        if not isinstance(part, _RuledTable):
            blocks += build_paragraphs(part, page.number, right_edge)
        elif (table := source.build_table(part.rows)).lines:
            blocks.append(table)
    rows = pdf_tables.build_aligned_rows(lines for _, lines in texts)
    struck = source.describe_struck_text(passage for page in pages for passage in page.struck_passages)
    return source.Source(
        name,
        source.SourceFormat.PDF,
        tuple(blocks),
        separated=source.build_table(rows) if rows else None,
        remarks=_describe_pages_without_text(pages) + struck,
    )


def _describe_pages_without_text(pages: list[_Page]) -> tuple[str, ...]:
    numbers = [str(page.number) for page in pages if not page.letters]
    if len(numbers) in {0, len(pages)}:
        return ()
    return (f"Sidor utan läsbar text: {join_words(numbers)}. De är tomma eller inskannade.",)


@dataclass(slots=True)
class _RuledTable:
    # The x positions of the column borders.
    xs: list[float]
    page: int  # The last page that the table extends to
    rows: list[list[source.SourceCell]]

    def continues_in(self, grid: Grid, page: _Page) -> bool:
        """Say whether the grid is on the next page and has the same columns."""
        has_same_columns = len(self.xs) == len(grid.xs) and math.dist(self.xs, grid.xs) < NEAR
        return has_same_columns and self.page == page.number - 1

    def append_rows(self, rows: list[list[source.SourceCell]], page: int) -> None:
        """Append a page's rows, skipping repeated headers and rejoining a split row."""
        header, self.page = [cell.text for cell in self.rows[0]], page
        rows = [row for row in rows if [cell.text for cell in row] != header]
        cells = list(zip(self.rows[-1], rows[0], strict=True)) if rows else []
        continuations = [(above, cell) for above, cell in cells if cell.text]
        has_fewer_cells = len(continuations) < sum(bool(above.text) for above, _ in cells)
        has_text_above = all(above.text for above, _ in continuations)
        if has_fewer_cells and has_text_above and any(cell.text[0].islower() for _, cell in continuations):
            self.rows[-1] = [
                source.SourceCell(
                    flow.join_wrapped_lines(above.text, cell.text).strip(),
                    paragraphs=above.paragraphs + cell.paragraphs,
                )
                for above, cell in cells
            ]
            rows = rows[1:]
        self.rows += rows


def _split_tables_and_text(pages: list[_Page]) -> Iterator[tuple[_Page, _RuledTable | list[Glyphs]]]:
    """Yield tables and runs of lines, joining a table that continues on the next page."""
    last_table: _RuledTable | None = None
    for page in pages:
        # Skip one-row grids (boxes) and grids in the margin (headers), unless they continue a
        # table.
        grids = [
            candidate
            for candidate in page.grids
            if (candidate.ys[2:] and not page.is_in_margin(candidate.bottom, candidate.top))
            or (last_table and last_table.continues_in(candidate, page))
        ]
        places = [next((grid for grid in grids if grid.contains(letter)), None) for letter in page.letters]
        placed, seen_grids = list(zip(places, page.letters, strict=True)), set[Grid]()
        for grid, run in groupby(placed, key=lambda pair: pair[0]):
            if grid is None:
                lines = group_into_lines(letter for _, letter in run)
                if not all(page.is_in_margin(line[0].bottom, line[0].top) for line in lines):
                    last_table = None
                yield page, lines
            elif grid not in seen_grids:
                seen_grids.add(grid)
                rows = grid.rows((letter for place, letter in placed if place is grid), page.number)
                if last_table and last_table.continues_in(grid, page):
                    last_table.append_rows(rows, page.number)
                else:
                    yield page, (last_table := _RuledTable(grid.xs, page.number, rows))


def _extract_characters(text_page: Any, characters: PageCharacters) -> Iterator[Glyph]:
    font, space = ctypes.create_string_buffer(128), ""
    for index, sign in enumerate(characters.signs):
        char = "█" if index in characters.covered else sign
        if not char.strip() or not (char.isprintable() or char in HYPHENS or char >= "\ue000"):
            space = " "
            continue
        pdfium.FPDFText_GetFontInfo(text_page, index, font, len(font), None)
        char = "-" if char in HYPHENS else char
        is_bold = b"bold" in font.value.lower()
        yield Glyph(space + char, *_get_char_box(text_page, index), is_bold, index in characters.struck)
        space = ""


def _get_char_box(text_page: Any, index: int) -> tuple[float, float, float, float]:
    """Return a character's box from baseline and font size; a full stop's own can be tiny."""
    origin = get_origin(text_page, index)
    left, _, right, _ = text_page.get_charbox(index, loose=True)
    return left, origin.y, right, origin.y + origin.size


def _find_page_grids(page: Any) -> list[Grid]:
    """Find the table grids drawn on a page; none if it has too many lines."""
    vertical, horizontal = [], []
    for path in page.get_objects([pdfium.FPDF_PAGEOBJ_PATH], max_depth=1):
        for left, bottom, right, top in _list_stroke_boxes(path):
            if right - left <= NEAR < top - bottom:
                vertical.append(Rule((left + right) / 2, bottom, top))
            elif top - bottom <= NEAR < right - left:
                horizontal.append(Rule((bottom + top) / 2, left, right))
        if len(vertical) + len(horizontal) > _MAX_RULES:
            return []
    return pdf_tables.find_grids(vertical, horizontal, page.get_height())


def _list_stroke_boxes(path: Any) -> Iterator[tuple[float, ...]]:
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


def _has_columns(line: Glyphs) -> bool:
    """Say whether a line is of a table or a header, which may reach beyond the text's margin."""
    return any(letter.sign[0] == "\t" for letter in line[_MAX_LABEL_LENGTH:])
