"""Tables, lists, links and emphasis in Word, also in templates that know nothing of them."""

import json
import zipfile
from datetime import UTC, datetime
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any

import docx
import pytest
from openxml_audit import OpenXmlValidator

from app.documents.kinds import KALLELSE, PROTOKOLL
from app.documents.word import Properties, parse_prose, parse_prose_lines, render
from app.kernel.text.rich.rich_text import RichText
from tests.unit.documents.word.small_word import filled, p, texts, word, xpath

ROOT = Path(__file__).parents[4]
RELEASED = ROOT / "tests/releases/1.templates.zip"
TEXT = """Se **budgeten** på [webben](https://forbundet.example/budget).
Post\tBudget\tUtfall
Insatser\t6 200\t5 870
_Kansli_\t1 080\t1 065

3. Tredje
4. Fjärde
  - under fjärde
- En punkt"""


@cache
def render_with_text(kind: Any, released: bool, field: str, text: str = TEXT) -> Any:
    """Return minutes or a summons with the text in its second part."""
    with zipfile.ZipFile(RELEASED) as archive:
        template = archive.read(str(kind.template))
    if not released:
        template = (ROOT / "docs_templates" / kind.template).read_bytes()
    data = json.loads((ROOT / "docs_templates" / kind.sample).read_text())
    rows = data["paragrafer"] if kind is PROTOKOLL else data["arenden"]
    for row in rows:
        row[field] = []
    laid_out = parse_prose if field == "bakgrund" else parse_prose_lines
    rows[1][field] = laid_out(text, marked=True)
    properties = Properties("", "", "", "", datetime(2020, 1, 1, tzinfo=UTC))
    return render(template, data, properties=properties, vocabulary=kind.vocabulary).content


every_template = pytest.mark.parametrize(
    ("kind", "released", "field"),
    [
        (PROTOKOLL, True, "bakgrund"),
        (PROTOKOLL, False, "bakgrund"),
        (PROTOKOLL, True, "anteckningar"),
        (PROTOKOLL, False, "anteckningar"),
        (KALLELSE, True, "bakgrund"),
        (KALLELSE, False, "bakgrund"),
    ],
    ids=["minutes 1", "minutes", "notes 1", "notes", "summons 1", "summons"],
)


@every_template
def test_the_document_is_valid_and_a_table_is_a_table(kind, released, field, tmp_path):
    content = render_with_text(kind, released, field)
    file = tmp_path / "made.docx"
    file.write_bytes(content)
    assert OpenXmlValidator().validate(file).errors == []

    rows_xpath = "//w:tbl[w:tblPr/w:tblCaption/@w:val='Tabell: Post, Budget, Utfall']/w:tr"
    rows = docx.Document(BytesIO(content)).element.xpath(rows_xpath)
    assert [[cell.xpath("string(.)") for cell in row.xpath("./w:tc")] for row in rows] == [
        ["Post", "Budget", "Utfall"],
        ["Insatser", "6 200", "5 870"],
        ["Kansli", "1 080", "1 065"],
    ]
    assert [bool(row.xpath("./w:trPr/w:tblHeader")) for row in rows] == [True, False, False]
    assert rows[2].xpath("string(./w:tc[1]//w:r[w:rPr/w:i])") == "Kansli"


@every_template
def test_links_and_bold_text_are_rendered(kind, released, field):
    document = docx.Document(BytesIO(render_with_text(kind, released, field)))
    [line] = document.element.xpath("//w:p[starts-with(string(.), 'Se budgeten')]")

    assert line.xpath("string(./w:r[w:rPr/w:b])") == "budgeten"
    [link] = line.xpath("./w:hyperlink")
    assert link.xpath("string(.)") == "webben"
    [name] = link.xpath("./@r:id")
    assert document.part.rels[name].target_ref == "https://forbundet.example/budget"


