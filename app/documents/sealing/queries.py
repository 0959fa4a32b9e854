"""Queries for archival PDFs, all with a deterministic order."""

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session, aliased, joinedload

from app.documents.files.models import FileVersion
from app.documents.sealing.models import PdfExport
from app.kernel.core.state_machine import JobState
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, execute, prepared


class FinishedPdf(NamedTuple):
    """A generated PDF (``stored``) and the file that it was generated from."""

    id: int
    sealed: bool
    source: FileVersion
    stored: FileVersion


def find_export(session: Session, source_id: int, *, sealed: bool) -> PdfExport | None:
    """Return a file version's export, finished or not; None if none was requested."""
    export: PdfExport | None = execute(session, _select_export(source_id=source_id, sealed=sealed)).scalar()
    return export


@prepared
def _select_export(*, source_id: int, sealed: bool) -> Statement:
    return (
        select(PdfExport)
        .where(PdfExport.source_id == source_id, PdfExport.sealed == sealed)
        .options(joinedload(PdfExport.file_version))
    )


def find_export_by_sha256(session: Session, sha256: str) -> PdfExport | None:
    """Return the oldest unsealed export of any file with this SHA-256, or None."""
    return next((export for export in list_exports_by_sha256(session, sha256) if not export.sealed), None)


def find_source_of_pdf(session: Session, sha256: str) -> FileVersion | None:
    """Return the file that the archival PDF with this SHA-256 was made from."""
    export = select(PdfExport).join(PdfExport.file_version).where(FileVersion.sha256 == sha256).order_by(PdfExport.id)
    found = session.scalar(export.limit(1))
    return found.source if found else None


def list_versions_with(session: Session, sha256: str) -> Sequence[FileVersion]:
    """List the file versions with these bytes, oldest first."""
    statement = select(FileVersion).filter_by(sha256=sha256).order_by(FileVersion.id)
    return session.scalars(statement.options(joinedload(FileVersion.document))).all()


def lock_unless_erased(session: Session, file_version_id: int, sha256: str) -> FileVersion | None:
    """Lock a file version until the commit; None if an erasure has changed its bytes."""
    return session.scalar(select(FileVersion).filter_by(id=file_version_id, sha256=sha256).with_for_update())


def list_exports_by_sha256(session: Session, sha256: str) -> Sequence[PdfExport]:
    """List the exports of any file with this SHA-256, the sealed ones first."""
    return session.scalars(
        select(PdfExport)
        .join(PdfExport.source)
        .where(FileVersion.sha256 == sha256)
        .order_by(PdfExport.sealed.desc(), PdfExport.id)
        .options(joinedload(PdfExport.file_version))
    ).all()


def get_export(session: Session, export_id: int) -> PdfExport:
    """Load an export with its source document and PDF; raises ``NotFound``."""
    source = joinedload(PdfExport.source).joinedload(FileVersion.document)
    options = source, joinedload(PdfExport.file_version)
    return db.or_404(session.get(PdfExport, export_id, options=options))


def get_export_for_update(session: Session, export_id: int) -> PdfExport:
    """Lock an export until the commit; raises ``NotFound``."""
    return db.or_404(session.get(PdfExport, export_id, with_for_update=True))


def list_failed_or_blocked(session: Session) -> Sequence[PdfExport]:
    """Return the exports that failed or are blocked by a server problem, oldest first."""
    return execute(session, _select_failed_or_blocked()).scalars().all()


@prepared
def _select_failed_or_blocked() -> Statement:
    is_blocked = (PdfExport.state == JobState.QUEUED) & PdfExport.trouble.is_not(None)
    return (
        select(PdfExport)
        .where((PdfExport.state == JobState.FAILED) | is_blocked)
        .order_by(PdfExport.id)
        .options(joinedload(PdfExport.source).joinedload(FileVersion.document))
    )


def list_finished(session: Session) -> list[FinishedPdf]:
    """Return all generated PDFs, oldest first."""
    source, stored = aliased(FileVersion, name="source"), aliased(FileVersion, name="stored")
    statement = (
        select(PdfExport.id, PdfExport.sealed, source, stored)
        .join(source, PdfExport.source_id == source.id)
        .join(stored, PdfExport.file_version_id == stored.id)
        .order_by(PdfExport.id)
    )
    return db.fetch_all(session, FinishedPdf, statement)
