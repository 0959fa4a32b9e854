"""The text of a stored file, page by page. Import it only where it is needed: the parsers are large."""

import posixpath
import re
import zipfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, suppress
from dataclasses import replace
from io import BytesIO
from typing import Any, NamedTuple

from lxml import etree

from app.documents.files import domain as files
from app.documents.pdf.characters import read_page
from app.documents.pdf.flattening import PdfDamaged, flatten_pdf
from app.documents.pdf.page_images import open_pdf
from app.documents.pdf.scans import is_picture, is_scan
from app.kernel.text import emails
from app.kernel.text.charsets import decode_text
from app.kernel.text.office_archive import open_archive
from app.kernel.text.parsing import ParseError
from app.kernel.text.safe_xml import parse_untrusted_xml
from app.kernel.text.spreadsheets.table_reader import read_sheets
from app.kernel.text.word import word_reader
from app.kernel.text.word.word_reader import PAGE_MARK

MAX_PAGES, MAX_SCANNED_PAGES, MAX_CHARACTERS = 1000, 300, 2_000_000
_MAX_XML_SIZE = 50 * 1024 * 1024  # bytes, unpacked
_SCAN_DPI, _MAX_SCAN_PIXELS = 300, 5000  # on the longer side
_RELATIONSHIP_ID = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}id"
# PDFium puts one of the first two in the place of the hyphen and the line break.
_HYPHEN_AT_LINE_END = re.compile("[\x02\ufffe]|\u00ad\r?\n")
_UNREADABLE = "Filen är skadad eller låst med lösenord."


class Page(NamedTuple):
    """A page, slide or sheet. The label is empty when the file does not tell its pages.

    ``text`` lacks a PDF's struck words. A page that has any is also given whole, in ``with_struck``.
    """

    label: str
    text: str
    is_scan: bool = False
    with_struck: str = ""


class FileText(NamedTuple):
    """``problem`` says in Swedish what was left unread; ``scans`` are page numbers."""

    pages: list[Page]
    scans: list[int]
    problem: str = ""


def extract_text(content: bytes, media_type: str) -> FileText:
    """Read as much of a file as the limits allow. Never raises."""
    if media_type not in _READERS:
        return FileText([], [], "Filformatet kan inte läsas.")
    pages: list[Page] = []
    try:
        problem = _collect_pages(_READERS[media_type](content), pages)
    except ParseError as error:
        problem = str(error)
    except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
        problem = _UNREADABLE
    scans = [number for number, page in enumerate(pages, start=1) if page.is_scan]
    if len(scans) > MAX_SCANNED_PAGES:
        problem = f"Skannade sidor från sidan {scans[MAX_SCANNED_PAGES]} läses inte. {problem}"
    return FileText(pages, scans[:MAX_SCANNED_PAGES], problem.strip())


def _collect_pages(source: Iterator[Page], pages: list[Page]) -> str:
    """Append pages until a limit is reached; return a message on what was left out."""
    characters_left = MAX_CHARACTERS
    for page in source:
        if len(pages) == MAX_PAGES:
            return f"Filen är för lång. Texten från {page.label} läses inte."
        if len(page.text) > characters_left:
            whole_lines = page.text[:characters_left].rpartition("\n")[0]  # half a personnummer is not masked
            pages.append(page._replace(text=whole_lines))
            return f"Filen är för lång. Texten läses till mitten av {page.label or 'filen'}."
        pages.append(page)
        characters_left -= len(page.text)
    return ""


def try_flatten_pdf(content: bytes) -> bytes:
    """Flatten a PDF's form fields and hidden layers; return it unchanged if damaged."""
    with suppress(PdfDamaged):
        return flatten_pdf(content)
    return content


def _read_pdf(content: bytes) -> Iterator[Page]:
    content = try_flatten_pdf(content)
    with open_pdf(content, with_forms=False) as pdf:
        count = min(len(pdf), MAX_PAGES + 1)
        pages = [_read_pdf_page(pdf, index) for index in range(count)]
    return iter(pages)


def _read_pdf_page(pdf: Any, index: int) -> Page:
    with closing(pdf[index]) as page, closing(page.get_textpage()) as text_page:
        characters = read_page(page, text_page)
        is_scanned = is_scan(page, characters.stored.strip()) or is_picture(page)
    indexes = range(len(characters.stored))
    text = _HYPHEN_AT_LINE_END.sub("-\n", characters.join(indexes))
    whole = _HYPHEN_AT_LINE_END.sub("-\n", characters.join(indexes, with_struck=True)) if characters.struck else ""
    return Page(f"sidan {index + 1}", text, is_scanned, whole)


def render_scan(content: bytes, number: int) -> bytes:
    """Render a page of a PDF, numbered from 1, as a grey image for text recognition."""
    stream = BytesIO()
    with open_pdf(content, with_forms=False) as pdf:
        page = pdf[number - 1]
        scale = min(_SCAN_DPI / 72, _MAX_SCAN_PIXELS / max(page.get_size()))
        with closing(page.render(scale=scale, grayscale=True)) as bitmap:
            bitmap.to_pil().save(stream, "PNG", compress_level=1, dpi=(scale * 72, scale * 72))
    return stream.getvalue()


