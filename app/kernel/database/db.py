"""Sessions, transactions, the base of all models, and helpers for reading rows."""

import sqlite3
import time
import zlib
from collections import namedtuple
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import MISSING
from datetime import UTC, date, datetime
from enum import Enum, StrEnum
from functools import lru_cache
from typing import Any, cast

import sqlalchemy as sa
from flask import Flask, current_app, g, has_request_context, request
from sqlalchemy import Dialect, Engine, Result, Select, Table, select
from sqlalchemy.orm import DeclarativeBase, InstrumentedAttribute, Session
from sqlalchemy.types import TypeDecorator

from app.kernel.core import clock, read_ahead
from app.kernel.core.days import MeetingDate, date_slug
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import time_limits
from app.kernel.database.engines import BUSY_TIMEOUT_MS, make_engine, missing_sqlite_path, sqlite_path
from app.kernel.database.prepared_statements import BoundStatement, Statement, execute, prepared

_PAUSE_SECONDS = 0.15
_WAIT_AT_STOP_MS = 2000  # for a reader such as a backup, which may go on for minutes
_TRY_LOCK = sa.text("SELECT pg_try_advisory_xact_lock(CAST(:key AS bigint))")
SAFE_METHODS = {"GET", "HEAD", "OPTIONS"}


class UTCDateTime(TypeDecorator[datetime]):
    """A timezone-aware datetime, stored as UTC because SQLite drops the offset."""

    impl = sa.DateTime(timezone=True)
    cache_ok = True

    def process_bind_param(self, value: datetime | None, dialect: Dialect) -> datetime | None:
        if value is None:
            return None
        if value.tzinfo is None:
            raise ValueError("a moment without a time zone cannot be stored")
        value = value.astimezone(UTC)
        return value if dialect.name == "postgresql" else value.replace(tzinfo=None)

    def process_result_value(self, value: datetime | None, dialect: Dialect) -> datetime | None:  # noqa: ARG002
        if value is None:
            return None
        return value.replace(tzinfo=UTC) if value.tzinfo is None else value.astimezone(UTC)


class OccasionType(TypeDecorator[MeetingDate]):
    """Stores a ``MeetingDate`` as the text that identifies it in URLs."""

    impl = sa.String
    cache_ok = True

    def process_bind_param(self, value: date | None, dialect: Dialect) -> str | None:  # noqa: ARG002
        return None if value is None else date_slug(value)

    def process_result_value(self, value: str | None, dialect: Dialect) -> MeetingDate | None:  # noqa: ARG002
        return None if value is None else MeetingDate.from_slug(value)


# A column's default, in the parentheses that Alembic adds when it rebuilds a table on SQLite.
EMPTY_TEXT = sa.text("('')")
# Enums are stored as text and validated by a CHECK (``enum_check``), not by a native enum type.
_ENUM = sa.Enum(Enum, native_enum=False, length=40, values_callable=lambda enum: [str(v.value) for v in enum])


class Base(DeclarativeBase):
    """Base of all models. Constraints are named so that migrations can refer to them."""

    metadata = sa.MetaData(
        naming_convention={
            "ix": "ix_%(table_name)s_%(column_0_N_name)s",
            "uq": "uq_%(table_name)s_%(column_0_N_name)s",
            "ck": "ck_%(table_name)s_%(constraint_name)s",
            "fk": "fk_%(table_name)s_%(column_0_N_name)s_%(referred_table_name)s",
            "pk": "pk_%(table_name)s",
        }
    )
    type_annotation_map = {  # noqa: RUF012 -- SQLAlchemy reads it from the class
        datetime: UTCDateTime(),
        str: sa.Text(),
        dict[str, Any]: sa.JSON(),
        list[Any]: sa.JSON(),
        Enum: _ENUM,
    }


def get_table(model: type[Base]) -> Table:
    return cast("Table", model.__table__)


def init_app(app: Flask, url: str, pool_size: int = 5) -> None:
    """Create the engines, set request time limits, and close the session at teardown."""
    app.extensions["engine"] = make_engine(url, pool_size)
    app.extensions["reading_engine"] = app.extensions["engine"].execution_options(readonly=True)
    app.before_request(lambda: time_limits.use(time_limits.REQUEST))
    app.teardown_request(lambda _error: read_ahead.forget())
    app.teardown_appcontext(lambda _error: close_session())


def close_session() -> None:
    """Close the request's session. The next call to ``session()`` opens a new one."""
    db_session = g.pop("db_session", None)
    if db_session is not None:
        db_session.close()


def engine() -> Engine:
    return cast("Engine", current_app.extensions["engine"])


