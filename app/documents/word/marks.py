"""Print a status line on every page of a Word document: draft, printout, or locked with a check code (ADR 80).

The line is called the mark. ``add_placeholders`` puts a placeholder for it into a template's headers or footers once.
Each rendering then only has to replace that, with ``fill_placeholder``.
"""

import hashlib
import json
import re
import zipfile
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from io import BytesIO
from xml.sax.saxutils import escape

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from lxml import etree

from app.documents.word import ooxml
from app.documents.word.ooxml import Element, Parts, find, find_text, qname
from app.documents.word.vocabulary import Value
from app.kernel.core import clock

# Without characters that are easily misread or misheard: 0 O D Q, 1 I L J, 2 Z, 5 S, 6 G, 8 B, N, U V W.
CODE_ALPHABET = "ACEFHKMPRTXY3479"
CODE_LABEL = "Kontrollkod"
_CODE = re.compile(rf"{CODE_LABEL} ([{CODE_ALPHABET}]{{4}}-[{CODE_ALPHABET}]{{4}})</w:t>".encode())

_PLACEHOLDER = "<!--klubba mark-->"
_XMLNS = " ".join(f'xmlns:{prefix}="{ooxml.NAMESPACES[prefix]}"' for prefix in ("w", "r"))
_SHOWN = '<w:noProof/><w:vanish w:val="0"/>'
_FONT = '<w:rFonts w:ascii="Arial" w:hAnsi="Arial"/>'
_DRAFT_FORMAT = f'{_FONT}<w:b/>{_SHOWN}<w:color w:val="A4161A"/><w:sz w:val="22"/>'
_PLAIN_FORMAT = f'{_FONT}{_SHOWN}<w:color w:val="000000"/><w:sz w:val="16"/>'
_WHITE = '<w:shd w:val="clear" w:color="auto" w:fill="FFFFFF"/>'  # legible on a letterhead's coloured band
_LINE = '<w:spacing w:before="0" w:after="0" w:line="240" w:lineRule="exact"/><w:ind w:left="0" w:right="0"/>'
# 6 mm from the edge, where printers print. A frame takes no room from the text.
_FRAME = (
    '<w:framePr w:w="7000" w:h="240" w:hRule="exact" w:wrap="around" w:vAnchor="page" w:hAnchor="margin" '
    'w:xAlign="right" w:y="340"/>'
)
_FRAME_END = 600  # twips from the top edge
_ANCHOR = '<w:p><w:pPr><w:spacing w:before="0" w:after="0" w:line="20" w:lineRule="exact"/></w:pPr></w:p>'
_FLOATS = ".//wp:anchor | .//w:pict | .//w:framePr | .//w:tblpPr"
_IS_ON = "[not(@w:val = '0' or @w:val = 'false' or @w:val = 'off')]"


@dataclass(frozen=True, slots=True)
class Mark:
    """The status line's text. A draft is also printed without its signature lines."""

    text: str
    is_draft: bool = False


BLANK_FORM = Mark("Blankett")
EXAMPLE = Mark("Exempel")
REDACTED = Mark("Låst handling, delvis gallrad")  # without the code, which was derived from the erased words


def mark_draft(made_at: datetime) -> Mark:
    return Mark(f"Utkast {_format_moment(made_at)}", is_draft=True)


def mark_printout(made_at: datetime) -> Mark:
    """Mark a list or a report that is made anew each time, and is never locked as a file."""
    return Mark(f"Utskrift {_format_moment(made_at)}")


def mark_locked(label: str, code: str | None) -> Mark:
    """Mark a locked or sent text. ``code`` is None for one that was locked before there were codes."""
    return Mark(f"{label} · {CODE_LABEL} {code}" if code else label)


def _format_moment(moment: datetime) -> str:
    return moment.astimezone(clock.STOCKHOLM).strftime("%Y-%m-%d kl. %H.%M")


def derive_code(label: str, context: Mapping[str, Value]) -> str:
    """Return a code such as "K7MA-XR9P". It tells versions apart, and is too short to prove anything."""
    digest = hashlib.sha256(json.dumps([label, context], sort_keys=True).encode()).hexdigest()
    code = "".join(CODE_ALPHABET[int(digit, 16)] for digit in digest[:8])
    return f"{code[:4]}-{code[4:]}"


def read_code(docx: bytes) -> str | None:
    """Return the code that the engine printed in a Word file; None if it has none, or is no Word file."""
    try:
        with zipfile.ZipFile(BytesIO(docx)) as archive:
            margins = [archive.read(name) for name in archive.namelist() if re.search(r"(head|foot)er[^/]*$", name)]
    except zipfile.BadZipFile:
        return None
    for xml in margins:
        # Look only in runs with the mark's formatting, since a template's own text may resemble a code.
        for following_xml in xml.split(_PLAIN_FORMAT.encode())[1:]:
            run = following_xml.partition(b"</w:r>")[0]
            if match := _CODE.search(run):
                return match[1].decode()
    return None


