"""The signing page: who has signed and how, signing in Klubba, and unlocking."""

from datetime import date
from typing import TYPE_CHECKING, Any

from flask import abort, flash, render_template, request, url_for

from app.association.accounts import queries as accounts
from app.association.accounts.services.send_check import check_before_send
from app.documents.files.services import find_code
from app.documents.pdf import libreoffice
from app.documents.sealing import queries as sealing
from app.documents.signed_papers.queries import describe_scans
from app.kernel.core import clock
from app.kernel.core.actor import is_office, permission
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, current_actor, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import View, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.documents import build_signed_context
from app.meetings.minutes.domain.terms import AttestationMethod, SignerRole, list_signed_spans
from app.meetings.minutes.policies import ATTEST_MINUTES, FREEZE_MINUTES, READ_IMMEDIATE, READ_MINUTES, RELOCK_MINUTES
from app.meetings.review import routes as review_routes
from app.meetings.review.notifications import asks_signers
from app.meetings.signing import domain, queries, services
from app.meetings.signing.forms import ApproveForm, FirstApproveForm, PaperForm, SignedForm, UnlockForm
from app.meetings.signing.routes import MINUTES_PATH, PARAGRAPH_PATH, new_app, pages
from app.meetings.signing.routes.notes import compare_with_sources, list_signer_notes
from app.meetings.signing.services import methods

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from app.documents.signed_papers.services import CheckedScan
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion, UnsavedText


# See a frozen version, who has signed it, how and when; its signers always.
READ_SIGNING = permission("signing.read", *READ_IMMEDIATE.grants)
# Register what was signed on paper, send the document to a service and take it back.
HANDLE_SIGNING = permission("signing.handle", is_office)


def route_for_minutes_and_paragraph(suffix: str = "", *, methods: Sequence[str] = ("GET",)) -> Callable[[View], View]:
    """Return a decorator that routes a view for both the minutes and a single § (rule IMM)."""
    route_minutes, route_paragraph = (
        pages.route(rule + suffix, methods=methods) for rule in (MINUTES_PATH, PARAGRAPH_PATH)
    )
    return lambda view: route_paragraph(route_minutes(view))


def get_readable_version(day: date, number: int | None) -> MinutesVersion:
    """Return the frozen minutes or § if the user may read it; 404 while it is a draft.

    403 for a user outside the body, 404 for one who may not read it (rule O5). Its signers get in
    even if their seat has ended since. After unlocking, the office and the signers are redirected
    to the review.
    """
    session, actor = db.session(), current_actor()
    meeting = agenda_queries.get_meeting_on(session, day)
    if number is None:
        version = minutes.find_current_version(session, meeting.id)
        if version is None:
            _redirect_if_unlocked(meeting)
        # Check against the version's meeting, which is this one, to avoid loading it again.
        allowed = version is not None and READ_MINUTES.allows(actor, version.meeting)
        if version is not None and version.is_signer(require_actor().person_id):
            authorize(READ_SIGNING, version)
            return version
        authorize(READ_MEETINGS, meeting)
    else:
        immediate_versions = minutes.list_immediate_versions(session, meeting.id)
        version = next((candidate for candidate in immediate_versions if candidate.paragraph_number == number), None)
        authorize(READ_SIGNING, version)
        allowed = READ_SIGNING.allows(actor, version)
    if version is None or not allowed:
        raise NotFound
    return version


def get_version_for_office(day: date, number: int | None) -> MinutesVersion:
    """Return the day's frozen version if the user may register signatures on it."""
    version = get_readable_version(day, number)
    authorize(HANDLE_SIGNING, version)
    return version


def _redirect_if_unlocked(meeting: Meeting) -> None:
    """Redirect the signers of unlocked minutes to the review page that says why (rule UNL)."""
    voided = minutes.list_voided_versions(db.session(), meeting.id)
    actor = current_actor()
    if voided and (HANDLE_SIGNING.allows(actor, voided[0]) or voided[0].is_signer(require_actor().person_id)):
        authorize(READ_SIGNING, voided[0])
        if request.method == "POST":
            flash("Inget är sparat, eftersom protokollet har låsts upp.", "warning")
        abort(redirect_to("review.newest", day=meeting.day))


def build_url_values(day: date, number: int | None) -> dict[str, Any]:
    """Return the ``url_for`` arguments of the signing pages, for the minutes or one §."""
    return {"day": day} if number is None else {"day": day, "number": number}


