"""Parse a grant's yearly amounts, decision and case number from text. Pure."""

import re
from dataclasses import dataclass, field
from datetime import date

from app.imports.existing_data.domain import times
from app.imports.existing_data.domain.origins import Origin
from app.kernel.text import parsing

Amount = tuple[int | None, int | str]
"""A calendar year, if one is named, and öre or the text that could not be read as such."""

SMALLEST_GRANT = 500_000  # öre

_PROPER = r"[A-ZÅÄÖ][\w-]+"
PARTY_PATTERN = re.compile(rf"{_PROPER} (?:kommun|stad)\b|Region {_PROPER}|Arbetsförmedlingen|Försäkringskassan")
_UNITS = r"tkr|kkr|ksek|tsek|mkr|mnkr|msek|tusen(?:tals?)?|miljon(?:er)?"
_MONEY = re.compile(
    r"(?<![\d,.])(?:(?:\d{1,3}(?:[ .]\d{3})+|\d+)(?:[,.]\d+)?"
    rf" ?(?:(?:{_UNITS})\b(?: kr(?:onor)?\b)?|(?:kr|kronor|sek)\b|:-)"
    r"|\d{1,3}(?: \d{3})+(?!\d))",
    re.IGNORECASE,
)
_UNIT = re.compile(rf"\b(?:{_UNITS})\b", re.IGNORECASE)
_TOTAL_PATTERN = re.compile(r"\b(?:total\w*|sammanlagt|summa|tillsammans)\W*(?:\w+ )?$", re.IGNORECASE)
_NOT_GRANTED_PATTERN = re.compile(r"\b(?:sökt\w*|utbetal\w*|förbruk\w*)\W*(?:\w+ )?$", re.IGNORECASE)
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
_LIST_WORD_PATTERN = re.compile(r"och|samt|för|år|under|varav|totalt|beviljat|belopp|budget")
_DECIDED = re.compile(r"beslut|styrelse|bevilja|delega", re.IGNORECASE)


@dataclass(slots=True)
class GrantFacts:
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
    omitted: str = ""  # Why the row is left out by default
    doubt: str = ""  # about its amounts
    read: str = ""
    where: str = ""
    origins: dict[str, tuple[Origin, ...]] = field(default_factory=dict)  # by field
    amount_origins: dict[int | None, tuple[Origin, ...]] = field(default_factory=dict)  # by year

    @property
    def years(self) -> range:
        """Return the calendar years of its period; none when that is not known."""
        if isinstance(self.starts_on, date) and isinstance(self.ends_on, date):
            return range(self.starts_on.year, self.ends_on.year + 1)
        return range(0)


def find_amount_unit(*texts: str) -> str:
    """Return "tkr" or "mkr" from the first text that names a unit, else ""."""
    for text in texts:
        if match := _UNIT.search(text):
            return "mkr" if match[0].lower().startswith("m") else "tkr"
        if re.search(r"\b(?:kr|kronor|sek)\b", text, re.IGNORECASE):
            break
    return ""


def parse_amount(text: str, unit: str = "") -> int | str:
    """Parse an amount to öre, or return the text; ``unit`` applies to a bare number."""
    return times.parse_or_keep_text(parsing.parse_ore, f"{text} {unit}" if unit and text[-1].isdigit() else text)


def may_be_grant(text: str, unit: str) -> bool:
    """Say whether a bare number is large enough to be a grant, and not a count or a §."""
    amount = parse_amount(text, unit)
    return isinstance(amount, int) and amount >= SMALLEST_GRANT


def to_kronor(amount: int) -> float:
    """Convert öre to kronor for JSON, as an integer when there are no öre left."""
    return amount / 100 if amount % 100 else amount // 100


def contains_amount(text: str) -> bool:
    return _MONEY.search(text) is not None


def has_prose_between_amounts(text: str) -> bool:
    """Say whether the amounts are separated by more than the words of a list of years."""
    between = " ".join(_MONEY.split(text)[1:-1])
    return not all(map(_LIST_WORD_PATTERN.fullmatch, re.findall(r"[^\W\d]+", between.lower())))


def find_first_fact_index(text: str) -> int:
    """Return the index of the first date, amount, § or case number, else the length."""
    matches = (pattern.search(text) for pattern in (times.PERIOD, times.DAY, _MONEY, _PARAGRAPH, _CASE))
    return min((match.start() for match in matches if match), default=len(text))


def _remove_match(text: str, match: re.Match[str]) -> str:
    return f"{text[: match.start()]};{text[match.end() :]}"


def extract_decision(facts: GrantFacts, text: str) -> str:
    """Store the case number, § and delegation in ``facts``; return the remaining text."""
    if match := _CASE.search(text):
        facts.case, text = match[1], _remove_match(text, match)
    if match := _PARAGRAPH.search(text):
        facts.paragraph, text = match[1] or match[2], _remove_match(text, match)
    facts.delegated |= _DELEGATED.search(text) is not None
    return text


def extract_period(facts: GrantFacts, text: str) -> str:
    """Store the period in ``facts``, preferring dates to years; return the remaining text."""
    periods = [match for match in times.PERIOD.finditer(text) if not re.search(r"\d och \d{4}$", match[0])]
    if longest := max(periods, key=lambda match: len(match[0]), default=None):
        facts.starts_on, facts.ends_on = times.parse_period(longest)
        return _remove_match(text, longest)
    return text


def extract_decision_date(facts: GrantFacts, text: str) -> str:
    """Store the decision date (or the only date) in ``facts``; return the remaining text."""
    date_matches = list(times.DAY.finditer(text))
    decision_matches = (
        match for match in date_matches if _DECIDED.search(text[max(0, match.start() - 30) : match.start()])
    )
    if decision_match := next(decision_matches, date_matches[0] if len(date_matches) == 1 else None):
        facts.decided_on = times.parse_date_or_text(decision_match["day"])
    return times.DAY.sub(";", text)


def parse_yearly_amounts(text: str, years: range, unit: str = "") -> list[Amount]:
    """Parse the amounts in a text without dates, each with its adjacent year."""
    all_matches = [match for match in _MONEY.finditer(text) if not _NOT_GRANTED_PATTERN.search(text[: match.start()])]
    parts = [
        match
        for match in all_matches
        if not _TOTAL_PATTERN.search(text[: match.start()]) and not re.match(r"\W*varav", text[match.end() :])
    ] or all_matches
    amounts = [parse_amount(match[0], unit) for match in parts]
    blanked = _MONEY.sub(lambda match: " " * len(match[0]), text)
    year_matches = list(times.YEAR.finditer(blanked))
    if len(parts) == 1 and _YEARLY.search(text):
        return [(year, amounts[0]) for year in [int(match[0]) for match in year_matches] or years]
    if not parts or len(year_matches) < len(parts):
        return [(None, amount) for amount in amounts]
    after, before = [], []
    for part in parts:
        after.append(next((year for year in year_matches if year.start() >= part.end()), None))
        before.append(next((year for year in reversed(year_matches) if year.end() <= part.start()), None))
    paired = after if None not in after and len(set(after)) == len(after) else before
    return [
        (int(year_match[0]) if year_match else None, amount) for year_match, amount in zip(paired, amounts, strict=True)
    ]
