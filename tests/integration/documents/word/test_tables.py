"""No amount or word in a table is broken across lines in LibreOffice's PDF."""

import re
from io import BytesIO

import docx
import pytest
from docx.shared import Cm
from openxml_audit import OpenXmlValidator

from app.documents.kinds import KALLELSE, KINDS, PROTOKOLL
from app.documents.word import parse_prose
from app.kernel.text.rich.rich_text import RichText
from tests.integration.documents.word.test_running_text import render_with_text
from tests.integration.documents.word.test_templates import fill_template, sample, template
from tests.support import printing
from tests.unit.documents.word.small_word import filled, p, word, xpath

MONTHS = "januari februari mars april maj juni juli augusti september oktober november december".split()  # noqa: SIM905
HEADS = ["Kostnadsslag", "Älvby", "Kustby", "Regionen", "Staten", "Summa"]
LARGE = "987\u00a0654\u00a0321\u00a0kr"
TABLES = {
    "five": [HEADS, ["Personalkostnader", *["1 250 000"] * 5]],
    "seven": [[*HEADS, "Kvar", "Totalt"], ["Personalkostnader", *["11 250 000"] * 7]],
    "months": [["Kostnadsslag", *MONTHS], ["Personalkostnader", *["125 000"] * 12]],
    "narrow": [["Kostnadsslag", *MONTHS], ["Personalkostnader", *["125 000"] * 12]],
    "sentences": [HEADS[:4], *[[f"{'i ' * n}högst 2 750 000 kr per rehabiliteringsåtgärd"] * 4 for n in range(9)]],
}


def render_table(name: str) -> bytes:
    """The summons has its running text in a cell, which is narrower than the page of the minutes."""
    return render_with_text(
        KALLELSE if name in {"five", "narrow"} else PROTOKOLL,
        False,
        "bakgrund",
        "\n".join(map("\t".join, TABLES[name])),
    )


