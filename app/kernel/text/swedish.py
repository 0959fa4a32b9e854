"""Format dates, times, lists and counts in Swedish, for pages, documents and logs. Pure."""

from collections.abc import Iterable
from datetime import date, datetime, time
from functools import lru_cache

from babel.dates import format_date

from app.kernel.core.clock import STOCKHOLM


@lru_cache(maxsize=2048)  # the same few dates are formatted over and over
def format_day(day: date, pattern: str = "d MMMM y") -> str:
    """Format as "24 februari 2017", or by another CLDR pattern."""
    return str(format_date(day, pattern, locale="sv"))


def format_time(value: time) -> str:
    """Format as "09.00"."""
    return value.strftime("%H.%M")


def format_datetime(at: datetime) -> str:
    """Format as "2016-12-01 kl. 02.00", in Swedish time."""
    return f"{at.astimezone(STOCKHOLM):%Y-%m-%d kl. %H.%M}"


def join_words(words: Iterable[str], last: str = "och") -> str:
    """Join as "A", "A och B" or "A, B och C". No words give an empty string."""
    parts = list(words)
    return f" {last} ".join(filter(None, [", ".join(parts[:-1]), *parts[-1:]]))


def pluralize(number: int, singular: str, plural: str) -> str:
    """Return ``singular`` unchanged ("en person") for 1, otherwise the number and ``plural``."""
    return singular if number == 1 else f"{number} {plural}"


def capfirst(text: str) -> str:
    """Upper-case the first letter. Unlike ``str.capitalize``, leaves the rest unchanged."""
    return text[:1].upper() + text[1:]
