"""Recover case numbers that Excel has turned into dates. Pure."""

import re
from contextlib import suppress
from datetime import date
from itertools import product

from app.association.register.domain.case_numbers import parse_foreign_number
from app.imports.existing_data.domain.rows import parse_day
from app.imports.existing_data.domain.source import SourceCell
from app.kernel.text import cleaning, parsing

_MONTH_YEAR_PATTERN = re.compile(r"(?:0?1[ -])?([A-Za-z]{3}[ -](?:20)?\d\d)")  # feb-25
_FIRST_OF_MONTH_PATTERN = re.compile(r"01[./]\d\d[./]20\d\d|20\d\d-\d\d-01")
_LETTERS = re.compile(r"[^\W\d]")


def is_excel_month_serial(text: str) -> bool:
    """Say whether a number is the first of a month as Excel counts days: 45689."""
    return re.fullmatch(r"4\d{4}", text) is not None and parse_day(text).day == 1


def parse_case_number(cell: SourceCell) -> str:
    """Read a cell's case number, restoring one like 2025-02 that Excel made a date."""
    if isinstance(cell.value, date) and cell.value.day == 1:
        return f"{cell.value:%Y-%m}"
    text = re.sub(r"^(?i:dnr)[.:]?\s*|^[-–]$", "", cleaning.clean_line(cell.text)).replace("–", "-")
    month = _MONTH_YEAR_PATTERN.fullmatch(text)
    if month or _FIRST_OF_MONTH_PATTERN.fullmatch(text) or is_excel_month_serial(text):
        with suppress(parsing.ParseError):
            return f"{parse_day(f'1 {month[1]}' if month else text):%Y-%m}"
    return text


def list_alternative_spellings(number: str) -> list[str]:
    """List other spellings of a year-and-serial case number; none if it has letters."""
    parsed = None if _LETTERS.search(number) else parse_foreign_number(number, date.max.year)
    if parsed is None:
        return []
    formats = product("-/:.", range(1, 6))
    variants = {f"{parsed.year}{separator}{parsed.serial:0{digits}d}" for separator, digits in formats}
    return sorted((variants | {f"{parsed.serial}/{parsed.year}"}) - {number})
