"""The messages that have been sent, and the cases that they belong to."""

from datetime import date
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.register.domain.records import CaseState
from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.funding.applications.models import Application
from app.funding.initiatives import queries as initiatives
from app.kernel.database import secrecy
from app.kernel.mail.attachments import list_checksums
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.queries.annexes.annex_withdrawal import select_withdrawn_file_ids
from app.site.messages.domain import Audience
from app.site.messages.models import OfficeMessage


def lock_writer(session: Session, person_id: int) -> None:
    """Let the second request of a double press wait for the first."""
    session.execute(select(Person.id).where(Person.id == person_id).with_for_update(key_share=True))


def find_case(session: Session, audience: Audience, today: date) -> Case | None:
    """Return the case that a message goes into, or None if one has to be opened. A body gets one a year."""
    if audience.case_id:
        return session.get_one(Case, audience.case_id)
    earlier = select(OfficeMessage.case_id).filter_by(call_id=audience.call_id, body_id=audience.body_id)
    cases = select(Case).where(Case.id.in_(earlier), Case.state == CaseState.OPEN)
    if audience.body_id:
        cases = cases.where(Case.opened_on >= date(today.year, 1, 1))
    return session.scalar(cases.order_by(Case.id.desc()).limit(1))


def list_reached(session: Session, message: OfficeMessage, checksums: set[str]) -> set[str]:
    """Return the addresses that a new message's very words and files have gone to on its day."""
    alike = {name: getattr(message, name) for name in ("case_id", "sent_on", "subject", "text", "answered_file_id")}
    same = select(OfficeMessage.id).filter_by(**alike)
    emails = select(OutboxMessage.recipient, OutboxMessage.attachments).where(
        OutboxMessage.subject_type == OfficeMessage.__tablename__,
        OutboxMessage.subject_id.in_(same),
        OutboxMessage.failed_at.is_(None),
    )
    rows = session.execute(emails)
    return {row.recipient.lower() for row in rows if checksums <= set(list_checksums(row.attachments))}


class CaseFile(NamedTuple):
    serial: int
    file: FileVersion


def list_case_files(session: Session, case_id: int) -> list[CaseFile]:
    """List the files of a case that a message may carry, each once, in the order of the register."""
    statement = (
        select(Record.serial, FileVersion)
        .join(Record.files)
        .join(RecordFile.file_version)
        .where(Record.case_id == case_id, Record.struck_at.is_(None), Record.erased_at.is_(None))
        .where(FileVersion.id.not_in(select_withdrawn_file_ids(case_id)))
        .order_by(Record.serial, RecordFile.id)
    )
    by_checksum: dict[str, CaseFile] = {}
    for serial, file in session.execute(statement):
        by_checksum.setdefault(file.sha256, CaseFile(serial, file))
    secret = secrecy.map_file_grounds(session, list(by_checksum))
    return [row for sha256, row in by_checksum.items() if sha256 not in secret and not row.file.is_erased]


def list_approval_ids(session: Session, record_id: int | None, file_version_id: int | None) -> list[int]:
    """List the approvals of the messages that are this record, or carried this file."""
    is_meant = (RecordFile.record_id == record_id) | (RecordFile.file_version_id == file_version_id)
    statement = select(OfficeMessage.approval_ids).where(
        OfficeMessage.record_id.in_(select(RecordFile.record_id).where(is_meant))
    )
    return [approval_id for approval_ids in session.scalars(statement) for approval_id in approval_ids or ()]


def is_answered_secret(session: Session, audience: Audience) -> bool:
    return bool(audience.answered and secrecy.map_grounds(session, FileVersion, [audience.answered.file_id]))


def is_case_secret(session: Session, case: Case) -> bool:
    """Return whether the case is secret, or its application is (rule O3)."""
    if secrecy.list_grounds(session, case):
        return True
    application_id = initiatives.find_application_id_for_case(session, case.id)
    return bool(application_id and secrecy.map_grounds(session, Application, [application_id]))
