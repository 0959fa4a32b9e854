"""The worker rests only when it has nothing to do, and what a person waits for goes first.

Its pause is an hour here, so whatever happens did not wait for the next round.
"""

import threading
from contextlib import contextmanager
from functools import partial

import pytest
from sqlalchemy import select

from app.association.inbox.services import fetch_job
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import KALLELSE
from app.documents.sealing import services as sealing
from app.documents.sealing import wiring as sealing_jobs
from app.documents.sealing.models import PdfExport
from app.kernel.core.state_machine import JobState
from app.kernel.database import bell
from app.kernel.jobs import worker
from app.kernel.mail import outbox

TIMEOUT = 45  # seconds; only a failing test waits so long


@pytest.fixture
def running(app, db_session, monkeypatch):
    """``running(awaited=…, backlog=…)`` runs a worker that has only these jobs."""

    @contextmanager
    def run(*, awaited=(), backlog=()):
        monkeypatch.setattr(worker, "periodic_tasks", [])
        monkeypatch.setattr(worker, "awaited_jobs", awaited)
        monkeypatch.setattr(worker, "long_jobs", backlog)
        db_session.commit()
        stop = threading.Event()
        arguments = stop, app, app.extensions["settings"]
        thread = threading.Thread(target=worker.run_until, args=arguments, kwargs={"pause": 3600})
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()

    return run


@pytest.mark.parametrize("lane", ["awaited", "backlog"])
def test_a_job_is_called_until_it_has_nothing_to_do(running, lane):
    answers, is_idle = [True, True, False, True], threading.Event()

    def job():
        if not (answer := answers.pop(0)):
            is_idle.set()
        return answer

    with running(**{lane: [job]}):
        assert is_idle.wait(TIMEOUT)

    assert answers == [True]


def test_a_job_that_raises_rests(db_session, caplog):
    calls = []

    def job():
        calls.append(1)
        raise RuntimeError

    worker.work_until_idle(lambda: worker.run_job(job), threading.Event(), worker.Precedence(), is_awaited=False)

    assert len(calls) == len(caplog.records) == 1


def test_every_real_job_rests_when_there_is_nothing_to_do(db_session):
    assert not any(job() for job in (*worker.awaited_jobs, *worker.long_jobs))


def test_the_bell_wakes_a_resting_worker(running, db_session):
    calls = threading.Semaphore(0)

    with running(awaited=[calls.release]):
        assert calls.acquire(timeout=TIMEOUT)
        bell.ring_after_commit(db_session)
        db_session.commit()
        assert calls.acquire(timeout=TIMEOUT)


def test_an_email_rings_the_bell_once_it_is_committed(app, db_session):
    listener = bell.Listener(app.extensions["settings"])
    with db_session.begin_nested():
        listener.has_rung()
        outbox.queue_mail(db_session, recipient="a@b.example", heading="H", body="B", subject_type="t", subject_id=1)
    assert not listener.has_rung()

    db_session.commit()

    assert [listener.has_rung(), listener.has_rung()] == [True, False]


@pytest.mark.parametrize(("longest_hold", "expected"), [(TIMEOUT, ["awaited", "backlog"]), (0, ["backlog", "awaited"])])
def test_the_backlog_gives_way_to_an_awaited_job_but_not_for_ever(longest_hold, expected):
    done, stop, precedence = [], threading.Event(), worker.Precedence(longest_hold)
    arguments = lambda: done.append("backlog"), stop, precedence
    backlog = threading.Thread(target=worker.work_until_idle, args=arguments, kwargs={"is_awaited": False})

    def awaited():
        backlog.start()
        backlog.join(0.1 if longest_hold else TIMEOUT)
        done.append("awaited")

    worker.work_until_idle(awaited, stop, precedence, is_awaited=True)
    backlog.join()

    assert done == expected


def test_post_waits_neither_for_its_turn_to_start_nor_for_an_awaited_job(running, monkeypatch):
    assert fetch_job.fetch_post in worker.punctual_jobs
    is_converting, is_fetched, batches = threading.Event(), threading.Event(), [False, True]
    monkeypatch.setattr(worker, "Precedence", partial(worker.Precedence, 3600))

    def convert():
        is_converting.set()
        is_fetched.wait(2 * TIMEOUT)

    def fetch():
        is_converting.wait(TIMEOUT)
        return batches.pop() or is_fetched.set()

    monkeypatch.setattr(worker, "punctual_jobs", {fetch})
    with running(awaited=[convert], backlog=[bool, fetch]):
        assert is_fetched.wait(TIMEOUT)


def queue_pdfs(session, count):
    names = {"kind": "protokoll", "title": "Protokoll", "filename": "Protokoll.docx", "media_type": DOCX}
    sources = [
        files.store(session, actor=None, content=files.read_disk_template(KALLELSE), **names) for _ in range(count)
    ]
    return [sealing.request_pdf(session, source=source, sealed=False) for source in sources]


def list_tries(session):
    tries = session.scalars(select(PdfExport.tries).order_by(PdfExport.id)).all()
    session.commit()
    return tries


def test_asking_for_a_queued_pdf_puts_it_first_and_wakes_the_worker(app, db_session, clock, monkeypatch):
    monkeypatch.setenv("PATH", "")  # without LibreOffice, an attempt ends at once
    *backlog, wanted = queue_pdfs(db_session, 3)
    db_session.commit()
    listener = bell.Listener(app.extensions["settings"])
    assert not sealing_jobs.make_awaited_pdf()

    assert sealing.request_pdf(db_session, source=wanted.source, sealed=False, is_awaited=True) is wanted
    db_session.commit()

    assert listener.has_rung()
    assert sealing_jobs.make_awaited_pdf()
    assert [tries > 0 for tries in list_tries(db_session)] == [False, False, True]
    assert [export.is_awaited for export in backlog] == [False, False]


def test_pdfs_that_cannot_be_made_are_not_tried_again_at_once(db_session, clock, monkeypatch):
    monkeypatch.setenv("PATH", "")
    queue_pdfs(db_session, 3)
    db_session.commit()

    assert [sealing_jobs.make_backlog_pdf() for _ in range(2)] == [True, False]


def test_the_office_can_take_a_pdf_out_of_the_backlog(db_session, office):
    [export] = queue_pdfs(db_session, 1)
    address = f"/pdf/{export.id}"
    assert "Skapa PDF:en nu" in office.get(address).words

    office.post(address)

    db_session.refresh(export)
    assert (export.state, export.is_awaited) == (JobState.QUEUED, True)
    assert "Skapa PDF:en nu" not in office.get(address).words
