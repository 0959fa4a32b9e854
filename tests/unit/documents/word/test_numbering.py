"""List numbering restarts in each repetition of the enclosing block."""

import pytest

from app.documents.word.compiler import Numbering
from tests.unit.documents.word.small_word import filled, p, part, row, table, word, xpath

NUMBERS = "//w:p/w:pPr/w:numPr/w:numId/@w:val"
BLOCK = (p("{{#delar}}"), p("{{delar.att.text}}", style="Attsats"), p("{{/delar}}"))
DATA = {"delar": [{"att": ["a", "b"]}, {"att": ["c"]}, {"att": []}, {"att": ["d"]}]}


def test_each_list_gets_an_instance_of_its_own_also_when_the_style_holds_the_number() -> None:
    content = filled(word(*BLOCK), DATA).content
    assert xpath(content, NUMBERS) == ["5", "5", "6", "7", "8"]
    instances = "//w:num[@w:numId>=5]"
    assert xpath(content, f"{instances}/w:abstractNumId/@w:val", "word/numbering.xml") == ["1"] * 4
    starts = f"{instances}/w:lvlOverride/w:startOverride/@w:val"
    assert xpath(content, starts, "word/numbering.xml") == ["1"] * 4


def test_a_labelled_paragraph_has_no_mark_and_does_not_count() -> None:
    content = filled(word(*BLOCK), {"delar": [{"att": ["a", "Villkor:\xa0B.", "c"]}]}).content
    assert xpath(content, NUMBERS) == ["5", "6", "5"]
    [abstract] = xpath(content, "//w:num[@w:numId=6]/w:abstractNumId/@w:val", "word/numbering.xml")
    level = f"//w:abstractNum[@w:abstractNumId={abstract}]/w:lvl"
    marks = f"{level}/*[self::w:numFmt or self::w:suff or self::w:lvlText]/@w:val"
    assert xpath(content, marks, "word/numbering.xml") == ["none", "nothing", ""]


def test_several_conditions_are_bullets_under_one_label() -> None:
    content = filled(word(*BLOCK), {"delar": [{"att": ["a", "Villkor:\xa0B.", "Villkor:\xa0C."]}]}).content
    assert xpath(content, "//w:t/text()") == ["a", "Villkor:\xa0", "B.", "C."]
    assert xpath(content, NUMBERS) == ["5", "6", "7", "7"]
    [abstract] = xpath(content, "//w:num[@w:numId=7]/w:abstractNumId/@w:val", "word/numbering.xml")
    level = f"//w:abstractNum[@w:abstractNumId={abstract}]/w:lvl[1]"
    assert xpath(content, f"{level}/w:numFmt/@w:val", "word/numbering.xml") == ["bullet"]


@pytest.mark.parametrize(
    "line",
    [p("att {{att.text}}"), p("att", " ", "{{att.text}}"), table(row("att", "{{att.text}}"))],
    ids=["one run", "three runs", "two cells"],
)
def test_an_att_typed_in_the_template_is_left_out_before_conditions_and_reasons(line: str) -> None:
    clauses = ["bevilja", "Skäl:\xa0Dyrt att driva.", "Villkor:\xa0B.", "Villkor:\xa0C."]
    text = "".join(xpath(filled(word(line), {"att": clauses}).content, "//w:t/text()"))
    assert text.replace("att bevilja", "attbevilja") == "attbeviljaSkäl:\xa0Dyrt att driva.Villkor:\xa0B.C."


def test_bullet_lists_are_not_renumbered() -> None:
    content = filled(word(*[b.replace("Attsats", "Punkt") for b in BLOCK]), DATA).content
    assert xpath(content, NUMBERS) == []
    assert len(xpath(content, "//w:num", "word/numbering.xml")) == 2


def test_a_list_outside_any_repetition_is_left_as_it_is() -> None:
    content = filled(word(p("fast", style="Attsats"), p("{{a}}", style="Attsats")), {"a": "x"}).content
    assert xpath(content, NUMBERS) == []


def test_two_lists_of_one_part_are_two_instances() -> None:
    template = word(
        p("{{#delar}}"),
        p("{{delar.forslag.text}}", style="Attsats"),
        table(row(p("{{delar.att.text}}", style="Attsats"))),
        p("{{/delar}}"),
    )
    data = {"delar": [{"forslag": ["x", "y"], "att": ["z"]}, {"forslag": ["x"], "att": ["z"]}]}
    assert xpath(filled(template, data).content, NUMBERS) == ["5", "5", "6", "7", "8"]


def test_a_number_on_the_paragraph_itself_goes_before_that_of_the_style() -> None:
    paragraph_properties = '<w:pPr><w:pStyle w:val="Punkt"/><w:numPr><w:ilvl w:val="0"/><w:numId w:val="4"/>'
    paragraph = f"<w:p>{paragraph_properties}</w:numPr></w:pPr><w:r><w:t>{{{{delar.namn}}}}</w:t></w:r></w:p>"
    content = filled(word(paragraph), {"delar": [{"namn": "a"}, {"namn": "b"}]}).content
    assert xpath(content, NUMBERS) == ["5", "5"]


def test_properties_of_the_paragraph_stay_in_the_order_of_the_schema() -> None:
    content = filled(word(*BLOCK), DATA).content
    first = next(part(content).iter("{*}pPr"))
    assert [e.tag.rpartition("}")[2] for e in first] == ["pStyle", "numPr"]


@pytest.mark.parametrize("styles", [None, b'<w:styles xmlns:w="http://x"/>'])
def test_a_template_without_lists_has_none(styles: bytes | None) -> None:
    assert Numbering(styles, None).next_num_id == 1


def test_styles_based_on_each_other_in_a_circle_are_no_list() -> None:
    circle = "".join(
        f'<w:style w:type="paragraph" w:styleId="{style_id}"><w:name w:val="{style_id}"/>'
        f'<w:basedOn w:val="{base_style_id}"/></w:style>'
        for style_id, base_style_id in (("Attsats", "B"), ("B", "Attsats"))
    )
    assert xpath(filled(word(*BLOCK, styles=circle), DATA).content, NUMBERS) == []
