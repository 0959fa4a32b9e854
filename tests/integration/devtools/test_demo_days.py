"""The demonstration's meetings are held on days when people work, whenever it is loaded."""

from __future__ import annotations

from datetime import date, timedelta
from unittest.mock import MagicMock

import pytest

from app.devtools.demo.plans import MEETINGS
from app.devtools.demo.play import Player
from app.kernel.core.days import is_day_off


@pytest.mark.parametrize("today", ["2026-12-23", "2018-01-06", "2018-04-13", "2019-07-05"])
def test_every_meeting_but_todays_has_a_working_day_of_its_own(clock, today):
    clock.stop(f"{today}T12:00")
    player = Player(MagicMock())

    days = [player.next_day(meeting.days) for meeting in MEETINGS]

    assert days == sorted(set(days))
    assert not [day for day in days if is_day_off(day) and day != date.fromisoformat(today)]
    assert max(days) - min(days) > timedelta(days=365)
