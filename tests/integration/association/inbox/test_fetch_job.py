"""Each message of a real mailbox is taken once, whatever happens to the worker or the server."""

import os
import signal
import socket
import threading
from contextlib import suppress
from dataclasses import replace
from datetime import date, timedelta
from time import monotonic

import pytest
from sqlalchemy import event, select
from sqlalchemy.orm import Session

from app import create_app
from app.association.inbox import domain, queries, services
from app.association.inbox.models import InboxMessage
from app.association.inbox.services import fetch_job, health_check
from app.kernel.core import clock as time
from app.kernel.core.app_state import get_state
from app.kernel.core.settings import settings
from app.kernel.database.storage import get_storage
from app.kernel.health.conditions import HealthState
from app.kernel.jobs import worker
from app.kernel.mail import imap
from app.kernel.text import emails
from tests.integration.kernel.mail.test_outbox import queue_email
from tests.support import careless_imap, dovecot, processes, smtp, tokens
from tests.support.emails import build_eml
from tests.support.health import use_only_health_checks
from tests.support.installations import run

pytestmark = pytest.mark.dovecot


def write(subject, *, headers="", text="Hej!"):
    return f"From: Asa <asa@kommun.example>\r\nSubject: {subject}\r\n{headers}\r\n{text}\r\n".encode()


def deliver(mailbox, *subjects, **ago):
    return [mailbox.deliver(write(subject), time.now() - timedelta(**ago)) for subject in subjects]


def list_rows(session):
    session.expire_all()
    rows = session.scalars(select(InboxMessage).order_by(InboxMessage.id)).all()
    session.commit()
    return rows


def fetch(session):
    """Fetch everything, and return the subjects in the list."""
    session.commit()
    while fetch_job.fetch_batch(settings().imap):
        pass
    return [row.subject for row in list_rows(session)]


def check(session):
    session.commit()
    (result,) = health_check.check_mailbox()
    return result


@pytest.mark.both_databases
def test_each_message_is_taken_once_in_batches_and_the_server_is_left_as_it_was(mailbox, db_session, monkeypatch):
    monkeypatch.setattr(fetch_job, "BATCH_SIZE", 2)
    assert fetch(db_session) == []
    deliver(mailbox, "Ett", "Två", "Tre", "Fyra", "Fem", minutes=5)
    before = mailbox.map_files()

    assert fetch(db_session) == fetch(db_session) == ["Ett", "Två", "Tre", "Fyra", "Fem"]

    assert mailbox.map_files() == before
    rows = list_rows(db_session)
    assert [get_storage().get(row.sha256) for row in rows] == [before[name] for name in sorted(before)]
    assert {(row.sender, row.arrived_at) for row in rows} == {
        ("Asa <asa@kommun.example>", time.now() - timedelta(minutes=5))
    }


def test_old_mail_is_left_until_it_is_asked_for_or_moved_into_the_folder(mailbox, db_session, configure):
    deliver(mailbox, "Förra året", days=400)
    deliver(mailbox, "Förra veckan", days=7)
    deliver(mailbox, "I går kväll", hours=12, minutes=30)
    deliver(mailbox, "I natt", hours=11, minutes=30)  # yesterday in UTC
    assert fetch(db_session) == ["I natt"]

    deliver(mailbox, "Ditflyttat", days=900)
    assert fetch(db_session) == ["I natt", "Ditflyttat"]

    configure(imap=replace(mailbox.settings, since=date(2017, 2, 1)))
    assert fetch(db_session) == ["I natt", "Ditflyttat", "Förra veckan", "I går kväll"]


def test_a_folder_with_only_old_mail_is_stepped_past_at_once(mailbox, db_session):
    deliver(mailbox, "Ett", "Två", days=30)

    assert fetch(db_session) == []
    assert queries.find_cursor(db_session).last_uid == 2


def test_mail_that_arrives_while_the_first_login_fails_is_taken(mailbox, db_session, configure, clock):
    configure(imap=replace(mailbox.settings, password="fel"))
    with pytest.raises(imap.MailboxError) as refusal:
        fetch(db_session)
    assert refusal.value.retry_after == timedelta(minutes=30)
    deliver(mailbox, "Under tiden")
    clock.move(days=5)
    configure(imap=mailbox.settings)
    assert check(db_session).state is HealthState.WARNING

    assert fetch(db_session) == ["Under tiden"]
    assert check(db_session).state is HealthState.OK


