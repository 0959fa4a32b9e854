"""Every import says when a date's day could be its month."""

import pytest

from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.services import calendar, initiatives, people, register
from app.imports.existing_data.services.file_reader import read_source
from tests.factories.moving import read_pasted_text

LISTS = {
    "people": (people, "Namn;Roll;Från;Till\nÅsa Ek;Ledamot;{};{}"),
    "register": (register, "Dnr;Datum;Ärende;Avslutat\n2026-1;{};Hyra;{}"),
    "initiatives": (initiatives, "Insats;Insatsägare;Beviljat 2026;Start;Slut\nVägen in;Björkå kommun;412500;{};{}"),
    "a period": (initiatives, "Insats;Insatsägare;Beviljat 2026;Period\nVägen in;Björkå kommun;412500;{} - {}"),
    "calendar": (calendar, "Ämne;Datum;Tid\nStyrelsemöte;{};9-12\nStyrelsemöte;{};9-12"),
}
LINES = {"lines": (calendar, "Styrelsemöte {} kl 9-12\nStyrelsemöte {} kl 9-12")}


def list_remarks(module, text):
    reading = read_source(read_pasted_text(text), Context(), module.KIND, {})
    assert reading.rows
    return [remark for remark in reading.remarks if "månad" in remark]


@pytest.mark.parametrize(("module", "text"), (LISTS | LINES).values(), ids=list(LISTS | LINES))
def test_doubtful_dates_are_named(module, text):
    assert list_remarks(module, text.format("2/1/2026", "11/04/2026")) == [
        (
            "Det står ”2/1/2026” och ”11/04/2026”, som läses med dagen först. "
            "Kontrollera vad som är dag och vad som är månad."
        )
    ]


@pytest.mark.parametrize(("module", "text"), LISTS.values(), ids=list(LISTS))
@pytest.mark.parametrize("days", [("2/2/2026", "24/3/2026"), ("2/1/2026", "11/30/2026"), ("2026-01-02", "2026-03-11")])
def test_clear_dates_are_not(module, text, days):
    assert list_remarks(module, text.format(*days)) == []
