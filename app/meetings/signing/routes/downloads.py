"""The locked or signed minutes as a Word file or a PDF."""

from datetime import date
from typing import TYPE_CHECKING

from flask import request
from sqlalchemy.orm import Session

from app.documents.files.services import list_corrections
from app.documents.sealing import services as sealing_services
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.http.authz import requires
from app.kernel.http.web import ViewResponse, download_stored, redirect_to
from app.meetings.signing import queries
from app.meetings.signing.routes import signing_page
from app.meetings.signing.routes.signing_page import HANDLE_SIGNING, READ_SIGNING

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.documents.sealing.models import PdfExport
    from app.meetings.minutes.models import MinutesVersion


@signing_page.route_for_minutes_and_paragraph("/pdf", methods=["POST"])
@requires(HANDLE_SIGNING)
def ask_for_pdf(day: date, number: int | None = None) -> ViewResponse:
    """Request a PDF of the frozen document, to print and sign."""
    version = signing_page.get_version_for_office(day, number)
    with db.transaction() as session:
        export = sealing_services.request_pdf(session, source=version.file_version, sealed=False, is_awaited=True)
    if request.form.get("till") == "utskrift":
        return redirect_to("sealing.pdf", export_id=export.id)
    anchor = "signeringstjanst" if request.form.get("till") == "signeringstjanst" else "papper"
    return redirect_to("signing.attestation", **signing_page.build_url_values(day, number), _anchor=anchor)


@signing_page.route_for_minutes_and_paragraph("/last.docx")
@requires(READ_SIGNING)
def frozen_word(day: date, number: int | None = None) -> ViewResponse:
    """Download the exact Word file that everybody signs."""
    version = signing_page.get_readable_version(day, number)
    return download_corrected(version.file_version, version)


@signing_page.route_for_minutes_and_paragraph("/justerat.docx")
@requires(READ_SIGNING)
def word(day: date, number: int | None = None) -> ViewResponse:
    """Download the Word document with the signatures filled in."""
    version = signing_page.get_readable_version(day, number)
    return download_corrected(db.or_404(queries.find_attested_document(db.session(), version.id)), version)


def download_corrected(file: FileVersion, version: MinutesVersion) -> ViewResponse:
    return download_stored(file, enclosures=list_corrections(db.session(), version.file_version_id))


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Return whether a user may read a PDF export: if they may see its version's signing."""
    version = queries.find_version_of_file(session, export.source_id)
    return version is not None and READ_SIGNING.allows(actor, version)
