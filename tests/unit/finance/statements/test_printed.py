"""The books of two real årsredovisningar give their tables, and a check stops each misprint."""

import json
from datetime import date
from functools import cache
from pathlib import Path

import pytest

from app.finance.activities.domain import Activities
from app.finance.books.domain import sie
from app.finance.books.domain.lines import StatementSection
from app.finance.books.domain.outcome import KeyFigures, whole_kronor
from app.finance.books.models import Book, Placement
from app.finance.books.queries import compute_book_outcome
from app.finance.statements.domain import checks
from app.funding.figures.domain.exhibits import Unit
from app.funding.ledger.domain.activities import build_project_activity
from tests.factories.statements import KR, LINES, build_expected, build_tables, override_cells, replace_nbsp

DATA = Path(__file__).parents[3] / "data" / "books"
REPORTS = json.loads((DATA / "printed.json").read_text(encoding="utf-8"))
FILES = {2024: ("forbund-2024-typ4.se", "6"), 2018: ("forbund-2018-kommunbas.se", "20")}
PLACES = {
    2024: (
        "1650 vat, 1651 own-vat, 1680 other_receivables, 1790 accrued_income, 1930 cash, "
        "2067 equity_brought, 2440 suppliers, 2971 prepaid, 2991 accrued_consultants, "
        "2992 accrued_projects, 2999 other_accrued, 3980 state, 3981 other_income, 3982 member-1, "
        "3983 member-2, 3984 member-3, 3985 member-4, 3986 member-5, 4010 individual, "
        "4020 structural, 5010 rent, 6420 audit, 6530 accounting, 6550 administration, "
        "6990 other_cost, 8310 fin_income, 8410 fin_cost"
    ),
    2018: (
        "14711 own-vat, 14712 vat, 1951 cash, 2011 equity_brought, 251 suppliers, "
        "2991 other_accrued, 2992 own-salaries, 3511 state, 3512 member-1, 3513 member-2, "
        "4631 structural, 20:10 own-10, 20:20 own-20, 20:30 own-30, 20:90 structural, "
        "5011 staff, 7052 education, "
        "7421 audit, 7699 administration"
    ),
}
PROJECTS = {
    number: build_project_activity(name, number)
    for number, name in {
        10: "Arena Ungdom",
        20: "Rehab Team 30+",
        30: "På rätt väg",
        90: "Strukturella insatser",
    }.items()
}
BUDGETS = {
    2024: {"state": 7_500_352, "individual": 7_020_988},
    2018: {
        "state": 1_600_000,
        ("individual", PROJECTS[10]): 462_100,
        ("individual", PROJECTS[20]): 141_800,
        ("individual", PROJECTS[30]): 456_000,
        ("structural", PROJECTS[90]): 441_650,
        "administration": 526_350,
    },
}
# Typed from the print: income, cost, result, equity, and assets as its soliditet gives them.
TYPED = {
    2022: (6_572_617, 7_181_575, -605_111, 1_689_729, 3_595_168),
    2021: (5_000_000, 6_378_093, -1_378_093, 2_294_840, 4_172_436),
}
# Where the print is wrong: the row, and its columns.
MISPRINTS = {
    2024: {
        "overview.income": (0, 1),  # without the projects' income
        "overview.cost": (0, 1, 2),  # net of it; and 2022 lacks its minus
        "overview.financial": (0, 1, 2),  # left out
        "overview.equity": (1,),
        "overview.solidity": (0, 1),
        "operating.net_cost": (3,),
        "operating.financial": (0, 2, 3),  # left out
        "operating.result": (2,),
        "balance_sheet.result": (0,),
        "cash_flow.before_working_capital": (0,),
        "cash_flow.operating": (0,),
        "note_1.member-1": (0,),
        "note_2.other_cost": (1,),
        "note_2.total": (1,),
        "note_4.other_accrued": (0,),
    },
    2018: {
        "operating.net_cost": (1, 2),  # another budget than the one of the annex
        "operating.result": (1, 2),
        "operating.cash": (3,),
        "balance_sheet.assets": (0,),
        "cash_flow.receivables_change": (0,),
        "cash_flow.liabilities_change": (0,),
        "cash_flow.operating": (0,),
        "cash_flow.change": (0,),
    },
}
# Where it is a krona off, since it added rounded parts or rounded a half downwards.
ROUNDED = {
    2024: {("operating.equity", 2), ("note_4.total", 1)},
    2018: {("note_3.own-vat", 0), ("note_3.own-vat", 1), ("note_3.total", 1)},
}
WRONG = [(year, name, place) for year, rows in MISPRINTS.items() for name, places in rows.items() for place in places]


