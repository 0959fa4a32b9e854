"""What an older page saves: amounts, rows, ticks and fields that it never had (ADR 50)."""

import pytest
from flask import Flask
from werkzeug.datastructures import MultiDict
from wtforms import FieldList, Form, FormField, HiddenField

from app.kernel.http.forms import InlineConflictForm, MultiCheckboxField, TextField, WholeNumberField


class Plan(InlineConflictForm):
    class Meta(InlineConflictForm.Meta):
        csrf = False

    rows = FieldList(TextField("Rad"), "Rader")
    people = MultiCheckboxField("Vilka", choices=dict(zip("abc", "ABC", strict=True)))


@pytest.fixture(autouse=True)
def context():
    with Flask("merging").app_context():
        yield


def submit_form(version: str, stored: dict, rows: str = "", people: str = "", form_class=Plan) -> Plan:
    posted = [(f"rows-{index}", row) for index, row in enumerate(rows)]
    posted += [("version", version), *(("people", person) for person in people)]
    form = form_class(MultiDict(posted), data={name: list(letters) for name, letters in stored.items()})
    form.validate()
    return form


def get_version_token(**stored: str) -> str:
    return Plan(None, data={name: list(letters) for name, letters in stored.items()}).version.token


@pytest.mark.parametrize(
    ("theirs", "mine", "saved"),
    [
        ("xbc", "xbc", "xbc"),
        ("cab", "abc", "cab"),
        ("abc", "ca", "ca"),
        ("xbc", "ayc", None),
        ("xbc", "xyc", None),
        ("xbc", "abcd", None),
        ("abcd", "xbc", None),
        ("abcd", "abce", None),
        ("abxc", "ybc", None),
        ("xbc", "ybc", None),
        ("bac", "abx", None),
        ("abx", "bac", None),
        ("bc", "abx", None),
        ("bcd", "xbc", None),
    ],
)
def test_a_list_is_saved_only_as_one_person_wrote_it(theirs, mine, saved):
    form = submit_form(get_version_token(rows="abc"), {"rows": theirs}, mine)
    assert (None if form.summary_errors else "".join(form.rows.data)) == saved


def test_a_list_that_both_changed_is_asked_about_once():
    form = submit_form(get_version_token(rows="abc"), {"rows": "xbz"}, "ybc")
    assert not form.validate()
    assert form.summary_errors[0][1].startswith("”Rader” har ändrats till ”x\nb\nz”")
    again = submit_form(form.version.token, {"rows": "xbz"}, "".join(form.rows.data))
    assert (again.summary_errors, again.rows.data) == ([], list("ybc"))


def test_the_stored_rows_are_shown_to_somebody_who_removed_them_all():
    form = submit_form(get_version_token(rows="a"), {"rows": "x"})
    assert form.summary_errors[0][1].startswith("”Rader” har ändrats till ”x”")


@pytest.mark.parametrize(
    ("theirs", "mine", "saved"),
    [("ab", "a", "ab"), ("a", "c", "c"), ("ab", "ac", None), ("", "ac", None), ("b", "c", None)],
)
def test_ticks_are_one_value(theirs, mine, saved):
    form = submit_form(get_version_token(people="a"), {"people": theirs}, people=mine)
    assert (None if form.summary_errors else "".join(form.people.data)) == saved


def test_a_field_that_has_come_since_keeps_what_is_stored():
    class Longer(Plan):
        more = MultiCheckboxField("Fler", choices={"d": "D"})

    form = submit_form(get_version_token(rows="a"), {"rows": "a", "more": "d"}, "b", form_class=Longer)
    assert (form.rows.data, form.more.data) == (["b"], ["d"])


def test_a_suggestion_that_was_left_alone_is_saved_although_the_next_one_is_another():
    posted = MultiDict({"version": Plan(None, people=["a"]).version.token, "people": "a"})
    assert Plan(posted, people=["b"]).people.data == ["a"]


class Ballot(InlineConflictForm):
    class Meta(InlineConflictForm.Meta):
        csrf = False

    meaning = TextField("Ja betyder")
    yes = WholeNumberField("Ja")
    no = WholeNumberField("Nej")


VOTE = {"meaning": "bifall", "yes": 3, "no": 2}


@pytest.mark.parametrize(
    ("declared", "theirs", "mine", "saved"),
    [
        ({}, {"yes": 2}, {"no": 1}, None),
        ({}, {"yes": 2, "no": 3}, {"yes": 2}, ("bifall", 2, 3)),
        ({}, {"yes": 2}, {"yes": 2, "no": 3}, ("bifall", 2, 3)),
        ({}, {"meaning": "avslag"}, {"yes": 2, "no": 3}, ("avslag", 2, 3)),
        ({"inseparable": True}, {"meaning": "avslag"}, {"yes": 2, "no": 3}, None),
        ({"inseparable": True}, {"meaning": "avslag"}, {}, ("avslag", 3, 2)),
        ({"linked_prefixes": ("meaning",)}, {"meaning": "avslag"}, {"yes": 2}, None),
        ({"has_independent_values": True}, {"yes": 2}, {"no": 1}, ("bifall", 2, 1)),
    ],
)
def test_numbers_are_one_value_unless_the_form_says_otherwise(declared, theirs, mine, saved):
    posted = {name: str(value) for name, value in (VOTE | mine).items()}
    posted["version"] = Ballot(None, data=VOTE).version.token

    form = Ballot.with_fields(declared, MultiDict(posted), data=VOTE | theirs)

    merged = (form.meaning.data, form.yes.data, form.no.data)
    assert (merged if form.validate() else None) == saved


class PersonRow(Form):
    person = HiddenField()
    mode = TextField("Deltar")
    reason = TextField("Skäl")


class Roster(InlineConflictForm):
    class Meta(InlineConflictForm.Meta):
        csrf = False

    has_independent_values = True
    people = FieldList(FormField(PersonRow), "Närvaro")


def roster_rows(rows: str) -> list[dict[str, str]]:
    return [dict(zip(("person", "mode", "reason"), row, strict=True)) for row in rows.split()]


@pytest.mark.parametrize(
    ("theirs", "mine", "saved"),
    [
        ("1xb 2cd", "1ab 2cy", "1xb 2cy"),
        ("1xb 2cd", "1ay 2cd", None),
        ("3ab 2cd", "1ab 2cy", None),
        ("2cd 1ab", "1ab 2cy", None),
    ],
)
def test_independent_rows_are_merged_whole_and_only_under_the_same_id(theirs, mine, saved):
    posted = {"version": Roster(None, data={"people": roster_rows("1ab 2cd")}).version.token}
    for index, row in enumerate(roster_rows(mine)):
        posted |= {f"people-{index}-{name}": value for name, value in row.items()}

    form = Roster(MultiDict(posted), data={"people": roster_rows(theirs)})

    assert (form.people.data if form.validate() else None) == (saved and roster_rows(saved))
