"""What it costs a new association to bring in its board and its group."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.browser import acts
from tests.browser.counting import Counter, Installation
from tests.browser.test_effort import BOARD, GROUP, GROUP_NAME, SUBSTITUTES, build_people_docx, set_up_association

pytestmark = pytest.mark.thorough(reason="it counts clicks along a journey")


def test_a_clean_word_table_seats_board_and_group_without_a_warning(chromium, tmp_path, record_property):
    klubba = Installation(tmp_path)
    house = acts.House(chromium, klubba.address, lambda _page: None, scripts=True)
    director = house.visitor()
    counter = Counter(director)
    with closing(house), klubba.running("2027-02-10T09:00+01:00"):
        set_up_association(director)
        before = counter.total

        director.link("Importera")
        director.page.get_by_role("radio", name="Personer och uppdrag").check()
        counter.choose_file(director.field("Filer"), "Personer.docx", build_people_docx(BOARD + SUBSTITUTES, GROUP))
        director.press("Förhandsgranska", "Granska importen")
        expect(director.page.locator("main").locator(".notice, .import-row-head > :not(h3)")).to_have_count(0)
        expect(director.page.locator("main select:visible")).to_have_count(1)  # the term
        director.press("Spara allt", "Importen är sparad")
        effort = counter.total - before

        director.goto("/forbundet")
        expect(director.page.locator("main")).not_to_contain_text("längre än mandatperioden")
        director.link(GROUP_NAME, GROUP_NAME)
        expect(director.page.get_by_role("row").filter(has_text="Gruppmedlem")).to_have_count(len(GROUP))

    record_property("effort", str(effort))
    assert 3 < effort.clicks <= 6
