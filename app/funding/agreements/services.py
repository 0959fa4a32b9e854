"""Draft, offer and sign an agreement; signing creates the initiative (rule AGR)."""

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import date
from typing import Any

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.organisation import queries as organisation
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
    granted_lines,
)
from app.funding.agreements.models import Agreement, AgreementPayment, AgreementReport
from app.funding.agreements.queries import in_force
from app.funding.applications import documents as application_documents
from app.funding.applications import domain as application_domain
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain import WriterPart, budget
from app.funding.applications.domain.changes import Change, Line, Topic, below_paid
from app.funding.applications.domain.changes import by_year as sums_by_year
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
from app.kernel.text.swedish import capfirst
from app.meetings.minutes import queries as minutes


def granted(session: Session, application: Application) -> dict[int, int]:
    """Return the öre granted per calendar year; for a change, the new totals."""
    found = Counter(ruling_queries.granted_by_year(session, [application.id]))
    if change := application.form.change:
        found.update(sums_by_year(change.before.amounts))
    return {year: ore for year, ore in sorted(found.items()) if ore}


def usual_terms(session: Session, application: Application) -> Terms:
    """Build a new agreement's initial terms from the decision and the application."""
    by_year, form = granted(session, application), application.form
    starts_on = application.starts_on or clock.today()
    ends_on = application.ends_on or starts_on
    promised_until = queries.last_report_before(session, application) or date.min
    people = (
        application_queries.answers(session, application.id).get("contacts", {}).get("people") or ()
    )
    signatory: dict[str, Any] = next((one for one in people if one.get("role") == "signatory"), {})
    named = ", ".join(filter(None, (signatory.get("name"), signatory.get("title"))))
    if form.change:
        changed = _changed_terms(session, application, form.change)
        return replace(changed, owner_signatory=named or changed.owner_signatory)
    return Terms(
        budget=_granted_budget(session, application, by_year),
        reports=tuple(
            one
            for one in domain.usual_reports(starts_on, ends_on, form.reports)
            if one.due_on > promised_until
        ),
        payments=domain.usual_payments(by_year, starts_on),
        terms="\n\n".join(
            filter(None, (_conditions(session, application), form.terms or domain.USUAL_TERMS))
        ),
        owner_signatory=named,
        our_signatory=queries.last_signatory(session),
    )


def _changed_terms(session: Session, application: Application, change: Change) -> Terms:
    """Build the full terms after a change, keeping earlier conditions and moving dates."""
    now = in_force.in_force(session, application)
    if now is None:  # It was imported from a file, without its initiative.
        raise DomainError("agreement.no_initiative")
    before, after = change.before, ruling_queries.after_change(session, application, change)
    old, today, cancels = now.terms, clock.today(), change.topic is Topic.CANCEL
    rhythm = application.form.reports
    reports = domain.changed_reports(old.reports, before, after, today=today, rhythm=rhythm)
    texts = (_conditions(session, application), domain.CANCELLING_TERMS if cancels else old.terms)
    return Terms(
        budget=domain.changed_budget(old.budget, after.plus(now.moved_since(change))),
        reports=() if cancels else reports,
        payments=domain.changed_payments(old.payments, before, after, today=today),
        terms="\n\n".join(filter(None, texts)),
        owner_signatory=old.owner_signatory,
        our_signatory=old.our_signatory,
    )


def _list_conditions(session: Session, application: Application) -> list[str]:
    decision = ruling_queries.latest_in_effect(session, application.id)
    conditions = ruling_queries.ruling_of(decision).conditions if decision else ()
    return [capfirst(format_as_subclause(condition)) for condition in conditions]


def _conditions(session: Session, application: Application) -> str:
    """Format the conditions of the board's ruling as a bulleted list."""
    lines = [f"- {condition}" for condition in _list_conditions(session, application)]
    return "\n".join(["Styrelsens villkor:", *lines]) if lines else ""


def _granted_budget(
    session: Session, application: Application, by_year: dict[int, int]
) -> budget.ApplicationBudget:
    """Build a budget from the granted lines, as costs that the association pays."""
    row = ruling_queries.latest_in_effect(session, application.id)
    lines: dict[int, tuple[str, dict[str, int]]] = {}
    for line in row.lines if row else ():
        _, amounts = lines.setdefault(line.position, (line.text, {}))
        amounts[str(line.year)] = line.ore
    applied = budget.budget_of(application_queries.answers(session, application.id).get("budget"))
    categories = {cost.words: cost.category for cost in applied.costs}
    return budget.ApplicationBudget(
        periods=tuple(str(year) for year in sorted(by_year)),
        costs=tuple(
            budget.Cost(categories.get(text, "other"), text, budget.ASSOCIATION, amounts)
            for _, (text, amounts) in sorted(lines.items())
        ),
        applied=by_year,
    )


