"""What a row belongs to, from the schema's foreign keys and the columns that name a table and a row."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import Column, ColumnElement, Table, literal, select, true, tuple_, union_all
from sqlalchemy.orm import Session

from app.association.register.models import RecordFile, RecordMove
from app.documents.files.models import Document, FileVersion
from app.kernel.database import db
from app.kernel.mail.outbox import SUBJECT_TABLES
from app.records.erasure.queries.protection import list_referring_columns

FILE, DOCUMENT = FileVersion.__tablename__, Document.__tablename__

# Much points at these, and has nothing else in common. A file belongs to the rows that point at it.
_SHARED_TABLES = {"person", "user_account", "body", "member_organisation", "notice_board", "application_call", FILE}
_SUBJECT_COLUMNS = (("subject_type", "subject_id"), ("owner_table", "owner_id"))
_AT_ONCE = 500


class Ref(NamedTuple):
    """One row: its table and its primary key, which is a tuple if it has several columns."""

    table: str
    key: Any

    def __str__(self) -> str:
        return f"{self.table}:{self.key}"


def get_table(name: str) -> Table:
    return db.Base.metadata.tables[name]


def to_ref(table: Table, key_values: Iterable[Any]) -> Ref:
    key = tuple(key_values)
    return Ref(table.name, key[0] if len(key) == 1 else key)


def find_row(session: Session, ref: Ref) -> Any:
    """Load and lock a row as its model, or return None."""
    session.flush()
    model = next(mapper for mapper in db.Base.registry.mappers if mapper.local_table is get_table(ref.table))
    return session.get(model, ref.key, with_for_update={"of": model.class_}, populate_existing=True)


def select_rows(session: Session, refs: Iterable[Ref], name: str, *columns: str) -> Iterator[tuple[Ref, Any]]:
    """Yield the named columns of those of the rows that are in the table."""
    table = get_table(name)
    keys, key_columns = list({ref.key for ref in refs if ref.table == name}), list(table.primary_key)
    key = key_columns[0] if len(key_columns) == 1 else tuple_(*key_columns)
    for start in range(0, len(keys), _AT_ONCE):
        statement = select(*(column.label(None) for column in key_columns), *(table.c[column] for column in columns))
        for row in session.execute(statement.where(key.in_(keys[start : start + _AT_ONCE]))):
            yield to_ref(table, row[: len(key_columns)]), row[len(key_columns) :]


def map_owners(session: Session, refs: Collection[Ref]) -> dict[Ref, list[Ref]]:
    """Map each row to itself and all that it belongs to, nearest first."""
    parents: dict[Ref, list[Ref]] = defaultdict(list)
    loaded: set[Ref] = set()
    # A title belongs with its versions. From a version, the document only leads to itself.
    versions = select(FileVersion.document_id, FileVersion.id).where(
        FileVersion.document_id.in_([ref.key for ref in refs if ref.table == DOCUMENT])
    )
    for document_id, file_id in session.execute(versions):
        parents[Ref(DOCUMENT, document_id)].append(Ref(FILE, file_id))
    while waiting := {*refs, *(parent for found in parents.values() for parent in found)} - loaded:
        for name in sorted({ref.table for ref in waiting}):
            for ref, parent in _list_parents(session, name, waiting):
                parents[ref].append(parent)
        loaded |= waiting
    return {ref: _walk(ref, parents) for ref in refs}


def _walk(ref: Ref, parents: dict[Ref, list[Ref]]) -> list[Ref]:
    found, seen = [ref], {ref}
    for row in found:
        new = [parent for parent in dict.fromkeys(parents.get(row, ())) if parent not in seen]
        seen.update(new)
        found.extend(new)
    return found


def _list_parents(session: Session, name: str, refs: Collection[Ref]) -> Iterator[tuple[Ref, Ref]]:
    table = get_table(name)
    for pair in _SUBJECT_COLUMNS:
        if all(column in table.c for column in pair):
            for ref, (subject_type, subject_id) in select_rows(session, refs, name, *pair):
                if (subject_table := SUBJECT_TABLES.get(subject_type, subject_type)) in db.Base.metadata.tables:
                    yield ref, Ref(subject_table, subject_id)
    if name == FILE:
        yield from list_file_holders(session, [ref.key for ref in refs if ref.table == FILE])
    if links := _map_links(name):
        for ref, keys in select_rows(session, refs, name, *links):
            pairs = zip(links.values(), keys, strict=True)
            yield from ((ref, Ref(target, key)) for target, key in pairs if key is not None)


@cache
def _map_links(name: str) -> dict[str, str]:
    """Map the table's columns that point at one row to that row's table."""
    keys = (key for column in get_table(name).c for key in sorted(column.foreign_keys, key=str))
    return {
        key.parent.name: key.column.table.name
        for key in keys
        if key.column.table.name not in _SHARED_TABLES and _is_whole_key(key.column)
    }


def _is_whole_key(column: Column[Any]) -> bool:
    return column.primary_key and len(column.table.primary_key) == 1


def list_file_holders(session: Session, file_ids: list[int]) -> Iterator[tuple[Ref, Ref]]:
    """Yield (file, row) for the rows that refer to the files."""
    columns = [column for column in list_referring_columns(FileVersion) if "id" in column.table.c]
    for start in range(0, len(file_ids), _AT_ONCE):
        chosen = file_ids[start : start + _AT_ONCE]
        parts = (select(c, literal(c.table.name), c.table.c.id).where(c.in_(chosen), _is_current(c)) for c in columns)
        for file_id, table, row_id in sorted(map(tuple, session.execute(union_all(*parts)))):
            yield Ref(FILE, file_id), Ref(table, row_id)


def _is_current(column: Column[Any]) -> ColumnElement[bool]:
    """A record that has been moved no longer holds its files."""
    is_record = column.table is RecordFile.__table__
    return RecordFile.record_id.not_in(select(RecordMove.from_record_id)) if is_record else true()
