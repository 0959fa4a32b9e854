"""Work without a row to claim is still done once when two workers come to it together."""

import threading

from sqlalchemy import func, select

from app.kernel.database import audit_chain, db
from app.kernel.jobs import worker
from app.kernel.mail.outbox import OutboxMessage, queue_mail


def count(model):
    with db.new_session(read_only=True) as session:
        return session.scalar(select(func.count()).select_from(model))


def test_a_periodic_task_queues_its_mail_once(app, db_session, database_kind, monkeypatch):
    def run_worker():
        with app.app_context():
            worker._run_periodic_tasks()

    other = threading.Thread(target=run_worker)

    def remind(session):
        is_due = session.scalar(select(OutboxMessage.id)) is None
        if threading.current_thread() is not other:
            other.start()
            if database_kind == "postgresql":  # on SQLite it waits for this transaction
                other.join()
        if is_due:
            facts = {"heading": "Påminnelse", "body": "", "subject_type": "x", "subject_id": 1}
            queue_mail(session, recipient="siv@example.se", **facts)

    monkeypatch.setattr(worker, "periodic_tasks", [remind])

    worker._run_periodic_tasks()
    other.join()

    assert count(OutboxMessage) == 1


def test_the_nightly_check_is_stored_once(db_session, monkeypatch):
    verify = audit_chain.verify

    def verify_while_another_worker_does(session):
        monkeypatch.setattr(audit_chain, "verify", verify)
        audit_chain.run_nightly_check()
        return verify(session)

    monkeypatch.setattr(audit_chain, "verify", verify_while_another_worker_does)

    audit_chain.run_nightly_check()

    assert count(audit_chain.AuditCheck) == 1
