"""A link in received post opens nothing, and its owner gets a new one."""

from dataclasses import replace
from hashlib import sha256
from io import BytesIO
from urllib.parse import urlsplit

import pytest
from sqlalchemy import select

from app.association.accounts import services as accounts
from app.association.accounts.services import entry_links
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.association import change_settings
from app.association.personal_links.models import UncheckedPost
from app.association.personal_links.queries import LinkStatus, get_link_status
from app.association.personal_links.services import replace_returned_links, revocation
from app.association.personal_links.services.renewal import renew_links
from app.association.register.services import cases as register_cases
from app.documents.files import services as files
from app.documents.files.models import FileVersion
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.storage import StorageUnavailableError, get_storage, path_for
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.queries.summons.replies import get_reply
from app.meetings.agenda.services.items import agenda
from tests.factories import meetings as make
from tests.integration.kernel.ops.test_s3 import use_bucket
from tests.support import s3
from tests.support.emails import build_eml
from tests.support.races import overtaken
from tests.support.returned_links import SEND, STOPPED, assert_replaced, find_path, quote_in_reply
from tests.unit.meetings.packets.test_concatenation import build_pdf

LISBET = "lisbet@post.example"
PASSWORD = dict.fromkeys(("password", "again"), "fyra ord om hösten")
SUMMONS = "/sammantraden/2017-02-24/kallelse"
PAPERS, REPLY = "/handlingar/", "/sammantraden/svar/"


@pytest.fixture
def lisbet(db_session, director):
    return accounts.create_person(db_session, actor=director, facts=accounts.PersonFacts("Lisbet", "Stenvik", LISBET))


@pytest.fixture
def invitation(db_session, director, lisbet):
    return urlsplit(accounts.invite(db_session, actor=director, person_id=lisbet.id, email=LISBET)).path


@pytest.fixture
def meeting(db_session, world, director, office):
    change_settings(
        db_session, actor=director, charter=replace(settings_queries.get_charter(db_session), papers_by_link=True)
    )
    summoned = make.create_meeting(db_session, world)
    assert office.post(SUMMONS, data=office.get(SUMMONS).form()).location
    return summoned


def get_last_email(outbox, user):
    return [email for email in outbox() if email.recipient == user.person.email][-1]


@pytest.mark.both_databases
def test_only_the_new_invitation_sets_a_password(db_session, new_client, outbox, lisbet, invitation):
    browser = new_client()
    new_link = assert_replaced(db_session, browser, outbox, invitation, LISBET)
    quote_in_reply(db_session, invitation)

    assert browser.post(invitation, data=PASSWORD).status_code == 410
    assert not browser.get(invitation).tree.xpath("//main//form")
    assert lisbet.user.password_hash is None
    assert browser.post(new_link, data=PASSWORD).status_code == 303
    assert lisbet.user.is_activated
    logged = db_session.scalars(select(AuditEntry.sentence).filter_by(action="personal_link.returned")).all()
    assert logged == ["spärrade en personlig länk som stod i mottagen post"]


def test_a_returned_link_binds_no_outside_identity(db_session, new_client, invitation):
    quote_in_reply(db_session, invitation)
    page = new_client().post(f"/svara/koppla/invitation/{invitation.rpartition('/')[2]}/tjanst/eid")
    assert (page.status_code, page.heading) == (410, STOPPED)


def test_a_bounce_of_the_new_link_stops_that_and_sends_nothing(db_session, new_client, outbox, invitation):
    browser = new_client()
    new_link = assert_replaced(db_session, browser, outbox, invitation, LISBET)
    sent = outbox()

    replace_returned_links(db_session, build_eml("Full brevlåda", forwarded=build_eml(sent[-1].body)), actor=None)

    assert (browser.get(new_link).status_code, outbox()) == (410, sent)


def test_nothing_is_sent_for_a_link_that_has_expired_or_not_come_back(
    db_session, new_client, outbox, clock, invitation
):
    browser = new_client()
    values = {"rule": "/inbjudan/<token>", "token": invitation.rpartition("/")[2]}
    assert browser.post(SEND, data=values).status_code == 410
    quote_in_reply(db_session, invitation)
    clock.move(days=15)
    assert (browser.post(SEND, data=values).status_code, len(outbox())) == (422, 1)


