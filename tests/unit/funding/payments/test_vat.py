"""The moms of a claim that replaces another."""

import pytest

from app.funding.payments.domain.vat import carry_over_vat


@pytest.mark.parametrize(("claimed", "new", "vat"), [(4_000, 1_000, 250), (4_000, 9_000, 1_000), (4_000, 0, 0)])
def test_a_replacing_claim_has_moms_in_proportion_and_never_more(claimed, new, vat):
    assert carry_over_vat(1_000, claimed, new) == vat
