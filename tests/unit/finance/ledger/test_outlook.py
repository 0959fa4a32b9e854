"""The table of the year: each krona once, the forecast, and how wrong it was."""

from dataclasses import replace
from datetime import date

import pytest

from app.finance.books.domain.lines import INDIVIDUAL, STATE, STRUCTURAL, StatementSection, all_lines, build_member_line
from app.finance.books.domain.outcome import find_purpose
from app.finance.budget.domain.plan import BudgetItem, BudgetPlan, BudgetState
from app.finance.ledger.domain.outlook import OutlookColumn, build_outlook, describe_forecast_accuracy
from app.funding.ledger.domain.activities import build_funded_activity, build_project_activity
from app.funding.ledger.domain.entries import Entry, Ledger, Measure, Stage

LINES = all_lines([build_member_line(4, "Älvby kommun")])
STEPS = BudgetItem.of(build_funded_activity("Stegen", initiative_id=7))
AUTUMN, YEAR_END = date(2026, 8, 31), date(2026, 12, 31)
PLAN = BudgetPlan(1, 2026, 1, BudgetState.ADOPTED, "§ 1", None, {}, LINES)


def build_entries(item, day=None, **kronor):
    purpose = find_purpose(LINES[item.line], item.activity)
    return [
        Entry(Stage(stage), purpose, 2026, 100 * value, stage, day, line=item.line) for stage, value in kronor.items()
    ]


def outlook(entries, booked_to=None, budget=None, as_of=None):
    return build_outlook(2026, Ledger.on(entries, as_of), LINES, booked_to, budget)


def column(year, which=OutlookColumn.FORECAST):
    return {row.entry.item: year.cell(row, which) for row in year.sums if row.entry}


def rows(*entries, booked_to=AUTUMN, budget=PLAN):
    table = outlook(entries, booked_to, budget).table()
    return {row.label: " ".join(cell.text for cell in row.cells) for row in table.rows}


def test_granted_paid_and_booked_are_the_same_kronor_in_one_row():
    rows_by_label = rows(
        *build_entries(BudgetItem(STRUCTURAL, "Planerad", STEPS.activity), budget=300),
        *build_entries(STEPS, granted=250, paid=100, booked=120),
        *build_entries(BudgetItem(INDIVIDUAL), budget=200),
        *build_entries(BudgetItem("rent", "Källaren"), budget=10),
        *build_entries(BudgetItem("rent"), budget=40, booked=30),
        *build_entries(BudgetItem(STATE), budget=600, granted=590, paid=300, booked=400),
        *build_entries(BudgetItem("fin_cost"), booked=5),
    )

    assert rows_by_label["Stegen"] == "300 250 100 120 250 50"
    assert rows_by_label["Individinriktade insatser, ej fördelat"] == "200 – – – 0 200"
    assert rows_by_label["Lokalhyra"] == "50 – – 30 50 20"
    assert rows_by_label["Summa kostnader"] == "550 250 100 150 300 270"
    assert rows_by_label["Driftbidrag från staten"] == "600 590 300 400 590 300"
    assert rows_by_label["Resultat"] == "50 – – 245 285 –"


@pytest.mark.parametrize(
    ("booked", "booked_to", "sums"),
    [
        (200, AUTUMN, "500 250 – 200 250 250"),
        (280, AUTUMN, "500 250 – 280 280 220"),
        (200, YEAR_END, "500 250 – 200 200 250"),
    ],
)
def test_books_that_name_no_initiative_are_not_added_to_the_grants(booked, booked_to, sums):
    entries = [
        *build_entries(STEPS, budget=300, granted=250),
        *build_entries(BudgetItem(INDIVIDUAL), budget=200, booked=booked),
    ]

    assert rows(*entries, booked_to=booked_to)["Summa insatser"] == sums


def test_what_is_left_of_every_member_is_counted_in_one_way():
    state = build_entries(BudgetItem(STATE), budget=600, granted=600, booked=400)
    other = build_entries(BudgetItem("member-4"), budget=300, granted=300, paid=100, booked=200)

    remaining = [column(outlook(entries, AUTUMN, PLAN), OutlookColumn.LEFT) for entries in (state, state + other)]

    assert remaining == [{BudgetItem(STATE): 200_00}, {BudgetItem(STATE): 600_00, BudgetItem("member-4"): 200_00}]


