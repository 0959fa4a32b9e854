"""Looking for text in columns, in Swedish on both databases."""

import re
from datetime import date

from sqlalchemy import ColumnElement, and_, func, or_
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.kernel import reading
from app.kernel.texts import HYPHENS, SPACES, folded
from app.kernel.words import day_words

_AFTER_SECTION = re.compile(r"^§ ?(?=\d)")
_THOUSAND, _LONGEST_SUM = 4, 12  # digits
MONTH = "|".join(reading.MONTHS)
DAY = (
    r"\d{4}-\d\d-\d\d|\d{1,2}/\d{1,2}[ -]\d{4}"
    rf"|\d{{1,2}} (?:{MONTH})[a-z]*\.? \d{{4}}"
)
ROUNDED = r"\d[\d .]*(?:,\d+)? ?(?:(?:tkr|mkr|tusen|miljon(?:er)?)\b|:-|,-)"
_WORD = re.compile(
    r'["”“]([^"”“]+)["”“]'  # what belongs together
    r"|(§ ?\d+)"
    rf"|(?<!\d)(?:(?:mån|tis|ons|tors|fre|lör|sön)dag (?:den )?)?({DAY})(?!\d)"
    rf"|(?<![\d.])({ROUNDED})"
    r"|(?<![\d.])(\d{1,3}(?:[ .]\d{3})+)(?![\d.])"  # a sum
    r"|(\S+)",
    re.IGNORECASE,
)
_ROUND_WORDS = ".,;:!?()-"  # signs that part words, and stand in no text that is looked for
MOST_WORDS = 8


def words(text: str) -> list[str]:
    """Return the words that are looked for, in any order.

    A sum, a day and a § are one word each, and so is what stands within quotes.
    """
    found = [
        "".join(whole).strip() or loose.strip(_ROUND_WORDS)
        for *whole, loose in _WORD.findall(folded(text))
    ]
    told = [_AFTER_SECTION.sub("§ ", word) for word in found if word]
    return (told or folded(text).split())[:MOST_WORDS]  # of "?" the sign itself is left


def spellings(word: str) -> tuple[str, ...]:
    """Return a word as it may stand in a text: 480000 also as 480 000, 22/5 2026 as 22 maj 2026."""
    if day := day_in(word):
        return day_words(day), day.isoformat()
    rounded = re.fullmatch(ROUNDED, word, re.IGNORECASE) and _kronor(word)
    digits = rounded or re.sub(r"[ .]", "", word)
    if not digits.isdecimal() or not _THOUSAND <= len(digits) <= _LONGEST_SUM:
        return (word,)
    return f"{int(digits):,}".replace(",", " "), digits, *([word] if rounded else [])


def day_in(text: str) -> date | None:
    """Return the day, when the text is one and no more."""
    try:
        return reading.day(text) if re.fullmatch(DAY, folded(text), re.IGNORECASE) else None
    except reading.UnreadableError:
        return None


def _kronor(word: str) -> str:
    """Return the whole kronor of a sum that was written with its unit."""
    try:
        return str(reading.ore(word) // 100)
    except reading.UnreadableError:
        return ""


def contains_anyhow(
    session: Session, word: str, *columns: InstrumentedAttribute[str]
) -> ColumnElement[bool]:
    """Say that a column holds the word in one of its spellings."""
    return or_(*(contains(session, spelt, *columns) for spelt in spellings(word)))


def contains(
    session: Session, text: str, *columns: InstrumentedAttribute[str]
) -> ColumnElement[bool]:
    """Say that a column holds the text.

    Without regard to case, å, ä and ö included, nor to which space or hyphen it is. LIKE takes any
    sign where there are several; what is slower, GLOB by four times, looks at what is left.
    """
    text = folded(text)
    plain = re.sub(r"[/%_]", lambda sign: f"/{sign[0]}", text)
    any_gap = re.sub(r"[ -]", "_", plain)
    if session.get_bind().dialect.name == "postgresql":
        alike = " " * len(SPACES) + "-" * len(HYPHENS)
        return or_(
            *(
                and_(
                    column.ilike(f"%{any_gap}%", escape="/"),
                    func.translate(column, SPACES + HYPHENS, alike).ilike(f"%{plain}%", escape="/"),
                )
                for column in columns
            )
        )
    any_letter = re.sub(r"[^\x00-\x7f]", "_", any_gap)
    exact = f"*{''.join(map(_either_case, text))}*"
    return or_(
        *(
            and_(
                column.like(f"%{any_letter}%", escape="/"),
                column.op("GLOB", is_comparison=True)(exact),
            )
            for column in columns
        )
    )


def _either_case(letter: str) -> str:
    if letter in " -":  # the hyphen stands last, or it would mean a range
        return f"[{SPACES} ]" if letter == " " else f"[{HYPHENS}-]"
    both = sorted(c for c in {letter, letter.lower(), letter.upper()} if len(c) == 1)
    return f"[{''.join(both)}]" if len(both) > 1 or letter in "*?[" else letter
