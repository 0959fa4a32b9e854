"""A backup taken during writes is complete, and its restore passes verification."""

import os
import signal
import threading
import time
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy import func, select

from app import create_app
from app.documents.files.models import FileVersion, PdfCopy
from app.kernel.database import audit_chain, db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.storage import get_storage, path_for
from app.kernel.health.conditions import HealthState
from app.kernel.mail.outbox import queue_mail
from app.kernel.ops import backup, backup_database
from app.kernel.ops.backup import check_last_backup
from app.kernel.ops.backup_database import BackupError
from tests.conftest import build_settings
from tests.support import processes, tampering
from tests.support.installations import empty_app, run, store


@pytest.mark.slow
def test_a_backup_comes_back_whole_and_verified(app_with_files, tmp_path, database_kind):
    backup_run = run(app_with_files, "backup", tmp_path / "kopia")
    assert backup_run.exit_code == 0, backup_run.output
    assert "och 10 filer, loggens senaste kontrollsumma" in backup_run.output

    with empty_app(database_kind, tmp_path) as target_app:
        restore_run = run(target_app, "restore", tmp_path / "kopia", "--verify")
        assert restore_run.exit_code == 0, restore_run.output
        assert restore_run.output.strip().endswith("Allt är som det lämnades.")
        with target_app.app_context(), db.new_session(read_only=True) as session:
            assert session.scalar(select(func.count()).select_from(FileVersion)) == 10
            assert audit_chain.get_head(session) is not None
        again = run(target_app, "restore", tmp_path / "kopia")
        assert again.exit_code == 1
        assert "är inte tom. Ange en tom eller ny databas." in again.output


@pytest.mark.slow
def test_a_backup_taken_while_somebody_writes_has_every_file_of_its_rows(app_with_files, tmp_path, database_kind):
    stop, written = threading.Event(), []

    def write():
        with app_with_files.app_context():
            while not stop.is_set():
                with db.new_session() as session, db.committing(session):
                    store(session, 1000 + len(written))
                written.append(1)

    writer = threading.Thread(target=write)
    writer.start()
    try:
        while len(written) < 3:
            time.sleep(0.01)
        backup_run = run(app_with_files, "backup", tmp_path / "kopia")
        reached = len(written)
    finally:
        stop.set()
        writer.join()
    assert backup_run.exit_code == 0, backup_run.output
    assert reached > 3, "nobody wrote meanwhile"

    with empty_app(database_kind, tmp_path) as target_app:
        restore_run = run(target_app, "restore", tmp_path / "kopia", "--verify")
        assert restore_run.exit_code == 0, restore_run.output
        manifest = backup.read_manifest(tmp_path / "kopia")
        with target_app.app_context(), db.new_session(read_only=True) as session:
            rows = session.scalar(select(func.count()).select_from(FileVersion))
            entries = session.scalar(select(func.count()).select_from(AuditEntry))
    assert rows == entries == manifest.rows["file_version"] >= 13
    assert len(manifest.files) >= rows


def back_up_and_die(settings, target, at):
    """In a process of its own: take a backup, and be killed where it comes to a function."""
    setattr(backup, at, lambda *_, **__: os.kill(os.getpid(), signal.SIGKILL))
    with create_app(settings).app_context():
        backup.create_backup(db.engine(), settings.storage_dir, target)


@pytest.mark.slow
@pytest.mark.parametrize("at", ["_read_newest_seal", "_digest"])
def test_a_killed_backup_leaves_no_half_one_and_the_next_clears_up(app_with_files, tmp_path, at):
    process = processes.run(back_up_and_die, app_with_files.extensions["settings"], tmp_path / "kopia", at)

    assert process.returncode == -signal.SIGKILL
    (leftover,) = tmp_path.iterdir()
    assert leftover.name.startswith(".kopia-ofardig-")
    os.utime(leftover, (0, 0))
    assert run(app_with_files, "backup", tmp_path / "kopia").exit_code == 0
    assert [path.name for path in tmp_path.iterdir()] == ["kopia"]


def test_a_failing_backup_cleans_up(app_with_files, tmp_path, monkeypatch):
    monkeypatch.setattr(backup, "_read_newest_seal", lambda _connection: 1 / 0)
    with app_with_files.app_context(), pytest.raises(ZeroDivisionError):
        backup.create_backup(db.engine(), app_with_files.extensions["settings"].storage_dir, tmp_path / "kopia")

    assert list(tmp_path.iterdir()) == []


def test_a_backup_never_overwrites(app_with_files, tmp_path):
    (tmp_path / "kopia").mkdir()

    done = run(app_with_files, "backup", tmp_path / "kopia")

    assert done.exit_code == 1
    assert "finns redan. Ange en plats som inte finns." in done.output


def test_damaged_file_is_copied_and_reported(app_with_files, db_session, tmp_path):
    sha256 = db_session.scalars(select(FileVersion.sha256)).first()
    tampering.change_a_byte(sha256)
    db_session.commit()

    backup_run = run(app_with_files, "backup", tmp_path / "kopia")

    assert backup_run.exit_code == 1
    assert f"Filen {sha256} är skadad" in backup_run.output
    assert backup.find_damage(tmp_path / "kopia", backup.read_manifest(tmp_path / "kopia")) == []


def test_missing_pg_dump_gives_a_clear_error(monkeypatch):
    monkeypatch.setenv("PATH", "")
    with pytest.raises(BackupError, match=r"pg_dump saknas i version 99 .*postgresql-client-99"):
        backup_database.find_programs("pg_dump", 99)


