"""The migrations lead to the models' schema on both databases, and back again."""

import hashlib
import os
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from alembic import command
from alembic.script import ScriptDirectory
from sqlalchemy import Engine, text

from app import PACKAGES
from app.config import ROOT
from app.kernel.database.engines import make_engine
from app.kernel.ops import backup_database, schema
from app.kernel.ops.schema import alembic_config
from tests.support.database import create_postgresql
from tests.support.schema_dump import dump

pytestmark = pytest.mark.slow
FIRST = "4326a48df8af178ec35bcb7f6bbcb468cd378a8edc42fece089e19cd7d54fde8"


@pytest.fixture(params=["sqlite", pytest.param("postgresql", marks=pytest.mark.postgres)])
def empty(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[str]:
    """The URL of an empty database."""
    if request.param == "sqlite":
        yield f"sqlite:///{tmp_path / 'migrated.sqlite3'}"
        return
    yield create_postgresql("migrated_" + os.environ.get("PYTEST_XDIST_WORKER", "main"))


@pytest.fixture
def engine(empty: str) -> Iterator[Engine]:
    """An engine on the empty database."""
    empty_engine = make_engine(empty)
    yield empty_engine
    empty_engine.dispose()


def schema_of(engine: Engine) -> list[str]:
    with engine.connect() as connection:
        return dump(connection)


def rows_of(engine: Engine) -> dict[str, int]:
    with engine.connect() as connection:
        return backup_database.count_rows(connection)


def test_migrating_gives_the_models_schema_also_twice_and_leaves_nothing_on_the_way_down(empty: str, engine: Engine):
    before = schema_of(engine)

    command.upgrade(alembic_config(empty), "head")
    migrated, rows = schema_of(engine), rows_of(engine)
    command.upgrade(alembic_config(empty), "head")
    assert schema_of(engine) == migrated != before
    command.downgrade(alembic_config(empty), "base")
    assert schema_of(engine) == before

    with engine.begin() as connection:
        connection.execute(text("DROP TABLE alembic_version"))
    schema.migrate(engine)  # a new database is made from the models
    assert (migrated, rows) == (schema_of(engine), rows_of(engine))
    command.downgrade(alembic_config(empty), "-1")
    schema.migrate(engine)  # and migrates like any other from there
    assert migrated == schema_of(engine)


def test_the_comparison_sees_a_changed_check_and_a_missing_trigger(empty: str, engine: Engine):
    schema.load_metadata(PACKAGES).create_all(engine)
    full_schema = schema_of(engine)
    on_table = " ON audit_entry" if engine.dialect.name == "postgresql" else ""

    with engine.begin() as connection:
        connection.execute(text(f"DROP TRIGGER audit_entry_no_delete{on_table}"))

    assert set(full_schema) - set(schema_of(engine)) != set()
    with engine.connect() as connection:
        assert [line for line in full_schema if "CHECK" in line and "ends_after_start" in line]


def other_heads(migrations: Path) -> list[str]:
    """List the heads of a folder of migrations that are not the one it pins."""
    config = alembic_config("sqlite://")
    config.set_main_option("script_location", str(migrations))
    pinned = (migrations / ".current-alembic-head").read_text().strip()
    return sorted({*ScriptDirectory.from_config(config).get_heads()} ^ {pinned})


def test_the_pinned_head_is_the_head():
    assert other_heads(ROOT / "migrations") == []


@pytest.fixture
def copied(tmp_path: Path) -> Path:
    """A copy of the migrations."""
    return Path(shutil.copytree(ROOT / "migrations", tmp_path / "migrations"))


def test_another_pinned_head_is_refused(copied: Path):
    (copied / ".current-alembic-head").write_text("000\n")

    assert "000" in other_heads(copied)


def test_a_migration_that_is_not_pinned_and_one_beside_another_are_refused(copied: Path):
    head = (copied / ".current-alembic-head").read_text().strip()
    for revision in ("901", "902"):
        (copied / "versions" / f"{revision}.py").write_text(f"revision, down_revision = {revision!r}, {head!r}\n")

    assert other_heads(copied) == [head, "901", "902"]


def test_released_first_migration_is_unchanged():
    first = (ROOT / "migrations/versions/001_the_first_schema.py").read_bytes()

    assert hashlib.sha256(first).hexdigest() == FIRST


def test_migrations_are_numbered_without_gaps():
    numbers = sorted(p.name[:3] for p in (ROOT / "migrations/versions").glob("*.py"))

    assert numbers == [f"{n:03d}" for n in range(1, len(numbers) + 1)]
