"""Splitting a search query into terms, and the spellings of dates and amounts. Pure."""

import re
from datetime import date

from app.kernel.text import parsing
from app.kernel.text.cleaning import fold_for_search
from app.kernel.text.swedish import format_day

_SECTION_SIGN = re.compile(r"^§ ?(?=\d)")
_MIN_AMOUNT_DIGITS, _MAX_AMOUNT_DIGITS = 4, 12  # digits
MONTH_PATTERN = (
    "jan(?:uari)?|feb(?:r|ruari)?|mars?|apr(?:il)?|maj|juni?|juli?|aug(?:usti)?|sep(?:t|tember)?"
    "|okt(?:ober)?|nov(?:ember)?|dec(?:ember)?"
)
DATE_PATTERN = (
    r"\d{4}-\d\d-\d\d|\d{1,2}/\d{1,2}[ -]\d{4}"
    rf"|\d{{1,2}} (?:{MONTH_PATTERN})\.? \d{{4}}"
)
AMOUNT_WITH_UNIT_PATTERN = r"\d[\d .]*(?:,\d+)? ?(?:(?:tkr|mkr|tusen|miljon(?:er)?)\b|:-|,-)"
_TERM = re.compile(
    r'["”“]([^"”“]+)["”“]'  # a quoted phrase
    r"|(§ ?\d+)"
    rf"|(?<!\d)(?:(?:mån|tis|ons|tors|fre|lör|sön)dag (?:den )?)?({DATE_PATTERN})(?!\d)"
    rf"|(?<![\d.])({AMOUNT_WITH_UNIT_PATTERN})"
    r"|(?<![\d.])(\d{1,3}(?:[ .]\d{3})+)(?!\.?\d)"  # an amount
    r"|(\S+)",
    re.IGNORECASE,
)
_PUNCTUATION = ".,;:!?()-"  # stripped from both ends of a search term
MAX_TERMS = 8


def split_query(text: str) -> list[str]:
    """Split a query into at most ``MAX_TERMS`` terms, which may match in any order.

    An amount, a date, a § reference and a quoted phrase each count as one term.
    """
    raw_terms = [
        "".join(phrases).strip() or single_word.strip(_PUNCTUATION)
        for *phrases, single_word in _TERM.findall(fold_for_search(text))
    ]
    terms = [_SECTION_SIGN.sub("§ ", term) for term in raw_terms if term]
    return (terms or fold_for_search(text).split())[:MAX_TERMS]  # a query such as "?" is kept as it is


def spellings(term: str) -> tuple[str, ...]:
    """The ways a term may be written: 480000 also as 480 000, 22/5 2026 as 22 maj 2026."""
    if day := try_parse_date(term):
        return format_day(day), day.isoformat()
    rounded = re.fullmatch(AMOUNT_WITH_UNIT_PATTERN, term, re.IGNORECASE) and _whole_kronor(term)
    digits = rounded or re.sub(r"[ .]", "", term)
    if not digits.isdecimal() or not _MIN_AMOUNT_DIGITS <= len(digits) <= _MAX_AMOUNT_DIGITS:
        return (term,)
    return f"{int(digits):,}".replace(",", " "), digits, *([term] if rounded else [])


def try_parse_date(text: str) -> date | None:
    """The date, if the whole text is one."""
    try:
        return parsing.parse_date(text) if re.fullmatch(DATE_PATTERN, fold_for_search(text), re.IGNORECASE) else None
    except parsing.ParseError:
        return None


def _whole_kronor(term: str) -> str:
    """The whole kronor of an amount written with a unit, or "" if it cannot be parsed."""
    try:
        return str(parsing.parse_ore(term) // 100)
    except parsing.ParseError:
        return ""