def test_a_new_uidvalidity_brings_back_nothing_and_loses_nothing(mailbox, db_session):
    deliver(mailbox, "Gammalt", days=30)
    first, *_ = deliver(mailbox, "Raderat", "Väntar", "Bortsorterat", "Gallrat")
    numbered = write("Omskrivet", headers="Message-ID: <1@kommun.example>\r\n")
    rewritten = mailbox.deliver(numbered, time.now())
    fetch(db_session)
    ids = {row.subject: row.id for row in list_rows(db_session)}
    services.dismiss_messages(db_session, actor=None, message_ids=[ids["Bortsorterat"]])
    services.erase_message(db_session, actor=None, message_id=ids["Gallrat"])
    first.unlink()
    rewritten.unlink()
    mailbox.deliver(b"X-Migrated: yes\r\n" + numbered, time.now())
    deliver(mailbox, "Nytt")
    mailbox.renumber()

    assert fetch(db_session) == ["Raderat", "Väntar", "Bortsorterat", "Omskrivet", "Nytt"]
    assert [row.subject for row in list_rows(db_session) if row.dismissed_at] == ["Bortsorterat"]
    assert queries.find_cursor(db_session).pass_number == 2


def test_a_server_that_is_restored_to_lower_numbers_is_read_again(mailbox, db_session):
    deliver(mailbox, "Ett")
    fetch(db_session)
    numbers = mailbox.folder / "dovecot-uidlist"
    saved = numbers.read_bytes()
    lost = deliver(mailbox, "Två", "Tre")
    fetch(db_session)
    for file in lost:
        file.unlink()
    numbers.write_bytes(saved)
    deliver(mailbox, "Efteråt")

    assert fetch(db_session) == ["Ett", "Två", "Tre", "Efteråt"]


def test_a_borrowed_message_id_hides_no_message(mailbox, db_session):
    for text in ("Första", "Andra"):
        mailbox.deliver(write("Skanning", headers="Message-ID: <1@skanner>\r\n", text=text), time.now())

    assert fetch(db_session) == ["Skanning", "Skanning"]


def test_unreadable_messages_are_listed_and_the_rest_go_on(mailbox, db_session):
    deep = build_eml()
    for _ in range(emails.MAX_FORWARDS + 1):
        deep = build_eml(subject="Djupt", forwarded=deep)
    broken = write("Trasigt", headers="Content-Type: multipart/mixed; boundary=x\r\n")
    large = write("Stort", text="x" * emails.MAX_SIZE)
    for content in (deep, broken, large, b"", b"\xff\x00\xfe" * 50, write("Helt\0")):
        mailbox.deliver(content, time.now())

    fetch(db_session)

    def explain(cause):
        return str(emails.UnreadableMessage(emails.Cause(cause)))

    *unreadable, last = list_rows(db_session)
    assert [(row.subject, row.problem, row.is_whole) for row in unreadable] == [
        ("Djupt", explain("too_deep"), True),
        ("Trasigt", explain("broken"), True),
        ("Stort", explain("too_large"), False),
        ("", explain("not_a_message"), True),
        ("", explain("not_a_message"), True),
    ]
    assert unreadable[2].size < 100
    assert (last.subject[:4], last.problem) == ("Helt", "")


def test_a_message_that_the_server_keeps_failing_on_is_listed_and_holds_up_no_other(mailbox, db_session):
    _, damaged, passing, _ = deliver(mailbox, "Före", "Skadat", "Tillfälligt", "Efter")
    damaged.chmod(0)
    passing.chmod(0)
    for _ in range(fetch_job.MAX_FAILURES + 2):
        with pytest.raises(imap.MailboxError):
            fetch(db_session)
    passing.chmod(0o644)

    assert fetch(db_session) == ["Före", "", "Tillfälligt", "Efter"]
    assert [row.problem for row in list_rows(db_session)] == ["", domain.WITHHELD, "", ""]


def test_an_empty_answer_is_not_taken_for_the_message(server, db_session, clock):
    db_session.commit()
    with (
        careless_imap.serving_once(server.folder, announced_size=100, content=b"") as careless,
        pytest.raises(imap.MailboxError, match=domain.WITHHELD),
    ):
        fetch_job.fetch_batch(careless)

    assert list_rows(db_session) == []
    cursor = queries.find_cursor(db_session)
    assert (cursor.last_uid, cursor.failed_uid, cursor.failures) == (0, 1, 1)


def test_a_message_that_is_too_large_though_announced_as_small_is_listed_by_its_headers(server, db_session, clock):
    db_session.commit()
    large = write("Stort", text="x" * emails.MAX_SIZE)
    with careless_imap.serving_once(server.folder, announced_size=100, content=large) as careless:
        fetch_job.fetch_batch(careless)

    (row,) = list_rows(db_session)
    assert (row.subject, row.problem, row.is_whole) == ("Stort", "Meddelandet är större än 25 MB.", False)
    assert get_storage().get(row.sha256) == b"From: Asa <asa@kommun.example>\r\nSubject: Stort\r\n\r\n"


