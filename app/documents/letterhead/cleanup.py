"""Clean an uploaded letterhead so that its headers and footers suit any document.

Klubba writes the document type, date, case number and page number itself, so these are removed
from the letterhead, along with all fields, links and embedded objects.
"""

import re
from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass
from itertools import takewhile

from docx.document import Document as WordDocument
from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.opc.part import XmlPart

from app.documents.letterhead import images
from app.documents.letterhead.page_layout import Page, has_logotype
from app.documents.letterhead.styles import Styles
from app.documents.letterhead.uploads import UnusableFileError, field_keyword, open_docx, to_bytes
from app.documents.letterhead.wordxml import is_on, iter_sections, make_element, plain_text
from app.documents.word import ooxml
from app.documents.word.ooxml import NAMESPACES, Element, enclosing_paragraph, find, find_text, qname, remove

_MIN_TEXT_WIDTH = 5670  # twips of text: 10 cm
_IMAGE_TYPES = {CT.PNG, CT.JPEG, CT.GIF, CT.BMP, CT.TIFF, CT.X_EMF, CT.X_WMF}
_DROPPED = (
    ".//mc:Fallback[../mc:Choice/*] | .//a:blip/a:extLst | .//a:hlinkClick | .//a:hlinkHover "
    "| .//o:OLEObject | .//w:control | .//w:altChunk | .//w:subDoc | .//w:numPr | .//w:sectPr "
    "| .//w:bookmarkStart | .//w:bookmarkEnd | .//w:permStart | .//w:permEnd | .//w:ffData "
    "| .//w:footnoteReference | .//w:endnoteReference | .//w:customXmlPr | .//w:smartTagPr "
    "| .//w:pict[.//v:textpath[@string]]"  # a watermark: UTKAST
)
_PAGE_FIELDS = {"PAGE", "NUMPAGES", "SECTIONPAGES"}
_STATIC_FIELDS = {"HYPERLINK", "INCLUDEPICTURE", "INCLUDETEXT", "LINK", "DOCPROPERTY", "AUTOTEXT"}
_PAGE_MARK = "\ue000"  # placeholder for a page number until the text around it is removed
_DOC_TYPES = (
    r"(?:\w*protokoll\w*|\w*skrivelse|tjänsteutlåtande|kallelse|dagordning|föredragningslista"
    r"|\w*anteckningar|\w*beslut\w*|brev|brevmall|missiv|pm|promemoria|rapport|yttrande|ansökan)"
)
_LABELS = (
    r"(?:\w*datum|dnr|d\.nr|diarien(?:umme)?r|ärenden(?:umme)?r|handläggare"
    r"|(?:vår |er )?(?:beteckning|referens)|dokument(?:typ|namn)|sid(?:a|an|nr)?)"
)
_SAMPLE = r"(?:[\dxåmdyn]{2,4}[-/:.][-/:.\dxåmdn]+|\d{1,2} [a-z]+ \d{4})"
_START, _END = r"(?<![^\t\n]) *", r" *(?![^\t\n])"  # bounded by tabs or line ends
_DOCUMENT_SPECIFIC = re.compile(
    rf"(?:[·|–-] *)?(?:\b(?:sid(?:a|an)?|s|page)\b[.:]? *)?\(?{_PAGE_MARK}"
    rf"(?: *(?:av|of|/|\() *(?:{_PAGE_MARK}|\d+))?\)?(?: *[–-]{_END})?"
    rf"|{_START}{_DOC_TYPES}(?: (?:och|med|/) {_DOC_TYPES})?{_END}"
    rf"|{_START}{_LABELS}[.:]? *(?:{_SAMPLE}|\[[^\]\t\n]*\])?{_END}"
    rf"|{_START}(?:dnr|diarien(?:umme)?r|handläggare(?=:))\b[^\t\n]*"
    rf"|{_START}sid(?:a|an)?[.:]? *\d+(?: *(?:av |/|\()\d+\)?)?{_END}"
    rf"|{_START}(?:(?:20[\dx]{{2}}|åååå)(?:-[\dxm]{{2}}-[\dxd]{{2}}|[/:][\dx]+)|\d+ ?\(\d+\)){_END}"
    r"|\[[^\]\t\n]*\]",
    re.IGNORECASE,
)
_CONTACT_FIELDS = {
    "postadress": "postadress",
    "adress": "postadress",
    "besöksadress": "besoksadress",
    "telefon": "telefon",
    "e-post": "epost",
    "e-postadress": "epost",
    "webbplats": "webb",
    "hemsida": "webb",
    "webb": "webb",
    "organisationsnummer": "orgnr",
    "org.nr": "orgnr",
}
_SMALL = '<w:rPr><w:sz w:val="16"/></w:rPr>'
CONTACT_DETAILS = re.compile(r"\d{3}|@|www\.|\{\{forbund\.")


