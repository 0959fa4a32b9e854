"""A year's whole ledger, and its table in Ekonomi. A cell is the sum of its entries."""

from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum
from functools import cached_property

from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.lines import RESULTS, BookLine, StatementSection
from app.finance.books.domain.outcome import format_whole_kronor
from app.finance.budget.domain import plan
from app.finance.budget.domain.plan import BudgetPlan, Group
from app.finance.ledger.domain.forecast import OVERLAP_TEXT, add_forecast, find_overlaps, find_spent_by_projects
from app.finance.ledger.domain.rows import (
    LedgerRow,
    find_possible_duplicates,
    group_rows,
    is_booked_per_initiative,
    list_unbudgeted,
)
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.funding.figures.domain.small_groups import compute_percent
from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Entry, Ledger, Measure, Stage
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import format_day


class OutlookColumn(StrEnum):
    """A column of the table. The values are anchors on the page of a row."""

    BUDGET = "budget"
    GRANTED = "beviljat"
    RETURNED = "aterfort"
    PAID = "utbetalt"
    BOOKED = "bokfort"
    FORECAST = "prognos"
    LEFT = "kvar"


_MEASURES = {
    OutlookColumn.BUDGET: Measure.BUDGET,
    OutlookColumn.GRANTED: Measure.GRANTED,
    OutlookColumn.RETURNED: Measure.RETURNED,
    OutlookColumn.PAID: Measure.PAID_FOR_YEAR,
    OutlookColumn.BOOKED: Measure.BOOKED,
    OutlookColumn.FORECAST: Measure.FORECAST,
}
COSTS, RESULT = "kostnader", "resultat"
_INCOME_HEADINGS = {
    OutlookColumn.GRANTED: "Beslutat bidrag",
    OutlookColumn.PAID: "Inbetalt",
    OutlookColumn.LEFT: "Återstår att få in",
}
_INCOME_REMARK = (
    "Det som återstår att få in är budgeten minus det inbetalda, eller minus det bokförda där inbetalningar inte "
    "registreras."
)
_COST_REMARK = (
    "Beviljat, utbetalt och bokfört är samma medel i olika skeden och läggs inte ihop. Den sista kolumnen är "
    "budgeten minus det bokförda, eller minus det som är beviljat och inte återfört om det är mer."
)


_CellUrl = Callable[[str, OutlookColumn], str]


def _no_url(_row: str, _column: OutlookColumn) -> str:
    return ""


@dataclass(frozen=True, slots=True)
class Sum:
    """A row of the table: some rows of the ledger, each with the sign that it counts with."""

    key: str
    label: str
    parts: Sequence[tuple[LedgerRow, int]]
    weight: RowWeight = RowWeight.SUM
    columns: Sequence[OutlookColumn] = tuple(OutlookColumn)

    @property
    def is_income(self) -> bool:
        is_all_income = all(row.line.section is StatementSection.INCOME for row, _ in self.parts)
        return self.key != RESULT and is_all_income if self.parts else self.key == f"{Group.INCOME}-rubrik"

    @property
    def entry(self) -> LedgerRow | None:
        """The single ledger row that this row shows, or None if it is a sum or heading."""
        return self.parts[0][0] if self.weight is RowWeight.PLAIN else None


