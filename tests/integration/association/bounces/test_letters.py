"""Undelivered e-mails are resent from one page, to the corrected address."""

from __future__ import annotations

import pytest

from app.association.accounts import services as accounts
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.mail.outbox import queue_mail
from app.kernel.mail.statuses import UNCERTAIN_NOTE
from tests.factories.people import create_world
from tests.support.people import make_person

WRONG, RIGHT = "siv@exmple.se", "siv@example.se"


def person_at(session, email):
    made = make_person(session)
    made.email = email
    session.flush()
    return made


@pytest.fixture
def refused(db_session, clock):
    """Return a function that queues an e-mail which the recipient's server has rejected."""

    def make(address=WRONG, why="Mottagarens server känner inte adressen.", **values):
        facts = {"heading": "Kallelse", "body": "Hej", "subject_type": "x", "subject_id": 1}
        made = queue_mail(db_session, recipient=address, **{**facts, **values})
        made.failed_at, made.last_error, made.attempts = kernel_clock.now(), why, 1
        db_session.flush()
        return made

    return make


@pytest.fixture
def world(db_session):
    return create_world(db_session)


def test_the_address_is_corrected_in_the_register_and_the_letter_follows(
    office, db_session, refused
):
    siv = person_at(db_session, WRONG)
    letter = refused()
    refused("bo@example.se", heading="Protokollet", why=UNCERTAIN_NOTE)
    assert "Skicka om 2 meddelanden som inte kom fram" in office.get("/oversikt").words
    page = office.get("/brev")
    assert f"Kallelse Till {siv.name}, {WRONG} Kom inte fram" in page.words
    assert "Mottagarens server känner inte adressen." in page.words
    assert "Oklart om det kom fram" in page.words

    form = office.get(f"/forbundet/personer/{siv.id}/andra").form()
    saved = office.post(
        f"/forbundet/personer/{siv.id}/andra", data={**form, "email": RIGHT}, follow_redirects=True
    )
    assert "E-post som inte kom fram kan skickas igen från Översikt." in saved.words
    assert letter.failed_at  # Nothing is resent automatically.
    assert RIGHT in office.get("/brev").words
    sent = office.post(f"/brev/{letter.id}/igen", follow_redirects=True)

    assert f"Meddelandet skickas igen till {RIGHT}." in sent.words
    assert (letter.recipient, letter.failed_at, letter.attempts) == (RIGHT, None, 0)
    assert letter.next_try_at == kernel_clock.now()
    assert "Skicka om ett meddelande som inte kom fram" in office.get("/oversikt").words


def test_pressing_twice_sends_once(office, db_session, refused):
    letter = refused()
    office.post(f"/brev/{letter.id}/igen")
    letter.sent_at = kernel_clock.now()
    db_session.flush()
    office.post(f"/brev/{letter.id}/igen")

    assert letter.sent_at


def test_an_address_that_two_share_is_not_changed_for_both(office, db_session, refused):
    siv = person_at(db_session, WRONG)
    person_at(db_session, WRONG)
    letter = refused()
    form = office.get(f"/forbundet/personer/{siv.id}/andra").form()
    office.post(f"/forbundet/personer/{siv.id}/andra", data={**form, "email": RIGHT})

    assert letter.recipient == WRONG


def test_what_is_not_needed_leaves_the_list_and_so_does_what_is_old(
    office, db_session, refused, clock
):
    letter = refused()
    for _ in range(2):  # Dismissing is idempotent.
        office.post(f"/brev/{letter.id}/behovs-inte")
    assert len(audit_log.list_entries(db_session, letter)) == 1
    assert "Alla meddelanden har kommit så långt som de ska" in office.get("/brev").words
    assert letter.failed_at

    siv = person_at(db_session, WRONG)
    form = office.get(f"/forbundet/personer/{siv.id}/andra").form()
    address = f"/forbundet/personer/{siv.id}/andra"
    saved = office.post(address, data={**form, "email": RIGHT}, follow_redirects=True)
    assert "kan skickas igen" not in saved.words
    assert letter.recipient == WRONG

    refused()
    assert "Kallelse" in office.get("/brev").words
    clock.move(days=61)
    assert "Kallelse" not in office.get("/brev").words


def test_a_letter_that_does_not_exist_is_not_found(office):
    assert office.post("/brev/4711/igen").status_code == 404


def test_others_than_the_office_have_neither_page_nor_task(client, sign_in, world, refused):
    refused()
    sign_in(client, Role.REGULAR)

    assert client.get("/brev").status_code == 403
    assert "som inte kom fram" not in client.get("/oversikt").words


def test_an_invitation_that_waits_follows_with_a_new_link(office, db_session, outbox):
    siv = person_at(db_session, WRONG)
    links = [accounts.invite(db_session, actor=None, person_id=siv.id, email=WRONG) for _ in "ab"]
    page = f"/forbundet/personer/{siv.id}/andra"

    office.post(page, data={**office.get(page).form(), "email": RIGHT})

    void, letter = outbox()
    assert (letter.recipient, links[0] in void.body) == (RIGHT, True)
    token = letter.body.partition("/inbjudan/")[2].split()[0]
    assert accounts.get_usable_invitation(db_session, token).user.email == RIGHT
    with pytest.raises(DomainError, match="invitation_expired"):
        accounts.get_usable_invitation(db_session, links[1].rpartition("/")[2])
