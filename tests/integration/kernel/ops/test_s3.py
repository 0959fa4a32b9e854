"""An association with its files in a real, versioned bucket: backup, erasure, checks, outages."""

import io
import shutil
from dataclasses import replace

import pytest
from sqlalchemy import select

from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.documents.files.models import FileVersion
from app.documents.screening.models import FileScan
from app.documents.screening.services.scan_job import scan_next_file
from app.documents.sealing import services as sealing
from app.documents.sealing.services import export_job, keys
from app.imports.existing_data.services import progress
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.core.state_machine import JobState
from app.kernel.database import audit_chain, db, outages
from app.kernel.database.s3_storage import S3Storage
from app.kernel.database.storage import StorageUnavailableError, get_storage
from app.kernel.health.checks import check_files
from app.kernel.health.conditions import HealthState
from app.kernel.mail import outbox
from app.kernel.mail.delivery import deliver_next
from app.kernel.mail.transport import FolderMailer
from app.kernel.ops import backup, cleanup, file_lock
from app.records.erasure import services as erasure
from app.site.search.models import SearchFile
from app.site.search.services.file_indexer import read_next_file
from tests.integration.records.erasure.conftest import GROUND
from tests.support import s3
from tests.support.installations import empty_app, run, store

pytestmark = [pytest.mark.s3, pytest.mark.thorough(reason="it changes seldom, and starts programs of its own")]

CONTENT = b"Diagnos: Hittepasjukan"


def use_bucket(app, bucket, monkeypatch):
    monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], s3=bucket))
    monkeypatch.setitem(app.extensions, "storage", S3Storage(bucket))


@pytest.fixture
def link(app, office, monkeypatch):
    with s3.open_link(s3.create_bucket(versioned=True)) as link:
        use_bucket(app, link.config, monkeypatch)
        yield link


@pytest.fixture
def upload(link, db_session, office, director):
    case = register_cases.open_case(db_session, actor=director, heading="Fråga om en insats")
    facts = {"direction": "in", "dated": "2017-02-14", "counterpart": "Petra", "content": "Intyg"}
    return lambda: office.post(
        f"/diarium/{case.id}/ny-handling", data={**facts, "file": (io.BytesIO(CONTENT), "a.txt")}
    )


@pytest.fixture
def file(upload, db_session):
    upload()
    version = db_session.scalars(select(FileVersion).filter_by(filename="a.txt")).one()
    db_session.commit()
    return version


def read_files(app):
    storage = app.extensions["storage"]
    return {name: storage.get(name) for name in storage.list_names()}


@pytest.mark.sqlite_only  # tests/server/test_nodes.py restores and backs up on PostgreSQL
def test_an_association_moves_from_disk_to_s3_and_back(app_with_files, tmp_path, database_kind, monkeypatch):
    assert run(app_with_files, "backup", tmp_path / "from-disk").exit_code == 0

    with empty_app(database_kind, tmp_path / "s3") as on_s3:
        use_bucket(on_s3, s3.create_bucket(versioned=True), monkeypatch)
        restored = run(on_s3, "restore", tmp_path / "from-disk", "--verify")
        assert restored.exit_code == 0, restored.output
        assert read_files(on_s3) == read_files(app_with_files)
        assert list((tmp_path / "s3").glob("**/files/??")) == []
        with on_s3.app_context(), db.new_transaction() as session:
            store(session, 11)
        assert run(on_s3, "backup", tmp_path / "from-s3").exit_code == 0
        with on_s3.app_context():
            assert backup.read_last_backup()["target"] == str(tmp_path / "from-s3")

    with empty_app(database_kind, tmp_path / "disk") as on_disk:
        restored = run(on_disk, "restore", tmp_path / "from-s3", "--verify")
        assert restored.exit_code == 0, restored.output
        assert read_files(on_disk) == read_files(on_s3)
        assert len(read_files(on_disk)) == 11


def test_an_erasure_removes_every_version_once_backup_and_outage_are_over(
    link, file, db_session, director, tmp_path, database_kind
):
    key = f"{file.sha256[:2]}/{file.sha256}"
    get_storage().write_unverified(file.sha256, io.BytesIO(CONTENT))
    record_id = db_session.scalars(select(Record.id).filter_by(content="Intyg")).one()
    erasure.erase_record(db_session, actor=director, record_id=record_id, ground=GROUND)
    db_session.commit()
    other_node = tmp_path if database_kind == "postgresql" else settings().storage_dir

    with file_lock.hold_files(db.engine(), other_node):
        cleanup.run_pending_cleanups()
    with link.cut(), pytest.raises(StorageUnavailableError):
        cleanup.run_pending_cleanups()
    assert s3.list_versions(link.config).count(key) == 2

    cleanup.run_pending_cleanups()

    assert key not in s3.list_versions(link.config)
    assert audit_chain.verify(db_session).findings == ()


