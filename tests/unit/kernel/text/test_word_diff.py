"""Which words differ between two versions of a text."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.kernel.text.word_diff import TextPiece, diff_words


def test_the_changed_words_are_marked_on_both_sides():
    left, right = diff_words("Sjuttio män och tio kvinnor", "Nio män och tio kvinnor")
    assert left == (TextPiece("Sjuttio", changed=True), TextPiece(" män och tio kvinnor"))
    assert right == (TextPiece("Nio", changed=True), TextPiece(" män och tio kvinnor"))


def test_what_is_only_added_is_marked_on_the_right():
    left, right = diff_words("Tio män", "Tio män och kvinnor")
    assert left == (TextPiece("Tio män"),)
    assert right == (TextPiece("Tio män"), TextPiece(" och kvinnor", changed=True))


@pytest.mark.parametrize(
    ("before", "after", "left", "right"),
    [
        ("", "Nytt", (), (TextPiece("Nytt", changed=True),)),
        ("Gammalt", "", (TextPiece("Gammalt", changed=True),), ()),
        ("", "", (), ()),
    ],
)
def test_what_was_empty_is_new_as_a_whole(before, after, left, right):
    assert diff_words(before, after) == (left, right)


def test_very_long_texts_are_shown_whole():
    before, after = "a " * 3_000, "b " * 3_000
    assert diff_words(before, after) == ((TextPiece(before, changed=True),), (TextPiece(after, changed=True),))


@given(st.text(max_size=60), st.text(max_size=60))
def test_no_letter_is_lost(before, after):
    left, right = diff_words(before, after)
    assert "".join(part.text for part in left) == before
    assert "".join(part.text for part in right) == after
