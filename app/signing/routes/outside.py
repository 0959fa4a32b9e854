"""Signings that are made at outside services: there and back by form, or a signed PDF taken in."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from flask import flash, make_response, render_template, request, url_for

from app.kernel import clock, db
from app.kernel.authz import PUBLIC, acting, authorize, from_outside, requires
from app.kernel.errors import DomainError, sentence
from app.kernel.settings import settings
from app.kernel.web import Answer, download_stored, see_done, see_other
from app.minutes.policies import ATTEST_MINUTES
from app.signing import queries, services
from app.signing.domain import SigningState
from app.signing.forms import AcceptForm, SignedForm
from app.signing.policies import HANDLE_SIGNING, READ_SIGNING
from app.signing.routes import both, frozen_version, page, pages, where
from app.signing.services import outside, returned, ways

if TYPE_CHECKING:
    from app.minutes.models import MinutesVersion

_CSP = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "font-src 'self'; connect-src 'self'; form-action 'self' {place}; base-uri 'none'; "
    "frame-ancestors 'none'; manifest-src 'self'"
)


@both("/underskriftstjanst", methods=["POST"])
@both("/signeringstjanst", methods=["POST"])
@requires(READ_SIGNING)
def no_longer_begun(day: date, number: int | None = None) -> Answer:
    """Lead a page from before an upgrade to the ways that there are now."""
    flash(sentence(DomainError("signing.not_offered")), "warning")
    return see_other("signing.attestation", **where(day, number))


@both("/underskriftstjanst/<int:request_id>")
@requires(ATTEST_MINUTES)
def go_to_remote(day: date, request_id: int, number: int | None = None) -> Answer:
    """Say what is sent to the service, and the button that goes there."""
    version = frozen_version(day, number)
    authorize(ATTEST_MINUTES, version)
    session = db.session()
    asked = queries.own_request(session, version.id, request_id, acting().person_id)
    back = settings().base_url.rstrip("/")
    path = url_for("signing.remote_answered", reference=asked.reference)
    try:
        begun = outside.remote_form(session, asked, return_to=back + path)
    except DomainError as error:
        flash(sentence(error), "warning")
        return see_other("signing.attestation", **where(day, number))
    offered = ways.configured().offered
    shown = render_template(
        "signing/go_to_remote.html",
        begun=begun,
        name=offered.remote.name if offered.remote else "",
        version=version,
        meeting=version.meeting,
        at=where(day, number),
    )
    answer = make_response(shown)
    parts = urlsplit(begun.send_to)
    # This page alone may send a form to the service.
    place = f"{parts.scheme}://{parts.netloc}"
    answer.headers["Content-Security-Policy"] = _CSP.format(place=place)
    return answer


@pages.post("/underskrift/svar/<reference>")
@requires(PUBLIC)
@from_outside
def remote_answered(reference: str) -> Answer:
    """Take the service's answer; it proves itself, since no cookie follows from another site."""
    with db.transaction() as session:
        asked = outside.answer_remote(session, reference=reference, answer=request.form)
        day, number = queries.address_of(session, asked.minutes_version_id)
        state, because = asked.state, asked.failed_because
    if state is SigningState.DONE:
        flash("Din underskrift är kontrollerad och sparad.", "success")
    else:
        flash(because or "Begäran om underskrift är avslutad.", "warning")
    return see_other("signing.attestation", **where(day, number))


@both("/begaran/<int:request_id>/ta-tillbaka", methods=["POST"])
@requires(HANDLE_SIGNING)
def take_back(day: date, request_id: int, number: int | None = None) -> Answer:
    """Take back what a service was asked."""
    version = frozen_version(day, number)
    authorize(HANDLE_SIGNING, version)
    try:
        with db.transaction() as session:
            services.cancel(session, actor=acting(), version_id=version.id, request_id=request_id)
    except DomainError as error:
        flash(sentence(error), "warning")
    else:
        flash("Begäran om underskrift är tillbakatagen.", "success")
    return see_other("signing.attestation", **where(day, number))


_FILES = "/undertecknad"


@both(_FILES, methods=["POST"])
@requires(HANDLE_SIGNING)
def receive_signed(day: date, number: int | None = None) -> Answer:
    """Take in the signed PDF, and lead to what it shows."""
    version = frozen_version(day, number)
    authorize(HANDLE_SIGNING, version)
    form = SignedForm(prefix="undertecknad-")
    if form.validate_on_submit() and (
        kept := form.makes(
            returned.receive_signed,
            actor=acting(),
            version_id=version.id,
            filename=form.file.data.filename or "",
            content=form.file.data.read(),
        )
    ):
        return see_other("signing.signed_file", **where(day, number), file_id=kept.id)
    return page(frozen_version(day, number), number, form)


@both(f"{_FILES}/<int:file_id>")
@requires(READ_SIGNING)
def signed_file(day: date, file_id: int, number: int | None = None) -> Answer:
    """Show what was confirmed of a signed PDF, and what a person must look at."""
    return _shown(frozen_version(day, number), number, file_id)


@both(f"{_FILES}/<int:file_id>/fil.pdf")
@requires(READ_SIGNING)
def signed_pdf(day: date, file_id: int, number: int | None = None) -> Answer:
    """Give the signed PDF as it came."""
    file, _ = returned.received(db.session(), frozen_version(day, number).id, file_id)
    return download_stored(file)


@both(f"{_FILES}/<int:file_id>", methods=["POST"])
@requires(HANDLE_SIGNING)
def accept_signed(day: date, file_id: int, number: int | None = None) -> Answer:
    """Register whose signatures the PDF shows."""
    version = frozen_version(day, number)
    authorize(HANDLE_SIGNING, version)
    form = AcceptForm()
    form.choose_from(services.waiting(version))
    if form.validate_on_submit() and form.does(
        returned.accept_signed,
        actor=acting(),
        version_id=version.id,
        file_id=file_id,
        person_ids=form.person_ids.data or (),
        attested_on=form.attested_on.data or clock.today(),
        sha256=form.sha256.data or "",
    ):
        return see_done(
            "Underskrifterna är registrerade.", "signing.attestation", **where(day, number)
        )
    return _shown(frozen_version(day, number), number, file_id, form)


def _shown(
    version: MinutesVersion, number: int | None, file_id: int, form: AcceptForm | None = None
) -> Answer:
    file, found = returned.received(db.session(), version.id, file_id)
    waiting = services.waiting(version)
    if form is None and waiting and acting().may(HANDLE_SIGNING, version):
        form = AcceptForm(formdata=None)
        form.choose_from(waiting)
        form.person_ids.data = list(found.named)
        form.attested_on.data, form.sha256.data = clock.today(), version.sha256
    shown = render_template(
        "signing/signed_file.html",
        meeting=version.meeting,
        at=where(version.meeting.day, number),
        file=file,
        found=found,
        form=form,
    )
    return shown, 422 if form and form.summary_errors else 200
