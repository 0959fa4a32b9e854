"""What an older page saves: cells, ticks and fields that it never had (ADR 50)."""

from __future__ import annotations

import pytest
from flask import Flask
from werkzeug.datastructures import MultiDict
from wtforms import FieldList

from app.kernel.http.forms import InlineConflictForm, MultiCheckboxField, TextField


class Plan(InlineConflictForm):
    class Meta(InlineConflictForm.Meta):
        csrf = False

    rows = FieldList(TextField("Rad"), "Rader")
    people = MultiCheckboxField("Vilka", choices=dict(zip("abc", "ABC", strict=True)))


@pytest.fixture(autouse=True)
def context():
    with Flask("merging").app_context():
        yield


def sent(version: str, stored: dict, rows: str = "", people: str = "", kind=Plan) -> Plan:
    posted = [(f"rows-{at}", one) for at, one in enumerate(rows)]
    posted += [("version", version), *(("people", one) for one in people)]
    form = kind(MultiDict(posted), data={name: list(one) for name, one in stored.items()})
    form.validate()
    return form


def began(**stored: str) -> str:
    return Plan(None, data={name: list(one) for name, one in stored.items()}).version.token


@pytest.mark.parametrize(
    ("theirs", "mine", "saved"),
    [
        ("xbc", "ayc", "xyc"),
        ("xbc", "xyc", "xyc"),
        ("cab", "abc", "cab"),
        ("abc", "ca", "ca"),
        ("xbc", "abcd", "xbcd"),
        ("abcd", "xbc", "xbcd"),
        ("abcd", "abce", None),
        ("abxc", "ybc", None),
        ("xbc", "ybc", None),
        ("bac", "abx", None),
        ("abx", "bac", None),
        ("bc", "abx", None),
        ("bcd", "xbc", None),
    ],
)
def test_cells_are_put_together_while_the_rows_are_the_same(theirs, mine, saved):
    form = sent(began(rows="abc"), {"rows": theirs}, mine)
    assert (None if form.summary_errors else "".join(form.rows.data)) == saved


def test_a_cell_that_both_changed_is_asked_about_once_and_the_others_stay():
    form = sent(began(rows="abc"), {"rows": "xbz"}, "ybc")
    assert not form.validate()
    assert form.summary_errors[0][1].startswith("”Rader, rad 1: Rad” har ändrats till ”x”")
    again = sent(form.version.token, {"rows": "xbz"}, "".join(form.rows.data))
    assert (again.summary_errors, again.rows.data) == ([], list("ybz"))


@pytest.mark.parametrize(
    ("theirs", "mine", "saved"), [("ab", "ac", "abc"), ("", "ac", "c"), ("b", "c", None)]
)
def test_other_ticks_are_put_together_but_not_two_in_the_place_of_one(theirs, mine, saved):
    form = sent(began(people="a"), {"people": theirs}, people=mine)
    assert (None if form.summary_errors else "".join(form.people.data)) == saved


def test_a_field_that_has_come_since_keeps_what_is_stored():
    class Longer(Plan):
        more = MultiCheckboxField("Fler", choices={"d": "D"})

    form = sent(began(rows="a"), {"rows": "a", "more": "d"}, "b", kind=Longer)
    assert (form.rows.data, form.more.data) == (["b"], ["d"])


def test_a_suggestion_that_was_left_alone_is_saved_although_the_next_one_is_another():
    posted = MultiDict({"version": Plan(None, people=["a"]).version.token, "people": "a"})
    assert Plan(posted, people=["b"]).people.data == ["a"]
