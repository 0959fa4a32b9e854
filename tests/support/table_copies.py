"""Reads every row of a test database, and replaces them.

Only the tables that differ are written, and the schema is left alone: parsing it and preparing statements anew takes
longer than most tests do.
"""

import os
import re
import sqlite3
from functools import cache
from pathlib import Path
from typing import Any

import psycopg
from sqlalchemy import Engine, event

from app.kernel.database.db import Base

Tables = dict[str, Any]
"""The contents of each table that has any. SQLite's schema version and PostgreSQL's sequences count as tables."""

SCHEMA_VERSION = "(schema version)"
_SEQUENCE = "(sequence) "
_sqlite_writers: dict[Engine, sqlite3.Connection] = {}


@cache
def _select_filled_tables() -> str:
    return " UNION ALL ".join(f"""SELECT '{t}' WHERE EXISTS (SELECT 1 FROM "{t}")""" for t in Base.metadata.tables)


def read_sqlite(connection: sqlite3.Connection) -> Tables:
    filled = [name for (name,) in connection.execute(_select_filled_tables())]
    tables = {name: connection.execute(f'SELECT * FROM "{name}"').fetchall() for name in filled}
    return tables | {SCHEMA_VERSION: read_schema_version(connection)}


def read_schema_version(connection: sqlite3.Connection) -> int:
    return int(connection.execute("PRAGMA schema_version").fetchone()[0])


def write_sqlite(engine: Engine, present: Tables, wanted: Tables) -> None:
    """Replace the tables that differ. The engine's own connections must have committed."""
    writer = get_sqlite_writer(engine)
    with writer:
        writer.execute("BEGIN IMMEDIATE")
        for name in _list_different(present, wanted):
            writer.execute(f'DELETE FROM "{name}"')
            if rows := wanted.get(name):
                writer.executemany(f'INSERT INTO "{name}" VALUES ({", ".join("?" * len(rows[0]))})', rows)


def get_sqlite_writer(engine: Engine) -> sqlite3.Connection:
    """Return a connection that ignores the triggers which guard append-only tables. It closes with the engine."""
    if engine not in _sqlite_writers:
        file = str(engine.url.database)
        writer = sqlite3.connect(file, isolation_level=None, check_same_thread=False, cached_statements=600)
        # It reads the schema while the triggers are gone, and does not notice that they come back.
        writer.executescript("""
            PRAGMA synchronous = OFF; PRAGMA secure_delete = ON; PRAGMA writable_schema = ON;
            BEGIN IMMEDIATE;
            DELETE FROM sqlite_master WHERE type = 'trigger';
            PRAGMA writable_schema = RESET;
            SELECT 1 FROM association;
            ROLLBACK;
        """)
        _sqlite_writers[engine] = writer
    return _sqlite_writers[engine]


@event.listens_for(Engine, "engine_disposed")
def _close_sqlite_writer(engine: Engine) -> None:
    if writer := _sqlite_writers.pop(engine, None):
        writer.close()


def is_held_by_this_process(file: Path) -> bool:
    """Say whether this process still has SQLite's locks on a file; False where nobody can tell.

    They go when a test opens and closes the file itself. Another process would then take itself
    for the last user, and delete the log under the open connections.
    """
    try:
        locks = Path("/proc/locks").read_text()
        inodes = [path.stat().st_ino for path in (file, Path(f"{file}-shm"))]
    except OSError:
        return False
    return all(re.search(rf" {os.getpid()} \w+:\w+:{inode} ", locks) for inode in inodes)


def define_filled_tables_function() -> str:
    """Let the server keep the query's plan, which takes long to make. Psycopg drops its own at every rollback."""
    return (
        "CREATE FUNCTION klubba_test_filled() RETURNS SETOF text LANGUAGE plpgsql "
        f"AS $$ BEGIN RETURN QUERY {_select_filled_tables()}; END $$"
    )


def read_postgresql(connection: psycopg.Connection) -> Tables:
    tables: Tables = {}
    with connection.cursor() as cursor:
        for (name,) in cursor.execute("SELECT klubba_test_filled()").fetchall():
            with cursor.copy(f'COPY "{name}" TO STDOUT (FORMAT binary)') as copy:
                tables[name] = b"".join(copy)
        cursor.execute("SELECT sequencename, last_value FROM pg_sequences WHERE last_value IS NOT NULL")
        return tables | {_SEQUENCE + name: value for name, value in cursor}


def write_postgresql(connection: psycopg.Connection, present: Tables, wanted: Tables) -> None:
    """Replace the tables that differ, with triggers and foreign keys off. The caller commits."""
    with connection.cursor() as cursor:
        cursor.execute("SET LOCAL session_replication_role = replica")
        for name in _list_different(present, wanted):
            if name.startswith(_SEQUENCE):
                cursor.execute("SELECT setval(%s::regclass, %s)", (name.removeprefix(_SEQUENCE), wanted[name]))
                continue
            cursor.execute(f'DELETE FROM "{name}"')
            if name in wanted:
                with cursor.copy(f'COPY "{name}" FROM STDIN (FORMAT binary)') as copy:
                    copy.write(wanted[name])
        cursor.execute("SET LOCAL session_replication_role = origin")


def _list_different(present: Tables, wanted: Tables) -> list[str]:
    return [name for name in present.keys() | wanted.keys() if present.get(name) != wanted.get(name)]
