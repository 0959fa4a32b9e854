"""Choose and store the attachments of an e-mail from the office, and screen the message for sensitive content."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.outgoing.queries import find_case_number
from app.association.outgoing.services import screen_typed_text
from app.documents.files import services as files
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.secrecy import queries as secret_files
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.kernel.mail.pdfs import MAX_ATTACHED_BYTES
from app.kernel.text.sensitive_content import SensitiveFinding
from app.site.messages import queries
from app.site.messages.domain import MAX_FILES, Enclosures, UnapprovedFindingsError

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.site.messages.models import OfficeMessage


def choose_case_files(session: Session, case_id: int | None, enclosures: Enclosures) -> list[FileVersion]:
    """Return the case's files that the sender chose. Refuse any other, and too many or too large attachments in all."""
    offered = queries.list_case_files(session, case_id) if case_id and enclosures.file_ids else []
    chosen = [row.file for row in offered if row.file.id in enclosures.file_ids]
    if len(chosen) < len(set(enclosures.file_ids)):
        raise DomainError("message.files_changed")
    corrections = [each for file in chosen for each in files.list_corrections(session, file.id)]
    chosen = list(dict.fromkeys([*chosen, *corrections]))
    sizes = [*(file.size for file in chosen), *(len(content) for _, content in enclosures.uploads)]
    if len(sizes) > MAX_FILES or sum(sizes) > MAX_ATTACHED_BYTES:
        raise DomainError("message.too_large", field="file", count=MAX_FILES, size=MAX_ATTACHED_BYTES // 1024**2)
    return chosen


def screen_ahead(session: Session, case_id: int | None, enclosures: Enclosures) -> None:
    """Validate the attachments and parse them before the write lock is taken, for ``screen_message`` to reuse."""
    chosen = choose_case_files(session, case_id, enclosures)
    screening_queries.list_file_findings(session, {file.sha256: "" for file in chosen}, scan_all=True)
    screening_queries.screen_uploads_ahead(session, enclosures.uploads)


def screen_message(
    session: Session,
    actor: Actor,
    message: OfficeMessage,
    enclosed: Sequence[FileVersion],
    enclosures: Enclosures,
    addresses: Collection[str],
) -> list[SensitiveFinding]:
    """Screen the texts and attachments, and return the findings if the sender has approved them all.

    A finding is a piece of sensitive content. The first submission is refused and shows the findings, and the sender
    submits again with a reason. That approves only the findings that were shown, and only for these recipients. A file
    that is marked confidential is always refused.

    Raises:
        UnapprovedFindingsError: with the findings to show, if any is still unapproved.
    """
    secret = secrecy.map_file_grounds(session, [file.sha256 for file in enclosed])
    for file in enclosed:
        if grounds := secret.get(file.sha256):
            number = find_case_number(session, grounds[0].table, grounds[0].row_id)
            where = f" i ärende {number}" if number else ""
            raise DomainError("message.secret_file", field="file", name=file.filename, where=where)
    names = {file.sha256: f"Bilaga {number}" for number, file in enumerate(enclosed, start=1)}
    filenames = [file.filename for file in enclosed]
    texts = {"text": message.text, "subject": message.subject, "file": "\n".join(filenames)}
    place = "\n".join([message.subject, message.text, *filenames])  # so an approval does not carry over to another text
    findings = screen_typed_text(session, message, texts, place=place)
    findings += secret_files.list_findings(session, names, place="files", where="Bilagorna")
    findings += screening_queries.list_file_findings(session, names, scan_all=True)

    # An approval is stored by the finding's place, so the recipients are made a part of that.
    findings = [replace(finding, place=f"message:{sorted(addresses)}:{finding.place}") for finding in findings]
    shown = [finding for finding in findings if screening_queries.finding_key(finding) in enclosures.shown_keys]
    unapproved = screening_queries.list_unapproved_findings(session, findings)
    screening.approve_findings(session, actor=actor, findings=shown, reason=enclosures.reason)
    if screening_queries.list_unapproved_findings(session, findings):
        by_key = {screening_queries.finding_key(finding): finding for finding in unapproved}
        raise UnapprovedFindingsError(by_key, filenames)
    return findings
