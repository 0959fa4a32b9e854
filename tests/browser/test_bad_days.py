"""Bad days: two writers, a lapsed login, no net, no mouse, and values that cannot be right."""

import re

import pytest
from playwright.sync_api import expect
from sqlalchemy import update
from sqlalchemy.orm import Session

from app.association.accounts.models import LoginSession
from app.devtools.demo.people import load_association
from app.devtools.demo.play import Player
from app.kernel.core import clock as kernel_clock
from app.meetings.agenda.domain.meeting.states import MeetingState
from tests.browser import acts, agenda
from tests.factories import seed_summons

pytestmark = pytest.mark.thorough(reason="CI has the rules of writing and autosave in the browser")

DAY = "2017-02-24"
AGENDA = f"/sammantraden/{DAY}/dagordning"
EDITOR = f"/sammantraden/{DAY}/protokoll/skriv"
NOTES = "Anteckningar efter beslutet"


def load_planned_meeting(session):
    """Load the meeting with its agenda, not yet summoned."""
    cast = load_association(session)
    seed_summons.plan_meeting(session, actor=cast.director, body_id=cast.board.id)


def load_meeting_in_session(session):
    """Load the meeting while it is held."""
    load_meeting_in_state(session, MeetingState.IN_SESSION)


def load_frozen_minutes(session):
    """Load the meeting with minutes that wait for signatures."""
    load_meeting_in_state(session, MeetingState.FROZEN)


def load_meeting_in_state(session, state):
    cast = load_association(session)
    player = Player(cast)
    meeting = seed_summons.plan_meeting(session, actor=cast.director, body_id=cast.board.id)
    player.summon(meeting)
    with kernel_clock.frozen_at(kernel_clock.now()):
        player.open(meeting)
    if state is MeetingState.FROZEN:
        player.close(meeting)
        player.freeze(meeting)


@pytest.fixture
def at_the_meeting(clock):
    """Ten in the morning on the day of the meeting."""
    clock.stop(f"{DAY}T10:00")


def locate_save_state(visitor):
    return visitor.page.locator("[data-save-state]")


def list_local_copies(visitor):
    return visitor.page.evaluate("Object.keys(localStorage)")


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_two_people_who_write_the_same_paragraph_see_both_texts(open_house, at_the_meeting, scripts):
    house = open_house(load_meeting_in_session, scripts=scripts)
    helena, jonas = house.visitor("helena"), house.visitor("jonas")
    for visitor in (helena, jonas):
        visitor.goto(f"{EDITOR}?oppen=8#rad-8")
    jonas.fill(NOTES, "Frågan tas upp igen i maj.")
    jonas.press("Spara")

    if scripts:
        with helena.turning("Någon annan har ändrat samma text"):
            helena.fill(NOTES, "Styrelsen tackar LSG.")
    else:
        helena.fill(NOTES, "Styrelsen tackar LSG.")
        helena.press("Spara", "Någon annan har ändrat samma text")

    helena.expect_text("Jonas Ekberg sparade före dig")
    helena.expect_text("Frågan tas upp igen i maj.")
    expect(helena.page.get_by_label("Din text")).to_have_text("Styrelsen tackar LSG.")
    helena.link("Behåll den sparade texten", "Protokoll")
    expect(helena.field(NOTES)).to_have_text("Frågan tas upp igen i maj.")
    expect(helena.page.get_by_text("som inte hann sparas")).to_have_count(0)


def test_ones_own_text_can_replace_the_other_and_the_other_is_still_in_the_events(open_house, at_the_meeting):
    house = open_house(load_meeting_in_session)
    helena, jonas = house.visitor("helena"), house.visitor("jonas")
    for visitor in (helena, jonas):
        visitor.goto(f"{EDITOR}?oppen=8#rad-8")
    jonas.fill(NOTES, "Frågan tas upp igen i maj.")
    jonas.press("Spara")
    with helena.turning("Någon annan har ändrat samma text"):
        helena.fill(NOTES, "Styrelsen tackar LSG.")
    helena.press("Spara min text", "Protokoll")

    helena.goto(f"{EDITOR}?oppen=8#rad-8")

    expect(helena.field(NOTES)).to_have_text("Styrelsen tackar LSG.")
    expect(helena.page.get_by_text("som inte hann sparas")).to_have_count(0)
    helena.page.get_by_text("Tidigare lydelse").first.click()
    helena.expect_text("Frågan tas upp igen i maj.")


