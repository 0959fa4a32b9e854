"""Earlier minutes in a browser: imported, searched and read on a phone."""

from app.kernel.core.actor import Role
from tests.factories import moving


def test_imported_minutes_are_searchable(live_server, open_page, enter, axe, clock):
    clock.stop("2025-11-03T09:00")
    page = open_page(live_server(moving.new_association), width=320)
    enter(page, Role.DIRECTOR)
    page.goto(moving.START)
    file = moving.DATA / "2-tidigare-protokoll" / "Protokoll 2025-02-14.pdf"
    page.get_by_label("Tidigare protokoll").check()
    page.locator("input[type=file]").first.set_input_files(file)
    page.get_by_role("button", name="Förhandsgranska").click()
    page.get_by_label("Organ, datum och paragrafer stämmer").check()
    page.get_by_role("button", name="Spara allt").first.click()

    page.goto("/sok?q=vägval")
    page.get_by_role("link", name="Ansökan om medel").click()

    page.wait_for_url("**/tidigare-protokoll/*#p5")
    axe(page)
    page.get_by_role("link", name="rätta § 5").click()
    axe(page)
