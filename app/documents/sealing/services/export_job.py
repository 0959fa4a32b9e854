"""The background job for archival PDFs: convert, seal, verify and store.

The PDF is stored in the same transaction that marks the job as done.
"""

import logging
from pathlib import PurePath

from sqlalchemy import ColumnElement

from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.documents.pdf import ConversionError, to_archival_pdf
from app.documents.pdf.archival import find_unprintable_characters
from app.documents.sealing import queries
from app.documents.sealing.models import PdfExport
from app.documents.sealing.services import check_seal, get_association_name, pades
from app.documents.sealing.services.keys import SealKey, get_seal_key
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.core.state_machine import JobState, ServiceUnavailableError
from app.kernel.database import audit_log, bell, db
from app.kernel.jobs.job_queue import JobQueue, Lease

log = logging.getLogger(__name__)


class _ExportQueue(JobQueue[PdfExport]):
    def blocked_by(self, error: ServiceUnavailableError) -> ColumnElement[bool]:
        """Select the jobs that the error also blocks: all for conversion, else the sealed ones."""
        blocks_all = isinstance(error, ConversionError)
        return super().blocked_by(error) if blocks_all else PdfExport.sealed.is_(True)


export_queue = _ExportQueue(PdfExport)


def run_next_export(*, is_awaited: bool | None = None) -> bool:
    """Generate the oldest queued PDF: an awaited one, one of the backlog, or any. False if none was due."""
    if is_awaited is None:
        return export_queue.run_next(_run_export)
    return export_queue.run_next(_run_export, PdfExport.is_awaited.is_(is_awaited))


def _run_export(lease: Lease) -> None:
    with db.new_session(read_only=True) as session:
        export = queries.get_export(session, lease.row_id)
        association_name = get_association_name(session)
        sealed, suffix = export.sealed, PurePath(export.source.filename).suffix
        content, title = files.read_content(export.source), export.source.document.title
    key = _load_key(association_name) if sealed else None
    pdf = to_archival_pdf(content, suffix=suffix or ".docx", title=title)
    if key:
        pdf = _seal_and_verify(pdf, key)
    _finish(lease, pdf, key.holder if key else "", find_unprintable_characters(content))


def _load_key(name: str) -> SealKey:
    """Load or issue the seal key; raise any fault as a server problem, so the job waits."""
    try:
        return get_seal_key(name)
    except DomainError as error:
        raise ServiceUnavailableError(error.code) from error


def _seal_and_verify(content: bytes, key: SealKey) -> bytes:
    """Seal the PDF, then verify it as a recipient would before it is stored."""
    sealed_pdf = pades.seal(content, key=key, moment=clock.now(), timestamp_url=settings().seal.timestamp_url)
    check = check_seal(sealed_pdf)
    if not check.valid:
        log.error("Ett nytt sigill höll inte: %s", check.fault)
        raise DomainError("sealing.not_sealed")
    return sealed_pdf


def _finish(lease: Lease, content: bytes, sealed_by: str, unprintable: str) -> None:
    """Store the PDF, mark the export DONE and audit any seal, in one transaction."""
    with export_queue.locked(lease) as (session, export):
        source = export.source
        stored = files.store(
            session,
            actor=None,
            kind=f"{source.document.kind}_pdf",
            title=source.document.title,
            filename=f"{PurePath(source.filename).stem}.pdf",
            media_type=PDF,
            content=content,
            data={"source_sha256": source.sha256, "sealed_by": sealed_by}
            | ({"unprintable": unprintable} if unprintable else {}),
        )
        session.flush()
        export.state = JobState.DONE
        export.file_version = stored
        export.finished_at = clock.now()
        bell.ring_after_commit(session)  # an e-mail may wait for it
        if sealed_by:
            message = f"förseglade {stored.filename} med sigill av {sealed_by}"
            checksums = {"sha256": stored.sha256, "source_sha256": source.sha256}
            audit_log.Recorder("sealing")(session, None, export, "sealed", message, **checksums)
