"""The field for running text takes the posted words with the look of the posted tree."""

import json

import pytest
from werkzeug.datastructures import MultiDict

from app.kernel.http import forms
from app.kernel.text.rich.editor_tree import build_tree
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText

OLDER = RichText("**Hela** planen\n- Ett", notation=Notation.MARKED)
BOLD = {"stycke": "Hela planen", "utseende": [{"fran": 0, "till": 4, "fet": True}]}


class TextForm(forms.EditForm):
    text = forms.RichTextField("Text", limit=500)


@pytest.fixture(autouse=True)
def request_context(app):
    with app.test_request_context():
        yield


def open_form(stored, version=1):
    form = TextForm(data={"text": stored, "version": version}, meta={"csrf": False})
    return {"text": form.text._value(), "text-tree": form.text.tree, "version": form.version.token}


def post(values, stored, version=1):
    data = {"text": stored, "version": version}
    form = TextForm(MultiDict(values), data=data, meta={"csrf": False})
    form.validate()
    return form


def test_older_text_is_shown_as_words_and_converted_only_when_changed():
    page = open_form(OLDER)
    assert page["text"] == "Hela planen\n• Ett"
    assert post(page, OLDER).text.data is OLDER

    changed = post(page | {"text": "Hela planen\r\n- 120 000 kr\r\n• Ett"}, OLDER).text.data
    assert changed.own_blocks == [BOLD, {"stycke": "- 120 000 kr"}, {"punkt": "Ett"}]


def test_a_change_of_look_alone_is_a_change_when_two_people_write():
    plain, bold = RichText("Hela planen"), RichText.from_blocks([BOLD])
    page = open_form(plain)
    untouched = post(page, bold, version=2)
    assert (untouched.text.data, untouched.expected_version) == (bold, 2)

    made_bold = post(page | {"text-tree": json.dumps(build_tree([BOLD]))}, OLDER, version=2)
    assert (made_bold.text.data, made_bold.expected_version) == (bold, 1)


@pytest.mark.parametrize(
    ("words", "tree"),
    [
        ("a" * 501, ""),
        ("\t".join("a" * 31), ""),
        ("Ord", "{"),
        ("Ord", "[" * 100_000),
        ("Ord", '{"type": "doc", "content": [{"type": "image"}]}'),
    ],
    ids=["long", "wide", "no JSON", "deep", "unknown node"],
)
def test_what_is_too_large_or_unreadable_is_refused_with_the_words_kept(words, tree):
    form = post({"text": words, "text-tree": tree}, OLDER)
    assert len(form.text.errors) == 1
    assert form.text._value() == words
