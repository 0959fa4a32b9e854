"""Engines, sessions, transactions and query helpers for SQLite and PostgreSQL.

SQLite has one writer at a time, so the second of two concurrent edits reads what the first wrote
and responds with the edit conflict page. On PostgreSQL, ``RetryingFlask`` gives forms that carry a
version the same order with a lock, and runs any other request again if it loses a race.
"""

from __future__ import annotations

import time
import zlib
from collections import namedtuple
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from dataclasses import MISSING
from datetime import UTC, date, datetime
from enum import Enum, StrEnum
from functools import lru_cache, wraps
from pathlib import Path
from typing import Any, NamedTuple, ParamSpec, TypeVar, cast

import sqlalchemy as sa
from flask import Flask, current_app, g, has_request_context, request
from flask.typing import ResponseReturnValue
from sqlalchemy import ColumnElement, Connection, Dialect, Engine, Result, Select, Table, event, select
from sqlalchemy.engine import make_url
from sqlalchemy.exc import DBAPIError, IntegrityError, OperationalError
from sqlalchemy.orm import DeclarativeBase, InstrumentedAttribute, Session
from sqlalchemy.orm.exc import StaleDataError
from sqlalchemy.types import TypeDecorator

from app.kernel.core import clock, read_ahead
from app.kernel.core.days import MeetingDate, date_slug
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import secrecy_cache, storage, time_limits, write_lock
from app.kernel.database.constants import inline_constants

P = ParamSpec("P")

Statement = Select[*tuple[Any, ...]] | sa.CompoundSelect[*tuple[Any, ...]]


class BoundStatement(NamedTuple):
    """A reusable statement with the bind parameter values for one execution."""

    statement: Statement
    values: dict[str, Any]

    def where(self, *conditions: ColumnElement[bool]) -> BoundStatement:
        """Return a copy with extra conditions, leaving the cached statement unchanged."""
        if not conditions or not isinstance(self.statement, Select):
            return self
        return BoundStatement(self.statement.where(*conditions), self.values)


def prepared(build: Callable[P, Statement]) -> Callable[P, BoundStatement]:
    """Decorate a statement builder so that it builds its statement only once.

    Keyword arguments become bind parameters: the builder can compare them with columns, but cannot
    compute with them or branch on them. Positional arguments determine the statement's shape, and
    one statement is cached for each combination of them.
    """

    @lru_cache(maxsize=128)
    def cached_statement(names: tuple[str, ...], *shape: Any) -> Statement:
        values: dict[str, Any] = {name: sa.bindparam(name) for name in names}
        return inline_constants(build(*shape, **values))

    @wraps(build)
    def bind(*shape: P.args, **values: P.kwargs) -> BoundStatement:
        return BoundStatement(cached_statement(tuple(values), *shape), values)

    return bind


def execute(executor: Session | Connection, statement: Statement | BoundStatement) -> Result[*tuple[Any, ...]]:
    if isinstance(statement, BoundStatement):
        return executor.execute(statement.statement, statement.values)
    return executor.execute(statement)


R = TypeVar("R")

_BUSY_TIMEOUT_MS = time_limits.LOCK_SECONDS * 1000
_PAUSE_SECONDS = 0.15
PRAGMAS = (
    "journal_mode=WAL",
    "synchronous=FULL",  # a commit survives a power cut
    "foreign_keys=ON",
    f"busy_timeout={_BUSY_TIMEOUT_MS}",
    "temp_store=MEMORY",
    "cache_size=-6000",  # kB; after twenty years, Översikt reads more than the default of 2000
    "secure_delete=ON",  # what is deleted or overwritten is zeroed in the file
)
QUERY_CACHE_SIZE = 500  # enough for the busiest pages, and uses little memory
_CONNECT_TIMEOUT_SECONDS = "5"  # after this, startup goes on without checking the database
_MAX_CONNECTIONS = 15  # of one application in one process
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


