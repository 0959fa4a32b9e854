"""The signing page: who has signed and how; signing in Klubba or on paper; unlocking."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING, Any, TypeVar

from flask import Blueprint, abort, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services.send_check import check_before_send
from app.documents.files import queries as files
from app.documents.sealing import queries as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office, permission
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, current_actor, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import (
    GET_POST,
    View,
    ViewResponse,
    download_stored,
    flash_and_redirect,
    redirect_to,
)
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.documents import signed_context
from app.meetings.minutes.domain.terms import SIGNER_WORDS, AttestationMethod, signed_for
from app.meetings.minutes.policies import (
    ATTEST_MINUTES,
    FREEZE_MINUTES,
    READ_IMMEDIATE,
    READ_MINUTES,
)
from app.meetings.review import routes as review_routes
from app.meetings.signing import domain, queries, services
from app.meetings.signing.forms import (
    ApproveForm,
    FirstApproveForm,
    PaperForm,
    ReplaceForm,
    SignedForm,
    UnlockForm,
)
from app.meetings.signing.routes import new_app
from app.meetings.signing.services import ways

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from app.documents.sealing.models import PdfExport
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion

pages = Blueprint("signing", __name__, url_prefix="/sammantraden")

WHOLE = "/<day:day>/justering"
IMMEDIATE = "/<day:day>/justering/paragraf/<int:number>"

# See a frozen version, who has signed it, how and when; its signers always.
READ_SIGNING = permission("signing.read", *READ_IMMEDIATE.grants)
# Register what was signed on paper, send the document to a service and take it back.
HANDLE_SIGNING = permission("signing.handle", is_office)


def both(below: str = "", *, methods: Sequence[str] = ("GET",)) -> Callable[[View], View]:
    """Return a decorator that routes a view for both the minutes and a single § (rule IMM)."""
    whole, immediate = (pages.route(rule + below, methods=methods) for rule in (WHOLE, IMMEDIATE))
    return lambda view: immediate(whole(view))


def frozen_version(day: date, number: int | None) -> MinutesVersion:
    """Return the day's frozen version, of the minutes or of one §; 404 while it is a draft.

    403 for a user outside the body, 404 for one who may not read it (rule O5). Its signers get in
    even if their seat has ended since.
    """
    session, actor = db.session(), current_actor()
    meeting = agenda_queries.meeting_on(session, day)
    if number is None:
        found = minutes.current_version(session, meeting.id)
        if found is None:
            _lead_to_the_review(meeting)
        # Check against the version's meeting, which is this one, to avoid loading it again.
        allowed = found is not None and READ_MINUTES.allows(actor, found.meeting)
        if found is not None and found.is_signer(require_actor().person_id):
            authorize(READ_SIGNING, found)
            return found
        authorize(READ_MEETINGS, meeting)
    else:
        immediate = minutes.immediate_versions(session, meeting.id)
        found = next((one for one in immediate if one.paragraph_number == number), None)
        authorize(READ_SIGNING, found)
        allowed = READ_SIGNING.allows(actor, found)
    if found is None or not allowed:
        raise NotFound
    return found


def handled_version(day: date, number: int | None) -> MinutesVersion:
    """Return the day's frozen version if the user may register signatures on it."""
    version = frozen_version(day, number)
    authorize(HANDLE_SIGNING, version)
    return version


def _lead_to_the_review(meeting: Meeting) -> None:
    """Redirect the signers of unlocked minutes to the review page that says why (rule UNL)."""
    before = minutes.voided_versions(db.session(), meeting.id)
    actor = current_actor()
    if before and (
        HANDLE_SIGNING.allows(actor, before[0]) or before[0].is_signer(require_actor().person_id)
    ):
        authorize(READ_SIGNING, before[0])
        if request.method == "POST":
            flash("Inget är sparat, eftersom protokollet har låsts upp.", "warning")
        abort(redirect_to("review.newest", day=meeting.day))


def where(day: date, number: int | None) -> dict[str, Any]:
    """Return the ``url_for`` arguments of the signing pages, for the minutes or one §."""
    return {"day": day} if number is None else {"day": day, "number": number}


def back(sentence: str, day: date, number: int | None, kind: str = "success") -> ViewResponse:
    """Flash a message, and redirect to the signing page."""
    flash(sentence, kind)
    return redirect_to("signing.attestation", **where(day, number))