def test_a_link_that_has_created_a_login_still_leads_to_its_page(db_session, director, new_client, outbox, lisbet):
    text = entry_links.issue_link(db_session, actor=director, person_id=lisbet.id, target="/sammantraden")
    link = next(urlsplit(word).path for word in text.split() if entry_links.PATH in word)
    new_link = assert_replaced(db_session, new_client(), outbox, link, LISBET)
    assert new_client().post(new_link, data=PASSWORD).status_code == 303

    quote_in_reply(db_session, new_link)

    assert new_client().get(new_link).location == "/sammantraden"


@pytest.mark.both_databases
def test_a_members_answer_stays_through_several_new_links(db_session, world, new_client, outbox, meeting):
    browser, address = new_client(), world.chair.person.email
    first = find_path(get_last_email(outbox, world.chair), REPLY)
    others = find_path(get_last_email(outbox, world.board_users[1]), REPLY)
    browser.post(first, data={"answer": "distance"})

    second = assert_replaced(db_session, browser, outbox, first, address)
    third = assert_replaced(db_session, browser, outbox, second, address)

    key = first.partition(".")[0]
    for spent in (first, second, key, f"{key}.{'a' * 16}"):
        assert browser.post(spent, data={"answer": "absent"}).status_code == 410
    reply = get_reply(db_session, meeting_id=meeting.id, person_id=world.chair.person_id)
    assert reply.answer is ReplyAnswer.DISTANCE
    assert browser.post(third, data={"answer": "attends"}).status_code == 303
    assert reply.answer is ReplyAnswer.ATTENDS
    assert browser.get(others).status_code == 200


def test_the_papers_get_a_new_link_but_only_three_emails_a_day(db_session, world, new_client, outbox, meeting):
    browser = new_client()
    link = find_path(get_last_email(outbox, world.chair), PAPERS)
    new_link = assert_replaced(db_session, browser, outbox, link, world.chair.person.email)

    values = browser.get(link).form(SEND)
    assert [browser.post(SEND, data=values).status_code for _ in range(3)] == [303, 303, 429]
    assert {find_path(email) for email in outbox()[-3:]} == {new_link}
    assert browser.get(f"{link}/bilaga/1/pdf").heading == STOPPED


def test_the_next_summons_and_the_owners_login_lead_to_working_links(
    db_session, world, director, office, new_client, as_user, outbox, meeting
):
    old_links = [find_path(get_last_email(outbox, world.chair), prefix) for prefix in (PAPERS, REPLY)]
    quote_in_reply(db_session, *old_links)
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Lokalfrågan")
    assert office.post(SUMMONS, data=office.get(SUMMONS).form()).location

    new_links = [find_path(get_last_email(outbox, world.chair), prefix) for prefix in (PAPERS, REPLY)]

    assert [new_client().get(link).status_code for link in old_links + new_links] == [410, 410, 200, 200]
    assert new_links[1] in new_client().get(new_links[0]).text
    assert [as_user(world.chair).get(link).location for link in old_links] == new_links
    assert [office.get(link).status_code for link in old_links] == [410, 410]


def test_a_dropped_message_stops_its_link_and_stays_as_it_was(db_session, office, new_client, invitation):
    message = build_eml(f"> https://klubba.example{invitation}")
    office.post("/diarium/e-post", data={"message": (BytesIO(message), "svar.eml")})

    assert new_client().get(invitation).status_code == 410
    assert files.read_content(db_session.scalars(select(FileVersion)).one()) == message


def test_a_printout_in_an_ordinary_record_stops_its_link(db_session, director, office, new_client, invitation):
    url = f"/diarium/{register_cases.open_case(db_session, actor=director, heading='Konton').id}/ny-handling"
    upload = {"file": (BytesIO(build_pdf(invitation)), "utskrift.pdf")}
    values = office.get(url).form("") | {"content": "Svar", "counterpart": "Lisbet", "direction": "in"}
    assert office.post(url, data=values | upload).status_code == 303

    while revocation.check_next_file():  # on a busy machine the request leaves it
        pass

    assert new_client().get(invitation).status_code == 410


