"""The worker makes archival PDFs: sealed, once, again after it was killed, or says why not."""

import errno
import subprocess
import sys

import page
import pytest
from sqlalchemy import func, select

from app.documents.files import services as files
from app.documents.files.models import FileVersion
from app.documents.pdf.libreoffice import ConversionTimeoutError
from app.documents.sealing import queries, services
from app.documents.sealing.models import PdfExport
from app.documents.sealing.routes import sealing_tasks
from app.documents.sealing.services import export_job
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.state_machine import JOB_FAILED_MESSAGE, MAX_ATTEMPTS, RETRY_DELAY, JobState
from app.kernel.database import audit_log
from app.kernel.jobs import worker
from app.kernel.jobs.job_queue import LEASE_DURATION, LeaseLost

pytestmark = [pytest.mark.libreoffice, pytest.mark.slow]


def run_export(db_session, export: PdfExport) -> PdfExport:
    db_session.commit()
    assert export_job.run_next_export()
    db_session.expire_all()
    return export


def test_a_document_becomes_a_sealed_pdf_that_everybody_can_check(db_session, store, tmp_path):
    source = store()

    export = run_export(db_session, services.request_pdf(db_session, source=source, sealed=True))

    assert (export.state, export.tries, export.state_word) == (JobState.DONE, 1, "Klar")
    stored = export.file_version
    assert stored.filename == "Bevis om anslag.pdf"
    assert stored.data["source_sha256"] == source.sha256
    content = files.read_content(stored)
    for profile in ("2b", "ua1"):
        report = page.validate_pdf_bytes(content, profile=profile)
        assert not report.failures
    check = services.check_seal(content)
    assert (check.valid, check.whole, check.fault) == (True, True, "")
    assert check.signer == "Samordningsförbundet Älvbygden"
    assert check.at == export.finished_at
    file = tmp_path / "fil.pdf"
    file.write_bytes(content)
    pdfsig_output = subprocess.run(["pdfsig", file], capture_output=True, text=True, check=False).stdout
    assert "Signature is Valid." in pdfsig_output
    assert "Total document signed" in pdfsig_output
    assert "ETSI.CAdES.detached" in pdfsig_output
    log_text = db_session.scalars(
        select(audit_log.AuditEntry.sentence).where(audit_log.AuditEntry.action == "sealing.sealed")
    ).one()
    assert log_text == ("förseglade Bevis om anslag.pdf med sigill av Samordningsförbundet Älvbygden")


def test_without_a_seal_it_is_only_made(db_session, store):
    export = run_export(db_session, services.request_pdf(db_session, source=store(), sealed=False))

    content = files.read_content(export.file_version)
    assert page.is_pdf_compliant_bytes(content, profile="2b")
    assert services.check_seal(content).fault == "Filen har inget sigill."
    db_session.commit()
    assert not export_job.run_next_export()


def test_asking_again_gives_the_same_export_before_and_after_it_is_made(db_session, store):
    source = store()
    export = services.request_pdf(db_session, source=source, sealed=True)

    assert services.request_pdf(db_session, source=source, sealed=True) is export
    run_export(db_session, export)

    assert export.state is JobState.DONE
    assert export.file_version is not None
    assert services.request_pdf(db_session, source=source, sealed=True) is export
    assert db_session.scalar(select(func.count()).select_from(PdfExport)) == 1


def test_the_worker_makes_it_in_its_round(db_session, app, store, monkeypatch):
    # Another package's work may not run here: it has its own tests.
    monkeypatch.setattr(worker, "long_jobs", [f for f in worker.long_jobs if "pdf" in f.__name__])
    monkeypatch.setattr(worker, "periodic_tasks", [])
    export = services.request_pdf(db_session, source=store(), sealed=True)
    db_session.commit()

    worker.run_round(app.extensions["settings"], worker.create_mailer(app.extensions["settings"]))

    db_session.expire_all()
    assert export.state is JobState.DONE


