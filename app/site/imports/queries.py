"""Queries for imports, the association's existing data, and rows that depend on imports."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import datetime
from functools import cache
from typing import Any

from sqlalchemy import Column, Table, select, tuple_
from sqlalchemy.orm import Session, selectinload

from app.association.organisation import queries as organisation
from app.association.organisation.domain import BodyKind
from app.association.organisation.models import Association
from app.kernel.core import clock
from app.kernel.database import append_only, db
from app.kernel.database.audit_log import AuditEntry
from app.site.imports.domain.moves import MoveState
from app.site.imports.domain.rows import Context
from app.site.imports.models import Move

LOG = AuditEntry.__tablename__
_AT_ONCE = 500  # keys in one statement


def context(session: Session) -> Context:
    """Load the association's bodies, members and term, to match a file's text against."""
    found = organisation.find_association(session)
    if found is None:
        return Context()
    bodies, charter = organisation.list_bodies(session), organisation.get_charter(session)
    return Context(
        association=found.name,
        board=organisation.get_board(session).name,
        bodies=tuple(body.name for body in bodies),
        members=tuple(member.name for member in organisation.list_members(session)),
        today=clock.today(),
        groups=tuple(b.name for b in bodies if b.kind is BodyKind.PREPARATORY and not b.ended_on),
        term_starts=charter.term_starts,
        term_years=charter.term_years,
    )


def move(session: Session, move_id: int, *, locked: bool = False) -> Move:
    """Get an import or raise NotFound; ``locked`` waits for other imports' changes."""
    if locked:
        session.execute(select(Association.id).with_for_update(key_share=True))
    return db.or_404(session.get(Move, move_id, populate_existing=locked))


def moves(session: Session, state: MoveState | None = None) -> Sequence[Move]:
    """List the imports, newest first."""
    asked = select(Move).options(selectinload(Move.parts)).order_by(Move.id.desc())
    return session.scalars(asked.where(Move.state == state) if state else asked).all()


def drafts_before(session: Session, moment: datetime) -> Sequence[Move]:
    """List the drafts that were last changed before the cutoff."""
    asked = select(Move).where(Move.state == MoveState.DRAFT, Move.changed_at < moment)
    return session.scalars(asked).all()


def follows_by_itself(table: str) -> bool:
    """Say whether a table only holds bookkeeping that follows from other tables' rows."""
    return table in {"counter", "state_change"} or table.startswith(("search_", "move"))


@cache
def _models() -> dict[str, Any]:
    return {mapper.class_.__table__.name: mapper.class_ for mapper in db.Base.registry.mappers}


def _parted(keys: Sequence[Any]) -> Iterator[Sequence[Any]]:
    return (keys[at : at + _AT_ONCE] for at in range(0, len(keys), _AT_ONCE))


def still_there(session: Session, table: Table, keys: Sequence[Any]) -> list[Any]:
    """List the rows with these primary keys that still exist."""
    columns = list(table.primary_key)
    whole = tuple_(*columns) if len(columns) > 1 else columns[0]
    wanted = [tuple(one) if isinstance(one, list) else one for one in keys]
    asked = select(_models()[table.name]).order_by(*columns)
    return [
        row for part in _parted(wanted) for row in session.scalars(asked.where(whole.in_(part)))
    ]


def key_of(row: Any) -> Any:
    """Return a row's primary key in its JSON form."""
    values = row.__mapper__.primary_key_from_instance(row)
    return values[0] if len(values) == 1 else list(values)


def referring(
    session: Session, table: Table, keys: Sequence[Any]
) -> Iterator[tuple[str, Any, Any]]:
    """Yield (table, key, referenced key) for each row that refers to one of these rows."""
    for column in _referring_columns(table):
        own = list(column.table.primary_key)
        for part in _parted(keys):
            for target, *key in session.execute(select(column, *own).where(column.in_(part))):
                yield column.table.name, key[0] if len(key) == 1 else tuple(key), target


def _referring_columns(table: Table) -> list[Column[Any]]:
    return [
        key.parent
        for other in db.Base.metadata.tables.values()
        for key in other.foreign_keys
        if [key.column] == list(table.primary_key) and not follows_by_itself(other.name)
    ]


def key_sets(made: Mapping[str, Sequence[Any]]) -> set[tuple[str, Any]]:
    """Flatten keys grouped by table into a set of (table, key)."""
    return {
        (table, tuple(key) if isinstance(key, list) else key)
        for table, keys in made.items()
        for key in keys
    }


def taken_back(session: Session) -> set[tuple[str, Any]]:
    """Return the append-only rows that remain from imports that were undone."""
    made = session.scalars(select(Move.made).where(Move.state == MoveState.TAKEN_BACK))
    return {one for rows in made for one in key_sets(rows) if one[0] in append_only.SEALED_TABLES}


def logged_since(
    session: Session, table: str, ids: Collection[int], first: int
) -> list[AuditEntry]:
    """List the audit log entries about the given rows after a given entry."""
    asked = select(AuditEntry).where(AuditEntry.subject_type == table, AuditEntry.id > first)
    return [one for one in session.scalars(asked.order_by(AuditEntry.id)) if one.subject_id in ids]
