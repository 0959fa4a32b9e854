"""The worker records heartbeats, and missing ones are reported."""

import pytest
from sqlalchemy import event
from sqlalchemy.orm import Session

from app.kernel.core.hooks import Hook
from app.kernel.database.audit_log import AuditEntry
from app.kernel.health import heartbeat
from app.kernel.health.conditions import HealthState
from app.kernel.jobs import worker
from app.kernel.mail.transport import create_mailer


@pytest.fixture
def run_heartbeat_round(app, db_session, monkeypatch):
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


def test_health_page_reports_a_missing_heartbeat(client, run_heartbeat_round, clock):
    run_heartbeat_round()
    clock.move(minutes=4)
    assert client.get("/halsa").text == "ok\n"

    clock.move(minutes=2)
    assert client.get("/halsa").text.startswith("ok\nBakgrundsarbetet har inte hörts av sedan 2017")

    run_heartbeat_round()
    assert client.get("/halsa").text == "ok\n"


def test_never_started_worker_is_reported_once_there_is_work(db_session, clock):
    assert heartbeat.worker_health(db_session, None).state is HealthState.OK

    subject_fields = {"subject_type": "x", "subject_id": 1, "details": {}, "user_id": None}
    action_fields = {"actor_name": "Maj", "action": "x.done", "sentence": "gjorde något"}
    db_session.add(AuditEntry(at=clock.move(), **subject_fields, **action_fields))
    clock.move(minutes=6)
    health = heartbeat.worker_health(db_session, None)
    assert health.state is HealthState.STOPPED
    assert "har aldrig varit igång" in health.sentence


def test_check_interval_backs_off_while_a_component_is_stopped():
    assert [heartbeat.minutes_until_next_check(rounds) for rounds in range(7)] == [15, 1, 2, 4, 8, 15, 15]


def test_throttled_task_is_skipped_within_its_interval(db_session):
    calls = []

    def work(session):
        calls.append(session)

    for seconds in (60, 60, 0):
        worker.throttle(work, seconds)(db_session)

    assert len(calls) == 2


def test_resting_task_opens_no_transaction(db_session):
    db_session.commit()
    task = worker.throttle(heartbeat.record_worker_alive)
    transactions = []

    def note(session, _transaction):
        transactions.append(session)

    event.listen(Session, "after_transaction_create", note)
    try:
        for _ in range(3):
            worker.run_in_transaction(task)
    finally:
        event.remove(Session, "after_transaction_create", note)

    assert len(set(transactions)) == 1
