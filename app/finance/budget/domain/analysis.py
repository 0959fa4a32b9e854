"""What the board should know of a budget version: changes, shortfalls, equity. Pure."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date
from itertools import accumulate

from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.lines import StatementSection
from app.finance.books.domain.outcome import format_whole_kronor, whole_kronor
from app.finance.budget.domain.plan import ZERO_AMOUNTS, Amounts, BudgetPlan, sort_items
from app.finance.ledger.domain.rows import LedgerRow
from app.funding.figures.domain.exhibits import Row, RowWeight, Table
from app.funding.ledger.domain.entries import Stage
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import format_day, join_words


def list_grant_warnings(plan: BudgetPlan, granted: Amounts) -> Iterator[tuple[int, str]]:
    """Yield (year, warning) for each mismatch between a budget version and the grants."""
    for year_offset, year in enumerate(plan.years):
        granted_total = sum(yearly_amounts[year_offset] for yearly_amounts in granted.values())
        if granted_total > plan.frame(year):
            frame_text = f"men budgetens ram är {format_kronor(plan.frame(year))}"
            yield (year, f"{format_kronor(granted_total)} är redan beviljat för {year}, {frame_text}.")
    if plan.adopted:
        return
    unreserved_items = (item for item in plan.amounts if item.is_planned and item.name not in plan.reserved)
    if names := join_words(item.name for item in unreserved_items):
        hint = "Insatser utan ansökan kryssas i under Ändra beloppen."
        yield plan.year, f"Medlen till {names} räknas som tillgängliga för ansökningar. {hint}"
    yield from ((year, text) for year, text in list_grant_shortfalls(plan, granted) if year == plan.year)


def list_grant_shortfalls(plan: BudgetPlan, granted: Amounts) -> Iterator[tuple[int, str]]:
    """Yield (year, warning) for each initiative and year that has less than it was granted."""
    for item, yearly_amounts in granted.items():
        rows = [years for budget_item, years in plan.amounts.items() if budget_item.is_same(item)]
        for year_offset, (year, ore) in enumerate(zip(plan.years, yearly_amounts, strict=True)):
            budgeted_ore = sum(years[year_offset] for years in rows)
            if budgeted_ore < ore:
                when, where = (year, "planen") if year_offset else ("året", "budgeten")
                has = format_kronor(budgeted_ore) if budgeted_ore or (rows and year_offset) else "ingen egen rad"
                yield year, f"{item.name} har beviljats {format_kronor(ore)} för {when}, men har {has} i {where}."


def describe_overspent_rows(rows: Iterable[LedgerRow]) -> Iterator[str]:
    """Yield a warning for each cost row where more is booked than budgeted."""
    for row in rows:
        budget, booked = row.budget or 0, whole_kronor(row.sum(Stage.BOOKED) or 0) * 100
        if row.line.section is StatementSection.COST and 0 < budget < booked:
            booked_text = f"{format_kronor(booked)} är redan bokfört"
            yield f"{row.label} har {format_kronor(budget)} i budgeten, men {booked_text}."


def build_revision_table(previous: BudgetPlan, revised: BudgetPlan) -> Table:
    """Build the table of changed rows and result between two versions, for the budget year."""
    rows = [
        Row(item.key, item.label(revised.lines), tuple(map(kronor_cell, (old, new, new - old))))
        for item in sort_items({*previous.amounts, *revised.amounts}, revised.lines)
        if (old := previous.amounts.get(item, ZERO_AMOUNTS)[0]) != (new := revised.amounts.get(item, ZERO_AMOUNTS)[0])
    ]
    results = previous.result(), revised.result(), revised.result() - previous.result()
    rows.append(Row("resultat", "Resultat", tuple(map(kronor_cell, results)), RowWeight.SUM))
    columns = ("Post", f"Version {previous.number}", f"Version {revised.number}", "Ändring")
    return Table("revision", f"Ändringar för {revised.year}, kronor", columns, tuple(rows))


@dataclass(frozen=True, slots=True)
class Equity:
    """Eget kapital when a version's year begins, and after each of its three years."""

    plan: BudgetPlan
    opening: int
    expected: bool  # ``opening`` is last year's forecast, as that year is not fully booked.
    booked_to: date | None = None  # The last day of the books that the forecast is made of.

    @property
    def _closing_by_year(self) -> dict[int, int]:
        results = map(self.plan.result, self.plan.years)
        _, *closing_amounts = accumulate(results, initial=whole_kronor(self.opening) * 100)
        return dict(zip(self.plan.years, closing_amounts, strict=True))

    @property
    def words(self) -> str:
        """The opening and closing equity, with the day and the source of the former."""
        closing_text = join_words(f"{format_kronor(ore)} efter {year}" for year, ore in self._closing_by_year.items())
        return f"{self._opening_words} Med budgeten och planen blir det egna kapitalet {closing_text}."

    @property
    def _opening_words(self) -> str:
        last_year = self.plan.year - 1
        amount = f"{format_whole_kronor(self.opening)} den {format_day(date(last_year, 12, 31))}"
        if not self.expected:
            return f"Det egna kapitalet var {amount}, enligt årets utfall."
        basis = f"med bokföring till och med den {format_day(self.booked_to)}" if self.booked_to else "utan bokföring"
        return f"Det egna kapitalet beräknas vara {amount}. Det är en prognos för {last_year}, gjord {basis}."

    @property
    def warning(self) -> str:
        """A warning that names the year when the equity runs out, or ""."""
        negative_years = [year for year, ore in self._closing_by_year.items() if ore < 0]
        return f"Med den här budgeten tar det egna kapitalet slut {negative_years[0]}." if negative_years else ""