def test_a_full_list_pauses_the_fetching(mailbox, db_session, monkeypatch):
    monkeypatch.setattr(domain, "MAX_WAITING_SIZE", 10)
    deliver(mailbox, "Ett", "Två")
    with pytest.raises(imap.MailboxError):
        fetch(db_session)
    (row,) = list_rows(db_session)
    assert check(db_session).sentence.endswith(domain.FULL)

    services.dismiss_messages(db_session, actor=None, message_ids=[row.id])

    assert fetch(db_session) == ["Ett", "Två"]


def test_the_job_rests_between_looks_and_an_idle_look_writes_nothing(mailbox, db_session, counting):
    deliver(mailbox, "Ett")
    assert fetch_job.fetch_post() is False
    with counting() as statements:
        fetch_job.fetch_batch(mailbox.settings)
    deliver(mailbox, "Två")
    assert fetch_job.fetch_post() is False

    assert [row.subject for row in list_rows(db_session)] == ["Ett"]
    assert {statement.split()[0] for statement in statements} - {"BEGIN"} == {"SELECT"}


def test_the_job_goes_on_at_once_while_more_is_waiting(mailbox, db_session, monkeypatch):
    monkeypatch.setattr(fetch_job, "BATCH_SIZE", 1)
    deliver(mailbox, "Ett", "Två")

    assert [fetch_job.fetch_post(), fetch_job.fetch_post()] == [True, False]
    assert [row.subject for row in list_rows(db_session)] == ["Ett", "Två"]


def test_the_job_rests_for_half_an_hour_after_a_refused_login(mailbox, db_session, configure):
    configure(imap=replace(mailbox.settings, password="fel"))
    begun_at = monotonic()

    assert fetch_job.fetch_post() is False

    assert get_state(fetch_job._Schedule, fetch_job._Schedule).due_at >= begun_at + 30 * 60
    assert "tog inte emot inloggningen" in queries.find_cursor(db_session).trouble


def test_a_folder_with_swedish_letters_is_read_over_starttls(mailbox, server, db_session, configure):
    deliver(mailbox, "I inkorgen")
    deliver(mailbox.add_folder("&AMQ-renden &- post"), "I mappen")
    configure(imap=replace(mailbox.settings, folder="Ärenden & post", uses_starttls=True, port=server.starttls_port))

    assert fetch(db_session) == ["I mappen"]


def test_without_a_password_a_token_is_used_and_a_refused_one_renewed(mailbox, db_session, configure, tmp_path):
    deliver(mailbox, "Ett")
    box = smtp.Postbox()
    box.authority.cert_pem.write_to_path(tmp_path / "ca.pem")
    with tokens.running_token_server(box) as issuer:
        oauth = {"smtp_oauth": issuer.settings, "smtp_ca_file": str(tmp_path / "ca.pem")}
        configure(imap=replace(mailbox.settings, password=""), **oauth)

        assert fetch(db_session) == fetch(db_session) == ["Ett"]

    assert len(issuer.asked) == 2


def test_the_check_says_why_a_mailbox_cannot_be_read(app, mailbox, server, db_session, configure, monkeypatch):
    monkeypatch.setattr(health_check, "TIMEOUTS", imap.Timeouts(reply=20, session=20))  # the machine may be busy
    faults = [
        ({"ca_file": ""}, "utfärdarens certifikat i KLUBBA_IMAP_CA_FILE"),
        ({"ca_file": "", "uses_starttls": True, "port": server.starttls_port}, "i KLUBBA_IMAP_CA_FILE"),
        ({"host": "localhost"}, "Certifikatet gäller inte för localhost. Ange i KLUBBA_IMAP_HOST"),
        ({"port": server.starttls_port}, "Det gick inte att tala TLS"),
        ({"folder": "Saknas"}, "Mappen Saknas går inte att öppna"),
        ({"port": dovecot.find_free_ports(1)[0]}, "tar inte emot förbindelser"),
        ({"password": "hemligt-men-fel"}, "tog inte emot inloggningen"),
    ]
    for change, reason in faults:
        configure(imap=replace(mailbox.settings, **change))
        result = check(db_session)
        assert (result.state, reason in result.sentence) == (HealthState.STOPPED, True), result

    use_only_health_checks(monkeypatch, health_check.check_mailbox)
    printed = run(app, "check")
    assert printed.exit_code == 1
    assert "KLUBBA_IMAP_PASSWORD" in printed.output
    assert "hemligt-men-fel" not in printed.output


