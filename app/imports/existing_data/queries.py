"""Queries for imports, the association's existing data, and rows that depend on imports."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import datetime
from functools import cache
from itertools import batched
from typing import Any

from sqlalchemy import Column, Table, select, tuple_
from sqlalchemy.orm import Session, selectinload

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Association
from app.association.organisation.queries import settings as settings_queries
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.imports.existing_data.domain.drafts import MoveState
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.models import Move
from app.kernel.core import clock
from app.kernel.database import append_only, db, memo
from app.kernel.database.audit_log import AuditEntry

LOG = AuditEntry.__tablename__
_KEYS_PER_STATEMENT = 500  # keys in one statement


def load_import_context(session: Session) -> Context:
    """Load the association's bodies, members and term, to match a file's text against."""
    association = organisation.find_association(session)
    if association is None:
        return Context()
    bodies, charter = organisation.list_bodies(session), settings_queries.get_charter(session)
    return Context(
        association=association.name,
        board=organisation.get_board(session).name,
        bodies=tuple(body.name for body in bodies),
        members=tuple(member.name for member in organisation.list_members(session)),
        today=clock.today(),
        groups=tuple(body.name for body in bodies if body.kind is BodyKind.PREPARATORY and not body.ended_on),
        term_starts=charter.term_starts,
        term_years=charter.term_years,
    )


def get_import(session: Session, move_id: int, *, locked: bool = False) -> Move:
    """Get an import or raise NotFound; ``locked`` first locks the association's row.

    The lock makes changes to different imports wait for each other.
    """
    if locked:
        session.execute(select(Association.id).with_for_update(key_share=True))
    return db.or_404(session.get(Move, move_id, populate_existing=locked))


def list_imports(session: Session, state: MoveState | None = None) -> Sequence[Move]:
    """List the imports, newest first."""
    statement = select(Move).options(selectinload(Move.parts)).order_by(Move.id.desc())
    return session.scalars(statement.where(Move.state == state) if state else statement).all()


def list_stale_drafts(session: Session, cutoff: datetime) -> Sequence[Move]:
    """List the drafts that were last changed before the cutoff."""
    statement = select(Move).where(Move.state == MoveState.DRAFT, Move.changed_at < cutoff)
    return session.scalars(statement).all()


def is_derived_table(table: str) -> bool:
    """Say whether a table only holds bookkeeping that follows from other tables' rows."""
    return table in {"counter", "state_change", "audit_text"} or table.startswith(("search_", "move"))


@cache
def _map_models_by_table() -> dict[str, Any]:
    return {mapper.class_.__table__.name: mapper.class_ for mapper in db.Base.registry.mappers}


def list_existing_rows(session: Session, table: Table, keys: Sequence[Any]) -> list[Any]:
    """List the rows with these primary keys that still exist."""
    columns = list(table.primary_key)
    primary_key = tuple_(*columns) if len(columns) > 1 else columns[0]
    normalized_keys = [tuple(key) if isinstance(key, list) else key for key in keys]
    statement = select(_map_models_by_table()[table.name]).order_by(*columns)
    rows: list[Any] = []
    for batch in batched(normalized_keys, _KEYS_PER_STATEMENT, strict=False):
        rows += session.scalars(statement.where(primary_key.in_(batch)))
    return rows


def get_primary_key(row: Any) -> Any:
    """Return a row's primary key in its JSON form."""
    values = row.__mapper__.primary_key_from_instance(row)
    return values[0] if len(values) == 1 else list(values)


def list_referring_rows(session: Session, table: Table, keys: Sequence[Any]) -> Iterator[tuple[str, Any, Any]]:
    """Yield (table, key, referenced key) for each row that refers to one of these rows."""
    for column in _referring_columns(table):
        primary_key = list(column.table.primary_key)
        for batch in batched(keys, _KEYS_PER_STATEMENT, strict=False):
            for target, *key in session.execute(select(column, *primary_key).where(column.in_(batch))):
                yield column.table.name, key[0] if len(key) == 1 else tuple(key), target


def _referring_columns(table: Table) -> list[Column[Any]]:
    return [
        key.parent
        for other in db.Base.metadata.tables.values()
        for key in other.foreign_keys
        if [key.column] == list(table.primary_key) and not is_derived_table(other.name)
    ]


def flatten_keys(keys_by_table: Mapping[str, Sequence[Any]]) -> set[tuple[str, Any]]:
    """Flatten keys grouped by table into a set of (table, key)."""
    return {
        (table, tuple(key) if isinstance(key, list) else key) for table, keys in keys_by_table.items() for key in keys
    }


def list_sealed_undone_keys(session: Session) -> set[tuple[str, Any]]:
    """Return the append-only rows that remain from imports that were undone."""
    created_by_import = session.scalars(select(Move.made).where(Move.state == MoveState.TAKEN_BACK))
    keys = (key for keys_by_table in created_by_import for key in flatten_keys(keys_by_table))
    return {(table, key) for table, key in keys if table in append_only.SEALED_TABLES}


def list_later_log_entries(session: Session, table: str, ids: Collection[int], after_entry_id: int) -> list[AuditEntry]:
    """List the audit log entries about the given rows after a given entry."""
    statement = select(AuditEntry).where(AuditEntry.subject_type == table, AuditEntry.id > after_entry_id)
    return [entry for entry in session.scalars(statement.order_by(AuditEntry.id)) if entry.subject_id in ids]


def list_standing_applications(session: Session) -> Sequence[Application]:
    """List the applications that have come in here and are not withdrawn or dismissed; memoized."""
    ended = (ApplicationState.DRAFT, ApplicationState.WITHDRAWN, ApplicationState.DISMISSED)
    statement = select(Application).where(~Application.moved_in, Application.state.not_in(ended))
    return memo.memoize(
        session, "standing applications", lambda: session.scalars(statement.order_by(Application.id)).all()
    )
