"""The nightly sweep removes what killed processes left in the file store, and nothing else."""

import hashlib
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from sqlalchemy import text

from app.documents.files.models import PdfCopy
from app.documents.files.services import copies
from app.kernel.core.settings import settings
from app.kernel.database import audit_chain, db, storage
from app.kernel.database.storage import DiskStorage, get_storage
from app.kernel.mail.outbox import OutboxMessage, queue_mail
from app.kernel.ops import backup, cleanup, file_lock
from tests.support.installations import empty_app, run, store

PATIENCE = 60  # seconds
ELEVENTH = b"Bilaga nummer 11" * 1000  # what ``store`` saves for that number

pytestmark = pytest.mark.usefixtures("app_with_files")


def set_age(path, hours):
    os.utime(path, (time.time() - hours * 3600,) * 2)


def age_all_files():
    for path in settings().storage_dir.glob("??/*"):
        set_age(path, 25)


def leave(content=b"Intyg", *, hours=25):
    """Store a file without a row, as a process that is killed before its commit does."""
    path = storage.path_for(settings().storage_dir, get_storage().put(content))
    set_age(path, hours)
    return path


def seal_another_file(number):
    with db.new_transaction() as session:
        store(session, number)
        audit_chain.seal_new_rows(session)


@contextmanager
def in_thread(app, work):
    def work_in_context():
        with app.app_context():
            work()

    with ThreadPoolExecutor(1) as pool:
        future = pool.submit(work_in_context)
        yield future
        future.result(PATIENCE)


def pause_at(monkeypatch, owner, name):
    """Make a function wait when it is called. Returns the events that it has been reached, and may go on."""
    reached, resume, function = threading.Event(), threading.Event(), getattr(owner, name)

    def wait_and_call(*args):
        reached.set()
        assert resume.wait(PATIENCE)
        return function(*args)

    monkeypatch.setattr(owner, name, wait_and_call)
    return reached, resume


def let_run_until_blocked(future):
    """Give a thread the chance to overtake. The result of a correct program does not depend on this time."""
    deadline = time.monotonic() + 1
    while not future.done() and time.monotonic() < deadline:
        time.sleep(0.02)


def store_version():
    with db.new_transaction() as session:
        store(session, 11)


def store_pdf_copy():
    copies._store_copy("a" * 64, ELEVENTH)


def test_only_day_old_leftovers_are_removed():
    age_all_files()
    old, young = leave(), leave(b"Nytt intyg", hours=23)
    others = {"tmpold": 25, "tmpyoung": 23, "LÄS MIG": 25}
    for name, hours in others.items():
        old.with_name(name).write_bytes(b"Int")
        set_age(old.with_name(name), hours)
    before = set(settings().storage_dir.glob("??/*"))

    cleanup.sweep()

    assert before - set(settings().storage_dir.glob("??/*")) == {old, old.with_name("tmpold")}
    assert young.exists()


def test_a_pdf_copy_and_an_attachment_keep_their_files(db_session):
    copy, attached, unused = leave(b"copy"), leave(b"attached"), leave()
    db_session.add(PdfCopy(source_sha256="a" * 64, pdf_sha256=copy.name))
    message = queue_mail(db_session, recipient="a@b.example", heading="A", body="B", subject_type="case", subject_id=1)
    db_session.flush()
    db_session.get(OutboxMessage, message.id).attachments = [{"sha256": attached.name, "filename": "a.txt"}]
    db_session.commit()

    cleanup.sweep()

    assert (copy.exists(), attached.exists(), unused.exists()) == (True, True, False)


def test_the_worker_sweeps_at_its_start_and_after_each_nightly_check(clock):
    def work():
        audit_chain.run_nightly_check()
        cleanup.sweep_if_due()

    first = leave()
    work()
    second = leave(b"Ett till")
    work()
    assert (first.exists(), second.exists()) == (False, True)

    clock.move(days=1)
    work()
    assert not second.exists()


@pytest.mark.parametrize("store_again", [store_version, store_pdf_copy])
def test_a_leftover_stays_when_an_open_transaction_has_found_its_bytes(app, monkeypatch, store_again):
    path = leave(ELEVENTH)
    found, resume = pause_at(monkeypatch, DiskStorage, "sync")  # it is intact, so it is not written again

    with in_thread(app, store_again):
        assert found.wait(PATIENCE)
        with in_thread(app, cleanup.sweep) as sweep:
            let_run_until_blocked(sweep)
            resume.set()

    assert path.read_bytes() == ELEVENTH


