"""What the form proposes about a cost that was refused earlier: 6 of 9 öre."""

from dataclasses import replace
from datetime import date

import pytest

from app.funding.agreements.domain.terms import GrantedLine
from app.funding.reports.domain.acceptance import (
    CostQuestion,
    EarlierStatement,
    Refusal,
    validate_nothing_after,
    validate_statement,
)
from app.funding.reports.domain.periods import Period
from app.funding.reports.domain.questions import Sheet, map_used_by_line
from app.kernel.core.errors import DomainError

LINE = ("Övrigt", 2026)
TRIP = Refusal(6, "En resa.")


@pytest.mark.parametrize(("reported", "proposal"), [(9, TRIP), (3, Refusal(0)), (0, Refusal(0)), (8, None), (15, None)])
def test_only_an_amount_that_is_already_judged_gets_a_proposal(reported, proposal):
    assert CostQuestion(LINE, reported, [EarlierStatement("Lägesrapport 1", 9, TRIP)]).proposal == proposal


def test_a_claim_whose_report_is_unknown_gets_no_proposal():
    assert CostQuestion(LINE, 9, [EarlierStatement("Återkrav", None, TRIP)]).proposal is None


def test_a_final_report_after_an_early_end_gives_later_years_nothing_without_asking():
    period = Period(1, date(2026, 1, 1), date(2026, 9, 30), date(2026, 11, 30), final=True)
    sheet = Sheet(period, False, (), granted=[GrantedLine("Övrigt", year, 9) for year in (2026, 2027)])
    sheet = replace(sheet, answers=dict.fromkeys(sheet.lines, 5), last_year=2026)

    assert [question.label for question in sheet.questions.values() if "Använt" in question.label] == [
        "Använt: Övrigt 2026"
    ]
    assert map_used_by_line(sheet.counts) == {LINE: 5, ("Övrigt", 2027): 0}


def test_a_cost_in_a_year_after_the_last_day_cannot_be_accepted():
    questions = [CostQuestion(LINE, 6)]

    with pytest.raises(DomainError, match="cost_after_end"):
        validate_nothing_after(date(2025, 12, 31), questions, {})
    validate_nothing_after(date(2025, 12, 31), questions, {LINE: TRIP})
    validate_nothing_after(date(2026, 1, 1), questions, {})


def test_a_statement_names_no_unreported_line():
    with pytest.raises(DomainError) as refusal:
        validate_statement([CostQuestion(LINE, 9)], {("Lokal", 2026): TRIP})

    assert refusal.value.code == "report.changed"
