"""Where a call is on a day. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum


class CallState(StrEnum):
    """Where a call is: being written, announced, open, over."""

    DRAFT = "draft"
    COMING = "coming"
    OPEN = "open"
    CLOSED = "closed"


@dataclass(frozen=True, slots=True)
class CallDays:
    """When a call takes applications; without a last day it does so all the time."""

    opens_on: date
    closes_on: date | None
    published: bool


def call_state(days: CallDays, today: date) -> CallState:
    """Return where a call is on a day; the last day belongs to it."""
    if not days.published:
        return CallState.DRAFT
    if today < days.opens_on:
        return CallState.COMING
    if days.closes_on is not None and today > days.closes_on:
        return CallState.CLOSED
    return CallState.OPEN
