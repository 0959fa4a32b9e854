"""Draft, offer and sign an agreement; signing creates the initiative (rule AGR)."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.organisation import queries as organisation
from app.association.organisation.domain.grant_terms import PaymentRhythm
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.association import change_settings
from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.documents import kinds
from app.documents.files import services as files
from app.documents.files.domain import SCAN_TYPES
from app.documents.signed_papers.services import CheckedScan, accept_scan
from app.funding.agreements import documents as agreement_documents
from app.funding.agreements import queries
from app.funding.agreements.domain import states
from app.funding.agreements.domain.states import AgreementEvent, AgreementState, ReturnedCopy, SignedBy
from app.funding.agreements.domain.terms import PlannedReport, SignedAgreement, Terms, follow_ruling
from app.funding.agreements.models import Agreement, AgreementPayment, AgreementReport
from app.funding.agreements.queries import by_letter, drafts, report_plans
from app.funding.agreements.queries.annex import list_annex_files
from app.funding.applications import documents as application_documents
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain import budget
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.grant_changes import Line, Topic
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.queries.doubts import require_no_doubt
from app.funding.applications.services import Colleague
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.mail.templates import render_email
from app.meetings.minutes import queries as minutes

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


agreement_signed: Hook[[Session, Actor, SignedAgreement], None] = Hook()
"""Called in the same transaction when an agreement has been signed; initiatives begin here."""
signing_postponed: Hook[[Session, SignedAgreement], None] = Hook()
"""Called before the day of signing is corrected to a later one. It may raise DomainError."""


def begin_agreement(session: Session, *, actor: Actor, application_id: int) -> Agreement:
    """Create a draft agreement with default reports, payments and terms that add up.

    Raises:
        DomainError: ``agreement.not_granted``, ``agreement.exists``.
    """
    application = application_queries.get_application(session, application_id)
    if error := drafts.check_agreement_is_due(application):
        raise error
    if queries.find_agreement(session, application.id) is not None:
        raise DomainError("agreement.exists")
    return _add_draft(session, actor, application, drafts.build_default_terms(session, application))


def _add_draft(session: Session, actor: Actor, application: Application, terms: Terms) -> Agreement:
    number = queries.get_last_agreement_number(session, application.id) + 1
    agreement = Agreement(application=application, number=number, restates=application.topic is not None)
    write_terms(agreement, terms)
    session.add(agreement)
    session.flush()
    services.record_audit(session, actor, application, "agreement_begun", "började skriva överenskommelsen")
    return agreement


def write_terms(agreement: Agreement, terms: Terms) -> None:
    """Copy a Terms value onto an agreement row."""
    agreement.budget = budget.serialize_budget(terms.budget)
    agreement.terms = terms.terms
    agreement.owner_signatory, agreement.our_signatory = terms.owner_signatory, terms.our_signatory
    agreement.early_reason = terms.early_reason
    agreement.confirmed_amounts = list(terms.confirmed_amounts) or None
    agreement.payments_chosen = terms.payments_chosen or None
    agreement.reports_chosen = terms.reports_chosen or None
    agreement.signatory_chosen = terms.signatory_chosen or None
    agreement.reports = [AgreementReport(due_on=report.due_on, final=report.final) for report in terms.reports]
    agreement.payments = [AgreementPayment(due_on=payment.due_on, ore=payment.ore) for payment in terms.payments]


def save_agreement(session: Session, *, actor: Actor, application_id: int, version: int, terms: Terms) -> Agreement:
    """Save a draft agreement, and begin it if there is none; its sums are not checked until it is offered.

    Raises:
        DomainError: ``agreement.not_draft``, ``agreement.report_twice``, and on ``terms`` (F4).
        EditConflict: when somebody else saved another text since ``version``.
    """
    agreement = queries.find_agreement(session, application_id)
    if agreement is None:
        agreement = begin_agreement(session, actor=actor, application_id=application_id)
        version = agreement.version_id
    if agreement.state is not AgreementState.DRAFT:
        raise DomainError("agreement.not_draft")
    services.require_no_personal_numbers(
        session,
        get_screening_place(agreement.application),
        services.IN_DECISION,
        terms=terms.terms,
        early_reason=terms.early_reason,
    )
    days = [report.due_on for report in terms.reports]
    if len(set(days)) < len(days):
        raise DomainError("agreement.report_twice", field="reports")
    stored = drafts.get_draft_terms(session, agreement.application, agreement)
    if stored == terms:
        return agreement
    terms = replace(
        terms,
        payments_chosen=terms.payments_chosen or terms.payments != stored.payments,
        signatory_chosen=terms.signatory_chosen or terms.our_signatory != stored.our_signatory,
    )
    fields = [("terms", "Övriga villkor", terms.terms, stored.terms)]
    edit_conflicts.ensure_current(session, agreement, version=version, fields=fields)
    replace_terms(session, agreement, terms)
    services.record_audit(session, actor, agreement.application, "agreement_saved", "skrev i överenskommelsen")
    return agreement


def add_report_days(
    session: Session, *, actor: Actor, application_id: int, days: Iterable[date], replaces_others: bool = False
) -> None:
    """Add interim reports to the draft. The final report always stays, and so do a running grant's past dates."""
    application = application_queries.get_application_for_update(session, application_id)
    agreement = queries.find_agreement(session, application_id)
    agreement = agreement or begin_agreement(session, actor=actor, application_id=application_id)
    terms = drafts.get_draft_terms(session, application, agreement)
    reports = {day: PlannedReport(day) for day in days}
    for report in terms.reports:
        has_been_due = application.topic is not None and report.due_on <= clock.today()
        if report.final or has_been_due or not replaces_others:
            reports[report.due_on] = report
    # Adding a date says nothing about the assumed dates beside it.
    is_chosen = replaces_others or not report_plans.is_assumed(session, application, terms)
    terms = replace(terms, reports=tuple(reports[due_on] for due_on in sorted(reports)), reports_chosen=is_chosen)
    save_agreement(session, actor=actor, application_id=application_id, version=agreement.version_id, terms=terms)


