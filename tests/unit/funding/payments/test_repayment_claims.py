"""A claim's years, after repayments and revised decisions."""

from collections import Counter

from hypothesis import given
from hypothesis import strategies as st

from app.funding.payments.domain.account import Account, Key, LineAccount
from app.funding.payments.domain.debt import OpenClaim
from app.funding.payments.domain.repayment_claims import follow_repayments, revise_claims, sum_claimed_by_year

BY_YEAR = st.dictionaries(st.integers(2017, 2019), st.integers(1, 50))


def owing(first, second):
    cuts = {2017: first, 2018: second}
    return Account([LineAccount(Key("Lokal", year), agreed=100 - cut, paid=100) for year, cut in cuts.items()], {})


@given(BY_YEAR, BY_YEAR)
def test_what_is_left_of_each_year_adds_up_to_what_is_left_of_the_claim(asked, repaid):
    claimed = follow_repayments(asked, repaid)

    assert claimed.total() == sum(asked.values())
    assert (claimed - Counter(repaid)).total() == max(sum(asked.values()) - sum(repaid.values()), 0)


def test_a_claim_without_years_is_revised_as_a_whole():
    claims = [OpenClaim(1, 30, {})]

    assert revise_claims(claims, owing(0, 0), owing(10, 10)) is None
    assert revise_claims(claims, owing(0, 0), owing(10, 40)) == {2017: 10, 2018: 40}
    assert sum_claimed_by_year(claims, owing(10, 40)) == {2017: 10, 2018: 20}


def test_a_revocation_claims_no_more_than_is_paid():
    claims = [OpenClaim(1, 80, {2017: 80}), OpenClaim(2, 70, {2017: 70})]

    assert revise_claims(claims, owing(0, 0), owing(100, 100)) == {2017: 100, 2018: 100}


@given(cut=st.integers(1, 100), used=st.integers(0, 100), waived=st.integers(0, 30), has_years=st.booleans())
def test_what_a_cut_leaves_above_the_grant_is_claimed_or_waived(cut, used, waived, has_years):
    before, after = (
        Account([LineAccount(Key("Lokal", 2017), agreed=agreed, paid=100, used=used, waived=waived)], {})
        for agreed in (100, 100 - cut)
    )

    revised = revise_claims([OpenClaim(1, 1, {2017: 1} if has_years else {})], before, after)

    claimed = 1 if revised is None else revised[2017]
    assert cut - waived <= claimed <= max(cut - waived, 100 - used - waived, 1)


def test_a_cut_leaves_a_debt_to_be_set_off_while_the_year_is_within_its_grant():
    rent = LineAccount(Key("Lokal", 2017), agreed=20, paid=5, used=20)
    before, after = (
        Account([LineAccount(Key("Personal", 2017), agreed=agreed, paid=80, used=68), rent], {}) for agreed in (80, 72)
    )

    assert revise_claims([], before, after) is None
