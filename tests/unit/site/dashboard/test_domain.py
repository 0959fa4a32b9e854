"""How the dashboard sorts and groups tasks and recent activity."""

from datetime import UTC, date, datetime, timedelta

import pytest

from app.kernel.core.todo import Task, sort_tasks
from app.site.dashboard.domain import (
    Activity,
    OmittedTasks,
    TaskGroup,
    classify_task,
    collapse_similar_tasks,
    deduplicate_activities,
    is_waiting_for_others,
    sort_by_day,
)

DAY = date(2017, 2, 15)


def task(text: str, days: int | None = None, *, mine: bool = False) -> Task:
    due = None if days is None else DAY + timedelta(days=days)
    return Task(text, "/", due, mine=mine)


def test_own_tasks_sort_first_then_by_due_date_with_undated_last() -> None:
    sorted_tasks = sort_tasks(
        [task("utan dag"), task("om en vecka", 7), task("försenad", -2), task("min", 30, mine=True)]
    )
    assert [t.text for t in sorted_tasks] == ["min", "försenad", "om en vecka", "utan dag"]


def test_duplicate_tasks_are_merged() -> None:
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
def test_task_is_grouped_by_its_due_date(days: int | None, group: TaskGroup) -> None:
    assert classify_task(task("x", days), DAY, DAY + timedelta(days=20)) is group


def test_task_for_the_next_meeting_is_grouped_with_it() -> None:
    agenda = Task("Skriv dagordningen", "/sammantraden/2017-02-24/dagordning", DAY)
    assert classify_task(agenda, DAY, date(2017, 2, 24)) is TaskGroup.MEETING
    assert classify_task(agenda, DAY, None) is TaskGroup.SOON


def test_task_waits_for_others_until_it_is_overdue() -> None:
    theirs = Task("Karin har inte justerat", "/", DAY, others=True)
    assert is_waiting_for_others(theirs, DAY)
    assert not is_waiting_for_others(theirs, DAY + timedelta(days=1))


def test_repeated_activity_is_shown_once_with_its_latest_time() -> None:
    now = datetime(2017, 2, 15, tzinfo=UTC)
    rows = [Activity(now - timedelta(minutes=m), "Maj", "ändrade", DAY) for m in range(5)]
    rows.append(Activity(now - timedelta(hours=1), "Maj", "skickade kallelsen", None))
    assert [(r.at, r.sentence) for r in deduplicate_activities(rows, limit=15)] == [
        (now, "ändrade"),
        (now - timedelta(hours=1), "skickade kallelsen"),
    ]
    assert len(deduplicate_activities(rows, limit=1)) == 1


def test_many_similar_tasks_are_collapsed_to_the_first_and_a_count() -> None:
    alike = [Task(f"Redovisa uppdraget: sak {n}", f"/uppdrag/{n}", DAY) for n in range(4000)]
    few = [Task(f"Expediera beslut {n}", f"/expediering/{n}", DAY) for n in range(8)]
    visible, omitted = collapse_similar_tasks([*few[:4], *alike, *few[4:]])
    assert visible == [*few[:4], *alike[:5], *few[4:]]
    assert omitted == [OmittedTasks("Redovisa uppdraget: sak", 3995)]


def test_action_logged_twice_keeps_the_named_entries() -> None:
    at = datetime(2017, 2, 15, tzinfo=UTC)
    rows = [Activity(at, "Maj", "lämnade yttrandet", None, name) for name in ("", "Bron", "Stegen")]

    assert [row.about for row in deduplicate_activities(rows, limit=5)] == ["Bron", "Stegen"]


def test_tasks_sort_by_due_date_regardless_of_owner() -> None:
    tasks = [
        task("min", 40, mine=True),
        task("vår", 30),
        task("snart", 1),
        task("sen", -2, mine=True),
        task("senast", -9),
    ]
    sorted_tasks = sort_by_day(sort_tasks(tasks))
    assert [t.text for t in sorted_tasks] == ["senast", "sen", "snart", "vår", "min"]
