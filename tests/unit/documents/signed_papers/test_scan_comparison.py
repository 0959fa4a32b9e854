"""What printing and scanning explain on a paper, and what is a difference."""

from io import BytesIO

import docx
import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls

from app.documents.pdf.ocr import Word
from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.services.locked_text import read_locked_text
from app.documents.signed_papers.services.scan_comparison import compare
from app.documents.word.marks import CODE_LABEL

HEADING = "§ 1 Ekonomi"
DECISION = "Styrelsen beviljar kommunen 50 platser under hela nästa år."
OPENING = f"{HEADING}\n{DECISION}"
CLOSING = "Ordföranden tackar alla och avslutar dagens sammanträde."
LONG_TEXT = " ".join(["Kansliet redovisar läget för insatsen."] * 9)


def write(*paragraphs, rows=()):
    document = docx.Document()
    document.add_heading(HEADING)
    for text in (DECISION, *paragraphs):
        document.add_paragraph(text)
    for row, texts in zip(document.add_table(len(rows), 2).rows, rows, strict=True):
        for cell, text in zip(row.cells, texts, strict=True):
            cell.text = text
    return document


def add_field(paragraph, instruction):
    paragraph._p.append(parse_xml(f'<w:fldSimple {nsdecls("w")} w:instr="{instruction}"/>'))


def read_page(text, *, is_exact):
    """A word that ends in ~ is one that Tesseract doubts. None is a page that was not read."""
    if text is None:
        return PaperPage(None)
    lines = [line.split() for line in text.splitlines()]
    return PaperPage([[Word(word.rstrip("~"), 68 if "~" in word else 95) for word in line] for line in lines], is_exact)


def check(document, *pages, is_exact=True):
    document.save(locked := BytesIO())
    comparison = compare(
        read_locked_text(locked.getvalue()), None, [read_page(page, is_exact=is_exact) for page in pages]
    )
    return comparison.outcome, [(difference.place, difference.paper) for difference in comparison.differences]


def test_another_document_differs_as_a_whole_unless_it_is_too_short_to_tell():
    outcome, [(place, _)] = check(write(), LONG_TEXT)

    assert (outcome, place) == (Outcome.DIFFERS, "Hela filen")
    assert check(write(), CLOSING) == (Outcome.NOT_COMPARED, [])


@pytest.mark.parametrize(
    ("word", "reading", "outcome"),
    [("kommunen", "kornmunen", Outcome.SAME), ("50", "SO", Outcome.PARTLY), ("50", "60", Outcome.DIFFERS)],
)
def test_a_scan_may_have_letters_that_look_alike_but_a_figure_must_be_read_as_it_is(word, reading, outcome):
    assert check(write(), OPENING.replace(word, reading), is_exact=False)[0] is outcome


def test_a_dash_on_the_last_line_is_text_and_not_a_footer():
    page = f"{OPENING}\nReservationer\n–"

    assert check(write("Reservationer", "–"), page) == (Outcome.SAME, [])
    assert check(write("Reservationer"), page) == (Outcome.DIFFERS, [("§ 1", "Reservationer –")])


def test_a_missing_page_is_one_difference_though_one_of_its_words_stands_on_another():
    document = write(LONG_TEXT, "Bilaga", LONG_TEXT, CLOSING)

    assert check(document, f"{OPENING}\nBilaga", CLOSING) == (Outcome.DIFFERS, [("Text i § 1 saknas", "")])


@pytest.mark.parametrize(("is_exact", "outcome"), [(False, Outcome.SAME), (True, Outcome.PARTLY)])
def test_a_row_that_is_read_across_its_cells_is_no_difference(is_exact, outcome):
    document = write(rows=[("Hyra av lokal", "Betalas varje kvartal")])

    assert check(document, f"{OPENING}\nHyra av Betalas varje\nlokal kvartal", is_exact=is_exact) == (outcome, [])


