"""Every kommun and region has a notice board, by a stored reference (rule F7)."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation import queries
from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.domain.charter import Charter
from app.association.organisation.domain.seats import list_shortcomings
from app.association.organisation.services import association as association_services
from app.association.organisation.services import members as member_services
from app.association.organisation.services import notice_boards as notice_board_services
from app.kernel.core.errors import DomainError
from tests.factories.people import create_member_boards, create_notice_board

TODAY = date(2017, 2, 15)


def add_member(session, name, party_type=PartyType.MUNICIPALITY, **values):
    return member_services.add_member(session, actor=None, name=name, party_type=party_type, **values)


def test_new_region_gets_a_notice_board_and_a_matching_name_is_not_a_link(db_session):
    create_notice_board(db_session, "Malå kommuns anslagstavla", digital=False)

    add_member(db_session, "Försäkringskassan", PartyType.STATE_FK)
    region = add_member(db_session, "Region Norr", PartyType.REGION)
    add_member(db_session, "Malå kommun")

    assert [(b.name, b.member_organisation_id) for b in queries.list_notice_boards(db_session)] == [
        ("Malå kommuns anslagstavla", None),
        ("Region Norrs anslagstavla", region.id),
    ]
    rows = queries.list_member_boards(db_session, TODAY)
    assert [row.member_name for row in rows if row.lacks_board] == ["Malå kommun"]


def test_a_board_belongs_to_a_kommun_or_region_that_has_no_other(db_session, world):
    region_board, *_ = create_member_boards(db_session, world)
    state, _, region, *_ = world.members

    for member, board_id, code in (
        (state, None, "association.board_member_kind"),
        (region, world.notice_board.id, "association.board_member_digital"),
        (world.members[3], region_board.id, "association.board_member_taken"),
    ):
        with pytest.raises(DomainError) as refused:
            notice_board_services.set_member_board(db_session, actor=None, member_id=member.id, board_id=board_id)
        assert refused.value.code == code


def test_a_members_board_can_be_ended(db_session, world, office, client):
    board, *_ = create_member_boards(db_session, world)
    address = f"/forbundet/anslagstavlor/{board.id}"

    client.post(address, data=client.get(address).form() | {"ended_on": "2017-02-14"})

    assert queries.list_member_boards(db_session, TODAY)[2].lacks_board
    assert board.member_organisation_id == world.members[2].id


def test_rule_f1_only_a_kommun_outside_the_regions_needs_no_region(db_session):
    parties = (PartyType.STATE_AF, PartyType.STATE_FK, PartyType.MUNICIPALITY)
    members = {number: ("Medlem", party) for number, party in enumerate(parties)}

    def has_f1_warning(outside_region):
        warnings = list_shortcomings(members, [], Charter(), TODAY, outside_region=outside_region)
        return any(shortcoming.rule == "F1" for shortcoming in warnings)

    assert (has_f1_warning(()), has_f1_warning({2})) == (True, False)
    with pytest.raises(DomainError, match="outside_region_kind"):
        add_member(db_session, "Region Norr", PartyType.REGION, outside_region=True)


def test_rule_f11_a_term_is_four_years_at_most(db_session):
    too_long = replace(Charter(), term_years=5)

    with pytest.raises(DomainError) as refused:
        association_services.change_settings(db_session, actor=None, charter=too_long)

    assert refused.value.field == "term_years"
    assert [warning.place for warning in list_shortcomings({}, [], too_long, TODAY)][-1] == "term"
