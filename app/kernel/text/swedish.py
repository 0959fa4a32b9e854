"""Format dates, times, lists and counts in Swedish, for pages, documents and logs. Pure."""

import re
from collections.abc import Callable, Iterable
from datetime import date, datetime, time
from functools import lru_cache
from itertools import groupby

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


def list_ranges(numbers: Iterable[int], write: Callable[[int], str] = str) -> list[str]:
    """Write 2, 3, 4 and 7 as "2–4" and "7"."""
    ranges = []
    for _, group in groupby(enumerate(sorted(numbers)), lambda pair: pair[1] - pair[0]):
        first, *rest = (number for _, number in group)
        ranges.append(f"{write(first)}–{write(rest[-1])}" if rest else write(first))
    return ranges


def pluralize(number: int, singular: str, plural: str) -> str:
    """Return ``singular`` unchanged ("en person") for 1, otherwise the number and ``plural``."""
    return singular if number == 1 else f"{number} {plural}"


def capfirst(text: str) -> str:
    """Upper-case the first letter. Unlike ``str.capitalize``, leaves the rest unchanged."""
    return text[:1].upper() + text[1:]


def mentions_name(text: str, name: str) -> bool:
    """Tell whether a text has a whole name: "Ann Berg" is not in "Mariann Bergström"."""
    return re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", " ".join(text.split()), re.IGNORECASE) is not None
