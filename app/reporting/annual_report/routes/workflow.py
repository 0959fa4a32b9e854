"""Pages for a document's workflow: freeze, adopt, sign, send, audit and ansvarsfrihet."""

from flask import flash, make_response, redirect, render_template, request, url_for

from app.association.accounts import queries as accounts
from app.association.organisation.queries import map_member_addresses
from app.decisions.matters.routes import find_paragraph_url
from app.documents.screening import queries as screening
from app.documents.sealing import services as sealing
from app.documents.sealing.services.email_pdfs import can_convert
from app.documents.signed_papers.services import compare_upload
from app.finance.budget import queries as budget
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.services.contents_pages import measures_pages
from app.kernel.core.errors import NotFound
from app.kernel.database import db, edit_conflicts
from app.kernel.http import ui, web
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import pluralize
from app.reporting.annual_report import forms, queries, routes, services
from app.reporting.annual_report.domain.states import (
    READ_DOCUMENT,
    SIGN_DOCUMENT,
    WRITE_DOCUMENT,
    DocumentState,
    Signatory,
)
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.queries.signers import list_excusable_signers, list_paper_signers
from app.reporting.annual_report.routes import DOCUMENT_PATH, page_helpers, pages
from app.reporting.annual_report.routes.page_helpers import (
    build_flaw_rows,
    get_document_or_404,
    redirect_unless_state,
    redirect_with_message,
)
from app.reporting.annual_report.services import adoption, audits, dispatch, drafts, signatures
from app.reporting.annual_report.services.dispatch import Recipient

_ANNEX_REPLACED_MESSAGE = (
    " Bilagan på dagordningen är utbytt. Har kallelsen skickats får styrelsen ett e-postmeddelande om det."
)


def _get_document_in_state(year: int, slug: str, *states: DocumentState) -> YearDocument:
    """Load a document with write permission; redirect unless it is in a given state."""
    return redirect_unless_state(get_document_or_404(year, slug, WRITE_DOCUMENT), *states)


@pages.route(f"{DOCUMENT_PATH}/las", methods=GET_POST)
@requires(WRITE_DOCUMENT)
@measures_pages
def freeze(year: int, name: str) -> ViewResponse:
    """Show the draft's remaining flaws, and freeze it."""
    document = _get_document_in_state(year, name, DocumentState.DRAFTING)
    draft = services.build_draft(db.session(), document)
    form = forms.FreezeForm(version=edit_conflicts.content_version(draft))
    carried_over = [(section, draft.chapter(section)) for section in draft.confirmable_sections]
    if not (carried_over or draft.outdated_texts):
        del form.confirms_texts
    if form.run_on_submit(adoption.freeze_document, document_id=document.id):
        annex_note = _ANNEX_REPLACED_MESSAGE if document.meeting_on else ""
        return redirect_with_message(f"Dokumentet är låst.{annex_note}", document)
    flaws = [flaw for flaw in draft.flaws if not flaw.is_confirmable]
    return form.render(
        "reporting/annual_report/freeze.html",
        document=document,
        sections=draft.sections,
        carried_over=carried_over,
        outdated_texts=draft.outdated_texts.values(),
        stopping=build_flaw_rows(document, [flaw for flaw in flaws if flaw.stops]),
        warnings=build_flaw_rows(document, [flaw for flaw in flaws if not flaw.stops]),
        findings=screening.list_unapproved_findings(db.session(), draft.scan_for_personal_numbers(document.path)),
    )


