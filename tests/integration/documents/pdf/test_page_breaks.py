"""Every table of every kind of document is printed whole, wherever the page breaks.

LibreOffice loses rows when a table's first rows fit on the page but the border below them does not,
which is a span of 10 twips. So each table is measured and then put just there. ``PAGE_BREAK_STEP=5``
also moves it from the foot of the page and three centimetres up, in steps of that many twips.
"""

import os
import re
from collections import Counter
from copy import deepcopy
from io import BytesIO
from itertools import count

import docx
import pytest
from docx.shared import Twips

from app.documents.kinds import KINDS
from app.documents.pdf import to_pdf
from app.documents.pdf.completeness import find_missing_text
from app.documents.pdf.layout_fallbacks import iter_loosened_copies
from tests.integration.documents.word.test_templates import render_sample
from tests.support import printing

pytestmark = [
    pytest.mark.libreoffice,
    pytest.mark.poppler,
    pytest.mark.thorough(reason="it converts every kind; CI checks other examples"),
]
STEP = int(os.environ.get("PAGE_BREAK_STEP", "0"))
ROWS = 4  # of each table
MARK = re.compile(r"Q\d+Z")
_marks = count()


def take_tables(kind):
    """Return the kind's example emptied, and the beginning of one table of each shape in it."""
    document = docx.Document(BytesIO(render_sample(kind).content))
    body = document.element.body
    tables = {}
    for table in body.xpath("./w:tbl[w:tr[2]]"):
        for row in table.tr_lst[ROWS:]:
            table.remove(row)
        shape = tuple(table.xpath("./w:tblGrid/w:gridCol/@w:w")), len(table.tr_lst)
        tables.setdefault(shape, table)
    for element in [*body[:-1], *body.sectPr.xpath("./w:headerReference | ./w:footerReference")]:
        element.getparent().remove(element)
    return document, list(tables.values())


def add_table(document, table, row_count: int = ROWS) -> None:
    """Add a copy in which each row has a mark of its own in its widest cell."""
    copy = deepcopy(table)
    for row in copy.tr_lst[row_count:]:
        copy.remove(row)
    document.element.body.sectPr.addprevious(copy)
    for row in copy.tr_lst:
        filled = [cell for cell in row.tc_lst if cell.xpath(".//w:t")]
        texts = max(filled, key=lambda cell: cell.width or 0).xpath(".//w:t") if filled else []
        for text in texts:
            text.text = ""
        if texts:
            texts[0].text = f"Q{next(_marks)}Z"


def add_line(document, text: str) -> None:
    spacing = document.add_paragraph(text).paragraph_format
    spacing.line_spacing = Twips(printing.LINE)
    spacing.space_before = spacing.space_after = Twips(0)


def build_for_measuring(kind) -> bytes:
    document, tables = take_tables(kind)
    document.sections[-1].page_height = Twips(31000)
    for table in tables:
        add_line(document, "OVAN")
        add_table(document, table, row_count=2)
        add_line(document, "NEDAN")
    return printing.to_bytes(document)


def read_heights(pdf: bytes) -> list[int]:
    """Return the height in twips of what stands between each pair of lines."""
    boxes = printing.read_text(pdf, "-bbox")
    tops, bottoms = (
        sorted(map(float, re.findall(rf'yMin="([\d.]+)"[^>]*>{word}<', boxes))) for word in ("OVAN", "NEDAN")
    )
    return [round(20 * (bottom - top)) - printing.LINE for top, bottom in zip(tops, bottoms, strict=True)]


def build_at_page_breaks(kind, heights: list[int]) -> bytes:
    document, tables = take_tables(kind)
    for table, height in zip(tables, heights, strict=True):
        for room in (height - 5, *(range(0, 1700, STEP) if STEP else ())):
            printing.start_page(document, room)
            add_table(document, table)
            add_line(document, "Slut")
    return printing.to_bytes(document)


def list_lost_rows(word: bytes, pdf: bytes) -> list[str]:
    written = Counter(MARK.findall(docx.Document(BytesIO(word)).element.xml))
    return list(written - Counter(MARK.findall("".join(printing.read_text(pdf).split()))))


def test_no_kind_loses_a_row_at_a_page_break(app, tmp_path):
    kinds = {name: kind for name, kind in KINDS.items() if take_tables(kind)[1]}
    measured = printing.convert_unchecked(tmp_path, {name: build_for_measuring(kind) for name, kind in kinds.items()})
    files = {name: build_at_page_breaks(kind, read_heights(measured[name])) for name, kind in kinds.items()}

    pdfs = printing.convert_unchecked(tmp_path, files)

    shortened = [name for name in kinds if list_lost_rows(files[name], pdfs[name])]
    assert [name for name in kinds if find_missing_text(files[name], pdfs[name])] == shortened
    assert "overenskommelse" in shortened or not printing.loses_rows()
    if STEP:
        mended = {name: to_pdf(files[name], suffix=".docx", timeout=3600) for name in shortened}
    else:  # the copy that to_pdf tries next, for all of them in one run
        mended = printing.convert_unchecked(
            tmp_path, {name: next(iter_loosened_copies(files[name])) for name in shortened}
        )
        for name in shortened:
            if find_missing_text(files[name], mended[name]):  # to_pdf goes on, as it must with LibreOffice 26.8
                mended[name] = to_pdf(files[name], suffix=".docx")
    assert [name for name in shortened if list_lost_rows(files[name], mended[name])] == []
