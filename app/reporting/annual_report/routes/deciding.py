"""Pages for a document's workflow: freeze, adopt, sign, send, audit and ansvarsfrihet."""

from flask import render_template, request, url_for

from app.association.accounts import queries as accounts
from app.decisions.matters.routes import redirect_to_paragraph
from app.documents.screening import queries as screening
from app.finance.budget import queries as budget
from app.kernel.core.errors import NotFound
from app.kernel.database import db, editing
from app.kernel.http import ui, web
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import pluralize
from app.reporting.annual_report import domain, forms, queries, routes, services
from app.reporting.annual_report.domain import (
    SIGN_DOCUMENT,
    WRITE_DOCUMENT,
    DocumentState,
    PaperKind,
)
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.routes import ONE, done, flaw_lines, load, only_in, pages
from app.reporting.annual_report.services import adopting, sending, signing, writing
from app.reporting.annual_report.services.sending import Recipient

_RENEWED = (
    " Bilagan på dagordningen är utbytt. Har kallelsen skickats får styrelsen ett e-postmeddelande "
    "om det."
)


def _in(year: int, name: str, *states: DocumentState) -> YearDocument:
    return only_in(load(year, name, WRITE_DOCUMENT), *states)


@pages.route(f"{ONE}/las", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def freeze(year: int, name: str) -> ViewResponse:
    """Show the draft's remaining flaws, and freeze it."""
    document = _in(year, name, DocumentState.DRAFTING)
    draft = services.draft_of(db.session(), document)
    form = forms.FreezeForm(version=editing.content_version(draft))
    if form.run_on_submit(adopting.freeze, document_id=document.id):
        renewed = _RENEWED if document.meeting_on else ""
        return done(f"Dokumentet är låst.{renewed}", document)
    flaws = draft.flaws
    return form.render(
        "reporting/annual_report/freeze.html",
        found=document,
        stopping=flaw_lines(document, [one for one in flaws if one.stops]),
        warnings=flaw_lines(document, [one for one in flaws if not one.stops]),
        finds=screening.list_unapproved_findings(db.session(), draft.finds(document.path)),
    )


@pages.route(f"{ONE}/las-upp", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def reopen(year: int, name: str) -> ViewResponse:
    """Ask for confirmation, then turn a frozen proposal back into a draft."""
    found = _in(year, name, DocumentState.PROPOSED)
    if request.method != "POST":
        return render_template("reporting/annual_report/reopen.html", found=found)
    routes.act(adopting.reopen, found)
    return done("Dokumentet är upplåst och följer dagens siffror igen.", found)


@pages.route(f"{ONE}/dagordning", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def place(year: int, name: str) -> ViewResponse:
    """Put the proposal on the agenda of a meeting of the board."""
    found, ahead = (
        _in(year, name, DocumentState.PROPOSED),
        budget.list_open_board_meetings(db.session()),
    )
    form = forms.PlaceForm(data={"meeting_id": ahead[0].meeting_id if ahead else None})
    form.meeting_id.choices = {str(one.meeting_id): ui.full_date(one.held_on) for one in ahead}
    if form.run_on_submit(adopting.place, document_id=found.id):
        return done(f"Ärendet står på dagordningen den {ui.long_date(found.meeting_on)}.", found)
    told = "Kallelsen är skickad. Ledamöterna ser ärendet när du skickar en ny."
    summoned = {str(one.meeting_id): told for one in ahead if one.summoned}
    return form.render("reporting/annual_report/place.html", found=found, summoned=summoned)


@pages.route(f"{ONE}/beslut", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def decision(year: int, name: str) -> ViewResponse:
    """Redirect to the § where the board's ruling is entered (rule DEC)."""
    own_page = url_for("annual_report.document", year=year, name=name)
    return redirect_to_paragraph(load(year, name, WRITE_DOCUMENT).case_id, own_page)


def _after_signing(found: YearDocument, sentence: str) -> ViewResponse:
    whole = " Nu är årsredovisningen undertecknad och förseglas." if found.signed_on else ""
    return done(sentence + whole, found)


@pages.route(f"{ONE}/skriv-under", methods=GET_POST)
@requires(SIGN_DOCUMENT)
def sign(year: int, name: str) -> ViewResponse:
    """Sign the adopted årsredovisning after strong login."""
    session, actor, found = db.session(), require_actor(), load(year, name, SIGN_DOCUMENT)
    me = [one for one in queries.awaited(session, found) if one.person_id == actor.person_id]
    if not me:
        return web.redirect_to("annual_report.document", year=year, name=name)
    form = forms.SignForm(data={"sha256": db.or_404(found.frozen).sha256})
    if form.run_on_submit(signing.sign, document_id=found.id):
        return _after_signing(found, "Du har undertecknat.")
    return form.render(
        "reporting/annual_report/sign.html",
        found=found,
        me=me[0],
        attestation=queries.frozen_paper(found).attestation,
        changed=services.changed_since(session, found),
        has=accounts.load_second_factors(session, actor.user_id),
    )


def _names(found: YearDocument) -> dict[str, str]:
    awaited = queries.awaited(db.session(), found)
    return {str(one.person_id): f"{one.name}, {one.function}" for one in awaited}


@pages.route(f"{ONE}/pa-papper", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def on_paper(year: int, name: str) -> ViewResponse:
    """Record signatures that were made on paper."""
    document = _in(year, name, DocumentState.ADOPTED)
    form = forms.PaperForm(version=document.frozen_id)
    form.person_ids.choices = _names(document)
    if form.run_on_submit(signing.sign_on_paper, document_id=document.id):
        return _after_signing(document, "Underskrifterna är registrerade.")
    return form.render("reporting/annual_report/on_paper.html", found=document)


@pages.route(f"{ONE}/skriver-inte-under", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def excuse(year: int, name: str) -> ViewResponse:
    """Record that a regular board member does not sign, and why."""
    found, form = _in(year, name, DocumentState.ADOPTED), forms.ExcuseForm()
    form.person_id.choices = _names(found)
    if form.run_on_submit(signing.excuse, document_id=found.id):
        return _after_signing(found, "Anteckningen är sparad.")
    return form.render("reporting/annual_report/excuse.html", found=found)


@pages.post(f"{ONE}/underskrifter/<int:signature_id>/ta-bort")
@requires(WRITE_DOCUMENT)
def take_back(year: int, name: str, signature_id: int) -> ViewResponse:
    """Remove a paper signature or an excuse that the office recorded."""
    found = load(year, name, WRITE_DOCUMENT)
    routes.act(signing.take_back, found, signature_id=signature_id)
    return done("Anteckningen är borttagen, och underskriften väntas igen.", found)


@pages.route(f"{ONE}/ratta", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def correct(year: int, name: str) -> ViewResponse:
    """Ask for a reason, then start a corrected version of an adopted document."""
    decided = DocumentState.ADOPTED, DocumentState.SIGNED, DocumentState.AUDITED
    found, form = _in(year, name, *decided), forms.CorrectionForm()
    if form.run_on_submit(writing.begin_correction, document_id=found.id):
        return done("En rättad version är påbörjad.", found)
    return form.render("reporting/annual_report/correct.html", found=found)


_AUDITED = (DocumentState.AUDITED, DocumentState.CLOSED)


def _send_form(found: YearDocument) -> forms.SendForm:
    """Build the recipient form, ticking those that have not been sent the current files."""
    session = db.session()
    addresses = budget.map_emails_by_member(session) | queries.last_addresses(session)
    members = {
        f"m{one.member_id}": Recipient(one.name, addresses.get(one.member_id, ""), one.member_id)
        for one in queries.discharges(session, found.year)
    }
    auditors = {
        f"r{one.person_id}": Recipient(f"{one.name}, revisor", one.email)
        for one in queries.auditors(session)
    }
    have = {one.name for one in found.sendings if one.audit_id == found.audit_id}
    usual = members if found.audit_id or found.kind is PaperKind.PLAN else members | auditors
    ticked = [key for key, one in usual.items() if one.name not in have]
    version = editing.content_version((found.final_id, found.audit_id))
    return forms.send_form(members | auditors, ticked, version)


@pages.route(f"{ONE}/skicka", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def send(year: int, name: str) -> ViewResponse:
    """E-mail the final document to members and auditors."""
    found = load(year, name, WRITE_DOCUMENT)
    if found.final_id is None:
        return web.redirect_to("annual_report.document", year=year, name=name)
    form = _send_form(found)
    if form.validate_on_submit():
        letters = form.run_for_result(
            sending.send,
            actor=require_actor(),
            document_id=found.id,
            recipients=form.recipients(),
            message=form.message.data or "",
            release_reason=form.release_reason.data or "",
        )
        if letters:
            return done(f"{pluralize(letters, 'Ett meddelande', 'meddelanden')} skickas nu.", found)
        if letters == 0:
            return done("Mottagarna har redan fått samma handlingar i dag.", found)
    file = queries.best_file(db.session(), found)
    changed = services.changed_since(db.session(), found)
    finds = secrecy.list_findings(db.session(), found, secrecy.Outlet.MAIL)
    return form.render(
        "reporting/annual_report/send.html", found=found, file=file, changed=changed, finds=finds
    )


@pages.get(f"{ONE}/ansvarsfrihet")
@requires(domain.READ_DOCUMENT)
def discharges(year: int, name: str) -> ViewResponse:
    """Show each member's decision on ansvarsfrihet."""
    found = only_in(load(year, name, domain.READ_DOCUMENT), *_AUDITED)
    return render_template(
        "reporting/annual_report/discharges.html",
        found=found,
        answers=queries.members_answers(db.session(), found),
        may_write=require_actor().may(WRITE_DOCUMENT),
    )


@pages.route(f"{ONE}/ansvarsfrihet/<int:member_id>", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def discharge(year: int, name: str, member_id: int) -> ViewResponse:
    """Record, correct or remove one member's decision on ansvarsfrihet."""
    found = _in(year, name, *_AUDITED)
    rows = queries.discharges(db.session(), year)
    row = db.or_404(next((one for one in rows if one.member_id == member_id), None))
    granted = {True: "yes", False: "no", None: None}[row.granted]
    stored = {"granted": granted, "day": row.decided_on, "remark": row.remark}
    form = forms.DischargeForm(data=stored, version=sending.version_of(row))
    at = {"document_id": found.id, "member_id": member_id}
    if request.form.get("do") == "remove":
        if row.decided_on and form.is_stale():
            return web.redirect_to(".discharge", year=year, name=name, member_id=member_id)
        with db.transaction() as session:
            sending.remove_discharge(session, actor=require_actor(), **at)
        return done(f"Beslutet från {row.name} är borttaget.", found, "discharges")
    if form.run_on_submit(sending.note_discharge, **at):
        return done(f"Beslutet från {row.name} är registrerat.", found, "discharges")
    form.version.data = sending.version_of(row)
    return form.render("reporting/annual_report/discharge.html", found=found, row=row)


@pages.post(f"{ONE}/publicera")
@requires(WRITE_DOCUMENT)
def publish(year: int, name: str) -> ViewResponse:
    """Publish or unpublish the document, asking first if it names a secret initiative."""
    found, shown = load(year, name, WRITE_DOCUMENT), request.form.get("public") == "yes"
    form = forms.PublishForm(version=queries.publication_version(db.session(), found))
    if shown and not found.published_on and form.is_stale():
        return web.redirect_to("annual_report.document", year=year, name=name)
    if shown and (finds := secrecy.list_findings(db.session(), found, secrecy.Outlet.WEB)):
        is_answer = form.release_reason.name in request.form
        at = {"document_id": found.id, "public": True}
        if not (is_answer and form.run_on_submit(sending.publish, **at)):
            return form.render("reporting/annual_report/publish.html", found=found, finds=finds)
    else:
        routes.act(sending.publish, found, public=shown)
    if shown and not all(report.published_on for report in found.audits):
        sentence = "Dokumentet är publicerat. En revisionsberättelse behöver granskas först."
        return done(sentence, found, _anchor="revision")
    return done("Dokumentet är publicerat." if shown else "Dokumentet visas inte längre.", found)


@pages.get("/arsredovisningar")
@requires(PUBLIC)
def public() -> ViewResponse:
    """List the association's published documents, without a login."""
    return render_template(
        "reporting/annual_report/public.html", published=secrecy.list_public(db.session())
    )


@pages.get(f"/arsredovisningar/{routes.YEAR}/{routes.NAME}")
@requires(PUBLIC)
def public_file(year: int, name: str) -> ViewResponse:
    """Download a published document, as the sealed PDF once there is one."""
    found = queries.find(db.session(), routes.KINDS[name], year)
    if found is None or not secrecy.is_public(db.session(), found):
        raise NotFound
    return web.download_stored(queries.best_file(db.session(), found))
