"""The key, and how far a contribution has come."""

from dataclasses import replace
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.association.organisation.domain.bodies import PartyType
from app.finance.budget.domain import contribution_shares
from app.finance.budget.domain.contribution_shares import Basis, Member, MemberShare, ShareTotals, sum_shares
from app.kernel.core.errors import DomainError
from app.kernel.text.parsing import ParseError

MEMBERS = [
    Member(1, "Arbetsförmedlingen", PartyType.STATE_AF),
    Member(2, "Försäkringskassan", PartyType.STATE_FK),
    Member(3, "Regionen", PartyType.REGION),
    *(Member(4 + at, f"Kommun {name}", PartyType.MUNICIPALITY) for at, name in enumerate("ABCD")),
]


def split(kronor, *keys, basis=Basis.PER_CENT, members=MEMBERS):
    read = {4 + at: contribution_shares.parse_key(key, basis) for at, key in enumerate(keys)}
    shares = contribution_shares.split_contributions(kronor * 100, members, basis, read)
    return {member: ore // 100 for member, ore in shares.items()}


def test_rule_split_gives_the_kronor_that_were_printed_for_2024_and_2023():
    key = ("52", "26 %", "17,0", "5.00 procent")

    assert split(7_500_352, *key) == {2: 3_750_176, 3: 1_875_088, 4: 975_046, 5: 487_523, 6: 318_765, 7: 93_754}
    assert [*split(7_150_000, *key).values()] == [*(3_575_000, 1_787_500, 929_500, 464_750, 303_875, 89_375)]


@given(st.integers(1, 10**9), st.lists(st.integers(1, 10**6), min_size=4, max_size=4))
def test_rule_split_loses_no_krona_and_gives_nobody_a_whole_one_too_much(kronor, people):
    shares = split(kronor, *map(str, people), basis=Basis.INHABITANTS)
    fourth = sum(shares[4 + at] for at in range(4))

    assert sum(shares.values()) == kronor
    assert abs(4 * fourth - kronor) < 4
    assert all(abs(shares[4 + at] - fourth * n / sum(people)) < 1 for at, n in enumerate(people))


@pytest.mark.parametrize(
    ("kronor", "keys", "members", "code"),
    [
        (100, ("52", "26", "17", "4,99"), MEMBERS, "contribution.not_whole"),
        (100, ("52", "26", "22"), MEMBERS, "contribution.no_key"),
        (100, ("0", "0", "0", "0"), MEMBERS, "contribution.no_key"),
        (0, ("25",) * 4, MEMBERS, "contribution.total"),
        (100, (), MEMBERS[:3], "contribution.members"),
    ],
)
def test_rule_split_refuses_what_is_no_key(kronor, keys, members, code):
    with pytest.raises(DomainError, match=code):
        split(kronor, *keys, members=members)


def test_a_lone_kommun_needs_no_key_and_two_regions_do():
    assert split(400, members=MEMBERS[:4]) == {2: 200, 3: 100, 4: 100}
    other = Member(9, "Grannregionen", PartyType.REGION)
    assert contribution_shares.list_members_needing_key([*MEMBERS[:4], other]) == [MEMBERS[2], other]


def test_keys_are_read_and_written_as_people_have_them():
    assert contribution_shares.parse_key("74 402 invånare", Basis.INHABITANTS) == 74_402
    assert contribution_shares.format_key(100_000, Basis.PER_CENT, unit=False) == "10"
    assert "invånare ger" in contribution_shares.describe_share(MEMBERS[3], 74_402, Basis.INHABITANTS)
    with pytest.raises(ParseError, match="Antal invånare"):
        contribution_shares.parse_key("74 402", Basis.PER_CENT)


def test_parts_of_a_contribution_add_up_and_are_late_one_by_one():
    share = MemberShare(4, "Kommun A", "", 100_300, 100_300, 0, "member-4")
    today = date(2026, 5, 1)
    assert share.tag(today)[1] == "Inte begärt"
    for month in (2, 5, 8, 11):
        share = replace(share, requests=(*share.requests, (date(2026, month, 1), share.next_instalment(4))))

    assert [ore for _, ore in share.requests] == [25_000, 25_000, 25_000, 25_300]
    tags = [replace(share, received=ore).tag(today)[1] for ore in (24_900, 25_000, 100_300)]
    assert tags == ["Försenat", "Begärt", "Betalt"]
    assert replace(share, requests=(), received=100).tag(today)[1] == "Delvis betalt"


def test_what_one_member_has_overpaid_does_not_lessen_what_remains():
    shares = [
        MemberShare(1, "Älvby", "", by_key=100, decided=100, received=130, line=""),
        MemberShare(
            2, "Regionen", "", by_key=500, decided=400, received=50, line="", requests=((date(2026, 3, 1), 200),)
        ),
    ]

    assert sum_shares(shares) == ShareTotals(decided=500, requested=200, received=180, to_request=200, to_receive=350)