def truncate_wal(*, wait_ms: int = BUSY_TIMEOUT_MS) -> bool:
    """Empty SQLite's write-ahead log; return False if a reader prevented it.

    The log still holds old versions of rows. Commit first. Writers are held up while this waits.
    """
    if not sqlite_path(engine()):
        return True
    with closing(engine().raw_connection()) as connection:
        cursor = connection.cursor()
        cursor.execute(f"PRAGMA busy_timeout={wait_ms}")
        try:
            cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)")
            return not any(is_busy for is_busy, _, _ in cursor.fetchall())
        finally:
            cursor.execute(f"PRAGMA busy_timeout={BUSY_TIMEOUT_MS}")
            cursor.close()


def checkpoint_at_stop(*apps: Flask) -> None:
    """Move the latest saves into SQLite's own file. If that fails, they are still safe in its log."""
    for app in apps:
        with app.app_context(), suppress(sqlite3.Error):
            if not missing_sqlite_path(engine()):  # its association may have left the fleet
                truncate_wal(wait_ms=_WAIT_AT_STOP_MS)


def compact_sqlite() -> None:
    """Rewrite SQLite's file from its present rows. Writers wait meanwhile. Commit first."""
    if sqlite_path(engine()):
        with closing(engine().raw_connection()) as connection:
            connection.cursor().execute("VACUUM")


def new_session(*, read_only: bool = False) -> Session:
    """Open a session that is independent of the request's, for workers and short side writes."""
    engine_key = "reading_engine" if read_only else "engine"
    bind = current_app.extensions[engine_key]
    return Session(bind, expire_on_commit=False, info={"remembered": {}} if read_only else None)


def is_read_only(session: Session) -> bool:
    """Whether the session takes no write lock."""
    return bool(session.get_bind().get_execution_options().get("readonly"))


@contextmanager
def without_lock() -> Iterator[Session]:
    """Commit the request's session, and give the block a read-only one in its place, which holds up nobody."""
    with transaction() as writing:
        pass
    with new_session(read_only=True) as reading:
        g.db_session = reading
        try:
            yield reading
        finally:
            g.db_session = writing


@contextmanager
def reading_ahead() -> Iterator[Session]:
    """Parse files or pasted text while others can write, and keep the results of ``reusable`` readers.

    A ``DomainError`` only ends the block, since the service meets it again. Loaded rows are read anew afterwards.
    """
    if _is_safe_request():
        yield session()
        return
    with without_lock() as reading, read_ahead.recording(), suppress(DomainError):
        yield reading
    session().expire_all()
    lock_for_versioned_form()  # the commit has released it


def give_way(waited_seconds: float) -> None:
    """Pause between two transactions of a long task, so that those who wait for SQLite's lock get it.

    SQLite has no queue: a waiter tries again every 0.1 s. A task that had to wait for its own last turn
    pauses longer, or two such tasks would fill each other's pauses.
    """
    if engine().dialect.name == "sqlite":
        time.sleep(_PAUSE_SECONDS + 2 * min(waited_seconds, 1))


def session() -> Session:
    """Return the request's session. Safe methods take no write lock; closing it rolls back."""
    if "db_session" not in g:
        g.db_session = new_session(read_only=_is_safe_request())
    return cast("Session", g.db_session)


def _is_safe_request() -> bool:
    return has_request_context() and request.method in SAFE_METHODS


@contextmanager
def trial(db_session: Session) -> Iterator[None]:
    """Undo the block's writes at its end, to learn beforehand what the database would refuse."""
    savepoint = db_session.begin_nested()
    try:
        yield
    finally:
        savepoint.rollback()


@contextmanager
def transaction() -> Iterator[Session]:
    """Yield the request's session and commit it at the end of the block.

    Raises:
        RuntimeError: in a GET, HEAD or OPTIONS request, which must not write.
    """
    if _is_safe_request():
        raise RuntimeError("a safe request never writes")
    with committing(session()) as db_session:
        yield db_session


@contextmanager
def new_transaction() -> Iterator[Session]:
    """Yield a new session, independent of the request's, and commit it at the end of the block."""
    with new_session() as session, committing(session):
        yield session


@contextmanager
def committing(session: Session) -> Iterator[Session]:
    """Commit after the block, or roll back and run the ``after_rollback`` callbacks."""
    try:
        yield session
        for write in session.info.pop("with_commit", []):
            write(session)
        session.commit()
    except BaseException:
        session.rollback()
        session.info.pop("with_commit", None)
        for callback in session.info.pop("after_rollback", []):
            callback()
        raise
    session.info.pop("after_rollback", None)


def fetch_rows(session: Session, statement: Statement | BoundStatement) -> Result[*tuple[Any, ...]]:
    """Execute a statement. A ``BoundStatement`` given here must select columns, not entities.

    A read-only session has nothing to flush, so it then bypasses the ORM, which is faster.
    """
    bypass_orm = isinstance(statement, BoundStatement) and "remembered" in session.info
    return execute(session.connection() if bypass_orm else session, statement)


@lru_cache
def _make_tuple_type(columns: tuple[str, ...]) -> Any:
    return namedtuple("NamedRow", columns)  # noqa: PYI024 -- the columns are known only when it runs


