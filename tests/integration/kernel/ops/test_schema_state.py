"""Schema mismatches are reported by name and prevent startup."""

import os
import subprocess
from pathlib import Path

import pytest
from sqlalchemy import text

from app.kernel.database.engines import make_engine
from app.kernel.health.conditions import HealthState
from app.kernel.ops import schema
from tests.support import processes

pytestmark = pytest.mark.slow
FOREIGN = {
    "ALTER TABLE counter RENAME TO counted": "tabellen counter saknas",
    "ALTER TABLE counter ADD COLUMN more TEXT": "kolumnen counter.more är okänd",
    "ALTER TABLE person RENAME COLUMN email TO mail": "kolumnen person.email saknas",
}


def execute_sql(url: str, *statements: str) -> None:
    engine = make_engine(url)
    with engine.begin() as connection:
        for statement in statements:
            connection.execute(text(statement))
    engine.dispose()


def build_stamp_statements(revision: str) -> tuple[str, ...]:
    """Return SQL that stamps the database with a migration revision."""
    return (
        "CREATE TABLE IF NOT EXISTS alembic_version (version_num VARCHAR(32) NOT NULL PRIMARY KEY)",
        f"INSERT INTO alembic_version VALUES ('{revision}')",
    )


@pytest.mark.parametrize("statement", FOREIGN)
def test_what_differs_is_named(app, statement: str):
    engine = app.extensions["engine"]
    with engine.connect() as connection:
        assert schema.compare_with_models(connection) is None
        connection.execute(text(statement))

        fault = schema.compare_with_models(connection)

        assert fault is not None
        assert FOREIGN[statement] in fault.sentence


def test_missing_trigger_changed_check_and_nullable_column_are_reported(app):
    engine = app.extensions["engine"]
    postgresql = engine.dialect.name == "postgresql"
    with engine.connect() as connection:
        on_table = " ON audit_entry" if postgresql else ""
        connection.execute(text(f"DROP TRIGGER audit_entry_no_delete{on_table}"))
        expected_phrases = ["spärren audit_entry_no_delete saknas"]
        if postgresql:
            connection.execute(text("ALTER TABLE member_organisation ALTER COLUMN position DROP NOT NULL"))
            connection.execute(text("ALTER TABLE member_organisation ADD CHECK (name <> 'other')"))
            expected_phrases += [
                "member_organisation.position får vara tom",
                "tabellen member_organisation tillåter andra värden",
            ]

        fault = schema.compare_with_models(connection)

        assert fault is not None
        assert [words for words in expected_phrases if words not in fault.sentence] == []


@pytest.fixture
def run(tmp_path: Path):
    """Run a command of the program on a SQLite database of its own."""
    url = f"sqlite:///{tmp_path}/some.sqlite3"
    values = {"DATABASE_URL": url, "KLUBBA_HOME": str(tmp_path), "PORT": "0"}

    def start(*words: str) -> subprocess.CompletedProcess[str]:
        return processes.run(processes.KLUBBA, *words, env=os.environ | values)

    assert start("db", "upgrade").returncode == 0
    return url, start


@pytest.mark.parametrize(
    ("changes", "expected_error"),
    [
        (["ALTER TABLE counter RENAME TO counted"], "tabellen counter saknas"),
        (["UPDATE alembic_version SET version_num = '900'"], "har schema 900"),
    ],
)
def test_nothing_starts_on_a_mismatched_schema(run, changes: list[str], expected_error: str):
    url, start = run
    execute_sql(url, *changes)

    for command in (["db", "upgrade"], ["worker"], ["web"]):
        process = start(*command)

        assert process.returncode != 0, command
        assert expected_error in process.stderr, command


def read_schema_health(app) -> list[tuple[HealthState, str]]:
    """Return the state and message of each schema health result."""
    with app.app_context():
        return [(check.state, check.sentence) for check in schema.check_health()]


def test_health_page_reports_a_schema_mismatch(make_app):
    app = make_app()
    client = app.test_client()
    assert client.get("/halsa").status_code == 200
    assert [state for state, _ in read_schema_health(app)] == [HealthState.OK]

    execute_sql(app.extensions["settings"].database_url, *build_stamp_statements("900"))

    answer = client.get("/halsa")
    assert (answer.status_code, answer.text) == (503, "fel\ndatabasen passar inte programmet\n")
    ((state, sentence),) = read_schema_health(app)
    assert state is HealthState.STOPPED
    assert "har schema 900" in sentence
