"""Find and remove money that a budget gives one of the association's own projects after it has ended. Pure, in öre."""

from collections import Counter, defaultdict
from collections.abc import Collection
from dataclasses import replace

from app.finance.budget.domain.plan import BudgetPlan
from app.funding.ledger.domain.activities import Activity
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import format_day, join_words


def map_amounts(plan: BudgetPlan, years: Collection[int]) -> dict[Activity, Counter[int]]:
    """Map each project to the amounts that are budgeted after its end, by year. Only ``years`` are looked at."""
    ore_by_project: dict[Activity, Counter[int]] = defaultdict(Counter)
    for item, amounts in plan.amounts.items():
        for year, ore in zip(plan.years, amounts, strict=True):
            if ore and year in years and (project := plan.find_ended_project(item, year)):
                ore_by_project[project][year] += ore
    return dict(ore_by_project)


def leave_out(plan: BudgetPlan) -> BudgetPlan:
    """Return the plan with 0 for projects that have ended. The money is not moved, so the funding budget stays."""
    amounts = {}
    for item, yearly_amounts in plan.amounts.items():
        by_year = zip(plan.years, yearly_amounts, strict=True)
        amounts[item] = tuple(0 if plan.find_ended_project(item, year) else ore for year, ore in by_year)
    return replace(plan, amounts=amounts)


def list_warnings(plan: BudgetPlan, years: Collection[int]) -> list[str]:
    """List a warning for each project that has money budgeted after its end in any of ``years``."""
    advice = (
        "Budgeten är fastställd, men prognosen räknar inte med medlen. Ändra slutdatum om projektet fortsätter."
        if plan.adopted
        else "Ta bort medlen ur budgeten, eller ändra slutdatum om projektet fortsätter."
    )
    warnings = []
    for project, ore_by_year in map_amounts(plan, years).items():
        amounts = join_words(f"{format_kronor(ore)} för {year}" for year, ore in sorted(ore_by_year.items()))
        last_day = format_day(project.ends_on) if project.ends_on else ""
        warnings.append(f"Projektet {project.name} slutar den {last_day}, men har {amounts} i budgeten. {advice}")
    return warnings
