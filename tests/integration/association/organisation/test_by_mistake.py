"""People and seats entered by mistake can be removed unless they have been used."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts import queries
from app.association.accounts.models import Person, User
from app.association.organisation.models import Seat
from app.kernel.core.actor import Role
from tests.factories import cycle
from tests.factories import people as factory
from tests.integration.after_the_meeting import world

__all__ = ["world"]

REGISTER = "/forbundet/personer"


@pytest.fixture
def office(new_client, sign_in, world):
    browser = new_client()
    sign_in(browser, world.director)
    return browser


def test_a_person_with_a_seat_and_an_invitation_by_mistake_is_removed_seat_first(db_session, world, office):
    bo = factory.create_person(db_session, "Bo Berg", email="bo@alvbygden.example")
    seat = factory.create_seat(db_session, bo, Role.ADMINISTRATOR, valid_from=date(2016, 11, 1))
    seat_url, person_url = f"/forbundet/platser/{seat.id}", f"{REGISTER}/{bo.id}"
    office.post(f"{person_url}/bjud-in", data={"email": bo.email})

    refused = office.post(f"{person_url}/ta-bort")
    assert refused.status_code == 422
    assert "Bo Berg har ett uppdrag" in refused.words
    assert f"{seat_url}/ta-bort" in office.get(seat_url).text
    assert office.post(f"{seat_url}/ta-bort").status_code == 303
    assert f"{person_url}/ta-bort" in office.get(person_url).text
    assert office.post(f"{person_url}/ta-bort").status_code == 303

    assert "Bo Berg" not in [row.name for row in queries.list_people(db_session)]
    assert db_session.scalar(select(User).where(User.email == "bo@alvbygden.example")) is None


def test_a_seat_in_the_board_by_mistake_is_removed(db_session, world, office):
    seat_query = select(Seat.id).where(Seat.person_id == world.board_users[2].person_id)
    seat_id = db_session.scalars(seat_query).one()

    assert office.post(f"/forbundet/platser/{seat_id}/ta-bort").status_code == 303
    assert db_session.scalars(seat_query).all() == []


def test_summoned_or_active_person_and_seat_cannot_be_removed(db_session, world, office):
    cycle.create_summoned_meeting(db_session, world)
    member = db_session.get_one(Person, world.board_users[2].person_id)
    seats = db_session.scalars(select(Seat).where(Seat.person_id == member.id)).all()
    director_seat = db_session.scalars(select(Seat).where(Seat.person_id == world.director.person_id)).one()

    for seat in (*seats, director_seat):
        refused = office.post(f"/forbundet/platser/{seat.id}/ta-bort")
        assert refused.status_code == 422
        assert "Avsluta det med en sista dag i stället." in refused.words
    used = office.post(f"{REGISTER}/{member.id}/ta-bort")
    assert "Stäng kontot i stället." in used.words
