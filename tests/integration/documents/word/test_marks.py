"""Every page says what it is, also in an office's own template (ADR 80)."""

import re
import zipfile
from datetime import UTC, datetime
from io import BytesIO
from typing import Any

import docx
import pypdfium2
import pytest
from docx.enum.section import WD_ORIENT
from docx.shared import Twips

from app.documents.files import services as files
from app.documents.kinds import KINDS, PROTOKOLL, DocumentKind
from app.documents.pdf import to_pdf
from app.documents.word import Properties, marks, render
from tests.integration.documents.word.test_templates import sample, template, validator

MADE_AT = datetime(2017, 2, 15, 11, 5, tzinfo=UTC)
DRAFT = marks.mark_draft(MADE_AT)
LOCKED = marks.mark_locked("Låst version 2", "K7MA-XR9P")
SIGNING = re.compile(r"Justering \(sign\)|Utdragsbestyrkande|Namnförtydligande|____")


def make(docx_template: bytes, mark: marks.Mark | None, kind: DocumentKind = PROTOKOLL) -> bytes:
    properties = Properties("Titel", "", "", "Förbundet", MADE_AT)
    return render(docx_template, sample(kind), properties=properties, vocabulary=kind.vocabulary, mark=mark).content


def read_parts(content: bytes, pattern: str = "document|header.*|footer.*") -> list[str]:
    with zipfile.ZipFile(BytesIO(content)) as archive:
        names = [name for name in archive.namelist() if re.fullmatch(rf"word/({pattern})\.xml", name)]
        return [re.sub("<[^>]*>", "", archive.read(name).decode()) for name in names]


def read_pages(content: bytes) -> list[str]:
    return [page.get_textpage().get_text_bounded() for page in pypdfium2.PdfDocument(to_pdf(content, suffix=".docx"))]


def build_own_template(header_distance: int) -> bytes:
    """A first page, even pages and a landscape section, with hardly any headers or footers, and one table for all."""
    document = docx.Document()
    document.settings.odd_and_even_pages_header_footer = True
    first = document.sections[0]
    first.different_first_page_header_footer = True
    first.header_distance = Twips(header_distance)
    boxes = first.footer.add_table(1, 3, Twips(9000)).rows[0].cells
    for cell, text in zip(boxes, ("Justerandes sign", "Utdragsbestyrkande", "{{dnr}}"), strict=True):
        cell.text = text
    rows = [
        ("Plats och tid", "{{plats_och_tid}}"),
        ("Underskrifter", "Sekreterare ______________ {{paragrafspann}}"),
        ("Namnförtydligande", "{{underskrifter.namn}}"),
    ]
    for row, texts in zip(document.add_table(3, 2).rows, rows, strict=True):
        row.cells[0].text, row.cells[1].text = texts
    paragraph = document.add_paragraph("Ordförande ")
    for _ in range(4):
        paragraph.add_run("___")
    for _ in range(2):
        document.add_page_break()
        document.add_paragraph("Mer")
    wide = document.add_section()
    wide.orientation = WD_ORIENT.LANDSCAPE
    wide.page_width, wide.page_height = wide.page_height, wide.page_width
    document.add_paragraph("Liggande")
    document.add_page_break()
    document.add_paragraph("Sist")
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS.values(), ids=list(KINDS))
def test_every_kind_is_a_draft_by_default(db_session: Any, clock: Any, kind: DocumentKind) -> None:
    content = files.render_document(db_session, kind, sample(kind)).content

    headers = read_parts(content, "header.*")
    assert headers
    assert [text.count("Utkast 2017-02-15 kl. 12.00") for text in headers] == [1] * len(headers)
    assert SIGNING.findall(" ".join(read_parts(content))) == []


@pytest.mark.usefixtures("clock")  # a file says when it was made
def test_a_stored_file_has_its_version_and_a_code_that_follows_the_text(db_session: Any) -> None:
    def store(context: dict[str, Any], after: Any = None) -> Any:
        return files.render_and_store(db_session, PROTOKOLL, context, actor=None, filename="a.docx", after=after)

    first = store(sample(PROTOKOLL))
    second = store(sample(PROTOKOLL), after=first)
    same = store(sample(PROTOKOLL))
    other = store(sample(PROTOKOLL) | {"justerare": "Siv Norén"})

    codes = [files.find_code(version) or "" for version in (first, second, other)]
    assert len(set(codes)) == 3
    assert all(re.fullmatch("[A-HJ-NP-Z2-9]{4}-[A-HJ-NP-Z2-9]{4}", code) for code in codes)
    assert same.sha256 == first.sha256
    assert f"Låst version 2 · Kontrollkod {codes[1]}" in read_parts(files.read_content(second), "header.*")[0]
    assert files.mark_copy("Utdrag ur", second).text == f"Utdrag ur låst version 2 · Kontrollkod {codes[1]}"


def test_a_file_from_before_the_codes_has_none() -> None:
    assert marks.read_code(make(template(PROTOKOLL), None)) is None
    assert marks.read_code(b"Gallrad") is None


@pytest.mark.slow
def test_a_draft_from_an_own_template_loses_its_lines_and_nothing_else() -> None:
    own = build_own_template(720)
    data = sample(PROTOKOLL)

    draft = " ".join(read_parts(make(own, DRAFT)))
    locked = " ".join(read_parts(make(own, LOCKED)))

    assert SIGNING.findall(draft) == []
    assert "Justerandes sign" not in draft
    assert [data[name].splitlines()[0] in draft for name in ("plats_och_tid", "paragrafspann", "dnr")] == [True] * 3
    assert set(SIGNING.findall(locked)) == {"Utdragsbestyrkande", "Namnförtydligande", "____"}


@pytest.mark.libreoffice
@pytest.mark.parametrize("header_distance", [720, 200], ids=["above the header", "in the footer"])
def test_every_page_of_an_own_template_is_marked(header_distance: int) -> None:
    content = make(build_own_template(header_distance), LOCKED)

    assert [page.count("Kontrollkod K7MA-XR9P") for page in read_pages(content)] == [1] * 5
    assert marks.read_code(content) == "K7MA-XR9P"


@pytest.mark.libreoffice
def test_the_mark_moves_no_text() -> None:
    plain, marked = (read_pages(make(template(PROTOKOLL), mark)) for mark in (None, LOCKED))

    assert [page.count(LOCKED.text) for page in marked] == [1] * len(plain)
    assert [page.replace(LOCKED.text, "").split() for page in marked] == [page.split() for page in plain]


@pytest.mark.slow
@pytest.mark.parametrize("mark", [DRAFT, LOCKED], ids=["draft", "locked"])
def test_a_marked_file_is_valid_open_xml(mark: marks.Mark, tmp_path: Any) -> None:
    (path := tmp_path / "fil.docx").write_bytes(make(template(PROTOKOLL), mark))

    assert validator().validate(path).errors == []
