"""A server's trouble is not the message's: Klubba waits, tries again, and says what is wrong."""

from contextlib import suppress
from dataclasses import replace
from datetime import timedelta

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory
from sqlalchemy import create_engine

from app.association.inbox import domain, queries, services
from app.association.inbox.models import TakenMessage
from app.association.inbox.services import fetch_job, screening_job
from app.kernel.core import clock as time
from app.kernel.database.storage import get_storage
from app.kernel.health.conditions import HealthState
from app.kernel.mail import imap
from app.kernel.mail.imap_errors import MailboxError, ThrottledError
from app.kernel.ops import schema
from app.kernel.text import emails
from tests.integration.association.inbox.test_fetch_job import check, deliver, fetch, list_rows, write
from tests.integration.association.inbox.test_pages import INBOX, list_records
from tests.support import careless_imap

pytestmark = [pytest.mark.dovecot, pytest.mark.thorough(reason="it needs a failing server; CI has test_fetch_job.py")]

THROTTLED = b"Request is throttled. Suggested Backoff Time: 900000 milliseconds"


def write_with_id(subject, text="Hej!"):
    return write(subject, headers=f"Message-ID: <{subject}@kommun.example>\r\n", text=text)


def withhold(mailbox, session, subject, *, gives_headers=True):
    """Let the server fail on a message until Klubba steps past it. Return its file, which is readable again."""
    file = mailbox.deliver(write_with_id(subject), time.now())
    file.chmod(0)
    for _ in range(fetch_job.MAX_FAILURES + (not gives_headers)):
        with pytest.raises(MailboxError):
            fetch(session)
    file.chmod(0o644)
    fetch(session)
    assert list_rows(session)[-1].problem == domain.WITHHELD
    return file


def list_states(session):
    return [(row.id, row.subject, row.is_whole) for row in list_rows(session)]


def serve(server, *refusal, size=100):
    return careless_imap.serving_once(server.folder, announced_size=size, content=write("Ett"), refusal=refusal)


def test_throttling_is_waited_out_and_never_counts_against_the_message(server, db_session, clock, configure):
    db_session.commit()
    refusals = [(b"LOGIN", b"NO "), (b"EXAMINE", b"BAD "), (b"UID FETCH", b"BAD "), *[(b"UID FETCH", b"NO ")] * 4]
    for command, status in refusals:
        with serve(server, command, status + THROTTLED) as throttling, pytest.raises(ThrottledError) as refusal:
            fetch_job.fetch_batch(throttling)
        assert refusal.value.retry_after == timedelta(minutes=15)
        clock.move(minutes=14)
        configure(imap=throttling)  # a restart; the server is closed, so a visit would fail in another way
        with pytest.raises(ThrottledError) as pause:
            fetch_job.fetch_batch(throttling)
        assert (pause.value.retry_after, check(db_session).state) == (timedelta(minutes=1), HealthState.WARNING)
        clock.move(minutes=1)

    with serve(server, size=3 * emails.MAX_SIZE) as overestimating:
        fetch_job.fetch_batch(overestimating)

    assert list_states(db_session) == [(1, "Ett", True)]
    assert queries.find_cursor(db_session).paused_until is None


@pytest.mark.parametrize(
    ("command", "reply", "state", "advice"),
    [
        (b"EXAMINE", b"BAD User is authenticated but not connected.", HealthState.STOPPED, "att IMAP är påslaget"),
        (b"LOGIN", b"NO Server Unavailable. 15", HealthState.STOPPED, "tillfälligt fel"),
        (b"EXAMINE", b"NO " + THROTTLED, HealthState.WARNING, "bett Klubba att vänta"),
    ],
)
def test_the_check_explains_the_replies_of_exchange(server, db_session, configure, command, reply, state, advice):
    with serve(server, command, reply) as refusing:
        configure(imap=refusing)
        result = check(db_session)

    assert (result.state, advice in result.sentence) == (state, True), result


def test_a_wrong_folder_is_answered_with_the_servers_names(mailbox, db_session, configure):
    mailbox.add_folder("&AMQ-renden &- post")
    mailbox.add_folder("INBOX.Diarium")
    configure(imap=replace(mailbox.settings, folder="Inkorg/Diarium"))

    assert "KLUBBA_IMAP_FOLDER: INBOX.Diarium, INBOX, Ärenden & post. " in check(db_session).sentence


