"""Change marks for what has changed since a reader last read the papers."""

from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.meetings.reader.domain.read_state import (
    compute_digests,
    describe_changes_since_read,
    may_be_cleared,
    may_keep_offline,
)

FACTS = {
    "heading": "Val av justerare",
    "presenter": "Maj Lindell",
    "text": "Två ledamöter justerar.",
    "proposal": ["utse Kent Arvidsson"],
    "annexes": [("Underlag", "a" * 64)],
}


def build_digests(**values):
    return {"7": compute_digests(**{**FACTS, **values})}


def test_nothing_is_said_the_first_time():
    assert describe_changes_since_read(None, build_digests()) == {}


def test_the_same_again_says_nothing():
    assert describe_changes_since_read(build_digests(), build_digests()) == {}


def test_an_item_that_was_not_there_is_new():
    assert describe_changes_since_read({}, build_digests()) == {"7": "Nytt sedan du läste"}


def test_removed_item_is_not_reported():
    assert describe_changes_since_read(build_digests(), {}) == {}


@pytest.mark.parametrize(
    ("part", "value", "word"),
    [
        ("heading", "Val", "rubriken"),
        ("presenter", "", "föredraganden"),
        ("text", "Tre justerar.", "bakgrunden"),
        ("proposal", ["utse Mia Brolin"], "förslaget till beslut"),
        ("annexes", [("Underlag", "b" * 64)], "bilagorna"),
    ],
)
def test_each_changed_part_is_named(part, value, word):
    assert describe_changes_since_read(build_digests(), build_digests(**{part: value})) == {
        "7": f"Ändrat sedan du läste: {word}"
    }


def test_several_parts_make_one_sentence():
    now = build_digests(heading="Val", text="Nytt.", annexes=[])

    assert describe_changes_since_read(build_digests(), now) == {
        "7": "Ändrat sedan du läste: rubriken, bakgrunden och bilagorna"
    }


def test_a_part_that_was_not_known_when_it_was_read_counts_as_changed():
    before = {"7": {"heading": build_digests()["7"]["heading"]}}

    assert "bilagorna" in describe_changes_since_read(before, build_digests())["7"]


def test_release_1_background_digest_does_not_count_as_a_change():
    before = {part: value for part, value in build_digests()["7"].items() if part != "text"}

    assert describe_changes_since_read({"7": before | {"background": "0" * 16}}, build_digests()) == {}


@given(st.lists(st.text(), max_size=4), st.lists(st.text(), max_size=4))
def test_two_proposals_are_the_same_only_when_every_clause_is(proposal, other):
    change_marks = describe_changes_since_read(build_digests(proposal=proposal), build_digests(proposal=other))

    assert bool(change_marks) is (proposal != other)


def test_papers_are_kept_on_the_device_until_the_day_has_ended():
    day = date(2017, 2, 24)

    assert may_keep_offline(day, day)
    assert not may_keep_offline(day, date(2017, 2, 25))


def test_a_browser_may_clear_what_nobody_opens_for_seven_days():
    assert may_be_cleared(date(2017, 2, 24), date(2017, 2, 17))
    assert not may_be_cleared(date(2017, 2, 24), date(2017, 2, 18))