def choose_report_dates(session: Session, *, actor: Actor, dates: str) -> None:
    """Store the first answer to when the association wants reports. After that it is changed among the settings."""
    charter = settings_queries.get_charter(session)
    if charter.report_dates != dates and report_plans.has_association_chosen(session):
        raise DomainError("agreement.report_dates_chosen")
    change_settings(session, actor=actor, charter=replace(charter, report_dates=dates))


def choose_payment_rhythm(session: Session, *, actor: Actor, rhythm: PaymentRhythm, is_undo: bool = False) -> None:
    """Store the first answer to how the association pays. After that it is changed among the settings.

    ``is_undo`` opens the question again, unless another way has been chosen since. What is offered stays as it is.
    """
    charter = settings_queries.get_charter(session)
    if charter.payment_rhythm not in {"", rhythm}:
        raise DomainError("agreement.rhythm_chosen")
    change_settings(session, actor=actor, charter=replace(charter, payment_rhythm="" if is_undo else rhythm.value))


def replace_terms(session: Session, agreement: Agreement, terms: Terms) -> None:
    agreement.reports, agreement.payments = [], []
    session.flush()  # the old rows leave before the new ones take their places
    write_terms(agreement, terms)
    flag_modified(agreement, "terms_words")  # other reports or payments alone are a new version too


def prepare_and_offer(session: Session, *, actor: Actor, application_id: int) -> Agreement:
    """Offer the agreement as it reads, also one that nobody has saved. See ``drafts.find_readiness``.

    Raises:
        DomainError: the first open point; when no agreement is due, or it is already offered.
    """
    if queries.find_agreement(session, application_id) is None:
        begin_agreement(session, actor=actor, application_id=application_id)
    return offer_agreement(session, actor=actor, application_id=application_id)


