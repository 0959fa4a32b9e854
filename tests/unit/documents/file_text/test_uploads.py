"""The text of an uploaded annex never says anything else than the file."""

from datetime import timedelta
from io import BytesIO

import docx
import openpyxl
import pytest
from docx.opc.packuri import PackURI
from docx.opc.part import Part
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from openpyxl.styles import Font
from reportlab.pdfgen.canvas import Canvas

from app.documents.file_text.documents import read_file
from app.documents.file_text.domain import uploads
from app.documents.file_text.domain.layout import Piece, iter_blocks
from app.documents.file_text.domain.uploads import Block, Passage, ScannedText, build_cell, collect
from app.documents.files.domain import CSV, DOCX, PDF, XLSX
from app.kernel.text.spreadsheets.number_formats import display_rounded

TABLE = [["Post", "2027", "2028", "2029"], ["Hyra", "120 000", "", "130 000"], ["Flytt", "", "45 000", ""]]
LINE = "Styrelsen föreslås besluta att hyra de lokaler på Storgatan 1 som"


def save(document):
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def show(block):
    return [[" ".join(map(show, cell.blocks)) for cell in row] for row in block.rows] or block.text


def read(content, media_type):
    return [show(block) for block in read_file(content, media_type).blocks]


def build_lease():
    document = docx.Document()
    document.add_heading("Hyresavtal", 1)
    for text in ("Uppsägning sker skriftligen", "Städning ingår inte"):
        document.add_paragraph(text, style="List Number")
    for row, texts in zip(document.add_table(3, 4).rows, TABLE, strict=True):
        for cell, text in zip(row.cells, texts, strict=True):
            cell.text = text
    paragraph = document.add_paragraph("Förbundet ska ")
    paragraph.add_run("inte ").font.strike = True
    paragraph.add_run("betala elen.")
    paragraph.add_run(" Intern kommentar.").font.hidden = True
    return save(document)


@pytest.mark.slow
def test_a_word_file_keeps_columns_and_numbers_and_marks_struck_but_not_hidden_text():
    numbered = ["1. Uppsägning sker skriftligen", "2. Städning ingår inte"]

    assert read(build_lease(), DOCX) == [
        "Hyresavtal",
        *numbered,
        TABLE,
        "Förbundet ska betala elen. [överstruket: inte]",
    ]
    assert read_file(build_lease(), DOCX).blocks[0].is_heading


@pytest.mark.slow
def test_a_workbook_shows_only_what_excel_shows():
    book = openpyxl.Workbook()
    sheet = book.active
    for row in (["Post", "2027", "Dold", "2028"], ["Resor", None, 7, 12000], ["Andel", 1 / 3, None, 9], ["Lön", 41]):
        sheet.append(row)
    sheet.append(["Kurs", 500])
    sheet.append(["Mat"])
    sheet.merge_cells("B5:B6")
    sheet["B3"].number_format, sheet["D3"].font = "0%", Font(strike=True)
    sheet.row_dimensions[4].hidden = sheet.column_dimensions["C"].hidden = True
    book.create_sheet("Internt").append(["Bud"])
    book["Internt"].sheet_state = "hidden"

    rows = [["Post", "2027", "2028"], ["Resor", "", "12000"], ["Andel", "33 %", ""], ["Kurs", "500", ""]]
    assert read(save(book), XLSX) == ["Bladet Sheet", [*rows, ["Mat", "", ""]]]
    sheet["D5"] = "=B5*2"
    assert read_file(save(book), XLSX) is None  # only its PDF copy has the sum


def test_a_csv_file_is_a_table():
    assert read("\n".join(map(";".join, TABLE)).encode(), CSV) == [TABLE]


