"""An owner's debt to the association, and its split over budget lines and repayment claims (rule BACK). Pure, in öre.

The debt is money that was paid but may not be kept. It is known for each budget line (a ``Key``), while a claim only
names years. So open claims are matched to lines: first within the years that they name, then anywhere. At the final
settlement, debt that no claim covers is set off against money that the owner could still request (``account.left``).

Amounts by line are ``Counter`` objects: ``a - b`` and ``+a`` drop the lines that are not positive, and ``a & b`` takes
the smaller amount of each line.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from app.funding.payments.domain.account import Account, GrantedPart, Key, compute_set_off
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor


class OpenClaim(NamedTuple):
    """What remains to be repaid on a claim, in all and for each year that it concerns."""

    claim_id: int
    ore: int
    years: Mapping[int, int]
    vat_ore: int = 0


@dataclass(frozen=True, slots=True)
class Debt:
    """An initiative's balances together with its open claims."""

    account: Account
    claims: Sequence[OpenClaim]

    @property
    def owed(self) -> int:
        return self.account.owed

    @property
    def claimed(self) -> int:
        return sum(claim.ore for claim in self.claims)

    @property
    def waived(self) -> int:
        return sum(line.waived_excess for line in self.account.lines)

    @property
    def unclaimed(self) -> int:
        """The öre that are owed, and neither claimed nor waived."""
        return max(self.owed - self.claimed, 0)

    @property
    def claimed_by_line(self) -> Counter[Key]:
        """The part of each line's debt that the open claims cover."""
        owed = {line.key: line.owed for line in self.account.lines}
        return sum(_share_among_claims(owed, self.claims).values(), Counter[Key]())

    @property
    def after_claims(self) -> Account:
        """The account as it will be when the open claims have paid off what they can of the debt."""
        return self.account.with_repaid(self.claimed_by_line)

    @property
    def set_off(self) -> int:
        """The öre that a settlement sets off. Claimed debt is left out, so that it is not collected twice."""
        return min(self.unclaimed, self.account.left)

    @property
    def deductible(self) -> int:
        """The öre that the office can set off before the final report, instead of claiming them."""
        account = self.account
        return 0 if account.is_final or account.unknown or account.undecided else self.set_off

    @property
    def net_left(self) -> int:
        """The requestable öre after the set-off."""
        return self.account.left - self.set_off

    def explain_claim(self, ore: int) -> list[tuple[str, int]]:
        """List the (label, öre) rows that lead from the final report to a new claim; none if all is claimed."""
        if not self.unclaimed:
            return []
        account = self.account
        reimbursed = account.paid - self.owed - self.waived
        accepted = sum(line.used or 0 for line in account.lines)  # ``used`` is the final report's accepted cost
        deductions = [
            ("Avgår, godtas inte", account.disallowed),
            ("Avgår, utöver budgeten för en kostnad", accepted - reimbursed),
        ]
        adjustments = [
            ("Avgår, efterskänkt", self.waived),
            ("Avgår, redan återkrävt", self.claimed),
            ("Tillkommer enligt skälet ovan", ore - self.unclaimed),
        ]
        return [
            ("Använt enligt slutrapporten", sum(line.reported for line in account.lines)),
            *((label, amount) for label, amount in deductions if amount),
            ("Förbundet ersätter", reimbursed),
            ("Utbetalt, efter återbetalningar", account.paid),
            ("Avgår, det som förbundet ersätter", reimbursed),
            *((label, amount) for label, amount in adjustments if amount),
            ("Att återbetala", ore),
        ]

    def list_set_off_parts(self) -> list[GrantedPart]:
        """List the amounts that move the set-off from the lines with a debt to lines with requestable money."""
        return compute_set_off(self.account, self.allocate_unclaimed(self.set_off))

    def allocate_unclaimed(self, ore: int) -> Counter[Key]:
        """Split an amount over the lines that no claim covers, oldest year first."""
        return _take(ore, {line.key: line.owed for line in self.after_claims.lines})


