"""Shared parts of the meeting pages: the day in the URL, its meeting, and the tabs."""

from datetime import date
from http import HTTPStatus
from typing import NamedTuple, cast

from flask import Blueprint, Response, current_app, redirect, request, url_for
from werkzeug.routing import BaseConverter, ValidationError

from app.kernel.core.actor import Actor, Permission
from app.kernel.core.days import MeetingDate, date_slug
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, current_actor, require_actor
from app.kernel.http.web import ViewResponse
from app.meetings.agenda import queries
from app.meetings.agenda.domain import NOT_OVER, UNSENT, MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries import sending
from app.meetings.agenda.queries.meetings import MovedMeeting

pages = Blueprint("meetings", __name__, url_prefix="/sammantraden")


class DayConverter(BaseConverter):
    """``<day:day>``: 2017-02-24, and 2017-02-24-2 for another meeting of the same day.

    A day that does not exist is a page that does not exist.
    """

    regex = r"\d{4}-\d{2}-\d{2}(?:-[a-z0-9-]+)?"

    def to_python(self, value: str) -> MeetingDate:
        try:
            return MeetingDate.from_slug(value)
        except ValueError:
            raise ValidationError from None

    def to_url(self, value: date | str) -> str:
        return value if isinstance(value, str) else date_slug(value)


def get_authorized_meeting(day: date, permission: Permission) -> Meeting:
    """Return the day's meeting if the user has the permission; else raise 403 or 404."""
    meeting = queries.get_meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    if permission is READ_AGENDA and not permission.allows(current_actor(), meeting):
        raise NotFound  # a draft is hidden from users who may not read it (rule O5)
    authorize(permission, meeting)
    return meeting


def may_open(endpoint: str, meeting: Meeting | None = None) -> bool:
    """Return whether the endpoint exists and the current user may open it."""
    permission = getattr(current_app.view_functions.get(endpoint), "permission", None)
    return permission is not None and require_actor().may(permission, meeting)


def redirect_moved_meeting(error: MovedMeeting) -> ViewResponse:
    """Redirect to the same page for a meeting's new day; 404 if the user may not know it."""
    if request.endpoint is None or not _may_follow_move(current_actor(), error.meeting):
        return current_app.make_response(current_app.handle_user_exception(NotFound()))
    values = {**request.args.to_dict(flat=False), **(request.view_args or {})}
    target = url_for(request.endpoint, **{**values, "day": error.meeting.day})
    keep_method = request.method not in {"GET", "HEAD"}
    code = HTTPStatus.TEMPORARY_REDIRECT if keep_method else HTTPStatus.FOUND
    return cast("Response", redirect(target, code))


def _may_follow_move(actor: Actor | None, meeting: Meeting) -> bool:
    """Return whether the actor may learn a meeting's new day: as reader or as recipient."""
    return READ_MEETINGS.allows(actor, meeting) or (
        actor is not None and sending.was_summoned(db.session(), meeting.id, actor.person_id)
    )


_S = MeetingState
_ALL_STATES = frozenset(_S)
_WRITING = frozenset({_S.IN_SESSION, _S.MINUTES_DRAFTING})
_AFTER = _ALL_STATES - NOT_OVER - {_S.CANCELLED}


class Tab(NamedTuple):
    """A tab: its target pages by meeting state, and the endpoint prefixes that it covers."""

    label: str
    leads: tuple[tuple[str, frozenset[MeetingState]], ...]
    covers: tuple[str, ...]

    def match_length(self, endpoint: str) -> int:
        """Return the length of the longest prefix that matches the endpoint; 0 for none."""
        return max((len(prefix) for prefix in self.covers if endpoint.startswith(prefix)), default=0)


TABS = (
    Tab("Dagordning", (("meetings.workspace", _ALL_STATES),), ("meetings.", "reading.")),
    Tab(
        "Kallade och närvaro",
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
        (("meetings.summons", _ALL_STATES),),
        ("meetings.summons", "meetings.sen", "meetings.shared_annexes", "packets."),
    ),
    Tab("Protokoll", (("minutes.edit", _WRITING), ("minutes.read", _AFTER)), ("minutes.", "review.", "commissions.")),
    Tab(
        "Efter mötet",
        (("after.index", _AFTER),),
        (
            *("after.", "minutes.extract", "minutes.make_extract", "signing."),
            *("publication.", "dispatch.", "correction.", "disclosure."),
        ),
    ),
    Tab("Händelser", (("meetings.events", _ALL_STATES),), ("meetings.events",)),
)


def build_meeting_tabs(meeting: Meeting) -> list[dict[str, str | bool]]:
    """Return the meeting's tabs that the user may open, with the current one marked."""
    if not READ_MEETINGS.allows(current_actor(), meeting):
        return []
    endpoint = request.endpoint or ""
    current = max(TABS, key=lambda tab: tab.match_length(endpoint))
    targets = ((tab, _find_tab_endpoint(tab, meeting)) for tab in TABS)
    return [
        {"label": tab.label, "href": url_for(target, day=meeting.day), "current": tab is current}
        for tab, target in targets
        if target
    ]


def _find_tab_endpoint(tab: Tab, meeting: Meeting) -> str | None:
    """Return the endpoint that a tab opens for this user and meeting state, or None."""
    candidates = (endpoint for endpoint, states in tab.leads if meeting.state in states)
    return next((endpoint for endpoint in candidates if may_open(endpoint, meeting)), None)
