"""Undelivered e-mails are resent from one page, to the corrected address."""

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


def create_person_with_email(session, email):
    person = make_person(session)
    person.email = email
    session.flush()
    return person


@pytest.fixture
def bounce(db_session, clock):
    """Return a function that queues an e-mail which the recipient's server has rejected."""

    def queue_bounced_email(address=WRONG, why="Mottagarens server känner inte adressen.", **values):
        facts = {"heading": "Kallelse", "body": "Hej", "subject_type": "x", "subject_id": 1}
        message = queue_mail(db_session, recipient=address, **{**facts, **values})
        message.failed_at, message.last_error, message.attempts = kernel_clock.now(), why, 1
        db_session.flush()
        return message

    return queue_bounced_email


@pytest.fixture
def world(db_session):
    return create_world(db_session)


def test_bounced_email_is_resent_to_the_corrected_address(office, db_session, bounce):
    siv = create_person_with_email(db_session, WRONG)
    message = bounce()
    bounce("bo@example.se", heading="Protokollet", why=UNCERTAIN_NOTE)
    assert "Skicka om 2 meddelanden som inte kom fram" in office.get("/oversikt").words
    page = office.get("/brev")
    assert f"Kallelse Till {siv.name}, {WRONG} Kom inte fram" in page.words
    assert "Mottagarens server känner inte adressen." in page.words
    assert "Oklart om det kom fram" in page.words

    form = office.get(f"/forbundet/personer/{siv.id}/andra").form()
    saved = office.post(f"/forbundet/personer/{siv.id}/andra", data={**form, "email": RIGHT}, follow_redirects=True)
    assert saved.heading == "E-post som inte kom fram"
    assert message.failed_at  # Nothing is resent automatically.
    assert RIGHT in office.get("/brev").words
    resend_page = office.post(f"/brev/{message.id}/igen", follow_redirects=True)

    assert f"Meddelandet skickas igen till {RIGHT}." in resend_page.words
    assert (message.recipient, message.failed_at, message.attempts) == (RIGHT, None, 0)
    assert message.next_try_at == kernel_clock.now()
    assert "Skicka om ett meddelande som inte kom fram" in office.get("/oversikt").words


def test_pressing_twice_sends_once(office, db_session, bounce):
    message = bounce()
    office.post(f"/brev/{message.id}/igen")
    message.sent_at = kernel_clock.now()
    db_session.flush()
    office.post(f"/brev/{message.id}/igen")

    assert message.sent_at


def test_an_address_that_two_share_is_not_changed_for_both(office, db_session, bounce):
    siv = create_person_with_email(db_session, WRONG)
    create_person_with_email(db_session, WRONG)
    message = bounce()
    form = office.get(f"/forbundet/personer/{siv.id}/andra").form()
    office.post(f"/forbundet/personer/{siv.id}/andra", data={**form, "email": RIGHT})

    assert message.recipient == WRONG


def test_dismissed_and_old_bounces_leave_the_list(office, db_session, bounce, clock):
    message = bounce()
    for _ in range(2):  # Dismissing is idempotent.
        office.post(f"/brev/{message.id}/behovs-inte")
    assert len(audit_log.list_entries(db_session, message)) == 1
    assert "Inga meddelanden har kommit i retur" in office.get("/brev").words
    assert message.failed_at

    siv = create_person_with_email(db_session, WRONG)
    form = office.get(f"/forbundet/personer/{siv.id}/andra").form()
    url = f"/forbundet/personer/{siv.id}/andra"
    saved = office.post(url, data={**form, "email": RIGHT}, follow_redirects=True)
    assert "kan skickas igen" not in saved.words
    assert message.recipient == WRONG

    bounce()
    assert "Kallelse" in office.get("/brev").words
    clock.move(days=61)
    assert "Kallelse" not in office.get("/brev").words


def test_unknown_email_is_not_found(office):
    assert office.post("/brev/4711/igen").status_code == 404


def test_others_than_the_office_have_neither_page_nor_task(client, sign_in, world, bounce):
    bounce()
    sign_in(client, Role.REGULAR)

    assert client.get("/brev").status_code == 403
    assert "som inte kom fram" not in client.get("/oversikt").words


def test_unsent_invitation_is_reissued_to_the_corrected_address(office, db_session, outbox):
    siv = create_person_with_email(db_session, WRONG)
    links = [accounts.invite(db_session, actor=None, person_id=siv.id, email=WRONG) for _ in "ab"]
    page = f"/forbundet/personer/{siv.id}/andra"

    office.post(page, data={**office.get(page).form(), "email": RIGHT})

    superseded, message = outbox()
    assert (message.recipient, links[0] in superseded.body) == (RIGHT, True)
    token = message.body.partition("/inbjudan/")[2].split()[0]
    assert accounts.get_usable_invitation(db_session, token).user.email == RIGHT
    with pytest.raises(DomainError, match="invitation_expired"):
        accounts.get_usable_invitation(db_session, links[1].rpartition("/")[2])
