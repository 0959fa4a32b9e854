"""Draft, offer and sign an agreement; signing creates the initiative (rule AGR)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.organisation import queries as organisation
from app.association.organisation.domain import format_genitive
from app.association.register.domain import RecordDirection
from app.association.register.domain.wording import format_as_subclause
from app.documents import kinds
from app.documents.files import services as files
from app.documents.files.domain import JPEG, PDF, PNG
from app.funding.agreements import documents as agreement_documents
from app.funding.agreements import domain, queries
from app.funding.agreements.domain import (
    AGREEMENT_MACHINE,
    AgreementEvent,
    AgreementState,
    SignedBy,
    Terms,
    sum_granted_lines,
)
from app.funding.agreements.models import Agreement, AgreementPayment, AgreementReport
from app.funding.agreements.queries import in_force
from app.funding.applications import documents as application_documents
from app.funding.applications import domain as application_domain
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain import WriterPart, budget
from app.funding.applications.domain.changes import Change, Line, Topic, list_lines_below_paid, sum_by_year
from app.funding.applications.models import Application
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.services import Colleague
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock, money
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, db, editing
from app.kernel.mail.templating import render_email
from app.kernel.text.notation import Notation
from app.kernel.text.stored_text import join_texts
from app.kernel.text.swedish import capfirst
from app.meetings.minutes import queries as minutes

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def sum_granted_by_year(session: Session, application: Application) -> dict[int, int]:
    """Return the öre granted per calendar year; for a change, the new totals."""
    ore_by_year = Counter(ruling_queries.sum_granted_by_year(session, [application.id]))
    if change := application.form.change:
        ore_by_year.update(sum_by_year(change.before.amounts))
    return {year: ore for year, ore in sorted(ore_by_year.items()) if ore}


def build_default_terms(session: Session, application: Application) -> Terms:
    """Build a new agreement's initial terms from the decision and the application."""
    by_year, form = sum_granted_by_year(session, application), application.form
    starts_on = application.starts_on or clock.today()
    ends_on = application.ends_on or starts_on
    last_earlier_report = queries.find_last_earlier_report_day(session, application) or date.min
    contacts = application_queries.get_answers(session, application.id).get("contacts", {}).get("people") or ()
    signatory: dict[str, Any] = next((contact for contact in contacts if contact.get("role") == "signatory"), {})
    signatory_text = ", ".join(filter(None, (signatory.get("name"), signatory.get("title"))))
    if form.change:
        changed = _build_changed_terms(session, application, form.change)
        return replace(changed, owner_signatory=signatory_text or changed.owner_signatory)
    return Terms(
        budget=_build_granted_budget(session, application, by_year),
        reports=tuple(
            report
            for report in domain.build_default_reports(starts_on, ends_on, form.reports)
            if report.due_on > last_earlier_report
        ),
        payments=domain.build_default_payments(by_year, starts_on),
        terms=join_texts((_format_conditions(session, application), form.terms or domain.USUAL_TERMS), Notation.PASTED),
        owner_signatory=signatory_text,
        our_signatory=queries.get_last_signatory(session),
    )


def _build_changed_terms(session: Session, application: Application, change: Change) -> Terms:
    """Build the full terms after a change, keeping earlier conditions and moving dates."""
    current = in_force.find_in_force_in_chain(session, application)
    if current is None:  # It was imported from a file, without its initiative.
        raise DomainError("agreement.no_initiative")
    before, after = (change.before, ruling_queries.get_grant_after_change(session, application, change))
    old_terms, today, is_cancellation = current.terms, clock.today(), change.topic is Topic.CANCEL
    rhythm = application.form.reports
    reports = domain.build_changed_reports(old_terms.reports, before, after, today=today, rhythm=rhythm)
    texts = (_format_conditions(session, application), domain.CANCELLING_TERMS if is_cancellation else old_terms.terms)
    return Terms(
        budget=domain.build_changed_budget(old_terms.budget, after.plus(current.moved_since(change))),
        reports=() if is_cancellation else reports,
        payments=domain.build_changed_payments(old_terms.payments, before, after, today=today),
        terms=join_texts(texts, Notation.PASTED),
        owner_signatory=old_terms.owner_signatory,
        our_signatory=old_terms.our_signatory,
    )


