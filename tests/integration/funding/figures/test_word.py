"""A paper in Word and as an archival PDF."""

import re
import zipfile
from dataclasses import replace
from datetime import date
from io import BytesIO

import docx
import pikepdf
import pypdf
import pytest
from docx.shared import RGBColor

from app.documents.files import services as file_services
from app.documents.kinds import RAPPORT
from app.documents.pdf import to_archival_pdf
from app.documents.word import marks
from app.funding.figures.domain.exhibits import (
    Cell,
    Chapter,
    Chart,
    DocumentSigner,
    Row,
    RowWeight,
    Table,
    WholeDocument,
)
from app.funding.figures.services import render_word
from app.kernel.core.actor import Role
from tests.factories.people import actor_for, create_association, create_login, create_person
from tests.integration.documents.pdf.test_archival import list_conformance_failures
from tests.support import letterheads


def build_table(caption: str, rows: int = 2, columns: int = 2) -> Table:
    def cells(row: int) -> tuple[Cell, ...]:
        return tuple(Cell(f"{row + 10}\u00a0{at + 100}\u00a0000", row) for at in range(columns))

    plain = (Row("", f"Insats {row}", cells(row), note="" if row else "1") for row in range(rows))
    heads = ("Post", *(f"År {2010 + at}" for at in range(columns)))
    return Table("", caption, heads, (*plain, Row("", "Summa", cells(rows), RowWeight.SUM)))


BARS = (Row("", "Staten", (Cell("8", 8),)), Row("", "Regionen", (Cell("4", 4),)))
ONLY_BARS = Chart(Table("", "Bidrag", ("Medlem", "Antal"), BARS), (0,), "Staten gav mest.")
PAPER = WholeDocument(
    "Årsredovisning",
    "Årsredovisning 2024",
    date(2025, 3, 21),
    (
        Chapter("Berättelse", ("# Händelser\nText.", build_table("Alla insatser", rows=60))),
        Chapter("Noter", (Chart(build_table("Not 1 Intäkter"), (0, 1), "Med summa."), ONLY_BARS)),
    ),
    annexes=(Chapter("Indikatorer", ("Text.",)),),
    signers=(DocumentSigner("Karin Åström", "ordförande"),),
)


@pytest.fixture
def session(db_session):
    create_association(db_session)
    return db_session


def create_office_actor(session):
    return actor_for(create_login(session, create_person(session)), (Role.DIRECTOR, None))


def build_one_chapter_document(*parts) -> WholeDocument:
    return replace(PAPER, chapters=(Chapter("Enda", parts),), annexes=(), signers=())


def read_docx_part(content: bytes, name: str = "word/document.xml") -> str:
    return zipfile.ZipFile(BytesIO(content)).read(name).decode()


def test_the_same_paper_gives_the_same_bytes_later(session, clock):
    first = render_word(session, PAPER, marks.EXAMPLE)
    clock.move(days=3)

    assert render_word(session, PAPER, marks.EXAMPLE) == first


def test_contents_and_note_links_point_to_existing_bookmarks(session):
    xml = read_docx_part(render_word(session, PAPER))

    bookmarks = dict(re.findall(r'w:name="(_Toc\d+)"/><w:r><w:t [^>]*>([^<]*)', xml))
    assert [bookmarks[anchor] for anchor in re.findall(r'w:anchor="(\w+)"', xml)] == [
        *("Berättelse", "Händelser", "Noter", "Underskrifter", "Indikatorer"),
        *["Not 1 Intäkter"] * 2,
    ]
    assert re.search(r'"begin"/></w:r><w:r><w:instrText [^>]*> TOC ', xml)
    assert "w:dirty" not in xml


def test_a_table_too_wide_for_the_page_goes_on_in_another_and_loses_nothing(session):
    wide = build_table("Alla år", columns=14)

    file = docx.Document(BytesIO(render_word(session, build_one_chapter_document(wide))))

    sums = [[cell.text for cell in word_table.rows[-1].cells] for word_table in file.tables]
    assert [row[0] for row in sums] == ["Summa"] * 2
    assert [text for row in sums for text in row[1:] if text] == [cell.text for cell in wide.rows[-1].cells]
    assert max(sum(column.width.twips for column in piece.columns) for piece in file.tables) == 9070


