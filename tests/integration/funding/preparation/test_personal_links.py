"""A member without a login gives her opinion through the link in her e-mail."""

import re
from datetime import date

import pytest
from sqlalchemy import select, text

from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.services import entry_links
from app.association.organisation.models import Seat
from app.association.reminders import services as reminders
from app.documents.files import services as files
from app.documents.screening.models import FileScan
from app.funding.applications import services as applications
from app.funding.applications.domain.states import OpinionState, Stance
from app.funding.preparation.models import OpinionLink
from app.funding.preparation.services.opinions import personal_links, rounds
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.sensitive_content import SensitiveKind
from tests.factories.people import create_member, create_person, create_seat, create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    director_actor,
    get_latest_round,
    send_opinion_for_member,
    snapshot_opinion,
)
from tests.support.effects import refused
from tests.support.returned_links import assert_replaced

pytestmark = pytest.mark.usefixtures("clock")
OTHERS_TEXT = "Regionen säger blankt nej."


@pytest.fixture
def world(db_session):
    world = create_world(db_session, logins=False)
    world.group_users[0].person.email = "gun@af.example"
    world.group_users[1].person.email = "per@fk.example"
    return world


@pytest.fixture
def application(db_session, world):
    return create_application_in_preparation(db_session, world, due_on=date(2017, 2, 20), notify=True)


def list_links(session, recipient="gun@af.example"):
    bodies = select(OutboxMessage.body).filter_by(recipient=recipient).order_by(OutboxMessage.id)
    return re.findall(r"/svara/yttrande/\S+", "\n".join(session.scalars(bodies)))


def test_the_link_leads_to_a_sent_opinion(client, db_session, world, application):
    send_opinion_for_member(db_session, world, application, 2, stance=Stance.REJECT, text=OTHERS_TEXT)
    (url,) = list_links(db_session)
    page = client.get(url)
    assert page.headers["Referrer-Policy"] == "strict-origin"
    assert OTHERS_TEXT not in page.text

    for wrong in ({}, {"stance": "Avstyrker"}, {"stance": "Tillstyrker", "text": "850709-9805"}):
        assert client.post(url, data=page.form() | wrong).status_code == 422
    sent = client.post(url, data=page.form() | {"stance": "Tillstyrker"}, follow_redirects=True)
    assert OTHERS_TEXT in sent.text
    again = client.post(url, data=page.form() | {"stance": "Avstyrker", "text": "Nej."})
    assert (again.status_code, "redan skickat" in again.words, "försök igen" in again.words) == (422, True, False)

    opinion = snapshot_opinion(db_session, application, 0)
    assert (opinion.state, opinion.stance) == (OpinionState.SENT, Stance.GRANT)
    assert opinion.given_by_id == world.group_users[0].person_id
    assert client.get(f"{url}?medlem={world.members[1].id}").status_code == 404
    assert client.get(f"/ansokningar/{application.id}").status_code == 303


def test_a_recusal_by_link_shows_nothing_of_the_others(client, db_session, world, application):
    send_opinion_for_member(db_session, world, application, 2, stance=Stance.REJECT, text=OTHERS_TEXT)
    (url,) = list_links(db_session)
    page = client.post(url, data={"stance": "Jäv", "ground": "party"}, follow_redirects=True)

    assert snapshot_opinion(db_session, application, 0).state is OpinionState.RECUSED
    assert OTHERS_TEXT not in page.text


def test_a_reminder_has_its_own_link_and_no_secret_is_stored(client, db_session, world, application):
    key = reminders.Key("preparation", get_latest_round(db_session, application).id)
    reminders.send_reminders(db_session, actor=director_actor(world), keys=[key])
    urls = list_links(db_session)
    assert [client.get(url).status_code for url in urls] == [200, 200]

    urls += list_links(db_session, "per@fk.example")
    tokens = {url.rpartition("/")[2] for url in urls}
    assert len(tokens) == 4
    assert set(map(hash_token, tokens)) <= set(db_session.scalars(select(OpinionLink.token_hash)))
    for table in ("outbox_message", "reminder", "audit_entry", "opinion_link"):
        stored = str(db_session.execute(text(f"SELECT * FROM {table}")).all())
        assert not any(token in stored for token in tokens)


def close_and_reopen(session, world, application):
    about = {"actor": director_actor(world), "application_id": application.id}
    version = get_latest_round(session, application).version_id
    rounds.set_position(session, **about, version=version, stance=Stance.GRANT)
    rounds.close_round(session, **about)
    rounds.reopen_preparation(session, **about)


def begin_new_round(session, world, application):
    about = {"actor": director_actor(world), "application_id": application.id}
    rounds.assign_to_group(session, **about, body_id=world.group.id)


def end_seat(session, world, _application):
    seat = session.scalars(select(Seat).filter_by(person_id=world.group_users[0].person_id)).one()
    seat.valid_to = date(2017, 2, 14)


def change_address(_session, world, _application):
    world.group_users[0].person.email = "gun.berg@af.example"


def close_login(_session, world, _application):
    world.group_users[0].closed_at = clock.now()


def mark_case(_session, _world, application):
    application.case.confidentiality_provision = "26 kap. 1 § OSL"
    application.case.confidentiality_authority = "Förbundet"
    application.case.confidentiality_marked_on = clock.today()


