"""Pasted text is cleaned in one place, and att-satser are parted there."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.kernel.text import search_terms
from app.kernel.text.cleaning import clean_line, clean_text, fold_for_search, split_att_clauses


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("A\u030aberg", "Åberg"),
        ("Åberg\u200b", "Åberg"),
        ("sam\u00adordning", "samordning"),
        ("Rad\vrad\r\nrad\u2028rad", "Rad\nrad\nrad\nrad"),
        ("480\u00a0000", "480\u00a0000"),
        ("\U0001f468\u200d\U0001f469", "\U0001f468\u200d\U0001f469"),
    ],
)
def test_invisible_characters_are_removed_and_letters_composed(typed, expected):
    assert clean_text(typed) == expected


def test_a_field_of_one_line_has_one_line():
    assert clean_line("Eva\tÅberg") == "Eva Åberg"
    assert clean_line("Rad\vrad") == "Rad rad"
    assert clean_line("Bygde\u00a0 \u00a0i\u2003norr, 480\u00a0000 kr") == "Bygde i norr, 480\u00a0000 kr"


def test_searching_takes_every_space_and_hyphen_for_one():
    assert fold_for_search("E\u2011tjänst 480\u00a0000") == "E-tjänst 480 000"


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        ("budget  plan", ["budget", "plan"]),
        ('"plan och budget" 2017', ["plan och budget", "2017"]),
        ("1\u00a0480\u202f000 kr", ["1 480 000", "kr"]),
        ("480.000 1.5 12.345.67", ["480.000", "1.5", "12.345.67"]),
        ("§63 2017/0003", ["§ 63", "2017/0003"]),
        ('"', ['"']),
        ("Lokal, (torget) - hyra: nu.", ["Lokal", "torget", "hyra", "nu"]),
        ("den 22 Maj 2026, 22/5 2026", ["den", "22 Maj 2026", "22/5 2026"]),
        ("480 tkr, 0,48 mkr 480 000:-", ["480 tkr", "0,48 mkr", "480 000:-"]),
        ("”Stegen vidare” nu", ["Stegen vidare", "nu"]),
        ("§ 13, fredag 22 maj 2026", ["§ 13", "22 maj 2026"]),
    ],
)
def test_what_is_typed_in_a_search_is_parted_into_words(typed, words):
    assert search_terms.split_query(typed) == words


@pytest.mark.parametrize(
    ("word", "spelt"),
    [
        ("480000", ("480 000", "480000")),
        ("480.000", ("480 000", "480000")),
        ("480", ("480",)),
        ("insats", ("insats",)),
        ("480 tkr", ("480 000", "480000", "480 tkr")),
        ("0,48 mkr", ("480 000", "480000", "0,48 mkr")),
        ("480 000:-", ("480 000", "480000", "480 000:-")),
        ("22/5 2026", ("22 maj 2026", "2026-05-22")),
        ("2026-05-22", ("22 maj 2026", "2026-05-22")),
        ("2026-02-31", ("2026-02-31",)),
    ],
)
def test_a_sum_and_a_day_are_looked_for_as_texts_write_them(word, spelt):
    assert search_terms.spellings(word) == spelt


@given(st.text())
def test_cleaning_twice_changes_nothing(text):
    assert clean_text(clean_text(text)) == clean_text(text)


@pytest.mark.parametrize(
    ("pasted", "clauses"),
    [
        ("att bevilja A\natt avslå B\natt anta C", ("bevilja A", "avslå B", "anta C")),
        ("bevilja A\n\nAtt avslå B", ("bevilja A", "avslå B")),
        ("•\tatt bevilja A\n•\tatt avslå B", ("bevilja A", "avslå B")),
        ("1. bevilja A\n2. avslå B", ("bevilja A", "avslå B")),
        ("o\tbevilja A\v\uf0b7\tavslå B", ("bevilja A", "avslå B")),
        ("bevilja A\navslå B", ("bevilja A", "avslå B")),
        ("att bevilja A högst\n100 000 kr\natt avslå B", ("bevilja A högst 100 000 kr", "avslå B")),
        ("att fördela:\n- 100 kr till A\n- 50 kr till B", ("fördela:\n- 100 kr till A\n- 50 kr till B",)),
        ("bordlägga frågan om\nlokaler", ("bordlägga frågan om lokaler",)),
        ("att begära att A svarar", ("begära att A svarar",)),
        ("attestera fakturan", ("attestera fakturan",)),
        (" \n ", ()),
        ("att bevilja A,\natt avslå B samt\natt anta C.", ("bevilja A", "avslå B", "anta C.")),
        ("- bevilja A,\n- avslå B", ("bevilja A", "avslå B")),
        ("att bevilja A och\natt avslå B", ("bevilja A", "avslå B")),
        (
            "att uppdra åt förbundschefen att ta fram ett förslag till plan och\natt visa den",
            ("uppdra åt förbundschefen att ta fram ett förslag till plan och att visa den",),
        ),
        ("a) bevilja A\nb) avslå B", ("bevilja A", "avslå B")),
        ("a.\tbevilja A\nb.\tavslå B", ("bevilja A", "avslå B")),
        ("Styrelsen beslutar\natt bevilja A\natt avslå B", ("bevilja A", "avslå B")),
        ("Styrelsen beslutar att:\n1. bevilja A\n2. avslå B", ("bevilja A", "avslå B")),
        ("Förslag till beslut\n\nStyrelsen föreslås besluta\natt bevilja A", ("bevilja A",)),
        ("Förbundets styrelse beslutar att avslå B", ("avslå B",)),
        ("Styrelsen för Norra Samordning beslutar för egen del att avslå B", ("avslå B",)),
        ("besluta om riktlinjer", ("besluta om riktlinjer",)),
        ("notera att styrelsen beslutar att vänta", ("notera att styrelsen beslutar att vänta",)),
    ],
)
def test_each_pasted_line_is_an_att_sats_of_its_own(pasted, clauses):
    assert split_att_clauses([pasted]) == clauses
    assert split_att_clauses(clauses) == clauses
