"""Money: integer öre internally, Decimal kronor for input and output, never a float. Pure."""

from collections import Counter
from collections.abc import Iterable
from decimal import Decimal

from app.kernel.core.errors import DomainError

NBSP = "\u00a0"

SENTENCES = {"money.unreadable": "Skriv beloppet i kronor med siffror, till exempel 600 000 eller 1 250,50."}


def to_ore(kronor: Decimal) -> int:
    """Convert kronor to öre; raise DomainError for a fraction of an öre."""
    ore = kronor * 100
    if ore != ore.to_integral_value():
        raise DomainError("money.unreadable")
    return int(ore)


def to_kronor(ore: int) -> Decimal:
    return Decimal(ore) / 100


def format_kronor(ore: int, *, unit: bool = True) -> str:
    """Format öre as kronor with non-breaking spaces: "600 000 kr", "1 250,50 kr"."""
    whole, remainder = divmod(abs(ore), 100)
    text = f"{whole:,}".replace(",", NBSP)
    text = f"{text},{remainder:02d}" if remainder else text
    sign = "−" if ore < 0 else ""
    return f"{sign}{text}{NBSP}kr" if unit else f"{sign}{text}"


def sum_by_key[K](amounts: Iterable[tuple[K, int]]) -> Counter[K]:
    """Sum öre per key, in first-seen order. Unlike ``Counter.__add__``, keeps totals <= 0."""
    totals: Counter[K] = Counter()
    for key, ore in amounts:
        totals[key] += ore
    return totals
