"""Find the other places that hold what somebody typed into a registered file.

Nothing links such a file to the row that it was written from, least of all in the data of earlier
releases. The row is the one in the same case that gives exactly the file's text.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.models import Record, RecordFile
from app.documents.files.models import FileVersion
from app.documents.screening.models import FindingApproval
from app.finance.budget.models import BudgetYear, Consultation
from app.funding.applications.models import Application, CompletionRequest
from app.funding.applying.models import Question
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payments
from app.funding.payments.models import PaymentRequest, RepaymentClaim
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.database.audit_log import AuditEntry, HasIdentity
from app.kernel.database.storage import get_storage
from app.kernel.mail import outbox
from app.kernel.text.sensitive import mask_personal_numbers
from app.records.erasure import domain
from app.records.erasure.queries.traces import find_report
from app.records.record_requests import queries as requests


class Cell(NamedTuple):
    """One column of one database row."""

    row: HasIdentity
    column: str


@dataclass(frozen=True, slots=True)
class Copies:
    """The cells, log entries and e-mails that quote a file; ``texts`` are the passages."""

    cells: Sequence[Cell] = ()
    log_entries: Sequence[AuditEntry] = ()
    emails: Sequence[outbox.OutboxMessage] = ()
    texts: Sequence[str] = ()


def find_copies(session: Session, file: FileVersion) -> Copies:
    """Find where a file's text is also stored. Call this before the file is erased."""
    if report_and_version := find_report(session, file):
        return _find_report_copies(session, *report_and_version)
    if file.document.kind != "meddelande":
        return Copies()
    statement = select(Record).join(RecordFile).where(RecordFile.file_version_id == file.id)
    record = session.scalars(statement.order_by(Record.id)).first()
    if record is None:
        return Copies()
    text = get_storage().get(file.sha256).decode("utf-8-sig").removesuffix("\n")
    cells = [
        *_find_application_cells(session, record, text),
        *_find_payment_cells(session, record, text),
        *_find_consultation_cells(session, record, text),
    ]
    passages = (getattr(*cell) for cell in cells if cell.column != "answered_by")
    return _collect_copies(session, cells, [text, *passages], _list_subjects(session, record.case_id))


def _collect_copies(
    session: Session, cells: Sequence[Cell], texts: Sequence[str], subjects: Collection[HasIdentity]
) -> Copies:
    """Gather the non-empty cells, and the subjects' log entries and e-mails with a text."""
    texts = [text for text in dict.fromkeys(texts) if text]
    return Copies(
        cells=[cell for cell in cells if getattr(*cell)],
        log_entries=[
            entry
            for subject in subjects
            for entry in _list_log_entries(session, subject)
            if domain.is_quoted_in_log(entry.sentence, entry.details, texts)
        ],
        emails=[
            message
            for subject in subjects
            for message in outbox.messages_about(session, subject_type=subject.__tablename__, subject_id=subject.id)
            if domain.redact_passages(message.body, texts, "") != message.body
        ],
        texts=texts,
    )


def _list_log_entries(session: Session, subject: HasIdentity) -> Sequence[AuditEntry]:
    subject_filter = {"subject_type": subject.__tablename__, "subject_id": subject.id}
    return session.scalars(select(AuditEntry).filter_by(**subject_filter).order_by(AuditEntry.id)).all()


def _list_subjects(session: Session, case_id: int) -> list[HasIdentity]:
    """List the rows of a case that its letters and answers are logged and e-mailed about."""
    request = requests.find_request_of_case(session, case_id)
    return [
        *session.scalars(select(Application).filter_by(case_id=case_id)),
        *session.scalars(select(Initiative).filter_by(case_id=case_id)),
        *session.scalars(select(PaymentRequest).join(Initiative).where(Initiative.case_id == case_id)),
        *_list_consultations(session, case_id),
        *([request] if request else []),
    ]


def _list_consultations(session: Session, case_id: int) -> Sequence[Consultation]:
    statement = select(Consultation).join(BudgetYear).where(BudgetYear.case_id == case_id)
    return session.scalars(statement).all()


def _find_application_cells(session: Session, record: Record, text: str) -> Iterator[Cell]:
    in_case = Application.case_id == record.case_id
    for question in session.scalars(select(Question).join(Application).where(in_case)):
        if question.registered_text == text:
            yield Cell(question, "text")
        if question.registered_answer == text:
            yield Cell(question, "answer")
    for request in session.scalars(select(CompletionRequest).join(Application).where(in_case)):
        if request.answer_text == text:
            yield Cell(request, "answer_text")


def _find_payment_cells(session: Session, record: Record, text: str) -> Iterator[Cell]:
    in_case = Initiative.case_id == record.case_id
    for request in session.scalars(select(PaymentRequest).join(Initiative).where(in_case)):
        if request.remark == text:
            yield Cell(request, "remark")
    for claim in session.scalars(select(RepaymentClaim).join(Initiative).where(in_case)).all():
        if claim.note and text.endswith(f"\n\nSkäl: {claim.note}"):
            yield Cell(claim, "note")
            # A settlement gives one reason for its claim and for what goes back to the frame.
            changes = payments.list_line_changes(session, claim.initiative)
            yield from (Cell(change, "note") for change in changes if change.note == claim.note)


def _find_consultation_cells(session: Session, record: Record, text: str) -> Iterator[Cell]:
    views = [
        view
        for consultation in _list_consultations(session, record.case_id)
        for view in consultation.views
        if view.answer and view.answer.words == text
    ]
    # Two members can give the same answer, and the record's counterpart can have been corrected.
    for view in [view for view in views if view.member.name == record.counterpart] or views:
        yield Cell(view, "text")
        yield Cell(view, "answered_by")


def _find_report_copies(session: Session, report: ProgressReport, version: ReportVersion) -> Copies:
    """Find copies of a report version's correction reason and the office's remark on it."""
    number, remarks = 0, []
    for entry in _list_log_entries(session, report):
        number += entry.action == "report.send"
        if entry.action == "report.return" and number == version.number:
            remarks.append(entry.sentence.partition(": ")[2])
    cells = [Cell(version.batch, "reason")]
    if report.remark in remarks or mask_personal_numbers(report.remark) in remarks:
        cells.append(Cell(report, "remark"))
        remarks.append(report.remark)
    initiative = session.get_one(Initiative, report.initiative_id)
    return _collect_copies(session, cells, remarks, [report, initiative])


def list_release_approvals(
    session: Session, *, record_id: int | None = None, file_version_id: int | None = None
) -> Sequence[FindingApproval]:
    """List the reasons for e-mailing the answers that had a record or a file in them."""
    approval_ids = requests.list_approval_ids(session, record_id, file_version_id)
    statement = select(FindingApproval).where(FindingApproval.id.in_(approval_ids))
    return session.scalars(statement).all()