def revoke_login_sessions(app):
    """Close every open session, as the office can, or as time does."""
    with Session(app.extensions["engine"]) as session:
        session.execute(update(LoginSession).values(revoked_at=kernel_clock.now()))
        session.commit()


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_session_expiry_while_writing_loses_no_text(open_house, app, at_the_meeting, scripts):
    house = open_house(load_meeting_in_session, scripts=scripts)
    helena = house.visitor("helena")
    helena.goto(f"{EDITOR}?oppen=8#rad-8")
    revoke_login_sessions(app)

    helena.fill(NOTES, "Styrelsen tackar LSG för rapporten.")
    if scripts:
        expect(locate_save_state(helena)).to_contain_text("Inloggningen har gått ut")
    helena.press("Spara", "Logga in igen")
    helena.expect_text("Det du skrev finns kvar på den här sidan")
    helena.fill("E-postadress", "helena@klubba.example")
    helena.fill("Lösenord", "fel lösenord")
    helena.press("Logga in och fortsätt", "Logga in igen")
    helena.fill("Lösenord", acts.PASSWORD)
    helena.press("Logga in och fortsätt")
    if helena.page.get_by_role("button", name="Spara").count():
        helena.press("Spara")

    helena.goto(f"{EDITOR}?oppen=8#rad-8")
    expect(helena.field(NOTES)).to_have_text("Styrelsen tackar LSG för rapporten.")
    expect(helena.page.get_by_text("som inte hann sparas")).to_have_count(0)


def test_what_is_written_without_net_is_saved_when_it_is_back(open_house, at_the_meeting):
    helena = open_house(load_meeting_in_session).visitor("helena")
    helena.goto(f"{EDITOR}?oppen=8#rad-8")
    helena.page.wait_for_load_state("networkidle")
    helena.context.set_offline(True)

    helena.fill(NOTES, "Skrivet på tåget.")
    expect(locate_save_state(helena)).to_have_text("Ingen kontakt – sparat på den här enheten")
    helena.page.get_by_role("button", name="Spara", exact=True).click()  # stays on the page
    expect(helena.field(NOTES)).to_have_text("Skrivet på tåget.")
    assert len(list_local_copies(helena)) == 1

    helena.context.set_offline(False)
    expect(locate_save_state(helena)).to_have_text(acts.SAVED)
    assert list_local_copies(helena) == []
    helena.page.reload()
    expect(helena.field(NOTES)).to_have_text("Skrivet på tåget.")


def test_the_minutes_are_written_with_the_keyboard_alone(open_house, at_the_meeting):
    helena = open_house(load_meeting_in_session).visitor("helena")
    page = helena.page
    heading = page.locator(".entry-open h2").first
    helena.goto(f"{EDITOR}?oppen=5#rad-5")
    first = page.get_by_role("textbox", name="Att-sats 1", exact=True)
    second = page.get_by_role("textbox", name="Att-sats 2", exact=True)
    before = (first.input_value(), second.input_value())

    first.focus()
    page.keyboard.press("Alt+ArrowDown")
    expect(first).to_have_value(before[1])
    expect(second).to_be_focused()
    with helena.turning():
        page.keyboard.press("Control+Enter")
    expect(heading).to_contain_text(seed_summons.ITEMS[5].heading)

    with helena.turning():
        page.keyboard.press("Alt+ArrowUp")
    expect(heading).to_contain_text(seed_summons.ITEMS[4].heading)
    expect(second).to_have_value(before[0])
    page.get_by_role("link", name=re.compile("^Öppna §")).nth(1).focus()
    with helena.turning():
        page.keyboard.press("Enter")
    expect(heading).to_contain_text(seed_summons.ITEMS[1].heading)


def test_the_agenda_is_put_in_order_with_the_keyboard_alone(open_house, clock):
    clock.stop("2017-02-13T09:00")
    helena = open_house(load_planned_meeting).visitor("helena")
    helena.goto(AGENDA, "Dagordning")
    page, moved = helena.page, seed_summons.ITEMS[4].heading

    helena.field("Rubrik, ärende 5").focus()
    page.keyboard.press("Alt+ArrowDown")
    expect(helena.field("Rubrik, ärende 6")).to_have_value(moved)
    expect(helena.field("Rubrik, ärende 6")).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.get_by_role("link", name=f"Stäng {moved}")).to_be_visible()
    expect(page.locator(".entry-open [contenteditable=true]").first).to_be_focused()
    page.locator(".entry-open .entry-more > summary").press("Enter")
    for key in ("Tab", "Tab", "Enter"):
        page.keyboard.press(key)

    expect(helena.field("Rubrik, ärende 7")).to_have_value(moved)
    expect(page.get_by_role("button", name="Flytta ned", exact=True)).to_be_focused()
    page.reload()
    expect(helena.field("Rubrik, ärende 7")).to_have_value(moved)


