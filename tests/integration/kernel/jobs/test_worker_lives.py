"""The worker records heartbeats, and missing ones are reported."""

from __future__ import annotations

import pytest

from app.kernel.core.hooks import Hook
from app.kernel.database.audit_log import AuditEntry
from app.kernel.health import heartbeat
from app.kernel.health.conditions import HealthState
from app.kernel.jobs import worker
from app.kernel.mail.transport import create_mailer


@pytest.fixture
def work(app, db_session, monkeypatch):
    """Return a function that runs a worker round with only the heartbeat task."""
    rounds = Hook()
    rounds.subscribe(heartbeat.record_worker_alive)
    monkeypatch.setattr(worker, "periodic_tasks", rounds)
    monkeypatch.setattr(worker, "long_jobs", Hook())

    def do():
        db_session.commit()
        settings = app.extensions["settings"]
        worker.run_round(settings, create_mailer(settings))
        db_session.expire_all()

    return do


def test_a_worker_that_falls_silent_is_told_by_the_health_page(client, work, clock):
    work()
    clock.move(minutes=4)
    assert client.get("/halsa").text == "ok\n"

    clock.move(minutes=2)
    assert client.get("/halsa").text.startswith("ok\nBakgrundsarbetet har inte hörts av sedan 2017")

    work()
    assert client.get("/halsa").text == "ok\n"


def test_a_worker_that_nobody_started_is_told_once_there_is_work(db_session, clock):
    assert heartbeat.worker_health(db_session, None).state is HealthState.OK

    about = {"subject_type": "x", "subject_id": 1, "details": {}, "user_id": None}
    done = {"actor_name": "Maj", "action": "x.done", "sentence": "gjorde något"}
    db_session.add(AuditEntry(at=clock.move(), **about, **done))
    clock.move(minutes=6)
    line = heartbeat.worker_health(db_session, None)
    assert line.state is HealthState.STOPPED
    assert "har aldrig varit igång" in line.sentence


def test_one_looks_soon_again_while_something_stands_still():
    assert [heartbeat.minutes_until_next_check(rounds) for rounds in range(7)] == [
        15,
        1,
        2,
        4,
        8,
        15,
        15,
    ]


def test_costly_work_is_left_out_of_the_rounds_between(db_session):
    done = []

    def work(session):
        done.append(session)

    for seconds in (60, 60, 0):
        worker.throttle(work, seconds)(db_session)

    assert len(done) == 2