def _take(ore: int, available: Mapping[Key, int], first_years: Collection[int] = ()) -> Counter[Key]:
    """Draw an amount from lines in order, those of ``first_years`` before the others."""
    shares = Counter[Key]()
    for key in sorted(available, key=lambda key: key.year not in first_years):
        shares[key] = min(ore - shares.total(), available[key])
    return +shares


def _share_among_claims(amounts: Mapping[Key, int], claims: Sequence[OpenClaim]) -> dict[int | None, Counter[Key]]:
    """Divide the lines' amounts among the claims, and return each claim's share by its id."""
    remaining = +Counter(amounts)
    shares = {claim.claim_id: Counter[Key]() for claim in claims}
    for claim in claims:  # first, each takes from the years that it names
        for year, ore in claim.years.items():
            lacking = claim.ore - shares[claim.claim_id].total()
            of_year = {key: left for key, left in remaining.items() if key.year == year}
            shares[claim.claim_id] += _take(min(ore, lacking), of_year)
        remaining -= shares[claim.claim_id]
    for claim in claims:  # then from any year
        lacking = claim.ore - shares[claim.claim_id].total()
        extra = _take(lacking, remaining, first_years=claim.years)
        shares[claim.claim_id] += extra
        remaining -= extra
    return {claim_id: share for claim_id, share in shares.items() if share}


def validate_repaid_lines(debt: Debt, amounts: Mapping[Key, int]) -> None:
    """Refuse a repayment on the wrong line: one that pays off a claim but leaves the debt on another line."""
    # ``claimed_costs`` were disallowed by claims of release 1.0.0, which stored a year but no line. Klubba has guessed
    # their lines, and so cannot say that the office's choice of line is wrong.
    if debt.account.claimed_costs:
        return
    after = debt.account.with_repaid(amounts)
    still_claimed = max(debt.claimed - sum(amounts.values()), 0)
    unclaimed_after = after.owed - still_claimed
    if unclaimed_after <= debt.unclaimed:  # the debt has shrunk at least as much as the claims
        return
    # Find a line that would still have a debt, in a year that the repayment or its claims concern.
    years = {key.year for key, ore in amounts.items() if ore}
    repaid_by_claim = split_repayment(amounts, debt.claims)
    for claim in debt.claims:
        if claim.claim_id in repaid_by_claim:
            years.update(year for year, ore in claim.years.items() if ore)
    for line in after.lines:
        if line.owed and line.key.year in years:
            owed = format_kronor(debt.account.get_line(line.key).owed)
            raise DomainError("payment.repaid_line", field=line.key.field, line=line.key, owed=owed)


def split_repayment(amounts: Mapping[Key, int], claims: Sequence[OpenClaim]) -> dict[int | None, Counter[Key]]:
    """Split a repayment among the open claims, by claim id.

    Claims for the repaid years come first, then one of exactly the amount, then the oldest. The last claim that gets
    anything also gets any surplus. Without such a claim, the surplus has the key None.
    """
    repaid = +Counter(amounts)
    years = {key.year for key in repaid}
    by_priority = sorted(claims, key=lambda claim: (years.isdisjoint(claim.years), claim.ore != repaid.total()))
    shares = _share_among_claims(repaid, by_priority)
    surplus = repaid - sum(shares.values(), Counter[Key]())
    last_id = next(reversed(shares), None)
    return shares | {last_id: shares.get(last_id, Counter()) + surplus}


def split_repaid_vat(vat_ore: int, claim_ids: Sequence[int | None], claims: Sequence[OpenClaim]) -> list[int]:
    """Split a repayment's VAT: each of ``claim_ids`` gets up to its claimed VAT, and the last one gets the rest."""
    claimed_vat: dict[int | None, int] = {claim.claim_id: claim.vat_ore for claim in claims}
    shares: list[int] = []
    for claim_id in claim_ids[:-1]:
        shares.append(min(claimed_vat[claim_id], vat_ore - sum(shares)))
    return [*shares, vat_ore - sum(shares)]