def test_a_withheld_message_is_tried_ever_more_seldom_and_at_once_on_request(office, mailbox, db_session, clock):
    file = withhold(mailbox, db_session, "Yttrande")
    file.chmod(0)
    deliver(mailbox, "Efter")
    for minutes in (5, 15, 60, 360, 360):
        assert list_rows(db_session)[0].taken.retry_at == time.now() + timedelta(minutes=minutes)
        clock.move(minutes=minutes)
        assert fetch(db_session) == ["Yttrande", "Efter"]
    clock.move(minutes=-800)  # the office is still signed in
    file.chmod(0o644)
    fetch(db_session)
    assert not list_rows(db_session)[0].is_whole
    button = f"{INBOX}/1/hamta-igen"
    form = office.get(f"{INBOX}/1").form(button)

    office.post(button, data=form)
    fetch(db_session)
    office.post(button, data=form)

    row, _ = list_rows(db_session)
    assert (row.id, row.problem, get_storage().get(row.sha256)) == (1, "", file.read_bytes())
    assert row.taken.retry_at is None
    services.erase_message(db_session, actor=None, message_id=1)
    assert office.post(button, data=form).status_code == 303


def upgrade_from_1_0_0(session):
    """Drop what 1.0.0 did not store, and migrate."""
    scripts = ScriptDirectory.from_config(schema.alembic_config("sqlite://")).walk_revisions()
    (migration,) = (script.module for script in scripts if "fetch_withheld_messages" in script.path)
    session.commit()
    engine = create_engine(session.get_bind().url)  # without foreign keys on SQLite, as in a real upgrade
    with engine.begin() as connection, Operations.context(MigrationContext.configure(connection)):
        migration.downgrade()
        migration.upgrade()
    engine.dispose()


@pytest.mark.sqlite_only
@pytest.mark.parametrize("gives_headers", [True, False])
def test_what_1_0_0_gave_up_on_is_fetched_unless_it_was_erased(office, mailbox, db_session, gives_headers):
    for subject in ("Kvar", "Registrerat", "Bortsorterat", "Gallrat"):
        withhold(mailbox, db_session, subject, gives_headers=gives_headers)
    deliver(mailbox, "Helt")
    fetch(db_session)
    for path in (f"{INBOX}/2", f"{INBOX}/5"):
        office.post(path, data=office.get(path).form(path) | {"counterpart": "Åsa", "content": "Brev"})
    services.dismiss_messages(db_session, actor=None, message_ids=[3])
    services.erase_message(db_session, actor=None, message_id=4)
    upgrade_from_1_0_0(db_session)
    assert [row.taken.is_withheld for row in list_rows(db_session)] == [True, True]

    fetch(db_session)

    assert list_states(db_session) == [(1, "Kvar", True), (2, "Registrerat", True), (3, "Bortsorterat", True)]
    marks = [(row.was_registered, bool(row.dismissed_at)) for row in list_rows(db_session)]
    assert marks == [(False, False), (True, False), (False, gives_headers)]
    assert queries.find_cursor(db_session).last_unsearched_uid is None
    page = office.get(f"{INBOX}/2")
    assert "tidigare diarieförts utan fil" in page.words
    office.post(f"{INBOX}/2", data=page.form(f"{INBOX}/2"))
    assert [len(record.files) for record in list_records(db_session)] == [0, 1, 1]


def test_the_search_goes_in_batches_past_a_broken_message(mailbox, db_session, monkeypatch):
    withhold(mailbox, db_session, "Ett")
    (broken,) = deliver(mailbox, "Två")
    fetch(db_session)
    broken.chmod(0)
    queries.find_cursor(db_session).last_unsearched_uid = 2
    monkeypatch.setattr(fetch_job, "_BATCH_SECONDS", 0)

    for _ in range(14):
        with suppress(MailboxError):
            fetch(db_session)

    assert list_states(db_session) == [(1, "Ett", True), (2, "Två", True)]


@pytest.mark.both_databases
def test_a_withheld_message_is_found_again_after_a_move_or_a_renumbering(office, mailbox, db_session, clock):
    arrived_at = time.now()
    withhold(mailbox, db_session, "Flyttat").unlink()
    clock.move(minutes=5)
    fetch(db_session)
    assert "hamta-igen" not in office.get(f"{INBOX}/1").text
    withhold(mailbox, db_session, "Omnumrerat")

    mailbox.deliver(write_with_id("Flyttat"), arrived_at)
    fetch(db_session)
    assert list_states(db_session) == [(1, "Flyttat", True), (2, "Omnumrerat", False)]
    queries.find_cursor(db_session).last_unsearched_uid = 1
    mailbox.renumber()
    fetch(db_session)

    assert list_states(db_session) == [(1, "Flyttat", True), (2, "Omnumrerat", True)]


def test_a_withheld_message_that_proves_to_be_a_copy_leaves_the_list(mailbox, db_session, clock):
    mailbox.deliver(write_with_id("Ett"), time.now())
    withhold(mailbox, db_session, "Ett", gives_headers=False)
    clock.move(minutes=5)

    assert fetch(db_session) == ["Ett"]


