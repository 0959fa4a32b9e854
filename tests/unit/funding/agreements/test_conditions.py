"""A ruling's conditions beside the terms that earlier releases stored."""

import pytest

from app.funding.agreements.domain.conditions import Conditions, add_earlier_conditions, join_with_terms, remove_copy

RULED = Conditions(("att rapport lämnas i maj.", "Lokalen ingår"), "Styrelsens")
COPY = "Styrelsens villkor:\n- Rapport lämnas i maj\n- Lokalen ingår"


@pytest.mark.parametrize(
    ("stored", "left"),
    [
        (COPY, ""),
        (f"{COPY}\n\nEgen text.", "Egen text."),
        (f"{COPY}\n- Eget villkor", "Styrelsens villkor:\n• Eget villkor"),
        (f"{COPY} inte", "Styrelsens villkor:\n• Lokalen ingår inte"),
        ("Våra villkor:\n- Eget villkor", "Våra villkor:\n- Eget villkor"),
        (f"Inledning.\n{COPY}", f"Inledning.\n{COPY}"),
        ("", ""),
    ],
)
def test_only_the_verbatim_copy_leaves_a_draft(stored, left):
    assert str(remove_copy(stored, RULED)) == left


def test_a_condition_is_text_and_not_notation():
    blocks = join_with_terms(Conditions(("- 5 000 kr\tdras av",), "Styrelsens"), "")

    assert blocks == [{"mellanrubrik": "Styrelsens villkor"}, {"punkt": "- 5 000 kr dras av."}]


def test_a_change_inherits_each_earlier_condition_once():
    terms = add_earlier_conditions("- Lokalen ingår", RULED, "§ 5")

    assert str(terms) == "• Lokalen ingår\n• Rapport lämnas i maj (enligt § 5)."
    assert add_earlier_conditions(terms, RULED, "§ 5") == terms
