"""From a draft to a signed document: freezing, the agenda, the §, the signatures."""

from flask import render_template, request

from app.accounts import queries as accounts
from app.annual_report import forms, queries, services
from app.annual_report.domain import DocumentState
from app.annual_report.models import YearDocument
from app.annual_report.policies import SIGN_DOCUMENT, WRITE_DOCUMENT
from app.annual_report.routes.loading import BOTH, ONE, done, load, only_in, pages
from app.annual_report.routes.workspace import flaw_lines
from app.annual_report.services.adopting import meetings_ahead
from app.kernel import db, ui, web
from app.kernel.authz import acting, requires
from app.kernel.web import Answer
from app.release import queries as release

_RENEWED = " Bilagan på dagordningen är utbytt. Har kallelsen gått får styrelsen ett mejl om det."


def _in(year: int, name: str, state: DocumentState) -> YearDocument:
    return only_in(load(year, name, WRITE_DOCUMENT), state)


@pages.route(f"{ONE}/las", methods=BOTH)
@requires(WRITE_DOCUMENT)
def freeze(year: int, name: str) -> Answer:
    """Show what is left to do, and freeze the document."""
    found, form = _in(year, name, DocumentState.DRAFTING), forms.FreezeForm()
    if form.validate_on_submit() and form.does(
        services.freeze,
        actor=acting(),
        document_id=found.id,
        release_reason=form.release_reason.data or "",
    ):
        renewed = _RENEWED if found.meeting_on else ""
        return done(f"Dokumentet är låst.{renewed}", found)
    draft = services.draft_of(db.session(), found)
    flaws = draft.flaws
    return form.rendered(
        "annual_report/freeze.html",
        found=found,
        stopping=flaw_lines(found, [one for one in flaws if one.stops]),
        warnings=flaw_lines(found, [one for one in flaws if not one.stops]),
        finds=release.undecided(db.session(), draft.finds(found.path)),
    )


@pages.route(f"{ONE}/las-upp", methods=BOTH)
@requires(WRITE_DOCUMENT)
def reopen(year: int, name: str) -> Answer:
    """Ask, then make a draft of a proposal."""
    found = _in(year, name, DocumentState.PROPOSED)
    if request.method != "POST":
        return render_template("annual_report/reopen.html", found=found)
    with db.transaction() as session:
        services.reopen(session, actor=acting(), document_id=found.id)
    return done("Dokumentet är upplåst och följer dagens siffror igen.", found)


@pages.route(f"{ONE}/dagordning", methods=BOTH)
@requires(WRITE_DOCUMENT)
def place(year: int, name: str) -> Answer:
    """Put the proposal on the agenda of a meeting of the board."""
    found, ahead = _in(year, name, DocumentState.PROPOSED), meetings_ahead(db.session())
    form = forms.PlaceForm(data={"meeting_id": ahead[0].meeting_id if ahead else None})
    form.meeting_id.choices = {str(one.meeting_id): ui.swedish_date(one.held_on) for one in ahead}
    if form.validate_on_submit() and form.does(
        services.place, actor=acting(), document_id=found.id, meeting_id=form.meeting_id.data
    ):
        return done(f"Ärendet står på dagordningen den {ui.long_date(found.meeting_on)}.", found)
    told = "Kallelsen är skickad. Ledamöterna ser ärendet när du skickar en ny."
    summoned = {str(one.meeting_id): told for one in ahead if one.summoned}
    return form.rendered("annual_report/place.html", found=found, summoned=summoned)


@pages.route(f"{ONE}/beslut", methods=BOTH)
@requires(WRITE_DOCUMENT)
def decision(year: int, name: str) -> Answer:
    """Show the attested § that waits, and ask what it means."""
    found, form = _in(year, name, DocumentState.PROPOSED), forms.DecisionForm()
    came = queries.paragraph(db.session(), found)
    if came is None:
        return web.see_other("annual_report.document", year=year, name=name)
    adopts = form.adopts.data == "yes"
    if form.validate_on_submit() and form.does(
        services.state_decision, actor=acting(), document_id=found.id, adopts=adopts
    ):
        return done("Dokumentet är fastställt." if adopts else "Dokumentet är upplåst.", found)
    return form.rendered("annual_report/decision.html", found=found, came=came)


