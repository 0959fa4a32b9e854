"""``flask check`` reports the installation's health, whatever is broken."""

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
from tests.support.health import use_only_health_checks
from tests.support.rights import made_unreadable


@pytest.fixture
def limit_checks(monkeypatch):
    """Return a function that limits the health checks to the given ones."""
    return partial(use_only_health_checks, monkeypatch)


def run_check_command(app, *arguments):
    return app.test_cli_runner().invoke(args=["check", *arguments])


def test_one_stopped_component_fails_the_command(app, limit_checks):
    limit_checks(lambda: [CheckResult("Disk", HealthState.WARNING, "Lite plats.", "Ta bort något.")])
    warned = run_check_command(app)
    limit_checks(lambda: [CheckResult("Disk", HealthState.STOPPED, "Ingen plats.", "Ta bort något.")])
    stopped = run_check_command(app, "--json")

    assert warned.exit_code == 0
    assert warned.output == "VARNING  Disk: Lite plats.\n         → Ta bort något.\n"
    assert stopped.exit_code == 1
    assert json.loads(stopped.output) == {
        "ok": False,
        "conditions": [{"part": "Disk", "state": "stopp", "sentence": "Ingen plats.", "advice": "Ta bort något."}],
    }


def test_a_part_that_hangs_or_breaks_hides_no_other(db_session, limit_checks):
    never = threading.Event()

    @conditions.component("Nät")
    def hangs():
        never.wait()
        return []

    @conditions.component("Pryl")
    def breaks():
        raise RuntimeError("trasig")

    limit_checks(hangs, breaks, lambda: [CheckResult("Disk", HealthState.OK, "Plats finns.")])
    check_results = conditions.run_checks(timeout=3)  # the other two must finish even if the process pauses
    never.set()

    assert [(check.part, check.state) for check in check_results] == [
        ("Nät", HealthState.STOPPED),
        ("Pryl", HealthState.WARNING),
        ("Disk", HealthState.OK),
    ]
    assert "trasig" in check_results[1].sentence


@pytest.fixture
def local_checks_only(limit_checks):
    """Run only the checks that contact no other machine."""
    limit_checks(checks.check_database, checks.check_files, checks.check_disk, checks.check_clock, schema.check_health)


@pytest.mark.libreoffice  # a new application checks for it too
def test_missing_database_is_not_created_and_other_checks_still_run(make_app, local_checks_only, tmp_path):
    file = tmp_path / "borta.sqlite3"
    check_run = run_check_command(make_app(database_url=f"sqlite:///{file}"))

    assert check_run.exit_code == 1
    assert f"STOPP    Databas: Filen {file} finns inte." in check_run.output
    assert check_run.output.count("STOPP") == 1
    for other in ("Filer", "Databasens schema"):
        assert f"{other}: Kan kontrolleras först när databasen svarar" in check_run.output
    assert "Disk:" in check_run.output
    assert not file.exists()


@pytest.mark.slow
@pytest.mark.libreoffice  # a new application checks for it too
def test_an_installation_is_right_once_it_is_migrated(make_app, local_checks_only, tmp_path):
    app = make_app(database_url=f"sqlite:///{tmp_path / 'ny.sqlite3'}")
    (tmp_path / "ny.sqlite3").touch()
    before = run_check_command(app)
    app.test_cli_runner().invoke(args=["db", "upgrade"])
    after = run_check_command(app)

    assert "Databasen är tom." in before.output
    assert "db upgrade" in before.output
    assert before.exit_code == 1
    assert "STOPP" not in after.output
    assert after.exit_code == 0


@pytest.mark.postgres
def test_denied_connection_is_not_reported_as_unreachable(make_app, local_checks_only):
    check_run = run_check_command(make_app(database_url=postgres.url("finns_inte")))

    assert "STOPP    Databas: Databasen släpper inte in Klubba. (" in check_run.output
    assert "Rätta användare, lösenord och databasens namn i DATABASE_URL" in check_run.output


def test_unreadable_files_are_not_reported_as_missing(app, local_checks_only):
    folder = app.extensions["settings"].storage_dir
    folder.mkdir(exist_ok=True)
    with app.app_context(), made_unreadable(folder):
        (check,) = checks.check_files()

    assert check.state is HealthState.STOPPED
    assert check.sentence == f"Programmet får inte läsa i {folder}."


def test_missing_files_are_listed_by_name(app, db_session, local_checks_only):
    version = files.store(
        db_session,
        actor=None,
        kind="bilaga",
        title="Budget",
        filename="budget.txt",
        media_type="text/plain",
        content=b"Budget",
    )
    db_session.commit()
    assert "Alla 1 filer finns" in run_check_command(app).output
    path_for(settings().storage_dir, version.sha256).unlink()

    assert "1 av 1 filer saknas" in (output := run_check_command(app).output)
    assert "budget.txt" in output


def test_a_folder_where_nobody_may_write_stops_what_is_saved(make_app, local_checks_only):
    """Not even the machine's own administrator writes among the kernel's own files."""
    answer = run_check_command(make_app(storage_dir=Path("/sys/kernel")))

    assert answer.exit_code == 1
    assert "STOPP    Disk: Det går inte att spara i /sys/kernel. " in answer.output


@pytest.mark.sqlite_only
@pytest.mark.parametrize(("version", "is_affected"), [((3, 40, 1), True), ((3, 51, 3), False)])
def test_an_sqlite_with_the_wal_reset_bug_is_mentioned(db_session, monkeypatch, version, is_affected):
    with checks.read_only_session() as session:
        monkeypatch.setattr(session.connection().dialect, "server_version_info", version)

    (result,) = checks.check_database()

    assert result.state is HealthState.OK
    assert ("docs/operations/install.md" in result.sentence) is is_affected
