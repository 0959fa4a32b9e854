"""Pages on which the owner hands in the signed agreement, and the office registers it."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from flask import flash, request
from sqlalchemy.orm import Session

from app.documents.signed_papers.services import CheckedScan, compare_upload
from app.funding.agreements import queries, services
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.forms import HandInForm, SigningForm
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries import in_force, signatory
from app.funding.agreements.routes.page_helpers import AGREEMENT, describe_paper, get_agreement_or_404
from app.funding.agreements.services import welcome_owner
from app.funding.applications import routes
from app.funding.applications.domain.access import Access
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION, READ_APPLICATION, SUBMIT_APPLICATION
from app.funding.applications.queries.doubts import list_doubts
from app.funding.initiatives import routes as initiative_routes
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import settings
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


@routes.application_view(f"{AGREEMENT}/underskrift", HANDLE_APPLICATION, GET_POST)
def sign_agreement(application: Application, _: Access) -> ViewResponse:
    """Register that both parties have signed; the initiative exists from then on (rule AGR)."""
    offered = get_agreement_or_404(application)
    if offered.state is not AgreementState.OFFERED:
        return routes.redirect_to_page("applications.agreement", application.id)
    form = SigningForm(version=offered.version_id)
    check, is_saved = _save_signing(form, _sign_and_notify_owner, offered, stored=offered.signed_file)
    if is_saved:
        message = "Överenskommelsen är undertecknad, och insatsen finns under Insatser."
        if application.extends_id:
            message = "Överenskommelsen är undertecknad, och ändringen gäller."
        return routes.redirect_to_page("applications.agreement", application.id, message)
    if offered.signed_file:
        form.file.description = "Lämna tomt om den inlämnade filen har båda parters underskrifter."
    recused = signatory.describe_recused_signatory(db.session(), application, offered.our_signatory)
    return form.render(
        "funding/agreements/agreement_sign.html",
        doubts=list_doubts(db.session(), [application.id]),
        application=application,
        handed_in=offered.signed_file,
        check=check,
        recused=recused,
    )


@routes.application_view(f"{AGREEMENT}/underskrift/ratta", HANDLE_APPLICATION, GET_POST)
def correct_signing(application: Application, _: Access) -> ViewResponse:
    """Correct the registered day or scan of a signed agreement."""
    signed = get_agreement_or_404(application)
    if signed.signed_by is None:
        return routes.redirect_to_page("applications.agreement", application.id)
    form = SigningForm(version=signed.version_id, signed_on=signed.signed_on)
    del form.signed_by
    check, is_saved = _save_signing(form, services.correct_signing, signed)
    if is_saved:
        return routes.redirect_to_page("applications.agreement", application.id, "Uppgifterna är sparade.")
    return form.render("funding/agreements/agreement_correct.html", application=application, check=check)


def _save_signing(
    form: SigningForm, service: Callable[..., None], agreement: Agreement, stored: FileVersion | None = None
) -> tuple[CheckedScan | None, bool]:
    """Compare a submitted scan with the agreement and run the service. Return the comparison, and whether it saved."""
    if not form.validate_on_submit():
        return None, False
    upload, locked = form.file.data, db.require(agreement.file_version)
    check = form.run_unlocked(compare_upload, upload, request.form, locked=locked, stored=stored)
    values = {name: value for name, value in form.service_kwargs.items() if name != "file"}
    values |= {"filename": getattr(upload, "filename", "") or "", "content": upload.read() if upload else b""}
    is_saved = form.run_service(
        service, actor=require_actor(), application_id=agreement.application_id, check=check, **values
    )
    if is_saved and check and check.warning:
        flash(check.warning, "warning")
    return check, is_saved


def _sign_and_notify_owner(session: Session, /, *, actor: Actor, application_id: int, **signing_args: Any) -> None:
    """Record the signing with the uploaded scan, and e-mail the owner a link."""
    services.sign_agreement(session, actor=actor, application_id=application_id, **signing_args)
    initiative = initiative_routes.build_initiative_link(session, application_id, actor)
    if initiative is None:
        raise RuntimeError(f"The signed application {application_id} has no initiative to link to")
    initiative_url = settings.absolute_url(initiative.href)
    welcome_owner(
        session,
        actor=actor,
        application_id=application_id,
        build_login_link=routes.build_invitation_url,
        initiative_url=initiative_url,
    )


@routes.application_view(f"{AGREEMENT}/undertecknad", READ_APPLICATION)
def signed_document(application: Application, _: Access) -> ViewResponse:
    """Download the scan of the signed agreement."""
    return routes.download_file_or_404(get_agreement_or_404(application).signed_file)


@routes.application_view(f"{AGREEMENT}/las", READ_APPLICATION)
def offered_agreement(application: Application, access: Access) -> ViewResponse:
    """Show the agreement as it was offered; a draft is private to the office."""
    if application.letter_suffices:
        return routes.redirect_to_page("applications.sent_letter", application.id)
    agreement = get_agreement_or_404(application)
    return _render_offered(application, access, agreement, HandInForm(version=agreement.version_id))


@routes.application_view(f"{AGREEMENT}/lamna-in", SUBMIT_APPLICATION, routes.POST)
def hand_in_agreement(application: Application, access: Access) -> ViewResponse:
    """Take in the copy that the owner has signed, for the office to confirm."""
    agreement = queries.find_agreement(db.session(), application.id)
    if agreement is None or agreement.state is not AgreementState.OFFERED:
        flash("Filen lämnades inte in, eftersom ingen överenskommelse väntar på underskrift.", "warning")
        return routes.redirect_to_page("applications.workspace", application.id)
    form = HandInForm(version=agreement.version_id)
    if form.run_on_submit(services.hand_in_agreement, application_id=application.id):
        return routes.redirect_to_page(
            "applications.offered_agreement", application.id, "Överenskommelsen är inlämnad."
        )
    return _render_offered(application, access, agreement, form)


def _render_offered(application: Application, access: Access, agreement: Agreement, form: HandInForm) -> ViewResponse:
    session = db.session()
    if agreement.state is AgreementState.DRAFT:
        raise NotFound
    return form.render(
        "funding/agreements/applicant_agreement.html",
        returned=services.find_returned_copy(session, agreement),
        may_hand_in=require_actor().may(SUBMIT_APPLICATION, access),
        application=application,
        d=db.or_404(db.require(agreement.file_version).data),
        agreement=agreement,
        replaced_by=in_force.find_replacing_change(session, application),
        revision_cause=ruling_queries.get_cause_since_signing(session, application.id),
        signed=agreement.state is AgreementState.SIGNED,
        **describe_paper(agreement),
    )