def redirect_to_signing(message: str, day: date, number: int | None) -> ViewResponse:
    """Flash a message, and redirect to the signing page."""
    return flash_and_redirect(message, "signing.attestation", **build_url_values(day, number))


def render_signing_page(
    version: MinutesVersion, refused: Form | None = None, check: CheckedScan | None = None
) -> ViewResponse:
    """Render the signing page, with status 422 when a form was refused."""
    session, actor = db.session(), require_actor()
    meeting, waiting, number = version.meeting, version.waiting, version.paragraph_number
    is_office, is_whole_minutes = actor.may(HANDLE_SIGNING, version), number is None
    may_register = bool(waiting) and is_office
    document = queries.find_attested_document(session, version.id) if not waiting else None
    invalid_form = refused if refused and refused.summary_errors else None
    unsaved = minutes.list_unsaved_texts(session, meeting.id) if is_office and is_whole_minutes else []
    signer_context = _build_signer_context(version, refused, unsaved)
    is_asked = may_register and asks_signers(session, version)
    html = render_template(
        "meetings/signing/sign.html" if signer_context["sign"] else "meetings/signing/attestation.html",
        meeting=meeting,
        office=is_office,
        may_replace=bool(waiting) and actor.may(RELOCK_MINUTES, meeting),
        inside=actor.may(READ_MEETINGS, meeting),
        version=version,
        number=number,
        at=build_url_values(meeting.day, number),
        span=version.data.get("paragrafspann", ""),
        rows=(rows := _build_signer_rows(version)),
        own_spans=next((row["spans"] for row in rows if row["person_id"] == actor.person_id), ""),
        waiting=waiting,
        send_check=check_before_send(session, (signer.person_id for signer in waiting), with_entry_links=True)
        if is_asked
        else None,
        dates=minutes.get_attestation_dates(session, meeting.id),
        today=clock.today(),
        offered=methods.get_signing_options(),
        explained={method.value: explanation for method, explanation in domain.METHOD_EXPLAINED.items()},
        signed=version.signature_of(actor.person_id) is not None,
        paper_form=_build_paper_form(refused, version) if may_register else None,
        printed=sealing.find_export(session, version.file_version_id, sealed=False) if may_register else None,
        check=check,
        code=find_code(version.file_version) if may_register else None,
        makes_pdf=may_register and libreoffice.find_executable() is not None,
        returned=SignedForm.submitted_or_blank(refused, "undertecknad-"),
        again=UnlockForm.submitted_or_blank(refused, "las-upp-") if may_register and is_whole_minutes else None,
        document=document,
        sealed=sealing.find_export(session, document.id, sealed=True) if document else None,
        outdated=compare_with_sources(session, version) if may_register or version.waits_for(actor.person_id) else (),
        invalid_form=invalid_form,
        unsaved=unsaved,
        voided=minutes.list_voided_versions(session, meeting.id) if is_office and is_whole_minutes else [],
        **signer_context,
    )
    return html, 422 if invalid_form else 200


def _build_signer_context(
    version: MinutesVersion, refused: Form | None, unsaved: Sequence[UnsavedText]
) -> dict[str, Any]:
    """Build the signing form's context for an awaited signer, and record their reading."""
    session, actor = db.session(), require_actor()
    if version.is_transcript or not version.waits_for(actor.person_id):
        return {"sign": None}
    factors = accounts.load_second_factors(session, actor.user_id)
    form: ApproveForm | FirstApproveForm
    if factors.can_sign:
        form = ApproveForm.submitted_or_blank(refused)
    elif isinstance(refused, FirstApproveForm):
        form = refused
    else:
        form = FirstApproveForm(formdata=None, has_fresh_login=new_app.has_fresh_login())
    form.sha256.data = version.sha256  # the bytes that this page shows
    review_routes.record_signer_reading(session, version, actor)
    return {
        "sign": form,
        "factors": factors,
        "key": None if factors.can_sign else new_app.offer_key(),
        "notes": list_signer_notes(session, version, actor, unsaved),
        "d": build_signed_context(version),
    }


def _build_paper_form(refused: Form | None, version: MinutesVersion) -> PaperForm:
    form = PaperForm.submitted_or_blank(refused, "papper-").choose_from(version)
    is_locked_today = clock.local_date(version.frozen_at) == clock.today()  # then no other day is possible
    if form is not refused and is_locked_today and not version.is_transcript:
        form.attested_on.data = clock.today()
    form.sha256.data = version.sha256
    return form


