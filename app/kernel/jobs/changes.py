"""Detects cheaply whether a database has been written to, without reading any table."""

from contextlib import suppress
from pathlib import Path

from app.kernel.database import db, engines
from app.kernel.health.heartbeat import Heartbeat

_ROWS_WRITTEN = """SELECT pg_stat_get_db_tuples_inserted(oid) + pg_stat_get_db_tuples_updated(oid)
    + pg_stat_get_db_tuples_deleted(oid) - pg_stat_get_tuples_updated(%(heartbeats)s::regclass)
    FROM pg_database WHERE datname = current_database()"""


def read_change_mark() -> object:
    """Return a value that differs after a write. On PostgreSQL that can take ten seconds.

    It is a hint: it may also differ for no reason, and never does with ``track_counts = off``.
    Heartbeats do not count on PostgreSQL.
    """
    if file := engines.sqlite_path(db.engine()):
        for path in (Path(f"{file}-wal"), file):
            with suppress(FileNotFoundError):
                return path.stat().st_mtime_ns
        return None
    # A fleet asks this very often, and autocommit saves the round trips for BEGIN and ROLLBACK.
    with db.engine().connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
        return connection.exec_driver_sql(_ROWS_WRITTEN, {"heartbeats": Heartbeat.__tablename__}).scalar_one()
