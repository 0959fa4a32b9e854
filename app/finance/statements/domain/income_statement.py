"""The resultaträkning, in the form of lag (2018:597) 5 kap. 2 § and 13 kap. 3 §. Pure.

An association has no Skatteintäkter and no Generella statsbidrag, so those rows are never printed.
"""

from collections.abc import Mapping
from datetime import timedelta

from dateutil.relativedelta import relativedelta

from app.finance.books.domain.lines import RESULTS, SECTION_LABELS, StatementSection
from app.finance.books.domain.outcome import BookOutcome
from app.finance.statements.domain.budget_comparison import Expected
from app.finance.statements.domain.cash_flow import Books, format_period_until, result_label
from app.finance.statements.domain.tables import (
    HEADINGS,
    Column,
    Item,
    build_amounts_table,
    describe_missing_columns,
    total_item,
)
from app.funding.figures.domain.exhibits import Table
from app.kernel.core.money import sum_by_key

KEY = "income_statement"
# The columns of a part-year, between the period itself and the whole of last year.
SAME_PERIOD, FORECAST, BUDGET = 1, 2, 3


def _compute_rows(sums: Mapping[StatementSection, int]) -> dict[str, int]:
    """Compute the rows from section totals, with costs negative."""
    ore: dict[str, int] = {section: -section.sign * sums.get(section, 0) for section in RESULTS}
    net_cost = ore[StatementSection.INCOME] + ore[StatementSection.COST] + ore[StatementSection.DEPRECIATION]
    after_financial = net_cost + ore[StatementSection.FIN_INCOME] + ore[StatementSection.FIN_COST]
    result = after_financial + ore[StatementSection.EXTRAORDINARY]
    return ore | {"net_cost": net_cost, "operating_result": net_cost, "after_fin": after_financial, "result": result}


def _compute_booked_rows(booked: BookOutcome) -> dict[str, int]:
    return _compute_rows({section: booked.total(section) for section in RESULTS})


def _build_expected_column(books: Books, name: str, expected: Expected | None) -> Column:
    if expected is None:
        return Column(f"{name} {books.now.year}")
    sums = sum_by_key((books.lines[entry.line].section, entry.ore) for entry in expected.entries)
    return Column(expected.heading, _compute_rows(sums), {"result": expected.href})


def format_same_period(books: Books) -> str:
    """Return the heading of the part of last year that a part-year is compared with."""
    one_day = timedelta(days=1)  # the end of February stays its end
    return format_period_until(books.now.ends_on + one_day - relativedelta(years=1) - one_day)


def build_table(books: Books, budget: Expected | None = None, forecast: Expected | None = None) -> Table:
    """Build the resultaträkning. Only that of a part-year shows the budget and the forecast."""

    def section_item(section: StatementSection) -> Item:
        return Item(section, SECTION_LABELS[section], rare=not books.has_amounts(section))

    items = (
        *map(section_item, (StatementSection.INCOME, StatementSection.COST, StatementSection.DEPRECIATION)),
        total_item("net_cost", "Verksamhetens nettokostnader"),
        total_item("operating_result", "Verksamhetens resultat"),
        *map(section_item, (StatementSection.FIN_INCOME, StatementSection.FIN_COST)),
        total_item("after_fin", "Resultat efter finansiella poster"),
        section_item(StatementSection.EXTRAORDINARY),
        total_item("result", result_label(books.now)),
    )
    columns = books.columns(_compute_booked_rows, periods=True)
    if not books.now.whole_year:
        if books.same_period is None:
            columns.insert(SAME_PERIOD, Column(format_same_period(books)))
        columns.insert(FORECAST, _build_expected_column(books, "Prognos", forecast))
        columns.insert(BUDGET, _build_expected_column(books, "Budget", budget))
    remarks = [describe_missing_columns(columns), forecast.remark if forecast else ""]
    return build_amounts_table(KEY, HEADINGS[KEY], items, columns, " ".join(filter(None, remarks)))