@pytest.mark.sqlite_only
def test_pages_answer_503_during_an_outage_and_save_nothing(link, upload, office, db_session):
    with link.cut():
        refused = upload()
    assert refused.status_code == 503
    assert outages.STORAGE_MESSAGE in refused.words
    assert db_session.scalar(select(Record).filter_by(content="Intyg")) is None

    assert upload().status_code in {302, 303}

    record = db_session.scalars(select(Record).filter_by(content="Intyg")).one()
    file_id = db_session.scalars(select(FileVersion.id).filter_by(filename="a.txt")).one()
    address = f"/diarium/{record.case_id}/handling/{record.serial}/fil/{file_id}"
    with link.cut():
        assert office.get(address).status_code == 503
        assert office.get("/diarium").status_code == 200
    assert office.get(address).data == CONTENT


@pytest.mark.sqlite_only
def test_background_work_waits_out_an_outage(link, file, db_session, tmp_path, clock):
    store(db_session, 1)  # an annex, which is scanned
    export = sealing.request_pdf(db_session, source=file, sealed=False)
    facts = {"heading": "Kallelse", "body": "", "subject_type": "x", "subject_id": 1}
    message = outbox.queue_mail(
        db_session, recipient="siv@example.se", attachments=[outbox.to_attachment(file)], **facts
    )
    db_session.commit()
    mailer = FolderMailer(tmp_path)

    with link.cut():
        assert export_job.run_next_export()
        while deliver_next(settings(), mailer):
            pass
        for work in (scan_next_file, read_next_file, audit_chain.run_nightly_check):
            with pytest.raises(StorageUnavailableError):
                work()

    db_session.expire_all()
    assert export.state is JobState.QUEUED
    assert (message.attempts, message.sent_at, message.failed_at) == (0, None, None)
    assert db_session.scalars(select(SearchFile.attempts)).all() == [0]
    assert db_session.scalar(select(FileScan)) is None
    assert audit_chain.get_last_check(db_session) is None
    db_session.commit()
    clock.move(minutes=1)
    assert deliver_next(settings(), mailer)
    db_session.refresh(message)
    assert message.sent_at is not None


@pytest.mark.sqlite_only
def test_check_and_backup_ask_the_bucket(app, link, file, tmp_path):
    (result,) = check_files()
    assert (result.state, result.advice) == (HealthState.OK, "")
    assert link.config.bucket in result.sentence

    with link.cut():
        (result,) = check_files()
        refused = run(app, "backup", tmp_path / "kopia")
    assert (result.state, "KLUBBA_S3_URL" in result.advice) == (HealthState.STOPPED, True)
    assert (refused.exit_code, list(tmp_path.iterdir())) == (1, [])
    assert "Fillagringen svarar inte." in refused.output

    get_storage().remove(file.sha256)
    (result,) = check_files()
    assert (result.state, "a.txt" in result.sentence) == (HealthState.STOPPED, True)
    assert "Är KLUBBA_S3_BUCKET rätt?" in run(app, "backup", tmp_path / "kopia").output


@pytest.mark.sqlite_only
def test_import_progress_is_stored_in_the_bucket(link, db_session):
    counter = progress.Progress(db_session, 7, 100)
    for _ in range(50):
        counter.advance()

    assert progress.count_done(7) == 50
    assert s3.list_versions(link.config).count(".move-7") == 2
    db_session.commit()
    assert ".move-7" not in s3.list_versions(link.config)


@pytest.mark.sqlite_only
def test_a_node_without_the_associations_seal_makes_none_of_its_own(link, tmp_path):
    first = keys.get_seal_key("Älvbygden")
    folder = settings().storage_dir.parent / "seal"
    shutil.move(folder, tmp_path / "seal")

    with pytest.raises(DomainError, match=r"sealing\.other_authority"):
        keys.get_seal_key("Älvbygden")
    assert [result.state for result in sealing.check_health()] == [HealthState.STOPPED]

    shutil.copytree(tmp_path / "seal", folder)
    assert keys.get_seal_key("Älvbygden").certificate == first.certificate
    assert [result.state for result in sealing.check_health()] == [HealthState.OK]


def test_the_sweep_removes_every_version_of_a_day_old_leftover(link, file, monkeypatch):
    leftover = get_storage().put(b"Intyg")
    key = f"{leftover[:2]}/{leftover}"
    cleanup.sweep()
    assert key in s3.list_versions(link.config)

    monkeypatch.setattr(cleanup, "_LEFTOVER_AGE", -60)  # a bucket's times cannot be set
    with link.cut(), pytest.raises(StorageUnavailableError):
        cleanup.sweep()
    cleanup.sweep()

    assert key not in s3.list_versions(link.config)
    assert get_storage().get(file.sha256) == CONTENT
