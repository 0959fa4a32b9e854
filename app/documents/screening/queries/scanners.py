"""Finds personal data and hidden content in a file's bytes. Other packages ask ``queries``."""

import re
import zipfile
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import closing
from functools import partial
from io import BytesIO
from typing import Any, NamedTuple

import pikepdf
import pypdf
from lxml import etree

from app.documents.files import domain
from app.documents.files.domain import CSV, PDF
from app.documents.pdf.covered import list_covered_pages
from app.documents.pdf.flattening import flatten_pdf, list_hidden_layers
from app.documents.pdf.libreoffice import ConversionError, to_current_format, to_pdf
from app.documents.pdf.overlays import may_cover_text
from app.documents.pdf.page_images import open_pdf
from app.documents.pdf.scans import is_scan
from app.documents.screening.domain import COVERED_TEXT, PICTURE_ROW, is_picture, name_attachment
from app.kernel.core.read_ahead import reusable
from app.kernel.text import emails
from app.kernel.text.parsing import ParseError
from app.kernel.text.safe_xml import parse_untrusted_xml
from app.kernel.text.sensitive import SensitiveKind, scan_text
from app.kernel.text.swedish import join_words, list_ranges
from app.kernel.text.table_reader import read_sheets
from app.kernel.text.word_reader import has_covered_text, has_hidden_text
from app.kernel.text.word_runs import read_typed_paragraph
from app.kernel.text.word_styles import Styles, W

_MAX_PAGES = 500
_MAX_PART_SIZE = 50 * 1024 * 1024  # bytes
_OFFICE_TYPES = (domain.DOCX, domain.XLSX, domain.PPTX, domain.ODT, domain.ODS, domain.ODP)
_CALENDAR = "text/calendar"
_FOLDED_LINE = re.compile(r"\r?\n[ \t]")
_NOTE_SUBTYPES = {"/Text", "/Highlight", "/Underline", "/StrikeOut", "/Squiggly", "/Caret"}
_TEXT_TAGS = {"p", "si", "is", "v"}  # "p": Word, PowerPoint, OpenDocument; the rest: Excel
_COMMENT_TAGS = {"comment", "threadedComment", "cm", "annotation"}
_TRACKED_CHANGE_TAGS = {"ins", "del", "moveFrom", "moveTo", "changed-region"}
_TEXT_PARTS = re.compile(
    r"word/[\w-]+\.xml|xl/(sharedStrings|workbook|comments.*|threadedComments/.*|worksheets/.*)\.xml"
    r"|ppt/(slides|notesSlides|comments)/.*\.xml|content\.xml"
)


class Found(NamedTuple):
    kind: SensitiveKind
    place: str  # in the file
    text: str
    digits: str = ""  # of a personnummer; never shown or stored


def scan_file(content: bytes, media_type: str) -> list[tuple[str, str, str]]:
    return to_rows(list_found(content, media_type))


def to_rows(findings: Iterable[Found]) -> list[tuple[str, str, str]]:
    """Leave out the digits, so that the result may be shown and stored."""
    return list(dict.fromkeys((found.kind, found.place, found.text) for found in findings))


@reusable
def list_found(content: bytes, media_type: str) -> list[Found]:
    """Return a file's distinct sensitive findings.

    A picture, a file that cannot be parsed and a type without a scanner each give an UNREAD finding.
    """
    if is_picture(media_type):
        return [Found(*PICTURE_ROW)]
    try:
        return list(dict.fromkeys(_SCANNERS[media_type](content)))
    except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
        return [Found(SensitiveKind.UNREAD, "", "")]


def _scan_text(text: str, place: str = "") -> Iterator[Found]:
    for finding in scan_text(text, place="", where=""):
        yield Found(finding.what, place, finding.text, finding.whole)


