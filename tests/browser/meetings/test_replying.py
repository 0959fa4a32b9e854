"""Replying to the summons in chromium: by e-mail link, on the page, or by the office."""

import re
from datetime import date
from typing import Any

import pytest
from playwright.sync_api import Page, expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.meetings.agenda import queries
from app.meetings.agenda.services.summons import replies
from tests.factories import meetings as make
from tests.factories.people import create_world

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

HELD = date(2017, 2, 24)
DAY = f"/sammantraden/{HELD}"


def load_summoned_board(session: Session) -> None:
    """Load a board that has been summoned to a meeting."""
    world = create_world(session)
    make.send_summons(session, world, make.create_meeting(session, world))


@pytest.fixture
def address(live_server: Any, clock: Any) -> str:
    """The server's base URL, nine days before the meeting."""
    base_url: str = live_server(load_summoned_board)
    return base_url


def get_user(app: Any, name: str) -> Any:
    """Return the user account of the person with this given name."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        user = session.scalars(select(Person).where(Person.given_name == name)).one().user
        session.expunge_all()
        return user


def build_reply_path(app: Any, name: str) -> str:
    """Return the reply link that the person's summons e-mail contains."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        person = session.scalars(select(Person).where(Person.given_name == name)).one()
        meeting = queries.get_meeting_on(session, HELD)
        return f"/sammantraden/svar/{replies.build_reply_key(meeting.id, person.id, HELD)}"


@pytest.mark.parametrize("javascript", [True, False])
@pytest.mark.parametrize("width", [1280, 320])
def test_declining_by_email_link_asks_the_substitute_who_then_counts(
    address: str, open_page: Any, enter: Any, app: Any, axe: Any, width: int, javascript: bool
) -> None:
    check_page = axe if javascript else lambda _page: None
    kent: Page = open_page(address, width=width, javascript=javascript)
    kent.goto(build_reply_path(app, "Kent"))
    check_page(kent)
    kent.get_by_text("Lägg till ett meddelande").click()
    kent.get_by_label("Meddelande till kansliet").fill("Är bortrest")
    kent.get_by_role("button", name="Jag kan inte komma").click()
    expect(kent.get_by_text("Tack för beskedet att du inte kan komma.")).to_be_visible()
    check_page(kent)

    hans: Page = open_page(address, width=width, javascript=javascript)
    enter(hans, get_user(app, "Hans"))
    hans.goto("/oversikt")
    hans.get_by_role("link", name="Svara om du kan tjänstgöra för Kent Arvidsson").click()
    expect(hans.get_by_text("Kent Arvidsson kan inte komma")).to_be_visible()
    check_page(hans)
    hans.get_by_role("button", name="Jag deltar på distans").click()
    expect(hans.get_by_text("Du tjänstgör för Kent Arvidsson.")).to_be_visible()
    check_page(hans)

    maj: Page = open_page(address, width=width, javascript=javascript)
    enter(maj, get_user(app, "Maj"))
    maj.goto(DAY)
    expect(maj.get_by_text("Inte beslutsför än: 1 av 5 har svarat att de kommer")).to_be_visible()
    maj.get_by_role("link", name="har inte svarat än").click()
    expect(maj.get_by_text("Hans Jonsered tjänstgör")).to_be_visible()
    expect(maj.get_by_text("Är bortrest")).to_be_visible()
    check_page(maj)
    maj.get_by_role("link", name="Registrera svar från Ann Edvall").click()
    check_page(maj)
    maj.get_by_label("Kommer", exact=True).check()
    maj.get_by_role("button", name="Spara svaret").click()
    expect(maj.get_by_role("heading", level=1)).to_have_text(re.compile("^Svar på kallelsen"))
    expect(maj.get_by_text("registrerat av Maj Lindell")).to_be_visible()


def test_summons_is_answered_by_keyboard_alone(address: str, open_page: Any, app: Any) -> None:
    page: Page = open_page(address)
    page.goto(build_reply_path(app, "Ann"))
    page.get_by_text("Lägg till ett meddelande").focus()
    page.keyboard.press("Tab")
    expect(page.get_by_role("button", name="Jag kommer")).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.get_by_text("Ditt svar: Kommer")).to_be_visible()


def test_invalid_reply_link_shows_an_accessible_error_page(address: str, open_page: Any, axe: Any) -> None:
    page: Page = open_page(address, width=320)
    page.goto("/sammantraden/svar/nagot-annat")
    expect(page.get_by_role("heading", level=1)).to_have_text("Länken kan inte användas")
    axe(page)
