"""Shared parts of the meeting pages: the day in the URL and its meeting."""

from datetime import date
from http import HTTPStatus
from typing import cast

from flask import Blueprint, Response, current_app, redirect, request, url_for
from werkzeug.routing import BaseConverter, ValidationError

from app.kernel.core.actor import Actor, Permission
from app.kernel.core.days import MeetingDate, date_slug
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, current_actor, require_actor
from app.kernel.http.web import ViewResponse
from app.meetings.agenda import queries
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries.meeting.meetings import MovedMeeting
from app.meetings.agenda.queries.summons import deliveries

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
        actor is not None and deliveries.was_summoned(db.session(), meeting.id, actor.person_id)
    )