def test_files_half_written_are_left_out(app_with_files, tmp_path):
    with app_with_files.app_context():
        folder = Path(app_with_files.extensions["settings"].storage_dir)
        (folder / "ab").mkdir(exist_ok=True)
        (folder / "ab" / "tmp123").write_bytes(b"halv")
        get_storage().put(b"hel")

        names = get_storage().list_names()

    assert len(names) == 11
    assert "tmp123" not in names


def delete_stored_file(app, sha256):
    path = path_for(app.extensions["settings"].storage_dir, sha256)
    path.unlink()


def test_missing_file_stops_the_backup_and_is_named(app_with_files, db_session, tmp_path):
    lost = db_session.scalars(select(FileVersion).where(FileVersion.filename == "bilaga-3.txt"))
    sha256 = lost.one().sha256
    db_session.commit()
    delete_stored_file(app_with_files, sha256)

    refused = run(app_with_files, "backup", tmp_path / "kopia")
    assert refused.exit_code == 1
    assert f"bilaga-3.txt ({sha256})" in refused.output
    assert "Är KLUBBA_FILES rätt?" in refused.output
    assert list(tmp_path.iterdir()) == []

    backup_run = run(app_with_files, "backup", tmp_path / "kopia", "--allow-missing")
    assert backup_run.exit_code == 0, backup_run.output
    assert backup.read_manifest(tmp_path / "kopia").missing == [sha256]


@pytest.mark.parametrize("of", ["a copy", "a letter"])
def test_the_files_of_every_marked_column_are_looked_for(app_with_files, db_session, tmp_path, of):
    if of == "a copy":
        db_session.add(PdfCopy(source_sha256="a" * 64, pdf_sha256="b" * 64))
    else:
        file = {"sha256": "b" * 64, "filename": "kallelse.pdf", "media_type": "application/pdf"}
        queue_mail(
            db_session,
            recipient="bo@example.org",
            heading="Kallelse",
            body="",
            subject_type="meeting",
            subject_id=1,
            attachments=[file],
        )
    db_session.commit()

    refused = run(app_with_files, "backup", tmp_path / "kopia")

    assert refused.exit_code == 1
    assert "1 filer som databasen nämner" in refused.output
    assert f"({'b' * 64})" in refused.output


def test_missing_database_is_reported_and_not_created(tmp_path):
    other = create_app(build_settings(f"sqlite:///{tmp_path / 'fel.sqlite3'}", tmp_path))

    refused = run(other, "backup", tmp_path / "kopia")

    assert refused.exit_code == 1
    assert f"Det finns ingen databas i {tmp_path / 'fel.sqlite3'}" in refused.output
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(
    ("set_variables", "expected_output"),
    [
        ((), "VARNING: DATABASE_URL och KLUBBA_FILES saknas i miljön."),
        (("DATABASE_URL",), "VARNING: KLUBBA_FILES saknas i miljön."),
        (("DATABASE_URL", "KLUBBA_FILES"), "Säkerhetskopian ligger i"),
        (("KLUBBA_HOME",), "Säkerhetskopian ligger i"),
    ],
)
def test_backup_warns_when_its_sources_are_not_configured(app_with_files, tmp_path, set_variables, expected_output):
    settings = replace(app_with_files.extensions["settings"], given=frozenset(set_variables))
    started_by_a_timer = create_app(settings)

    backup_run = run(started_by_a_timer, "backup", tmp_path / "kopia")
    started_by_a_timer.extensions["engine"].dispose()

    assert backup_run.output.startswith(expected_output)


def test_disk_error_is_reported_and_leaves_no_partial_backup(app_with_files, tmp_path):
    (tmp_path / "fil").write_text("ingen mapp")

    refused = run(app_with_files, "backup", tmp_path / "fil" / "kopia")

    assert refused.exit_code == 1
    assert "blev inte av" in refused.output
    assert "Där ligger en fil, inte en mapp. Ange en mapp." in refused.output
    assert [path.name for path in tmp_path.iterdir()] == ["fil"]


def test_a_backup_is_for_its_owner_only(app_with_files, tmp_path):
    run(app_with_files, "backup", tmp_path / "kopia")

    modes = {path.stat().st_mode & 0o777 for path in (tmp_path / "kopia", *(tmp_path / "kopia").rglob("*"))}
    assert modes == {0o700, 0o600}


def test_the_installation_knows_how_old_its_newest_backup_is(app_with_files, tmp_path, clock):
    def read_backup_health():
        with app_with_files.app_context():
            (condition,) = check_last_backup()
        return condition.state, condition.sentence

    assert read_backup_health() == (HealthState.OK, "Ingen har tagits med .venv/bin/klubba backup.")
    run(app_with_files, "backup", tmp_path / "kopia")
    assert read_backup_health() == (
        HealthState.OK,
        f"Den senaste togs 2017-02-15 kl. 12.00 och ligger i {tmp_path / 'kopia'}.",
    )
    clock.move(days=3)
    assert read_backup_health()[0] is HealthState.WARNING


@pytest.mark.sqlite_only
def test_production_warns_of_a_backup_on_the_disk_of_the_data(app_with_files, tmp_path, monkeypatch):
    run(app_with_files, "backup", tmp_path / "kopia")
    production = replace(app_with_files.extensions["settings"], production=True)
    monkeypatch.setitem(app_with_files.extensions, "settings", production)

    with app_with_files.app_context():
        (condition,) = check_last_backup()
        assert not backup._shares_disk(db.engine(), production.storage_dir, Path("/proc"))

    assert (condition.state, "samma disk" in condition.sentence) == (HealthState.WARNING, True)
