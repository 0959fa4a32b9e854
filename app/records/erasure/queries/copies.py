"""Find the other places that hold what somebody typed into a registered file.

``file_source`` links a text file to the cells that it was written from. The log entries and e-mails are those about
the same rows, and about what the rows belong to.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.documents.files.domain import MESSAGE_KIND
from app.documents.files.models import FileSource, FileVersion
from app.documents.screening.models import FindingApproval
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.database import erasure
from app.kernel.database.audit_log import AuditEntry, HasIdentity
from app.kernel.database.storage import get_storage
from app.kernel.mail import outbox
from app.records.erasure.domain import redaction
from app.records.erasure.queries.links import Ref, find_row, map_owners
from app.records.erasure.queries.traces import find_report
from app.records.record_requests import queries as requests
from app.site.messages import queries as messages

_SENT, _RETURNED, _WAIVED = "report.send", "report.return", "report.waive"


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
    if file.document.kind != MESSAGE_KIND:
        return Copies()
    sources = session.scalars(select(FileSource).filter_by(file_version_id=file.id).order_by(FileSource.id)).all()
    cells = [
        Cell(row, source.column_name)
        for source in sources
        if source.column_name
        and _is_newest(session, source)
        and (row := find_row(session, Ref(source.table_name, source.row_id)))
    ]
    text = get_storage().get(file.sha256).decode("utf-8-sig").removesuffix("\n")
    # A row's first cell is the text. A name under it may stand in other e-mails in its own right.
    passages = {cell.row: erasure.read_cell(*cell) for cell in reversed(cells)}.values()
    return _collect_copies(session, cells, [text, *passages], [Ref(row.table_name, row.row_id) for row in sources])


def _is_newest(session: Session, source: FileSource) -> bool:
    """Tell whether the cell still has this file's text. A later answer in the same cell gets a file of its own."""
    cell = {"table_name": source.table_name, "row_id": source.row_id, "column_name": source.column_name}
    return session.scalar(select(func.max(FileSource.id)).filter_by(**cell)) == source.id


def _collect_copies(session: Session, cells: Sequence[Cell], texts: Sequence[str], rows: Collection[Ref]) -> Copies:
    """Gather the non-empty cells, and the log entries and e-mails about the rows that quote a text."""
    texts = [text for text in dict.fromkeys(texts) if text]
    subjects = sorted({owner for owners in map_owners(session, rows).values() for owner in owners})
    return Copies(
        cells=[cell for cell in cells if erasure.read_cell(*cell)],
        log_entries=[
            entry
            for subject in subjects
            for entry in _list_log_entries(session, subject)
            if redaction.is_quoted_in_log(entry.sentence, entry.details, texts)
        ],
        emails=[
            message
            for subject in subjects
            for message in outbox.messages_about(session, subject_type=subject.table, subject_id=subject.key)
            if redaction.redact_passages(message.body, texts, "") != message.body
        ],
        texts=texts,
    )


def _list_log_entries(session: Session, subject: Ref) -> Sequence[AuditEntry]:
    statement = select(AuditEntry).filter_by(subject_type=subject.table, subject_id=subject.key)
    return session.scalars(statement.order_by(AuditEntry.id)).all()


def _find_report_copies(session: Session, report: ProgressReport, version: ReportVersion) -> Copies:
    """Find a version's correction reason, and why the office returned this version or the one that it replaced."""
    own_ref = Ref(report.__tablename__, report.id)
    number, returns, has_remark = 0, [], False
    for entry in _list_log_entries(session, own_ref):
        number += entry.action == _SENT
        if entry.action in {_RETURNED, _WAIVED}:  # the last of these wrote the report's remark
            has_remark = entry.action == _RETURNED and number in {version.number - 1, version.number}
            returns += [entry] if has_remark else []
    cells = [Cell(version.batch, "reason"), *([Cell(report, "remark")] if has_remark else [])]
    remarks = [*(entry.sentence.partition(": ")[2] for entry in returns), report.remark if has_remark else ""]
    return replace(_collect_copies(session, cells, remarks, [own_ref]), log_entries=returns)


def list_release_approvals(
    session: Session, *, record_id: int | None = None, file_version_id: int | None = None
) -> Sequence[FindingApproval]:
    """List the reasons for e-mailing the answers that had a record or a file in them."""
    approval_ids = [
        *requests.list_approval_ids(session, record_id, file_version_id),
        *messages.list_approval_ids(session, record_id, file_version_id),
    ]
    statement = select(FindingApproval).where(FindingApproval.id.in_(approval_ids))
    return session.scalars(statement).all()
