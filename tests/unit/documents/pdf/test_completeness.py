"""How the words of a Word file are counted against those of a PDF."""

from io import BytesIO

import pytest
from reportlab.pdfgen.canvas import Canvas

from app.documents.pdf.completeness import find_missing_text
from tests.unit.documents.word.small_word import p, row, table, word


def build_pdf(*pages: str, left: int = 50) -> bytes:
    stream = BytesIO()
    canvas = Canvas(stream)
    for page in pages:
        text = canvas.beginText(left, 700)
        text.textLines(page)
        canvas.drawText(text)
        canvas.showPage()
    canvas.save()
    return stream.getvalue()


def test_a_lost_row_is_found_although_all_of_it_also_stands_elsewhere():
    document = word(table(*[row("Lön", "200 000 kr")] * 3))

    assert find_missing_text(document, build_pdf("Lön 200 000 kr\n" * 3)) == []
    assert find_missing_text(document, build_pdf("Lön 200 000 kr\n" * 2)) == ["Lön", "200 000 kr"]


def test_a_lost_amount_is_not_taken_for_a_part_of_another():
    document = word(table(row("1 250 000"), row("50")))

    assert find_missing_text(document, build_pdf("1 250 000")) == ["50"]


@pytest.mark.parametrize(
    "pages",
    [
        ["BIDRAGET ÄR 125 000"],
        ["Bi-\ndraget är 12\n5 \n00\n0"],
        ["Bidra-\nSida 1", "Sidhuvud\nget är 125 000"],
        ["Bidragetär 125 0001"],
    ],
    ids=["capitals", "divided", "over a page break", "joined"],
)
def test_a_word_may_be_divided_or_joined(pages):
    assert find_missing_text(word(p("Bidr", "aget är 125 000")), build_pdf(*pages)) == []


@pytest.mark.parametrize("pdf", [build_pdf("Beslut", left=900), b"%PDF-trasig"], ids=["beside the page", "broken"])
def test_text_that_nobody_can_read_is_missing(pdf):
    assert find_missing_text(word(p("Beslut")), pdf) == ["Beslut"]


def test_only_word_files_have_text_to_expect():
    assert find_missing_text(b"kalkylblad", build_pdf("")) == []
