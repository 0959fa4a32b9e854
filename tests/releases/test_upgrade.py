"""Upgrading release 1's data: what is reported, the copy taken first, and the guide's rollback."""

import os
import re
import shutil
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from flask import Flask

from app import create_app
from app.config import ROOT
from app.kernel.core import clock
from app.kernel.database import db, storage
from app.kernel.jobs import worker
from app.kernel.ops import backup, backup_database, schema
from tests.conftest import build_settings
from tests.support import processes, releases
from tests.support.installations import empty_app, run, store

pytestmark = pytest.mark.slow
NOW = datetime(2027, 1, 4, 8, 30, tzinfo=UTC)
COPY_NAME = "klubba.sqlite3.schema-001-20270104-093000"
WRITE_AND_CRASH = """
import os, sqlite3, sys
connection = sqlite3.connect(sys.argv[1], isolation_level=None)
connection.execute("PRAGMA journal_mode=WAL")
connection.execute("UPDATE association SET name = ?", sys.argv[2:])
os._exit(0)
"""


@pytest.fixture(scope="module")
def release_1(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return releases.unpack(releases.ALL[0], tmp_path_factory.mktemp("release"))


@pytest.fixture
def database(release_1: Path, tmp_path: Path) -> Path:
    """Release 1's SQLite database, where an installation has it."""
    (tmp_path / "home").mkdir()
    path = tmp_path / "home" / "klubba.sqlite3"
    shutil.copyfile(release_1 / "backup-sqlite" / "database.sqlite3", path)
    return path


@pytest.fixture
def installation(database: Path) -> Iterator[Flask]:
    app = create_app(build_settings(f"sqlite:///{database}", database.parent))
    with clock.frozen_at(NOW):
        yield app
    app.extensions["engine"].dispose()


def dump(database: Path) -> list[str]:
    with closing(sqlite3.connect(database)) as connection:
        assert connection.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        return sorted(connection.iterdump())


def scalar(database: Path, query: str) -> object:
    with closing(sqlite3.connect(database)) as connection:
        return connection.execute(query).fetchone()[0]


def revision_of(database: Path) -> object:
    return scalar(database, "SELECT version_num FROM alembic_version")


def list_copies(database: Path) -> list[str]:
    """Return the names of finished and unfinished copies."""
    return sorted(path.name for path in database.parent.glob(f"*{database.name}.*"))


def rename_and_crash(database: Path, name: str) -> None:
    """Commit a new name for the association that only the WAL holds."""
    subprocess.run([sys.executable, "-c", WRITE_AND_CRASH, database, name], check=True)
    assert Path(f"{database}-wal").stat().st_size > 0


def test_an_upgrade_copies_first_and_only_when_it_migrates(installation: Flask, database: Path):
    rename_and_crash(database, "Bara i loggfilen")

    first = run(installation, "db", "upgrade")
    with clock.frozen_at(NOW.replace(hour=9)):
        second = run(installation, "db", "upgrade")

    copy = database.with_name(COPY_NAME)
    assert (first.exit_code, second.exit_code) == (0, 0)
    assert first.stdout.splitlines() == [
        f"En kopia av databasen före uppgraderingen finns i {copy}",
        f"Databasen har uppgraderats från schema 001 till {schema.head_revision()}.",
    ]
    assert second.stdout == (f"Databasen har redan schema {schema.head_revision()}. Ingen uppgradering behövs.\n")
    assert list_copies(database) == [COPY_NAME]
    assert (revision_of(copy), revision_of(database)) == ("001", schema.head_revision())
    assert scalar(copy, "SELECT name FROM association") == "Bara i loggfilen"
    assert copy.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize(("days", "left"), [(29, [COPY_NAME, f"{COPY_NAME}-2"]), (31, [])])
def test_the_worker_deletes_the_copies_after_thirty_days(
    installation: Flask, database: Path, days: int, left: list[str]
):
    run(installation, "db", "upgrade")
    for name in (f"{COPY_NAME}-2", f"{COPY_NAME}.sparad"):
        database.with_name(name).touch()

    with clock.frozen_at(NOW + timedelta(days=days)), installation.app_context():
        worker._run_periodic_tasks()

    assert list_copies(database) == [*left, f"{COPY_NAME}.sparad"]


def test_the_rollback_of_the_guide_gives_back_the_original(installation: Flask, database: Path, release_1: Path):
    files = installation.extensions["settings"].storage_dir
    shutil.copytree(release_1 / "backup-sqlite" / "files", files, dirs_exist_ok=True)
    original = dump(database)
    assert run(installation, "db", "upgrade").exit_code == 0
    with installation.app_context(), db.new_transaction() as session:
        store(session, 1)
    installation.extensions["engine"].dispose()
    rename_and_crash(database, "Efter uppgraderingen")
    guide = (ROOT / "docs/operations/upgrade.md").read_text("utf-8")
    steps = re.findall(r"### SQLite, from the copy.*?```sh\n(.*?)```", guide, re.DOTALL)[0]

    def roll_back(copy: str) -> int:
        env = os.environ | {"DB": str(database), "COPY": str(database.with_name(copy))}
        return subprocess.run(["sh", "-c", steps], env=env, check=False).returncode

    assert roll_back("misspelt") != 0
    assert list_copies(database) == [COPY_NAME]
    assert roll_back(COPY_NAME) == 0

    assert dump(database) == original
    names = backup.read_manifest(release_1 / "backup-sqlite").files
    assert [name for name in names if not storage.DiskStorage(files).is_intact(name)] == []
    (set_aside,) = database.parent.glob("*.rolled-back-*/klubba.sqlite3")
    assert scalar(set_aside, "SELECT name FROM association") == "Efter uppgraderingen"


def test_an_earlier_copy_is_never_overwritten(installation: Flask, database: Path):
    earlier = database.with_name(COPY_NAME)
    earlier.write_bytes(b"en tidigare kopia")
    partial = database.with_name(".klubba.sqlite3.partial")
    partial.mkdir()
    (partial / database.name).write_bytes(b"en avbruten kopia")

    upgraded = run(installation, "db", "upgrade", "002")

    assert upgraded.stdout.splitlines() == [
        f"En kopia av databasen före uppgraderingen finns i {earlier}-2",
        "Databasen har uppgraderats från schema 001 till 002.",
    ]
    assert earlier.read_bytes() == b"en tidigare kopia"
    assert list_copies(database) == [COPY_NAME, f"{COPY_NAME}-2"]


def test_nothing_is_migrated_when_the_copy_does_not_fit(database: Path):
    original = dump(database)
    env = os.environ | {"KLUBBA_HOME": str(database.parent), "DATABASE_URL": ""}
    with_small_files = ["sh", "-c", 'ulimit -f 200; exec "$@"', "sh"]

    refused = subprocess.run(
        [*with_small_files, sys.executable, "-B", "-m", "app.command", "db", "upgrade"],
        env=env, cwd=ROOT, capture_output=True, text=True, check=False,
    )  # fmt: skip

    assert (refused.returncode, refused.stdout) == (1, "")
    assert "Databasen har inte uppgraderats, eftersom den inte gick att kopiera" in refused.stderr
    assert list_copies(database) == []
    assert dump(database) == original


def test_retrying_a_failing_migration_keeps_one_copy(installation: Flask, database: Path):
    with closing(sqlite3.connect(database)) as connection:
        connection.execute("CREATE TABLE payment (id INTEGER)")  # a later migration creates it
    original = dump(database)

    for hour in (9, 10):
        with clock.frozen_at(NOW.replace(hour=hour)):
            assert run(installation, "db", "upgrade").exit_code == 1

    assert list_copies(database) == ["klubba.sqlite3.schema-001-20270104-103000"]
    assert dump(database) == original


@pytest.mark.parametrize(("revision", "exit_code"), [("001", 0), ("999", 1)])
def test_no_copy_is_taken_for_a_reached_or_unknown_revision(
    installation: Flask, database: Path, revision: str, exit_code: int
):
    cli_result = run(installation, "db", "upgrade", revision)

    assert (cli_result.exit_code, list_copies(database)) == (exit_code, [])
    assert "schema 001" in cli_result.output
    assert revision_of(database) == "001"


def test_no_copy_is_taken_of_a_new_database(installation: Flask, database: Path):
    database.unlink()

    created = run(installation, "db", "upgrade")

    assert created.stdout == f"Databasen har skapats med schema {schema.head_revision()}.\n"
    assert list_copies(database) == []


def test_the_guides_copy_from_a_checkout_never_overwrites_a_database(tmp_path: Path):
    guide = (ROOT / "upgrade-notes/0.1.0.md").read_text("utf-8")
    steps = re.findall(r"## Moving to an installed.*?```sh\n(.*?)```", guide, re.DOTALL)[0]
    old, home = tmp_path / "CHECKOUT/var/klubba.sqlite3", tmp_path / "home"
    old.parent.mkdir(parents=True)
    old.write_text("old")
    command = ["sh", "-c", steps.replace("/var/lib/klubba", "home")]

    first = subprocess.run(command, cwd=tmp_path, check=False)
    copied = (home / old.name).read_text()
    (home / old.name).write_text("in use")
    second = subprocess.run(command, cwd=tmp_path, check=False)

    assert (first.returncode, copied) == (0, "old")
    assert (second.returncode, (home / old.name).read_text()) == (1, "in use")


def test_a_damaged_database_is_not_blamed_on_the_disk(tmp_path: Path):
    file = tmp_path / "klubba.sqlite3"
    with closing(sqlite3.connect(file)) as connection:
        connection.execute("CREATE TABLE person (name)")
    file.write_bytes(file.read_bytes()[:100].ljust(8192, b"\xff"))

    with closing(sqlite3.connect(file)) as connection, pytest.raises(sqlite3.Error) as raised:
        connection.execute("SELECT * FROM person")

    assert storage.diagnose_error(raised.value, file) is storage.DiskProblem.CORRUPT


def test_the_preparation_for_run_takes_the_copy_too(database: Path):
    env = os.environ | {"KLUBBA_HOME": str(database.parent), "DATABASE_URL": ""}

    prepared = processes.run(processes.KLUBBA, "prepare", env=env)

    assert prepared.returncode == 0, prepared.stderr
    (copy,) = map(database.with_name, list_copies(database))
    assert str(copy) in prepared.stdout
    assert (revision_of(copy), revision_of(database)) == ("001", schema.head_revision())


@pytest.mark.postgres
def test_postgresql_is_not_copied_and_the_upgrade_says_so(release_1: Path, tmp_path: Path):
    with empty_app("postgresql", tmp_path) as app:
        engine = app.extensions["engine"]
        backup_database.restore(engine, release_1 / "backup-postgresql" / "database.dump")

        advice, outcome = run(app, "db", "upgrade").stdout.splitlines()

        assert schema.find_problem(engine) is None
    assert advice.startswith("PostgreSQL-databaser kopieras inte automatiskt.")
    assert "klubba backup" in advice
    assert outcome == f"Databasen har uppgraderats från schema 001 till {schema.head_revision()}."
