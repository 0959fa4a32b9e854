"""Meeting dates, Swedish working days, and iCalendar helpers. Pure."""

import re
from collections.abc import Callable
from datetime import date, datetime, timedelta
from functools import lru_cache
from typing import Any

import holidays
from icalendar import Calendar, Timezone, TimezoneDaylight, TimezoneStandard
from icalendar.parser import Contentlines

from app.kernel.core import clock

_TRAILING_NUMBER = re.compile(r"(?:^|-)([2-9]|[1-9]\d+)$")


class MeetingDate(date):
    """A date that also identifies one of several meetings on that day: "2017-02-24-2".

    In all other respects it is a date: it equals the plain date and is formatted and stored like
    it. Two meetings on the same day compare unequal, so a set or a dict keeps them apart.
    """

    suffix = ""  # what follows the date in the URL slug

    def __eq__(self, other: object) -> bool:
        if isinstance(other, MeetingDate) and other.suffix != self.suffix:
            return False
        return super().__eq__(other)

    def __ne__(self, other: object) -> bool:
        """Needed because ``date`` defines its own ``__ne__``, which ignores the suffix."""
        return not self == other

    __hash__ = date.__hash__

    def __reduce__(self) -> tuple[Callable[[str], MeetingDate], tuple[str]]:
        """Keep the suffix when copied or pickled."""
        return MeetingDate.from_slug, (self.slug,)

    @classmethod
    def from_slug(cls, slug: str) -> MeetingDate:
        """Parse a URL slug. Raises ValueError if the date does not exist."""
        meeting_date = cls.fromisoformat(slug[:10])
        meeting_date.suffix = slug[11:]
        return meeting_date

    @property
    def slug(self) -> str:
        """The form used in URLs: the ISO date, with a suffix only where one is needed."""
        return f"{self.isoformat()}-{self.suffix}" if self.suffix else self.isoformat()

    @property
    def number(self) -> int:
        """Which of the body's meetings on that day this is, counting from 1."""
        match = _TRAILING_NUMBER.search(self.suffix)
        return int(match[1]) if match else 1

    @property
    def text(self) -> str:
        """For display: "2017-02-24", or "2017-02-24 (2)" for the second meeting."""
        return f"{self.isoformat()}{format_meeting_number(self)}"


def date_slug(day: date) -> str:
    """The URL slug for a date. A plain date means the first meeting of that day."""
    return day.slug if isinstance(day, MeetingDate) else day.isoformat()


def format_meeting_number(day: date) -> str:
    """The text shown after the date: " (2)" for the day's second meeting, "" for the first."""
    number = day.number if isinstance(day, MeetingDate) else 1
    return f" ({number})" if number > 1 else ""


_SATURDAY = 5
_ONE_DAY = timedelta(days=1)


@lru_cache(maxsize=32)
def _holidays_in(year: int) -> frozenset[date]:
    """Public holidays plus midsommarafton, julafton and nyårsafton (lagen 1930:173, 2 §)."""
    swedish_holidays = holidays.country_holidays("SE", years=year, categories=("public", "de_facto"))
    return frozenset(swedish_holidays)


def is_day_off(day: date) -> bool:
    """True on Saturdays, Sundays, public holidays and the three holiday eves."""
    return day.weekday() >= _SATURDAY or day in _holidays_in(day.year)


def is_holiday(day: date) -> bool:
    """True on public holidays and the three holiday eves, whatever the weekday."""
    return day in _holidays_in(day.year)


def next_working_day(day: date) -> date:
    """The first working day strictly after ``day``."""
    day += _ONE_DAY
    while is_day_off(day):
        day += _ONE_DAY
    return day


def working_day_on_or_after(day: date) -> date:
    return next_working_day(day) if is_day_off(day) else day


def working_day_on_or_before(day: date) -> date:
    """Return the day itself, or the working day before it."""
    while is_day_off(day):
        day -= _ONE_DAY
    return day


_OFFICE_HOURS = range(7, 18)  # Swedish time


def is_office_hours(moment: datetime) -> bool:
    """Whether it is office hours in Sweden. At other times, only urgent things are sent."""
    local_time = moment.astimezone(clock.STOCKHOLM)
    return local_time.hour in _OFFICE_HOURS and not is_day_off(local_time.date())


def is_too_early_to_remind(moment: datetime) -> bool:
    """Whether it is before office hours in Sweden. Board reminders go out on days off too."""
    return moment.astimezone(clock.STOCKHOLM).hour < _OFFICE_HOURS.start


def count_working_days(start: date, end: date) -> int:
    """Count the working days after ``start``, up to and including ``end``."""
    count = 0
    while start < end:
        start += _ONE_DAY
        count += not is_day_off(start)
    return count


def new_calendar(product: str, method: str) -> Calendar:
    """Create an empty calendar that defines the Swedish time zone (RFC 5545)."""
    calendar = Calendar()
    calendar.add("prodid", f"-//Klubba//{product}//SV")
    calendar.add("version", "2.0")
    calendar.add("calscale", "GREGORIAN")
    calendar.add("method", method)
    calendar.add_component(_stockholm_timezone())
    return calendar


def serialize_calendar(calendar: Calendar) -> str:
    """Serialize for storage without line folding, so that links can be found and encrypted."""
    text: str = calendar.to_ical().decode()
    return text.replace("\r\n ", "")


def fold_calendar_lines(unfolded: str) -> str:
    """Fold the long lines of a stored calendar before sending it, as RFC 5545 requires."""
    content_lines: Any = Contentlines
    return str(content_lines.from_ical(unfolded).to_ical().decode())


def _stockholm_timezone() -> Timezone:
    """Europe/Stockholm as a VTIMEZONE: DST from the last Sunday of March to that of October."""
    zone = Timezone()
    zone.add("tzid", clock.STOCKHOLM.key)
    winter, summer = timedelta(hours=1), timedelta(hours=2)
    observances = (
        (TimezoneStandard(), "CET", summer, winter, datetime(1996, 10, 27, 3)),  # noqa: DTZ001
        (TimezoneDaylight(), "CEST", winter, summer, datetime(1996, 3, 31, 2)),  # noqa: DTZ001
    )
    for observance, name, offset_from, offset_to, start in observances:
        observance.add("tzname", name)
        observance.add("dtstart", start)  # local time without a zone, as RFC 5545 3.6.5 asks
        observance.add("tzoffsetfrom", offset_from)
        observance.add("tzoffsetto", offset_to)
        observance.add("rrule", {"freq": "yearly", "bymonth": start.month, "byday": "-1su"})
        zone.add_component(observance)
    return zone