def with_large_amounts(value):
    if isinstance(value, dict):
        return {key: with_large_amounts(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [with_large_amounts(inner) for inner in value]
    return LARGE if isinstance(value, str) and re.fullmatch(r"\d{1,3}(\s\d{3})+(\skr)?", value) else value


@pytest.fixture(scope="module")
def printed(tmp_path_factory):
    """The Word file and the PDF's text: of each table above, and of each kind with large amounts in its tables."""
    files = {name: render_table(name) for name in TABLES}
    for name, kind in KINDS.items():
        content = fill_template(kind, template(kind), with_large_amounts(sample(kind))).content
        if any(LARGE in text for text in xpath(content, "//w:tbl//w:t/text()")):
            files[name] = content
    pdfs = printing.convert_unchecked(tmp_path_factory.mktemp("tables"), files)
    return {name: (files[name], printing.read_text(pdfs[name])) for name in files}


@pytest.mark.libreoffice
@pytest.mark.poppler
@pytest.mark.slow
class TestInThePdf:
    @pytest.mark.parametrize(
        ("name", "counts"),
        [
            ("five", {"1 250 000": 5, "Personalkostnader": 1, "Kostnadsslag": 1}),
            ("seven", {"11 250 000": 7, "Personalkostnader": 1}),
            ("months", {"125 000": 12, "Personalkostnader": 2, "september oktober": 1, "Tabellen fortsätter": 1}),
            ("narrow", {"125 000": 12, "Personalkostnader": 3, "september": 1}),
            ("sentences", {"2 750 000 kr": 36, "rehabiliteringsåtgärd": 36}),
        ],
    )
    def test_a_table_in_running_text_has_its_amounts_and_words_whole(self, printed, name, counts):
        assert {text: printed[name][1].count(text) for text in counts} == counts

    def test_the_templates_own_tables_have_room_for_large_amounts(self, printed):
        kinds = printed.keys() & KINDS.keys()

        for name in kinds:
            content, text = printed[name]
            written = "|".join(xpath(content, "//w:t/text()")).count(LARGE)
            assert text.count("987 654") == text.count("987 654 321 kr") >= written, name  # charts add some
        assert {"tjansteskrivelse", "overenskommelse", "rekvisition", "laget", "rapport"} <= kinds

    @pytest.mark.parametrize("name", ["seven", "months", "tjansteskrivelse"])
    def test_a_fitted_table_is_valid_open_xml(self, printed, name, tmp_path):
        (tmp_path / "fil.docx").write_bytes(printed[name][0])

        assert OpenXmlValidator().validate(tmp_path / "fil.docx").errors == []


@pytest.mark.parametrize(("name", "sizes"), [("seven", {"16"}), ("months", set())])
def test_the_type_is_smaller_only_if_that_saves_a_division(name, sizes):
    own_tables = "//w:tbl[starts-with(w:tblPr/w:tblCaption/@w:val, 'Tabell: Kostnadsslag')]"

    assert set(xpath(render_table(name), f"{own_tables}//w:sz/@w:val")) == sizes


def test_a_table_inside_a_cell_of_the_template_fits_that_cell():
    document = docx.Document()
    outer = document.add_table(1, 1).cell(0, 0)
    outer.width = Cm(8)
    outer.text = "{{text.stycke}}"

    content = filled(printing.to_bytes(document), {"text": parse_prose("Post\tÅr\tSumma\nLön\t2027\t100", pasted=True)})

    [inner] = docx.Document(BytesIO(content.content)).tables[0].cell(0, 0).tables
    assert Cm(7) < sum(column.width for column in inner.columns) < Cm(8)


def test_a_second_line_in_a_cell_is_kept_also_where_the_cell_wraps():
    words = f"Anna Berg\t{'Ett långt skäl till 1 250 000 kr. ' * 4}Slut\t100; 200 000"
    spaces = [(4, 5), (words.index(" Slut"), words.index("Slut")), (words.index(";"), words.index("200"))]
    breaks = [{"fran": start, "till": end, "radbrytning": True} for start, end in spaces]
    text = RichText.from_blocks([{"stycke": words, "tabell": {"rubrikrad": False}, "utseende": breaks}])

    content = filled(word(p("{{text.stycke}}")), {"text": parse_prose(text)}).content

    cells = docx.Document(BytesIO(content)).tables[0].rows[0].cells
    assert [cell.text.replace("\u00a0", " ")[-12:] for cell in cells] == ["Anna\nBerg", "000 kr.\nSlut", "100\n200 000"]


def test_a_row_that_may_be_higher_than_the_page_may_split():
    text = f"Post\tSkäl\tSumma\nLön\t{'Ett långt skäl. ' * 300}\t100\nHyra\tKort\t50"

    content = filled(word(p("{{text.stycke}}")), {"text": parse_prose(text, pasted=True)}).content

    assert xpath(content, "//w:tr[w:trPr/w:cantSplit]/w:tc[1]//w:t/text()") == ["Post", "Hyra"]


@pytest.mark.parametrize(("sentences", "is_kept_whole"), [(10, True), (300, False)])
def test_an_item_of_the_summons_that_may_be_higher_than_the_page_may_split(sentences, is_kept_whole):
    content = render_with_text(KALLELSE, False, "bakgrund", "Ett långt skäl. " * sentences)

    [row] = docx.Document(BytesIO(content)).element.xpath("//w:tr[contains(., 'Ett långt skäl')]")
    assert bool(row.xpath("./w:trPr/w:cantSplit")) is is_kept_whole


@pytest.mark.parametrize(("rows", "sentences", "is_kept_whole"), [(3, 1, True), (30, 1, False), (3, 60, False)])
def test_a_table_in_an_item_of_the_summons_counts_towards_its_height(rows, sentences, is_kept_whole):
    text = "\n".join(["Post\tSkäl\tSumma", *[f"Lön\t{'Ett långt skäl. ' * sentences}\t100"] * rows])

    content = render_with_text(KALLELSE, False, "bakgrund", text)

    [row] = docx.Document(BytesIO(content)).element.xpath("//w:tr[w:tc/w:tbl[contains(., 'Ett långt skäl')]]")
    assert bool(row.xpath("./w:trPr/w:cantSplit")) is is_kept_whole