@pages.route(f"{DOCUMENT_PATH}/las-upp", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def reopen(year: int, name: str) -> ViewResponse:
    """Ask for confirmation, then turn a frozen proposal back into a draft."""
    document = _get_document_in_state(year, name, DocumentState.PROPOSED)
    if request.method != "POST":
        return render_template("reporting/annual_report/reopen.html", document=document)
    page_helpers.run_document_service(adoption.reopen_document, document)
    return redirect_with_message("Dokumentet är upplåst och följer dagens siffror igen.", document)


@pages.route(f"{DOCUMENT_PATH}/dagordning", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def place(year: int, name: str) -> ViewResponse:
    """Put the proposal on the agenda of a meeting of the board."""
    document = _get_document_in_state(year, name, DocumentState.PROPOSED)
    meetings = budget.list_open_board_meetings(db.session())
    form = forms.PlaceForm(data={"meeting_id": meetings[0].meeting_id if meetings else None})
    form.meeting_id.choices = {str(meeting.meeting_id): ui.full_date(meeting.held_on) for meeting in meetings}
    if form.run_on_submit(adoption.place_on_agenda, document_id=document.id):
        return redirect_with_message(f"Ärendet står på dagordningen den {ui.long_date(document.meeting_on)}.", document)
    summoned_hint = "Kallelsen är skickad. Ledamöterna ser ärendet när du skickar en ny."
    hints_by_meeting = {str(meeting.meeting_id): summoned_hint for meeting in meetings if meeting.summoned}
    return form.render("reporting/annual_report/place.html", document=document, summoned=hints_by_meeting)


@pages.get(f"{DOCUMENT_PATH}/beslut")
@requires(WRITE_DOCUMENT)
def decision(year: int, name: str) -> ViewResponse:
    """Redirect to the § where the board's ruling is entered (rule DEC)."""
    paragraph_url = find_paragraph_url(db.session(), get_document_or_404(year, name, WRITE_DOCUMENT).case_id)
    return make_response(redirect(paragraph_url or url_for("annual_report.document", year=year, name=name), 303))


def _redirect_after_signing(document: YearDocument, message: str) -> ViewResponse:
    completion_note = " Nu är årsredovisningen undertecknad och förseglas." if document.signed_on else ""
    return redirect_with_message(message + completion_note, document)


@pages.route(f"{DOCUMENT_PATH}/skriv-under", methods=GET_POST)
@requires(SIGN_DOCUMENT)
def sign(year: int, name: str) -> ViewResponse:
    """Sign the adopted årsredovisning after strong login."""
    session, actor, document = (db.session(), require_actor(), get_document_or_404(year, name, SIGN_DOCUMENT))
    awaited = queries.list_awaited_signers(session, document)
    me = next((signer for signer in awaited if signer.person_id == actor.person_id), None)
    if me is None:
        return web.redirect_to("annual_report.document", year=year, name=name)
    form = forms.SignForm(data={"sha256": db.require(document.frozen).sha256})
    if form.run_on_submit(signatures.sign_document, document_id=document.id):
        return _redirect_after_signing(document, "Du har undertecknat.")
    return form.render(
        "reporting/annual_report/sign.html",
        document=document,
        me=me,
        attestation=queries.load_frozen_paper(document).attestation,
        changed=services.find_changes_since_freeze(session, document),
        factors=accounts.load_second_factors(session, actor.user_id),
    )


def _build_signer_choices(signers: list[Signatory]) -> dict[str, str]:
    return {str(signer.person_id): f"{signer.name}, {signer.function}" for signer in signers}


@pages.route(f"{DOCUMENT_PATH}/pa-papper", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def on_paper(year: int, name: str) -> ViewResponse:
    """Record signatures that were made on paper."""
    document = _get_document_in_state(year, name, DocumentState.ADOPTED)
    form = forms.PaperForm(version=document.frozen_id)
    form.person_ids.choices = _build_signer_choices(list_paper_signers(db.session(), document))
    check = None
    if form.validate_on_submit():
        check = form.run_unlocked(compare_upload, form.file.data, request.form, locked=db.require(document.frozen))
    if check and form.run_on_submit(signatures.sign_on_paper, document_id=document.id, check=check):
        if check.warning:
            flash(check.warning, "warning")
        return _redirect_after_signing(document, "Underskrifterna är registrerade.")
    return form.render(
        "reporting/annual_report/on_paper.html", document=document, check=check, offers_pdf=can_convert()
    )


@pages.post(f"{DOCUMENT_PATH}/pdf")
@requires(WRITE_DOCUMENT)
def print_pdf(year: int, name: str) -> ViewResponse:
    """Order a PDF of the adopted text, to print and sign."""
    document = _get_document_in_state(year, name, DocumentState.ADOPTED)
    with db.transaction() as session:
        export = sealing.request_pdf(session, source=db.require(document.frozen), sealed=False, is_awaited=True)
    return web.redirect_to("sealing.pdf", export_id=export.id)


@pages.route(f"{DOCUMENT_PATH}/skriver-inte-under", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def excuse(year: int, name: str) -> ViewResponse:
    """Record that a regular board member does not sign, and why."""
    document, form = _get_document_in_state(year, name, DocumentState.ADOPTED), forms.ExcuseForm()
    form.person_id.choices = _build_signer_choices(list_excusable_signers(db.session(), document))
    if form.run_on_submit(signatures.excuse_signer, document_id=document.id):
        return _redirect_after_signing(document, "Anteckningen är sparad.")
    return form.render("reporting/annual_report/excuse.html", document=document)


@pages.post(f"{DOCUMENT_PATH}/fardigstall")
@requires(WRITE_DOCUMENT)
def finish(year: int, name: str) -> ViewResponse:
    """Finalize an årsredovisning that awaits nobody since a seat was corrected."""
    document = get_document_or_404(year, name, WRITE_DOCUMENT)
    page_helpers.run_document_service(signatures.finish_signing, document)
    return _redirect_after_signing(document, "Underskrifterna är kontrollerade.")


@pages.post(f"{DOCUMENT_PATH}/underskrifter/<int:signature_id>/ta-bort")
@requires(WRITE_DOCUMENT)
def take_back(year: int, name: str, signature_id: int) -> ViewResponse:
    """Remove a paper signature or an excuse that the office recorded."""
    document = get_document_or_404(year, name, WRITE_DOCUMENT)
    page_helpers.run_document_service(signatures.remove_recorded_signature, document, signature_id=signature_id)
    return redirect_with_message("Anteckningen är borttagen, och underskriften väntas igen.", document)


@pages.route(f"{DOCUMENT_PATH}/ratta", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def correct(year: int, name: str) -> ViewResponse:
    """Ask for a reason, then start a corrected version of an adopted document."""
    adopted_states = DocumentState.ADOPTED, DocumentState.SIGNED, DocumentState.AUDITED
    document, form = _get_document_in_state(year, name, *adopted_states), forms.CorrectionForm()
    if form.run_on_submit(drafts.begin_correction, document_id=document.id):
        return redirect_with_message("En rättad version är påbörjad.", document)
    return form.render("reporting/annual_report/correct.html", document=document)


_AUDITED_STATES = (DocumentState.AUDITED, DocumentState.CLOSED)


def _build_send_form(document: YearDocument) -> forms.SendForm:
    """Build the recipient form, ticking those that have not been sent the current files."""
    session = db.session()
    addresses = map_member_addresses(session)
    members = {
        f"m{member.member_id}": Recipient(member.name, addresses.get(member.member_id, ""), member.member_id)
        for member in queries.list_discharge_rows(session, document.year)
    }
    auditors = {
        f"r{auditor.person_id}": Recipient(f"{auditor.name}, revisor", auditor.email)
        for auditor in queries.list_current_auditors(session)
    }
    already_sent_names = {sent.name for sent in document.sendings if sent.audit_id == document.audit_id}
    default_recipients = members if document.audit_id or document.kind is PaperKind.PLAN else members | auditors
    ticked = [key for key, recipient in default_recipients.items() if recipient.name not in already_sent_names]
    version = edit_conflicts.content_version((document.final_id, document.audit_id))
    return forms.build_send_form(members | auditors, ticked, version)


@pages.route(f"{DOCUMENT_PATH}/skicka", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def send(year: int, name: str) -> ViewResponse:
    """E-mail the final document to members and auditors."""
    document = get_document_or_404(year, name, WRITE_DOCUMENT)
    if document.final_id is None:
        return web.redirect_to("annual_report.document", year=year, name=name)
    form = _build_send_form(document)
    if form.validate_on_submit():
        email_count = form.run_for_result(
            dispatch.send_document,
            actor=require_actor(),
            document_id=document.id,
            recipients=form.recipients(),
            message=form.message.data or "",
            release_reason=form.release_reason.data or "",
        )
        if email_count:
            return redirect_with_message(
                f"{pluralize(email_count, 'Ett meddelande', 'meddelanden')} skickas nu.", document
            )
        if email_count == 0:
            return redirect_with_message("Mottagarna har redan fått samma handlingar i dag.", document)
    file = queries.get_final_file(db.session(), document)
    changed = services.find_changes_since_freeze(db.session(), document)
    findings = [
        *secrecy.list_findings(db.session(), document, secrecy.Outlet.MAIL),
        *audits.list_mail_findings(db.session(), document),
    ]
    return form.render(
        "reporting/annual_report/send.html", document=document, file=file, changed=changed, findings=findings
    )


@pages.get(f"{DOCUMENT_PATH}/ansvarsfrihet")
@requires(READ_DOCUMENT)
def discharges(year: int, name: str) -> ViewResponse:
    """Show each member's decision on ansvarsfrihet."""
    document = redirect_unless_state(get_document_or_404(year, name, READ_DOCUMENT), *_AUDITED_STATES)
    return render_template(
        "reporting/annual_report/discharges.html",
        document=document,
        answers=queries.list_member_answers(db.session(), document),
        may_write=require_actor().may(WRITE_DOCUMENT),
    )


@pages.route(f"{DOCUMENT_PATH}/ansvarsfrihet/<int:member_id>", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def discharge(year: int, name: str, member_id: int) -> ViewResponse:
    """Record, correct or remove one member's decision on ansvarsfrihet."""
    document = _get_document_in_state(year, name, *_AUDITED_STATES)
    rows = queries.list_discharge_rows(db.session(), year)
    row = db.or_404(next((candidate for candidate in rows if candidate.member_id == member_id), None))
    granted = {True: "yes", False: "no", None: None}[row.granted]
    initial_values = {"granted": granted, "day": row.decided_on, "remark": row.remark}
    form = forms.DischargeForm(
        data=initial_values,
        version=dispatch.discharge_version(row),
        owner_id=document.id,
        owner_part=f"discharge:{member_id}",
    )
    service_args = {"document_id": document.id, "member_id": member_id}
    if request.form.get("do") == "remove":
        if row.decided_on and form.is_stale():
            return web.redirect_to(".discharge", year=year, name=name, member_id=member_id)
        with db.transaction() as session:
            dispatch.remove_discharge(session, actor=require_actor(), **service_args)
        return redirect_with_message(f"Beslutet från {row.name} är borttaget.", document, "discharges")
    if form.run_on_submit(dispatch.record_discharge, **service_args):
        return redirect_with_message(f"Beslutet från {row.name} är registrerat.", document, "discharges")
    form.version.data = dispatch.discharge_version(row)
    return form.render("reporting/annual_report/discharge.html", document=document, row=row)


@pages.post(f"{DOCUMENT_PATH}/publicera")
@requires(WRITE_DOCUMENT)
def publish(year: int, name: str) -> ViewResponse:
    """Publish or unpublish the document, asking first if it names a secret initiative."""
    document, make_public = (get_document_or_404(year, name, WRITE_DOCUMENT), request.form.get("public") == "yes")
    form = forms.PublishForm(version=queries.publication_version(document))
    if make_public and not document.published_on and form.is_stale():
        return web.redirect_to("annual_report.document", year=year, name=name)
    if make_public and (findings := secrecy.list_findings(db.session(), document, secrecy.Outlet.WEB)):
        is_answer = form.release_reason.name in request.form
        service_args = {"document_id": document.id, "public": True}
        if not (is_answer and form.run_on_submit(dispatch.set_published, **service_args)):
            return form.render("reporting/annual_report/publish.html", document=document, findings=findings)
    else:
        page_helpers.run_document_service(dispatch.set_published, document, public=make_public)
    if make_public and not all(report.published_on for report in document.audits):
        message = "Dokumentet är publicerat. En revisionsberättelse behöver granskas först."
        return redirect_with_message(message, document, _anchor="revision")
    return redirect_with_message(
        "Dokumentet är publicerat." if make_public else "Dokumentet visas inte längre.", document
    )


@pages.get("/arsredovisningar")
@requires(PUBLIC)
def public() -> ViewResponse:
    """List the association's published documents, without a login."""
    return render_template("reporting/annual_report/public.html", published=secrecy.list_public_documents(db.session()))


@pages.get(f"/arsredovisningar/{routes.YEAR_SEGMENT}/{routes.KIND_SEGMENT}")
@requires(PUBLIC)
def public_file(year: int, name: str) -> ViewResponse:
    """Download a published document, as the sealed PDF once there is one."""
    document = queries.find_document(db.session(), routes.KINDS_BY_SLUG[name], year)
    if document is None or not secrecy.is_public(db.session(), document):
        raise NotFound
    approval = secrecy.find_approval(db.session(), document, secrecy.Outlet.WEB)
    return web.download_stored(queries.get_final_file(db.session(), document), approval)
