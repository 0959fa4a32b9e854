"""Split repayment claims (återkrav) by the year that they concern (rule BACK). Pure.

A claim asks the owner of an initiative to pay money back. Grants are accounted for by year, and so are claims.
The split changes when the owner repays for another year than was claimed, or when a decision is revised. Amounts are
``Counter`` objects of öre by year: ``a - b`` drops the years that are not positive, ``a | b`` takes the larger amount
of each year, and ``a & b`` the smaller.
"""

from collections import Counter
from collections.abc import Mapping, Sequence

from app.funding.payments.domain.account import Account, allocate_claim, revise_claim
from app.funding.payments.domain.debt import OpenClaim


def follow_repayments(claim: Mapping[int, int], repaid: Mapping[int, int]) -> Counter[int]:
    """Return a claim with its unpaid parts moved to the years for which more was repaid than claimed."""
    unpaid = Counter(claim) - Counter(repaid)
    overpaid = Counter(repaid) - Counter(claim)
    moved = min(unpaid.total(), overpaid.total())
    return Counter(claim) - _take_oldest(moved, unpaid) + _take_oldest(moved, overpaid)


def _take_oldest(ore: int, available: Mapping[int, int]) -> Counter[int]:
    shares = Counter[int]()
    for year in sorted(available):
        shares[year] = min(ore - shares.total(), available[year])
    return shares


def sum_claimed_by_year(claims: Sequence[OpenClaim], account: Account) -> Counter[int]:
    """Sum what remains of the claims. If an old one stores only a total, all are split as a new claim would be."""
    if all(claim.years for claim in claims):
        return sum((Counter(claim.years) for claim in claims), Counter[int]())
    return Counter(allocate_claim(account, sum(claim.ore for claim in claims)))


def _sum_owed_above_grant(account: Account) -> Counter[int]:
    """Sum, by year, the payments that exceed the grant and are not waived."""
    sums = Counter[int]()
    for line in account.lines:
        sums[line.key.year] += line.paid - line.in_force - line.waived  # ``in_force`` is the present budget
    return +sums  # only the positive years


def revise_claims(claims: Sequence[OpenClaim], before: Account, after: Account) -> dict[int, int] | None:
    """Return the claim that replaces the open ones when a decision changes the debt, or None if they stay as they are.

    ``before`` and ``after`` are the account without and with the decision. Where a year's debt has grown, all of it is
    claimed; where it has shrunk, the claim shrinks by as much. In a year that the decision cuts, at least the payments
    above the new grant are claimed, even if the debt is unchanged (I2 in docs/reference/invariants.md). No year's claim
    exceeds its payments.
    """
    above_grant = _sum_owed_above_grant(after)
    cut_years = (above_grant - _sum_owed_above_grant(before)).keys()
    minimum = Counter({year: above_grant[year] for year in cut_years})
    if not all(claim.years for claim in claims):  # an old claim names no years, so only the total can be revised
        total = sum(claim.ore for claim in claims)
        ore = max(revise_claim(total, before.owed, after.owed), minimum.total())
        return None if ore == total else allocate_claim(after, ore)

    owed_before = Counter(before.owed_by_year)
    owed = Counter(after.owed_by_year)
    # First move the claims to the years in which the debt is, as if the debt were a repayment of them.
    claimed = follow_repayments(sum_claimed_by_year(claims, after), owed_before)
    revised = Counter({year: revise_claim(claimed[year], owed_before[year], owed[year]) for year in claimed | owed})
    revised |= minimum
    if revised == claimed:
        return None
    within_paid = revised & Counter(after.paid_by_year)
    return dict(sorted(within_paid.items()))
