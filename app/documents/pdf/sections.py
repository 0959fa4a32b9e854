"""Puts the headers of a Word file's sections before their footers, for LibreOffice.

The schema allows any order, but LibreOffice 25.2 drops a first-page footer that precedes its
header. Klubba 0.2.0 wrote them so, and stored files never change.
"""

import zipfile
from io import BytesIO

from lxml import etree

from app.documents.pdf.word_text import UNREADABLE
from app.kernel.text.office_archive import copy_archive
from app.kernel.text.safe_xml import parse_untrusted_xml

_W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"


def put_headers_first(content: bytes) -> bytes:
    """Return the file unchanged if its order is right, or if it cannot be read."""
    try:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            changed = {
                name: xml
                for name in archive.namelist()
                if name.startswith("word/document") and (xml := _reorder(archive.read(name)))
            }
            return copy_archive(archive, changed) if changed else content
    except UNREADABLE:
        return content


def _reorder(xml: bytes) -> bytes | None:
    """Return the part with each header before the footer of its page type; None if it has that."""
    document, is_changed = parse_untrusted_xml(xml), False
    for header in list(document.iter(f"{_W}headerReference")):
        for footer in list(header.itersiblings(f"{_W}footerReference", preceding=True)):
            if footer.get(f"{_W}type") == header.get(f"{_W}type"):
                footer.addprevious(header)
                is_changed = True
    if not is_changed:
        return None
    return etree.tostring(document, xml_declaration=True, encoding="UTF-8", standalone=True)
