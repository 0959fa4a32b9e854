"""A body's last day ends its seats and its later meetings."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services import members as member_services
from app.association.organisation.services.body_closure import save_body
from app.funding.applications.models import GroupMeeting
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from tests.factories import meetings as make
from tests.factories.people import create_person, create_seat
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation
from tests.integration.funding.preparation.test_send_summons import NEW, OCCASION, SUMMONS, press

pytestmark = pytest.mark.usefixtures("clock")
LAST_DAY = date(2017, 2, 28)
LATER = date(2017, 3, 1)


@pytest.fixture
def office(as_user, world):
    return as_user(world.director)


def close(office, body):
    path = f"/forbundet/organ/{body.id}/andra"
    assert office.post(path, data=office.get(path).form() | {"ended_on": str(LAST_DAY)}).status_code == 303


def test_a_group_loses_its_seats_and_later_meetings_and_is_notified_once(office, db_session, world, outbox):
    for day in (LATER, LAST_DAY):
        press(office, NEW, body_id=world.group.id, **OCCASION | {"held_on": str(day)})
    press(office, SUMMONS, new_points="Läget")
    press(office, SUMMONS, "send")
    summoned = sorted(message.recipient for message in outbox())
    create_application_in_preparation(db_session, world, meets_on=LATER)

    close(office, world.group)
    close(office, world.group)

    assert db_session.scalars(select(GroupMeeting.held_on).filter_by(is_cancelled=True)).all() == [LATER]
    assert sorted(message.recipient for message in outbox() if message.calendar_method == "CANCEL") == summoned != []
    assert {seat.valid_to for seat in seat_queries.list_body_seats(db_session, body_id=world.group.id)} == {LAST_DAY}
    assert len(office.get("/oversikt").tree.xpath("//a[contains(., 'eller byt grupp')]")) == 1
    assert press(office, NEW, body_id=world.group.id, **OCCASION | {"held_on": "2017-04-04"}).status_code == 422


def test_a_closed_presidium_has_no_later_meetings(office, db_session, world, director):
    body = member_services.add_body(db_session, actor=director, name="Presidiet", kind=BodyKind.PRESIDIUM)
    meetings = [make.create_meeting(db_session, world, body_id=body.id, held_on=day) for day in (LAST_DAY, LATER)]

    close(office, body)

    db_session.expire_all()
    assert [meeting.state for meeting in meetings] == ["planned", "cancelled"]
    with pytest.raises(DomainError, match="body_ended"):
        make.create_meeting(db_session, world, body_id=body.id, held_on=date(2017, 4, 4))


def test_a_seat_that_outlasts_its_body_gives_no_rights(db_session, world):
    member = Actor(0, seat_queries.list_body_seats(db_session, body_id=world.group.id)[0].person_id, "")
    world.group.ended_on = LAST_DAY
    db_session.commit()

    assert [len(seat_queries.load_seats(db_session, member, day).seats) for day in (LAST_DAY, LATER)] == [1, 0]


def test_a_seat_that_would_begin_after_the_last_day_is_removed(db_session, world, director):
    body = member_services.add_body(db_session, actor=director, name="Presidiet", kind=BodyKind.PRESIDIUM)
    for name, first_day in (("Tyra Tidig", LAST_DAY), ("Sten Sen", LATER)):
        create_seat(db_session, create_person(db_session, name), Role.REGULAR, body=body, valid_from=first_day)

    save_body(db_session, actor=director, body_id=body.id, name=body.name, kind=body.kind, ended_on=LAST_DAY)

    seats = seat_queries.list_body_seats(db_session, body_id=body.id)
    assert [(seat.valid_from, seat.valid_to) for seat in seats] == [(LAST_DAY, LAST_DAY)]


def test_a_later_seat_that_was_used_at_a_meeting_is_kept(db_session, world, director):
    body = member_services.add_body(db_session, actor=director, name="Utskottet", kind=BodyKind.COMMITTEE)
    seat = create_seat(db_session, world.chair.person, Role.CHAIR, body=body, valid_from=date(2017, 2, 1))
    meeting = make.create_meeting(db_session, world, body_id=body.id, held_on=date(2017, 2, 10))
    make.send_summons(db_session, world, meeting)
    open_meeting(db_session, actor=director, meeting=meeting)

    save_body(db_session, actor=director, body_id=body.id, name=body.name, kind=body.kind, ended_on=date(2017, 1, 31))

    assert [row.id for row in seat_queries.list_body_seats(db_session, body_id=body.id)] == [seat.id]
