"""Extract the paragraphs and tables of a Word file as text, in document order.

Tracked changes are treated as accepted.
"""

import zlib
from collections.abc import Iterator
from io import BytesIO
from zipfile import BadZipFile

import docx
from docx.oxml.ns import qn
from lxml import etree

Table = list[list[str]]

_PARAGRAPH, _TABLE, _ROW, _CELL, _RUN = map(qn, ("w:p", "w:tbl", "w:tr", "w:tc", "w:r"))
_DELETED_TAGS = {qn("w:del"), qn("w:moveFrom")}
_SPECIAL_CHARS = {qn("w:tab"): "\t", qn("w:br"): "\n", qn("w:cr"): "\n", qn("w:noBreakHyphen"): "-"}
_CHECK_MARKS = {"F078", "F0FB", "F0FC", "F0FD", "F0FE"}  # in Wingdings


def read_blocks(content: bytes) -> list[str | Table]:
    """Return the body's paragraphs and tables, or [] for a corrupt file.

    Empty paragraphs, tables and rows are left out.
    """
    try:
        body = docx.Document(BytesIO(content)).element.body
    except (AttributeError, BadZipFile, KeyError, ValueError, etree.LxmlError, zlib.error):
        return []
    body_blocks = (
        extract_text(child) if child.tag == _PARAGRAPH else _read_table(child)
        for child in iter_nearest(body, _PARAGRAPH, _TABLE)
    )
    return [block for block in body_blocks if block]


def iter_nearest(parent: etree._Element, *tags: str) -> Iterator[etree._Element]:
    """Yield the nearest descendants with these tags, skipping deleted content.

    Looks through hyperlinks, content controls and tracked insertions.
    """
    for child in parent:
        if child.tag in tags:
            yield child
        elif child.tag not in _DELETED_TAGS:
            yield from iter_nearest(child, *tags)


def _read_table(table: etree._Element) -> Table:
    rows = (
        ["\n".join(_iter_cell_lines(cell)) for cell in iter_nearest(row, _CELL)]
        for row in iter_nearest(table, _ROW)
    )
    return [row for row in rows if row]


def _iter_cell_lines(cell: etree._Element) -> Iterator[str]:
    """Yield a cell's lines, with lists and nested tables as if pasted into a text field."""
    for child in iter_nearest(cell, _PARAGRAPH, _TABLE):
        if child.tag == _TABLE:
            yield from ("\t".join(row).replace("\n", " ") for row in _read_table(child))
        else:
            text = extract_text(child)
            yield f"- {text}" if text and _is_list_item(child) else text


def _is_list_item(paragraph: etree._Element) -> bool:
    num_id = paragraph.find("{*}pPr/{*}numPr/{*}numId")
    return num_id is not None and num_id.get(qn("w:val")) != "0"


def extract_text(paragraph: etree._Element) -> str:
    """Return a paragraph's text, including tabs and line breaks."""
    return "".join(_element_text(child) for run in iter_nearest(paragraph, _RUN) for child in run)


def _element_text(element: etree._Element) -> str:
    if element.tag == qn("w:t"):
        return element.text or ""
    if element.get(qn("w:char"), "").upper() in _CHECK_MARKS:
        return "☒"
    return _SPECIAL_CHARS.get(str(element.tag), "")
