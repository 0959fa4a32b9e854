"""A backup taken during writes is complete, and its restore passes verification."""

from __future__ import annotations

import os
import signal
import threading
import time
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy import func, select

from app import create_app
from app.documents.files.models import FileVersion
from app.kernel.database import audit_chain, db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.storage import get_storage, path_for
from app.kernel.health.conditions import HealthState
from app.kernel.mail.outbox import queue_mail
from app.kernel.ops import backup, backup_database
from app.kernel.ops.backup import check_last_backup
from app.kernel.ops.backup_database import BackupError
from app.meetings.packets.models import PdfCopy
from tests.conftest import settings_for
from tests.support import processes, tampering
from tests.support.installations import empty_app, run, store


@pytest.mark.slow
def test_a_backup_comes_back_whole_and_verified(kept, tmp_path, database_kind):
    taken = run(kept, "backup", tmp_path / "kopia")
    assert taken.exit_code == 0, taken.output
    assert "och 10 filer, loggens senaste kontrollsumma" in taken.output

    with empty_app(database_kind, tmp_path) as other:
        done = run(other, "restore", tmp_path / "kopia", "--verify")
        assert done.exit_code == 0, done.output
        assert done.output.strip().endswith("Allt är som det lämnades.")
        with other.app_context(), db.new_session(read_only=True) as session:
            assert session.scalar(select(func.count()).select_from(FileVersion)) == 10
            assert audit_chain.get_head(session) is not None
        again = run(other, "restore", tmp_path / "kopia")
        assert again.exit_code == 1
        assert "är inte tom. Ange en tom eller ny databas." in again.output


@pytest.mark.slow
def test_a_backup_taken_while_somebody_writes_has_every_file_of_its_rows(
    kept, tmp_path, database_kind
):
    stop, written = threading.Event(), []

    def write():
        with kept.app_context():
            while not stop.is_set():
                with db.new_session() as session, db.committing(session):
                    store(session, 1000 + len(written))
                written.append(1)

    writer = threading.Thread(target=write)
    writer.start()
    try:
        while len(written) < 3:
            time.sleep(0.01)
        taken = run(kept, "backup", tmp_path / "kopia")
        reached = len(written)
    finally:
        stop.set()
        writer.join()
    assert taken.exit_code == 0, taken.output
    assert reached > 3, "nobody wrote meanwhile"

    with empty_app(database_kind, tmp_path) as other:
        done = run(other, "restore", tmp_path / "kopia", "--verify")
        assert done.exit_code == 0, done.output
        manifest = backup.read_manifest(tmp_path / "kopia")
        with other.app_context(), db.new_session(read_only=True) as session:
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
@pytest.mark.parametrize("at", ["_seal", "_digest"])
def test_a_killed_backup_leaves_no_half_one_and_the_next_clears_up(kept, tmp_path, at):
    done = processes.run(back_up_and_die, kept.extensions["settings"], tmp_path / "kopia", at)

    assert done.returncode == -signal.SIGKILL
    (left,) = tmp_path.iterdir()
    assert left.name.startswith(".kopia-ofardig-")
    os.utime(left, (0, 0))
    assert run(kept, "backup", tmp_path / "kopia").exit_code == 0
    assert [path.name for path in tmp_path.iterdir()] == ["kopia"]


def test_a_failing_backup_cleans_up(kept, tmp_path, monkeypatch):
    monkeypatch.setattr(backup, "_seal", lambda _connection: 1 / 0)
    with kept.app_context(), pytest.raises(ZeroDivisionError):
        backup.create_backup(
            db.engine(), kept.extensions["settings"].storage_dir, tmp_path / "kopia"
        )

    assert list(tmp_path.iterdir()) == []


def test_a_backup_never_overwrites(kept, tmp_path):
    (tmp_path / "kopia").mkdir()

    done = run(kept, "backup", tmp_path / "kopia")

    assert done.exit_code == 1
    assert "finns redan. Ange en plats som inte finns." in done.output


def test_a_damaged_file_is_copied_and_told(kept, db_session, tmp_path):
    sha256 = db_session.scalars(select(FileVersion.sha256)).first()
    tampering.change_a_byte(sha256)
    db_session.commit()

    done = run(kept, "backup", tmp_path / "kopia")

    assert done.exit_code == 1
    assert f"Filen {sha256} är skadad" in done.output
    assert backup.find_damage(tmp_path / "kopia", backup.read_manifest(tmp_path / "kopia")) == []


