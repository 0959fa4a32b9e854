"""Files as programs save them become the same plain shape, or are refused with the cause."""

import zipfile
from datetime import date, datetime, time, timedelta
from io import BytesIO

import docx
import openpyxl
import pikepdf
import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from reportlab.pdfgen.canvas import Canvas

from app.imports.existing_data import documents
from app.imports.existing_data.domain.headers import find_header
from app.kernel.core.errors import DomainError
from app.kernel.text import parsing
from app.kernel.text.sensitive_content import MASKED
from tests.factories.moving import read_pasted_text

OLE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
ROWS = [["Namn", "Ort"], ["Åkerblad, Ann-Sofi", "Björkå"], ["Göran", "Älvby"]]


def to_bytes(document) -> bytes:
    file = BytesIO()
    document.save(file)
    return file.getvalue()


def cells(content: bytes) -> list[list[str]]:
    return [[c.text for c in line.cells] for line in documents.read_source("x", content).tables[0].lines]


def pdf(*lines: tuple[int, int, str]) -> bytes:
    canvas = Canvas(BytesIO())
    for left, top, text in lines:
        canvas.setFont("Helvetica-Bold" if text.startswith("§") else "Helvetica", 11)
        canvas.drawString(left, 800 - top, text)
    canvas.showPage()
    return canvas.getpdfdata()


def build_zip(name: str, content: bytes) -> bytes:
    file = BytesIO()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr(name, content)
    return file.getvalue()


@pytest.mark.parametrize(
    ("encoding", "separator", "end", "before"),
    [
        ("utf-8-sig", ";", "\r\n", ""),
        ("cp1252", ",", "\r\n", ""),
        ("mac_roman", ";", "\r", ""),
        ("cp850", "|", "\n\n", ""),
        ("utf-16", "\t", "\r\n", ""),
        ("utf-16-le", ",", "\n", "sep=,\n"),
    ],
)
def test_text_is_the_same_table_whichever_program_wrote_it(encoding, separator, end, before):
    text = before + end.join(separator.join(f'"{cell}"' for cell in row) for row in ROWS)

    assert cells(text.encode(encoding)) == ROWS


def test_double_encoding_and_csv_escapes_are_undone():
    twice = "Namn;Ort\nBjörn;Björkå".encode().decode("cp1252").encode()

    assert cells(twice)[1] == ["Björn", "Björkå"]
    assert cells(b'a;b\n"Open;="0701"\nc;d')[2] == ["c", "d"]
    assert cells(b'a;b\n\'-x;="2025-02"')[1] == ["-x", "2025-02"]


def test_header_is_found_under_titles_by_any_synonym_and_only_once():
    text = "Lista;\nUppdaterad;i går\nE-POST (arbete);Fr.o.m.\na;b\nE-POST (arbete);Fr.o.m.\nc"
    synonyms = {"email": ("mejl", "e-post"), "from": ("from",)}

    head = find_header(read_pasted_text(text).separated, synonyms)

    assert [(head.text(row, "email"), head.text(row, "from")) for row in head.below] == [("a", "b"), ("c", "")]
    assert [line.number for line in head.above] == [1, 2]
    assert find_header(read_pasted_text("a;b").separated, synonyms) is None


def test_a_workbook_gives_what_is_shown_and_what_is_stored():
    book = openpyxl.Workbook()
    sheet = book.active
    noon = datetime(2025, 2, 1, 12)  # noqa: DTZ001 -- a sheet has no zones
    sheet.append([date(2025, 2, 1), 7, 1.5, True, time(9), timedelta(hours=13), noon])
    sheet["A1"].number_format, sheet["B1"].number_format = "yyyy-mm", "000"
    sheet["B2"] = "x"
    sheet.merge_cells("A1:A2")

    first, second = documents.read_source("x", to_bytes(book)).tables[0].lines

    assert first.filled == ["2025-02", "007", "1,5", "Ja", "09:00", "13:00", "2025-02-01 12:00"]
    assert first.at(0).value == date(2025, 2, 1)
    assert second.filled == ["2025-02", "x"]


def test_word_numbering_labels_and_bold_are_read():
    document = docx.Document()
    levels = (("upperRoman", "§ %1"), ("lowerLetter", "%1.%2)"))
    numbering = document.part.numbering_part.element
    inside = "".join(
        f'<w:lvl w:ilvl="{n}"><w:start w:val="1"/><w:numFmt w:val="{form}"/><w:lvlText w:val="{text}"/></w:lvl>'
        for n, (form, text) in enumerate(levels)
    )
    abstract = f'<w:abstractNum {nsdecls("w")} w:abstractNumId="77">{inside}</w:abstractNum>'
    numbering.insert(0, parse_xml(abstract))
    listed = numbering.add_num(77)
    listed.add_lvlOverride(0).add_startOverride(4)
    for depth in (0, 1, 1, 0, 1):
        point = document.add_paragraph("x")._p.get_or_add_pPr().get_or_add_numPr()
        point.get_or_add_ilvl().val, point.get_or_add_numId().val = depth, listed.numId
    document.add_heading("Rubrik")
    document.sections[0].header.paragraphs[0].text = "Sidhuvud"

    source = documents.read_source("x.dotx", to_bytes(document))

    labels = ["§ IV", "IV.a)", "IV.b)", "§ V", "V.a)", ""]
    assert [paragraph.label for paragraph in source.paragraphs] == labels
    assert [(paragraph.bold, paragraph.heading) for paragraph in source.paragraphs[-2:]] == [(0, 0), (1, 1)]
    assert [paragraph.text for paragraph in source.margins] == ["Sidhuvud"]


