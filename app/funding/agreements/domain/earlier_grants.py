"""A grant imported from before Klubba, and the terms derived for it. Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date

from app.funding.agreements.domain import default_schedule
from app.funding.agreements.domain.terms import USUAL_TERMS, PlannedPayment, Terms
from app.funding.applications.domain import budget
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.rulings.domain.ruling import WHOLE_AMOUNT
from app.kernel.core.money import sum_by_key


@dataclass(frozen=True, slots=True)
class EarlierGrant:
    """An initiative as given in the office's own list; ``ore`` is by calendar year."""

    name: str
    owner: str
    ore: Mapping[int, int]
    starts_on: date
    ends_on: date
    direction: InitiativeDirection = InitiativeDirection.INDIVIDUAL
    decided_on: date | None = None
    paragraph: int | None = None
    delegated: bool = False

    @property
    def label(self) -> str:
        """The decision's § label, or a substitute text when it has no §."""
        if self.paragraph is not None:
            return f"§ {self.paragraph}"
        return "Delegationsbeslut" if self.delegated else "Tidigare beslut"

    @property
    def paid_from(self) -> date:
        """The earliest date on which a payment can have been made."""
        return min(self.decided_on or date(self.starts_on.year - 1, 1, 1), self.starts_on)

    @property
    def terms(self) -> Terms:
        """Default terms, with the whole amount as a single budget line."""
        years = dict(sorted(self.ore.items()))
        amounts = {str(year): ore for year, ore in years.items()}
        cost = budget.Cost("other", WHOLE_AMOUNT, budget.ASSOCIATION, amounts)
        return Terms(
            budget=budget.ApplicationBudget(tuple(amounts), (cost,), applied=years),
            reports=default_schedule.build_default_reports(self.starts_on, self.ends_on),
            payments=default_schedule.build_default_payments(years, self.starts_on, self.ends_on),
            # The starting text for the agreement on a later change.
            terms=USUAL_TERMS,
        )


def remove_generated_payments(plan: Iterable[PlannedPayment], generated: Mapping[date, int]) -> list[PlannedPayment]:
    """Return the payments that somebody has planned: the plan without the öre that the import put on each date."""
    ore_by_day = sum_by_key((payment.due_on, payment.ore) for payment in plan)
    ore_by_day.subtract(generated)
    return [PlannedPayment(day, ore) for day, ore in sorted(ore_by_day.items()) if ore > 0]
