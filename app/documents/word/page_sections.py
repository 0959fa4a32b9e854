"""Divide rendered minutes into Word sections, so that each page shows the number of its §.

A long § gets a section of its own, with its number in the header. Consecutive short §§ share one without a number: each
of them is marked to be kept on one page, where its heading has the number. Lengths are estimated on the safe side. A
STYLEREF field would need no sections, but LibreOffice 7.4 does not compute it, and Word takes the § that begins on the
page.

The module edits the rendered XML as text. It applies only to a template that has the style ``RUNNING_HEAD``.
"""

import re
from collections.abc import Mapping
from itertools import count
from typing import NamedTuple

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT

from app.documents.word import ooxml, text_width
from app.documents.word.vocabulary import TEXT_TAG, RenderState, TemplateStyles, as_text, escape

RUNNING_HEAD = "Paragraf i sidhuvud"

_USABLE_SHARE = 0.75  # of the height between the margins; a letterhead and the signers' boxes take some
_LINE_HEIGHT, _PARAGRAPH_GAP = 14, 160  # twips: for each half point of the font, and between paragraphs
_DEFAULT_HEIGHT = 13_900  # twips
_CHARACTER_WIDTH = 0.9  # of a digit's width
_UNFILLED_LINE = 0.7  # of a paragraph's last line; headings and lists leave most of theirs
_SECTION = re.compile(r"<w:sectPr\b.*?</w:sectPr>", re.DOTALL)
# Section properties that only the first section may keep: a title page, the kind of break, the first page number.
_ONLY_AT_START = re.compile(r'<w:(?:titlePg|type|pgNumType)\b[^>]*/>|<w:\w+Reference [^>]*w:type="first"[^>]*/>')
_HEADER_AFTER_FIRST_PAGE = re.compile(r'(<w:headerReference (?![^>]*w:type="first")[^>]*r:id=")([^"]+)')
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
    """One § of the minutes, which is many Word paragraphs."""

    number: str  # as printed: "§ 5"
    xml: str


class _Body(NamedTuple):
    """The §§, and the XML before and after them."""

    before: str
    items: list[_Paragraph]
    after: str


class _Section(NamedTuple):
    number: str  # for its header; empty for the front page, and for several §§
    xml: str


def break_pages(state: RenderState) -> dict[str, RunningHead]:
    """Rewrite the body's XML pieces (``state.out``) in sections. Return their headers, by relationship id."""
    style = state.look.style_xml(RUNNING_HEAD)  # ``look`` has the template's styles
    body = _split_body(state) if style else None
    if body is None:
        return {}
    template_properties = _SECTION.findall(body.after)[0]
    sections = _group_into_sections(body, state.look, _measure_page(template_properties) * _USABLE_SHARE)
    heads: dict[str, RunningHead] = {}
    state.out = []
    for index, section in enumerate(sections):
        properties = template_properties if index == 0 else _ONLY_AT_START.sub("", template_properties)
        if section.number:
            # Point the section at its own copies of the template's headers.
            head_xml = f"<w:p><w:pPr>{style}</w:pPr><w:r>{TEXT_TAG}{escape(section.number)}</w:t></w:r></w:p>"
            prefix = f"paragraf{index}"
            for _, template_id in _HEADER_AFTER_FIRST_PAGE.findall(properties):
                heads[prefix + template_id] = RunningHead(template_id, head_xml)
            properties = _HEADER_AFTER_FIRST_PAGE.sub(rf"\1{prefix}\2", properties)
        if index < len(sections) - 1:
            state.out.append(_end_section(section.xml, properties))
        else:
            state.out.append(section.xml + body.after.replace(template_properties, properties))
    return heads


def _split_body(state: RenderState) -> _Body | None:
    """Find the §§. Return None if they are scattered or in a table, or if the template has sections after them."""
    number_style = state.look.style_xml("Paragrafnummer", "rStyle")
    paragraphs = []
    spans = []
    for start, end, item in state.paragraph_spans:  # each §'s range in ``state.out``, and its data
        xml = "".join(state.out[start:end])
        if number_style in xml:  # a table of contents repeats the §§ without this style
            paragraphs.append(_Paragraph(as_text(item.get("nummer")), xml))
            spans.append(range(start, end))
    if not spans:
        return None
    before = "".join(state.out[: spans[0].start])
    after = "".join(state.out[spans[-1].stop :])
    is_contiguous = sum(map(len, spans)) == spans[-1].stop - spans[0].start
    has_one_section = (paragraphs[0].xml + after).count("</w:sectPr>") == 1
    if not is_contiguous or _has_open_element(before) or not has_one_section:
        return None
    return _Body(before, paragraphs, after)


def _has_open_element(xml: str) -> bool:
    """Return whether the XML ends inside a table, a paragraph or a content control."""
    return any(xml.count(f"<w:{tag}>") > xml.count(f"</w:{tag}>") for tag in ("tbl", "p", "sdt"))


