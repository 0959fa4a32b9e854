"""Real printouts and scans of the sample minutes, compared with the locked text."""

from functools import cache
from io import BytesIO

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

pytestmark = pytest.mark.libreoffice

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
def print_out(docx):
    return to_pdf(docx, suffix=".docx")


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
def test_an_unchanged_printout_has_the_same_text(name):
    locked = lock(kind=KINDS[name])

    assert compare(print_out(locked), locked=locked) == (Outcome.SAME, [])


def test_an_amount_a_date_a_negation_and_a_verb_are_found_in_a_text_layer():
    assert compare(print_out(scans.edit(lock(), CHANGES))) == (Outcome.DIFFERS, FOUND)


@pytest.mark.parametrize("indexes", [[0], [0, 0, 0], [3, 0, 2]], ids=["signatures only", "one each", "out of order"])
def test_some_of_the_pages_are_partly_compared(indexes):
    assert compare(pick_pages(print_out(lock()), indexes)) == (Outcome.PARTLY, [])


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

    assert compare(content) == (Outcome.DIFFERS, FOUND)


@pytest.mark.tesseract
def test_a_photo_of_the_signed_page_upside_down_is_partly_compared(monkeypatch):
    monkeypatch.setattr("app.documents.signed_papers.services._READING_SECONDS", 600)
    page = scans.scan(scans.print_pages(print_out(lock()), 150)[0], skew=181, noise=0.1)

    assert compare(scans.save([page], "JPEG", quality=60), "foto.jpg") == (Outcome.PARTLY, [])
