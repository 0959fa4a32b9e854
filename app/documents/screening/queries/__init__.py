"""Findings in files, and their approvals.

:func:`list_file_findings` is the gate for every stored file that is read without a login. It
answers with an empty list only when every file has been scanned and nothing was found.
"""

import hashlib
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import Session

from app.documents.files.domain import EMAIL_ATTACHMENT_KIND, detect_incoming_type
from app.documents.files.models import Document, FileVersion
from app.documents.screening import domain
from app.documents.screening.domain import UNREAD_SCAN, FileFinding, Scan, ScanRows, to_file_finding
from app.documents.screening.models import FileScan, FindingApproval
from app.documents.screening.queries.numbers import hash_number, is_outdated
from app.documents.secret_text.queries import load_check
from app.documents.secret_text.queries.files import list_files_to_extract, map_copy_findings, read_text
from app.kernel.core.app_state import cache_per_app
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import settings
from app.kernel.database import db, memo
from app.kernel.database.storage import StorageUnavailableError, get_storage
from app.kernel.text.sensitive_content import SensitiveFinding

outgoing_files: Hook[[], Select[Any]] = Hook()
"""Selects the ids of file versions that may be read without a login, for the worker to scan."""

_IS_CURRENT_SCAN = (FileScan.sha256 == FileVersion.sha256) & FileScan.is_stale.is_not(True)


class StoredFile(NamedTuple):
    """A stored file, and the saved result of its scan: None if there is none."""

    sha256: str
    media_type: str
    size: int
    finds: ScanRows | None


def finding_key(finding: SensitiveFinding) -> str:
    """Return a stable identifier for a finding, derived with the secret key."""
    return finding.key(settings().secret_key)


def list_unapproved_findings[Finding: SensitiveFinding](session: Session, findings: Iterable[Finding]) -> list[Finding]:
    """Return the findings that have not been approved, in order and without duplicates."""
    by_key = {finding_key(finding): finding for finding in findings}
    if not by_key:
        return []
    approved_keys = set(session.scalars(select(FindingApproval.key).where(FindingApproval.key.in_(by_key))))
    return [finding for key, finding in by_key.items() if key not in approved_keys]


def list_approval_ids(session: Session, findings: Iterable[SensitiveFinding]) -> list[int]:
    keys = [finding_key(finding) for finding in findings]
    return list(session.scalars(select(FindingApproval.id).where(FindingApproval.key.in_(keys))))


def list_file_findings(session: Session, files: Mapping[str, str], *, scan_all: bool = False) -> list[FileFinding]:
    """Return the findings for stored files, given as {SHA-256: display name}.

    Files that the worker has not reached are scanned here: as many as a page can wait for, or with
    ``scan_all`` every one. Each of the others gives an ``Unscreened`` finding.
    """
    stored = map_stored_files(session, files)
    sizes = {sha256: domain.weigh(file.media_type, file.size) for sha256, file in stored.items() if file.finds is None}
    to_scan = sizes.keys() if scan_all else domain.choose_files_to_scan_at_once(sizes)
    findings: list[FileFinding] = []
    scanned = {}
    for sha256, name in files.items():
        if sha256 not in stored:  # erased, so there is nothing to read
            continue
        rows = _try_scan(stored[sha256], may_convert=scan_all) if sha256 in to_scan else stored[sha256].finds
        if rows is None:
            findings.append(domain.to_unscreened(sha256, name))
        else:
            findings += [to_file_finding(sha256, name, *row) for row in rows]
            scanned[sha256] = name
    return [*findings, *list_copied_text(session, scanned)]


def list_files_to_parse(session: Session, sha256s: Collection[str]) -> set[str]:
    """Return the files that the worker has not reached, and that :func:`list_file_findings` may therefore parse."""
    unscanned = {sha256 for sha256, file in map_stored_files(session, sha256s).items() if file.finds is None}
    return unscanned | list_files_to_extract(session, sha256s)


def list_copied_text(session: Session, files: Mapping[str, str]) -> list[FileFinding]:
    """Find confidential words in stored files, given as {SHA-256: display name}."""
    return [domain.to_copied_text(sha256, finding) for sha256, finding in map_copy_findings(session, files).items()]


def list_copy_approvals(session: Session, sha256: str) -> Sequence[FindingApproval]:
    prefix = domain.format_copy_prefix(sha256, settings().secret_key)
    return session.scalars(select(FindingApproval).where(FindingApproval.key.startswith(prefix))).all()


def list_upload_findings(content: bytes, media_type: str, name: str) -> list[FileFinding]:
    """Scan a file that has not been stored yet."""
    from app.documents.screening.queries.scanners import scan_file  # noqa: PLC0415 -- as in scan_content

    sha256 = hashlib.sha256(content).hexdigest()
    return [to_file_finding(sha256, name, *row) for row in scan_file(content, media_type)]


