"""An eventful meeting in chromium: the pages must store the same as the services do."""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

import pytest
from flask import Flask
from playwright.sync_api import Page, expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.queries import get_meeting_on
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes import exchange, queries
from app.meetings.minutes.domain.terms import MotionKind
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from tests.browser import hard_play
from tests.browser.acts import SAVED, House, Look, Visitor
from tests.browser.keys import Keys
from tests.factories import hard_meeting
from tests.factories.people import PASSWORD, create_world
from tests.support import snapshots

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

DAY = hard_meeting.HELD
MORNING = f"{DAY}T09:00"


def load_opened_meeting(session: Session) -> None:
    """Load the meeting when it has just been opened."""
    play = hard_meeting.plan_meeting(session, create_world(session))
    play.do(send_summons.send_summons, after_version=0, late_accepted=True)
    play.do(open_meeting)


def get_user(app: Flask, name: str) -> Any:
    """Return the user account of the person with this given name."""
    with app.app_context(), Session(app.extensions["engine"]) as session:
        user = session.scalars(select(Person).where(Person.given_name == name)).one().user
        assert user is not None
        session.expunge_all()
        return user


@pytest.fixture
def come_in(app: Flask, enter: Callable[..., Any]) -> Callable[..., Visitor]:
    """``come_in(house, "Maj", width=820)`` gives somebody a browser of her or his own."""

    def open_browser(house: House, name: str, **options: Any) -> Visitor:
        visitor = house.visitor(**options)
        enter(visitor.page, get_user(app, name))
        return visitor

    return open_browser


@dataclass
class OncePerPath:
    """Runs the page checks only on the first visit to each path."""

    look: Look
    seen: set[str] = field(default_factory=set)

    def __call__(self, page: Page) -> None:
        """Check the page unless its path has been visited."""
        path_pattern = re.sub(r"/\d+(?=/|$)", "/n", urlsplit(page.url).path)
        if path_pattern not in self.seen:
            self.seen.add(path_pattern)
            self.look(page)


def export_meeting_record(session: Session) -> dict[str, Any]:
    """Return the minutes, attendance and paragraphs of the meeting's export file."""
    document = json.loads(exchange.export_meeting(session, DAY))
    minutes = document["minutes"]
    # The page of times writes the place of the summons in, since it is there to be changed.
    minutes["place"] = minutes["place"] or document["meeting"]["place"]
    return {
        "minutes": list(minutes.items()),
        "attendance": document["attendance"],
        "paragraphs": document["paragraphs"],
    }


def check_finished_pages(maj: Visitor) -> None:
    """Visit the attendance and minutes pages so that their final content is checked."""
    maj.goto(hard_play.ATTENDANCE, "Närvaro")
    for place in range(5, 5 + len(hard_meeting.ITEMS)):
        maj.goto(f"{hard_play.WRITE}?oppen={place}#rad-{place}", "Protokoll")
    maj.link("Läs hela protokollet", "Protokoll")


@pytest.fixture
def played_by_services(app: Flask, clock: Any) -> dict[str, Any]:
    """The meeting's record when entered through the services; the database is rolled back."""
    clock.stop(MORNING)
    snapshots.forget()  # a step that is copied commits
    with app.app_context(), db.new_session() as session:
        hard_meeting.play_meeting(session, create_world(session))
        record = export_meeting_record(session)
        session.rollback()
    return record


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_the_secretary_writes_down_a_hard_meeting(
    open_house: Callable[..., House],
    app: Flask,
    come_in: Callable[..., Visitor],
    clock: Any,
    played_by_services: dict[str, Any],
    scripts: bool,
) -> None:
    maj = come_in(open_house(load_opened_meeting, scripts=scripts), "Maj")
    check_every_page, maj.look = maj.look, OncePerPath(maj.look)
    hard_play.record_meeting(maj, clock)
    if scripts:
        maj.look = check_every_page
        check_finished_pages(maj)
    with app.app_context(), db.new_session(read_only=True) as session:
        record = export_meeting_record(session)
    for part, expected_entries in played_by_services.items():
        for expected, actual in zip(expected_entries, record[part], strict=True):
            assert actual == expected, actual


def load_planned_meeting(session: Session) -> None:
    """Load the meeting with its agenda written and nobody summoned."""
    hard_meeting.plan_meeting(session, create_world(session))


