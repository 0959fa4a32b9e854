"""Fit the tables that a template draws itself to what they were filled with.

Their columns are made for ordinary sums and margins. A table whose amounts fit is left exactly as
it is. In another, the columns share the width anew, and the type gets smaller if it has to.
A row that may be higher than the page is allowed to split, since Word would cut it off.
"""

import re
from collections.abc import Container, Iterator, Sequence
from math import ceil
from typing import NamedTuple

from docx.shared import Pt, Twips
from lxml import etree

from app.documents.word import ooxml, text_width
from app.documents.word.ooxml import Element, find, find_text, qname
from app.documents.word.table_layout import widen
from app.documents.word.text_width import WORD_CELL_MARGINS
from app.documents.word.vocabulary import TemplateStyles

_MIN_SIZE = 12  # half points
_HIGH_CHARACTERS, _HIGH_PARAGRAPHS = 1500, 25  # in one cell
_HIGH_ROWS_KEPT_WHOLE = (
    f"./w:tr[w:tc[string-length(.) > {_HIGH_CHARACTERS} or count(w:p | w:tbl/w:tr) > {_HIGH_PARAGRAPHS}]]"
    "/w:trPr/w:cantSplit"
)
_TEXT = re.compile(rb"<w:t(?: [^>]*)?>([^<]+)")
_PRINTED_TABLE = b"<printed/>"  # marks where one stood
_BREAKS = (qname("w:br"), qname("w:tab"))


class _Paragraph(NamedTuple):
    element: Element
    column: int
    text: str
    size: int  # half points
    margins: int  # of its cell, in twips

    def to_twips(self, digits: float, font: str) -> int:
        """Return the width of a column that holds this many digits of the paragraph."""
        return self.margins + ceil(digits * text_width.get_digit_width(font, self.size))


def fit_tables(xml: bytes, look: TemplateStyles, printed: Container[bytes]) -> bytes:
    """Return a rendered part, changed only if one of its tables needs it. The ``printed`` ones fit already."""
    if not _may_need_fitting(_reduce_printed_tables(xml, printed)):
        return xml
    root = ooxml.parse_part(xml)
    tables = list(root.iter(ooxml.TABLE))
    changes = [change for table in tables for change in (_let_high_rows_split(table), _keep_amounts_whole(table, look))]
    return etree.tostring(root, xml_declaration=True, encoding="UTF-8", standalone=True) if any(changes) else xml


def _reduce_printed_tables(xml: bytes, printed: Container[bytes]) -> bytes:
    """Replace each generated table with a placeholder that has as many characters, and one paragraph for each row.

    A template's row that contains such a table can then be checked for its height without parsing.
    """
    before, *starts = xml.split(b"<w:tbl>")
    pieces = [before]
    for start in starts:
        table, _, after = start.partition(b"</w:tbl>")
        if table in printed:
            characters = b"x" * sum(map(len, _TEXT.findall(table)))
            pieces += [_PRINTED_TABLE, b"<w:t>", characters, b"</w:t>", b"</w:p>" * table.count(b"</w:tr>"), after]
        else:
            pieces += [b"<w:tbl>", start]
    return b"".join(pieces)


def _may_need_fitting(xml: bytes) -> bool:
    """Rule out most parts without parsing them, which takes longer than to render them."""
    texts = []
    for start in xml.split(b"<w:tbl>")[1:]:
        table, end, _ = start.partition(b"</w:tbl>")
        if not end:  # another table begins inside it
            return True
        has_fixed_columns = _PRINTED_TABLE in table  # the inner table was laid out for its cell
        for row in table.split(b"</w:tr>"):
            text = b"|".join(_TEXT.findall(row))
            if len(text) > _HIGH_CHARACTERS or row.count(b"</w:p>") > _HIGH_PARAGRAPHS:
                return True
            if not has_fixed_columns:
                texts.append(text)
    return bool(text_width.AMOUNT.search(b"|".join(texts).decode()))


def _let_high_rows_split(table: Element) -> bool:
    rules = find(table, _HIGH_ROWS_KEPT_WHOLE)
    for rule in rules:
        ooxml.remove(rule)
    return bool(rules)