def _list_conditions(session: Session, application: Application) -> list[str]:
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    conditions = ruling_queries.read_ruling(decision).conditions if decision else ()
    return [capfirst(format_as_subclause(condition)) for condition in conditions]


def _format_conditions(session: Session, application: Application) -> str:
    """Format the conditions of the ruling as a bulleted list, under the name of who decided."""
    lines = [f"- {condition}" for condition in _list_conditions(session, application)]
    if not lines:
        return ""
    effect = ruling_queries.find_decision_with_paragraph(session, application.id)
    decider = format_genitive(effect[1].body_name) if effect else "Beslutets"
    return "\n".join([f"{decider} villkor:", *lines])


def _build_granted_budget(
    session: Session, application: Application, by_year: dict[int, int]
) -> budget.ApplicationBudget:
    """Build a budget from the granted lines, as costs that the association pays."""
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    lines: dict[int, tuple[str, dict[str, int]]] = {}
    for line in decision.lines if decision else ():
        _, amounts = lines.setdefault(line.position, (line.text, {}))
        amounts[str(line.year)] = line.ore
    applied_budget = budget.read_budget(application_queries.get_answers(session, application.id).get("budget"))
    categories = {cost.words: cost.category for cost in applied_budget.costs}
    return budget.ApplicationBudget(
        periods=tuple(str(year) for year in sorted(by_year)),
        costs=tuple(
            budget.Cost(categories.get(text, "other"), text, budget.ASSOCIATION, amounts)
            for _, (text, amounts) in sorted(lines.items())
        ),
        applied=by_year,
    )


def read_terms(agreement: Agreement) -> Terms:
    """Convert an agreement row to a Terms value."""
    return Terms(
        budget=budget.read_budget(agreement.budget),
        reports=tuple(domain.PlannedReport(report.due_on, report.final) for report in agreement.reports),
        payments=tuple(domain.PlannedPayment(payment.due_on, payment.ore) for payment in agreement.payments),
        terms=agreement.terms,
        owner_signatory=agreement.owner_signatory,
        our_signatory=agreement.our_signatory,
    )


agreement_signed: Hook[[Session, Actor, domain.SignedAgreement], None] = Hook()
"""Called in the same transaction when an agreement has been signed; initiatives begin here."""

SCAN_MEDIA_TYPES = frozenset({PDF, JPEG, PNG})


def begin_agreement(session: Session, *, actor: Actor, application_id: int) -> Agreement:
    """Create a draft agreement with default reports, payments and terms that add up.

    Raises:
        DomainError: ``agreement.not_granted``, ``agreement.exists``.
    """
    application = application_queries.get_application(session, application_id)
    if application.outcome not in application_domain.GRANTED:
        raise DomainError("agreement.not_granted")
    if application.declined_on:
        raise DomainError("change.declined")
    if queries.find_agreement(session, application.id) is not None:
        raise DomainError("agreement.exists")
    number = queries.get_last_agreement_number(session, application.id) + 1
    agreement = Agreement(application=application, number=number, restates=application.topic is not None)
    write_terms(agreement, build_default_terms(session, application))
    session.add(agreement)
    services.record_audit(session, actor, application, "agreement_begun", "började skriva överenskommelsen")
    return agreement


def write_terms(agreement: Agreement, terms: Terms) -> None:
    """Copy a Terms value onto an agreement row."""
    agreement.budget = budget.serialize_budget(terms.budget)
    agreement.terms = terms.terms
    agreement.owner_signatory, agreement.our_signatory = terms.owner_signatory, terms.our_signatory
    agreement.reports = [AgreementReport(due_on=report.due_on, final=report.final) for report in terms.reports]
    agreement.payments = [AgreementPayment(due_on=payment.due_on, ore=payment.ore) for payment in terms.payments]