def test_a_number_is_printed_once_in_a_chart_or_in_a_table_with_bars(session):
    with_sum = Chart(replace(ONLY_BARS.table, rows=(*BARS, build_table("").rows[-1])), (0,), "")

    charted = docx.Document(BytesIO(render_word(session, build_one_chapter_document(ONLY_BARS))))
    tabled = docx.Document(BytesIO(render_word(session, build_one_chapter_document(with_sum))))

    assert (len(charted.inline_shapes), len(charted.tables)) == (1, 0)
    assert (len(tabled.inline_shapes), len(tabled.tables)) == (0, 1)
    bars = [row.cells[2].paragraphs[0].paragraph_format for row in tabled.tables[0].rows[1:3]]
    assert [bar.right_indent.twips for bar in bars] == [0, 815]


def test_one_chapter_has_no_front_page_and_a_chart_of_nothing_is_its_table(session):
    content = render_word(session, build_one_chapter_document(Chart(build_table("Tomt", rows=1), (0,), "Inget.")))

    texts = [paragraph.text for paragraph in docx.Document(BytesIO(content)).paragraphs if paragraph.text]
    assert texts[1:] == ["Årsredovisning 2024", "Tomt"]
    assert "<w:drawing>" not in read_docx_part(content)


def test_a_template_restyled_in_swedish_word_gives_tables_charts_and_contents_their_look(session):
    file = docx.Document(BytesIO(file_services.read_disk_template(RAPPORT)))
    file.styles["Diagram"].font.color.rgb = RGBColor(0x7A, 0x1F, 0x3D)
    file.styles["toc 1"].style_id, file.styles["Tabellsumma"].style_id = "Innehll1", "a3"
    upload = "rapport.docx", letterheads.to_docx_bytes(file)
    file_services.upload_template(session, actor=create_office_actor(session), kind=RAPPORT, file=upload)

    content = render_word(session, PAPER)

    assert {"Innehll1", "a3"} <= set(re.findall(r'pStyle w:val="(\w+)"', read_docx_part(content)))
    assert "7A1F3D" in read_docx_part(content, "word/charts/diagram1.xml")


@pytest.mark.libreoffice
@pytest.mark.slow
def test_the_pdf_on_a_letterhead_has_the_right_pages_in_its_contents(session):
    files = {
        "logotype": ("logga.png", letterheads.LOGOTYPE.read_bytes()),
        "letterhead": ("brev.docx", letterheads.WITH_TABLE.read_bytes()),
    }
    file_services.upload_branding(session, actor=create_office_actor(session), files=files)

    content = to_archival_pdf(render_word(session, PAPER))

    pages = [page.extract_text() for page in pypdf.PdfReader(BytesIO(content)).pages]
    listed = {name: int(page_number) for name, page_number in re.findall(r"([^\W\d]+) ?\.{5,} ?(\d+)", pages[1])}
    assert list(listed) == ["Berättelse", "Händelser", "Noter", "Underskrifter", "Indikatorer"]
    assert all(name in pages[page_number - 1] for name, page_number in listed.items() if page_number > 2)
    assert min(listed.values()) == 3
    assert all("År 2010" in text for text in pages if "Insats " in text)
    assert list_conformance_failures(content) == []
    with pikepdf.open(BytesIO(content)) as pdf:
        alt_texts = [
            str(pdf_object.get("/Alt")) for pdf_object in pdf.objects if isinstance(pdf_object, pikepdf.Dictionary)
        ]
    assert "Staten gav mest. Antal. Staten: 8; Regionen: 4." in alt_texts


def test_word_is_shown_no_dots_before_it_has_counted_pages(session):
    xml = read_docx_part(render_word(session, PAPER))
    in_word = re.sub(r"<mc:Fallback>.*?</mc:Fallback>", "", xml)
    assert ("PAGEREF" in xml, "PAGEREF" in in_word) == (True, False)
    assert not re.search(r"<w:tab/></w:r>(<[^>]*mc:[^>]*>)*</w:hyperlink>", in_word)
