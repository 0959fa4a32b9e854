"""Two people's changes to the same text."""

import pytest

from app.meetings.review.domain.merging import iter_possible_originals, merge_lines, merge_words


@pytest.mark.parametrize(
    ("original", "one", "other", "merged"),
    [
        ("Vi åker tåg. Bo bokar.", "Vi åker buss. Bo bokar.", "Vi åker tåg. Ada bokar.", "Vi åker buss. Ada bokar."),
        ("Vi åker tåg.", "Vi åker buss.", "Vi åker tåg. Bo bokar.", "Vi åker buss. Bo bokar."),
        ("Vi åker tåg.", "Vi åker buss.", "Vi åker buss.", "Vi åker buss."),
        ("Ett", "Ett|Två", "Ett|Tre", "Ett|Två|Tre"),
        ("Ett|Två", "Ett", "Ett|Två|Tre", "Ett|Tre"),
        ("2017\t90\tkr\tHyra", "2017\t95\tkr\tHyra", "2017\t90\tkr\tEl", "2017\t95\tkr\tEl"),
        ("Vi åker tåg.", "Vi åker buss.", "Vi åker bil.", None),
        ("Högst 1 200 000 kr", "Högst 2 200 000 kr", "Högst 1 200 500 kr", None),
        ("ge Bo högst 5 kr|ge Ada högst 5 kr", "ge Ada högst 5 kr", "ge Bo högst 9 kr|ge Ada högst 5 kr", None),
        ("Ett", "Två|Tre", "Fyra|Fem", None),
    ],
)
def test_both_changes_apply_unless_they_touch_the_same_words(original, one, other, merged):
    assert merge_lines(original.split("|"), one.split("|"), other.split("|")) == (merged and merged.split("|"))


def test_a_very_long_line_counts_as_changed_in_full():
    middle = " ord" * 1000
    original, edited = f"Först{middle} sist", f"Början{middle} sist"

    assert merge_words(original, edited, original) == edited
    assert merge_words(original, edited, f"Först{middle} slut") is None


@pytest.mark.parametrize(("differences", "guesses"), [(8, 256), (9, 0)])
def test_no_original_is_guessed_for_lines_that_differ_in_too_many_places(differences, guesses):
    one = " ".join(f"tåg dag{number}" for number in range(differences))
    assert len(set(iter_possible_originals(one, one.replace("tåg", "buss")))) == guesses
