"""The author of Klubba's e-mail, the case that a sent message belongs to, and who has received something."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import chain
from typing import Any

from sqlalchemy import Column, Row, Text, cast, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.organisation import queries as organisation
from app.association.organisation.models import MemberOrganisation, NoticeBoard
from app.association.outgoing import domain
from app.association.register.models import Case
from app.documents.files.domain import DOCX, ERASED_SHA256, PDF
from app.documents.files.models import FileSource, FileVersion
from app.documents.sealing.queries import find_source_of_pdf
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, secrecy
from app.kernel.database.audit_log import HasIdentity
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.mail.attachments import Attachment, Form, Part, get_form, list_checksums
from app.kernel.mail.message import Author
from app.kernel.mail.outbox import SUBJECT_TABLES, Clearance, OutboxMessage
from app.kernel.mail.statuses import UNCERTAIN_NOTE

Rows = Mapping[str, Collection[int]]
"""Ids by the name of their table."""


@dataclass(frozen=True, slots=True)
class Receipt:
    """One e-mail that has reached somebody, may have, or is on its way."""

    message_id: int
    address: str  # empty if it has been erased
    name: str  # empty if the address is nobody's that Klubba knows
    what: str  # the program's own words: "Kallelse"
    sent_at: datetime | None  # None while it is queued
    clearance: Clearance | None  # None if 1.0.0 or earlier queued it
    subject: tuple[str, int] = ("", 0)  # the type and id that it is filed under
    checksums: frozenset[str] = frozenset()  # of its attachments

    @property
    def recipient(self) -> str:
        return self.name or self.address or "gallrad mottagare"


blanked_receipts: QuestionHook[[Session, Rows], list[Receipt]] = QuestionHook()
"""Answers with the receipts of e-mail that has been blanked, from rows that keep the recipients longer."""

MAY_ARRIVE = or_(
    OutboxMessage.failed_at.is_(None),
    OutboxMessage.last_error.endswith(UNCERTAIN_NOTE),
    OutboxMessage.bounced_at.is_not(None),  # it has left, and a bounce can be false
)


def find_author(session: Session) -> Author | None:
    association = organisation.find_association(session)
    return Author(association.name, association.email) if association else None


def find_word_original(session: Session, attachment: Attachment) -> Part | None:
    """Return the Word file whose PDF an e-mail carried, also if its sender attached the sealed PDF itself."""
    if get_form(attachment) is Form.PDF:
        return Part(attachment["sha256"], attachment["filename"], DOCX)
    may_be_export = attachment["media_type"] == PDF and "form" not in attachment
    source = find_source_of_pdf(session, attachment["sha256"]) if may_be_export else None
    return Part(source.sha256, source.filename, DOCX) if source and source.media_type == DOCX else None


def find_text_file(session: Session, row: HasIdentity) -> FileVersion | None:
    """Return the typed text that was sent with a row."""
    sources = select(FileSource.file_version_id).filter_by(table_name=row.__tablename__, row_id=row.id)
    return session.scalar(select(FileVersion).where(FileVersion.id.in_(sources)).order_by(FileVersion.id).limit(1))


def find_case_id_of_sent(session: Session, message_ids: Sequence[str]) -> int | None:
    """Return the case of the first of these Message-IDs that Klubba has sent about a case.

    Give them with their angle brackets: a reply's ``In-Reply-To``, then its ``References`` from the last.
    """
    statement = select(OutboxMessage.message_id, OutboxMessage.subject_type, OutboxMessage.subject_id)
    rows = session.execute(statement.where(OutboxMessage.message_id.in_(message_ids))).all() if message_ids else []
    for _, subject_type, subject_id in sorted(rows, key=lambda row: message_ids.index(row.message_id)):
        table = db.Base.metadata.tables.get(SUBJECT_TABLES.get(subject_type, subject_type))
        if table is not None and (case_id := _find_case_id(session, next(iter(table.primary_key)), subject_id)):
            return case_id
    return None


def find_ground_of_sent(session: Session, message_ids: Sequence[str], *, with_files: bool) -> secrecy.Ground | None:
    """Return why the text of one of these e-mails is secret, or ``with_files`` an attachment."""
    is_telling = OutboxMessage.clearance.in_([Clearance.OPEN, Clearance.APPROVED])
    for message in session.scalars(select(OutboxMessage).where(OutboxMessage.message_id.in_(message_ids), is_telling)):
        grounds = list(secrecy.list_grounds_of(session, message.subject_type, message.subject_id))
        if with_files:
            grounds += chain(*secrecy.map_file_grounds(session, list_checksums(message.attachments)).values())
        if grounds:
            return grounds[0]
    return None


def list_recipients_of_sent(session: Session, message_id: str) -> list[str]:
    """Return, in lower case, where Klubba sent the e-mail with this Message-ID."""
    statement = select(OutboxMessage.recipient).filter_by(message_id=message_id)
    return [address.lower() for address in session.scalars(statement)] if message_id else []


def find_case_number(session: Session, table_name: str, row_id: int) -> str:
    """Return the number of the case that a row belongs to, or ""."""
    key = next(iter(db.Base.metadata.tables[table_name].primary_key))
    case_id = _find_case_id(session, key, row_id)
    return session.get_one(Case, case_id).number if case_id else ""


def _find_case_id(session: Session, key: Column[int], row_id: int) -> int | None:
    """Return the row's own case, or else that of a row which it cannot exist without."""
    if key.table is Case.__table__:
        return row_id
    parents = [
        (column, foreign_key.column)
        for column in key.table.c
        for foreign_key in column.foreign_keys
        if not column.nullable and foreign_key.column.table is not key.table
        if foreign_key.column.primary_key or foreign_key.column.unique
    ]
    own_case = [key.table.c.case_id] if "case_id" in key.table.c else []
    row = session.execute(select(key, *own_case, *(column for column, _ in parents)).where(key == row_id)).first()
    if row is None:
        return None
    if own_case and row.case_id:
        return int(row.case_id)
    case_ids = (_find_case_id(session, parent_key, getattr(row, column.name)) for column, parent_key in parents)
    return next(filter(None, case_ids), None)


