"""A migration that ``make migration`` writes works on tables with rows, on both databases."""

import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from alembic import command
from alembic.operations import ops
from sqlalchemy import (
    CheckConstraint,
    Column,
    Engine,
    ForeignKey,
    Integer,
    LargeBinary,
    MetaData,
    Table,
    Text,
    inspect,
    text,
)
from sqlalchemy.exc import DatabaseError

from app.config import ROOT
from app.kernel.database.engines import make_engine
from app.kernel.ops import backup_database
from app.kernel.ops.schema import alembic_config
from scripts.migration_steps import Rename, Undecidable, add_backfill_steps, list_risks
from tests.support import releases
from tests.support.database import create_postgresql
from tests.support.schema_dump import dump

pytestmark = pytest.mark.slow

# A column of each usual kind on a table that is sealed, append-only, pointed at and guarded.
COLUMNS = """
    remark: Mapped[str]
    language: Mapped[str] = mapped_column(default="så är det: :nu")
    pages: Mapped[int]
    checked: Mapped[bool]
    read_by: Mapped[terms.SignerRole]
    printed_on: Mapped[date]
    printed_at: Mapped[datetime]
    parts: Mapped[list[Any]]
    details: Mapped[dict[str, Any]]
    follows_id: Mapped[int | None] = mapped_column(ForeignKey("minutes_version.id"))
    nickname: Mapped[str | None]
"""
GIVEN = ("", "så är det: :nu", 0, "chair", "[]", "{}", None, None)
NEW = """SELECT remark, language, pages, read_by, CAST(parts AS TEXT), CAST(details AS TEXT),
follows_id, nickname FROM minutes_version
WHERE NOT checked AND printed_on IS NOT NULL AND printed_at IS NOT NULL"""
CHANGES = (
    ('    __tablename__ = "minutes_version"\n', rf"\g<0>{COLUMNS}"),
    (r'UniqueConstraint\("id", "sha256"\),', r'\g<0> enum_check("read_by", terms.SignerRole),'),
    ("from sqlalchemy.orm import", r"from typing import Any\n\g<0>"),
    (r"NOT \(chairs AND attests\)", "NOT (attests AND chairs)"),
    (r"clock: Mapped\[time \| None\]", "clock: Mapped[time]"),
    (r"(dispatch_to: Mapped\[str)\]", r"\1 | None]"),
    (r"case_id: Mapped.*? = mapped_column\(", r'\g<0>"matter_id", '),
)
RENAMED = "paragraph.case_id:matter_id"  # it points at a case and has an index


def copied(folder: Path) -> Path:
    """Copy the folders needed to generate a migration."""
    for name in ("app", "migrations", "scripts"):
        shutil.copytree(ROOT / name, folder / name)
    return folder


def rewrite(copy: Path, old: str, new: str) -> None:
    """Change the models of minutes in a copy."""
    path = copy / "app/meetings/minutes/models.py"
    text, times = re.subn(old, new, path.read_text(), count=1)
    assert times == 1, old
    path.write_text(text)


def run(copy: Path, *arguments: str) -> None:
    command = [sys.executable, *arguments]
    process = subprocess.run(command, cwd=copy, check=False, capture_output=True, text=True)
    assert process.returncode == 0, process.stderr


@pytest.fixture(scope="module")
def changed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of the program whose models have changed, and the migration that was written."""
    copy = copied(tmp_path_factory.mktemp("copy"))
    for old, new in CHANGES:
        rewrite(copy, old, new)
    run(copy, "-m", "scripts.migration", "print the minutes", RENAMED)
    return copy


@pytest.fixture(scope="module")
def stored(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """What the newest release stored."""
    return releases.unpack(releases.ALL[-1], tmp_path_factory.mktemp("release"))


@pytest.fixture(scope="module")
def upgraded(stored: Path) -> Path:
    """Its SQLite file, migrated to today."""
    file = stored / "upgraded.sqlite3"
    backup_database.copy_sqlite(file, stored / "backup-sqlite" / backup_database.SQLITE_FILENAME)
    command.upgrade(alembic_config(f"sqlite:///{file}"), "head")
    return file


@pytest.fixture(params=["sqlite", pytest.param("postgresql", marks=pytest.mark.postgres)])
def filled(request: pytest.FixtureRequest, stored: Path, tmp_path: Path) -> Iterator[Engine]:
    """The database of the newest release, with the rows of a year, migrated to today."""
    if request.param == "sqlite":
        engine = make_engine(f"sqlite:///{tmp_path}/filled.sqlite3")
        backup_database.restore(engine, request.getfixturevalue("upgraded"))
    else:
        address = create_postgresql("filled")
        engine = make_engine(address)
        backup_database.restore(engine, stored / "backup-postgresql" / backup_database.DUMP_FILENAME)
        command.upgrade(alembic_config(address), "head")
    yield engine
    engine.dispose()


def columns_of(engine: Engine) -> dict[str, list[str]]:
    """List the columns of every table, but for those that the change fills and renames."""
    reflected = inspect(engine).get_multi_columns()
    columns = {table: [column["name"] for column in reflected[None, table]] for _, table in reflected}
    columns["attendance_change"].remove("clock")
    columns["paragraph"].remove("case_id")
    del columns["alembic_version"]
    return columns


def rows(engine: Engine, columns: dict[str, list[str]]) -> dict[str, list[str]]:
    """Return every row of these columns."""
    column_sql_by_table = {table: ", ".join(f'"{name}"' for name in names) for table, names in columns.items()}
    with engine.connect() as connection:
        return {
            table: sorted(map(repr, connection.execute(text(f"SELECT {names} FROM {table}"))))
            for table, names in column_sql_by_table.items()
        }


def cases_of_paragraphs(engine: Engine, column: str) -> list[Any]:
    with engine.connect() as connection:
        return list(connection.scalars(text(f"SELECT {column} FROM paragraph ORDER BY id")))


def schema_of(engine: Engine) -> list[str]:
    with engine.connect() as connection:
        return dump(connection)


MAKE = """
import sys
from app import PACKAGES
from app.kernel.database import engines
from app.kernel.ops import schema
schema.load_metadata(PACKAGES).create_all(engines.make_engine(sys.argv[1]))
"""


def schema_of_models(copy: Path, engine: Engine, tmp_path: Path) -> list[str]:
    """Return the schema that the copy's changed models make on the same kind of database."""
    url = f"sqlite:///{tmp_path}/models.sqlite3"
    if engine.dialect.name == "postgresql":
        url = create_postgresql("models")
    run(copy, "-c", MAKE, url)
    models_engine = make_engine(url)
    models_schema = schema_of(models_engine)
    models_engine.dispose()
    return models_schema


