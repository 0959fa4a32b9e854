"""Pure rules for grouping the dashboard's tasks and recent events."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from enum import StrEnum
from itertools import takewhile

from app.kernel.core.actor import is_auditor, is_board, is_office, is_signed_in, permission
from app.kernel.core.days import date_slug
from app.kernel.core.hooks import Task
from app.kernel.core.money import NBSP

_WHOLE, _BEGINNING = 8, 5  # tasks of one kind: shown whole up to so many, else only the first
_NUMBER = re.compile(r"\d+")
_MEETING = re.compile(r"/sammantraden/(\d{4}-\d\d-\d\d[^/?#]*)")


@dataclass(frozen=True, slots=True)
class Happening:
    """An action by another user; ``meeting_on`` is set if it concerned a meeting."""

    at: datetime
    who: str
    sentence: str
    meeting_on: date | None
    about: str = ""  # the name of an application or an initiative


def once(rows: Iterable[Happening], *, limit: int) -> list[Happening]:
    """Keep the newest of each repeated activity, at most ``limit`` rows."""
    unique: dict[tuple[str, str, str], Happening] = {}
    for row in rows:
        meeting = date_slug(row.meeting_on) if row.meeting_on else row.about
        unique.setdefault((row.who, row.sentence, meeting), row)
    # One act may be logged on a part and on the whole, which alone has a name.
    named = {(row.who, row.sentence) for row in unique.values() if row.about}
    return [row for row in unique.values() if row.about or (row.who, row.sentence) not in named][
        :limit
    ]


@dataclass(frozen=True, slots=True)
class More:
    """Hidden tasks of one kind: their common prefix and their count."""

    beginning: str
    number: int


def taken_in(tasks: Sequence[Task]) -> tuple[list[Task], list[More]]:
    """Split tasks into those to show, in order, and summaries of the long runs omitted.

    Tasks are of one kind if they start with the same word and link to the same sort of page.
    """
    kinds: dict[tuple[str, str], list[Task]] = {}
    for task in tasks:
        kind = task.text.partition(" ")[0], _NUMBER.sub("", task.href)
        kinds.setdefault(kind, []).append(task)
    more, left_out = [], set[int]()
    for alike in kinds.values():
        if len(alike) > _WHOLE:
            more.append(More(_beginning(alike), len(alike) - _BEGINNING))
            left_out.update(map(id, alike[_BEGINNING:]))
    return [task for task in tasks if id(task) not in left_out], more


def _beginning(tasks: Sequence[Task]) -> str:
    """Return the words that every task begins with."""
    texts = [task.text.split() for task in tasks]
    pairs = takewhile(lambda pair: pair[0] == pair[1], zip(min(texts), max(texts), strict=False))
    return " ".join(word for word, _ in pairs)


def meeting_of(task: Task) -> str:
    """Return the meeting slug in a task's URL, or an empty string."""
    found = _MEETING.search(task.href)
    return found[1] if found else ""


def of_several_bodies(tasks: Iterable[Task]) -> set[str]:
    """Return the tasks' meeting slugs if any is of a body other than the board."""
    meetings = {meeting_of(task) for task in tasks} - {""}
    return meetings if any(re.search("[a-z]", one) for one in meetings) else set()


class When(StrEnum):
    """The groups of the to-do list, in display order."""

    LATE = "Försenat"
    SOON = "Den här veckan och nästa"
    MEETING = "Inför sammanträdet"
    LATER = "Längre fram"
    ANY_TIME = "Utan sista datum"


def when(task: Task, today: date, meeting: date | None) -> When:
    """Return the task's to-do group; ``next_meeting_on`` is the next meeting after today."""
    if task.is_overdue(today):
        return When.LATE
    if meeting and (task.due == meeting or meeting_of(task) == date_slug(meeting)):
        return When.MEETING
    if task.due is None:  # only what has no last day can wait for when it suits
        return When.ANY_TIME
    next_sunday = today + timedelta(days=13 - today.weekday())
    return When.SOON if task.due <= next_sunday else When.LATER


def later_day(task: Task, today: date, meeting: date | None) -> date:
    """Return the due date for sorting "Längre fram"; other groups keep own tasks first."""
    return task.due if task.due and when(task, today, meeting) is When.LATER else date.min


def waits_for_others(task: Task, today: date) -> bool:
    """Say whether the task is someone else's and not yet overdue (then it needs a reminder)."""
    return task.others and not task.is_overdue(today)


def spaced(number: int) -> str:
    """Format a number the Swedish way, "4 000", with non-breaking spaces."""
    return f"{number:,}".replace(",", NBSP)


SEE_OVERVIEW = permission("overview.see", is_signed_in)
# What others have done; the office also sees what it waits for, to remind them.
READ_LOG = permission("overview.read_log", is_office, is_auditor)
FOLLOW_OTHERS = permission("overview.follow_others", is_office, is_board, is_auditor)
REMIND_OTHERS = permission("overview.remind_others", is_office)
CHECK_INSTALLATION = permission("overview.check_installation", is_office)