def make_engine(url: str, pool_size: int = 5) -> Engine:
    """Create an engine with Klubba's pool, error scrubbing and per-database setup.

    On SQLite it emits its own BEGIN and applies ``PRAGMAS``. On PostgreSQL it checks the encoding
    and applies the time limits.
    """
    is_sqlite = make_url(url).get_backend_name() == "sqlite"
    parameters = time_limits.CONNECTION_PARAMETERS.items()
    defaults = {name: value for name, value in parameters if name not in make_url(url).query}
    is_in_memory = is_sqlite and make_url(url).database in {None, "", ":memory:"}
    pool = {
        "pool_size": pool_size,
        "max_overflow": _MAX_CONNECTIONS - pool_size,
        "pool_timeout": time_limits.LOCK_SECONDS,
    }
    engine = sa.create_engine(
        url,
        pool_pre_ping=not is_sqlite,
        hide_parameters=True,
        query_cache_size=QUERY_CACHE_SIZE,
        connect_args={"cached_statements": QUERY_CACHE_SIZE} if is_sqlite else defaults,
        **({} if is_in_memory else pool),
    )
    event.listen(engine, "handle_error", _strip_error_detail)
    secrecy_cache.install(engine)
    if is_sqlite:
        event.listen(engine, "connect", _configure_sqlite)
        pacer = write_lock.Pacer()
        event.listen(engine, "begin", pacer.wait_before_begin)
        event.listen(engine, "begin", _begin_sqlite)
        event.listen(engine, "checkin", pacer.release)
    else:
        # Before the first query.
        event.listen(engine, "connect", _check_encoding, insert=True)
        event.listen(engine, "connect", _turn_off_jit)
        event.listen(engine, "rollback", _roll_back_keeping_plans)
        event.listen(engine, "checkout", _apply_time_limits)
    return engine


def _turn_off_jit(dbapi: Any, _record: object) -> None:
    """PostgreSQL overrates the recursive query for secrecy, and would compile it anew for each run."""
    dbapi.execute("SET jit = off")
    dbapi.commit()


def _roll_back_keeping_plans(connection: Connection) -> None:
    """Roll back through libpq. Psycopg's own rollback, which ends most requests, drops all prepared statements."""
    driver: Any = None if connection.invalidated else connection.connection.driver_connection
    if driver and driver.info.transaction_status.name == "INTRANS":
        driver.pgconn.exec_(b"ROLLBACK")  # if it fails, psycopg's rollback follows and raises


def _apply_time_limits(dbapi: Any, record: Any, _proxy: object) -> None:
    """Give a PostgreSQL connection the limits of the work that borrows it."""
    limits = time_limits.get_current()
    if record.info.get("time_limits") != limits:
        time_limits.send(dbapi, limits)
        dbapi.commit()
        record.info["time_limits"] = limits


def _check_encoding(dbapi: Any, _record: object) -> None:
    """Reject a database whose encoding lacks characters used in Swedish minutes."""
    try:
        "–”".encode(dbapi.info.encoding)
    except UnicodeEncodeError:
        import psycopg  # noqa: PLC0415 -- SQLite does without it

        encoding = dbapi.info.parameter_status("server_encoding")
        raise psycopg.OperationalError(f"server_encoding={encoding}") from None


def _strip_error_detail(context: sa.ExceptionContext) -> None:
    """Keep user data out of logs: PostgreSQL puts the whole row in an error's DETAIL."""
    for error in filter(None, (context.original_exception, context.sqlalchemy_exception)):
        error.args = tuple(arg.partition("\nDETAIL:")[0] if isinstance(arg, str) else arg for arg in error.args)


def _configure_sqlite(dbapi: Any, _record: object) -> None:
    """Disable the driver's transactions, make a new file private, and apply ``PRAGMAS``."""
    # The driver's own transaction handling hides foreign keys and leaks savepoints.
    dbapi.isolation_level = None
    file = Path(dbapi.execute("PRAGMA database_list").fetchone()[2])
    if file.is_file() and not file.stat().st_size:
        storage.restrict_permissions(file)  # the journal files inherit its permissions
    for pragma in PRAGMAS:
        dbapi.execute(f"PRAGMA {pragma}").fetchall()


def _begin_sqlite(connection: Any) -> None:
    """Begin a transaction, taking the write lock at once unless it is read-only."""
    read_only = connection.get_execution_options().get("readonly")
    connection.exec_driver_sql("BEGIN" if read_only else "BEGIN IMMEDIATE")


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


def sqlite_path(database: Engine | str) -> Path | None:
    """Return the file of a SQLite database, given its engine or URL; None for other databases."""
    url = make_url(database) if isinstance(database, str) else database.url
    return Path(url.database) if url.get_backend_name() == "sqlite" and url.database else None


def missing_sqlite_path(database: Engine | str) -> Path | None:
    """Return the SQLite path if no file exists there. Connecting would create an empty one."""
    file = sqlite_path(database)
    return file if file and not file.exists() else None


@contextmanager
def startup_engine(database_url: str) -> Iterator[Engine]:
    """Yield a read-only engine with a short connect timeout, for checks at startup.

    It is disposed of afterwards, so that forked workers do not inherit its connections.
    """
    url = make_url(database_url)
    if url.get_backend_name() == "postgresql":
        url = url.set(query={"connect_timeout": _CONNECT_TIMEOUT_SECONDS, **url.query})
    temporary_engine = make_engine(url.render_as_string(hide_password=False))
    try:
        yield temporary_engine.execution_options(readonly=True)
    finally:
        temporary_engine.dispose()


