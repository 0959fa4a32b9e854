"""Compute what an initiative costs the association in a year. In öre.

The cost is the amount that the owner has reported as used, less the costs that the office does not accept and those
beyond the grant, plus any debt that is waived. The office records the unaccepted (*disallowed*) costs on the report.

Earlier releases recorded them as repayment claims (återkrav), which still count. A claim made in release 1.0.0 stores
the disallowed amount. An older claim stores only the amount to repay: its ``disallowed`` is None and has to be
estimated. A withdrawn claim counts as far as it was repaid, and a repayment is a negative payment with a ``claim_id``.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Entry, Ledger, Measure, Stage
from app.funding.reports.domain.acceptance import compute_accepted, count_claimed_cost


@dataclass(frozen=True, slots=True)
class YearCost:
    """The steps from the amount that the owner has used to the association's cost, ``ore``."""

    used: int
    overspent: int  # accepted, but beyond the grant or a line of it
    disallowed: int
    assumed: int = 0  # the part of ``disallowed`` that is estimated from claims older than 1.0.0
    waived: int = 0  # paid in excess, and not claimed back

    @property
    def ore(self) -> int:
        return self.used - self.overspent - self.disallowed + self.waived


def _sum_for_claim(entries: Sequence[Entry], claim: Entry, after: int = 0) -> int:
    """Sum the entries that belong to a claim, as a positive amount. With ``after``, only those after that year."""
    of_claim = [entry for entry in entries if entry.claim_id == claim.claim_id]
    return abs(sum(entry.ore for entry in of_claim if entry.day and entry.day.year > after))


def _sum_claimed_costs(ledger: Ledger, year: int, activity: Activity, *, in_doubt: bool) -> int:
    """Sum the costs that claims from 1.0.0 disallow: either those that are ``in_doubt``, or the others.

    A claim is in doubt if a later report may already account for its cost, which would then be deducted twice.
    """
    payments = ledger.list_at(Stage.PAID, activity, year)
    total = 0
    for claim in ledger.list_ever_at(Stage.CLAIMED, activity, year):
        if claim.disallowed and claim.is_in_doubt == in_doubt:
            is_withdrawn = not claim.counts_on(None)  # None means now
            claimed = 0 if is_withdrawn else claim.ore
            total += count_claimed_cost(claim.disallowed, claimed, _sum_for_claim(payments, claim))
    return total


def sum_undecided(ledger: Ledger, year: int, activity: Activity) -> int:
    """Sum the disallowed costs of which the office has yet to say whether the latest report includes them."""
    return _sum_claimed_costs(ledger, year, activity, in_doubt=True)


def is_year_cost_known(ledger: Ledger, year: int, activity: Activity) -> bool:
    """Return whether accepted reports cover the whole year, and none of its disallowed costs is undecided."""
    reported_to = ledger.reported_to(year, activity)
    is_reported = reported_to is not None and reported_to >= date(year, 12, 31)
    return is_reported and not sum_undecided(ledger, year, activity)


def compute_year_cost(ledger: Ledger, year: int, activity: Activity) -> YearCost | None:
    """Return an initiative's cost for a whole year, once that is known. ``ledger`` is the present one."""
    return compute_cost_so_far(ledger, year, activity) if is_year_cost_known(ledger, year, activity) else None


def compute_cost_so_far(ledger: Ledger, year: int, activity: Activity) -> YearCost:
    """Return the cost of the part of a year that the accepted reports cover."""
    used = ledger.total(Measure.USED, year, activity)
    reports = ledger.list_at(Stage.USED, activity, year)
    disallowed = sum(report.disallowed or 0 for report in reports)
    disallowed += _sum_claimed_costs(ledger, year, activity, in_doubt=False)
    accepted = compute_accepted(used, disallowed)
    # The cost is capped first by each budget line, and then by the year's whole grant.
    within_lines = accepted - sum(report.beyond_lines for report in reports)
    within_grant, assumed = _apply_unexplained_claims(ledger, year, activity, within_lines)
    return YearCost(
        used=used,
        overspent=accepted - within_grant,
        disallowed=used - accepted + assumed,
        assumed=assumed,
        waived=ledger.waived(year, activity),
    )


def _apply_unexplained_claims(ledger: Ledger, year: int, activity: Activity, accepted: int) -> tuple[int, int]:
    """Return the accepted cost within the grant, and the part of it that claims older than 1.0.0 disallow.

    Those claims give no reason. The amount that was open on 31 December is taken to be unused money as far as there
    was any, and disallowed costs for the rest. Later repayments are added back, so that a closed year keeps its cost.
    """
    payments = ledger.list_at(Stage.PAID, activity, year)
    returns = ledger.list_at(Stage.RETURNED, activity, year)
    granted = ledger.committed(year, activity)
    paid = ledger.total(Measure.PAID_FOR_YEAR, year, activity)
    open_at_year_end = 0
    for claim in ledger.list_ever_at(Stage.CLAIMED, activity, year):
        if claim.disallowed is not None:  # from 1.0.0 or later
            continue
        repaid_later = _sum_for_claim(payments, claim, after=year)
        if claim.counts_on(None):
            repaid_by_year_end = _sum_for_claim(payments, claim) - repaid_later
            open_at_year_end += max(claim.ore - repaid_by_year_end, 0)
        else:  # withdrawn
            open_at_year_end += repaid_later
        # Restore the grant and the payments as they were on 31 December, before any later repayment reduced them.
        granted += min(_sum_for_claim(returns, claim, after=year), repaid_later)
        paid += repaid_later
    within_grant = min(accepted, granted)
    unused = max(paid - within_grant, 0)
    return within_grant, max(open_at_year_end - unused, 0)