@dataclass(frozen=True, slots=True)
class LetterheadSummary:
    """A summary of an uploaded letterhead, shown to the office."""

    font: str
    has_logotype: bool
    has_margin_text: bool  # a header or footer has visible content
    left_out: list[str]


def clean_letterhead(content: bytes) -> tuple[bytes, LetterheadSummary]:
    """Turn a .docx or .dotx into a letterhead that can be applied to any document.

    Raises:
        UnusableFileError: if it is not a macro-free Word file, or leaves too little room for text.
    """
    document = open_docx(content)
    section, first_stories = next(iter_sections(document))
    if Page.from_section(section).with_paper_size(Page()).text_width < _MIN_TEXT_WIDTH:
        raise UnusableFileError("marginalerna lämnar mindre än 10 cm åt texten – minska dem i Word")
    header = first_stories["header", "first"]
    if header is None or not has_logotype(header.element):
        _move_logotype_to_header(document, section, header)
    parts = {part: None for _, stories in iter_sections(document) for part in stories.values() if part}
    removed = [text for part in parts for text in _clean_part(part)]
    header = next(iter_sections(document))[1]["header", "first"]
    return to_bytes(document), LetterheadSummary(
        font=Styles(document).infer_typography()["normal", "font"],
        has_logotype=header is not None and has_logotype(header.element),
        has_margin_text=any(has_visible_content(part.element) for part in parts),
        left_out=list(dict.fromkeys(removed)),
    )


def has_visible_content(root: Element) -> bool:
    """True if a header or footer contains more than blank lines."""
    graphics = find(root, ".//w:drawing | .//w:pict | .//w:pBdr | .//w:shd[@w:fill != 'auto']")
    return bool(graphics or plain_text(root).strip())


def _move_logotype_to_header(document: WordDocument, section: Element, header: XmlPart | None) -> None:
    """Move an image that comes before all body text into the first page's header."""
    paragraphs = document.element.body.iter(qname("w:p"))
    empty = list(takewhile(lambda paragraph: not plain_text(paragraph).strip(), paragraphs))
    candidates = find(document.element.body, ".//w:p")[: len(empty) + 1]
    logo_paragraph = next((paragraph for paragraph in candidates if has_logotype(paragraph)), None)
    if logo_paragraph is None:
        return
    for text in find(logo_paragraph, ".//w:t"):
        remove(text)
    if header is None:
        kind = "first" if is_on(section, "./w:titlePg") else "default"
        header, rel_id = document.part.add_header_part()  # type: ignore[no-untyped-call]
        section.insert(0, make_element(f'<w:headerReference w:type="{kind}" r:id="{rel_id}"/>'))
    for element, attribute, rel_id in find_references(logo_paragraph):
        part = document.part.related_parts.get(rel_id)
        element.set(attribute, header.relate_to(part, RT.IMAGE) if part else "")
    header.element.insert(0, logo_paragraph)


def find_references(root: Element) -> list[tuple[Element, str, str]]:
    """Return (element, attribute, relationship id) for each reference out of the part."""
    return [
        (element, str(attribute), str(rel_id))
        for element in find(root, ".//*")
        for attribute, rel_id in element.attrib.items()
        if str(attribute).startswith((f"{{{NAMESPACES['r']}}}", f"{{{NAMESPACES['o']}}}relid"))
    ]


def _clean_part(part: XmlPart) -> Iterator[str]:
    """Clean a header or footer in place, and add contact fields below bare labels.

    Yields Swedish descriptions of what was removed.
    """
    root = part.element
    ooxml.accept_changes(root)
    for element in find(root, _DROPPED):
        remove(element)
    for control in reversed(find(root, ".//w:sdt")):
        for text in find(control, "self::*[w:sdtPr/w:showingPlcHdr or w:sdtPr/w:date]//w:t"):
            remove(text)
        ooxml.unwrap(control, next(iter(find(control, "./w:sdtContent")), make_element("<w:p/>")))
    for element in find(root, ".//w:hyperlink | .//w:customXml | .//w:smartTag"):
        ooxml.unwrap(element)
    for run in find(root, ".//w:r"):
        if is_on(run, "./w:rPr/w:vanish"):
            remove(run)
    _flatten_fields(root)
    yield from _remove_non_images(part)
    for paragraph in find(root, ".//w:p"):
        yield from _remove_document_specific(paragraph)
    if not CONTACT_DETAILS.search(plain_text(root)):
        for paragraph in find(root, ".//w:p"):
            _add_contact_fields(paragraph)