@pytest.mark.both_databases
def test_the_worker_takes_a_large_file_and_waits_for_one_that_is_missing(
    app, db_session, new_client, clock, invitation
):
    content = b" " * 3_000_000 + invitation.encode()
    with db.committing(db_session):
        names = {"kind": "bilaga", "title": "Svar", "filename": "svar.txt", "media_type": "text/plain"}
        version = files.store(db_session, actor=None, content=content, **names)
    path_for(app.extensions["settings"].storage_dir, version.sha256).unlink()
    assert [revocation.check_next_file(), revocation.check_next_file()] == [True, False]
    assert new_client().get(invitation).status_code == 200

    get_storage().put(content)
    clock.move(minutes=6)
    db_session.commit()

    assert [revocation.check_next_file(), revocation.check_next_file()] == [True, False]
    assert new_client().get(invitation).status_code == 410
    assert db_session.scalars(select(UncheckedPost)).all() == []


def test_what_there_is_no_time_for_is_left_to_the_worker(db_session, new_client, monkeypatch, invitation):
    monkeypatch.setattr(revocation, "_SECONDS_FOR_A_MESSAGE", -1)
    message = build_eml(invitation)
    get_storage().put(message)
    replace_returned_links(db_session, message, actor=None)
    assert new_client().get(invitation).status_code == 200
    db_session.commit()

    assert revocation.check_next_file()
    assert new_client().get(invitation).status_code == 410


KEY, OTHER_KEY = "a" * 43, "b" * 43


def store_old_post(session, key, *, attempts=0):
    """Store a message with a link, as a release that did not look has left it. Return its checksum."""
    content = build_eml(f"/inbjudan/{key}")
    checksum = sha256(content).hexdigest()
    get_storage().put(content)
    session.add(UncheckedPost(sha256=checksum, stops_links=True, attempts=attempts))
    session.commit()
    return checksum


def test_a_file_that_has_ended_the_worker_three_times_is_logged_and_holds_up_no_link(db_session, clock, caplog):
    abandoned = store_old_post(db_session, KEY, attempts=3)
    store_old_post(db_session, OTHER_KEY, attempts=2)

    revocation.check_waiting_files()

    assert get_link_status(db_session, KEY) == LinkStatus(is_returned=False, awaits_check=False)
    assert get_link_status(db_session, OTHER_KEY).is_returned
    (warning,) = (record for record in caplog.records if record.name == revocation.log.name)
    assert abandoned in warning.getMessage()


def test_a_file_that_two_workers_find_is_looked_through_by_one(db_session, clock):
    store_old_post(db_session, KEY)

    with overtaken(revocation.check_next_file, at="after_transaction_end"):
        assert not revocation.check_next_file()

    assert get_link_status(db_session, KEY) == LinkStatus(is_returned=True, awaits_check=False)


@pytest.mark.s3
def test_an_outage_of_the_storage_does_not_use_up_the_last_attempt(app, db_session, clock, monkeypatch):
    with s3.open_link(s3.create_bucket()) as link:
        use_bucket(app, link.config, monkeypatch)
        store_old_post(db_session, KEY, attempts=2)
        with link.cut(), pytest.raises(StorageUnavailableError):
            revocation.check_next_file()

        assert revocation.check_next_file()

    assert get_link_status(db_session, KEY).is_returned


def test_a_stopped_link_in_an_email_is_renewed_only_for_its_owner(db_session, new_client, invitation):
    quote_in_reply(db_session, invitation)
    text = f"https://klubba.example{invitation}"

    assert renew_links(db_session, text, "annan@post.example") is None
    renewed = renew_links(db_session, text, LISBET.upper())
    assert new_client().get(urlsplit(renewed).path).status_code == 200


def test_a_large_upload_is_not_searched_while_the_request_waits(monkeypatch):
    searched = []
    monkeypatch.setattr(revocation, "_LARGEST_UPLOAD_AT_ONCE", 5)
    monkeypatch.setattr(revocation, "_search", lambda content, _seconds: searched.append(content))

    revocation.read_uploads_ahead([b"Ett stort brev", b"Litet"])

    assert searched == [b"Litet"]
