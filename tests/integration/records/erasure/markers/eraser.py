"""Takes the markers out as the office would: it corrects names on their pages, and blanks the rest."""

from collections.abc import Collection
from typing import Any
from unittest.mock import patch

from sqlalchemy import select

from app.kernel.database import db
from app.kernel.database.holds import Erased
from tests.integration.records.erasure.markers.browser import LETTERS, MARKER, OFFICE, Browser
from tests.integration.records.erasure.markers.search import Cell
from tests.integration.records.erasure.markers.typist import list_buttons, press, send
from tests.support.html_client import form_values

_GROUND = {"kind": "not_a_record", "reference": "Skrevs av misstag"}
# The page on which a row is corrected, for the columns that declare that they are.
_PAGES = {
    "association": "/forbundet/andra",
    "body": "/forbundet/organ/{id}/andra",
    "meeting": "/sammantraden/{day}/andra",
    "member_organisation": "/forbundet/medlemmar/{id}",
    "paragraph_pattern": "/forbundet/installningar/paragrafnummer",
    "person": "/forbundet/personer/{id}/andra",
    "setting": "/forbundet/installningar",
    "gender_measure": "/mal/2026/jamstalldhet/{id}",
}


def correct_on_pages(browser: Browser, cells: Collection[Cell]) -> None:
    addresses = set()
    with browser.app.app_context(), db.new_session(read_only=True) as session:
        for cell in (cell for cell in cells if cell.holding.erased is Erased.CORRECTED):
            table = db.Base.metadata.tables[cell.row.table]
            (key,) = table.primary_key
            row = session.execute(select(table).where(key == cell.row.key)).mappings().one()
            addresses.add(_PAGES[table.name].format_map(row))
    for address in sorted(addresses):
        page = browser.open(OFFICE, address)
        form = next(form for form in page.list_post_forms() if _concerns_marker(form))
        action, values = press(page, form, list_buttons(form)[0])
        marked = {name: text for name, text in values.items() if isinstance(text, str) and MARKER.search(text)}
        values |= {name: MARKER.sub(lambda found: f"Ny{found[0][-4:]}", text) for name, text in marked.items()}
        answer = browser.open(OFFICE, action, values)
        assert answer.location, (address, answer.errors)


def _concerns_marker(form: Any) -> bool:
    """Tell whether the form has a marker, or removes a table's row that has one."""
    return bool(MARKER.search(f"{form_values(form)} {form.xpath('ancestor::tr//text()')}"))


# One erasure for each of several hundred markers would take minutes, so here a word may end anywhere.
@patch("app.records.erasure.domain.passages.WORD_END", "")
def blank_everywhere(browser: Browser, passage: str) -> None:
    """Search, and blank in all places. Where there are too many, write more of the text, as the page asks."""
    found = send(browser, OFFICE, browser.open(OFFICE, "/diarium/text"), "Sök överallt", text=passage)
    if "Texten står på för många ställen" in found.words:
        for letter in LETTERS:
            blank_everywhere(browser, passage + letter)
        return
    while places := found.tree.xpath("//input[@name='place']/@value"):
        preview = send(browser, OFFICE, found, "Gallra på markerade ställen")
        assert "Grund för gallringen" in preview.words, (passage, preview.errors)
        found = send(browser, OFFICE, preview, "Gallra texten", **_GROUND)
        assert "Du har gallrat texten" in found.words, (passage, found.errors)
        assert found.tree.xpath("//input[@name='place']/@value") != places, passage
