"""The annex page, the search and the import read a PDF's characters alike."""

from io import BytesIO

import pytest
from reportlab.lib.styles import getSampleStyleSheet
from reportlab.pdfgen.canvas import Canvas
from reportlab.platypus import Paragraph, SimpleDocTemplate, Table

from app.documents.file_text.documents import read_file
from app.documents.file_text.queries import extract_text
from app.documents.files.domain import PDF
from app.documents.pdf import to_pdf
from app.imports.existing_data.documents.pdf import read_pdf
from tests.unit.documents.screening.test_files import make_docx

pytestmark = pytest.mark.slow  # the libraries that read files load slowly


def paragraph(markup):
    return Paragraph(markup, getSampleStyleSheet()["Normal"])


def build(*flowables):
    SimpleDocTemplate(stream := BytesIO()).build(list(flowables))
    return stream.getvalue()


def read_everywhere(content):
    """Return the distinct texts of the annex page, the search and the import."""
    annex = " ".join(block.text for block in read_file(content, PDF).blocks)
    indexed = " ".join(extract_text(content, PDF).pages[0].text.split())
    return {annex, indexed, read_pdf("protokoll.pdf", content).text}


@pytest.mark.parametrize(
    ("markup", "expected"),
    [
        ("Kursen har 28<super>2</super> platser.", "Kursen har 28² platser."),
        ("Kursen har 28<super size=6 rise=4>12</super> platser.", "Kursen har 28¹² platser."),
        ("<super size=6 rise=4>3</super>28 platser", "³28 platser"),
        ("Mindre CO<sub size=6 rise=1>2</sub> i år", "Mindre CO₂ i år"),
        ("Hyran är 12<font size=6>50</font> kr.", "Hyran är 1250 kr."),
        ("Hyran är <strike>18 500</strike> 16 000 kr.", "Hyran är 16 000 kr."),
        ("Hyran är <strike>18</strike>16 tkr.", "Hyran är 16 tkr."),
        ("Hyran är <u>16 000</u> kr.", "Hyran är 16 000 kr."),
    ],
)
def test_all_three_read_the_same(markup, expected):
    assert read_everywhere(build(paragraph(markup))) == {expected}


@pytest.mark.libreoffice
def test_a_pdf_from_libreoffice():
    def write(document):
        line = document.add_paragraph("Kursen har 28")
        line.add_run("2").font.superscript = True
        line.add_run(" platser, mindre CO")
        line.add_run("2").font.subscript = True
        line.add_run(" och kostar ")
        line.add_run("18 500").font.strike = True
        line.add_run(" 16 000 kr.")

    content = to_pdf(make_docx(write), suffix=".docx")

    assert read_everywhere(content) == {"Kursen har 28² platser, mindre CO₂ och kostar 16 000 kr."}


@pytest.mark.parametrize("angle", [30, 90, 270])
def test_turned_digits_are_not_raised(angle):
    canvas = Canvas(BytesIO())
    canvas.translate(300, 400)
    canvas.rotate(angle)
    canvas.drawString(0, 0, "Budget 2018")

    assert extract_text(canvas.getpdfdata(), PDF).pages[0].text == "Budget 2018"


def test_the_import_reports_struck_text_and_flags_a_wholly_struck_cell():
    rows = [["Namn", "Roll"], [paragraph("<strike>Ulf Ekdal</strike>"), "Ledamot"], ["Siv Lund", "Ersättare"]]
    table = Table(rows, [150, 150], style=[("GRID", (0, 0), (-1, -1), 0.5, "black")])

    source = read_pdf("styrelsen.pdf", build(paragraph("Vald för <strike>tre</strike> fyra år."), table))

    assert source.remarks == ("Filen har överstruken text: ”tre” och ”Ulf Ekdal”. Kontrollera om den ska vara med.",)
    assert [(line.filled[0], line.struck) for line in source.blocks[1].lines] == [
        ("Namn", False),
        ("Ulf Ekdal", True),
        ("Siv Lund", False),
    ]


def test_struck_text_keeps_its_column_in_the_import():
    canvas = Canvas(BytesIO())
    canvas.drawString(60, 700, "Justerare")
    canvas.drawString(200, 700, "Ulf Ekdal Siv Lund")
    canvas.line(200, 703.5, 200 + canvas.stringWidth("Ulf Ekdal"), 703.5)

    assert read_pdf("protokoll.pdf", canvas.getpdfdata()).text == "Justerare\tSiv Lund"
