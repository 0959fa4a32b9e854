"""An installation moves between SQLite and PostgreSQL, and all is equal on the other side."""

from __future__ import annotations

import pytest
from alembic import command
from sqlalchemy import func, select, text
from sqlalchemy.exc import DBAPIError

from app.documents.files.models import FileVersion
from app.kernel.database import db
from app.kernel.mail.outbox import queue_mail
from app.kernel.ops import backup, backup_convert
from app.kernel.ops.schema import alembic_config
from tests.support.installations import empty_app, run, store
from tests.support.schema_dump import dump

pytestmark = pytest.mark.slow


def address(app):
    return app.extensions["engine"].url.render_as_string(hide_password=False)


@pytest.fixture
def numbered(kept):
    """Return the app with its schema stamped at the latest migration."""
    command.stamp(alembic_config(address(kept)), "head")
    return kept


@pytest.fixture(params=[pytest.param("moved", marks=pytest.mark.postgres)])
def other(database_kind, tmp_path):
    """An empty installation on the other kind of database, so both are needed."""
    kind = {"sqlite": "postgresql", "postgresql": "sqlite"}[database_kind]
    with empty_app(kind, tmp_path) as made:
        yield made


def schema_of(app):
    with app.extensions["engine"].connect() as connection:
        return dump(connection)


def test_every_row_comes_over_into_the_whole_schema_and_the_new_database_goes_on(numbered, other):
    backup.upgrade_schema(other.extensions["engine"])
    migrated = schema_of(other)
    other.extensions["engine"].dispose()  # a SQLite file is replaced
    with numbered.app_context(), db.new_session() as session:
        letter = {"heading": "Samråd", "subject_type": "x", "subject_id": 1}
        queue_mail(session, recipient="siv@example.se", body=f"/samrad/{'k' * 43}", **letter)
        session.commit()

    moved = run(numbered, "db", "copy", f"{address(other)} ")

    assert moved.exit_code == 0, moved.output
    assert "är lika i båda." in moved.output
    assert "Allt är som det lämnades." in moved.output
    assert schema_of(other) == migrated
    engines = [app.extensions["engine"] for app in (numbered, other)]
    assert backup_convert.fingerprint_tables(engines[0]) == backup_convert.fingerprint_tables(
        engines[1]
    )
    with other.app_context(), db.new_session() as session:
        assert not [
            one for one in session.scalars(text("SELECT body FROM outbox_message")) if "kkk" in one
        ]
        store(session, 11)  # the series of numbers go on where they were
        session.commit()
        assert session.scalar(select(func.count()).select_from(FileVersion)) == 11
        with pytest.raises(DBAPIError, match="append-only"):
            session.execute(text("UPDATE audit_entry SET sentence = ''"))


def test_what_is_written_meanwhile_is_noticed_and_it_can_be_done_again(
    numbered, other, monkeypatch
):
    copied = backup_convert._copy

    def slowly(reading, writing, table):
        copied(reading, writing, table)
        if table.name == "file_version":
            with db.new_session() as session:
                store(session, 12)
                session.commit()

    with monkeypatch.context() as busy:
        busy.setattr(backup_convert, "_copy", slowly)
        refused = run(numbered, "db", "copy", address(other))
    assert refused.exit_code == 1
    assert "Databaserna är inte lika: " in refused.output
    assert "file_version" in refused.output

    assert run(numbered, "db", "copy", address(other)).exit_code == 0
    again = run(numbered, "db", "copy", address(other))
    assert again.exit_code == 1
    assert "är inte tom" in again.output


def test_a_backup_of_sqlite_is_put_back_in_postgresql(numbered, other, tmp_path, database_kind):
    run(numbered, "backup", tmp_path / "kopia")

    done = run(other, "restore", tmp_path / "kopia", "--verify")

    if database_kind == "sqlite":
        assert done.exit_code == 0, done.output
        assert backup.read_manifest(tmp_path / "kopia").rows["file_version"] == 10
    else:
        assert done.exit_code == 1
        assert "klubba db copy." in done.output
        assert not (tmp_path / "restored" / "files").exists()


def test_an_address_of_no_known_database_is_refused(numbered):
    refused = run(numbered, "db", "copy", "mysql://localhost/klubba")

    assert refused.exit_code == 1
    assert "DATABASE_URL" in refused.output
