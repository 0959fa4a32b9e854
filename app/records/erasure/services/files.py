"""Erase a file, every mention of its name, and everything derived from its bytes."""

from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import ERASED_TITLE
from app.funding.applications.queries import get_application
from app.funding.applying.documents import rebuild_submission_context
from app.funding.reports.domain.questions import is_prose
from app.kernel.core import clock
from app.kernel.database import erasure, wordings
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.kernel.text.rich.stored_text import pack_texts, unpack_texts
from app.records.erasure.domain.redaction import FileIdentity, redact_file_lists, redact_report, replace_checksum
from app.records.erasure.queries import traces as queries
from app.records.erasure.queries.copies import find_copies, list_release_approvals
from app.records.erasure.services.copies import blank_approvals, blank_copies
from app.records.erasure.services.emails import replace_attachment
from app.site.search.domain import Kind
from app.site.search.services import files as search
from app.site.search.services import reindex

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.funding.applications.models import Submission
    from app.meetings.packets.models import Packet


def erase_file_everywhere(session: Session, act: Erasure, file: FileVersion) -> None:
    """Erase a file and all its traces. The caller has checked that this is allowed."""
    blank_copies(session, act, find_copies(session, file))
    blank_approvals(session, act, list_release_approvals(session, file_version_id=file.id))
    traces = queries.find_traces(session, file)
    for row in traces.titled_rows:
        row.title = ERASED_TITLE
    for entry in traces.log_entries:
        erasure.blank_log_entry(session, act, entry)
    for packet in traces.packets:
        _drop_packet(session, act, packet)
    for submission in traces.submissions:
        _redact_submission(session, act, submission, traces.identity)
    for document in traces.documents:
        redact_document(session, act, document, redact_file_lists(document.data or {}, traces.identity))
    _blank_file(session, act, file)
    _erase_report_texts(session, act, file)
    session.flush()


def _blank_file(session: Session, act: Erasure, file: FileVersion) -> None:
    """Blank a file and drop everything derived from its bytes."""
    old_sha256 = file.sha256
    files.blank_file(session, act, file)
    _drop_derived_copies(session, act, file, old_sha256)


def redact_document(session: Session, act: Erasure, file: FileVersion, data: dict[str, object]) -> None:
    """Render a document again from redacted data, and drop copies of its old bytes.

    It may itself be an annex to a meeting, so summonses get its new checksum and packets are
    dropped.
    """
    old_sha256, traces = file.sha256, queries.find_traces(session, file)
    files.redact_document(session, act, file, data)
    reindex(session, Kind.SUMMONS, queries.list_summons_ids(session, file))  # indexed by its document's data
    for summons in traces.documents:
        summons_data = replace_checksum(summons.data, old_sha256, file.sha256)
        erasure.overwrite(session, act, summons, data=summons_data)
    for packet in traces.packets:
        _drop_packet(session, act, packet)
    _drop_derived_copies(session, act, file, old_sha256)


def redact_message(session: Session, act: Erasure, file: FileVersion, text: str) -> None:
    """Give a stored message another text, and drop copies of its old bytes."""
    old_sha256 = file.sha256
    files.redact_message(session, act, file, text)
    _drop_derived_copies(session, act, file, old_sha256)


def get_document_data(session: Session, file: FileVersion) -> dict[str, Any]:
    """Return what a document was made from. Early releases kept none for applications, but it can be rebuilt."""
    if file.data or (submission := queries.find_submission(session, file)) is None:
        return file.data or {}
    return dict(rebuild_submission_context(session, get_application(session, submission.application_id), submission))


def drop_draft_packets(session: Session, act: Erasure, meeting_id: int) -> None:
    """Drop the packets of a meeting's unsent agenda, and the PDFs that were made of such agendas."""
    for packet in queries.list_draft_packets(session, meeting_id):
        _drop_packet(session, act, packet)
    for pdf_copy in queries.list_loose_pdf_copies(session):
        files.delete_pdf_copy(session, pdf_copy)


def _redact_submission(session: Session, act: Erasure, submission: Submission, identity: FileIdentity) -> None:
    """Redact the file from a submission, keeping the checksum on the applicant's receipt."""
    content = redact_file_lists(submission.content, identity)
    erasure.overwrite(session, act, submission, content=content)
    data = get_document_data(session, submission.file_version)
    redact_document(session, act, submission.file_version, redact_file_lists(data, identity))


def _drop_packet(session: Session, act: Erasure, packet: Packet) -> None:
    """Blank and delete a finished packet, or make an unfinished one start over."""
    if packet.file_version is None:
        # A worker may have read the file already. This ends its lease, so the packet is remade.
        packet.tries += 1
        packet.claimed_until = clock.now()
        return
    _blank_file(session, act, packet.file_version)
    session.delete(packet)


def _drop_derived_copies(session: Session, act: Erasure, file: FileVersion, old_sha256: str) -> None:
    """Drop the search text, PDFs, scans and e-mail attachments made from the old bytes."""
    search.remove_text(session, file.id)
    for export in queries.list_pdf_exports(session, file):
        if export.file_version is not None:
            _blank_file(session, act, export.file_version)
        session.delete(export)
    if queries.is_still_stored(session, old_sha256):
        return
    if pdf_copy := queries.find_pdf_copy(session, old_sha256):
        files.delete_pdf_copy(session, pdf_copy)
    blank_approvals(session, act, queries.list_approvals(session, old_sha256))
    if scan := queries.find_scan(session, old_sha256):
        session.delete(scan)
    for message in queries.list_emails_with(session, old_sha256):
        replace_attachment(message, old_sha256, file)


def _erase_report_texts(session: Session, act: Erasure, file: FileVersion) -> None:
    """If the file is a progress report, erase its free text but keep the figures."""
    if (report_and_version := queries.find_report(session, file)) is None:
        return
    report, version = report_and_version
    wordings.delete_all_of(session, report)
    texts = {name: text for name, text in version.answers.items() if is_prose(name) and text}
    if version is report.versions[-1]:  # A later version has resubmitted the current answers
        unchanged = [name for name, text in texts.items() if report.answers.get(name) == text]
        report.answers = pack_texts(unpack_texts(report.answers) | dict.fromkeys(unchanged, ERASED_TEXT))
    answers = pack_texts(unpack_texts(version.answers) | dict.fromkeys(texts, ERASED_TEXT))
    erasure.overwrite(session, act, version, answers=answers)
    for goal in queries.list_goals(session, version):
        blanks = {name: ERASED_TEXT for name in ("result", "comment") if getattr(goal, name)}
        erasure.overwrite(session, act, goal, **blanks)
    files.redact_document(session, act, file, redact_report(file.data or {}, ERASED_TEXT))
