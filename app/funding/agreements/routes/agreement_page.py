"""The page on which the office drafts an agreement and offers it to the owner."""

import re
from collections.abc import Callable, Sequence
from typing import Any

from flask import flash, render_template, request

from app.association.organisation.domain.grant_terms import PAYMENT_WORDS, PaymentRhythm
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.documents import kinds
from app.funding.agreements import queries, services
from app.funding.agreements.documents import build_agreement_context, get_agreement_context
from app.funding.agreements.domain.default_schedule import DATES_BY_RHYTHM
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.forms import PARTS, ApproveFindingsForm, ReturnForm, build_agreement_form, find_part
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries import by_letter, drafts, in_force
from app.funding.agreements.routes import notes, page_helpers
from app.funding.agreements.routes.page_helpers import AGREEMENT, RELEASE
from app.funding.agreements.routes.with_letter import find_unsent_letter
from app.funding.applications import documents, notifications, routes
from app.funding.applications.domain import call_form
from app.funding.applications.domain.access import Access
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION, READ_APPLICATION
from app.funding.applications.queries.doubts import list_doubts
from app.funding.initiatives import routes as initiative_routes
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.queries.cases import list_own_clauses
from app.funding.rulings.services import letters
from app.kernel.core import settings
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db, edit_conflicts
from app.kernel.http.authz import authorize, require_actor
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.kernel.mail.statuses import UNDELIVERED_STATES, MailState
from app.kernel.text.margin_notes import Note
from app.kernel.text.search_terms import try_parse_date
from app.kernel.text.swedish import format_day, join_words
from app.meetings.agenda.queries import get_meeting


@routes.application_view(AGREEMENT, HANDLE_APPLICATION, GET_POST)
def agreement(application: Application, _: Access) -> ViewResponse:
    """Show the agreement as a document. In a draft, the open points and the part asked for have fields."""
    if application.letter_suffices:
        return routes.redirect_to_page("applications.letter", application.id)
    session = db.session()
    row = queries.find_agreement(session, application.id)
    if row and row.state is not AgreementState.DRAFT:
        if "version" in request.form:
            raise DomainError("agreement.not_draft")
        return _render_read_page(application, row)
    if row is None and (obstacle := _find_obstacle(application)):
        if request.method == "POST":
            raise obstacle
        reason = format_error(obstacle)
        return render_template("funding/agreements/agreement_none.html", application=application, reason=reason)
    draft = drafts.get_draft_terms(session, application, row)
    open_points = drafts.list_open_points(session, application, draft)
    context = build_agreement_context(session, application, draft)
    holding_note = notes.find_blocking_question(session, application, draft)
    shown_version = edit_conflicts.content_version(context)
    form = build_agreement_form(
        draft,
        _list_parts_to_change(open_points),
        drafts.sum_granted_by_year(session, application),
        call_form.get_form_cost_categories(application.form),
        version=row.version_id if row else 0,
        agreement_id=row.id if row else None,
        other_amounts=drafts.list_other_amounts(session, application, draft),
    )
    action = request.form.get("do", "")
    if not form.add_row(action) and form.save_on_submit(services.save_agreement, application) is not None:
        if action == "offer":
            return _offer_what_was_saved(application, shown_version)
        return routes.redirect_to_page("applications.agreement", application.id, "Överenskommelsen är sparad.")
    recipients = notifications.list_agreement_recipients(session, application)
    unapproved_findings = page_helpers.list_unapproved_findings(application, context)
    effect = ruling_queries.find_decision_with_paragraph(session, application.id)
    only_names_are_left = {find_part(point.field) for point in open_points} == set(form.parts) == {"underskrifter"}
    margin_notes = [] if form.is_submitted() else notes.list_blocking_notes(open_points)
    if only_names_are_left or not form.parts:  # the page can send it; a name that has a field needs no note
        questions = notes.list_agreement_notes(session, application, draft)
        margin_notes += [note for note in questions if note.within not in form.parts]
    return form.render(
        "funding/agreements/agreement.html",
        doubts=list_doubts(db.session(), [application.id]),
        application=application,
        d=context,
        shown_version=shown_version,
        holding_note=holding_note,
        payment_undo=notes.find_undo(session, application) if only_names_are_left or not form.parts else None,
        offer_form=VersionForm(formdata=None, version=shown_version),
        letter=find_unsent_letter(session, application),
        change_clause=by_letter.can_choose(session, application) and by_letter.describe_clause(session, application),
        is_saved=row is not None,
        notes=margin_notes,
        subject=notes.get_subject(application),
        only_names_are_left=only_names_are_left,
        is_ready=not (open_points or form.parts),
        conditions=drafts.get_conditions(session, application).blocks,
        decision=effect[0] if effect else None,
        clauses=list_own_clauses(session, *effect) if effect else (),
        inside=unapproved_findings,
        recipients=recipients,
        send_check=page_helpers.check_send(recipients, is_held_back=bool(unapproved_findings)),
        approval_form=ApproveFindingsForm(formdata=None),
        **page_helpers.describe_secrecy(application),
    )