def test_a_message_that_is_erased_while_it_is_downloaded_stays_erased(mailbox, db_session, clock, monkeypatch):
    withhold(mailbox, db_session, "Ett")
    clock.move(minutes=5)
    download = imap.Folder.fetch

    def erase_first(*arguments, **options):
        services.erase_message(db_session, actor=None, message_id=1)
        db_session.commit()
        return download(*arguments, **options)

    monkeypatch.setattr(imap.Folder, "fetch", erase_first)

    assert fetch(db_session) == []


def test_the_screening_of_the_headers_does_not_count_for_the_whole(mailbox, db_session, clock, monkeypatch):
    withhold(mailbox, db_session, "Ett")
    clock.move(minutes=5)
    scan = screening_job.scan_content

    def fetch_first(*arguments):
        fetch(db_session)
        return scan(*arguments)

    monkeypatch.setattr(screening_job, "scan_content", fetch_first)
    screening_job.screen_next_message()

    assert queries.find_unscreened_message(db_session).is_whole


def test_a_message_that_is_delivered_again_leads_to_the_newer(office, mailbox, db_session):
    stub = mailbox.deliver(write_with_id("Rapport", "Skanning pågår"), time.now())
    fetch(db_session)
    stub.unlink()
    mailbox.deliver(write_with_id("Rapport").replace(b"asa@", b"annan@"), time.now())
    mailbox.deliver(write_with_id("Rapport"), time.now())

    fetch(db_session)

    assert [row.newer_id for row in list_rows(db_session)] == [3, None, None]
    assert office.get(f"{INBOX}/1").tree.xpath("//a[contains(., 'nyare meddelande')]/@href") == [f"{INBOX}/3"]


def fetch_from(server, session, *refusal, size=100):
    session.commit()
    with serve(server, *refusal, size=size) as serving:
        fetch_job.fetch_batch(serving)
    session.expire_all()


def withhold_until_due(server, session, clock):
    """Let the server refuse its only message until the headers are listed, and wait for the next attempt."""
    for _ in range(fetch_job.MAX_FAILURES):
        with pytest.raises(MailboxError):
            fetch_from(server, session, b"UID FETCH 1 ", b"NO Failed")
    fetch_from(server, session)
    assert list_states(session) == [(1, "Ett", False)]
    clock.move(minutes=5)


def test_throttling_of_a_new_attempt_pauses_the_mailbox_and_does_not_count(server, db_session, clock):
    withhold_until_due(server, db_session, clock)

    with pytest.raises(ThrottledError):
        fetch_from(server, db_session, b"UID FETCH 1 ", b"NO " + THROTTLED)

    (row,) = list_rows(db_session)
    assert (row.taken.retries, row.taken.retry_at) == (0, time.now())
    assert queries.find_cursor(db_session).paused_until == time.now() + timedelta(minutes=15)


def test_a_registered_message_that_proves_far_too_large_is_not_listed_again(office, server, db_session, clock):
    withhold_until_due(server, db_session, clock)
    path = f"{INBOX}/1"
    office.post(path, data=office.get(path).form(path) | {"counterpart": "Åsa", "content": "Brev"})

    fetch_from(server, db_session, size=5 * emails.MAX_SIZE)

    taken = db_session.get_one(TakenMessage, 1)
    assert (taken.outcome, taken.is_withheld, taken.retry_at) == (domain.Outcome.REGISTERED, False, None)
    assert list_states(db_session) == []


def test_a_new_attempt_waits_until_the_list_has_room(mailbox, db_session, clock):
    withhold(mailbox, db_session, "Ett")
    deliver(mailbox, "Stort")
    fetch(db_session)
    list_rows(db_session)[1].size = domain.MAX_WAITING_SIZE - 1
    clock.move(minutes=5)

    with pytest.raises(MailboxError) as refusal:
        fetch(db_session)
    assert (str(refusal.value), list_states(db_session)[0]) == (domain.FULL, (1, "Ett", False))

    services.dismiss_messages(db_session, actor=None, message_ids=[2])
    fetch(db_session)
    assert list_states(db_session)[0] == (1, "Ett", True)


def test_a_message_that_comes_back_and_is_withheld_again_keeps_its_row(mailbox, db_session, clock):
    withhold(mailbox, db_session, "Ett").unlink()
    clock.move(minutes=5)
    fetch(db_session)

    withhold(mailbox, db_session, "Ett")

    assert [(row.id, row.taken.uid) for row in list_rows(db_session)] == [(1, 2)]
    clock.move(minutes=5)
    fetch(db_session)
    assert list_states(db_session) == [(1, "Ett", True)]
