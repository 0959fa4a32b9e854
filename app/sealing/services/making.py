"""Making archival PDFs in the background: made, sealed, checked, stored.

What is stored is stored in the commit that makes it done.
"""

import logging
from pathlib import PurePath

from sqlalchemy import ColumnElement

from app.documents import services as documents
from app.documents.domain import PDF
from app.documents.pdf import PdfUnavailable, to_archival_pdf
from app.kernel import clock, db, history
from app.kernel.errors import DomainError
from app.kernel.machine import JobState, Passing
from app.kernel.making import Jobs, Turn
from app.kernel.settings import settings
from app.sealing import queries
from app.sealing.models import PdfExport
from app.sealing.services import check_seal, name_of_association, pades, sealed_now
from app.sealing.services.keys import SealKey, seal_key

log = logging.getLogger(__name__)


class _Exports(Jobs[PdfExport]):
    def alike(self, error: Passing) -> ColumnElement[bool]:
        """Return all when no PDF can be made, and those to seal when none can be sealed."""
        every_one = isinstance(error, PdfUnavailable)
        return super().alike(error) if every_one else PdfExport.sealed.is_(True)


exports = _Exports(PdfExport)


def make_next() -> bool:
    """Make the PDF that has waited longest; returns False when none was due."""
    return exports.work_on_next(_make)


def _make(turn: Turn) -> None:
    with db.new_session(read_only=True) as session:
        export = queries.export(session, turn.row_id)
        name = name_of_association(session)
        sealed, suffix = export.sealed, PurePath(export.source.filename).suffix
        content, title = documents.content(export.source), export.source.document.title
    key = _key(name) if sealed else None
    made = to_archival_pdf(content, suffix=suffix or ".docx", title=title)
    _finish(turn, _sealed(made, key) if key else made, key.holder if key else "")


def _key(name: str) -> SealKey:
    """Return what seals; one that is missing or old is put right on the server."""
    try:
        return seal_key(name)
    except DomainError as error:
        raise Passing(error.code) from error


def _sealed(content: bytes, key: SealKey) -> bytes:
    """Seal the PDF and look at it as anybody else would, before it is kept."""
    found = pades.seal(
        content, key=key, moment=clock.now(), timestamp_url=settings().seal.timestamp_url
    )
    check = check_seal(found)
    if not check.valid:
        log.error("Ett nytt sigill höll inte: %s", check.fault)
        raise DomainError("sealing.not_sealed")
    return found


def _finish(turn: Turn, content: bytes, sealed_by: str) -> None:
    """Store the PDF and tell those who wait, in the same commit as DONE."""
    with exports.locked(turn) as (session, export):
        source = export.source
        stored = documents.store(
            session,
            actor=None,
            kind=f"{source.document.kind}_pdf",
            title=source.document.title,
            filename=f"{PurePath(source.filename).stem}.pdf",
            media_type=PDF,
            content=content,
            data={"source_sha256": source.sha256, "sealed_by": sealed_by},
        )
        session.flush()
        export.state = JobState.DONE
        export.file_version = stored
        export.finished_at = clock.now()
        if sealed_by:
            sentence = f"förseglade {stored.filename} med sigill av {sealed_by}"
            sums = {"sha256": stored.sha256, "source_sha256": source.sha256}
            history.Noting("sealing")(session, None, export, "sealed", sentence, **sums)
        session.flush()
        sealed_now(session, export)
