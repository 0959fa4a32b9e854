"""Reminders are sent automatically, once each; the office can send and stop them."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.models import EntryLink
from app.association.reminders import services
from app.association.reminders.services import arrivals
from app.funding.agreements import services as agreement_services
from app.funding.applications import services as applications
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState, Stance
from app.funding.applications.queries import list_collaborators
from app.funding.casework.queries.reminders import list_unsigned_agreements
from app.funding.preparation.domain import Ground
from app.funding.preparation.services.opinions import member_opinions
from app.kernel.core.actor import Role
from tests.integration.funding.applying.applicant_acts import open_call
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    member,
    send_opinion_for_member,
    snapshot_opinion,
)

S = ApplicationState
PAGE = "/paminnelser"


@pytest.fixture
def count_emails_at(db_session, clock, outbox):
    """Send due reminders at each given moment and return the outbox size after each."""

    def send_and_count(*moments):
        counts = []
        for moment in moments:
            clock.stop(f"2017-{moment}")
            services.send_due_reminders(db_session)
            counts.append(len(outbox()))
        return counts

    return send_and_count


@pytest.fixture
def browser(client, sign_in, world):
    """The office's browser."""
    sign_in(client, world.director)
    return client


def post(browser, path, **data):
    """Post a reminder action, follow redirects and return the resulting HTML."""
    return browser.post(f"{PAGE}/{path}", data=data, follow_redirects=True).text


def test_a_send_does_not_repeat_the_warning_about_the_mail_server(browser, db_session, make, ask, outbox):
    ask(make())
    (state,) = services.list_awaited_states(db_session)
    earlier = len(outbox())

    sent = post(browser, "skicka", om=":".join(map(str, state.awaited.key)))

    assert (len(outbox()) - earlier, "e-postserver" in sent) == (1, False)


def test_each_goes_once_on_working_days_and_never_at_night(db_session, make, ask, count_emails_at, outbox):
    application = make()
    ask(application)  # to be answered on 1 March; the reminder's day, 26 February, is a Sunday
    assert count_emails_at("02-26 12:00", "02-27 05:00", "02-27 09:00", "02-28 09:00") == [1, 1, 2, 2]
    assert count_emails_at("03-03 21:30", "03-06 08:00", "03-07 08:00", "05-02 08:00") == [2, 3, 3, 3]

    first, second = outbox()[1:]
    assert "ska vara hos oss senast den 1 mars 2017" in first.body
    assert "skulle ha kommit senast den 1 mars 2017" in second.body
    assert "/svara/konto/" in second.body  # she has not chosen a password
    assert set(db_session.scalars(select(EntryLink.target))) == {f"/ansokningar/{application.id}/komplettering/1"}


def test_nobody_is_reminded_of_what_has_ended(make, ask, count_emails_at):
    application = make()
    ask(application)
    application.state = S.WITHDRAWN
    assert count_emails_at("02-27 09:00") == [1]


def test_the_office_sends_one_itself_and_sees_what_was_sent(browser, make, ask, outbox):
    subject_key = f"completion_request:{ask(make()).id}"
    page = browser.get("/oversikt/vantar-pa-andra").words
    assert "Kompletteringen" in page
    assert "Skickas 2017-02-27" in page

    page = post(browser, "skicka", om=subject_key)
    assert "Påminnelsen är skickad till en person." in page
    assert "Till Fatima Hadad. Skickad av" in page
    assert [email.recipient for email in outbox()] == ["fatima@medlefors.example"] * 2

    assert f'action="{PAGE}/skicka"' not in page
    assert "En påminnelse har redan skickats i dag" in post(browser, "skicka", om=subject_key)
    assert len(outbox()) == 2


def test_stopped_reminder_is_not_sent_until_resumed(browser, db_session, make, ask, count_emails_at, clock):
    subject_key = f"completion_request:{ask(make()).id}"
    for _ in range(2):  # twice is once
        assert "Stoppad" in post(browser, "stoppa", om=subject_key, stoppad="ja")
    assert count_emails_at("02-27 09:00") == [1]
    db_session.commit()

    clock.stop("2017-02-15 12:00")
    who = services.list_awaited_states(db_session)[0].awaited.who
    assert f"till {who} om kompletteringen är påslagna." in post(browser, "stoppa", om=subject_key, stoppad="nej")
    assert count_emails_at("02-27 10:00") == [2]


@pytest.mark.parametrize("button", ["skicka", "stoppa"])
def test_what_came_meanwhile_is_not_reminded_of(browser, outbox, button):
    page = post(browser, button, om="completion_request:9", stoppad="ja")
    assert "Det har kommit in, eller väntas inte längre." in page
    assert outbox() == []


def test_office_is_asked_to_phone_when_recipient_has_no_email(browser, make, ask, fatima):
    subject_key = f"completion_request:{ask(make()).id}"
    fatima.person.email = ""
    assert "Ring i stället." in post(browser, "skicka", om=subject_key)


