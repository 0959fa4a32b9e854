"""Nothing is printed on a letterhead's picture, wherever it floats and however text wraps around it."""

import pytest
from PIL import Image, ImageChops

from app.documents.letterhead.wordxml import plain_text
from app.documents.pdf.libreoffice import to_pdf
from app.documents.pdf.page_images import open_pdf
from app.documents.word.ooxml import find
from tests.support import letterheads as made
from tests.unit.documents.letterhead.test_letterhead import brand_template, fill_with_sample, get_header_or_footer

MOTTO = "Tillsammans för arbete och hälsa"
PLACES = {
    "top and bottom": {},
    "above its own line": {"text": MOTTO},
    "beside its own line": {"text": MOTTO, "wrap": "square"},
    "from the margin": {"origin": "margin"},
    "after a table": {"after": "table", "wrap": "none"},
    "in a table": {"after": "rows", "wrap": "none"},
    "after space": {"after": "space", "wrap": "none"},
    "past a third of the page": {"origin": "page", "top": 2, "height": 8.5, "wrap": "none"},
    "tall": {"origin": "page", "top": 1, "height": 11},
    "footer, past the edge": {"side": "footer"},
    "footer, on the page": {"side": "footer", "origin": "page", "top": 25},
    "footer, beside its own line": {"side": "footer", "top": -1, "text": MOTTO, "wrap": "square"},
    "footer, across its own line": {"side": "footer", "top": -1, "text": MOTTO},
    "VML after a table": {"is_vml": True, "origin": "text", "after": "table"},
    "VML from the margin": {"is_vml": True, "origin": "margin"},
    "VML at the bottom": {"is_vml": True, "side": "footer", "origin": "margin", "top": "bottom"},
}


@pytest.mark.slow
@pytest.mark.libreoffice
@pytest.mark.parametrize("place", PLACES.values(), ids=list(PLACES))
def test_the_picture_is_whole_and_clean(place):
    content = fill_with_sample(brand_template(made.build_letterhead_with_picture(**place)))

    with open_pdf(to_pdf(content, suffix=".docx")) as pdf:
        for number in (0, 1):
            page = pdf[number].render(1).to_pil().convert("RGB")
            difference = ImageChops.difference(page, Image.new("RGB", page.size, made.YELLOW)).convert("L")
            left, top, right, bottom = difference.point(lambda value: 255 * (value < 5)).getbbox()
            assert difference.crop((left + 2, top + 2, right - 2, bottom - 2)).getextrema()[1] < 20
            # The picture could also hide text.
            height = page.height
            assert not pdf[number].get_textpage().get_text_bounded(left, height - bottom + 2, right, height - top - 2)


def test_word_leaves_no_second_gap_below_the_picture():
    header = get_header_or_footer(brand_template(made.build_letterhead_with_picture(text=MOTTO)), "header")

    assert plain_text(header).startswith(MOTTO)
    assert find(header, ".//wp:anchor/wp:wrapNone")
