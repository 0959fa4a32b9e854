"""Send and publish a final document, and record the members' ansvarsfrihet (F25)."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date
from hashlib import sha256
from pathlib import PurePath
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.services.association import get_association_name
from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.documents.screening import services as screening
from app.documents.screening.queries import list_unapproved_findings
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, edit_conflicts
from app.kernel.mail.templates import queue_rendered
from app.kernel.text.swedish import format_day, join_words
from app.reporting.annual_report import notifications, queries
from app.reporting.annual_report.domain.states import DocumentEvent, DocumentState
from app.reporting.annual_report.models import Discharge, YearDocument, YearSending
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.services import (
    Upload,
    audits,
    record_audit,
    register_incoming_file,
    require_day_in_range,
    transition,
)

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


@dataclass(frozen=True, slots=True)
class Recipient:
    """A member, or an auditor, who has no ``member_id``."""

    name: str
    address: str
    member_id: int | None = None


def _lock_final_document(session: Session, document_id: int) -> YearDocument:
    document = queries.get_document(session, document_id, locked=True)
    if document.final_id is None:
        raise DomainError("year_document.not_final")
    return document


def _approve_secret_names(
    session: Session, actor: Actor, document: YearDocument, outlet: secrecy.Outlet, reason: str
) -> None:
    """Approve the document's secret names for an outlet; raise if no reason is given."""
    findings = secrecy.list_findings(session, document, outlet)
    if findings and not reason.strip():
        raise DomainError("year_document.names_secret", field="release_reason")
    screening.approve_findings(session, actor=actor, findings=findings, reason=reason)


def send_document(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    recipients: Iterable[Recipient],
    message: str = "",
    release_reason: str = "",
) -> int:
    """E-mail the document and audit reports, register the sending; return the count.

    Nobody gets the same files at the same address twice in a day.

    Raises:
        DomainError: ``year_document.not_final``, ``.no_recipient``, ``.names_secret``, ``.audit_not_sendable``.
    """
    document, all_recipients, today = (_lock_final_document(session, document_id), list(recipients), clock.today())
    if not all_recipients:
        raise DomainError("year_document.no_recipient")
    check_typed_text(session, document, message=message)
    _approve_secret_names(session, actor, document, secrecy.Outlet.MAIL, release_reason)
    findings = audits.list_mail_findings(session, document)
    screening.approve_findings(session, actor=actor, findings=findings, reason=release_reason)
    if list_unapproved_findings(session, findings):
        raise DomainError("year_document.audit_not_sendable", field="release_reason")
    sent_today = [
        sending for sending in document.sendings if (sending.sent_on, sending.audit_id) == (today, document.audit_id)
    ]
    already_sent = {Recipient(sending.name, sending.address, sending.member_id) for sending in sent_today}
    new_recipients = [recipient for recipient in dict.fromkeys(all_recipients) if recipient not in already_sent]
    if not new_recipients:
        return 0
    files = [queries.get_final_file(session, document), *(report.file for report in document.audits)]
    for recipient in new_recipients:
        document.sendings.append(_queue_email(session, document, recipient, files, message))
    papers_name = notifications.format_title_with_audits(document, document.title)
    register_records.register_record(
        session,
        actor=actor,
        case_id=db.require(document.case_id),
        content=f"{papers_name}, skickad med e-post",
        direction=RecordDirection.OUT,
        counterpart="; ".join(recipient.name for recipient in new_recipients),
        file_version_ids=[file.id for file in files],
    )
    audit_message = f"skickade {papers_name.lower()} till {join_words(recipient.name for recipient in new_recipients)}"
    record_audit(session, actor, document, "sent", audit_message)
    return len(new_recipients)


def _name_attachments(files: list[FileVersion]) -> Iterator[str]:
    """Yield the files' names, numbering duplicates."""
    name_counts: Counter[str] = Counter()
    for file in files:
        name_counts[file.filename] += 1
        path, count = PurePath(file.filename), name_counts[file.filename]
        yield file.filename if count == 1 else f"{path.stem} {count}{path.suffix}"


def _queue_email(
    session: Session, document: YearDocument, recipient: Recipient, files: list[FileVersion], message: str
) -> YearSending:
    """Queue the e-mail with its files, and return a ``YearSending`` row to be added."""
    email = notifications.render_cover_note(
        session,
        document,
        db.require(document.adopted_on),
        member_id=recipient.member_id,
        message=message,
        seal_note=sealing.explain_seal(files),
    )
    queued = queue_rendered(
        session,
        email,
        sender=get_association_name(session),
        address=recipient.address,
        subject_type=document.__tablename__,
        subject_id=document.id,
        attachments=[
            {"sha256": file.sha256, "filename": filename, "media_type": file.media_type}
            for file, filename in zip(files, _name_attachments(files), strict=True)
        ],
        approval=secrecy.find_approval(session, document, secrecy.Outlet.MAIL),
    )
    return YearSending(
        member_id=recipient.member_id,
        name=recipient.name,
        address=recipient.address,
        audit_id=document.audit_id,
        sent_on=clock.today(),
        message=queued,
    )


