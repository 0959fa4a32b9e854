"""Copies of a Word file without the layout properties at which LibreOffice loses text.

A table with a repeated head and rows that may not split loses the rows after a page break at
certain heights. A row or floating table that is higher than the page is cut off, and so is whatever
lies beyond the right edge. The copies have the same text.
"""

import re
import zipfile
from collections.abc import Callable, Iterator
from io import BytesIO

from lxml import etree

from app.kernel.text.office_archive import copy_archive
from app.kernel.text.safe_xml import parse_untrusted_xml

_W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_PARTS = re.compile(r"word/(document|styles)\d*\.xml")


def iter_loosened_copies(content: bytes) -> Iterator[bytes]:
    """Yield copies that differ more and more from the file, which must be readable."""
    for loosen in (_let_rows_split, _let_all_flow):
        if copy := _rewrite(content, loosen):
            content = copy
            yield copy


def _rewrite(content: bytes, change: Callable[[etree._Element], None]) -> bytes | None:
    """Apply a change to the body and the styles; None if it makes no difference."""
    changed = {}
    with zipfile.ZipFile(BytesIO(content)) as archive:
        for name in filter(_PARTS.fullmatch, archive.namelist()):
            root = parse_untrusted_xml(archive.read(name))
            original = etree.tostring(root, encoding="UTF-8")
            change(root)
            if (part := etree.tostring(root, encoding="UTF-8")) != original:
                changed[name] = part
        return copy_archive(archive, changed) if changed else None


def _let_rows_split(root: etree._Element) -> None:
    etree.strip_elements(root, f"{_W}cantSplit")


def _let_all_flow(root: etree._Element) -> None:
    etree.strip_elements(root, *(f"{_W}{name}" for name in ("tblHeader", "keepNext", "keepLines", "tblpPr")))
    for height in root.iter(f"{_W}trHeight"):
        if height.get(f"{_W}hRule") != "exact":
            height.set(f"{_W}val", "0")
    for block in root.iterfind(f"{_W}body/*"):
        _keep_within(block, _find_text_width(block))


def _get_twips(element: etree._Element | None, attribute: str) -> int:
    value = "" if element is None else element.get(f"{_W}{attribute}", "")
    return int(value) if value.isdecimal() else 0


def _find_text_width(block: etree._Element) -> int:
    """Return the width between the margins of the block's section; 0 if it is not given."""
    section = block.find(f"{_W}pPr/{_W}sectPr")
    for later in block.itersiblings() if section is None else ():
        if (section := next(later.iter(f"{_W}sectPr"), None)) is not None:
            break
    if section is None:
        return 0
    margins = sum(_get_twips(section.find(f"{_W}pgMar"), side) for side in ("left", "right"))
    return max(0, _get_twips(section.find(f"{_W}pgSz"), "w") - margins)


def _keep_within(block: etree._Element, width: int) -> None:
    """Move a paragraph's tab stops, or shrink a table, to within the margins."""
    for tab in block.iterfind(f"{_W}pPr/{_W}tabs/{_W}tab"):
        if 0 < width < _get_twips(tab, "pos"):
            tab.set(f"{_W}pos", str(width))
            tab.set(f"{_W}val", "right")
    columns = block.findall(f"{_W}tblGrid/{_W}gridCol")
    total = sum(_get_twips(column, "w") for column in columns)
    if 0 < width < total:
        sizes = (*columns, *block.iterfind(f"{_W}tblPr/{_W}tblW"), *block.iterfind(f"{_W}tr/{_W}tc/{_W}tcPr/{_W}tcW"))
        for size in sizes:
            if size.get(f"{_W}type", "dxa") == "dxa":
                size.set(f"{_W}w", str(_get_twips(size, "w") * width // total))
