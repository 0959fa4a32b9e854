"""How each annex is shown among the papers: as a document of Klubba's own, or as its pages and their text (ADR 19).

Nothing here checks rights. The annexes come from ``load_papers``, which also guards their files.
"""

from __future__ import annotations

import json
import logging
from collections.abc import Sequence
from functools import lru_cache, partial
from typing import TYPE_CHECKING, NamedTuple

from flask import current_app
from jinja2 import Template
from markupsafe import Markup

from app.documents.files import domain as files
from app.documents.pdf import page_images
from app.kernel.database import db
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.routes import annex_pages
from app.meetings.reader import queries
from app.meetings.reader.domain import reports, texts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

log = logging.getLogger(__name__)

IMAGES = frozenset({files.PNG, files.JPEG})
INLINE_TYPES = frozenset({files.PDF, files.TXT, files.CSV}) | IMAGES
"""The browser shows these itself, without running anything."""

_DOCUMENT_CACHE_SIZE = 256  # some 10 to 100 kB each


class ListedPaper(NamedTuple):
    """An annex under its item. It has either a ``document``, or ``pages`` and ``text`` as far as there are any."""

    annex: AnnexRow
    words: str
    path: str
    version: str
    kind: str
    copied: bool  # it can be had as PDF too
    document: Markup | None = None
    pages: page_images.PageSizes = ()
    obstacle: str = ""  # why it has no pages
    text: Sequence[texts.TextPage] = ()
    about_text: str = ""


def map_listed_papers(
    meeting: Meeting, annexes: Sequence[AnnexRow], page_url: str
) -> dict[int | None, list[ListedPaper]]:
    """Return the annexes by the id of their item, in two statements however many they are."""
    session = db.session()
    stored = queries.map_annex_files(session, [annex.file_version_id for annex in annexes])
    documents = {annex.number: _find_document(annex, stored[annex.file_version_id]) for annex in annexes}
    uploaded_ids = [annex.file_version_id for annex in annexes if not documents[annex.number]]
    file_texts = queries.map_file_texts(session, uploaded_ids)
    by_item: dict[int | None, list[ListedPaper]] = {}
    for annex in annexes:
        copy = stored[annex.file_version_id].copy
        pdf_sha256 = annex_pages.get_pdf_sha256(annex, copy)
        paper = ListedPaper(
            annex,
            f"{annex.number}, {annex.title}",
            f"{page_url}/bilaga/{annex.number}",
            f"?v={annex.sha256[:12]}",
            annex.filename.rpartition(".")[2].upper(),
            pdf_sha256 not in {None, annex.sha256},
            documents[annex.number],
        )
        if not paper.document:
            is_shown = pdf_sha256 is not None or annex.media_type in INLINE_TYPES
            text = file_texts.get(annex.file_version_id, texts.FileText())
            may_be_scanned = annex.media_type == files.PDF or annex.media_type in files.CONVERTED_PICTURES
            paper = paper._replace(
                pages=annex_pages.get_page_sizes(pdf_sha256),
                obstacle="" if is_shown else annex_pages.explain_missing_pages(meeting, annex, copy),
                text=text.pages,
                about_text=text.describe(may_be_scanned=may_be_scanned),
            )
        by_item.setdefault(annex.item_id, []).append(paper)
    return by_item


def _find_document(annex: AnnexRow, file: queries.AnnexFile) -> Markup | None:
    """Render a file that Klubba has written, from the data of that very version."""
    if file.data is None or file.edited_by_hand or annex.media_type != files.DOCX:
        return None  # an erased file is no longer a Word file
    template = current_app.jinja_env.get_template("meetings/reader/_document.html")
    return _render_document(template, file.kind, file.data, annex.number)


@lru_cache(maxsize=_DOCUMENT_CACHE_SIZE)
def _render_document(template: Template, kind: str, data_json: str, number: int) -> Markup | None:
    """The data itself is the cache's key, so a passage that has been blanked is never shown from here."""
    data = json.loads(data_json)
    if not data:
        return None
    try:
        read_parts = partial(reports.iter_report_parts, numbers=reports.map_heading_numbers(data))
        html = template.render(kind=kind, d=data, read_parts=read_parts).strip()
    except Exception:  # imported or early data may have any shape, and the other papers must still be read
        log.exception("Bilaga %s kan inte visas som text.", number)
        return None
    return Markup(texts.embed(html, f"bilaga-{number}")) or None  # noqa: S704 -- the template has escaped it
