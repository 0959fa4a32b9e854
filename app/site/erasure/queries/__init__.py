"""What an erasure would take, what it would leave, and the erasures that have been made."""

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, field

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.association.register.models import Record, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.database import db
from app.kernel.database.erasure_log import Erasure
from app.site.erasure.domain import GroundKind, Protection
from app.site.erasure.queries.protection import find_file_protection, find_record_protection


@dataclass(frozen=True, slots=True)
class Plan:
    """One erasure: of a whole ``record`` with its ``files``, or of one file in it."""

    record: Record
    is_whole_record: bool
    files: Sequence[FileVersion]
    protection: Protection | None = None  # if set, nothing may be erased
    shared_files: Sequence[FileVersion] = field(default=())  # stay, for other records hold them

    @property
    def subject(self) -> str:
        record = f"handling {self.record.number}"
        return record if self.is_whole_record else f"fil {self.files[0].id} i {record}"

    @property
    def sha256(self) -> str:
        """What a passkey confirms."""
        return hashlib.sha256(f"gallra {self.subject}".encode()).hexdigest()


def get_record(session: Session, record_id: int, *, lock: bool = False) -> Record:
    """Raises NotFound. With ``lock``, a concurrent erasure or correction has finished first."""
    return db.or_404(session.get(Record, record_id, with_for_update=lock, populate_existing=lock))


def plan_record_erasure(session: Session, record: Record) -> Plan:
    """Plan to erase a record. Its first file is the record itself; the others are its annexes."""
    files = [link.file_version for link in record.files if not link.file_version.is_erased]
    shared = [file for file in files if len(list_holding_records(session, file.id)) > 1]
    own = [file for file in files if file not in shared]
    protections = (
        find_file_protection(session, file) for file in dict.fromkeys([*files[:1], *own])
    )
    protection = next(filter(None, protections), None) or find_record_protection(session, record)
    return Plan(record, is_whole_record=True, files=own, protection=protection, shared_files=shared)


def plan_file_erasure(session: Session, record: Record, file: FileVersion) -> Plan:
    protection = find_file_protection(session, file)
    return Plan(record, is_whole_record=False, files=[file], protection=protection)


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
    """List the erasures that somebody decided on, newest first."""
    statement = select(Erasure).where(Erasure.ground != GroundKind.NEVER_SENT)
    return session.scalars(statement.order_by(Erasure.id.desc()).offset(offset).limit(limit)).all()