def screen_uploads_ahead(session: Session, uploads: Iterable[tuple[str, bytes]]) -> None:
    """Do the parsing that screening needs, for files given as (name, content)."""
    for filename, content in uploads:
        media_type = detect_incoming_type(filename, content)
        scan_content(content, media_type)
        if load_check(session).index.passages:
            read_text(content, media_type)


def map_stored_files(session: Session, sha256s: Collection[str]) -> dict[str, StoredFile]:
    return memo.memoize(session, f"stored files {sorted(sha256s)}", lambda: _load_stored_files(session, sha256s))


def _load_stored_files(session: Session, sha256s: Collection[str]) -> dict[str, StoredFile]:
    statement = (
        select(FileVersion.sha256, FileVersion.media_type, FileVersion.size, FileScan.finds)
        .outerjoin(FileScan, _IS_CURRENT_SCAN)
        .where(FileVersion.sha256.in_(sha256s))
        .order_by(FileVersion.id)
    )
    return {file.sha256: _drop_outdated_result(file) for file in db.fetch_all(session, StoredFile, statement)}


def _drop_outdated_result(file: StoredFile) -> StoredFile:
    """Earlier releases saved an empty result for a picture, although nothing had been read."""
    return file._replace(finds=None) if domain.is_picture(file.media_type) and not file.finds else file


@cache_per_app(maxsize=256)
def _needs_conversion(sha256: str, media_type: str) -> bool:
    from app.documents.screening.queries.scanners import needs_conversion  # noqa: PLC0415 -- as in scan_content

    return not domain.is_picture(media_type) and needs_conversion(get_storage().get(sha256), media_type)


def _try_scan(file: StoredFile, *, may_convert: bool) -> ScanRows | None:
    try:
        if not may_convert and _needs_conversion(file.sha256, file.media_type):
            return None
        return _read_and_scan_once(file.sha256, file.media_type).rows
    except StorageUnavailableError:
        return None
    except OSError, ValueError:
        return UNREAD_SCAN.rows


def scan_stored_file(sha256: str, media_type: str, *, may_reuse: bool = False) -> Scan:
    """Scan a stored file without saving the result, or reuse a page's scan. Raises StorageUnavailableError."""
    scan = _read_and_scan_once if may_reuse else _read_and_scan
    try:
        return scan(sha256, media_type)
    except OSError, ValueError:  # missing or changed on disk; the backup reports that
        return UNREAD_SCAN


def _read_and_scan(sha256: str, media_type: str) -> Scan:
    if domain.is_picture(media_type):
        return Scan([domain.PICTURE_ROW])
    return scan_content(get_storage().get(sha256), media_type)


_read_and_scan_once = cache_per_app(maxsize=256)(_read_and_scan)  # a page asks several times, and cannot save


def scan_content(content: bytes, media_type: str) -> Scan:
    # Imported lazily: the file parsers use a lot of memory, and a web process seldom needs them.
    from app.documents.screening.queries.scanners import list_found, to_rows  # noqa: PLC0415

    found = list_found(content, media_type)
    numbers = dict.fromkeys((number.place, hash_number(number.digits)) for number in found if number.digits)
    return Scan(to_rows(found), list(numbers))


def find_unscanned_file(session: Session, *, since: datetime) -> FileVersion | None:
    """Return the newest unscanned file that is outgoing, or an annex stored from ``since``."""
    is_scanned = select(FileScan.sha256).where(_IS_CURRENT_SCAN).exists()
    is_new_annex = FileVersion.document.has(Document.kind == "bilaga") & (FileVersion.created_at >= since)
    return session.scalar(
        select(FileVersion)
        .where(or_(is_new_annex, *(FileVersion.id.in_(ids) for ids in outgoing_files())), ~is_scanned)
        .order_by(FileVersion.id.desc())
        .limit(1)
    )


def find_file_with_unsearchable_numbers(session: Session) -> FileVersion | None:
    """Return the newest file whose scan is outdated, or else the newest unscanned attachment of an e-mail."""
    is_scanned = select(FileScan.sha256).where(FileScan.sha256 == FileVersion.sha256).exists()
    is_unscanned_attachment = FileVersion.document.has(Document.kind == EMAIL_ATTACHMENT_KIND) & ~is_scanned
    has_outdated_scan = FileVersion.sha256.in_(select(FileScan.sha256).where(is_outdated()))
    statement = select(FileVersion).where(has_outdated_scan | is_unscanned_attachment)
    return session.scalar(statement.order_by(has_outdated_scan.desc(), FileVersion.id.desc()).limit(1))


def is_file(session: Session, sha256: str) -> bool:
    """Whether a file has these bytes. It cannot be erased until the transaction ends."""
    statement = select(FileVersion.id).filter_by(sha256=sha256).limit(1).with_for_update(read=True)
    return session.scalar(statement) is not None
