"""Find every row that holds a file's name, or something made from its bytes."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy import Text, cast, or_, select, union
from sqlalchemy.orm import Session

from app.association.register.domain.change_log import is_rewording
from app.association.register.models import Record, RecordFile
from app.decisions.per_capsulam.models import PerCapsulamPaper
from app.documents.files.models import Document, FileVersion, PdfCopy
from app.documents.screening import queries as screening
from app.documents.screening.domain import to_file_finding
from app.documents.screening.models import FileScan, FindingApproval
from app.documents.sealing.models import PdfExport
from app.funding.applications.models import Application, ApplicationFile, Submission
from app.funding.figures.models import Goal
from app.funding.payments.models import PaymentRequest
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.core.state_machine import JobState
from app.kernel.database.audit_log import AuditEntry
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.models import Annex, Meeting, Summons
from app.meetings.agenda.queries.items.agenda import ITEM_REMOVED
from app.meetings.minutes.models import MinutesVersion
from app.meetings.packets.models import Packet
from app.records.erasure.domain import redaction

_RENAMED = "agenda.annex_renamed"
# Log entries about a file whose subject is the meeting, application or decision that has it.
_FILE_ACTIONS = (
    _RENAMED,
    ITEM_REMOVED,
    "agenda.annex_added",
    "agenda.annex_renewed",
    "agenda.annex_marked",
    "agenda.annex_removed",
    "application.file_added",
    "application.file_removed",
    "per_capsulam.paper",
)
_SAME_REQUEST = timedelta(minutes=5)

Subject = tuple[str, int]  # a table and an id, as the log names them


@dataclass(frozen=True, slots=True)
class Traces:
    """What an erasure of one file changes besides the file itself."""

    identity: redaction.FileIdentity
    titled_rows: Sequence[Annex | ApplicationFile | PerCapsulamPaper]
    log_entries: Sequence[AuditEntry]
    submissions: Sequence[Submission]
    documents: Sequence[FileVersion]  # generated documents that list the file
    packets: Sequence[Packet]
    meeting_ids: Collection[int]


def find_traces(session: Session, file: FileVersion) -> Traces:
    """Find the rows, log entries, documents and packets that name or contain the file."""
    annexes = session.scalars(select(Annex).filter_by(file_version_id=file.id)).all()
    attachments = session.scalars(select(ApplicationFile).filter_by(file_version_id=file.id)).all()
    papers = session.scalars(select(PerCapsulamPaper).filter_by(file_version_id=file.id)).all()
    titled_rows: list[Annex | ApplicationFile | PerCapsulamPaper] = [*annexes, *attachments, *papers]
    case_ids = select(Record.case_id).join(RecordFile).where(RecordFile.file_version_id == file.id)
    registering_meetings = set(session.scalars(select(Meeting.id).where(Meeting.case_id.in_(case_ids))))
    subjects = {
        *(("meeting", meeting_id) for meeting_id in registering_meetings),
        *(("meeting", annex.meeting_id) for annex in annexes),
        *(("application", attachment.application_id) for attachment in attachments),
        *(("per_capsulam_decision", paper.decision_id) for paper in papers),
        *_find_logged_subjects(session, file),
        *_find_meetings_with_removed_item(session, file),
    }
    entries = _list_file_entries(session, subjects)
    titles = redaction.follow_renames(
        {
            file.document.title,
            *(row.title for row in titled_rows),
            # As an annex to a meeting, where it may have been removed since.
            *(f"{row.title}, {session.get_one(Application, row.application_id).name}" for row in attachments),
        },
        [entry.sentence for entry in entries if entry.action == _RENAMED],
    )
    identity = redaction.FileIdentity(file.sha256, file.filename, titles, _find_twin_titles(session, file) - titles)
    meeting_ids = {row_id for table, row_id in subjects if table == "meeting"}
    return Traces(
        identity=identity,
        titled_rows=titled_rows,
        log_entries=[entry for entry in entries if _entry_names_file(entry, file, titles)],
        submissions=_list_submissions(session, file, attachments, identity),
        documents=_list_documents_listing_file(session, file, identity),
        packets=_list_packets(session, file, meeting_ids, registering_meetings),
        meeting_ids=meeting_ids,
    )


def _find_meetings_with_removed_item(session: Session, file: FileVersion) -> set[Subject]:
    statement = select(AuditEntry).filter_by(subject_type="meeting", action=ITEM_REMOVED)
    return {
        (entry.subject_type, entry.subject_id)
        for entry in session.scalars(statement.where(AuditEntry.at >= file.created_at))
        if _entry_names_file(entry, file, titles=())
    }


def _find_twin_titles(session: Session, file: FileVersion) -> frozenset[str]:
    """Return the titles of other uploads with the same bytes."""
    is_twin = (FileVersion.sha256 == file.sha256) & (FileVersion.id != file.id)
    as_uploaded = select(Document.title).join(FileVersion).where(is_twin)
    as_annex = select(Annex.title).join(Annex.file_version).where(is_twin)
    return frozenset(session.scalars(union(as_uploaded, as_annex)))


def _entry_names_file(entry: AuditEntry, file: FileVersion, titles: Collection[str]) -> bool:
    if entry.action != ITEM_REMOVED:
        return redaction.is_quoted(entry.sentence, titles)
    # The entry keeps a removed item whole, with its annexes' titles, so that it can be put back.
    if "papers" in entry.details:
        return any(file_id == file.id for _, file_id, _ in entry.details["papers"])
    return any(title in titles for title in entry.details.get("annexes", ()))


def _find_logged_subjects(session: Session, file: FileVersion) -> set[Subject]:
    """Find from the log what a file was attached to, even if it has been detached since."""
    entries = session.scalars(
        select(AuditEntry)
        .where(AuditEntry.at.between(file.created_at, file.created_at + _SAME_REQUEST))
        .where(
            AuditEntry.action.in_(_FILE_ACTIONS)
            | ((AuditEntry.subject_type == "file_version") & (AuditEntry.subject_id == file.id))
        )
        .order_by(AuditEntry.id)
    )
    is_stored = False
    for entry in entries:
        if entry.subject_type == "file_version":
            is_stored = True
        elif entry.details.get("file_version_id") == file.id or (
            is_stored and redaction.is_quoted(entry.sentence, [file.document.title])
        ):
            return {(entry.subject_type, entry.subject_id)}
    return set()


def _list_file_entries(session: Session, subjects: Collection[Subject]) -> list[AuditEntry]:
    statement = select(AuditEntry).where(AuditEntry.action.in_(_FILE_ACTIONS))
    return [
        entry
        for table, row_id in sorted(subjects)
        for entry in session.scalars(statement.filter_by(subject_type=table, subject_id=row_id))
    ]


def _list_submissions(
    session: Session, file: FileVersion, attachments: Sequence[ApplicationFile], identity: redaction.FileIdentity
) -> list[Submission]:
    """List the submissions that list the file; none unless it is in the register."""
    statement = select(Submission).where(
        Submission.application_id.in_([attachment.application_id for attachment in attachments]),
        select(RecordFile.id).filter_by(file_version_id=file.id).exists(),
    )
    return [
        submission
        for submission in session.scalars(statement.order_by(Submission.id))
        if redaction.redact_file_lists(submission.content, identity) != submission.content
    ]


def _list_documents_listing_file(
    session: Session, file: FileVersion, identity: redaction.FileIdentity
) -> list[FileVersion]:
    """List the summonses and payment requests, in every version, that were sent with the file."""
    record_ids = select(RecordFile.record_id).filter_by(file_version_id=file.id)
    sent_with = select(RecordFile.file_version_id).where(RecordFile.record_id.in_(record_ids))
    document_ids = select(FileVersion.document_id).where(FileVersion.id.in_(sent_with))
    listing_ids = select(FileVersion.document_id).where(
        FileVersion.id.in_(select(Summons.file_version_id)) | FileVersion.id.in_(select(PaymentRequest.file_version_id))
    )
    statement = select(FileVersion).where(
        FileVersion.document_id.in_(document_ids), FileVersion.document_id.in_(listing_ids)
    )
    return [
        version
        for version in session.scalars(statement.order_by(FileVersion.id))
        if version.data and redaction.redact_file_lists(version.data, identity) != version.data
    ]


def _list_packets(
    session: Session, file: FileVersion, meeting_ids: Collection[int], sent_to: Collection[int]
) -> Sequence[Packet]:
    """List the meetings' finished or running packets that may contain the file.

    A summons's packet contains only what was sent.
    """
    return session.scalars(
        select(Packet)
        .where(
            Packet.meeting_id.in_(meeting_ids),
            Packet.of_draft | Packet.meeting_id.in_(sent_to),
            or_(
                Packet.state == JobState.RUNNING,
                (Packet.state == JobState.DONE) & (Packet.finished_at >= file.created_at),
            ),
        )
        .order_by(Packet.id)
    ).all()


def is_named_in_minutes(session: Session, traces: Traces) -> bool:
    """Tell whether locked minutes list the file among their annexes."""
    statement = (
        select(FileVersion.data)
        .join(MinutesVersion, MinutesVersion.file_version_id == FileVersion.id)
        .where(MinutesVersion.meeting_id.in_(traces.meeting_ids))
    )
    return any(
        annex["text"].endswith(tuple(traces.identity.titles))
        for data in session.scalars(statement)
        for paragraph in (data or {}).get("paragrafer", ())
        for annex in paragraph["bilagor"]
    )


def list_record_entries(session: Session, record: Record) -> list[AuditEntry]:
    """List a record's old-style log entries, which name more than its number."""
    statement = select(AuditEntry).filter_by(
        subject_type="case_file", subject_id=record.case_id, action="registry.register_record"
    )
    return [
        entry
        for entry in session.scalars(statement)
        if entry.details.get("serial") == record.serial and "counterpart" in entry.details
    ]


