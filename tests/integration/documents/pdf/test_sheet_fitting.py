"""A spreadsheet without a print set-up is fitted to the page in its PDF."""

from io import BytesIO

import pytest
import xlsxwriter
from pypdf import PdfReader

from app.documents.pdf import libreoffice
from app.documents.pdf.sheet_fitting import fit_sheets

PROGRAM = libreoffice.find_executable()
needs_calc = pytest.mark.skipif(
    not PROGRAM or "calc" in libreoffice.list_missing_components(PROGRAM), reason="LibreOffice Calc is not installed"
)


def make_workbook(columns, set_up=lambda _sheet: None):
    stream = BytesIO()
    with xlsxwriter.Workbook(stream) as book:
        sheet = book.add_worksheet("Årets utfall")
        sheet.set_column(0, columns, 18)
        sheet.write_row(0, 0, ["Radnamn", *(f"K{number}x" for number in range(1, columns))])
        set_up(sheet)
    return stream.getvalue()


def read_pages(content, suffix):
    pages = PdfReader(BytesIO(libreoffice.to_pdf(content, suffix=suffix))).pages
    return [(page.mediabox.width > page.mediabox.height, page.extract_text()) for page in pages]


@pytest.mark.libreoffice
@needs_calc
@pytest.mark.parametrize("extension", ["xlsx", "xls", "ods"])
def test_eight_columns_stand_on_one_landscape_page(app, extension, monkeypatch):
    content = make_workbook(8)
    if extension != "xlsx":
        monkeypatch.setitem(libreoffice._OUTPUT_MAGIC, extension, b"")
        content = libreoffice._convert(PROGRAM, content, ".xlsx", 120, extension)

    ((is_landscape, text),) = read_pages(content, f".{extension}")

    assert (is_landscape, "Radnamn" in text, "K7x" in text) == (True, True, True)


@pytest.mark.libreoffice
@needs_calc
def test_a_sheet_too_wide_to_read_repeats_its_first_column(app):
    pages = read_pages(make_workbook(20), ".xlsx")

    assert len(pages) > 1
    assert all("Radnamn" in text for _, text in pages)
    assert "K19x" in pages[-1][1]


@pytest.mark.parametrize(
    "set_up",
    [
        lambda sheet: sheet.set_landscape(),
        lambda sheet: sheet.set_print_scale(90),
        lambda sheet: sheet.fit_to_pages(2, 1),
        lambda sheet: sheet.print_area("A1:C1"),
        lambda sheet: sheet.repeat_columns(0),
        lambda sheet: sheet.set_v_pagebreaks([3]),
    ],
)
def test_an_authors_own_setup_is_kept(set_up):
    assert fit_sheets(make_workbook(8, set_up)) is None


def test_only_a_wide_and_readable_workbook_is_copied():
    assert [bool(fit_sheets(content)) for content in (make_workbook(8), make_workbook(3), b"PK")] == [
        True,
        False,
        False,
    ]
