"""Two writers' answers: put together, or shown side by side; and rows that are moved."""

import pytest
from werkzeug.datastructures import MultiDict

from app.funding.applications.domain.call_form import TailoredForm, find_section
from app.funding.applications.domain.concurrent_edits import build_conflict_rows, compute_fingerprints, merge_answers
from app.funding.applications.forms.rows import apply_row_action
from app.funding.applying.domain.receipt import shorten_municipality_name

NEED, INITIATIVE = (find_section(TailoredForm(1), "need"), find_section(TailoredForm(1), "initiative"))
PURPOSE, BUDGET = find_section(TailoredForm(1), "purpose"), find_section(TailoredForm(1), "budget")


@pytest.mark.parametrize(
    ("before", "mine", "theirs", "answers", "disputed"),
    [
        ({"need": "a"}, {"need": "b"}, {"need": "a"}, {"need": "b"}, ()),
        ({"need": "a"}, {"need": "a"}, {"need": "b"}, {"need": "b"}, ()),
        ({"need": "a"}, {"need": "b"}, {"need": "b"}, {"need": "b"}, ()),
        ({"need": "a"}, {"need": "b"}, {"need": "c"}, {"need": "b"}, ("need",)),
        ({}, {}, {"need": "b"}, {"need": "b"}, ()),
        ({}, {"need": "a"}, {"analysis": "b"}, {"need": "a", "analysis": "b"}, ()),
        ({"need": "a"}, {}, {"need": "b"}, {}, ("need",)),
        ({"need": "a"}, {"need": "a"}, {}, {}, ()),
    ],
)
def test_field_changed_by_one_writer_merges_without_conflict(before, mine, theirs, answers, disputed):
    merged = merge_answers(NEED, mine, theirs, compute_fingerprints(before))

    assert (merged.answers, merged.disputed) == (answers, disputed)


def test_without_fingerprints_everything_that_differs_is_asked_about():
    merged = merge_answers(NEED, {"need": "a", "analysis": "x"}, {"need": "b", "analysis": "x"}, None)

    assert merged.disputed == ("need",)


def show_conflict(page, mine, theirs):
    merged = merge_answers(page, mine, theirs, None)
    return build_conflict_rows(page, merged, mine, theirs)


def test_both_texts_can_be_typed_again():
    mine = {"starts_on": "2017-04-03", "municipalities": ["Norsjö", "Skellefteå"], "kind": "new"}
    theirs = {"starts_on": "2018-04-03", "municipalities": ["Norsjö"], "kind": "esf"}

    assert [(name, own_text, other) for name, _, own_text, other in show_conflict(INITIATIVE, mine, theirs)] == [
        ("kind", "Ny insats", "Medfinansiering av ett ESF-projekt"),
        ("municipalities", "Norsjö\nSkellefteå", "Norsjö"),
        ("starts_on", "2017-04-03", "2018-04-03"),
    ]
    assert show_conflict(INITIATIVE, {"starts_on": "2017-04-03"}, {})[0][2:] == ("2017-04-03", "")
    assert show_conflict(INITIATIVE, {}, {"municipalities": ["Norsjö"]})[0][2:] == ("", "Norsjö")


def test_a_disputed_budget_is_shown_as_two_whole_versions():
    cost = {"category": "staff", "text": "Lön", "financier": "association"}
    mine = {"periods": ["2027"], "costs": [cost | {"amounts": {"2027": 10_050}}], "applied": {"2027": 100}}
    theirs = {"financing": [{"financier": "Norsjö", "form": "cash", "ore": 0}]}

    [(name, _, own_text, other)] = show_conflict(BUDGET, mine, theirs)

    assert name == ""
    assert own_text.replace("\xa0", " ").split("\n\n") == [
        "Perioder:\n2027",
        "Kostnader:\nPersonal, Lön, Förbundet, 2027: 100,50 kr",
        "Söks av förbundet:\n2027: 1 kr",
    ]
    assert other.replace("\xa0", " ") == "Finansiering:\nNorsjö, Kontanta medel, 0 kr"


@pytest.mark.parametrize(
    ("before", "mine", "theirs", "answers"),
    [
        ({"applied": 1}, {"applied": 1}, {"applied": 2}, {"applied": 2}),
        ({"applied": 1}, {"applied": 2}, {"applied": 1}, {"applied": 2}),
        ({"applied": 1}, {"applied": 2}, {"applied": 2}, {"applied": 2}),
    ],
)
def test_budget_changed_by_one_writer_merges_without_conflict(before, mine, theirs, answers):
    assert merge_answers(BUDGET, mine, theirs, compute_fingerprints(before)).answers == answers


