"""When a meeting begins and ends: past midnight, over several days."""

from datetime import date, time

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.hours import Hours, minutes_between

DAY, NEXT = date(2017, 2, 24), date(2017, 2, 25)


@pytest.mark.parametrize(
    ("starts_at", "ends_at", "ends_on", "text", "minutes"),
    [
        (time(9), time(15), None, "kl. 09.00–15.00", 360),
        (time(9), time(9, 1), DAY, "kl. 09.00–09.01", 1),
        (time(18), time(1, 30), None, "kl. 18.00–01.30 nästa dag", 450),
        (time(18), time(0), NEXT, "kl. 18.00–00.00 nästa dag", 360),
        (time(10), time(15), NEXT, "kl. 10.00 till lördag den 25 februari kl. 15.00", 1740),
        (time(13), time(12), NEXT, "kl. 13.00 till lördag den 25 februari kl. 12.00", 1380),
    ],
)
def test_hours_give_the_expected_text_and_length(starts_at, ends_at, ends_on, text, minutes):
    hours = Hours.of(DAY, starts_at, ends_at, ends_on)

    assert (hours.text, hours.minutes) == (text, minutes)
    assert hours.several_days is ("till" in text)
    assert hours.other_day == (NEXT if "till" in text else None)


@pytest.mark.parametrize(
    ("ends_at", "ends_on", "field"),
    [
        (time(8, 59), None, "ends_at"),
        (time(9), None, "ends_at"),
        (time(12), date(2017, 2, 23), "ends_on"),
        (time(12), date(2017, 3, 24), "ends_on"),
    ],
)
def test_a_meeting_that_ends_before_it_begins_or_much_later_is_refused(ends_at, ends_on, field):
    with pytest.raises(DomainError) as refusal:
        Hours.of(DAY, time(9), ends_at, ends_on)

    assert refusal.value.field == field


def test_a_time_just_before_another_is_not_the_night_after():
    assert minutes_between(time(9), time(10)) == 60
    assert minutes_between(time(23), time(0, 30)) == 90
    assert minutes_between(time(9), time(8)) is None


@pytest.mark.parametrize(
    ("first", "last", "words"),
    [
        ((2016, 11, 18), (2016, 11, 18), "18 november 2016"),
        ((2016, 11, 18), (2016, 11, 19), "18–19 november 2016"),
        ((2016, 11, 30), (2016, 12, 1), "30 november–1 december 2016"),
        ((2016, 12, 31), (2017, 1, 1), "31 december 2016–1 januari 2017"),
    ],
)
def test_date_range_of_a_meeting_is_formatted(first, last, words):
    hours = Hours(date(*first), time(9), time(15), date(*last) if last != first else None)

    assert hours.dates_in_words == words
