"""A SQLite database is restored intact, whatever files were left at the target."""

import sqlite3
from contextlib import closing

import pytest

from app.kernel.database.engines import make_engine
from app.kernel.ops import backup_database
from app.kernel.ops.backup_database import BackupError


@pytest.fixture
def backup_file(tmp_path):
    """A backup of a database with many pages."""
    with closing(sqlite3.connect(tmp_path / "copy")) as connection:
        connection.execute("CREATE TABLE kept (x)")
        connection.executemany("INSERT INTO kept VALUES (?)", [("§" * 1000,)] * 500)
        connection.commit()
    return tmp_path / "copy"


def restore_and_inspect(tmp_path, copy):
    engine = make_engine(f"sqlite:///{tmp_path / 'data' / 'klubba.sqlite3'}")
    backup_database.ensure_empty(engine)
    backup_database.restore(engine, copy)
    with engine.connect() as connection:
        query_results = [
            connection.exec_driver_sql(sql).scalar()
            for sql in (
                "PRAGMA integrity_check",
                "SELECT count(*) FROM kept",
                "SELECT group_concat(name) FROM sqlite_master",
            )
        ]
    engine.dispose()
    return query_results


@pytest.mark.parametrize("empty_file", [False, True])
def test_journals_that_another_database_left_do_no_harm(tmp_path, backup_file, empty_file):
    (tmp_path / "data").mkdir()
    file = tmp_path / "data" / "klubba.sqlite3"
    with closing(sqlite3.connect(file)) as old:
        old.execute("PRAGMA journal_mode = WAL")
        old.execute("CREATE TABLE old AS SELECT zeroblob(200000) AS x")
        old.commit()
        journal_paths = {suffix: file.with_name(file.name + suffix) for suffix in ("-wal", "-shm")}
        content = {suffix: path.read_bytes() for suffix, path in journal_paths.items()}
    file.unlink()
    for suffix, path in journal_paths.items():
        path.write_bytes(content[suffix])
    if empty_file:
        file.touch()

    assert restore_and_inspect(tmp_path, backup_file) == ["ok", 500, "kept"]


def test_a_server_that_has_the_empty_database_open_sees_the_rows(tmp_path, backup_file):
    file = tmp_path / "data" / "klubba.sqlite3"
    file.parent.mkdir()
    with closing(sqlite3.connect(file)) as server:
        server.execute("PRAGMA journal_mode = WAL")
        server.execute("CREATE TABLE audit_seal (x)")
        assert server.execute("SELECT count(*) FROM audit_seal").fetchone() == (0,)

        assert restore_and_inspect(tmp_path, backup_file) == ["ok", 500, "kept"]
        assert server.execute("SELECT count(*) FROM kept").fetchone() == (500,)


def test_a_database_of_another_program_is_left_alone(tmp_path, backup_file):
    file = tmp_path / "data" / "klubba.sqlite3"
    file.parent.mkdir()
    with closing(sqlite3.connect(file)) as other:
        other.execute("CREATE TABLE theirs (x)")

    with pytest.raises(BackupError, match="är inte tom"):
        restore_and_inspect(tmp_path, backup_file)
