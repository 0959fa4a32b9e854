"""A grant's balance: paid − repaid − accepted cost − waived. Positive when the owner holds money. Pure, in öre."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from app.funding.ledger.domain import Ledger, Measure, Stage
from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.year_cost import YearCost, compute_cost_so_far, compute_year_cost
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
    unknown: bool = False  # earlier payments are not entered

    @property
    def used(self) -> int:
        return self.cost.used

    @property
    def accepted(self) -> int:
        """The accepted cost, as far as the grant covers it."""
        return self.cost.ore - self.waived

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
    reported_to: date | None  # ``date.max`` once the final report is accepted

    @property
    def ore(self) -> int:
        return sum(row.ore for row in self.years)

    @property
    def unknown(self) -> bool:
        return any(row.unknown for row in self.years)

    @property
    def has_deductions(self) -> bool:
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
            return f"Insatsägaren har fått {amount} som ännu inte är redovisade i en godkänd rapport."
        day = format_day(self.reported_to)
        text = f"Insatsägaren har fått {amount} mer än de godtagna kostnaderna"
        finished = [row for row in self.years if row.is_complete and row.ore]
        left_over = sum(row.ore for row in finished)
        if 0 < left_over < self.ore:
            text += f", varav {format_kronor(left_over)} för {join_words(str(row.year) for row in finished)}"
        return f"{text}. Alla utbetalningar hittills är medräknade, men kostnader bara till och med den {day}."

    @property
    def handover_sentence(self) -> str:
        """The same, for those who apply for or decide on a change of owner."""
        if not self.ore:
            return self.sentence
        return f"{self.sentence} Saldot följer insatsen: efter bytet regleras det med den nya insatsägaren."


def compute_balance(ledger: Ledger, activity: Activity, day: date = date.max) -> Balance:
    """Return a grant's balance at the end of a day, from the present ledger of all its years.

    Payments count from their days. A year that has ended by the day has the cost that is known now, since its
    report and the office's statement always come afterwards. Any other year has the cost reported up to the day.
    """
    then = ledger
    if day != date.max:
        then = Ledger.on((entry for entry in ledger.history if entry.activity == activity), day)
    stages = (Stage.GRANTED, Stage.PAID, Stage.USED, Stage.WAIVED)
    years = sorted({entry.year for stage in stages for entry in ledger.list_at(stage, activity)})
    rows = []
    for year in years:
        source = ledger if date(year, 12, 31) <= day else then
        has_grant = _has_grant(source, year, activity)
        cost = compute_cost_so_far(source, year, activity)
        rows.append(
            YearBalance(
                year,
                granted=source.total(Measure.GRANTED, year, activity),
                paid=then.total(Measure.PAID_FOR_YEAR, year, activity),
                cost=cost if has_grant else YearCost(cost.used, cost.used, 0, waived=cost.waived),
                has_grant=has_grant,
                is_complete=not has_grant or compute_year_cost(source, year, activity) is not None,
                unknown=activity.lacks_payments(None),
            )
        )
    reports = then.list_at(Stage.USED, activity)
    return Balance(rows, max((report.covers_to for report in reports if report.covers_to), default=None))


def _has_grant(ledger: Ledger, year: int, activity: Activity) -> bool:
    """Return whether a year has money, or had until a claim was repaid after its end."""
    returns = ledger.list_at(Stage.RETURNED, activity, year)
    is_returned_later = any(entry.claim_id and entry.day and entry.day.year > year for entry in returns)
    return bool(ledger.committed(year, activity)) or is_returned_later