@pytest.mark.parametrize(
    ("value", "number_format", "expected"),
    [
        (1234.5, "#,##0", "1 235"),
        (-0.256, "0.0%", "-25,6 %"),
        (1500, '0," tkr"', "2 tkr"),
        (1.25, "General", "1,25"),
        (900, "#,##0 [$€-1]", "900 €"),
        (-4000, "#,##0;(#,##0)", "(4 000)"),
        (-7000, "#,##0;[Red]#,##0", "7 000"),
        (42, "0000", "0042"),
        (0, r'_-* #,##0\ "kr"_-;\-* #,##0\ "kr"_-;_-* "-"\ "kr"_-;_-@_-', "- kr"),
        (0.75, "# ?/?", None),
    ],
)
def test_a_number_is_rounded_as_its_format_says(value, number_format, expected):
    assert display_rounded(value, number_format) == expected


@pytest.mark.parametrize("rotation", [0, 90])
def test_a_pdf_keeps_its_columns_and_paragraphs_but_not_what_is_struck(rotation):
    stream = BytesIO()
    canvas = Canvas(stream, pagesize=(800, 800))
    if rotation:
        canvas.setPageRotation(rotation)
        canvas.transform(0, 1, -1, 0, 800, 0)
    canvas.drawString(60, 760, f"{LINE} ägs.")
    canvas.drawString(60, 746, "Älvby hyr ut dem.")
    for number, (label, *amounts) in enumerate(TABLE):
        canvas.drawString(60, 700 - 16 * number, label)
        for column, amount in enumerate(amounts):
            canvas.drawRightString(200 + 80 * column, 700 - 16 * number, amount)
    canvas.drawString(60, 600, "Förbundet ska inte betala elen.")
    start = 60 + canvas.stringWidth("Förbundet ska ")
    canvas.line(start, 603.5, start + canvas.stringWidth("inte"), 603.5)
    canvas.line(60, 598.5, 250, 598.5)  # an underline
    canvas.save()

    assert read(stream.getvalue(), PDF) == [f"{LINE} ägs. Älvby hyr ut dem.", TABLE, "Förbundet ska betala elen."]


@pytest.mark.slow
def test_a_duration_is_left_to_the_pdf_copy():
    book = openpyxl.Workbook()
    book.active.append(["Tid", timedelta(hours=37, minutes=30)])
    book.active["B1"].number_format = "[h]:mm"

    assert read_file(save(book), XLSX) is None


@pytest.mark.slow
def test_word_keeps_raised_digits_apart_and_numbers_its_notes():
    document, names = docx.Document(), nsdecls("w")
    paragraph = document.add_paragraph("Avgift 1 200")
    paragraph.add_run("3").font.superscript = True
    paragraph.add_run(" kr för 250")._r.addnext(parse_xml(f'<w:r {names}><w:footnoteReference w:id="7"/></w:r>'))
    note = '<w:footnote w:id="7"><w:p><w:r><w:footnoteRef/></w:r><w:r><w:t> Bara 2027.</w:t></w:r></w:p></w:footnote>'
    notes = f"<w:footnotes {names}>{note}</w:footnotes>".encode()
    document.part.relate_to(Part(PackURI("/word/footnotes.xml"), "application/xml", notes), "footnotes")

    assert read(save(document), DOCX) == ["Avgift 1 200³ kr för 250[not 1]", "Fotnoter", "[not 1] Bara 2027."]


def draw(*texts):
    """Return a canvas with each (x, y, text) on it."""
    canvas = Canvas(BytesIO())
    for text in texts:
        canvas.drawString(*text)
    return canvas


def test_a_pdf_is_struck_and_raised_by_the_character():
    canvas = draw((60, 700, "90 00075 000 kr"), (60, 600, "250"))
    canvas.line(60, 703.5, 60 + canvas.stringWidth("90 000"), 703.5)
    canvas.setFontSize(7)
    canvas.drawString(80, 604, "1")

    assert read(canvas.getpdfdata(), PDF) == ["75 000 kr", "250¹"]


