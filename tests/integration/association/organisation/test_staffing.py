"""The association is never left without somebody who can run it. Today is 2017-02-15."""

from datetime import date

import pytest
from sqlalchemy import update

from app.association.organisation import queries
from app.association.organisation.models import Seat
from app.association.organisation.services.leaving import Choices, record_departure
from app.association.organisation.services.rescue import add_administrator
from app.kernel.core.actor import OFFICE_ROLES, Role
from app.kernel.core.errors import DomainError
from tests.factories.people import create_login, create_person, create_seat

TASKS = "/oversikt/att-gora"
TODAY = date(2017, 2, 15)


@pytest.fixture(autouse=True)
def _today(clock):
    clock.stop("2017-02-15T12:00")


def end_seats(session, roles, last_day):
    session.execute(update(Seat).where(Seat.role.in_(roles)).values(valid_to=last_day))


def test_the_last_one_in_the_office_leaves_only_when_a_successor_has_an_account(db_session, world):
    def leave(user, last_day):
        choices = Choices({seat.id for seat in queries.list_person_seats(db_session, user.person_id)})
        actor = world.actor(world.director, Role.DIRECTOR)
        with db_session.begin_nested():
            record_departure(db_session, actor=actor, person_id=user.person_id, last_day=last_day, choices=choices)

    leave(world.director, date(2017, 3, 1))
    successor = create_person(db_session, "Nora Vidmark", email="nora@alvbygden.example")
    create_seat(db_session, successor, Role.DIRECTOR, valid_from=date(2017, 3, 8))
    with pytest.raises(DomainError, match="nobody_left_soon"):
        leave(world.administrator, date(2017, 3, 5))

    create_login(db_session, successor)
    leave(world.administrator, date(2017, 3, 5))

    assert queries.list_office_seats(db_session, date(2017, 3, 6)) == []


def test_an_office_that_runs_out_and_auditors_who_have_left_are_tasks(db_session, world, as_user):
    office = as_user(world.director)
    texts = ("Ge någon ett uppdrag på kansliet", "Begär att en ny revisor utses")
    before = office.get(TASKS).words

    end_seats(db_session, OFFICE_ROLES, date(2017, 4, 30))
    end_seats(db_session, [Role.AUDITOR], date(2017, 1, 31))

    after = office.get(TASKS).words
    assert [(text in before, text in after) for text in texts] == [(False, True)] * 2


def test_the_operator_adds_an_administrator_only_to_an_empty_office(db_session, world):
    nora = {"email": "nora@alvbygden.example", "name": "Nora Vidmark"}
    with pytest.raises(DomainError, match="office_staffed"):
        add_administrator(db_session, **nora)
    end_seats(db_session, OFFICE_ROLES, date(2017, 1, 31))
    with pytest.raises(DomainError, match="name_needed"):
        add_administrator(db_session, **nora | {"name": ""})

    add_administrator(db_session, **nora)

    seats = queries.list_governing_seats(db_session, TODAY)
    assert [(seat.role, seat.has_account) for seat in seats if seat.name == nora["name"]] == [
        (Role.ADMINISTRATOR, True)
    ]
