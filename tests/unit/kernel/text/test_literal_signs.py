"""What is newly typed in a plain field keeps its signs when it is read by the notation."""

import pytest

from app.kernel.text.rich.literal_signs import protect_signs
from app.kernel.text.rich.notation import Notation, parse_notation


def read(typed, stored=""):
    return parse_notation(protect_signs(typed, stored).strip(), Notation.MARKED)


@pytest.mark.parametrize(
    "typed",
    [
        "- 120 000 kr",
        "Underskott:\n– 120 000 kr\n– 30 000 kr",
        "Lön 2 tjänster*12 mån*40 000 kr",
        "900 kr*tim*vecka",
        "Utfall 5\n* Preliminär siffra",
    ],
)
def test_signs_are_printed(typed):
    printed = ["".join(block["stycke"].split()) for block in read(typed)]
    assert printed == ["".join(line.split()) for line in typed.split("\n")]


@pytest.mark.parametrize("typed", ["- 2 coacher\n- En lokal", "* Ett\n* Två", "**Fet** och *kursiv*", "2*12*40 000"])
def test_lists_and_emphasis_are_left_alone(typed):
    assert protect_signs(typed) == typed


def test_heads_stay_over_their_columns():
    [table] = read('Insats\tBelopp\r\n"Alfa\nBeta"\t100\tpreliminärt')
    assert table["stycke"] == "Insats\tBelopp\t\nAlfa Beta\t100\tpreliminärt"
    [table] = read("\t2026\t2027\nLön\t1\t2")
    assert table["stycke"] == "\t2026\t2027\nLön\t1\t2"


TABLE_AND_LIST = "Grupp\tKvinnor\tMän\nNorsjö\t31\t44\n1.\tKartläggning\n2.\tPraktik"


def test_a_list_after_a_table_ends_the_table_unless_it_was_stored_so():
    assert read(TABLE_AND_LIST) == [
        {"stycke": "Grupp\tKvinnor\tMän\nNorsjö\t31\t44", "tabell": {"rubrikrad": True}},
        {"punkt": "Kartläggning", "nummer": 1},
        {"punkt": "Praktik", "nummer": 2},
    ]
    [stored_table] = read(TABLE_AND_LIST, TABLE_AND_LIST)
    assert stored_table["stycke"].endswith("\n1.\tKartläggning\t\n2.\tPraktik\t")


def test_stored_lines_keep_their_reading():
    stored = "2026\t2027\nLön\t1\t2\n- 3 mål\nkr*tim*vecka"
    assert protect_signs(f"{stored}\nMer", stored) == f"{stored}\nMer"
