"""Pages of minutes: the meeting behind an address, and whether this person may do this to them."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, TypeVar, cast

from flask import Blueprint, Response, abort, flash, redirect, request, url_for

from app.kernel.core.actor import Permission
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, current_actor, require_actor
from app.kernel.http.web import ViewResponse, redirect_to
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.policies import READ_AGENDA, READ_MEETINGS
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import ActKind, MinutesFacts, ParagraphFacts
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.policies import READ_MINUTES, WRITE_MINUTES

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("minutes", __name__, url_prefix="/sammantraden")

PAGE = "/<day:day>/protokoll/skriv"
ONE = f"{PAGE}/<int(min=1, max=9999):place>"
ACTS_ANCHOR = "hande"
T = TypeVar("T")


def meeting_with_minutes(day: date, needed: Permission, *, hold: bool = False) -> Meeting:
    """Return the meeting of a day when the person may do this to its minutes.

    403 for somebody outside the body, 404 for whoever may not read the draft (rule O5).
    """
    meeting = agenda_queries.meeting_on(db.session(), day, hold=hold)
    if not READ_MINUTES.allows(current_actor(), meeting):
        authorize(READ_MEETINGS, meeting)
        raise NotFound
    authorize(needed, meeting)
    return meeting


def opened(day: date) -> tuple[Meeting, MinutesFacts]:
    """Return the meeting of a day and its minutes, to somebody who may write them."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    return meeting, queries.minutes_whole(db.session(), meeting.id)


def being_written(day: date) -> tuple[Meeting, MinutesFacts]:
    """Return the same while the minutes are written; once they are frozen, lead to them."""
    meeting, facts = opened(day)
    if not facts.writable:
        abort(redirect_to("minutes.read", day=day))
    return meeting, facts


def paragraph_at(facts: MinutesFacts, place: int) -> ParagraphFacts:
    """Return the § at the place of an address; raises NotFound."""
    if place not in facts.table.every:
        raise NotFound
    return facts.at(place)


def paragraph_sent(facts: MinutesFacts) -> ParagraphFacts | None:
    """Return the § that a form says it is about: the order may have changed since it was shown."""
    return facts.paragraph(request.form.get("paragraph", 0, type=int))


def do(act: Callable[..., T], meeting: Meeting, /, **given: Any) -> T:
    """Do to the minutes what a button without a form asks for."""
    with db.transaction() as session:
        return act(session, actor=require_actor(), meeting=meeting, **given)


def inside(meeting: Meeting) -> bool:
    """Say whether the pages of the meeting itself, and its papers, are open to this person."""
    return READ_AGENDA.allows(current_actor(), meeting)


# What the links of meeting mode, and of the chair's page, add to an address.
FROM_ROOM: dict[str, Any] = {"fran": "motet"}
FROM_LEADING: dict[str, Any] = {"fran": "led"}
_PAGES = {"motet": "minutes.room", "led": "minutes.lead"}


def origin() -> dict[str, Any]:
    """Return what the addresses on the way must keep of where somebody came from."""
    came = request.args.get("fran", "")
    return {"fran": came} if came in _PAGES else {}


def row_address(day: date, place: int | None, anchor: str | None = None) -> str:
    """Return the address of the minutes with one § open."""
    row = f"rad-{place}" if place else None
    return url_for("minutes.edit", day=day, oppen=place, _anchor=anchor or row)


def paragraph_address(day: date, place: int, anchor: str | None = None) -> str:
    """Return the address of the page in the room that one came from, or else of the open §."""
    if came := origin():
        return url_for(_PAGES[came["fran"]], day=day)
    return row_address(day, place, anchor)


def back_to_paragraph(
    sentence: str, day: date, place: int, anchor: str | None = None
) -> ViewResponse:
    """Go there, where the sentence says what was done."""
    flash(sentence, "success")
    return see_other(paragraph_address(day, place, anchor))


def see_other(address: str) -> ViewResponse:
    return cast("Response", redirect(address, HTTPStatus.SEE_OTHER))


def act_address(day: date, place: int | None, part: str, row_id: int) -> str:
    return url_for(f"minutes.{ActKind(part).name.lower()}", day=day, place=place, row_id=row_id)