def terms_of(row: Agreement) -> Terms:
    """Convert an agreement row to a Terms value."""
    return Terms(
        budget=budget.budget_of(row.budget),
        reports=tuple(domain.PlannedReport(one.due_on, one.final) for one in row.reports),
        payments=tuple(domain.PlannedPayment(one.due_on, one.ore) for one in row.payments),
        terms=row.terms,
        owner_signatory=row.owner_signatory,
        our_signatory=row.our_signatory,
    )


agreement_signed: Hook[[Session, Actor, domain.SignedAgreement], None] = Hook()
"""Called in the same transaction when an agreement has been signed; initiatives begin here."""

SCANS = frozenset({PDF, JPEG, PNG})


def begin_agreement(session: Session, *, actor: Actor, application_id: int) -> Agreement:
    """Create a draft agreement with default reports, payments and terms that add up.

    Raises:
        DomainError: ``agreement.not_granted``, ``agreement.exists``.
    """
    application = application_queries.application(session, application_id)
    if application.outcome not in application_domain.GRANTED:
        raise DomainError("agreement.not_granted")
    if application.declined_on:
        raise DomainError("change.declined")
    if queries.agreement(session, application.id) is not None:
        raise DomainError("agreement.exists")
    number = queries.last_agreement_number(session, application.id) + 1
    made = Agreement(application=application, number=number, restates=application.topic is not None)
    write_terms(made, usual_terms(session, application))
    session.add(made)
    services.note(session, actor, application, "agreement_begun", "började skriva överenskommelsen")
    return made


def write_terms(row: Agreement, terms: Terms) -> None:
    """Copy a Terms value onto an agreement row."""
    row.budget = budget.answers_of(terms.budget)
    row.terms = terms.terms
    row.owner_signatory, row.our_signatory = terms.owner_signatory, terms.our_signatory
    row.reports = [AgreementReport(due_on=one.due_on, final=one.final) for one in terms.reports]
    row.payments = [AgreementPayment(due_on=one.due_on, ore=one.ore) for one in terms.payments]


def save_agreement(
    session: Session, *, actor: Actor, application_id: int, version: int, terms: Terms
) -> Agreement:
    """Save a draft agreement; its sums are not checked until it is offered.

    Raises:
        NotFound: when there is none.
        DomainError: ``agreement.not_draft``, ``agreement.report_twice``, and on ``terms`` (F4).
        EditConflict: when somebody else saved another text since ``version``.
    """
    row = db.or_404(queries.agreement(session, application_id))
    if row.state is not AgreementState.DRAFT:
        raise DomainError("agreement.not_draft")
    services.refuse_personal_numbers(
        session, get_screening_place(row.application), services.IN_DECISION, terms=terms.terms
    )
    days = [report.due_on for report in terms.reports]
    if len(set(days)) < len(days):
        raise DomainError("agreement.report_twice", field="reports")
    if terms_of(row) == terms:
        return row
    fields = [("terms", "Villkor", terms.terms, row.terms)]
    editing.ensure_current(session, row, version=version, fields=fields)
    row.reports, row.payments = [], []
    session.flush()  # the old rows leave before the new ones take their places
    write_terms(row, terms)
    flag_modified(row, "terms")  # other reports or payments alone are a new version too
    services.note(session, actor, row.application, "agreement_saved", "skrev i överenskommelsen")
    return row


def faults(session: Session, application: Application, row: Agreement) -> list[DomainError]:
    """Return the errors that keep the agreement from being offered, each with its field."""
    of_decision = [
        *overdrawn(session, row),
        *_against_paragraph(session, row),
        *_list_missing_conditions(session, row),
    ]
    return of_decision + domain.shortcomings(
        terms_of(row),
        granted=granted(session, application),
        starts_on=application.starts_on or clock.today(),
        goes_on=application.extends_id is not None and application.topic in {None, Topic.CANCEL},
    )


def overdrawn(session: Session, row: Agreement) -> list[DomainError]:
    """Return an error per line that a change would leave below what is paid (rule CHANGE)."""
    change = row.application.form.change
    now = in_force.in_force(session, row.application) if change else None
    if not (change and now):
        return []
    after = ruling_queries.after_change(session, row.application, change)
    below = below_paid(change.before.amounts, after.amounts, now.least(change, after))
    return [DomainError("change.paid", **details) for details in below]


def _lines(row: Agreement) -> dict[Line, int]:
    return {(one.text, one.year): one.ore for one in granted_lines([budget.budget_of(row.budget)])}