def test_invalid_meeting_is_rejected_and_the_input_kept(open_house, clock):
    clock.stop("2017-02-13T09:00")
    helena = open_house(acts.load_association_only, scripts=False).visitor("helena")
    helena.goto("/sammantraden/nytt", "Planera sammanträde")
    helena.fill("Datum", "2017-06-31")
    helena.fill("Börjar", "15:00")
    helena.fill("Slutar", "09:00")
    helena.fill("Plats", "Kansliet")
    helena.press("Planera sammanträdet", "Planera sammanträde")
    helena.expect_text("Datumet 2017-06-31 finns inte. Kontrollera dag och månad.")
    expect(helena.field("Datum")).to_have_value("2017-06-31")

    helena.fill("Datum", "2017-06-30")
    helena.press("Planera sammanträdet", "Planera sammanträde")
    helena.expect_text(re.compile("[Ss]lut"))
    expect(helena.field("Plats")).to_have_value("Kansliet")

    helena.fill("Slutar", "16:30")
    helena.press("Planera sammanträdet", "Dagordning 30 juni 2017")


def test_file_whose_content_does_not_match_its_extension_is_rejected(open_house, clock):
    clock.stop("2017-02-13T09:00")
    helena = open_house(load_planned_meeting).visitor("helena")
    helena.goto(AGENDA, "Dagordning")
    agenda.open_item(helena, seed_summons.ITEMS[6].heading)

    agenda.attach(helena, {"Planen.pdf": b"MZ\x90\x00\x03\x00\x00\x00 program"})

    helena.expect_text("Filen Planen.pdf går inte att läsa")
    expect(helena.page.get_by_role("link", name=re.compile(r"Bilaga \d+ Planen"))).to_have_count(0)


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_a_file_of_50_mb_is_refused_with_advice_and_costs_no_text(open_house, clock, tmp_path, scripts):
    clock.stop("2017-02-13T09:00")
    helena = open_house(load_planned_meeting, scripts=scripts).visitor("helena")
    large = tmp_path / "arsredovisning.pdf"
    with large.open("wb") as file:
        file.write(b"%PDF-1.4\n")
        file.truncate(50 * 1024 * 1024)
    helena.goto(AGENDA, "Dagordning")
    agenda.open_item(helena, seed_summons.ITEMS[6].heading)
    helena.fill("Bakgrund", "Revisorn har lämnat sin berättelse.")
    annexes = helena.page.locator("a.file").count()

    helena.page.locator("#file").set_input_files(large)
    if not scripts:
        helena.press("Spara ärendet", "Filen är för stor")

    helena.expect_text("Dela upp en stor handling i flera filer.")
    if scripts:
        expect(helena.field("Bakgrund")).to_have_text("Revisorn har lämnat sin berättelse.")
    else:
        helena.press("Skicka formuläret utan filer", "Dagordning")
        expect(helena.field("Bakgrund")).to_have_value("Revisorn har lämnat sin berättelse.")
    expect(helena.page.locator("a.file")).to_have_count(annexes)


def test_nobody_attests_twice(open_house, clock):
    clock.stop("2017-03-02T10:00")
    house = open_house(load_frozen_minutes)
    ingrid = house.visitor("ingrid")
    ingrid.goto(f"/sammantraden/{DAY}/justering", "Justering av protokollet")
    second_tab = acts.Visitor(ingrid.context.new_page(), house.look)
    second_tab.goto(f"/sammantraden/{DAY}/justering", "Justering av protokollet")
    for page, next_heading in ((ingrid, "Protokoll från den"), (second_tab, "Justering av protokollet")):
        page.confirm()
        page.press(re.compile("^Justera protokollet §"), next_heading)

    second_tab.expect_text("Ingrid Sandahl har redan justerat protokollet.")
    second_tab.expect_text("1 av 3 har justerat protokollet")
    signed = second_tab.page.get_by_role("row", name=re.compile("Ingrid Sandahl"))
    expect(signed).to_contain_text("Justerat 2 mars 2017")


def test_the_wrong_password_attests_nothing(open_house, clock):
    clock.stop("2017-03-02T10:00")
    ingrid = open_house(load_frozen_minutes).visitor("ingrid")
    ingrid.goto(f"/sammantraden/{DAY}/justering", "Justering av protokollet")
    ingrid.confirm()
    ingrid.fill("Ditt lösenord", "fel lösenord")

    ingrid.press(re.compile("^Justera protokollet §"), "Justering av protokollet")

    ingrid.expect_text("0 av 3 har justerat protokollet")
    ingrid.expect_text(re.compile("[Ll]ösenordet"))
