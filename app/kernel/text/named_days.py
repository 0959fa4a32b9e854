"""Find the dates in Swedish prose, such as the conditions of a grant. Pure.

They are used to check what a person has entered, or to ask her about it, and never change anything themselves.
"""

import re
from calendar import monthrange
from collections.abc import Iterable
from contextlib import suppress
from datetime import date

from app.kernel.text.parsing import MONTHS
from app.kernel.text.search_terms import MONTH_PATTERN

_MONTH = rf"(?P<name>{MONTH_PATTERN})\b"
_YEAR = r"(?:\.?,?\s+(?:år\s+)?(?P<year>20\d\d)\b)?"
_PATTERNS = tuple(
    re.compile(rf"(?<![\w/.-]){pattern}", re.IGNORECASE)
    for pattern in (
        r"(?P<year>20\d\d|\d\d)-(?P<month>\d\d)-(?P<day>\d\d)\b",  # 2027-03-01
        rf"(?P<day>\d\d?)(?::?[ae])?\s+{_MONTH}{_YEAR}",  # 1 mars, 1:a mars 2027
        rf"(?:(?P<first>första)|sista|utgången\s+av|slutet\s+av)\s+{_MONTH}{_YEAR}",  # första mars, slutet av mars
        r"(?P<day>\d\d?)[/.](?P<month>\d\d?)(?:[/.]|\s?-|\s(?=20\d\d))(?P<year>(?:20)?\d\d)\b",  # 1/3 2027, 1.3.27
        # Without a year, "1/3" is a day only after a word that says so.
        r"(?:(?<=den\s)|(?<=senast\s))(?P<day>\d\d?)/(?P<month>\d\d?)\b(?![/.]\d|\s?-\d|\s20\d\d)",
    )
)
_LEAP_YEAR = date(2000, 1, 1)
_REPORTING = re.compile("rapport|redovis|uppföljning|utvärdering", re.IGNORECASE)
_YEARLY = re.compile(
    r"\b(?:(?:varje|vart|per|respektive|alla)\s+(?:kalender|verksamhets|projekt)?år|årlig\w*|årsvis|om året)\b",
    re.IGNORECASE,
)


def is_about_reporting(text: str) -> bool:
    return bool(_REPORTING.search(text))


def find_named_days(texts: Iterable[str], *, not_before: date) -> dict[date, str]:
    """Map each day to the words that name it. A day without a year is the first such from ``not_before`` on."""
    words_by_day: dict[date, str] = {}
    for text in texts:
        for pattern in _PATTERNS:
            for match in pattern.finditer(text):
                with suppress(ValueError):  # no such day
                    words_by_day.setdefault(_read_day(match.groupdict(), not_before), match[0])
    return dict(sorted(words_by_day.items()))


def list_impossible_days(texts: Iterable[str]) -> list[str]:
    """List the words that name a day which its month does not have, such as "2017-06-31" and "31 juni"."""
    impossible = []
    for text in texts:
        for match in (*_PATTERNS[0].finditer(text), *_PATTERNS[1].finditer(text)):
            is_number = re.fullmatch(r"\d\d", match["year"] or "")  # such as "12-34-56"
            if not is_number and not find_named_days([match[0]], not_before=_LEAP_YEAR):
                impossible.append(match[0])
    return impossible


def find_yearly_days(texts: Iterable[str], *, not_before: date, ends_on: date) -> dict[date, str]:
    """Map the first occurrence of each yearly day to the words that name it.

    A text must say "varje år" or the like. If it has days both with and without a year, only those without recur: "1
    november varje år, och slutrapport 1 mars 2030".
    """
    yearly_days: dict[date, str] = {}
    for text in filter(_YEARLY.search, texts):
        named = find_named_days([text], not_before=not_before)
        without_year = {day: words for day, words in named.items() if str(day.year) not in words}
        yearly_days |= without_year or named
    return {day: words for day, words in sorted(yearly_days.items()) if not_before <= day <= ends_on}


def _read_day(parts: dict[str, str], not_before: date) -> date:
    """Build a date from a pattern's named groups. Without ``day``, it is the month's first or last day."""
    month = MONTHS.index(parts["name"][:3].lower()) + 1 if "name" in parts else int(parts["month"])

    def in_year(year: int) -> date:
        first_or_last = 1 if parts.get("first") else monthrange(year, month)[1]
        return date(year, month, int(parts.get("day") or first_or_last))

    if parts.get("year"):
        return in_year(2000 + int(parts["year"]) % 100)
    day = in_year(not_before.year)
    return day if day >= not_before else in_year(not_before.year + 1)