@every_template
def test_numbered_points_are_a_list_that_starts_where_it_was_typed(kind, released, field):
    document = docx.Document(BytesIO(render_with_text(kind, released, field)))
    points = {
        word: document.element.xpath(f"//w:p[string(.)='{word}']/w:pPr/w:numPr")
        for word in ("Tredje", "Fjärde", "under fjärde", "En punkt")
    }
    listed = {word: elements[0].numId.val for word, elements in points.items() if elements}

    assert listed["Tredje"] == listed["Fjärde"] != listed["under fjärde"]
    assert points["under fjärde"][0].ilvl.val == 1
    has_list_style = field == "bakgrund"  # then the style's own list, else one that the engine adds
    assert bool(points["En punkt"]) is not has_list_style
    numbering = document.part.numbering_part.element
    starts = f"./w:num[@w:numId={listed['Tredje']}]/w:lvlOverride/w:startOverride/@w:val"
    assert numbering.xpath(starts) == ["3"]


def test_words_keep_the_look_that_the_template_gives_them():
    look = '<w:rPr><w:rFonts w:ascii="Arial"/><w:color w:val="AA0000"/><w:sz w:val="20"/></w:rPr>'
    template = word(f"<w:p><w:r>{look}<w:t>Om: {{{{text.stycke}}}}!</w:t></w:r></w:p>")
    content = filled(template, {"text": parse_prose("en **fet** sak", marked=True)}).content

    assert texts(content)[0] == "Om: en fet sak!"
    runs = "//w:p[1]/w:r/w:rPr"
    assert xpath(content, f"{runs}/w:sz/@w:val") == ["20"] * 3
    assert xpath(content, f"{runs}[w:b]/*/@w:val | {runs}[w:b]/*/@w:ascii") == ["Arial", "AA0000", "20"]


def test_number_is_printed_as_text_in_a_template_without_lists():
    template = word(p("{{text.punkt}}"), numbered=False)
    assert texts(filled(template, {"text": parse_prose("7. Sju", marked=True)}).content)[0] == "7. Sju"


def test_a_table_of_heads_alone_is_printed():
    content = render_with_text(KALLELSE, False, "bakgrund", "Plats | Tid | Lokal")

    path = "//w:tbl[w:tblPr/w:tblCaption/@w:val='Tabell: Plats, Tid, Lokal']/w:tr/w:tc"
    cells = docx.Document(BytesIO(content)).element.xpath(path)
    assert [cell.xpath("string(.)") for cell in cells] == ["Plats", "Tid", "Lokal"]


def test_letters_are_a_list_of_their_own_and_a_number_after_them_starts_another():
    points = [
        {"punkt": "Förlänga", "nummer": 1, "bokstav": True},
        {"punkt": "Avsluta", "nummer": 2, "bokstav": True},
        {"punkt": "Tredje", "nummer": 3},
    ]
    document = docx.Document(BytesIO(render_with_text(KALLELSE, False, "bakgrund", RichText.from_blocks(points))))
    numbering = document.part.numbering_part.element

    def read_label(point):
        [instance] = document.element.xpath(f"//w:p[.//w:t = '{point['punkt']}']//w:numId/@w:val")
        [abstract] = numbering.xpath(f"w:num[@w:numId = {instance}]/w:abstractNumId/@w:val")
        level = f"w:abstractNum[@w:abstractNumId = {abstract}]/w:lvl[1]"
        return instance, *numbering.xpath(f"{level}/w:numFmt/@w:val | {level}/w:lvlText/@w:val")

    first, second, third = map(read_label, points)
    assert first == second
    assert (first[1:], third[1:]) == (("lowerLetter", "%1)"), ("decimal", "%1."))


@pytest.mark.parametrize(("count", "widths"), [(12, [12]), (70, [20, 18, 18, 17])])
def test_a_table_with_more_columns_than_the_page_holds_is_split(count, widths):
    text = "\n".join("\t".join(f"{row}{column}" for column in range(count)) for row in "ab")
    body = docx.Document(BytesIO(render_with_text(PROTOKOLL, False, "bakgrund", text))).element

    rows = [
        [cell.xpath("string(.)") for cell in row.xpath("./w:tc")]
        for row in body.xpath("//w:tr[string(w:tc[1]) = 'b0']")
    ]

    assert [len(row) for row in rows] == widths
    assert [cell for row in rows for cell in row[1:]] == [f"b{n}" for n in range(1, count)]
