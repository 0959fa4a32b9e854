"""Check a grant's new terms against the signed att-satser that they are to carry out. Pure.

The check catches slips in typing. It cannot understand the words, so a second person still reads them (rule DEC).
"""

import re
from collections.abc import Sequence
from datetime import date

from app.association.register.domain.amounts import list_named_amounts
from app.funding.applications.domain.grant_changes import Grant, compute_difference, sum_by_year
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
    "board_initiative.carried_out": "Att-satsen är redan angiven för insatsen, i ärende {number}.",
    "board_initiative.locked": (
        "Beslutet är låst eller har fått verkan. Det ändras genom en rättelse eller ett nytt beslut."
    ),
    "board_initiative.no_purpose": "Välj minst ett syfte.",
}
_BEFORE_END = r"(?:\b(?:till|till och med|t\.?o\.?m\.?)(?: den)? |\b(?:av)?sluta\b(?:(?! och |senast).)*)"
_AMOUNT = r"(?: högst| sammanlagt| totalt)?\s[\d\s.,]+\w+"
_RAISING = re.compile(r"ytterligare|\b(?:(?:ut)?öka|höja)\b")
_LOWERING = re.compile(r"\b(?:minska|sänka|reducera|dra ne[dr])\b")


def require_real_days(clauses: Sequence[str]) -> None:
    for words in list_impossible_days(clauses):
        raise DomainError("board_initiative.impossible_day", field="clause_positions", words=words)


def select_own_words(clause: str, name: str, other_names: Sequence[str]) -> str:
    """Return what follows a grant's name, if the att-sats has each grant's figures after its name; else all."""
    others = "|".join(map(re.escape, other_names))
    lead = re.split(f"{re.escape(name)}|{others}", clause)[0]
    own = re.search(rf"{re.escape(name)}(.*?\d.*?)(?={others}|$)", clause)
    return own[1] if own and not re.search(r"\d", lead) else clause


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
    """Refuse amounts that explain none of those which the att-satser name.

    "Minska med" and "ytterligare" name a difference, and "minska till" a new amount. Other words may name either.
    """
    difference = compute_difference(before, after)
    changed = {after.total - before.total, *difference.values(), *sum_by_year(difference).values()}
    amounts = {after.total, *after.amounts.values(), *sum_by_year(after.amounts).values()}
    changing = [clause for clause in clauses if _RAISING.search(clause) or _LOWERING.search(clause)]
    if named := _list_amounts_after(r"ytterligare\D{0,15}?|med", changing):
        explained = {abs(ore) for ore in changed if any(map((_RAISING if ore > 0 else _LOWERING).search, changing))}
    elif named := _list_amounts_after("till", changing):
        explained = amounts
    else:
        named, explained = list_named_amounts(clauses), {*map(abs, changed), *amounts}
    if named and explained.isdisjoint(named):
        raise DomainError("board_initiative.other_amount", named=join_words(map(format_kronor, named)))


def _list_amounts_after(word: str, clauses: Sequence[str]) -> list[int]:
    return list_named_amounts(found for clause in clauses for found in re.findall(rf"\b(?:{word}){_AMOUNT}", clause))
