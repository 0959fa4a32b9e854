"""What the form proposes about a cost that was refused earlier: 6 of 9 öre."""

import pytest

from app.funding.reports.domain.acceptance import CostQuestion, EarlierStatement, Refusal

LINE = ("Övrigt", 2026)
TRIP = Refusal(6, "En resa.")


@pytest.mark.parametrize(("reported", "proposal"), [(9, TRIP), (3, Refusal(0)), (0, Refusal(0)), (8, None), (15, None)])
def test_only_an_amount_that_is_already_judged_gets_a_proposal(reported, proposal):
    assert CostQuestion(LINE, reported, [EarlierStatement("Lägesrapport 1", 9, TRIP)]).proposal == proposal


def test_a_claim_whose_report_is_unknown_gets_no_proposal():
    assert CostQuestion(LINE, 9, [EarlierStatement("Återkrav", None, TRIP)]).proposal is None
