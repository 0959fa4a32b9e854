"""Compute a grant's balance between the association and the initiative's owner. Pure, in öre.

The balance is paid − repaid − accepted cost − waived. It is positive when the owner holds unused money, and negative
when the association has costs left to pay.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Ledger, Measure, Stage
from app.funding.ledger.domain.year_cost import YearCost, compute_cost_so_far, is_year_cost_known
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import format_day, join_words


@dataclass(frozen=True, slots=True)
class YearBalance:
    """The part of a balance that concerns one year's money."""

    year: int
    granted: int = 0
    paid: int = 0  # less repaid
    cost: YearCost = YearCost(0, 0, 0)  # noqa: RUF009 -- frozen
    has_grant: bool = False
    is_complete: bool = True  # no report is missing for the cost
    unknown: bool = False  # the grant is imported, and its earlier payments have not been entered

    @property
    def used(self) -> int:
        return self.cost.used

    @property
    def accepted(self) -> int:
        """The accepted cost, as far as the grant covers it."""
        return self.cost.ore - self.waived  # the association's cost, ``cost.ore``, includes the waived debt

    @property
    def waived(self) -> int:
        return self.cost.waived

    @property
    def ore(self) -> int:
        return self.paid - self.accepted - self.waived


@dataclass(frozen=True, slots=True)
class Balance:
    """A grant's years, oldest first."""

    years: Sequence[YearBalance]
    reported_to: date | None  # the last day that accepted reports cover; ``date.max`` once the final one is accepted

    @property
    def ore(self) -> int:
        return sum(row.ore for row in self.years)

    @property
    def unknown(self) -> bool:
        return any(row.unknown for row in self.years)

    @property
    def has_deductions(self) -> bool:
        """Whether less is accepted than the owner has reported as used."""
        return any(row.accepted != row.used for row in self.years)

    def get_year(self, year: int) -> YearBalance:
        return next((row for row in self.years if row.year == year), YearBalance(year))

    @property
    def sentence(self) -> str:
        """Who owes whom, in Swedish."""
        amount = format_kronor(abs(self.ore))
        if self.unknown:
            return "Saldot är okänt tills de tidigare utbetalningarna är registrerade."
        if not self.ore:
            return "Varken förbundet eller insatsägaren har någon skuld enligt utbetalningar och godkända rapporter."
        if self.ore < 0:
            return f"Förbundet är skyldigt {amount} för godtagna kostnader som inte är utbetalda."
        if self.reported_to == date.max:
            return f"Insatsägaren är skyldig förbundet {amount}."
        if self.reported_to is None:
            return f"Insatsen har fått {amount} som ännu inte är redovisade i en godkänd rapport."
        day = format_day(self.reported_to)
        text = f"Insatsen har fått {amount} mer än de godtagna kostnaderna"
        finished = [row for row in self.years if row.is_complete and row.ore]
        left_over = sum(row.ore for row in finished)
        if 0 < left_over < self.ore:
            text += f", varav {format_kronor(left_over)} för {join_words(str(row.year) for row in finished)}"
        return f"{text}. Alla utbetalningar hittills är medräknade, men kostnader bara till och med den {day}."

    @property
    def handover_sentence(self) -> str:
        """The ``sentence``, with a note for a change of owner that the balance follows the initiative."""
        if not self.ore:
            return self.sentence
        return f"{self.sentence} Saldot följer insatsen: efter bytet regleras det med den nya insatsägaren."


def compute_balance(ledger: Ledger, activity: Activity, day: date = date.max) -> Balance:
    """Return a grant's balance at the end of ``day``. ``ledger`` is the present one, with all of the grant's years.

    Payments count from their dates. A year that has ended by ``day`` gets the cost that is known today, since its
    report always comes afterwards. Any other year gets the cost that was reported up to ``day``.
    """
    ledger_on_day = ledger
    if day != date.max:
        ledger_on_day = Ledger.on((entry for entry in ledger.history if entry.activity == activity), day)
    stages = (Stage.GRANTED, Stage.PAID, Stage.USED, Stage.WAIVED)
    years = sorted({entry.year for stage in stages for entry in ledger.list_at(stage, activity)})
    rows = []
    for year in years:
        source = ledger if date(year, 12, 31) <= day else ledger_on_day
        has_grant = _has_grant(source, year, activity)
        cost = compute_cost_so_far(source, year, activity)
        if not has_grant:  # all that was used is beyond the grant
            cost = YearCost(used=cost.used, overspent=cost.used, disallowed=0, waived=cost.waived)
        rows.append(
            YearBalance(
                year,
                granted=source.total(Measure.GRANTED, year, activity),
                paid=ledger_on_day.total(Measure.PAID_FOR_YEAR, year, activity),
                cost=cost,
                has_grant=has_grant,
                is_complete=not has_grant or is_year_cost_known(source, year, activity),
                unknown=activity.lacks_payments(None),
            )
        )
    reports = ledger_on_day.list_at(Stage.USED, activity)
    return Balance(rows, max((report.covers_to for report in reports if report.covers_to), default=None))


def _has_grant(ledger: Ledger, year: int, activity: Activity) -> bool:
    """Return whether the year has granted money, counting money that was returned by a claim after the year's end."""
    returns = ledger.list_at(Stage.RETURNED, activity, year)
    is_returned_later = any(entry.claim_id and entry.day and entry.day.year > year for entry in returns)
    return bool(ledger.committed(year, activity)) or is_returned_later
