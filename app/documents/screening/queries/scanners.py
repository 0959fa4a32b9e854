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
from app.documents.pdf.flattening import flatten_pdf, list_hidden_layers
from app.documents.pdf.hidden_words import list_covered_pages
from app.documents.pdf.libreoffice import ConversionError, to_current_format, to_pdf
from app.documents.pdf.overlays import may_cover_text
from app.documents.pdf.page_images import open_pdf
from app.documents.pdf.scans import is_scan
from app.documents.screening.domain import COVERED_TEXT, PICTURE_ROW, UNAPPLIED_REDACTION, is_picture, name_attachment
from app.kernel.core.read_ahead import reusable
from app.kernel.text import emails
from app.kernel.text.charsets import decode_text
from app.kernel.text.emails.message import Budget
from app.kernel.text.emails.pictures import is_signature
from app.kernel.text.parsing import ParseError
from app.kernel.text.safe_xml import parse_untrusted_xml
from app.kernel.text.sensitive_content import SensitiveKind, scan_text
from app.kernel.text.spreadsheets.table_reader import read_sheets
from app.kernel.text.swedish import join_words, list_ranges
from app.kernel.text.word.word_reader import has_covered_text, has_hidden_text
from app.kernel.text.word.word_runs import read_typed_paragraph
from app.kernel.text.word.word_styles import Styles, W

_MAX_PAGES = 500
_MAX_PART_SIZE = 50 * 1024 * 1024  # bytes
_OFFICE_TYPES = (domain.DOCX, domain.XLSX, domain.PPTX, domain.ODT, domain.ODS, domain.ODP)
_CALENDAR = "text/calendar"
_FOLDED_LINE = re.compile(r"\r?\n[ \t]")
_NOTE_SUBTYPES = {"/Text", "/Highlight", "/Underline", "/StrikeOut", "/Squiggly", "/Caret"}
_TEXT_TAGS = {"p", "h", "si", "is", "v", "oddHeader", "oddFooter"}  # "p" and "h" are paragraphs; the rest is Excel's
_COMMENT_TAGS = {"comment", "threadedComment", "cm", "annotation"}
_TRACKED_CHANGE_TAGS = {"ins", "del", "moveFrom", "moveTo", "changed-region"}
_ODF_DISPLAY = "{urn:oasis:names:tc:opendocument:xmlns:text:1.0}display"
_TEXT_PARTS = re.compile(
    r"word/[\w-]+\.xml|xl/(sharedStrings|workbook|comments.*|threadedComments/.*|worksheets/.*)\.xml"
    r"|ppt/(slides|notesSlides|comments)/.*\.xml|(.+/)?(content|styles)\.xml"
    r"|\w+/(charts|diagrams|drawings|externalLinks|slideLayouts|slideMasters)/[\w-]+\.xml"
)
_PROPERTY_PARTS = re.compile(r"docProps/\w+\.xml|customXml/item\d+\.xml|meta\.xml")
_OBJECT_PARTS = re.compile(r"\w+/embeddings/[^/]+|Object ?\d+")
_PIVOT_PARTS = re.compile(r"xl/pivotCache/\w+\.xml")
# What programs write among the properties and may look like a personnummer: a GUID, a hash, a scanner's time stamp.
_GENERATED_ID = re.compile(r"(?i)[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{20,}|20[2-9]\d{5}[-_ ]?[0-2]\d[0-5]\d")


class Found(NamedTuple):
    kind: SensitiveKind
    place: str  # in the file
    text: str
    digits: str = ""  # of a personnummer; never shown or stored


class _InnerFile(NamedTuple):
    place: str  # by number, since a name may be sensitive
    content: bytes
    media_type: str


def scan_file(content: bytes, media_type: str) -> list[tuple[str, str, str]]:
    return to_rows(list_found(content, media_type))


def to_rows(findings: Iterable[Found]) -> list[tuple[str, str, str]]:
    """Leave out the digits, so that the result may be shown and stored."""
    return list(dict.fromkeys((found.kind, found.place, found.text) for found in findings))


@reusable
def list_found(content: bytes, media_type: str) -> list[Found]:
    """Return the distinct sensitive findings of a file, and of the files within it.

    A picture, a file that cannot be parsed, a type without a scanner and whatever lies beyond an e-mail's limits of
    size and nesting each give an UNREAD finding.
    """
    return list(dict.fromkeys(_scan_with_inner_files(content, media_type, Budget(), depth=0)))


