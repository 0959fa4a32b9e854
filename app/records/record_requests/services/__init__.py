"""Receiving a request and finding its records; what the answer and the decision share."""

from collections.abc import Collection, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.inbox import services as inbox
from app.association.register.domain.records import CaseState, RecordDirection, RecordFacts
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.database.secrecy import Approval
from app.kernel.mail import outbox
from app.kernel.mail.templates import Email, queue_rendered
from app.records.record_requests import documents, domain, queries
from app.records.record_requests.domain import Outcome, Step, Upload
from app.records.record_requests.models import RecordRequest, RequestedRecord

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

record_audit = audit_log.Recorder("record_request")


def receive_request(
    session: Session,
    *,
    actor: Actor,
    received_on: date,
    subject: str,
    name: str = "",
    email: str = "",
    reply_note: str = "",
    uploads: Sequence[Upload] = (),
    message_id: int | None = None,
) -> RecordRequest:
    """Open a case for a request. Neither name nor purpose is needed (TF 2 kap. 18 §).

    With ``message_id``, that message in Inkommet is the request's record.
    """
    domain.require_valid_day(received_on, field="received_on", today=clock.today())
    case = register_cases.open_case(session, actor=actor, heading=domain.HEADING, responsible_id=actor.person_id)
    session.flush()
    facts = RecordFacts(RecordDirection.IN, received_on, name or "Anonym", domain.HEADING)
    if message_id:
        record = inbox.register_message(session, actor=actor, message_id=message_id, case_id=case.id, facts=facts)
    else:
        file_ids = [file.id for file in store_uploads(session, actor, uploads)]
        record = register_records.add_record(session, actor, case, facts, file_ids)
    record.is_public = True
    session.flush()
    request = RecordRequest(
        case=case, record_id=record.id, received_on=received_on, subject=subject, email=email, reply_note=reply_note
    )
    session.add(request)
    session.flush()
    return request


def add_records(session: Session, *, actor: Actor, request_id: int, record_ids: Collection[int]) -> None:
    request = queries.get_request(session, request_id, lock=True)
    for record in queries.list_unlisted_records(session, request.id, record_ids):
        session.add(RequestedRecord(request_id=request.id, record_id=record.id))
        sentence = f"lade till handling {record.number} i begäran"
        record_audit(session, actor, request.case, "add_record", sentence)


def remove_record(session: Session, *, actor: Actor, request_id: int, record_id: int) -> None:
    """Take a record off a request and log it; refused after a written decision."""
    request = queries.get_request(session, request_id, lock=True)
    if request.decided_on:
        raise DomainError("record_request.already_decided")
    for record in queries.list_records(session, request.id):
        if record.id == record_id:
            link = {"request_id": request.id, "record_id": record_id}
            session.execute(delete(RequestedRecord).filter_by(**link))
            sentence = f"tog bort handling {record.number} ur begäran"
            record_audit(session, actor, request.case, "remove_record", sentence)


def withdraw_request(session: Session, *, actor: Actor, request_id: int) -> None:
    """Record that the requester withdrew, and close the case if nothing else is pending."""
    request = queries.get_request(session, request_id, lock=True)
    if not {Step.ANSWER, Step.DECIDE} & set(request.steps):
        raise DomainError("record_request.nothing_waiting")
    request.outcome = request.outcome or Outcome.WITHDRAWN
    request.decision_asked_on = None
    record_audit(session, actor, request.case, "withdraw", "registrerade att begäran är återtagen")
    sync_case_state(session, actor, request)


def forget_request(session: Session, record_id: int) -> Sequence[outbox.OutboxMessage]:
    """When a request's own record is erased, blank its row and return the e-mails about it."""
    request = queries.find_request_of_record(session, record_id)
    if request is None:
        return []
    request.subject, request.email, request.reply_note = ERASED_TEXT, "", ""
    return outbox.messages_about(session, subject_type=request.__tablename__, subject_id=request.id)


def store_uploads(session: Session, actor: Actor, uploads: Sequence[Upload]) -> list[FileVersion]:
    return register_records.store_uploads(session, actor, uploads, title=domain.HEADING)


def register_in_case(
    session: Session,
    actor: Actor,
    request: RecordRequest,
    direction: RecordDirection,
    content: str,
    *,
    attached: Sequence[FileVersion] = (),
    dated: date | None = None,
    counterpart: str = domain.REQUESTER,
) -> None:
    """Register a public record, and open or close the case to match the request."""
    register_records.register_record(
        session,
        actor=actor,
        case_id=request.case_id,
        direction=direction,
        dated=dated,
        counterpart=counterpart,
        content=content,
        file_version_ids=[file.id for file in attached],
        is_public=True,
    )
    sync_case_state(session, actor, request)


def sync_case_state(session: Session, actor: Actor, request: RecordRequest) -> None:
    """Keep the case open exactly while the request waits for something."""
    is_open = request.case.state is CaseState.OPEN
    if request.steps and not is_open:
        register_cases.reopen_case(session, actor=actor, case_id=request.case_id)
    elif is_open and not request.steps:
        register_cases.close_case(session, actor=actor, case_id=request.case_id)


def send_email(
    session: Session,
    request: RecordRequest,
    email: Email,
    attached: Sequence[FileVersion],
    approval: Approval | None = None,
    *,
    as_stored: bool = False,
) -> None:
    """Queue an e-mail to the requester with the files and an explanation of any seal."""
    queue_rendered(
        session,
        email.with_paragraphs(sealing.explain_seal(attached)),
        sender=documents.format_sender(session),
        address=request.email,
        subject_type=RecordRequest.__tablename__,
        subject_id=request.id,
        attachments=[outbox.to_attachment(file, as_stored=as_stored) for file in attached],
        approval=approval,
    )
