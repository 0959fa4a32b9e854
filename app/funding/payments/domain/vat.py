"""Moms passes the bank on top of an amount. It is no cost, and changes neither a grant nor a debt. Pure, in öre."""

from collections.abc import Iterable
from datetime import date
from typing import NamedTuple, Protocol

from app.funding.payments.domain import HIGHEST_VAT_PERCENT, validate_vat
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


def validate_returned_vat(vat_ore: int, net_ore: int, payments: Iterable[Transfer]) -> None:
    """Refuse more moms on a claim or a repayment than its amount can carry, or than the owner still holds."""
    if not vat_ore:
        return
    validate_vat(vat_ore, net_ore)
    paid_vat = sum_paid(payments).vat_ore
    if vat_ore > paid_vat:
        raise DomainError("payment.vat_not_paid", field="vat", paid=format_kronor(paid_vat))


def compute_vat_share(ore: int, paid: PaidSums) -> int:
    """Return the moms on a part of what is paid, in proportion and at most at the highest rate."""
    return min(paid.vat_ore * ore // paid.ore, ore * HIGHEST_VAT_PERCENT // 100) if min(ore, paid.ore) > 0 else 0


def carry_over_vat(vat_ore: int, claimed_ore: int, new_ore: int) -> int:
    """Return the moms of a claim that replaces another: in proportion if it is lower, and never more."""
    return vat_ore if new_ore >= claimed_ore else vat_ore * new_ore // claimed_ore