def test_a_pdf_gives_lines_with_tabs_for_gaps():
    source = documents.read_source("x", pdf((50, 0, "§ 1 Öppnande"), (50, 30, "Tid"), (200, 30, "kl. 9")))

    assert [(paragraph.text, paragraph.bold) for paragraph in source.paragraphs] == [
        ("§ 1 Öppnande", True),
        ("Tid\tkl. 9", False),
    ]


def test_rule_gdpr_a_personnummer_is_masked_but_a_mobile_number_that_looks_like_one_is_not():
    text = "Pers.nr;Mobil;Anm\n800101 123;0701011231;pnr 0701011231 och 121212-1212"
    number = next(f"070101123{n}" for n in range(10) if parsing.is_luhn_valid(f"070101123{n}"))

    assert cells(text.replace("0701011231", number).encode())[1] == [MASKED, number, f"pnr {MASKED} och {MASKED}"]


def locked_pdf() -> bytes:
    file = BytesIO()
    pikepdf.open(BytesIO(pdf())).save(file, encryption=pikepdf.Encryption(user="a", owner="b"))
    return file.getvalue()


@pytest.mark.parametrize(
    ("name", "content", "code"),
    [
        ("a.csv", lambda: b"", "documents.empty"),
        ("a.csv", lambda: b" \n", "moving_in.empty"),
        ("a.csv", lambda: bytes(26 * 1024 * 1024), "documents.too_large"),
        ("a.csv", lambda: b"a\n" * 20_001, "moving_in.too_long"),
        ("a.docx", lambda: build_zip("word/document.xml", bytes(51 * 1024**2)), "moving_in.too_long"),
        ("a.doc", lambda: OLE, "moving_in.other_format"),
        ("a.xls", lambda: b"<html><table>", "moving_in.other_format"),
        ("a.ods", lambda: build_zip("content.xml", b"<a/>"), "moving_in.other_format"),
        ("a.xlsx", lambda: OLE + "EncryptedPackage".encode("utf-16-le"), "documents.locked"),
        ("a.pdf", locked_pdf, "documents.locked"),
        ("a.pdf", lambda: b"%PDF-1.7 cut", "moving_in.not_a_document"),
        ("a.xlsx", lambda: b"PK\x03\x04cut", "moving_in.not_a_document"),
        ("a.json", lambda: b'{\n "name": "Bo Alm"}', "moving_in.not_a_document"),
        ("a.png", lambda: b"\x89PNG", "moving_in.picture"),
    ],
)
def test_unreadable_file_is_refused_with_its_cause(name, content, code):
    with pytest.raises(DomainError, match=code):
        documents.read_source(name, content())


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("+46 (0)70-174 06 11", "070-174 06 11"),
        ("46701740611", "070-174 06 11"),
        ("Tel. 070/1740611", "070-174 06 11"),
        ("０７０-１７４ ０６ １１", "070-174 06 11"),
        ("0846500412", "08-465 004 12"),
        ("0980-319200", "0980-31 92 00"),
        ("+47 912 34 567", "+47 912 34 567"),
    ],
)
def test_a_telephone_number_is_written_one_way(typed, meant):
    assert parsing.parse_phone(typed) == meant


@pytest.mark.parametrize("typed", ["växeln", "7,02E+08", "123"])
def test_invalid_telephone_number_is_rejected(typed):
    with pytest.raises(parsing.ParseError):
        parsing.parse_phone(typed)


@pytest.mark.parametrize(
    ("written", "read"),
    [
        (["10/1/2024", "12/31/2026 9:00"], ["2024-10-01", "2026-12-31 9:00"]),
        (["10/1/2024", "12/31/2026", "31/1/2025"], None),
        (["10/1/2024", "2/3/2026"], None),
        (["2/1/2026 - 11/30/2026", "2/1/2026-3/1/2026"], ["2026-02-01 - 2026-11-30", "2026-02-01-2026-03-01"]),
        (["Ärende:\xa0beslut", "Ek\0\0", "2025.0", "9.00"], ["Ärende: beslut", "Ek", "2025", "9.00"]),
    ],
)
def test_a_cell_is_read_as_its_program_meant_it(written, read):
    assert cells(";".join(written).encode()) == [read or written]


def test_zip_archive_is_refused():
    with pytest.raises(DomainError, match="packed"):
        documents.read_source("Protokoll.zip", build_zip("a.docx", b"x"))
