"""Find what is past its retention term, classified by referring rows, never by text."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from datetime import date
from itertools import islice

from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import Session, contains_eager

from app.association.register.domain.records import CaseState
from app.association.register.models import Case, CaseLink, Record, RecordFile
from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import Document, FileVersion
from app.finance.budget.queries import list_unpaid_request_files
from app.funding.payments.domain.requests import RequestState
from app.funding.payments.models import PaymentRequest
from app.kernel.core import clock
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.models import Meeting, Summons
from app.records.erasure import queries as erasure
from app.records.erasure.queries.protection import is_recent_bookkeeping, list_referring_columns
from app.records.record_requests.models import RecordRequest
from app.records.retention.domain.kinds import Disposable
from app.records.retention.domain.terms import DueItem, Term, compute_first_kept_day
from app.records.retention.queries.unsent import list_idle_drafts
from app.site.messages.models import OfficeMessage

MAX_ITEMS = 100  # in one confirmation, which is one transaction
_IS_UNFINISHED = PaymentRequest.state.in_(
    (RequestState.SENT, RequestState.RETURNED, RequestState.CHECKED, RequestState.APPROVED)
)


def list_due_items(session: Session, key: Disposable, term: Term) -> list[DueItem]:
    """List the oldest items that are due for disposal, at most ``MAX_ITEMS``."""
    items = (item for item in find_expired_items(session, key, term) if _may_be_erased(session, key, item))
    return list(islice(items, MAX_ITEMS))


def find_expired_items(session: Session, key: Disposable, term: Term) -> Iterator[DueItem]:
    """Yield all that is past the term, also what is protected: that takes a dozen statements an item to check."""
    return _FINDERS[key](session, compute_first_kept_day(term.years, clock.today()))


def _may_be_erased(session: Session, key: Disposable, item: DueItem) -> bool:
    """Whether the item is neither protected nor recent bookkeeping."""
    if key in {Disposable.EMAILS, Disposable.DRAFTS}:  # these are not records
        return True
    record = session.get_one(Record, item.id)
    if key is Disposable.SUMMONSES:
        files = session.execute(_select_summons_files().where(RecordFile.record_id == record.id)).all()
        return not any(erasure.plan_file_erasure(session, record.case, file_id).protection for _, file_id in files)
    plan = erasure.plan_record_erasure(session, record)
    return plan.protection is None and not any(map(is_recent_bookkeeping, plan.files))


def _find_records(session: Session, *conditions: ColumnElement[bool]) -> Iterator[DueItem]:
    statement = (
        select(Record)
        .join(Record.case)
        .where(Record.struck_at.is_(None), Record.erased_at.is_(None), *conditions)
        .options(contains_eager(Record.case))
        .order_by(Record.dated, Record.id)
    )
    for record in session.scalars(statement).all():
        note = f"{record.dated.isoformat()}. {record.case.heading}"
        yield DueItem(record.id, f"{record.number} {record.content}", note)


def _select_summons_files() -> Select[int, int]:
    return (
        select(RecordFile.record_id, RecordFile.file_version_id)
        .join(Summons, Summons.file_version_id == RecordFile.file_version_id)
        .join(RecordFile.file_version)
        .where(FileVersion.sha256 != ERASED_SHA256)
    )


def get_summons_file_id(session: Session, record_id: int) -> int:
    _, file_id = session.execute(_select_summons_files().where(RecordFile.record_id == record_id)).one()
    return file_id


def _find_summonses(session: Session, before: date) -> Iterator[DueItem]:
    summons_files = _select_summons_files().join(Meeting, Meeting.id == Summons.meeting_id)
    record_ids = summons_files.where(Meeting.held_on < before).with_only_columns(RecordFile.record_id)
    return _find_records(session, Record.id.in_(record_ids))


def _find_payments(session: Session, before: date) -> Iterator[DueItem]:
    """Yield the records of old, finished payment and contribution requests."""
    holders = (
        select(RecordFile.record_id)
        .join(RecordFile.file_version)
        .join(FileVersion.document)
        .where(Document.kind.in_(("rekvisition", "medlemsbidrag")))
    )
    unfinished = select(FileVersion.document_id).join(PaymentRequest).where(_IS_UNFINISHED)
    holders = holders.where(Document.id.not_in(unfinished.correlate(None)))
    holders = holders.where(FileVersion.id.not_in(list_unpaid_request_files(session)))
    return _find_records(session, Record.id.in_(holders), Record.dated < before)


def _is_case_ended_before(before: date) -> ColumnElement[bool]:
    """Build a condition that a case is closed and has no record on or after the day."""
    active_case_ids = select(Record.case_id).where(Record.dated >= before).correlate(None)
    return (Case.state == CaseState.CLOSED) & Case.id.not_in(active_case_ids)


def _find_other_cases(session: Session, before: date) -> Iterator[DueItem]:
    """Yield the records of closed cases that no meeting, decision, grant or similar uses."""
    unreferenced = [
        Case.id.not_in(select(column).where(column.is_not(None)))
        for column in list_referring_columns(Case)
        # A message is only a record, and a link keeps nothing.
        if column.table not in (Record.__table__, OfficeMessage.__table__, CaseLink.__table__)
    ]
    return _find_records(session, _is_case_ended_before(before), *unreferenced)


def _find_requests(session: Session, before: date) -> Iterator[DueItem]:
    """Yield the records of old, closed requests without a written decision."""
    undecided = select(RecordRequest.case_id).where(RecordRequest.decided_on.is_(None))
    return _find_records(session, _is_case_ended_before(before), Case.id.in_(undecided))


def _is_finished_email() -> ColumnElement[bool]:
    is_finished = OutboxMessage.sent_at.is_not(None) | OutboxMessage.failed_at.is_not(None)
    return is_finished & (OutboxMessage.recipient != ERASED_TEXT)


def list_emails(session: Session, year: int) -> Sequence[OutboxMessage]:
    """List a year's sent or failed e-mails that have not been erased."""
    start, end = clock.start_of_year(year), clock.start_of_year(year + 1)
    in_year = (OutboxMessage.created_at >= start) & (OutboxMessage.created_at < end)
    return session.scalars(select(OutboxMessage).where(_is_finished_email(), in_year)).all()


def _find_emails(session: Session, before: date) -> Iterator[DueItem]:
    """Yield one item per year that has sent or failed e-mails from before the cutoff."""
    statement = select(OutboxMessage.created_at).where(
        _is_finished_email(), OutboxMessage.created_at < clock.start_of_year(before.year)
    )
    counts = Counter(clock.local_date(moment).year for moment in session.scalars(statement))
    for year, count in sorted(counts.items()):
        yield DueItem(year, f"E-post från {year}", f"Antal meddelanden: {count}")


def _find_drafts(session: Session, before: date) -> Iterator[DueItem]:
    """Yield idle application drafts, named by number since the office may not read them."""
    for draft in list_idle_drafts(session, clock.start_of_year(before.year)):
        started_on = clock.local_date(draft.created_at).isoformat()
        yield DueItem(draft.id, f"Utkast nr {draft.id}", f"Påbörjat {started_on}")


_FINDERS: dict[Disposable, Callable[[Session, date], Iterator[DueItem]]] = {
    Disposable.SUMMONSES: _find_summonses,
    Disposable.PAYMENTS: _find_payments,
    Disposable.OTHER_CASES: _find_other_cases,
    Disposable.REQUESTS: _find_requests,
    Disposable.EMAILS: _find_emails,
    Disposable.DRAFTS: _find_drafts,
}
