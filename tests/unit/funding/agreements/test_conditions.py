"""The conditions of a grant are found in the words of the § that carries it."""

from __future__ import annotations

import pytest

from app.funding.agreements.domain import conditions_of

GRANT = "bevilja Region Norrsele medfinansiering med högst 150 000 kr för insatsen Steget"


@pytest.mark.parametrize(
    ("clauses", "found"),
    [
        ([GRANT, "fördela beloppet på lön med 100 000 kr och lokal med 50 000 kr"], []),
        ([GRANT, "som villkor ange att rapport lämnas i juni"], ["Rapport lämnas i juni"]),
        (
            [f"{GRANT} under förutsättning att Norrsele kommun betalar lika mycket."],
            ["Norrsele kommun betalar lika mycket"],
        ),
        ([GRANT, "villkora medlen med att lokalen är tillgänglig"], ["Lokalen är tillgänglig"]),
        ([GRANT, "insatsen ska följas upp efter sex månader"], [
            "Insatsen ska följas upp efter sex månader"
        ]),
        ([GRANT, "uppdra åt förbundschefen att teckna överenskommelse"], []),
        ([GRANT, "förklara paragrafen omedelbart justerad"], []),
    ],
)  # fmt: skip
def test_what_the_board_asked_for_is_found_and_nothing_else(clauses, found):
    assert conditions_of(clauses) == found


def test_what_was_stated_and_stands_in_the_paragraph_is_told_once():
    clauses = [GRANT, "som villkor ange att rapport lämnas i juni"]
    stated = ["Rapport lämnas i juni.", "Att deltagarna tillfrågas"]
    assert conditions_of(clauses, stated) == ["Rapport lämnas i juni", "Deltagarna tillfrågas"]
