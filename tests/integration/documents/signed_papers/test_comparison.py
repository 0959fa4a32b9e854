"""Real printouts and scans of the sample minutes, compared with the locked text."""

from functools import cache
from io import BytesIO

import docx
import pikepdf
import pytest

from app.documents.kinds import KINDS, PROTOKOLL
from app.documents.pdf import to_pdf
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.services import check_scan
from app.documents.word import marks
from tests.integration.documents.word.test_marks import DRAFT, LOCKED, make
from tests.integration.documents.word.test_templates import template
from tests.support import scans

pytestmark = [pytest.mark.libreoffice, pytest.mark.thorough(reason="it reads every page with OCR")]

CHANGES = {
    "får 90": "får 80",
    "inte bevilja fortsatta": "bevilja fortsatta",
    "den 31 maj": "den 31 juli",
    ">ställa sig bakom": ">inte ställa sig bakom",
    ">anteckna informationen": ">avvisa informationen",
}
FOUND = [
    ("§ 61", "90", "80"),
    ("§ 61", "inte", ""),
    ("§ 62", "maj", "juli"),
    ("§ 63", "anteckna", "avvisa"),
    ("§ 63", "", "inte"),
]


@cache
def lock(mark=LOCKED, kind=PROTOKOLL):
    return make(template(kind), mark, kind)


@cache
def print_out(content):
    return to_pdf(content, suffix=".docx")


def compare(content, filename="papper.pdf", locked=None):
    comparison = check_scan(locked or lock(), filename, content).comparison
    return comparison.outcome, [(found.place, found.locked, found.paper) for found in comparison.differences]


def pick_pages(pdf, indexes):
    picked, stream = pikepdf.new(), BytesIO()
    with pikepdf.open(BytesIO(pdf)) as source:
        picked.pages.extend([source.pages[index] for index in indexes])
        picked.save(stream)
    return stream.getvalue()


@pytest.mark.parametrize("name", ["protokoll", "omedelbar_justering", "overenskommelse", "rapport"])
def test_an_unchanged_printout_shows_no_difference(name):
    locked = lock(kind=KINDS[name])
    outcome = Outcome.PARTLY if name == "rapport" else Outcome.SAME  # the words of its chart are not in the text

    assert compare(print_out(locked), locked=locked) == (outcome, [])


def test_an_amount_a_date_a_negation_and_a_verb_are_found_in_a_text_layer():
    assert compare(print_out(scans.edit(lock(), CHANGES))) == (Outcome.DIFFERS, FOUND)


@pytest.mark.parametrize("indexes", [[0], [0, 0, 0]], ids=["signatures only", "one each"])
def test_the_signature_page_alone_is_partly_compared(indexes):
    assert compare(pick_pages(print_out(lock()), indexes)) == (Outcome.PARTLY, [])


def test_a_missing_page_is_shown_but_the_order_of_the_pages_does_not_matter():
    indexes = list(range(len(pikepdf.open(BytesIO(print_out(lock()))).pages)))
    assert compare(pick_pages(print_out(lock()), indexes[::-1])) == (Outcome.SAME, [])

    outcome, [(place, _, paper)] = compare(pick_pages(print_out(lock()), indexes[:3] + indexes[4:]))

    assert (outcome, place, paper) == (Outcome.DIFFERS, "Text i § 61 saknas", "")


def write_minutes(text="Resultatet är −120 000 kr. Hyran höjs med 4,5 procent. Hon får 1,50 kr.", **parts):
    document = docx.Document()
    document.sections[0].footer.paragraphs[0].text = parts.get("footer", "Styrelsen 2016-11-18")
    document.add_heading("§ 1 Ekonomi")
    document.add_paragraph(f"Förbundschefen redovisar läget för året. {text}")
    for rows in (
        [("Lokaler", *parts.get("sums", ("300", "150")))],
        [("Namn", "Underskrift"), (parts.get("name", "Karin Ek"), "")],
    ):
        table = document.add_table(0, len(rows[0]))
        for row in rows:
            for cell, words in zip(table.add_row().cells, row, strict=True):
                cell.text = words
    document.add_page_break()
    document.add_paragraph("Slut.")
    if "page" in parts:
        document.add_page_break()
        document.add_paragraph(parts["page"])
    document.save(stream := BytesIO())
    return stream.getvalue()


