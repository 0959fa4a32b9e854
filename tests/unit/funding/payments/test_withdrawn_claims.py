"""What a withdrawn claim does to a year's cost. Amounts are öre."""

import pytest

from app.funding.ledger.domain import Ending
from tests.unit.finance.ledger.test_year_cost import (
    FEBRUARY,
    GRANT,
    JANUARY,
    MARCH,
    NOVEMBER,
    YEAR_END,
    claim,
    compute_cost,
    reports,
)


@pytest.mark.parametrize(("repayments", "cost"), [([], 500), ([(NOVEMBER, 30)], 500), ([(JANUARY, 30)], 470)])
def test_a_withdrawn_old_claim_lowers_the_cost_only_by_what_was_repaid_after_the_year(repayments, cost):
    claimed, *repaid = claim(100, None, repayments)
    withdrawn = claimed._replace(endings=(Ending(MARCH, MARCH),))

    assert compute_cost(GRANT, withdrawn, *repaid, *reports((FEBRUARY, GRANT, YEAR_END))) == cost