def offer_agreement(session: Session, *, actor: Actor, application_id: int) -> Agreement:
    """Freeze the agreement, register it as outgoing and mail it to the owner's side.

    Raises:
        NotFound: when there is none.
        DomainError: the first thing that does not add up; if the agreement's state does not allow it.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    application = agreement.application
    states.AGREEMENT_MACHINE.next_state(agreement.state, AgreementEvent.OFFER, None)
    require_no_doubt(session, application.id)
    terms = drafts.get_draft_terms(session, application, agreement)
    for error in drafts.list_open_points(session, application, terms):
        raise error
    context = agreement_documents.build_agreement_context(session, application, terms)
    return offer_checked_draft(session, actor, application, terms, context)


def offer_checked_draft(
    session: Session, actor: Actor, application: Application, terms: Terms, context: Context
) -> Agreement:
    """Offer a draft, saved or not, whose terms and document the transaction has built and found no fault in."""
    require_no_doubt(session, application.id)
    agreement = queries.find_agreement(session, application.id) or _add_draft(session, actor, application, terms)
    stored = drafts.read_terms(agreement)
    if terms.payments != stored.payments or terms.reports != stored.reports:  # the plans have followed the settings
        replace_terms(session, agreement, terms)
    agreement.terms, agreement.our_signatory = terms.terms, terms.our_signatory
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
    annex = _screen_annex(session, application) if attachments else []
    email = render_email(
        "funding/agreements/email/offer.txt",
        application=application,
        address=association_email,
        link=notifications.build_application_url(application, "/overenskommelse/las"),
        attachments=attachments,
        annex=annex,
    )
    to = notifications.list_agreement_recipients(session, application)
    mailed = notifications.queue_emails(session, application, email, to=to, attachments=[*attachments, *annex])
    content = "Överenskommelse för underskrift"
    services.register_in_case(session, actor, application, RecordDirection.OUT, content, [file.id])
    log_text = "skickade överenskommelsen för underskrift"
    if not (mailed and settings().smtp_host):
        log_text = "registrerade överenskommelsen för underskrift, utan att någon e-post gick i väg"
    _apply_event(session, actor, agreement, AgreementEvent.OFFER, "offered", log_text)
    return agreement


def _screen_annex(session: Session, application: Application) -> list[dict[str, str]]:
    """Return the application's files as attachments: all of them, or none if one is erased or may not be e-mailed."""
    attachments = []
    for file in list_annex_files(session, application):
        screened = [] if file.is_erased else notifications.screen_attachment(session, application, file)
        if not screened:
            return []
        attachments += screened
    return attachments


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


def give_up_agreement(session: Session, *, actor: Actor | None, application_id: int) -> None:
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


@contextmanager
def following_revision(
    session: Session, actor: Actor | None, application: Application, *, only_citation_changes: bool
) -> Iterator[None]:
    """Let an unsigned agreement follow the ruling that the block puts into effect.

    A draft follows it. What has been offered is never rewritten: it is recalled if only the § that it
    cites changes, and otherwise voided.
    """
    agreement = queries.find_agreement(session, application.id)
    if agreement is None or agreement.state is AgreementState.SIGNED:
        yield
        return
    terms = drafts.get_draft_terms(session, application, agreement)
    rhythm = drafts.find_matching_rhythm(session, application, terms)
    has_defaults = not drafts.lacks_initiative(session, application)
    before = drafts.build_terms_paid_by(session, application, rhythm) if has_defaults else None
    yield
    if only_citation_changes:
        if agreement.state is AgreementState.OFFERED:
            recall_agreement(session, actor=actor, application_id=application.id)
    elif before and agreement.state is AgreementState.DRAFT and not drafts.check_agreement_is_due(application):
        after = drafts.build_terms_paid_by(session, application, rhythm)
        replace_terms(session, agreement, follow_ruling(terms, before, after))
    else:
        give_up_agreement(session, actor=actor, application_id=application.id)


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


