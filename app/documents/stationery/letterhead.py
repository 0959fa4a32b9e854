"""A letterhead as it is kept: its headers and footers with only what suits every document.

Klubba writes the kind of document, date, case number and page number itself, so what a letterhead
says of those is taken out. So are all fields, links and objects.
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

from app.documents.engine import package
from app.documents.engine.package import NAMES, Element, around, find, name, remove, value
from app.documents.stationery import pictures
from app.documents.stationery.looks import Styles
from app.documents.stationery.placing import Page, shows_logotype
from app.documents.stationery.received import Unusable, field_word, opened, saved
from app.documents.stationery.wordxml import is_on, made, sections, words

_NARROWEST = 5670  # twips of text: 10 cm
_PICTURES = {CT.PNG, CT.JPEG, CT.GIF, CT.BMP, CT.TIFF, CT.X_EMF, CT.X_WMF}
_DROPPED = (
    ".//mc:Fallback[../mc:Choice/*] | .//a:blip/a:extLst | .//a:hlinkClick | .//a:hlinkHover "
    "| .//o:OLEObject | .//w:control | .//w:altChunk | .//w:subDoc | .//w:numPr | .//w:sectPr "
    "| .//w:bookmarkStart | .//w:bookmarkEnd | .//w:permStart | .//w:permEnd | .//w:ffData "
    "| .//w:footnoteReference | .//w:endnoteReference | .//w:customXmlPr | .//w:smartTagPr "
    "| .//w:pict[.//v:textpath[@string]]"  # a watermark: UTKAST
)
_COUNTS = {"PAGE", "NUMPAGES", "SECTIONPAGES"}
_STANDING = {"HYPERLINK", "INCLUDEPICTURE", "INCLUDETEXT", "LINK", "DOCPROPERTY", "AUTOTEXT"}
_COUNT = "\ue000"  # stands where a page number stood, until the words around it are gone too
_KINDS = (
    r"(?:\w*protokoll\w*|\w*skrivelse|tjänsteutlåtande|kallelse|dagordning|föredragningslista"
    r"|\w*anteckningar|\w*beslut\w*|brev|brevmall|missiv|pm|promemoria|rapport|yttrande|ansökan)"
)
_LABELS = (
    r"(?:\w*datum|dnr|d\.nr|diarien(?:umme)?r|ärenden(?:umme)?r|handläggare"
    r"|(?:vår |er )?(?:beteckning|referens)|dokument(?:typ|namn)|sid(?:a|an|nr)?)"
)
_SAMPLE = r"(?:[\dxåmdyn]{2,4}[-/:.][-/:.\dxåmdn]+|\d{1,2} [a-z]+ \d{4})"
_START, _END = r"(?<![^\t\n]) *", r" *(?![^\t\n])"  # of what stands between tabs, or on a line
_OF_ONE_DOCUMENT = re.compile(
    rf"(?:[·|–-] *)?(?:\b(?:sid(?:a|an)?|s|page)\b[.:]? *)?\(?{_COUNT}"
    rf"(?: *(?:av|of|/|\() *(?:{_COUNT}|\d+))?\)?(?: *[–-]{_END})?"
    rf"|{_START}{_KINDS}(?: (?:och|med|/) {_KINDS})?{_END}"
    rf"|{_START}{_LABELS}[.:]? *(?:{_SAMPLE}|\[[^\]\t\n]*\])?{_END}"
    rf"|{_START}(?:dnr|diarien(?:umme)?r|handläggare(?=:))\b[^\t\n]*"
    rf"|{_START}sid(?:a|an)?[.:]? *\d+(?: *(?:av |/|\()\d+\)?)?{_END}"
    rf"|{_START}(?:(?:20[\dx]{{2}}|åååå)(?:-[\dxm]{{2}}-[\dxd]{{2}}|[/:][\dx]+)|\d+ ?\(\d+\)){_END}"
    r"|\[[^\]\t\n]*\]",
    re.IGNORECASE,
)
_ADDRESSES = {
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
SAYS_AN_ADDRESS = re.compile(r"\d{3}|@|www\.|\{\{forbund\.")


@dataclass(frozen=True, slots=True)
class Found:
    """What the office is told about its letterhead."""

    font: str
    has_logotype: bool
    has_margin_text: bool  # something in a header or a footer
    left_out: list[str]


def cleaned_letterhead(content: bytes) -> tuple[bytes, Found]:
    """Return a .docx or .dotx as a letterhead that any document can have.

    Raises:
        Unusable: it is no Word file without macros, or leaves no room for text.
    """
    document = opened(content)
    section, first = next(sections(document))
    if Page.of(section).on(Page()).text < _NARROWEST:
        raise Unusable("marginalerna lämnar mindre än 10 cm åt texten – minska dem i Word")
    header = first["header", "first"]
    if header is None or not shows_logotype(header.element):
        _lift_logotype(document, section, header)
    parts = {part: None for _, shown in sections(document) for part in shown.values() if part}
    left_out = [text for part in parts for text in _clean(part)]
    header = next(sections(document))[1]["header", "first"]
    return saved(document), Found(
        font=Styles(document).as_written()["normal", "font"],
        has_logotype=header is not None and shows_logotype(header.element),
        has_margin_text=any(shows_anything(part.element) for part in parts),
        left_out=list(dict.fromkeys(left_out)),
    )


def shows_anything(root: Element) -> bool:
    """Say whether a header or footer is more than empty lines."""
    drawn = find(root, ".//w:drawing | .//w:pict | .//w:pBdr | .//w:shd[@w:fill != 'auto']")
    return bool(drawn or words(root).strip())


def _lift_logotype(document: WordDocument, section: Element, header: XmlPart | None) -> None:
    """Move a picture that stands above all text on the page into the header of the first page."""
    paragraphs = document.element.body.iter(name("w:p"))
    empty = list(takewhile(lambda one: not words(one).strip(), paragraphs))
    top = find(document.element.body, ".//w:p")[: len(empty) + 1]
    found = next((one for one in top if shows_logotype(one)), None)
    if found is None:
        return
    for text in find(found, ".//w:t"):
        remove(text)
    if header is None:
        kind = "first" if is_on(section, "./w:titlePg") else "default"
        header, key = document.part.add_header_part()  # type: ignore[no-untyped-call]
        section.insert(0, made(f'<w:headerReference w:type="{kind}" r:id="{key}"/>'))
    for element, attribute, key in references(found):
        part = document.part.related_parts.get(key)
        element.set(attribute, header.relate_to(part, RT.IMAGE) if part else "")
    header.element.insert(0, found)


def references(root: Element) -> list[tuple[Element, str, str]]:
    """Return each element that names something outside its part, by which attribute, and what."""
    return [
        (element, str(attribute), str(key))
        for element in find(root, ".//*")
        for attribute, key in element.attrib.items()
        if str(attribute).startswith((f"{{{NAMES['r']}}}", f"{{{NAMES['o']}}}relid"))
    ]


def _clean(part: XmlPart) -> Iterator[str]:
    """Clean a header or footer, and yield what people will miss in it."""
    root = part.element
    package.settle(root)
    for element in find(root, _DROPPED):
        remove(element)
    for control in reversed(find(root, ".//w:sdt")):
        for text in find(control, "self::*[w:sdtPr/w:showingPlcHdr or w:sdtPr/w:date]//w:t"):
            remove(text)
        package.unwrap(control, next(iter(find(control, "./w:sdtContent")), made("<w:p/>")))
    for element in find(root, ".//w:hyperlink | .//w:customXml | .//w:smartTag"):
        package.unwrap(element)
    for run in find(root, ".//w:r"):
        if is_on(run, "./w:rPr/w:vanish"):
            remove(run)
    _without_fields(root)
    yield from _only_pictures(part)
    for paragraph in find(root, ".//w:p"):
        yield from _without_one_documents(paragraph)
    if not SAYS_AN_ADDRESS.search(words(root)):
        for paragraph in find(root, ".//w:p"):
            _fill_address(paragraph)


def _without_fields(root: Element) -> None:
    """Leave of each field the text that it shows, if that is the same in every document."""
    for simple in reversed(find(root, ".//w:fldSimple")):
        _settle_field(simple.get(name("w:instr"), ""), find(simple, ".//w:t"))
        simple.append(made(f"<w:r>{_count_mark(simple.get(name('w:instr'), ''))}</w:r>"))
        package.unwrap(simple)
    begun: list[tuple[list[str], list[Element]]] = []
    for element in find(root, ".//w:fldChar | .//w:instrText | .//w:t"):
        kind = element.get(name("w:fldCharType"))
        if element.tag == name("w:t"):
            for _, shown in begun:
                shown.append(element)
            continue
        if kind == "begin":
            begun.append(([], []))
        elif begun and kind == "end":
            code, shown = begun.pop()
            _settle_field("".join(code), shown)
            element.addprevious(made(_count_mark("".join(code))))
        elif begun:
            begun[-1][0].append(element.text or "")
        remove(element)


def _settle_field(code: str, shown: list[Element]) -> None:
    for text in () if field_word(code) in _STANDING else shown:
        text.text = ""


def _count_mark(code: str) -> str:
    return f"<w:t>{_COUNT if field_word(code) in _COUNTS else ''}</w:t>"


def _only_pictures(part: XmlPart) -> Iterator[str]:
    """Take out all that names something else than a picture inside the file."""
    root = part.element
    for embedded in find(root, ".//w:object"):  # its picture stays
        embedded.tag = name("w:pict")
        embedded.attrib.clear()
    for shape in find(root, ".//v:*"):
        for attribute in ("src", "href", f"{{{NAMES['o']}}}href", f"{{{NAMES['o']}}}althref"):
            shape.attrib.pop(attribute, "")
    for element, attribute, key in references(root):
        picture = part.related_parts.get(key)
        if picture is not None and picture.content_type in _PICTURES:
            if picture.content_type in {CT.PNG, CT.JPEG}:
                picture._blob = pictures.for_documents(picture.blob, picture.content_type)  # noqa: SLF001 -- it has no setter
            continue
        del element.attrib[attribute]
        if not value(element, "@r:embed | @r:id"):
            for drawing in find(element, "ancestor::w:r[1][..]"):
                remove(drawing)
            yield "en länkad bild eller ett objekt"


def _pieces(paragraph: Element) -> list[tuple[Element, str]]:
    """Return the texts, tabs and breaks of a paragraph itself, each as it reads."""
    signs = {name("w:tab"): "\t", name("w:ptab"): "\t", name("w:br"): "\n"}
    found = find(paragraph, ".//w:r/*[self::w:t or self::w:tab or self::w:ptab or self::w:br]")
    return [(one, signs.get(one.tag, one.text or "")) for one in found if around(one) is paragraph]


def _without_one_documents(paragraph: Element) -> Iterator[str]:
    pieces = _pieces(paragraph)
    whole = "".join(text for _, text in pieces).replace("\xa0", " ")
    found = list(_OF_ONE_DOCUMENT.finditer(whole))
    gone = {place for match in found for place in range(*match.span())}
    start = 0
    for element, text in pieces if found else ():
        if element.tag == name("w:t"):
            element.text = "".join(c for at, c in enumerate(text, start) if at not in gone)
            element.set("{http://www.w3.org/XML/1998/namespace}space", "preserve")
        start += len(text)
    if found and not shows_anything(paragraph):
        for element, _ in pieces:
            remove(element)
    yield from ("sidnummer" if _COUNT in one[0] else f"”{one[0].strip()}”" for one in found)


def _fill_address(paragraph: Element) -> None:
    """Put the association's own facts under labels that stand alone: Postadress, Telefon."""
    labels = "".join(text for _, text in _pieces(paragraph)).replace("\t", "\n").split("\n")
    labels = [label.strip(" :") for label in labels if label.strip()]
    if not labels or any(label.lower() not in _ADDRESSES for label in labels):
        return
    row = made("<w:tr/>")
    for label in labels:
        row.append(cell := made("<w:tc/>"))
        for text in (label, f"{{{{forbund.{_ADDRESSES[label.lower()]}}}}}"):
            cell.append(line := made(f"<w:p><w:r>{_SMALL}<w:t>{text}</w:t></w:r></w:p>"))
            for look in find(paragraph, "./w:pPr"):
                line.insert(0, deepcopy(look))
    columns = f'<w:gridCol w:w="{Page().text // len(labels)}"/>' * len(labels)
    table = made(
        '<w:tbl><w:tblPr><w:tblW w:w="5000" w:type="pct"/><w:tblCellMar>'
        '<w:left w:w="0" w:type="dxa"/></w:tblCellMar></w:tblPr>'
        f"<w:tblGrid>{columns}</w:tblGrid></w:tbl>"
    )
    table.append(row)
    paragraph.addprevious(table)
    for element, _ in _pieces(paragraph):
        remove(element)
