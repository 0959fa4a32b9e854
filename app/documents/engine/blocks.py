"""What somebody has written in a Word file: its paragraphs and tables as text, in order.

Tracked changes count as accepted.
"""

import zlib
from collections.abc import Iterator
from io import BytesIO
from zipfile import BadZipFile

import docx
from docx.oxml.ns import qn
from lxml import etree

Table = list[list[str]]

_P, _TABLE, _ROW, _CELL, _RUN = map(qn, ("w:p", "w:tbl", "w:tr", "w:tc", "w:r"))
_GONE = {qn("w:del"), qn("w:moveFrom")}
_SIGNS = {qn("w:tab"): "\t", qn("w:br"): "\n", qn("w:cr"): "\n", qn("w:noBreakHyphen"): "-"}
_TICKS = {"F078", "F0FB", "F0FC", "F0FD", "F0FE"}  # in Wingdings


def blocks(content: bytes) -> list[str | Table]:
    """Return the body of a Word file; nothing when it is broken. No table or row is empty."""
    try:
        body = docx.Document(BytesIO(content)).element.body
    except (AttributeError, BadZipFile, KeyError, ValueError, etree.LxmlError, zlib.error):
        return []
    found = (text_of(one) if one.tag == _P else _table(one) for one in inside(body, _P, _TABLE))
    return [one for one in found if one]


def inside(parent: etree._Element, *tags: str) -> Iterator[etree._Element]:
    """Yield the nearest such elements, through links, content controls and insertions."""
    for child in parent:
        if child.tag in tags:
            yield child
        elif child.tag not in _GONE:
            yield from inside(child, *tags)


def _table(table: etree._Element) -> Table:
    rows = (["\n".join(_lines(cell)) for cell in inside(row, _CELL)] for row in inside(table, _ROW))
    return [row for row in rows if row]


def _lines(cell: etree._Element) -> Iterator[str]:
    """Yield lists and tables in a cell as they are when pasted in a text field."""
    for one in inside(cell, _P, _TABLE):
        if one.tag == _TABLE:
            yield from ("\t".join(row).replace("\n", " ") for row in _table(one))
        else:
            text = text_of(one)
            yield f"- {text}" if text and _is_point(one) else text


def _is_point(paragraph: etree._Element) -> bool:
    number = paragraph.find("{*}pPr/{*}numPr/{*}numId")
    return number is not None and number.get(qn("w:val")) != "0"


def text_of(paragraph: etree._Element) -> str:
    """Return what a paragraph says, with its tabs and line breaks."""
    return "".join(_sign(one) for run in inside(paragraph, _RUN) for one in run)


def _sign(element: etree._Element) -> str:
    if element.tag == qn("w:t"):
        return element.text or ""
    if element.get(qn("w:char"), "").upper() in _TICKS:
        return "☒"
    return _SIGNS.get(str(element.tag), "")
