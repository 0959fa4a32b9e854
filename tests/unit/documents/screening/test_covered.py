"""Covered words are in neither an annex's text nor the search, and give a finding. Legible ones give none."""

from io import BytesIO

import openpyxl
import pikepdf
import pypdfium2
import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from openpyxl.styles import Color, Font, PatternFill
from openpyxl.worksheet.table import Table
from PIL import Image
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas

from app.documents.file_text.documents import read_file
from app.documents.file_text.queries import extract_text
from app.documents.files.domain import DOCX, PDF, XLSX
from app.documents.screening.queries.scanners import scan_file
from app.imports.existing_data.documents.pdf import read_pdf
from app.kernel.text.sensitive_content import SensitiveKind
from tests.unit.documents.screening.test_files import make_docx

pytestmark = pytest.mark.slow  # the libraries that read files load slowly
NAME = "Siv Sagolund"
BOX = (198, 696, 72, 14)  # around the name
COVERED = (False, False, ["övertäckt text"])
LEGIBLE = (True, True, [])


def examine(content, media_type):
    """Return whether the annex's text and the search have the name, and the hidden content."""
    indexed = str(extract_text(content, media_type).pages)
    assert "Deltagare" in indexed
    hidden = [text for kind, _, text in scan_file(content, media_type) if kind == "hidden"]
    return "Sagolund" in str(read_file(content, media_type).blocks), "Sagolund" in indexed, hidden


def make_pdf(*steps):
    canvas = Canvas(BytesIO())
    for step in steps:
        canvas.saveState()
        step(canvas)
        canvas.restoreState()
    return canvas.getpdfdata()


def text(colour="black", mode=None):
    def draw(canvas):
        canvas.setFontSize(11)
        canvas.drawString(148, 700, "Deltagare ", mode=mode)
        canvas.setFillColor(colour)
        canvas.drawString(200, 700, NAME, mode=mode)

    return draw


def box(colour="black", alpha=1):
    def draw(canvas):
        canvas.setFillColor(colour, alpha)
        canvas.rect(*BOX, stroke=0, fill=1)

    return draw


def stroke(width, rise=0):
    def draw(canvas):
        canvas.setLineWidth(width)
        canvas.line(199, 703 - rise, 270, 703 + rise)

    return draw


