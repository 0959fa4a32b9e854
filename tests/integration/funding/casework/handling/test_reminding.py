"""Reminders are sent automatically, once each; the office can send and stop them."""

from __future__ import annotations

from datetime import date

import pytest

from app.association.reminders import services
from app.association.reminders.services import arrivals
from app.funding.agreements import services as agreement_services
from app.funding.applications.domain import ApplicationState, Stance
from app.funding.preparation.domain import Ground
from app.funding.preparation.services import opinions
from app.kernel.core.actor import Role
from tests.integration.funding.applying.applicant_acts import open_call
from tests.integration.funding.preparation.preparing_acts import (
    answer,
    in_preparation,
    member,
    opinion_of,
)

S = ApplicationState
PAGE = "/paminnelser"


@pytest.fixture
def letters(db_session, clock, outbox):
    """Send due reminders at each given moment and return the outbox size after each."""

    def sent(*moments):
        numbers = []
        for moment in moments:
            clock.stop(f"2017-{moment}")
            services.send_due_reminders(db_session)
            numbers.append(len(outbox()))
        return numbers

    return sent


@pytest.fixture
def browser(client, sign_in, world):
    """The office's browser."""
    sign_in(client, world.director)
    return client


def post(browser, path, **data):
    """Post a reminder action, follow redirects and return the resulting HTML."""
    return browser.post(f"{PAGE}/{path}", data=data, follow_redirects=True).text


def test_each_goes_once_on_working_days_and_never_at_night(make, ask, letters, outbox):
    found = make()
    ask(found)  # to be answered on 1 March; the reminder's day, 26 February, is a Sunday
    assert letters("02-26 12:00", "02-27 05:00", "02-27 09:00", "02-28 09:00") == [1, 1, 2, 2]
    assert letters("03-03 21:30", "03-06 08:00", "03-07 08:00", "05-02 08:00") == [2, 3, 3, 3]

    first, second = outbox()[1:]
    assert "ska vara hos oss senast den 1 mars 2017" in first.body
    assert "skulle ha kommit senast den 1 mars 2017" in second.body
    assert f"/ansokningar/{found.id}/komplettering/1" in second.body


def test_nobody_is_reminded_of_what_has_ended(make, ask, letters):
    found = make()
    ask(found)
    found.state = S.WITHDRAWN
    assert letters("02-27 09:00") == [1]


def test_the_office_sends_one_itself_and_sees_what_was_sent(browser, make, ask, outbox):
    about = f"completion_request:{ask(make()).id}"
    page = browser.get(PAGE).words
    assert "Kompletteringen" in page
    assert "Skickas 2017-02-27" in page

    page = post(browser, "skicka", om=about)
    assert "Påminnelsen är skickad till en person." in page
    assert "Till Fatima Hadad. Skickad av" in page
    assert [one.recipient for one in outbox()] == ["fatima@medlefors.example"] * 2

    assert "En påminnelse har redan skickats i dag" in post(browser, "skicka", om=about)
    assert len(outbox()) == 2


def test_a_stopped_one_does_not_go_until_the_office_says_so(
    browser, db_session, make, ask, letters, clock
):
    about = f"completion_request:{ask(make()).id}"
    for _ in range(2):  # twice is once
        assert "Stoppad" in post(browser, "stoppa", om=about, stoppad="ja")
    assert letters("02-27 09:00") == [1]
    db_session.commit()

    clock.stop("2017-02-15 12:00")
    assert "Påminnelserna går igen." in post(browser, "stoppa", om=about, stoppad="nej")
    assert letters("02-27 10:00") == [2]


@pytest.mark.parametrize("button", ["skicka", "stoppa"])
def test_what_came_meanwhile_is_not_reminded_of(browser, outbox, button):
    page = post(browser, button, om="completion_request:9", stoppad="ja")
    assert "Det har kommit in, eller väntas inte längre." in page
    assert outbox() == []


def test_without_an_address_the_office_is_told_to_call(browser, make, ask, fatima):
    about = f"completion_request:{ask(make()).id}"
    fatima.person.email = ""
    assert "Ring i stället." in post(browser, "skicka", om=about)


