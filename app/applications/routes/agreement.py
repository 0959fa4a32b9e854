"""The decision letter, and the agreement from draft to signed."""

from collections.abc import Callable
from typing import Any

from flask import flash, render_template, request
from sqlalchemy.orm import Session

from app.applications import domain, notifications, routes
from app.applications.documents.board import Context, board_filename
from app.applications.domain import Access, AgreementState, tailoring
from app.applications.forms.board import AgreementForm, LetOutForm, SigningForm, agreement_form
from app.applications.models import Agreement, Application, ApplicationDecision
from app.applications.policies import HANDLE_APPLICATION, READ_APPLICATION
from app.applications.queries import changing, deciding
from app.applications.services import agreeing, lettering
from app.applications.services.changing import welcome_owner
from app.documents.domain import DOCX
from app.documents.engine import Rendered
from app.kernel import db, settings
from app.kernel.authz import acting, requires
from app.kernel.errors import DomainError, NotFound, sentence
from app.kernel.finding import Find, in_data
from app.kernel.web import Answer, download
from app.release import queries as release_queries
from app.release import services as release

_AGREEMENT = f"{routes.ONE}/overenskommelse"
_RELEASE = "release"


@routes.pages.route(f"{routes.ONE}/beslutsmeddelande", methods=["GET", "POST"])
@requires(HANDLE_APPLICATION)
def letter(application_id: int) -> Answer:
    """Read the letter about the decision, and send it."""
    session = db.session()
    found, _ = routes.opened(application_id, HANDLE_APPLICATION)
    if request.form.get("do") == _RELEASE:
        _let_out(found, _letter(found)[1])
        return routes.see_page("applications.letter", found.id)
    if request.method == "POST":
        with db.transaction() as writing:
            lettering.send_letter(writing, actor=acting(), application_id=found.id)
        told = routes.if_sent(found, "Beslutsmeddelandet är registrerat och skickat.")
        return routes.see_page("applications.letter", found.id, told)
    row, context = _letter(found)
    return render_template(
        "applications/letter.html",
        application=found,
        d=context,
        row=row,
        sent=deciding.letter(session, row.id),
        recipients=[one for one in notifications.recipients(session, found) if one.email],
        granting=found.outcome in domain.GRANTED,
        agreement=deciding.agreement(session, found.id),
        inside=_inside(found, context),
        let_out_form=LetOutForm(formdata=None),
    )


def _finds(application: Application, context: Context) -> list[Find]:
    place = notifications.letter_place(application)
    return list(in_data(context, place=place, where="Brevet"))


def _inside(application: Application, context: Context) -> list[Find]:
    return release_queries.undecided(db.session(), _finds(application, context))


def _let_out(application: Application, context: Context) -> None:
    """Keep why what was found in a letter may go by plain mail."""
    form = LetOutForm()
    if form.validate_on_submit():
        with form.refusals(), db.transaction() as session:
            release.still_inside(
                session,
                actor=acting(),
                finds=_finds(application, context),
                reason=form.release_reason.data or "",
            )
    for _, text in form.summary_errors:
        flash(text, "error")


def _letter(application: Application) -> tuple[ApplicationDecision, Context]:
    try:
        return lettering.letter(db.session(), application)
    except DomainError as error:
        raise NotFound from error


@routes.pages.get(f"{routes.ONE}/beslutsmeddelande/word")
@requires(READ_APPLICATION)
def letter_document(application_id: int) -> Answer:
    """Download the letter in Word: as sent, or for the office as it would be now."""
    found, access = routes.opened(application_id, READ_APPLICATION)
    row, context = _letter(found)
    sent = deciding.letter(db.session(), row.id)
    if sent is not None:
        return routes.stored(sent.file_version)
    return _as_now(access, context, lettering.rendered_letter)


def _as_now(
    access: Access, context: Context, fill: Callable[[Session, Context], Rendered]
) -> Answer:
    """Answer the office with a document that is not sent yet."""
    if not acting().may(HANDLE_APPLICATION, access):
        raise NotFound
    content = fill(db.session(), context).content
    return download(content, filename=board_filename(context), media_type=DOCX)


def _agreement(application: Application) -> Agreement:
    row = deciding.agreement(db.session(), application.id)
    if row is None:
        raise NotFound
    return row


@routes.pages.route(_AGREEMENT, methods=["GET", "POST"])
@requires(HANDLE_APPLICATION)
def agreement(application_id: int) -> Answer:
    """Begin, write and read the agreement."""
    session = db.session()
    found, _ = routes.opened(application_id, HANDLE_APPLICATION)
    row = deciding.agreement(session, found.id)
    if row is None:
        return _begin(found)
    if row.state is not AgreementState.DRAFT:
        return _reading(found, row)
    form = agreement_form(
        agreeing.terms_of(row),
        agreeing.granted(session, found),
        row.version_id,
        tailoring.cost_categories(found.form),
    )
    act = request.form.get("do", "")
    if form.is_submitted() and form.add_row(act):
        return _writing(found, row, form)
    if form.validate_on_submit() and form.does(
        form.explaining(notifications.letter_place(found), agreeing.save_agreement),
        actor=acting(),
        application_id=found.id,
        version=form.version.data or 0,
        terms=form.to_terms(),
    ):
        return routes.see_page("applications.agreement", found.id, "Överenskommelsen är sparad.")
    return _writing(found, row, form)


def _begin(application: Application) -> Answer:
    if request.method == "POST":
        with db.transaction() as session:
            agreeing.begin_agreement(session, actor=acting(), application_id=application.id)
        return routes.see_page("applications.agreement", application.id)
    may = application.outcome in domain.GRANTED and not application.declined_on
    return render_template("applications/agreement_begin.html", application=application, may=may)