def save_agreement(session: Session, *, actor: Actor, application_id: int, version: int, terms: Terms) -> Agreement:
    """Save a draft agreement; its sums are not checked until it is offered.

    Raises:
        NotFound: when there is none.
        DomainError: ``agreement.not_draft``, ``agreement.report_twice``, and on ``terms`` (F4).
        EditConflict: when somebody else saved another text since ``version``.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    if agreement.state is not AgreementState.DRAFT:
        raise DomainError("agreement.not_draft")
    services.require_no_personal_numbers(
        session, get_screening_place(agreement.application), services.IN_DECISION, terms=terms.terms
    )
    days = [report.due_on for report in terms.reports]
    if len(set(days)) < len(days):
        raise DomainError("agreement.report_twice", field="reports")
    if read_terms(agreement) == terms:
        return agreement
    fields = [("terms", "Villkor", terms.terms, agreement.terms)]
    editing.ensure_current(session, agreement, version=version, fields=fields)
    agreement.reports, agreement.payments = [], []
    session.flush()  # the old rows leave before the new ones take their places
    write_terms(agreement, terms)
    flag_modified(agreement, "terms_words")  # other reports or payments alone are a new version too
    services.record_audit(session, actor, agreement.application, "agreement_saved", "skrev i överenskommelsen")
    return agreement


def check_agreement(session: Session, application: Application, agreement: Agreement) -> list[DomainError]:
    """Return the errors that keep the agreement from being offered, each with its field."""
    decision_errors = [
        *check_not_below_paid(session, agreement),
        *_check_lines_match_decision(session, agreement),
        *_list_missing_conditions(session, agreement),
    ]
    return decision_errors + domain.check_terms(
        read_terms(agreement),
        granted=sum_granted_by_year(session, application),
        starts_on=application.starts_on or clock.today(),
        continues_earlier=application.extends_id is not None and application.topic in {None, Topic.CANCEL},
    )


def check_not_below_paid(session: Session, agreement: Agreement) -> list[DomainError]:
    """Return an error per line that a change would leave below what is paid (rule CHANGE)."""
    change = agreement.application.form.change
    current = in_force.find_in_force_in_chain(session, agreement.application) if change else None
    if not (change and current):
        return []
    after = ruling_queries.get_grant_after_change(session, agreement.application, change)
    shortfalls = list_lines_below_paid(
        change.before.amounts, after.amounts, current.compute_minimum_amounts(change, after)
    )
    return [DomainError("change.paid", **details) for details in shortfalls]


def _map_ore_by_line(agreement: Agreement) -> dict[Line, int]:
    return {(line.text, line.year): line.ore for line in sum_granted_lines([budget.read_budget(agreement.budget)])}


def _check_lines_match_decision(session: Session, agreement: Agreement) -> list[DomainError]:
    """Return an error per budget line that differs from the § and the office's moves."""
    budgeted_lines = _map_ore_by_line(agreement)
    return [
        DomainError("agreement.line", text=text, year=year, decided=money.format_kronor(ore))
        for (text, year), ore in _get_decided_lines(session, agreement.application).items()
        if budgeted_lines.get((text, year)) != ore
    ]


def _get_decided_lines(session: Session, application: Application) -> Mapping[Line, int]:
    """Return the öre per line that the § decided; empty if it does not divide the amount."""
    if change := application.form.change:
        after = ruling_queries.get_grant_after_change(session, application, change)
        return after.plus(_get_moves_since_change(session, application)).amounts
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    if decision is None or not ruling_queries.read_ruling(decision).divides_amount:
        return {}
    lines = sum_granted_lines([_build_granted_budget(session, application, {})])
    return {(line.text, line.year): line.ore for line in lines}


def _list_missing_conditions(session: Session, agreement: Agreement) -> list[DomainError]:
    """Return an error per condition of the ruling that the agreement's terms omit."""
    terms = " ".join(agreement.terms.split()).casefold()
    return [
        DomainError("agreement.condition_missing", field="terms", condition=condition)
        for condition in _list_conditions(session, agreement.application)
        if condition.casefold() not in terms
    ]


def _get_moves_since_change(session: Session, application: Application) -> dict[Line, int]:
    """Return the office's budget moves since a change was begun; the § does not list them."""
    change = application.form.change
    current = in_force.find_in_force_in_chain(session, application) if change else None
    return current.moved_since(change) if change and current else {}


