"""SMTP replies are classified as sent, permanently failed or to be retried."""

import threading
from dataclasses import replace

import pytest
from sqlalchemy import event, select
from sqlalchemy.exc import OperationalError

from app.kernel.database import db
from app.kernel.jobs import worker
from app.kernel.mail.outbox import RETRY_DELAYS, OutboxMessage, queue_mail
from app.kernel.mail.smtp import SmtpMailer, Timeouts
from app.kernel.mail.transport import create_mailer
from tests.support import smtp
from tests.support.smtp import build_smtp_settings


@pytest.fixture
def emails(db_session):
    """Return a helper that queues e-mails and iterates over their current rows."""

    class Letters:
        def queue(self, *recipients, **values):
            facts = {"heading": "Kallelse", "body": "Välkommen.", "subject_type": "x"}
            for recipient in recipients:
                queue_mail(db_session, recipient=recipient, subject_id=1, **{**facts, **values})
            db_session.commit()

        def __iter__(self):
            db_session.expire_all()
            messages = db_session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)).all()
            db_session.commit()
            return iter(messages)

    return Letters()


def deliver_all(settings, mailer=None):
    mailer = mailer or create_mailer(settings)
    while worker.deliver_next(settings, mailer):
        pass


def test_many_emails_share_one_connection(app, emails, tmp_path, clock):
    emails.queue(*(f"ledamot{number}@example.se" for number in range(5)))
    with smtp.serving(tmp_path, security="starttls") as box:
        deliver_all(build_smtp_settings(app, box))

    assert (len(box.received), len(box.peers)) == (5, 1)


