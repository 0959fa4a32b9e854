"""Values typed with the keyboard in a browser whose own language is Swedish."""

import re

import pytest
from playwright.sync_api import expect

from tests.browser import acts
from tests.browser.keys import Keys


@pytest.fixture
def chromium(whole_chromium):
    """Use the full chromium, whose language pack makes its native fields Swedish."""
    return whole_chromium


@pytest.fixture
def helena(open_house, clock):
    clock.stop("2017-02-13T09:00")
    visitor = open_house(acts.load_association_only).visitor("helena")
    visitor.goto("/sammantraden/nytt", "Planera sammanträde")
    return visitor


def test_informally_typed_date_and_times_are_parsed(helena):
    keys = Keys(helena)
    keys.write("Datum", "fredag 30/6 2017")
    keys.write("Börjar", "kl 9")
    keys.write("Slutar", "15.00")
    keys.write("Plats", "Kansliet")
    keys.press("Enter")

    expect(helena.page.get_by_role("heading", level=1)).to_have_text("Dagordning 30 juni 2017")
    expect(helena.page.get_by_text("kl. 09.00–15.00").first).to_be_visible()


def test_incomplete_date_is_rejected_and_kept_in_the_field(helena):
    keys = Keys(helena)
    keys.write("Datum", "0027-02-24")
    keys.write("Plats", "Kansliet")
    keys.press("Enter")

    helena.expect_text(re.compile("Året 0027 kan inte stämma"))
    expect(helena.field("Datum")).to_have_value("0027-02-24")

    keys.write("Datum", "2027-02")
    keys.press("Enter")
    helena.expect_text(re.compile("Skriv datumet som år-månad-dag"))
    expect(helena.field("Datum")).to_have_value("2027-02")


def test_the_calendar_of_the_browser_fills_the_field(helena):
    group = helena.page.locator("[data-date-picker]").first
    button = group.get_by_role("button")
    expect(button).to_have_accessible_name("Kalender, välj datum")
    button.click()
    group.locator(".day-calendar").evaluate(
        "calendar => { calendar.value = '2017-06-30'; calendar.dispatchEvent(new Event('change')) }"
    )
    expect(helena.field("Datum")).to_have_value("2017-06-30")
    expect(helena.field("Datum")).to_be_focused()


def test_a_tap_on_the_calendars_button_lands_on_a_date_field(helena):
    """It is the only way to the picker on iOS, which also closes it if the focus moves."""
    page = helena.page
    page.context.new_cdp_session(page).send("Emulation.setTouchEmulationEnabled", {"enabled": True})
    helena.field("Datum").fill("2017-06-01")
    page.get_by_role("button", name="Kalender, välj datum").first.click(force=True)

    calendar = page.locator(".day-calendar").first
    expect(calendar).to_be_focused()
    expect(calendar).to_have_value("2017-06-01")
    calendar.fill("2017-06-30")
    expect(helena.field("Datum")).to_have_value("2017-06-30")
    expect(calendar).to_be_focused()
