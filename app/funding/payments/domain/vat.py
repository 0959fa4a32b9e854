"""Moms passes the bank on top of an amount. It is no cost, and changes neither a grant nor a debt. Pure, in öre."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from fractions import Fraction
from typing import NamedTuple, Protocol

from app.funding.payments.domain import HIGHEST_VAT_PERCENT, validate_vat
from app.funding.payments.domain.debt import OpenClaim
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor


class Transfer(Protocol):
    """What the sums read of a payment."""

    @property
    def ore(self) -> int: ...
    @property
    def vat_ore(self) -> int: ...
    @property
    def gross_ore(self) -> int: ...
    @property
    def by_year(self) -> Mapping[int, int]: ...
    @property
    def paid_on(self) -> date | None: ...
    @property
    def struck_on(self) -> date | None: ...


class PaidSums(NamedTuple):
    """Payments less repayments: without moms, the moms, and what has left the bank."""

    ore: int
    vat_ore: int
    gross_ore: int


def sum_paid(payments: Iterable[Transfer]) -> PaidSums:
    """Sum the payments that are paid and not voided."""
    paid = [payment for payment in payments if payment.paid_on and not payment.struck_on]
    return PaidSums(
        sum(payment.ore for payment in paid),
        sum(payment.vat_ore for payment in paid),
        sum(payment.gross_ore for payment in paid),
    )


def format_with_vat(net_ore: int, vat_ore: int) -> str:
    """Return the amount to transfer: "12 500 kr (varav moms 2 500 kr)"."""
    vat = f" (varav moms {format_kronor(vat_ore)})" if vat_ore else ""
    return format_kronor(net_ore + vat_ore) + vat


def validate_returned_vat(
    vat_ore: int, net_ore: int, payments: Iterable[Transfer], claims: Iterable[OpenClaim] = ()
) -> None:
    """Refuse more moms on a claim or a repayment than its amount can carry, or than the owner still holds.

    A repayment may also bring the moms that earlier ones on the ``claims`` lacked.
    """
    if not vat_ore:
        return
    lacked = sum(max(claim.vat_ore - claim.ore * HIGHEST_VAT_PERCENT // 100, 0) for claim in claims)
    validate_vat(vat_ore, net_ore, extra_ore=lacked)
    paid_vat = sum_paid(payments).vat_ore
    if vat_ore > paid_vat:
        raise DomainError("payment.vat_not_paid", field="vat", paid=format_kronor(paid_vat))


def compute_vat_rates(payments: Iterable[Transfer]) -> dict[int, Fraction]:
    """Map each year that was paid with moms to its share. A payment for several years has the same share in each.

    Repayments and set-offs do not count: nothing says which year their moms is for.
    """
    paid, vat = Counter[int](), dict[int, Fraction]()
    for payment in payments:
        if payment.paid_on and not payment.struck_on and payment.ore > 0:
            years = +Counter(payment.by_year)
            paid += years
            for year, ore in years.items():
                vat[year] = vat.get(year, 0) + Fraction(payment.vat_ore * ore, years.total())
    return {year: min(ore / paid[year], Fraction(HIGHEST_VAT_PERCENT, 100)) for year, ore in vat.items() if ore}


def carry_over_vat(claims: Sequence[OpenClaim], years: Mapping[int, int], rates: Mapping[int, Fraction]) -> int:
    """Return the moms that a claim for these years keeps of those it replaces. Each year's follows its amount down."""
    old = sum((Counter(claim.years) for claim in claims), Counter[int]())
    still_claimed = {year: min(Fraction(years.get(year, 0), ore), Fraction(1)) for year, ore in old.items()}
    vat_ore = Fraction()
    for claim in claims:
        other_rate = Fraction(0 if claim.years.keys() & rates.keys() else 1)
        weights = {year: ore * rates.get(year, other_rate) for year, ore in claim.years.items() if ore}
        if total := sum(weights.values(), Fraction()):
            vat_ore += sum(claim.vat_ore * still_claimed[year] * weight / total for year, weight in weights.items())
        else:  # it is for a year whose amount is repaid
            vat_ore += claim.vat_ore
    return int(vat_ore)


def compute_added_vat(added: Mapping[int, int], rates: Mapping[int, Fraction]) -> int:
    return int(sum(ore * rates.get(year, 0) for year, ore in added.items()))