def fill_placeholder(xml: bytes, mark: Mark) -> bytes:
    run_format = _DRAFT_FORMAT if mark.is_draft else _PLAIN_FORMAT
    run = f"<w:r><w:rPr>{run_format}{_WHITE}</w:rPr><w:t>{escape(mark.text)}</w:t></w:r>"
    return xml.replace(_PLACEHOLDER.encode(), run.encode())


def add_placeholders(parts: Parts) -> Parts:
    """Add the placeholder for every kind of page (first, even, default) in every section of a template.

    It goes in a frame above the header. If any header reaches that high or has floating objects, it becomes the
    footer's first line instead.
    """
    [main] = parts.names_by_type("document.main+xml")
    body = ooxml.parse_part(parts.blobs[main])
    if not find(body, "./w:body/w:sectPr"):
        find(body, "./w:body")[0].append(_make_element("<w:sectPr/>"))
    side = "header" if _has_room_above_header(parts, body) else "footer"
    parts = _add_missing_margins(parts, main, body, side)
    blobs = dict(parts.blobs)
    for name in parts.names_by_type(f"{side}+xml"):
        root = ooxml.parse_part(blobs[name])
        _insert_placeholder(root, side)
        blobs[name] = etree.tostring(root)
    return Parts(blobs, parts.types)


def _list_sections(body: Element) -> list[Element]:
    return find(body, ".//w:sectPr[not(parent::w:sectPrChange)]")


def _has_room_above_header(parts: Parts, body: Element) -> bool:
    edges = [find_text(section, f"w:pgMar/@w:{edge}") for section in _list_sections(body) for edge in ("header", "top")]
    headers = (ooxml.parse_part(parts.blobs[name]) for name in parts.names_by_type("header+xml"))
    is_clear = all(edge.isdecimal() and int(edge) >= _FRAME_END for edge in edges)
    return is_clear and not any(find(header, _FLOATS) for header in headers)


def _add_missing_margins(parts: Parts, main: str, body: Element, side: str) -> Parts:
    """Add an empty header or footer for each kind of page that has none, of its own or from an earlier section."""
    has_even_pages = bool(find(ooxml.parse_part(parts.blob_by_type("settings+xml")), f"./w:evenAndOddHeaders{_IS_ON}"))
    defined: set[str] = set()
    for section in _list_sections(body):
        defined |= {reference.get(qname("w:type"), "default") for reference in find(section, f"./w:{side}Reference")}
        used = {"default": True, "first": bool(find(section, f"./w:titlePg{_IS_ON}")), "even": has_even_pages}
        for page_type, is_used in used.items():
            if not is_used or page_type in defined:
                continue
            defined.add(page_type)
            parts, rel_id = _add_margin(parts, main, side, page_type)
            # LibreOffice 25.2 drops a footer that precedes its header.
            index = 0 if side == "header" else len(find(section, "./w:headerReference | ./w:footerReference"))
            section.insert(index, _make_element(f'<w:{side}Reference w:type="{page_type}" r:id="{rel_id}"/>'))
            parts = parts.with_blobs({main: etree.tostring(body)})
    return parts


def _add_margin(parts: Parts, main: str, side: str, page_type: str) -> tuple[Parts, str]:
    """Return the parts with an empty header or footer, and the id of its relationship."""
    tag, content_type, relation = (
        ("hdr", CT.WML_HEADER, RT.HEADER) if side == "header" else ("ftr", CT.WML_FOOTER, RT.FOOTER)
    )
    stem = f"{side}-klubba-{page_type}"
    while (name := f"{main.rpartition('/')[0]}/{stem}.xml") in parts.blobs:
        stem += "x"
    return ooxml.add_part(parts, name, f"<w:{tag} {_XMLNS}/>".encode(), content_type, relation, stem), stem


def _insert_placeholder(root: Element, side: str) -> None:
    frame = _FRAME if side == "header" else ""
    paragraph = _make_element(f'<w:p><w:pPr>{frame}{_LINE}<w:jc w:val="right"/></w:pPr>{_PLACEHOLDER}</w:p>')
    # A frame is anchored to the next element, which must be a paragraph, and not one that an empty field may remove.
    is_anchored = bool(find(root, "./*[1][self::w:p]")) and "{{" not in ooxml.paragraph_text(root[0])
    if frame and not is_anchored:
        root.insert(0, _make_element(_ANCHOR))
    root.insert(0, paragraph)


def _make_element(xml: str) -> Element:
    return ooxml.parse_part(f"<all {_XMLNS}>{xml}</all>".encode())[0]
