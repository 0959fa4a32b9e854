"""The year's sentence, bars and deviations, against amounts that are computed by hand."""

from datetime import date

import pytest

from app.finance.books.domain.lines import INDIVIDUAL, OTHER_INCOME, STATE
from app.finance.books.domain.outcome import KeyFigures
from app.finance.budget.domain.plan import BudgetItem, BudgetPlan, BudgetState
from app.finance.ledger.domain.budget_follow_up import Pace, count_elapsed
from app.finance.ledger.domain.history import build_history_chart
from app.finance.ledger.domain.year_summary import Standing
from app.funding.ledger.domain.activities import build_funded_activity, build_project_activity
from app.funding.ledger.domain.entries import Stage
from app.funding.rulings.domain.frame import FrameFacts, compute_frame_years
from tests.unit.finance.ledger.test_outlook import AUTUMN, LINES, STEPS, YEAR_END, build_entries, outlook

TEAM = BudgetItem.of(build_project_activity("Teamet", 3))
NEW = BudgetItem.of(build_funded_activity("Nystart", application_id=9))
FEES, POOL, RENT = BudgetItem(STATE), BudgetItem(INDIVIDUAL), BudgetItem("rent")
PERIODS = {STEPS.activity: (date(2026, 7, 1), date(2027, 6, 30))}


def plain(text):
    return text.replace("\xa0", " ")


def build_year(rows, booked_to=AUTUMN):
    entries = [entry for item, kronor in rows.items() for entry in build_entries(item, **kronor)]
    amounts = {}
    for item, kronor in rows.items():
        if Stage.BUDGET in kronor:
            amounts[item] = (100 * kronor["budget"], 0, 0)
    plan = BudgetPlan(1, 2026, 1, BudgetState.ADOPTED, "§ 1", None, amounts, LINES) if amounts else None
    return outlook(entries, booked_to, plan)


def build_standing(year, opening=None, frame=None, decided=0, today=date(2026, 9, 15)):
    facts = FrameFacts(frames={} if frame is None else {2026: 100 * frame}, decided={2026: 100 * decided})
    opening_ore = None if opening is None else 100 * opening
    return Standing(year, today, opening_ore, False, 20, compute_frame_years(facts, first=2026)[0])


BAD_YEAR = {
    FEES: {"budget": 1_000_000, "booked": 666_667},
    TEAM: {"budget": 600_000, "booked": 750_000},
    STEPS: {"budget": 200_000, "granted": 200_000, "booked": 120_000},
    NEW: {"granted": 130_000},
    POOL: {"budget": 100_000},
    RENT: {"budget": 100_000, "booked": 60_000, "office_estimate": 109_999},
}


