"""How the dashboard sorts and groups tasks and recent activity."""

from __future__ import annotations

from datetime import UTC, date, datetime, timedelta

import pytest

from app.kernel.core.hooks import Task, sort_tasks
from app.site.dashboard.domain import (
    Activity,
    OmittedTasks,
    TaskGroup,
    classify_task,
    collapse_similar_tasks,
    compute_sort_date,
    deduplicate_activities,
    is_waiting_for_others,
)

DAY = date(2017, 2, 15)


def task(text: str, days: int | None = None, *, mine: bool = False) -> Task:
    due = None if days is None else DAY + timedelta(days=days)
    return Task(text, "/", due, mine=mine)


def test_mine_come_first_then_by_day_and_what_has_no_day_last() -> None:
    found = sort_tasks(
        [task("utan dag"), task("om en vecka", 7), task("försenad", -2), task("min", 30, mine=True)]
    )
    assert [t.text for t in found] == ["min", "försenad", "om en vecka", "utan dag"]


def test_the_same_thing_from_two_places_is_one() -> None:
    assert len(sort_tasks([task("samma", 1), task("samma", 1)])) == 1


@pytest.mark.parametrize(
    ("days", "group"),
    [
        (-1, TaskGroup.LATE),
        (0, TaskGroup.SOON),
        (11, TaskGroup.SOON),  # the Sunday of next week
        (12, TaskGroup.LATER),
        (20, TaskGroup.MEETING),
        (None, TaskGroup.ANY_TIME),
    ],
)
def test_what_there_is_to_do_stands_by_its_day(days: int | None, group: TaskGroup) -> None:
    assert classify_task(task("x", days), DAY, DAY + timedelta(days=20)) is group


def test_what_belongs_to_the_next_meeting_stands_with_it() -> None:
    agenda = Task("Skriv dagordningen", "/sammantraden/2017-02-24/dagordning", DAY)
    assert classify_task(agenda, DAY, date(2017, 2, 24)) is TaskGroup.MEETING
    assert classify_task(agenda, DAY, None) is TaskGroup.SOON


def test_others_may_take_their_time_until_it_is_out() -> None:
    theirs = Task("Karin har inte justerat", "/", DAY, others=True)
    assert is_waiting_for_others(theirs, DAY)
    assert not is_waiting_for_others(theirs, DAY + timedelta(days=1))


def test_what_was_done_over_and_over_is_told_once_with_its_last_moment() -> None:
    now = datetime(2017, 2, 15, tzinfo=UTC)
    rows = [Activity(now - timedelta(minutes=m), "Maj", "ändrade", DAY) for m in range(5)]
    rows.append(Activity(now - timedelta(hours=1), "Maj", "skickade kallelsen", None))
    assert [(r.at, r.sentence) for r in deduplicate_activities(rows, limit=15)] == [
        (now, "ändrade"),
        (now - timedelta(hours=1), "skickade kallelsen"),
    ]
    assert len(deduplicate_activities(rows, limit=1)) == 1


def test_of_many_alike_the_first_are_shown_and_the_others_counted() -> None:
    alike = [Task(f"Redovisa uppdraget: sak {n}", f"/uppdrag/{n}", DAY) for n in range(4000)]
    few = [Task(f"Expediera beslut {n}", f"/expediering/{n}", DAY) for n in range(8)]
    shown, more = collapse_similar_tasks([*few[:4], *alike, *few[4:]])
    assert shown == [*few[:4], *alike[:5], *few[4:]]
    assert more == [OmittedTasks("Redovisa uppdraget: sak", 3995)]


def test_an_act_that_is_logged_twice_is_told_with_its_name() -> None:
    at = datetime(2017, 2, 15, tzinfo=UTC)
    rows = [Activity(at, "Maj", "lämnade yttrandet", None, name) for name in ("", "Bron", "Stegen")]

    assert [row.about for row in deduplicate_activities(rows, limit=5)] == ["Bron", "Stegen"]


def test_what_lies_further_ahead_stands_by_its_day_whoever_it_belongs_to() -> None:
    found = sort_tasks([task("min", 40, mine=True), task("vår", 30), task("snart", 1)])
    found.sort(key=lambda one: compute_sort_date(one, DAY, None))
    assert [t.text for t in found] == ["snart", "vår", "min"]
