"""E-mails about a year's documents, and the signatures and decisions that are awaited."""

from collections.abc import Iterable
from datetime import date, timedelta
from functools import partial

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.queries import get_association
from app.association.organisation.queries.seats import list_seats_on
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import get_association_name
from app.association.reminders.services import Awaited, ReminderEmail
from app.finance.statements.domain.tables import PaperKind
from app.kernel.database import db
from app.kernel.mail.templates import Email, render_email, render_text
from app.kernel.text.swedish import join_words
from app.reporting.annual_report import queries
from app.reporting.annual_report.domain import clauses, states
from app.reporting.annual_report.domain.states import DocumentState, Signatory
from app.reporting.annual_report.models import YearDocument, YearSending

_DAYS_TO_SIGN = timedelta(days=7)
_DAYS_TO_ANSWER = timedelta(days=90)  # a fullmäktige meets seldom, and not in the summer


def build_signature_request(session: Session, document: YearDocument, signers: Iterable[Signatory]) -> ReminderEmail:
    """Build the e-mail asking for signatures, to those who can sign in Klubba."""
    people = [accounts.get_person(session, signer.person_id) for signer in signers if not signer.has_left]
    email = render_email("reporting/annual_report/email/signature_request.txt", document=document)
    return ReminderEmail([(person.name, person.email) for person in people], email)


def build_paper_signature_notice(
    session: Session, document: YearDocument, signers: Iterable[Signatory], day: date, by: str
) -> ReminderEmail:
    people = [accounts.get_person(session, signer.person_id) for signer in signers]
    email = render_email(
        "reporting/annual_report/email/signed_on_paper.txt", document=document, signed_on=day, registrar=by
    )
    return ReminderEmail([(person.name, person.email) for person in people], email)


def build_new_version_notice(session: Session, document: YearDocument, body_id: int, held_on: date) -> ReminderEmail:
    """Build the e-mail telling a summoned board that the document has a new version."""
    seats = list_seats_on(session, body_id=body_id, day=held_on)
    return ReminderEmail(
        [(seat.name, accounts.get_person(session, seat.person_id).email) for seat in seats],
        render_email("reporting/annual_report/email/new_version.txt", document=document, held_on=held_on),
    )


def render_cover_note(
    session: Session, document: YearDocument, adopted_on: date, *, member_id: int | None, message: str, seal_note: str
) -> Email:
    """Render the e-mail that carries the document.

    ``member_id`` is None for an auditor.
    """
    is_annual = document.kind is PaperKind.ANNUAL
    answered = {discharge.member_id for discharge in document.discharges}
    discharge_request = ""
    if is_annual and document.audit_id and member_id is not None and member_id not in answered:
        discharge_request = _render_discharge_request(session, document)
    title = f"Rättad {document.title.lower()}" if document.replaces else document.title
    return render_email(
        "reporting/annual_report/email/cover_note.txt",
        association=get_association_name(session),
        document=document,
        title=format_title_with_audits(document, title),
        kind=states.KIND_DEFINITE_FORMS[document.kind],
        decision=clauses.format_decision_reference(document.paragraph_label, adopted_on),
        is_annual=is_annual,
        discharge_request=discharge_request,
        is_to_auditor=member_id is None,
        message=message,
        seal_note=seal_note,
    )


def format_title_with_audits(document: YearDocument, title: str) -> str:
    if not document.audits:
        return title
    return f"{title} och revisionsberättelse{'r' if document.audits[1:] else ''}"


def _render_discharge_request(session: Session, document: YearDocument) -> str:
    association = get_association(session)
    return render_text(
        "reporting/annual_report/email/_discharge_request.txt",
        addresses=(association.email, " ".join(association.postal_address.split())),
        case_number=db.require(document.case).number,
    )


def build_correction_notice(document: YearDocument, explanation: str) -> ReminderEmail:
    """Build the e-mail telling earlier recipients that the document is being corrected."""
    email = render_email(
        "reporting/annual_report/email/correction.txt",
        document=document,
        kind=states.KIND_DEFINITE_FORMS[document.kind],
        is_annual=document.kind is PaperKind.ANNUAL,
        explanation=explanation,
    )
    return ReminderEmail([(sending.name, sending.address) for sending in document.sendings], email)


def list_awaited(session: Session, _today: date) -> list[Awaited]:
    """List the signatures and the members' decisions that are missing (rules F22, F25)."""
    awaited = []
    for document in queries.list_documents_in_progress(session):
        is_asked = document.adopted_on and not get_charter(session).signs_on_paper
        if is_asked and (signers := queries.list_awaited_signers(session, document)):
            awaited.append(_build_awaited_signatures(session, document, signers))
        awaited += list_awaited_discharges(session, document)
    return awaited


def list_awaited_discharges(session: Session, document: YearDocument) -> list[Awaited]:
    """List the members that have been sent the audited document and have not decided on ansvarsfrihet."""
    if document.state is not DocumentState.AUDITED:
        return []
    answered = {None, *(discharge.member_id for discharge in document.discharges)}
    latest = {row.member_id: row for row in document.sendings if row.audit_id}
    return [
        _build_awaited_discharge(session, document, row) for row in latest.values() if row.member_id not in answered
    ]


def compute_signing_deadline(session: Session, document: YearDocument) -> date:
    """Return the last day for signing, which the request, the task and the reminder share."""
    return queries.get_signature_request_day(session, document) + _DAYS_TO_SIGN


def _build_awaited_signatures(session: Session, document: YearDocument, signers: list[Signatory]) -> Awaited:
    return Awaited(
        subject=document,
        title=document.title,
        thing="underskriften",
        who=join_words(signer.name for signer in signers),
        since=queries.get_signature_request_day(session, document),
        due_on=compute_signing_deadline(session, document),
        build_email=lambda _day: build_signature_request(session, document, signers),
        place=document.path,
        days=(0, 7, 14),
        responsible_ids=[signers[0].person_id] if len(signers) == 1 else (),
    )


def _build_awaited_discharge(session: Session, document: YearDocument, sending: YearSending) -> Awaited:
    return Awaited(
        subject=sending,
        title=document.title,
        thing="beslutet om ansvarsfrihet",
        who=sending.name,
        since=sending.sent_on,
        due_on=sending.sent_on + _DAYS_TO_ANSWER,
        build_email=partial(_build_discharge_reminder, session, document, sending),
        place=f"{document.path}/ansvarsfrihet",
        days=(0, 60),
        filed_under=document,
    )


def _build_discharge_reminder(
    session: Session, document: YearDocument, sending: YearSending, _today: date
) -> ReminderEmail:
    email = render_email(
        "reporting/annual_report/email/discharge_reminder.txt",
        year=document.year,
        sent_on=sending.sent_on,
        discharge_request=_render_discharge_request(session, document),
    )
    return ReminderEmail([(sending.name, sending.address)], email)
