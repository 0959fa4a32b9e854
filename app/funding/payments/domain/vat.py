"""VAT (moms) on payments, repayment claims and repayments. Pure, in öre.

VAT is transferred on top of an amount. It is not a cost, and changes neither the grant nor the debt. When a revised
decision replaces the open claims with a new one, the last three functions compute the new claim's VAT.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from fractions import Fraction
from typing import NamedTuple, Protocol

from app.funding.payments.domain.debt import OpenClaim
from app.funding.payments.domain.requests import HIGHEST_VAT_PERCENT, validate_vat
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor


class Transfer(Protocol):
    """The attributes of a payment that this module reads. A voided one has ``struck_on``."""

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
    """Payments less repayments: without VAT, the VAT, and both together."""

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
    """Refuse VAT on a claim or a repayment that exceeds the highest rate, or the VAT that the owner has been paid.

    A repayment may exceed the rate by the VAT that earlier repayments on the ``claims`` left out.
    """
    if not vat_ore:
        return
    # A claim's amounts are what remains to repay. Its VAT exceeds the rate if a part was repaid without VAT.
    left_out = sum(max(claim.vat_ore - claim.ore * HIGHEST_VAT_PERCENT // 100, 0) for claim in claims)
    validate_vat(vat_ore, net_ore, extra_ore=left_out)
    paid_vat = sum_paid(payments).vat_ore
    if vat_ore > paid_vat:
        raise DomainError("payment.vat_not_paid", field="vat", paid=format_kronor(paid_vat))


def compute_vat_rates(payments: Iterable[Transfer]) -> dict[int, Fraction]:
    """Map each year that was paid with VAT to its average rate. A payment for several years has one rate for all.

    Repayments and set-offs do not count: nothing says which year their VAT is for.
    """
    paid = Counter[int]()
    vat_by_year: dict[int, Fraction] = {}
    for payment in payments:
        if payment.paid_on and not payment.struck_on and payment.ore > 0:
            by_year = +Counter(payment.by_year)  # only the positive years
            paid += by_year
            for year, ore in by_year.items():
                vat_by_year[year] = vat_by_year.get(year, 0) + Fraction(payment.vat_ore * ore, by_year.total())
    highest_rate = Fraction(HIGHEST_VAT_PERCENT, 100)
    return {year: min(vat / paid[year], highest_rate) for year, vat in vat_by_year.items() if vat}


def carry_over_vat(claims: Sequence[OpenClaim], years: Mapping[int, int], rates: Mapping[int, Fraction]) -> int:
    """Return the VAT that a new claim, of ``years`` öre by year, keeps from the ``claims`` that it replaces.

    A claim stores one amount of VAT. That is divided over its years by amount times rate, or by amount alone if none of
    them has a rate. Each year's part then shrinks in proportion if less is claimed for that year.
    """
    claimed_before = sum((Counter(claim.years) for claim in claims), Counter[int]())
    kept_share = {year: min(Fraction(years.get(year, 0), ore), Fraction(1)) for year, ore in claimed_before.items()}
    vat_ore = Fraction()
    for claim in claims:
        has_rate = any(year in rates for year in claim.years)
        default_rate = Fraction(0 if has_rate else 1)
        weights = {year: ore * rates.get(year, default_rate) for year, ore in claim.years.items() if ore}
        if total := sum(weights.values(), Fraction()):
            vat_ore += sum(claim.vat_ore * kept_share[year] * weight / total for year, weight in weights.items())
        else:  # the VAT is for a year whose amount is already repaid
            vat_ore += claim.vat_ore
    return int(vat_ore)


def compute_added_vat(added: Mapping[int, int], rates: Mapping[int, Fraction]) -> int:
    """Return the VAT on the öre by which a new claim exceeds the replaced ones, at each year's rate."""
    return int(sum(ore * rates.get(year, 0) for year, ore in added.items()))