def get_agreement_context(session: Session, application: Application, agreement: Agreement) -> Context:
    """Return the agreement's template data: as offered, or built from the current draft."""
    if agreement.state is not AgreementState.DRAFT and agreement.file_version and agreement.file_version.data:
        return agreement.file_version.data
    return agreement_documents.build_agreement_context(
        session,
        application,
        read_terms(agreement),
        sum_granted_by_year(session, application),
        _get_moves_since_change(session, application),
    )


def offer_agreement(session: Session, *, actor: Actor, application_id: int) -> Agreement:
    """Freeze the agreement, register it as outgoing and mail it to the owner's side.

    Raises:
        NotFound: when there is none.
        DomainError: the first thing that does not add up; what the agreement's machine says no to.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    application = agreement.application
    AGREEMENT_MACHINE.next_state(agreement.state, AgreementEvent.OFFER, None)
    for error in check_agreement(session, application, agreement):
        raise error
    context = get_agreement_context(session, application, agreement)
    file = agreement.file_version = files.render_and_store(
        session,
        kinds.OVERENSKOMMELSE,
        context,
        actor=actor,
        filename=application_documents.build_filename(context),
        title=f"Överenskommelse, {application.name}",
        after=agreement.file_version,
    )
    association_email = organisation.get_association(session).email
    attachments = notifications.screen_attachment(session, application, file)
    email = render_email(
        "funding/agreements/email/offer.txt",
        application=application,
        address=association_email,
        link=notifications.build_application_url(application, "/overenskommelse/las"),
        attachments=attachments,
    )
    mailed = notifications.queue_emails(session, application, email, attachments=attachments)
    content = "Överenskommelse för underskrift"
    services.register_in_case(session, actor, application, RecordDirection.OUT, content, [file.id])
    log_text = "skickade överenskommelsen för underskrift"
    if not (mailed and settings().smtp_host):
        log_text = "registrerade överenskommelsen för underskrift, utan att någon e-post gick i väg"
    _apply_event(session, actor, agreement, AgreementEvent.OFFER, "offered", log_text)
    return agreement


def recall_agreement(session: Session, *, actor: Actor | None, application_id: int) -> Agreement:
    """Return an offered agreement to draft, and e-mail the owner not to sign it.

    What was sent stays in the register.

    Raises:
        NotFound: when there is none.
        DomainError: when it is not offered.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    log_text = "återkallade överenskommelsen för att ändra den"
    _apply_event(session, actor, agreement, AgreementEvent.RECALL, "recalled", log_text)
    _notify_offer_recalled(session, agreement.application, new_one_follows=True)
    return agreement


def give_up_agreement(session: Session, *, actor: Actor | None, application_id: int) -> Agreement:
    """Void an agreement that will not be signed, so that another can be begun.

    If it has been offered, the owner is e-mailed not to sign it.

    Raises:
        NotFound: when there is none.
        DomainError: when it has been signed.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    was_offered = agreement.state is AgreementState.OFFERED
    _apply_event(session, actor, agreement, AgreementEvent.GIVE_UP, "given_up", "makulerade överenskommelsen")
    if was_offered:
        _notify_offer_recalled(session, agreement.application, new_one_follows=False)
    return agreement


def withdraw_unsigned_agreement(
    session: Session, actor: Actor | None, application: Application, *, keep_draft: bool
) -> None:
    """Void or recall an unsigned agreement that was written for a superseded decision.

    ``keep_draft``: its amounts and conditions still apply, and only the § that it cites has
    changed.
    """
    agreement = queries.find_agreement(session, application.id)
    if agreement is None or agreement.state is AgreementState.SIGNED:
        return
    if not keep_draft:
        give_up_agreement(session, actor=actor, application_id=application.id)
    elif agreement.state is AgreementState.OFFERED:
        recall_agreement(session, actor=actor, application_id=application.id)


def set_cuts(session: Session, agreement: Agreement, cuts: Mapping[Line, int]) -> None:
    """Store the cuts that the current decision makes in a signed, immutable budget."""
    by_cost: dict[str, dict[str, int]] = {}
    for (text, year), ore in cuts.items():
        by_cost.setdefault(text, {})[str(year)] = ore
    agreement.cuts = by_cost or None
    session.flush()


def _notify_offer_recalled(session: Session, application: Application, *, new_one_follows: bool) -> None:
    """E-mail the owner's side that the offered agreement must not be signed."""
    email = render_email(
        "funding/agreements/email/recalled.txt", application=application, new_one_follows=new_one_follows
    )
    notifications.queue_emails(session, application, email)


