"""Self-service password reset, which does not reveal who has a login."""

from __future__ import annotations

import re

from app.association.accounts.models import User
from tests.factories import people as factory

PAGE = "/logga-in/glomt-losenord"
NEW = "sju blåa båtar gungar"


def asked(client, email):
    return client.post(PAGE, data={"email": email})


def link_in(mail):
    return re.search(r"/inbjudan/\S+", mail.body)[0]


def test_a_link_in_a_letter_leads_to_a_new_password(client, asa, outbox):
    links = {a.text: a.get("href") for a in client.get("/logga-in").tree.iter("a")}
    assert links["Glömt lösenordet?"] == PAGE
    page = asked(client, asa.email.upper())

    assert page.heading == "Kontrollera din e-post"
    (mail,) = outbox()
    assert mail.recipient == asa.email
    client.post(link_in(mail), data={"password": NEW, "again": NEW})
    client.post("/logga-ut")
    done = client.post("/logga-in", data={"email": asa.email, "password": NEW})
    assert done.status_code == 303


def test_an_unknown_address_gets_the_same_answer_and_no_letter(client, db_session, asa, outbox):
    known = asked(client, asa.email).words.replace(asa.email, "")
    assert len(outbox()) == 1

    unknown = asked(client, "ingen@alvbygden.example").words
    assert unknown.replace("ingen@alvbygden.example", "") == known
    assert len(outbox()) == 1


def test_a_closed_login_gets_no_letter(client, db_session, asa, clock, outbox):
    db_session.get_one(User, asa.id).closed_at = clock.move(minutes=0)

    asked(client, asa.email)

    assert outbox() == []


def test_nobody_fills_anothers_mailbox(client, asa, clock, outbox):
    for _ in range(3):
        asked(client, asa.email)
    assert len(outbox()) == 1

    clock.move(minutes=11)
    asked(client, asa.email)
    assert len(outbox()) == 2


def test_the_old_password_holds_until_a_new_one_is_chosen(client, asa, outbox):
    asked(client, asa.email)

    old = {"email": asa.email, "password": factory.PASSWORD}
    assert client.post("/logga-in", data=old).status_code == 303


def test_the_link_is_spent_after_a_day(client, asa, clock, outbox):
    asked(client, asa.email)
    clock.move(days=1)

    assert "gått ut" in client.get(link_in(outbox()[0])).words