def _against_paragraph(session: Session, row: Agreement) -> list[DomainError]:
    """Return an error per budget line that differs from the § and the office's moves."""
    written = _lines(row)
    return [
        DomainError("agreement.line", text=text, year=year, decided=money.format_kronor(ore))
        for (text, year), ore in _get_decided_lines(session, row.application).items()
        if written.get((text, year)) != ore
    ]


def _get_decided_lines(session: Session, application: Application) -> Mapping[Line, int]:
    """Return the öre per line that the § decided; empty if it does not divide the amount."""
    if change := application.form.change:
        after = ruling_queries.after_change(session, application, change)
        return after.plus(_moved_since(session, application)).amounts
    decision = ruling_queries.latest_in_effect(session, application.id)
    if decision is None or not ruling_queries.ruling_of(decision).divides_amount:
        return {}
    lines = granted_lines([_granted_budget(session, application, {})])
    return {(line.text, line.year): line.ore for line in lines}


def _list_missing_conditions(session: Session, row: Agreement) -> list[DomainError]:
    terms = " ".join(row.terms.split()).casefold()
    return [
        DomainError("agreement.condition_missing", field="terms", condition=condition)
        for condition in _list_conditions(session, row.application)
        if condition.casefold() not in terms
    ]


def _moved_since(session: Session, application: Application) -> dict[Line, int]:
    """Return the office's budget moves since a change was begun; the § does not list them."""
    change = application.form.change
    now = in_force.in_force(session, application) if change else None
    return now.moved_since(change) if change and now else {}


def agreement_context(session: Session, application: Application, row: Agreement) -> Context:
    """Return the agreement's template data: as offered, or built from the current draft."""
    if row.state is not AgreementState.DRAFT and row.file_version and row.file_version.data:
        return row.file_version.data
    return agreement_documents.agreement_context(
        session,
        application,
        terms_of(row),
        granted(session, application),
        _moved_since(session, application),
    )


def offer_agreement(session: Session, *, actor: Actor, application_id: int) -> Agreement:
    """Freeze the agreement, register it as outgoing and mail it to the owner's side.

    Raises:
        NotFound: when there is none.
        DomainError: the first thing that does not add up; what the agreement's machine says no to.
    """
    row = db.or_404(queries.agreement(session, application_id))
    application = row.application
    AGREEMENT_MACHINE.next_state(row.state, AgreementEvent.OFFER, None)
    for fault in faults(session, application, row):
        raise fault
    context = agreement_context(session, application, row)
    file = row.file_version = files.render_and_store(
        session,
        kinds.OVERENSKOMMELSE,
        context,
        actor=actor,
        filename=application_documents.board_filename(context),
        title=f"Överenskommelse, {application.name}",
        after=row.file_version,
    )
    address = organisation.get_association(session).email
    attachments = notifications.screen_attachment(session, application, file)
    email = render_email(
        "funding/agreements/email/offer.txt",
        application=application,
        address=address,
        attachments=attachments,
    )
    mailed = notifications.queue_emails(session, application, email, attachments=attachments)
    content = "Överenskommelse för underskrift"
    services.put_in_case(session, actor, application, RecordDirection.OUT, content, [file.id])
    sentence = "skickade överenskommelsen för underskrift"
    if not (mailed and settings().smtp_host):
        sentence = "registrerade överenskommelsen för underskrift, utan att någon e-post gick i väg"
    _step(session, actor, row, AgreementEvent.OFFER, "offered", sentence)
    return row


def recall_agreement(session: Session, *, actor: Actor | None, application_id: int) -> Agreement:
    """Return an offered agreement to draft, and e-mail the owner not to sign it.

    What was sent stays in the register.

    Raises:
        NotFound: when there is none.
        DomainError: when it is not offered.
    """
    row = db.or_404(queries.agreement(session, application_id))
    sentence = "återkallade överenskommelsen för att ändra den"
    _step(session, actor, row, AgreementEvent.RECALL, "recalled", sentence)
    _mail(session, row.application, new_one_follows=True)
    return row


def give_up_agreement(session: Session, *, actor: Actor | None, application_id: int) -> Agreement:
    """Void an agreement that will not be signed, so that another can be begun.

    If it has been offered, the owner is e-mailed not to sign it.

    Raises:
        NotFound: when there is none.
        DomainError: when it has been signed.
    """
    row = db.or_404(queries.agreement(session, application_id))
    offered = row.state is AgreementState.OFFERED
    _step(session, actor, row, AgreementEvent.GIVE_UP, "given_up", "makulerade överenskommelsen")
    if offered:
        _mail(session, row.application, new_one_follows=False)
    return row


def withdraw_unsigned(
    session: Session, actor: Actor | None, application: Application, *, keep_draft: bool
) -> None:
    """Void or recall an unsigned agreement that was written for a superseded decision.

    ``keep_draft``: its amounts and conditions still apply, and only the § that it cites has
    changed.
    """
    agreement = queries.agreement(session, application.id)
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


