"""What an initiative costs the association in a year, from its reports and the claims on it. In öre."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import groupby

from app.funding.ledger.domain import Entry, Ledger, Measure, Stage
from app.funding.ledger.domain.activities import Activity


@dataclass(frozen=True, slots=True)
class YearCost:
    """The way from what an owner has used in a year to what that costs the association."""

    used: int
    overspent: int  # beyond the grant
    disallowed: int  # claimed back for costs that the reports still include

    @property
    def ore(self) -> int:
        return self.used - self.overspent - self.disallowed


@dataclass(frozen=True, slots=True)
class _Claim:
    """One claim's part in a year's cost."""

    ore: int  # of a withdrawn claim, what was repaid
    repaid: int
    returned: int  # to the frame, of what was repaid
    disallowed: int
    stated_on: date | None = None  # None for a claim that does not state what is disallowed


def _iter_claims(ledger: Ledger, year: int, activity: Activity) -> Iterator[_Claim]:
    """Yield the claims that stand or have a repayment, oldest first.

    One that does not state what is disallowed counts only by what was open at the year's end, all of which may be.
    """
    standing = {entry.claim_id: entry.ore for entry in ledger.list_at(Stage.CLAIMED, activity, year)}
    payments, returns = (ledger.list_at(stage, activity, year) for stage in (Stage.PAID, Stage.RETURNED))
    claim_ids = sorted(filter(None, {*standing, *(entry.claim_id for entry in payments)}))
    history = ledger.list_ever_at(Stage.CLAIMED, activity, year) if claim_ids else []
    for claim_id in claim_ids:
        repaid, returned = _sum_on_claim(payments, claim_id), _sum_on_claim(returns, claim_id)
        claim = next((entry for entry in history if entry.claim_id == claim_id), None)
        if claim and claim.disallowed is not None:
            ore = max(standing.get(claim_id, 0), repaid)
            yield _Claim(ore, repaid, returned, min(claim.disallowed, ore), claim.day)
        else:
            later = _sum_on_claim(payments, claim_id, after=year)
            ore = max(standing.get(claim_id, repaid) - repaid + later, 0)
            yield _Claim(ore, later, min(_sum_on_claim(returns, claim_id, after=year), later), ore)


def _sum_on_claim(entries: Sequence[Entry], claim_id: int, after: int = 0) -> int:
    """Sum the repayments on a claim, or the returns that followed them, optionally only those after a year."""
    return abs(sum(e.ore for e in entries if e.claim_id == claim_id and e.day and e.day.year > after))


def _sum_lowered_since(reports: Sequence[Entry], day: date, cap: int) -> int:
    """Sum what the owner has taken out of the accepted reports after a day, within the cap."""
    first = max(sum(1 for report in reports if report.known_on and report.known_on <= day) - 1, 0)
    lowered = latest = 0
    for _, versions in groupby(reports[first:], key=lambda report: report.covers_to):
        amounts = [min(version.ore, cap) for version in versions]
        lowered += max(latest, amounts[0], amounts[-1]) - amounts[-1]
        latest = amounts[-1]
    return lowered


def _sum_still_reported(ledger: Ledger, year: int, activity: Activity, claims: Sequence[_Claim], cap: int) -> int:
    """Sum the disallowed costs, less those that the owner has left out by lowering a report after their claim."""
    stated = [(claim.stated_on, claim.disallowed) for claim in claims if claim.stated_on]
    reports = ledger.list_ever_at(Stage.USED, activity, year) if stated else []
    remainders = [
        sum(ore for _, ore in stated[place:]) - _sum_lowered_since(reports, day, cap)
        for place, (day, _) in enumerate(stated)
    ]
    return max([0, *remainders]) + sum(claim.disallowed for claim in claims if not claim.stated_on)


def compute_year_cost(ledger: Ledger, year: int, activity: Activity) -> YearCost | None:
    """Return an initiative's cost, once accepted reports cover the whole year. ``ledger`` is the present one."""
    reported_to = ledger.reported_to(year, activity)
    if reported_to is None or reported_to < date(year, 12, 31):
        return None
    used, claims = ledger.total(Measure.USED, year, activity), list(_iter_claims(ledger, year, activity))
    limit = ledger.committed(year, activity) + sum(claim.returned for claim in claims if not claim.stated_on)
    # A disallowed cost that has returned to the frame is deducted by its claim, and must not lower the cap as well.
    cap = limit + sum(min(claim.returned, claim.disallowed) for claim in claims if claim.stated_on)
    covered = min(used, cap)
    paid = ledger.total(Measure.PAID_FOR_YEAR, year, activity) + sum(claim.repaid for claim in claims)
    beyond_unused = max(sum(claim.ore for claim in claims) - max(paid - covered, 0), 0)
    disallowed = min(_sum_still_reported(ledger, year, activity, claims, cap), beyond_unused)
    return YearCost(used, used - min(covered, limit + disallowed), disallowed)
