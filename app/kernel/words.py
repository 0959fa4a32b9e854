"""Days, times and lists as Swedish sentences have them, for pages, documents and logs. Pure."""

from collections.abc import Iterable
from datetime import date, datetime, time
from functools import lru_cache

from babel.dates import format_date

from app.kernel.clock import STOCKHOLM


@lru_cache(maxsize=2048)  # the same few days are written over and over
def day_words(day: date, pattern: str = "d MMMM y") -> str:
    """Return "24 februari 2017", or the day by another CLDR pattern."""
    return str(format_date(day, pattern, locale="sv"))


def clock_words(value: time) -> str:
    """Return "09.00"."""
    return value.strftime("%H.%M")


def moment_words(at: datetime) -> str:
    """Return "2016-12-01 kl. 02.00", Swedish time."""
    return f"{at.astimezone(STOCKHOLM):%Y-%m-%d kl. %H.%M}"


def listed(words: Iterable[str], last: str = "och") -> str:
    """Return "A", "A och B", "A, B och C"; nothing for no words."""
    found = list(words)
    return f" {last} ".join(filter(None, [", ".join(found[:-1]), *found[-1:]]))


def counted(number: int, one: str, many: str) -> str:
    """Return ``one`` as it stands ("en person"), or else the number before ``many``."""
    return one if number == 1 else f"{number} {many}"


def capfirst(text: str) -> str:
    """Return the text with its first letter large and the rest as it is."""
    return text[:1].upper() + text[1:]
