"""Clean databases, fast: a copied file for SQLite, emptied tables for PostgreSQL."""

import os
import shutil
import sqlite3
import weakref
from contextlib import closing
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any

from sqlalchemy import Dialect, Engine, Pool, QueuePool, create_engine, event, text
from sqlalchemy.engine import make_url

from app import PACKAGES
from app.kernel.database.engines import make_engine
from app.kernel.ops import schema
from tests.support import postgres, table_copies

# Triggers and foreign keys are off while the tables are emptied, and every series starts anew.
_EMPTY = """
CREATE OR REPLACE FUNCTION klubba_test_empty() RETURNS void LANGUAGE plpgsql AS $$
DECLARE found record;
BEGIN
  SET LOCAL session_replication_role = replica;
  FOR found IN SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace
               AND relkind = 'r' AND pg_relation_size(oid) > 0 LOOP
    EXECUTE format('DELETE FROM %I', found.relname);
  END LOOP;
  FOR found IN SELECT sequencename FROM pg_sequences
               WHERE schemaname = 'public' AND last_value IS NOT NULL LOOP
    PERFORM setval(found.sequencename::regclass, 1, false);
  END LOOP;
END $$
"""
# Nothing else vacuums, and a table that a thousand tests have emptied is slow to search.
_SWOLLEN = text(
    "SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace "
    "AND relkind = 'r' AND pg_relation_size(oid) > 32768"
)
_VACUUM_EVERY = 10
_cleanings = count(1)


@dataclass(frozen=True)
class TestDatabase:
    """One database that a worker process reuses for all its tests."""

    __test__ = False
    kind: str
    url: str
    empty: table_copies.Tables
    cleaner: Engine | None = None
    _reusable: set[Engine] = field(default_factory=set)  # connected to nothing but the present file

    def clean_for(self, engine: Engine) -> None:
        """Clean it, and let the engine keep its connections unless a test has spoilt them."""
        if self.kind != "sqlite":
            self.clean()
        elif not self._restore_in_place(engine):
            engine.dispose()  # its file is replaced
            self.clean()
            self._reusable.add(engine)

    def _restore_in_place(self, engine: Engine) -> bool:
        file, pool = Path(str(engine.url.database)), engine.pool
        assert isinstance(pool, QueuePool)
        if engine not in self._reusable or pool.checkedout() or not pool.checkedin():
            return False
        if not table_copies.is_held_by_this_process(file):
            return False
        writer = table_copies.get_sqlite_writer(engine)
        if table_copies.read_schema_version(writer) != self.empty[table_copies.SCHEMA_VERSION]:
            return False
        table_copies.write_sqlite(engine, table_copies.read_sqlite(writer), self.empty)
        busy, *_ = writer.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()  # no rows of earlier tests in the log
        return not busy

    def clean(self) -> None:
        """Bring the database back to an empty schema; nobody may be connected to SQLite's."""
        while self._reusable:
            self._reusable.pop().dispose()
        if self.kind == "sqlite":
            path = Path(str(make_url(self.url).database))
            for leftover_file in path.parent.glob(f"{path.name}*"):
                leftover_file.unlink()
            shutil.copyfile(path.with_suffix(".empty"), path)
        else:
            assert self.cleaner is not None
            with self.cleaner.connect() as connection:
                connection.execute(text("SELECT klubba_test_empty()"))
                if next(_cleanings) % _VACUUM_EVERY == 0:
                    for table in connection.scalars(_SWOLLEN).all():
                        connection.execute(text(f"VACUUM (SKIP_LOCKED) {table}"))


def prepare_sqlite(folder: Path) -> TestDatabase:
    """Make the schema once, in a file that every test gets a copy of."""
    empty = folder / "klubba.empty"
    engine = make_engine(f"sqlite:///{empty}")
    schema.load_metadata(PACKAGES).create_all(engine)
    with engine.connect() as connection:
        connection.exec_driver_sql("COMMIT")
        connection.exec_driver_sql("PRAGMA wal_checkpoint(TRUNCATE)")
    engine.dispose()
    with closing(sqlite3.connect(empty)) as connection:
        tables = table_copies.read_sqlite(connection)
    return TestDatabase("sqlite", f"sqlite:///{empty.with_suffix('.sqlite3')}", tables)


def prepare_postgresql() -> TestDatabase:
    """Make a database of this worker's own in the shared cluster, with the schema."""
    name = "klubba_" + os.environ.get("PYTEST_XDIST_WORKER", "main")
    url = create_postgresql(name)
    engine = make_engine(url)
    schema.load_metadata(PACKAGES).create_all(engine)
    with engine.begin() as connection:
        connection.execute(text(_EMPTY))
        connection.execute(text(table_copies.define_filled_tables_function()))
    engine.dispose()
    cleaner = create_engine(url, pool_size=1, isolation_level="AUTOCOMMIT")
    return TestDatabase("postgresql", url, {}, cleaner)


def create_postgresql(name: str, options: str = "") -> str:
    """Make an empty database in the cluster, in place of one with the same name."""
    maintenance = create_engine(postgres.url("postgres"), isolation_level="AUTOCOMMIT")
    with maintenance.connect() as connection:
        connection.execute(text(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)"))
        connection.execute(text(f"CREATE DATABASE {name} STRATEGY file_copy {options}"))
    maintenance.dispose()
    return postgres.url(name)


def drop_postgresql(name: str) -> None:
    """Drop a database of the cluster, even if it has connections."""
    maintenance = create_engine(postgres.url("postgres"), isolation_level="AUTOCOMMIT")
    with maintenance.connect() as connection:
        connection.execute(text(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)"))
    maintenance.dispose()


def refuse_locks_on_outer_joins() -> None:
    """Fail on SQLite, which ignores FOR UPDATE, a statement that PostgreSQL would refuse.

    A refresh repeats the joins with which its row was first loaded, so the lock's own line does not show the fault.
    """

    @event.listens_for(Engine, "before_cursor_execute", named=True)
    def check(statement: str, context: Any, **_: Any) -> None:
        if "OUTER JOIN" not in statement:
            return
        lock = getattr(getattr(context.compiled, "statement", None), "_for_update_arg", None)
        assert lock is None or lock.of, f"PostgreSQL cannot lock an outer join; name the table with `of`: {statement}"


def close_connections_with_their_pools() -> None:
    """Let a test drop an engine. From Python 3.13, a SQLite connection that is collected while open gives a warning."""

    @event.listens_for(Engine, "do_connect", named=True)
    def let_any_thread_close(dialect: Dialect, cparams: dict[str, Any], **_: Any) -> None:
        if dialect.name == "sqlite":  # any thread may collect garbage; SQLAlchemy allows this only for a file
            cparams["check_same_thread"] = False

    @event.listens_for(Pool, "connect")
    def close_later(connection: object, pool_entry: object) -> None:
        if isinstance(connection, sqlite3.Connection):
            weakref.finalize(pool_entry, connection.close).atexit = False