def _scan_with_inner_files(content: bytes, media_type: str, budget: Budget, depth: int) -> Iterator[Found]:
    if is_picture(media_type):
        yield Found(*PICTURE_ROW)
        return
    try:
        if media_type in domain.CURRENT_FORMATS:  # a PDF would lack what is hidden in the original
            content = to_current_format(content, suffix=domain.get_suffix(media_type))
            media_type = domain.CURRENT_FORMATS[media_type]
        yield from _SCANNERS[media_type](content)
        for file in _iter_inner_files(content, media_type, budget, depth):
            for finding in _scan_with_inner_files(file.content, file.media_type, budget, depth + 1):
                yield finding._replace(place=", ".join(filter(None, (file.place, finding.place))))
    except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
        yield Found(SensitiveKind.UNREAD, "", "")


def needs_conversion(content: bytes, media_type: str, budget: Budget | None = None, depth: int = 0) -> bool:
    """Return whether a scan would start LibreOffice, which no page waits for."""
    if media_type in domain.CURRENT_FORMATS or may_cover_text(content):
        return True
    budget = budget or Budget()
    try:
        files = _iter_inner_files(content, media_type, budget, depth)
        return any(needs_conversion(file.content, file.media_type, budget, depth + 1) for file in files)
    except Exception:  # noqa: BLE001 -- the scan reports a corrupt file
        return False


def _iter_inner_files(content: bytes, media_type: str, budget: Budget, depth: int) -> Iterator[_InnerFile]:
    """Yield the files directly within one that lies ``depth`` files deep. Raises if it is corrupt or past a limit."""
    if media_type in emails.MEDIA_TYPES:
        files = _iter_email_files(content)
    else:
        embedded = _iter_pdf_files(content) if media_type == domain.PDF else _iter_objects(content, media_type)
        files = (_identify(number, *file) for number, file in enumerate(embedded, start=1))
    for file in files:
        if depth >= emails.MAX_FORWARDS:
            raise emails.UnreadableMessage(emails.Cause.TOO_DEEP)
        budget.spend_part()
        budget.spend_bytes(len(file.content))
        yield file


def _iter_email_files(content: bytes) -> Iterator[_InnerFile]:
    for number, file in enumerate(emails.read_message(content).files, start=1):
        if is_signature(file):
            continue
        media_type = domain.detect_incoming_type(file.filename, file.content)
        if file.filename.lower().endswith(".ics"):
            media_type = _CALENDAR
        # A message among the files is one that could not be read.
        yield _InnerFile(name_attachment(number), file.content, "" if media_type in emails.MEDIA_TYPES else media_type)


def _iter_pdf_files(content: bytes) -> Iterator[tuple[str, bytes]]:
    reader: Any = pypdf.PdfReader(BytesIO(content))
    for file in reader.attachment_list:
        yield file.alternative_name or file.name, file.content
    for page in reader.pages:
        for annotation in (reference.get_object() for reference in page.annotations or ()):
            if annotation.get("/Subtype") == "/FileAttachment":
                yield str(annotation["/FS"].get("/F")), annotation["/FS"]["/EF"]["/F"].get_data()


def _iter_objects(content: bytes, media_type: str) -> Iterator[tuple[str, bytes]]:
    if media_type in _OFFICE_TYPES:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            for name in filter(_OBJECT_PARTS.fullmatch, archive.namelist()):
                with archive.open(name) as part:
                    yield name, part.read(domain.MAX_UPLOAD_SIZE + 1)  # enough to tell that it is too large


def _identify(number: int, name: str, content: bytes) -> _InnerFile:
    media_type = domain.detect_incoming_type(name, content)
    if media_type == domain.OCTET_STREAM:  # the name of an embedded file seldom tells its type
        media_type = domain.sniff(content)
    return _InnerFile(f"inbäddad fil {number}", content, media_type)


def _scan_text(text: str, place: str = "") -> Iterator[Found]:
    for finding in scan_text(text, place="", where=""):
        yield Found(finding.what, place, finding.text, finding.whole)


def _scan_properties(texts: Iterable[object]) -> Iterator[Found]:
    for text in texts:
        yield from _scan_text(_GENERATED_ID.sub("#", str(text)), "filens egenskaper")


def _scan_pdf(content: bytes) -> Iterator[Found]:
    """Yield a PDF's hidden layers, covered text, annotations and personnummer, and any unread pages."""
    with pikepdf.open(BytesIO(content)) as pdf:
        for name in list_hidden_layers(pdf):
            yield Found(SensitiveKind.HIDDEN, "", f"lagret {name}")
        for number, page in enumerate(pdf.pages, start=1):
            for annotation in page.get("/Annots", ()):
                yield from _scan_annotation(annotation, f"sidan {number}")
        yield from _scan_properties(value for _, value in pdf.docinfo.items())
        if isinstance(xmp := pdf.Root.get("/Metadata"), pikepdf.Stream):
            yield from _scan_properties([xmp.read_bytes().decode(errors="replace")])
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


