"""The demonstration's meetings are held on days when people work, whenever it is loaded."""

from __future__ import annotations

from datetime import date, timedelta
from itertools import pairwise
from unittest.mock import MagicMock

import pytest

from app.devtools.demo.plans import MEETINGS
from app.devtools.demo.play import Player
from app.devtools.demo.recess import fit_to_year
from app.kernel.core.clock import local_now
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
