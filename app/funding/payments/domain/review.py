"""Values and small checks for the review of a payment request, which one person checks and another approves. Pure."""

from collections.abc import Mapping
from dataclasses import dataclass

from app.funding.payments.domain.account import Key
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text.swedish import join_words


@dataclass(frozen=True, slots=True)
class Review:
    """A reviewer's answers on the form."""

    conditions_version: int | None = None  # a checksum of the grant's conditions, if the reviewer confirmed them
    early_reason: str = ""  # why money for a later year is paid already


def describe_early_money(amounts: Mapping[Key, int], this_year: int) -> str:
    """Return "336 000 kr för 2028" for what is requested for later years, or ""."""
    by_year = sum_by_key((key.year, ore) for key, ore in amounts.items() if key.year > this_year)
    return join_words([f"{format_kronor(ore)} för {year}" for year, ore in sorted(by_year.items())])


def is_same_invoice(first: str, second: str) -> bool:
    """Compare two invoice numbers by their letters and digits. A missing number matches nothing."""
    first = "".join(filter(str.isalnum, first)).casefold()
    second = "".join(filter(str.isalnum, second)).casefold()
    return bool(first) and first == second
