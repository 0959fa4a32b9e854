"""A meeting that is held, and what its secretary does in chromium."""

import re
from datetime import date
from typing import Any

from playwright.sync_api import Locator, expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.devtools.demo.people import load_association
from app.devtools.demo.play import Player
from app.kernel.core import clock as kernel_clock
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.services import access
from tests.browser.acts import House, Visitor
from tests.factories import seed_summons

DAY = "2017-02-24"
MEETING = f"/sammantraden/{DAY}"
ROOM = f"{MEETING}/motet"
WALL = f"{ROOM}/vagg"
NOTES = "Anteckningar efter beslutet"
OFFLINE = "Ingen kontakt – sparat på den här enheten"


def load_summoned_meeting(session: Session) -> None:
    """Load the meeting with its summons sent."""
    load_meeting(session, opened=False)


def load_meeting_in_session(session: Session) -> None:
    """Load the meeting while it is held, at its fifth §."""
    load_meeting(session, opened=True)


def load_meeting(session: Session, *, opened: bool) -> None:
    """Load the meeting of 24 February 2017, summoned or opened."""
    cast = load_association(session)
    player = Player(cast)
    meeting = seed_summons.plan_meeting(session, actor=cast.director, body_id=cast.board.id)
    player.summon(meeting)
    if opened:
        with kernel_clock.frozen_at(kernel_clock.now()):
            player.open(meeting)
        fifth = queries.load_minutes(session, meeting.id).at(5).id
        access.set_current_paragraph(session, actor=cast.director, meeting=meeting, paragraph_id=fifth)


def load_stored_minutes(app: Any) -> MinutesFacts:
    """Return the minutes as the server has them."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        day = date.fromisoformat(DAY)
        meeting = session.scalars(select(Meeting).where(Meeting.held_on == day)).one()
        return queries.load_minutes(session, meeting.id)


def locate_heading(visitor: Visitor) -> Locator:
    """Return the locator of the current paragraph's heading."""
    return visitor.page.locator("[data-room-sheet] h2")


def locate_save_state(visitor: Visitor) -> Locator:
    """Return the locator of the autosave status text."""
    return visitor.page.locator("[data-save-state]")


def list_local_copies(visitor: Visitor) -> list[str]:
    """Return the names of the local copies."""
    keys: list[str] = visitor.page.evaluate("Object.keys(localStorage)")
    return keys


def wait_until_no_local_copies(visitor: Visitor) -> None:
    """Wait until the server has everything."""
    for _ in range(50):
        if not list_local_copies(visitor):
            return
        visitor.page.wait_for_timeout(100)
    assert list_local_copies(visitor) == []


def block_post_requests(visitor: Visitor) -> None:
    """Abort every POST request, including those sent while a page unloads."""
    visitor.context.route("**/*", lambda route: route.abort() if route.request.method == "POST" else route.continue_())


def leave_page_and_unblock(visitor: Visitor) -> None:
    """Close the page, and let the network be back."""
    visitor.page.goto("about:blank")
    visitor.context.unroute("**/*")


def open_meeting_mode(house: House, key: str = "helena", **options: Any) -> Visitor:
    """Open meeting mode, with every § fetched."""
    visitor = house.visitor(key, **options)
    with visitor.page.expect_response("**/paragrafer.json"):
        visitor.goto(ROOM, "Mötesläge")
    visitor.page.wait_for_load_state("networkidle")
    return visitor


def step_to_paragraph(visitor: Visitor, name: str, place: int) -> None:
    """Press a button that switches paragraph by script, without a page load."""
    visitor.page.get_by_role("button", name=re.compile(name)).click()
    expect(locate_heading(visitor)).to_have_text(seed_summons.ITEMS[place - 1].heading)
