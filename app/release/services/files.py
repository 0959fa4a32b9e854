"""What may have to stay inside in files of every kind, looked for in the background."""

import re
import zipfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from datetime import timedelta
from io import BytesIO
from typing import Any

import pikepdf
import pypdf
from lxml import etree
from sqlalchemy.exc import IntegrityError

from app.documents import domain
from app.documents import services as documents
from app.documents.domain import CSV, PDF
from app.documents.pdf.shown import as_shown, names_of_unseen
from app.kernel import clock, db
from app.kernel.finding import What, in_text
from app.release import queries
from app.release.models import FileLook

Seen = tuple[What, str, str]  # what, where in the file, which one

_MOST_PAGES = 500
_LARGEST_PART = 50 * 1024 * 1024  # bytes
_NOTES = {"/Text", "/Highlight", "/Underline", "/StrikeOut", "/Squiggly", "/Caret"}
_PARAGRAPHS = {"p", "si", "is", "v"}  # of Word, PowerPoint and OpenDocument; then of Excel
_COMMENTS = {"comment", "threadedComment", "cm", "annotation"}
_CHANGES = {"ins", "del", "moveFrom", "moveTo", "changed-region"}
_TEXTS = re.compile(
    r"word/[\w-]+\.xml|xl/(sharedStrings|workbook|comments.*|threadedComments/.*|worksheets/.*)\.xml"
    r"|ppt/(slides|notesSlides|comments)/.*\.xml|content\.xml"
)


def finds_in(content: bytes, media_type: str) -> list[Seen]:
    """Return what a person should decide about before the file goes out, each once."""
    reader = _READERS.get(media_type)
    try:
        return list(dict.fromkeys(reader(content))) if reader else []
    except Exception:  # noqa: BLE001 -- a broken file breaks its readers in any way
        return [(What.UNREAD, "", "")]


def _numbers(text: str, place: str = "") -> Iterator[Seen]:
    for one in in_text(text, place="", where=""):
        yield one.what, place, one.text


def _pdf(content: bytes) -> Iterator[Seen]:
    with pikepdf.open(BytesIO(content)) as pdf:
        for name in names_of_unseen(pdf):
            yield What.HIDDEN, "", f"lagret {name}"
        for number, page in enumerate(pdf.pages, start=1):
            if any(map(_is_note, page.get("/Annots", ()))):
                yield What.COMMENT, f"sidan {number}", ""
    pages = pypdf.PdfReader(BytesIO(as_shown(content))).pages
    for number, text in enumerate((page.extract_text() for page in pages[:_MOST_PAGES]), start=1):
        yield from _numbers(text, f"sidan {number}")
    if len(pages) > _MOST_PAGES:
        yield What.UNREAD, f"från sidan {_MOST_PAGES + 1}", ""


def _is_note(annotation: Any) -> bool:
    return str(annotation.get("/Subtype")) in _NOTES and str(annotation.get("/Contents", "")) != ""


def _office(content: bytes) -> Iterator[Seen]:
    with zipfile.ZipFile(BytesIO(content)) as archive:
        for part in archive.infolist():
            if not _TEXTS.fullmatch(part.filename):
                continue
            if part.file_size > _LARGEST_PART:
                yield What.UNREAD, "", ""
                continue
            yield from _part(part.filename, domain.strangers_xml(archive.read(part)))


def _part(name: str, root: etree._Element) -> Iterator[Seen]:
    found = list(root.iter("*"))
    names = [etree.QName(one).localname for one in found]
    if number := sum(kind in _COMMENTS for kind in names):
        yield What.COMMENT, "", f"{number} st."
    if _CHANGES.intersection(names) and not name.startswith("xl/"):
        yield What.TRACKED, "", ""
    yield from _hidden(name, root, found)
    for one in found:
        # In Excel a text stands once, in a list of its own, and the cell has its number there.
        if etree.QName(one).localname in _PARAGRAPHS and not _is_shared(one):
            yield from _numbers("".join(map(str, one.itertext())))


def _is_shared(one: etree._Element) -> bool:
    above = one.getparent()
    return etree.QName(one).localname == "v" and above is not None and above.get("t") == "s"


def _hidden(name: str, root: etree._Element, found: list[etree._Element]) -> Iterator[Seen]:
    """Yield what does not show: text, sheets, rows, columns, pictures and a speaker's notes."""
    if root.get("show") == "0":
        yield What.HIDDEN, "", "en bild som inte visas"
    if name.startswith("ppt/notesSlides/"):
        words = "".join(map(str, root.itertext())).strip()
        if words and not words.isdecimal():
            yield What.HIDDEN, "", "anteckningar till en bild"
    for one in found:
        kind = etree.QName(one).localname
        if kind == "sheet" and one.get("state") in {"hidden", "veryHidden"}:
            yield What.HIDDEN, "", f"bladet {one.get('name')}"
        elif kind in {"row", "col"} and one.get("hidden") in {"1", "true"}:
            yield What.HIDDEN, "", "rader eller kolumner"
        elif kind == "vanish" and name.startswith("word/") and _hides_text(one):
            yield What.HIDDEN, "", "text"


def _hides_text(vanish: etree._Element) -> bool:
    run = next((one for one in vanish.iterancestors() if etree.QName(one).localname == "r"), None)
    return run is not None and bool("".join(map(str, run.itertext())).strip())


def _plain(content: bytes) -> Iterator[Seen]:
    yield from _numbers(domain.decoded(content) or content.decode("cp1252", "replace"))


_READERS: Mapping[str, Callable[[bytes], Iterator[Any]]] = {
    PDF: _pdf,
    **dict.fromkeys(
        (domain.DOCX, domain.XLSX, domain.PPTX, domain.ODT, domain.ODS, domain.ODP), _office
    ),
    **dict.fromkeys((domain.TXT, CSV), _plain),
}


_NEW = timedelta(days=60)  # older ones have gone out already


def look_at_next() -> bool:
    """Look through the newest file that nobody has looked through; False when there was none."""
    with db.new_session(read_only=True) as session:
        file = queries.not_looked_at(session, _READERS, since=clock.now() - _NEW)
        if file is None:
            return False
        sha256, media_type = file.sha256, file.media_type
        try:
            content = documents.content(file)
        except (OSError, ValueError):  # gone from the disk, which the backup tells of
            content = b""
    found = finds_in(content, media_type) if content else [(What.UNREAD, "", "")]
    with suppress(IntegrityError), db.own_transaction() as session:  # another worker may be first
        finds = [list(one) for one in found]
        session.add(FileLook(sha256=sha256, looked_at=clock.now(), finds=finds))
    return True
