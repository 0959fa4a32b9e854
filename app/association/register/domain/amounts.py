"""Amounts that free text names beside a ruling. They warn a person, and decide nothing. Pure."""

import re
from collections.abc import Iterable
from decimal import Decimal

from app.association.register.domain.rulings import MatterRuling
from app.association.register.domain.wording import word_as_release_3
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import join_words

_AMOUNT = re.compile(
    r"(?<![\d,.])([0-9]{1,3}(?:[\s.][0-9]{3}){1,4}|[0-9]{1,15})(?:,([0-9]{1,2}))?\s?(kr|kronor|tkr|mkr|mnkr)\b",
    re.IGNORECASE,
)
_ORE = {"tkr": 100_000, "mkr": 100_000_000, "mnkr": 100_000_000}


def list_named_amounts(texts: Iterable[str]) -> list[int]:
    """List the amounts in kronor that texts name, in öre and without repeats."""
    amounts = (
        int(Decimal(f"{re.sub(r'[^0-9]', '', whole)}.{decimals}") * _ORE.get(unit.lower(), 100))
        for text in texts
        for whole, decimals, unit in _AMOUNT.findall(text)
    )
    return list(dict.fromkeys(amounts))


def sum_terms(ruling: MatterRuling) -> int:
    return sum(value for value in ruling.terms.values() if isinstance(value, int))


def list_other_amounts(texts: Iterable[str], ruling: MatterRuling) -> list[int]:
    """List the amounts that texts name, and that are neither in the ruling nor its sum."""
    # The reasons for a partial grant may name the very amount that it refuses.
    granting = word_as_release_3(ruling.clauses, str(ruling.terms.get("reasons") or ""))
    own = {*list_named_amounts(granting), *ruling.terms.values(), sum_terms(ruling)}
    return [ore for ore in list_named_amounts(texts) if ore not in own]


def describe_other_amounts(texts: Iterable[str], ruling: MatterRuling) -> str:
    """Return "Texten nämner 500 000 kr, men beslutet gäller 770 000 kr.", or ""."""
    named = join_words([format_kronor(ore) for ore in list_other_amounts(texts, ruling)])
    if not named:
        return ""
    if total := sum_terms(ruling):
        return f"Texten nämner {named}, men beslutet gäller {format_kronor(total)}."
    return f"Texten nämner {named}, som inte står i beslutet."
