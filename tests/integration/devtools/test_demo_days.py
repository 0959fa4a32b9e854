"""The demonstration's meetings are held on days when people work, whenever it is loaded."""

from datetime import date, datetime, timedelta
from itertools import pairwise
from unittest.mock import MagicMock

import pytest

from app.devtools.demo import frozen_on, skipping_days_off
from app.devtools.demo.plans import MEETINGS, fit_running_grant, load_application_plans, load_visitor_plans
from app.devtools.demo.play import Player
from app.devtools.demo.recess import assign_budgets, fit_to_year
from app.devtools.seed_applications import build_answers
from app.kernel.core.clock import STOCKHOLM, local_now
from app.kernel.core.days import is_day_off


@pytest.mark.parametrize("today", ["2026-12-23", "2018-01-06", "2018-04-13", "2019-07-05"])
def test_every_meeting_but_todays_has_a_working_day_of_its_own(clock, today):
    clock.stop(f"{today}T12:00")
    player = Player(MagicMock())

    days = [player.next_day(meeting.days) for meeting in MEETINGS]

    assert days == sorted(set(days))
    assert not [day for day in days if is_day_off(day) and day != date.fromisoformat(today)]
    assert max(days) - min(days) > timedelta(days=365)


def test_on_any_day_the_board_meets_weeks_apart_and_only_near_meetings_fall_in_july(clock):
    for today in (date(2027, 1, 1) + timedelta(days=days) for days in range(366)):
        clock.stop(f"{today}T12:00")
        player = Player(MagicMock())

        meetings = fit_to_year(MEETINGS, local_now())
        days = {meeting: player.next_day(meeting.days + meeting.moved_by) for meeting in meetings}

        board_days = [day for meeting, day in days.items() if not meeting.is_presidium]
        assert min(later - earlier for earlier, later in pairwise(board_days)) >= timedelta(days=21), today
        assert list(days.values()) == sorted(set(days.values())), today
        assert [day for day in days.values() if day.month == 7 and abs(day - today).days > 40] == [], today
        assert len(days) > len(board_days)


def list_noons(years):
    first = datetime(2027, 1, 1, 12, tzinfo=STOCKHOLM)
    return [first + timedelta(days=days) for days in range(366 * years)]


def test_history_keeps_to_working_days_and_to_its_order(clock):
    clock.stop("2031-01-01T12:00")
    moments = []
    with skipping_days_off():
        for noon in list_noons(years=3):
            for hour in (8, 14):
                with frozen_on(noon.date(), hour):
                    moments.append(local_now())

    assert moments == sorted(moments)
    assert [moment for moment in moments if is_day_off(moment.date())] == []


def test_todays_meeting_has_begun_at_any_hour():
    for hour in range(24):
        now = datetime(2027, 1, 2, hour, 1, tzinfo=STOCKHOLM)

        (todays,) = (meeting for meeting in fit_to_year(MEETINGS, now) if meeting.days == 0)

        assert todays.starts_at < now.time()


def test_a_budget_is_adopted_at_a_meeting_unless_it_precedes_them_all():
    for now in list_noons(years=3):
        today = now.date()
        meetings = assign_budgets(fit_to_year(MEETINGS, now), today)

        days = {meeting: today + timedelta(days=meeting.days + meeting.moved_by) for meeting in meetings}
        adopted_on = {meeting.budget_year: day for meeting, day in days.items() if meeting.budget_year}
        for year, day in adopted_on.items():
            assert date(year - 1, 6, 1) <= day < min(today, date(year - 1, 12, 1)), today
        assert today.year in adopted_on or min(days.values()) >= date(today.year - 1, 12, 1), today
        assert today.year + 1 in adopted_on or today < date(today.year, 11, 30), today


def test_on_any_day_a_grant_has_been_running_for_months():
    plan = load_application_plans(date(2027, 1, 1))["stegen"]
    for now in list_noons(years=1)[:365]:
        today = now.date()
        (meeting,) = (each for each in fit_to_year(MEETINGS, now) if "stegen" in each.applications)

        seed = fit_running_grant(plan, today).seed

        decided_on = today + timedelta(days=meeting.days + meeting.moved_by)
        assert decided_on < seed.starts_on < today - timedelta(days=100) < today < seed.ends_on, today
        assert [year for year, _ in seed.kronor] == list(range(seed.starts_on.year, seed.ends_on.year + 1)), today


def test_no_application_gives_one_answer_to_several_questions():
    plans = load_visitor_plans(date(2027, 1, 2))
    del plans["vaxtplats"]  # only the crowded version plays it

    for key, plan in plans.items():
        answers = build_answers(plan.seed)
        texts = [answers["need"][name] for name in ("background", "need", "analysis")]
        texts += [answers["initiative"][name] for name in ("in_short", "summary")]
        assert len(set(map(str, texts))) == len(texts), key
