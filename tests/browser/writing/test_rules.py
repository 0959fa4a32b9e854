"""The three rules of writing in chromium, each with the value that ends up stored."""

import json

from playwright.sync_api import expect

from app.kernel.core.actor import Role
from tests.browser.writing.desk import AGENDA, CONFLICT, FORM, MINUTES
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation

NOTICE = "[data-unsent-drafts]"


def test_back_keeps_later_text_from_meeting_mode_and_from_a_colleague(open_desk):
    desk = open_desk()
    desk.do(("open", 0), ("type", "background"), ("type", "clauses-0"), ("open_room", 0), ("type", "background"))
    desk.do(("colleague_writes", 0, "clauses-0", False), ("back",), ("type", "background"))

    assert len(desk.row_of) == 5
    assert desk.find_stored() == desk.row_of.keys()


def test_without_scripts_back_shows_what_is_stored(open_desk):
    desk = open_desk(javascript=False)
    page, row = desk.page, desk.rows[2]
    page.goto(row.page)
    page.locator("#clauses-0").fill("avsätta 480 000 kr")
    page.goto(f"{AGENDA}/kallelse")
    desk.colleague_writes(2, "clauses-0", True)

    page.go_back()
    with page.expect_navigation():
        page.get_by_role("button", name="Spara ärendet").click()

    assert desk.find_stored() == desk.row_of.keys()


def test_text_typed_in_a_form_without_autosave_comes_back_with_its_own_version(open_desk):
    desk, address = open_desk(), f"{AGENDA}/andra"
    desk.page.goto(address)
    desk.settle()
    desk.page.locator("#place").fill("Biblioteket")
    desk.page.get_by_role("link", name="Hjälp").last.click()
    desk.page.wait_for_url("**/hjalp**")
    theirs = desk.colleague.get(address).form() | {"place": "Folkets hus"}
    assert desk.colleague.post(address, data=theirs).status_code == 303

    desk.do(("back",))
    expect(desk.page.locator("#place")).to_have_value("Biblioteket")
    desk.page.locator("#place").press("Enter")

    expect(desk.page.locator(CONFLICT)).to_contain_text("Folkets hus")
    assert desk.colleague.get(address).value("place") == "Folkets hus"


def test_the_conflict_page_is_not_left_unasked_with_merged_text(open_desk):
    desk, address = open_desk(), f"{AGENDA}/andra"
    page, asked = desk.page, []
    page.on("dialog", lambda dialog: asked.append(dialog.type) or dialog.dismiss())
    page.goto(address)
    desk.settle()
    desk.colleague.post(address, data=desk.colleague.get(address).form() | {"place": "Folkets hus"})
    page.locator("#place").fill("Biblioteket")
    page.locator("#place").press("Enter")
    expect(page.locator(CONFLICT)).to_be_visible()
    desk.settle()
    page.locator(f"{CONFLICT} textarea").press_sequentially("Sal 2, ")

    with page.expect_event("dialog"):
        page.get_by_role("link", name="Hjälp").last.click(no_wait_after=True)
    with page.expect_navigation():
        page.get_by_role("button", name="Spara min text").click()

    assert asked == ["confirm"]
    assert desk.colleague.get(address).value("place") == "Sal 2, Biblioteket"


def test_replaced_running_text_is_brought_back_with_its_look_by_one_press(open_desk, axe):
    desk = open_desk()
    desk.do(("open", 2), ("replace", "background"))
    editor = desk.page.locator(f"{FORM} [contenteditable=true]")
    editor.press("Control+a")
    editor.press("Control+b")
    desk.settle()
    [first] = desk.find_stored()
    desk.do(("replace", "background"))
    assert first not in desk.find_stored()

    desk.do(("bring_back",))

    assert desk.find_stored() == {first}
    assert desk.find_kept() == desk.row_of.keys()
    axe(desk.page)
    desk.do(("reload",))
    expect(editor.locator("strong")).to_have_text(first)