def _after_signing(found: YearDocument, sentence: str) -> Answer:
    whole = " Nu är årsredovisningen underskriven och förseglas." if found.signed_on else ""
    return done(sentence + whole, found)


@pages.route(f"{ONE}/skriv-under", methods=BOTH)
@requires(SIGN_DOCUMENT)
def sign(year: int, name: str) -> Answer:
    """Sign the adopted årsredovisning after strong login."""
    session, actor, found = db.session(), acting(), load(year, name, SIGN_DOCUMENT)
    me = [one for one in queries.awaited(session, found) if one.person_id == actor.person_id]
    if not me:
        return web.see_other("annual_report.document", year=year, name=name)
    form = forms.SignForm(data={"sha256": db.required(found.frozen).sha256})
    if form.validate_on_submit() and form.does(
        services.sign,
        actor=actor,
        document_id=found.id,
        sha256=form.sha256.data or "",
        **form.strong,
    ):
        return _after_signing(found, "Du har skrivit under.")
    return form.rendered(
        "annual_report/sign.html",
        found=found,
        me=me[0],
        changed=services.changed_since(session, found),
        has=accounts.second_factors(session, actor.user_id),
    )


def _names(found: YearDocument) -> dict[str, str]:
    awaited = queries.awaited(db.session(), found)
    return {str(one.person_id): f"{one.name}, {one.function}" for one in awaited}


@pages.route(f"{ONE}/pa-papper", methods=BOTH)
@requires(WRITE_DOCUMENT)
def on_paper(year: int, name: str) -> Answer:
    """Note signatures on paper."""
    found, form = _in(year, name, DocumentState.ADOPTED), forms.PaperForm()
    form.person_ids.choices = _names(found)
    if form.validate_on_submit() and form.does(
        services.sign_on_paper,
        actor=acting(),
        document_id=found.id,
        person_ids=form.person_ids.data or (),
        day=form.day.data,
        scan=forms.upload(form.file),
    ):
        return _after_signing(found, "Underskrifterna är införda.")
    return form.rendered("annual_report/on_paper.html", found=found)


@pages.route(f"{ONE}/skriver-inte-under", methods=BOTH)
@requires(WRITE_DOCUMENT)
def excuse(year: int, name: str) -> Answer:
    """Note that a regular does not sign."""
    found, form = _in(year, name, DocumentState.ADOPTED), forms.ExcuseForm()
    form.person_id.choices = _names(found)
    if form.validate_on_submit() and form.does(
        services.excuse,
        actor=acting(),
        document_id=found.id,
        person_id=form.person_id.data,
        reason=form.reason.data or "",
    ):
        return _after_signing(found, "Anteckningen är sparad.")
    return form.rendered("annual_report/excuse.html", found=found)


@pages.post(f"{ONE}/underskrifter/<int:signature_id>/ta-bort")
@requires(WRITE_DOCUMENT)
def take_back(year: int, name: str, signature_id: int) -> Answer:
    """Take back what the office has noted about a signature."""
    found = load(year, name, WRITE_DOCUMENT)
    with db.transaction() as session:
        services.take_back(session, actor=acting(), document_id=found.id, signature_id=signature_id)
    return done("Anteckningen är borttagen, och underskriften väntas igen.", found)


@pages.route(f"{ONE}/ratta", methods=BOTH)
@requires(WRITE_DOCUMENT)
def correct(year: int, name: str) -> Answer:
    """Ask why, then begin a corrected version of an adopted document."""
    decided = DocumentState.ADOPTED, DocumentState.SIGNED, DocumentState.AUDITED
    found, form = only_in(load(year, name, WRITE_DOCUMENT), *decided), forms.CorrectionForm()
    if form.validate_on_submit() and form.does(
        services.begin_correction,
        actor=acting(),
        document_id=found.id,
        reason=form.reason.data or "",
    ):
        return done("En rättad version är påbörjad.", found)
    return form.rendered("annual_report/correct.html", found=found)
