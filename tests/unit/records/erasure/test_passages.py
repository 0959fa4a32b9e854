"""Finding and blanking a passage in text, running text and JSON."""

import pytest

from app.records.erasure.domain.passages import Passage


@pytest.mark.parametrize(
    ("passage", "text", "expected"),
    [
        ("åsa berg", "Om ÅSA\u00a0 Bergs ärende", "Om #s ärende"),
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
    [("ann", {"name": "#a", "lines": {"Lön till #a": 5}}), ("2027", {"note": "År #"}), ("text", {})],
)
def test_keys_days_and_amounts_in_json_are_not_text(passage, changes):
    data = {"kind": "annex", "name": "Anna", "day": "2027-01-05", "year": "2027", "note": "År 2027", "text": ""}
    data |= {"lines": {"Lön till Anna": 5}}

    assert Passage(passage).blank_json(data, "#") == data | changes
    assert bool(Passage(passage).find_in_json(data)) == bool(changes)


def test_excerpt_offers_the_sentence_around_the_hit():
    excerpt = Passage("berg").find("Först. Anna Berg är sjuk. Sist.")

    assert (excerpt.before, excerpt.found, excerpt.sentence) == ("Först. Anna ", "Berg", "Anna Berg är sjuk")