def hand_in_agreement(
    session: Session, *, actor: Actor, application_id: int, filename: str, content: bytes
) -> Agreement:
    """Register the copy that the owner has signed. It takes effect only when the office confirms it (rule AGR)."""
    agreement = db.or_404(queries.find_agreement(session, application_id))
    AGREEMENT_MACHINE.next_state(agreement.state, AgreementEvent.SIGN, None)
    application = agreement.application
    agreement.signed_file = file = _store_signed_copy(session, actor, application, filename, content)
    label = "Överenskommelse, undertecknad av insatsägaren"
    services.register_in_case(session, actor, application, RecordDirection.IN, label, [file.id])
    services.record_audit(
        session, actor, application, "agreement_handed_in", "lämnade in överenskommelsen undertecknad"
    )
    return agreement


def return_copy(session: Session, *, actor: Actor, application_id: int, reason: str) -> Agreement:
    """Ask the owner for another copy. The agreement stays offered, and the reason is registered as outgoing.

    Raises:
        DomainError: ``agreement.not_handed_in``; on ``reason`` if it has a personnummer.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    if not agreement.is_handed_in:
        raise DomainError("agreement.not_handed_in")
    application = agreement.application
    services.require_no_personal_numbers(session, get_screening_place(application), services.IN_LETTER, reason=reason)
    agreement.signed_file = None
    label = "Begäran om nytt exemplar av överenskommelsen"
    message = services.store_text_file(session, actor, label, reason, [(agreement, "")])
    services.register_in_case(session, actor, application, RecordDirection.OUT, label, [message.id])
    email = render_email(
        "funding/agreements/email/returned.txt",
        application=application,
        grounds=reason,
        link=notifications.build_application_url(application, "/overenskommelse/las"),
    )
    notifications.queue_emails(session, application, email)
    log_text = f"återsände det inlämnade exemplaret av överenskommelsen: {reason}"
    services.record_audit(session, actor, application, "agreement_returned", log_text)
    return agreement


def find_returned_copy(session: Session, agreement: Agreement) -> domain.ReturnedCopy | None:
    """Return why the owner's copy was returned, while another is awaited."""
    if agreement.state is not AgreementState.OFFERED or agreement.is_handed_in:
        return None
    message = queries.find_return_message(session, agreement)
    if message is None:
        return None
    return domain.ReturnedCopy(
        message.created_at, "" if message.is_erased else files.read_content(message).decode().strip()
    )


def _store_signed_copy(
    session: Session, actor: Actor, application: Application, filename: str, content: bytes
) -> FileVersion:
    media_type = _validate_scan(filename, content)
    title = f"Undertecknad överenskommelse, {application.name}"
    return services.store_scan(session, actor, title, filename, media_type, content)


