"""The state tags of the page where an import is reviewed."""

from dataclasses import replace

import pytest

from app.imports.existing_data.domain.drafts import choose_minutes_tag, choose_row_tag
from app.imports.existing_data.domain.rows import Group, ImportRow

GROUP = Group("minutes", "Protokoll", ())
ROW = ImportRow("minutes", {"confirmed": True})
FAULTY = replace(ROW, faults={"held_on": "Skriv ett datum."})
LEFT_OUT = replace(FAULTY, left_out=True)


@pytest.mark.parametrize(
    ("group", "row", "exists", "is_unsure", "tag"),
    [
        (replace(GROUP, saved=False), FAULTY, True, True, ("skipped", "Tas inte med")),
        (GROUP, LEFT_OUT, True, True, ("skipped", "Tas inte med")),
        (GROUP, FAULTY, True, True, ("late", "Måste rättas")),
        (GROUP, ROW, True, True, ("done", "Finns redan")),
        (GROUP, ROW, False, True, ("warning", "Osäkert")),
        (GROUP, ROW, False, False, None),
    ],
)
def test_a_row_shows_the_most_pressing_of_its_states(group, row, exists, is_unsure, tag):
    assert choose_row_tag(group, row, exists=exists, is_unsure=is_unsure) == tag


@pytest.mark.parametrize(
    ("row", "tag"),
    [
        (LEFT_OUT, ("skipped", "Tas inte med")),
        (FAULTY, ("late", "Måste rättas")),
        (ROW, ("done", "Bekräftat")),
        (replace(ROW, values={"confirmed": False}), ("draft", "Inte bekräftat")),
    ],
)
def test_minutes_are_done_when_they_are_faultless_and_confirmed(row, tag):
    assert choose_minutes_tag(row) == tag
