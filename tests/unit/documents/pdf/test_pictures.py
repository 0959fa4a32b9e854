"""TIFF and HEIC become PDF pages that look like the picture."""

import pypdfium2
import pytest
from PIL import Image

from app.documents.files.domain import SENTENCES
from app.documents.pdf import ConversionError, picture_decoder
from app.documents.pdf.pictures import picture_to_pdf
from tests.factories.other_formats import HEIC, tiff

pytestmark = pytest.mark.slow  # each conversion starts a process
WHITE, RED, GREY = (255, 255, 255), (255, 0, 0), (128, 128, 128)


def draw_pages(content):
    return [page.render().to_pil().convert("RGB") for page in pypdfium2.PdfDocument(picture_to_pdf(content))]


def get_colour(page, across=0.25, down=0.25):
    return pytest.approx(page.getpixel((int(page.width * across), int(page.height * down))), abs=8)


@pytest.mark.bubblewrap
def test_a_photo_from_an_iphone_is_decoded_in_the_sandbox(monkeypatch, tmp_path):
    monkeypatch.setenv("KLUBBA_FLEET", str(tmp_path))

    (page,) = draw_pages(HEIC)

    assert [get_colour(page), get_colour(page, 0.75)] == [RED, WHITE]
    assert page.size == pytest.approx((794, 596), abs=1)
    monkeypatch.setenv("PATH", str(tmp_path))  # no bubblewrap
    with pytest.raises(ConversionError) as refusal:
        picture_to_pdf(HEIC)
    assert refusal.value.code == "documents.picture_program_down"


def test_every_page_of_a_scan_keeps_its_colours():
    colours = [("1", 1), ("RGB", RED), ("CMYK", (0, 255, 255, 0)), ("RGBA", (0, 0, 0, 0)), ("I;16", 128 * 256)]

    pages = draw_pages(tiff(*(Image.new(mode, (210, 297), colour) for mode, colour in colours)))

    assert [get_colour(page) for page in pages] == [WHITE, RED, RED, WHITE, GREY]
    assert [page.size for page in pages] == [pytest.approx((595, 842), abs=1)] * 5


@pytest.mark.parametrize(("size", "options"), [((297, 210), {"tiffinfo": {274: 6}}), ((210, 148), {"dpi": (200, 100)})])
def test_a_turned_picture_and_a_fax_stand_upright(size, options):
    (page,) = draw_pages(tiff(Image.new("L", size), **options))

    assert page.size == pytest.approx((595, 842), abs=4)


@pytest.mark.parametrize(
    ("build", "code"),
    [
        (lambda: HEIC[:-600], "picture_damaged"),
        (lambda: tiff(Image.new("1", (8000, 7501)), compression="packbits"), "picture_too_large"),
        (lambda: tiff(*[Image.new("1", (1, 1))] * 201), "picture_too_large"),
    ],
)
def test_a_damaged_or_too_large_picture_is_refused(build, code):
    with pytest.raises(ConversionError) as refusal:
        picture_to_pdf(build())

    assert refusal.value.code == f"documents.{code}"


def test_the_message_states_the_limits():
    limits = f"{picture_decoder.MAX_PAGES} sidor och {picture_decoder.MAX_MEGAPIXELS} megapixlar"

    assert limits in SENTENCES["documents.picture_too_large"]