@pytest.mark.thorough(reason="tries the developer's generator, on a stored year")
def test_a_generated_migration_keeps_rows_triggers_and_children(changed: Path, filled: Engine, tmp_path: Path):
    config = alembic_config(filled.url.render_as_string(hide_password=False))
    config.set_main_option("script_location", str(changed / "migrations"))
    columns = columns_of(filled)
    before, schema_before = rows(filled, columns), schema_of(filled)
    cases = cases_of_paragraphs(filled, "case_id")

    command.upgrade(config, "head")

    assert rows(filled, columns) == before
    assert cases_of_paragraphs(filled, "matter_id") == cases != [None] * len(cases)
    assert schema_of(filled) == schema_of_models(changed, filled, tmp_path)
    with filled.begin() as connection:
        assert set(connection.execute(text(NEW))) == {GIVEN}
    with pytest.raises(DatabaseError, match="append-only"), filled.begin() as connection:
        connection.execute(text("UPDATE minutes_version SET remark = 'x'"))

    command.downgrade(config, "-1")

    assert (rows(filled, columns), schema_of(filled)) == (before, schema_before)
    assert cases_of_paragraphs(filled, "case_id") == cases


REBUILD = """
from alembic import op
import sqlalchemy as sa
revision, down_revision = "901", {head!r}

def upgrade():
    for table in sa.inspect(op.get_bind()).get_table_names():
        if table != "alembic_version":
            with op.batch_alter_table(table, recreate="always"):
                pass
"""


@pytest.mark.thorough(reason="rebuilds every table of a stored year")
@pytest.mark.parametrize("filled", ["sqlite"], indirect=True)
def test_every_table_with_rows_can_be_rebuilt(filled: Engine, tmp_path: Path):
    shutil.copytree(ROOT / "migrations", tmp_path / "migrations")
    config = alembic_config(filled.url.render_as_string(hide_password=False))
    config.set_main_option("script_location", str(tmp_path / "migrations"))
    columns = columns_of(filled)
    before = rows(filled, columns), schema_of(filled)
    head = (ROOT / "migrations/.current-alembic-head").read_text().strip()
    (tmp_path / "migrations/versions/901.py").write_text(REBUILD.format(head=head))

    command.upgrade(config, "head")

    assert (rows(filled, columns), schema_of(filled)) == before


@pytest.mark.parametrize(
    "column",
    [
        Column("to_id", ForeignKey("person.id"), nullable=False),
        Column("slug", Text, nullable=False, unique=True),
        Column("picture", LargeBinary, nullable=False),
        Column("count", Integer, nullable=False),
    ],
)
def test_new_column_without_a_usable_default_is_refused(column: Column[Any]):
    models = MetaData()
    Table("letter", models, column, CheckConstraint("count > 0", name="some"))
    added = ops.ModifyTableOps("letter", [ops.AddColumnOp("letter", column)])
    script = ops.MigrationScript("002", ops.UpgradeOps([added]), ops.DowngradeOps())

    with pytest.raises(Undecidable, match=f"letter.{column.name}"):
        add_backfill_steps(script, models)


def test_risks_list_data_loss_and_new_unique_constraints():
    name = Column("name", Text)
    letter = [
        ops.AddColumnOp("letter", Column("title", Text)),
        ops.DropColumnOp("letter", "heading"),
        ops.CreateUniqueConstraintOp("uq_letter_name", "letter", ["name"]),
        ops.CreateIndexOp("ix_letter_day", "letter", ["day"], unique=True),
        ops.CreateIndexOp("ix_letter_place", "letter", ["place"]),
    ]
    stamp = [ops.CreateIndexOp("ix_stamp_name", "stamp", ["name"], unique=True)]
    steps = [
        ops.CreateTableOp("stamp", [name]),
        ops.ModifyTableOps("stamp", stamp),
        ops.ModifyTableOps("letter", letter),
        ops.ModifyTableOps("copy", [ops.DropColumnOp("copy", "day")]),
        ops.DropTableOp("envelope"),
    ]

    assert list(list_risks(ops.MigrationScript("002", ops.UpgradeOps(steps), ops.DowngradeOps()))) == [
        "letter.heading goes, with what stands in it.",
        '  If it only has a new name, begin anew with renamed="letter.heading:NEW_NAME".',
        "letter (name) must differ: rows that are alike stop the upgrade.",
        "letter (day) must differ: rows that are alike stop the upgrade.",
        "copy.day goes, with what stands in it.",
        "envelope goes, with its rows.",
    ]


@pytest.mark.parametrize("written", ["letter.heading", "heading:title", "letter.a:b; DROP TABLE c"])
def test_a_renaming_that_names_no_column_is_refused(written: str):
    with pytest.raises(Undecidable, match="names no column"):
        Rename.read(written)
