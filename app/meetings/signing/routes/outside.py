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
from app.meetings.signing.services import outside, returned, ways

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion

_CSP = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "font-src 'self'; connect-src 'self'; form-action 'self' {place}; base-uri 'none'; "
    "frame-ancestors 'none'; manifest-src 'self'"
)


@routes.both("/underskriftstjanst", methods=["POST"])
@routes.both("/signeringstjanst", methods=["POST"])
@requires(routes.READ_SIGNING)
def no_longer_begun(day: date, number: int | None = None) -> ViewResponse:
    """Redirect a form from before an upgrade: this signing method is no longer offered."""
    return routes.back(format_error(DomainError("signing.not_offered")), day, number, "warning")


@routes.both("/underskriftstjanst/<int:request_id>")
@requires(ATTEST_MINUTES)
def go_to_remote(day: date, request_id: int, number: int | None = None) -> ViewResponse:
    """Show what is sent to the remote signing service, and the button that goes there."""
    version = routes.frozen_version(day, number)
    authorize(ATTEST_MINUTES, version)
    session = db.session()
    asked = queries.own_request(session, version.id, request_id, require_actor().person_id)
    path = url_for("signing.remote_answered", reference=asked.reference)
    try:
        begun = outside.remote_form(session, asked, return_to=settings.absolute_url(path))
    except DomainError as error:
        return routes.back(format_error(error), day, number, "warning")
    offered = ways.configured().offered
    shown = render_template(
        "meetings/signing/go_to_remote.html",
        begun=begun,
        name=offered.remote.name if offered.remote else "",
        version=version,
        meeting=version.meeting,
        at=routes.where(day, number),
    )
    answer = make_response(shown)
    parts = urlsplit(begun.send_to)
    # This page alone may send a form to the service.
    place = f"{parts.scheme}://{parts.netloc}"
    answer.headers["Content-Security-Policy"] = _CSP.format(place=place)
    return answer


@routes.pages.post("/underskrift/svar/<reference>")
@requires(PUBLIC)
@csrf_exempt
def remote_answered(reference: str) -> ViewResponse:
    """Receive the signing service's response; it is signed, since no cookie comes with it."""
    with db.transaction() as session:
        asked = outside.answer_remote(session, reference=reference, answer=request.form)
        day, number = asked.minutes_version.meeting.day, asked.minutes_version.paragraph_number
    if asked.state is SigningState.DONE:
        return routes.back("Din underskrift är kontrollerad och sparad.", day, number)
    return routes.back(
        asked.failed_because or "Begäran om underskrift är avslutad.", day, number, "warning"
    )


@routes.both("/begaran/<int:request_id>/ta-tillbaka", methods=["POST"])
@requires(routes.HANDLE_SIGNING)
def take_back(day: date, request_id: int, number: int | None = None) -> ViewResponse:
    """Cancel a request to an external signing service."""
    version = routes.handled_version(day, number)
    try:
        with db.transaction() as session:
            services.cancel(
                session, actor=require_actor(), version_id=version.id, request_id=request_id
            )
    except DomainError as error:
        return routes.back(format_error(error), day, number, "warning")
    return routes.back("Begäran om underskrift är återkallad.", day, number)


_FILES = "/undertecknad"


@routes.both(_FILES, methods=["POST"])
@requires(routes.HANDLE_SIGNING)
def receive_signed(day: date, number: int | None = None) -> ViewResponse:
    """Upload a signed PDF, and redirect to the report on it."""
    version = routes.handled_version(day, number)
    form = SignedForm(prefix="undertecknad-")
    if form.validate_on_submit() and (
        kept := form.run_for_result(
            returned.receive_signed,
            actor=require_actor(),
            version_id=version.id,
            **form.service_kwargs,
        )
    ):
        return redirect_to("signing.signed_file", **routes.where(day, number), file_id=kept.id)
    return routes.page(routes.frozen_version(day, number), form)


@routes.both(f"{_FILES}/<int:file_id>")
@requires(routes.READ_SIGNING)
def signed_file(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Show what was confirmed of a signed PDF, and what a person must look at."""
    return _shown(routes.frozen_version(day, number), file_id)


@routes.both(f"{_FILES}/<int:file_id>/fil.pdf")
@requires(routes.READ_SIGNING)
def signed_pdf(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Download a signed PDF as it was uploaded."""
    file, _ = returned.received(db.session(), routes.frozen_version(day, number).id, file_id)
    return download_stored(file)


@routes.both(f"{_FILES}/<int:file_id>", methods=["POST"])
@requires(routes.HANDLE_SIGNING)
def accept_signed(day: date, file_id: int, number: int | None = None) -> ViewResponse:
    """Register whose signatures the PDF shows."""
    version = routes.handled_version(day, number)
    form = AcceptForm().choose_from(version)
    if form.run_on_submit(returned.accept_signed, version_id=version.id, file_id=file_id):
        return routes.back("Underskrifterna är registrerade.", day, number)
    return _shown(routes.frozen_version(day, number), file_id, form)


def _shown(version: MinutesVersion, file_id: int, form: AcceptForm | None = None) -> ViewResponse:
    file, found = returned.received(db.session(), version.id, file_id)
    if form is None and version.waiting and require_actor().may(routes.HANDLE_SIGNING, version):
        form = AcceptForm(formdata=None).choose_from(version)
        form.person_ids.data = list(found.named)
        form.attested_on.data, form.sha256.data = clock.today(), version.sha256
    shown = render_template(
        "meetings/signing/signed_file.html",
        meeting=version.meeting,
        at=routes.where(version.meeting.day, version.paragraph_number),
        file=file,
        found=found,
        form=form,
    )
    return shown, 422 if form and form.summary_errors else 200
