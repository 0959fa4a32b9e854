"""Money: whole öre inside, Decimal kronor at the edges, never a float. Pure."""

from collections import Counter
from collections.abc import Iterable
from decimal import Decimal
from typing import TypeVar

from app.kernel.errors import DomainError

K = TypeVar("K")

HARD_SPACE = "\u00a0"

SENTENCES = {
    "money.unreadable": "Skriv beloppet i kronor med siffror, till exempel 600 000 eller 1 250,50.",
}


def to_ore(kronor: Decimal) -> int:
    """Return whole öre; raises DomainError when the amount has a part of an öre."""
    ore = kronor * 100
    if ore != ore.to_integral_value():
        raise DomainError("money.unreadable")
    return int(ore)


def to_kronor(ore: int) -> Decimal:
    """Return kronor as a Decimal with two decimals."""
    return Decimal(ore) / 100


def kronor(ore: int, *, unit: bool = True) -> str:
    """Write öre as Swedish kronor with hard spaces: "600 000 kr", "1 250,50 kr"."""
    whole, rest = divmod(abs(ore), 100)
    text = f"{whole:,}".replace(",", HARD_SPACE)
    text = f"{text},{rest:02d}" if rest else text
    sign = "−" if ore < 0 else ""
    return f"{sign}{text}{HARD_SPACE}kr" if unit else f"{sign}{text}"


def summed(amounts: Iterable[tuple[K, int]]) -> Counter[K]:
    """Add up öre by key, in the order that the keys come; nought and less are kept."""
    found: Counter[K] = Counter()
    for key, ore in amounts:
        found[key] += ore
    return found
