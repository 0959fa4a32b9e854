"""Finding and blanking a passage in text, running text and JSON."""

import pytest

from app.records.erasure.domain.passages import Passage


@pytest.mark.parametrize(
    ("passage", "text", "expected"),
    [
        ("åsa berg", "Om ÅSA\u00a0 Berg, ärendet", "Om #, ärendet"),
        ("Lind", "Lindhé, Berglind, Lind och intyg_lind2.pdf", "Lindhé, Berglind, # och intyg_#2.pdf"),
        ("123", "1234 och 123", "1234 och #"),
        ("Anna-Lena", "Anna‑Lena och Anna", "# och Anna"),
        ("Anna Berg", "Anna\nBerg\tkvar", "#\n#\tkvar"),
        ("Påhitt", "**På**hitt", "**#"),
        ("19121212-1212", "1212121212, 121212-1212 och 191212121212", "#, # och #"),
        ("Bo 19121212-1212", "Bo [maskat: personnummer] kom", "# kom"),
        ("19121212-1212", "[maskat: personnummer]", "[maskat: personnummer]"),
        ("a.c (x)", "abc (x), a.c (x)", "abc (x), #"),
    ],
)
def test_passage_is_blanked_however_it_is_written(passage, text, expected):
    assert Passage(passage).blank(text, "#") == expected
    assert (Passage(passage).find(text) is None) == (text == expected)


def test_running_text_keeps_its_look_and_loses_links_with_the_passage():
    formats = [
        {"fran": 0, "till": 2, "lank": "https://example.se/P%C3%A5hitt"},
        {"fran": 3, "till": 5, "fet": True},
        {"fran": 10, "till": 14, "kursiv": True},
    ]
    stored = {"text": "Om Påhitt idag", "text_blocks": {"blocks": [{"stycke": "Om Påhitt idag", "utseende": formats}]}}

    blanked = Passage("påhitt").blank_json(stored, "#")

    look = [{"fran": 3, "till": 4, "fet": True}, {"fran": 5, "till": 9, "kursiv": True}]
    assert blanked == {"text": "Om # idag", "text_blocks": {"blocks": [{"stycke": "Om # idag", "utseende": look}]}}


def test_passage_over_two_list_items_goes_from_blocks_and_words():
    look = {"blocks": [{"punkt": "Om Anna"}, {"punkt": "Berg kom"}]}

    blanked = Passage("Anna Berg").blank_running_text("• Om Anna\n• Berg kom", look, "#")

    assert blanked == ("• Om #\n• # kom", {"blocks": [{"punkt": "Om #"}, {"punkt": "# kom"}]})


@pytest.mark.parametrize(
    ("passage", "changes"),
    [("anna", {"name": "#", "lines": {"Lön till #": 5}}), ("2027", {"note": "År #"}), ("text", {})],
)
def test_keys_days_and_amounts_in_json_are_not_text(passage, changes):
    data = {"kind": "annex", "name": "Anna", "day": "2027-01-05", "year": "2027", "note": "År 2027", "text": ""}
    data |= {"lines": {"Lön till Anna": 5}}

    assert Passage(passage).blank_json(data, "#") == data | changes
    assert bool(Passage(passage).find_in_json(data)) == bool(changes)


def test_a_part_of_a_word_is_found_and_marked_but_a_whole_word_goes_first():
    passage = Passage("Lind")

    assert (passage.find("Om Lindhé.").longer_word, passage.blank("Om Lindhé.", "#")) == ("Lindhé", "Om Lindhé.")
    assert passage.find("Om Berglind.").longer_word == "Berglind"
    whole = passage.find_in_json(["Om Lindhé", "Lindhé och Lind"])
    assert (whole.before, whole.longer_word) == ("Lindhé och ", "")


@pytest.mark.parametrize(
    ("passage", "ground", "word"),
    [
        ("Ebba Lönnqvärn", "Uppgift om lönnqvärn", "Lönnqvärn"),
        ("Ebba Lönnqvärn", "Ebbas uppgift", "Ebba"),
        ("Ebba Lönnqvärns intyg", "Lönnqvärnärendet", "Lönnqvärns"),
        ("Bo Ek", "Om Bo", "Bo"),
        ("Bo Ek fick av oss 2026", "Borde ha tagits bort av ekonomen, § 12/2026", ""),
    ],
)
def test_a_ground_repeats_a_word_of_the_passage(passage, ground, word):
    assert Passage(passage).find_repeated_word(ground) == word


def test_excerpt_offers_the_sentence_around_the_hit():
    excerpt = Passage("berg").find("Först. Anna Berg är sjuk. Sist.")

    assert (excerpt.before, excerpt.found, excerpt.sentence) == ("Först. Anna ", "Berg", "Anna Berg är sjuk")


SPELLINGS = ["19720315-4412", "7203154412", "197203154412", "720315 4412", "720315+4412", "1972-03-15-4412"]


@pytest.mark.parametrize("sought", SPELLINGS)
def test_a_number_with_a_wrong_check_digit_is_found_in_every_spelling(sought):
    assert [Passage(sought).blank(f"Om {stored}.", "#") for stored in SPELLINGS] == ["Om #."] * len(SPELLINGS)
    assert Passage(sought).find("Om 720315-4413.") is None