def get_summons_email_body(app: Flask, name: str) -> str:
    address = get_user(app, name).email
    with app.app_context(), db.new_session(read_only=True) as session:
        emails = session.scalars(select(OutboxMessage).where(OutboxMessage.recipient == address))
        return emails.one().body


def extract_link_path(label: str, email_body: str) -> str:
    """Return the path of the URL that follows the label in an e-mail."""
    match = re.search(rf"^{label}: (\S+)$", email_body, re.MULTILINE)
    assert match, email_body
    return urlsplit(match[1]).path


@pytest.mark.parametrize(("name", "width"), [("Kent", 820), ("Mia", 320)])
def test_member_on_a_small_screen_replies_reads_and_follows_the_meeting(
    open_house: Callable[..., House], app: Flask, come_in: Callable[..., Visitor], clock: Any, name: str, width: int
) -> None:
    clock.stop("2017-02-13T09:00")
    house = open_house(load_planned_meeting)
    check_every_page, house.look = house.look, OncePerPath(house.look)
    maj = come_in(house, "Maj")
    maj.goto(hard_play.MEETING, "Styrelsen")
    maj.link("Granska och skicka kallelsen", "Granska kallelsen")
    maj.press(re.compile(r"^Skicka kallelsen till \d+ personer$"))
    email_body = get_summons_email_body(app, name)

    member = house.visitor(width=width)
    member.look = check_every_page
    reply_by_email_link(member, email_body)
    read_papers_by_email_link(member, email_body, get_user(app, name).email)
    maj_sees_the_answer(maj, name)

    clock.stop(MORNING)
    maj = come_in(house, "Maj")
    maj.goto(hard_play.ATTENDANCE, "Öppna sammanträdet")
    maj.press("Öppna sammanträdet", "Protokoll")
    open_via_login(member, hard_play.MEETING, get_user(app, name).email)
    follow_big_screen(member, maj, name)


def reply_by_email_link(member: Visitor, email_body: str) -> None:
    """Reply through the e-mail's link without logging in; opening it is not yet a reply."""
    member.goto(extract_link_path("Svara om du kommer", email_body), "Kommer du till sammanträdet?")
    member.press("Jag kommer", "Kommer du till sammanträdet?")
    member.expect_text("Tack. Vi räknar med att du kommer.")
    member.expect_text("Du kan ändra det tills sammanträdet öppnas.")


def read_papers_by_email_link(member: Visitor, email_body: str, email: str) -> None:
    """Read the papers by the other link, log in on the way, and write a note of one's own."""
    open_via_login(member, extract_link_path("Läs handlingarna", email_body), email)
    expect(member.page.get_by_role("region", name=hard_play.APPLICATION)).to_be_visible()
    member.page.get_by_text("Anteckna, ärende 7", exact=True).click()
    note = member.page.get_by_label("Min anteckning till ärende 7", exact=True)
    note.fill("Fråga om samfinansieringen.")
    note.press("Tab")
    expect(member.page.locator("[data-save-state]")).to_have_text(SAVED)
    member.page.reload()
    expect(note).to_have_value("Fråga om samfinansieringen.")


def open_via_login(member: Visitor, url: str, email: str) -> None:
    """Open a URL that requires a login, and log in."""
    member.goto(url, "Logga in")
    member.fill("E-postadress", email)
    member.fill("Lösenord", PASSWORD)
    member.press("Logga in")


def maj_sees_the_answer(maj: Visitor, name: str) -> None:
    """See on the office's page of answers that the member comes."""
    maj.goto(f"{hard_play.MEETING}/svar", "Svar")
    row = maj.page.get_by_role("row").filter(has_text=name)
    expect(row).to_contain_text("Kommer")


