"""Values and small checks for the review of a payment request, which one person checks and another approves. Pure."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import product

from app.funding.payments.domain.account import Key
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text.swedish import join_words

_INVOICE = re.compile(r"(faktura|fakt)?(nummer|nr)?0*(?P<number>\D*\d.*?)(\D{3,}?)??(?P<part>del.*)?")


@dataclass(frozen=True, slots=True)
class Review:
    """A reviewer's answers on the form."""

    conditions_version: int | None = None  # a checksum of the grant's conditions, if the reviewer confirmed them
    early_reason: str = ""  # why money for a later year is paid already


def describe_early_money(amounts: Mapping[Key, int], this_year: int) -> str:
    """Return "336 000 kr för 2028" for what is requested for later years, or ""."""
    by_year = sum_by_key((key.year, ore) for key, ore in amounts.items() if key.year > this_year)
    return join_words([f"{format_kronor(ore)} för {year}" for year, ore in sorted(by_year.items())])


def _parse_invoices(text: str) -> set[tuple[str, str]]:
    """Return (number, part) for each invoice in a text such as "Faktura nr 040117 del 2, F-108".

    A number is its letters and digits, without leading zeros or words after it, such as "kopia". "Saknas" is no number.
    """
    invoices = set()
    for invoice in re.split(r"[,;+&](?!\s*del)|\boch\b", text.casefold()):
        if match := _INVOICE.fullmatch("".join(filter(str.isalnum, invoice))):
            invoices.add((match["number"], match["part"] or ""))
    return invoices


def repeats_invoice(new: str, earlier: str) -> bool:
    """Return whether a text names an earlier invoice again, without stating another part of it (rule PAY)."""
    pairs = product(_parse_invoices(new), _parse_invoices(earlier))
    return any(number == old and part in {"", old_part} for (number, part), (old, old_part) in pairs)
