"""Extract and render the text of uploaded annexes, so that a meeting's documents can be read as a web page (ADR 19).

A file is parsed when it is first shown, and the result is cached in the process. A page with long annexes is shown
without parsing any, and the browser then asks for it again until it has every text. Each request has a time budget.
"""

import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache

from flask import current_app
from jinja2 import Template
from markupsafe import Markup

from app.documents import file_text
from app.documents.file_text.domain.uploads import NOT_READ_YET, FileText, ScannedText
from app.documents.files import domain as files
from app.kernel.core.workload import Workload, announce
from app.kernel.database.storage import get_storage
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.routes.annexes import annex_pages

_CACHE_SIZE = 256  # files
_SECONDS_PER_PAGE = 4  # the CPU time that one page load may spend on parsing
_SECONDS_PER_WAIT = 0.5  # the same for a waiting request; short, so that the texts arrive one by one
_NO_TIME = -1.0  # as a budget or a deadline, it allows only cached texts


class _OutOfTimeError(Exception):
    """The file is not in the cache, and the request may parse no more."""


@dataclass(frozen=True, slots=True)
class _Source:
    """The argument of :func:`_read`. The deadline is left out of comparisons, and so of the cache key."""

    sha256: str
    media_type: str
    deadline: float = field(compare=False)
    is_copy_of_tracked: bool = False  # the PDF copy of a file with tracked changes


def map_texts(pdf_sha256s: Mapping[AnnexRow, str | None]) -> dict[int, FileText | None]:
    """Return the texts by file id, given each annex's PDF. A file that there was no time for is left out."""
    seconds = _SECONDS_PER_WAIT
    if not annex_pages.is_waiting_request():
        seconds = _NO_TIME if annex_pages.are_slow_to_parse(pdf_sha256s) else _SECONDS_PER_PAGE
    deadline = time.thread_time() + seconds
    texts = {}
    for annex, pdf_sha256 in pdf_sha256s.items():
        with suppress(_OutOfTimeError):
            texts[annex.file_version_id] = _find_text(annex, pdf_sha256, deadline)
    return texts


def _find_text(annex: AnnexRow, pdf_sha256: str | None, deadline: float) -> FileText | None:
    """Return an annex's text, or None while it cannot be read.

    The file's own text is preferred, since it has better tables. But an author may have hidden words by drawing a shape
    over them, and only the PDF copy shows which. The text of a file with shapes therefore comes from that copy, which
    leaves covered words out, unless the whole copy could be read and nothing in it is covered.
    """
    with suppress(OSError, ValueError):  # the file is missing or broken
        text = _read(_Source(annex.sha256, annex.media_type, deadline))
        if text and not text.may_be_covered:
            return text
        is_tracked = bool(text and text.has_tracked_changes)
        copy = _read(_Source(pdf_sha256, files.PDF, deadline, is_tracked)) if pdf_sha256 else None
        is_nothing_covered = copy and not (copy.has_covered_words or copy.has_scans or copy.is_cut or copy.problem)
        if text and is_nothing_covered:
            return text
        return copy
    return None


@lru_cache(maxsize=_CACHE_SIZE)
def _read(source: _Source) -> FileText | None:
    if time.thread_time() > source.deadline:
        raise _OutOfTimeError  # unlike a result, it is not cached
    announce(Workload.PARSING)
    from app.documents.file_text import documents  # noqa: PLC0415 -- the parsers are large, and loaded where needed

    text = documents.read_file(get_storage().get(source.sha256), source.media_type)
    return replace(text, has_tracked_changes=True) if text and source.is_copy_of_tracked else text


def get_template() -> Template:
    return current_app.jinja_env.get_template(file_text.TEMPLATE)


@lru_cache(maxsize=_CACHE_SIZE)
def render_text(template: Template, text: FileText | None, scanned: ScannedText, level: int) -> tuple[Markup, str]:
    """Return the text as markup with headings of that level, and a remark for the reader on how complete it is."""
    if text is None:
        return Markup(), NOT_READ_YET
    html = template.render(blocks=text.fill_in(scanned), level=level, mask=mask_personal_numbers)
    return Markup(html.strip()), text.describe(scanned)  # noqa: S704 -- the template has escaped it