def _group_into_sections(body: _Body, styles: TemplateStyles, page_height: float) -> list[_Section]:
    groups: list[list[_Paragraph]] = []
    follows_short = False
    for paragraph in body.items:
        is_short = len(body.items) > 1 and _fits(paragraph.xml, styles, page_height)
        if not (is_short and follows_short):
            groups.append([])
        groups[-1].append(paragraph._replace(xml=_keep_together(paragraph.xml)) if is_short else paragraph)
        follows_short = is_short
    sections = [
        _Section(group[0].number if len(group) == 1 else "", "".join(paragraph.xml for paragraph in group))
        for group in groups
    ]

    front, opening = _split_front(body.before)
    if _PAGE_BREAK in body.items[0].xml.partition("</w:p>")[0]:  # the first § begins a page of its own
        front, opening = front + opening, ""
    sections[0] = sections[0]._replace(xml=opening + sections[0].xml)
    return [_Section("", front), *sections] if front else sections


def _split_front(xml: str) -> tuple[str, str]:
    """Split the XML before the §§ into a front page and an opening, at its last paragraph that is only a page break.

    That paragraph is dropped, since a section break replaces it. Without one, as in an extract, there is no front page,
    and the first § begins right below the attendance.
    """
    head, page_break, tail = xml.rpartition(_PAGE_BREAK)
    rest_of_paragraph, _, opening = tail.partition("</w:p>")
    front = head.rpartition("<w:p>")[0]
    is_at_top_level = front.endswith(("</w:p>", "</w:tbl>")) and not _has_open_element(front)
    if not page_break or not is_at_top_level or "<w:r>" in rest_of_paragraph:
        return "", xml
    return front, opening


def _measure_page(section: str) -> int:
    """Return the height between the margins in twips, or that of the delivered templates."""
    heights = [int(height) for match in _HEIGHTS.findall(section) for height in match if height]
    if len(heights) < 3:  # noqa: PLR2004 -- the page and its two margins
        return _DEFAULT_HEIGHT
    page_height, *margins = heights
    return page_height - sum(margins)


def _fits(xml: str, styles: TemplateStyles, page_height: float) -> bool:
    """Estimate whether a § fits on one page. Word processors disagree on keeping tables, so those never fit."""
    if "<w:tbl>" in xml or "<w:drawing>" in xml:
        return False
    size = styles.size("body text")
    per_line = styles.width / (text_width.get_digit_width(styles.font, size) * _CHARACTER_WIDTH)
    blocks = xml.count("</w:p>")
    lines = sum(map(len, _TEXT.findall(xml))) / per_line + _UNFILLED_LINE * blocks + xml.count("<w:br/>")
    return lines * size * _LINE_HEIGHT + blocks * _PARAGRAPH_GAP <= page_height


def _keep_together(xml: str) -> str:
    """Keep each paragraph whole and with the next one, but not the last with the next §."""
    head, start, last = _KEEPS.sub("", xml).rpartition("<w:p>")
    head = _add_properties(head, "<w:keepNext/><w:keepLines/>")
    return head + _add_properties(start + last, '<w:keepNext w:val="0"/><w:keepLines/>')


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
    """Put a section's properties in its last paragraph. An extra paragraph for them could make an empty page."""
    last = xml.rpartition("<w:p>")[2]
    if not last.endswith("</w:p>") or last.count("</w:p>") > 1 or "</w:pPr>" not in last:
        xml += _EMPTY_PARAGRAPH
    head, end, tail = xml.rpartition("</w:pPr>")
    return f"{head}{properties}{end}{tail}"


def add_header_parts(parts: ooxml.Parts, heads: Mapping[str, RunningHead]) -> ooxml.Parts:
    """Return the parts with a new header for each of ``heads``."""
    if not heads:
        return parts
    blobs = parts.blobs
    rels_name = ooxml.rels_part_name(parts.names_by_type("document.main+xml")[0])
    targets = {rel.get("Id"): rel.get("Target", "") for rel in ooxml.parse_part(blobs[rels_name])}
    drawing_ids = count(100_000)  # they must be unique in the document
    for number, (rel_id, head) in enumerate(heads.items(), start=1001):  # clear of the template's own headers
        source = f"word/{targets[head.template_id].removeprefix('/word/')}"
        name = f"word/header{number}.xml"
        xml = re.sub(r'(<wp:docPr [^>]*?\bid=")\d+', lambda m: f"{m[1]}{next(drawing_ids)}", blobs[source].decode())
        header = xml.replace("</w:hdr>", f"{head.paragraph_xml}</w:hdr>").encode()
        parts = ooxml.add_part(parts, name, header, CT.WML_HEADER, RT.HEADER, rel_id)
        if rels := blobs.get(ooxml.rels_part_name(source)):
            parts = parts.with_blobs({ooxml.rels_part_name(name): rels})
    return parts
