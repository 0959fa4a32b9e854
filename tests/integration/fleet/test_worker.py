"""The fleet's worker notices new work, idles without it, and no tenant can block it."""

import sqlite3
import threading
import time
from contextlib import closing, contextmanager

import pytest
from sqlalchemy import event, text

from app import create_app
from app.fleet.worker import FleetWorker, _Task
from app.kernel.database import db
from app.kernel.health import conditions, heartbeat
from app.kernel.jobs.changes import read_change_mark
from app.kernel.mail import outbox
from app.kernel.ops import schema
from tests.support import database, people


@contextmanager
def running_worker(fleet, monkeypatch):
    stop = threading.Event()
    worker = FleetWorker(fleet.list_tenants(), stop, pause=0.02)
    monkeypatch.setattr(conditions.health_checks, "_subscribers", [])  # some ask the network
    thread = threading.Thread(target=worker.run)
    thread.start()
    try:
        yield worker
    finally:
        stop.set()
        thread.join()


def wait_until(condition):
    deadline = time.monotonic() + 45  # sooner than any timer of the worker's
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def queue_mail(app):
    with app.app_context(), db.new_transaction() as session:
        people.make_association(session)
        outbox.queue_mail(session, recipient="a@b.example", heading="Hej", body="Hej", subject_type="t", subject_id=1)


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