def _writing(application: Application, row: Agreement, form: AgreementForm) -> Answer:
    session = db.session()
    faults = [] if form.is_submitted() else agreeing.faults(session, application, row)
    return form.rendered(
        "applications/agreement.html",
        application=application,
        agreement=row,
        granted=agreeing.granted(session, application),
        comparison=changing.comparison(session, application),
        sums=form.to_terms().budget.by_period(),
        planned=sum(one.ore for one in form.to_terms().payments),
        faults=[sentence(fault) for fault in faults],
        inside=_inside(application, agreeing.agreement_context(session, application, row)),
        let_out_form=LetOutForm(formdata=None),
    )


def _reading(application: Application, row: Agreement) -> Answer:
    leads = agreeing.leads_to(db.session(), application.extends_id or application.id, acting())
    return render_template(
        "applications/agreement_read.html",
        application=application,
        agreement=row,
        d=agreeing.agreement_context(db.session(), application, row),
        replaced_by=changing.replaced_by(db.session(), application),
        states=AgreementState,
        initiative=next(filter(None, leads), None),
    )


_STEPS: dict[str, tuple[Callable[..., Agreement], str]] = {
    "offer": (agreeing.offer_agreement, "Överenskommelsen är skickad för underskrift."),
    "recall": (
        agreeing.recall_agreement,
        "Överenskommelsen kan ändras igen. Sökanden får ett brev om det.",
    ),
}


@routes.pages.post(f"{_AGREEMENT}/steg")
@requires(HANDLE_APPLICATION)
def agreement_step(application_id: int) -> Answer:
    """Offer the agreement, or take it back."""
    found, _ = routes.opened(application_id, HANDLE_APPLICATION)
    act = request.form.get("do", "")
    if act == _RELEASE:
        context = agreeing.agreement_context(db.session(), found, _agreement(found))
        _let_out(found, context)
        return routes.see_page("applications.agreement", found.id)
    if act not in _STEPS:
        raise NotFound
    step, told = _STEPS[act]
    with db.transaction() as session:
        step(session, actor=acting(), application_id=found.id)
    return routes.see_page("applications.agreement", found.id, routes.if_sent(found, told))


@routes.pages.route(f"{_AGREEMENT}/lat-falla", methods=["GET", "POST"])
@requires(HANDLE_APPLICATION)
def give_up_agreement(application_id: int) -> Answer:
    """Ask, then give the agreement up."""
    found, _ = routes.opened(application_id, HANDLE_APPLICATION)
    row = _agreement(found)
    if row.state is AgreementState.SIGNED:
        return routes.see_page("applications.agreement", found.id)
    if request.method == "GET":
        page = "applications/agreement_give_up.html"
        offered = row.state is AgreementState.OFFERED
        return render_template(page, application=found, offered=offered)
    with db.transaction() as session:
        agreeing.give_up_agreement(session, actor=acting(), application_id=found.id)
    told = "Överenskommelsen har fallit. En ny kan skrivas när parterna är överens."
    return routes.see_page("applications.agreement", found.id, told)


@routes.pages.route(f"{_AGREEMENT}/underskrift", methods=["GET", "POST"])
@requires(HANDLE_APPLICATION)
def sign_agreement(application_id: int) -> Answer:
    """Register that both parties have signed; the initiative exists from then on (rule AGR)."""
    found, _ = routes.opened(application_id, HANDLE_APPLICATION)
    if _agreement(found).state is not AgreementState.OFFERED:
        return routes.see_page("applications.agreement", found.id)
    form = SigningForm()
    upload = form.file.data
    if form.validate_on_submit() and form.does(
        _sign,
        application_id=found.id,
        signed_on=form.signed_on.data,
        signed_by=form.signed_by.data,
        filename=getattr(upload, "filename", "") or "",
        content=upload.read() if upload else b"",
    ):
        told = "Överenskommelsen är undertecknad, och insatsen finns under Insatser."
        if found.extends_id:
            told = "Överenskommelsen är undertecknad, och ändringen gäller."
        return routes.see_page("applications.agreement", found.id, told)
    return form.rendered("applications/agreement_sign.html", application=found)


def _sign(session: Session, /, *, application_id: int, **signed: Any) -> None:
    actor = acting()
    agreeing.sign_agreement(session, actor=actor, application_id=application_id, **signed)
    initiative = next(filter(None, agreeing.leads_to(session, application_id, actor)))
    page = settings.full_address(initiative.href)
    welcome_owner(
        session, actor=actor, application_id=application_id, link_of=routes.login_link, page=page
    )


@routes.pages.get(f"{_AGREEMENT}/word")
@requires(READ_APPLICATION)
def agreement_document(application_id: int) -> Answer:
    """Download the agreement in Word: as offered, or for the office the draft."""
    found, access = routes.opened(application_id, READ_APPLICATION)
    row = _agreement(found)
    if row.state is not AgreementState.DRAFT and row.file_version is not None:
        return routes.stored(row.file_version)
    context = agreeing.agreement_context(db.session(), found, row)
    return _as_now(access, context, agreeing.rendered_agreement)


@routes.pages.get(f"{_AGREEMENT}/undertecknad")
@requires(READ_APPLICATION)
def signed_document(application_id: int) -> Answer:
    """Download the signed pages."""
    found, _ = routes.opened(application_id, READ_APPLICATION)
    return routes.stored(_agreement(found).signed_file)
