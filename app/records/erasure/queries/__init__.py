"""Plan what an erasure removes and keeps, and list past erasures."""

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy import Select, select
from sqlalchemy.orm import Session, joinedload

from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import AttachedFile, FileVersion
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.database.erasure_log import Erasure
from app.meetings.agenda.models import Annex, Meeting
from app.records.erasure.domain.grounds import GroundKind, Protection
from app.records.erasure.queries.protection import find_file_protection, find_record_protection


@dataclass(frozen=True, slots=True)
class Plan:
    """One erasure in a case: of a ``record`` with its ``files``, or of one file, which comes first in ``files``.

    With neither, it is of the case's earlier headings and counterparts in the log.
    """

    case: Case
    subject: str
    record: Record | None = None
    files: Sequence[FileVersion] = ()
    protection: Protection | None = None  # if set, nothing may be erased
    shared_files: Sequence[FileVersion] = ()  # stay, because other records hold them

    @property
    def sha256(self) -> str:
        """The hash of the erasure's subject, which a passkey confirmation is bound to."""
        return hashlib.sha256(f"gallra {self.subject}".encode()).hexdigest()


def get_record(session: Session, record_id: int, *, lock: bool = False) -> Record:
    """Get a record or raise NotFound; ``lock`` waits for concurrent changes to it."""
    return db.or_404(session.get(Record, record_id, with_for_update=lock, populate_existing=lock))


def plan_record_erasure(session: Session, record: Record) -> Plan:
    """Plan to erase a record. Its first file is the record itself, and protects it if shared."""
    files = [link.file_version for link in record.files]
    unerased_files = [file for file in files if not file.is_erased]
    shared_files = [file for file in unerased_files if len(list_holding_records(session, file.id)) > 1]
    unshared_files = [file for file in unerased_files if file not in shared_files]
    protections = (find_file_protection(session, file) for file in files[:1] + unshared_files)
    protection = next(filter(None, protections), None) or find_record_protection(session, record)
    return Plan(record.case, f"handling {record.number}", record, unshared_files, protection, shared_files)


def plan_file_erasure(session: Session, case: Case, file_version_id: int) -> Plan:
    """Plan to erase a file of one of the case's records, or an annex of its meeting.

    Raises:
        NotFound: for any other file.
    """
    records = [row for row in list_holding_records(session, file_version_id) if row.case is case]
    if not records and file_version_id not in {file.id for file in list_unregistered_annexes(session, case.id)}:
        raise NotFound
    file = session.get_one(FileVersion, file_version_id)
    place = f"handling {records[0].number}" if records else f"ärende {case.number}"
    attachments = _list_attachments(session, file)
    shared_files = [other for other in attachments if len(list_holding_records(session, other.id)) > 1]
    files = [file, *_list_messages_with(session, file), *(other for other in attachments if other not in shared_files)]
    protection = next(filter(None, (find_file_protection(session, planned) for planned in files)), None)
    return Plan(case, f"fil {file.id} i {place}", files=files, protection=protection, shared_files=shared_files)


def _list_attachments(session: Session, message: FileVersion) -> list[FileVersion]:
    """List the unerased files that were taken out of a saved e-mail. They go with it."""
    return _list_unerased(session, select(AttachedFile.file_version_id).filter_by(message_id=message.id))


def _list_messages_with(session: Session, attachment: FileVersion) -> list[FileVersion]:
    """List the unerased e-mail that a file was taken out of. It holds the same bytes, so it must go too."""
    return _list_unerased(session, select(AttachedFile.message_id).filter_by(file_version_id=attachment.id))


def _list_unerased(session: Session, ids: Select[int]) -> list[FileVersion]:
    files = session.scalars(select(FileVersion).where(FileVersion.id.in_(ids)).order_by(FileVersion.id))
    return [file for file in files if not file.is_erased]


def plan_wording_erasure(case: Case) -> Plan:
    """Plan to erase a case's earlier headings and counterparts from the audit log."""
    return Plan(case, f"tidigare lydelser av ärende {case.number}")


def list_unregistered_annexes(session: Session, case_id: int) -> Sequence[FileVersion]:
    """List the annexes of the case's meeting that no summons has put in the case."""
    registered = select(RecordFile.file_version_id).join(Record).where(Record.case_id == case_id)
    return session.scalars(
        select(FileVersion)
        .join(Annex, Annex.file_version_id == FileVersion.id)
        .join(Meeting, Meeting.id == Annex.meeting_id)
        .where(Meeting.case_id == case_id, FileVersion.id.not_in(registered))
        .order_by(Annex.number)
    ).all()


def list_holding_records(session: Session, file_version_id: int) -> Sequence[Record]:
    """List the records that hold a file and are neither erased nor struck, oldest first."""
    return session.scalars(
        select(Record)
        .join(RecordFile)
        .where(RecordFile.file_version_id == file_version_id)
        .where(Record.erased_at.is_(None), Record.struck_at.is_(None))
        .options(joinedload(Record.case))
        .order_by(Record.id)
    ).all()


def list_identical_files(session: Session, plan: Plan) -> Sequence[FileVersion]:
    """List other uploads of the same bytes. They are files of their own, and stay."""
    statement = select(FileVersion).where(
        FileVersion.sha256.in_([file.sha256 for file in plan.files]),
        FileVersion.id.not_in([file.id for file in plan.files]),
    )
    return session.scalars(statement.order_by(FileVersion.id)).all()


def list_erasures(session: Session, *, offset: int, limit: int) -> Sequence[Erasure]:
    """List erasures, newest first, without the automatic ones of unsent uploads."""
    statement = select(Erasure).where(Erasure.ground != GroundKind.NEVER_SENT)
    return session.scalars(statement.order_by(Erasure.id.desc()).offset(offset).limit(limit)).all()