def list_wording_entries(session: Session, case_id: int) -> list[AuditEntry]:
    """List a case's opening and rewording log entries; empty if it was never reworded."""
    statement = select(AuditEntry).filter_by(subject_type="case_file", subject_id=case_id)
    entries = session.scalars(statement.order_by(AuditEntry.id)).all()
    changes = [entry for entry in entries if is_rewording(entry.action, entry.details)]
    openings = [entry for entry in entries if entry.action == "registry.open_case"]
    return openings + changes if changes else []


def find_submission(session: Session, file: FileVersion) -> Submission | None:
    return session.scalar(select(Submission).filter_by(file_version_id=file.id))


def list_summons_ids(session: Session, file: FileVersion) -> Sequence[int]:
    return session.scalars(select(Summons.id).filter_by(file_version_id=file.id)).all()


def list_draft_packets(session: Session, meeting_id: int) -> Sequence[Packet]:
    """List the finished or running packets that were made of the agenda as it was being written."""
    statement = select(Packet).where(
        Packet.meeting_id == meeting_id, Packet.of_draft, Packet.state.in_([JobState.RUNNING, JobState.DONE])
    )
    return session.scalars(statement.order_by(Packet.id)).all()


def list_loose_pdf_copies(session: Session) -> Sequence[PdfCopy]:
    """List the cached PDFs of documents that were never stored, such as a draft's summons."""
    return session.scalars(select(PdfCopy).where(PdfCopy.source_sha256.not_in(select(FileVersion.sha256)))).all()