def test_every_word_and_sign_of_a_text_layer_is_accounted_for():
    locked = write_minutes()
    edited = write_minutes(
        "Resultatet är 120 000 kr. Hyran höjs med 4–5 procent. Hon far 1,60 kr.",
        sums=("150", "300"),
        name="Karin Ek (ersatt av Rolf)",
        page="Norsjö beviljas 900 000 kr.",
        footer="Styrelsen 2017-11-18",
    )
    assert compare(print_out(locked), locked=locked) == (Outcome.SAME, [])

    outcome, found = compare(print_out(edited), locked=locked)

    assert outcome is Outcome.DIFFERS
    assert [(ours, theirs) for _, ours, theirs in found] == [
        ("är −120", "är 120"),
        ("4,5", "4–5"),
        ("får", "far"),
        ("1,50", "1,60"),
        ("", "150"),
        ("150", ""),
        ("", "(ersatt av Rolf)"),
        ("", "Norsjö beviljas 900 000 kr."),
        ("", "2017"),
    ]


def test_struck_words_are_a_difference_but_underlined_ones_are_not():
    document = docx.Document(BytesIO(write_minutes("")))
    document.paragraphs[1].add_run("Kansliet får ").underline = True
    negation = document.paragraphs[1].add_run("inte teckna")
    document.paragraphs[1].add_run(" avtalet.")
    document.save(locked := BytesIO())
    negation.font.strike = True
    document.save(struck := BytesIO())

    found = compare(print_out(struck.getvalue()), locked=locked.getvalue())

    assert found == (Outcome.DIFFERS, [("Överstruket på sida 1 i filen", "inte teckna", "")])


@pytest.mark.parametrize(
    ("page", "outcome"),
    [
        ("Förbundschefen får signera hyresavtalet.", Outcome.DIFFERS),
        ("Hon får signera avtalet på 700 000 kr med BankID.", Outcome.DIFFERS),
        ("Transaktion 0922 1155. Signerat med BankID av Karin Ek.", Outcome.PARTLY),
    ],
)
def test_an_added_page_is_shown_unless_it_is_clearly_a_signing_services(page, outcome):
    assert compare(print_out(write_minutes(page=page)), locked=write_minutes())[0] is outcome


def test_another_version_or_a_draft_is_found_by_its_mark_but_no_code_is_asked_of_older_files():
    earlier = pick_pages(print_out(lock(marks.mark_locked("Låst version 1", "3TTC-H4EY"))), [0])

    assert compare(earlier) == (Outcome.DIFFERS, [("Sidans märkning", "K7MA-XR9P", "3TTC-H4EY")])
    assert compare(print_out(lock(DRAFT)))[1][0] == ("Sidans märkning", "Kontrollkod K7MA-XR9P", DRAFT.text)
    assert compare(print_out(lock(None)), locked=lock(None)) == (Outcome.SAME, [])


def test_without_tesseract_a_picture_is_not_compared(monkeypatch):
    photo = scans.save(scans.print_pages(print_out(lock()), 72)[:1], "JPEG")
    monkeypatch.setenv("PATH", "")

    assert compare(photo, "foto.jpg") == (Outcome.NOT_COMPARED, [])


@pytest.mark.tesseract
def test_the_changes_and_nothing_else_are_found_in_a_skewed_and_grainy_scan(monkeypatch):
    monkeypatch.setattr("app.documents.signed_papers.services._READING_SECONDS", 600)  # for a busy machine
    pages = scans.print_pages(print_out(scans.edit(lock(), CHANGES)), 150)[3:6]  # §§ 61–63
    content = scans.save([scans.scan(page, skew=2.5, noise=0.2) for page in pages], resolution=150, quality=45)

    outcome, found = compare(content)

    assert (outcome, [each for each in found if not each[0].endswith("saknas")]) == (Outcome.DIFFERS, FOUND)


@pytest.mark.tesseract
def test_an_added_page_is_found_in_a_scan(monkeypatch):
    monkeypatch.setattr("app.documents.signed_papers.services._READING_SECONDS", 600)
    added = "Styrelsen beviljar kommunen ytterligare medel."
    pages = scans.print_pages(print_out(write_minutes(page=added)), 150)

    outcome, found = compare(scans.save(pages, resolution=150), locked=write_minutes())

    assert (outcome, found[-1]) == (Outcome.DIFFERS, ("Sida 3 i filen", "", added))


@pytest.mark.tesseract
def test_a_photo_of_the_signed_page_upside_down_is_partly_compared(monkeypatch):
    monkeypatch.setattr("app.documents.signed_papers.services._READING_SECONDS", 600)
    page = scans.scan(scans.print_pages(print_out(lock()), 150)[0], skew=181, noise=0.1)

    assert compare(scans.save([page], "JPEG", quality=60), "foto.jpg") == (Outcome.PARTLY, [])
