"""Every SQLite connection is opened the same way."""

import os

from app.kernel.database import engines
from app.kernel.database.engines import make_engine


def test_foreign_keys_and_wal_are_on_in_every_connection_of_the_pool(tmp_path):
    engine = make_engine(f"sqlite:///{tmp_path / 'x.sqlite3'}")
    with engine.connect() as first:
        first.exec_driver_sql("COMMIT")
        with engine.execution_options(readonly=True).connect() as second:
            keys = [c.exec_driver_sql("PRAGMA foreign_keys").scalar() for c in (first, second)]
            mode = second.exec_driver_sql("PRAGMA journal_mode").scalar()
    engine.dispose()

    assert keys == [1, 1]
    assert mode == "wal"


def test_a_commit_has_reached_the_disk(tmp_path, monkeypatch):
    monkeypatch.setattr(engines, "PRAGMAS", engines.PRAGMAS[:-1])  # as outside the tests
    engine = make_engine(f"sqlite:///{tmp_path / 'x.sqlite3'}")
    with engine.connect() as connection:
        assert connection.exec_driver_sql("PRAGMA synchronous").scalar() == 2
    engine.dispose()


def test_the_database_and_its_journals_are_for_the_owner_only(tmp_path):
    before = os.umask(0o022)
    try:
        engine = make_engine(f"sqlite:///{tmp_path / 'x.sqlite3'}")
        with engine.begin() as connection:
            connection.exec_driver_sql("CREATE TABLE x (id INTEGER)")
            modes = {path.name: path.stat().st_mode & 0o777 for path in tmp_path.iterdir()}
        engine.dispose()
    finally:
        os.umask(before)

    assert modes == dict.fromkeys(("x.sqlite3", "x.sqlite3-shm", "x.sqlite3-wal"), 0o600)
