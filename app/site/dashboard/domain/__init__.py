"""Pure rules for grouping the dashboard's tasks and recent events."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from enum import StrEnum
from itertools import takewhile

from app.kernel.core.actor import is_auditor, is_board, is_office, is_signed_in, permission
from app.kernel.core.days import date_slug
from app.kernel.core.money import NBSP
from app.kernel.core.todo import Task
from app.kernel.text import link_audit_text

_WHOLE, _BEGINNING = 8, 5  # Up to 8 similar tasks are all shown; of more, only 5
_NUMBER_PATTERN = re.compile(r"\d+")
_MEETING_URL_PATTERN = re.compile(r"/sammantraden/(\d{4}-\d\d-\d\d[^/?#]*)")


@dataclass(frozen=True, slots=True)
class Activity:
    """An action by another user; ``meeting_on`` is set if it concerned a meeting."""

    at: datetime
    # The name of the person who acted.
    who: str
    sentence: str
    meeting_on: date | None
    about: str = ""  # the name of an application or an initiative

    @property
    def text(self) -> str:
        """Who did what, as one sentence."""
        return " ".join(link_audit_text.shorten(self.who, self.sentence)).strip()


def deduplicate_activities(rows: Iterable[Activity], *, limit: int) -> list[Activity]:
    """Keep the first of each repeated activity, at most ``limit``; pass newest first."""
    unique: dict[tuple[str, str, str], Activity] = {}
    for row in rows:
        meeting = date_slug(row.meeting_on) if row.meeting_on else row.about
        unique.setdefault((row.who, row.sentence, meeting), row)
    # An action may be logged on both a part and its parent; keep the parent's, which is named.
    named = {(row.who, row.sentence) for row in unique.values() if row.about}
    return [row for row in unique.values() if row.about or (row.who, row.sentence) not in named][:limit]


@dataclass(frozen=True, slots=True)
class OmittedTasks:
    """Hidden tasks of one kind: their common prefix and their count."""

    beginning: str
    number: int


def collapse_similar_tasks(tasks: Sequence[Task]) -> tuple[list[Task], list[OmittedTasks]]:
    """Split tasks into those to show, in order, and summaries of the long runs omitted.

    Tasks are of one kind if they start with the same word and link to the same sort of page.
    """
    tasks_by_kind: dict[tuple[str, str], list[Task]] = {}
    for task in tasks:
        kind = task.text.partition(" ")[0], _NUMBER_PATTERN.sub("", task.href)
        tasks_by_kind.setdefault(kind, []).append(task)
    omitted, omitted_ids = [], set[int]()
    for similar_tasks in tasks_by_kind.values():
        if len(similar_tasks) > _WHOLE:
            omitted.append(OmittedTasks(_compute_common_prefix(similar_tasks), len(similar_tasks) - _BEGINNING))
            omitted_ids.update(map(id, similar_tasks[_BEGINNING:]))
    return [task for task in tasks if id(task) not in omitted_ids], omitted


def _compute_common_prefix(tasks: Sequence[Task]) -> str:
    """Return the words that every task begins with."""
    texts = [task.text.split() for task in tasks]
    pairs = takewhile(lambda pair: pair[0] == pair[1], zip(min(texts), max(texts), strict=False))
    return " ".join(word for word, _ in pairs)


def parse_meeting_slug(task: Task) -> str:
    """Return the meeting slug in a task's URL, or an empty string."""
    match = _MEETING_URL_PATTERN.search(task.href)
    return match[1] if match else ""


def list_slugs_needing_body_name(tasks: Iterable[Task]) -> set[str]:
    """Return the tasks' meeting slugs if any is of a body other than the board."""
    slugs = {parse_meeting_slug(task) for task in tasks} - {""}
    return slugs if any(re.search("[a-z]", slug) for slug in slugs) else set()


class TaskGroup(StrEnum):
    """The groups of the to-do list, in display order."""

    LATE = "Försenat"
    SOON = "Den här veckan och nästa"
    MEETING = "Inför sammanträdet"
    LATER = "Längre fram"
    ANY_TIME = "Utan sista datum"


def classify_task(task: Task, today: date, next_meeting_on: date | None) -> TaskGroup:
    """Return the task's to-do group; ``next_meeting_on`` is the next meeting after today."""
    if task.is_overdue(today):
        return TaskGroup.LATE
    if next_meeting_on and (task.due == next_meeting_on or parse_meeting_slug(task) == date_slug(next_meeting_on)):
        return TaskGroup.MEETING
    if task.due is None:  # Only a task without a deadline can wait indefinitely
        return TaskGroup.ANY_TIME
    next_sunday = today + timedelta(days=13 - today.weekday())
    return TaskGroup.SOON if task.due <= next_sunday else TaskGroup.LATER


def sort_by_day(tasks: Iterable[Task]) -> list[Task]:
    """Sort by the last day, whoever the task waits for. Tasks of one day, and undated ones, keep their order."""
    return sorted(tasks, key=lambda task: task.due or date.max)


def is_waiting_for_others(task: Task, today: date) -> bool:
    """Say whether the task is someone else's and not yet overdue."""
    return task.others and not task.is_overdue(today)


def format_thousands(number: int) -> str:
    """Format a number the Swedish way, "4 000", with non-breaking spaces."""
    return f"{number:,}".replace(",", NBSP)


SEE_OVERVIEW = permission("overview.see", is_signed_in)
# What others have done; the office also sees what it waits for, to remind them.
READ_LOG = permission("overview.read_log", is_office, is_auditor)
FOLLOW_OTHERS = permission("overview.follow_others", is_office, is_board, is_auditor)
REMIND_OTHERS = permission("overview.remind_others", is_office)
CHECK_INSTALLATION = permission("overview.check_installation", is_office)
