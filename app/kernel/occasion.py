"""Days: those on which something is held, those on which people work, and summer time. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import date, datetime, timedelta
from functools import lru_cache
from typing import Any

import holidays
from icalendar import Calendar, Timezone, TimezoneDaylight, TimezoneStandard
from icalendar.parser import Contentlines

from app.kernel import clock

_LAST_NUMBER = re.compile(r"(?:^|-)([2-9]|[1-9]\d+)$")


class Occasion(date):
    """A date that also says which of the day's meetings is meant: "2017-02-24-2".

    It is a date in every other way: equal to the plain one, written and stored like it. Two
    meetings of a day differ, so that a set or a dict never takes one for the other.
    """

    apart = ""  # what an address has after the day

    def __eq__(self, other: object) -> bool:
        """Tell whether it is the same meeting's day, or just that day."""
        if isinstance(other, Occasion) and other.apart != self.apart:
            return False
        return super().__eq__(other)

    def __ne__(self, other: object) -> bool:
        """Tell the opposite; a date has its own answer to this."""
        return not self == other

    __hash__ = date.__hash__

    def __reduce__(self) -> tuple[Callable[[str], Occasion], tuple[str]]:
        """Stay the same meeting's day when copied or pickled."""
        return Occasion.read, (self.address,)

    @classmethod
    def read(cls, address: str) -> Occasion:
        """Read what an address has; raises ValueError for a day that does not exist."""
        made = cls.fromisoformat(address[:10])
        made.apart = address[11:]
        return made

    @property
    def address(self) -> str:
        """Return what addresses have: the day, and more only where that is needed."""
        return f"{self.isoformat()}-{self.apart}" if self.apart else self.isoformat()

    @property
    def number(self) -> int:
        """Return which of the body's meetings of the day it is."""
        found = _LAST_NUMBER.search(self.apart)
        return int(found[1]) if found else 1

    @property
    def text(self) -> str:
        """Return "2017-02-24", or "2017-02-24 (2)" for the second one."""
        return f"{self.isoformat()}{number_in_day(self)}"


def address_of(day: date) -> str:
    """Return what an address has for a day: a plain one means the first meeting."""
    return day.address if isinstance(day, Occasion) else day.isoformat()


def number_in_day(day: date) -> str:
    """Return " (2)" for the second meeting of a day, which pages write after the day."""
    number = day.number if isinstance(day, Occasion) else 1
    return f" ({number})" if number > 1 else ""


_SATURDAY = 5
_DAY = timedelta(days=1)


@lru_cache(maxsize=32)
def _days_off(year: int) -> frozenset[date]:
    """Public holidays with midsommarafton, julafton and nyårsafton (lagen 1930:173, 2 §)."""
    found = holidays.country_holidays("SE", years=year, categories=("public", "de_facto"))
    return frozenset(found)


def is_day_off(day: date) -> bool:
    """Say whether nobody is expected at work: Saturday, Sunday, public holiday, eve."""
    return day.weekday() >= _SATURDAY or day in _days_off(day.year)


def is_public_day_off(day: date) -> bool:
    """Say whether it is a public holiday or an eve, whichever weekday it is."""
    return day in _days_off(day.year)


def next_working_day(day: date) -> date:
    """Return the first working day after ``day``."""
    day += _DAY
    while is_day_off(day):
        day += _DAY
    return day


def working_day_from(day: date) -> date:
    """Return ``day``, or the first working day after it when nobody is expected at work."""
    return next_working_day(day) if is_day_off(day) else day


_AT_WORK = range(7, 18)  # hours in Sweden


def at_work(moment: datetime) -> bool:
    """Say whether people are at work: what is not urgent disturbs nobody at other times."""
    here = moment.astimezone(clock.STOCKHOLM)
    return here.hour in _AT_WORK and not is_day_off(here.date())


def working_days_after(start: date, end: date) -> int:
    """Return how many working days lie after ``start``, up to and including ``end``."""
    count = 0
    while start < end:
        start += _DAY
        count += not is_day_off(start)
    return count


def new_calendar(product: str, method: str) -> Calendar:
    """Return an empty calendar with the Swedish time zone in it (RFC 5545)."""
    made = Calendar()
    made.add("prodid", f"-//Klubba//{product}//SV")
    made.add("version", "2.0")
    made.add("calscale", "GREGORIAN")
    made.add("method", method)
    made.add_component(_swedish_time())
    return made


def as_kept(made: Calendar) -> str:
    """Return a calendar with each line whole, so that the links in it can be found and hidden."""
    text: str = made.to_ical().decode()
    return text.replace("\r\n ", "")


def as_sent(kept: str) -> str:
    """Return a calendar with its long lines folded, as RFC 5545 asks."""
    lines: Any = Contentlines
    return str(lines.from_ical(kept).to_ical().decode())


def _swedish_time() -> Timezone:
    """Return Europe/Stockholm as rules: summer time from March's last Sunday to October's."""
    zone = Timezone()
    zone.add("tzid", clock.STOCKHOLM.key)
    winter, summer = timedelta(hours=1), timedelta(hours=2)
    parts = (
        (TimezoneStandard(), "CET", summer, winter, datetime(1996, 10, 27, 3)),  # noqa: DTZ001
        (TimezoneDaylight(), "CEST", winter, summer, datetime(1996, 3, 31, 2)),  # noqa: DTZ001
    )
    for part, name, before, after, first in parts:
        part.add("tzname", name)
        part.add("dtstart", first)  # local time without a zone, as RFC 5545 3.6.5 asks
        part.add("tzoffsetfrom", before)
        part.add("tzoffsetto", after)
        part.add("rrule", {"freq": "yearly", "bymonth": first.month, "byday": "-1su"})
        zone.add_component(part)
    return zone