def picture(canvas):
    canvas.drawImage(ImageReader(Image.linear_gradient("L").point(lambda value: 128 + value // 2)), *BOX)


def transparent(alpha):
    def draw(canvas):
        canvas.drawString(140, 700, "Deltagare ")
        canvas.setFillAlpha(alpha)
        canvas.drawString(200, 700, NAME)

    return draw


def name_only(mode=None, *, x=200, clip=None):
    def draw(canvas):
        canvas.drawString(140, 700, "Deltagare ")
        if clip:
            path = canvas.beginPath()
            path.rect(*clip)
            canvas.clipPath(path, stroke=0)
        canvas.drawString(x, 700, NAME, mode=mode)

    return draw


def label(canvas):
    canvas.setFillColor("white")
    canvas.setFontSize(9)
    canvas.drawString(205, 700, "Sekretess 21:1")


def scan(*steps):
    def draw(canvas):
        image = pypdfium2.PdfDocument(make_pdf(*steps))[0].render(scale=2, grayscale=True).to_pil()
        canvas.drawImage(ImageReader(image), 0, 0, 595, 842)

    return draw


PAGES = {
    "black box": ([text(), box()], COVERED),
    "white box": ([text(), box("white")], COVERED),
    "red box": ([text(), box("red")], COVERED),
    "nearly opaque box": ([text(), box(alpha=0.9)], COVERED),
    "labelled box": ([text(), box(), label], COVERED),
    "dark shading": ([box("#262626"), text()], COVERED),
    "marker pen": ([text(), stroke(6, rise=1)], COVERED),
    "picture": ([text(), picture], COVERED),
    "white on white": ([text("white")], COVERED),
    "white on a band": ([box(), text("white")], LEGIBLE),
    "red on a band": ([box(), text("red")], LEGIBLE),
    "on a picture": ([picture, text()], LEGIBLE),
    "yellow highlight": ([text(), box("yellow", 0.5)], LEGIBLE),
    "watermark": ([text("#f0f0f0")], LEGIBLE),
    "crossed by a signature": ([text(), stroke(1.2, rise=6)], LEGIBLE),
    "transparent": ([transparent(0)], COVERED),
    "faint": ([transparent(0.2)], LEGIBLE),
    "invisible": ([name_only(3)], COVERED),
    "invisible on a band": ([box("yellow"), name_only(3)], COVERED),
    "only a clipping path": ([name_only(7)], COVERED),
    "outlined": ([name_only(1)], LEGIBLE),
    "beyond the edge": ([name_only(x=620)], COVERED),
    "clipped away": ([name_only(clip=(0, 0, 500, 600))], COVERED),
    "cut off by its cell": ([name_only(clip=(198, 690, 20, 30))], LEGIBLE),
    "below a cell that is too low": ([name_only(clip=(198, 715, 90, 14))], LEGIBLE),
    "text layer of a small picture": ([picture, name_only(3)], LEGIBLE),
    "text layer of visible text": ([text(), name_only(3)], LEGIBLE),
    # A scan's text comes from the worker's own reading of the picture.
    "scan": ([scan(text()), text(mode=3)], (False, True, [])),
    "scan over its text": ([text(), scan(text())], (False, True, [])),
    "scan of a band": ([scan(box(), text("white")), text(mode=3)], (False, True, [])),
    "scan with a misplaced layer": ([scan(label), text(mode=3)], (False, True, [])),
    "scan under a black box": ([scan(text()), text(mode=3), box()], COVERED),
    "scan under a white box": ([scan(text()), text(mode=3), box("white")], COVERED),
    "scan that is painted on": ([scan(text(), box()), text(mode=3)], COVERED),
}


@pytest.mark.parametrize(("steps", "expected"), PAGES.values(), ids=PAGES)
def test_pdf(steps, expected):
    assert examine(make_pdf(*steps), PDF) == expected


@pytest.mark.parametrize("rotation", [0, 90])
def test_a_box_that_is_an_annotation_on_a_cropped_page(rotation):
    stream = BytesIO()
    with pikepdf.open(BytesIO(make_pdf(text()))) as pdf:
        square = pikepdf.Dictionary(Subtype=pikepdf.Name.Square, Rect=[198, 696, 270, 710], IC=[0, 0, 0])
        page = pdf.pages[0]
        page.Annots, page.Rotate, page.CropBox = [pdf.make_indirect(square)], rotation, [50, 90, 500, 800]
        pdf.save(stream)
    assert examine(stream.getvalue(), PDF) == COVERED


def crop(content, *boxes, key="/CropBox"):
    """Return the first page once for each box."""
    stream = BytesIO()
    with pikepdf.open(BytesIO(content)) as source, pikepdf.new() as pdf:
        for bounds in boxes:
            pdf.pages.append(source.pages[0])
            pdf.pages[-1][key] = bounds
        pdf.save(stream)
    return stream.getvalue()


@pytest.mark.parametrize("key", ["/CropBox", "/MediaBox"])
def test_cropped_words_are_hidden_unless_another_page_shows_them(key):
    left, right = [0, 0, 198, 842], [198, 0, 595, 842]

    assert examine(crop(make_pdf(text()), left, key=key), PDF) == COVERED
    assert read_pdf("protokoll.pdf", crop(make_pdf(text()), left, key=key)).text == "Deltagare"
    assert examine(crop(make_pdf(text()), left, right, key=key), PDF) == LEGIBLE


def test_a_mark_stands_for_the_covered_words():
    content = make_pdf(text(), box())
    assert [block.text for block in read_file(content, PDF).blocks] == ["Deltagare [övertäckt]"]
    assert read_pdf("protokoll.pdf", content).text == "Deltagare ███ ████████"


DARK = '<w:shd w:val="clear" w:fill="1A1A1A"/>'
BLACK_TEXT, WHITE_TEXT = '<w:color w:val="000000"/>', '<w:color w:val="FFFFFF"/>'


@pytest.mark.parametrize(
    ("run", "paragraph", "cell", "expected"),
    [
        ('<w:highlight w:val="black"/>', "", "", COVERED),
        ('<w:shd w:val="solid" w:color="auto" w:fill="FFFFFF"/>', "", "", COVERED),
        (BLACK_TEXT, DARK, "", COVERED),
        (BLACK_TEXT, "", DARK, COVERED),
        (WHITE_TEXT, DARK, "", LEGIBLE),
        (WHITE_TEXT + '<w:highlight w:val="black"/>', "", "", LEGIBLE),
        (BLACK_TEXT + '<w:highlight w:val="yellow"/>', "", DARK, LEGIBLE),
        ("", "", DARK, LEGIBLE),  # Word turns it white
    ],
)
def test_word(run, paragraph, cell, expected):
    content = f"<w:p><w:pPr>{paragraph}</w:pPr><w:r><w:rPr>{run}</w:rPr><w:t>{NAME}</w:t></w:r></w:p>"
    table = parse_xml(f"<w:tbl {nsdecls('w')}><w:tr><w:tc><w:tcPr>{cell}</w:tcPr>{content}</w:tc></w:tr></w:tbl>")
    assert examine(make_docx(lambda document: document.add_paragraph("Deltagare")._p.addnext(table)), DOCX) == expected


@pytest.mark.parametrize("is_on", [True, False])
@pytest.mark.parametrize("margin", ["first_page_header", "even_page_footer"])
def test_a_header_is_read_only_if_it_is_switched_on(margin, is_on):
    def change(document):
        document.add_paragraph("Deltagare")
        getattr(document.sections[0], margin).paragraphs[0].text = NAME
        document.sections[0].different_first_page_header_footer = is_on
        document.settings.odd_and_even_pages_header_footer = is_on

    assert examine(make_docx(change), DOCX) == (is_on, is_on, [])


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"fill": "000000"}, COVERED),
        ({"fill": Color(theme=1, tint=0.15)}, COVERED),
        ({"fill": Color(indexed=8)}, COVERED),
        ({"font": "FFFFFF"}, COVERED),
        ({"fill": Color(theme=1), "font": Color(theme=0)}, LEGIBLE),
        ({"fill": Color(theme=3, tint=0.8)}, LEGIBLE),
        ({"font": "FFFFFF", "table": "A1:B2"}, LEGIBLE),
        ({"area": "A1:A9"}, (False, False, ["celler utanför utskriftsområdet"])),
        ({"area": ["A1:A9", "B1:B2"]}, LEGIBLE),
        ({"area": "A2:B9", "titles": "1:1"}, LEGIBLE),
    ],
)
def test_excel(settings, expected):
    workbook, stream = openpyxl.Workbook(), BytesIO()
    sheet = workbook.active
    sheet.title = "Lön, 2017!"
    sheet.append(["Deltagare", NAME])
    sheet.print_area, sheet.print_title_rows = settings.get("area"), settings.get("titles")
    sheet["B1"].font = Font(color=settings.get("font"))
    if "fill" in settings:
        sheet["B1"].fill = PatternFill("solid", settings["fill"])
    if "table" in settings:
        sheet.add_table(Table(displayName="Lista", ref=settings["table"]))
    workbook.save(stream)
    assert examine(stream.getvalue(), XLSX) == expected


def test_a_personnummer_in_font_size_zero_is_found():
    """PDFium leaves such text out, so the scan cannot take its text from there."""

    def draw(canvas):
        canvas.setFontSize(0)
        canvas.drawString(148, 650, "811228-9874")

    def list_kinds(*steps):
        return [kind for kind, _, _ in scan_file(make_pdf(text(), *steps), PDF)]

    assert list_kinds() == []
    assert list_kinds(draw).count(SensitiveKind.PERSONAL_NUMBER) == 1