def hand_in_agreement(session: Session, *, actor: Actor, application_id: int, filename: str, content: bytes) -> None:
    """Register the copy that the owner has signed. It takes effect only when the office confirms it (rule AGR)."""
    agreement = db.or_404(queries.find_agreement(session, application_id))
    states.AGREEMENT_MACHINE.next_state(agreement.state, AgreementEvent.SIGN, None)
    application = agreement.application
    agreement.signed_file = file = _store_signed_copy(session, actor, application, filename, content)
    label = "Överenskommelse, undertecknad av insatsägaren"
    services.register_in_case(session, actor, application, RecordDirection.IN, label, [file.id])
    services.record_audit(
        session, actor, application, "agreement_handed_in", "lämnade in överenskommelsen undertecknad"
    )


def return_copy(session: Session, *, actor: Actor, application_id: int, reason: str) -> Agreement:
    """Ask the owner for another copy. The agreement stays offered, and the reason is registered as outgoing.

    Raises:
        DomainError: ``agreement.not_handed_in``; on ``reason`` if it has a personnummer.
    """
    agreement = db.or_404(queries.find_agreement(session, application_id))
    if not agreement.is_handed_in:
        raise DomainError("agreement.not_handed_in")
    application = agreement.application
    check_typed_text(session, application, reason=reason)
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


def find_returned_copy(session: Session, agreement: Agreement) -> ReturnedCopy | None:
    """Return why the owner's copy was returned, while another is awaited."""
    if agreement.state is not AgreementState.OFFERED or agreement.is_handed_in:
        return None
    message = queries.find_return_message(session, agreement)
    if message is None:
        return None
    return ReturnedCopy(message.created_at, "" if message.is_erased else files.read_content(message).decode().strip())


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
    check: CheckedScan | None = None,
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
    states.AGREEMENT_MACHINE.next_state(agreement.state, AgreementEvent.SIGN, None)
    require_no_doubt(session, application.id)
    _validate_signing_date(application, signed_on)
    if minutes.has_locked_ruling(session, [application.case_id]):
        raise DomainError("decision.awaits_signatures")
    handed_in = None if filename or content else agreement.signed_file
    file = handed_in or _store_signed_copy(session, actor, application, filename, content)
    accept_scan(session, actor=actor, scan=file, locked=db.require(agreement.file_version), check=check)
    with session.no_autoflush:  # state and day reach the database together
        agreement.signed_on, agreement.signed_by, agreement.signed_file = signed_on, signed_by, file
        log_text = f"registrerade att överenskommelsen undertecknades {signed_on.isoformat()}"
        _apply_event(session, actor, agreement, AgreementEvent.SIGN, "signed", log_text)
    label = "Undertecknad överenskommelse"
    if handed_in is None:
        services.register_in_case(session, actor, application, RecordDirection.IN, label, [file.id])
    _put_in_force(session, actor, agreement, "överenskommelsen är undertecknad")
    if application.topic is Topic.OWNER:
        _release_old_owner(session, actor, application)
    return agreement


def _put_in_force(session: Session, actor: Actor, agreement: Agreement, ground: str) -> None:
    """Let the agreement begin or change its initiative, and close the application."""
    application = agreement.application
    require_no_doubt(session, application.id)
    signed = SignedAgreement(agreement.id, application.id, db.require(agreement.signed_on))
    agreement_signed(session, actor, signed)
    if application.state is ApplicationState.DECIDED:  # from now on it is an initiative
        log_text = f"avslutade {application.noun}: {ground}"
        services.advance_application(session, actor, application, ApplicationEvent.CLOSE, log_text)


