"""Recover case numbers that Excel has turned into dates. Pure."""

import re
from contextlib import suppress
from datetime import date
from itertools import product

from app.association.register.domain import parse_foreign_number
from app.kernel.text import cleaning, parsing
from app.site.imports.domain.rows import day_of
from app.site.imports.domain.source import SourceCell

_AS_A_MONTH = re.compile(r"(?:0?1[ -])?([A-Za-z]{3}[ -](?:20)?\d\d)")  # feb-25
_AS_A_FIRST = re.compile(r"01[./]\d\d[./]20\d\d|20\d\d-\d\d-01")
_LETTERS = re.compile(r"[^\W\d]")


def is_a_lost_day(text: str) -> bool:
    """Say whether a number is the first of a month as Excel counts days: 45689."""
    return re.fullmatch(r"4\d{4}", text) is not None and day_of(text).day == 1


def case_number_in(cell: SourceCell) -> str:
    """Read a cell's case number, restoring one like 2025-02 that Excel made a date."""
    if isinstance(cell.value, date) and cell.value.day == 1:
        return f"{cell.value:%Y-%m}"
    text = re.sub(r"^(?i:dnr)[.:]?\s*|^[-–]$", "", cleaning.clean_line(cell.text)).replace("–", "-")
    month = _AS_A_MONTH.fullmatch(text)
    if month or _AS_A_FIRST.fullmatch(text) or is_a_lost_day(text):
        with suppress(parsing.ParseError):
            return f"{day_of(f'1 {month[1]}' if month else text):%Y-%m}"
    return text


def spellings(number: str) -> list[str]:
    """List other spellings of a year-and-serial case number; none if it has letters."""
    found = None if _LETTERS.search(number) else parse_foreign_number(number, date.max.year)
    if found is None:
        return []
    ways = product("-/:.", range(1, 6))
    written = {f"{found.year}{sign}{found.serial:0{digits}d}" for sign, digits in ways}
    return sorted((written | {f"{found.serial}/{found.year}"}) - {number})
