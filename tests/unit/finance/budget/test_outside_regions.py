"""What a kommun that belongs to no region pays (FinsamL 5 a §)."""

from app.association.organisation.domain.bodies import PartyType
from app.finance.budget.domain.contribution_shares import (
    Basis,
    Member,
    describe_share,
    list_members_needing_key,
    split_contributions,
)

STATE = Member(1, "Försäkringskassan", PartyType.STATE_FK)
GOTLAND = Member(2, "Gotlands kommun", PartyType.MUNICIPALITY, outside_region=True)
REGION = Member(3, "Region Öst", PartyType.REGION)
KOMMUN = Member(4, "Kustby kommun", PartyType.MUNICIPALITY)


def test_rule_split_without_a_region_the_kommun_pays_half():
    members = [STATE, GOTLAND]

    assert split_contributions(400_000, members, Basis.PER_CENT, {}) == {1: 200_000, 2: 200_000}
    assert describe_share(GOTLAND, 0, Basis.PER_CENT, members) == "Hälften"


def test_rule_split_beside_a_region_the_kommun_shares_both_fourths():
    members, keys = [STATE, GOTLAND, REGION, KOMMUN], {2: 10, 3: 90, 4: 30}

    shares = split_contributions(400_000, members, Basis.INHABITANTS, keys)

    assert shares == {1: 200_000, 2: 10_000 + 25_000, 3: 90_000, 4: 75_000}
    assert list_members_needing_key(members) == [REGION, GOTLAND, KOMMUN]
    assert describe_share(GOTLAND, 10, Basis.INHABITANTS, members).startswith("Del av både")
