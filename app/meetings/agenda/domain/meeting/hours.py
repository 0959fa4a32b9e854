"""When a meeting begins and ends, and its link for remote attendance. Pure."""

import re
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from typing import Any

from app.kernel.core.clock import STOCKHOLM
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day


def validate_digital_link(link: str) -> str:
    """Return the link; raises DomainError on ``digital_link`` unless it is a web URL."""
    if link and not re.fullmatch(r"https?://[^\s<>\"]+", link):
        raise DomainError("meeting.link_unreadable", field="digital_link")
    return link


_MINUTES_PER_DAY = 24 * 60
# An end time before the start time means the next day, if it is at most this much later.
_MAX_OVERNIGHT_MINUTES = 12 * 60
_MAX_MEETING_LENGTH = timedelta(days=14)


def minutes_between(first: time, later: time) -> int | None:
    """Return the minutes from one time to a later one, or None if it is not later.

    A time past midnight counts as later when it is at most twelve hours away.
    """
    minutes = (later.hour - first.hour) * 60 + later.minute - first.minute
    if minutes >= 0:
        return minutes
    return minutes + _MINUTES_PER_DAY if minutes + _MINUTES_PER_DAY <= _MAX_OVERNIGHT_MINUTES else None


@dataclass(frozen=True, slots=True)
class Hours:
    """The start and end of a meeting; ``ends_on`` is None when it ends the same day."""

    held_on: date
    starts_at: time
    ends_at: time
    ends_on: date | None = None
    resumes_at: time | None = None  # on ``ends_on``, of a meeting that is adjourned to that day

    @property
    def as_planned(self) -> dict[str, Any]:
        """The values that a meeting or a day of a plan is made from."""
        return {"held_on": self.held_on, "starts_at": self.starts_at, "ends_at": self.ends_at, "ends_on": self.ends_on}

    @classmethod
    def of(cls, held_on: date, starts_at: time, ends_at: time, ends_on: date | None = None) -> Hours:
        """Build validated hours from user input; "18.00–01.30" ends the next day.

        Raises:
            DomainError: on ``ends_at`` or ``ends_on`` when they end before they begin.
        """
        if ends_on is not None and not held_on <= ends_on <= held_on + _MAX_MEETING_LENGTH:
            raise DomainError("meeting.ends_another_time", field="ends_on")
        if ends_on in {None, held_on}:
            if ends_at == starts_at or minutes_between(starts_at, ends_at) is None:
                raise DomainError("meeting.ends_before_start", field="ends_at")
            ends_on = held_on + timedelta(days=1) if ends_at < starts_at else None
        return cls(held_on, starts_at, ends_at, ends_on)

    def with_actual_times(self, opened_at: time | None, closed_at: time | None, closed_on: date | None) -> Hours:
        """Return the actual hours, using the planned start or end where none is recorded."""
        starts_at = opened_at or self.starts_at
        if closed_at is None:
            return Hours(self.held_on, starts_at, self.ends_at, self.ends_on)
        return Hours(self.held_on, starts_at, closed_at, closed_on)

    @property
    def last_day(self) -> date:
        """The date on which the meeting ends."""
        return self.ends_on or self.held_on

    @property
    def several_days(self) -> bool:
        """Whether the meeting spans several days, rather than just running past midnight."""
        if self.ends_on is None:
            return False
        is_overnight = self.ends_at < self.starts_at and minutes_between(self.starts_at, self.ends_at)
        return not is_overnight or self.ends_on != self.held_on + timedelta(days=1)

    @property
    def other_day(self) -> date | None:
        """The end date of a meeting that spans several days, else None."""
        return self.ends_on if self.several_days else None

    @property
    def dates(self) -> str:
        """Return "2017-02-24", or "2017-02-24–2017-02-25" when it goes on for days."""
        first, last = self.held_on.isoformat(), self.last_day.isoformat()
        return f"{first}–{last}" if self.several_days else first

    @property
    def dates_in_words(self) -> str:
        """Return "24 februari 2017", or "24–25 februari 2017" when it goes on for days."""
        last = format_day(self.last_day)
        if not self.several_days:
            return format_day(self.held_on)
        same_year_and_month = (self.held_on.year == self.last_day.year, self.held_on.month == self.last_day.month)
        pattern = "d" if all(same_year_and_month) else "d MMMM" if same_year_and_month[0] else "d MMMM y"
        return f"{format_day(self.held_on, pattern)}–{last}"

    @property
    def minutes(self) -> int:
        """The length of the meeting in minutes."""
        return int((self.ends - self.begins).total_seconds() // 60)

    def ends_after(self, now: datetime) -> bool:
        """Return whether the meeting ends after ``now``, given in Swedish local time."""
        return self.ends > now

    def until(self, now: datetime) -> Hours:
        """Return the hours cut short at ``now``, if that is before the planned end."""
        moment = now.replace(second=0, microsecond=0)
        if moment <= self.begins or self.begins < self.ends <= moment:
            return self
        ends_on = moment.date() if moment.date() != self.held_on else None
        return Hours(self.held_on, self.starts_at, moment.time(), ends_on)

    def overlaps(self, other: Hours) -> bool:
        """Return whether the two meetings overlap in time."""
        return self.begins < other.ends and other.begins < self.ends

    @property
    def begins(self) -> datetime:
        """The start as a datetime in Swedish time."""
        return datetime.combine(self.held_on, self.starts_at, STOCKHOLM)

    @property
    def ends(self) -> datetime:
        """The end as a datetime in Swedish time."""
        return datetime.combine(self.last_day, self.ends_at, STOCKHOLM)

    @property
    def text(self) -> str:
        """Return "kl. 09.00–15.00", with the day when it ends on another."""
        if self.resumes_at is not None:
            day = format_day(self.last_day, "EEEE 'den' d MMMM")
            return f"kl. {self.starts_at:%H.%M}, återupptas {day} kl. {self.resumes_at:%H.%M}"
        if self.several_days:
            day = format_day(self.last_day, "EEEE 'den' d MMMM")
            return f"kl. {self.starts_at:%H.%M} till {day} kl. {self.ends_at:%H.%M}"
        span = f"kl. {self.starts_at:%H.%M}–{self.ends_at:%H.%M}"
        return f"{span} nästa dag" if self.ends_on else span

    def get_resumption_day(self, today: date) -> date | None:
        """Return the day that the meeting is adjourned to, once its first day has passed."""
        return self.ends_on if self.resumes_at is not None and self.held_on < today else None

    def get_next_day(self, today: date) -> date:
        """Return the first day of the sitting that goes on or comes next."""
        return self.get_resumption_day(today) or self.held_on

    def describe_next(self, today: date) -> str:
        """Return the hours that go with :meth:`get_next_day`."""
        if self.get_resumption_day(today) is None:
            return self.text
        return f"kl. {self.resumes_at:%H.%M}, fortsättning från den {format_day(self.held_on, 'd MMMM')}"


def format_day_with_weekday(day: date) -> str:
    """Return "fredag den 24 februari 2017"."""
    return format_day(day, "EEEE 'den' d MMMM y")