@pytest.mark.parametrize("store_again", [store_version, store_pdf_copy])
def test_bytes_that_are_stored_during_their_removal_are_written_again(app, monkeypatch, store_again):
    path = leave(ELEVENTH)
    removing, resume = pause_at(monkeypatch, DiskStorage, "remove")

    with in_thread(app, cleanup.sweep):
        assert removing.wait(PATIENCE)
        with in_thread(app, store_again) as upload:
            let_run_until_blocked(upload)
            resume.set()

    assert path.read_bytes() == ELEVENTH


def test_a_leftover_stays_when_it_gets_a_row_after_the_listing(app, monkeypatch):
    path = leave(ELEVENTH)
    listed, resume = pause_at(monkeypatch, cleanup, "_remove_unreferenced")

    with in_thread(app, cleanup.sweep):
        assert listed.wait(PATIENCE)
        store_version()
        resume.set()

    assert path.exists()


def test_nothing_is_removed_during_a_backup(app, monkeypatch, tmp_path):
    path = leave()
    copying, resume = pause_at(monkeypatch, backup, "copy_stored_files")

    with in_thread(app, lambda: backup.create_backup(db.engine(), settings().storage_dir, tmp_path / "copy")):
        assert copying.wait(PATIENCE)
        cleanup.sweep()
        resume.set()

    assert path.exists()
    cleanup.sweep()
    assert not path.exists()


def test_a_restore_keeps_the_sweep_out_and_makes_the_files_its_own(app, database_kind, monkeypatch, tmp_path):
    leave()
    assert run(app, "backup", tmp_path / "copy").exit_code == 0
    with empty_app(database_kind, tmp_path) as restored, restored.app_context():
        get_storage().write_note(backup.SEAL_NOTE, b"of an earlier database")
        copied, resume = pause_at(monkeypatch, backup, "_restore_database")
        with in_thread(restored, lambda: backup.restore(db.engine(), settings().storage_dir, tmp_path / "copy")):
            assert copied.wait(PATIENCE)
            age_all_files()
            with file_lock.exclude_backups(db.engine(), settings().storage_dir) as may_remove:
                pass  # its connection must be back in the pool before the restore replaces that
            resume.set()

        assert (may_remove, len(get_storage().list_names())) == (False, 11)
        cleanup.sweep()
        assert len(get_storage().list_names()) == 10


@pytest.mark.parametrize("has_a_file", [False, True])
def test_another_database_removes_nothing(app, database_kind, tmp_path, caplog, has_a_file):
    age_all_files()
    names = get_storage().list_names()
    with empty_app(database_kind, tmp_path) as other, other.app_context():
        backup.upgrade_schema(db.engine())
        if has_a_file:
            seal_another_file(11)
        storage.init_app(other, app.extensions["storage"])

        cleanup.sweep()

    assert get_storage().list_names() == names
    assert [record.levelname for record in caplog.records if record.name == cleanup.__name__] == ["WARNING"]


def test_an_older_database_stops_all_sweeps_until_the_note_is_deleted(app, database_kind, tmp_path):
    assert run(app, "backup", tmp_path / "copy").exit_code == 0
    seal_another_file(11)
    cleanup.sweep_if_due()
    age_all_files()
    with empty_app(database_kind, tmp_path) as older, older.app_context():
        assert run(older, "restore", tmp_path / "copy").exit_code == 0
        storage.init_app(older, app.extensions["storage"])
        cleanup.sweep_if_due()
        seal_another_file(12)
        cleanup.sweep_if_due()
        cleanup.sweep()
    age_all_files()

    cleanup.sweep()  # nor may the newer database remove the file that the older one has stored
    assert len(get_storage().list_names()) == 12

    get_storage().remove_note(backup.SEAL_NOTE)
    cleanup.sweep()
    assert len(get_storage().list_names()) == 11
    assert get_storage().is_intact(hashlib.sha256(ELEVENTH).hexdigest())


@pytest.mark.parametrize(("count", "remaining"), [(11, 0), (12, 12)])
def test_too_many_leftovers_are_taken_for_a_wrong_database(count, remaining):
    paths = [leave(bytes([number])) for number in range(count)]

    cleanup.sweep()

    assert sum(path.exists() for path in paths) == remaining


def test_a_worker_that_does_not_know_the_schema_removes_nothing(database_kind, tmp_path):
    with empty_app(database_kind, tmp_path) as newer, newer.app_context():
        backup.upgrade_schema(db.engine())
        seal_another_file(1)
        first = leave()
        cleanup.sweep()
        second = leave(b"Ett till")
        with db.new_transaction() as session:
            session.execute(text("UPDATE alembic_version SET version_num = '999'"))

        cleanup.sweep()

    assert (first.exists(), second.exists()) == (False, True)
