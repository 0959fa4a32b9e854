"""Sums, grants in part and the frame come out as a spreadsheet counts them, to the öre."""

from collections import defaultdict
from collections.abc import Iterator
from decimal import Decimal
from functools import cache
from pathlib import Path
from typing import Any

import openpyxl
import pytest

from app.funding.applications.domain.budget import ApplicationBudget, Cost, Financing, read_budget, serialize_budget
from app.funding.applications.domain.states import DecisionKind
from app.funding.rulings.domain.frame import FrameFacts, compute_frame_years
from app.funding.rulings.domain.ruling import (
    AppliedLine,
    Ruling,
    build_applied_lines,
    check_amounts,
    get_full_amounts,
    validate_ruling,
)
from app.kernel.core.errors import DomainError
from app.kernel.core.money import to_ore

WORKBOOK = Path(__file__).parents[3] / "data" / "budget_examples.xlsx"


@cache
def sheets() -> dict[str, list[tuple[Any, ...]]]:
    """Return the computed values of every sheet, the heads left out."""
    book = openpyxl.load_workbook(WORKBOOK, data_only=True)
    return {sheet.title: list(sheet.values)[1:] for sheet in book.worksheets}


def ore(kronor: float | None) -> int:
    """Read an amount of the workbook, which Excel keeps as a floating number of kronor."""
    return to_ore(Decimal(str(kronor or 0)))


@cache
def budgets() -> dict[str, ApplicationBudget]:
    """Build each example from its rows."""
    periods: dict[str, dict[str, None]] = defaultdict(dict)
    costs: dict[str, dict[tuple[str, str], dict[str, int]]] = defaultdict(dict)
    for name, category, financier, period, amount in sheets()["Kostnader"]:
        periods[name][period] = None
        costs[name].setdefault((category, financier or ""), {})[period] = ore(amount)
    financing = defaultdict(list)
    for name, who, form, amount in sheets()["Finansiering"]:
        financing[name].append(Financing(who, form, ore(amount)))
    applied: dict[str, dict[int, int]] = defaultdict(dict)
    for name, year, amount in sheets()["Sökt"]:
        applied[name][year] = ore(amount)
    return {
        name: ApplicationBudget(
            periods=tuple(periods[name]),
            costs=tuple(
                Cost(category, "", financier, amounts) for (category, financier), amounts in costs[name].items()
            ),
            financing=tuple(financing[name]),
            applied=applied[name],
        )
        for name in periods
    }


@pytest.mark.parametrize("row", sheets()["Summor"], ids=lambda row: row[0])
def test_costs_and_financing_add_up_as_in_the_workbook(row):
    name, costs, others, applied, financing, difference, agrees = row
    budget = budgets()[name]

    assert budget.total_cost == ore(costs)
    assert sum(entry.ore for entry in budget.financing) == ore(others)
    assert budget.total_applied == ore(applied)
    assert budget.total_financing == ore(financing)
    assert budget.total_cost - budget.total_financing == ore(difference)
    assert (budget.total_cost == budget.total_financing) is (agrees == "ja")
    assert read_budget(serialize_budget(budget)) == budget


def read_amounts_by_example(sheet: str) -> Iterator[tuple[str, dict[str, int]]]:
    amounts_by_example: dict[str, dict[str, int]] = defaultdict(dict)
    for name, key, amount in sheets()[sheet]:
        amounts_by_example[name][key] = ore(amount)
    return iter(amounts_by_example.items())


def test_every_category_sums_as_in_the_workbook():
    for name, sums in read_amounts_by_example("Per kategori"):
        assert budgets()[name].by_category() == sums, name


def test_every_period_sums_as_in_the_workbook():
    for name, sums in read_amounts_by_example("Per period"):
        assert budgets()[name].by_period() == sums, name


@pytest.mark.parametrize("name", ["MyKey", "Steget fram, förlängning"])
def test_what_is_applied_for_follows_the_lines_where_the_association_alone_pays(name):
    budget = budgets()[name]

    lines = build_applied_lines(budget)

    assert len(lines) == len(budget.costs)
    assert sum(get_full_amounts(lines).values()) == budget.total_applied


def read_partial_grant_example(name: str) -> tuple[tuple[AppliedLine, ...], dict[tuple[int, int], int], list[bool]]:
    rows = [row for row in sheets()["Delvis bifall"] if row[0] == name]
    years: dict[int, dict[int, int]] = defaultdict(dict)
    for _, year, position, applied, _, _ in rows:
        years[position][year] = ore(applied)
    lines = tuple(AppliedLine(position, "", amounts) for position, amounts in years.items())
    granted = {(year, position): ore(amount) for _, year, position, _, amount, _ in rows}
    return lines, granted, [row[5] == "ja" for row in rows]


@pytest.mark.parametrize("row", sheets()["Delvis bifall, facit"], ids=lambda row: row[0])
def test_rule_part_a_grant_in_part_is_less_in_all_and_never_more_on_a_line(row):
    name, applied, granted, all_lines, in_part = row
    lines, amounts, allowed = read_partial_grant_example(name)
    ruling = Ruling(DecisionKind.GRANT_IN_PART, amounts)

    assert sum(get_full_amounts(lines).values()) == ore(applied)
    assert ruling.total == ore(granted)
    assert [cell not in check_amounts(lines, amounts) for cell in amounts] == allowed
    assert (not check_amounts(lines, amounts)) is (all_lines == "ja")
    if in_part == "ja":
        validate_ruling(ruling, lines)
    else:
        with pytest.raises(DomainError):
            validate_ruling(ruling, lines)


@pytest.mark.parametrize("row", sheets()["Ram"], ids=lambda row: str(row[0]))
def test_rule_frame_the_room_is_what_the_workbook_says(row):
    year, frame, decided, waiting, on_agenda_reserved, on_agenda, here, here_reserved = row[:8]
    facts = FrameFacts(
        frames={year: ore(frame)},
        decided={year: ore(decided)},
        reserved={year: ore(waiting)},
        reserved_on_agenda={year: ore(on_agenda_reserved)},
        on_agenda={year: ore(on_agenda)},
        here={year: ore(here)},
        here_reserved={year: ore(here_reserved)},
    )

    frame_year = compute_frame_years(facts, first=year)[0]

    assert [frame_year.room, frame_year.if_agenda, frame_year.if_here] == [ore(amount) for amount in row[8:]]
    assert bool(frame_year.warning) is (min(ore(amount) for amount in row[8:]) < 0)
