"""The patterns of case numbers and § numbers. Pure.

People write ``{år}/{nummer:4}``; it is stored as ``{year}/{serial:04d}``.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from app.kernel.core.errors import DomainError

# The placeholders and their widths; used both to validate and to fill patterns.
_FIELD = re.compile(r"\{(number|serial|year)(?::0?([1-9])d?)?\}")
_YEAR_DIGITS = {None, "2", "4"}
_DIGITS = re.compile(r"\d+")

Series = tuple[int, int]  # body id and year


@dataclass(frozen=True, slots=True)
class BodyPattern:
    """The pattern of one body, from a year until the body's next pattern."""

    body_id: int
    from_year: int
    pattern: str
    id: int = 0


def find_body_pattern(patterns: Iterable[BodyPattern], body_id: int, year: int) -> BodyPattern | None:
    """Return the pattern that a body has in a year; None: the association's own (rule NUM)."""
    applicable = [
        body_pattern for body_pattern in patterns if body_pattern.body_id == body_id and body_pattern.from_year <= year
    ]
    return max(applicable, key=lambda body_pattern: body_pattern.from_year, default=None)


def parse_pattern_fields(pattern: str) -> set[str] | None:
    """Return a pattern's placeholder names, or None if the pattern is invalid."""
    matches = list(_FIELD.finditer(pattern))
    years = {match[2] for match in matches if match[1] == "year"}
    if set("{}") & set(_FIELD.sub("", pattern)) or not years <= _YEAR_DIGITS:
        return None
    return {match[1] for match in matches}


def fill_pattern(pattern: str, numbers: str, year: int) -> str:
    """Return the pattern with a number, or several as text, and the year: "§ 57/2016"."""

    def format_placeholder(match: re.Match[str]) -> str:
        width = int(match[2] or 0)
        if match[1] == "year":
            return str(year)[-width:]
        return _DIGITS.sub(lambda digits: digits[0].zfill(width), numbers)

    return _FIELD.sub(format_placeholder, pattern)


def list_reformatted_series(
    before: Sequence[BodyPattern], after: Sequence[BodyPattern], used_series: Iterable[Series]
) -> list[Series]:
    """List the used series whose numbers a pattern change would alter (forbidden by NUM)."""
    return [
        (body_id, year)
        for body_id, year in sorted(used_series)
        if (old_pattern := _find_pattern_text(before, body_id, year)) != _find_pattern_text(after, body_id, year)
        and (old_pattern is None or parse_pattern_fields(old_pattern) is not None)
    ]


def _find_pattern_text(patterns: Sequence[BodyPattern], body_id: int, year: int) -> str | None:
    body_pattern = find_body_pattern(patterns, body_id, year)
    return body_pattern.pattern if body_pattern else None


_IN_WORDS = {"number": "nummer", "serial": "nummer", "year": "år"}


def check_pattern(field: str, pattern: str, number: str = "number") -> None:
    """Reject an invalid number pattern; ``number`` names its placeholder (rule NUM).

    Raises:
        DomainError: on the field: ``association.pattern_needs``, ``…pattern_unreadable``.
    """
    names = parse_pattern_fields(pattern)
    if names is None or not names <= {number, "year"}:
        allowed = "{nummer} eller {år}"
        raise DomainError("association.pattern_unreadable", field=field, allowed=allowed)
    if number not in names:
        raise DomainError("association.pattern_needs", field=field, needed="{nummer}")


_PART = re.compile(r"\{(\w+)(?::0?(\d)d?)?\}")


def format_pattern_for_display(pattern: str) -> str:
    """Convert a stored pattern to the Swedish placeholders that people write."""

    def translate(match: re.Match[str]) -> str:
        digits = f":{match[2]}" if match[2] else ""
        return f"{{{_IN_WORDS.get(match[1], match[1])}{digits}}}"

    return _PART.sub(translate, pattern)


def parse_typed_pattern(pattern: str, number: str = "number") -> str:
    """Convert a typed pattern to the stored form; ``number`` names its number field."""
    names = {"nummer": number, "år": "year"}

    def translate(match: re.Match[str]) -> str:
        digits = f":0{match[2]}d" if match[2] else ""
        return f"{{{names.get(match[1], match[1])}{digits}}}"

    return _PART.sub(translate, pattern)
