"""Overwrite sealed rows under an erasure, so that the audit chain still verifies (ADR 58)."""

import json
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

from sqlalchemy import JSON, Table, select
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session, object_mapper

from app.kernel.core import clock
from app.kernel.database import audit_chain, db
from app.kernel.database.append_only import ERASABLE_COLUMNS, ERASABLE_ONCE_SET, SEALED_TABLES, list_fixed_blanks
from app.kernel.database.audit_chain import AuditSeal
from app.kernel.database.audit_log import AuditEntry, HasIdentity, StateChange
from app.kernel.database.audit_text import AuditText, SaltedText, change_words, prepare_text, store_texts
from app.kernel.database.erasure_log import ERASED_TEXT, NO_GROUND, ErasedRow, Erasure, PendingCleanup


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
        setattr(row, _get_attribute(row, name), value)
    session.flush()
    if _read_sealed_values(session, table, row.id) != after:
        raise RuntimeError(f"{table.name} {row.id} was not stored as its erasure says")


def _get_attribute(row: HasIdentity, column: str) -> str:
    mapper = object_mapper(row)
    return mapper.get_property_by_column(mapper.local_table.c[column]).key


def read_cell(row: HasIdentity, column: str) -> Any:
    """Return a row's value by the column's name, which may differ from the attribute's."""
    return getattr(row, _get_attribute(row, column))


def change_texts(session: Session, erasure: Erasure, row: HasIdentity, **values: Any) -> None:
    """Write erased texts into any row, by column name, past the triggers that freeze it.

    A sealed column with a fixed blank gets that blank. If all of a table's erasable columns have one, all are blanked,
    as verification expects.
    """
    name = row.__tablename__
    erasable, fixed = ERASABLE_COLUMNS.get(name, {}), list_fixed_blanks(name)
    sealed = {column: fixed.get(column, value) for column, value in values.items() if column in erasable}
    if sealed and fixed == erasable:
        sealed = {column: blank for column, blank in fixed.items() if read_cell(row, column)}
    if sealed:
        overwrite(session, erasure, row, **sealed)
    if ERASABLE_ONCE_SET.get(name, set()) & values.keys():
        session.add(ErasedRow(erasure_id=erasure.id, table_name=name, row_id=row.id, sha256_before="", sha256_after=""))
        session.flush()  # the trigger looks for this row
    for column in values.keys() - sealed.keys():
        setattr(row, _get_attribute(row, column), values[column])
    session.flush()


def record_withdrawal(session: Session, name: str, subject: str) -> Erasure:
    """Record that a writer removes her own working text from a sealed row. That takes no ground."""
    act = Erasure(erased_at=clock.now(), erased_by=name, subject=subject, ground=NO_GROUND, reference="")
    session.add(act)
    session.flush()
    return act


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
    _rewrite_entry(session, erasure, entry, ERASED_TEXT, {})


def redact_log(session: Session, erasure: Erasure, entries: Iterable[AuditEntry], redact: Callable[[str], str]) -> int:
    """Apply ``redact`` to the sentence and every text in the details, and return how many entries changed.

    0.1.0–0.3.0 also put a step's reason in its state change. No page shows that copy, so it is blanked whole.
    """
    count, subjects = 0, set()
    for entry in entries:
        subjects.add((entry.subject_type, entry.subject_id))
        sentence, details = change_words(entry.sentence, redact), change_words(entry.details, redact)
        count += _rewrite_entry(session, erasure, entry, sentence, details)
    for change in session.scalars(select(StateChange).where(StateChange.note.not_in(("", ERASED_TEXT)))).all():
        if (change.subject_type, change.subject_id) in subjects and redact(change.note) != change.note:
            overwrite(session, erasure, change, note=ERASED_TEXT)
    return count


def _rewrite_entry(session: Session, erasure: Erasure, entry: AuditEntry, sentence: str, details: Any) -> bool:
    """Give an entry other words with a new salt, and seal the hashes before and after. False if it has them."""
    session.flush()
    if (sentence, details) == (entry.sentence, entry.details):
        return False
    stored = session.get(AuditText, entry.id, with_for_update=True, populate_existing=True)
    if stored is None:  # an earlier release sealed the words; what remains of them moves out
        overwrite(session, erasure, entry, sentence=ERASED_TEXT, details={})
    if stored is not None or (sentence, details) != (ERASED_TEXT, {}):
        _replace_text(session, erasure, entry.id, stored, prepare_text(sentence, details))
    session.expire(entry)
    return True


def _replace_text(session: Session, erasure: Erasure, entry_id: int, old: AuditText | None, new: SaltedText) -> None:
    before = SaltedText(old.salt, old.sentence, old.details).sha256 if old else ""
    hashes = {"sha256_before": before, "sha256_after": new.sha256}
    session.add(ErasedRow(erasure_id=erasure.id, table_name=AuditText.__tablename__, row_id=entry_id, **hashes))
    session.flush()  # the trigger looks for this row
    if old is None:
        store_texts(session, [(entry_id, new)])
    else:
        old.salt, old.sentence, old.details = new
        session.flush()


def release_file(session: Session, sha256: str) -> None:
    """Have the worker remove a stored file after the commit, unless a row still refers to it."""
    session.add(PendingCleanup(sha256=sha256))


def release_file_on_rollback(session: Session, sha256: str) -> None:
    """Queue a stored file for removal if the transaction rolls back."""

    def release() -> None:
        # If the database is what failed, the first error is the one to report.
        with suppress(SQLAlchemyError), db.new_transaction() as own_session:
            release_file(own_session, sha256)

    db.after_rollback(session, release)


def request_compaction(session: Session) -> None:
    """Have the worker rewrite SQLite's file, whose unused space may hold old copies of rows."""
    session.add(PendingCleanup(sha256=None))
