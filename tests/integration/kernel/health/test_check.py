"""``flask check`` reports the installation's health, whatever is broken."""

from __future__ import annotations

import json
import threading
from functools import partial
from pathlib import Path

import pytest

from app.documents.files import services as files
from app.kernel.core.settings import settings
from app.kernel.database.storage import path_for
from app.kernel.health import checks, conditions
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.ops import schema
from tests.support import postgres
from tests.support.health import ask_only
from tests.support.rights import closed


@pytest.fixture
def only(monkeypatch):
    """Return a function that limits the health checks to the given ones."""
    return partial(ask_only, monkeypatch)


def checked(app, *arguments):
    return app.test_cli_runner().invoke(args=["check", *arguments])


def test_one_part_that_stands_still_makes_the_command_fail(app, only):
    only(lambda: [CheckResult("Disk", HealthState.WARNING, "Lite plats.", "Ta bort något.")])
    warned = checked(app)
    only(lambda: [CheckResult("Disk", HealthState.STOPPED, "Ingen plats.", "Ta bort något.")])
    stopped = checked(app, "--json")

    assert warned.exit_code == 0
    assert warned.output == "VARNING  Disk: Lite plats.\n         → Ta bort något.\n"
    assert stopped.exit_code == 1
    assert json.loads(stopped.output) == {
        "ok": False,
        "conditions": [
            {
                "part": "Disk",
                "state": "stopp",
                "sentence": "Ingen plats.",
                "advice": "Ta bort något.",
            }
        ],
    }


def test_a_part_that_hangs_or_breaks_hides_no_other(db_session, only):
    never = threading.Event()

    @conditions.component("Nät")
    def hangs():
        never.wait()
        return []

    @conditions.component("Pryl")
    def breaks():
        raise RuntimeError("trasig")

    only(hangs, breaks, lambda: [CheckResult("Disk", HealthState.OK, "Plats finns.")])
    found = conditions.run_checks(timeout=0.5)
    never.set()

    assert [(one.part, one.state) for one in found] == [
        ("Nät", HealthState.STOPPED),
        ("Pryl", HealthState.WARNING),
        ("Disk", HealthState.OK),
    ]
    assert "trasig" in found[1].sentence


@pytest.fixture
def here(only):
    """Run only the checks that contact no other machine."""
    only(
        checks.check_database,
        checks.check_files,
        checks.check_disk,
        checks.check_clock,
        schema.check_health,
    )


@pytest.mark.libreoffice  # a new application checks for it too
def test_without_a_database_the_other_parts_are_told_and_nothing_is_made(make_app, here, tmp_path):
    file = tmp_path / "borta.sqlite3"
    answer = checked(make_app(database_url=f"sqlite:///{file}"))

    assert answer.exit_code == 1
    assert f"STOPP    Databas: Filen {file} finns inte." in answer.output
    assert answer.output.count("STOPP") == 1
    for other in ("Filer", "Databasens schema"):
        assert f"{other}: Kan kontrolleras först när databasen svarar" in answer.output
    assert "Disk:" in answer.output
    assert not file.exists()


@pytest.mark.slow
@pytest.mark.libreoffice  # a new application checks for it too
def test_an_installation_is_right_once_it_is_migrated(make_app, here, tmp_path):
    app = make_app(database_url=f"sqlite:///{tmp_path / 'ny.sqlite3'}")
    (tmp_path / "ny.sqlite3").touch()
    before = checked(app)
    app.test_cli_runner().invoke(args=["db", "upgrade"])
    after = checked(app)

    assert "Databasen är tom." in before.output
    assert "db upgrade" in before.output
    assert before.exit_code == 1
    assert "STOPP" not in after.output
    assert after.exit_code == 0


@pytest.mark.postgres
def test_a_database_that_answers_no_is_not_called_silent(make_app, here):
    answer = checked(make_app(database_url=postgres.url("finns_inte")))

    assert "STOPP    Databas: Databasen släpper inte in Klubba. (" in answer.output
    assert "Rätta användare, lösenord och databasens namn i DATABASE_URL" in answer.output


def test_files_of_another_user_are_told_as_closed_and_not_as_lost(app, here):
    folder = app.extensions["settings"].storage_dir
    folder.mkdir(exist_ok=True)
    with app.app_context(), closed(folder):
        (found,) = checks.check_files()

    assert found.state is HealthState.STOPPED
    assert found.sentence == f"Programmet får inte läsa i {folder}."


def test_files_that_rows_name_and_nobody_finds_are_named(app, db_session, here):
    made = files.store(
        db_session,
        actor=None,
        kind="bilaga",
        title="Budget",
        filename="budget.txt",
        media_type="text/plain",
        content=b"Budget",
    )
    db_session.commit()
    assert "Alla 1 filer finns" in checked(app).output
    path_for(settings().storage_dir, made.sha256).unlink()

    assert "1 av 1 filer saknas" in (told := checked(app).output)
    assert "budget.txt" in told


def test_a_folder_where_nobody_may_write_stops_what_is_saved(make_app, here):
    """Not even the machine's own administrator writes among the kernel's own files."""
    answer = checked(make_app(storage_dir=Path("/sys/kernel")))

    assert answer.exit_code == 1
    assert "STOPP    Disk: Det går inte att spara i /sys/kernel. " in answer.output


@pytest.mark.sqlite_only
@pytest.mark.parametrize(("version", "is_affected"), [((3, 40, 1), True), ((3, 51, 3), False)])
def test_an_sqlite_with_the_wal_reset_bug_is_mentioned(
    db_session, monkeypatch, version, is_affected
):
    with checks.read_only_session() as session:
        monkeypatch.setattr(session.connection().dialect, "server_version_info", version)

    (result,) = checks.check_database()

    assert result.state is HealthState.OK
    assert ("docs/operations/install.md" in result.sentence) is is_affected
