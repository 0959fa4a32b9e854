"""An installation moves between SQLite and PostgreSQL, and all is equal on the other side."""

import pytest
from alembic import command
from sqlalchemy import func, select, text
from sqlalchemy.exc import DBAPIError

from app.documents.files.models import FileVersion
from app.kernel.database import db
from app.kernel.mail.outbox import queue_mail
from app.kernel.ops import backup, backup_convert
from app.kernel.ops.schema import alembic_config
from tests.factories.meetings import create_meeting
from tests.support.installations import empty_app, run, store
from tests.support.schema_dump import dump

pytestmark = pytest.mark.thorough(reason="few installations change database; CI has backup and restore on both")


def get_database_url(app):
    return app.extensions["engine"].url.render_as_string(hide_password=False)


@pytest.fixture
def stamped_app(app_with_files):
    """Return the app with its schema stamped at the latest migration."""
    command.stamp(alembic_config(get_database_url(app_with_files)), "head")
    return app_with_files


@pytest.fixture(params=[pytest.param("moved", marks=pytest.mark.postgres)])
def target_app(database_kind, tmp_path):
    """An empty installation on the other kind of database, so both are needed."""
    kind = {"sqlite": "postgresql", "postgresql": "sqlite"}[database_kind]
    with empty_app(kind, tmp_path) as app:
        yield app


def schema_of(app):
    with app.extensions["engine"].connect() as connection:
        return dump(connection)


def test_db_copy_transfers_all_rows_and_leaves_a_working_database(stamped_app, target_app):
    backup.upgrade_schema(target_app.extensions["engine"])
    migrated = schema_of(target_app)
    target_app.extensions["engine"].dispose()  # a SQLite file is replaced
    with stamped_app.app_context(), db.new_session() as session:
        email_fields = {"heading": "Samråd", "subject_type": "x", "subject_id": 1}
        queue_mail(session, recipient="siv@example.se", body=f"/samrad/{'k' * 43}", **email_fields)
        session.commit()

    copy_run = run(stamped_app, "db", "copy", f"{get_database_url(target_app)} ")

    assert copy_run.exit_code == 0, copy_run.output
    assert "är lika i båda." in copy_run.output
    assert "Allt är som det lämnades." in copy_run.output
    assert schema_of(target_app) == migrated
    engines = [app.extensions["engine"] for app in (stamped_app, target_app)]
    assert backup_convert.fingerprint_tables(engines[0]) == backup_convert.fingerprint_tables(engines[1])
    with target_app.app_context(), db.new_session() as session:
        assert not [body for body in session.scalars(text("SELECT body FROM outbox_message")) if "kkk" in body]
        store(session, 11)  # the series of numbers go on where they were
        session.commit()
        assert session.scalar(select(func.count()).select_from(FileVersion)) == 11
        with pytest.raises(DBAPIError, match="append-only"):
            session.execute(text("UPDATE audit_entry SET sentence = ''"))


def test_the_second_meeting_of_a_day_keeps_its_address(world, stamped_app, target_app, db_session, clock):
    create_meeting(db_session, world)
    db_session.execute(text("UPDATE meeting SET day = '2017-02-24-2'"))
    db_session.commit()

    backup.copy_database(stamped_app.extensions["engine"], target_app.extensions["engine"])

    with target_app.extensions["engine"].connect() as connection:
        assert connection.scalars(text("SELECT day FROM meeting")).all() == ["2017-02-24-2"]


def test_what_is_written_meanwhile_is_noticed_and_it_can_be_done_again(stamped_app, target_app, monkeypatch):
    copied = backup_convert._copy_table

    def slowly(reading, writing, table):
        copied(reading, writing, table)
        if table.name == "file_version":
            with db.new_session() as session:
                store(session, 12)
                session.commit()

    with monkeypatch.context() as busy:
        busy.setattr(backup_convert, "_copy_table", slowly)
        refused = run(stamped_app, "db", "copy", get_database_url(target_app))
    assert refused.exit_code == 1
    assert "Databaserna är inte lika: " in refused.output
    assert "file_version" in refused.output

    assert run(stamped_app, "db", "copy", get_database_url(target_app)).exit_code == 0
    again = run(stamped_app, "db", "copy", get_database_url(target_app))
    assert again.exit_code == 1
    assert "är inte tom" in again.output


def test_sqlite_backup_can_be_restored_to_postgresql(stamped_app, target_app, tmp_path, database_kind):
    run(stamped_app, "backup", tmp_path / "kopia")

    restore_run = run(target_app, "restore", tmp_path / "kopia", "--verify")

    if database_kind == "sqlite":
        assert restore_run.exit_code == 0, restore_run.output
        assert backup.read_manifest(tmp_path / "kopia").rows["file_version"] == 10
    else:
        assert restore_run.exit_code == 1
        assert "klubba db copy." in restore_run.output
        assert not (tmp_path / "restored" / "files").exists()


def test_an_address_of_no_known_database_is_refused(stamped_app):
    refused = run(stamped_app, "db", "copy", "mysql://localhost/klubba")

    assert refused.exit_code == 1
    assert "DATABASE_URL" in refused.output
