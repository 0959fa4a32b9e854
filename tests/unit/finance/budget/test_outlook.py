"""The table of the year: each krona once, the forecast, and how wrong it was."""

from datetime import date

import pytest

from app.finance.books.domain.lines import (
    INDIVIDUAL,
    STATE,
    STRUCTURAL,
    StatementSection,
    all_lines,
    member_line,
)
from app.finance.budget.domain import outlook as rules
from app.finance.budget.domain.outlook import OutlookColumn, OutlookPost
from app.finance.budget.domain.plan import BudgetItem

LINES = all_lines()
STEPS = BudgetItem(INDIVIDUAL, "Stegen", 7)
AUTUMN, YEAR_END = date(2026, 8, 31), date(2026, 12, 31)


def posts(item, day=None, **kronor):
    return [
        OutlookPost(item, OutlookColumn[name.upper()], name, 100 * n, day)
        for name, n in kronor.items()
    ]


def column(found, which=OutlookColumn.FORECAST):
    return {one.item: one.sum(which) for one in found.entries}


def rows(*every, booked_to=AUTUMN, budget="version 1"):
    table = rules.outlook(2026, every, LINES, booked_to, budget).table()
    return {row.label: " ".join(cell.text for cell in row.cells) for row in table.rows}


def test_granted_paid_and_booked_are_the_same_kronor_in_one_row():
    found = rows(
        *posts(BudgetItem(STRUCTURAL, "STEGEN"), budget=300),  # planned before it was applied for
        *posts(STEPS, granted=250, paid=100, booked=120),
        *posts(BudgetItem(INDIVIDUAL), budget=200),
        *posts(BudgetItem("rent", "Källaren"), budget=10),
        *posts(BudgetItem("rent"), budget=40, booked=30),
        *posts(BudgetItem(STATE), budget=600, granted=590, paid=300, booked=400),
        *posts(BudgetItem("fin_cost"), booked=5),
    )

    assert found["Stegen"] == "300 250 100 120 250 50"
    assert found["Individinriktade insatser, ej fördelat"] == "200 – – – 0 200"
    assert found["Lokalhyra"] == "50 – – 30 50 20"
    assert found["Summa kostnader"] == "550 250 100 150 300 270"
    assert found["Driftbidrag från staten"] == "600 590 300 400 590 300"
    assert found["Resultat"] == "50 – – 245 285 –"


@pytest.mark.parametrize(
    ("booked", "booked_to", "sums"),
    [
        (200, AUTUMN, "500 250 – 200 250 250"),
        (280, AUTUMN, "500 250 – 280 280 220"),
        (200, YEAR_END, "500 250 – 200 200 250"),
    ],
)
def test_books_that_name_no_initiative_are_not_added_to_the_grants(booked, booked_to, sums):
    every = [
        *posts(STEPS, budget=300, granted=250),
        *posts(BudgetItem(INDIVIDUAL), budget=200, booked=booked),
    ]

    assert rows(*every, booked_to=booked_to)["Summa insatser"] == sums
    for one in rules.outlook(2026, every, LINES, booked_to).entries:
        assert not one.is_real or one.sum(OutlookColumn.FORECAST) >= (
            one.sum(OutlookColumn.BOOKED) or 0
        )


def test_what_is_left_of_every_member_is_counted_in_one_way():
    state = posts(BudgetItem(STATE), budget=600, granted=600, booked=400)
    other = posts(BudgetItem("member-4"), budget=300, granted=300, paid=100, booked=200)
    lines = all_lines([member_line(4, "Älvby kommun")])

    left = [
        column(rules.outlook(2026, one, lines, AUTUMN, "v"), OutlookColumn.LEFT)
        for one in (state, state + other)
    ]

    assert left == [
        {BudgetItem(STATE): 200_00},
        {BudgetItem(STATE): 600_00, BudgetItem("member-4"): 200_00},
    ]


def test_contributions_in_a_lump_are_not_added_to_each_members():
    found = rows(
        *posts(BudgetItem("contributions"), budget=800, booked=400),
        *posts(BudgetItem(STATE), granted=800),
    )

    assert found["Summa intäkter"] == "800 800 – 400 800 400"


@pytest.mark.parametrize(
    ("known", "booked_to", "forecast"),
    [
        ({"said": 200}, AUTUMN, 200),
        ({"said": 400}, AUTUMN, 250),
        ({"said": 200, "booked": 210}, AUTUMN, 210),
        ({"said": 200, "booked": 150}, YEAR_END, 150),
    ],
)
def test_the_forecast_is_the_owners_within_the_grant_until_the_books_know_better(
    known, booked_to, forecast
):
    found = rules.outlook(2026, posts(STEPS, granted=250, **known), LINES, booked_to)

    assert column(found) == {STEPS: 100 * forecast}
    assert found.total(StatementSection.COST) == 100 * forecast
    assert found.result() == -100 * forecast


def test_two_initiatives_of_one_name_stay_two_and_nothing_is_left_without_a_budget():
    again = BudgetItem(INDIVIDUAL, "Stegen", 8)
    every = [*posts(STEPS, granted=1), *posts(again, granted=2)]

    assert column(rules.outlook(2026, every, LINES)) == {STEPS: 100, again: 200}
    assert rows(*every, budget="")["Summa insatser"] == "– 3 – – 3 –"


@pytest.mark.parametrize(
    ("booked_to", "outcome", "told"),
    [
        (YEAR_END, {"booked": 160}, "Bokfört blev 160 kr. Prognosen var 40 kr eller 25 % för hög."),
        (YEAR_END, {"booked": 250}, "Bokfört blev 250 kr. Prognosen var 50 kr eller 20 % för låg."),
        (YEAR_END, {"booked": 200}, "Prognosen stämde."),
    ],
)
def test_last_years_forecast_is_judged_by_what_was_known_then(booked_to, outcome, told):
    known = [
        *posts(STEPS, date(2026, 1, 5), granted=250),
        *posts(STEPS, AUTUMN, said=200),
        *posts(STEPS, date(2026, 9, 1), said=160),
    ]
    now = rules.outlook(2026, [*known, *posts(STEPS, **outcome)], LINES, booked_to)

    assert " ".join(rules.hindsight(now, known, LINES, AUTUMN).split()).endswith(told)
    assert rules.hindsight(now, known, LINES, date(2026, 1, 4)) == ""


def test_a_forecast_is_not_judged_until_its_year_is_booked():
    known = posts(STEPS, date(2026, 1, 5), granted=250)
    now = rules.outlook(2026, [*known, *posts(STEPS, paid=3)], LINES, None)

    assert rules.hindsight(now, known, LINES, AUTUMN) == ""