def test_a_computed_field_hides_no_change_in_the_word_after_it():
    document = write("", CLOSING)
    add_field(document.paragraphs[2], "TOC")
    page = f"{OPENING}\n{CLOSING.replace('Ordföranden', 'Sekreteraren')}"

    assert check(document, page) == (Outcome.DIFFERS, [("§ 1", "Sekreteraren")])


@pytest.mark.parametrize(("label", "outcome"), [("1.", Outcome.SAME), ("a)", Outcome.PARTLY)])
def test_a_list_that_is_counted_otherwise_is_neither_different_nor_the_same(label, outcome):
    document = write()
    document.add_paragraph(CLOSING, style="List Number")

    assert check(document, f"{OPENING}\n{label} {CLOSING}") == (outcome, [])


@pytest.mark.parametrize(
    ("signature", "outcome"),
    [
        ("Karin Ek", Outcome.SAME),
        ("2017-02-15", Outcome.PARTLY),
        ("Signerat med BankID", Outcome.PARTLY),
        ("reserverar sig", Outcome.DIFFERS),
    ],
)
def test_the_room_for_a_signature_takes_a_name_a_day_or_a_stamp_but_no_other_words(signature, outcome):
    document = write(rows=[("Namn", "Underskrift"), ("Karin Ek", "")])

    assert check(document, f"{OPENING}\nNamn Underskrift\nKarin Ek {signature}")[0] is outcome


def test_a_heading_may_be_repeated_only_by_a_header_that_refers_to_it():
    document = write(CLOSING)
    pages = (OPENING, f"{HEADING}\n{CLOSING}")
    assert check(document, *pages) == (Outcome.DIFFERS, [("§ 1", HEADING)])

    add_field(document.sections[0].header.paragraphs[0], "STYLEREF 1")

    assert check(document, *pages) == (Outcome.SAME, [])


@pytest.mark.parametrize(
    ("heading", "reading"),
    [("Informationsärenden", "Informationsärenden~"), ("Informationsärenden", "lnformationsärenden~"), ("Jäv", "Jäv")],
)
def test_a_heading_first_on_a_scanned_page_is_not_taken_for_a_header(heading, reading):
    document = write(f"§ 7 {heading}", "§ 8 Avslutning", CLOSING)

    assert check(document, OPENING, f"87 {reading}\n88 Avslutning\n{CLOSING}", is_exact=False)[1] == []
    assert check(document, OPENING, f"88 Avslutning\n{CLOSING}", is_exact=False)[0] is Outcome.DIFFERS


def test_a_misread_code_does_not_turn_the_header_into_added_text():
    document = write(CLOSING)
    document.sections[0].header.paragraphs[0].text = "Kontrollkod 74XM-FERE Förbundets protokoll"
    header = "Kontrollkod 74XM-PEKE\nFörbundets protokoll"

    assert check(document, OPENING, f"{header}\n{CLOSING}", is_exact=False) == (Outcome.PARTLY, [])


def test_the_words_of_a_short_page_that_was_not_read_are_not_said_to_be_missing():
    assert check(write(CLOSING), OPENING, None, is_exact=False) == (Outcome.PARTLY, [])
    assert check(write(CLOSING), OPENING, is_exact=False)[0] is Outcome.DIFFERS


def test_a_wrong_check_code_is_reported_although_a_page_was_not_read():
    write().save(locked := BytesIO())
    pages = [read_page(text, is_exact=True) for text in (f"{OPENING}\nLåst version, {CODE_LABEL} 3333-3333", None)]

    comparison = compare(read_locked_text(locked.getvalue()), "4444-4444", pages)

    assert comparison.outcome is Outcome.DIFFERS
    assert [difference.paper for difference in comparison.differences] == ["3333-3333"]


def test_a_misread_paragraph_number_is_no_difference():
    before, after = "Styrelsen följer beslutet i", "från förra sammanträdet i november."

    outcome, differences = check(write(f"{before} § 12 {after}"), f"{OPENING}\n{before} 3472 {after}", is_exact=False)

    assert (outcome is Outcome.DIFFERS, differences) == (False, [])
