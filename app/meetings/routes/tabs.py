"""The pages of one meeting, as the row of tabs that each of them has."""

from typing import NamedTuple

from flask import request, url_for

from app.kernel.authz import current_actor
from app.meetings.domain import NOT_OVER, UNSENT, MeetingState
from app.meetings.models import Meeting
from app.meetings.policies import READ_MEETINGS
from app.meetings.routes.day import may_open

_S = MeetingState
_EVERY = frozenset(_S)
_WRITING = frozenset({_S.IN_SESSION, _S.MINUTES_DRAFTING})
_AFTER = _EVERY - NOT_OVER - {_S.CANCELLED}


class Tab(NamedTuple):
    """A tab: the pages that it may lead to, each in its states, and those that lie behind it."""

    label: str
    leads: tuple[tuple[str, frozenset[MeetingState]], ...]
    covers: tuple[str, ...]

    def covered(self, endpoint: str) -> int:
        """Return how closely it covers an endpoint: the longest beginning, 0 for none."""
        return max((len(one) for one in self.covers if endpoint.startswith(one)), default=0)


TABS = (
    Tab("Dagordning", (("meetings.workspace", _EVERY),), ("meetings.", "reading.")),
    Tab(
        "Deltagare",
        (
            ("meetings.invitees", UNSENT),
            ("meetings.replies", frozenset({_S.SUMMONED})),
            ("minutes.attendance", _WRITING),
        ),
        (
            *("meetings.invitees", "meetings.repl", "minutes.attendance", "minutes.add_person"),
            *("minutes.duties", "minutes.distance", "minutes.exceptions", "minutes.details"),
            *("minutes.roll_call", "minutes.call", "minutes.recusal", "minutes.open_meeting"),
        ),
    ),
    Tab(
        "Kallelse",
        (("meetings.summons", _EVERY),),
        ("meetings.summons", "meetings.sen", "packets."),
    ),
    Tab(
        "Protokoll",
        (("minutes.edit", _WRITING), ("minutes.read", _AFTER)),
        ("minutes.", "review.", "commissions."),
    ),
    Tab(
        "Efter mötet",
        (("meetings.after", _AFTER),),
        (
            *("meetings.after", "minutes.extract", "minutes.make_extract", "signing."),
            *("publication.", "dispatch.", "correction.", "disclosure."),
        ),
    ),
    Tab("Händelser", (("meetings.events", _EVERY),), ("meetings.events",)),
)


def tabs_of(meeting: Meeting) -> list[dict[str, str | bool]]:
    """Return the pages of a meeting that this person may open, and which of them one is on."""
    if not READ_MEETINGS.allows(current_actor(), meeting):
        return []
    here = request.endpoint or ""
    current = max(TABS, key=lambda tab: tab.covered(here))
    leads = ((tab, _lead(tab, meeting)) for tab in TABS)
    return [
        {"label": tab.label, "href": url_for(to, day=meeting.day), "current": tab is current}
        for tab, to in leads
        if to
    ]


def _lead(tab: Tab, meeting: Meeting) -> str | None:
    """Return the page that a tab leads to as the meeting is, or None."""
    there = (one for one, states in tab.leads if meeting.state in states)
    return next((one for one in there if may_open(one, meeting)), None)
