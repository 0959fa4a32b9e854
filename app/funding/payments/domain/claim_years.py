"""Split repayment claims (återkrav) by the year that they concern (rule BACK). Pure.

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
    """Sum what is left of the claims. If one names no year, they are all split as a new claim would be."""
    if all(claim.years for claim in claims):
        return sum((Counter(claim.years) for claim in claims), Counter[int]())
    return Counter(allocate_claim(account, sum(claim.ore for claim in claims)))


def _sum_owed_above_grant(account: Account) -> Counter[int]:
    sums = Counter[int]()
    for line in account.lines:
        sums[line.key.year] += line.paid - line.in_force - line.waived
    return +sums


def revise_claims(claims: Sequence[OpenClaim], before: Account, after: Account) -> dict[int, int] | None:
    """Return the claim that replaces the open ones when a decision changes the debt, or None if they stand.

    Each year's claim follows the change in that year's debt, but never exceeds its payments. If a cut leaves more paid
    than is granted, at least that much is claimed, even if it was already owed as unused or refused (invariant I2).
    """
    above_grant = _sum_owed_above_grant(after)
    cut_years = above_grant - _sum_owed_above_grant(before)
    minimum = Counter({year: above_grant[year] for year in cut_years})
    if not all(claim.years for claim in claims):  # from before claims had years
        total = sum(claim.ore for claim in claims)
        ore = max(revise_claim(total, before.owed, after.owed), minimum.total())
        return None if ore == total else allocate_claim(after, ore)

    owed_before = Counter(before.owed_by_year)
    owed = Counter(after.owed_by_year)
    # The claims are first moved to the years in which the debt actually is.
    claimed = follow_repayments(sum_claimed_by_year(claims, after), owed_before)
    revised = Counter({year: revise_claim(claimed[year], owed_before[year], owed[year]) for year in claimed | owed})
    revised |= minimum
    if revised == claimed:
        return None
    within_paid = revised & Counter(after.paid_by_year)
    return dict(sorted(within_paid.items()))
