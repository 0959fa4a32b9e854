"""The sums in the tables of an initiative's money. Pure, in öre."""

from collections.abc import Sequence

from app.funding.ledger.domain.balance import YearBalance
from app.funding.payments.domain.account import LineAccount
from app.funding.payments.domain.years import YearAccount

_DEPEND_ON_EARLIER_PAYMENTS = {"paid", "free", "ore"}


def sum_column(lines: Sequence[LineAccount | YearAccount | YearBalance], column: str) -> int | None:
    """Sum the attribute ``column`` of the lines.

    Return None if it depends on earlier payments that the office has yet to enter, so that the page prints "Okänt".
    """
    if column in _DEPEND_ON_EARLIER_PAYMENTS and any(line.unknown for line in lines):
        return None
    return sum(getattr(line, column) or 0 for line in lines)
