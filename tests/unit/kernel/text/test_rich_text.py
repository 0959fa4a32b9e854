"""Running text keeps its words and its look through the editor's tree, retyping and replacing."""

import json

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from app.documents.word.prose import split_spans
from app.kernel.text.rich.editor_tree import InvalidTreeError, build_tree, get_kind, parse_tree
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText

PIECES = (
    *("\n", "\n\n", "\n- ", "\n  - ", "\n    3. ", "\n0. ", "\n# ", "\t", " | ", " ord ", "åäö"),
    *("**fet**", " _lut_ ", "***båda***", "[länk](https://x.se/å)", "[**a** b](tel:1)", "😀"),
    *("120 000", "*", "_", "www.x.se/a_b", "<b>", '"'),
)
BOLD = {"stycke": "Hela planen", "utseende": [{"fran": 0, "till": 4, "fet": True}]}
LETTER = {"punkt": "Avsluta", "nummer": 2, "bokstav": True}
TABLE = {"stycke": "\tBelopp\nHyra\t100", "tabell": {"rubrikrad": False}}
TEXT = RichText.from_blocks([BOLD, LETTER, TABLE])


def without_formats(blocks):
    return [{key: value for key, value in row.items() if key != "utseende"} for row in blocks]


def list_letters(block):
    """Return each letter with the look that it is printed in."""
    spans = split_spans(block[get_kind(block)], block.get("utseende", ()))
    return [span._replace(text=letter) for span in spans for letter in span.text]


@settings(max_examples=300)
@given(st.lists(st.sampled_from(PIECES), max_size=20).map("".join), st.sampled_from(Notation))
def test_stored_text_gives_the_same_blocks_after_a_trip_through_the_tree(words, notation):
    stored = RichText(words, notation=notation)
    printed = [block for block in stored.blocks if block[get_kind(block)].strip()]

    blocks = parse_tree(json.loads(json.dumps(build_tree(stored.blocks))))

    assert without_formats(blocks) == without_formats(printed)
    assert list(map(list_letters, blocks)) == list(map(list_letters, printed))
    assert RichText.from_blocks(blocks).retype(stored.words).blocks == blocks


@pytest.mark.parametrize(
    "line", ["- 120 000 kr", "– 5", "2*12*40 000", "2 tjänster*12 mån*4", "* Not", "# 5", "1. Ett"]
)
def test_a_typed_line_is_literal_and_the_others_keep_their_look(line):
    assert TEXT.retype(f"{line}\n{TEXT}").blocks == [{"stycke": line}, BOLD, LETTER, TABLE]


def test_a_changed_line_loses_only_its_own_look():
    assert TEXT == "Hela planen\nb) Avsluta\n\tBelopp\nHyra\t100"
    assert TEXT.retype("b) Avsluta\nHela planen!\n\tBelopp\nHyra\t100\nEl\t5").blocks == [
        LETTER,
        {"stycke": "Hela planen!"},
        TABLE | {"stycke": "\tBelopp\nHyra\t100\nEl\t5"},
    ]


def test_typed_cells_stay_in_their_columns():
    [table] = RichText().retype('Insats\tBelopp\n"Alfa\n""A"""\t100\tpreliminärt\nBeta\t2').blocks
    assert table["stycke"] == 'Insats\tBelopp\t\nAlfa "A"\t100\tpreliminärt\nBeta\t2\t'


@pytest.mark.parametrize(
    ("table", "before", "after"),
    [
        ("Grupp\tKvinnor\tMän\nNorsjö\t31\t44", [], ["1.\tKartläggning", "2.\tPraktik"]),
        ("Grupp\tKvinnor\tMän\nNorsjö\t31\t44", ["•\tFörst"], ["a)\tSedan"]),
        ("Post\tKr\nLön\t500", [], ["1.\tKartläggning", "2.\tPraktik"]),
        ("Nr\tMoment\n1.\tKartläggning\n2.\tPraktik", [], []),
        ("Nr\tMoment\tKr\n1.\tKartläggning\t\n2.\tPraktik\t5", [], []),
    ],
)
def test_a_list_beside_a_typed_table_is_no_part_of_it(table, before, after):
    blocks = RichText().retype("\n".join([*before, table, *after])).blocks
    assert [block["stycke"] for block in blocks] == [*before, table, *after]
    assert [block["stycke"] for block in blocks if "tabell" in block] == [table]


def test_a_line_break_follows_its_words_and_never_hides_others():
    line_break = {"fran": 4, "till": 5, "radbrytning": True}
    text = RichText.from_blocks([{"punkt": "Anna Berg", "utseende": [line_break]}])

    def show(block):
        return "".join(span.text for span in split_spans(block["punkt"], block.get("utseende", ())))

    assert show(*text.replace("Anna", "Annika").blocks) == "Annika\nBerg"
    assert show(*text.replace("Anna Berg", "[namn]").blocks) == "[namn]"
    assert show({"punkt": "[namn]", "utseende": [line_break | {"fran": 0, "till": 6}]}) == "[namn]"  # as masked


def test_replaced_words_take_the_look_of_the_old():
    assert TEXT.replace("Hela", "Nästan hela").blocks == [
        {"stycke": "Nästan hela planen", "utseende": [{"fran": 0, "till": 11, "fet": True}]},
        LETTER,
        TABLE,
    ]
    assert TEXT.append(LETTER).blocks == [BOLD, LETTER, TABLE, LETTER]


def test_texts_with_the_same_words_differ_by_their_look():
    assert RichText.from_blocks([BOLD]) != RichText("Hela planen")
    assert RichText.from_blocks([BOLD]) == "Hela planen"


def make_link_paragraph(href):
    run = {"type": "text", "text": "a", "marks": [{"type": "link", "attrs": {"href": href}}]}
    return {"type": "paragraph", "content": [run]}


@pytest.mark.parametrize(
    "node",
    [
        None,
        {"type": "image"},
        make_link_paragraph("javascript:alert(1)"),
        make_link_paragraph(["https://x.se"]),
        {"type": "paragraph", "content": [{"type": "text", "text": 5}]},
        {"type": "paragraph", "content": [{"type": "text", "text": "a", "marks": [{"type": "u"}]}]},
        {"type": "point", "attrs": {"level": 3, "list": "bullet", "number": None}},
        {"type": "point", "attrs": {"level": 0, "list": "letter", "number": 0}},
        {"type": "table", "attrs": {"head": True}, "content": [{"type": "paragraph"}]},
    ],
)
def test_a_tree_that_the_editor_cannot_make_is_refused(node):
    with pytest.raises(InvalidTreeError):
        parse_tree({"type": "doc", "content": [node]})
