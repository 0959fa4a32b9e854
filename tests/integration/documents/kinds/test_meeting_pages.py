"""The summons, the minutes and the extract, read page by page."""

import random
import re
from io import BytesIO

import docx
import pytest

from app.documents.kinds import KALLELSE, KINDS, OMEDELBAR_JUSTERING, PROTOKOLL, PROTOKOLLSUTDRAG, PUBLICERAT_PROTOKOLL
from app.documents.letterhead import Branding, apply_branding, cleanup
from app.documents.pdf import to_pdf
from app.documents.word import page_sections
from tests.integration.documents.word.test_templates import (
    extract_text,
    fill_template,
    open_docx,
    render_sample,
    sample,
    template,
    validator,
)
from tests.support import letterheads, printing

OF_MEETINGS = [kind for kind in KINDS.values() if kind.template.parent.name not in {"applications", "year"}]


def printed(test):
    return pytest.mark.libreoffice(pytest.mark.poppler(pytest.mark.slow(test)))


def fill(kind, file=None, **changes):
    return fill_template(kind, file or template(kind), sample(kind) | changes).content


def read_pages(content):
    text = printing.read_text(to_pdf(content, suffix=".docx"), "-layout")
    return text.replace("\u00a0", " ").split("\f")[:-1]


def build_paragraph(number, blocks):
    """Return a § in which every line says which § it belongs to."""
    return sample(PROTOKOLL)["paragrafer"][1] | {
        "nummer": f"§ {number}",
        "rubrik": f"Rubrik{number}",
        "bakgrund": [{"stycke": f"text{number} " * 70}] * blocks,
        "beslut": [f"besluta om text{number}"],
    }


def list_numbers(word, page):
    return set(re.findall(rf"{word}(\d+)", page))


@printed
@pytest.mark.parametrize("is_branded", [False, True])
def test_every_page_shows_its_paragraphs(is_branded, tmp_path):
    file = template(PROTOKOLL)
    if is_branded:
        letterhead, _ = cleanup.clean_letterhead(letterheads.build_even_odd_letterhead())
        file = apply_branding(file, file, Branding("Förbundet", letterhead=letterhead))
    lengths = [22, 1, 4, 5, 1, 12, 9, 2, 3, 0, 5]
    content = fill(PROTOKOLL, file, paragrafer=[build_paragraph(n, size) for n, size in enumerate(lengths, start=1)])

    pages = read_pages(content)

    for page in pages:
        if numbers := list_numbers("text", page):
            assert list_headed(page) in (numbers, set())
            assert numbers in (list_headed(page), list_numbers("Rubrik", page) & numbers)
        assert "Justering (sign)" in page
        assert page.count("Styrelsen beslutar:") == page.count("besluta om text")
    assert sum("1" in list_numbers("text", page) for page in pages) > 2
    assert len(list_numbers("Rubrik", "".join(pages).partition("text1")[0])) == len(lengths)
    assert all("text" in page or "Rubrik" in page for page in pages[1:])
    (tmp_path / "minutes.docx").write_bytes(content)
    assert validator().validate(tmp_path / "minutes.docx").is_valid


@printed
def test_a_page_break_before_the_heading_gives_one_paragraph_per_page():
    document = docx.Document(BytesIO(template(PROTOKOLL)))
    [heading] = [p for p in document.paragraphs if "paragrafer.nummer" in p.text and p.style.name == "Heading 2"]
    heading.paragraph_format.page_break_before = True
    rows = [build_paragraph(n, size) for n, size in enumerate([1, 1, 12, 1], start=1)]

    pages = read_pages(fill(PROTOKOLL, printing.to_bytes(document), paragrafer=rows))

    assert [list_numbers("text", page) for page in pages] == [set(), {"1"}, {"2"}, {"3"}, {"3"}, {"4"}]


@printed
def test_the_signatures_of_a_large_board_are_never_alone_on_a_page():
    people = sample(PROTOKOLL)["beslutande"][:3] * 5
    rows = [build_paragraph(1, 1)]

    fifteen = read_pages(fill(PROTOKOLL, beslutande=people, paragrafer=rows))
    thirty = read_pages(fill(PROTOKOLL, beslutande=people, ej_tjanstgorande=people, paragrafer=rows))

    assert "Namnförtydligande" in fifteen[0]
    assert ["text1" in page for page in thirty if "Underskrifter" in page and "Namnförtydligande" in page] == [True]


@printed
def test_a_short_extract_is_one_page_with_one_place_to_certify():
    row = build_paragraph(47, 1) | {"expedieras": ["Norsjö kommun", "Region Västerbotten", "Revisorerna"]}

    [page] = read_pages(fill(PROTOKOLLSUTDRAG, paragrafer=[row], rattelser=[], dnr="2026/0012"))

    assert page.lower().count("bestyrkande") == 1
    assert page.index("Justerat") < page.index("Utdragsbestyrkande") < page.index("intygas")
    assert "Dnr 2026/0012" in page
    assert re.search(r"Beslutande +Birger Almqvist +ordförande, Region Västerbotten", page)