@pytest.mark.parametrize(
    ("texts", "lines"),
    [
        (
            [(60, 700, "Bevilja"), (60, 686, "Gröna vägen."), (300, 700, "Avslå"), (300, 686, "Blå dörren.")],
            ["Bevilja", "Gröna vägen.", "Avslå", "Blå dörren."],
        ),
        (
            [(60, 700, "Post"), (160, 700, "2027"), (260, 700, "2028"), (60, 686, "Lön"), (210, 686, "480 000")],
            ["Post … 2027 … 2028", "Lön … 480 000"],
        ),
    ],
)
def test_uncertain_columns_are_given_in_the_pdfs_own_order_and_say_so(texts, lines):
    remark, *rest = read(draw(*texts).getpdfdata(), PDF)

    assert ("rad för rad" in remark, rest) == (True, lines)


def test_only_scanned_pages_are_taken_from_the_search():
    text = collect([Block("Ett"), Block(scanned_page=2)])
    scanned = ScannedText((Passage("sidan 1", "Flytt | 45 000"), Passage("sidan 2", f"{LINE}\nägs.\n• en punkt")))

    assert list(map(show, text.fill_in(scanned))) == ["Ett", f"{LINE} ägs.", "• en punkt"]
    assert "delvis maskinläst" in text.describe(scanned)
    assert "Alla sidor är inte inlästa ännu." in text.describe(scanned)


def test_a_long_table_is_cut_between_rows_and_says_so(monkeypatch):
    monkeypatch.setattr(uploads, "MAX_CHARACTERS", 120)

    text = collect([Block(rows=tuple(tuple(map(build_cell, row)) for row in TABLE))])

    assert list(map(show, text.blocks)) == [TABLE[:2]]
    assert "Bara början visas här." in text.describe(ScannedText())


def test_a_paragraph_that_passes_the_limit_is_cut_between_two_lines():
    text = collect([Block(f"{LINE}\n{'x' * uploads.MAX_CHARACTERS}"), Block("Slut")])

    assert (text.blocks, text.is_cut) == ((Block(LINE),), True)


def lay_out(*placed):
    """Read a page of texts, each with its left and top. A character is 5 wide and 10 high."""
    pieces = [Piece(text, left, top, left + 5 * len(text), top + 10) for text, left, top in placed]
    return [show(block) for block in iter_blocks(pieces) if not block.is_remark]


def test_a_sum_without_a_label_stays_in_its_column():
    page = lay_out(
        ("Post", 0, 0), ("2027", 200, 0), ("Hyra", 0, 14), ("120", 205, 14), ("120", 205, 28), ("Slut", 0, 42)
    )

    assert page == [[["Post", "2027"], ["Hyra", "120"], ["", "120"]], "Slut"]


def test_a_sentence_runs_on_over_double_spacing_but_no_further():
    assert lay_out((LINE, 0, 0), ("är lediga.", 0, 20)) == [f"{LINE} är lediga."]
    assert lay_out((LINE, 0, 0), ("är lediga.", 0, 30)) == [LINE, "är lediga."]


def test_a_figure_between_two_headings_is_put_under_neither():
    page = lay_out(
        ("Post", 0, 0), ("Budget 2027", 100, 0), ("Utfall 2027", 170, 0), ("Hyra", 0, 14), ("120 000", 145, 14)
    )

    assert page == ["Post … Budget 2027 … Utfall 2027", "Hyra … 120 000"]


def test_a_single_line_with_a_gap_is_a_table_only_if_its_parts_are_short():
    assert lay_out(("Hyra", 0, 0), ("120 000", 200, 0)) == [[["Hyra", "120 000"]]]
    assert lay_out(("Hyra", 0, 0), (LINE, 200, 0)) == [f"Hyra … {LINE}"]


def test_a_line_that_does_not_fit_leaves_no_empty_paragraph():
    text = collect([Block(LINE), Block("x" * uploads.MAX_CHARACTERS)])

    assert (text.blocks, text.is_cut) == ((Block(LINE),), True)
