"""The moms of a claim that replaces another."""

from datetime import date
from fractions import Fraction
from types import SimpleNamespace

import pytest

from app.funding.payments.domain.debt import OpenClaim
from app.funding.payments.domain.vat import carry_over_vat, compute_vat_rates

DAY = date(2018, 4, 3)
RATES = {2017: Fraction(25, 100), 2018: Fraction(1, 100)}


def pay(by_year, vat_ore, paid_on=DAY, struck_on=None):
    ore = sum(by_year.values())
    return SimpleNamespace(ore=ore, by_year=by_year, vat_ore=vat_ore, paid_on=paid_on, struck_on=struck_on)


def claim(years, vat_ore):
    return OpenClaim(1, sum(years.values()), years, vat_ore)


@pytest.mark.parametrize("year", [2017, 2019], ids=["paid with moms", "paid without"])
@pytest.mark.parametrize(("claimed", "new", "vat"), [(4_000, 1_000, 250), (4_000, 9_000, 1_000), (4_000, 0, 0)])
def test_a_replacing_claim_has_moms_in_proportion_and_never_more(year, claimed, new, vat):
    assert carry_over_vat([claim({year: claimed}, 1_000)], {year: new}, RATES) == vat


@pytest.mark.parametrize(
    ("years", "vat"),
    [({2018: 30_000}, 300), ({2017: 40_000}, 10_000), ({2017: 10_000, 2018: 90_000}, 2_800), ({2019: 5_000}, 0)],
)
def test_each_year_keeps_its_own_share(years, vat):
    assert carry_over_vat([claim({2017: 40_000, 2018: 30_000, 2019: 5_000}, 10_300)], years, RATES) == vat


def test_moms_that_a_repayment_lacked_does_not_follow_another_year():
    assert carry_over_vat([claim({2017: 0, 2019: 9_000}, 4_000)], {2019: 4_500}, RATES) == 4_000


def test_a_years_share_is_that_of_what_has_been_paid_out_for_it():
    payments = [
        pay({2017: 100_000, 2018: 20_000}, 30_000),
        pay({2018: 80_000}, 0),
        pay({2019: 50_000}, 0),
        pay({2017: -20_000, 2019: -30_000}, -5_000),
        pay({2018: -1_000, 2019: 1_000}, 0),
        pay({2019: 8_000}, 2_000, paid_on=None),
        pay({2019: 8_000}, 2_000, struck_on=DAY),
    ]

    assert compute_vat_rates(payments) == {2017: Fraction(25, 100), 2018: Fraction(5, 100)}