def test_the_minutes_and_the_lock_name_a_draft_until_it_is_saved(open_desk, axe):
    desk = open_desk()
    desk.do(("open", 0), ("end_session",), ("type", "background"), ("log_in",), ("open", 1))
    expect(desk.page.locator(f"{NOTICE} a")).to_have_count(1)
    desk.do(("try_final_step", 0))
    axe(desk.page)
    assert desk.find_stored() == set()

    with desk.page.expect_navigation():
        desk.page.locator(f"{NOTICE} a").click()
    desk.settle()

    assert desk.find_stored() == desk.row_of.keys()
    desk.do(("try_final_step", 0))
    expect(desk.page.locator(NOTICE)).to_be_hidden()


def test_the_summons_waits_for_a_draft_of_an_earlier_release_until_it_is_discarded(open_desk):
    desk = open_desk()
    page, row = desk.page, desk.rows[2]
    desk.do(("try_final_step", 2))
    draft = {"saved": "2016-11-17T10:00:00.000Z", "version": "1", "fields": [["background", "Skrivet på tåget."]]}
    page.evaluate(
        "([subject, draft]) => localStorage.setItem(`klubba:${document.body.dataset.person}:${subject}`, draft)",
        [f"{row.action}:arende", json.dumps(draft)],
    )
    send = page.locator("form[data-final-step] .button-primary")

    send.click()
    expect(page.locator(NOTICE)).to_be_focused()
    assert desk.query("SELECT count(*) FROM summons WHERE meeting_id = 2") == [(0,)]

    page.get_by_role("button", name="Ta bort kopian").click()
    with page.expect_navigation():
        send.click()
    assert desk.query("SELECT count(*) FROM summons WHERE meeting_id = 2") == [(1,)]


def test_a_second_tab_leaves_the_draft_of_the_first(open_desk):
    desk = open_desk()
    desk.do(("open", 0), ("switch_tab",), ("open", 0), ("go_offline",), ("type", "background"), ("back",))
    desk.do(("switch_tab",), ("type", "clauses-0"), ("go_online",), ("reload",), ("take_draft",))

    assert len(desk.row_of) == 2
    assert desk.find_stored() == desk.row_of.keys()
    desk.page.goto(f"{MINUTES}/las")
    assert desk.find_on_device() == set()


def test_a_logout_waits_for_a_draft_and_leads_to_it(open_desk):
    desk = open_desk()
    desk.do(("open", 0), ("go_offline",), ("type", "background"))
    page = desk.page.context.new_page()
    desk.page.close()
    desk.tabs, desk.page = [page], page
    desk.go_online()
    page.goto("/oversikt")

    page.locator(".site-person").click()
    page.get_by_role("button", name="Logga ut").click()
    page.locator("#osparat-vid-utloggning a").click()
    desk.settle()

    assert len(desk.row_of) == 1
    assert desk.find_stored() == desk.row_of.keys()
    page.locator(".site-person").click()
    page.get_by_role("button", name="Logga ut").click()
    page.wait_for_url("**/logga-in*")


def test_a_paste_over_the_limit_stays_whole_and_is_refused(open_desk):
    desk, address = open_desk(), f"{AGENDA}/andra"
    stored = desk.colleague.get(address).value("place")
    desk.page.goto(address)
    desk.page.locator("#place").fill("")

    desk.page.keyboard.insert_text("Biblioteket " * 50 + "slut")
    desk.page.locator("#place").press("Enter")

    expect(desk.page.locator("#place[aria-invalid]")).to_have_value("Biblioteket " * 50 + "slut")
    assert desk.colleague.get(address).value("place") == stored


def load_submitted_application(session):
    create_application_in_preparation(session, create_world(session))


def test_running_text_in_a_form_without_a_version_comes_back_with_its_look(live_server, open_page, enter):
    page = open_page(live_server(load_submitted_application))
    enter(page, Role.DIRECTOR)
    page.goto("/ansokningar/1/komplettering/ny")
    page.get_by_text("Uppföljning", exact=True).first.click()
    editor = page.locator("details[open] running-text [contenteditable=true]")
    editor.press("Control+b")
    editor.press_sequentially("Vem utvärderar?")
    page.get_by_role("link", name="Hjälp").last.click()
    page.wait_for_url("**/hjalp**")

    page.go_back()

    expect(editor.locator("strong")).to_have_text("Vem utvärderar?")
