"""Routes for external signing services: redirect and response, or an uploaded signed PDF."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from flask import make_response, render_template, request, url_for

from app.kernel.core import clock, settings
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, authorize, csrf_exempt, require_actor, requires
from app.kernel.http.web import ViewResponse, download_stored, redirect_to
from app.meetings.minutes.policies import ATTEST_MINUTES
from app.meetings.signing import queries, routes, services
from app.meetings.signing.domain import SigningState
from app.meetings.signing.forms import AcceptForm, SignedForm
from app.meetings.signing.services import methods, outside, returned

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion

_CSP = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "font-src 'self'; connect-src 'self'; form-action 'self' {place}; base-uri 'none'; "
    "frame-ancestors 'none'; manifest-src 'self'"
)


@routes.route_for_minutes_and_paragraph("/underskriftstjanst", methods=["POST"])
@routes.route_for_minutes_and_paragraph("/signeringstjanst", methods=["POST"])
@requires(routes.READ_SIGNING)
def no_longer_begun(day: date, number: int | None = None) -> ViewResponse:
    """Redirect a form from before an upgrade: this signing method is no longer offered."""
    return routes.redirect_to_signing(format_error(DomainError("signing.not_offered")), day, number, "warning")


@routes.route_for_minutes_and_paragraph("/underskriftstjanst/<int:request_id>")
@requires(ATTEST_MINUTES)
def go_to_remote(day: date, request_id: int, number: int | None = None) -> ViewResponse:
    """Show what is sent to the remote signing service, and the button that goes there."""
    version = routes.get_readable_version(day, number)
    authorize(ATTEST_MINUTES, version)
    session = db.session()
    signing_request = queries.get_own_request(session, version.id, request_id, require_actor().person_id)
    path = url_for("signing.remote_answered", reference=signing_request.reference)
    try:
        service_redirect = outside.build_remote_form(session, signing_request, return_to=settings.absolute_url(path))
    except DomainError as error:
        return routes.redirect_to_signing(format_error(error), day, number, "warning")
    options = methods.get_signing_config().offered
    html = render_template(
        "meetings/signing/go_to_remote.html",
        service_redirect=service_redirect,
        name=options.remote.name if options.remote else "",
        version=version,
        meeting=version.meeting,
        at=routes.build_url_values(day, number),
    )
    response = make_response(html)
    parts = urlsplit(service_redirect.send_to)
    # This page alone may send a form to the service.
    origin = f"{parts.scheme}://{parts.netloc}"
    response.headers["Content-Security-Policy"] = _CSP.format(place=origin)
    return response


@routes.pages.post("/underskrift/svar/<reference>")
@requires(PUBLIC)
@csrf_exempt
def remote_answered(reference: str) -> ViewResponse:
    """Receive the signing service's response; it is signed, since no cookie comes with it."""
    with db.transaction() as session:
        signing_request = outside.handle_remote_response(session, reference=reference, response=request.form)
        day, number = (signing_request.minutes_version.meeting.day, signing_request.minutes_version.paragraph_number)
    if signing_request.state is SigningState.DONE:
        return routes.redirect_to_signing("Din underskrift är kontrollerad och sparad.", day, number)
    return routes.redirect_to_signing(
        signing_request.failed_because or "Begäran om underskrift är avslutad.", day, number, "warning"
    )


@routes.route_for_minutes_and_paragraph("/begaran/<int:request_id>/ta-tillbaka", methods=["POST"])
@requires(routes.HANDLE_SIGNING)
def take_back(day: date, request_id: int, number: int | None = None) -> ViewResponse:
    """Cancel a request to an external signing service."""
    version = routes.get_version_for_office(day, number)
    try:
        with db.transaction() as session:
            services.cancel_request(session, actor=require_actor(), version_id=version.id, request_id=request_id)
    except DomainError as error:
        return routes.redirect_to_signing(format_error(error), day, number, "warning")
    return routes.redirect_to_signing("Begäran om underskrift är återkallad.", day, number)


_SIGNED_FILE_PATH = "/undertecknad"


@routes.route_for_minutes_and_paragraph(_SIGNED_FILE_PATH, methods=["POST"])
@requires(routes.HANDLE_SIGNING)
def receive_signed(day: date, number: int | None = None) -> ViewResponse:
    """Upload a signed PDF, and redirect to the report on it."""
    version = routes.get_version_for_office(day, number)
    form = SignedForm(prefix="undertecknad-")
    if form.validate_on_submit():
        upload = form.service_kwargs
        with db.reading_ahead() as reading:
            returned.assess_signed(reading, routes.get_version_for_office(day, number), **upload)
        if stored := form.run_for_result(
            returned.receive_signed, actor=require_actor(), version_id=version.id, **upload
        ):
            return redirect_to("signing.signed_file", **routes.build_url_values(day, number), file_id=stored.id)
    return routes.render_signing_page(routes.get_readable_version(day, number), form)


@routes.route_for_minutes_and_paragraph(f"{_SIGNED_FILE_PATH}/<int:file_id>")
@requires(routes.READ_SIGNING)
def signed_file(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Show what was confirmed of a signed PDF, and what a person must look at."""
    return _render_signed_file_page(routes.get_readable_version(day, number), file_id)


@routes.route_for_minutes_and_paragraph(f"{_SIGNED_FILE_PATH}/<int:file_id>/fil.pdf")
@requires(routes.READ_SIGNING)
def signed_pdf(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Download a signed PDF as it was uploaded."""
    file, _ = returned.get_received_pdf(db.session(), routes.get_readable_version(day, number).id, file_id)
    return download_stored(file)


@routes.route_for_minutes_and_paragraph(f"{_SIGNED_FILE_PATH}/<int:file_id>", methods=["POST"])
@requires(routes.HANDLE_SIGNING)
def accept_signed(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Register whose signatures the PDF shows."""
    version = routes.get_version_for_office(day, number)
    form = AcceptForm().choose_from(version)
    if form.run_on_submit(returned.accept_signed, version_id=version.id, file_id=file_id):
        return routes.redirect_to_signing("Underskrifterna är registrerade.", day, number)
    return _render_signed_file_page(routes.get_readable_version(day, number), file_id, form)


def _render_signed_file_page(version: MinutesVersion, file_id: int, form: AcceptForm | None = None) -> ViewResponse:
    file, report = returned.get_received_pdf(db.session(), version.id, file_id)
    if form is None and version.waiting and require_actor().may(routes.HANDLE_SIGNING, version):
        form = AcceptForm(formdata=None).choose_from(version)
        form.person_ids.data = list(report.named)
        form.attested_on.data, form.sha256.data = clock.today(), version.sha256
    html = render_template(
        "meetings/signing/signed_file.html",
        meeting=version.meeting,
        at=routes.build_url_values(version.meeting.day, version.paragraph_number),
        file=file,
        report=report,
        form=form,
    )
    return html, 422 if form and form.summary_errors else 200
