"""Number series backed by locked rows, so that races cause no gaps or duplicates (NUM).

A series continues after the highest of three values: the last number issued here, which never
decreases; the highest number on imported documents; and the number that the office has entered,
which it may correct.
"""

from collections.abc import Callable, Mapping
from functools import cache
from typing import Any

from sqlalchemy import Connection, Executable, event, func, select, update
from sqlalchemy.dialects.postgresql import insert as postgresql_insert
from sqlalchemy.dialects.sqlite import insert as sqlite_insert
from sqlalchemy.orm import Mapped, Session, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base, get_table


class Counter(Base):
    """The position of one series, for instance ``paragraph:1:2016``."""

    __tablename__ = "counter"

    name: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    value: Mapped[int] = mapped_column(default=0)  # the last number issued here
    brought: Mapped[int] = mapped_column(default=0)  # the highest on imported documents
    said: Mapped[int] = mapped_column(default=0)  # the last one used, as entered by the office

    @property
    def used(self) -> int:
        """The highest number in use here, whether issued or imported."""
        return max(self.value, self.brought)

    @property
    def last(self) -> int:
        """The number that the series continues after."""
        return max(self.used, self.said)


def lock(session: Session, name: str) -> Counter:
    """Return a series' row, creating it if needed, and lock it until the commit."""
    upsert = _build_upsert(session.get_bind().dialect.name)
    session.flush()
    counter: Counter = session.scalars(upsert, {"name": name}, execution_options={"populate_existing": True}).one()
    return counter


@cache
def _build_upsert(dialect: str) -> Executable:
    insert = postgresql_insert if dialect == "postgresql" else sqlite_insert
    statement = insert(Counter).on_conflict_do_update(index_elements=[Counter.name], set_={"value": Counter.value})
    return select(Counter).from_statement(statement.returning(Counter))


def get(session: Session, name: str) -> Counter:
    """Return a series' row without locking it, or an unsaved row of zeros for a new series."""
    counter = session.get(Counter, name, populate_existing=True)
    return counter or Counter(name=name, value=0, brought=0, said=0)


def allocate(session: Session, name: str, *, count: int = 1) -> int:
    """Allocate ``count`` numbers and return the first. The row stays locked until the commit."""
    counter = lock(session, name)
    first = counter.last + 1
    counter.value = first + count - 1
    session.flush()
    return first


def start_series(session: Session, issued: Mapping[str, int]) -> None:
    """Create new series, each with the last number that it has issued."""
    if issued:
        rows = [{"name": name, "value": value} for name, value in issued.items()]
        session.execute(get_table(Counter).insert(), rows)


def get_last(session: Session, name: str) -> int:
    """Return the number that the series continues after, or 0."""
    return get(session, name).last


def continue_from(session: Session, name: str, last_number: int) -> None:
    """Make the series continue after an imported document's number. Never lowers it."""
    counter = lock(session, name)
    counter.brought = max(counter.brought, last_number)
    session.flush()


def release_imported(session: Session, name: str, get_highest_remaining: Callable[[], int]) -> None:
    """Release the numbers of imported documents that have been removed again.

    ``get_highest_remaining`` is called once the series is locked. Numbers issued here stay used.
    """
    counter = lock(session, name)
    counter.brought = min(counter.brought, get_highest_remaining())
    session.flush()


def prevent_id_reuse(*models: type[Base]) -> None:
    """Stop SQLite from reusing the id of a deleted last row. PostgreSQL never does.

    Open pages and the audit log refer to rows by id.
    """
    for model in models:
        event.listen(model, "after_delete", _record_deleted_id)
        event.listen(model, "before_insert", _assign_unused_id)


def _record_deleted_id(_mapper: object, connection: Connection, row: Any) -> None:
    """On SQLite, remember the table's highest deleted id so that it is not reused."""
    if connection.dialect.name == "sqlite":
        statement = sqlite_insert(Counter).values(name=f"id:{row.__tablename__}", value=row.id)
        highest = {"value": func.max(Counter.value, row.id)}
        connection.execute(statement.on_conflict_do_update(index_elements=[Counter.name], set_=highest))


def _assign_unused_id(_mapper: object, connection: Connection, row: Any) -> None:
    if connection.dialect.name == "sqlite" and row.id is None:
        row.id = connection.scalar(_next_id_statement(row.__tablename__))  # None before any deletion


@cache
def _next_id_statement(table: str) -> Executable:
    """Build the UPDATE that advances the table's id counter and returns the next id."""
    max_id = select(func.coalesce(func.max(Base.metadata.tables[table].c.id), 0)).scalar_subquery()
    statement = update(Counter).where(Counter.name == f"id:{table}")
    return statement.values(value=func.max(Counter.value, max_id) + 1).returning(Counter.value)
