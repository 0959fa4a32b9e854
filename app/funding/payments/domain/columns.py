"""Column totals for the tables of an initiative's money, on pages and in documents. Pure, in öre."""

from collections.abc import Sequence

from app.funding.ledger.domain.balance import YearBalance
from app.funding.payments.domain.account import LineAccount
from app.funding.payments.domain.years import YearAccount

# The amount paid, and the two amounts that are computed from it: the remaining budget and a ``YearBalance``'s balance.
_DEPEND_ON_EARLIER_PAYMENTS = {"paid", "free", "ore"}


def sum_column(lines: Sequence[LineAccount | YearAccount | YearBalance], column: str) -> int | None:
    """Sum the attribute ``column`` of the lines.

    A line is ``unknown`` until the office has entered the payments that were made before Klubba recorded them. A sum
    that depends on those payments is None, which the page prints as "Okänt".
    """
    if column in _DEPEND_ON_EARLIER_PAYMENTS and any(line.unknown for line in lines):
        return None
    return sum(getattr(line, column) or 0 for line in lines)
