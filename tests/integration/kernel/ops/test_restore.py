"""Restore needs an intact backup and an empty target, and can be rerun if interrupted."""

import json
import re
from dataclasses import replace

import pytest

from app.kernel.database.storage import get_storage
from app.kernel.health import heartbeat
from app.kernel.jobs import worker
from app.kernel.mail import outbox
from app.kernel.ops import backup, backup_database, secret_check
from app.kernel.ops.backup_database import BackupError
from app.site.search import services as search
from tests.factories import people
from tests.support import tampering
from tests.support.installations import empty_app, run
from tests.support.second_factor import enrol


def test_damaged_backup_is_not_restored(app_with_files, tmp_path, database_kind):
    run(app_with_files, "backup", tmp_path / "kopia")
    manifest = backup.read_manifest(tmp_path / "kopia")
    with (tmp_path / "kopia" / manifest.database).open("ab") as file:
        file.write(b"x")
    gone, changed = manifest.files[:2]
    (tmp_path / "kopia" / "files" / gone[:2] / gone).unlink()
    (tmp_path / "kopia" / "files" / changed[:2] / changed).write_bytes(b"annat")

    with empty_app(database_kind, tmp_path) as target_app:
        restore_run = run(target_app, "restore", tmp_path / "kopia")

    assert restore_run.exit_code == 1
    assert "Databasen i säkerhetskopian är skadad." in restore_run.output
    assert f"Filen {gone} saknas i säkerhetskopian." in restore_run.output
    assert f"Filen {changed} i säkerhetskopian är skadad." in restore_run.output
    assert not (tmp_path / "restored" / "files").exists()


def test_what_is_no_backup_is_refused(tmp_path):
    with pytest.raises(BackupError, match="ingen säkerhetskopia"):
        backup.read_manifest(tmp_path)
    (tmp_path / "manifest.json").write_text("[]")
    with pytest.raises(BackupError, match="ingen säkerhetskopia"):
        backup.read_manifest(tmp_path)


def test_a_backup_of_another_format_is_refused(app_with_files, tmp_path):
    run(app_with_files, "backup", tmp_path / "kopia")
    path = tmp_path / "kopia" / "manifest.json"
    path.write_text(json.dumps({**json.loads(path.read_text()), "format": 2}))

    with pytest.raises(BackupError, match="annan version av programmet"):
        backup.read_manifest(tmp_path / "kopia")


@pytest.mark.slow
def test_a_restored_copy_that_was_tampered_with_before_the_backup_says_so(
    app_with_files, db_session, tmp_path, database_kind
):
    tampering.execute(db_session, "UPDATE audit_entry SET sentence = 'annat'")
    db_session.commit()
    run(app_with_files, "backup", tmp_path / "kopia")

    with empty_app(database_kind, tmp_path) as other:
        done = run(other, "restore", tmp_path / "kopia", "--verify")

    assert done.exit_code == 1
    assert "FEL audit_entry " in done.output


def test_a_restoring_that_was_cut_off_can_be_run_again(app_with_files, tmp_path, database_kind, monkeypatch):
    run(app_with_files, "backup", tmp_path / "kopia")

    with empty_app(database_kind, tmp_path) as other:
        with monkeypatch.context() as broken:
            broken.setattr(backup_database, "count_rows", lambda _connection: {})
            half = run(other, "restore", tmp_path / "kopia")
        assert half.exit_code == 1
        assert "inte lika många rader" in half.output
        assert len(other.extensions["storage"].list_names()) == 10

        done = run(other, "restore", tmp_path / "kopia", "--verify")
        assert done.exit_code == 0, done.output


def test_files_of_others_are_never_mixed_with_those_of_a_backup(app_with_files, tmp_path, database_kind):
    run(app_with_files, "backup", tmp_path / "kopia")

    with empty_app(database_kind, tmp_path) as other:
        with other.app_context():
            get_storage().put(b"annan")
        refused = run(other, "restore", tmp_path / "kopia")

    assert refused.exit_code == 1
    assert "Det finns redan filer" in refused.output


def test_a_database_that_is_only_migrated_is_empty(app_with_files, tmp_path, database_kind):
    run(app_with_files, "backup", tmp_path / "kopia")

    with empty_app(database_kind, tmp_path) as target_app:
        assert run(target_app, "db", "upgrade").exit_code == 0
        with target_app.app_context():  # a new server's worker does this at once
            worker.run_in_transaction(heartbeat.record_worker_alive)
            search.run_backfill_round()
        restore_run = run(target_app, "restore", tmp_path / "kopia", "--verify")

    assert restore_run.exit_code == 0, restore_run.output


def test_word_templates_of_the_office_come_back(app_with_files, tmp_path, database_kind, monkeypatch):
    template = tmp_path / "old" / "docs_templates" / "minutes" / "protokoll.docx"
    template.parent.mkdir(parents=True)
    template.write_bytes(b"restyled")
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path / "old"))
    run(app_with_files, "backup", tmp_path / "kopia")

    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path / "new"))
    with empty_app(database_kind, tmp_path) as other:
        assert run(other, "restore", tmp_path / "kopia").exit_code == 0

    restored = tmp_path / "new" / "docs_templates" / "minutes" / "protokoll.docx"
    assert restored.read_bytes() == b"restyled"


@pytest.mark.sqlite_only
def test_verify_reports_a_different_secret_key(app_with_files, db_session, tmp_path, database_kind):
    person = people.create_person(db_session, "Bo Berg", email="bo@alvbygden.example")
    enrol(db_session, people.create_login(db_session, person))
    mail = {"recipient": person.email, "heading": "Inbjudan", "subject_type": "x", "subject_id": 1}
    outbox.queue_mail(db_session, body=f"https://klubba.example/{'a' * 43}", **mail)
    db_session.commit()
    run(app_with_files, "backup", tmp_path / "kopia")

    with empty_app(database_kind, tmp_path) as target_app:
        settings = target_app.extensions["settings"]
        target_app.extensions["settings"] = replace(settings, secret_key="en annan hemlighet")
        restore_run = run(target_app, "restore", tmp_path / "kopia", "--verify")
        target_app.extensions["settings"] = settings
        with target_app.app_context():
            assert secret_check.list_problems() == []

    assert restore_run.exit_code == 0
    assert re.findall(r"^STOPP +(\S+):", restore_run.output, re.MULTILINE) == ["Kodappar", "E-post"]