def _find_obstacle(application: Application) -> DomainError | None:
    if drafts.lacks_initiative(db.session(), application):
        return DomainError("agreement.no_initiative")
    return drafts.check_agreement_is_due(application)


def _list_parts_to_change(open_points: Sequence[DomainError]) -> set[str]:
    """Return the parts that get fields: those posted, else those asked for, else those with open points."""
    names = request.form if request.method == "POST" else [point.field for point in open_points]
    asked_for = PARTS.keys() & request.args.getlist("andra") if request.method != "POST" else set()
    return asked_for or {part for name in names if (part := find_part(name))}


def _offer_what_was_saved(application: Application, version_before_saving: int) -> ViewResponse:
    """Offer the draft, unless a point is still open or the rest of it is not what the page showed."""
    readiness = drafts.find_readiness(db.session(), application)
    if request.form.get("shown") != str(version_before_saving):
        flash("Överenskommelsen är sparad men inte skickad. Den har ändrats sedan du öppnade sidan.", "warning")
    elif not (readiness and readiness.can_be_offered):
        flash("Överenskommelsen är sparad men inte skickad. Något återstår att ange.", "warning")
    else:
        return _take_step(application, "offer")
    return routes.redirect_to_page("applications.agreement", application.id)


def _render_read_page(application: Application, agreement: Agreement, form: ReturnForm | None = None) -> ViewResponse:
    initiative = initiative_routes.build_initiative_link(
        db.session(), application.extends_id or application.id, require_actor()
    )
    mail_states: set[MailState] = set()
    if agreement.state is AgreementState.OFFERED and agreement.file_version:
        created_at = agreement.file_version.created_at
        offered_at = queries.find_offered_at(db.session(), agreement)
        mail_states = page_helpers.list_mail_states(application, created_at, offered_at or created_at)
    form = form or ReturnForm(formdata=None, version=agreement.version_id)
    return form.render(
        "funding/agreements/agreement_read.html",
        returned=services.find_returned_copy(db.session(), agreement),
        mailed=bool(mail_states),
        kept_as_file=MailState.KEPT in mail_states,
        undelivered=not mail_states.isdisjoint(UNDELIVERED_STATES),
        application=application,
        agreement=agreement,
        d=get_agreement_context(db.session(), application, agreement),
        replaced_by=in_force.find_replacing_change(db.session(), application),
        revision_cause=ruling_queries.get_cause_since_signing(db.session(), application.id),
        states=AgreementState,
        initiative=initiative,
        **page_helpers.describe_paper(agreement),
        **page_helpers.describe_secrecy(application),
    )


# Per action: the service, and the flash messages with and without a mail server.
_STEPS: dict[str, tuple[Callable[..., Agreement], str, str]] = {
    "offer": (
        services.prepare_and_offer,
        "Överenskommelsen är skickad för underskrift.",
        "Överenskommelsen är låst och registrerad.",
    ),
    "recall": (
        services.recall_agreement,
        "Överenskommelsen kan ändras igen. Sökanden får ett e-postmeddelande om det.",
        "Överenskommelsen kan ändras igen.",
    ),
}


@routes.application_view(f"{AGREEMENT}/steg", HANDLE_APPLICATION, routes.POST)
def agreement_step(application: Application, _: Access) -> ViewResponse:
    """Offer or recall the agreement, return a handed-in copy, or approve sensitive findings."""
    action = request.form.get("do", "")
    if action == "return":
        return _return_copy(application)
    if action == RELEASE:
        page_helpers.approve_findings(application, _get_context_or_404(application))
        return routes.redirect_to_page("applications.agreement", application.id)
    if action not in _STEPS:
        raise NotFound
    if (
        action == "offer"
        and VersionForm(version=edit_conflicts.content_version(_get_context_or_404(application))).is_stale()
    ):
        return routes.redirect_to_page("applications.agreement", application.id)
    return _take_step(application, action)


@routes.application_view(f"{AGREEMENT}/svar", HANDLE_APPLICATION, routes.POST)
def answer_agreement_note(application: Application, _: Access) -> ViewResponse:
    """Store an answer about payments or report dates, and return to the page that asked."""
    meeting_id = request.form.get("meeting", "")
    meeting = get_meeting(db.session(), int(meeting_id)) if re.fullmatch("[0-9]{1,9}", meeting_id) else None
    rhythm = request.form.get("rhythm", "")
    place: dict[str, Any] = {}
    if rhythm in PAYMENT_WORDS:
        is_undo = request.form.get("do") == "undo"
        message = _answer_payment_question(PaymentRhythm(rhythm), is_undo=is_undo)
        place = {"_anchor": "utbetalning", "valt": None if is_undo else rhythm}
    elif "report_dates" in request.form:
        message = _answer_report_question(request.form["report_dates"])
        place = {"_anchor": "redovisning"}
    else:
        message = _add_report_days(application)
    if meeting:
        return flash_and_redirect(message, "after.index", day=meeting.day, visa=f"agreement-{application.id}", **place)
    return routes.redirect_to_page("applications.agreement", application.id, message, **place)