@cache
def compute_tables(year):
    name, dimension = FILES[year]
    places = (placement_text.split() for placement_text in PLACES[year].split(", "))
    book = Book(
        content=sie.parse_sie((DATA / name).read_bytes()).to_json(),
        ends_on=date(year, 12, 31),
        year_index=0,
        dimension=dimension,
        placements=[
            Placement(key=key, line=line, activity_id=int(key[3:]) if ":" in key else None) for key, line in places
        ],
    )
    both = (
        compute_book_outcome(book, LINES, Activities(PROJECTS, {})),
        compute_book_outcome(book, LINES, Activities(PROJECTS, {}), before=True),
    )
    years = [
        KeyFigures(
            book_outcome.year,
            book_outcome.total(StatementSection.INCOME),
            book_outcome.total(StatementSection.COST),
            book_outcome.result,
            book_outcome.equity,
            book_outcome.assets,
            0,
            True,
        )
        for book_outcome in both
    ]
    years += [
        KeyFigures(typed_year, *(kronor * KR for kronor in TYPED[typed_year]), 0)
        for typed_year in TYPED
        if typed_year < year
    ]
    budget = build_expected(f"Budget {year}", BUDGETS[year])
    return build_tables(*both, budget=budget, years=years)


def read_printed_cells(year):
    rows = REPORTS[str(year)]["printed"].items()
    return {
        (name, column): amount
        for name, printed_row in rows
        for column, amount in enumerate(printed_row)
        if amount is not None
    }


def compute_cells(year):
    return {
        (f"{table.key}.{row.key}", column): whole_kronor(cell.value) if cell.unit is Unit.ORE else cell.value
        for table in compute_tables(year)
        for row in table.rows
        for column, cell in enumerate(row.cells)
    }


@pytest.mark.parametrize("year", FILES)
def test_the_books_give_the_printed_tables_but_for_the_misprints(year):
    computed_cells = compute_cells(year)
    differences = {
        cell: abs(computed_cells.get(cell, 0) - printed_amount)
        for cell, printed_amount in read_printed_cells(year).items()
    }
    assert len(differences) > 90
    assert {cell for cell, difference in differences.items() if difference > 1} == {
        w[1:] for w in WRONG if w[0] == year
    }
    assert {cell for cell, difference in differences.items() if difference == 1} == ROUNDED[year]


@pytest.mark.parametrize("year", FILES)
def test_rule_add_passes_whole_kronor_in_silence(year):
    assert checks.check_sums(compute_tables(year)) == []
    rounded = compute_cells(year) | {cell: read_printed_cells(year)[cell] for cell in ROUNDED[year]}
    filled_cells = {cell: amount for cell, amount in rounded.items() if amount is not None}
    assert checks.check_sums(override_cells(compute_tables(year), filled_cells)) == []


@pytest.mark.parametrize(("year", "name", "place"), WRONG)
def test_rule_add_stops_each_misprint_by_itself(year, name, place):
    wrong = override_cells(compute_tables(year), {(name, place): read_printed_cells(year)[name, place]})
    label = checks.Cells(wrong).at(name, place).label
    assert any(fault.stops and f"”{label}”" in fault.text for fault in checks.check_sums(wrong))


@pytest.mark.parametrize("year", FILES)
def test_rule_add_finds_every_known_fault_of_the_print_with_its_difference(year):
    faults = checks.check_sums(override_cells(compute_tables(year), read_printed_cells(year)))
    differences = [abs(int(fault.key.rpartition(":")[2])) for fault in faults if fault.stops]
    missed = [
        description
        for description, kronor in REPORTS[str(year)]["faults"].items()
        if not any(abs(ore - kronor * KR) <= 2 * KR for ore in differences)
    ]
    assert missed == []


def test_a_fault_names_both_cells_and_the_difference():
    wrong = override_cells(compute_tables(2024), {("balance_sheet.result", 0): -423_486})
    assert replace_nbsp(checks.check_sums(wrong)[-1].text) == (
        "”Årets resultat” (Resultaträkning, 2024) är 423 486 kr, men ”Årets resultat” "
        "(Balansräkning, 2024-12-31) är −423 486 kr. Skillnaden är 846 972 kr."
    )
