"""Find out whether a save would get its locks now, without writing anything."""

from contextlib import closing
from sqlite3 import SQLITE_BUSY, OperationalError

from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from app.kernel.database import db, engines, outages, time_limits

WAIT_MS = 3000  # far longer than a save holds a lock, and shorter than a monitor waits
_COUNT_LONG_WAITERS = text(
    "SELECT count(*) FROM pg_locks JOIN pg_stat_activity USING (pid) "
    "WHERE NOT granted AND datname = current_database() "
    "AND waitstart < clock_timestamp() - :ms * interval '1 millisecond'"
)


def is_database_locked() -> bool:
    """Return whether a save would have to wait more than ``WAIT_MS`` for its locks."""
    return _is_sqlite_locked() if engines.sqlite_path(db.engine()) else _is_postgresql_locked()


def _is_sqlite_locked() -> bool:
    with closing(db.engine().raw_connection()) as connection:
        cursor = connection.cursor()
        cursor.execute(f"PRAGMA busy_timeout={WAIT_MS}")
        try:
            cursor.execute("BEGIN IMMEDIATE")
            cursor.execute("ROLLBACK")
        except OperationalError as error:
            if error.sqlite_errorcode & 0xFF != SQLITE_BUSY:
                raise
            return True
        finally:
            cursor.execute(f"PRAGMA busy_timeout={time_limits.LOCK_SECONDS * 1000}")
    return False


def _is_postgresql_locked() -> bool:
    """Return whether a session has waited long for a lock, or a table cannot be locked.

    A locked row shows only when somebody waits for it.
    """
    with db.engine().connect() as connection:
        if connection.scalar(_COUNT_LONG_WAITERS, {"ms": WAIT_MS}):
            return True
        tables = ", ".join(f'"{name}"' for name in sorted(db.Base.metadata.tables))
        connection.execute(text(f"SET LOCAL lock_timeout = {WAIT_MS}"))
        try:
            connection.execute(text(f"LOCK TABLE {tables} IN ROW EXCLUSIVE MODE"))
        except DBAPIError as error:
            if outages.diagnose_database_error(error) is not outages.DATABASE_LOCKED:
                raise
            return True
    return False
