"""The budget: costs by category and period, who pays, what is applied for. Pure.

Amounts are whole öre. A cost row may name who pays for it; otherwise it is paid together.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from app.funding.applications.domain.error_messages import FormProblem, build_error, build_warning
from app.funding.applications.domain.form import BUDGET, COST_CATEGORIES, Answers, Column, DisplayAnswer, DisplayTable
from app.funding.applications.domain.states import INHERITING
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text.cleaning import fold_for_search

TOGETHER = ""
"""The financier of a cost that everybody pays for together."""

ASSOCIATION = "association"
"""The financier that is the association itself: what is applied for."""

FINANCING_FORMS = {
    "cash": "Kontanta medel",
    "in_kind": "Bidrag i annat än pengar",
    "participants": "Ersättning till deltagare",
    "own": "Egen insats",
    "esf": "ESF-stöd",
}


@dataclass(frozen=True, slots=True)
class Cost:
    """One row of costs: öre by period."""

    category: str
    text: str = ""
    financier: str = TOGETHER
    amounts: Mapping[str, int] = field(default_factory=dict)

    @property
    def words(self) -> str:
        """The cost's own text, or else its category label."""
        return self.text or get_category_label(self.category)

    @property
    def total(self) -> int:
        """Return the sum of the row in öre."""
        return sum(self.amounts.values())


@dataclass(frozen=True, slots=True)
class Financing:
    """A contribution from a financier other than the association, in öre."""

    financier: str
    form: str
    ore: int


@dataclass(frozen=True, slots=True)
class ApplicationBudget:
    """A whole budget. ``periods`` are years ("2017") or phases ("Genomförande")."""

    periods: tuple[str, ...] = ()
    costs: tuple[Cost, ...] = ()
    financing: tuple[Financing, ...] = ()
    applied: Mapping[int, int] = field(default_factory=dict)  # öre by calendar year

    @property
    def total_cost(self) -> int:
        """Return all costs in öre."""
        return sum(cost.total for cost in self.costs)

    @property
    def total_applied(self) -> int:
        """Return what is applied for from the association, in öre."""
        return sum(self.applied.values())

    @property
    def total_financing(self) -> int:
        """The other financiers' contributions plus the amount applied for, in öre."""
        return sum(contribution.ore for contribution in self.financing) + self.total_applied

    @property
    def is_all_ours(self) -> bool:
        """Whether the whole cost is applied for and no row names a financier."""
        return self.total_cost == self.total_applied and not any(cost.financier for cost in self.costs)

    def by_period(self) -> dict[str, int]:
        """Return the costs of each period in öre."""
        return {period: sum(cost.amounts.get(period, 0) for cost in self.costs) for period in self.periods}

    def by_category(self) -> dict[str, int]:
        """Return the costs of each category that has any, in öre, in the form's order."""
        sums = sum_by_key((cost.category, cost.total) for cost in self.costs)
        return {name: sums[name] for name in [*COST_CATEGORIES, *sums] if sums[name]}


def read_budget(answers: Mapping[str, Any] | None) -> ApplicationBudget:
    """Convert the budget section's stored answers to an ApplicationBudget."""
    budget_answers = answers or {}
    return ApplicationBudget(
        periods=tuple(budget_answers.get("periods") or ()),
        costs=tuple(
            Cost(
                category=row["category"],
                text=row.get("text") or "",
                financier=row.get("financier") or TOGETHER,
                amounts=row.get("amounts") or {},
            )
            for row in budget_answers.get("costs") or ()
        ),
        financing=tuple(
            Financing(row["financier"], row["form"], row["ore"]) for row in budget_answers.get("financing") or ()
        ),
        applied={int(year): ore for year, ore in (budget_answers.get("applied") or {}).items()},
    )


def serialize_budget(budget: ApplicationBudget) -> dict[str, Any]:
    """Convert a budget to the section's stored answers; the inverse of ``read_budget``."""
    return {
        "periods": list(budget.periods),
        "costs": [asdict(cost) for cost in budget.costs],
        "financing": [asdict(contribution) for contribution in budget.financing],
        "applied": {str(year): ore for year, ore in sorted(budget.applied.items())},
    }


DISAGREES = "budget.disagrees"


def check_budget(answers: Answers | None, initiative: Answers) -> Iterator[FormProblem]:
    """Yield the budget's errors and warnings; years must fall in the initiative's period.

    An extension or change may ask for only more time or other content, with no money.
    """
    budget = read_budget(answers)
    continues_initiative = initiative.get("kind") in INHERITING
    if continues_initiative:
        yield _build_new_money_warning(budget)
    if not budget.total_cost and (budget.total_applied or not continues_initiative):
        text = "Fyll i vad insatsen kostar."
        yield build_error(BUDGET, "costs", "budget.no_costs", text)
    if not budget.total_applied and not continues_initiative:
        text = "Fyll i vad ni söker av förbundet, år för år."
        yield build_error(BUDGET, "applied", "budget.nothing_applied", text)
    if difference := describe_imbalance(budget):
        yield build_error(BUDGET, "financing", DISAGREES, difference)
    yield from _check_years_in_period(budget, initiative)


def _build_new_money_warning(budget: ApplicationBudget) -> FormProblem:
    """Build the warning that says how much new money is applied for, even if none."""
    if budget.total_applied:
        text = f"Ni söker {format_kronor(budget.total_applied)} till, utöver det som redan är beviljat."
    else:
        text = "Ni söker inga nya medel. Fyll i budgeten om ni behöver mer än det beviljade."
    return build_warning(BUDGET, "applied", "budget.new_money", text)