def follow_big_screen(member: Visitor, maj: Visitor, name: str) -> None:
    """Follow the big screen while the secretary goes on, and see who is recused."""
    hard_play.go_to_paragraph_in_meeting_mode(maj, hard_play.EXTENSION)
    member.link("Storbildsvy", "Styrelsen")
    wall = member.page.locator("[data-wall]")
    expect(wall.get_by_role("heading", level=2)).to_have_text(hard_play.EXTENSION)
    maj.link(re.compile("^Jäv$"), "Anteckna jäv")
    maj.select("Vem gäller det?", name)
    maj.press("Anteckna jävet")
    expect(wall.get_by_text("Jäv", exact=True)).to_be_visible()
    expect(wall).to_contain_text(name)
    member.look(member.page)
    hard_play.go_to_paragraph_in_meeting_mode(maj, hard_play.BUDGET)
    expect(wall.get_by_role("heading", level=2)).to_have_text(hard_play.BUDGET)
    expect(wall.get_by_text("Jäv", exact=True)).to_have_count(0)


def test_motions_a_ballot_and_a_recusal_by_the_keyboard_alone(
    open_house: Callable[..., House], app: Flask, come_in: Callable[..., Visitor], clock: Any
) -> None:
    clock.stop(MORNING)
    maj = come_in(open_house(load_opened_meeting), "Maj")
    maj.look = OncePerPath(maj.look)
    keys = Keys(maj)
    maj.goto(f"{hard_play.MEETING}/motet", "Mötesläge")
    maj.page.wait_for_load_state("networkidle")
    for _ in range(5):  # from § 1 to § 6
        keys.press("ArrowRight")
    expect(maj.page.locator("[data-room-sheet] h2")).to_have_text(hard_play.BUDGET)
    record_recusal(keys)
    record_motions(keys)
    record_ballot(keys)
    clock.stop(f"{DAY}T12:05")
    record_decision_and_close(keys)
    with app.app_context(), db.new_session(read_only=True) as session:
        facts = queries.load_minutes(session, get_meeting_on(session, DAY).id)
        paragraph = facts.at(6)
        deliberation = paragraph.deliberation
        assert [(motion.kind, len(motion.movers)) for motion in deliberation.motions] == [
            (MotionKind.APPROVAL, 1),
            (MotionKind.REJECTION, 1),
        ]
        assert sorted(choice for _, choice in deliberation.ballots[0].votes) == ["no", "yes", "yes", "yes"]
        assert paragraph.clauses == ("anslå 110 000 kr",)
        assert facts.closed_at is not None


def record_recusal(keys: Keys) -> None:
    """Write down a recusal from meeting mode."""
    keys.follow(re.compile("^Jäv$"), "Anteckna jäv")
    keys.tab_to_locator(keys.visitor.field("Vem gäller det?"))
    keys.page.keyboard.type("Kent")
    keys.send("Anteckna jävet", "Mötesläge")


def record_motions(keys: Keys) -> None:
    """Write in two motions, one after the other."""
    keys.follow(re.compile("^Yrkande$"), "Anteckna ett yrkande")
    keys.tick("Mia Brolin")
    keys.choose("Typ av yrkande", "Bifall")
    keys.send("Spara och lägg till ett nytt", "Anteckna ett yrkande")
    keys.tick("Ann Edvall")
    keys.choose("Typ av yrkande", "Avslag")
    keys.send("Spara yrkandet", "Mötesläge")


def record_ballot(keys: Keys) -> None:
    """Take a vote: everybody yes, then the one who is not."""
    keys.follow(re.compile("^Omröstning$"), "Anteckna en omröstning")
    keys.tab_to("button", "Alla ja")
    keys.press("Enter")
    keys.choose(re.compile("^Ann Edvall"), "Nej")
    keys.send("Spara omröstningen", "Mötesläge")
    keys.visitor.expect_text(re.compile("3 ja, 1 nej"))


def record_decision_and_close(keys: Keys) -> None:
    """Write the decision and close the meeting."""
    keys.page.wait_for_load_state("networkidle")
    expect(keys.page.locator("[data-room-sheet] h2")).to_have_text(hard_play.BUDGET)
    keys.tab_to("textbox", "Att-sats 1")
    keys.press("Control+a")
    keys.page.keyboard.type("anslå 110 000 kr")
    keys.press("Control+Enter")
    expect(keys.page.locator("[data-room-sheet] h2")).to_have_text(hard_play.APPLICATION)
    expect(keys.page.locator("[data-save-state]")).to_have_text(SAVED)
    keys.follow("Avsluta sammanträdet", "Avsluta sammanträdet")
    keys.write("Sammanträdet avslutas kl.", "12:00")
    keys.send("Avsluta sammanträdet", "Protokoll")