@pytest.mark.parametrize(
    ("kommun", "place"),
    [
        ("Norsjö kommun", "Norsjö"),
        ("Älvsbyns kommun", "Älvsbyn"),
        ("Borås stad", "Borås"),
        ("Bollnäs kommun", "Bollnäs"),
        ("Degerfors kommun", "Degerfors"),
        ("Grums kommun", "Grums"),
        ("Skellefteå", "Skellefteå"),
        ("Kiruna Lapplands", "Kiruna Lapplands"),
    ],
)
def test_a_kommun_is_known_by_its_place(kommun, place):
    assert shorten_municipality_name(kommun) == place


POSTED = MultiDict([("seen", "x"), ("goals-0-goal", "a"), ("goals-3-goal", "b"), ("goals-3-indicator", "i")])


@pytest.mark.parametrize(
    ("act", "rows"),
    [
        ("goals:add", [("goals-0-goal", "a"), ("goals-1-goal", "b"), ("goals-1-indicator", "i")]),
        ("goals:up:1", [("goals-0-goal", "b"), ("goals-0-indicator", "i"), ("goals-1-goal", "a")]),
        ("goals:up:0", [("goals-0-goal", "a"), ("goals-1-goal", "b"), ("goals-1-indicator", "i")]),
        ("goals:remove:0", [("goals-0-goal", "b"), ("goals-0-indicator", "i")]),
    ],
)
def test_rows_move_with_all_that_was_typed_in_them(act, rows):
    moved = apply_row_action(POSTED, act, ["goals"])

    assert sorted((k, v) for k, v in moved.items() if k != "goals-2-new") == sorted([("seen", "x"), *rows])


@pytest.mark.parametrize("act", ["", "save", "risks:add", "goals:up:2", "goals:fly:0", "goals:up:"])
def test_other_acts_are_not_about_rows(act):
    assert apply_row_action(POSTED, act, ["goals"]) is None


GOALS = find_section(TailoredForm(1), "goals")


def table(rows: str) -> dict:
    """Return rows of two columns, written "ab cd"; a hyphen is an empty cell."""
    cells = (zip(("goal", "target"), row, strict=True) for row in rows.split())
    return {"goals": [{name: cell for name, cell in row if cell != "-"} for row in cells]}


@pytest.mark.parametrize(
    ("mine", "theirs", "saved"),
    [
        ("ab cd", "cd ef", "cd ef"),
        ("xb cd", "ab cd", "xb cd"),
        ("xb cd", "ay cd", None),
        ("xb cd", "ab c-", None),
        ("xb cd", "ab cd ef", None),
        ("xb cd", "yb cd", None),
        ("xb cd", "cd ab", None),
        ("xb cd", "cd", None),
        ("xb cd", "ef ab cd", None),
        ("ab cd ef", "ab cd gh", None),
    ],
)
def test_a_table_is_saved_only_as_one_person_wrote_it(mine, theirs, saved):
    merged = merge_answers(GOALS, table(mine), table(theirs), compute_fingerprints(table("ab cd")))
    assert (None if merged.disputed else merged.answers) == (saved and table(saved))


def test_a_disputed_table_is_shown_as_two_whole_versions():
    mine, theirs = table("xb cd"), table("ab zd")
    merged = merge_answers(GOALS, mine, theirs, compute_fingerprints(table("ab cd")))
    [(_, _, own_text, other)] = build_conflict_rows(GOALS, merged, mine, theirs)
    assert (own_text.splitlines()[1:], other.splitlines()[1:]) == (["x, b", "c, d"], ["a, b", "z, d"])


@pytest.mark.parametrize(
    ("page", "before", "mine", "theirs"),
    [
        (BUDGET, {"costs": [1], "applied": 1}, {"costs": [2]}, {"applied": 2}),
        (find_section(TailoredForm(1), "target_group"), {"women": 1, "men": 1}, {"women": 2}, {"men": 2}),
    ],
)
def test_the_numbers_of_a_page_are_one_value(page, before, mine, theirs):
    merged = merge_answers(page, before | mine, before | theirs, compute_fingerprints(before))
    assert merged.answers == before | mine
    assert set(merged.disputed) >= set(before)


def test_disputed_numbers_are_shown_as_two_whole_versions():
    page = find_section(TailoredForm(1), "target_group")

    [(_, _, mine, theirs)] = show_conflict(page, {"women": 12, "men": 0}, {"women": 15})

    assert (mine, theirs) == ("Antal kvinnor: 12\nAntal män: 0", "Antal kvinnor: 15")
