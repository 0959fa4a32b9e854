"""A day that says which of its meetings is meant."""

import copy
from datetime import date, timedelta
from functools import lru_cache

import pytest

from app.kernel.core.days import MeetingDate, date_slug, format_meeting_number
from app.kernel.http import ui


def test_meeting_date_is_a_date_with_a_slug():
    second = MeetingDate.from_slug("2017-02-24-2")

    assert second == date(2017, 2, 24)
    assert (second.slug, second.text) == ("2017-02-24-2", "2017-02-24 (2)")
    assert ui.long_date(second) == "24 februari 2017 (2)"
    assert date_slug(date(2017, 2, 24)) == date_slug(MeetingDate(2017, 2, 24)) == "2017-02-24"
    assert second + timedelta(days=1) == date(2017, 2, 25)
    assert copy.copy(second) == second


def test_two_meetings_on_one_day_are_distinct_keys():
    first, second = MeetingDate.from_slug("2017-02-24"), MeetingDate.from_slug("2017-02-24-2")
    cached_slug = lru_cache(date_slug)

    assert first != second
    assert first == MeetingDate.from_slug("2017-02-24")
    assert [cached_slug(first), cached_slug(second)] == ["2017-02-24", "2017-02-24-2"]


@pytest.mark.parametrize(
    ("address", "number"), [("2017-02-24", 1), ("2017-02-24-lsg", 1), ("2017-02-24-lsg2", 1), ("2017-02-24-lsg-3", 3)]
)
def test_only_the_later_ones_have_a_number(address, number):
    occasion = MeetingDate.from_slug(address)

    assert occasion.number == number
    assert format_meeting_number(occasion) == (f" ({number})" if number > 1 else "")


def test_a_day_that_does_not_exist_is_refused():
    with pytest.raises(ValueError, match="month"):
        MeetingDate.from_slug("2017-13-24")
