"""The office registers, dismisses and erases what has been fetched; nobody else sees it."""

from datetime import date

import pytest
from sqlalchemy import func, select

from app.association.inbox import services
from app.association.inbox.models import InboxMessage, TakenMessage
from app.association.inbox.routes import list_post_tasks
from app.association.inbox.services import fetch_job, health_check
from app.association.register.models import Record
from app.config import ImapSettings
from app.documents.files import services as files
from app.kernel.core import clock as time
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.storage import get_storage
from app.kernel.health.conditions import HealthState
from app.kernel.ops import cleanup
from tests.conftest import create_client
from tests.factories import meetings
from tests.factories.inbox import create_inbox_message
from tests.integration.records.erasure.markers import search
from tests.integration.records.erasure.markers.browser import LETTERS, WORD
from tests.support import people
from tests.support.emails import build_eml
from tests.support.installations import empty_app, run

INBOX = "/diarium/inkommet"
MAILBOX = ImapSettings("127.0.0.1", "kansli@forbund.example", "x")  # never connected to
MARKER = WORD + LETTERS[0] * 4


def list_subjects(page):
    return [link.text for link in page.tree.findall(".//ul[@class='link-list inbox-list']//a")]


def list_records(session):
    return session.scalars(select(Record).order_by(Record.id)).all()


def count_rows(session):
    return {name: session.scalar(select(func.count()).select_from(t)) for name, t in db.Base.metadata.tables.items()}


def test_without_a_mailbox_there_is_no_list_task_or_check(office, director, db_session):
    assert "Inkommet" not in office.get("/diarium").text
    assert office.get(INBOX).status_code == 404
    assert list_post_tasks(db_session, director, time.today()) == []
    db_session.commit()
    assert (list(health_check.check_mailbox()), fetch_job.fetch_post()) == ([], False)


@pytest.mark.sqlite_only
def test_with_a_mailbox_the_office_has_the_list_in_its_menu_and_a_task(make_app, clock):
    app = make_app(imap=MAILBOX)
    with app.app_context():
        session = db.session()
        people.make_association(session)
        client = create_client(app, session)
        director = people.sign_in(session, client, people.Role.DIRECTOR)
        for subject in ("Ett", "Två"):
            create_inbox_message(session, build_eml(subject=subject))
            clock.move(days=1)
        people.sign_in(session, client, director)

        assert INBOX in client.get("/diarium").tree.xpath("//nav//a/@href")
        with app.test_request_context():
            (task,) = list_post_tasks(session, director, time.today())
        assert (task.text, task.due) == ("Gå igenom 2 meddelanden i Inkommet", date(2017, 2, 16))


def test_messages_that_wait_when_the_mailbox_is_removed_are_warned_of(office, db_session):
    create_inbox_message(db_session, build_eml(subject="Kvar"))

    assert list_subjects(office.get(INBOX)) == ["Kvar"]
    db_session.commit()
    assert [result.state for result in health_check.check_mailbox()] == [HealthState.WARNING]


@pytest.mark.both_databases
def test_a_message_is_registered_once_with_its_attachments_and_the_day_it_arrived(office, db_session):
    content = build_eml(date="Mon, 02 Jan 2017 10:00:00 +0000", files={"a.txt": b"Ett", "b.txt": b"Tva"})
    path = f"{INBOX}/{create_inbox_message(db_session, content).id}"
    values = office.get(path).form(path)

    office.post(path, data=values)
    again = office.post(path, data=values)

    (record,) = list_records(db_session)
    assert (record.direction, record.dated, record.counterpart) == ("in", date(2017, 2, 15), "Åsa Öberg")
    assert record.case.heading == record.content == "Yttrande över förslaget"
    db_session.commit()
    cleanup.run_pending_cleanups()
    assert [files.read_content(link.file_version) for link in record.files] == [content, b"Ett", b"Tva"]
    assert again.location == INBOX
    assert db_session.scalars(select(TakenMessage.outcome)).all() == ["registered"]
    assert list_subjects(office.get(INBOX)) == []


def test_a_reply_is_proposed_for_its_case_and_changes_nothing_but_the_register(world, office, db_session, outbox):
    meeting = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)
    sent = outbox()[0]
    reply = build_eml("Jag kommer inte.", subject="Sv: Kallelse", sender=sent.recipient)
    row = create_inbox_message(db_session, f"In-Reply-To: {sent.message_id}\n".encode() + reply)
    path = f"{INBOX}/{row.id}"
    values = office.get(path).form(path)
    before = count_rows(db_session)

    office.post(path, data=values)

    assert values["case_id"] == str(meeting.case_id)
    assert list_records(db_session)[-1].case_id == meeting.case_id
    changed = {name for name, count in count_rows(db_session).items() if count != before[name]}
    register = {"inbox_message", "record", "record_file", "document", "file_version", "pending_cleanup"}
    assert {name for name in changed - register if not name.startswith(("audit_", "search_"))} == set()


