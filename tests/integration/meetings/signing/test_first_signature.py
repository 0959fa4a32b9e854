"""From the e-mail to a first signature, for somebody who has no login."""

import re

import pytest
from sqlalchemy import select

from app.association.accounts import queries as accounts
from app.association.accounts import services as account_services
from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.models import Person, User
from app.association.accounts.services.authentication import compute_totp_code
from app.association.accounts.services.send_check import check_before_send
from app.association.reminders.services import send_urgent_reminders
from app.kernel.core.clock import now
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.support.second_factor import enrol

PAGE = "/sammantraden/2016-11-18/justering"
PASSWORD = "fyra ord om renar"


@pytest.fixture
def chair_id(db_session, world):
    """Lock the minutes while the chair has no login."""
    meeting = cycle.create_closed_meeting(db_session, world)
    person_id = world.chair.person_id
    db_session.delete(db_session.get_one(User, world.chair.id))
    db_session.flush()
    db_session.expire_all()
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    db_session.commit()
    return person_id


@pytest.fixture
def newest_link(db_session, outbox):
    def find(person_id):
        email = db_session.get_one(Person, person_id).email
        body = [mail.body for mail in outbox() if mail.recipient == email][-1]
        return re.search(r"https?://[^/]+(\S+)", body)[1]

    return find


def choose_password(client, link, password=PASSWORD):
    return client.post(link, data={"password": password, "again": password}, follow_redirects=True)


def sign(client, page, **changes):
    secret = page.tree.find(".//p[@class='secret-key']/code").text.replace(" ", "")
    data = page.form(f"{PAGE}/forsta") | {"code": compute_totp_code(secret, compute_totp_counter(now()))}
    return client.post(f"{PAGE}/forsta", data=data | changes)


def get_signature(db_session, person_id):
    db_session.expire_all()
    [version] = minutes.frozen_versions.list_all_versions(db_session)
    return version.signature_of(person_id)


def test_three_pages_and_one_password_lead_from_the_email_to_a_signature(db_session, client, chair_id, newest_link):
    link = newest_link(chair_id)

    pages = [client.get(link)]
    pages.append(choose_password(client, link))
    pages.append(sign(client, pages[-1]))

    assert [page.status_code for page in pages] == [200, 200, 200]
    assert [page.request.path for page in pages] == [link, PAGE, f"{PAGE}/forsta"]
    assert [page.value("password") is not None for page in pages] == [True, False, False]
    assert len(pages[-1].tree.findall(".//ol[@class='recovery-codes']/li")) == 10
    assert get_signature(db_session, chair_id).assurance == "login_totp"


def test_the_signer_reads_first_and_is_offered_the_passkey_before_the_app(client, chair_id, newest_link):
    page = choose_password(client, newest_link(chair_id))

    order = ["Justering och anslag", "Något är fel i protokollet", "Använd en passnyckel", "Kod från autent"]
    positions = [page.words.rindex(words) for words in order]
    assert positions == sorted(positions)
    assert page.tree.xpath("//article/following-sibling::*[@id='justera']//details[not(@open)]//img[@class='qr']")
    [passkey_url] = page.tree.xpath("//a[.='Använd en passnyckel']/@href")
    assert client.get(passkey_url).tree.xpath("//a[normalize-space()='Avbryt']/@href") == [f"{PAGE}#justera"]
    assert sign(client, page, code="abcdef").tree.xpath("//details[@open]//img[@class='qr']")

    sign(client, page)

    for path in (PAGE, "/sammantraden/2016-11-18/protokoll"):
        assert "Gå till justeringen" not in client.get(path).words


def test_the_link_and_a_password_sign_nothing_without_the_right_code(db_session, client, chair_id, newest_link):
    page = choose_password(client, newest_link(chair_id))

    refused = sign(client, page, code="abcdef")

    assert refused.status_code == 422
    assert get_signature(db_session, chair_id) is None
    user_id = accounts.get_person(db_session, chair_id).user_id
    assert not accounts.has_second_factor(db_session, user_id)
    db_session.commit()
    assert sign(client, page).status_code == 200  # the key that was scanned still holds


def test_an_older_login_is_asked_for_the_password(db_session, client, clock, chair_id, newest_link):
    page = choose_password(client, newest_link(chair_id))
    clock.move(minutes=31)

    assert sign(client, page).status_code == 422
    assert sign(client, page, password="ett annat lösenord").status_code == 422
    assert sign(client, page, password=PASSWORD).status_code == 200
    assert get_signature(db_session, chair_id).assurance == "password_totp"


def test_a_new_app_cannot_replace_a_second_factor(db_session, client, chair_id, newest_link):
    page = choose_password(client, newest_link(chair_id))
    enrol(db_session, accounts.get_person(db_session, chair_id).user_id)

    assert sign(client, page).status_code == 422
    assert get_signature(db_session, chair_id) is None


def test_an_old_link_leads_only_to_the_login(db_session, world, new_client, chair_id, newest_link):
    link = newest_link(chair_id)
    choose_password(new_client(), link)
    stored = select(User.password_hash).filter_by(person_id=chair_id)
    before = db_session.scalar(stored)

    answer = choose_password(new_client(), link, "ett helt annat lösenord")

    assert answer.request.path == "/logga-in"
    assert db_session.scalar(stored) == before
    # Nor after the login has been closed and opened again, when it has no password.
    office = cycle.office(world)
    account_services.close_user(db_session, actor=office, person_id=chair_id)
    email = accounts.get_person(db_session, chair_id).email
    account_services.invite(db_session, actor=office, person_id=chair_id, email=email)
    assert choose_password(new_client(), link).status_code == 410


def test_link_expires_with_time_or_email_change_and_a_reminder_renews_it(
    db_session, client, clock, chair_id, newest_link
):
    first = newest_link(chair_id)
    clock.move(days=14)
    send_urgent_reminders(db_session)
    second = newest_link(chair_id)

    assert [client.get(link).status_code for link in (first, second)] == [410, 200]
    db_session.get_one(Person, chair_id).email = "ny@klubba.example"
    assert client.get(second).status_code == 410


def test_signer_with_a_login_gets_the_plain_page_url(db_session, world, chair_id, newest_link):
    assert newest_link(cycle.signers(world)[-1].person_id) == PAGE
    assert check_before_send(db_session, [chair_id], with_entry_links=True).locked_out == ()
    assert len(check_before_send(db_session, [chair_id]).locked_out) == 1
