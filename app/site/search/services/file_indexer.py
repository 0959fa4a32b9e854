"""The worker reads files into the index, the newest first: text at once, scans page by page.

No transaction is open while a file is parsed. A file that ends the worker three times is given up.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import timedelta
from typing import NamedTuple

from pypdfium2 import PdfiumError
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.documents.file_text import queries as page_text
from app.documents.files.domain import COPIED_TYPES, PDF
from app.documents.files.services import copies
from app.documents.pdf import ConversionError, ocr
from app.documents.pdf.hidden_words import list_covered_pages
from app.documents.pdf.overlays import may_cover_text
from app.kernel.core import clock
from app.kernel.core.errors import format_error
from app.kernel.database import db, engines
from app.kernel.database.storage import StorageUnavailableError, get_storage
from app.site.search.domain import FileState
from app.site.search.models import SearchFile
from app.site.search.queries import files as queries
from app.site.search.services.files import add_text, clear_text, prepare_text

_LEASE = timedelta(minutes=10)
_MAX_ATTEMPTS = 3
_GIVEN_UP = "Filen gick inte att läsa."
# Documents made from rows that the index has already.
_STRUCTURED_KINDS = {
    *("kallelse", "protokoll", "protokollsutdrag", "publicerat_protokoll", "delegationsbeslut"),
    *("per_capsulam", "ansokan", "insatsrapport", "rekvisition"),
}


class _Claim(NamedTuple):
    file_id: int
    state: FileState
    sha256: str
    filename: str
    media_type: str
    scans_left: list[int]
    is_skipped: bool


class _SupersededError(Exception):
    """The file was erased, or another worker read it, while it was being read."""


def read_next_file() -> bool:
    """Index the text of one file; False if none is waiting."""
    if (claim := _claim_next(FileState.WAITING)) is None:
        return False
    text = page_text.FileText([], [])
    if not claim.is_skipped:
        if (content := _load_content(claim)) is None:
            return True
        try:
            text = page_text.extract_text(*_to_indexed_form(content, claim.media_type))
        except copies.SERVER_FAULTS:
            return True  # tried again when the lease ends
        except ConversionError as error:
            text = page_text.FileText([], [], format_error(error))
    pages = ((page.label, page.text) for page in text.pages)
    indexed = prepare_text(pages, "" if claim.is_skipped else claim.filename)
    # Struck text can still be read, so erasure and the checks of secrecy need it. With no words, no search finds it.
    struck = prepare_text((page.label, page.with_struck) for page in text.pages)
    indexed.passages += [passage | {"words": ""} for passage in struck.passages]
    batches = indexed.split() if engines.sqlite_path(db.engine()) else [indexed]
    with suppress(_SupersededError):
        for batch in batches:
            with _lock_for_writing(claim) as (session, row):
                if batch is batches[0]:
                    clear_text(session, row.id)  # left by an earlier release, or by an interrupted attempt
                add_text(session, row.id, batch)
                if batch is batches[-1]:
                    row.problem, row.scans_left, row.due_at = text.problem, text.scans, clock.now()
                    row.state = FileState.SCANNING if text.scans else FileState.DONE
    return True


def read_next_scan() -> bool:
    """Index one scanned page; False if none is waiting or Tesseract is missing."""
    with db.new_session(read_only=True) as session:
        if queries.find_due_file(session, FileState.SCANNING) is None:
            return False
    if ocr.list_missing_packages() or (claim := _claim_next(FileState.SCANNING)) is None:
        return False
    if (content := _load_content(claim)) is None:
        return True
    number, *later = claim.scans_left
    text = problem = ""
    try:
        content, _ = _to_indexed_form(content, claim.media_type)
        text = ocr.read_image(page_text.render_scan(page_text.try_flatten_pdf(content), number))
    except ocr.OcrError, PdfiumError, ConversionError:
        problem = f"Sidan {number} gick inte att läsa."
    indexed = prepare_text([(f"sidan {number}", text)])
    with suppress(_SupersededError), _lock_for_writing(claim) as (session, row):
        add_text(session, row.id, indexed, is_scanned=True)
        row.problem = f"{row.problem} {problem}".strip()
        row.scans_left, row.due_at = later, clock.now()
        row.state = FileState.SCANNING if later else FileState.DONE
    return True


def _to_indexed_form(content: bytes, media_type: str) -> tuple[bytes, str]:
    """Return the bytes to read, and their type: the PDF copy if only that tells which words are covered."""
    readable, readable_type = copies.to_readable(content, media_type)
    if media_type in COPIED_TYPES and may_cover_text(readable):
        copy = copies.copy_stored_file(content, media_type)
        if list_covered_pages(copy, page_text.MAX_PAGES):
            return copy, PDF
    return readable, readable_type


def _load_content(claim: _Claim) -> bytes | None:
    """Load the claimed file's bytes; None if missing or changed, to be retried later."""
    try:
        return get_storage().get(claim.sha256)
    except OSError, ValueError:
        return None
    except StorageUnavailableError:
        with suppress(_SupersededError), _lock_for_writing(claim):
            pass  # resets the attempts: an outage must not make us give up on the file
        raise


def _claim_next(state: FileState) -> _Claim | None:
    """Lease the next due file in a state; None if none is due or another worker won."""
    while True:
        with db.new_session(read_only=True) as session:
            file_id = queries.find_due_file(session, state)
        if file_id is None:
            return None
        with suppress(IntegrityError), db.new_transaction() as session:  # another worker was first
            if claim := _claim_file(session, file_id, state):
                return claim
            continue
        return None


def _claim_file(session: Session, file_id: int, state: FileState) -> _Claim | None:
    """Lock and lease a file if it is due; give it up after too many attempts."""
    version = queries.lock_version(session, file_id)
    row = session.get(SearchFile, file_id, with_for_update=True)
    if row is None:
        row = SearchFile(id=file_id, state=FileState.WAITING, due_at=clock.now())
        session.add(row)
        session.flush()
    if row.state is not state or row.due_at > clock.now():
        return None
    if row.attempts >= _MAX_ATTEMPTS:
        if state is FileState.WAITING:
            clear_text(session, file_id)  # an earlier release may have indexed covered words
        row.state, row.scans_left, row.problem = FileState.DONE, [], _GIVEN_UP
        return None
    row.attempts, row.due_at = row.attempts + 1, clock.now() + _LEASE
    is_generated = version.data is not None and not version.edited_by_hand
    is_skipped = version.is_erased or (is_generated and version.document.kind in _STRUCTURED_KINDS)
    return _Claim(file_id, state, version.sha256, version.filename, version.media_type, row.scans_left, is_skipped)


@contextmanager
def _lock_for_writing(claim: _Claim) -> Iterator[tuple[Session, SearchFile]]:
    """Lock a claimed file in a new transaction, resetting attempts; raise if superseded."""
    with db.new_transaction() as session:
        # An erasure either waits for this lock and removes the text, or has changed the checksum.
        version = queries.lock_version(session, claim.file_id)
        row = session.get(SearchFile, claim.file_id, with_for_update=True)
        if row is None or version.sha256 != claim.sha256:
            raise _SupersededError
        if (row.state, row.scans_left) != (claim.state, claim.scans_left):
            raise _SupersededError
        row.attempts = 0
        yield session, row
