"""What an initiative costs the association in a year: the accepted cost, within the grant. In öre."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from app.funding.ledger.domain import Entry, Ledger, Measure, Stage
from app.funding.ledger.domain.activities import Activity
from app.funding.reports.domain.acceptance import compute_accepted, count_claimed_cost


@dataclass(frozen=True, slots=True)
class YearCost:
    """The way from what an owner has used in a year to what that costs the association."""

    used: int
    overspent: int  # accepted, but beyond the grant or a line of it
    disallowed: int
    assumed: int = 0  # of ``disallowed``, what comes from claims that do not say why they were made
    waived: int = 0  # paid beyond that, and not claimed back

    @property
    def ore(self) -> int:
        return self.used - self.overspent - self.disallowed + self.waived


def _sum_on_claim(entries: Sequence[Entry], claim: Entry, after: int = 0) -> int:
    """Sum the repayments on a claim, or the returns that followed them, optionally only those after a year."""
    return abs(sum(e.ore for e in entries if e.claim_id == claim.claim_id and e.day and e.day.year > after))


def _sum_claimed_costs(ledger: Ledger, year: int, activity: Activity, *, in_doubt: bool) -> int:
    """Sum what claims of 1.0.0 disallow and no statement has taken over."""
    payments = ledger.list_at(Stage.PAID, activity, year)
    return sum(
        count_claimed_cost(claim.disallowed, claim.ore if claim.counts_on(None) else 0, _sum_on_claim(payments, claim))
        for claim in ledger.list_ever_at(Stage.CLAIMED, activity, year)
        if claim.disallowed and claim.is_in_doubt == in_doubt
    )


def sum_undecided(ledger: Ledger, year: int, activity: Activity) -> int:
    """Sum the disallowed costs of which the office has yet to say whether the latest report includes them."""
    return _sum_claimed_costs(ledger, year, activity, in_doubt=True)


def compute_year_cost(ledger: Ledger, year: int, activity: Activity) -> YearCost | None:
    """Return an initiative's cost, once accepted reports cover the whole year. ``ledger`` is the present one."""
    reported_to = ledger.reported_to(year, activity)
    if reported_to is None or reported_to < date(year, 12, 31) or sum_undecided(ledger, year, activity):
        return None
    return compute_cost_so_far(ledger, year, activity)


def compute_cost_so_far(ledger: Ledger, year: int, activity: Activity) -> YearCost:
    """Return the cost of as much of a year as the accepted reports cover."""
    used = ledger.total(Measure.USED, year, activity)
    reports = ledger.list_at(Stage.USED, activity, year)
    stated = sum(report.disallowed or 0 for report in reports)
    accepted = compute_accepted(used, stated + _sum_claimed_costs(ledger, year, activity, in_doubt=False))
    within_lines = accepted - sum(report.beyond_lines for report in reports)
    covered, assumed = _apply_unexplained_claims(ledger, year, activity, within_lines)
    return YearCost(used, accepted - covered, used - accepted + assumed, assumed, ledger.waived(year, activity))


def _apply_unexplained_claims(ledger: Ledger, year: int, activity: Activity, accepted: int) -> tuple[int, int]:
    """Return the accepted cost within the grant, and what claims from before 1.0.0 are assumed to disallow of it.

    They give no reason. So that closed years keep their cost, they count as they always have: by what was open at
    the year's end, less what was paid but not used.
    """
    payments = ledger.list_at(Stage.PAID, activity, year)
    returns = ledger.list_at(Stage.RETURNED, activity, year)
    limit = ledger.committed(year, activity)
    paid = ledger.total(Measure.PAID_FOR_YEAR, year, activity)
    open_at_year_end = 0
    for claim in ledger.list_ever_at(Stage.CLAIMED, activity, year):
        if claim.disallowed is None:
            repaid = _sum_on_claim(payments, claim)
            later = _sum_on_claim(payments, claim, after=year)
            open_at_year_end += max(claim.ore - repaid + later, 0) if claim.counts_on(None) else later
            limit += min(_sum_on_claim(returns, claim, after=year), later)
            paid += later
    covered = min(accepted, limit)
    return covered, max(open_at_year_end - max(paid - covered, 0), 0)
