"""Concatenating PDFs: pages, stamps, bookmarks and unusual files."""

import re
import subprocess
from io import BytesIO

import pypdf
import pytest
from pypdf.generic import ArrayObject, DictionaryObject, NameObject, TextStringObject
from reportlab.lib.pagesizes import A4, landscape
from reportlab.pdfgen.canvas import Canvas

from app.meetings.packets.documents.concatenation import Joiner, Link, PdfMetadata, Unreadable, parse_pdf
from app.meetings.packets.domain import Bookmark

pytestmark = pytest.mark.slow  # whole PDFs are drawn and read, by libraries that load slowly

START = (Bookmark("Början", 1),)
ABOUT = PdfMetadata("Handlingar åäö", "Förbundet", "D:20170215110000Z", "0123456789abcdef" * 2)


def build_pdf(*texts: str, size: tuple[float, float] = A4, rotation: int = 0) -> bytes:
    stream = BytesIO()
    canvas = Canvas(stream, pagesize=size, invariant=1)
    for text in texts:
        canvas.setPageRotation(rotation)
        canvas.drawString(50, 50, text)
        canvas.showPage()
    canvas.save()
    return stream.getvalue()


def write_pdf(writer: pypdf.PdfWriter) -> bytes:
    stream = BytesIO()
    writer.write(stream)
    return stream.getvalue()


def join_pdfs(*parts: bytes, stamps: tuple[str, ...] = (), marks=START, links=None):
    sources = [parse_pdf(part) for part in parts]
    stream = BytesIO()
    total = sum(len(source.pages) for source in sources)
    joiner = Joiner(stream, total=total, about=ABOUT)
    for place, source in enumerate(sources):
        stamp = stamps[place] if place < len(stamps) else ""
        joiner.add(source, stamp=stamp, links=links if place == 0 else None)
    joiner.close(marks)
    return stream.getvalue()


def list_page_texts(pdf: bytes) -> list[str]:
    return [page.extract_text() for page in pypdf.PdfReader(BytesIO(pdf), strict=True).pages]


def test_every_page_keeps_its_text_and_gets_number_and_stamp():
    pdf = join_pdfs(build_pdf("Kallelse"), build_pdf("Ansökan", "Budget"), stamps=("", "Bilaga 3"))

    first, second, third = list_page_texts(pdf)
    assert "Kallelse" in first
    assert "1 (3)" in first
    assert "Bilaga" not in first
    assert "Ansökan" in second
    assert "Bilaga 3" in second
    assert "2 (3)" in second
    assert "Budget" in third
    assert "3 (3)" in third


def test_the_same_parts_give_the_same_bytes():
    assert join_pdfs(build_pdf("En"), build_pdf("Två")) == join_pdfs(build_pdf("En"), build_pdf("Två"))


def test_bookmarks_of_two_levels_lead_to_their_pages():
    marks = (Bookmark("Början", 1), Bookmark("6. Ansökan – åäö", 1, (Bookmark("Bilaga 1", 2),)), Bookmark("Slut", 3))
    reader = pypdf.PdfReader(BytesIO(join_pdfs(build_pdf("1", "2"), build_pdf("3"), marks=marks)))

    first, second, below, last = reader.outline
    titles = [first.title, second.title, below[0].title, last.title]
    assert titles == ["Början", "6. Ansökan – åäö", "Bilaga 1", "Slut"]
    pages = [reader.get_destination_page_number(m) for m in (first, second, below[0], last)]
    assert pages == [0, 0, 1, 2]
    assert reader.metadata.title == "Handlingar åäö"


def test_a_line_of_the_contents_leads_to_its_page():
    pdf = join_pdfs(build_pdf("Innehåll"), build_pdf("Bilaga"), links={0: [Link((50, 40, 200, 60), 2)]})
    reader = pypdf.PdfReader(BytesIO(pdf))

    (link,) = reader.pages[0].annotations
    assert link.get_object()["/Dest"][0].get_object() == reader.pages[1]


