"""The text of uploaded annexes: read from the file when it is first shown, and kept in the process (ADR 19)."""

import time
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache

from flask import current_app
from jinja2 import Template
from markupsafe import Markup

from app.documents import file_text
from app.documents.file_text.domain.uploads import NOT_READ_YET, FileText, ScannedText
from app.documents.files import domain as files
from app.kernel.database.storage import get_storage
from app.kernel.text.sensitive import mask_personal_numbers
from app.meetings.agenda.queries import AnnexRow

_CACHE_SIZE = 256  # files
_SECONDS_PER_PAGE = 4  # of reading files; the rest are read when the page is loaded again


@dataclass(frozen=True, slots=True)
class _Source:
    sha256: str
    media_type: str
    deadline: float = field(compare=False)
    is_copy_of_tracked: bool = False


def compute_deadline() -> float:
    return time.thread_time() + _SECONDS_PER_PAGE


def find_text(annex: AnnexRow, pdf_sha256: str | None, deadline: float) -> FileText | None:
    """Return the text of an annex, or else of its PDF copy; None while neither can be read."""
    with suppress(OSError, ValueError):  # out of time; or the file is gone or broken, which its own link tells
        text = _read(_Source(annex.sha256, annex.media_type, deadline))
        if text and not text.may_be_covered:
            return text
        is_tracked = bool(text and text.has_tracked_changes)
        copy = _read(_Source(pdf_sha256, files.PDF, deadline, is_tracked)) if pdf_sha256 else None
        # The file's own text has better tables, but needs a copy that was read whole and has nothing covered.
        if text and copy and not (copy.has_covered_words or copy.has_scans or copy.is_cut or copy.problem):
            return text
        return copy
    return None


@lru_cache(maxsize=_CACHE_SIZE)
def _read(source: _Source) -> FileText | None:
    if time.thread_time() > source.deadline:
        raise TimeoutError
    from app.documents.file_text import documents  # noqa: PLC0415 -- the parsers are large, and loaded where needed

    text = documents.read_file(get_storage().get(source.sha256), source.media_type)
    return replace(text, has_tracked_changes=True) if text and source.is_copy_of_tracked else text


def get_template() -> Template:
    return current_app.jinja_env.get_template(file_text.TEMPLATE)


@lru_cache(maxsize=_CACHE_SIZE)
def render_text(template: Template, text: FileText | None, scanned: ScannedText, level: int) -> tuple[Markup, str]:
    """Return the markup, with headings of that level, and what is said about it."""
    if text is None:
        return Markup(), NOT_READ_YET
    html = template.render(blocks=text.fill_in(scanned), level=level, mask=mask_personal_numbers)
    return Markup(html.strip()), text.describe(scanned)  # noqa: S704 -- the template has escaped it