def list_receipts(session: Session, rows: Rows) -> list[Receipt]:
    """List the e-mails that carried a file or the text of any of these rows, oldest first.

    Left out are those that were withheld, only had a link, or were refused. A row may be an e-mail itself.
    """
    files = select(FileVersion.sha256).where(FileVersion.id.in_(rows.get(FileVersion.__tablename__, ())))
    checksums = set(session.scalars(files.where(FileVersion.sha256 != ERASED_SHA256)))
    messages = [
        message
        for message in _list_candidates(session, rows)
        if checksums.intersection(list_checksums(message.attachments)) or _has_text_of(message, rows)
    ]
    names = _map_names_by_address(session) if messages else {}
    receipts = [
        Receipt(
            message_id=message.id,
            address=message.recipient,
            name=names.get(message.recipient.lower(), ""),
            what=domain.name_email(message.subject_type),
            sent_at=message.sent_at or message.failed_at,
            clearance=message.clearance,
            subject=(message.subject_type, message.subject_id),
            checksums=frozenset(list_checksums(message.attachments)),
        )
        for message in messages
    ]
    receipts += blanked_receipts(session, rows)
    return sorted(receipts, key=lambda receipt: receipt.message_id)


def list_telling_receipts(session: Session, rows: Rows) -> list[Receipt]:
    """Return :func:`list_receipts` without the sent e-mails that quote nothing of the rows."""
    file_ids = rows.get(FileVersion.__tablename__, ())
    typed = select(FileSource.table_name, FileSource.row_id).where(FileSource.file_version_id.in_(file_ids))
    with_typed_text = {(row.table_name, row.row_id) for row in session.execute(typed)}
    unquoted = {table for table, quoted in domain.QUOTED_TABLES.items() if not rows.get(quoted)}
    return [
        receipt
        for receipt in list_receipts(session, rows)
        if receipt.subject[0] not in unquoted
        or receipt.subject in with_typed_text
        or receipt.checksums
        or not receipt.sent_at
    ]


def _list_candidates(session: Session, rows: Rows) -> Sequence[Row[*tuple[Any, ...]]]:
    """List the e-mails that have an attachment, or are filed under one of the tables."""
    subject_types = [table for table, ids in rows.items() if ids and table not in domain.SUBJECTS_WITHOUT_TEXT]
    statement = select(
        OutboxMessage.id,
        OutboxMessage.recipient,
        OutboxMessage.attachments,
        OutboxMessage.subject_type,
        OutboxMessage.subject_id,
        OutboxMessage.sent_at,
        OutboxMessage.failed_at,
        OutboxMessage.clearance,
        cast(OutboxMessage.body, Text).contains(domain.WITHHELD_SENTENCE).label("says_withheld"),
    ).where(
        MAY_ARRIVE,
        OutboxMessage.recipient != ERASED_TEXT,
        or_(
            cast(OutboxMessage.attachments, Text) != "[]",
            OutboxMessage.subject_type.in_(subject_types),
            OutboxMessage.id.in_(rows.get(OutboxMessage.__tablename__, ())),
        ),
    )
    return session.execute(statement).all()


def _has_text_of(message: Row[*tuple[Any, ...]], rows: Rows) -> bool:
    if message.id in rows.get(OutboxMessage.__tablename__, ()):
        return True
    if message.subject_id not in rows.get(message.subject_type, ()):
        return False
    if message.subject_type in domain.SUBJECTS_WITHOUT_TEXT:
        return False
    return not message.says_withheld if message.clearance is None else message.clearance is not Clearance.WITHHELD


def _map_names_by_address(session: Session) -> dict[str, str]:
    """Return whose each known address is. An organisation's own address is not a person's."""
    people = session.execute(select(Person.email, Person.given_name + " " + Person.family_name))
    registrars = session.execute(select(NoticeBoard.registrar_email, MemberOrganisation.name).join(MemberOrganisation))
    members = session.execute(select(MemberOrganisation.email, MemberOrganisation.name))
    return {address.lower(): name.strip() for address, name in (*people, *registrars, *members) if address}
