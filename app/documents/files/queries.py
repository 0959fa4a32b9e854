"""Queries for stored files. Results have a deterministic order."""

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session, joinedload

from app.documents.files.models import Document, FileVersion, PdfCopy, Stationery
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry


def get_file_version(session: Session, file_version_id: int) -> FileVersion:
    """Load a version together with its document. Raises NotFound."""
    return db.or_404(session.get(FileVersion, file_version_id, options=[joinedload(FileVersion.document)]))


def list_versions(session: Session, document_id: int) -> Sequence[FileVersion]:
    """List a document's versions, oldest first."""
    return session.scalars(
        select(FileVersion).where(FileVersion.document_id == document_id).order_by(FileVersion.number)
    ).all()


def get_document_for_update(session: Session, document_id: int) -> Document:
    """Load a document with a row lock held until commit. Raises NotFound."""
    return db.or_404(session.get(Document, document_id, with_for_update=True))


def get_last_version_number(session: Session, document_id: int) -> int:
    """Return the highest version number, or 0 if there are no versions."""
    statement = select(func.max(FileVersion.number)).where(FileVersion.document_id == document_id)
    return session.scalar(statement) or 0


def get_current_stationery(session: Session) -> dict[str, Stationery]:
    """Return the newest row for each name. A row without a file records a removal."""
    newest_ids = select(func.max(Stationery.id)).group_by(Stationery.name)
    statement = select(Stationery).where(Stationery.id.in_(newest_ids))
    return {row.name: row for row in session.scalars(statement.options(joinedload(Stationery.file_version)))}


def list_uploads(
    session: Session, user_id: int, kinds: Collection[str], *, since: datetime
) -> list[tuple[datetime, int]]:
    """List (time, present size) of a user's stored files of these kinds, from ``since``."""
    statement = (
        select(AuditEntry.at, FileVersion.size)
        .join(FileVersion, FileVersion.id == AuditEntry.subject_id)
        .join(Document, Document.id == FileVersion.document_id)
        .where(AuditEntry.subject_type == FileVersion.__tablename__, Document.kind.in_(kinds))
        .where(AuditEntry.user_id == user_id, AuditEntry.at >= since)
    )
    return [(at, size) for at, size in session.execute(statement)]


class CopyRow(NamedTuple):
    """A file's PDF copy, or the code of the error that its conversion ended with."""

    source_sha256: str
    pdf_sha256: str | None
    failure: str | None


def map_pdf_copies(session: Session, sha256s: Collection[str]) -> dict[str, CopyRow]:
    """Return the outcome of each file's conversion by its SHA-256; one that still waits is left out."""
    statement = select(PdfCopy.source_sha256, PdfCopy.pdf_sha256, PdfCopy.failure)
    rows = db.fetch_all(session, CopyRow, statement.where(PdfCopy.source_sha256.in_(sha256s)))
    return {row.source_sha256: row for row in rows}


def lock_versions_with(session: Session, sha256: str) -> Sequence[int]:
    """Return the ids of the versions with these bytes, after any erasure of them that is under way."""
    return session.scalars(select(FileVersion.id).filter_by(sha256=sha256).with_for_update()).all()


class ChecksumRow(NamedTuple):
    """A file version's checksum, with the one in the audit log (``logged``) for comparison."""

    id: int
    filename: str
    sha256: str
    size: int
    logged: str | None


def list_checksums(session: Session) -> list[ChecksumRow]:
    """List the checksums of all file versions, oldest first."""
    logged_hashes = {
        row_id: details.get("sha256")
        for row_id, details in session.execute(
            select(AuditEntry.subject_id, AuditEntry.details).where(
                AuditEntry.subject_type == FileVersion.__tablename__, AuditEntry.action == "documents.stored"
            )
        )
        if details  # an erasure has blanked the entry
    }
    rows = session.execute(
        select(FileVersion.id, FileVersion.filename, FileVersion.sha256, FileVersion.size).order_by(FileVersion.id)
    )
    return [ChecksumRow(**row._asdict(), logged=logged_hashes.get(row.id)) for row in rows]


def sum_stored_bytes(session: Session) -> int:
    """Return the total size of the stored files, counting identical files once."""
    files = select(FileVersion.sha256, FileVersion.size).distinct().subquery()
    return int(session.scalar(select(func.sum(files.c.size))) or 0)
