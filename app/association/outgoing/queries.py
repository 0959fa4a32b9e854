"""The author of Klubba's e-mail, and the case that a sent message belongs to."""

from collections.abc import Sequence

from sqlalchemy import Column, select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files.models import FileSource, FileVersion
from app.kernel.database import db
from app.kernel.database.audit_log import HasIdentity
from app.kernel.mail.message import Author
from app.kernel.mail.outbox import SUBJECT_TABLES, OutboxMessage


def find_author(session: Session) -> Author | None:
    association = organisation.find_association(session)
    return Author(association.name, association.email) if association else None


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


def _find_case_id(session: Session, key: Column[int], row_id: int) -> int | None:
    """Return the row's own case, or else that of a row which it cannot exist without."""
    parents = [
        (column, foreign_key.column)
        for column in key.table.c
        for foreign_key in column.foreign_keys
        if not column.nullable and foreign_key.column.primary_key and foreign_key.column.table is not key.table
    ]
    own_case = [key.table.c.case_id] if "case_id" in key.table.c else []
    row = session.execute(select(key, *own_case, *(column for column, _ in parents)).where(key == row_id)).first()
    if row is None:
        return None
    if own_case and row.case_id:
        return int(row.case_id)
    case_ids = (_find_case_id(session, parent_key, getattr(row, column.name)) for column, parent_key in parents)
    return next(filter(None, case_ids), None)
