"""The decision letter, and the agreement from draft to signed."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import TYPE_CHECKING, Any

from flask import render_template, request
from sqlalchemy.orm import Session

from app.association.accounts.services.send_check import SendCheck, check_before_send
from app.association.organisation.queries import get_charter
from app.documents import kinds
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.funding.agreements import queries, services
from app.funding.agreements.domain import AgreementState
from app.funding.agreements.forms import AgreementForm, LetOutForm, SigningForm, agreement_form
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries import in_force
from app.funding.agreements.services import welcome_owner
from app.funding.applications import documents, domain, notifications, routes
from app.funding.applications.domain import Access, tailoring
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION, READ_APPLICATION
from app.funding.initiatives import routes as initiative_routes
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.services import letters
from app.kernel.core import settings
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db, editing
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.mail import outbox
from app.kernel.mail.statuses import UNDELIVERED_STATES, MailState
from app.kernel.text.sensitive import SensitiveFinding, scan_data

if TYPE_CHECKING:
    from app.funding.rulings.models import ApplicationDecision


_AGREEMENT = f"{routes.ONE}/overenskommelse"
_RELEASE = "release"


@routes.view(f"{routes.ONE}/beslutsmeddelande", HANDLE_APPLICATION, GET_POST)
def letter(found: Application, _: Access) -> ViewResponse:
    """Show an application's decision letter; on POST, send it or approve its findings."""
    session = db.session()
    if request.form.get("do") == _RELEASE:
        _let_out(found, _letter(found)[1])
        return routes.see_page("applications.letter", found.id)
    row, context = _letter(found)
    sent, version = ruling_queries.letter(session, row.id), editing.content_version(context)
    if request.method == "POST":
        if not sent and VersionForm(version=version).is_stale():
            return routes.see_page("applications.letter", found.id)
        with db.transaction() as writing:
            letters.send_letter(writing, actor=require_actor(), application_id=found.id)
        outcome = " och skickat." if settings.settings().smtp_host else "."
        message = routes.if_sent(found, f"Beslutsmeddelandet är registrerat{outcome}")
        return routes.see_page("applications.letter", found.id, message)
    recipients = _list_recipients(found)
    inside = _inside(found, context)
    states: set[MailState] = set()
    if sent:
        made_at = sent.file_version.created_at
        states = _mail_states(found, made_at, sent.sent_at or made_at)
    return render_template(
        "funding/agreements/letter.html",
        version=version,
        application=found,
        d=context,
        row=row,
        sent=sent,
        kept_as_file=MailState.KEPT in states,
        undelivered=not states.isdisjoint(UNDELIVERED_STATES),
        send_check=_check_send(recipients, is_held_back=bool(inside)),
        recipients=recipients,
        lacks_court=bool(context["overklagande"]) and not get_charter(session).appeal_court,
        granting=found.outcome in domain.GRANTED,
        agreement=queries.agreement(session, found.id),
        inside=inside,
        let_out_form=LetOutForm(formdata=None),
    )


def _list_recipients(application: Application) -> list[notifications.Recipient]:
    return [row for row in notifications.list_recipients(db.session(), application) if row.email]


def _check_send(recipients: Sequence[notifications.Recipient], *, is_held_back: bool) -> SendCheck:
    """Run the pre-send check; recipients need a login only if the attachment is held back."""
    names = {person.email: person.name for person in recipients} if is_held_back else None
    return check_before_send(db.session(), names_by_address=names)


def _mail_states(application: Application, since: datetime, until: datetime) -> set[MailState]:
    """Return the delivery states of the application's e-mails created in a period.

    Without a mail server, a waiting e-mail also counts as kept.
    """
    messages = outbox.messages_about(
        db.session(), subject_type=notifications.SUBJECT_TYPE, subject_id=application.id
    )
    states = {outbox.get_status(row).state for row in messages if since <= row.created_at <= until}
    if MailState.COMING in states and not settings.settings().smtp_host:
        states.add(MailState.KEPT)
    return states


def _finds(application: Application, context: documents.Context) -> list[SensitiveFinding]:
    place = notifications.get_screening_place(application)
    return list(scan_data(context, place=place, where="Brevet"))


def _inside(application: Application, context: documents.Context) -> list[SensitiveFinding]:
    return screening_queries.list_unapproved_findings(db.session(), _finds(application, context))


