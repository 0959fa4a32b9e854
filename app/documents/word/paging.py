"""Break the pages of minutes so that each page shows its §.

Every § lies in a section whose header names it, so no estimate can leave a page without a number.
A long § has a section of its own. Short ones share one, and each is kept together, which a word
processor takes as a wish. A STYLEREF field would need no page
breaks, but LibreOffice 7.4 does not compute it, and Word takes the § that begins on the page.

This applies to a template that has the style ``RUNNING_HEAD``.
"""

import re
from collections.abc import Mapping, Sequence
from itertools import count
from typing import NamedTuple

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT

from app.documents.word import ooxml, text_width
from app.documents.word.vocabulary import TEXT_TAG, RenderState, TemplateStyles, Value, as_text, escape

RUNNING_HEAD = "Paragraf i sidhuvud"

_SURE_SHARE = 0.75  # of the height between the margins; a letterhead and the signers' boxes take some
_LINE_HEIGHT, _PARAGRAPH_GAP = 14, 160  # twips: for each half point of the font, and between paragraphs
_CHARACTER_WIDTH = 0.9  # digits
_UNFILLED_LINE = 0.7  # of a paragraph's last line; headings and lists leave most of theirs
_CONTENT_TYPES = "[Content_Types].xml"

_SECTION = re.compile(r"<w:sectPr\b.*?</w:sectPr>", re.DOTALL)
_ONLY_AT_START = re.compile(r'<w:(?:titlePg|type|pgNumType)\b[^>]*/>|<w:\w+Reference [^>]*w:type="first"[^>]*/>')
_LATER_HEADER = re.compile(r'(<w:headerReference (?![^>]*w:type="first")[^>]*r:id=")([^"]+)')
_HEIGHTS = re.compile(r'<w:pgSz [^>]*w:h="(\d+)"|<w:pgMar [^>]*w:top="(\d+)"[^>]*w:bottom="(\d+)"')
_TEXT = re.compile(r"<w:t(?: [^>]*)?>([^<]*)")
_KEEPS = re.compile(r"<w:keep(?:Next|Lines)\b[^>]*/>")
_PAGE_BREAK = "<w:pageBreakBefore/>"
_EMPTY_PARAGRAPH = '<w:p><w:pPr><w:spacing w:before="0" w:after="0" w:line="20" w:lineRule="exact"/></w:pPr></w:p>'


class RunningHead(NamedTuple):
    """A copy of one of the template's headers, with a § number."""

    template_id: str  # the relationship id of the header
    paragraph_xml: str


class _Paragraph(NamedTuple):
    number: str
    xml: str
    serial: Value


def break_pages(state: RenderState) -> dict[str, RunningHead]:
    """Lay out the §§ in ``state.out``, and return the headers that they need, by relationship id."""
    style = state.look.style_xml(RUNNING_HEAD)
    divided = _divide(state) if style else None
    if divided is None:
        return {}
    before, paragraphs, after = divided
    section = _SECTION.findall(after)[0]
    heads: dict[str, RunningHead] = {}
    sections = _group(before, paragraphs, state.look, _measure_page(section) * _SURE_SHARE)
    state.out = []
    for index, (number, xml) in enumerate(sections):
        properties = _ONLY_AT_START.sub("", section) if index else section
        if number:
            head = f"<w:p><w:pPr>{style}</w:pPr><w:r>{TEXT_TAG}{escape(number)}</w:t></w:r></w:p>"
            prefix = f"paragraf{index}"
            heads |= {prefix + old: RunningHead(old, head) for _, old in _LATER_HEADER.findall(properties)}
            properties = _LATER_HEADER.sub(rf"\1{prefix}\2", properties)
        is_last = index == len(sections) - 1
        state.out.append(xml + after.replace(section, properties) if is_last else _end_section(xml, properties))
    return heads


def _divide(state: RenderState) -> tuple[str, list[_Paragraph], str] | None:
    """Return the §§ and what surrounds them; None if the template has them in a table or has sections after them."""
    mark = state.look.style_xml("Paragrafnummer", "rStyle")
    spans = [(start, end, "".join(state.out[start:end]), item) for start, end, item in state.paragraph_spans]
    spans = [span for span in spans if mark in span[2]]
    if not spans:
        return None
    before, after = "".join(state.out[: spans[0][0]]), "".join(state.out[spans[-1][1] :])
    paragraphs = [_Paragraph(as_text(item.get("nummer")), xml, item.get("tal")) for _, _, xml, item in spans]
    is_one_run = sum(end - start for start, end, _, _ in spans) == spans[-1][1] - spans[0][0]
    is_enclosed = any(before.count(f"<w:{tag}>") > before.count(f"</w:{tag}>") for tag in ("tbl", "p", "sdt"))
    if not is_one_run or is_enclosed or (paragraphs[0].xml + after).count("</w:sectPr>") != 1:
        return None
    return before, paragraphs, after


def _group(before: str, paragraphs: Sequence[_Paragraph], look: TemplateStyles, room: float) -> list[tuple[str, str]]:
    """Return each section's § numbers, or "" for a front page, and its XML."""
    runs: list[tuple[bool, list[_Paragraph]]] = []
    for paragraph in paragraphs:
        is_long = len(paragraphs) == 1 or not _fits(paragraph.xml, look, room)
        if is_long or not runs or runs[-1][0]:
            runs.append((is_long, []))
        runs[-1][1].append(paragraph if is_long else paragraph._replace(xml=_keep_together(paragraph.xml)))
    sections = [(_name_run(run), "".join(paragraph.xml for paragraph in run)) for _, run in runs]
    front, opening = _split_front(before)
    if _PAGE_BREAK in paragraphs[0].xml.partition("</w:p>")[0]:
        front, opening = front + opening, ""
    sections[0] = (sections[0][0], opening + sections[0][1])
    return [("", front), *sections] if front else sections


