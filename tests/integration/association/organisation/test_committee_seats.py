"""A seat in a committee gives rights in that body only, and ends with the seat in the board."""

from __future__ import annotations

from datetime import date

import pytest

from app.association.organisation.domain import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.seats import get_person_roles
from app.funding.payments.domain import APPROVE_REQUEST, READ_EVIDENCE
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Actor, Role
from app.reporting.annual_report.domain import SIGN_DOCUMENT
from tests.factories import meetings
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


@pytest.mark.parametrize("ends_too", [True, False])
def test_a_committee_seat_ends_with_the_board_seat_or_the_office_is_asked(
    db_session, world, committee, as_user, ends_too
):
    person, office = world.board_users[2].person, as_user(world.director)
    (board_seat,) = seat_queries.list_person_seats(db_session, person.id)
    seat = create_seat(db_session, person, Role.REGULAR, body=committee)
    task = f'href="/forbundet/platser/{seat.id}"'
    assert task not in office.get("/oversikt").text

    path = f"/forbundet/platser/{board_seat.id}"
    fields = office.get(path).form() | {"valid_to": "2017-02-28"}
    if not ends_too:
        del fields["ends_committee_seats"]
    assert office.post(path, data=fields).status_code == 303

    (stored,) = seat_queries.list_body_seats(db_session, body_id=committee.id)
    assert stored.valid_to == (date(2017, 2, 28) if ends_too else None)
    assert (task in office.get("/oversikt").text) is not ends_too


@pytest.mark.parametrize("role", [Role.CHAIR, Role.VICE_CHAIR, Role.SUBSTITUTE])
def test_every_seat_in_a_preparatory_group_is_that_of_a_member(db_session, world, role):
    person = create_person(db_session)
    create_seat(db_session, person, role, body=world.group)
    assert get_person_roles(db_session, person.id, date(2017, 2, 15)) == {(Role.MEMBER, world.group.id)}