def page(version: MinutesVersion, refused: Form | None = None) -> ViewResponse:
    """Render the signing page, with status 422 when a form was refused."""
    session, actor = db.session(), require_actor()
    meeting, waiting, number = version.meeting, version.waiting, version.paragraph_number
    office, whole = actor.may(HANDLE_SIGNING, version), number is None
    asks = bool(waiting) and office
    document = queries.attested_document(session, version.id) if not waiting else None
    wrong = refused if refused and refused.summary_errors else None
    shown = render_template(
        "meetings/signing/attestation.html",
        meeting=meeting,
        office=office,
        inside=actor.may(READ_MEETINGS, meeting),
        version=version,
        number=number,
        at=where(meeting.day, number),
        span=version.data.get("paragrafspann", ""),
        rows=(rows := _rows(version)),
        own=next((row["spans"] for row in rows if row["person_id"] == actor.person_id), ""),
        waiting=waiting,
        send_check=check_before_send(
            session, (signer.person_id for signer in waiting), with_entry_links=True
        )
        if asks
        else None,
        dates=minutes.attestation(session, meeting.id),
        today=clock.today(),
        **_outside(version, office=office),
        signed=version.signature_of(actor.person_id) is not None,
        paper=_paper(refused, version) if asks else None,
        printed=sealing.find_export(session, version.file_version_id, sealed=False)
        if asks
        else None,
        returned=SignedForm.submitted_or_blank(refused, "undertecknad-"),
        again=UnlockForm.submitted_or_blank(refused, "las-upp-") if asks and whole else None,
        document=document,
        sealed=sealing.find_export(session, document.id, sealed=True) if document else None,
        wrong=wrong,
        unsaved=minutes.unsaved(session, meeting.id) if office and whole else [],
        voided=minutes.voided_versions(session, meeting.id) if office and whole else [],
        **_own(version, refused),
    )
    return shown, 422 if wrong else 200


def _outside(version: MinutesVersion, *, office: bool) -> dict[str, Any]:
    """Build the page context on the signing methods and the requests to external services."""
    offered = ways.configured().offered
    found = queries.requests_of(db.session(), version.id) if offered.asks_outside else ()
    open_ = [one for one in found if one.finished_at is None]
    person = require_actor().person_id
    remote, upload = offered.remote, offered.upload
    return {
        "explained": {method.value: words for method, words in domain.METHOD_EXPLAINED.items()},
        "offered": offered,
        "names": {
            "remote": remote.name if remote else "e-underskriftstjänsten",
            "uploaded": upload.name if upload else "e-underskriftstjänsten",
        },
        "for_all": next((one for one in open_ if one.person_id is None), None),
        "mine": next((one for one in open_ if one.person_id == person), None),
        "requests": found if office else (),
        "me": str(person),
    }


def _own(version: MinutesVersion, refused: Form | None) -> dict[str, Any]:
    """Build the page context that only a user whose signature is awaited sees."""
    session, actor = db.session(), require_actor()
    if not version.waits_for(actor.person_id):
        return {"sign": None}
    has = accounts.load_second_factors(session, actor.user_id)
    form: ApproveForm | FirstApproveForm
    if has.can_sign:
        form = ApproveForm.submitted_or_blank(refused)
    elif isinstance(refused, FirstApproveForm):
        form = refused
    else:
        form = FirstApproveForm(formdata=None, has_fresh_login=new_app.has_fresh_login())
    form.sha256.data = version.sha256  # the bytes that this page shows
    review_routes.record_signer_reading(session, version, actor)
    return {
        "sign": form,
        "has": has,
        "key": None if has.can_sign else new_app.offer_key(),
        "said": review_routes.list_own_comments(session, version, actor),
        "since": review_routes.link_to_changes(session, version, actor),
        "d": signed_context(version),
    }


def _paper(refused: Form | None, version: MinutesVersion) -> PaperForm:
    form = PaperForm.submitted_or_blank(refused, "papper-").choose_from(version)
    if form is not refused:
        form.attested_on.data = clock.today()
    form.sha256.data = version.sha256
    return form


def _rows(version: MinutesVersion) -> list[dict[str, Any]]:
    spans = signed_for(version.data)
    return [
        {
            "name": signer.name,
            "role": SIGNER_WORDS[signer.role],
            "spans": span,
            "person_id": signer.person_id,
            "given": one,
            "how": domain.how_signed(one) if one else "",
            "on_paper": one is not None and one.method is AttestationMethod.ON_PAPER,
            # What a service has shown itself says how; what a person has read does not.
            "read": one is not None
            and one.method is AttestationMethod.UPLOADED
            and not one.assurance,
        }
        for signer, one, span in zip(version.signers, version.signatures, spans, strict=True)
    ]


@both()
@requires(READ_SIGNING)
def attestation(day: date, number: int | None = None) -> ViewResponse:
    """Show who has signed, and the signing form to a user whose signature is awaited."""
    return page(frozen_version(day, number))


@both(methods=["POST"])
@requires(ATTEST_MINUTES)
def approve(day: date, number: int | None = None) -> ViewResponse:
    """Sign the frozen minutes or § in Klubba, after re-authentication."""
    version = frozen_version(day, number)
    authorize(ATTEST_MINUTES, version)
    form = ApproveForm()
    if form.run_on_submit(services.sign_in_tool, version_id=version.id):
        what = "protokollet" if number is None else "paragrafen"
        return flash_and_redirect(
            f"Du har justerat {what}.", _signed_text(version), **where(day, number)
        )
    return page(frozen_version(day, number), form)


@both("/forsta", methods=["POST"])
@requires(ATTEST_MINUTES)
def approve_first(day: date, number: int | None = None) -> ViewResponse:
    """Sign with an authenticator app that is added at the same time; show the recovery codes."""
    version = frozen_version(day, number)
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
            told=f"Du har justerat {'protokollet' if number is None else 'paragrafen'}.",
            codes=codes,
            onward=url_for(_signed_text(version), **where(day, number)),
        )
    return page(frozen_version(day, number), form)