@pytest.mark.parametrize(
    "change", [close_and_reopen, begin_new_round, end_seat, change_address, close_login, mark_case]
)
def test_link_is_invalidated_by_change(client, db_session, world, application, change):
    (url,) = list_links(db_session)
    change(db_session, world, application)

    page = client.get(url)
    assert page.status_code == 410
    assert application.name not in page.text
    assert client.get(f"{url}/bilaga/1").status_code == 410
    assert client.post(url, data={"stance": "Tillstyrker"}).status_code == 410
    assert snapshot_opinion(db_session, application, 0).state is OpinionState.OPEN


def test_the_link_ends_when_its_holder_speaks_for_a_member_that_was_not_asked(client, db_session, world, application):
    (url,) = list_links(db_session)
    end_seat(db_session, world, application)
    seat = {"body": world.group, "member": create_member(db_session, "Norrby kommun"), "valid_from": clock.today()}
    create_seat(db_session, world.group_users[0].person, Role.MEMBER, **seat)

    assert client.get(url).status_code == 410


def test_a_marked_application_gets_no_new_link(db_session, world, application):
    mark_case(db_session, world, application)
    assert rounds.resend_opinion_request(db_session, actor=director_actor(world), application_id=application.id)
    assert len(list_links(db_session)) == 1
    last = db_session.scalars(select(OutboxMessage).order_by(OutboxMessage.id.desc())).first()
    assert application.name not in last.heading + last.body
    token = last.body.partition("/svara/konto/")[2].split()[0]  # she has to create her account first
    assert entry_links.find_link(db_session, token).target == f"/ansokningar/{application.id}/beredning/yttrande"


def test_only_its_own_attachments_without_findings_open(client, db_session, world, application):
    def attach(owner, content):
        about = {"kind": "bilaga", "title": "A", "filename": "a.txt", "media_type": "text/plain"}
        version = files.store(db_session, actor=director_actor(world), content=content, **about)
        return applications.attach_file(db_session, director_actor(world), owner, "A", version)

    plain, sensitive = attach(application, b"1"), attach(application, b"2")
    foreign = attach(create_application_in_preparation(db_session, world), b"3")
    finds = [[next(iter(SensitiveKind)), "sida 1", "850709-9805"]]
    sha256 = sensitive.file_version.sha256
    db_session.add(FileScan(sha256=sha256, finds=finds, looked_at=clock.now()))
    db_session.flush()

    url = list_links(db_session)[0]
    round_id = get_latest_round(db_session, application).id
    statuses = [client.get(f"{url}/bilaga/{f.id}?omgang={round_id}").status_code for f in (plain, sensitive, foreign)]
    assert statuses == [200, 404, 404]


def test_a_crash_does_not_log_the_secret(app, client, db_session, application, monkeypatch, caplog):
    (url,) = list_links(db_session)
    monkeypatch.setattr(personal_links, "list_files", None)
    monkeypatch.setitem(app.config, "PROPAGATE_EXCEPTIONS", value=False)

    assert client.get(url).status_code == 500
    assert caplog.text
    assert url.rpartition("/")[2] not in caplog.text


def test_the_ground_of_a_recusal_is_not_folded_away(client, db_session, application):
    page = client.get(list_links(db_session)[0]).tree

    assert len(page.findall(".//*[@class='for-recusal']//input[@name='ground']")) == 5
    assert page.findall(".//details//input[@name='ground']") == []
    assert page.find(".//input[@name='stance'][@value='Jäv']") is not None  # forms.css names it


def test_sending_again_after_login_says_that_it_is_sent(client, sign_in, db_session, world, application):
    before = snapshot_opinion(db_session, application, 0)
    send_opinion_for_member(db_session, world, application, 0)
    sign_in(client, world.group_users[0])

    url = f"/ansokningar/{application.id}/beredning/yttrande/{before.id}/skicka"
    words = client.post(url, data={"version": before.version_id}, follow_redirects=True).words

    assert ("redan skickat" in words, "försök igen" in words) == (True, False)


def test_only_those_who_speak_for_a_member_are_asked(db_session, world, application, outbox):
    create_seat(db_session, create_person(db_session, email="gast@alvby.example"), Role.MEMBER, body=world.group)

    assert rounds.resend_opinion_request(db_session, actor=director_actor(world), application_id=application.id) == 5
    assert "gast@alvby.example" not in [mail.recipient for mail in outbox()]


def test_nobody_is_asked_again_in_a_round_without_opinions(db_session, world):
    application = create_application_in_preparation(db_session, world, meeting_only=True)

    with refused(db_session, "preparation.nobody_to_ask"):
        rounds.resend_opinion_request(db_session, actor=director_actor(world), application_id=application.id)


def test_a_link_that_comes_back_in_post_is_replaced(client, db_session, outbox, application):
    (url,) = list_links(db_session)
    new_url = assert_replaced(db_session, client, outbox, url, "gun@af.example")

    refusal = client.post(url, data={"stance": "Avstyrker", "text": "Det jag hann skriva."})
    assert (refusal.status_code, "Det jag hann skriva." in refusal.text) == (410, True)
    assert client.post(new_url, data=client.get(new_url).form() | {"stance": "Tillstyrker"}).status_code == 303
    assert snapshot_opinion(db_session, application, 0).stance is Stance.GRANT
