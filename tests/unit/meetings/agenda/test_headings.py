"""Pasted lines become headings; numbers that belong to the words stay."""

from __future__ import annotations

import pytest

from app.meetings.agenda.domain.headings import split_headings


@pytest.mark.parametrize(
    ("text", "headings"),
    [
        (" \n\t\n•", ()),
        ("Budget\r\n\r\n  Ny   lokal ", ("Budget", "Ny lokal")),
        ("•\tBudget\n· Lokal", ("Budget", "Lokal")),
        ("1\tBudget\n2\tny lokal", ("Budget", "ny lokal")),
        ("§ 9 Budget\n§ 10 Lokal\n§ 14 Val", ("Budget", "Lokal", "Val")),
        ("Ekonomi\n5. Budget\n5.1 Ram\n6) 2027 års plan", ("Ekonomi", "Budget", "Ram", "2027 års plan")),
    ],
)
def test_each_line_is_a_heading_without_its_list_mark(text, headings):
    assert split_headings(text) == headings


@pytest.mark.parametrize(
    "lines",
    [
        ("3 Nya insatser",),
        ("3 Nya insatser", "2 Remisser"),
        ("2 Remisser", "2 Ansökningar"),
        ("3 nya insatser", "10 år av samverkan"),
        ("2026 års bokslut", "2027 års budget"),
        ("1 000 kr till kansliet", "2 000 kr till gruppen"),
        ("- 120 000 kr", "Budget"),
    ],
)
def test_leading_numbers_are_kept_when_not_list_numbering(lines):
    assert split_headings("\n".join(lines)) == lines
