"""Creates the engine for SQLite or PostgreSQL, and sets up each of its connections."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import sqlalchemy as sa
from sqlalchemy import Connection, Engine, event
from sqlalchemy.engine import make_url

from app.kernel.database import memo, secrecy_cache, storage, time_limits, write_lock

BUSY_TIMEOUT_MS = time_limits.LOCK_SECONDS * 1000
PRAGMAS = (
    "journal_mode=WAL",
    "synchronous=FULL",  # a commit survives a power cut
    "foreign_keys=ON",
    f"busy_timeout={BUSY_TIMEOUT_MS}",
    "temp_store=MEMORY",
    "cache_size=-6000",  # kB; after twenty years, Översikt reads more than the default of 2000
    "secure_delete=ON",  # what is deleted or overwritten is zeroed in the file
)
QUERY_CACHE_SIZE = 500  # enough for the busiest pages, and uses little memory
_CONNECT_TIMEOUT_SECONDS = "5"  # after this, startup goes on without checking the database
_MAX_CONNECTIONS = 15  # of one application in one process


def make_engine(url: str, pool_size: int = 5) -> Engine:
    """Create an engine with Klubba's pool, error scrubbing and per-database setup.

    On SQLite it emits its own BEGIN and applies ``PRAGMAS``. On PostgreSQL it checks the encoding
    and applies the time limits.
    """
    is_sqlite = make_url(url).get_backend_name() == "sqlite"
    parameters = time_limits.CONNECTION_PARAMETERS.items()
    postgresql_defaults = {name: value for name, value in parameters if name not in make_url(url).query}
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
        connect_args={"cached_statements": QUERY_CACHE_SIZE} if is_sqlite else postgresql_defaults,
        **({} if is_in_memory else pool),
    )
    event.listen(engine, "handle_error", _strip_error_detail)
    memo.install(engine)
    secrecy_cache.install(engine)
    if is_sqlite:
        event.listen(engine, "connect", _configure_sqlite)
        pacer = write_lock.Pacer()
        event.listen(engine, "begin", pacer.wait_before_begin)
        event.listen(engine, "begin", _begin_sqlite)
        event.listen(engine, "checkin", pacer.release)
    else:
        # ``insert`` runs the check before SQLAlchemy's own first query.
        event.listen(engine, "connect", _check_encoding, insert=True)
        event.listen(engine, "connect", _turn_off_jit)
        event.listen(engine, "rollback", _roll_back_keeping_plans)
        event.listen(engine, "checkout", _apply_time_limits)
    return engine


def _turn_off_jit(dbapi: Any, _record: object) -> None:
    """PostgreSQL overestimates the cost of the recursive secrecy query, and would JIT-compile it at every run."""
    dbapi.execute("SET jit = off")
    dbapi.commit()


def _roll_back_keeping_plans(connection: Connection) -> None:
    """Roll back through libpq. Psycopg's own rollback, which ends most requests, drops all prepared statements."""
    driver: Any = None if connection.invalidated else connection.connection.driver_connection
    if driver and driver.info.transaction_status.name == "INTRANS":
        driver.pgconn.exec_(b"ROLLBACK")  # if it fails, psycopg's rollback follows and raises


def _apply_time_limits(dbapi: Any, record: Any, _proxy: object) -> None:
    """Set a pooled PostgreSQL connection's timeouts for its borrower, such as a request or the worker."""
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
    _number, _schema, filename = dbapi.execute("PRAGMA database_list").fetchone()
    file = Path(filename)
    if file.is_file() and not file.stat().st_size:
        storage.restrict_permissions(file)  # the journal files inherit its permissions
    for pragma in PRAGMAS:
        dbapi.execute(f"PRAGMA {pragma}").fetchall()


def _begin_sqlite(connection: Any) -> None:
    """Begin a transaction, taking the write lock at once unless it is read-only."""
    read_only = connection.get_execution_options().get("readonly")
    connection.exec_driver_sql("BEGIN" if read_only else "BEGIN IMMEDIATE")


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