@pytest.mark.slow
@pytest.mark.poppler
@pytest.mark.parametrize("turned", [0, 90, 180, 270])
@pytest.mark.parametrize("size", [A4, landscape(A4), (2384, 3370)])
def test_rotated_and_large_pages_are_stamped_in_their_visible_corners(turned, size, tmp_path):
    pdf = join_pdfs(build_pdf("Karta", size=size, rotation=turned), stamps=("Bilaga-1",))
    (tmp_path / "a.pdf").write_bytes(pdf)
    run = subprocess.run(["pdftotext", "-bbox", tmp_path / "a.pdf", "-"], capture_output=True, text=True, check=True)

    words = re.findall(r'xMin="([\d.]+)" yMin="([\d.]+)" xMax="([\d.]+)" yMax="([\d.]+)">([^<]+)<', run.stdout)
    boxes = {word: [float(side) for side in sides] for *sides, word in words}
    width, height = size  # as it is shown: the canvas lays a turned page on its side itself
    stamp, number = boxes["Bilaga-1"], boxes["(1)"]
    assert 0.8 * width < stamp[0] < stamp[2] < width
    assert 0 < stamp[1] < stamp[3] < 0.08 * height
    assert 0.8 * width < number[0] < number[2] < width
    assert 0.92 * height < number[1] < number[3] < height


def test_a_page_that_inherits_its_font_and_size_keeps_them():
    writer = pypdf.PdfWriter(BytesIO(build_pdf("Ärvd text")))
    page = writer.pages[0]
    tree = page["/Parent"]
    for name in ("/Resources", "/MediaBox"):
        tree[NameObject(name)] = page.raw_get(name)
        del page[name]

    (text,) = list_page_texts(join_pdfs(write_pdf(writer)))
    assert "Ärvd text" in text


def test_resource_named_like_a_stripped_key_is_kept():
    writer = pypdf.PdfWriter(BytesIO(build_pdf("Text")))
    resources = writer.pages[0]["/Resources"]
    resources[NameObject("/XObject")] = DictionaryObject({NameObject("/B"): NameObject("/Kvar")})

    reader = pypdf.PdfReader(BytesIO(join_pdfs(write_pdf(writer))))
    assert reader.pages[0]["/Resources"]["/XObject"]["/B"] == "/Kvar"


def test_links_to_the_web_stay_and_scripts_go():
    writer = pypdf.PdfWriter(BytesIO(build_pdf("Text")))
    actions = [("/URI", "https://alvbygden.example"), ("/JavaScript", "app.alert(1)")]
    notes = ArrayObject()
    for kind, value in actions:
        action = DictionaryObject({NameObject("/S"): NameObject(kind), NameObject("/URI"): TextStringObject(value)})
        note = DictionaryObject({NameObject("/Subtype"): NameObject("/Link")})
        note[NameObject("/Rect")] = ArrayObject()
        note[NameObject("/A")] = writer._add_object(action)
        notes.append(note)
    writer.pages[0][NameObject("/Annots")] = notes

    reader = pypdf.PdfReader(BytesIO(join_pdfs(write_pdf(writer))))
    web, script = (note.get_object() for note in reader.pages[0].annotations)
    assert web["/A"]["/URI"] == "https://alvbygden.example"
    assert "/A" not in script


def test_an_empty_page_is_only_stamped():
    writer = pypdf.PdfWriter()
    writer.add_blank_page(300, 300)

    assert list_page_texts(join_pdfs(write_pdf(writer))) == ["1 (1)"]


def test_pdf_with_only_an_owner_password_is_included():
    writer = pypdf.PdfWriter(BytesIO(build_pdf("Öppen text")))
    writer.encrypt("", "hemligt", algorithm="RC4-128")

    assert "Öppen text" in list_page_texts(join_pdfs(write_pdf(writer)))[0]


def test_password_protected_pdf_is_distinguished_from_a_damaged_one():
    writer = pypdf.PdfWriter(BytesIO(build_pdf("Hemlig")))
    writer.encrypt("hemligt", algorithm="RC4-128")
    with pytest.raises(Unreadable) as locked:
        parse_pdf(write_pdf(writer))
    assert locked.value.locked

    for broken in (b"%PDF-1.4\n%%EOF\n", build_pdf("Text")[:300], b"", b"%PDF-1.7\n" + b"x" * 99):
        with pytest.raises(Unreadable) as damaged:
            parse_pdf(broken)
        assert not damaged.value.locked


def test_pdf_without_pages_is_unreadable():
    with pytest.raises(Unreadable):
        parse_pdf(write_pdf(pypdf.PdfWriter()))


def test_fewer_pages_than_promised_is_a_mistake():
    joiner = Joiner(BytesIO(), total=2, about=ABOUT)
    joiner.add(parse_pdf(build_pdf("En sida")))

    with pytest.raises(ValueError, match="1 pages"):
        joiner.close(START)
