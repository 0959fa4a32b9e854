"""Pages that the packet draws itself."""

from datetime import UTC, date, datetime
from io import BytesIO

import pypdf
import pytest
from PIL import Image

from app.meetings.packets.documents import render_image_page, render_notice_page, render_text_pages
from app.meetings.packets.documents.packet_pdf import find_item_pages, render_front_pages
from app.meetings.packets.domain import Bookmark, Contents, PacketChapter
from tests.unit.meetings.packets.test_concatenation import build_pdf

pytestmark = pytest.mark.slow  # whole PDFs are drawn and read, by libraries that load slowly

NOON = datetime(2017, 2, 15, 11, 0, tzinfo=UTC)
CONTENTS = Contents(
    "Förbundet", "Handlingar till styrelsens sammanträde", "fredag den 24 februari 2017",
    "kl. 09.00–15.00", "Kansliet", date(2017, 2, 24), None, "a" * 64, (),
)  # fmt: skip


def read_pdf(pdf: bytes) -> pypdf.PdfReader:
    return pypdf.PdfReader(BytesIO(pdf))


def build_image(mode: str, size: tuple[int, int], kind: str = "PNG", **save_options) -> bytes:
    stream = BytesIO()
    Image.new(mode, size).save(stream, kind, **save_options)
    return stream.getvalue()


@pytest.mark.parametrize("mode", ["RGB", "L", "RGBA", "P", "1", "LA"])
def test_a_picture_of_any_colours_becomes_one_page(mode):
    (page,) = read_pdf(render_image_page(build_image(mode, (40, 20)))).pages

    assert page.mediabox.width > page.mediabox.height


def test_portrait_photo_gets_a_portrait_page():
    exif = Image.Exif()
    exif[0x0112] = 6  # taken with the telephone on its side
    (page,) = read_pdf(render_image_page(build_image("RGB", (40, 20), "JPEG", exif=exif))).pages

    assert page.mediabox.height > page.mediabox.width


def test_image_transparency_is_kept():
    palette = Image.new("P", (4, 4))
    palette.info["transparency"] = 0
    stream = BytesIO()
    palette.save(stream, "PNG", transparency=0)

    assert b"/SMask" in render_image_page(stream.getvalue())


@pytest.mark.parametrize("content", [b"", build_image("RGB", (40, 20))[:40], b"\x89PNG\r\n\x1a\n" + b"x" * 40])
def test_a_damaged_picture_is_refused(content):
    with pytest.raises(ValueError, match="no picture"):
        render_image_page(content)


@pytest.mark.slow
def test_a_picture_that_would_fill_the_memory_is_refused():
    with pytest.raises(ValueError, match="no picture"):
        render_image_page(build_image("1", (9000, 9000)))


def test_text_is_broken_into_lines_and_pages():
    content = ("Lång rad " * 30 + "\n\tåäö 😀\n") * 40
    pages = read_pdf(render_text_pages(content.encode())).pages

    assert len(pages) > 1
    assert "åäö ?" in pages[0].extract_text()


def test_an_empty_text_is_an_empty_page():
    assert len(read_pdf(render_text_pages(b"\n")).pages) == 1
    assert len(read_pdf(render_text_pages(b"\x81\xfe")).pages) == 1


def test_placeholder_page_gives_the_reason_and_the_url():
    pdf = render_notice_page(
        "Bilaga 3, 😀" + "Lång titel " * 20, "Filen är skadad.", where="Öppna den:",
        url="https://klubba.example/sammantraden/2017-02-24/bilaga/3",
    )  # fmt: skip
    (page,) = read_pdf(pdf).pages

    words = page.extract_text()
    assert "Filen är skadad." in words
    assert "https://klubba.example/sammantraden/2017-02-24/bilaga/3" in words.replace("\n", "")
    assert page.annotations


def test_front_page_describes_the_meeting_and_links_to_every_part():
    rows = [Bookmark("Kallelse", 2, (Bookmark("Bilaga 1, " + "Långt namn " * 20, 6),))]
    front_pages = render_front_pages(CONTENTS, rows, made_at=NOON)

    words = read_pdf(front_pages.content).pages[0].extract_text()
    for expected in (
        "Handlingar till styrelsens sammanträde",
        "fredag den 24 februari 2017",
        "Utkast. Kallelsen är inte skickad.",
        "Sammanställt den 15 februari 2017 kl. 12.00",
    ):
        assert expected in words
    assert [link.page for link in front_pages.links[0]] == [2, 6]


def test_long_contents_go_on_on_the_next_page():
    front_pages = render_front_pages(
        CONTENTS, [Bookmark(f"Bilaga {n}, Underlag", n) for n in range(1, 99)], made_at=NOON
    )

    assert front_pages.pages == len(read_pdf(front_pages.content).pages) > 1
    assert sum(len(links) for links in front_pages.links.values()) == 98


def test_items_are_found_in_the_summons_and_others_follow_the_one_before():
    summons = build_pdf("1. Val av justerare", "2. Ansökan om medel")
    chapters = [
        PacketChapter("1", "Val av justerare", ()),
        PacketChapter("2", "Ansökan  om medel", ()),
        PacketChapter("3", "Finns inte", ()),
        PacketChapter("", "Bilagor utan ärende", ()),
    ]

    assert find_item_pages(summons, chapters) == [0, 1, 1, 1]


def test_items_are_found_after_the_short_list_of_their_headings():
    summons = build_pdf("1. Val 2. Budget 3. Avslut Ärenden 1. Val", "2. Budget", "Mer om budgeten", "3. Avslut")
    chapters = [PacketChapter("1", "Val", ()), PacketChapter("2", "Budget", ()), PacketChapter("3", "Avslut", ())]

    assert find_item_pages(summons, chapters) == [0, 1, 3]


@pytest.mark.parametrize("image_format", ["BMP", "GIF", "TIFF"])
def test_only_the_decoders_of_png_and_jpeg_are_used(image_format):
    with pytest.raises(ValueError, match="no picture"):
        render_image_page(build_image("RGB", (40, 20), image_format))
