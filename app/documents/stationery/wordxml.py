"""Small ways about the XML of a Word file: making, measuring, and whose header a page has."""

import re
from collections.abc import Iterator
from typing import TypeAlias

from docx.document import Document as WordDocument
from docx.opc.part import XmlPart

from app.documents.engine.package import NAMES, Element, find, name, parsed

_DECLARED = " ".join(f'xmlns:{prefix}="{address}"' for prefix, address in NAMES.items())
EMU = 635  # to a twip, the twentieth of a point that pages are measured in
SIDES, PAGES = ("header", "footer"), ("default", "first", "even")

Stories: TypeAlias = dict[tuple[str, str], XmlPart | None]
"""The header and the footer that each kind of page shows: ``stories["header", "first"]``."""

_TWIPS = {"": 1.0, "pt": 20.0, "in": 1440.0, "cm": 567.0, "mm": 56.7, "px": 15.0}
_MEASURE = re.compile(r"\s*(-?\d{0,12}\.?\d{1,20})(pt|in|cm|mm|px|)\s*")


def made(xml: str) -> Element:
    """Return an element from XML that names its prefixes without declaring them."""
    return parsed(f"<all {_DECLARED}>{xml}</all>".encode())[0]


def measure(text: str | None, otherwise: int = 0) -> int:
    """Return a number, and a length with a unit as twips."""
    found = _MEASURE.fullmatch(text or "")
    return round(float(found[1]) * _TWIPS[found[2]]) if found else otherwise


def is_on(element: Element, path: str) -> bool:
    """Say whether a switch such as ``w:titlePg`` is there and not turned off."""
    found = find(element, path)
    return bool(found) and found[0].get(name("w:val")) not in {"0", "false", "off"}


def words(root: Element) -> str:
    """Return the text, a line for each paragraph."""
    return "\n".join(
        "".join(text.text or "" for text in find(paragraph, ".//w:t"))
        for paragraph in root.iter(name("w:p"))
    )


def has_even_pages(document: WordDocument) -> bool:
    """Say whether even pages have a header and a footer of their own."""
    return is_on(document.settings.element, "./w:evenAndOddHeaders")


def sections(document: WordDocument) -> Iterator[tuple[Element, Stories]]:
    """Yield each section with what its pages show; what it lacks it has from the one before."""
    named: Stories = {}
    for section in document.element.sectPr_lst:
        for side in SIDES:
            for one in find(section, f"./w:{side}Reference"):
                part = document.part.related_parts.get(one.get(name("r:id")))
                page = one.get(name("w:type"), "default")
                named[side, page] = part if isinstance(part, XmlPart) else None
        apart = {"first": is_on(section, "./w:titlePg"), "even": has_even_pages(document)}
        shown = {page: page if apart.get(page) else "default" for page in PAGES}
        yield section, {(s, page): named.get((s, shown[page])) for s in SIDES for page in PAGES}
