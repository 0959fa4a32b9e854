"""Days, numbers and lists in Swedish sentences."""

from datetime import UTC, date, datetime

import pytest

from app.kernel.text import swedish


@pytest.mark.parametrize(("words", "expected"), [("", ""), ("A", "A"), ("AB", "A och B"), ("ABC", "A, B och C")])
def test_the_last_of_a_list_comes_after_och(words, expected):
    assert swedish.join_words(iter(words)) == expected


def test_only_one_is_written_as_a_word():
    written = [swedish.pluralize(number, "ett brev", "brev") for number in (0, 1, 2)]

    assert written == ["0 brev", "ett brev", "2 brev"]


def test_days_and_moments_are_swedish():
    assert swedish.format_day(date(2017, 5, 1)) == "1 maj 2017"
    assert swedish.format_datetime(datetime(2017, 6, 30, 22, 5, tzinfo=UTC)) == "2017-07-01 kl. 00.05"
