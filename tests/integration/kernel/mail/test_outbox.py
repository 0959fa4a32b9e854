"""Mail leaves after the commit, once, later when it has to, and never twice unrecognised."""

import os
import threading
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy import select, text

from app.association.accounts.models import Person
from app.kernel.core.hooks import Hook
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.jobs import worker
from app.kernel.mail import outbox
from app.kernel.mail.outbox import LEASE_DURATION, RETRY_DELAYS, OutboxMessage, queue_mail
from app.kernel.mail.transport import FolderMailer, create_mailer
from tests.support import processes, smtp
from tests.support.people import make_person
from tests.support.smtp import build_smtp_settings

STARTUP_TIMEOUT = 90  # seconds for a process to start on a busy machine
CALENDAR = "BEGIN:VCALENDAR\r\nMETHOD:REQUEST\r\nEND:VCALENDAR\r\n"


def queue_email(session, recipient="siv@example.se", **values):
    facts = {"heading": "Kallelse", "body": "Välkommen.", "subject_type": "x", "subject_id": 1}
    return queue_mail(session, recipient=recipient, **{**facts, **values})


def deliver_all(settings):
    mailer = create_mailer(settings)
    while worker.deliver_next(settings, mailer):
        pass


def reload_messages(session):
    session.expire_all()
    messages = session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)).all()
    session.commit()  # a worker waits for the lock of whoever reads without saying so
    return messages


def test_mail_of_a_rolled_back_transaction_never_leaves(app, db_session, tmp_path):
    with smtp.serving(tmp_path, security="starttls") as box:
        with pytest.raises(RuntimeError), db.committing(db_session):
            queue_email(db_session)
            raise RuntimeError
        deliver_all(build_smtp_settings(app, box))

    assert box.received == []


@pytest.mark.parametrize("security", ["starttls", "tls", "none"])
def test_a_queued_mail_arrives_whole_and_once(app, db_session, tmp_path, security, clock):
    sha256 = get_storage().put(b"%PDF-1.7 bytes")
    attachment = {"sha256": sha256, "filename": "Kallelse åäö.pdf", "media_type": "application/pdf"}
    message = queue_email(db_session, calendar=CALENDAR, calendar_method="REQUEST", attachments=[attachment])
    db_session.commit()
    with smtp.serving(tmp_path, security=security) as box:
        settings = build_smtp_settings(app, box, security)
        deliver_all(settings)
        deliver_all(settings)

    assert box.ids == [message.message_id]
    assert box.over_tls == [security != "none"]
    mail = box.received[0]
    assert (mail["To"], mail["Subject"]) == ("siv@example.se", "Kallelse")
    assert mail.get_body(("plain",)).get_content().strip() == "Välkommen."
    kinds = {part.get_content_type(): part for part in mail.walk()}
    assert kinds["text/calendar"].get_param("method") == "REQUEST"
    named = kinds["application/ics"]  # for programs that show attached files only
    assert named.get_filename() == "kalender.ics"
    assert named.get_content().decode() == kinds["text/calendar"].get_content()
    assert kinds["application/pdf"].get_content() == b"%PDF-1.7 bytes"
    assert kinds["application/pdf"].get_filename() == "Kallelse åäö.pdf"
    assert reload_messages(db_session)[0].sent_at is not None


@pytest.mark.parametrize("security", ["starttls", "tls"])
def test_a_server_with_a_strangers_certificate_gets_nothing(app, db_session, tmp_path, security, clock):
    queue_email(db_session)
    db_session.commit()
    (tmp_path / "other").mkdir()
    with (
        smtp.serving(tmp_path, security=security) as box,
        smtp.serving(tmp_path / "other", security=security) as stranger,
    ):
        deliver_all(replace(build_smtp_settings(app, box, security), smtp_ca_file=stranger.ca_file))

    assert box.received == []
    assert "CERTIFICATE_VERIFY_FAILED" in reload_messages(db_session)[0].last_error


@pytest.mark.parametrize("security", ["starttls", "tls"])
def test_a_certificate_for_another_name_is_refused(app, db_session, tmp_path, security, clock):
    queue_email(db_session)
    db_session.commit()
    with smtp.serving(tmp_path, security=security, name="mail.example.se") as box:
        deliver_all(build_smtp_settings(app, box, security))

    assert box.received == []
    assert "CERTIFICATE_VERIFY_FAILED" in reload_messages(db_session)[0].last_error


def test_a_server_without_tls_gets_nothing_when_tls_is_asked_for(app, db_session, tmp_path, clock):
    queue_email(db_session)
    db_session.commit()
    with smtp.serving(tmp_path, security="none") as box:
        deliver_all(build_smtp_settings(app, box, "starttls"))

    assert box.received == []
    assert "STARTTLS" in reload_messages(db_session)[0].last_error