def sign_agreement(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    signed_on: date,
    signed_by: SignedBy,
    filename: str,
    content: bytes,
) -> Agreement:
    """Record the signing and its scan, and close the application (rule AGR).

    Without a file, the copy that the owner has handed in is the signed one. Signing creates the
    initiative. After a change of owner, the old owner is e-mailed and its writers become read-only.

    Raises:
        NotFound: when there is none.
        DomainError: on ``signed_on`` or ``file``; when it is not offered; what those who
            subscribe to :data:`agreement_signed` say no to.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    application = agreement.application
    AGREEMENT_MACHINE.next_state(agreement.state, AgreementEvent.SIGN, None)
    _validate_signing_date(application, signed_on)
    if minutes.has_locked_ruling(session, [application.case_id]):
        raise DomainError("decision.awaits_signatures")
    handed_in = None if filename or content else agreement.signed_file
    file = handed_in or _store_signed_copy(session, actor, application, filename, content)
    with session.no_autoflush:  # state and day reach the database together
        agreement.signed_on, agreement.signed_by, agreement.signed_file = signed_on, signed_by, file
        log_text = f"registrerade att överenskommelsen undertecknades {signed_on.isoformat()}"
        _apply_event(session, actor, agreement, AgreementEvent.SIGN, "signed", log_text)
    label = "Undertecknad överenskommelse"
    if handed_in is None:
        services.register_in_case(session, actor, application, RecordDirection.IN, label, [file.id])
    agreement_signed(session, actor, domain.SignedAgreement(agreement.id, application.id, signed_on))
    if application.state is application_domain.ApplicationState.DECIDED:  # from now on it is an initiative
        log_text = "avslutade ansökan: överenskommelsen är undertecknad"
        services.advance_application(session, actor, application, application_domain.ApplicationEvent.CLOSE, log_text)
    if application.topic is Topic.OWNER:
        _release_old_owner(session, application)
    return agreement


def _release_old_owner(session: Session, application: Application) -> None:
    """E-mail the old owner that the handover is done, and mark its writers as former."""
    email = render_email("funding/agreements/email/owner_changed.txt", application=application)
    notifications.queue_emails(session, application, email)
    for collaborator in application_queries.list_collaborators(session, application.id):
        collaborator.part = application_domain.WriterPart.FORMER
    session.flush()


def _validate_scan(filename: str, content: bytes) -> str:
    """Return the scan's media type; raise unless it is a valid PDF, JPEG or PNG upload."""
    if not content:
        raise DomainError("agreement.no_scan", field="file")
    media_type = files.validate_upload(filename, content)
    if media_type not in SCAN_MEDIA_TYPES:
        raise DomainError("agreement.scan_kind", field="file")
    return media_type


def _validate_signing_date(application: Application, signed_on: date) -> None:
    """Raise if the date is in the future or before the decision."""
    if signed_on > clock.today():
        raise DomainError("agreement.signed_in_future", field="signed_on")
    decided_on = application.decided_on
    if decided_on is not None and signed_on < decided_on:
        day = decided_on.isoformat()
        raise DomainError("agreement.signed_too_early", field="signed_on", day=day)


def _apply_event(
    session: Session, actor: Actor | None, agreement: Agreement, event: AgreementEvent, log_suffix: str, log_text: str
) -> None:
    """Apply an event to the agreement's state, and log it on the application too."""
    audit_log.Transitioner(AGREEMENT_MACHINE)(session, actor, agreement, event, log_text)
    if event is not AgreementEvent.SIGN:  # what was handed in is of a wording that no longer stands
        agreement.signed_file = None
    services.record_audit(session, actor, agreement.application, f"agreement_{log_suffix}", log_text)


def welcome_owner(
    session: Session, *, actor: Actor, application_id: int, build_login_link: Callable[[str], str], initiative_url: str
) -> None:
    """E-mail the owner that the agreement is in force, with a link to the initiative.

    The contacts named in a change of owner are given logins.

    Raises:
        DomainError: ``application.login_closed``.
    """
    application = application_queries.get_application(session, application_id)
    is_owner_change = application.topic is Topic.OWNER
    new_contacts = notifications.list_contacts(session, application) if is_owner_change else []
    for contact in {contact.email.lower(): contact for contact in new_contacts}.values():
        if services.is_office_address(session, contact.email):
            continue
        given_name, _, family_name = contact.name.rpartition(" ")
        colleague = Colleague(given_name, family_name, contact.email)
        person = services.ensure_applicant_login(session, actor=actor, colleague=colleague, build_link=build_login_link)
        services.add_collaborator(session, actor, application, person, WriterPart.SUBMIT)
    if application.topic is Topic.CANCEL:
        email = render_email("funding/agreements/email/initiative_cancelled.txt", application=application)
    else:
        email = render_email(
            "funding/agreements/email/signed.txt",
            application=application,
            takes_over=is_owner_change,
            link=initiative_url,
        )
    notifications.queue_emails(session, application, email)
