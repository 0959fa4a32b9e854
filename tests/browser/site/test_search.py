"""The search field: by keyboard, on a small screen, without scripts."""

import pytest

from app.kernel.core.actor import Role
from tests.support.people import make_association

FIELD = "#sok-allt"


def get_focused_selector(page) -> str:
    return f"#{page.evaluate('document.activeElement.id')}"


@pytest.mark.parametrize("width", [320, 820, 1280])
def test_a_slash_leads_to_the_field_and_enter_to_the_page(live_server, open_page, enter, width):
    page = open_page(live_server(), width=width)
    enter(page, Role.DIRECTOR)
    page.goto("/oversikt")
    page.wait_for_selector("html.js-ready")

    page.keyboard.press("/")
    assert get_focused_selector(page) == FIELD
    page.keyboard.type("a/b")
    page.keyboard.press("Enter")

    page.wait_for_url("**/sok?q=a%2Fb")
    assert page.locator("#sokord").input_value() == "a/b"


@pytest.mark.parametrize("width", [320, 1280])
def test_the_field_works_without_scripts(live_server, open_page, width):
    page = open_page(live_server(make_association), width=width, javascript=False)
    page.goto("/anslagstavla")
    if width == 320:
        page.get_by_role("button", name="Sök", exact=True).click()

    page.locator(FIELD).fill("budget")
    page.locator(FIELD).press("Enter")

    page.wait_for_url("**/sok?q=budget")
    assert page.locator("#sokord").input_value() == "budget"


def test_the_page_has_no_faults_and_fits(live_server, open_page, axe):
    page = open_page(live_server(make_association), width=320)
    page.goto("/sok?q=budget")

    assert page.locator("h1").inner_text() == "Sök"
    axe(page)
    assert page.evaluate("document.documentElement.scrollWidth") == 320


def test_a_suggestion_is_chosen_by_keyboard(live_server, open_page, axe):
    page = open_page(live_server(make_association), width=1280)
    page.goto("/sok")
    field, option = page.get_by_role("combobox", name="Sök i allt"), page.get_by_role("option").first

    field.fill("anslagst")
    option.wait_for()
    field.press("Escape")
    assert (field.get_attribute("aria-expanded"), field.input_value()) == ("false", "anslagst")
    field.press("ArrowDown")
    option.wait_for()
    field.press("ArrowDown")
    assert field.get_attribute("aria-activedescendant") == option.get_attribute("id")
    axe(page)
    field.press("Enter")

    page.wait_for_url("**/anslagstavla")
