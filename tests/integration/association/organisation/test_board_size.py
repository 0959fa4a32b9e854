"""Confirming the number of seats (rule F13), and a substitute who steps in (rule F12)."""

from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.domain.board_size import BoardSize
from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.models import Seat
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.association.organisation.services.board_size import confirm_board_seats
from app.association.organisation.services.seat_takeover import propose_substitute, step_in
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories.people import create_person, create_seat

SIZE = "/forbundet/ordinarie-platser"
STEP_IN = "/forbundet/intrade"
TASK = "Bekräfta antalet ordinarie platser"
LAST_DAY = date(2017, 1, 31)
NEXT_DAY = date(2017, 2, 1)
TERM_END = date(2019, 3, 31)


@pytest.fixture(autouse=True)
def _today(clock):
    clock.stop("2017-02-15T12:00")


@pytest.fixture
def office(as_user, world):
    return as_user(world.director)


def get_seat(session, user):
    return session.scalars(select(Seat).filter_by(person_id=user.person_id)).one()


def test_the_office_confirms_the_proposed_number_in_one_press(db_session, office):
    assert TASK in office.get("/oversikt/att-gora").words
    assert settings_queries.count_board_seats(db_session, LAST_DAY) == BoardSize(5, is_confirmed=False)

    assert office.post(SIZE, data=office.get("/forbundet").form(SIZE)).status_code == 303

    assert settings_queries.count_board_seats(db_session, date(2015, 4, 1)) == BoardSize(5, is_confirmed=True)
    assert settings_queries.get_charter(db_session).board_seats == 5
    assert TASK not in office.get("/oversikt/att-gora").words


def test_a_wrong_number_is_refused_or_can_be_replaced(db_session, office):
    fields = office.get(SIZE).form()
    for fault in ({"seats": "4"}, {"seats": "0"}, {"valid_from": "2018-01-01"}):
        assert office.post(SIZE, data=fields | fault).status_code == 422
    office.post(SIZE, data=fields | {"seats": "9", "valid_from": "2017-01-01"})
    assert [settings_queries.count_board_seats(db_session, day).seats for day in (date(2016, 12, 31), LAST_DAY)] == [
        5,
        9,
    ]

    office.post(SIZE, data=office.get(SIZE).form() | {"seats": "7", "valid_from": "2017-01-01"})

    assert settings_queries.count_board_seats(db_session, LAST_DAY).seats == 7


def test_a_changed_setting_leaves_the_days_that_were_confirmed(db_session, world, clock):
    for day, seats in (("2017-02-15", 6), ("2017-06-01", 8)):
        clock.stop(f"{day}T12:00")
        association_services.change_settings(
            db_session, actor=None, charter=replace(settings_queries.get_charter(db_session), board_seats=seats)
        )
    assert [settings_queries.count_board_seats(db_session, day).seats for day in (LAST_DAY, date(2017, 6, 1))] == [6, 8]


def test_rule_f12_the_substitute_of_a_resigning_chair_becomes_a_ledamot(db_session, world, office):
    get_seat(db_session, world.chair).valid_to = LAST_DAY
    db_session.flush()

    fields = office.get("/forbundet").form(STEP_IN)
    assert office.post(STEP_IN, data=fields).status_code == 303

    seats = seat_queries.list_person_seats(db_session, world.board_users[5].person_id)
    assert [(seat.role, seat.valid_from, seat.valid_to) for seat in seats] == [
        (Role.REGULAR, NEXT_DAY, TERM_END),
        (Role.SUBSTITUTE, date(2015, 4, 1), LAST_DAY),
    ]
    assert settings_queries.count_board_seats(db_session, NEXT_DAY) == BoardSize(5, is_confirmed=False)
    assert STEP_IN not in office.get("/forbundet").text


def test_rule_f12_the_order_of_call_decides_and_another_members_substitute_is_refused(db_session, world):
    seat = get_seat(db_session, world.board_users[2])
    first = create_seat(
        db_session, create_person(db_session, "Örjan Först"), Role.SUBSTITUTE, body=world.board, member=world.members[2]
    )
    assert propose_substitute(db_session, seat_id=seat.id, last_day=LAST_DAY).id == first.id
    seat.valid_to = LAST_DAY
    other = get_seat(db_session, world.board_users[5])

    with pytest.raises(DomainError, match="no_stepping_in"):
        step_in(
            db_session, actor=world.actor(world.director, Role.DIRECTOR), seat_id=seat.id, substitute_seat_id=other.id
        )