def _let_out(application: Application, context: documents.Context) -> None:
    """Record the posted reason why a letter's sensitive findings may go by plain e-mail."""
    form = LetOutForm()
    if form.validate_on_submit():
        finds, reason = _finds(application, context), form.release_reason.data or ""
        form.run_service(
            screening.approve_findings, actor=require_actor(), findings=finds, reason=reason
        )
    form.flash_errors()


def _letter(application: Application) -> tuple[ApplicationDecision, documents.Context]:
    try:
        return letters.letter(db.session(), application)
    except DomainError as error:
        raise NotFound from error


@routes.view(f"{routes.ONE}/beslutsmeddelande/word", READ_APPLICATION)
def letter_document(found: Application, access: Access) -> ViewResponse:
    """Download the decision letter in Word: as sent, or as a preview for the office."""
    row, context = _letter(found)
    sent = ruling_queries.letter(db.session(), row.id)
    if sent is not None:
        return routes.stored(sent.file_version)
    return _as_now(access, kinds.BESLUTSMEDDELANDE, context)


def _as_now(access: Access, kind: kinds.DocumentKind, context: documents.Context) -> ViewResponse:
    """Render an unsent document for download; 404 for anyone but the office."""
    if not require_actor().may(HANDLE_APPLICATION, access):
        raise NotFound
    return routes.filled(kind, context)


def _agreement(application: Application) -> Agreement:
    return db.or_404(queries.agreement(db.session(), application.id))


@routes.view(_AGREEMENT, HANDLE_APPLICATION, GET_POST)
def agreement(found: Application, _: Access) -> ViewResponse:
    """Show the page to begin, edit or read the agreement, depending on its state."""
    session = db.session()
    row = queries.agreement(session, found.id)
    if row is None:
        return _begin(found)
    if row.state is not AgreementState.DRAFT:
        if "version" in request.form:
            raise DomainError("agreement.not_draft")
        return _reading(found, row)
    form = agreement_form(
        services.terms_of(row),
        services.granted(session, found),
        row.version_id,
        tailoring.cost_categories(found.form),
    )
    # The begin button was submitted twice.
    if form.is_submitted() and "version" not in request.form:
        return routes.see_page("applications.agreement", found.id)
    act = request.form.get("do", "")
    if form.is_submitted() and form.add_row(act):
        return _writing(found, row, form)
    if form.saves(services.save_agreement, found):
        return routes.see_page("applications.agreement", found.id, "Överenskommelsen är sparad.")
    return _writing(found, row, form)


def _begin(application: Application) -> ViewResponse:
    if request.method == "POST":
        with db.transaction() as session:
            services.begin_agreement(session, actor=require_actor(), application_id=application.id)
        return routes.see_page("applications.agreement", application.id)
    may = application.outcome in domain.GRANTED and not application.declined_on
    return render_template(
        "funding/agreements/agreement_begin.html", application=application, may=may
    )


def _writing(application: Application, row: Agreement, form: AgreementForm) -> ViewResponse:
    session = db.session()
    faults = [] if form.is_submitted() else services.faults(session, application, row)
    effect = ruling_queries.effect(session, application.id)
    recipients = _list_recipients(application)
    inside = _inside(application, services.agreement_context(session, application, row))
    return form.render(
        "funding/agreements/agreement.html",
        clauses=ruling_queries.get_clauses(*effect) if effect else (),
        application=application,
        granted=services.granted(session, application),
        comparison=ruling_queries.comparison(session, application),
        sums=form.to_terms().budget.by_period(),
        planned=sum(one.ore for one in form.to_terms().payments),
        faults=[format_error(fault) for fault in faults],
        inside=inside,
        recipients=recipients,
        send_check=_check_send(recipients, is_held_back=bool(inside)),
        let_out_form=LetOutForm(formdata=None),
    )


def _reading(application: Application, row: Agreement) -> ViewResponse:
    initiative = initiative_routes.initiative_link(
        db.session(), application.extends_id or application.id, require_actor()
    )
    mail: set[MailState] = set()
    if row.state is AgreementState.OFFERED and row.file_version:
        made_at = row.file_version.created_at
        offered_at = queries.find_offered_at(db.session(), row)
        mail = _mail_states(application, made_at, offered_at or made_at)
    return render_template(
        "funding/agreements/agreement_read.html",
        mailed=bool(mail),
        kept_as_file=MailState.KEPT in mail,
        undelivered=not mail.isdisjoint(UNDELIVERED_STATES),
        application=application,
        agreement=row,
        d=services.agreement_context(db.session(), application, row),
        replaced_by=in_force.replaced_by(db.session(), application),
        revision_cause=ruling_queries.get_cause_since_signing(db.session(), application.id),
        states=AgreementState,
        initiative=initiative,
    )


