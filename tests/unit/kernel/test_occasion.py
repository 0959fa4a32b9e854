"""A day that says which of its meetings is meant."""

from __future__ import annotations

import copy
from datetime import date, timedelta
from functools import lru_cache

import pytest

from app.kernel import ui
from app.kernel.occasion import Occasion, address_of, number_in_day


def test_it_is_a_date_that_knows_its_address():
    second = Occasion.read("2017-02-24-2")

    assert second == date(2017, 2, 24)
    assert (second.address, second.text) == ("2017-02-24-2", "2017-02-24 (2)")
    assert ui.short_date(second) == "fre 24 feb 2017 (2)"
    assert address_of(date(2017, 2, 24)) == address_of(Occasion(2017, 2, 24)) == "2017-02-24"
    assert second + timedelta(days=1) == date(2017, 2, 25)
    assert copy.copy(second) == second


def test_two_meetings_of_a_day_are_told_apart_as_keys():
    first, second = Occasion.read("2017-02-24"), Occasion.read("2017-02-24-2")
    remembered = lru_cache(address_of)

    assert first != second
    assert first == Occasion.read("2017-02-24")
    assert [remembered(first), remembered(second)] == ["2017-02-24", "2017-02-24-2"]


@pytest.mark.parametrize(
    ("address", "number"),
    [("2017-02-24", 1), ("2017-02-24-lsg", 1), ("2017-02-24-lsg2", 1), ("2017-02-24-lsg-3", 3)],
)
def test_only_the_later_ones_have_a_number(address, number):
    occasion = Occasion.read(address)

    assert occasion.number == number
    assert number_in_day(occasion) == (f" ({number})" if number > 1 else "")


def test_a_day_that_does_not_exist_is_refused():
    with pytest.raises(ValueError, match="month"):
        Occasion.read("2017-13-24")