def truncate_wal(*, wait_ms: int = _BUSY_TIMEOUT_MS) -> bool:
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
            cursor.execute(f"PRAGMA busy_timeout={_BUSY_TIMEOUT_MS}")
            cursor.close()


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


def is_memoizing(session: Session) -> bool:
    return session.info.get("remembered") is not None


def memoize(session: Session, key: str, load: Callable[[], R]) -> R:
    """Call ``load`` once per read-only session and cache its result under ``key``.

    A writable session calls it every time, because its own writes may have changed the result.
    """
    cache = session.info.get("remembered")
    if cache is None:
        return load()
    if key not in cache:
        cache[key] = load()
    return cast("R", cache[key])


def preload(session: Session, name: str, values_by_id: Mapping[int, object]) -> None:
    """Give :func:`memoize` what one statement has read for many rows, under the keys "<name> <id>"."""
    session.info.get("remembered", {}).update({f"{name} {key}": value for key, value in values_by_id.items()})


@contextmanager
def memoizing(session: Session) -> Iterator[None]:
    """Let :func:`memoize` cache in a writable session too, during a block that writes nothing."""
    if "remembered" in session.info:
        yield
        return
    session.flush()
    session.info["remembered"] = {}
    try:
        yield
    finally:
        del session.info["remembered"]


@contextmanager
def batch(session: Session) -> Iterator[None]:
    """Mark a series of like writes within one transaction, for ``memoize_in_batch``."""
    session.info["batch"] = {}
    try:
        yield
    finally:
        del session.info["batch"]


def memoize_in_batch(session: Session, key: str, load: Callable[[], R]) -> R:
    """As ``memoize``, but also once for a whole ``batch``. Only for what no batch's writes can change."""
    cache = session.info.get("batch")
    if cache is None:
        return memoize(session, key, load)
    if key not in cache:
        cache[key] = load()
    return cast("R", cache[key])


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
    _lock_for_versioned_form()  # the commit has released it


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


def fetch_all(session: Session, row_type: type[R], statement: Statement | BoundStatement) -> list[R]:
    """Build a ``row_type`` from each row, matching its fields to the column names."""
    records = fetch_rows(session, statement)
    columns = tuple(records.keys())
    if columns == getattr(row_type, "__match_args__", None):  # same order: pass by position
        return [row_type(*row) for row in records]
    return [row_type(**dict(zip(columns, row, strict=True))) for row in records]


def fetch_first(session: Session, row_type: type[R], statement: Statement | BoundStatement) -> R | None:
    """Like ``fetch_all``, but return only the first row, or None."""
    limited = statement.limit(1) if isinstance(statement, Select) else statement
    return next(iter(fetch_all(session, row_type, limited)), None)


def or_404(value: R | None) -> R:
    """Return the result of a lookup from a request, or raise ``NotFound`` if it is None; see also ``require``."""
    if value is None:
        raise NotFound
    return value


def require(value: R | None) -> R:
    """Return a value that the row's state guarantees. None is a bug, which is logged and answered with 500."""
    if value is None:
        raise RuntimeError("a value that must be stored is missing")
    return value


def from_row(row_type: type[R], row: Any, **overrides: Any) -> R:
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


MAX_ATTEMPTS = 3
_VERSIONED_FORM_LOCK = 50  # any number that no other advisory lock in the database uses
_RETRYABLE_SQLSTATES = {"40001", "40P01"}  # PostgreSQL: serialization failure, deadlock


class RetryingFlask(Flask):
    """Runs versioned forms one at a time, and retries a request that lost a race."""

    def dispatch_request(self) -> ResponseReturnValue:
        """Dispatch the request, retrying after a full rollback if it loses a race."""
        for _ in range(MAX_ATTEMPTS - 1):
            try:
                _lock_for_versioned_form()
                return super().dispatch_request()
            except (StaleDataError, IntegrityError, OperationalError) as error:
                if not _is_retryable(error):
                    raise
            close_session()
            for file in request.files.values():
                file.seek(0)
        _lock_for_versioned_form()
        return super().dispatch_request()


def _lock_for_versioned_form() -> None:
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


def _is_retryable(error: StaleDataError | DBAPIError) -> bool:
    """True for stale data, integrity errors, serialization failures and deadlocks."""
    if isinstance(error, OperationalError):
        return getattr(error.orig, "sqlstate", None) in _RETRYABLE_SQLSTATES
    return True