def test_a_silent_server_and_one_that_never_finishes_are_given_up(mailbox):
    with smtp.silent_server() as port, pytest.raises(imap.MailboxError, match="svarar inte på port"):
        fetch_job.fetch_batch(replace(mailbox.settings, port=port), imap.Timeouts(reply=0.05, session=900))

    def trickle():
        with listener.accept()[0] as connection, suppress(OSError):
            while not threading.Event().wait(0.01):
                connection.sendall(b"*")

    with socket.create_server((dovecot.HOST, 0)) as listener:
        threading.Thread(target=trickle, daemon=True).start()
        slow = replace(mailbox.settings, port=listener.getsockname()[1], uses_starttls=True)
        with pytest.raises(imap.MailboxError, match="bröt förbindelsen"):
            fetch_job.fetch_batch(slow, imap.Timeouts(reply=900, session=0.1))


def build_environment(mailbox, **more):
    config = settings()
    return {
        **os.environ,
        "DATABASE_URL": config.database_url,
        "KLUBBA_FILES": str(config.storage_dir),
        "SECRET_KEY": config.secret_key,
        "KLUBBA_IMAP_HOST": mailbox.host,
        "KLUBBA_IMAP_PORT": str(mailbox.port),
        "KLUBBA_IMAP_USERNAME": mailbox.username,
        "KLUBBA_IMAP_PASSWORD": mailbox.password,
        "KLUBBA_IMAP_CA_FILE": mailbox.ca_file,
        "KLUBBA_IMAP_SINCE": "2017-02-15",
        **more,
    }


def run_worker(killed_at="", subject=""):
    """Run the worker, and SIGKILL it at this event of the transaction that lists the message."""

    def mark(session, row):
        session.info["is_fatal"] = session.info.get("is_fatal") or getattr(row, "subject", None) == subject

    def kill(session):
        if session.info.get("is_fatal"):
            os.kill(os.getpid(), signal.SIGKILL)

    if killed_at:
        event.listen(Session, "after_attach", mark)
        event.listen(Session, killed_at, kill)
    app = create_app()
    worker.run(app, app.extensions["settings"], pause=0.1)


@pytest.mark.slow
def test_a_worker_killed_in_mid_fetch_loses_and_repeats_nothing(mailbox, db_session):
    subjects = ["1", "2", "3", "4", "5", "6"]
    deliver(mailbox, *subjects)
    db_session.commit()

    for moment, subject, listed in (("before_commit", "3", 2), ("after_commit", "4", 4)):
        with processes.running(run_worker, moment, subject, env=build_environment(mailbox.settings)) as process:
            assert process.wait() == -signal.SIGKILL
        assert [row.subject for row in list_rows(db_session)] == subjects[:listed]

    assert fetch(db_session) == subjects
    assert get_storage().list_names() == sorted(row.sha256 for row in list_rows(db_session))


@pytest.mark.both_databases
def test_two_workers_take_each_message_once(app, mailbox, db_session):
    assert fetch(db_session) == []
    subjects = [str(number) for number in range(20)]
    deliver(mailbox, *subjects)

    def work():
        with app.app_context():
            fetch_job.fetch_batch(mailbox.settings)

    threads = [threading.Thread(target=work) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert [row.subject for row in list_rows(db_session)] == subjects


@pytest.mark.slow
@pytest.mark.sqlite_only
def test_the_worker_sends_e_mail_while_the_mailbox_hangs(mailbox, db_session, tmp_path):
    db_session.commit()
    with socket.create_server((dovecot.HOST, 0)) as listener, smtp.serving(tmp_path, security="starttls") as box:
        hanging = replace(mailbox.settings, port=listener.getsockname()[1])
        env = build_environment(hanging, SMTP_HOST=smtp.HOST, SMTP_PORT=str(box.port), SMTP_CA_FILE=box.ca_file)
        listener.settimeout(processes.PATIENCE)
        with processes.running(run_worker, env=env), listener.accept()[0]:
            queue_email(db_session)
            db_session.commit()

            assert box.arrived.wait(processes.PATIENCE)
            assert queries.find_cursor(db_session).trouble == ""  # it is still waiting for the mailbox


@pytest.mark.parametrize("name_on_disk", ["Filtrerat", "Skr&AOQ-ppost"])  # by its flag, and by its name
def test_unread_junk_is_counted_but_neither_fetched_nor_changed(mailbox, office, db_session, name_on_disk):
    junk = mailbox.add_folder(name_on_disk)
    files = deliver(junk, "Överklagande", "Retur")
    deliver(mailbox.add_folder("Arkiv"), "Annat")
    before = junk.map_files()

    assert fetch(db_session) == []

    assert junk.map_files() == before
    assert "Skräpposten har 2 olästa meddelanden" in office.get("/diarium/inkommet").words
    for file in files:
        file.rename(junk.folder / "cur" / f"{file.name}:2,S")
    fetch(db_session)
    assert queries.find_cursor(db_session).unread_junk == 0
