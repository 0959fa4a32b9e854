"""Overwrite sealed rows under an erasure, so that the audit chain still verifies (ADR 58)."""

import json
from typing import Any

from sqlalchemy import JSON, Table, select
from sqlalchemy.orm import Session

from app.kernel.database import audit_chain, db
from app.kernel.database.append_only import SEALED_TABLES
from app.kernel.database.audit_chain import AuditSeal
from app.kernel.database.audit_log import AuditEntry, HasIdentity
from app.kernel.database.erasure_log import ERASED_TEXT, ErasedRow, Erasure, PendingCleanup


def overwrite(session: Session, erasure: Erasure, row: HasIdentity, **values: Any) -> None:
    """Overwrite a sealed row's erasable columns, recording its hash before and after."""
    session.flush()
    table = SEALED_TABLES[row.__tablename__][0]
    before = _read_sealed_values(session, table, row.id)
    after = before | {
        name: json.dumps(value) if isinstance(table.c[name].type, JSON) else value
        for name, value in values.items()
        if name in before
    }
    if after == before:
        return
    session.add(
        ErasedRow(
            erasure_id=erasure.id,
            table_name=table.name,
            row_id=row.id,
            sha256_before=audit_chain.hash_values(list(before.values())).hex(),
            sha256_after=audit_chain.hash_values(list(after.values())).hex(),
        )
    )
    session.flush()  # the trigger looks for this row
    for name, value in values.items():
        setattr(row, name, value)
    session.flush()
    if _read_sealed_values(session, table, row.id) != after:
        raise RuntimeError(f"{table.name} {row.id} was not stored as its erasure says")


def _read_sealed_values(session: Session, table: Table, row_id: int) -> dict[str, Any]:
    """Lock a row and read it as its seal hashes it. An older seal may cover other columns."""
    covering_seal = select(AuditSeal.columns).where(
        AuditSeal.covers == table.name, AuditSeal.first_id <= row_id, AuditSeal.last_id >= row_id
    )
    names = session.scalar(covering_seal) or SEALED_TABLES[table.name][1]
    dialect = session.get_bind().dialect.name
    statement = select(*(audit_chain.raw_column(table.c[name], dialect) for name in names))
    values = session.execute(statement.where(table.c.id == row_id).with_for_update()).one()
    return dict(zip(names, map(audit_chain.normalize_value, values), strict=True))


def blank_log_entry(session: Session, erasure: Erasure, entry: AuditEntry) -> None:
    """Erase an audit entry's text and details. Its time, person, action and subject stay."""
    overwrite(session, erasure, entry, sentence=ERASED_TEXT, details={})


def release_file(session: Session, sha256: str) -> None:
    """Have the worker remove a stored file after the commit, unless a row still refers to it."""
    session.add(PendingCleanup(sha256=sha256))


def release_file_on_rollback(session: Session, sha256: str) -> None:
    """Queue an uploaded file for removal if the transaction rolls back."""

    def release() -> None:
        with db.new_transaction() as own_session:
            release_file(own_session, sha256)

    db.after_rollback(session, release)


def request_compaction(session: Session) -> None:
    """Have the worker rewrite SQLite's file, whose unused space may hold old copies of rows."""
    session.add(PendingCleanup(sha256=None))
