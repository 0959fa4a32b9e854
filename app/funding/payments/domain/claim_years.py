"""Which years a claim concerns, after repayments and revised decisions (rule BACK). Pure, in öre by year."""

from collections import Counter
from collections.abc import Mapping, Sequence

from app.funding.payments.domain.account import Account, allocate_claim, revise_claim
from app.funding.payments.domain.debt import OpenClaim


def follow_repayments(claim: Mapping[int, int], repaid: Mapping[int, int]) -> Counter[int]:
    """Move a claim's unpaid parts to the years that more is repaid for than it asked. Its total stays."""
    unpaid, beyond = Counter(claim) - Counter(repaid), Counter(repaid) - Counter(claim)
    moved = min(unpaid.total(), beyond.total())
    return Counter(claim) - _take_oldest(moved, unpaid) + _take_oldest(moved, beyond)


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
    """Return the claim that replaces the open ones when a decision changes the debt; None if they stand.

    What a cut leaves paid above a year's grant is claimed even if it was owed already, as unused or not accepted (I2).
    """
    above_grant = _sum_owed_above_grant(after)
    least = Counter({year: above_grant[year] for year in above_grant - _sum_owed_above_grant(before)})
    if not all(claim.years for claim in claims):  # from before claims had years
        total = sum(claim.ore for claim in claims)
        ore = max(revise_claim(total, before.owed, after.owed), least.total())
        return None if ore == total else allocate_claim(after, ore)
    owed_before, owed = Counter(before.owed_by_year), Counter(after.owed_by_year)
    claimed = follow_repayments(sum_claimed_by_year(claims, after), owed_before)
    revised = Counter({year: revise_claim(claimed[year], owed_before[year], owed[year]) for year in claimed | owed})
    revised |= least
    return None if revised == claimed else dict(sorted((revised & Counter(after.paid_by_year)).items()))
