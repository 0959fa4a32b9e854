"""A document's notes stand in its margin on a wide screen, and under their passages on a narrow one."""

from itertools import pairwise

from playwright.sync_api import expect

from app.kernel.core.actor import Role
from app.meetings.agenda.services.items import agenda
from tests.browser.meetings.test_phone import measure
from tests.factories import meetings as make
from tests.factories.people import create_world


def load_summons_with_many_notes(session):
    meeting = make.create_seed_meeting(session, create_world(session))
    for number in range(1, 9):  # each cites an annex that does not exist
        agenda.add_item(session, actor=None, meeting=meeting, heading=f"Plan {number}", background="Se bilaga 40.")


def test_notes_are_seen_with_their_marks_and_an_answer_leads_to_the_next(live_server, clock, open_page, enter):
    page = open_page(live_server(load_summons_with_many_notes))
    enter(page, Role.DIRECTOR)
    page.goto("/sammantraden/2017-02-24/kallelse")
    questions = page.locator(".paper-note[data-note^='item:']")
    keys = [note.get_attribute("data-note") for note in questions.all()]
    assert len(keys) == 8
    note = page.locator(f"[data-note='{keys[5]}']")
    mark = page.locator(".paper-sheet h3:has-text('Plan 6')")

    expect(page.locator(".paper-sheet .paper-note")).to_have_count(0)
    extents = [measure(each) for each in page.locator(".paper-margin .paper-note").all()]
    assert all(upper[1] <= lower[0] for upper, lower in pairwise(extents))
    page.locator(f"#{note.get_attribute('id')}-text").press("Enter")
    expect(note).to_be_focused()
    expect(note).to_be_in_viewport()
    expect(mark).to_be_in_viewport()

    for answered, following, width in ((5, 6, 1280), (6, 7, 320)):
        page.set_viewport_size({"width": width, "height": 700})
        expect(page.locator(".paper-gathered")).to_have_count(int(width == 1280))
        page.locator(f"[data-note='{keys[answered]}']").get_by_role("button", name="Låt det stå").press("Enter")
        note = page.locator(f"[data-note='{keys[following]}']")
        mark = page.locator(f".paper-sheet h3:has-text('Plan {following + 1}')")
        expect(page.locator(f"[data-note='{keys[answered]}']")).to_have_count(0)
        expect(note).to_be_focused()
        expect(note).to_be_in_viewport()
        expect(mark).to_be_in_viewport()
    assert 0 <= measure(note)[0] - measure(mark)[1] < 40


def test_the_final_form_is_one_link_away_however_many_notes_there_are(live_server, clock, open_page, enter):
    page = open_page(live_server(load_summons_with_many_notes))
    enter(page, Role.DIRECTOR)
    page.set_viewport_size({"width": 1280, "height": 800})
    page.goto("/sammantraden/2017-02-24/kallelse")
    link = page.get_by_role("link", name="Gå till utskicket")
    own_lines = page.get_by_label("Egna rader")
    expect(page.locator(".paper-gathered")).to_have_count(1)
    expect(own_lines).not_to_be_in_viewport()
    expect(link).to_be_in_viewport(ratio=0.98)

    page.locator("#marginal-7-text").press("Enter")
    expect(page.locator("#marginal-7")).to_be_in_viewport()
    expect(link).to_be_in_viewport(ratio=0.98)
    link.press("Enter")

    expect(own_lines).to_be_in_viewport(ratio=0.98)
    expect(page.locator(".paper-rail")).to_be_focused()