def describe_imbalance(budget: ApplicationBudget) -> str:
    """Describe by how much costs and financing differ; empty when they balance."""
    difference = budget.total_cost - budget.total_financing
    if not difference:
        return ""
    costs, financing = format_kronor(budget.total_cost), format_kronor(budget.total_financing)
    direction = "mindre" if difference > 0 else "mer"
    return (
        f"Kostnaderna är {costs} och finansieringen {financing}. Finansieringen är "
        f"{format_kronor(abs(difference))} {direction} än kostnaderna."
    )


def _check_years_in_period(budget: ApplicationBudget, initiative: Answers) -> Iterator[FormProblem]:
    starts_on, ends_on = initiative.get("starts_on"), initiative.get("ends_on")
    if not starts_on or not ends_on:
        return
    for index, (year, ore) in enumerate(sorted(budget.applied.items())):
        if ore and not int(starts_on[:4]) <= year <= int(ends_on[:4]):
            text = f"Ni söker medel för {year}, men insatsen pågår {starts_on} till {ends_on}."
            yield build_error(BUDGET, f"applied-{index}-year", "budget.year_outside", text)


FINANCIER_WORDS = {TOGETHER: "Gemensamt", ASSOCIATION: "Förbundet"}


def format_budget(answers: Answers, *, costs_asked: bool = True) -> list[DisplayAnswer]:
    """Format the budget's tables for display, with a line on whether they balance."""
    budget = read_budget(answers)
    if not costs_asked:
        return [DisplayAnswer("Söks av förbundet", table=_build_applied_table(budget))]
    if not (budget.costs or budget.financing or budget.applied):
        return [DisplayAnswer("Kostnader"), DisplayAnswer("Finansiering"), DisplayAnswer("Söks av förbundet")]
    return [
        DisplayAnswer("Kostnader", table=_build_costs_table(budget)),
        DisplayAnswer("Finansiering", table=_build_financing_table(budget)),
        DisplayAnswer("Söks av förbundet", table=_build_applied_table(budget)),
        DisplayAnswer("Avstämning", describe_imbalance(budget) or "Kostnader och finansiering stämmer överens."),
    ]


def get_financier_label(financier: str) -> str:
    """Return the display name of a cost's financier."""
    return FINANCIER_WORDS.get(financier, financier)


def format_financier_input(financier: str) -> str:
    """Format a cost's financier for an input field; empty when everybody pays together."""
    return "" if financier == TOGETHER else get_financier_label(financier)


_ASSOCIATION_PATTERN = re.compile(r"förbundet|(?:samordningsförbund(?:et)?|finsam(?:förbundet)?|sof)(?: .*)?")
_TOGETHER_WORDS = {"gemensamt", "alla", "tillsammans", "alla tillsammans"}


def parse_financier(text: str) -> str:
    """Parse typed text as ASSOCIATION, TOGETHER or another financier's name."""
    folded = fold_for_search(text).casefold().rstrip(".")
    if _ASSOCIATION_PATTERN.fullmatch(folded):
        return ASSOCIATION
    return TOGETHER if folded in _TOGETHER_WORDS else text


def get_category_label(category: str) -> str:
    """Return a cost category's label; a custom category is its own label."""
    return COST_CATEGORIES.get(category, category)


def get_financing_form_label(form: str) -> str:
    return FINANCING_FORMS.get(form, form)


def _build_costs_table(budget: ApplicationBudget) -> DisplayTable | None:
    if not budget.costs:
        return None
    sums = budget.by_period()
    amount_columns = [Column(heading, num=True) for heading in (*budget.periods, "Summa")]
    period_sums = [format_kronor(sums[period]) for period in budget.periods]
    return DisplayTable(
        (Column("Slag"), Column("Kostnad"), Column("Betalas av"), *amount_columns),
        tuple(_format_cost_row(budget, cost) for cost in budget.costs),
        ("Summa", "", "", *period_sums, format_kronor(budget.total_cost)),
    )


def _format_cost_row(budget: ApplicationBudget, cost: Cost) -> tuple[str, ...]:
    category = get_category_label(cost.category)
    return (
        category,
        "" if cost.text == category else cost.text,
        get_financier_label(cost.financier),
        *(format_kronor(cost.amounts.get(period, 0)) for period in budget.periods),
        format_kronor(cost.total),
    )


def _build_financing_table(budget: ApplicationBudget) -> DisplayTable:
    rows = [
        (contribution.financier, get_financing_form_label(contribution.form), format_kronor(contribution.ore))
        for contribution in budget.financing
    ]
    return DisplayTable(
        (Column("Finansiär"), Column("Form"), Column("Belopp", num=True)),
        (*rows, ("Förbundet", "Söks i denna ansökan", format_kronor(budget.total_applied))),
        ("Summa", "", format_kronor(budget.total_financing)),
    )


def _build_applied_table(budget: ApplicationBudget) -> DisplayTable | None:
    if not budget.applied:
        return None
    return DisplayTable(
        (Column("År"), Column("Belopp", num=True)),
        tuple((str(year), format_kronor(ore)) for year, ore in sorted(budget.applied.items())),
        ("Summa", format_kronor(budget.total_applied)),
    )
