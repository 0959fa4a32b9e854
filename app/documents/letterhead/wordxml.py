"""WordprocessingML helpers: create elements, parse lengths, resolve headers and footers."""

import re
from collections.abc import Iterator

from docx.document import Document as WordDocument
from docx.opc.part import XmlPart

from app.documents.word.ooxml import NAMESPACES, Element, find, parse_part, qname
from app.kernel.text.word.word_runs import read_typed_paragraph

_XMLNS = " ".join(f'xmlns:{prefix}="{uri}"' for prefix, uri in NAMESPACES.items())
EMU_PER_TWIP = 635  # a twip is a twentieth of a point, the unit of page measurements
SIDES, PAGE_TYPES = ("header", "footer"), ("default", "first", "even")

type Stories = dict[tuple[str, str], XmlPart | None]
"""The header and the footer that each kind of page shows: ``stories["header", "first"]``."""

_TWIPS_PER_UNIT = {"": 1.0, "pt": 20.0, "in": 1440.0, "cm": 567.0, "mm": 56.7, "px": 15.0}
_LENGTH = re.compile(r"\s*(-?\d{0,12}\.?\d{1,20})(pt|in|cm|mm|px|)\s*")


def make_element(xml: str) -> Element:
    """Parse an XML fragment that uses the standard prefixes without declaring them."""
    return parse_part(f"<all {_XMLNS}>{xml}</all>".encode())[0]


def parse_length(text: str | None, default: int = 0) -> int:
    """Parse a number. A length with a unit is converted to twips."""
    match = _LENGTH.fullmatch(text or "")
    return round(float(match[1]) * _TWIPS_PER_UNIT[match[2]]) if match else default


def is_on(element: Element, path: str) -> bool:
    """True if a toggle such as ``w:titlePg`` is present and not switched off."""
    toggles = find(element, path)
    return bool(toggles) and toggles[0].get(qname("w:val")) not in {"0", "false", "off"}


def plain_text(root: Element) -> str:
    """Return the text with one line per paragraph."""
    return "\n".join(map(read_typed_paragraph, root.iter(qname("w:p"))))


def has_even_pages(document: WordDocument) -> bool:
    """True if even pages have their own header and footer."""
    return is_on(document.settings.element, "./w:evenAndOddHeaders")


def iter_sections(document: WordDocument) -> Iterator[tuple[Element, Stories]]:
    """Yield each section with its headers and footers, inheriting any that it does not define."""
    defined: Stories = {}
    for section in document.element.sectPr_lst:
        for side in SIDES:
            for reference in find(section, f"./w:{side}Reference"):
                part = document.part.related_parts.get(reference.get(qname("r:id")))
                page = reference.get(qname("w:type"), "default")
                defined[side, page] = part if isinstance(part, XmlPart) else None
        is_distinct = {"first": is_on(section, "./w:titlePg"), "even": has_even_pages(document)}
        effective = {page: page if is_distinct.get(page) else "default" for page in PAGE_TYPES}
        yield (section, {(s, page): defined.get((s, effective[page])) for s in SIDES for page in PAGE_TYPES})
