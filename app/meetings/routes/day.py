"""A day in an address, and the meeting that is held on it."""

from __future__ import annotations

from datetime import date
from http import HTTPStatus
from typing import TYPE_CHECKING, cast

from flask import Blueprint, current_app, redirect, request, url_for
from werkzeug.routing import BaseConverter, ValidationError

from app.kernel import db
from app.kernel.actor import Actor, Permission
from app.kernel.authz import acting, authorize, current_actor
from app.kernel.errors import NotFound
from app.kernel.occasion import Occasion, address_of
from app.kernel.web import Answer
from app.meetings import queries
from app.meetings.models import Meeting
from app.meetings.policies import READ_AGENDA, READ_MEETINGS
from app.meetings.queries import MovedMeeting

if TYPE_CHECKING:
    from flask import Response

pages = Blueprint("meetings", __name__, url_prefix="/sammantraden")
BOTH = ["GET", "POST"]


class DayConverter(BaseConverter):
    """``<day:day>``: 2017-02-24, and 2017-02-24-2 for another meeting of the same day.

    A day that does not exist is a page that does not exist.
    """

    regex = r"\d{4}-\d{2}-\d{2}(?:-[a-z0-9-]+)?"

    def to_python(self, value: str) -> Occasion:
        """Read the day."""
        try:
            return Occasion.read(value)
        except ValueError:
            raise ValidationError from None

    def to_url(self, value: date | str) -> str:
        """Write the day."""
        return value if isinstance(value, str) else address_of(value)


def meeting_for(day: date, needed: Permission) -> Meeting:
    """Return the meeting of a day when the person may do this to it, or 403; 404 without one."""
    meeting = queries.meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    if needed is READ_AGENDA and not needed.allows(current_actor(), meeting):
        raise NotFound  # a draft is not there for those who may not read it (rule O5)
    authorize(needed, meeting)
    return meeting


def may_open(endpoint: str, meeting: Meeting | None = None) -> bool:
    """Say whether there is such a page, maybe of a capability above, and the person may open it."""
    needed = getattr(current_app.view_functions.get(endpoint), "permission", None)
    return needed is not None and acting().may(needed, meeting)


def lead_on(moved: MovedMeeting) -> Answer:
    """Lead an address with the day that a meeting had to the same page of the day that it has."""
    if request.endpoint is None or not _finds(current_actor(), moved.meeting):
        return current_app.make_response(current_app.handle_user_exception(NotFound()))
    values = {**request.args.to_dict(flat=False), **(request.view_args or {})}
    target = url_for(request.endpoint, **{**values, "day": moved.meeting.day})
    whole = request.method not in {"GET", "HEAD"}
    code = HTTPStatus.TEMPORARY_REDIRECT if whole else HTTPStatus.FOUND
    return cast("Response", redirect(target, code))


def _finds(actor: Actor | None, meeting: Meeting) -> bool:
    """Say whether somebody may know where a meeting has gone: its readers, and those called."""
    return READ_MEETINGS.allows(actor, meeting) or (
        actor is not None and queries.was_called(db.session(), meeting.id, actor.person_id)
    )
