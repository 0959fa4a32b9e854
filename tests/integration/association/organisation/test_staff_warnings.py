"""The association is never left without somebody who can run it. Today is 2017-02-15."""

from datetime import date

import pytest
from sqlalchemy import select, update

from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.models import MemberOrganisation, Seat
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services.departures import Choices, record_departure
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
        choices = Choices({seat.id for seat in seat_queries.list_person_seats(db_session, user.person_id)})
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

    assert seat_queries.list_office_seats(db_session, date(2017, 3, 6)) == []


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

    seats = seat_queries.list_governing_seats(db_session, TODAY)
    assert [(seat.role, seat.has_account) for seat in seats if seat.name == nora["name"]] == [
        (Role.ADMINISTRATOR, True)
    ]


def test_a_successor_who_begins_months_later_does_not_staff_the_office(db_session, world, as_user):
    successor = create_person(db_session, "Nora Vidmark", email="nora@alvbygden.example")
    end_seats(db_session, [Role.DIRECTOR], date(2017, 3, 1))
    create_seat(db_session, successor, Role.DIRECTOR, valid_from=date(2017, 8, 1))
    create_login(db_session, successor)
    person_id = world.administrator.person_id
    choices = Choices({seat.id for seat in seat_queries.list_person_seats(db_session, person_id)})
    actor = world.actor(world.director, Role.DIRECTOR)

    with pytest.raises(DomainError, match="nobody_left_soon"), db_session.begin_nested():
        record_departure(db_session, actor=actor, person_id=person_id, last_day=date(2017, 3, 31), choices=choices)

    end_seats(db_session, [Role.ADMINISTRATOR], date(2017, 3, 31))
    assert "Ge någon ett uppdrag på kansliet" in as_user(world.director).get(TASKS).words


def test_closing_the_account_that_the_office_depends_on_gives_a_warning(db_session, world, as_user):
    office = as_user(world.director)
    path = f"/forbundet/personer/{world.administrator.person_id}/stang-inloggningen"
    assert "sköta förbundet" not in office.get(path).words

    end_seats(db_session, [Role.DIRECTOR], date(2017, 3, 1))

    assert "kan ingen logga in och sköta förbundet efter 2017-03-01" in office.get(path).words


@pytest.mark.parametrize(("last_day", "is_named"), [(date(2017, 1, 31), True), (date(2017, 3, 31), False)])
def test_somebody_who_has_resigned_and_has_a_coming_seat_is_named(db_session, world, as_user, last_day, is_named):
    person = world.board_users[3].person
    seat = db_session.scalars(select(Seat).filter_by(person_id=person.id, role=Role.REGULAR)).one()
    seat.valid_to = last_day
    place = {"body_id": seat.body_id, "member_organisation_id": seat.member_organisation_id}
    db_session.add(Seat(person_id=person.id, role=seat.role, valid_from=date(2017, 4, 1), **place))
    db_session.flush()

    words = as_user(world.director).get("/forbundet").words

    assert (f"{person.name} har {last_day} som sista dag i styrelsen, men kallas igen" in words) is is_named


@pytest.mark.parametrize(("first_day", "is_named"), [(TODAY, True), (date(2017, 4, 1), False)])
def test_a_member_lacks_nobody_before_its_first_day(db_session, world, as_user, first_day, is_named):
    kommun = MemberOrganisation(name="Nyby kommun", party_type=PartyType.MUNICIPALITY, position=9, joined_on=first_day)
    db_session.add(kommun)
    db_session.flush()

    assert ("Nyby kommun saknar ledamot" in as_user(world.director).get("/forbundet").words) is is_named


def test_the_operator_invites_a_seated_director_without_adding_a_person_or_a_seat(db_session, world):
    end_seats(db_session, OFFICE_ROLES, date(2017, 1, 31))
    nora = create_person(db_session, "Nora Vidmark", email="nora@alvbygden.example")
    create_seat(db_session, nora, Role.DIRECTOR)

    add_administrator(db_session, email="Nora@alvbygden.example", name="")

    seats = seat_queries.list_office_seats(db_session, TODAY)
    assert [(seat.person_id, seat.role) for seat in seats] == [(nora.id, Role.DIRECTOR)]
    assert nora.user.email == "nora@alvbygden.example"
