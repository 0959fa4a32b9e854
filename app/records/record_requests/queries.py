"""Requests, the records that they are about, and the decisions in their cases."""

from collections.abc import Collection, Sequence
from datetime import timedelta

from sqlalchemy import ColumnElement, Select, or_, select
from sqlalchemy.orm import Session, contains_eager, selectinload

from app.association.register import queries as register
from app.association.register.models import Case, Record, RecordFile
from app.decisions.delegated import queries as delegated
from app.decisions.matters.queries.between_meetings import map_corrections
from app.kernel.core import clock
from app.kernel.database import db, text_search
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text import search_terms
from app.meetings.minutes.models import Paragraph
from app.records.record_requests.domain import Decision
from app.records.record_requests.models import RecordRequest, RequestedRecord

MAX_HITS = 50
_APPEAL_MAY_LAST = timedelta(days=365)
_IS_WAITING = or_(
    RecordRequest.outcome.is_(None),
    RecordRequest.decision_asked_on.is_not(None),
    RecordRequest.appealed_on.is_not(None),
)


def get_request(session: Session, request_id: int, *, lock: bool = False) -> RecordRequest:
    """Return a request; raises NotFound."""
    return db.or_404(session.get(RecordRequest, request_id, with_for_update=lock or None))


def find_request_of_case(session: Session, case_id: int) -> RecordRequest | None:
    return session.scalar(select(RecordRequest).filter_by(case_id=case_id))


def find_request_of_record(session: Session, record_id: int) -> RecordRequest | None:
    return session.scalar(select(RecordRequest).filter_by(record_id=record_id))


def select_awaited_record_ids() -> Select[int]:
    """Select the records needed by pending or recently decided requests and by appeals."""
    is_recent = RecordRequest.decided_on > clock.today() - _APPEAL_MAY_LAST
    statement = select(RequestedRecord.record_id).join(RecordRequest)
    appealed_case_ids = select(RecordRequest.case_id).where(RecordRequest.appealed_on.is_not(None))
    appeal_record_ids = select(Record.id).where(Record.case_id.in_(appealed_case_ids))  # to be forwarded to the court
    return select(statement.where(_IS_WAITING | is_recent).union(appeal_record_ids.correlate(None)).subquery().c[0])


def list_requests(session: Session) -> Sequence[RecordRequest]:
    """List all requests: pending ones first, then the newest."""
    order = (_IS_WAITING.desc(), RecordRequest.received_on.desc(), RecordRequest.id.desc())
    return session.scalars(select(RecordRequest).order_by(*order)).all()


def list_pending_requests(session: Session) -> Sequence[RecordRequest]:
    return execute(session, _select_pending_requests()).scalars().all()


@prepared
def _select_pending_requests() -> Statement:
    return select(RecordRequest).where(_IS_WAITING).order_by(RecordRequest.id)


def list_approval_ids(session: Session, record_id: int | None, file_version_id: int | None) -> list[int]:
    """Return the approvals of findings for the answers that a record or a file was part of."""
    statement = select(AuditEntry.details).where(
        AuditEntry.subject_type == Case.__tablename__,
        AuditEntry.subject_id.in_(select(RecordRequest.case_id)),
        AuditEntry.action == "record_request.answer",
    )
    return [
        approval_id
        for facts in session.scalars(statement)
        for approval_id in facts.get("approval_ids", ())
        if record_id in facts["record_ids"] or file_version_id in facts["file_version_ids"]
    ]


def find_last_court(session: Session) -> str:
    statement = select(RecordRequest.court).where(RecordRequest.court != "")
    return session.scalar(statement.order_by(RecordRequest.id.desc()).limit(1)) or ""


def _select_records(*conditions: ColumnElement[bool]) -> Select[Record]:
    """Select the matching records that are neither voided nor erased, newest first."""
    return (
        select(Record)
        .join(Record.case)
        .where(Record.struck_at.is_(None), Record.erased_at.is_(None), *conditions)
        .options(contains_eager(Record.case), selectinload(Record.files).joinedload(RecordFile.file_version))
        .order_by(Record.dated.desc(), Record.id.desc())
    )


def _is_listed(request_id: int) -> ColumnElement[bool]:
    return Record.id.in_(select(RequestedRecord.record_id).filter_by(request_id=request_id))


def list_records(session: Session, request_id: int) -> Sequence[Record]:
    """List the records that a request is about, except voided and erased ones."""
    return session.scalars(_select_records(_is_listed(request_id))).all()


def list_withheld_records(session: Session, request_id: int) -> Sequence[Record]:
    """Return the listed records that no answer has given whole, in the order of their numbers."""
    withheld = select(RequestedRecord.record_id).filter_by(request_id=request_id, given_on=None)
    statement = _select_records(Record.id.in_(withheld)).order_by(None)
    return session.scalars(statement.order_by(Case.number, Record.serial)).all()


def list_erased_records(session: Session, request_id: int) -> Sequence[Record]:
    """Return the request's records that have been erased since they were listed."""
    statement = select(Record).where(_is_listed(request_id), Record.erased_at.is_not(None))
    return session.scalars(statement.order_by(Record.id)).all()


def list_unlisted_records(session: Session, request_id: int, ids: Collection[int]) -> Sequence[Record]:
    """List the given records that are not voided, erased or already on the request."""
    return session.scalars(_select_records(Record.id.in_(ids), ~_is_listed(request_id))).all()


def search_records(session: Session, request: RecordRequest, text: str) -> Sequence[Record]:
    """Return the records that match a text or have a number, without those already listed."""
    others = (Record.case_id != request.case_id, ~_is_listed(request.id))
    case_number, _, serial = text.strip().rpartition("-")
    if serial.isdecimal() and len(serial) < len("10000") and case_number:
        numbered = (Case.number == case_number, Record.serial == int(serial))
        if records := session.scalars(_select_records(*others, *numbered)).all():
            return records
    columns = (Case.number, Case.heading, Record.content, Record.counterpart)
    matches = [
        text_search.contains_any_spelling(session, word, *columns)
        for word in search_terms.split_query(register.resolve_search_text(session, text))
    ]
    if not matches:
        return []
    return session.scalars(_select_records(*others, *matches).limit(MAX_HITS)).all()


def list_decisions(session: Session, case_id: int) -> list[Decision]:
    """Return the delegated decisions in force and the signed §§ of a case, the newest first."""
    in_case = delegated.list_for_case(session, case_id)
    corrections = map_corrections(session, in_case)
    decisions = [
        db.from_row(Decision, decision, key=f"delegated:{decision.id}", clauses=tuple(decision.clauses))
        for decision in in_case
        if decision.id not in corrections
    ]
    signed = select(Paragraph, Record).join(Record, Record.id == Paragraph.record_id)
    decisions += [
        Decision(
            f"paragraph:{paragraph.id}",
            record.content,
            record.dated,
            record.counterpart,
            "",
            tuple(clause.text for clause in paragraph.clauses),
        )
        for paragraph, record in session.execute(signed.where(Paragraph.case_id == case_id))
    ]
    return sorted(decisions, key=lambda decision: decision.decided_on, reverse=True)
