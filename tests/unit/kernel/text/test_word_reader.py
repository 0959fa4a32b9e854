"""A Word file is read as a person sees it."""

import pytest

from app.kernel.text.office_archive import open_archive
from app.kernel.text.word.word_reader import iter_paragraphs, read_document
from tests.factories.office_xml import paragraph, placeholder, run, text_box, word_file


def read_paragraphs(*blocks):
    return list(iter_paragraphs(read_document(open_archive(word_file(*blocks))).body))


@pytest.mark.parametrize(
    "unseen",
    [
        run("dold", "<w:vanish/>"),
        run("dold", '<w:rStyle w:val="SmallHelp"/>'),
        placeholder("Klicka här"),
        f"<w:del>{run('borttagen')}</w:del>",
        '<w:r><w:commentReference w:id="1"/></w:r>',
        text_box("dold").replace("<w:r>", "<w:r><w:rPr><w:vanish/></w:rPr>", 1),
    ],
)
def test_what_word_does_not_show_is_left_out(unseen):
    assert [p.text for p in read_paragraphs(paragraph(run("Ja"), unseen))] == ["Ja"]


def test_a_run_can_be_shown_in_a_paragraph_whose_style_hides():
    style = '<w:pPr><w:pStyle w:val="Help"/></w:pPr>'
    visible_run = run("syns", '<w:vanish w:val="0"/>')

    paragraphs = read_paragraphs(paragraph(style, run("dold")), paragraph(style, run("dold"), visible_run))

    assert [p.text for p in paragraphs] == ["syns"]


@pytest.mark.parametrize("strike", ["<w:strike/>", "<w:dstrike/>"])
def test_struck_text_is_kept_apart(strike):
    (text,) = read_paragraphs(paragraph(run("ca"), run(" 6", strike), run("0 ", strike), run("45")))

    assert (text.text, text.struck) == ("ca 45", ("60",))


def test_a_text_box_is_read_once_after_its_paragraph():
    paragraphs = read_paragraphs(paragraph(text_box("ruta"), run("före")), paragraph(run("efter")))

    assert [(p.text, p.in_text_box) for p in paragraphs] == [("före", 0), ("ruta", 1), ("efter", 0)]


def test_a_text_box_in_an_unknown_element_is_read_once():
    paragraphs = read_paragraphs(paragraph(f"<w:future>{text_box('ruta')}</w:future>"))

    assert [p.text for p in paragraphs] == ["[okänt tecken]", "ruta"]


def picture(width_cm, height_cm):
    size = f'<ext cx="{width_cm * 360_000}" cy="{height_cm * 360_000}"/>'
    return f"<w:r><w:drawing><pic><spPr><xfrm>{size}</xfrm></spPr></pic></w:drawing></w:r>"


def test_what_is_seen_but_not_read_is_named():
    objects = paragraph("<w:r><w:object/></w:r><w:del><w:r><w:object/></w:r></w:del>")
    content = word_file(objects, paragraph(picture(16, 9)), footnote="Varav 50 000 kr 2027")

    assert read_document(open_archive(content)).unread == (
        "Fotnoter och slutkommentarer: ”Varav 50 000 kr 2027”.",
        "Ett inbäddat objekt.",
        "En bild.",
    )


def test_a_logo_is_not_named():
    assert read_document(open_archive(word_file(paragraph(picture(6, 2))))).unread == ()