def _flatten_fields(root: Element) -> None:
    """Replace static fields with their text and page fields with a mark; blank the rest."""
    for simple in reversed(find(root, ".//w:fldSimple")):
        _clear_unless_static(simple.get(qname("w:instr"), ""), find(simple, ".//w:t"))
        simple.append(make_element(f"<w:r>{_page_mark_xml(simple.get(qname('w:instr'), ''))}</w:r>"))
        ooxml.unwrap(simple)
    open_fields: list[tuple[list[str], list[Element]]] = []
    for element in find(root, ".//w:fldChar | .//w:instrText | .//w:t"):
        kind = element.get(qname("w:fldCharType"))
        if element.tag == qname("w:t"):
            for _, texts in open_fields:
                texts.append(element)
            continue
        if kind == "begin":
            open_fields.append(([], []))
        elif open_fields and kind == "end":
            code, texts = open_fields.pop()
            _clear_unless_static("".join(code), texts)
            element.addprevious(make_element(_page_mark_xml("".join(code))))
        elif open_fields:
            open_fields[-1][0].append(element.text or "")
        remove(element)


def _clear_unless_static(code: str, texts: list[Element]) -> None:
    for text in () if field_keyword(code) in _STATIC_FIELDS else texts:
        text.text = ""


def _page_mark_xml(code: str) -> str:
    return f"<w:t>{_PAGE_MARK if field_keyword(code) in _PAGE_FIELDS else ''}</w:t>"


def _remove_non_images(part: XmlPart) -> Iterator[str]:
    """Normalise embedded images and remove all other references, yielding what went."""
    root = part.element
    for embedded in find(root, ".//w:object"):  # keep its preview image
        embedded.tag = qname("w:pict")
        embedded.attrib.clear()
    for shape in find(root, ".//v:*"):
        for attribute in ("src", "href", f"{{{NAMESPACES['o']}}}href", f"{{{NAMESPACES['o']}}}althref"):
            shape.attrib.pop(attribute, "")
    for element, attribute, rel_id in find_references(root):
        image = part.related_parts.get(rel_id)
        if image is not None and image.content_type in _IMAGE_TYPES:
            if image.content_type in {CT.PNG, CT.JPEG}:
                image._blob = images.normalise_image(image.blob, image.content_type)  # noqa: SLF001 -- it has no setter
            continue
        del element.attrib[attribute]
        if not find_text(element, "@r:embed | @r:id"):
            for drawing in find(element, "ancestor::w:r[1][..]"):
                remove(drawing)
            yield "en länkad bild eller ett objekt"


def _text_segments(paragraph: Element) -> list[tuple[Element, str]]:
    """Return the paragraph's own text, tab and break elements, each with its text."""
    chars = {qname("w:tab"): "\t", qname("w:ptab"): "\t", qname("w:br"): "\n"}
    elements = find(paragraph, ".//w:r/*[self::w:t or self::w:tab or self::w:ptab or self::w:br]")
    return [
        (element, chars.get(element.tag, element.text or ""))
        for element in elements
        if enclosing_paragraph(element) is paragraph
    ]


def _remove_document_specific(paragraph: Element) -> Iterator[str]:
    """Remove page numbers, dates, case numbers and document types; yield what went."""
    pieces = _text_segments(paragraph)
    full_text = "".join(text for _, text in pieces).replace("\xa0", " ")
    matches = list(_DOCUMENT_SPECIFIC.finditer(full_text))
    removed = {index for match in matches for index in range(*match.span())}
    start = 0
    for element, text in pieces if matches else ():
        if element.tag == qname("w:t"):
            element.text = "".join(char for offset, char in enumerate(text, start) if offset not in removed)
            element.set("{http://www.w3.org/XML/1998/namespace}space", "preserve")
        start += len(text)
    if matches and not has_visible_content(paragraph):
        for element, _ in pieces:
            remove(element)
    yield from ("sidnummer" if _PAGE_MARK in match[0] else f"”{match[0].strip()}”" for match in matches)


def _add_contact_fields(paragraph: Element) -> None:
    """Add the association's contact fields below bare labels such as Postadress, Telefon."""
    labels = "".join(text for _, text in _text_segments(paragraph)).replace("\t", "\n").split("\n")
    labels = [label.strip(" :") for label in labels if label.strip()]
    if not labels or any(label.lower() not in _CONTACT_FIELDS for label in labels):
        return
    row = make_element("<w:tr/>")
    for label in labels:
        row.append(cell := make_element("<w:tc/>"))
        for text in (label, f"{{{{forbund.{_CONTACT_FIELDS[label.lower()]}}}}}"):
            cell.append(line := make_element(f"<w:p><w:r>{_SMALL}<w:t>{text}</w:t></w:r></w:p>"))
            for properties in find(paragraph, "./w:pPr"):
                line.insert(0, deepcopy(properties))
    columns = f'<w:gridCol w:w="{Page().text_width // len(labels)}"/>' * len(labels)
    table = make_element(
        '<w:tbl><w:tblPr><w:tblW w:w="5000" w:type="pct"/><w:tblCellMar>'
        '<w:left w:w="0" w:type="dxa"/></w:tblCellMar></w:tblPr>'
        f"<w:tblGrid>{columns}</w:tblGrid></w:tbl>"
    )
    table.append(row)
    paragraph.addprevious(table)
    for element, _ in _text_segments(paragraph):
        remove(element)
