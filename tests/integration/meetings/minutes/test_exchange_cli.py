"""The commands ``klubba meeting export`` and ``klubba meeting import``."""

import json
from pathlib import Path

import pytest
from sqlalchemy import func, select

from app.meetings.agenda.models import Meeting
from tests.factories import cycle, people
from tests.integration.meetings.minutes.exchange_help import modify_export, reset_database


@pytest.fixture
def run(app, db_session, clock):
    """Return a function that runs a ``klubba meeting`` subcommand."""
    clock.stop(cycle.AFTERNOON)
    return lambda *words, **more: app.test_cli_runner().invoke(args=["meeting", *words], **more)


@pytest.fixture
def world(db_session, run):
    return people.create_world(db_session, logins=False)


def test_exported_file_can_be_imported(app, db_session, shared_database, run, world, tmp_path: Path):
    cycle.create_frozen_minutes(db_session, world)
    db_session.commit()
    export_run = run("export", "2016-11-18")
    assert export_run.exit_code == 0, export_run.output
    file = tmp_path / "sammantrade.json"
    file.write_bytes(export_run.stdout_bytes)
    reset_database(app, db_session, shared_database)

    import_run = run("import", str(file))

    assert (import_run.exit_code, import_run.output) == (0, "Sammanträdet 2016-11-18 är inläst.\n")
    assert run("export", "2016-11-18", "--body", "Styrelsen").stdout_bytes == export_run.stdout_bytes


def test_a_bad_file_ends_in_an_error_and_nothing_is_kept(app, db_session, shared_database, run, world):
    cycle.create_summoned_meeting(db_session, world)
    db_session.commit()
    content = run("export", "2016-11-18").stdout_bytes
    session = reset_database(app, db_session, shared_database)

    def spoil(document):
        document["meeting"]["held_on"] = "2017-06-31"

    import_run = run("import", "-", input=modify_export(content, spoil))

    assert import_run.exit_code == 1
    assert "$.meeting.held_on: Datumet 2017-06-31 finns inte." in import_run.stderr
    assert "Ingenting har lästs in. Rätta filen och försök igen." in import_run.stderr
    assert session.scalar(select(func.count(Meeting.id))) == 0


def test_only_the_first_of_many_errors_are_shown(run, world):
    people_without_keys = [{} for _ in range(30)]

    import_run = run("import", "-", input=json.dumps({"people": people_without_keys}).encode())

    lines = import_run.stderr.splitlines()
    assert len(lines) == 22
    assert lines[-2] == "… och 11 fel till."


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["2016-11-19"], "Det finns inget sammanträde den 2016-11-19."),
        (["2017-06-31"], "Datumet 2017-06-31 finns inte."),
        (["2016-11-18", "--body", "Kören"], "Organet Kören finns inte."),
        (["2016-11-18", "--body", "LSG"], "Det finns inget sammanträde den 2016-11-18."),
    ],
)
def test_failed_export_prints_an_error_message(db_session, run, world, arguments, message):
    cycle.create_summoned_meeting(db_session, world)
    db_session.commit()

    export_run = run("export", *arguments)

    assert export_run.exit_code != 0
    assert export_run.stdout == ""
    assert message in export_run.stderr


def test_export_error_names_the_indistinguishable_people(db_session, run, world):
    from app.meetings.agenda.models import Invitee

    meeting = cycle.create_summoned_meeting(db_session, world)
    for _ in range(2):
        person = people.create_person(db_session, "Nils Nilsson")
        db_session.add(Invitee(meeting_id=meeting.id, person_id=person.id, part="other"))
    db_session.commit()

    export_run = run("export", "2016-11-18")

    assert export_run.exit_code == 1
    assert "Nils Nilsson finns två gånger i personregistret" in export_run.stderr
