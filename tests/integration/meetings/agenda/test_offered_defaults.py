"""Whom and what a new meeting is offered, and that one which ends before its planned start can be closed."""

from datetime import date, time

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.queries import load_minutes
from tests.factories import meetings as make
from tests.factories.people import create_person


def test_somebody_who_registered_herself_convenes_only_with_a_seat(office, db_session, world):
    applicant, member = create_person(db_session), world.board_users[4].person
    applicant.self_registered = member.self_registered = True

    offered = office.get("/sammantraden/nytt").tree.xpath("//select[@name='convener_id']/option/@value")

    assert (str(applicant.id) in offered, str(member.id) in offered) == (False, True)


def test_the_previous_minutes_are_not_those_of_a_meeting_that_is_still_going_on(db_session, world):
    make.create_meeting(db_session, world, held_on=date(2017, 2, 24))
    make.create_meeting(db_session, world, held_on=date(2017, 3, 16), ends_on=date(2017, 3, 18))

    during = make.create_meeting(db_session, world, held_on=date(2017, 3, 17))

    (item,) = (item for item in during.items if item.standing is StandingPart.PREVIOUS_MINUTES)
    assert item.free_texts == ("lägga protokollet från den 24 februari 2017 till handlingarna",)


def test_closing_asks_again_for_an_opening_that_has_not_come_yet(db_session, world, as_user, clock):
    meeting = make.create_meeting(db_session, world, held_on=date(2017, 2, 24))
    make.send_summons(db_session, world, meeting)
    clock.stop("2017-02-24T08:40")
    office, path = as_user(world.director), "/sammantraden/2017-02-24/narvaro"
    office.post(f"{path}/oppna", data={"opened_at": "09:00"})
    page = office.get(f"{path}/avsluta")
    assert page.value("opened_at")

    office.post(f"{path}/avsluta", data=page.form() | {"opened_at": "08:15"})

    facts = load_minutes(db_session, meeting.id)
    assert (facts.opened_at, facts.closed_at) == (time(8, 15), time(8, 40))
