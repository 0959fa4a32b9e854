"""The links in a summons are tied to the e-mail address they were sent to."""

import re

import pytest

from app.kernel.mail.outbox import change_recipient
from app.meetings.agenda.services.summons import personal_links
from app.meetings.agenda.services.summons.replies import build_reply_url
from app.meetings.agenda.services.summons.resend_summons import list_unreached
from tests.factories import meetings as make

SUMMONS = "/sammantraden/2017-02-24/kallelse"
NEW = "ratt@example.org"


@pytest.fixture
def person(db_session, world, director, meeting):
    personal_links.turn_on_links(db_session, actor=director)
    make.send_summons(db_session, world, meeting, reply_link=build_reply_url)
    db_session.commit()
    return world.chair.person


def list_links(outbox, email):
    body = [mail.body for mail in outbox() if mail.recipient == email][-1]
    return re.findall(r"(?:Läs handlingarna|Svara om du kommer): https?://[^/]+(\S+)", body)


def open_all(client, links):
    return [client.get(link).status_code for link in links]


def test_old_links_end_and_one_press_sends_new_ones(db_session, world, meeting, person, client, as_user, outbox):
    old = list_links(outbox, person.email)
    old += [link.partition(".")[0] for link in old]  # as releases 1 and 2 sent them
    assert open_all(client, old) == [200] * 4
    assert list_unreached(db_session, meeting) == []

    person.email = NEW
    db_session.commit()
    assert open_all(client, old) == [410] * 4
    office, count = as_user(world.director), len(outbox())
    assert f"Skicka kallelsen till {person.name}" in office.get("/oversikt/att-gora").words
    form = office.get(SUMMONS).form(f"{SUMMONS}/skicka-igen")
    for _ in range(2):
        assert office.post(f"{SUMMONS}/skicka-igen", data=form).status_code == 303

    assert [mail.recipient for mail in outbox()[count:]] == [NEW]
    assert open_all(client, list_links(outbox, NEW)) == [200] * 2
    assert open_all(client, old) == [410] * 4
    assert list_unreached(db_session, meeting) == []
    assert NEW in office.get(SUMMONS).words


def test_links_in_an_unsent_email_work_at_the_corrected_address(db_session, meeting, person, client, outbox):
    change_recipient(db_session, old=person.email, new=NEW)
    person.email = NEW
    db_session.commit()

    assert open_all(client, list_links(outbox, NEW)) == [200] * 2
    assert list_unreached(db_session, meeting) == []