def fetch_tuples(session: Session, statement: Statement | BoundStatement) -> list[Any]:
    """Return the rows as named tuples, whose fields are twenty times faster to read than a ``Row``'s."""
    rows = fetch_rows(session, statement)
    return list(map(_make_tuple_type(tuple(rows.keys()))._make, rows.all()))


def fetch_all[R](session: Session, row_type: type[R], statement: Statement | BoundStatement) -> list[R]:
    """Build a ``row_type`` from each row, matching its fields to the column names."""
    records = fetch_rows(session, statement)
    columns = tuple(records.keys())
    if columns == getattr(row_type, "__match_args__", None):  # same order: pass by position
        return [row_type(*row) for row in records]
    return [row_type(**dict(zip(columns, row, strict=True))) for row in records]


def fetch_first[R](session: Session, row_type: type[R], statement: Statement | BoundStatement) -> R | None:
    """Like ``fetch_all``, but return only the first row, or None."""
    limited = statement.limit(1) if isinstance(statement, Select) else statement
    return next(iter(fetch_all(session, row_type, limited)), None)


def or_404[R](value: R | None) -> R:
    """Return the result of a lookup from a request, or raise ``NotFound`` if it is None; see also ``require``."""
    if value is None:
        raise NotFound
    return value


def require[R](value: R | None) -> R:
    """Return a value that the row's state guarantees. None is a bug, which is logged and answered with 500."""
    if value is None:
        raise RuntimeError("a value that must be stored is missing")
    return value


def from_row[R](row_type: type[R], row: Any, **overrides: Any) -> R:
    """Build a dataclass from the same-named attributes of ``row``; ``overrides`` take priority."""
    for name in getattr(row_type, "__match_args__", ()):
        if name not in overrides and (value := getattr(row, name, MISSING)) is not MISSING:
            overrides[name] = value
    return row_type(**overrides)


def list_years(session: Session, column: InstrumentedAttribute[Any]) -> tuple[int, ...]:
    """Return every year from the column's latest date down to its earliest."""
    extremes = fetch_rows(session, _select_min_max(column)).one()
    first, last = (clock.local_date(at) if isinstance(at, datetime) else at for at in extremes)
    return tuple(range(last.year, first.year - 1, -1)) if first else ()


@prepared
def _select_min_max(column: InstrumentedAttribute[Any]) -> Statement:
    # Separate subqueries: with min and max in one SELECT, SQLite scans instead of using the index.
    return select(*(select(aggregate(column)).scalar_subquery() for aggregate in (sa.func.min, sa.func.max)))


def before_commit(session: Session, write: Callable[[Session], None]) -> None:
    """Run ``write`` last in the session's transaction."""
    session.info.setdefault("with_commit", []).append(write)


@contextmanager
def with_commit(session: Session, write: Callable[[Session], None]) -> Iterator[None]:
    """Run ``write`` last in the transaction that commits the block's work, unless the block fails.

    That transaction may begin inside the block or around it.
    """
    writes = session.info.setdefault("with_commit", [])
    writes.append(write)
    try:
        yield
    except BaseException:
        writes.remove(write)
        raise


def after_rollback(session: Session, callback: Callable[[], None]) -> None:
    """Run ``callback`` if the transaction rolls back, to save what must survive the failure.

    The callback opens its own session. All locks have been released by the time it runs.
    """
    session.info.setdefault("after_rollback", []).append(callback)


def enum_check(column: str, enum: type[StrEnum]) -> sa.CheckConstraint:
    """Return a CHECK constraint that limits the column to the enum's values."""
    allowed = ", ".join(f"'{value}'" for value in enum)
    return sa.CheckConstraint(f"{column} IN ({allowed})", name=f"{column}_known")


_VERSIONED_FORM_LOCK = 50  # any number that no other advisory lock in the database uses


def lock_for_versioned_form() -> None:
    """On PostgreSQL, take the lock that all forms with a version field share.

    It is taken before the view reads the stored version. A form does not know its rows before the
    view has read them, and several pages may edit the same ones, so all share one lock. It is
    released when the transaction ends.
    """
    if _is_safe_request() or engine().dialect.name != "postgresql":
        return
    if request.url_rule and any(name.endswith("version") for name in request.form):
        session().execute(select(sa.func.pg_advisory_xact_lock(_VERSIONED_FORM_LOCK)))
        session().expire_all()  # the user was loaded before the lock


def lock_key(name: str) -> int:
    """Return the number of the PostgreSQL advisory lock with this name."""
    return zlib.crc32(name.encode())


def try_lock(session: Session, name: str) -> bool:
    """Take a named lock until the transaction ends; False if another process or node has it.

    On SQLite a writing transaction already excludes all others.
    """
    if session.get_bind().dialect.name != "postgresql":
        return True
    return bool(session.scalar(_TRY_LOCK, {"key": lock_key(name)}))
