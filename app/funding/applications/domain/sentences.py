"""Sentences that several of an application's documents print. Pure."""

from collections.abc import Mapping

from app.kernel.core.money import format_kronor
from app.kernel.text.rich.notation import Block
from app.kernel.text.swedish import join_words


def stress_amount(before: str, ore: int, after: str) -> Block:
    """Return a paragraph for a Word template, with the amount in bold. The templates' field names are Swedish."""
    amount = format_kronor(ore)
    bold = {"fran": len(before), "till": len(before) + len(amount), "fet": True}
    return {"stycke": f"{before}{amount}{after}", "utseende": [bold]}


def format_years(years: Mapping[int, int]) -> str:
    """Format öre by year as "75 000 kr för 2017 och 50 000 kr för 2018"."""
    return join_words(f"{format_kronor(ore)} för {year}" for year, ore in sorted(years.items()) if ore)