def test_mail_waits_while_the_server_is_down_and_leaves_when_it_is_back(app, db_session, tmp_path, clock):
    queue_email(db_session)
    db_session.commit()
    with smtp.serving(tmp_path, security="none") as box:
        pass
    deliver_all(build_smtp_settings(app, box, "none"))
    waiting = reload_messages(db_session)[0]
    assert (waiting.attempts, waiting.sent_at) == (0, None)
    assert "tar inte emot förbindelser" in waiting.last_error

    with smtp.serving(tmp_path, security="none") as box:
        deliver_all(build_smtp_settings(app, box, "none"))
        assert box.received == []
        clock.move(minutes=5)
        deliver_all(build_smtp_settings(app, box, "none"))

    assert box.ids == [waiting.message_id]
    assert reload_messages(db_session)[0].last_error is None


def test_a_mail_that_is_always_put_off_is_given_up_and_says_why(app, db_session, tmp_path, clock):
    queue_email(db_session)
    db_session.commit()
    with smtp.serving(tmp_path, security="none") as box:
        box.answer = "451 Try later"
        for minutes in (0, *RETRY_DELAYS):
            clock.move(minutes=minutes)
            deliver_all(build_smtp_settings(app, box, "none"))

    given_up = reload_messages(db_session)[0]
    assert given_up.attempts == len(RETRY_DELAYS) + 1
    assert given_up.failed_at is not None
    assert "451 Try later" in given_up.last_error
    clock.move(days=30)
    assert outbox.claim_next(db_session) is None


def test_one_refused_mail_does_not_hold_the_others_up(app, db_session, tmp_path, clock):
    queue_email(db_session, attachments=[{"sha256": "0" * 64, "filename": "x", "media_type": "a/b"}])
    second = queue_email(db_session)
    db_session.commit()
    with smtp.serving(tmp_path, security="none") as box:
        deliver_all(build_smtp_settings(app, box, "none"))

    assert box.ids == [second.message_id]
    assert reload_messages(db_session)[0].last_error