def choose_letter(session: Session, *, actor: Actor, application_id: int, suffices: bool) -> None:
    """Choose whether a change applies by its decision letter or by a new agreement. A saved draft is voided."""
    application = application_queries.get_application_for_update(session, application_id)
    if not by_letter.can_choose(session, application):
        raise DomainError("agreement.not_by_letter")
    if suffices and queries.find_agreement(session, application.id):
        give_up_agreement(session, actor=actor, application_id=application.id)
    application.letter_suffices = suffices
    log_text = f"valde att ändringen ska gälla genom {'beslutsmeddelandet' if suffices else 'en ny överenskommelse'}"
    services.record_audit(session, actor, application, "document_chosen", log_text)


def apply_by_letter(session: Session, actor: Actor, application: Application) -> None:
    """Put a change in force as its letter is sent. The terms are stored as those of an agreement that nobody signs."""
    if minutes.has_locked_ruling(session, [application.case_id]):
        raise DomainError("decision.awaits_signatures")
    number = queries.get_last_agreement_number(session, application.id) + 1
    agreement = Agreement(application=application, number=number, restates=True)
    write_terms(agreement, drafts.build_default_terms(session, application))
    session.add(agreement)
    session.flush()
    ground = "ändringen gäller genom beslutsmeddelandet"
    with session.no_autoflush:  # state and day reach the database together
        agreement.signed_on, agreement.signed_by = clock.today(), SignedBy.LETTER
        _apply_event(session, actor, agreement, AgreementEvent.APPLY_BY_LETTER, "signed", f"registrerade att {ground}")
    _put_in_force(session, actor, agreement, ground)


def correct_signing(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    signed_on: date,
    filename: str,
    content: bytes,
    check: CheckedScan | None = None,
) -> None:
    """Correct a signed agreement's day or scan. The initiative's day follows; the old scan stays in the register."""
    agreement = db.or_404(queries.find_agreement(session, application_id))
    application = agreement.application
    changes = []
    if signed_on != agreement.signed_on:
        if application.extends_id:  # the day is in a sealed row, and decides the order of the grant's changes
            raise DomainError("agreement.day_of_change", field="signed_on")
        _validate_signing_date(application, signed_on)
        if signed_on > db.require(agreement.signed_on):
            signing_postponed(session, SignedAgreement(agreement.id, application.id, signed_on))
        changes.append(f"dagen för underskriften från {agreement.signed_on} till {signed_on}")
        agreement.signed_on = signed_on
    if filename or content:
        file = _store_signed_copy(session, actor, application, filename, content)
        accept_scan(session, actor=actor, scan=file, locked=db.require(agreement.file_version), check=check)
        label = "Undertecknad överenskommelse, ersätter den tidigare filen"
        services.register_in_case(session, actor, application, RecordDirection.IN, label, [file.id])
        changes.append("de undertecknade sidorna")
        agreement.signed_file = file
    if changes:
        services.record_audit(session, actor, application, "agreement_corrected", f"rättade {' och '.join(changes)}")


def _release_old_owner(session: Session, actor: Actor, application: Application) -> None:
    """E-mail the old owner of the handover, and note its people as former. The change now holds the new owner's."""
    email = render_email("funding/agreements/email/owner_changed.txt", application=application)
    notifications.queue_emails(session, application, email)
    leaving_ids = application_queries.get_collaborator_ids(session, application.id)
    application.people_from_id = None
    for person_id in sorted(leaving_ids):
        services.create_collaborator(session, actor, application, person_id, WriterPart.FORMER)
    session.flush()


def _validate_scan(filename: str, content: bytes) -> str:
    """Return the scan's media type; raise unless it is a valid PDF or picture."""
    if not content:
        raise DomainError("agreement.no_scan", field="file")
    media_type = files.validate_upload(filename, content)
    if media_type not in SCAN_TYPES:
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
    audit_log.Transitioner(states.AGREEMENT_MACHINE)(session, actor, agreement, event, log_text)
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
