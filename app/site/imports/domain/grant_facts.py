"""Parse a grant's yearly amounts, decision and case number from text. Pure."""

import re
from dataclasses import dataclass, field
from datetime import date

from app.kernel.text import parsing
from app.site.imports.domain import times
from app.site.imports.domain.source import SourceCell

Amount = tuple[int | None, int | str]
"""A calendar year, if one is named, and öre or the text that could not be read as such."""

SMALLEST_GRANT = 500_000  # öre

_PROPER = r"[A-ZÅÄÖ][\w-]+"
A_PARTY = re.compile(
    rf"{_PROPER} (?:kommun|stad)\b|Region {_PROPER}|Arbetsförmedlingen|Försäkringskassan"
)
_UNITS = r"tkr|kkr|ksek|tsek|mkr|mnkr|msek|tusen(?:tals?)?|miljon(?:er)?"
_MONEY = re.compile(
    r"(?<![\d,.])(?:(?:\d{1,3}(?:[ .]\d{3})+|\d+)(?:[,.]\d+)?"
    rf" ?(?:(?:{_UNITS})\b(?: kr(?:onor)?\b)?|(?:kr|kronor|sek)\b|:-)"
    r"|\d{1,3}(?: \d{3})+(?!\d))",
    re.IGNORECASE,
)
_UNIT = re.compile(rf"\b(?:{_UNITS})\b", re.IGNORECASE)
_A_SUM = re.compile(r"\b(?:total\w*|sammanlagt|summa|tillsammans)\W*(?:\w+ )?$", re.IGNORECASE)
_NOT_OURS = re.compile(r"\b(?:sökt\w*|utbetal\w*|förbruk\w*)\W*(?:\w+ )?$", re.IGNORECASE)
_YEARLY = re.compile(r"per år|/ ?år\b|årligen|om året|vardera", re.IGNORECASE)
_CASE = re.compile(
    r"\b(?:dnr|diarienr|diarienummer|ärende(?:nr|nummer)?)\b[.:\s]*"
    r"((?-i:[A-ZÅÄÖ]{1,6}[ .-]?)?\d+(?:[-/:.]\d+)*)",
    re.IGNORECASE,
)
_PARAGRAPH = re.compile(
    r"(?:§|\b(?:paragraf|punkt|pkt\b\.?|p\.))[:\s]*(?:20\d\d[/:])?(\d+)(?:[/:]\d+)?"
    r"|(?<![-/.:\d])(\d{1,3})\s?§(?![:\s]*\d)",
    re.IGNORECASE,
)
_DELEGATED = re.compile(r"deleg|\bdel\b\.|ordförande|\bordf\b|förbundschef", re.IGNORECASE)
_IN_A_LIST = re.compile(r"och|samt|för|år|under|varav|totalt|beviljat|belopp|budget")
_DECIDED = re.compile(r"beslut|styrelse|bevilja|delega", re.IGNORECASE)


@dataclass(slots=True)
class Facts:
    """What has been parsed of one initiative; a date left as text could not be parsed."""

    name: str = ""
    owner: str = ""
    amounts: list[Amount] = field(default_factory=list)
    starts_on: date | str = ""
    ends_on: date | str = ""
    decided_on: date | str = ""
    paragraph: str = ""
    delegated: bool = False
    case: str = ""
    direction: str = ""
    omitted: str = ""  # why it is left out unless chosen
    doubt: str = ""  # about its amounts
    read: str = ""
    where: str = ""
    cells: list[SourceCell] = field(default_factory=list)  # that it was read from

    @property
    def years(self) -> range:
        """Return the calendar years of its period; none when that is not known."""
        if isinstance(self.starts_on, date) and isinstance(self.ends_on, date):
            return range(self.starts_on.year, self.ends_on.year + 1)
        return range(0)


def unit_in(*texts: str) -> str:
    """Return "tkr" or "mkr" from the first text that names a unit, else ""."""
    for text in texts:
        if found := _UNIT.search(text):
            return "mkr" if found[0].lower().startswith("m") else "tkr"
        if re.search(r"\b(?:kr|kronor|sek)\b", text, re.IGNORECASE):
            break
    return ""


