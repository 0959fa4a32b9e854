"""Lines from Word keep their numbers and addresses in running text."""

import pytest

from app.kernel.text.rich.apply_edits import list_lines, reword
from app.kernel.text.rich.rich_text import RichText

STEPS = RichText.from_blocks([{"stycke": "1. maj"}, {"punkt": "Kurs", "nummer": 1}, {"punkt": "Jobb", "nummer": 2}])


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["1. maj", "1. Prov", "- Kurs", "- Jobb"], "1. maj|1. Prov|2. Kurs|3. Jobb"),
        (["1. Prov", "1. maj", "- Kurs", "- Jobb"], "1. Prov|1. maj|1. Kurs|2. Jobb"),
        (["- Kurs", "- Prov", "- Jobb", "• Lön", "7. År", "7.1 Maj"], "1. Kurs|2. Prov|3. Jobb|• Lön|7. År|7.1 Maj"),
    ],
)
def test_items_have_the_numbers_that_word_shows(lines, expected):
    assert reword(STEPS, lines).split("\n") == expected.split("|")


def test_a_link_stays_only_with_its_address():
    text = RichText.from_text("Se [planen ](https://a.example/)och [bilagan](https://a.example/b).")
    [line] = list_lines(text)

    assert reword(text, [line]).blocks == text.normalized
    assert reword(text, [line.replace("/b", "/c")]).blocks == [
        {"stycke": "Se planen och bilagan (https://a.example/c).", "utseende": text.blocks[0]["utseende"][:1]}
    ]


def test_two_figures_in_a_cell_stay_on_their_lines():
    looks = [{"fran": 8, "till": 10, "radbrytning": True}]
    block = {"stycke": "Hyra\t100; 200", "utseende": looks, "tabell": {"rubrikrad": False}}

    assert reword(RichText.from_blocks([block]), ["Hyra\t100; 300"]).blocks == [block | {"stycke": "Hyra\t100; 300"}]