def test_error_at_quit_does_not_resend(app, emails, tmp_path, clock):
    emails.queue("siv@example.se", "bo@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.at_quit = "421 Too many connections"
        for _ in range(3):
            deliver_all(build_smtp_settings(app, box, "none"))
            clock.move(days=1)

    assert len(box.received) == 2
    assert all(row.sent_at and row.last_error is None for row in emails)


def test_accepted_email_is_marked_sent_despite_a_busy_database(app, emails, tmp_path, clock):
    emails.queue("siv@example.se")
    failures = []

    def busy(_connection, _cursor, statement, parameters, *_):
        if "sent_at=" in statement and not failures:
            failures.append(statement)
            raise OperationalError(statement, parameters, Exception("database is locked"))

    event.listen(db.engine(), "before_cursor_execute", busy)
    with smtp.serving(tmp_path, security="none") as box:
        deliver_all(build_smtp_settings(app, box, "none"))
        clock.move(days=1)
        deliver_all(build_smtp_settings(app, box, "none"))
    event.remove(db.engine(), "before_cursor_execute", busy)

    assert failures
    assert len(box.received) == 1


def test_unacknowledged_email_is_retried_once_then_marked_uncertain(app, emails, tmp_path, clock):
    emails.queue("siv@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.hangs_up = True
        for _ in range(10):
            deliver_all(build_smtp_settings(app, box, "none"))
            clock.move(days=1)

    assert len(box.received) == 2
    assert len(set(box.ids)) == 1
    (message,) = emails
    assert message.failed_at
    assert message.last_error.startswith("Det är oklart om brevet kom fram")


@pytest.mark.parametrize(
    ("answer", "expected_error"),
    [
        ("550 5.1.1 User unknown", "känner inte adressen siv@example.se"),
        ("550 No such user here", "känner inte adressen siv@example.se"),
        ("550 5.1.10 RESOLVER.ADR.RecipientNotFound", "känner inte adressen siv@example.se"),
        ("553 5.1.3 Bad address syntax", "är felskriven"),
        ("552 5.2.2 Over quota", "är full"),
        ("550 5.7.1 Message rejected by policy", "vill inte ta emot e-post"),
        ("554 Nej", "tar inte emot e-post till siv@example.se"),
    ],
)
def test_rejected_recipient_fails_at_once_without_blocking_others(app, emails, tmp_path, clock, answer, expected_error):
    emails.queue("siv@example.se", "bo@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.refuses["siv@example.se"] = answer
        deliver_all(build_smtp_settings(app, box, "none"))

    refused, sent = emails
    assert refused.failed_at
    assert expected_error in refused.last_error
    assert refused.last_error.endswith(f"Svaret var: {answer}")
    assert sent.sent_at


def test_an_address_that_is_put_off_is_tried_again(app, emails, tmp_path, clock):
    emails.queue("siv@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.refuses["siv@example.se"] = "450 4.7.1 Greylisted"
        deliver_all(build_smtp_settings(app, box, "none"))
        assert "450 4.7.1 Greylisted" in next(iter(emails)).last_error
        box.refuses.clear()
        clock.move(minutes=RETRY_DELAYS[0])
        deliver_all(build_smtp_settings(app, box, "none"))

    assert len(box.received) == 1


@pytest.mark.parametrize(
    ("reply", "expected_error"),
    [
        ("550 5.7.60 Client does not have permissions to send as this sender", "MAIL_FROM"),
        ("530 5.7.57 Client was not authenticated", "kräver inloggning"),
        ("451 4.3.0 Queue full", "tar inte emot e-post just nu"),
    ],
)
def test_rejected_sender_postpones_all_emails_without_using_attempts(
    app, emails, tmp_path, clock, reply, expected_error
):
    emails.queue("siv@example.se", "bo@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.refuses["klubba@localhost"] = reply
        for _ in range(30):
            deliver_all(build_smtp_settings(app, box, "none"))
            clock.move(hours=12)
        assert all(expected_error in row.last_error and row.attempts == 0 for row in emails)
        assert not any(row.failed_at for row in emails)
        box.refuses.clear()
        deliver_all(build_smtp_settings(app, box, "none"))

    assert len(box.received) == 2


def test_denied_relay_postpones_only_the_affected_emails(app, emails, tmp_path, clock):
    emails.queue("siv@annan.se", "bo@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.refuses["siv@annan.se"] = "554 5.7.1 Relay access denied"
        deliver_all(build_smtp_settings(app, box, "none"))

    waiting, sent = emails
    assert sent.sent_at
    assert (waiting.failed_at, waiting.attempts) == (None, 0)
    assert "skickar inte vidare e-post till annan.se" in waiting.last_error


def test_a_silent_server_is_asked_once_and_then_left_alone(app, emails, clock):
    emails.queue(*(f"ledamot{number}@example.se" for number in range(12)))
    with smtp.silent_server() as port:
        settings = replace(app.extensions["settings"], smtp_host=smtp.HOST, smtp_port=port)
        deliver_all(settings, SmtpMailer(settings, Timeouts.uniform(0.05)))
        emails.queue("sen@example.se")
        patient = SmtpMailer(settings)  # would wait for minutes
        deliver_all(settings, patient)

    assert all(row.attempts == 0 and "svarar inte" in row.last_error for row in emails)


def test_oversized_email_error_gives_both_sizes(app, emails, tmp_path, clock):
    emails.queue("siv@example.se", body="x" * 2_000_000)
    with smtp.serving(tmp_path, security="none", data_size_limit=1_000_000) as box:
        deliver_all(build_smtp_settings(app, box, "none"))

    assert "2,1 MB med bilagor, och e-postservern tar emot högst 1,0 MB" in next(iter(emails)).last_error


@pytest.mark.parametrize(
    ("typed", "reached"),
    [
        ("siv@älvkommun.se", ["siv@xn--lvkommun-zza.se"]),
        ("åsa@älvkommun.se", ["åsa@xn--lvkommun-zza.se"]),
        ("siv@example.se; bo@example.se", ["siv@example.se", "bo@example.se"]),
    ],
)
def test_addresses_as_people_write_them_are_reached(app, emails, tmp_path, clock, typed, reached):
    emails.queue(typed)
    with smtp.serving(tmp_path, security="none") as box:
        deliver_all(build_smtp_settings(app, box, "none"))

    assert box.reached == [reached]
    assert next(iter(emails)).sent_at


def test_a_heading_keeps_its_spaces_wherever_its_line_ends(app, emails, tmp_path, clock):
    headings = [f"{'x' * more} skickade protokollet från sammanträdet åter" for more in range(40)]
    for heading in headings:
        emails.queue("siv@example.se", heading=heading)
    with smtp.serving(tmp_path, security="none") as box:
        deliver_all(build_smtp_settings(app, box, "none"))

    assert [mail["Subject"] for mail in box.received] == headings


def test_non_ascii_address_fails_without_smtputf8(app, emails, tmp_path, clock):
    emails.queue("åsa@example.se", "ingen adress")
    with smtp.serving(tmp_path, security="none", enable_SMTPUTF8=False) as box:
        deliver_all(build_smtp_settings(app, box, "none"))

    first, second = emails
    assert "åsa@example.se har å, ä, ö" in first.last_error
    assert "är ingen e-postadress" in second.last_error
    assert first.failed_at
    assert second.failed_at


def test_email_interrupted_by_shutdown_stays_queued(app, emails, tmp_path, clock):
    """The server holds the recipient's line; the stop comes from another thread."""
    emails.queue("siv@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.hold_recipient = threading.Event()
        settings = build_smtp_settings(app, box, "none")
        mailer = create_mailer(settings)

        def stop():
            box.asked.wait()
            mailer.stop()

        stopping = threading.Thread(target=stop)
        stopping.start()
        deliver_all(settings, mailer)
        stopping.join()
        box.hold_recipient.set()
        (message,) = emails
        assert (message.attempts, message.last_error, message.failed_at) == (0, None, None)
        deliver_all(settings)

    assert len(box.received) == 1


def test_messages_wait_while_the_senders_mailbox_is_full(app, emails, tmp_path, clock):
    emails.queue("siv@example.se", "bo@example.se")
    with smtp.serving(tmp_path, security="none") as box:
        box.answer = "554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException"
        deliver_all(build_smtp_settings(app, box, "none"))
        assert [(row.attempts, row.failed_at) for row in emails] == [(0, None), (0, None)]
        box.answer = "250 OK"
        clock.move(minutes=30)
        deliver_all(build_smtp_settings(app, box, "none"))

    assert [message["Auto-Submitted"] for message in box.received] == ["auto-generated"] * 2
