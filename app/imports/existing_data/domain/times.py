"""Find dates, periods and times in running text. Pure.

The patterns expect text from :func:`normalize_text`; ``parsing`` parses their matches.
"""

import re
from calendar import monthrange
from collections.abc import Callable
from datetime import date, time

from app.kernel.text import parsing
from app.kernel.text.cleaning import fold_for_search
from app.kernel.text.search_terms import MONTH_PATTERN

_YEAR = r"20\d\d"
_MONTH = rf"(?:{MONTH_PATTERN}|may|oct(?:ober)?)\b"
_DAY = (
    rf"{_YEAR}[-./]\d\d?[-./]\d\d?|\d\d?[./]\d\d?[./]{_YEAR}"
    rf"|\d\d?/\d\d?(?:[ -]{_YEAR}(?![-/:]\d\d?\b(?!/))|(?: -|-|/)\d\d(?![/.:\d]))?"
    r"|[12]\d-[01]\d-[0-3]\d|(?:20)?[12]\d(?:0[1-9]|1[0-2])[0-3]\d(?! ?(?:t?kr|:-))"
    rf"|\d\d?(?::[ae])?[ -]?{_MONTH}(?:\.?[ -]{_YEAR})?"
)
_WEEKDAY = r"(?:mån?|tis?|ons?|to(?:rs?)?|fre?|lör?|sön?)(?:dag(?:en)?)?\b\.?,? (?:den )?"
_UNTIL = r" ?(?:--?|till och med|t\.? ?o\.? ?m\.?|till|och) ?(?:den )?"
_POINT = rf"{_DAY}|{_MONTH}(?:\.? {_YEAR})?|{_YEAR}-[01]\d|{_YEAR}"
_CLOCK = r"\d\d?(?:[.:]\d\d){0,2}(?: ?[ap]m\b)?"

YEAR = re.compile(rf"(?<![\d/-]){_YEAR}(?![\d/-])")
MONTH = re.compile(rf"{_MONTH}\.?", re.IGNORECASE)
DAY = re.compile(
    rf"(?<![\w/])(?P<weekday>{_WEEKDAY})?(?:den )?(?:(?P<first>\d\d?)-(?=\d\d?[ /]))?"
    rf"(?P<day>{_DAY})(?!\d)",
    re.IGNORECASE,
)
PERIOD = re.compile(rf"(?<![\w/])({_POINT}){_UNTIL}({_POINT})(?![\d/])", re.IGNORECASE)
_HOURS = re.compile(
    rf"(?:\bkl(?:ockan)?\.? ?|(?<![\w.:])(?=\d\d?[.:]\d\d|\d\d? ?- ?\d\d?\b(?! år)))"
    rf"({_CLOCK}|\d{{4}})(?:(?: ?(?:-|till) ?|\t(?=\d\d?[.:]))"
    rf"(?:ca\.? )?({_CLOCK}|\d{{4}}))?(?!\d)",
    re.IGNORECASE,
)
_STREET_OR_ROOM_PATTERN = re.compile(r"(?:gatan|vägen|gränd|torget|plan|rum|sal) $", re.IGNORECASE)
_PRE_MEETING_PATTERN = re.compile(r"\b(?:kaffe|fika|samling)(?: från)? $", re.IGNORECASE)
_NOON = 12
_LEAP_YEAR = 2024


def normalize_text(text: str) -> str:
    """Normalize dashes and spaces, keeping tabs and line breaks."""
    return re.sub(r"[^\S\t\n]+", " ", fold_for_search(text)).strip()


def parse_or_keep_text[T](parse: Callable[[str], T], text: str) -> T | str:
    """Parse a text, or return it unchanged so that the page can report the error."""
    try:
        return parse(text)
    except parsing.ParseError:
        return text


def find_year(*texts: str) -> int | None:
    """Return the year from the first text that names exactly one."""
    year_sets = (set(YEAR.findall(text.replace("_", " "))) for text in texts)
    return next((int(*years) for years in year_sets if len(years) == 1), None)


def parse_date_or_text(text: str, year: int | None = None) -> date | str:
    """Parse a date, in ``year`` if it names none; return the text if that fails."""
    full_text = f"20{text}" if re.fullmatch(r"[12]\d-\d\d-\d\d", text) else text  # as Excel shows it
    return parse_or_keep_text(lambda date_text: parsing.parse_date(date_text, year=year), full_text)


def lacks_year(day: date | str) -> bool:
    """Say whether a text is a date but for its year."""
    if isinstance(day, date) or isinstance(parse_date_or_text(day), date):
        return False
    match = DAY.fullmatch(normalize_text(day))
    if match is None or isinstance(parse_date_or_text(match["day"]), date):
        return False
    return isinstance(parse_date_or_text(match["day"], _LEAP_YEAR), date)


def parse_period_bound(text: str, *, last: bool, year: int | None = None) -> date | str:
    """Parse a date, or the first or ``last`` day of a month or year."""
    if re.fullmatch(_YEAR, text):
        return date(int(text), 12, 31) if last else date(int(text), 1, 1)
    in_digits = re.fullmatch(rf"{_YEAR}-\d\d", text)
    if not in_digits and not re.match(_MONTH, text, re.IGNORECASE):
        return parse_date_or_text(text, year)
    first = parse_date_or_text(f"{text}-01" if in_digits else f"1 {text}", year)
    if isinstance(first, str):
        return text
    return first.replace(day=monthrange(first.year, first.month)[1]) if last else first


def parse_period(match: re.Match[str]) -> tuple[date | str, date | str]:
    """Return the first and last day of a PERIOD match; one year may apply to both."""
    ends_on = parse_period_bound(match[2], last=True, year=find_year(match[1]))
    year = ends_on.year if isinstance(ends_on, date) else None
    return parse_period_bound(match[1], last=False, year=year), ends_on


def parse_time_or_text(text: str) -> time | str:
    """Parse a time of day, also with am/pm; return the text if that fails."""
    time_text, has_am_pm = re.subn(r" ?[ap]m$", "", text.lower())
    parsed = parse_or_keep_text(parsing.parse_time, time_text)
    if has_am_pm and isinstance(parsed, time):
        return parsed.replace(hour=parsed.hour % _NOON + _NOON * text.lower().endswith("pm"))
    return parsed


def extract_times(text: str) -> tuple[time | str, time | str, str]:
    """Return a text's start time, end time ("" if missing) and the remaining text."""
    for match in _HOURS.finditer(text):
        if _PRE_MEETING_PATTERN.search(text[: match.start()]):
            continue
        if not _STREET_OR_ROOM_PATTERN.search(text[: match.start()]) or not match[0][0].isdigit():
            rest = f"{text[: match.start()]}\t{text[match.end() :]}"
            return (parse_time_or_text(match[1]), parse_time_or_text(match[2]) if match[2] else "", rest)
    return "", "", text