def find_report(session: Session, file: FileVersion) -> tuple[ProgressReport, ReportVersion] | None:
    """Return the report, and its version, of which the file is the document."""
    version = session.scalar(select(ReportVersion).filter_by(file_version_id=file.id))
    return (session.get_one(ProgressReport, version.report_id), version) if version else None


def list_goals(session: Session, version: ReportVersion) -> Sequence[Goal]:
    return session.scalars(select(Goal).filter_by(batch_id=version.batch_id)).all()


def list_pdf_exports(session: Session, file: FileVersion) -> Sequence[PdfExport]:
    return session.scalars(select(PdfExport).filter_by(source_id=file.id)).all()


def is_still_stored(session: Session, sha256: str) -> bool:
    return session.scalar(select(FileVersion.id).filter_by(sha256=sha256).limit(1)) is not None


def find_pdf_copy(session: Session, sha256: str) -> PdfCopy | None:
    return session.get(PdfCopy, sha256)


def find_scan(session: Session, sha256: str) -> FileScan | None:
    return session.get(FileScan, sha256)


def list_approvals(session: Session, sha256: str) -> Sequence[FindingApproval]:
    """List the approvals of what screening found in the file. They quote its title."""
    scan = find_scan(session, sha256)
    keys = [screening.finding_key(to_file_finding(sha256, "", *row)) for row in (scan.finds if scan else ())]
    of_scan = session.scalars(select(FindingApproval).where(FindingApproval.key.in_(keys))).all()
    return [*of_scan, *screening.list_copy_approvals(session, sha256)]


def list_emails_with(session: Session, sha256: str) -> Sequence[OutboxMessage]:
    """List the e-mails, sent or not, that have an attachment with this SHA-256."""
    has_attachment = cast(OutboxMessage.attachments, Text).contains(sha256)
    return session.scalars(select(OutboxMessage).where(has_attachment)).all()
