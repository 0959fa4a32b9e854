"""The big screen on the wall: it shows what is dealt with, and asks for what is new."""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Response, jsonify, make_response, render_template, request

from app.kernel import clock, db, ui
from app.kernel.authz import acting, authorize, requires
from app.kernel.web import Answer
from app.kernel.words import clock_words
from app.meetings import queries as meetings
from app.meetings.domain import AGENDA_OPEN, MeetingState
from app.meetings.policies import READ_MEETINGS
from app.minutes import queries
from app.minutes.domain.wall import Wall, wall_of
from app.minutes.queries.writing import room_of, wall_stamp
from app.minutes.routes import pages

if TYPE_CHECKING:
    from app.meetings.models import Meeting

_WALL_PAGE = "/<day:day>/motet/vagg"
_FRESH = 20  # seconds that an answer may at most be given as unchanged, whatever the stamp says


def _meeting(day: date) -> Meeting:
    meeting = meetings.meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    return meeting


@pages.get(_WALL_PAGE)
@requires(READ_MEETINGS)
def wall(day: date) -> Answer:
    """Show the § that is dealt with, for everybody in the room."""
    meeting = _meeting(day)
    return render_template(
        "minutes/wall.html", tag=tag_of(meeting), **{"seen": seen(), **_shown(meeting)}
    )


@pages.get(f"{_WALL_PAGE}.json")
@requires(READ_MEETINGS)
def wall_state(day: date) -> Response:
    """Say whether the screen has something new, and what: asked every other second by each."""
    return news(_meeting(day), "minutes/_wall.html", _shown)


def news(meeting: Meeting, template: str, shown: Callable[[Meeting], dict[str, Any]]) -> Response:
    """Answer a page that asks for what is new: nothing, or its part anew."""
    tag = tag_of(meeting)
    if request.headers.get("If-None-Match") == tag:
        answer = make_response("", 304)
    else:
        html = render_template(template, **shown(meeting))
        answer = jsonify(html=html, seen=seen())
    answer.headers["ETag"] = tag
    return answer


def seen() -> str:
    """Return what the clock says."""
    return ui.clock_time(clock.now())


def tag_of(meeting: Meeting) -> str:
    """Return what changes when the screen may have changed.

    It also changes by itself now and then: two who write at once may commit in another order than
    their rows in the log are numbered.
    """
    stamp = (*wall_stamp(db.session(), meeting.id), int(clock.now().timestamp()) // _FRESH)
    return f'"{hashlib.sha256(repr(stamp).encode()).hexdigest()[:20]}"'


def _shown(meeting: Meeting) -> dict[str, Any]:
    """Return what the template of the screen needs."""
    if meeting.state in AGENDA_OPEN:
        return {"meeting": meeting, "wall": None, "message": "Sammanträdet har inte öppnats"}
    if meeting.state is not MeetingState.IN_SESSION:
        return {"meeting": meeting, "wall": None, "message": _ended(meeting)}
    found = _at(meeting)
    waiting = "Sammanträdet är öppnat. Ingen paragraf har tagits upp ännu."
    return {"meeting": meeting, "wall": found, "message": waiting, "seen": seen()}


def _ended(meeting: Meeting) -> str:
    if meeting.state is MeetingState.CANCELLED:
        return "Sammanträdet är inställt"
    minutes = queries.minutes_of(db.session(), meeting.id)
    at = minutes.closed_at if minutes else None
    return f"Sammanträdet avslutades kl. {clock_words(at)}" if at else "Sammanträdet är avslutat"


def _at(meeting: Meeting) -> Wall | None:
    room = room_of(db.session(), meeting.id)
    facts = queries.minutes_whole(db.session(), meeting.id)
    paragraph = facts.paragraph(room.paragraph_id) if room else None
    reader_id = acting().person_id
    return wall_of(facts, paragraph.place, reader_id) if paragraph else None
