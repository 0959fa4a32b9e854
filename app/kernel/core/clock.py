"""The only source of the current time: UTC datetimes and Swedish dates. Tests can set it."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, date, datetime
from zoneinfo import ZoneInfo

STOCKHOLM = ZoneInfo("Europe/Stockholm")


def _system_now() -> datetime:
    return datetime.now(UTC)


_source: Callable[[], datetime] = _system_now


def now() -> datetime:
    """The current time, timezone-aware, in UTC."""
    return _source()


def today() -> date:
    """Today's date in Sweden."""
    return local_date(now())


def local_now() -> datetime:
    """The current time in the Swedish time zone."""
    return now().astimezone(STOCKHOLM)


def local_date(moment: datetime) -> date:
    """The date in Sweden at the given moment."""
    return moment.astimezone(STOCKHOLM).date()


def start_of_year(year: int) -> datetime:
    """The moment when a year begins in Sweden."""
    return datetime(year, 1, 1, tzinfo=STOCKHOLM)


def start_from(moment: datetime) -> None:
    """Set the clock to ``moment`` and let it keep running (development and browser tests only)."""
    global _source  # noqa: PLW0603 -- one process has one clock
    offset = moment - _system_now()
    _source = lambda: _system_now() + offset  # noqa: E731 -- the source is a function by nature


@contextmanager
def frozen_at(moment: datetime) -> Iterator[None]:
    """Freeze the clock at ``moment``, which must be timezone-aware, inside the block."""
    global _source  # noqa: PLW0603 -- one process has one clock
    if moment.tzinfo is None:
        raise ValueError("the clock needs a time zone")
    previous_source, _source = _source, lambda: moment.astimezone(UTC)
    try:
        yield
    finally:
        _source = previous_source
