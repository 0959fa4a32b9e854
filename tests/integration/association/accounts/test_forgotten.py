"""Self-service password reset, which does not reveal who has a login."""

import re

from app.association.accounts.models import User
from tests.factories import people as factory

PAGE = "/logga-in/glomt-losenord"
NEW_PASSWORD = "sju blåa båtar gungar"


def request_reset(client, email):
    return client.post(PAGE, data={"email": email})


def extract_link(mail):
    return re.search(r"/inbjudan/\S+", mail.body)[0]


def test_emailed_link_sets_a_new_password(client, asa, outbox):
    links = {a.text: a.get("href") for a in client.get("/logga-in").tree.iter("a")}
    assert links["Glömt lösenordet?"] == PAGE
    page = request_reset(client, asa.email.upper())

    assert page.heading == "Kontrollera din e-post"
    (mail,) = outbox()
    assert mail.recipient == asa.email
    client.post(extract_link(mail), data={"password": NEW_PASSWORD, "again": NEW_PASSWORD})
    client.post("/logga-ut")
    response = client.post("/logga-in", data={"email": asa.email, "password": NEW_PASSWORD})
    assert response.status_code == 303


def test_unknown_address_gets_the_same_response_and_no_email(client, db_session, asa, outbox):
    known_text = request_reset(client, asa.email).words.replace(asa.email, "")
    assert len(outbox()) == 1

    unknown_text = request_reset(client, "ingen@alvbygden.example").words
    assert unknown_text.replace("ingen@alvbygden.example", "") == known_text
    assert len(outbox()) == 1


def test_closed_login_gets_no_email(client, db_session, asa, clock, outbox):
    db_session.get_one(User, asa.id).closed_at = clock.move(minutes=0)

    request_reset(client, asa.email)

    assert outbox() == []


def test_reset_emails_are_rate_limited(client, asa, clock, outbox):
    for _ in range(3):
        request_reset(client, asa.email)
    assert len(outbox()) == 1

    clock.move(minutes=11)
    request_reset(client, asa.email)
    assert len(outbox()) == 2


def test_the_old_password_holds_until_a_new_one_is_chosen(client, asa, outbox):
    request_reset(client, asa.email)

    old = {"email": asa.email, "password": factory.PASSWORD}
    assert client.post("/logga-in", data=old).status_code == 303


def test_reset_link_expires_after_a_day(client, asa, clock, outbox):
    request_reset(client, asa.email)
    clock.move(days=1)

    assert "gått ut" in client.get(extract_link(outbox()[0])).words


def test_a_new_password_ends_the_lock_after_wrong_ones(client, asa, outbox):
    def log_in(password):
        return client.post("/logga-in", data={"email": asa.email, "password": password}).status_code

    assert [log_in("fel lösenord här") for _ in range(6)][-1] == 429
    request_reset(client, asa.email)
    client.post(extract_link(outbox()[-1]), data={"password": NEW_PASSWORD, "again": NEW_PASSWORD})
    client.post("/logga-ut")

    assert log_in(NEW_PASSWORD) == 303