def _scan_pdf(content: bytes) -> Iterator[Found]:
    """Yield a PDF's hidden layers, covered text, comments and personnummer, and any unread pages."""
    with pikepdf.open(BytesIO(content)) as pdf:
        for name in list_hidden_layers(pdf):
            yield Found(SensitiveKind.HIDDEN, "", f"lagret {name}")
        for number, page in enumerate(pdf.pages, start=1):
            if any(map(_is_note, page.get("/Annots", ()))):
                yield Found(SensitiveKind.COMMENT, f"sidan {number}", "")
    flattened = flatten_pdf(content)
    pages = pypdf.PdfReader(BytesIO(flattened)).pages
    texts = {number: page.extract_text() for number, page in enumerate(pages[:_MAX_PAGES], start=1)}
    for number, text in texts.items():
        yield from _scan_text(text, f"sidan {number}")
    yield from _scan_covered_pages(flattened)
    if scanned := _list_scanned_pages(flattened, texts):
        yield Found(SensitiveKind.UNREAD, _name_pages(scanned), "bild eller skannad text")
    if len(pages) > _MAX_PAGES:
        yield Found(SensitiveKind.UNREAD, f"från sidan {_MAX_PAGES + 1}", "")


def _scan_covered_pages(pdf: bytes) -> Iterator[Found]:
    if covered := list_covered_pages(pdf, _MAX_PAGES):
        yield Found(SensitiveKind.HIDDEN, _name_pages(covered), COVERED_TEXT)


def _name_pages(numbers: list[int]) -> str:
    noun = "sidan" if len(numbers) == 1 else "sidorna"
    return f"{noun} {join_words(list_ranges(numbers))}"


def _list_scanned_pages(content: bytes, texts: Mapping[int, str]) -> list[int]:
    """Return the numbers of the scanned pages, given each page's text by its number."""
    with open_pdf(content, with_forms=False) as pdf:
        return [number for number, text in texts.items() if _is_scanned_page(pdf, number, text)]


def _is_scanned_page(pdf: Any, number: int, text: str) -> bool:
    with closing(pdf[number - 1]) as page:
        return is_scan(page, text.strip())


def _is_note(annotation: Any) -> bool:
    return str(annotation.get("/Subtype")) in _NOTE_SUBTYPES and str(annotation.get("/Contents", "")) != ""


def _scan_office(media_type: str, content: bytes) -> Iterator[Found]:
    yield from _scan_parts(content)
    try:
        if media_type == domain.XLSX:
            yield from _scan_cells(content)
        if may_cover_text(content):
            yield from _scan_covered_pages(to_pdf(content, suffix=domain.get_suffix(media_type)))
    except (ParseError, ConversionError):
        yield Found(SensitiveKind.UNREAD, "", "text kan vara övertäckt")


def _scan_cells(content: bytes) -> Iterator[Found]:
    for sheet in read_sheets(content):
        if any(cell.covered for row in sheet.cells for cell in row):
            yield Found(SensitiveKind.HIDDEN, "", COVERED_TEXT)
        if any(cell.unprinted for row in sheet.cells for cell in row):
            yield Found(SensitiveKind.HIDDEN, "", "celler utanför utskriftsområdet")


def _scan_parts(content: bytes) -> Iterator[Found]:
    with zipfile.ZipFile(BytesIO(content)) as archive:
        styles = _read_styles(archive)
        for part in archive.infolist():
            if not _TEXT_PARTS.fullmatch(part.filename):
                continue
            if part.file_size > _MAX_PART_SIZE:
                yield Found(SensitiveKind.UNREAD, "", "")
                continue
            root = parse_untrusted_xml(archive.read(part))
            yield from _scan_xml_part(part.filename, root)
            if has_hidden_text(root, styles):
                yield Found(SensitiveKind.HIDDEN, "", "text")
            if has_covered_text(root, styles):
                yield Found(SensitiveKind.HIDDEN, "", COVERED_TEXT)


def _read_styles(archive: zipfile.ZipFile) -> Styles:
    part = archive.NameToInfo.get("word/styles.xml")
    xml = archive.read(part) if part and part.file_size <= _MAX_PART_SIZE else b"<none/>"
    return Styles(parse_untrusted_xml(xml))