@printed
def test_a_long_extract_begins_on_its_first_page():
    pages = read_pages(fill(PROTOKOLLSUTDRAG, paragrafer=[build_paragraph(47, 8), build_paragraph(48, 1)]))

    assert [list_numbers("text", page) for page in pages] == [{"47"}, {"47"}, {"48"}]
    assert "47" in list_numbers("§ ?", pages[1])


@printed
def test_dates_giro_numbers_and_spans_are_whole_and_can_be_searched():
    values = ("2017-03-31", "5050-1055", "§§ 106–113", "12 34 56-7")
    text = " ".join(f"{'x' * (n % 7 + 1)} {', '.join(values[:3])} plusgiro {values[3]}" for n in range(30))
    item = sample(KALLELSE)["arenden"][0] | {"bakgrund": [{"stycke": text}]}
    item["bilagor"] = [{"text": "Bilaga 1, Protokoll 2016-11-18"}]

    pages = "".join(read_pages(fill(KALLELSE, arenden=[item])))

    assert [pages.count(value) for value in values] == [30] * 4
    assert "2016-11-18" in pages


@printed
def test_the_summons_begins_with_a_short_agenda_and_who_is_called():
    first, second, *_ = read_pages(fill(KALLELSE))

    assert re.search(r"13\. +Övriga frågor", first)
    assert re.search(r"Ledamöter +Birger Almqvist, ordförande +Region Västerbotten", first)
    assert re.search(r"Förhinder +Anmäl förhinder", first)
    assert "Styrelsen föreslås besluta" in second


def test_short_papers_have_no_list_of_their_items():
    summons = extract_text(open_docx(fill(KALLELSE, arenden=sample(KALLELSE)["arenden"][:3])))
    minutes = extract_text(open_docx(fill(PROTOKOLL, paragrafer=sample(PROTOKOLL)["paragrafer"][:9])))

    assert summons.count("Sammanträdet öppnas") == minutes.count("Sammanträdet öppnas") == 1
    assert "Justeras senast" not in minutes


@pytest.mark.parametrize("kind", OF_MEETINGS, ids=lambda kind: kind.name)
def test_every_table_has_a_header_row(kind):
    body = open_docx(template(kind)).element.body
    assert not body.xpath(".//w:tbl[not(w:tr[1]/w:trPr/w:tblHeader and w:tblPr/w:tblLook/@w:firstRow = '1')]")


@pytest.mark.parametrize("kind", [PROTOKOLL, PROTOKOLLSUTDRAG, OMEDELBAR_JUSTERING, PUBLICERAT_PROTOKOLL])
def test_the_number_of_a_paragraph_is_bold_in_word(kind):
    """Bold in both the paragraph's style and the run's cancels out."""
    styles = open_docx(render_sample(kind).content).styles
    assert (styles["Heading 2"].font.bold, styles["Paragrafnummer"].font.bold) == (True, None)


def list_headed(page):
    """Return the § that a page's header names, as a set."""
    return set(re.findall(r"^ {20,}§ ?(\d+)$", page, re.MULTILINE)[:1])


def build_varied_minutes(seed):
    """Return minutes with §§ of few and many paragraphs, short and long."""
    chance = random.Random(seed)
    rows = []
    for number in range(1, 61):
        words = chance.choice([3, 3, 3, 20, 70])
        blocks = [{"stycke": f"text{number} " * words}] * chance.randrange(20 if words < 70 else 9)
        rows.append(build_paragraph(number, 0) | {"bakgrund": blocks})
    return fill(PROTOKOLL, paragrafer=rows)


@printed
def test_a_page_shows_its_paragraph_in_the_header_or_in_a_heading(tmp_path):
    files = {str(seed): build_varied_minutes(seed) for seed in (64, 65)}

    for pdf in printing.convert_unchecked(tmp_path, files).values():
        cover, *pages = printing.read_text(pdf, "-layout").replace("\u00a0", " ").split("\f")[:-1]
        assert not list_headed(cover)
        for page in pages:
            assert list_numbers("text", page) <= (list_headed(page) or list_numbers("Rubrik", page))


@pytest.mark.parametrize(("numbers", "heads"), [((4,), ["§ 4"]), ((4, 5, 6), [])])
def test_the_header_has_a_number_only_where_one_paragraph_fills_the_pages(numbers, heads):
    content = fill(PROTOKOLLSUTDRAG, paragrafer=[build_paragraph(n, 0) | {"tal": n} for n in numbers])
    header = open_docx(content).sections[0].header
    assert [row.text for row in header.paragraphs if row.style.name == page_sections.RUNNING_HEAD] == heads


def test_reasons_and_conditions_have_bold_labels():
    row = build_paragraph(1, 0) | {"beslut": ["avslå", "Skäl:\u00a0Medlen är slut."]}
    [reasons] = (p for p in open_docx(fill(PROTOKOLL, paragrafer=[row])).paragraphs if "Medlen är slut" in p.text)
    assert [(run.text, run.bold) for run in reasons.runs] == [("Skäl:\u00a0", True), ("Medlen är slut.", None)]
