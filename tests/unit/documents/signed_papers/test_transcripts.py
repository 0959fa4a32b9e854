"""A transcript is compared with the signed paper in both directions."""

import pytest

from app.documents.pdf.ocr import Word
from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.domain import Passage
from app.documents.signed_papers.services.transcripts import compare_transcript

RETYPED = [
    Passage(0, "Ylva Brattfors"),
    Passage(15, "§ 15"),
    Passage(15, "Utvärdering"),
    Passage(15, "köpa en utvärdering för högst 85 000 kr", is_decision=True),
    Passage(15, "betala den under 2027", is_decision=True),
    Passage(16, "§ 16"),
    Passage(16, "Övriga frågor"),
]
PAPER = """Protokoll
Beslutande: Ylva Brattfors, ordförande
§ 15 Utvärdering
Styrelsen beslutar
1. att köpa en utvärdering för
högst 85 000 kr, samt
2. att betala den under 2027.
2 (3)
Justerandes sign.
§ 16 Övriga frågor
Inga övriga frågor.
"""


def compare(text):
    lines = [[Word(word, 100) for word in line.split()] for line in text.splitlines()]
    differences = compare_transcript(RETYPED, [PaperPage(lines)]).differences
    return [(each.place, each.locked, each.paper.strip(" .,")) for each in differences]


def test_layout_page_numbers_and_signatures_are_no_differences():
    assert compare(PAPER) == []


@pytest.mark.parametrize(
    ("was", "instead", "place", "left_out"),
    [
        ("kr, samt", "kr om regionen betalar hälften, samt", "§ 15", "om regionen betalar hälften, samt 2. att"),
        ("under 2027.", "under 2027-2028.", "§ 15", "2028. 2 (3)"),
        ("2 (3)", "Att säga upp hyresavtalet", "§ 15", "Att säga upp hyresavtalet"),
        ("Inga övriga frågor.", "Styrelsen beslutar att köpa kaffe", "§ 16", "att köpa kaffe"),
        ("Inga övriga frågor.", "§ 17 Hyresavtal", "§ 17", "§ 17 Hyresavtal"),
    ],
)
def test_what_only_the_paper_decides_is_shown(was, instead, place, left_out):
    assert compare(PAPER.replace(was, instead)) == [(place, "", left_out)]


def test_a_decision_under_another_number_and_another_member_are_shown():
    swapped = PAPER.replace("§ 15", "§ 0").replace("§ 16", "§ 15").replace("§ 0", "§ 16").replace("Ylva", "Åsa")

    missing = [(place, locked) for place, locked, _ in compare(swapped) if locked]

    assert missing == [("§ 15", RETYPED[3].text), ("§ 15", RETYPED[4].text), ("Närvaro", "Ylva Brattfors")]