def _name_run(run: Sequence[_Paragraph]) -> str:
    """Return "§ 5" or "§§ 5–9", or each number if an extract leaves some out."""
    first, last = run[0], run[-1]
    has_gap = isinstance(first.serial, int) and last.serial != first.serial + len(run) - 1
    if first is last or has_gap:
        return ", ".join(paragraph.number for paragraph in run)
    return f"{first.number.replace('§', '§§', 1)}–{last.number.removeprefix('§').strip()}"


def _split_front(xml: str) -> tuple[str, str]:
    """Divide what stands before the §§ at its last paragraph that is only a page break, which a section replaces.

    Without one, as in an extract, there is no front page, and the first § begins right below the attendance.
    """
    head, page_break, tail = xml.rpartition(_PAGE_BREAK)
    rest_of_paragraph, _, opening = tail.partition("</w:p>")
    front = head.rpartition("<w:p>")[0]
    is_enclosed = any(front.count(f"<w:{tag}>") > front.count(f"</w:{tag}>") for tag in ("tbl", "p", "sdt"))
    if not page_break or not front.endswith(("</w:p>", "</w:tbl>")) or is_enclosed or "<w:r>" in rest_of_paragraph:
        return "", xml
    return front, opening


def _measure_page(section: str) -> int:
    """Return the height between the margins in twips, or that of the delivered templates."""
    heights = [int(height) for match in _HEIGHTS.findall(section) for height in match if height]
    return heights[0] - sum(heights[1:]) if heights[2:] else 13_900


def _fits(xml: str, look: TemplateStyles, room: float) -> bool:
    """Tell whether a § can be kept on one page. Word processors disagree on keeping tables."""
    if "<w:tbl>" in xml or "<w:drawing>" in xml:
        return False
    size = look.size("body text")
    per_line = look.width / (text_width.get_digit_width(look.font, size) * _CHARACTER_WIDTH)
    blocks = xml.count("</w:p>")
    lines = sum(map(len, _TEXT.findall(xml))) / per_line + _UNFILLED_LINE * blocks + xml.count("<w:br/>")
    return lines * size * _LINE_HEIGHT + blocks * _PARAGRAPH_GAP <= room


def _keep_together(xml: str) -> str:
    """Keep each paragraph whole and with the next one, but not the last with the next §."""
    head, start, last = _KEEPS.sub("", xml).rpartition("<w:p>")
    return _add_properties(head, "<w:keepNext/><w:keepLines/>") + _add_properties(
        start + last, '<w:keepNext w:val="0"/><w:keepLines/>'
    )


def _add_properties(xml: str, properties: str) -> str:
    first, *paragraphs = xml.split("<w:p>")
    for index, paragraph in enumerate(paragraphs):
        if paragraph.startswith("<w:pPr><w:pStyle "):
            paragraphs[index] = paragraph.replace("/>", f"/>{properties}", 1)
        elif paragraph.startswith("<w:pPr>"):
            paragraphs[index] = paragraph.replace(">", f">{properties}", 1)
        elif not paragraph.startswith("<w:pPr/>"):
            paragraphs[index] = f"<w:pPr>{properties}</w:pPr>{paragraph}"
    return "<w:p>".join([first, *paragraphs])


def _end_section(xml: str, properties: str) -> str:
    """Put a section's properties in its last paragraph. One of its own could be all there is on a page."""
    last = xml.rpartition("<w:p>")[2]
    if not last.endswith("</w:p>") or last.count("</w:p>") > 1 or "</w:pPr>" not in last:
        xml += _EMPTY_PARAGRAPH
    head, end, tail = xml.rpartition("</w:pPr>")
    return f"{head}{properties}{end}{tail}"


def add_header_parts(parts: ooxml.Parts, heads: Mapping[str, RunningHead]) -> ooxml.Parts:
    """Return the parts with a new header for each of ``heads``."""
    if not heads:
        return parts
    blobs, types = dict(parts.blobs), dict(parts.types)
    rels_name = ooxml.rels_part_name(parts.names_by_type("document.main+xml")[0])
    targets = {rel.get("Id"): rel.get("Target", "") for rel in ooxml.parse_part(blobs[rels_name])}
    drawing_ids = count(100_000)  # they must be unique in the document
    for number, (rel_id, head) in enumerate(heads.items(), start=1001):
        source = f"word/{targets[head.template_id].removeprefix('/word/')}"
        name = f"word/header{number}.xml"
        xml = re.sub(r'(<wp:docPr [^>]*?\bid=")\d+', lambda m: f"{m[1]}{next(drawing_ids)}", blobs[source].decode())
        blobs[name] = xml.replace("</w:hdr>", f"{head.paragraph_xml}</w:hdr>").encode()
        types[name] = CT.WML_HEADER
        if rels := blobs.get(ooxml.rels_part_name(source)):
            blobs[ooxml.rels_part_name(name)] = rels
        override = f'<Override PartName="/{name}" ContentType="{CT.WML_HEADER}"/></Types>'
        blobs[_CONTENT_TYPES] = blobs[_CONTENT_TYPES].replace(b"</Types>", override.encode())
        relationship = f'<Relationship Id="{rel_id}" Type="{RT.HEADER}" Target="header{number}.xml"/></Relationships>'
        blobs[rels_name] = blobs[rels_name].replace(b"</Relationships>", relationship.encode())
    return ooxml.Parts(blobs, types)
