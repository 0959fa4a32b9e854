"""The fleet's worker notices new work, rests when there is none, and is stopped by no one."""

import sqlite3
import threading
import time
from contextlib import closing, contextmanager

import pytest
from sqlalchemy import event

from app import create_app
from app.fleet.worker import FleetWorker
from app.kernel.database import db
from app.kernel.database.changes import read_change_mark
from app.kernel.health import conditions
from app.kernel.mail import outbox
from tests.support import people


@contextmanager
def working(fleet, monkeypatch):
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
        outbox.queue_mail(
            session,
            recipient="a@b.example",
            heading="Hej",
            body="Hej",
            subject_type="t",
            subject_id=1,
        )


def test_a_locked_database_holds_up_nobody_and_an_idle_one_is_left_alone(fleet, monkeypatch):
    locked = fleet.create("a-locked")
    fleet.write("b-missing")
    mail = fleet.create("c").parent / "mail"
    app = create_app(fleet.list_tenants()[-1].settings)

    with closing(sqlite3.connect(locked)) as holder, working(fleet, monkeypatch) as worker:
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
