"""A name never selects a person who has a login, and an address stays with its owner."""

from runpy import run_path

import pytest
from sqlalchemy import select, text, update

from app.association.accounts import queries, services
from app.association.accounts.models import Person
from app.association.accounts.services import PersonFacts
from app.association.organisation.queries import seats as seat_queries
from app.config import ROOT
from app.funding.applications.services import Colleague, ensure_applicant_login
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories import people
from tests.factories.moving import submit_review, upload_for_import

NAME, EMAIL = "Viola Påhittsson", "annan@annat.example"
HEADER_ROW = "Namn\tRoll\tOrgan\tMedlem\tE-post\n"
SUBSTITUTE = f"{NAME}\tErsättare\tStyrelsen\tÄlvby kommun\t"


def sign_up(session, name=NAME, email=EMAIL):
    colleague = Colleague(*name.split(), email)
    return ensure_applicant_login(session, actor=None, colleague=colleague, build_link=str, self_service=True)


def list_roles(session):
    """The roles of everybody called NAME, by address."""
    return sorted(
        (row.email, [seat.role for seat in seat_queries.list_person_seats(session, row.id)])
        for row in queries.list_people(session)
        if row.name == NAME
    )


def list_options(page, name):
    return page.tree.xpath(f'//input[@type="radio"][contains(@name, "{name}")]/@value')


@pytest.fixture
def office(world, as_user):
    return as_user(world.director)


@pytest.fixture
def stranger(db_session, world):
    return sign_up(db_session)


def test_an_import_asks_and_gives_a_namesake_nothing(db_session, stranger, office):
    rows = f"{HEADER_ROW}{SUBSTITUTE}\n{NAME}\tLedamot\tArbetsutskottet\t\t\n"
    review = upload_for_import(office, text=rows)
    assert f"{NAME} ({EMAIL}, självregistrerad)" in review.words
    review = submit_review(office, review)
    assert list_roles(db_session) == [(EMAIL, [Role.APPLICANT])]

    another = list_options(review, "same_as")[-1]
    submit_review(office, review, **{"0.same_as": another, "1.same_as": another})
    expected = [("", [Role.REGULAR, Role.SUBSTITUTE]), (EMAIL, [Role.APPLICANT])]
    assert list_roles(db_session) == expected
    assert "2 fanns redan" in submit_review(office, upload_for_import(office, text=rows)).words


@pytest.mark.parametrize("by_address", [True, False])
def test_the_office_joins_a_row_by_address_or_by_choice(db_session, stranger, office, by_address):
    review = upload_for_import(office, text=HEADER_ROW + SUBSTITUTE + EMAIL * by_address)
    submit_review(office, review, **({} if by_address else {"0.same_as": str(stranger.id)}))
    assert list_roles(db_session) == [(EMAIL, [Role.SUBSTITUTE, Role.APPLICANT])]


def test_a_typed_name_is_asked_about_again_when_another_namesake_signs_up(db_session, world, stranger, office):
    path = f"/forbundet/organ/{world.board.id}/personer/ny"
    fields = office.get(path).form() | {"given_name": "Viola", "family_name": "Påhittsson"}
    fields["member_organisation_id"] = world.members[0].id
    page = office.post(path, data=fields)
    assert page.status_code == 422
    assert office.post(path, data=fields | {"same_as": world.auditor.person_id}).status_code == 422

    sign_up(db_session, email="tredje@annat.example")
    page = office.post(path, data=fields | {"same_as": list_options(page, "same_as")[-1]})
    assert page.status_code == 422
    office.post(path, data=fields | {"same_as": list_options(page, "same_as")[-1]})
    roles = [roles for _, roles in list_roles(db_session)]
    assert roles == [[Role.REGULAR], [Role.APPLICANT], [Role.APPLICANT]]


def test_lists_mark_self_registered_people_and_distinguish_namesakes(db_session, world, stranger, office):
    people.create_person(db_session, NAME, email="viola@alvby.example")
    page = office.get(f"/forbundet/organ/{world.board.id}/platser/ny")
    assert page.tree.xpath('//option[contains(., "Viola")]/text()') == [
        f"Påhittsson, Viola ({EMAIL}, självregistrerad)",
        "Påhittsson, Viola (viola@alvby.example)",
    ]
    assert office.get("/forbundet/personer").words.count("Självregistrerad") == 1


def test_a_sign_up_makes_no_second_person_with_a_registered_address(db_session, world):
    guest = people.create_person(db_session, "Lisbet Stenvik", email="Lisbet@alvby.example")
    person = sign_up(db_session, "X Y", "lisbet@alvby.example")
    assert (person.id, person.name, person.self_registered) == (guest.id, "Lisbet Stenvik", False)


def test_only_the_office_gives_a_login_to_the_address_of_a_seat(db_session, world):
    member = people.create_person(db_session, NAME, email="kansli@alvby.example")
    people.create_seat(db_session, member, Role.MEMBER, body=world.group)
    with pytest.raises(DomainError, match="address_reserved"):
        sign_up(db_session, email=member.email)
    services.invite(db_session, actor=None, person_id=member.id, email=member.email)
    assert sign_up(db_session, email=member.email).id == member.id


@pytest.mark.both_databases
def test_migration_marks_people_not_added_by_the_office_as_self_registered(db_session, director, stranger):
    def add(actor, name):
        colleague = Colleague("Ny", name, f"{name}@annat.example")
        return ensure_applicant_login(db_session, actor=actor, colleague=colleague, build_link=str)

    colleague = add(people.actor_for(stranger.user), "kollega")
    add(director, "inbjuden")
    imported = services.create_person(db_session, actor=None, facts=PersonFacts("Ur", "Fil"))
    people.create_seat(db_session, imported, Role.AUDITOR)
    people.create_seat(db_session, people.create_login(db_session, imported).person, Role.APPLICANT)
    db_session.execute(update(Person).values(self_registered=False))

    (path,) = ROOT.glob("migrations/versions/*_mark_self_registered_people.py")
    db_session.execute(text(run_path(str(path))["MARK"]))
    marked = db_session.scalars(select(Person.id).where(Person.self_registered))
    assert set(marked) == {stranger.id, colleague.id}
