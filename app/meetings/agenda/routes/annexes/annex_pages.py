"""An annex as a page, as a PDF and as pictures of its pages.

These check no rights. Each caller finds the annex with the function that also guards the original.
"""

from collections.abc import Iterable
from functools import lru_cache
from typing import Any
from urllib.parse import urlencode
from zipfile import BadZipFile, ZipFile

from flask import Response, render_template, request

from app.documents.files import domain as files
from app.documents.files import queries as file_queries
from app.documents.files.queries import CopyRow
from app.documents.files.services import read_content
from app.documents.pdf import page_images
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.http import web
from app.kernel.text import emails
from app.kernel.text.charsets import decode_text
from app.meetings.agenda.domain.summons.personal_links import are_annexes_converted
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.queries.summons.sent_papers import annex_text
from app.meetings.agenda.services.annexes.annex_content import as_shared

_PAGE_SIZES_CACHE_SIZE = 2048  # files whose pages are known
_PAGE_IMAGE_CACHE_SIZE = 256  # pages, some 50 to 100 kB each
_MAX_PAGES, _MAX_CHARACTERS = 200, 200_000  # on one page; the rest is read in the file
_MAX_PAGES_AT_ONCE = 10  # of all the annexes that are parsed before a page is shown; each takes some 30 ms
_XML_BYTES_PER_PAGE = 10_000  # of a Word file's body: as much as takes as long as a PDF's page
_WAIT_ARGUMENT = "vanta"  # papers-worker.js sends it too
_WAITING = "Bilagan är inte omvandlad till PDF ännu. Ladda om sidan om en stund."
_NO_COPY = "Bilagan finns inte som PDF."
_UNREADABLE_PDF = "Sidorna kan inte visas. Filen kan vara skadad eller skyddad med lösenord."


def render_annex_page(meeting: Meeting, annex: AnnexRow, *, url: str, query: str = "", **values: Any) -> str:
    """Render an annex for reading. ``url`` is the original's, and ``query`` follows each URL made from it."""
    copy = _find_copy(annex)
    pdf_sha256 = get_pdf_sha256(annex, copy)
    pages = get_page_sizes(pdf_sha256)
    is_text = annex.media_type in {files.TXT, files.CSV, *emails.MEDIA_TYPES}
    text = decode_text(read_shared(annex)[0]) if is_text else ""
    is_picture = annex.media_type in {files.PNG, files.JPEG}
    return render_template(
        "meetings/agenda/annex.html",
        meeting=meeting,
        annex=annex,
        paper=annex_text(meeting, annex),
        url=url,
        query=query,
        is_email=annex.media_type in emails.MEDIA_TYPES,
        has_pdf=pdf_sha256 is not None,
        pages=pages[:_MAX_PAGES],
        page_count=len(pages),
        text=text[:_MAX_CHARACTERS],
        is_cut=len(pages) > _MAX_PAGES or len(text) > _MAX_CHARACTERS,
        is_picture=is_picture,
        obstacle="" if pages or text or is_picture else explain_missing_pages(meeting, annex, copy),
        **values,
    )


def are_slow_to_parse(annexes: Iterable[AnnexRow]) -> bool:
    """Whether a page should be shown before some annexes are parsed."""
    return sum(max(_estimate_pages(annex), 1) for annex in annexes) > _MAX_PAGES_AT_ONCE


def _estimate_pages(annex: AnnexRow) -> int:
    """Count a PDF's pages, or a Word file's by the size of its text, without parsing either."""
    if annex.media_type != files.DOCX:
        return len(get_page_sizes(get_pdf_sha256(annex, None)))
    try:
        with get_storage().open(annex.sha256) as file, ZipFile(file) as archive:
            return archive.getinfo("word/document.xml").file_size // _XML_BYTES_PER_PAGE
    except OSError, BadZipFile, KeyError:  # the parser names the fault
        return 0


def is_waiting_request() -> bool:
    """Whether the client already shows this page, and now waits for what needs the annexes parsed."""
    return _WAIT_ARGUMENT in request.args


def build_waiting_url() -> str:
    """Return the present page's URL, relative to itself, for such a request."""
    return "?" + urlencode(request.args.to_dict() | {_WAIT_ARGUMENT: "1"})


def explain_missing_pages(meeting: Meeting, annex: AnnexRow, copy: CopyRow | None) -> str:
    """Say in Swedish why an annex has no pages to show."""
    if copy and copy.failure:
        return format_error(DomainError(copy.failure))
    if get_pdf_sha256(annex, copy):
        return _UNREADABLE_PDF
    is_waiting = annex.media_type in files.COPIED_TYPES and are_annexes_converted(meeting.held_on, clock.today())
    return _WAITING if is_waiting else _NO_COPY


def list_failed_conversions(annexes: Iterable[AnnexRow]) -> list[tuple[AnnexRow, str]]:
    """Return the annexes that could not be converted, each with the reason in Swedish."""
    converted = [annex for annex in annexes if annex.media_type in files.COPIED_TYPES]
    copies = file_queries.map_pdf_copies(db.session(), [annex.sha256 for annex in converted]) if converted else {}
    failures = {sha256: format_error(DomainError(copy.failure)) for sha256, copy in copies.items() if copy.failure}
    return [(annex, failures[annex.sha256]) for annex in converted if annex.sha256 in failures]


def read_shared(annex: AnnexRow) -> tuple[bytes, str, str]:
    return as_shared(read_content(annex), annex.filename, annex.media_type)


def send_annex(annex: AnnexRow) -> Response:
    if annex.media_type not in emails.MEDIA_TYPES:
        return web.download_stored(annex)
    web.refuse_if_secret(annex, None)
    content, filename, media_type = read_shared(annex)
    return web.download(content, filename=filename, media_type=media_type)


def send_pdf(annex: AnnexRow) -> Response:
    """Send the annex, or its converted copy, to the browser's own viewer; 404 without a copy."""
    content = get_storage().get(db.or_404(get_pdf_sha256(annex, _find_copy(annex))))
    filename = f"{annex.filename.rpartition('.')[0]}.pdf"
    return web.show_inline(web.download(content, filename=filename, media_type=files.PDF))


def send_page_image(annex: AnnexRow, page: int) -> Response:
    pdf_sha256 = get_pdf_sha256(annex, _find_copy(annex))
    image = db.or_404(_render_page_image(pdf_sha256, page) if get_page_sizes(pdf_sha256) else None)
    return Response(image, content_type="image/webp")


def get_pdf_sha256(annex: AnnexRow, copy: CopyRow | None) -> str | None:
    if annex.media_type == files.PDF:
        return annex.sha256
    return copy.pdf_sha256 if copy else None


def get_page_sizes(pdf_sha256: str | None) -> page_images.PageSizes:
    """Return the page sizes of a stored PDF; empty if it is not readable."""
    try:
        return _load_page_sizes(pdf_sha256) if pdf_sha256 else ()
    except OSError, ValueError:  # the file is gone or broken, which its own link tells
        return ()


def _find_copy(annex: AnnexRow) -> CopyRow | None:
    return file_queries.map_pdf_copies(db.session(), [annex.sha256]).get(annex.sha256)


@lru_cache(maxsize=_PAGE_SIZES_CACHE_SIZE)
def _load_page_sizes(pdf_sha256: str) -> page_images.PageSizes:
    return page_images.get_page_sizes(get_storage().get(pdf_sha256))


@lru_cache(maxsize=_PAGE_IMAGE_CACHE_SIZE)
def _render_page_image(pdf_sha256: str, number: int) -> bytes | None:
    return page_images.render_page(get_storage().get(pdf_sha256), number)