def _scan_annotation(annotation: Any, place: str) -> Iterator[Found]:
    subtype = str(annotation.get("/Subtype"))
    text = str(annotation.get("/Contents", ""))
    if subtype == "/Redact":
        yield Found(SensitiveKind.HIDDEN, place, UNAPPLIED_REDACTION)
    elif subtype in _NOTE_SUBTYPES and text:
        yield Found(SensitiveKind.COMMENT, place, "")
    elif subtype == "/FreeText":  # typed on the page, but not part of its text
        yield from _scan_text(text, place)


def _scan_office(media_type: str, content: bytes) -> Iterator[Found]:
    yield from _scan_parts(content)
    try:
        if media_type == domain.XLSX:
            yield from _scan_cells(content)
        if may_cover_text(content):
            yield from _scan_covered_pages(to_pdf(content, suffix=domain.get_suffix(media_type)))
    except ParseError, ConversionError:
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
            if not any(parts.fullmatch(part.filename) for parts in (_TEXT_PARTS, _PROPERTY_PARTS, _PIVOT_PARTS)):
                continue
            if part.file_size > _MAX_PART_SIZE:
                yield Found(SensitiveKind.UNREAD, "", "")
                continue
            root = parse_untrusted_xml(archive.read(part))
            if _PROPERTY_PARTS.fullmatch(part.filename):
                yield from _scan_properties(element.text or "" for element in root.iter("*"))
            elif _PIVOT_PARTS.fullmatch(part.filename):
                for element in root.iterfind(".//*[@v]"):
                    yield from _scan_text(element.get("v", ""), "data bakom en pivottabell")
            else:
                yield from _scan_xml_part(part.filename, root, styles)


def _read_styles(archive: zipfile.ZipFile) -> Styles:
    part = archive.NameToInfo.get("word/styles.xml")
    xml = archive.read(part) if part and part.file_size <= _MAX_PART_SIZE else b"<none/>"
    return Styles(parse_untrusted_xml(xml))


def _scan_xml_part(name: str, root: etree._Element, styles: Styles) -> Iterator[Found]:
    """Yield a part's comments, tracked changes, hidden content and personnummer."""
    etree.strip_tags(root, "{http://www.w3.org/1998/Math/MathML}annotation")  # a formula's source, not a comment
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
    if has_hidden_text(root, styles):
        yield Found(SensitiveKind.HIDDEN, "", "text")
    if has_covered_text(root, styles):
        yield Found(SensitiveKind.HIDDEN, "", COVERED_TEXT)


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
        elif name == "content.xml" and element.get(_ODF_DISPLAY) == "none":
            yield Found(SensitiveKind.HIDDEN, "", "text")


def _scan_plain_text(content: bytes) -> Iterator[Found]:
    yield from _scan_text(decode_text(content))


def _scan_calendar(content: bytes) -> Iterator[Found]:
    """Scan an invitation or a reply to one (RFC 5545). An encoded value, such as an embedded file, is not read."""
    text = _FOLDED_LINE.sub("", decode_text(content))
    yield from _scan_text(text.replace("\\n", "\n"))
    if not text.startswith("BEGIN:VCALENDAR") or ";ENCODING=" in text.upper():
        yield Found(SensitiveKind.UNREAD, "", "")


def _scan_email(content: bytes) -> Iterator[Found]:
    try:
        message = emails.read_message(content)
    except emails.UnreadableMessage:  # its subject is shown and proposed all the same
        message = emails.read_headers(content)
        yield Found(SensitiveKind.UNREAD, "", "")
    yield from _scan_text(message.full_text)
    if any(part.is_encrypted for part in message.walk()):
        yield Found(SensitiveKind.UNREAD, "", "krypterat")


_SCANNERS: Mapping[str, Callable[[bytes], Iterator[Found]]] = {
    PDF: _scan_pdf,
    _CALENDAR: _scan_calendar,
    **dict.fromkeys(emails.MEDIA_TYPES, _scan_email),
    **{media_type: partial(_scan_office, media_type) for media_type in _OFFICE_TYPES},
    **dict.fromkeys((domain.TXT, CSV), _scan_plain_text),
}
