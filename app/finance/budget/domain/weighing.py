"""What the board should know of a budget version: changes, shortfalls, equity. Pure."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import accumulate

from app.finance.books.domain.lines import StatementSection
from app.finance.books.domain.outcome import rounded, whole_kronor
from app.finance.books.domain.showing import printed
from app.finance.budget.domain.plan import NOTHING, Amounts, BudgetPlan, in_order
from app.finance.ledger.domain import LedgerRow
from app.funding.figures.domain.exhibits import Row, RowWeight, Table
from app.funding.ledger.domain import Stage
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import join_words


def shortfalls(plan: BudgetPlan, granted: Amounts) -> Iterator[tuple[int, str]]:
    """Yield (year, warning) for each mismatch between a budget version and the grants."""
    for at, year in enumerate(plan.years):
        if (taken := sum(one[at] for one in granted.values())) > plan.frame(year):
            frame = f"men budgetens ram är {format_kronor(plan.frame(year))}"
            yield year, f"{format_kronor(taken)} är redan beviljat för {year}, {frame}."
    if plan.adopted:
        return
    awaited = (one for one in plan.amounts if one.is_planned and one.name not in plan.reserved)
    if names := join_words(one.name for one in awaited):
        how = "Insatser utan ansökan kryssas i under Ändra beloppen."
        yield plan.year, f"Medlen till {names} räknas som tillgängliga för ansökningar. {how}"
    for item, (ore, *_) in granted.items():
        has = sum(years[0] for one, years in plan.amounts.items() if one.is_same(item))
        if has < ore:
            own = f"{format_kronor(has)} i budgeten" if has else "ingen egen rad i budgeten"
            yield (
                plan.year,
                f"{item.name} har beviljats {format_kronor(ore)} för året, men har {own}.",
            )


def overspent(rows: Iterable[LedgerRow]) -> Iterator[str]:
    """Yield a warning for each cost row where more is booked than budgeted."""
    for row in rows:
        budget, booked = row.budget or 0, whole_kronor(row.sum(Stage.BOOKED) or 0) * 100
        if row.line.section is StatementSection.COST and 0 < budget < booked:
            spent = f"{format_kronor(booked)} är redan bokfört"
            yield f"{row.label} har {format_kronor(budget)} i budgeten, men {spent}."


def changes(before: BudgetPlan, now: BudgetPlan) -> Table:
    """Build the table of changed rows and result between two versions, for the budget year."""
    rows = [
        Row(item.key, item.label(now.lines), tuple(map(printed, (old, new, new - old))))
        for item in in_order({*before.amounts, *now.amounts}, now.lines)
        if (old := before.amounts.get(item, NOTHING)[0])
        != (new := now.amounts.get(item, NOTHING)[0])
    ]
    results = before.result(), now.result(), now.result() - before.result()
    rows.append(Row("resultat", "Resultat", tuple(map(printed, results)), RowWeight.SUM))
    columns = ("Post", f"Version {before.number}", f"Version {now.number}", "Ändring")
    return Table("revision", f"Ändringar för {now.year}, kronor", columns, tuple(rows))


@dataclass(frozen=True, slots=True)
class Equity:
    """Eget kapital when a version's year begins, and after each of its three years."""

    plan: BudgetPlan
    opening: int
    expected: bool  # by last year's forecast, since its books are not whole

    @property
    def _closing(self) -> dict[int, int]:
        results = map(self.plan.result, self.plan.years)
        _, *after = accumulate(results, initial=whole_kronor(self.opening) * 100)
        return dict(zip(self.plan.years, after, strict=True))

    @property
    def words(self) -> str:
        """The opening and closing equity, as two Swedish sentences."""
        verb = "beräknas enligt prognosen vara" if self.expected else "är"
        after = join_words(
            f"{format_kronor(ore)} efter {year}" for year, ore in self._closing.items()
        )
        return (
            f"Det egna kapitalet {verb} {rounded(self.opening)} när "
            f"{self.plan.year} börjar. Med budgeten och planen blir det {after}."
        )

    @property
    def warning(self) -> str:
        """A warning that names the year when the equity runs out, or ""."""
        used_up = [year for year, ore in self._closing.items() if ore < 0]
        return f"Med den här budgeten tar det egna kapitalet slut {used_up[0]}." if used_up else ""
