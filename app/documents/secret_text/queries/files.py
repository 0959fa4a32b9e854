"""Check stored files for copies of confidential text, and find the files that are marked confidential themselves."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any, NamedTuple

from sqlalchemy import Text, select
from sqlalchemy.orm import Session, aliased

from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import FileVersion
from app.documents.sealing.models import PdfExport
from app.documents.secret_text.domain.words import iter_strings
from app.documents.secret_text.queries import list_copy_findings, load_check
from app.kernel.core.app_state import get_state
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.core.read_ahead import reusable
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.database.storage import get_storage
from app.kernel.text.sensitive_content import SensitiveFinding

indexed_texts: QuestionHook[[Session, Collection[str]], Mapping[str, str]] = QuestionHook()
"""Answers with the text of those files (SHA-256) that the search has finished reading, scanned pages included."""

printed_marks: Hook[[Session, Collection[str]], Mapping[str, Collection[SensitiveFinding]]] = Hook()
"""Answers with the marks in the summonses, minutes and extracts among some files (SHA-256), by item or §."""

_MAX_CACHED = 10_000


class FileWords(NamedTuple):
    media_type: str
    data: Any  # an upload's text, or a generated document's template data; None if the text is not yet extracted


def map_stored_words(session: Session, checksums: Collection[str]) -> dict[str, FileWords]:
    """Return each file's text or source data from the database. A generated PDF has the data of its Word file."""
    source = aliased(FileVersion)
    rows = session.execute(
        select(FileVersion.sha256, FileVersion.media_type, FileVersion.data, source.data.label("source_data"))
        .outerjoin(PdfExport, PdfExport.file_version_id == FileVersion.id)
        .outerjoin(source, source.id == PdfExport.source_id)
        .where(FileVersion.sha256.in_(checksums), FileVersion.sha256 != ERASED_SHA256)
        .order_by(FileVersion.id.desc())
    )
    words = {row.sha256: FileWords(row.media_type, row.data or row.source_data or None) for row in rows}
    if uploads := [sha256 for sha256, file in words.items() if file.data is None]:
        for sha256, text in indexed_texts(session, uploads).items():
            words[sha256] = words[sha256]._replace(data=text)
    return words


@reusable
def read_text(content: bytes, media_type: str) -> str:
    from app.documents.file_text.queries import extract_text  # noqa: PLC0415 -- the parsers are large

    return "\n".join(page.with_struck or page.text for page in extract_text(content, media_type).pages)


def read_stored_text(sha256: str, media_type: str) -> str | None:
    """Return None for a file that is missing or damaged, and so cannot be sent either."""
    try:
        return read_text(get_storage().get(sha256), media_type)
    except OSError, ValueError:
        return None


def map_copy_findings(session: Session, files: Mapping[str, str]) -> dict[str, SensitiveFinding]:
    """Return a finding for each file, given as {SHA-256: display name}, that copies confidential text.

    A file that is marked confidential is left out, since its mark is reported anyway. The check runs for every page of
    an annex that is viewed, so the process caches the files without a match. The cache key has a fingerprint of the
    confidential passages, so a new mark invalidates it.
    """
    if not files or not (check := load_check(session)).index.passages:
        return {}
    # Each entry is a SHA-256, the fingerprint, and whether the file had been read in full.
    clean: set[tuple[str, int, bool]] = get_state(map_copy_findings, set)  # kept between requests
    if len(clean) > _MAX_CACHED:
        clean.clear()
    unchecked = [sha256 for sha256 in files if (sha256, check.index.fingerprint, True) not in clean]
    findings = {}
    stored_words = map_stored_words(session, unchecked) if unchecked else {}
    for sha256, file in stored_words.items():
        # Until the search index has read the file, its text is extracted here, without the scanned pages.
        is_final = file.data is not None
        entry = (sha256, check.index.fingerprint, is_final)
        if entry in clean:
            continue
        data = file.data if is_final else read_stored_text(sha256, file.media_type)
        if any(map(check.index.search, iter_strings(data))):
            for finding in list_copy_findings(check, data, place=f"file:{sha256}:", where=files[sha256], is_file=True):
                findings[sha256] = finding
        elif data is not None:
            clean.add(entry)
    marked = list_marked_files(session, findings)
    return {sha256: finding for sha256, finding in findings.items() if sha256 not in marked}


def list_files_to_extract(session: Session, checksums: Collection[str]) -> set[str]:
    """Return the files that :func:`map_copy_findings` would have to parse, since the search has not read them."""
    index = load_check(session).index
    clean = get_state(map_copy_findings, set[tuple[str, int, bool]]).copy()  # other threads add to it
    checked = {sha256 for sha256, fingerprint, _ in clean if fingerprint == index.fingerprint}
    if not index.passages or not (unchecked := set(checksums) - checked):
        return set()
    return {sha256 for sha256, file in map_stored_words(session, unchecked).items() if file.data is None}


def list_marked_files(session: Session, checksums: Collection[str]) -> set[str]:
    """Return the files that are confidential, or are generated documents with a confidential § or item."""
    rows = db.fetch_rows(session, _select_files(checksums=sorted(checksums))).all() if checksums else []
    marked = {row.sha256 for row in rows if row.is_secret}
    if generated := {row.sha256 for row in rows if row.is_own} - marked:
        for answer in printed_marks(session, generated):
            marked.update(sha256 for sha256, findings in answer.items() if findings)
    return marked


@prepared
def _select_files(*, checksums: Sequence[str]) -> Statement:
    is_export = select(PdfExport.id).where(PdfExport.file_version_id == FileVersion.id).exists()
    is_own = (FileVersion.data.cast(Text) != "null") | is_export  # generated by Klubba
    columns = (FileVersion.sha256, secrecy.is_secret(FileVersion.id).label("is_secret"), is_own.label("is_own"))
    return select(*columns).where(FileVersion.sha256.in_(checksums))
