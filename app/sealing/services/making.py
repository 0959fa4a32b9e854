"""Making archival PDFs in the background: made, sealed, checked, stored.

What is stored is stored in the commit that makes it done.
"""

from __future__ import annotations

import logging
from dataclasses import dataclass
from pathlib import PurePath
from typing import TYPE_CHECKING

from sqlalchemy import ColumnElement
from sqlalchemy.orm import Session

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

if TYPE_CHECKING:
    from app.documents.models import FileVersion

log = logging.getLogger(__name__)


class _Exports(Jobs[PdfExport]):
    def alike(self, error: Passing) -> ColumnElement[bool]:
        """Return all when no PDF can be made, and those to seal when none can be sealed."""
        every_one = isinstance(error, PdfUnavailable)
        return super().alike(error) if every_one else PdfExport.sealed.is_(True)


exports = _Exports(PdfExport)


@dataclass(frozen=True, slots=True)
class _Made:
    """The bytes of a PDF and whose seal it has, if any."""

    content: bytes
    sealed_by: str = ""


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
    made = _Made(to_archival_pdf(content, suffix=suffix or ".docx", title=title))
    _finish(turn, _sealed(made.content, key) if key else made)


def _key(name: str) -> SealKey:
    """Return what seals; one that is missing or old is put right on the server."""
    try:
        return seal_key(name)
    except DomainError as error:
        raise Passing(error.code) from error


def _sealed(content: bytes, key: SealKey) -> _Made:
    """Seal the PDF and look at it as anybody else would, before it is kept."""
    found = pades.seal(
        content, key=key, moment=clock.now(), timestamp_url=settings().seal.timestamp_url
    )
    check = check_seal(found)
    if not check.valid:
        log.error("Ett nytt sigill höll inte: %s", check.fault)
        raise DomainError("sealing.not_sealed")
    return _Made(found, key.holder)


def _finish(turn: Turn, made: _Made) -> None:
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
            content=made.content,
            data={"source_sha256": source.sha256, "sealed_by": made.sealed_by},
        )
        session.flush()
        export.state = JobState.DONE
        export.file_version_id = stored.id
        export.file_version = stored
        export.finished_at = clock.now()
        if made.sealed_by:
            _note_seal(session, export, stored, made.sealed_by)
        session.flush()
        sealed_now(session, export)


def _note_seal(session: Session, export: PdfExport, stored: FileVersion, holder: str) -> None:
    history.note(
        session,
        actor=None,
        action="sealing.sealed",
        subject=export,
        sentence=f"förseglade {stored.filename} med sigill av {holder}",
        sha256=stored.sha256,
        source_sha256=export.source.sha256,
    )