# Per action: the service, and the flash messages with and without a mail server.
_STEPS: dict[str, tuple[Callable[..., Agreement], str, str]] = {
    "offer": (
        services.offer_agreement,
        "Överenskommelsen är skickad för underskrift.",
        "Överenskommelsen är låst och registrerad.",
    ),
    "recall": (
        services.recall_agreement,
        "Överenskommelsen kan ändras igen. Sökanden får ett e-postmeddelande om det.",
        "Överenskommelsen kan ändras igen. Meddela sökanden själv: ingen e-postserver är inställd.",
    ),
}


@routes.view(f"{_AGREEMENT}/steg", HANDLE_APPLICATION, routes.POST)
def agreement_step(found: Application, _: Access) -> ViewResponse:
    """Offer or recall the agreement, or approve its sensitive findings."""
    act = request.form.get("do", "")
    if act == _RELEASE:
        context = services.agreement_context(db.session(), found, _agreement(found))
        _let_out(found, context)
        return routes.see_page("applications.agreement", found.id)
    if act not in _STEPS:
        raise NotFound
    if act == "offer" and VersionForm(version=_agreement(found).version_id).is_stale():
        return routes.see_page("applications.agreement", found.id)
    step, with_server, without_server = _STEPS[act]
    message = with_server if settings.settings().smtp_host else without_server
    with db.transaction() as session:
        step(session, actor=require_actor(), application_id=found.id)
    return routes.see_page("applications.agreement", found.id, routes.if_sent(found, message))


@routes.view(f"{_AGREEMENT}/lat-falla", HANDLE_APPLICATION, GET_POST)
def give_up_agreement(found: Application, _: Access) -> ViewResponse:
    """Ask for confirmation, then void the unsigned agreement."""
    row = _agreement(found)
    if row.state is AgreementState.SIGNED:
        return routes.see_page("applications.agreement", found.id)
    if request.method == "GET":
        page = "funding/agreements/agreement_give_up.html"
        offered = row.state is AgreementState.OFFERED
        return render_template(page, application=found, offered=offered)
    with db.transaction() as session:
        services.give_up_agreement(session, actor=require_actor(), application_id=found.id)
    told = "Överenskommelsen är makulerad. En ny kan skrivas när parterna är överens."
    return routes.see_page("applications.agreement", found.id, told)


@routes.view(f"{_AGREEMENT}/underskrift", HANDLE_APPLICATION, GET_POST)
def sign_agreement(found: Application, _: Access) -> ViewResponse:
    """Register that both parties have signed; the initiative exists from then on (rule AGR)."""
    if _agreement(found).state is not AgreementState.OFFERED:
        return routes.see_page("applications.agreement", found.id)
    form = SigningForm(version=_agreement(found).version_id)
    if form.run_on_submit(_sign, application_id=found.id):
        told = "Överenskommelsen är undertecknad, och insatsen finns under Insatser."
        if found.extends_id:
            told = "Överenskommelsen är undertecknad, och ändringen gäller."
        return routes.see_page("applications.agreement", found.id, told)
    return form.render("funding/agreements/agreement_sign.html", application=found)


def _sign(
    session: Session, /, *, actor: Actor, application_id: int, file: Any, **signed: Any
) -> None:
    signed |= {
        "filename": getattr(file, "filename", "") or "",
        "content": file.read() if file else b"",
    }
    services.sign_agreement(session, actor=actor, application_id=application_id, **signed)
    initiative = initiative_routes.initiative_link(session, application_id, actor)
    if initiative is None:
        raise RuntimeError(f"The signed application {application_id} has no initiative to link to")
    page = settings.absolute_url(initiative.href)
    welcome_owner(
        session, actor=actor, application_id=application_id, link_of=routes.login_link, page=page
    )


@routes.view(f"{_AGREEMENT}/word", READ_APPLICATION)
def agreement_document(found: Application, access: Access) -> ViewResponse:
    """Download the agreement in Word: as offered, or for the office the draft."""
    row = _agreement(found)
    if row.state is not AgreementState.DRAFT and row.file_version is not None:
        return routes.stored(row.file_version)
    context = services.agreement_context(db.session(), found, row)
    return _as_now(access, kinds.OVERENSKOMMELSE, context)


@routes.view(f"{_AGREEMENT}/undertecknad", READ_APPLICATION)
def signed_document(found: Application, _: Access) -> ViewResponse:
    """Download the scan of the signed agreement."""
    return routes.stored(_agreement(found).signed_file)
