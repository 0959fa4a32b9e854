"""A seat in a committee gives rights in that body only, and ends with the seat in the board."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.last_days import holds_seat_after
from app.association.organisation.queries.seats import get_person_roles
from app.association.organisation.services.seats import SeatValues, add_seat
from app.association.organisation.services.terms import end_seat
from app.funding.payments.domain.requests import APPROVE_REQUEST, READ_EVIDENCE
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Actor, Role
from app.kernel.database import db
from app.meetings.agenda.queries.summons.guests import find_convener
from app.reporting.annual_report.domain.states import SIGN_DOCUMENT
from tests.factories import cycle, meetings
from tests.factories.people import create_body, create_person, create_seat


@pytest.fixture
def committee(db_session, world):
    return create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)


@pytest.mark.parametrize("kind", [BodyKind.COMMITTEE, BodyKind.PRESIDIUM])
def test_a_substitute_who_chairs_another_body_is_no_chair_of_the_board(db_session, world, kind):
    seats = seat_queries.list_body_seats(db_session, body_id=world.board.id)
    user = next(user for user in world.board_users if user.person_id == seats[-1].person_id)
    create_seat(db_session, user.person, Role.CHAIR, body=create_body(db_session, "Annat", kind))

    actor = seat_queries.load_seats(db_session, Actor(user.id, user.person_id, ""), kernel_clock.today())
    assert actor.roles == {Role.SUBSTITUTE}
    assert not any(map(actor.may, (READ_EVIDENCE, APPROVE_REQUEST, SIGN_DOCUMENT)))


def test_an_outsider_in_a_committee_reads_its_meetings_and_nothing_of_the_boards(db_session, world, committee, as_user):
    user = world.group_users[0]
    create_seat(db_session, user.person, Role.REGULAR, body=committee)
    for body in (world.board, committee):
        meeting = meetings.create_meeting(db_session, world, body_id=body.id)
        meetings.send_summons(db_session, world, meeting)
    expected = {
        "/oversikt": 200,
        "/sammantraden": 200,
        "/sammantraden/2017-02-24-arbetsutskottet/dagordning": 200,
        "/sammantraden/2017-02-24/dagordning": 403,
        "/utbetalningar": 403,
        "/insatser": 403,
        "/ekonomi": 403,
    }
    client = as_user(user)
    assert {path: client.get(path).status_code for path in expected} == expected


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("returns_on", "entered", "last_day"),
    [
        (None, None, date(2017, 2, 28)),
        (None, date(2018, 12, 31), date(2017, 2, 28)),
        (None, date(2017, 2, 20), date(2017, 2, 20)),
        (date(2017, 3, 1), None, date(2020, 12, 31)),  # re-elected
        (date(2017, 3, 2), None, date(2017, 2, 28)),
    ],
)
def test_a_committee_seat_ends_with_the_holders_unbroken_time_in_the_board(
    db_session, world, committee, returns_on, entered, last_day
):
    person, day = world.board_users[2].person, date(2017, 3, 10)
    (board_seat,) = seat_queries.list_person_seats(db_session, person.id)
    create_seat(db_session, person, Role.REGULAR, body=committee).valid_to = entered
    end_seat(db_session, cycle.office(world), board_seat.id, date(2017, 2, 28))
    if returns_on:
        values = db.from_row(SeatValues, board_seat, valid_from=returns_on, valid_to=date(2020, 12, 31))
        add_seat(db_session, actor=None, values=values)

    (seat,) = seat_queries.list_body_seats(db_session, body_id=committee.id)
    assert seat.valid_to == last_day
    assert bool(seat_queries.list_seats_on(db_session, body_id=committee.id, day=day)) is (last_day > day)
    assert ((Role.REGULAR, committee.id) in get_person_roles(db_session, person.id, day)) is (last_day > day)
    assert db_session.scalar(select(holds_seat_after(person.id, day))) is bool(returns_on)
    assert [row.valid_to for row in seat_queries.list_entered_seats(db_session, body_id=committee.id)] == [entered]


@pytest.mark.both_databases
def test_a_chair_who_has_left_the_board_no_longer_convenes_its_committee(db_session, world, committee):
    chair, vice_chair = (user.person for user in world.board_users[2:4])
    (board_seat,) = seat_queries.list_person_seats(db_session, chair.id)
    create_seat(db_session, chair, Role.CHAIR, body=committee)
    create_seat(db_session, vice_chair, Role.VICE_CHAIR, body=committee)
    meeting = meetings.create_meeting(db_session, world, body_id=committee.id)
    meeting.convener_id = chair.id

    end_seat(db_session, cycle.office(world), board_seat.id, date(2017, 2, 20))

    assert find_convener(db_session, meeting) == vice_chair


@pytest.mark.parametrize("role", [Role.CHAIR, Role.VICE_CHAIR, Role.SUBSTITUTE])
def test_every_seat_in_a_preparatory_group_is_that_of_a_member(db_session, world, role):
    person = create_person(db_session)
    create_seat(db_session, person, role, body=world.group)
    assert get_person_roles(db_session, person.id, date(2017, 2, 15)) == {(Role.MEMBER, world.group.id)}
