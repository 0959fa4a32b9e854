"""Provide the PDF that an e-mail attaches instead of a Word file that Klubba has generated (ADR 81).

The outbox asks here whether a PDF exists or is on its way, and orders one if it is missing.
"""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents.files.domain import DOCX
from app.documents.kinds import FORMS
from app.documents.pdf import libreoffice
from app.documents.sealing import queries
from app.documents.sealing.models import PdfExport
from app.documents.sealing.services import mark_awaited, request_pdf, retry_export
from app.kernel.core.state_machine import ACTIVE_JOB_STATES, JobState
from app.kernel.mail.attachments import Form
from app.kernel.mail.pdfs import PdfOffer

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def _is_final(file: FileVersion) -> bool:
    """Return whether this is an unedited Word file that Klubba has generated, and not a form to fill in."""
    # ``data`` is the template context, which only a generated file has.
    is_generated = file.media_type == DOCX and file.data is not None and not file.edited_by_hand
    return is_generated and file.document.kind not in FORMS


def _is_pending(export: PdfExport) -> bool:
    """Return whether the export is queued or running, and not held up by a fault (``trouble``)."""
    return export.state in ACTIVE_JOB_STATES and not export.trouble


def can_convert() -> bool:
    program = libreoffice.find_executable()
    return program is not None and "writer" not in libreoffice.list_missing_components(program)


def find_offer(session: Session, sha256: str) -> PdfOffer:
    """Offer the sealed PDF, or else the unsealed one, or else say why there is none. Subscribes to ``pdfs.offers``."""
    versions = queries.list_versions_with(session, sha256)
    size = versions[0].size if versions else 0
    if not any(map(_is_final, versions)):
        return PdfOffer(Form.KEPT, size)  # the file is attached as it is
    exports = queries.list_exports_by_sha256(session, sha256)
    for export in exports:
        if (pdf := export.file_version) and not pdf.is_erased:
            return PdfOffer(Form.PDF, size, pdf.sha256, pdf.size)
    if not can_convert():
        return PdfOffer(Form.NO_CONVERTER, size)
    # Until an unsealed export has been tried, one can still be ordered.
    may_be_ready_later = any(map(_is_pending, exports)) or all(export.sealed for export in exports)
    return PdfOffer(Form.LATE if may_be_ready_later else Form.FAILED, size)


def order_pdf(session: Session, sha256: str) -> None:
    """Prioritize a pending export, or else order or retry an unsealed one. Subscribes to ``pdfs.pdf_wanted``."""
    pending = next(filter(_is_pending, queries.list_exports_by_sha256(session, sha256)), None)
    if pending:
        mark_awaited(session, pending)
        return
    first = next(filter(_is_final, queries.list_versions_with(session, sha256)))
    source = queries.lock_unless_erased(session, first.id, sha256)  # two workers would both order it
    if source is None:  # it has been erased meanwhile
        return
    export = request_pdf(session, source=source, sealed=False, is_awaited=True)
    if queries.get_export_for_update(session, export.id).state is JobState.FAILED:
        retry_export(session, actor=None, export=export)
