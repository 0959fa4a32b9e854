"""Number series from locked rows: never a gap from a race, never the same number twice (NUM).

A series goes on after the highest of three marks: what has been given here, which never falls;
what papers from elsewhere bear; and what the office has said, which it may correct.
"""

from collections.abc import Callable
from typing import Any

from sqlalchemy import Connection, event, func, select, update
from sqlalchemy.dialects.postgresql import insert as postgresql_insert
from sqlalchemy.dialects.sqlite import insert as sqlite_insert
from sqlalchemy.orm import Mapped, Session, mapped_column

from app.kernel.db import Base


class Counter(Base):
    """How far one series has come, for instance ``paragraph:1:2016``."""

    __tablename__ = "counter"

    name: Mapped[str] = mapped_column(primary_key=True)
    value: Mapped[int] = mapped_column(default=0)  # the last number given here
    brought: Mapped[int] = mapped_column(default=0)  # the highest on papers from elsewhere
    said: Mapped[int] = mapped_column(default=0)  # the last one used, as the office has typed it

    @property
    def used(self) -> int:
        """The highest number that something here bears."""
        return max(self.value, self.brought)

    @property
    def last(self) -> int:
        """The number that the series goes on after."""
        return max(self.used, self.said)


def locked(session: Session, name: str) -> Counter:
    """Return the row of a series, made if it is the first time, and locked until the commit."""
    insert = postgresql_insert if session.get_bind().dialect.name == "postgresql" else sqlite_insert
    statement = insert(Counter).values(name=name)
    held = statement.on_conflict_do_update(
        index_elements=[Counter.name], set_={"value": Counter.value}
    ).returning(Counter)
    session.flush()
    return session.scalars(held, execution_options={"populate_existing": True}).one()


def read(session: Session, name: str) -> Counter:
    """Return how far a series has come, without locking it."""
    found = session.get(Counter, name, populate_existing=True)
    return found or Counter(name=name, value=0, brought=0, said=0)


def take(session: Session, name: str, *, count: int = 1) -> int:
    """Take ``count`` numbers and return the first; the row stays locked until the commit."""
    counter = locked(session, name)
    first = counter.last + 1
    counter.value = first + count - 1
    session.flush()
    return first


def last(session: Session, name: str) -> int:
    """Return the number that the series goes on after, or 0."""
    return read(session, name).last


def continue_from(session: Session, name: str, last_number: int) -> None:
    """Let the series go on after a number that a paper from elsewhere bears; it never falls."""
    counter = locked(session, name)
    counter.brought = max(counter.brought, last_number)
    session.flush()


def fall_back(session: Session, name: str, highest_left: Callable[[], int]) -> None:
    """Free the numbers of papers from elsewhere that have been taken out again.

    ``highest_left`` is asked once the series is locked. What was given here stays given.
    """
    counter = locked(session, name)
    counter.brought = min(counter.brought, highest_left())
    session.flush()


def never_reused(*models: type[Base]) -> None:
    """Keep SQLite from giving a removed last row's id to the next one, as PostgreSQL never does.

    Open pages and the log name rows by their ids.
    """
    for model in models:
        event.listen(model, "after_delete", _removed)
        event.listen(model, "before_insert", _numbered)


def _removed(_mapper: object, connection: Connection, row: Any) -> None:
    if connection.dialect.name == "sqlite":
        kept = sqlite_insert(Counter).values(name=f"id:{row.__tablename__}", value=row.id)
        highest = {"value": func.max(Counter.value, row.id)}
        connection.execute(kept.on_conflict_do_update(index_elements=[Counter.name], set_=highest))


def _numbered(_mapper: object, connection: Connection, row: Any) -> None:
    if connection.dialect.name == "sqlite" and row.id is None:
        stored = select(func.coalesce(func.max(type(row).id), 0)).scalar_subquery()
        taken = update(Counter).where(Counter.name == f"id:{row.__tablename__}")
        taken = taken.values(value=func.max(Counter.value, stored) + 1)
        row.id = connection.scalar(taken.returning(Counter.value))  # None until one is removed
