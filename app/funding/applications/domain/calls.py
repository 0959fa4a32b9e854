"""The state of a call on a given date. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum


class CallState(StrEnum):
    """A call's state: draft, announced, open or closed."""

    DRAFT = "draft"
    COMING = "coming"
    OPEN = "open"
    CLOSED = "closed"


@dataclass(frozen=True, slots=True)
class CallDays:
    """When a call accepts applications; without a closing date it stays open."""

    opens_on: date
    closes_on: date | None
    published: bool


def compute_call_state(days: CallDays, today: date) -> CallState:
    """Return a call's state on a date; it is still open on its closing date."""
    if not days.published:
        return CallState.DRAFT
    if today < days.opens_on:
        return CallState.COMING
    if days.closes_on is not None and today > days.closes_on:
        return CallState.CLOSED
    return CallState.OPEN