def ore(text: str, unit: str = "") -> int | str:
    """Parse an amount to öre, or return the text; ``unit`` applies to a bare number."""
    return times.or_text(
        parsing.parse_ore, f"{text} {unit}" if unit and text[-1].isdigit() else text
    )


def may_be_grant(text: str, unit: str) -> bool:
    """Say whether a bare number is large enough to be a grant, and not a count or a §."""
    amount = ore(text, unit)
    return isinstance(amount, int) and amount >= SMALLEST_GRANT


def to_kronor(amount: int) -> float:
    """Return öre as kronor for JSON, with whole kronor as a whole number."""
    return amount / 100 if amount % 100 else amount // 100


def has_money(text: str) -> bool:
    return _MONEY.search(text) is not None


def has_words_between(text: str) -> bool:
    """Say whether the amounts are separated by more than the words of a list of years."""
    between = " ".join(_MONEY.split(text)[1:-1])
    return not all(map(_IN_A_LIST.fullmatch, re.findall(r"[^\W\d]+", between.lower())))


def first_fact(text: str) -> int:
    """Return the index of the first date, amount, § or case number, else the length."""
    found = (one.search(text) for one in (times.PERIOD, times.DAY, _MONEY, _PARAGRAPH, _CASE))
    return min((one.start() for one in found if one), default=len(text))


def _without(text: str, found: re.Match[str]) -> str:
    return f"{text[: found.start()]};{text[found.end() :]}"


def take_decision(facts: Facts, text: str) -> str:
    """Store the case number, § and delegation in ``facts``; return the remaining text."""
    if found := _CASE.search(text):
        facts.case, text = found[1], _without(text, found)
    if found := _PARAGRAPH.search(text):
        facts.paragraph, text = found[1] or found[2], _without(text, found)
    facts.delegated |= _DELEGATED.search(text) is not None
    return text


def take_period(facts: Facts, text: str) -> str:
    """Store the period in ``facts``, preferring dates to years; return the remaining text."""
    periods = [
        one for one in times.PERIOD.finditer(text) if not re.search(r"\d och \d{4}$", one[0])
    ]
    if found := max(periods, key=lambda one: len(one[0]), default=None):
        facts.starts_on, facts.ends_on = times.period(found)
        return _without(text, found)
    return text


def take_day(facts: Facts, text: str) -> str:
    """Store the decision date (or the only date) in ``facts``; return the remaining text."""
    days = list(times.DAY.finditer(text))
    said = (one for one in days if _DECIDED.search(text[max(0, one.start() - 30) : one.start()]))
    if found := next(said, days[0] if len(days) == 1 else None):
        facts.decided_on = times.day(found["day"])
    return times.DAY.sub(";", text)


def amounts_in(text: str, years: range, unit: str = "") -> list[Amount]:
    """Parse the amounts in a text without dates, each with its adjacent year."""
    every = [one for one in _MONEY.finditer(text) if not _NOT_OURS.search(text[: one.start()])]
    parts = [
        one
        for one in every
        if not _A_SUM.search(text[: one.start()]) and not re.match(r"\W*varav", text[one.end() :])
    ] or every
    amounts = [ore(one[0], unit) for one in parts]
    blanked = _MONEY.sub(lambda one: " " * len(one[0]), text)
    named = list(times.YEAR.finditer(blanked))
    if len(parts) == 1 and _YEARLY.search(text):
        return [(year, amounts[0]) for year in [int(one[0]) for one in named] or years]
    if not parts or len(named) < len(parts):
        return [(None, amount) for amount in amounts]
    after = [next((y for y in named if y.start() >= one.end()), None) for one in parts]
    before = [next((y for y in named[::-1] if y.end() <= one.start()), None) for one in parts]
    paired = after if None not in after and len(set(after)) == len(after) else before
    return [(int(y[0]) if y else None, amount) for y, amount in zip(paired, amounts, strict=True)]