def test_two_workers_never_take_the_same_mail(app, db_session, clock):
    for _ in range(40):
        queue_email(db_session)
    db_session.commit()
    taken: list[int] = []

    def work() -> None:
        while True:
            with app.app_context(), db.new_session() as session, db.committing(session):
                message = outbox.claim_next(session)
                if message is None:
                    return
                taken.append(message.id)

    threads = [threading.Thread(target=work) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    # A worker may find its row taken and stop; the rest is for the next round.
    assert len(taken) == len(set(taken))
    while (message := outbox.claim_next(db_session)) is not None:
        taken.append(message.id)
        db_session.commit()
    assert sorted(taken) == list(range(1, 41))


def test_a_leased_mail_is_left_alone_until_the_lease_is_over(db_session, clock):
    queue_email(db_session)
    assert outbox.claim_next(db_session) is not None
    db_session.commit()

    clock.move(seconds=LEASE_DURATION.total_seconds() - 1)
    assert outbox.claim_next(db_session) is None
    clock.move(seconds=1)
    assert outbox.claim_next(db_session) is not None


@pytest.mark.slow
def test_a_worker_killed_in_the_middle_of_sending_loses_nothing(app, db_session, tmp_path, clock):
    """kill -9 between the server's yes and our note of it: one repeated mail, same Message-ID."""
    messages = [queue_email(db_session), queue_email(db_session, "bo@example.se")]
    db_session.commit()
    settings = app.extensions["settings"]
    with smtp.serving(tmp_path, security="starttls") as box:
        box.hold = threading.Event()
        with run_worker_process(settings, box) as killed:
            assert box.arrived.wait(STARTUP_TIMEOUT)
            killed.kill()
            killed.wait()
        box.hold.set()

        clock.move(seconds=LEASE_DURATION.total_seconds())
        clock.move(days=4000)  # the killed worker's own clock was today's
        deliver_all(build_smtp_settings(app, box))

    assert set(box.ids) == {message.message_id for message in messages}
    assert len(box.ids) == len(messages) + 1
    assert all(row.sent_at for row in reload_messages(db_session))


@pytest.mark.slow
def test_a_worker_sends_and_stops_when_told_to(app, db_session, tmp_path):
    message = queue_email(db_session)
    db_session.commit()
    with (
        smtp.serving(tmp_path, security="starttls") as box,
        run_worker_process(app.extensions["settings"], box) as running,
    ):
        assert box.arrived.wait(STARTUP_TIMEOUT)
        running.terminate()
        assert running.wait(STARTUP_TIMEOUT) == 0

    assert box.ids == [message.message_id]
    assert reload_messages(db_session)[0].sent_at is not None


def run_worker_process(settings, box):
    """Run the worker as the command line starts it; it never outlives the block."""
    environment = {
        **os.environ,
        "DATABASE_URL": settings.database_url,
        "KLUBBA_FILES": str(settings.storage_dir),
        "SECRET_KEY": settings.secret_key,
        "SMTP_HOST": smtp.HOST,
        "SMTP_PORT": str(box.port),
        "SMTP_CA_FILE": box.ca_file,
    }
    return processes.running("flask", "--app", "wsgi", "worker", "--pause", "0.1", env=environment)


def test_without_a_server_mail_is_kept_as_files_once_each(app, db_session, clock):
    queue_email(db_session)
    db_session.commit()
    settings = app.extensions["settings"]
    mailer = create_mailer(settings)
    assert isinstance(mailer, FolderMailer)

    deliver_all(settings)
    (message,) = reload_messages(db_session)
    message.sent_at, message.next_try_at = None, clock.move()
    db_session.commit()
    deliver_all(settings)

    files = list(Path(settings.storage_dir.parent / "mail").glob("*.eml"))
    assert len(files) == 1
    assert message.message_id.encode() in files[0].read_bytes()
    (saved_message,) = reload_messages(db_session)
    assert (saved_message.attempts, outbox.get_status(saved_message).word) == (2, "Sparat som fil")


def test_in_production_mail_waits_until_there_is_a_server(app, db_session, tmp_path, clock):
    queue_email(db_session)
    db_session.commit()
    with smtp.serving(tmp_path, security="starttls") as box:
        settings = replace(build_smtp_settings(app, box), production=True)
        for _ in range(20):
            deliver_all(replace(settings, smtp_host=""))
            clock.move(days=1)
        waiting = reload_messages(db_session)[0]
        assert (waiting.attempts, waiting.sent_at, waiting.failed_at) == (0, None, None)
        assert "Ange den i SMTP_HOST" in outbox.get_status(waiting).why
        deliver_all(settings)

    assert box.ids == [waiting.message_id]


def test_failing_periodic_task_does_not_stop_the_others(app, db_session, monkeypatch):
    hook = Hook()
    hook.subscribe(lambda session: session.execute(text("SELECT nothing FROM nowhere")))
    hook.subscribe(make_person)
    monkeypatch.setattr(worker, "periodic_tasks", hook)
    settings = app.extensions["settings"]

    worker.run_round(settings, create_mailer(settings))

    assert len(db_session.scalars(select(Person)).all()) == 1


@pytest.mark.slow
def test_neither_a_silent_server_nor_a_hung_long_job_stops_other_work(app, db_session, monkeypatch):
    queue_email(db_session)
    db_session.commit()
    periodic_ran, long_job_ran, let_go, stop = (threading.Event() for _ in range(4))
    periodic_hook, long_hook = Hook(), Hook()
    periodic_hook.subscribe(lambda _session: periodic_ran.set())
    long_hook.subscribe(let_go.wait)
    long_hook.subscribe(long_job_ran.set)
    monkeypatch.setattr(worker, "periodic_tasks", periodic_hook)
    monkeypatch.setattr(worker, "long_jobs", long_hook)
    monkeypatch.setattr(worker, "SHUTDOWN_GRACE", 0.2)
    with smtp.silent_server() as port:
        settings = replace(app.extensions["settings"], smtp_host=smtp.HOST, smtp_port=port)
        working = threading.Thread(target=worker.run_until, args=(stop, app, settings), kwargs={"pause": 0.01})
        working.start()
        assert periodic_ran.wait(STARTUP_TIMEOUT)
        assert long_job_ran.wait(STARTUP_TIMEOUT)
        stop.set()
        let_go.set()
        working.join(STARTUP_TIMEOUT)
        assert not working.is_alive()


def test_the_mails_about_one_thing_are_listed_in_order(db_session):
    first, _, third = (queue_email(db_session), queue_email(db_session, subject_id=2), queue_email(db_session))

    messages = outbox.messages_about(db_session, subject_type="x", subject_id=1)

    assert [message.id for message in messages] == [first.id, third.id]


def test_a_kept_mail_has_its_address_as_it_was_written(app, db_session):
    queue_email(db_session, "björn@example.se")
    db_session.commit()
    settings = app.extensions["settings"]

    deliver_all(settings)

    (eml_file,) = Path(settings.storage_dir.parent / "mail").glob("*.eml")
    assert "To: björn@example.se".encode() in eml_file.read_bytes()