def test_rule_f12_nobody_steps_in_at_the_end_of_the_term_or_before_a_successor(db_session, world):
    seat = get_seat(db_session, world.board_users[2])
    get_seat(db_session, world.board_users[7]).valid_to = None
    assert propose_substitute(db_session, seat_id=seat.id, last_day=TERM_END) is None

    successor = {"body": world.board, "member": world.members[2], "valid_from": date(2017, 2, 10)}
    create_seat(db_session, create_person(db_session, "Per Ny"), Role.REGULAR, **successor)

    assert propose_substitute(db_session, seat_id=seat.id, last_day=LAST_DAY) is None


def test_no_seats_are_invented_for_another_body(db_session, world):
    assert settings_queries.count_body_seats(db_session, world.group.kind, LAST_DAY).seats == 0


def test_rule_f9_fewer_seats_than_members_are_refused_in_both_forms(db_session, world, office):
    for user in world.board_users[3:5]:
        get_seat(db_session, user).valid_to = LAST_DAY
    db_session.flush()
    settings = "/forbundet/installningar"

    for path, fault in ((SIZE, {"seats": "3", "valid_from": "2017-02-15"}), (settings, {"board_seats": "3"})):
        refused = office.post(path, data=office.get(path).form() | fault)
        assert (refused.status_code, "minst 5" in refused.words) == (422, True)


def test_a_new_member_has_no_seat_before_its_first_day(db_session, office):
    office.post(SIZE, data=office.get(SIZE).form())
    path = "/forbundet/medlemmar/ny"

    office.post(path, data=office.get(path).form() | {"name": "Sörsele kommun", "party_type": PartyType.MUNICIPALITY})

    sizes = [settings_queries.count_board_seats(db_session, day) for day in (LAST_DAY, date(2017, 2, 15))]
    assert [(size.seats, size.is_confirmed) for size in sizes] == [(5, True), (6, False)]


def test_rule_f9_the_people_of_a_member_that_has_left_lead_to_their_last_day(world, office):
    path = f"/forbundet/medlemmar/{world.members[4].id}"

    office.post(path, data=office.get(path).form() | {"left_on": "2017-01-31"})

    page = office.get("/forbundet").text
    assert [n for n, user in enumerate(world.board_users) if f"/personer/{user.person_id}/slutar" in page] == [4, 9]


def test_a_successor_is_not_asked_for_by_the_name_of_somebody_who_stays(db_session, world, office):
    user = world.board_users[2]
    get_seat(db_session, user).valid_to = date(2017, 3, 31)
    later = {"body": world.board, "member": world.members[2], "valid_from": date(2017, 4, 1)}
    create_seat(db_session, user.person, Role.SUBSTITUTE, **later)

    assert f"Begär att {world.members[2].name} utser en ny ledamot" in office.get("/oversikt/att-gora").words


def test_rule_f13_fewer_seats_than_there_are_ledamoter_cannot_be_confirmed(db_session, world):
    create_seat(db_session, create_person(db_session), Role.REGULAR, body=world.board, member=world.members[3])

    with pytest.raises(DomainError, match="seats_too_few"):
        confirm_board_seats(db_session, actor=None, seats=5)

    assert settings_queries.count_board_seats(db_session, LAST_DAY) == BoardSize(6, is_confirmed=False)


def test_rule_f12_nobody_steps_in_for_a_seat_that_never_ends(db_session, world):
    seat = get_seat(db_session, world.chair)

    assert propose_substitute(db_session, seat_id=seat.id, last_day=LAST_DAY).name == "Britt Westin"
    assert propose_substitute(db_session, seat_id=seat.id, last_day=date.max) is None


def test_a_setting_that_is_changed_twice_in_a_day_corrects_the_first_change(db_session, world):
    for seats in (6, 8):
        charter = replace(settings_queries.get_charter(db_session), board_seats=seats)
        association_services.change_settings(db_session, actor=None, charter=charter)

    assert settings_queries.count_board_seats(db_session, LAST_DAY) == BoardSize(8, is_confirmed=True)
