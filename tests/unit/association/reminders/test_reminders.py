"""When reminders are due, and when the office is notified of new arrivals."""

from datetime import date, datetime, timedelta

import pytest

from app.association.reminders.domain import ReminderPlan, is_digest_due

ASKED, DUE = date(2017, 2, 15), date(2017, 3, 1)
BEFORE, AFTER = date(2017, 2, 26), date(2017, 3, 3)
DAYS = (-3, 2)


def due(today: date, last: date | None = None, since: date = ASKED) -> bool:
    return ReminderPlan(DAYS, since, DUE, last).is_due(today)


@pytest.mark.parametrize(
    ("today", "last", "reminded"),
    [
        (date(2017, 2, 25), None, False),
        (BEFORE, None, True),
        (date(2017, 2, 27), BEFORE, False),
        (DUE, BEFORE, False),
        (AFTER, BEFORE, True),
        (date(2017, 3, 4), AFTER, False),
        (date(2017, 3, 6), BEFORE, True),  # after a weekend when nothing was sent
        (date(2017, 3, 11), BEFORE, False),  # forgotten for too long: the office decides
    ],
)
def test_each_planned_day_reminds_once(today, last, reminded):
    assert due(today, last) is reminded


def test_no_reminder_right_after_the_request_or_a_manual_reminder():
    assert not due(BEFORE, since=BEFORE)
    assert not due(AFTER, last=DUE)


def test_next_reminder_day_is_a_working_day():
    def coming(today, last=None):
        return ReminderPlan(DAYS, ASKED, DUE, last).find_next_day(today)

    assert coming(ASKED) == date(2017, 2, 27)  # the 26th is a Sunday
    assert coming(BEFORE) == date(2017, 2, 27)
    assert coming(DUE, last=date(2017, 2, 27)) == AFTER
    assert coming(AFTER, last=AFTER) is None


def test_urgent_reminders_go_on_days_off_and_on_consecutive_days():
    monday = BEFORE + timedelta(days=1)

    def coming(last):
        return ReminderPlan((-3, -2), ASKED, DUE, last, is_urgent=True).find_next_day(BEFORE)

    assert [coming(last) for last in (None, BEFORE, monday)] == [BEFORE, monday, None]


def test_arrivals_close_in_time_are_batched_into_one_notification():
    noon = datetime(2017, 2, 15, 12)  # noqa: DTZ001 -- only differences count

    def at(minutes):
        return noon + timedelta(minutes=minutes)

    assert not is_digest_due([noon, at(8)], at(12))
    assert is_digest_due([noon, at(8)], at(18))
    assert is_digest_due([noon, *(at(minute) for minute in range(5, 40, 5))], at(40))