def set_published(session: Session, *, actor: Actor, document_id: int, public: bool, release_reason: str = "") -> None:
    """Publish or unpublish a final document.

    A revisionsberättelse goes with it, unless the screening finds something in the file.

    Raises:
        DomainError: ``year_document.not_final``, ``.names_secret``.
    """
    document = _lock_final_document(session, document_id)
    if public:
        _approve_secret_names(session, actor, document, secrecy.Outlet.WEB, release_reason)
    if public != bool(document.published_on):
        document.published_on = clock.today() if public else None
        if not public:
            document.times_unpublished += 1
        for report in document.audits:
            is_clear = public and not audits.list_findings(session, report)
            report.published_on = document.published_on if is_clear else None
        message = "publicerade dokumentet" if public else "tog bort dokumentet från webben"
        record_audit(session, actor, document, "published" if public else "unpublished", message)


@dataclass(frozen=True, slots=True)
class DischargeAnswer:
    """What a member decided, and when; without a new ``extract`` the earlier one stays."""

    day: date
    granted: bool
    remark: str = ""
    extract: Upload | None = None


def _lock_document_and_get_member_name(session: Session, document_id: int, member_id: int) -> tuple[YearDocument, str]:
    """Lock a document, require it to be audited, and return it with a member's name."""
    document = queries.get_document(session, document_id, locked=True)
    if document.audit_id is None:
        raise DomainError("year_document.not_audited")
    names = {row.member_id: row.name for row in queries.list_discharge_rows(session, document.year)}
    return document, db.or_404(names.get(member_id))


def _find_discharge(document: YearDocument, member_id: int) -> Discharge | None:
    return next((discharge for discharge in document.discharges if discharge.member_id == member_id), None)


def discharge_version(row: Discharge | queries.DischargeRow | DischargeAnswer | None) -> int:
    """Return a version number that changes with a member's recorded decision."""
    if row is None or row.granted is None:
        return 0
    day = row.day if isinstance(row, DischargeAnswer) else row.decided_on
    return edit_conflicts.content_version([day, row.granted, (row.remark or "").strip()])


def record_discharge(
    session: Session, *, actor: Actor, document_id: int, member_id: int, answer: DischargeAnswer, version: int = 0
) -> None:
    """Record or correct a member's decision; close the year once all have answered (F25).

    Raises:
        DomainError: ``year_document.not_audited``, ``.answer_came``; on ``day``, ``remark`` or
            ``file``.
        NotFound: when it was no member that year.
    """
    document, member_name = _lock_document_and_get_member_name(session, document_id, member_id)
    require_day_in_range(answer.day, db.require(document.adopted_on))
    if not answer.granted and not answer.remark.strip():
        raise DomainError("year_document.no_remark", field="remark")
    discharge = _find_discharge(document, member_id)
    if discharge and discharge_version(discharge) not in {version, discharge_version(answer)}:
        existing_text = "beviljad" if discharge.granted else "inte beviljad"
        raise DomainError("year_document.answer_came", said=existing_text, day=format_day(discharge.decided_on))
    replaced = [("Anmärkning", discharge.remark)] if discharge and discharge.remark else []
    extract = discharge.extract if discharge else None
    file = answer.extract
    if file and not (extract and extract.sha256 == sha256(file.content).hexdigest()):
        title = f"Beslut om ansvarsfrihet för {document.year}"
        extract = register_incoming_file(session, actor, document, file, title=title, sender=member_name)
    if discharge is None:
        discharge = Discharge(member_id=member_id)
        document.discharges.append(discharge)
    discharge.decided_on, discharge.granted = answer.day, answer.granted
    discharge.remark, discharge.extract = answer.remark.strip(), extract
    verb = "beviljade" if answer.granted else "inte beviljade"
    message = f"registrerade att {member_name} {verb} ansvarsfrihet den {format_day(answer.day)}"
    record_audit(session, actor, document, "discharge_noted", message, replaced=replaced)
    _close_if_all_answered(session, document)


def close_fully_answered_documents(session: Session) -> None:
    """Close the årsredovisningar that only awaited a non-member's answer. Run by the worker."""
    for document in queries.list_documents_in_state(session, DocumentState.AUDITED):
        if document.discharges and _have_all_members_answered(session, document):
            _close_if_all_answered(session, queries.get_document(session, document.id, locked=True))


def _have_all_members_answered(session: Session, document: YearDocument) -> bool:
    return all(row.decided_on for row in queries.list_discharge_rows(session, document.year))


def _close_if_all_answered(session: Session, document: YearDocument) -> None:
    if _have_all_members_answered(session, document) and document.state is DocumentState.AUDITED:
        message = "avslutade året, eftersom alla medlemmar har svarat"
        transition(session, None, document, DocumentEvent.CLOSE, message)


def remove_discharge(session: Session, *, actor: Actor, document_id: int, member_id: int) -> None:
    """Remove a member's recorded decision, reopening the year if it was closed.

    Its extract stays in the register.

    Raises:
        DomainError: ``year_document.not_audited``.
    """
    document, member_name = _lock_document_and_get_member_name(session, document_id, member_id)
    discharge = _find_discharge(document, member_id)
    if discharge is None:
        return
    document.discharges.remove(discharge)
    record_audit(session, actor, document, "discharge_removed", f"tog bort beslutet från {member_name}")
    if document.state is DocumentState.CLOSED:
        transition(session, actor, document, DocumentEvent.UNCLOSE, "öppnade året igen")
