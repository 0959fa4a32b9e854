"""Format and parse case numbers (diarienummer), also those of other registers. Pure."""

import re
import string
from functools import lru_cache
from itertools import pairwise
from typing import NamedTuple

from app.kernel.core.errors import DomainError
from app.kernel.text.cleaning import fold_for_search

# Rule O9: a pattern is letters and signs around the year and the serial; no other fields.
_PATTERN_TEXT = re.compile(r"[\w /.:-]*")
_SERIAL_FORMAT = re.compile(r"(0?[1-9]d)?")
_SHORT_YEAR = "02d"  # its last two digits


def check_case_pattern(pattern: str) -> None:
    """Refuse a pattern that does not give unique, readable numbers (rule O9).

    Raises:
        DomainError: on ``case_pattern``.
    """
    try:
        parts = list(string.Formatter().parse(pattern))
    except ValueError:
        raise DomainError("registry.pattern_fields", field="case_pattern") from None
    fields = sorted(name for _, name, _, _ in parts if name is not None)
    formats_known = all(
        conversion is None and (name != "serial" or _SERIAL_FORMAT.fullmatch(form or ""))
        and (name != "year" or form in {"", _SHORT_YEAR})
        for _, name, form, conversion in parts
    )  # fmt: skip
    if fields != ["serial", "year"] or not formats_known:
        raise DomainError("registry.pattern_fields", field="case_pattern")
    if not all(_PATTERN_TEXT.fullmatch(text) for text, *_ in parts):
        raise DomainError("registry.pattern_signs", field="case_pattern")


def format_case_number(pattern: str, *, year: int, serial: int) -> str:
    """Write a case number by the association's pattern: "2017/0003" (rule O9)."""
    has_short_year = f"{{year:{_SHORT_YEAR}}}" in pattern
    return pattern.format(year=year % 100 if has_short_year else year, serial=serial)


def parse_case_number(pattern: str, number: str) -> tuple[int, int] | None:
    """Parse a case number into (year, serial); None if it does not match the pattern."""
    has_short_year = f"{{year:{_SHORT_YEAR}}}" in pattern
    groups = {"year": rf"(?P<year>\d{{{2 if has_short_year else 4}}})", "serial": r"(?P<serial>\d+)"}
    regex = "".join(
        re.escape(text) + groups.get(name or "", "") for text, name, _, _ in string.Formatter().parse(pattern)
    )
    match = re.fullmatch(regex, number)
    return (int(match["year"]) + _CENTURY * has_short_year, int(match["serial"])) if match else None


def build_counter_name(year: int) -> str:
    """Return the name of the locked counter behind a year's case numbers."""
    return f"case:{year}"


class ForeignNumber(NamedTuple):
    """A number of another register, and the pattern that gives the following ones."""

    year: int
    serial: int
    pattern: str


_TWO_NUMBERS = re.compile(r"([^\W\d]*[ .:/-]?)(\d{1,6})( ?[/:. -] ?)(\d{1,6})([ /-]?[^\W\d]*)")
_CLASSIFICATION_SUFFIX = re.compile(r"(?<=\d[-/:.]\d)(\d*)[-.]0\d\d$")  # of a diarieplan: 2025/1-042
_YEARS, _CENTURY = range(1990, 2100), 2000


@lru_cache(maxsize=64)  # an import asks several times about each number
def parse_foreign_number(number: str, near_year: int) -> ForeignNumber | None:
    """Parse another register's case number, such as "2025-07", "SF 2025:7" or "7/25".

    Returns None if it is not a year and a serial. Where both parts could be the year, it is the one
    nearest to ``near_year``, the year of the case's papers.
    """
    match = _TWO_NUMBERS.fullmatch(_CLASSIFICATION_SUFFIX.sub(r"\1", number))
    if match is None:
        return None
    before, first, between, second, after = match.groups()
    candidates = []
    for year, serial, order in (
        (first, second, "{{year{2}}}{0}{{serial{1}}}"),
        (second, first, "{{serial{1}}}{0}{{year{2}}}"),
    ):
        full_year = int(year) + (_CENTURY if len(year) == len("25") else 0)
        if full_year in _YEARS:
            digits = f":0{len(serial)}d" if serial.startswith("0") else ""
            short = f":{_SHORT_YEAR}" if len(year) == len("25") else ""
            pattern = before + order.format(between, digits, short) + after
            candidates.append((len(year) != len("2025"), ForeignNumber(full_year, int(serial), pattern)))
    candidates.sort(key=lambda candidate: (candidate[0], abs(candidate[1].year - near_year)))
    return candidates[0][1] if candidates else None


_DNR = re.compile(r"^(?:dnr|diarienr|diarienummer|ärende(?:nr|nummer)?)\b[.:]?\s*", re.IGNORECASE)
# With another sign only as files are named, "2017-0003": 2017-03 is a month.
_LOOSE_NUMBER = re.compile(r"(?P<year>\d{4})(?:\s*/\s*|[- ](?=\d{4}))(?P<serial>\d+)")


def normalize_search_text(pattern: str, text: str) -> str:
    """Normalise a search text, rewriting a case number ("Dnr 2017/3") by the pattern."""
    query = _DNR.sub("", fold_for_search(text))
    number = query.rstrip(".,;")
    year_and_serial = parse_case_number(pattern, number)
    if year_and_serial is None and (loose_match := _LOOSE_NUMBER.fullmatch(number)):
        year_and_serial = int(loose_match["year"]), int(loose_match["serial"])
    return format_case_number(pattern, year=year_and_serial[0], serial=year_and_serial[1]) if year_and_serial else query


_NUMBER_IN_TEXT = re.compile(r"\w[\w/.:-]*\w")


def list_possible_numbers(text: str) -> set[str]:
    """Return the words and pairs of words in a text that have a digit, and so may be a case's number."""
    words = _NUMBER_IN_TEXT.findall(text)
    candidates = {*words, *map(" ".join, pairwise(words)), *(word.rpartition("-")[0] for word in words)}
    return {candidate for candidate in candidates if any(map(str.isdigit, candidate))}