@dataclass(frozen=True)
class Outlook:
    """A year's ledger. Amounts have the sign of the notes: incomes and costs are both positive."""

    year: int
    ledger: Ledger
    rows: Sequence[LedgerRow]
    booked_to: date | None
    plan: BudgetPlan | None

    @property
    def closed(self) -> bool:
        """Whether the whole year is booked."""
        return self.booked_to == date(self.year, 12, 31)

    @property
    def budget_source(self) -> str:
        return f"Budgeten är {self.plan.words}." if self.plan else "Året har ingen budget."

    @property
    def sources(self) -> str:
        """A Swedish note on which budget version is used and how far the books go."""
        if self.booked_to is None:
            return f"{self.budget_source} Ingen bokföring är inläst."
        return f"{self.budget_source} Bokfört till och med {self.booked_to}."

    @property
    def unbudgeted(self) -> list[Activity]:
        return list_unbudgeted(self.rows)

    @property
    def doubles(self) -> list[tuple[LedgerRow, Activity]]:
        """Pairs of a budgeted project and an unbudgeted activity with a similar name."""
        return find_possible_duplicates(self.rows)

    @property
    def labels(self) -> dict[Activity, str]:
        return {row.item.activity: row.label for row in self.rows if row.item.activity}

    @property
    def paid_unknown(self) -> list[Activity]:
        """The initiatives whose payments from before an import or upgrade are not entered."""
        return [activity for activity in self.labels if activity.payments_missing]

    def _build_cell(self, table_row: Sum, column: OutlookColumn, href: str) -> Cell:
        activities = (row.item.activity for row, _ in table_row.parts if column in table_row.columns)
        if column is OutlookColumn.PAID and any(activity and activity.payments_missing for activity in activities):
            return Cell("Okänt")
        return kronor_cell(self.cell(table_row, column), href)

    def total(self, section: StatementSection, stage: Stage = Stage.FORECAST) -> int:
        """Return the total of an income statement section at a stage."""
        return sum(row.sum(stage) or 0 for row in self.rows if row.line.section is section)

    def result(self, stage: Stage = Stage.FORECAST) -> int:
        """Return the year's result, negative for a loss."""
        return -sum(section.sign * self.total(section, stage) for section in RESULTS)

    @property
    def expected_result(self) -> int | None:
        """The whole year's result, or None if the forecast would be little more than what is booked so far."""
        has_income = any(row.line.section is StatementSection.INCOME for row in self.rows)
        return self.result() if self.closed or (self.plan and has_income) else None

    @property
    def contributions(self) -> int:
        """The members' contributions for the whole year: those forecast, or without a forecast those decided."""
        stage = Stage.GRANTED if self.expected_result is None else Stage.FORECAST
        return sum(row.sum(stage) or 0 for row in self.rows if plan.is_contribution(row.line.key))

    @property
    def ungranted(self) -> int:
        """The öre of the budget's unallocated funds that the forecast leaves out, since nobody has them yet."""
        rows = [row for row in self.rows if row.is_unallocated or (row.item.activity and row.budget is None)]
        from_other_lines = sum(ore for _, ore in find_spent_by_projects(self.rows))
        return max(sum((row.budget or 0) - (row.sum(Stage.FORECAST) or 0) for row in rows) + from_other_lines, 0)

    @property
    def budget_name(self) -> str:
        return "budgetförslaget" if self.plan and not self.plan.adopted else "budgeten"

    @property
    def budget_heading(self) -> str:
        return "Budgetförslag" if self.plan and not self.plan.adopted else "Budget"

    @cached_property
    def headings(self) -> dict[OutlookColumn, str]:
        """The columns that the table has this year, as they are headed for costs."""
        headings = {column: measure.heading(self.year) for column, measure in _MEASURES.items()}
        if not any(row.entries_at(Stage.RETURNED) for row in self.rows):
            del headings[OutlookColumn.RETURNED]
        return headings | {
            OutlookColumn.BUDGET: self.budget_heading,
            OutlookColumn.LEFT: "Varken beviljat eller bokfört",
        }

    def get_headings(self, *, is_income: bool) -> dict[OutlookColumn, str]:
        if not is_income:
            return self.headings
        headings = self.headings | _INCOME_HEADINGS
        return {column: text for column, text in headings.items() if column is not OutlookColumn.RETURNED}

    @cached_property
    def _remainders(self) -> dict[str, list[Entry]]:
        """The entries of the remaining budget by row key: the budget less what is used."""
        if self.plan is None:
            return {}
        has_receipts = any(row.entries_at(Stage.PAID) for row in self.rows if plan.is_contribution(row.line.key))
        terms = {row.item.key: list(_iter_remainder_terms(row, has_receipts=has_receipts)) for row in self.rows}
        for row, ore in find_overlaps(self.rows, lambda row: row.committed):
            terms[row.item.key].append((OVERLAP_TEXT, ore))
        return {
            key: [Entry(Stage.BUDGET, None, self.year, ore, text) for text, ore in row_terms]
            for key, row_terms in terms.items()
        }

    def _entries(self, row: LedgerRow, column: OutlookColumn) -> list[Entry]:
        if column is OutlookColumn.LEFT:
            return self._remainders.get(row.item.key, [])
        if column is OutlookColumn.BUDGET:
            return row.entries_at(Stage.BUDGET, Stage.PROPOSED)
        return row.entries_at(_MEASURES[column].stage)

    def list_behind(self, table_row: Sum, column: OutlookColumn) -> list[tuple[LedgerRow, Entry, int]]:
        """Return the entries of one cell, each with the öre that it counts for."""
        parts = table_row.parts if column in table_row.columns else ()
        return [(row, entry, sign * entry.ore) for row, sign in parts for entry in self._entries(row, column)]

    def cell(self, table_row: Sum, column: OutlookColumn) -> int | None:
        """Return the öre in a cell, or None if it has no entries."""
        entries = self.list_behind(table_row, column)
        return sum(ore for *_, ore in entries) if entries else None

    @property
    def sums(self) -> list[Sum]:
        """Return the rows of the table, headings and sums among them."""
        sums: list[Sum] = []
        for group, heading in plan.GROUP_LABELS.items():
            parts = [(row, plan.display_sign(row.line)) for row in self.rows if plan.group_of(row.line) is group]
            if parts:
                sums.append(Sum(f"{group}-rubrik", heading, (), RowWeight.HEADING))
                sums += [Sum(row.item.key, row.label, [(row, sign)], RowWeight.PLAIN) for row, sign in parts]
                sums.append(Sum(group, f"Summa {heading.lower()}", parts))
            if group is Group.OWN:
                costs = [(row, 1) for row in self.rows if row.line.section is StatementSection.COST]
                sums.append(Sum(COSTS, "Summa kostnader", costs))
        if not any(row.line.section is StatementSection.INCOME for row in self.rows):
            return sums  # grants alone would look like a loss
        signed = [(row, -row.line.section.sign) for row in self.rows]
        columns = (OutlookColumn.BUDGET, OutlookColumn.BOOKED, OutlookColumn.FORECAST)
        return [*sums, Sum(RESULT, "Resultat", signed, columns=columns)]

    @property
    def grounds(self) -> Table:
        """A table of every entry behind the factual columns, for checking the main table."""
        computed_columns = {OutlookColumn.FORECAST, OutlookColumn.LEFT}
        rows = tuple(
            Row(
                row.item.key,
                row.label,
                (Cell(heading), Cell(entry.text), Cell(str(entry.day or "")), kronor_cell(entry.ore)),
            )
            for row in self.rows
            for column, heading in self.get_headings(is_income=row.line.section is StatementSection.INCOME).items()
            if column not in computed_columns
            for entry in self._entries(row, column)
        )
        return Table("grounds", "Underlag", ("Post", "Kolumn", "Vad", "Datum", "Kronor"), rows)

    def _build_row(self, table_row: Sum, columns: Iterable[OutlookColumn], href: _CellUrl) -> Row:
        cells = (self._build_cell(table_row, column, href(table_row.key, column)) for column in columns)
        shown = () if table_row.weight is RowWeight.HEADING else tuple(cells)
        return Row(table_row.key, table_row.label, shown, table_row.weight, terms=plan.SUM_TERMS.get(table_row.key, {}))

    def list_tables(
        self, href: _CellUrl = _no_url, only: Container[OutlookColumn] = tuple(OutlookColumn)
    ) -> list[Table]:
        """Build the table of incomes and that of costs; ``href`` gives the URL of the entries behind a cell."""
        sums = self.sums
        incomes = [row for row in sums if row.is_income and row.parts]
        costs = [row for row in sums if not row.is_income]
        tables = []
        for key, caption, table_rows, remark in (
            ("income", "Intäkter", incomes, _INCOME_REMARK),
            ("economy", "Kostnader och resultat", costs, _COST_REMARK),
        ):
            all_headings = self.get_headings(is_income=table_rows is incomes)
            headings = {column: text for column, text in all_headings.items() if column in only}
            rows = tuple(self._build_row(table_row, headings, href) for table_row in table_rows)
            columns = ("Post", *headings.values())
            shown_remark = remark if OutlookColumn.LEFT in only else ""
            tables.append(Table(key, f"{caption} {self.year}, kronor", columns, rows, shown_remark))
        return [table for table in tables if table.rows]

    def table(self) -> Table:
        """Build the whole year as one table for Excel, where the heading of the incomes renames their columns."""
        income_headings = tuple(Cell(_INCOME_HEADINGS.get(column, "")) for column in self.headings)
        rows = []
        for table_row in self.sums:
            row = self._build_row(table_row, self.headings, _no_url)
            rows.append(replace(row, cells=income_headings) if table_row.is_income and not table_row.parts else row)
        columns = ("Post", *self.headings.values())
        return Table(
            "economy", f"Ekonomi {self.year}, kronor", columns, tuple(rows), f"{_COST_REMARK} {_INCOME_REMARK}"
        )