def test_a_bad_year():
    # 1 000 000 − 750 000 − 200 000 − 130 000 − 109 999 = −189 999, where the budget has 0.
    standing = build_standing(build_year(BAD_YEAR), opening=150_000, frame=300_000, decided=330_000)

    assert plain(standing.sentence) == (
        "Bokföringen visar ett underskott på 263 333 kr till och med den 31 augusti 2026, och det egna kapitalet var "
        "då negativt: −113 333 kr. Prognosen för året är ett underskott på 189 999 kr, vilket är 189 999 kr sämre än "
        "budgeten. Den förutsätter att resten av året ger ett överskott på 73 334 kr; "
        "det egna kapitalet blir då negativt (−39 999 kr), och ramen för insatser är överskriden med 30 000 kr."
    )
    assert [(figure.ore // 100, figure.mark) for figure in standing.figures] == [
        (-189_999, "warning"),
        (-39_999, "late"),
        (-30_000, "late"),
    ]


def build_even_year(fees, team, rent):
    """A balanced budget, of which 665 753, 599 178 and 66 575 kr are the shares of the time."""
    budgets = {FEES: (1_000_000, fees), TEAM: (900_000, team), RENT: (100_000, rent)}
    return build_year({item: {"budget": budget, "booked": booked} for item, (budget, booked) in budgets.items()})


@pytest.mark.parametrize(
    ("team", "opening", "start", "marks"),
    [
        (600_000, 150_000, "År 2026 väntas ge ett nollresultat, vilket är samma som i budgeten;", ["done"] * 2),
        (850_000, 150_000, "Bokföringen visar ett underskott på 250 000 kr", ["warning"] * 2),
        (610_000, 150_000, "Bokföringen visar ett underskott på 10 000 kr", ["warning"] * 2),
        (602_000, 1_000, "Bokföringen visar ett underskott på 2 000 kr", ["warning"] * 2),
        (500_000, 150_000, "Bokföringen visar ett överskott på 100 000 kr", ["warning"] * 2),
        (560_000, 150_000, "Bokföringen visar ett överskott på 40 000 kr", ["warning"] * 2),  # heading for 210 000
        (560_000, 130_000, "År 2026 väntas ge ett nollresultat", ["done"] * 2),
    ],
)
def test_the_forecast_never_reassures_against_the_books(team, opening, start, marks):
    standing = build_standing(build_even_year(666_000, team, 66_000), opening)

    assert plain(standing.sentence).startswith(start)
    assert [figure.mark for figure in standing.figures[:2]] == marks
    assert ("inom förbundets gräns" in standing.sentence) == ("done" in marks)
    assert "Bokfört till och med den 31 augusti" in plain(standing.figures[0].basis)
    assert standing.caveat.startswith("Prognosen räknar med")


def test_equity_that_falls_much_is_given_in_kronor():
    year = build_year({FEES: {"budget": 1_000_000}, TEAM: {"budget": 1_130_000}}, None)

    assert plain(build_standing(year, 150_000).sentence).endswith("blir då 20 000 kr (150 000 kr vid årets början).")


def test_equity_without_a_limit_is_given_in_kronor():
    """The limit is a share of the members' contributions, and this budget has none."""
    year = build_year({BudgetItem(OTHER_INCOME): {"budget": 1_000_000}, TEAM: {"budget": 990_000}}, None)

    assert plain(build_standing(year, 150_000).sentence).endswith("det egna kapitalet blir då 160 000 kr.")


def test_only_a_year_with_a_budget_is_said_to_have_no_deviations():
    budgeted = Pace(build_even_year(666_000, 600_000, 66_000), {})
    unbudgeted = Pace(build_year({FEES: {"booked": 600_000}}), {})

    assert (budgeted.deviations, budgeted.reassurance) == ([], "Inga större avvikelser.")
    assert (unbudgeted.reassurance, unbudgeted.rule) == ("", "Året saknar budget att jämföra med.")


def test_late_income_and_early_own_costs_are_deviations():
    assert [
        plain(one.text).partition(" är ")[2] for one in Pace(build_even_year(300_000, 600_000, 95_000), {}).deviations
    ] == [
        "bara 30 % av budgeten bokfört, när 67 % av tiden har gått.",
        "redan 95 % av budgeten bokfört, när 67 % av tiden har gått.",
    ]
    assert Pace(build_even_year(1_000_000, 600_000, 0), {}).deviations == []


@pytest.mark.parametrize(
    ("booked", "texts"),
    [
        (1_200_000, ["Insatserna väntas kosta 250 000 kr mer än budgeten."]),
        (855_000, ["För Insatserna är redan 90 % av budgeten bokfört, när 67 % av tiden har gått."]),
        (630_000, []),
    ],
)
def test_books_that_name_no_initiative_are_judged_as_a_whole(booked, texts):
    year = build_year({TEAM: {"budget": 900_000}, POOL: {"budget": 50_000, "booked": booked}})

    assert [plain(deviation.text) for deviation in Pace(year, {}).deviations] == texts


def test_money_that_waits_to_be_granted_is_no_saving():
    year = build_year({FEES: {"budget": 900_000}, TEAM: {"budget": 700_000}, POOL: {"budget": 300_000}}, None)
    standing = build_standing(year, opening=-250_000, frame=300_000)

    assert plain(standing.sentence) == (
        "År 2026 väntas ge ett överskott på 200 000 kr om inget mer beviljas, mot ett underskott på 100 000 kr i "
        "budgeten; det egna kapitalet förblir negativt (−50 000 kr)."
    )
    assert standing.figures[0].verdict == "Om inget mer beviljas"
    assert plain(standing.figures[1].basis).endswith("beviljas blir kapitalet −350 000 kr.")
    assert [plain(deviation.text) for deviation in Pace(year, {}).deviations] == [
        "Insatser utan egen rad i budgeten väntas kosta 300 000 kr mindre än budgeten, om inget mer beviljas."
    ]
    assert "härefter" not in build_standing(year, frame=300_000, today=date(2027, 1, 4)).figures[2].basis


def test_its_bars_and_deviations():
    pace = Pace(build_year(BAD_YEAR), PERIODS)

    # Teamet has 243 of 365 days, and Stegen 62 of 184. The rent is 1 kr short of a tenth over its budget.
    assert [(row.label, *(plain(cell.text) for cell in row.cells)) for row in pace.exhibit.table.rows] == [
        ("Teamet", "600 000", "750 000", "125 %", "67 %"),
        ("Stegen", "200 000", "120 000", "60 %", "34 %"),
        ("Nystart", "130 000", "0", "0 %", "–"),
    ]
    assert pace.exhibit.gauges == [(100, 80, 54), (48, 80, 27), (0, 80, None)]
    assert [plain(deviation.text) for deviation in pace.deviations] == [
        "Teamet har överskridit budgeten med 150 000 kr.",
        "För Stegen är redan 60 % av budgeten bokfört, när 34 % av tiden har gått.",
        "Insatser utan egen rad i budgeten väntas kosta 30 000 kr mer än budgeten.",
    ]
    assert "minst 10 % av postens budget och minst 5 000 kr" in plain(pace.rule)


@pytest.mark.parametrize(
    ("opening", "equity"),
    [
        (100_000, "blev 200 000 kr (100 000 kr vid årets början)"),
        (100_001, "blev 200 001 kr (100 001 kr vid årets början), vilket är 1 kr över förbundets gräns"),
        (200_000, "låg 100 000 kr över förbundets gräns"),
        (None, "är okänt"),
    ],
)
def test_a_good_year_that_is_over(opening, equity):
    rows = {FEES: {"budget": 1_000_000, "booked": 1_000_000}, TEAM: {"budget": 950_000}, POOL: {"booked": 900_000}}
    year = build_year(rows, YEAR_END)

    assert plain(build_standing(year, opening, frame=40_000, today=date(2027, 3, 1)).sentence) == (
        "År 2026 gav ett överskott på 100 000 kr, vilket är 50 000 kr bättre än budgeten; "
        f"det egna kapitalet {equity}, och 40 000 kr av ramen fördelades inte."
    )
    pace = Pace(year, {})
    assert pace.exhibit.startswith("Bokföringen är inte uppdelad på insatser")
    assert pace.deviations == []  # together they are 5 % under, and Teamet is not said to have cost nothing


def test_what_is_unknown_is_never_zero():
    year = build_year({FEES: {"booked": 600_000}, STEPS: {"granted": 200_000, "booked": 50_000}})
    standing = build_standing(year, opening=150_000)

    assert standing.sentence == "Resultatet för 2026 kan inte beräknas, eftersom året saknar budget."
    assert [figure.amount for figure in standing.figures] == ["Okänt"] * 3
    assert standing.equity_limit is None
    assert Pace(year, PERIODS).deviations == []
    assert Pace(build_year({TEAM: {"budget": 1}}, None), {}).exhibit.startswith("Ingen bokföring för 2026")


@pytest.mark.parametrize(
    ("first", "last", "elapsed"),
    [
        (date(2025, 3, 1), date(2026, 6, 30), (181, 181)),
        (date(2026, 8, 31), date(2026, 9, 9), (1, 10)),
        (date(2026, 10, 1), date(2027, 9, 30), (0, 92)),
        (date(2025, 1, 1), date(2025, 12, 31), (1, 1)),
        (date(2027, 1, 1), date(2027, 12, 31), (0, 1)),
    ],
)
def test_time_is_counted_within_the_period_and_the_year(first, last, elapsed):
    assert count_elapsed((first, last), AUTUMN) == elapsed


def test_the_five_years_begin_with_the_first_that_is_known():
    no_balances = KeyFigures(2024, result=-100, equity=0, assets=0, booked=True)
    years = [KeyFigures(2026, result=300, equity=900), KeyFigures(2025), no_balances, KeyFigures(2023)]

    table = build_history_chart(years, [2026]).table

    assert [(row.label, *(cell.text for cell in row.cells)) for row in table.rows] == [
        ("2024", "−1", "–"),
        ("2025", "–", "–"),
        ("2026, prognos", "3", "9"),
    ]
    assert table.remark == "Uppgifter saknas för 2024 och 2025."
    assert build_history_chart(years[:2]) is None


def test_a_year_without_initiatives_says_why_it_has_no_bars():
    pace = Pace(build_year({RENT: {"budget": 100_000, "booked": 60_000}}), {})

    assert pace.exhibit == "Ingen enskild insats har budget, beviljade medel eller bokförda kostnader 2026."


def test_an_overrun_that_is_expected_to_grow_gives_both_amounts():
    year = build_year({TEAM: {"budget": 600_000, "booked": 750_000, "office_estimate": 800_000}})

    assert [plain(deviation.text) for deviation in Pace(year, {}).deviations] == [
        "Teamet har överskridit budgeten med 150 000 kr, och väntas göra det med 200 000 kr."
    ]


def test_a_past_year_that_is_partly_booked_says_how_far_the_books_go():
    caveat = build_standing(build_year(BAD_YEAR), today=date(2027, 1, 4)).caveat

    assert plain(caveat).startswith("Året är slut, men bokföringen är bara inläst till och med den 31 augusti 2026.")


@pytest.mark.parametrize(
    ("booked", "found"), [(300_000, [(65_753, False)]), (365_000, [(64_246, True)]), (320_000, [])]
)
def test_the_sum_of_small_differences_is_a_deviation(booked, found):
    other = BudgetItem.of(build_project_activity("Lotsen", 4))
    year = build_year({item: {"budget": 500_000, "booked": booked} for item in (TEAM, other)})

    assert [(one.ore // 100, one.is_worse) for one in Pace(year, {}).deviations] == found


def test_the_history_draws_the_limit():
    chart = build_history_chart(
        [KeyFigures(year, result=0, equity=900_00) for year in (2025, 2026)], (), {2026: 700_00}
    )

    assert [chart.get_series_cells(row)[2].text for row in chart.table.rows] == ["–", "700"]


def test_initiatives_without_a_forecast_of_their_own_are_not_summed_as_a_saving():
    rows = {TEAM: {"budget": 600_000}, STEPS: {"budget": 300_000}, POOL: {"booked": 900_000}}
    pace = Pace(build_year(rows, YEAR_END), {})

    assert [initiative.row.sum(Stage.FORECAST) for initiative in pace.initiatives] == [None, None]
    assert pace.deviations == []
