"""The table of the members' addresses and registrars."""

from datetime import date

import pytest

from app.association.organisation import queries
from app.association.organisation.services.addresses import Addresses, save_addresses
from app.kernel.core.actor import Role
from tests.factories import people as factory

PAGE = "/forbundet/medlemmar/adresser"


@pytest.fixture
def director(db_session, world, as_user):
    factory.create_member_boards(db_session, world)
    db_session.commit()
    return as_user(world.director)


def list_addresses(db_session):
    return [(member.email, member.registrar_email) for member in queries.list_member_boards(db_session, date.max)]


def test_the_task_leads_to_one_table_and_an_error_in_a_row_loses_nothing(db_session, world, director):
    employment, insurance, region, *_ = (member.id for member in world.members)
    before = list_addresses(db_session)
    assert PAGE in director.get("/oversikt").tree.xpath("//a/@href")
    typed = {
        f"email_{employment}": "af@myndighet.example",
        f"email_{insurance}": "fk.myndighet.example",
        f"registrar_{region}": "ny@region.example",
    }

    refused = director.post(PAGE, data=director.get(PAGE).form() | typed)

    assert refused.status_code == 422
    assert {name: refused.form()[name] for name in typed} == typed
    assert list_addresses(db_session) == before

    director.post(PAGE, data=refused.form() | {f"email_{insurance}": "fk@myndighet.example"})

    changed = [("af@myndighet.example", None), ("fk@myndighet.example", None), ("", "ny@region.example")]
    assert list_addresses(db_session) == changed + before[3:]
    assert PAGE not in director.get("/oversikt").tree.xpath("//a/@href")


def test_an_older_page_keeps_what_a_colleague_has_saved(db_session, world, director):
    older = director.get(PAGE).form()

    for member in world.members[:2]:
        director.post(PAGE, data=older | {f"email_{member.id}": f"m{member.id}@myndighet.example"})

    assert list_addresses(db_session)[:2] == [(f"m{member.id}@myndighet.example", None) for member in world.members[:2]]


def test_members_that_are_left_out_keep_their_addresses(db_session, world):
    factory.create_member_boards(db_session, world)
    before = list_addresses(db_session)
    addresses = {world.members[1].id: Addresses("fk@myndighet.example", None)}

    save_addresses(db_session, actor=world.actor(world.director, Role.DIRECTOR), addresses=addresses)

    assert list_addresses(db_session) == [before[0], ("fk@myndighet.example", None), *before[2:]]
