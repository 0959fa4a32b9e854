"""The last day for sending a summons (rule SUM). Pure."""

from datetime import date, timedelta


def last_summons_day(meeting_day: date, summons_days: int) -> date:
    """Return the last day on which the summons is in time (rule SUM)."""
    return meeting_day - timedelta(days=summons_days)


def is_summons_late(meeting_day: date, sent_day: date, summons_days: int) -> bool:
    """Return whether a summons sent on ``sent_day`` misses the notice period (rule SUM)."""
    return sent_day > last_summons_day(meeting_day, summons_days)
