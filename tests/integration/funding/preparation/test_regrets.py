"""A group's member declines a meeting: logged in, by her link or from her calendar."""

from dataclasses import replace
from datetime import date

import pytest
import vobject
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.association.organisation.queries import get_association
from app.config import ImapSettings
from app.funding.applications.models import GroupMeeting
from tests.factories.people import create_person, create_seat
from tests.integration.association.inbox.test_follow_ups import open_message
from tests.integration.funding.preparation.test_send_summons import (
    GUEST,
    NEW,
    OCCASION,
    PAGE,
    SUMMONS,
    find_link,
    press,
)
from tests.support.post import build_answer, build_calendar_mail

DECLINE = {"do": "decline"}


@pytest.fixture
def member(world):
    return world.group_users[0]


@pytest.fixture
def summons(clock, office, world, member, outbox, app, db_session, monkeypatch):
    """The member's e-mail. The guest's is the last."""
    imap = ImapSettings("127.0.0.1", "kansli@forbund.example", "x")  # never connected to
    monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], imap=imap))
    get_association(db_session).email = imap.username
    press(office, NEW, body_id=world.group.id, **OCCASION)
    press(office, SUMMONS, new_points="Läget", guest_name="Greta Gäst", guest_email=GUEST)
    press(office, SUMMONS, "send")
    return next(mail for mail in outbox() if mail.recipient == member.person.email)


def list_absent(session):
    session.expire_all()
    return [line.partition(",")[0] for line in session.get(GroupMeeting, 1).absent.splitlines()]


def test_a_regret_is_given_by_link_seen_by_the_office_and_withdrawn_logged_in(
    summons, member, office, new_client, as_user, db_session
):
    visitor = new_client()
    action = f"{find_link(summons)}/svar"
    values = visitor.get(find_link(summons)).form(action)

    for _ in range(2):
        visitor.post(action, data=values)

    assert list_absent(db_session) == [member.person.name]
    page = office.get(PAGE)
    assert f"Anmält förhinder {member.person.name}" in page.words
    assert len(page.tree.xpath("//input[@name='seated'][not(@checked)]")) == 1
    (event,) = office.get("/oversikt/nytt").tree.xpath("//main//li[contains(., 'förhinder')]")
    assert member.person.name in event.text_content()
    own = as_user(member)
    own.post(f"{PAGE}/svar", data=own.get(PAGE).form(f"{PAGE}/svar"))
    assert list_absent(db_session) == []


def test_a_page_that_the_office_opened_earlier_keeps_the_regret(summons, member, office, new_client, db_session):
    values = office.get(PAGE).form() | {"seated": office.get(PAGE).tree.xpath("//input[@name='seated']/@value")}
    new_client().post(f"{find_link(summons)}/svar", data=DECLINE)

    assert office.post(PAGE, data=values | {"place": "Rum 3", "do": "save"}).status_code == 303

    assert list_absent(db_session) == [member.person.name]


def test_only_a_member_answers_and_only_until_attendance_is_recorded(summons, office, new_client, outbox, db_session):
    assert new_client().post("/svara/grupp/fel/svar", data=DECLINE).status_code == 410
    new_client().post(f"{find_link(outbox()[-1])}/svar", data=DECLINE)
    office.post(f"{PAGE}/svar", data=DECLINE)
    press(office, PAGE)

    assert new_client().post(f"{find_link(summons)}/svar", data=DECLINE).status_code == 303

    assert list_absent(db_session) == []


@pytest.mark.slow
def test_a_calendars_regret_is_preselected_only_for_the_present_time(summons, member, office, outbox, db_session):
    event, guests_event = (vobject.readOne(mail.calendar).vevent for mail in (summons, outbox()[-1]))
    assert (event.attendee.params["RSVP"], guests_event.attendee.params["RSVP"]) == (["TRUE"], ["FALSE"])

    def register(content, choice=""):
        path, values = open_message(office, db_session, content, choice)
        assert office.post(path, data=values).status_code == 303
        return list_absent(db_session)

    def answer(status, day):
        lines = (f"DTSTART:201702{day}T120000Z", f"ATTENDEE;PARTSTAT={status}:mailto:{summons.recipient}")
        return register(
            build_calendar_mail("REPLY", f"UID:{event.uid.value}", *lines, subject="Svar", sender=summons.recipient)
        )

    assert answer("DECLINED", 14) == []
    assert answer("DECLINED", 15) == answer("ACCEPTED", 15) == [member.person.name]
    assert register(build_answer(summons, "Jag kommer ändå."), "accepted") == []


def test_only_a_members_email_is_offered_as_a_reply_to_the_summons(summons, office, outbox, db_session):
    def list_answers(mail):
        path, _ = open_message(office, db_session, build_answer(mail, "Jag kan inte komma."))
        keys = office.get(path).tree.xpath("//input[@name='deed'][starts-with(@value, 'group:')]/@value")
        return [key.rpartition(":")[2] for key in keys]

    guests = next(mail for mail in outbox() if mail.recipient == GUEST)

    assert (list_answers(summons), list_answers(guests)) == (["declined", "accepted"], [])


def test_a_successor_with_the_same_given_name_has_not_declined(summons, member, office, new_client, db_session):
    new_client().post(f"{find_link(summons)}/svar", data=DECLINE)
    seat = db_session.scalars(select(Seat).filter_by(person_id=member.person_id)).first()
    seat.valid_to = date(2017, 2, 14)
    successor = create_person(db_session, f"{member.person.given_name} Vinterhed", email="ny@alvbygden.example")
    create_seat(
        db_session, successor, seat.role, body=seat.body, member=seat.member_organisation, valid_from=date(2017, 2, 15)
    )

    (box,) = office.get(PAGE).tree.xpath(f"//input[@name='seated'][contains(@value, '{successor.name}')]")

    assert box.checked
