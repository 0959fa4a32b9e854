"""The fleet's worker notices new work, idles without it, and no tenant can block it."""

import sqlite3
import threading
import time
from contextlib import closing, contextmanager

import pytest
from flask import current_app
from sqlalchemy import event, text

from app import create_app
from app.fleet.worker import FleetWorker, _choose_poll_gap, _Task
from app.kernel.database import bell, db
from app.kernel.health import conditions, heartbeat
from app.kernel.jobs import worker as jobs
from app.kernel.jobs.changes import read_change_mark
from app.kernel.mail import outbox
from app.kernel.ops import schema
from tests.support import database, people


@contextmanager
def running_worker(fleet, monkeypatch, pause=0.02):
    stop = threading.Event()
    worker = FleetWorker(fleet.list_tenants(), stop, pause=pause)
    monkeypatch.setattr(conditions.health_checks, "_subscribers", [])  # some ask the network
    thread = threading.Thread(target=worker.run)
    thread.start()
    try:
        yield worker
    finally:
        stop.set()
        thread.join()


class OnlyJobs(list):
    """Stands in for a hook, and ignores the jobs that the packages subscribe."""

    def subscribe(self, _job):
        pass


def wait_until(condition):
    deadline = time.monotonic() + 45  # sooner than any timer of the worker's
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def queue_mail(app):
    with app.app_context(), db.new_transaction() as session:
        people.make_association(session)
        outbox.queue_mail(session, recipient="a@b.example", heading="Hej", body="Hej", subject_type="t", subject_id=1)


@pytest.mark.thorough(reason="it changes seldom, and starts programs of its own")
def test_a_locked_database_holds_up_nobody_and_an_idle_one_is_left_alone(fleet, monkeypatch):
    locked = fleet.create("a-locked")
    fleet.write("b-missing")
    mail = fleet.create("c").parent / "mail"
    app = create_app(fleet.list_tenants()[-1].settings)

    with closing(sqlite3.connect(locked)) as holder, running_worker(fleet, monkeypatch) as worker:
        holder.execute("BEGIN IMMEDIATE")
        for count in (1, 2):
            queue_mail(app)
            wait_until(lambda count=count: len(list(mail.glob("*.eml"))) == count)
        holder.rollback()

        statements = []
        engine = worker.apps["c"].extensions["engine"]
        event.listen(engine, "before_cursor_execute", lambda *_: statements.append(1))

        def is_resting():
            statements.clear()
            time.sleep(0.5)
            return not statements

        wait_until(is_resting)
    app.extensions["engine"].dispose()


def test_backlogs_are_worked_off_without_rest_and_in_turns(fleet, monkeypatch):
    names, done = ["a", "b"], []
    for name in names:
        fleet.create(name)
    monkeypatch.setattr("app.fleet.worker._SLOTS", 1)

    def job():
        if len(done) < 5:  # the other has work left, and must be back in line
            wait_until(lambda: started and len(started[0].get_slots(job)._line) == len(names))
        done.append(current_app.extensions["settings"].storage_dir)
        return done.count(done[-1]) < 3

    started = []
    monkeypatch.setattr(jobs, "long_jobs", OnlyJobs([job]))
    with running_worker(fleet, monkeypatch) as worker:
        started.append(worker)
        wait_until(lambda: len(done) >= 6)

    assert done[0] != done[1]
    assert done[:6] == done[:2] * 3


def test_the_bell_wakes_one_association_between_two_polls(fleet, monkeypatch):
    for name in ("a", "b"):
        fleet.create(name)
    called = []
    monkeypatch.setattr(jobs, "awaited_jobs", OnlyJobs([lambda: called.append(current_app._get_current_object())]))
    monkeypatch.setattr(jobs, "long_jobs", OnlyJobs())

    with running_worker(fleet, monkeypatch, pause=3600) as worker:  # the first poll of b comes after 12 minutes
        with worker.apps["b"].app_context(), db.new_transaction() as session:
            bell.ring_after_commit(session)
        wait_until(lambda: worker.apps["b"] in called)


@pytest.mark.both_databases
def test_the_change_mark_follows_a_write(db_session):
    before = read_change_mark()
    time.sleep(0.02)  # a file's time has steps of some milliseconds

    people.make_association(db_session)
    db_session.commit()

    wait_until(lambda: read_change_mark() != before)


@pytest.mark.postgres
def test_a_heartbeat_is_no_change_on_postgresql(make_app):
    app = make_app(database_url=database.create_postgresql("klubba_heartbeats"), pool_size=1)
    schema.migrate(app.extensions["engine"])
    marks = []
    with app.app_context():
        for _ in range(2):
            with db.new_transaction() as session:
                heartbeat.record(session, heartbeat.HeartbeatSource.WORKER)
                session.execute(text("SELECT pg_stat_force_next_flush()"))
            marks.append(read_change_mark())
    database.drop_postgresql("klubba_heartbeats")

    assert marks[0] == marks[1] > 0


def test_task_runs_after_a_change_and_then_backs_off():
    task, starts = _Task("kind", print), []

    for now in range(1, 3000):
        if task.is_due(now, changed_at=2500 if now > 2500 else 0):
            starts.append(now)
            task.started_at = now

    assert starts == [1, 61, 366, 1266, 2166, 2501, 2561, 2866]


@pytest.mark.parametrize(("pause", "gaps"), [(5, [5, 5, 10, 10, 30]), (50, [50, 50, 100, 100, 100])])
def test_a_quiet_association_is_polled_less_often(pause, gaps):
    assert [_choose_poll_gap(pause, quiet=seconds) for seconds in (0, 60, 61, 300, 301)] == gaps