def _keep_amounts_whole(table: Element, look: TemplateStyles) -> bool:
    """Make room for the table's amounts, and tell whether anything was changed."""
    grid = [find_text(column, "@w:w") for column in find(table, "./w:tblGrid/w:gridCol")]
    if not grid or not all(map(str.isdecimal, grid)) or find(table, "./w:tr/w:tc/w:tbl"):
        return False
    with_amounts = {
        next(text.iterancestors(ooxml.PARAGRAPH))
        for text in table.iter(ooxml.TEXT)
        if text_width.AMOUNT.search(text.text or "")
    }
    if not with_amounts:
        return False
    widths = [int(width) for width in grid]
    wrapping = [
        paragraph
        for paragraph in _iter_paragraphs(table, len(widths), look, with_amounts)
        if paragraph.to_twips(text_width.measure(paragraph.text), look.font) > widths[paragraph.column]
    ]
    is_changed = any(
        paragraph.to_twips(text_width.measure(amount), look.font) > widths[paragraph.column]
        for paragraph in wrapping
        for amount in text_width.AMOUNT.findall(paragraph.text)
    )
    if is_changed:
        wrapping = list(_iter_paragraphs(table, len(widths), look, set(table.iter(ooxml.PARAGRAPH))))
        _share_anew(table, wrapping, widths, look)
    for paragraph in wrapping:
        for text in paragraph.element.iter(ooxml.TEXT):
            if text.text and (bound := text_width.bind_amounts(text.text)) != text.text:
                text.text = bound
                is_changed = True
    return is_changed


def _iter_texts(element: Element) -> Iterator[str]:
    for child in element.iter(ooxml.TEXT, *_BREAKS):
        yield child.text or "" if child.tag == ooxml.TEXT else "\n"


def _iter_cells(table: Element) -> Iterator[tuple[Element, int, int]]:
    """Yield each cell with its first column and the number of columns that it spans."""
    for row in table.iterchildren(ooxml.ROW):
        column = int(find_text(row, "w:trPr/w:gridBefore/@w:val") or 0)
        for cell in ooxml.row_cells(row):
            span = int(find_text(cell, "w:tcPr/w:gridSpan/@w:val") or 1)
            yield cell, column, span
            column += span


def _iter_paragraphs(
    table: Element, column_count: int, look: TemplateStyles, wanted: Container[Element]
) -> Iterator[_Paragraph]:
    names = {style_id: name for name, style_id in look.identities.items()}
    sides = [find_text(table, f"w:tblPr/w:tblCellMar/w:{side}/@w:w") for side in ("left", "right")]
    margins = sum(int(side) if side.isdecimal() else WORD_CELL_MARGINS // 2 for side in sides)
    for cell, column, span in _iter_cells(table):
        for element in cell.iterchildren(ooxml.PARAGRAPH) if span == 1 and column < column_count else ():
            if element not in wanted:
                continue
            own_size = find_text(element, "w:r/w:rPr/w:sz/@w:val")
            style = names.get(find_text(element, "w:pPr/w:pStyle/@w:val"), "normal")
            size = int(own_size) if own_size.isdecimal() else look.size(style)
            yield _Paragraph(element, column, "".join(_iter_texts(element)), size, margins)


def _share_anew(table: Element, paragraphs: Sequence[_Paragraph], widths: Sequence[int], look: TemplateStyles) -> None:
    """Give each column what its longest word or amount needs, in the largest type that lets them all fit."""
    total, largest = sum(widths), max(paragraph.size for paragraph in paragraphs)
    unbroken = [text_width.measure_unbroken(paragraph.text) for paragraph in paragraphs]
    for size in range(largest, min(largest, _MIN_SIZE) - 1, -1):
        needed = [WORD_CELL_MARGINS] * len(widths)
        for paragraph, digits in zip(paragraphs, unbroken, strict=True):
            resized = paragraph._replace(size=min(size, paragraph.size))
            needed[paragraph.column] = max(needed[paragraph.column], resized.to_twips(digits, look.font))
        if sum(needed) <= total:
            break
    widen(needed, widths, total)
    for grid_column, width in zip(find(table, "./w:tblGrid/w:gridCol"), needed, strict=True):
        grid_column.set(qname("w:w"), str(width))
    for cell, column, span in _iter_cells(table):
        cell.width = Twips(sum(needed[column : column + span]))  # type: ignore[attr-defined]
    for paragraph in paragraphs:
        for run in find(paragraph.element, ".//w:r") if paragraph.size > size else ():
            run.get_or_add_rPr().sz_val = Pt(size / 2)  # type: ignore[attr-defined]
