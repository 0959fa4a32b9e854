"""Routes for a PDF that was signed at an external service: upload it, read the report and accept it."""

from datetime import date
from typing import TYPE_CHECKING

from flask import render_template

from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, redirect_to
from app.meetings.signing.forms import AcceptForm, SignedForm
from app.meetings.signing.routes import downloads, signing_page
from app.meetings.signing.services import signed_pdfs

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion


_SIGNED_FILE_PATH = "/undertecknad"


@signing_page.route_for_minutes_and_paragraph(_SIGNED_FILE_PATH, methods=["POST"])
@requires(signing_page.HANDLE_SIGNING)
def receive_signed(day: date, number: int | None = None) -> ViewResponse:
    """Upload a signed PDF, and redirect to the report on it."""
    version = signing_page.get_version_for_office(day, number)
    form = SignedForm(prefix="undertecknad-")
    if form.validate_on_submit():
        upload = form.service_kwargs
        with db.reading_ahead() as reading:
            signed_pdfs.assess_signed(reading, signing_page.get_version_for_office(day, number), **upload)
        if stored := form.run_for_result(
            signed_pdfs.receive_signed, actor=require_actor(), version_id=version.id, **upload
        ):
            return redirect_to("signing.signed_file", **signing_page.build_url_values(day, number), file_id=stored.id)
    return signing_page.render_signing_page(signing_page.get_readable_version(day, number), form)


@signing_page.route_for_minutes_and_paragraph(f"{_SIGNED_FILE_PATH}/<int:file_id>")
@requires(signing_page.READ_SIGNING)
def signed_file(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Show what was confirmed of a signed PDF, and what a person must look at."""
    return _render_signed_file_page(signing_page.get_readable_version(day, number), file_id)


@signing_page.route_for_minutes_and_paragraph(f"{_SIGNED_FILE_PATH}/<int:file_id>/fil.pdf")
@requires(signing_page.READ_SIGNING)
def signed_pdf(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Download a signed PDF as it was uploaded."""
    version = signing_page.get_readable_version(day, number)
    file, _ = signed_pdfs.get_received_pdf(db.session(), version.id, file_id)
    return downloads.download_corrected(file, version)


@signing_page.route_for_minutes_and_paragraph(f"{_SIGNED_FILE_PATH}/<int:file_id>", methods=["POST"])
@requires(signing_page.HANDLE_SIGNING)
def accept_signed(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Register whose signatures the PDF shows."""
    version = signing_page.get_version_for_office(day, number)
    form = AcceptForm().choose_from(version)
    if form.run_on_submit(signed_pdfs.accept_signed, version_id=version.id, file_id=file_id):
        return signing_page.redirect_to_signing("Underskrifterna är registrerade.", day, number)
    return _render_signed_file_page(signing_page.get_readable_version(day, number), file_id, form)


def _render_signed_file_page(version: MinutesVersion, file_id: int, form: AcceptForm | None = None) -> ViewResponse:
    file, report = signed_pdfs.get_received_pdf(db.session(), version.id, file_id)
    if form is None and version.waiting and require_actor().may(signing_page.HANDLE_SIGNING, version):
        form = AcceptForm(formdata=None).choose_from(version)
        form.person_ids.data = list(report.named)
        form.attested_on.data, form.sha256.data = clock.today(), version.sha256
    html = render_template(
        "meetings/signing/signed_file.html",
        meeting=version.meeting,
        at=signing_page.build_url_values(version.meeting.day, version.paragraph_number),
        file=file,
        report=report,
        form=form,
    )
    return html, 422 if form and form.summary_errors else 200
