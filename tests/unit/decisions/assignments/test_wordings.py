"""What a commission's att-sats may say after a rättelse."""

import pytest

from app.decisions.assignments.domain import list_corrected_wordings, read_wording

CLAUSE = "uppdra till LSG att bjuda in LSG Norr"


@pytest.mark.parametrize(
    ("was", "should_be", "other_texts", "expected"),
    [
        ("Norr", "Syd", [], ["LSG att bjuda in LSG Syd"]),
        ("Norr", "Syd", ["Rapport från Norr"], ["LSG att bjuda in LSG Syd", "LSG att bjuda in LSG Norr"]),
        ("LSG", "BG", [], ["BG att bjuda in BG Norr", "BG att bjuda in LSG Norr", "LSG att bjuda in BG Norr"]),
        ("uppdra till LSG att bjuda in", "tacka", [], ["LSG att bjuda in LSG Norr"]),
        ("till LSG", "åt kansliet", [], ["kansliet att bjuda in LSG Norr"]),
    ],
)
def test_a_rattelse_allows_each_reading_of_its_words(was, should_be, other_texts, expected):
    wordings = list_corrected_wordings(CLAUSE, [], [(was, should_be)], other_texts)

    assert list(map(read_wording, wordings)) == [f"uppdra till {text}" for text in expected]


@pytest.mark.parametrize(("typed", "read"), [("2017-05-31", "den 31 maj 2017"), ("i höst", "i höst")])
def test_a_last_day_is_read_if_it_is_a_date(typed, read):
    assert read_wording(f"att {CLAUSE} och återrapportera senast {typed}.") == (
        f"{CLAUSE} och återrapportera senast {read}"
    )


def test_other_words_are_read_as_they_stand():
    assert read_wording("att tacka LSG.") == "att tacka LSG."
