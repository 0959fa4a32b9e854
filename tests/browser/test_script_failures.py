"""The scripts do not hide a failure: of the network, of the device's storage, or of a module."""

import re

import pytest
from playwright.sync_api import expect

from app.kernel.core.actor import Role
from tests.browser.acts import SAVED
from tests.browser.meetings.test_autosave import AGENDA, HEADING, load_planned_meeting
from tests.browser.test_style_guide import visit

pytestmark = pytest.mark.thorough(reason="CI has the rules of writing and autosave in the browser")

FILL_STORAGE = """() => {
  for (let size = 2 ** 22, count = 0; size >= 1; count += 1) {
    try { localStorage.setItem(`filler-${count}`, 'x'.repeat(size)) } catch { size /= 2 }
  }
}"""
BLOCK_STORAGE = """Object.defineProperty(window, 'localStorage', {
  get() { throw new DOMException('Access is denied', 'SecurityError') }
})"""


@pytest.fixture
def page(live_server, open_page, enter, clock):
    clock.stop("2017-02-15T09:00")
    opened = open_page(live_server(load_planned_meeting))
    enter(opened, Role.DIRECTOR)
    return opened


def test_rows_go_back_to_the_last_saved_order_when_the_network_is_down(page, axe):
    visit(page, "/forbundet")
    names = page.locator(".reorder [data-act=up] .visually-hidden")
    first, second, *others = names.all_text_contents()
    with page.expect_response(lambda response: response.request.method == "POST"):
        page.get_by_role("button", name=f"Flytta ned {first}").click()

    page.context.set_offline(True)
    move_up = page.get_by_role("button", name=f"Flytta upp {first}")
    move_up.click()
    expect(page.get_by_role("alert")).to_contain_text("Ordningen kunde inte sparas")
    expect(page.get_by_role("alert")).to_be_in_viewport()
    expect(names).to_have_text([second, first, *others])
    expect(move_up).to_be_enabled()
    expect(page.locator(".reorder-row:focus-within")).to_contain_text(first)
    axe(page)

    page.context.set_offline(False)
    move_up.click()
    expect(page.get_by_role("alert")).to_have_count(0)
    page.reload()
    expect(names).to_have_text([first, second, *others])


def test_autosave_claims_a_copy_on_the_device_only_when_there_is_one(page):
    visit(page, AGENDA)
    state, heading = page.locator("[data-save-state]"), page.get_by_label(HEADING)
    page.evaluate(FILL_STORAGE)
    page.context.set_offline(True)
    heading.fill("Ny lokal")
    heading.blur()
    expect(state).to_have_text(re.compile("^Ingen kontakt. Texten är inte sparad"))
    expect(state).to_have_attribute("data-kind", "failed")

    page.evaluate("localStorage.clear()")
    heading.focus()
    heading.blur()
    expect(state).to_have_text("Ingen kontakt – sparat på den här enheten")
    assert "Ny lokal" in page.evaluate("JSON.stringify(localStorage)")

    page.context.set_offline(False)
    expect(state).to_have_text(SAVED)


def test_autosave_works_in_a_browser_that_blocks_storage(page):
    page.add_init_script(BLOCK_STORAGE)
    visit(page, AGENDA)
    page.get_by_label(HEADING).fill("Ny lokal")
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)


@pytest.mark.parametrize(
    ("module", "source"),
    [
        ("forms/unsaved-warning.js", "throw new Error('planted')"),
        ("forms/unsaved-warning.js", "export function start() { throw new Error('planted') }"),
        ("forms/unsaved-warning.js", "export async function start() { throw new Error('planted') }"),
        ("editor/editor.js", "throw new Error('planted')"),
    ],
    ids=["on load", "on start", "later", "the editor"],
)
def test_a_broken_module_is_reported_and_the_others_run(page, module, source):
    page = page.context.new_page()  # the fixture's own page must see no errors
    page.route(f"**/{module}", lambda route: route.fulfill(body=source, content_type="text/javascript"))
    with page.expect_event("pageerror") as reported:
        visit(page, AGENDA)
        page.get_by_role("link", name="Öppna Godkännande av dagordning").click()
    assert reported.value.message == "planted"
    expect(page.get_by_role("link", name="Stäng Godkännande av dagordning")).to_be_focused()
    page.get_by_label(HEADING).fill("Ny lokal")
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)


@pytest.mark.parametrize(
    ("before", "steps_back", "after"),
    [("Skrivet för", 0, "e och efter"), ("Skrivet före ", 0, "och efter"), ("Skrivet efter", 5, "före och ")],
    ids=["in a word", "after a space", "within the text"],
)
def test_the_editor_is_fetched_all_at_once_and_keeps_what_was_typed_meanwhile(page, before, steps_back, after):
    held = []
    page.route("**/editor/editor.js", lambda route: held.append(route))  # noqa: PLW0108 -- Playwright needs a function
    visit(page, AGENDA)
    address = page.get_by_role("link", name="Öppna Godkännande av dagordning").get_attribute("href")
    with page.expect_request("**/prosemirror.js"):  # although the module that leads to it has not come
        page.goto(address, wait_until="commit")
    plain = page.locator("running-text textarea").first
    plain.fill("")
    plain.press_sequentially(before)
    for _ in range(steps_back):
        plain.press("ArrowLeft")
    preloaded = page.eval_on_selector_all("link[rel=modulepreload]", "links => links.map(link => link.href)")
    later = []
    page.on("request", lambda request: later.append(request.url))

    held[0].continue_()

    expect(page.locator("html.js-ready")).to_be_attached()
    page.keyboard.type(after)
    page.get_by_label(HEADING).click()
    expect(page.locator("running-text [role=textbox]").first).to_have_text("Skrivet före och efter")
    expect(plain).to_have_value("Skrivet före och efter")
    expect(page.locator("[data-save-state]")).to_have_text(SAVED)
    assert len(preloaded) == len(set(preloaded))
    assert [url for url in later if url.endswith(".js") and url not in preloaded] == []
