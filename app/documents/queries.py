"""Every question about stored files, with a deterministic order."""

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session, joinedload

from app.documents.models import Document, FileVersion, Stationery
from app.kernel import db
from app.kernel.history import AuditEntry


def file_version(session: Session, file_version_id: int) -> FileVersion:
    """Return one version with its document; raises NotFound."""
    return db.required(
        session.get(FileVersion, file_version_id, options=[joinedload(FileVersion.document)])
    )


def versions(session: Session, document_id: int) -> Sequence[FileVersion]:
    """Return every version of a document, the oldest first."""
    return session.scalars(
        select(FileVersion)
        .where(FileVersion.document_id == document_id)
        .order_by(FileVersion.number)
    ).all()


def document_for_update(session: Session, document_id: int) -> Document:
    """Return a document, locked until the commit; raises NotFound."""
    return db.required(session.get(Document, document_id, with_for_update=True))


def last_number(session: Session, document_id: int) -> int:
    """Return the number of the newest version, or 0."""
    statement = select(func.max(FileVersion.number)).where(FileVersion.document_id == document_id)
    return session.scalar(statement) or 0


def stationery(session: Session) -> dict[str, Stationery]:
    """Return what holds now of all that the office has uploaded or taken away, by name."""
    newest = select(func.max(Stationery.id)).group_by(Stationery.name)
    rows = select(Stationery).where(Stationery.id.in_(newest))
    return {
        row.name: row for row in session.scalars(rows.options(joinedload(Stationery.file_version)))
    }


class KeptRow(NamedTuple):
    """What a file version says of its bytes, and what the log said when they were kept."""

    id: int
    filename: str
    sha256: str
    size: int
    logged: str | None


def kept(session: Session) -> list[KeptRow]:
    """Return every file version there is, the oldest first."""
    logged = {
        row_id: details.get("sha256")
        for row_id, details in session.execute(
            select(AuditEntry.subject_id, AuditEntry.details).where(
                AuditEntry.subject_type == FileVersion.__tablename__,
                AuditEntry.action == "documents.stored",
            )
        )
    }
    rows = session.execute(
        select(FileVersion.id, FileVersion.filename, FileVersion.sha256, FileVersion.size).order_by(
            FileVersion.id
        )
    )
    return [KeptRow(**row._asdict(), logged=logged.get(row.id)) for row in rows]