def test_a_draft_near_its_last_day_is_reminded_of(db_session, make, letters, outbox):
    call = open_call(db_session, closes_on=date(2017, 3, 31))
    make(S.DRAFT, call_id=call.id)
    days = ("03-23 09:00", "03-24 09:00", "03-29 09:00", "03-31 09:00", "04-03 09:00")
    assert letters(*days) == [0, 1, 2, 2, 2]
    assert "Sista dagen att skicka in den är den 31 mars 2017." in outbox()[0].body


def test_rule_prep_only_members_that_have_said_nothing_are_reminded(
    db_session, world, letters, outbox
):
    found = in_preparation(db_session, world, due_on=date(2017, 2, 22))
    for index in (0, 1):
        answer(db_session, world, found, index, stance=Stance.GRANT)
    asked = opinion_of(db_session, found, 2)
    opinions.recuse(
        db_session,
        actor=member(world, 2),
        opinion_id=asked.id,
        version=asked.version_id,
        ground=Ground.PARTY,
    )
    db_session.flush()
    before = len(outbox())
    letters("02-24 09:00")
    reminded = {one.recipient for one in outbox()[before:]}
    assert reminded == {one.person.email for one in world.group_users[3:]}


def test_rule_agr_an_unsigned_agreement_is_reminded_of(db_session, world, make, letters, outbox):
    found, director = make(S.DECIDED), world.actor(world.director, Role.DIRECTOR)
    begun = agreement_services.begin_agreement(db_session, actor=director, application_id=found.id)
    begun.our_signatory = "Maj Lindell"
    agreement_services.offer_agreement(db_session, actor=director, application_id=found.id)
    sent = len(outbox())
    assert letters("02-28 09:00", "03-01 09:00", "03-15 09:00") == [sent, sent + 1, sent + 2]
    assert "underteckna överenskommelsen" in outbox()[-1].heading


def test_the_office_hears_of_several_things_in_one_letter(db_session, world, clock, outbox):
    for text in ("Ny ansökan: Barnbron", "Fråga om Barnbron"):
        arrivals.record_arrival(db_session, actor=None, text=text, path="/ansokningar/1")
    arrivals.send_arrival_digest(db_session)
    assert outbox() == []

    clock.move(minutes=11)
    arrivals.send_arrival_digest(db_session)
    office = {world.director.person.email, world.administrator.person.email}
    assert {one.recipient for one in outbox()} == office
    assert "Ny ansökan: Barnbron" in outbox()[0].body
    assert "Fråga om Barnbron" in outbox()[0].body

    clock.move(minutes=30)
    arrivals.send_arrival_digest(db_session)
    assert len(outbox()) == 2


def test_the_office_is_not_told_of_its_own_acts_or_when_it_does_not_want_to(
    browser, db_session, world, clock, outbox, office_actor
):
    arrivals.record_arrival(db_session, actor=office_actor, text="Ny ansökan", path="/")
    clock.move(minutes=11)
    arrivals.send_arrival_digest(db_session)
    assert outbox() == []

    db_session.commit()
    form = browser.get("/forbundet/installningar").form()
    form.pop("arrivals_by_mail")
    browser.post("/forbundet/installningar", data=form)
    arrivals.record_arrival(db_session, actor=None, text="Ny ansökan", path="/")
    clock.move(minutes=11)
    arrivals.send_arrival_digest(db_session)
    assert outbox() == []


def test_a_round_without_a_last_day_is_never_late(db_session, world, letters):
    in_preparation(db_session, world, due_on=None, meets_on=None)
    first, later = letters("02-15 13:00", "03-24 09:00")
    assert later == first


def test_a_reminder_masks_a_personnummer_that_nobody_has_explained(make, ask, letters, outbox):
    ask(make()).points[0].text = "Vem är 811228-9874?"  # the page would have refused it

    assert letters("02-27 09:00") == [2]
    assert "Vem är [maskat: personnummer]?" in outbox()[1].body
