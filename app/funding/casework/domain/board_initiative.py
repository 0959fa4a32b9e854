"""Check a grant's new terms against the signed att-satser that they are to carry out. Pure.

The check catches slips in typing. It cannot understand the words, so a second person still reads them (rule DEC).
"""

import re
from collections.abc import Sequence
from datetime import date

from app.association.register.domain.amounts import list_named_amounts
from app.funding.applications.domain.changes import Grant, compute_difference, sum_by_year
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text.named_days import find_named_days, list_impossible_days
from app.kernel.text.swedish import join_words

SENTENCES = {
    "board_initiative.no_clause": "Välj de att-satser som gäller insatsen.",
    "board_initiative.impossible_day": (
        "Datumet {words} i att-satsen finns inte. Rätta protokollet med en rättelse, och ange sedan ändringen."
    ),
    "board_initiative.other_day": "Att-satsen anger {words}. Ange den dagen, eller rätta först protokollet.",
    "board_initiative.other_amount": (
        "Att-satsen nämner {named}, som inte stämmer med beloppen. Skriv varje års hela belopp så som det ska bli."
    ),
    "board_initiative.locked": (
        "Beslutet är låst eller har fått verkan. Det ändras genom en rättelse eller ett nytt beslut."
    ),
    "board_initiative.no_purpose": "Välj minst ett syfte.",
}
_BEFORE_END = r"(?:\b(?:till|till och med|t\.?o\.?m\.?)(?: den)? |\b(?:av)?sluta\b(?:(?! och |senast).)*)"
_INCREASE = re.compile(r"ytterligare\D{1,15}[\d\s.,]+\w+")


def require_real_days(clauses: Sequence[str]) -> None:
    for words in list_impossible_days(clauses):
        raise DomainError("board_initiative.impossible_day", field="clause_positions", words=words)


def require_named_end(clauses: Sequence[str], before: Grant, after: Grant, decided_on: date) -> None:
    """Refuse another last day than the att-satser give, if they give one."""
    ends = {
        day: words
        for clause in clauses
        for day, words in find_named_days([clause], not_before=decided_on).items()
        if re.search(_BEFORE_END + re.escape(words), clause) and day not in {before.starts_on, after.starts_on}
    }
    if ends and after.ends_on not in ends:
        raise DomainError("board_initiative.other_day", field="ends_on", words=join_words(ends.values()))


def require_named_amount(clauses: Sequence[str], before: Grant, after: Grant) -> None:
    """Refuse amounts that explain none of those which the att-satser name. "Ytterligare" names an increase."""
    difference = compute_difference(before, after)
    changed = {after.total - before.total, *difference.values(), *sum_by_year(difference).values()}
    named = list_named_amounts(words for clause in clauses for words in _INCREASE.findall(clause))
    explained = changed
    if not named:
        named = list_named_amounts(clauses)
        explained = {*map(abs, changed), after.total, *after.amounts.values(), *sum_by_year(after.amounts).values()}
    if named and explained.isdisjoint(named):
        raise DomainError("board_initiative.other_amount", named=join_words(map(format_kronor, named)))
