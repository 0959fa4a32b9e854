"""What the overview says of tasks and of what has happened. Pure."""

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
    """One thing that somebody else did; ``meeting_on`` when it was about a meeting."""

    at: datetime
    who: str
    sentence: str
    meeting_on: date | None
    about: str = ""  # the name of an application or an initiative


def once(rows: Iterable[Happening], *, limit: int) -> list[Happening]:
    """Return the newest of what was done over and over again, at most ``limit`` rows."""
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
    """Tasks of one kind that are left out: how all of the kind begin, and how many they are."""

    beginning: str
    number: int


def taken_in(tasks: Sequence[Task]) -> tuple[list[Task], list[More]]:
    """Return what one can take in, in the same order, and what is left out of long kinds.

    Of one kind are those that begin with the same word and lead to pages of the same sort.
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
    """Return what the address of a task has for its meeting, or nothing."""
    found = _MEETING.search(task.href)
    return found[1] if found else ""


def of_several_bodies(tasks: Iterable[Task]) -> set[str]:
    """Return the meetings of the tasks when some are another body's than the board's."""
    meetings = {meeting_of(task) for task in tasks} - {""}
    return meetings if any(re.search("[a-z]", one) for one in meetings) else set()


class When(StrEnum):
    """The groups of what there is to do, in their order."""

    LATE = "Försenat"
    SOON = "Den här veckan och nästa"
    MEETING = "Inför sammanträdet"
    LATER = "Längre fram"
    ANY_TIME = "Utan sista datum"


def when(task: Task, today: date, meeting: date | None) -> When:
    """Return where a task stands; ``meeting`` is the next one after today."""
    if task.is_overdue(today):
        return When.LATE
    if meeting and (task.due == meeting or meeting_of(task) == date_slug(meeting)):
        return When.MEETING
    if task.due is None:  # only what has no last day can wait for when it suits
        return When.ANY_TIME
    next_sunday = today + timedelta(days=13 - today.weekday())
    return When.SOON if task.due <= next_sunday else When.LATER


def later_day(task: Task, today: date, meeting: date | None) -> date:
    """Return what orders "Längre fram": its day. In the other groups one's own come first."""
    return task.due if task.due and when(task, today, meeting) is When.LATER else date.min


def waits_for_others(task: Task, today: date) -> bool:
    """Say whether it is somebody else's alone; once its day has passed, somebody has to remind."""
    return task.others and not task.is_overdue(today)


def spaced(number: int) -> str:
    """Write a number as in Swedish, "4 000", never broken between lines."""
    return f"{number:,}".replace(",", NBSP)


SEE_OVERVIEW = permission("overview.see", is_signed_in)
# What others have done; the office also sees what it waits for, to remind them.
READ_LOG = permission("overview.read_log", is_office, is_auditor)
FOLLOW_OTHERS = permission("overview.follow_others", is_office, is_board, is_auditor)
REMIND_OTHERS = permission("overview.remind_others", is_office)
CHECK_INSTALLATION = permission("overview.check_installation", is_office)