def _mail(session: Session, application: Application, *, new_one_follows: bool) -> None:
    """E-mail the owner's side that the offered agreement must not be signed."""
    email = render_email(
        "funding/agreements/email/recalled.txt",
        application=application,
        new_one_follows=new_one_follows,
    )
    notifications.queue_emails(session, application, email)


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
    """Record the signing and its scan, which creates the initiative (rule AGR).

    Raises:
        NotFound: when there is none.
        DomainError: on ``signed_on`` or ``file``; when it is not offered; what those who
            subscribe to :data:`agreement_signed` say no to.
    """
    row = db.or_404(queries.agreement(session, application_id))
    application = row.application
    AGREEMENT_MACHINE.next_state(row.state, AgreementEvent.SIGN, None)
    _check_signing(application, signed_on)
    if minutes.has_locked_ruling(session, [application.case_id]):
        raise DomainError("decision.awaits_signatures")
    media_type = _scan_type(filename, content)
    title = f"Undertecknad överenskommelse, {application.name}"
    file = services.keep_scan(session, actor, title, filename, media_type, content)
    with session.no_autoflush:  # state and day reach the database together
        row.signed_on, row.signed_by, row.signed_file = signed_on, signed_by, file
        sentence = f"registrerade att överenskommelsen undertecknades {signed_on.isoformat()}"
        _step(session, actor, row, AgreementEvent.SIGN, "signed", sentence)
    label = "Undertecknad överenskommelse"
    services.put_in_case(session, actor, application, RecordDirection.IN, label, [file.id])
    agreement_signed(session, actor, domain.SignedAgreement(row.id, application.id, signed_on))
    if (
        application.state is application_domain.ApplicationState.DECIDED
    ):  # from now on it is an initiative
        sentence = "avslutade ansökan: överenskommelsen är undertecknad"
        services.advance(
            session, actor, application, application_domain.ApplicationEvent.CLOSE, sentence
        )
    if application.topic is Topic.OWNER:
        _release_old_owner(session, application)
    return row


def _release_old_owner(session: Session, application: Application) -> None:
    """E-mail the old owner that the handover is done, and mark its writers as former."""
    email = render_email("funding/agreements/email/owner_changed.txt", application=application)
    notifications.queue_emails(session, application, email)
    for one in application_queries.collaborators(session, application.id):
        one.part = application_domain.WriterPart.FORMER
    session.flush()


def _scan_type(filename: str, content: bytes) -> str:
    if not content:
        raise DomainError("agreement.no_scan", field="file")
    media_type = files.validate_upload(filename, content)
    if media_type not in SCANS:
        raise DomainError("agreement.scan_kind", field="file")
    return media_type


def _check_signing(application: Application, signed_on: date) -> None:
    if signed_on > clock.today():
        raise DomainError("agreement.signed_in_future", field="signed_on")
    decided_on = application.decided_on
    if decided_on is not None and signed_on < decided_on:
        day = decided_on.isoformat()
        raise DomainError("agreement.signed_too_early", field="signed_on", day=day)


def _step(
    session: Session,
    actor: Actor | None,
    row: Agreement,
    event: AgreementEvent,
    done: str,
    sentence: str,
) -> None:
    """Apply an event to the agreement's state, and log it on the application too."""
    audit_log.Transitioner(AGREEMENT_MACHINE)(session, actor, row, event, sentence)
    services.note(session, actor, row.application, f"agreement_{done}", sentence)


def welcome_owner(
    session: Session, *, actor: Actor, application_id: int, link_of: Callable[[str], str], page: str
) -> None:
    """E-mail the owner that the agreement is in force, with a link to the initiative.

    The contacts named in a change of owner are given logins.

    Raises:
        DomainError: ``application.login_closed``.
    """
    application = application_queries.application(session, application_id)
    takes_over = application.topic is Topic.OWNER
    named = notifications.list_contacts(session, application) if takes_over else []
    for one in {one.email.lower(): one for one in named}.values():
        if services.is_office_address(session, one.email):
            continue
        given, _, family = one.name.rpartition(" ")
        colleague = Colleague(given, family, one.email)
        person = services.let_in(session, actor=actor, colleague=colleague, link_of=link_of)
        services.add(session, actor, application, person, WriterPart.SUBMIT)
    if application.topic is Topic.CANCEL:
        email = render_email(
            "funding/agreements/email/initiative_cancelled.txt", application=application
        )
    else:
        email = render_email(
            "funding/agreements/email/signed.txt",
            application=application,
            takes_over=takes_over,
            link=page,
        )
    notifications.queue_emails(session, application, email)
