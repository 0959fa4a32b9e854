"""Files of every type are scanned for sensitive content."""

import zipfile
from io import BytesIO

import docx
import openpyxl
import pikepdf
import pytest
from docx.oxml import parse_xml
from openpyxl.comments import Comment
from pikepdf import Dictionary, Name

from app.documents.files.domain import CSV, DOCX, PDF, PPTX, XLSX
from app.documents.screening.queries.scanners import scan_file
from app.kernel.text.sensitive_content import SensitiveKind
from tests.factories import office_files
from tests.unit.documents.files.files import presentation
from tests.unit.documents.pdf.test_shown import layer, layered, saved, words

pytestmark = pytest.mark.slow  # the libraries that read files load slowly
NUMBER = (SensitiveKind.PERSONAL_NUMBER, "", "811228-…")


def make_docx(change) -> bytes:
    document = docx.Document()
    change(document)
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def add_comment(document) -> None:
    document.add_comment(document.add_paragraph("Text").runs, "Ring Anna", "Åsa")


def add_tracked_deletion(document) -> None:
    namespace = 'xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"'
    deletion = f'<w:del {namespace} w:id="1" w:author="Å"><w:r><w:delText>Anna</w:delText></w:r></w:del>'
    document.add_paragraph("Text")._p.append(parse_xml(deletion))


def add_hidden_text(document) -> None:
    document.add_paragraph().add_run("Anna").font.hidden = True


def add_split_personnummer(document) -> None:
    paragraph = document.add_paragraph("Anna 8112")
    paragraph.add_run("28-98").bold = True
    paragraph.add_run("74")


@pytest.mark.parametrize(
    ("change", "expected_finding"),
    [
        (add_comment, (SensitiveKind.COMMENT, "", "1 st.")),
        (add_tracked_deletion, (SensitiveKind.TRACKED, "", "")),
        (add_hidden_text, (SensitiveKind.HIDDEN, "", "text")),
        (add_split_personnummer, NUMBER),
    ],
)
def test_word_scan_finds_comments_changes_hidden_text_and_personnummer(change, expected_finding):
    assert scan_file(make_docx(change), DOCX) == [expected_finding]
    assert scan_file(make_docx(lambda document: document.add_paragraph("Text")), DOCX) == []


def test_excel_scan_finds_personnummer_comments_and_hidden_parts():
    book = openpyxl.Workbook()
    book.active["A1"] = "Anna 811228-9874"
    book.active["A2"] = 198112289874
    book.active["A3"].comment = Comment("Ring", "Åsa")
    book.active.column_dimensions["C"].hidden = True
    book.create_sheet("Löner").sheet_state = "hidden"
    stream = BytesIO()
    book.save(stream)

    assert set(scan_file(stream.getvalue(), XLSX)) == {
        NUMBER,
        (SensitiveKind.PERSONAL_NUMBER, "", "19811228…"),
        (SensitiveKind.COMMENT, "", "1 st."),
        (SensitiveKind.HIDDEN, "", "rader eller kolumner"),
        (SensitiveKind.HIDDEN, "", "bladet Löner"),
    }


def test_powerpoint_scan_finds_personnummer_and_speaker_notes():
    findings = scan_file(presentation("Anna 811228-9874", notes="Säg inte detta"), PPTX)

    assert set(findings) == {NUMBER, (SensitiveKind.HIDDEN, "", "anteckningar till en bild")}


def test_pdf_scan_finds_hidden_layers_comments_and_personnummer():
    pdf = pikepdf.open(BytesIO(layered(layer("Namn", "Anna") + words("811228-9874"))))
    note = Dictionary(Type=Name.Annot, Subtype=Name.Text, Contents="Ring", Rect=[0, 0, 9, 9])
    pdf.pages[0].Annots = pikepdf.Array([note])

    assert scan_file(saved(pdf), PDF) == [
        (SensitiveKind.HIDDEN, "", "lagret Namn"),
        (SensitiveKind.COMMENT, "sidan 1", ""),
        (SensitiveKind.PERSONAL_NUMBER, "sidan 1", "811228-…"),
    ]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_text_in_every_encoding_that_is_taken_as_an_annex(encoding):
    assert scan_file("Åsa;811228-9874\n".encode(encoding), CSV) == [NUMBER]


def test_a_damaged_pdf_a_picture_and_an_unknown_type_are_flagged_unread():
    assert scan_file(b"%PDF-1.7 trasig", PDF) == [(SensitiveKind.UNREAD, "", "")]
    assert scan_file(b"", "image/png") == [(SensitiveKind.UNREAD, "", "bild")]
    assert scan_file(b"Text", "application/zip") == [(SensitiveKind.UNREAD, "", "")]


@pytest.mark.parametrize(
    ("layout", "place"),
    [("S", "sidan 1"), ("TM", "sidan 2"), ("TST", "sidan 2"), ("SSSTES", "sidorna 1–3 och 6"), ("TE", None)],
)
def test_scanned_pages_are_named_in_one_finding(layout, place):
    """In ``layout``, S is a scanned page, M one with a stamp, T a page of text and E an empty page."""
    pdf, empty = pikepdf.new(), pikepdf.new()
    empty.add_blank_page()
    sources = {
        "S": pikepdf.open(BytesIO(office_files.scan("Intyg"))),
        "M": pikepdf.open(BytesIO(office_files.scan("Intyg", stamp="Signerat 2017-02-15"))),
        "T": pikepdf.open(BytesIO(office_files.pdf("Text"))),
        "E": empty,
    }
    for letter in layout:
        pdf.pages.append(sources[letter].pages[0])

    assert scan_file(saved(pdf), PDF) == ([(SensitiveKind.UNREAD, place, "bild eller skannad text")] if place else [])


def test_pages_past_the_limit_are_pointed_out_as_unread():
    pdf = pikepdf.new()
    for _ in range(501):
        pdf.add_blank_page()

    assert scan_file(saved(pdf), PDF) == [(SensitiveKind.UNREAD, "från sidan 501", "")]


def make_zip(name: str, content: bytes) -> bytes:
    stream = BytesIO()
    with zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr(name, content)
    return stream.getvalue()


def test_a_part_past_the_limit_is_pointed_out_as_unread():
    large = make_zip("word/document.xml", bytes(50 * 1024 * 1024 + 1))

    assert scan_file(large, DOCX) == [(SensitiveKind.UNREAD, "", "")]


def test_a_hidden_slide_is_pointed_out_and_notes_with_only_their_number_are_not():
    slide = make_zip("ppt/slides/slide1.xml", b'<sld show="0"/>')
    notes = make_zip("ppt/notesSlides/notesSlide1.xml", b"<notes><t>1</t></notes>")

    assert scan_file(slide, PPTX) == [(SensitiveKind.HIDDEN, "", "en bild som inte visas")]
    assert scan_file(notes, PPTX) == []
