"""A new term of office: who leaves, who comes, and which other seats end with it."""

from datetime import date

import pytest

from app.association.accounts import queries as accounts
from app.association.organisation import queries
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services import terms
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories.people import create_body, create_login, create_person, create_seat

PATH = "/forbundet/ny-mandatperiod"
LAST_DAY_OF_OLD_TERM, FIRST_DAY = date(2019, 3, 31), date(2019, 4, 1)


@pytest.fixture
def office(world, as_user, clock):
    clock.stop("2019-03-01T12:00")
    return as_user(world.director)


@pytest.fixture
def keys(db_session, office):
    return {place.holder.name: place.key for place in terms.list_places(db_session)}


def list_board(session, day):
    seats = seat_queries.list_seats_on(session, body_id=queries.get_board(session).id, day=day)
    return {seat.name: (seat.role, seat.member_organisation) for seat in seats}


def test_the_change_is_reviewed_and_then_saved_whole(db_session, world, office, keys):
    chair, vice_chair = world.chair.person, world.vice_chair.person
    committee = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)
    create_seat(db_session, chair, Role.CHAIR, body=committee)
    create_seat(db_session, vice_chair, Role.REGULAR, body=committee)
    create_seat(db_session, chair, Role.MEMBER, body=world.group)
    create_login(db_session, create_person(db_session, "Viola Ny", self_registered=True))
    before, old, vice = (list_board(db_session, LAST_DAY_OF_OLD_TERM), keys[chair.name], keys[vice_chair.name])
    assert PATH in office.get("/oversikt").text

    fields = office.get(PATH).form() | {
        f"{old}-given_name": "Viola",
        f"{old}-family_name": "Ny",
        f"{old}-role": "vice_chair",
        f"{vice}-role": "chair",
        f"{keys['Rut Boman']}-person": "",
    }
    asking = office.post(PATH, data=fields)
    assert asking.status_code == 422
    fields[f"{old}-same_as"] = asking.tree.xpath('//input[@type="radio"]/@value')[-1]
    review = office.post(PATH, data=fields)
    assert len(review.tree.xpath('//input[@name="ending"]')) == 2  # the chair's committee seat ends by itself
    assert list_board(db_session, FIRST_DAY) == {}
    assert office.post(PATH, data=review.form() | {"do": "edit"}).form()[f"{vice}-role"] == "chair"

    for _ in range(2):  # a second press adds nothing
        office.post(PATH, data=review.form() | {"do": "save"})
    assert list_board(db_session, LAST_DAY_OF_OLD_TERM) == before
    expected = {name: before[name] for name in before.keys() - {chair.name, "Rut Boman"}}
    expected["Viola Ny"] = Role.VICE_CHAIR, before[chair.name][1]
    expected[vice_chair.name] = Role.CHAIR, before[vice_chair.name][1]
    assert list_board(db_session, date(2023, 3, 31)) == list_board(db_session, FIRST_DAY) == expected
    assert seat_queries.get_person_roles(db_session, chair.id, FIRST_DAY) == {(Role.MEMBER, world.group.id)}
    assert (Role.REGULAR, committee.id) in seat_queries.get_person_roles(db_session, vice_chair.id, FIRST_DAY)
    namesakes = [row for row in accounts.list_people(db_session) if row.name == "Viola Ny"]
    assert [len(seat_queries.list_person_seats(db_session, row.id)) for row in namesakes] == [0, 1]


def test_an_early_term_cuts_the_old_one_and_a_late_entry_finds_the_last_board(
    db_session, world, office, as_user, clock
):
    before = list_board(db_session, LAST_DAY_OF_OLD_TERM)
    early = {"first_day": "2019-03-10", "last_day": "2019-03-20", "do": "save"}
    assert office.post(PATH, data=office.get(PATH).form() | early).status_code == 303
    assert list_board(db_session, LAST_DAY_OF_OLD_TERM) == {}

    clock.stop("2019-05-01T12:00")
    office = as_user(world.director)
    assert office.post(PATH, data=office.get(PATH).form() | {"do": "save"}).status_code == 303
    # The new board has not elected its chairs yet.
    unelected = {Role.CHAIR: Role.REGULAR, Role.VICE_CHAIR: Role.REGULAR}
    expected = {name: (unelected.get(role, role), member) for name, (role, member) in before.items()}
    assert list_board(db_session, date(2019, 3, 21)) == expected


def test_invalid_form_saves_nothing(db_session, world, office, keys):
    seats, key = seat_queries.list_body_seats(db_session, body_id=world.board.id), keys["Rut Boman"]
    fields = office.get(PATH).form() | {"first_day": "2019-03-15", "do": "save"}
    for fault in (
        {f"{key}-role": "chair", f"{keys[world.chair.person.name]}-role": "chair"},
        {f"{key}-person": str(world.chair.person_id)},
        {f"{key}-given_name": "Viola"},
        {"first_day": "2010-01-01"},
        {"last_day": "2019-01-01"},
    ):
        assert office.post(PATH, data=fields | fault).status_code == 422, fault
    assert seat_queries.list_body_seats(db_session, body_id=world.board.id) == seats


def test_clashing_appointments_have_their_own_error_codes(db_session, world, director, office):
    first, second, *_ = terms.list_places(db_session)
    chair, other = world.chair.person_id, world.vice_chair.person_id
    for person, code in ((chair, "term_person_twice"), (other, "term_role_twice")):
        appointments = [terms.Appointment(first, chair, Role.CHAIR), terms.Appointment(second, person, Role.CHAIR)]
        term = {"first_day": FIRST_DAY, "last_day": date(2023, 3, 31)}
        with pytest.raises(DomainError, match=code), db_session.begin_nested():
            terms.start_term(db_session, actor=director, appointments=appointments, **term)


def test_a_typed_person_with_anothers_address_is_asked_about(db_session, world, office, keys):
    key = keys["Rut Boman"]
    person = {"given_name": "Viola", "family_name": "Ny", "email": world.chair.email}
    fields = office.get(PATH).form() | {f"{key}-{name}": value for name, value in person.items()}

    question = office.post(PATH, data=fields | {"do": "save"})
    holder, somebody_else = question.tree.xpath('//input[@type="radio"]/@value')
    assert (question.status_code, holder) == (422, str(world.chair.person_id))
    office.post(PATH, data=fields | {"do": "save", f"{key}-same_as": somebody_else})
    assert "Viola Ny" in list_board(db_session, FIRST_DAY)

    added = office.post(
        "/forbundet/personer/ny", data=office.get("/forbundet/personer/ny").form() | person | {"given_name": "Ada"}
    )
    assert world.chair.person.name in office.get(added.location).words


def test_only_the_chosen_committee_seats_end_with_the_term(db_session, world, director, office):
    committee = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)
    ending, kept = (
        create_seat(db_session, user.person, Role.REGULAR, body=committee) for user in (world.chair, world.vice_chair)
    )
    places = [place for place in terms.list_places(db_session) if place.holder]
    again = [terms.Appointment(place, place.holder.person_id, place.role) for place in places]
    term = {"first_day": FIRST_DAY, "last_day": date(2023, 3, 31)}

    terms.start_term(db_session, actor=director, appointments=again, ending_seat_ids=[ending.id], **term)

    assert (ending.valid_to, kept.valid_to) == (LAST_DAY_OF_OLD_TERM, None)