def _signed_text(version: MinutesVersion) -> str:
    """Return the endpoint of the signed text, or the signing page if the user cannot read it."""
    if not require_actor().may(READ_MINUTES, version.meeting):
        return "signing.attestation"
    return "minutes.read" if version.paragraph_id is None else "minutes.immediate"


@both("/papper", methods=["POST"])
@requires(HANDLE_SIGNING)
def register_paper(day: date, number: int | None = None) -> ViewResponse:
    """Register what one or several have signed on paper."""
    version = handled_version(day, number)
    form = PaperForm(prefix="papper-").choose_from(version)
    if request.form.get("do") == "alla":
        form.choose_everybody(version)
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            _ask_before_the_last(form, version, number)
            made = services.register_paper(
                session, actor=require_actor(), version_id=version.id, **form.service_kwargs
            )
        if not form.summary_errors:
            if not minutes.version(db.session(), version.id).waiting:
                what = "Protokollet är justerat" if number is None else "Paragrafen är justerad"
                return flash_and_redirect(f"{what}.", "publication.board", day=day)
            return back(
                pluralize(
                    len(made), "Underskriften är registrerad.", "underskrifter är registrerade."
                ),
                day,
                number,
            )
    return page(frozen_version(day, number), form)


def _ask_before_the_last(form: PaperForm, version: MinutesVersion, number: int | None) -> None:
    """Refuse to register the last paper signatures until the user confirms checking them."""
    left = {one.person_id for one in version.waiting} - set(form.person_ids.data or ())
    if not left and not form.checked.data:
        what = "protokollet" if number is None else "beslutet"
        raise DomainError("signing.last_on_paper", field="checked", what=what)


@both("/pdf", methods=["POST"])
@requires(HANDLE_SIGNING)
def ask_for_pdf(day: date, number: int | None = None) -> ViewResponse:
    """Request a PDF of the frozen document, to print and sign."""
    version = handled_version(day, number)
    with db.transaction() as session:
        services.ask_for_print(session, version_id=version.id)
    anchor = "signeringstjanst" if request.form.get("till") == "signeringstjanst" else "papper"
    return redirect_to("signing.attestation", **where(day, number), _anchor=anchor)


@pages.post(f"{WHOLE}/las-upp")
@requires(FREEZE_MINUTES)
def unlock(day: date) -> ViewResponse:
    """Unlock the frozen minutes, which voids the signatures given (rule UNL)."""
    version = frozen_version(day, None)
    authorize(FREEZE_MINUTES, version.meeting)
    form = UnlockForm(prefix="las-upp-")
    if form.run_on_submit(minutes_services.unlock, meeting=version.meeting):
        return flash_and_redirect(
            "Protokollet är upplåst. Lås det igen när det är ändrat.", "meetings.workspace", day=day
        )
    return page(version, form)


@both("/underskrift/<int:person_id>")
@requires(READ_SIGNING)
def scan(day: date, person_id: int, number: int | None = None) -> ViewResponse:
    """Download a signature's evidence: the scanned page, or the file that a service returned."""
    version = frozen_version(day, number)
    given = version.signature_of(person_id)
    if given is not None and given.scan_id:
        kept = services.scans(db.session(), version, person_id)
        wanted = request.args.get("fil", len(kept), type=int)
        file = next((one for one in kept if one.number == wanted), kept[-1])
    elif given is not None and given.evidence_id:
        file = files.get_file_version(db.session(), given.evidence_id)
    else:
        raise NotFound
    return download_stored(file)


@both("/underskrift/<int:person_id>/byt", methods=GET_POST)
@requires(HANDLE_SIGNING)
def replace_scan(day: date, person_id: int, number: int | None = None) -> ViewResponse:
    """Upload a replacement for a scanned signature page; the earlier scan is kept."""
    version = handled_version(day, number)
    kept, form = services.scans(db.session(), version, person_id), ReplaceForm()
    if form.run_on_submit(services.replace_scan, version_id=version.id, person_id=person_id):
        return back("Filen är bytt. Den förra finns kvar.", day, number)
    return form.render(
        "meetings/signing/replace_scan.html",
        kept=kept,
        at=where(day, number),
        person_id=person_id,
        name=next(one.name for one in version.signers if one.person_id == person_id),
    )


@both("/last.docx")
@requires(READ_SIGNING)
def frozen_word(day: date, number: int | None = None) -> ViewResponse:
    """Download the exact Word file that everybody signs."""
    return download_stored(frozen_version(day, number).file_version)


@both("/justerat.docx")
@requires(READ_SIGNING)
def word(day: date, number: int | None = None) -> ViewResponse:
    """Download the Word document with the signatures filled in."""
    version = frozen_version(day, number)
    return download_stored(db.or_404(queries.attested_document(db.session(), version.id)))


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Return whether a user may read a PDF export: if they may see its version's signing."""
    version = queries.version_behind(session, export.source_id)
    return version is not None and READ_SIGNING.allows(actor, version)
