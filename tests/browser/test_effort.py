"""What the main job costs a new association in clicks and page loads."""

from __future__ import annotations

import io
import re

import docx
from playwright.sync_api import expect

from app.devtools.seed_minutes_play import one_page_pdf
from tests.browser import acts, agenda
from tests.browser.association.test_set_up import PASSWORD, nothing
from tests.browser.counting import Counter, Installation

KOMMUN, REGION = "Älvsta kommun", "Region Västerbotten"
FK, AF = "Försäkringskassan", "Arbetsförmedlingen"
BOARD = (
    ("Bengt Alvik", "Ordförande", KOMMUN),
    ("Annika Ekdal", "Vice ordförande", FK),
    ("Kjell Asp", "Ledamot", REGION),
    ("Sara Holm", "Ledamot", AF),
)
SUBSTITUTES = (
    ("Ulf Berg", "Ersättare", KOMMUN),
    ("Eva Dahl", "Ersättare", FK),
    ("Per Falk", "Ersättare", REGION),
    ("Moa Gran", "Ersättare", AF),
)
GROUP = (("Lars Lövgren", KOMMUN), ("Malin Lind", AF), ("Cecilia Nyman", FK), ("Olof Sjö", REGION))
GROUP_NAME = "Utvecklingsgruppen"


def address_of(name):
    return name.lower().replace(" ", ".").replace("ö", "o") + "@example.org"


def list_in_word(board, group=()):
    document = docx.Document()
    for heading, head, people in (
        ("Styrelsen", ("Namn", "Uppdrag", "Utsedd av"), board),
        (GROUP_NAME, ("Namn", "Organisation"), group),
    ):
        if people:
            document.add_heading(heading)
            table = document.add_table(0, len(head) + 1)
            for row in ((*head, "E-post"), *((*each, address_of(each[0])) for each in people)):
                for cell, text in zip(table.add_row().cells, row, strict=True):
                    cell.text = text
    content = io.BytesIO()
    document.save(content)
    return content.getvalue()