def test_contributions_in_a_lump_are_not_added_to_each_members():
    rows_by_label = rows(
        *build_entries(BudgetItem("contributions"), budget=800, booked=400),
        *build_entries(BudgetItem(STATE), granted=800),
    )

    assert rows_by_label["Summa intäkter"] == "800 800 – 400 800 400"


@pytest.mark.parametrize(
    ("kronor_by_stage", "booked_to", "forecast"),
    [
        ({"owner_estimate": 200}, AUTUMN, 200),
        ({"owner_estimate": 400}, AUTUMN, 250),
        ({"owner_estimate": 200, "booked": 210}, AUTUMN, 210),
        ({"owner_estimate": 200, "booked": 150}, YEAR_END, 150),
    ],
)
def test_the_forecast_is_the_owners_within_the_grant_until_the_books_know_better(kronor_by_stage, booked_to, forecast):
    year_outlook = outlook(build_entries(STEPS, granted=250, **kronor_by_stage), booked_to)

    assert column(year_outlook) == {STEPS: 100 * forecast}
    assert year_outlook.total(StatementSection.COST) == 100 * forecast
    assert year_outlook.result() == -100 * forecast


def test_two_initiatives_of_one_name_stay_two_and_nothing_is_left_without_a_budget():
    again = BudgetItem.of(build_funded_activity("Stegen", initiative_id=8))
    entries = [*build_entries(STEPS, granted=1), *build_entries(again, granted=2)]

    assert column(outlook(entries)) == {STEPS: 100, again: 200}
    assert rows(*entries, budget=None)["Summa insatser"] == "– 3 – – 3 –"


@pytest.mark.parametrize(
    ("booked_kronor", "expected_ending"),
    [
        (160, "Bokfört blev 160 kr. Prognosen var 40 kr eller 25 % för hög."),
        (250, "Bokfört blev 250 kr. Prognosen var 50 kr eller 20 % för låg."),
        (200, "Prognosen stämde."),
    ],
)
def test_last_years_forecast_is_judged_by_what_was_known_then(booked_kronor, expected_ending):
    entries = [
        *build_entries(STEPS, date(2026, 1, 5), granted=250),
        *build_entries(STEPS, AUTUMN, owner_estimate=200),
        *build_entries(STEPS, date(2026, 9, 1), owner_estimate=160),
    ]

    verdict = describe_forecast_accuracy(outlook(entries, as_of=AUTUMN), 100 * booked_kronor)

    assert " ".join(verdict.split()).endswith(expected_ending)
    assert describe_forecast_accuracy(outlook(entries, as_of=date(2026, 1, 4)), 100 * booked_kronor) == ""


def test_a_name_never_joins_two_activities_but_the_office_is_asked():
    planned = BudgetItem.of(build_project_activity("Stegen", 3))

    year = outlook([*build_entries(planned, budget=300), *build_entries(STEPS, granted=250)], budget=PLAN)

    assert column(year) == {planned: 300_00, STEPS: 250_00}
    assert [(row.item, other) for row, other in year.doubles] == [(planned, STEPS.activity)]


def test_what_is_returned_has_its_own_column_and_is_not_expected_to_be_spent():
    entries = build_entries(STEPS, budget=300, granted=250, returned=40, paid=100)

    assert rows(*entries)["Stegen"] == "300 250 40 100 – 210 90"


def test_whole_books_that_name_no_initiative_give_it_neither_an_outcome_nor_a_forecast():
    entries = [*build_entries(STEPS, granted=250), *build_entries(BudgetItem(INDIVIDUAL), booked=200)]

    ledger = outlook(entries, YEAR_END).ledger

    measures = (Measure.BOOKED, Measure.FORECAST)
    assert [ledger.amount(measure, 2026, STEPS.activity) for measure in measures] == [None, None]
    assert [ledger.sum_for_initiatives(measure, 2026) for measure in measures] == [200_00, 200_00]


def test_payments_that_are_not_entered_are_unknown_in_their_row_and_its_sums():
    moved_in = BudgetItem.of(replace(build_funded_activity("Bron", initiative_id=8), payments_missing=True))
    year = outlook([*build_entries(STEPS, granted=500, paid=200), *build_entries(moved_in, granted=300)])

    (table,) = year.list_tables(only=(OutlookColumn.GRANTED, OutlookColumn.PAID))

    texts = {row.label: [cell.text for cell in row.cells] for row in table.rows}
    assert texts["Stegen"] == ["500", "200"]
    assert texts["Bron"] == ["300", "Okänt"]
    assert texts["Summa kostnader"] == ["800", "Okänt"]