def _answer_report_question(dates: str) -> str:
    authorize(MANAGE_ASSOCIATION, None)
    if dates not in DATES_BY_RHYTHM.values():
        raise NotFound
    with db.transaction() as session:
        services.choose_report_dates(session, actor=require_actor(), dates=dates)
    return "Valet av rapporter gäller också kommande överenskommelser. Det kan ändras under Inställningar."


def _add_report_days(application: Application) -> str:
    days = [db.or_404(try_parse_date(word)) for word in request.form.get("day", "").split(" ")]
    replaces_others = request.form.get("do") == "replace"
    with db.transaction() as session:
        services.add_report_days(
            session, actor=require_actor(), application_id=application.id, days=days, replaces_others=replaces_others
        )
    return f"En rapport ska lämnas senast den {join_words(map(format_day, days))}."


def _answer_payment_question(rhythm: PaymentRhythm, *, is_undo: bool) -> str:
    authorize(MANAGE_ASSOCIATION, None)
    with db.transaction() as session:
        services.choose_payment_rhythm(session, actor=require_actor(), rhythm=rhythm, is_undo=is_undo)
    if is_undo:
        return "Valet är ångrat. Överenskommelser som redan är skickade ändras inte."
    return f"Du har valt att förbundet betalar ut {PAYMENT_WORDS[rhythm].lower()}."


def _get_context_or_404(application: Application) -> documents.Context:
    agreement = queries.find_agreement(db.session(), application.id)
    if application.letter_suffices or (agreement is None and _find_obstacle(application)):
        raise NotFound
    return get_agreement_context(db.session(), application, agreement)


def _find_blocking_question(application: Application) -> Note | None:
    terms = drafts.get_draft_terms(db.session(), application, queries.find_agreement(db.session(), application.id))
    return notes.find_blocking_question(db.session(), application, terms)


def _take_step(application: Application, action: str) -> ViewResponse:
    service, with_server, without_server = _STEPS[action]
    message = with_server if settings.settings().smtp_host else without_server
    if action == "offer" and (question := _find_blocking_question(application)):
        flash(f"Inget är skickat. Svara först på frågan ”{question.title}”", "warning")
        return routes.redirect_to_page("applications.agreement", application.id)
    ticked_version = request.form.get("letter") if action == "offer" else None
    unsent = find_unsent_letter(db.session(), application) if ticked_version else None
    if unsent and unsent.version != ticked_version:
        flash("Inget är skickat. Beslutsmeddelandet har ändrats sedan du öppnade sidan.", "warning")
        return routes.redirect_to_page("applications.agreement", application.id)
    with db.transaction() as session:
        if unsent:
            letters.send_letter(session, actor=require_actor(), application_id=application.id)
            message += f" Beslutsmeddelandet är {'skickat' if settings.settings().smtp_host else 'registrerat'}."
        service(session, actor=require_actor(), application_id=application.id)
    return routes.redirect_to_page(
        "applications.agreement", application.id, routes.message_if_emailed(application, message)
    )


def _return_copy(application: Application) -> ViewResponse:
    agreement = page_helpers.get_agreement_or_404(application)
    if not agreement.is_handed_in:
        flash(format_error(DomainError("agreement.not_handed_in")), "warning")
        return routes.redirect_to_page("applications.agreement", application.id)
    form = ReturnForm(version=agreement.version_id)
    if form.save_on_submit(services.return_copy, application):
        message = "Exemplaret är återsänt. Insatsägaren kan lämna in ett nytt."
        return routes.redirect_to_page("applications.agreement", application.id, message)
    return _render_read_page(application, agreement, form)


@routes.application_view(f"{AGREEMENT}/lat-falla", HANDLE_APPLICATION, GET_POST)
def give_up_agreement(application: Application, _: Access) -> ViewResponse:
    """Ask for confirmation, then void the unsigned agreement."""
    agreement = page_helpers.get_agreement_or_404(application)
    if agreement.state is AgreementState.SIGNED:
        return routes.redirect_to_page("applications.agreement", application.id)
    if request.method == "GET":
        template = "funding/agreements/agreement_give_up.html"
        is_offered = agreement.state is AgreementState.OFFERED
        return render_template(template, application=application, offered=is_offered)
    with db.transaction() as session:
        services.give_up_agreement(session, actor=require_actor(), application_id=application.id)
    message = "Överenskommelsen är makulerad. En ny kan skrivas när parterna är överens."
    return routes.redirect_to_page("applications.agreement", application.id, message)


@routes.application_view(f"{AGREEMENT}/word", READ_APPLICATION)
def agreement_document(application: Application, access: Access) -> ViewResponse:
    """Download the agreement in Word: as offered, or for the office the draft."""
    agreement = queries.find_agreement(db.session(), application.id)
    if agreement and agreement.state is not AgreementState.DRAFT and agreement.file_version is not None:
        return routes.download_file_or_404(agreement.file_version)
    return page_helpers.download_preview(access, kinds.OVERENSKOMMELSE, _get_context_or_404(application))