def test_a_missing_client_program_is_told_in_a_sentence(monkeypatch):
    monkeypatch.setenv("PATH", "")
    with pytest.raises(BackupError, match=r"pg_dump saknas i version 99 .*postgresql-client-99"):
        backup_database.find_programs("pg_dump", 99)


def test_files_half_written_are_left_out(kept, tmp_path):
    with kept.app_context():
        folder = Path(kept.extensions["settings"].storage_dir)
        (folder / "ab").mkdir(exist_ok=True)
        (folder / "ab" / "tmp123").write_bytes(b"halv")
        get_storage().put(b"hel")

        names = get_storage().list_names()

    assert len(names) == 11
    assert "tmp123" not in names


def lose(app, sha256):
    path = path_for(app.extensions["settings"].storage_dir, sha256)
    path.unlink()


def test_a_file_that_a_row_names_and_nobody_has_is_told_by_its_name(kept, db_session, tmp_path):
    lost = db_session.scalars(select(FileVersion).where(FileVersion.filename == "bilaga-3.txt"))
    sha256 = lost.one().sha256
    db_session.commit()
    lose(kept, sha256)

    refused = run(kept, "backup", tmp_path / "kopia")
    assert refused.exit_code == 1
    assert f"bilaga-3.txt ({sha256})" in refused.output
    assert "Är KLUBBA_FILES rätt?" in refused.output
    assert list(tmp_path.iterdir()) == []

    taken = run(kept, "backup", tmp_path / "kopia", "--allow-missing")
    assert taken.exit_code == 0, taken.output
    assert backup.read_manifest(tmp_path / "kopia").missing == [sha256]


@pytest.mark.parametrize("of", ["a copy", "a letter"])
def test_the_files_of_every_marked_column_are_looked_for(kept, db_session, tmp_path, of):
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

    refused = run(kept, "backup", tmp_path / "kopia")

    assert refused.exit_code == 1
    assert "1 filer som databasen nämner" in refused.output
    assert f"({'b' * 64})" in refused.output


def test_an_installation_without_database_is_told_and_none_is_made(tmp_path):
    other = create_app(settings_for(f"sqlite:///{tmp_path / 'fel.sqlite3'}", tmp_path))

    refused = run(other, "backup", tmp_path / "kopia")

    assert refused.exit_code == 1
    assert f"Det finns ingen databas i {tmp_path / 'fel.sqlite3'}" in refused.output
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(
    ("given", "told"),
    [
        ((), "VARNING: DATABASE_URL och KLUBBA_FILES saknas i miljön."),
        (("DATABASE_URL",), "VARNING: KLUBBA_FILES saknas i miljön."),
        (("DATABASE_URL", "KLUBBA_FILES"), "Säkerhetskopian ligger i"),
        (("KLUBBA_HOME",), "Säkerhetskopian ligger i"),
    ],
)
def test_a_backup_says_what_it_copies_when_the_environment_does_not(kept, tmp_path, given, told):
    settings = replace(kept.extensions["settings"], given=frozenset(given))
    started_by_a_timer = create_app(settings)

    taken = run(started_by_a_timer, "backup", tmp_path / "kopia")
    started_by_a_timer.extensions["engine"].dispose()

    assert taken.output.startswith(told)


def test_what_a_disk_refuses_with_is_told_and_nothing_half_is_left(kept, tmp_path):
    (tmp_path / "fil").write_text("ingen mapp")

    refused = run(kept, "backup", tmp_path / "fil" / "kopia")

    assert refused.exit_code == 1
    assert "blev inte av" in refused.output
    assert "Där ligger en fil, inte en mapp. Ange en mapp." in refused.output
    assert [path.name for path in tmp_path.iterdir()] == ["fil"]


def test_a_backup_is_for_its_owner_only(kept, tmp_path):
    run(kept, "backup", tmp_path / "kopia")

    modes = {
        path.stat().st_mode & 0o777
        for path in (tmp_path / "kopia", *(tmp_path / "kopia").rglob("*"))
    }
    assert modes == {0o700, 0o600}


def test_the_installation_knows_how_old_its_newest_backup_is(kept, tmp_path, clock):
    def told():
        with kept.app_context():
            (condition,) = check_last_backup()
        return condition.state, condition.sentence

    assert told() == (HealthState.OK, "Ingen har tagits med .venv/bin/klubba backup.")
    run(kept, "backup", tmp_path / "kopia")
    assert told() == (
        HealthState.OK,
        f"Den senaste togs 2017-02-15 kl. 12.00 och ligger i {tmp_path / 'kopia'}.",
    )
    clock.move(days=3)
    assert told()[0] is HealthState.WARNING