def test_a_draft_near_its_last_day_is_reminded_of(db_session, make, count_emails_at, outbox):
    call = open_call(db_session, closes_on=date(2017, 3, 31))
    make(S.DRAFT, call_id=call.id)
    days = ("03-23 09:00", "03-24 09:00", "03-29 09:00", "03-31 09:00", "04-03 09:00")
    assert count_emails_at(*days) == [0, 1, 2, 2, 2]
    assert "Sista dagen att skicka in den är den 31 mars 2017." in outbox()[0].body


def test_rule_prep_only_members_that_have_said_nothing_are_reminded(db_session, world, count_emails_at, outbox):
    application = create_application_in_preparation(db_session, world, due_on=date(2017, 2, 22))
    for index in (0, 1):
        send_opinion_for_member(db_session, world, application, index, stance=Stance.GRANT)
    opinion = snapshot_opinion(db_session, application, 2)
    member_opinions.submit_opinion(db_session, actor=member(world, 2), opinion_id=opinion.id, ground=Ground.PARTY)
    db_session.flush()
    before = len(outbox())
    count_emails_at("02-24 09:00")
    reminded = {email.recipient for email in outbox()[before:]}
    assert reminded == {user.person.email for user in world.group_users[3:]}


def test_rule_agr_an_unsigned_agreement_is_reminded_of(db_session, world, make, count_emails_at, outbox):
    application, director = make(S.DECIDED), world.actor(world.director, Role.DIRECTOR)
    agreement = agreement_services.begin_agreement(db_session, actor=director, application_id=application.id)
    agreement.our_signatory = "Maj Lindell"
    agreement_services.offer_agreement(db_session, actor=director, application_id=application.id)
    emails_before = len(outbox())
    assert count_emails_at("02-28 09:00", "03-01 09:00", "03-15 09:00") == [
        emails_before,
        emails_before + 1,
        emails_before + 2,
    ]
    assert "underteckna överenskommelsen" in outbox()[-1].heading
    (submitter_id,) = (row.person_id for row in list_collaborators(db_session, application.id))
    assert [due_on for *_, due_on in list_unsigned_agreements(db_session, submitter_id)] == [date(2017, 3, 1)]
    assert list_unsigned_agreements(db_session, world.director.person_id) == []


def test_arrivals_are_batched_into_one_email_to_office(db_session, world, clock, outbox):
    for text in ("Ny ansökan: Barnbron", "Fråga om Barnbron"):
        arrivals.record_arrival(db_session, actor=None, about=world.board, text=text, path="/ansokningar/1")
    arrivals.send_arrival_digest(db_session)
    assert outbox() == []

    clock.move(minutes=11)
    arrivals.send_arrival_digest(db_session)
    office = {world.director.person.email, world.administrator.person.email}
    assert {email.recipient for email in outbox()} == office
    assert "Ny ansökan: Barnbron" in outbox()[0].body
    assert "Fråga om Barnbron" in outbox()[0].body

    clock.move(minutes=30)
    arrivals.send_arrival_digest(db_session)
    assert len(outbox()) == 2


def test_office_is_not_notified_of_an_application_that_it_has_taken_up(db_session, make, clock, outbox, office_actor):
    taken, other = make(S.SUBMITTED), make(S.SUBMITTED)
    for application, text in ((taken, "Ny ansökan: Ett"), (other, "Ny ansökan: Två")):
        applications.notify_office(db_session, None, application, text)
    applications.advance_application(db_session, office_actor, taken, ApplicationEvent.REGISTER, "registrerade")
    clock.move(minutes=11)

    arrivals.send_arrival_digest(db_session)

    assert [f"Ny ansökan: {name}" in outbox()[-1].body for name in ("Ett", "Två")] == [False, True]


def test_office_is_not_notified_of_own_acts_or_when_opted_out(browser, db_session, world, clock, outbox, office_actor):
    arrivals.record_arrival(db_session, actor=office_actor, about=world.board, text="Ny ansökan", path="/")
    clock.move(minutes=11)
    arrivals.send_arrival_digest(db_session)
    assert outbox() == []

    db_session.commit()
    form = browser.get("/forbundet/installningar").form()
    form.pop("arrivals_by_mail")
    browser.post("/forbundet/installningar", data=form)
    arrivals.record_arrival(db_session, actor=None, about=world.board, text="Ny ansökan", path="/")
    clock.move(minutes=11)
    arrivals.send_arrival_digest(db_session)
    assert outbox() == []


def test_a_round_without_a_last_day_is_never_late(db_session, world, count_emails_at):
    create_application_in_preparation(db_session, world, due_on=None, meets_on=None)
    first, later = count_emails_at("02-15 13:00", "03-24 09:00")
    assert later == first


def test_a_reminder_masks_a_personnummer_that_nobody_has_explained(make, ask, count_emails_at, outbox):
    ask(make()).points[0].text = "Vem är 811228-9874?"  # the page would have refused it

    assert count_emails_at("02-27 09:00") == [2]
    assert "Vem är [maskat: personnummer]?" in outbox()[1].body