def test_unreadable_messages_can_be_registered_with_what_there_is(office, db_session):
    broken = b"From: a@b.example\nSubject: Trasigt\nContent-Type: multipart/mixed; boundary=x\n\nHej"
    headers = b"From: a@b.example\nSubject: Stort\n\n"
    rows = [create_inbox_message(db_session, broken), create_inbox_message(db_session, headers, shortfall="Stort.")]
    paths = [f"{INBOX}/{row.id}" for row in rows]
    assert [office.get(f"{path}/original").status_code for path in paths] == [200, 404]

    for path in paths:
        office.post(path, data=office.get(path).form(path))

    stored = [(r.content, [files.read_content(f.file_version) for f in r.files]) for r in list_records(db_session)]
    assert stored == [("Trasigt", [broken]), ("Stort", [])]


def test_a_senders_text_stays_text(office, db_session):
    markup = '<img src="https://spar.example/a"><a href="https://spar.example/b">{{ 7 * 7 }}</a>'
    row = create_inbox_message(db_session, build_eml(markup, subject=markup, files={"<b>.txt": b"x"}))

    with office.foreign_words_allowed():
        pages = [office.get(INBOX), office.get(f"{INBOX}/{row.id}")]

    for page in pages:
        assert markup in page.words
        assert [address for address in page.tree.xpath("//@src | //@href") if "spar" in address] == []
    assert office.get(f"{INBOX}/{row.id}/original").headers["Content-Disposition"].startswith("attachment")


def test_only_the_office_sees_unregistered_post(world, office, as_user, db_session):
    row = create_inbox_message(db_session, build_eml(subject="Sjukintyg"))
    paths = [INBOX, f"{INBOX}/bortsorterat", f"{INBOX}/{row.id}", f"{INBOX}/{row.id}/original"]

    for user in (world.chair, world.auditor):
        browser = as_user(user)
        assert [browser.get(path).status_code for path in paths] == [403] * 4
        assert browser.post(f"{INBOX}/{row.id}/gallra").status_code == 403
    assert [office.get(path).status_code for path in paths] == [200] * 4


@pytest.mark.both_databases
def test_a_dismissed_message_can_be_put_back_for_thirty_days(office, db_session, clock):
    first, second, kept = (create_inbox_message(db_session, build_eml(subject=s)) for s in ("Ett", "Två", "Tre"))
    remaining = sorted([second.sha256, kept.sha256])

    office.post(f"{INBOX}/sortera-bort", data={"message": [first.id, second.id, 10**30]})
    assert list_subjects(office.get(f"{INBOX}/bortsorterat")) == ["Två", "Ett"]
    office.post(f"{INBOX}/{second.id}/flytta-tillbaka")
    assert list_subjects(office.get(INBOX)) == ["Två", "Tre"]

    for days, subjects in ((30, {"Ett", "Två", "Tre"}), (1, {"Två", "Tre"})):
        clock.move(days=days)
        services.delete_dismissed(db_session)
        assert set(db_session.scalars(select(InboxMessage.subject))) == subjects
    db_session.commit()
    cleanup.run_pending_cleanups()
    assert get_storage().list_names() == remaining


def test_a_second_press_on_put_back_or_erase_does_nothing_more(office, db_session):
    row = create_inbox_message(db_session, build_eml())
    path = f"{INBOX}/{row.id}"
    office.post(f"{INBOX}/sortera-bort", data={"message": [row.id]})

    for button in ("flytta-tillbaka", "flytta-tillbaka", "gallra", "gallra"):
        office.post(f"{path}/{button}")

    assert "Meddelandet är redan diariefört eller gallrat." in office.get(INBOX).words
    actions = select(AuditEntry.action).where(AuditEntry.action.startswith("inbox.")).order_by(AuditEntry.id)
    assert db_session.scalars(actions).all() == ["inbox.dismissed", "inbox.restored", "inbox.erased"]


@pytest.mark.sqlite_only
def test_a_word_is_found_and_erased_down_to_the_bytes(office, db_session):
    row = create_inbox_message(db_session, build_eml(f"Om {MARKER}.", subject=MARKER, sender=f"{MARKER} <a@b.example>"))
    path = f"{INBOX}/{row.id}"

    with office.foreign_words_allowed():
        found = office.post("/diarium/text", data={"text": MARKER})
    assert path in found.tree.xpath("//main//a/@href")
    db_session.commit()
    assert search.find_in_sqlite_files() == {MARKER}
    office.post(f"{path}/gallra")
    db_session.commit()
    cleanup.run_pending_cleanups()

    assert (search.find_in_sqlite_files(), get_storage().list_names()) == (set(), [])
    assert db_session.scalars(select(TakenMessage.outcome)).all() == ["erased"]


@pytest.mark.sqlite_only
def test_a_backup_holds_the_waiting_messages(app, world, db_session, tmp_path):
    content = build_eml(files={"a.txt": b"Ett"})
    create_inbox_message(db_session, content)
    db_session.commit()

    saved = run(app, "backup", tmp_path / "backup")
    with empty_app("sqlite", tmp_path) as other:
        restored = run(other, "restore", tmp_path / "backup")
        assert (saved.exit_code, restored.exit_code) == (0, 0), saved.output + restored.output
        with other.app_context(), db.new_session(read_only=True) as session:
            assert get_storage().get(session.scalars(select(InboxMessage.sha256)).one()) == content
