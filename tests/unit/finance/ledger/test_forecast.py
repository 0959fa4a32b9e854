"""A grant's forecast follows decisions, early ends and accepted costs. 184 kr is granted for 184 days."""

from dataclasses import replace
from datetime import date

import pytest

from app.finance.books.domain.bookkeeping_file import Balances
from app.finance.books.domain.lines import INDIVIDUAL, STRUCTURAL, StatementSection
from app.finance.books.domain.outcome import BookMapping, LinePlacement
from app.finance.budget.domain.plan import BudgetItem
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.ledger.domain.activities import EarlyEnd, build_project_activity
from app.funding.ledger.domain.entries import Entry, Measure, Stage
from tests.unit.finance.ledger.test_outlook import AUTUMN, LINES, PLAN, STEPS, YEAR_END, build_entries, outlook


def entry(stage, kronor, month, **facts):
    day = date(2026, month, 1)
    return Entry(Stage(stage), None, 2026, 100 * kronor, day=day, known_on=day, **facts)


def forecast(entries, early_end=None, as_of=None):
    grant = replace(STEPS.activity, early_end=early_end)
    entries = [one._replace(activity=grant) for one in (entry("granted", 184, 1), *entries)]
    return outlook(entries, as_of=as_of).ledger.total(Measure.FORECAST) // 100


OWNER, OFFICE = entry("owner_estimate", 150, 8), entry("office_estimate", 160, 8)
OUTCOME = entry("used", 170, 10, covers_to=YEAR_END)
ACCEPTED = entry("used", 180, 11, covers_to=YEAR_END, disallowed=70_00)


@pytest.mark.parametrize(
    ("entries", "kronor"),
    [
        ([OWNER, entry("granted", 300, 9)], 484),
        ([OWNER, entry("granted", 300, 8)], 484),
        ([OWNER, entry("granted", 300, 7)], 150),
        ([OWNER, entry("granted", -10, 9)], 150),
        ([OUTCOME, entry("granted", 300, 11)], 170),
        ([OFFICE, entry("granted", 300, 9)], 484),
        ([OFFICE, entry("granted", -84, 9)], 100),
        ([OFFICE, entry("granted", -10, 9)], 160),
        ([OWNER, entry("used", 60, 8, covers_to=AUTUMN, disallowed=20_00)], 130),
        ([OFFICE, ACCEPTED], 110),
        ([ACCEPTED, entry("office_estimate", 115, 12)], 115),
        ([OWNER, entry("paid", 184, 7), entry("booked", 184, 8)], 150),
        ([OWNER, entry("paid", 100, 7), entry("booked", 184, 8)], 184),
        ([ACCEPTED, entry("paid", 184, 7), entry("booked", 184, 8)], 110),
        ([ACCEPTED, entry("paid", 184, 7), entry("booked", 200, 8)], 200),
        ([entry("granted", -84, 9), entry("paid", 120, 7), entry("waived", 20, 10)], 120),
    ],
)
def test_the_latest_knowledge_counts(entries, kronor):
    assert forecast(entries) == kronor


def test_an_early_end_leaves_the_days_that_were_run():
    end = EarlyEnd(date(2026, 7, 1), AUTUMN, date(2027, 6, 30))

    assert forecast([OWNER, OFFICE], end) == 62
    assert forecast([OUTCOME], end) == 170
    assert forecast([], end, as_of=date(2026, 8, 1)) == 184
    assert forecast([], EarlyEnd(date(2025, 1, 1), date(2025, 10, 31), YEAR_END)) == 0


def read_costs(account_line, *, coded, line=(), project=()):
    """Return (forecast costs, ungranted) in kronor. 400 kr is booked on an account, ``coded`` of it on a project."""
    activity = build_project_activity("Kunskapsspridning", 3, InitiativeDirection.STRUCTURAL)
    places = {"6550": LinePlacement(account_line), "6:71": LinePlacement(STRUCTURAL, activity)}
    balances = Balances(results={"6550": 400_00}, parts={"6:71": {"6550": 100 * coded}})
    posts = BookMapping(places, LINES, {}, "6").build_posts(balances)
    entries = [
        *(post.to_entry(2026) for post in posts),
        *build_entries(BudgetItem(account_line), **{"budget": 560} | dict(line)),
        *build_entries(BudgetItem.of(activity), **dict(project)),
        *build_entries(BudgetItem(INDIVIDUAL), budget=1_000),
    ]
    year = outlook(entries, AUTUMN, PLAN)
    return year.total(StatementSection.COST) // 100, year.ungranted // 100


@pytest.mark.parametrize("account_line", ["administration", "staff", "other_cost"])
@pytest.mark.parametrize(("budget", "costs"), [(560, 560), (100, 400)])
def test_a_project_code_on_a_budgeted_cost_leaves_the_forecast(account_line, budget, costs):
    forecasts = [read_costs(account_line, coded=coded, line={"budget": budget})[0] for coded in (0, 370)]

    assert forecasts == [costs, costs]


def test_a_project_takes_from_a_line_only_without_a_budget_or_a_forecast_for_the_line():
    assert read_costs("staff", coded=370) == (560, 1_000)
    assert read_costs("staff", coded=370, project={"office_estimate": 500}) == (690, 870)
    assert read_costs("staff", coded=370, project={"budget": 500}) == (1_060, 1_000)
    assert read_costs("staff", coded=370, line={"office_estimate": 100}) == (470, 630)