def _iter_remainder_terms(row: LedgerRow, *, has_receipts: bool) -> Iterator[tuple[str, int]]:
    """Yield a row's budget, and the largest of its used amounts as a deduction.

    Granted, paid and booked are the same money, so only one is deducted.
    """
    usage = {"bokfört": row.sum(Stage.BOOKED)}
    if row.line.section.sign > 0:
        granted_label = "beviljat som inte är återfört" if row.entries_at(Stage.RETURNED) else "beviljat"
        usage = {granted_label: row.committed} | usage
    elif has_receipts and row.entries_at(Stage.GRANTED):  # the books spread a contribution over the months
        usage = {"inbetalt": row.sum(Stage.PAID)}
    yield "Budget", row.budget or 0
    if known_usage := {text: ore for text, ore in usage.items() if ore is not None}:
        highest = max(known_usage, key=known_usage.__getitem__)
        yield f"Minus {highest}", -known_usage[highest]


def build_outlook(
    year: int,
    ledger: Ledger,
    lines: Mapping[str, BookLine],
    booked_to: date | None = None,
    budget: BudgetPlan | None = None,
) -> Outlook:
    """Return a year's ledger with its forecast added."""
    rows = group_rows((entry for entry in ledger.entries if entry.year == year), lines)
    is_closed, is_split = booked_to == date(year, 12, 31), is_booked_per_initiative(ledger.entries)
    # A fully booked year that is not split by initiative gets no forecast per initiative.
    forecast_rows = [row for row in rows if is_split or not (is_closed and row.item.activity)]
    add_forecast(forecast_rows, ledger, year, is_closed=is_closed)
    forecast = (entry for row in rows for entry in row.entries_at(Stage.FORECAST))
    complete_stages = {Stage.BUDGET} if budget and budget.adopted else set()
    if booked_to and is_split:
        complete_stages.add(Stage.BOOKED)
    full_ledger = Ledger([*ledger.entries, *forecast], ledger.as_of, frozenset(complete_stages), history=ledger.history)
    return Outlook(year, full_ledger, rows, booked_to, budget)


def describe_forecast_accuracy(earlier: Outlook, outcome: int) -> str:
    """Describe how far an earlier cost forecast was from ``outcome``, the whole year's booked cost in öre."""
    expected = earlier.total(StatementSection.COST)
    if not (earlier.ledger.as_of and expected and outcome):
        return ""
    error = abs(expected - outcome)
    deviation = f"{compute_percent(error, abs(outcome))}{NBSP}% för {'hög' if expected > outcome else 'låg'}"
    verdict = f"Prognosen var {format_whole_kronor(error)} eller {deviation}." if error else "Prognosen stämde."
    return (
        f"Räknat på det som var känt den {format_day(earlier.ledger.as_of)} blir prognosen för "
        f"kostnaderna det året {format_whole_kronor(expected)}. Bokfört blev {format_whole_kronor(outcome)}. {verdict}"
    )