def _read_xml_parts(content: bytes) -> dict[str, bytes]:
    """Unpack the XML of a presentation or an OpenDocument file."""
    with zipfile.ZipFile(BytesIO(content)) as archive:
        xml = [part for part in archive.infolist() if part.filename.endswith((".xml", ".rels"))]
        if sum(part.file_size for part in xml) > _MAX_XML_SIZE:
            raise ParseError("Filen är för stor när den packas upp.")
        return {part.filename: archive.read(part) for part in xml}


def _read_word(content: bytes) -> Iterator[Page]:
    """Yield a Word file's text, split at the page breaks that Word saved, if any."""
    with open_archive(content) as archive:
        document = word_reader.read_document(archive, mark_pages=True)
        if document is None or (not document.body and _has_paragraphs(archive)):
            raise ParseError("Texten i filen gick inte att läsa.")
    texts = _join_blocks(document.body).split(PAGE_MARK)
    for number, text in enumerate(texts, start=1):
        yield Page(f"sidan {number}" if len(texts) > 1 else "", text)
    for label, blocks in (("fotnot", document.notes), ("sidhuvud eller sidfot", document.margins)):
        if text := _join_blocks(blocks).strip():
            yield Page(label, text)


def _has_paragraphs(archive: zipfile.ZipFile) -> bool:
    return any(b"</w:t>" in archive.read(name) for name in archive.namelist() if "document" in name)


def _join_blocks(blocks: tuple[word_reader.Block, ...]) -> str:
    """Join Word blocks into text, including struck-through text, which is still readable."""
    return "\n".join(
        " ".join([*block.label.strip("-").split(), block.text, *(text.replace(PAGE_MARK, "") for text in block.struck)])
        if isinstance(block, word_reader.Paragraph)
        else _join_table([[_join_blocks(cell.blocks) for cell in row] for row in block.rows])
        for block in blocks
    )


def _join_table(rows: list[list[str]]) -> str:
    lines = []
    for row in rows:
        # Word notes the same page break in every cell of a row that it divides.
        breaks = max((cell.count(PAGE_MARK) for cell in row), default=0)
        before, *after = " | ".join(filter(None, row)).split(PAGE_MARK, breaks)
        lines.append(PAGE_MARK.join([before, *(text.replace(PAGE_MARK, "") for text in after)]))
    return "\n".join(lines)


def _join_paragraphs(xml: bytes) -> str:
    return "\n".join(
        "".join(
            node.text or "" if etree.QName(node).localname == "t" else " "
            for node in paragraph.iter("{*}t", "{*}br", "{*}tab")
        )
        for paragraph in parse_untrusted_xml(xml).iter("{*}p")
    )


def _read_workbook(content: bytes) -> Iterator[Page]:
    for sheet in read_sheets(content):
        printed = replace(sheet, cells=[[cell.as_printed() for cell in row] for row in sheet.cells])
        lines = (" | ".join(filter(None, row)) for row in printed.rows)
        yield Page(f"bladet {sheet.name}", "\n".join(filter(None, (*lines, *sheet.text_boxes))))


def _read_slides(content: bytes) -> Iterator[Page]:
    parts = _read_xml_parts(content)
    relationships = parse_untrusted_xml(parts["ppt/_rels/presentation.xml.rels"])
    targets = {link.get("Id"): link.get("Target", "") for link in relationships}
    slides = parse_untrusted_xml(parts["ppt/presentation.xml"]).iterfind("{*}sldIdLst/{*}sldId")
    for number, slide in enumerate(slides, start=1):
        name = posixpath.normpath(posixpath.join("/ppt", targets[slide.get(_RELATIONSHIP_ID)]))
        yield Page(f"bild {number}", _join_paragraphs(parts[name.lstrip("/")]))


def _read_open_document(content: bytes) -> Iterator[Page]:
    root = parse_untrusted_xml(_read_xml_parts(content)["content.xml"])
    etree.strip_elements(root, "{*}annotation", "{*}tracked-changes", with_tail=False)
    for node in root.iter("{*}p", "{*}h", "{*}line-break", "{*}s", "{*}tab"):
        node.tail = f"{' ' if etree.QName(node).localname == 's' else chr(10)}{node.tail or ''}"
    yield Page("", "".join(map(str, root.itertext())))


def _read_plain_text(content: bytes) -> Iterator[Page]:
    yield Page("", decode_text(content))


def _read_email(content: bytes) -> Iterator[Page]:
    """Its attachments are files of their own."""
    message = emails.read_message(content)
    yield Page("", message.full_text)
    if any(part.is_encrypted for part in message.walk()):
        raise ParseError("Meddelandet är krypterat.")


_READERS: Mapping[str, Callable[[bytes], Iterator[Page]]] = {
    files.PDF: _read_pdf,
    **dict.fromkeys(emails.MEDIA_TYPES, _read_email),
    files.DOCX: _read_word,
    files.XLSX: _read_workbook,
    files.PPTX: _read_slides,
    **dict.fromkeys((files.ODT, files.ODS, files.ODP), _read_open_document),
    **dict.fromkeys((files.TXT, files.CSV), _read_plain_text),
}
