"""Prepare annexes for the page where a meeting's documents are read (ADR 19).

A Word file that Klubba generated is shown as HTML, rendered from its stored data. Any other file is shown as page
images together with its extracted text.

Nothing here checks rights. The caller gets the annexes from the same functions that guard the downloads of their files.
"""

import json
import logging
from collections.abc import Sequence
from contextlib import suppress
from functools import lru_cache, partial
from typing import TYPE_CHECKING, NamedTuple

from flask import current_app
from jinja2 import Template
from markupsafe import Markup

from app.documents.file_text.domain.uploads import NOT_READ_YET, ScannedText
from app.documents.files import domain as files
from app.documents.files.services.rendering import render_delivered
from app.documents.kinds import KINDS
from app.documents.pdf import page_images
from app.documents.word import find_missing_texts, iter_texts
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.text import emails
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.routes.annexes import annex_pages
from app.meetings.reader import queries
from app.meetings.reader.domain import reports, texts
from app.meetings.reader.routes import file_texts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

log = logging.getLogger(__name__)

IMAGES = frozenset({files.PNG, files.JPEG})
INLINE_TYPES = frozenset({files.PDF, files.TXT, files.CSV, *emails.MEDIA_TYPES}) | IMAGES
"""The browser shows these itself, without running anything."""

_PROGRAM_NAMES = {files.DOCX: "Word", files.XLSX: "Excel", files.PPTX: "PowerPoint"}
_DOCUMENT_CACHE_SIZE = 256  # some 10 to 100 kB each


class ListedPaper(NamedTuple):
    """An annex as the page shows it: either as a ``document``, or with the ``pages`` and ``text`` that it has."""

    annex: AnnexRow
    words: str  # its number and title
    path: str
    version: str  # a query string that changes with the file
    kind: str  # the file's format, such as "Word"
    copied: bool  # whether it also has a PDF copy
    provision: str  # the secrecy provision, or ""
    document: Markup | None = None
    pages: page_images.PageSizes = ()
    obstacle: str = ""  # why it has no pages
    text: Markup | None = None
    about_text: str = ""  # a remark on how complete the text is
    has_scans: bool = False
    pending_url: str = ""  # if the text has yet to be parsed: where to wait for it


def map_listed_papers(
    meeting: Meeting, annexes: Sequence[AnnexRow], page_url: str
) -> dict[int | None, list[ListedPaper]]:
    """Return the annexes by the id of their item. Their chapters follow the item's h2 and the annex's h3."""
    by_item: dict[int | None, list[ListedPaper]] = {}
    for paper in _list_papers(meeting, annexes, page_url, level=4):
        by_item.setdefault(paper.annex.item_id, []).append(paper)
    return by_item


def read_annex(meeting: Meeting, annex: AnnexRow) -> ListedPaper:
    """Return an annex for a page of its own."""
    return _list_papers(meeting, [annex], "", level=2)[0]


def _list_papers(meeting: Meeting, annexes: Sequence[AnnexRow], page_url: str, *, level: int) -> list[ListedPaper]:
    """Build the papers in two passes, so that the text of all scanned pages is loaded in one SQL statement."""
    files_by_id = queries.map_annex_files(db.session(), [annex.file_version_id for annex in annexes])
    papers = []
    uploads = {}  # the PDF, if any, of each annex that is shown as pages
    for annex in annexes:
        file = files_by_id[annex.file_version_id]
        # The PDF that the page images are made from: the annex itself, or ``file.copy``, its conversion to PDF.
        pdf_sha256 = annex_pages.get_pdf_sha256(annex, file.copy)
        paper = ListedPaper(
            annex,
            words=f"{annex.number}, {annex.title}",
            path=f"{page_url}/bilaga/{annex.number}",
            version=f"?v={annex.sha256[:12]}",
            kind=_PROGRAM_NAMES.get(annex.media_type) or annex.filename.rpartition(".")[2].upper(),
            copied=pdf_sha256 not in {None, annex.sha256},
            provision=file.provision or "",
            document=_find_document(annex, file, level),
        )
        if not paper.document and annex.media_type not in IMAGES:
            is_shown = pdf_sha256 is not None or annex.media_type in INLINE_TYPES
            obstacle = "" if is_shown else annex_pages.explain_missing_pages(meeting, annex, file.copy)
            paper = paper._replace(pages=annex_pages.get_page_sizes(pdf_sha256), obstacle=obstacle)
            uploads[annex] = pdf_sha256
        papers.append(paper)

    texts_by_file = file_texts.map_texts(uploads)
    ids_with_scans = [file_id for file_id, text in texts_by_file.items() if text and text.has_scans]
    scanned_by_file = queries.map_scanned_texts(db.session(), ids_with_scans)
    template = file_texts.get_template()

    def add_text(paper: ListedPaper) -> ListedPaper:
        file_id = paper.annex.file_version_id
        if paper.annex in uploads and file_id not in texts_by_file:
            return paper._replace(about_text=NOT_READ_YET, pending_url=annex_pages.build_waiting_url())
        if file_id not in texts_by_file or (texts_by_file[file_id] is None and paper.obstacle):
            return paper
        scanned = scanned_by_file.get(file_id, ScannedText())
        markup, remark = file_texts.render_text(template, texts_by_file[file_id], scanned, level)
        return paper._replace(text=markup, about_text=remark, has_scans=file_id in ids_with_scans)

    return [add_text(paper) for paper in papers]


def _find_document(annex: AnnexRow, file: queries.AnnexFile, level: int) -> Markup | None:
    """Return a generated Word file as HTML, or None if that might show something else than the file does."""
    if file.data is None or file.edited_by_hand or annex.media_type != files.DOCX:
        return None  # the media type excludes an erased file, which gets another one
    template = current_app.jinja_env.get_template("meetings/reader/_document.html")
    document = _render_document(template, file.kind, file.data, annex.number, level)
    with suppress(OSError):  # the file is missing, which its download link reports
        return document if document and _prints_everything(annex.sha256, file.kind, file.data) else None
    return None


@lru_cache(maxsize=_DOCUMENT_CACHE_SIZE)
def _prints_everything(sha256: str, kind: str, data_json: str) -> bool:
    """Return whether the stored file has all that the built-in Word template prints, and so all that the HTML shows.

    An association's own template may leave out parts of the data.
    """
    from app.documents.file_text import documents  # noqa: PLC0415 -- the parsers are large, and loaded where needed

    content, data = get_storage().get(sha256), json.loads(data_json)
    try:
        reference = render_delivered(KINDS[kind], data)
        missing = find_missing_texts(iter_texts(data), document=content, reference=reference)
        return not missing and documents.has_all_words(content, of=reference)
    except Exception:  # imported or early data may have any shape
        log.exception("En bilaga av slaget %s visas ur filen.", kind)
        return False


@lru_cache(maxsize=_DOCUMENT_CACHE_SIZE)
def _render_document(template: Template, kind: str, data_json: str, number: int, level: int) -> Markup | None:
    """Render a document's data as HTML. The data is part of the cache key, so erased text is never served from it."""
    data = json.loads(data_json)
    if not data:
        return None
    try:
        read_parts = partial(reports.iter_report_parts, numbers=reports.map_heading_numbers(data))
        html = template.render(kind=kind, d=data, read_parts=read_parts).strip()
    except Exception:  # imported or early data may have any shape, and the other papers must still be read
        log.exception("Bilaga %s kan inte visas som text.", number)
        return None
    return Markup(texts.embed(html, f"bilaga-{number}", level)) or None  # noqa: S704 -- the template has escaped it