def _scan_xml_part(name: str, root: etree._Element) -> Iterator[Found]:
    """Yield a part's comments, tracked changes, hidden content and personnummer."""
    elements = list(root.iter("*"))
    tags = [etree.QName(element).localname for element in elements]
    if count := sum(tag in _COMMENT_TAGS for tag in tags):
        yield Found(SensitiveKind.COMMENT, "", f"{count} st.")
    if _TRACKED_CHANGE_TAGS.intersection(tags) and not name.startswith(("xl/", "ppt/")):
        yield Found(SensitiveKind.TRACKED, "", "")
    yield from _scan_hidden(name, root, elements)
    for element in elements:
        # Excel keeps text in a shared string table; such a cell's value is only an index.
        if etree.QName(element).localname in _TEXT_TAGS and not _is_shared_string_index(element):
            stored = "".join(map(str, element.itertext()))  # with deleted text and field codes
            yield from _scan_text(stored)
            if element.tag == f"{W}p" and (typed := read_typed_paragraph(element)) != stored:
                yield from _scan_text(typed)  # where a tab or a symbol parts a number from its neighbour


def _is_shared_string_index(element: etree._Element) -> bool:
    parent = element.getparent()
    return etree.QName(element).localname == "v" and parent is not None and parent.get("t") == "s"


def _scan_hidden(name: str, root: etree._Element, elements: list[etree._Element]) -> Iterator[Found]:
    """Yield hidden sheets, rows, columns and slides, and speaker notes."""
    if root.get("show") == "0":
        yield Found(SensitiveKind.HIDDEN, "", "en bild som inte visas")
    if name.startswith("ppt/notesSlides/"):
        notes = "".join(map(str, root.itertext())).strip()
        if notes and not notes.isdecimal():
            yield Found(SensitiveKind.HIDDEN, "", "anteckningar till en bild")
    for element in elements:
        tag = etree.QName(element).localname
        if tag == "sheet" and element.get("state") in {"hidden", "veryHidden"}:
            yield Found(SensitiveKind.HIDDEN, "", f"bladet {element.get('name')}")
        elif tag in {"row", "col"} and element.get("hidden") in {"1", "true"}:
            yield Found(SensitiveKind.HIDDEN, "", "rader eller kolumner")


def _scan_old_office(media_type: str, content: bytes) -> Iterator[Found]:
    """Scan a copy in today's format. A PDF would lack what is hidden in the original, which can be fetched."""
    current = to_current_format(content, suffix=domain.get_suffix(media_type))
    return _scan_office(domain.CURRENT_FORMATS[media_type], current)


def _scan_plain_text(content: bytes) -> Iterator[Found]:
    yield from _scan_text(domain.decode_text(content) or content.decode("cp1252", "replace"))


def _scan_calendar(content: bytes) -> Iterator[Found]:
    """Scan an invitation or a reply to one (RFC 5545). An encoded value, such as an embedded file, is not read."""
    text = _FOLDED_LINE.sub("", domain.decode_text(content) or content.decode("cp1252", "replace"))
    yield from _scan_text(text.replace("\\n", "\n"))
    if not text.startswith("BEGIN:VCALENDAR") or ";ENCODING=" in text.upper():
        yield Found(SensitiveKind.UNREAD, "", "")


def _scan_email(content: bytes) -> Iterator[Found]:
    """Scan the text and each attachment, which is named by its number, since a name may be sensitive."""
    try:
        message = emails.read_message(content)
    except emails.UnreadableMessage:  # its subject is shown and proposed all the same
        message = emails.read_headers(content)
        yield Found(SensitiveKind.UNREAD, "", "")
    yield from _scan_text(message.full_text)
    if any(part.is_encrypted for part in message.walk()):
        yield Found(SensitiveKind.UNREAD, "", "krypterat")
    for number, file in enumerate(message.files, start=1):
        media_type = domain.detect_incoming_type(file.filename, file.content)
        if file.filename.lower().endswith(".ics"):
            media_type = _CALENDAR
        # A message among the files is one that could not be read.
        for found in list_found(file.content, "" if media_type in emails.MEDIA_TYPES else media_type):
            yield found._replace(place=", ".join(filter(None, (name_attachment(number), found.place))))


_SCANNERS: Mapping[str, Callable[[bytes], Iterator[Found]]] = {
    PDF: _scan_pdf,
    _CALENDAR: _scan_calendar,
    **{media_type: partial(_scan_old_office, media_type) for media_type in domain.CURRENT_FORMATS},
    **dict.fromkeys(emails.MEDIA_TYPES, _scan_email),
    **{media_type: partial(_scan_office, media_type) for media_type in _OFFICE_TYPES},
    **dict.fromkeys((domain.TXT, CSV), _scan_plain_text),
}
