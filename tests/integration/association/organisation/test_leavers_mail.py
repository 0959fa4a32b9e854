"""Somebody who has left, or whose account is closed, is asked for nothing. The office gets the task."""

from datetime import date

import pytest

from app.association.accounts.services import close_user
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services import departures, duties
from app.association.reminders import services as reminders
from app.funding.applications import notifications
from app.kernel.core import clock as kernel_clock
from app.kernel.mail.templates import render_email
from app.meetings.agenda.services.summons.reminders import set_reminder
from app.meetings.calendar.services import create_feed_token
from tests.factories import meetings
from tests.factories.applications import create_application
from tests.factories.people import actor_for, create_person


@pytest.fixture(params=["closed", "departed"])
def send_away(request, db_session, director):
    def send_away(user):
        if request.param == "closed":
            close_user(db_session, actor=director, person_id=user.person_id)
        else:
            choices = departures.Choices(
                {seat.id for seat in seat_queries.list_person_seats(db_session, user.person_id)}
            )
            departures.record_departure(
                db_session, actor=director, person_id=user.person_id, last_day=date(2017, 2, 14), choices=choices
            )
        db_session.flush()

    return send_away


def test_a_reminder_goes_to_the_others_only(db_session, world, director, send_away, outbox, clock):
    meeting = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)
    set_reminder(db_session, actor=director, meeting=meeting, enabled=True)
    send_away(world.vice_chair)
    sent_count = len(outbox())

    clock.stop("2017-02-23T10:00")
    reminders.send_urgent_reminders(db_session)

    recipients = {message.recipient for message in outbox()[sent_count:]}
    assert world.chair.email in recipients
    assert world.vice_chair.email not in recipients


def test_an_applicant_gets_no_mail_and_the_office_gets_a_task(db_session, world, send_away):
    user = world.group_users[0]
    application = create_application(db_session, applicant=user.person)
    email = render_email("funding/applying/email/contact_replaced.txt", application=application, editor="", change="")
    assert notifications.queue_emails(db_session, application, email) == 1

    send_away(user)

    assert notifications.queue_emails(db_session, application, email) == 0
    assert [row.person_id for row in duties.list_stranded(db_session, kernel_clock.today())] == [user.person_id]


def test_a_successor_who_has_inherited_the_address_gets_mail(db_session, world, send_away):
    send_away(world.administrator)
    assert not departure_queries.may_email(db_session, world.administrator.email.upper())

    create_person(db_session, "Ny Kanslist", email=world.administrator.email)

    assert departure_queries.may_email(db_session, world.administrator.email)


def test_the_calendar_feed_has_no_meetings(app, client, db_session, world, send_away):
    meetings.create_meeting(db_session, world)
    token = create_feed_token(db_session, actor=actor_for(world.vice_chair))
    (rule,) = (rule for rule in app.url_map.iter_rules() if "token" in rule.arguments and rule.rule.endswith(".ics"))
    path = rule.rule.replace("<token>", token)
    assert "BEGIN:VEVENT" in client.get(path).text

    send_away(world.vice_chair)

    assert "BEGIN:VEVENT" not in client.get(path).text