def test_two_workers_never_make_the_same_one(db_session, store, clock):
    export = services.request_pdf(db_session, source=store(), sealed=False)
    db_session.commit()
    first = export_job.export_queue.claim_next()
    assert export_job.export_queue.claim_next() is None

    clock.move(minutes=LEASE_DURATION.seconds // 60)
    second = export_job.export_queue.claim_next()
    assert (first.number, second.number) == (1, 2)
    export_job._run_export(second)
    with pytest.raises(LeaseLost):
        export_job._run_export(first)

    db_session.expire_all()
    assert (export.state, export.tries) == (JobState.DONE, 2)
    stored = select(func.count()).select_from(FileVersion)
    assert db_session.scalar(stored) == 2  # the source and one PDF


def test_worker_that_lost_its_lease_records_no_failure(db_session, store, clock, monkeypatch):
    export = services.request_pdf(db_session, source=store(), sealed=False)
    db_session.commit()

    def late(_content, **_):
        clock.move(minutes=LEASE_DURATION.seconds // 60)
        export_job.export_queue.claim_next()
        raise DomainError("sealing.not_sealed")

    monkeypatch.setattr(export_job, "to_archival_pdf", late)
    assert export_job.run_next_export()

    db_session.expire_all()
    assert (export.state, export.tries) == (JobState.RUNNING, 2)


@pytest.mark.parametrize(
    ("error", "expected_reason"),
    [
        (RuntimeError("trasig"), JOB_FAILED_MESSAGE),
        (ConversionTimeoutError("documents.pdf_too_slow"), "Filen tog för lång tid att göra om till PDF."),
    ],
    ids=["by chance", "too slow"],
)
def test_transient_error_is_retried_and_then_fails(db_session, store, clock, monkeypatch, error, expected_reason):
    export = services.request_pdf(db_session, source=store(), sealed=False)
    db_session.commit()
    real_convert = export_job.to_archival_pdf

    def broken(*_, **__):
        raise error

    monkeypatch.setattr(export_job, "to_archival_pdf", broken)
    for _ in range(MAX_ATTEMPTS):
        assert export_job.run_next_export()
        assert not export_job.run_next_export()
        clock.move(seconds=RETRY_DELAY.seconds)
    db_session.expire_all()
    assert (export.state, export.failed_because) == (JobState.FAILED, expected_reason)

    services.retry_export(db_session, actor=None, export=export)
    monkeypatch.setattr(export_job, "to_archival_pdf", real_convert)
    run_export(db_session, export)
    with pytest.raises(DomainError, match=r"sealing\.not_failed"):
        services.retry_export(db_session, actor=None, export=export)

    assert (export.state, export.tries) == (JobState.DONE, MAX_ATTEMPTS + 1)


def test_without_libreoffice_all_wait_as_one_task_and_are_made_once_it_is_there(
    app, db_session, world, store, monkeypatch, tmp_path, clock
):
    exports = [services.request_pdf(db_session, source=store(), sealed=False) for _ in range(3)]
    with monkeypatch.context() as without:
        without.setenv("PATH", str(tmp_path))
        for _ in range(MAX_ATTEMPTS + 1):
            run_export(db_session, exports[0])
            assert not export_job.run_next_export()
            clock.move(seconds=RETRY_DELAY.seconds + 1)
    assert {export.state for export in exports} == {JobState.QUEUED}
    with app.test_request_context():
        actor = world.actor(world.director, Role.DIRECTOR)
        (task,) = sealing_tasks(db_session, actor, kernel_clock.today())
    assert task.text == "3 PDF:er väntar på servern"
    assert "LibreOffice inte är installerat" in task.rule

    db_session.commit()
    while export_job.run_next_export():
        pass

    db_session.expire_all()
    assert {export.state for export in exports} == {JobState.DONE}
    assert queries.list_failed_or_blocked(db_session) == []


def test_a_full_disk_is_waited_for_and_others_are_made_meanwhile(db_session, store, clock, monkeypatch):
    first, second = (services.request_pdf(db_session, source=store(), sealed=False) for _ in range(2))
    db_session.commit()

    def full(*_, **__):
        raise OSError(errno.ENOSPC, "No space left on device")

    with monkeypatch.context() as filled:
        filled.setattr(export_job, "to_archival_pdf", full)
        assert export_job.run_next_export()
    run_export(db_session, second)

    assert (first.state, second.state) == (JobState.QUEUED, JobState.DONE)
    assert first.trouble.startswith("Disken är full.")
    clock.move(seconds=RETRY_DELAY.seconds + 1)
    assert run_export(db_session, first).state is JobState.DONE


def test_one_that_kills_its_worker_every_time_is_given_up(db_session, store, clock):
    export = services.request_pdf(db_session, source=store(), sealed=False)
    db_session.commit()
    for _ in range(MAX_ATTEMPTS):
        assert export_job.export_queue.claim_next() is not None
        clock.move(minutes=LEASE_DURATION.seconds // 60)

    assert export_job.export_queue.claim_next() is None

    db_session.expire_all()
    assert (export.state, export.failed_because) == (JobState.FAILED, JOB_FAILED_MESSAGE)


def test_damaged_document_fails_the_export(db_session, store):
    export = run_export(db_session, services.request_pdf(db_session, source=store(b"ingen fil"), sealed=True))

    assert export.state is JobState.FAILED
    assert "Den kan vara skadad" in export.failed_because


def test_a_seal_that_does_not_hold_is_not_kept(db_session, store, monkeypatch):
    broken = services.SealCheck(valid=False, fault="Sigillet är inte äkta.")
    monkeypatch.setattr(export_job, "check_seal", lambda _content: broken)

    export = run_export(db_session, services.request_pdf(db_session, source=store(), sealed=True))

    assert export.file_version is None
    assert "gick inte att försegla" in export.failed_because


def test_a_pdf_that_is_not_there_cannot_be_asked_for_again(db_session, world):
    with pytest.raises(NotFound):
        queries.get_export(db_session, 4711)
    with pytest.raises(NotFound):
        queries.get_export_for_update(db_session, 4711)


def test_a_killed_worker_leaves_nothing_half_made(db_session, app, store, clock, tmp_path):
    export = services.request_pdf(db_session, source=store(), sealed=True)
    db_session.commit()
    settings = app.extensions["settings"]
    code = (
        "import os, sys\n"
        "from app import create_app\n"
        "from app.config import Settings\n"
        "from pathlib import Path\n"
        "from app.documents.sealing.services import export_job\n"
        "export_job._finish = lambda *_: os.kill(os.getpid(), 9)\n"
        "app = create_app(Settings(database_url=sys.argv[1], secret_key='x' * 40,"
        " storage_dir=Path(sys.argv[2])))\n"
        "with app.app_context():\n"
        "    export_job.run_next_export()\n"
    )
    killed = subprocess.run(
        [sys.executable, "-c", code, settings.database_url, str(settings.storage_dir)], check=False, capture_output=True
    )
    assert killed.returncode == -9, killed.stderr.decode()
    db_session.refresh(export)
    assert (export.state, export.file_version) == (JobState.RUNNING, None)
    db_session.commit()

    clock.stop(export.claimed_until)
    run_export(db_session, export)

    assert (export.state, export.tries) == (JobState.DONE, 2)


def test_without_a_key_the_pdf_waits_and_says_why(db_session, store, configure_seal, tmp_path):
    configure_seal(key_file=tmp_path / "borta")

    export = run_export(db_session, services.request_pdf(db_session, source=store(), sealed=True))

    assert (export.state, export.file_version) == (JobState.QUEUED, None)
    assert "nyckel" in export.trouble