def _build_signer_rows(version: MinutesVersion) -> list[dict[str, Any]]:
    spans = list_signed_spans(version.data)
    scans = describe_scans(db.session(), [given.scan_id for given in version.attestations if given.scan_id])
    return [
        {
            "name": signer.name,
            "role": signer.title,
            "spans": span,
            "person_id": signer.person_id,
            "given": signature,
            "how": domain.describe_signature(signature, signer.role) if signature else "",
            "verb": "undertecknat" if signer.role is SignerRole.SECRETARY else "justerat",
            "compared": scans[signature.scan_id] if signature and signature.scan_id else "",
            "on_paper": signature is not None and signature.method is AttestationMethod.ON_PAPER,
            # What a service has shown itself says how; what a person has read does not.
            "read": signature is not None
            and signature.method is AttestationMethod.UPLOADED
            and not signature.assurance,
        }
        for signer, signature, span in zip(version.signers, version.signatures, spans, strict=True)
    ]


@route_for_minutes_and_paragraph()
@requires(READ_SIGNING)
def attestation(day: date, number: int | None = None) -> ViewResponse:
    """Show who has signed, and the signing form to a user whose signature is awaited."""
    return render_signing_page(get_readable_version(day, number))


@route_for_minutes_and_paragraph(methods=["POST"])
@requires(ATTEST_MINUTES)
def approve(day: date, number: int | None = None) -> ViewResponse:
    """Sign the frozen minutes or § in Klubba, after re-authentication."""
    version = get_readable_version(day, number)
    authorize(ATTEST_MINUTES, version)
    form = ApproveForm()
    if form.run_on_submit(services.sign_in_tool, version_id=version.id):
        return flash_and_redirect(
            _describe_signing(version), _endpoint_after_signing(version), **build_url_values(day, number)
        )
    return render_signing_page(get_readable_version(day, number), form)


@route_for_minutes_and_paragraph("/forsta", methods=["POST"])
@requires(ATTEST_MINUTES)
def approve_first(day: date, number: int | None = None) -> ViewResponse:
    """Sign with an authenticator app that is added at the same time; show the recovery codes."""
    version = get_readable_version(day, number)
    authorize(ATTEST_MINUTES, version)
    new_app.refuse_after_eid()
    form = FirstApproveForm(has_fresh_login=new_app.has_fresh_login())
    if form.validate_on_submit() and (
        codes := form.run_for_result(
            services.sign_with_new_app,
            actor=require_actor(),
            version_id=version.id,
            secret=new_app.offer_secret(),
            **form.service_kwargs,
        )
    ):
        new_app.forget_secret()
        return render_template(
            "meetings/signing/first_signed.html",
            message=_describe_signing(version),
            codes=codes,
            onward=url_for(_endpoint_after_signing(version), **build_url_values(day, number)),
        )
    return render_signing_page(get_readable_version(day, number), form)


def _describe_signing(version: MinutesVersion) -> str:
    is_whole = version.paragraph_id is None
    if version.waiting:
        return f"Du har justerat {'protokollet' if is_whole else 'paragrafen'}."
    return f"{'Protokollet är justerat' if is_whole else 'Paragrafen är justerad'}. Din underskrift var den sista."


def _endpoint_after_signing(version: MinutesVersion) -> str:
    """Lead the office on to what follows once all have signed, and otherwise to the text if the signer may read it."""
    if not require_actor().may(READ_MINUTES, version.meeting):
        return "signing.attestation"
    if version.paragraph_id is None and not version.waiting and require_actor().may(HANDLE_SIGNING, version):
        return "after.index"
    return "minutes.read" if version.paragraph_id is None else "minutes.immediate"


@pages.post(f"{MINUTES_PATH}/las-upp")
@requires(FREEZE_MINUTES)
def unlock(day: date) -> ViewResponse:
    """Unlock the frozen minutes, which voids the signatures given (rule UNL)."""
    version = get_readable_version(day, None)
    authorize(FREEZE_MINUTES, version.meeting)
    form = UnlockForm(prefix="las-upp-")
    if form.run_on_submit(minutes_services.unlock_minutes, meeting=version.meeting):
        return flash_and_redirect(
            "Protokollet är upplåst. Lås det igen när det är ändrat.", "meetings.workspace", day=day
        )
    return render_signing_page(version, form)
