"""The initiatives of the 2021 and 2024 reports can be stored whole, and add up."""

from datetime import date

import pytest

from app.devtools.seed_applications import VAGEN_VIDARE, build_answers
from app.funding.applications.domain.budget import read_budget, serialize_budget
from app.funding.applications.domain.call_form import TailoredForm
from app.funding.applying.domain.checks import check_application
from tests.factories.reported import REPORTED_2021, REPORTED_2024


@pytest.mark.parametrize("seed", [*REPORTED_2021, *REPORTED_2024], ids=lambda seed: seed.name)
def test_a_reported_initiative_is_complete_and_adds_up(seed):
    answers = build_answers(seed)
    budget = read_budget(answers["budget"])

    lacks = check_application(TailoredForm(1), answers, today=seed.starts_on, continues_grant=seed.kind != "new")

    assert [lack for lack in lacks if lack.level == "error"] == []
    assert budget.total_cost == budget.total_financing
    assert budget.total_applied == seed.ore
    assert serialize_budget(budget) == answers["budget"]


def test_the_amounts_are_those_that_the_boards_granted():
    assert [seed.ore for seed in REPORTED_2021] == [120_000_000, 122_000_000]


def test_vagen_vidare_is_complete_and_adds_up_to_14_243_734_kronor():
    budget = read_budget(VAGEN_VIDARE["budget"])
    lacks = check_application(TailoredForm(1), VAGEN_VIDARE, today=date(2017, 1, 30), continues_grant=False)

    assert [lack for lack in lacks if lack.level == "error"] == []
    assert budget.total_cost == budget.total_financing == 1_424_373_400
    assert budget.total_applied == 60_000_000
    assert budget.by_period() == {"Analys och planering": 62_984_300, "Genomförande": 1_361_389_100}
    esf = sum(financing.ore for financing in budget.financing if financing.form == "esf")
    assert round(esf / budget.total_cost, 4) == 0.6654
