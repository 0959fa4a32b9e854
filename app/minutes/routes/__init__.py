"""Pages of minutes: the meeting behind an address, and whether this person may do this to them."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, request, url_for

from app.kernel import db
from app.kernel.actor import Permission
from app.kernel.authz import authorize, current_actor
from app.kernel.errors import NotFound
from app.kernel.web import Answer, see_other
from app.meetings import queries as meetings
from app.meetings.policies import READ_AGENDA, READ_MEETINGS
from app.minutes import queries
from app.minutes.models import MinutesVersion
from app.minutes.policies import READ_MINUTES

if TYPE_CHECKING:
    from app.meetings.models import Meeting

pages = Blueprint("minutes", __name__, url_prefix="/sammantraden")


def meeting_with_minutes(day: date, needed: Permission) -> Meeting:
    """Return the meeting of a day when the person may do this to its minutes.

    403 for somebody outside the body, 404 for whoever may not read the draft (rule O5).
    """
    meeting = meetings.meeting_on(db.session(), day)
    if not READ_MINUTES.allows(current_actor(), meeting):
        authorize(READ_MEETINGS, meeting)
        raise NotFound
    authorize(needed, meeting)
    return meeting


def inside(meeting: Meeting) -> bool:
    """Say whether the pages of the meeting itself, and its papers, are open to this person."""
    return READ_AGENDA.allows(current_actor(), meeting)


def frozen_version(meeting: Meeting) -> MinutesVersion:
    """Return the frozen version that holds; 404 while the minutes are a draft."""
    return db.required(queries.current_version(db.session(), meeting.id))


# What the links of meeting mode, and of the chair's page, add to an address.
FROM_ROOM: dict[str, Any] = {"fran": "motet"}
FROM_LEADING: dict[str, Any] = {"fran": "led"}
_PAGES = {"motet": "minutes.room", "led": "minutes.lead"}


def origin() -> dict[str, Any]:
    """Return what the addresses on the way must keep of where somebody came from."""
    came = request.args.get("fran", "")
    return {"fran": came} if came in _PAGES else {}


def paragraph_address(day: date, place: int, anchor: str | None = None) -> str:
    """Return the address of the page that one came from, or of the § in the editor."""
    if came := origin():
        return url_for(_PAGES[came["fran"]], day=day)
    return url_for("minutes.edit", day=day, place=place, _anchor=anchor)


def back_to_paragraph(day: date, place: int, anchor: str | None = None) -> Answer:
    """Go there."""
    if came := origin():
        return see_other(_PAGES[came["fran"]], day=day)
    return see_other("minutes.edit", day=day, place=place, _anchor=anchor)
