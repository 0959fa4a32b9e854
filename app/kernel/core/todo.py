"""The tasks of the to-do list ("Att göra"), which every package can add to."""

import re
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING

from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook

if TYPE_CHECKING:
    from sqlalchemy.orm import Session


@dataclass(frozen=True, slots=True)
class Task:
    """A to-do item: its text, a link, a due date and the rule that sets that date.

    ``mine``: it waits for this user personally, not just for the office or the board.
    ``others``: another person has to do it, and this user can only remind them.
    ``act``: a button label, for a task that comes before all others.
    ``whole``, ``part``: tasks with the same ``whole`` and link are listed as one, with the text "whole: part, part".
    ``about``: the URLs of the things that it concerns, where the link is not to a page under them.
    """

    text: str
    href: str
    due: date | None = None
    rule: str = ""
    mine: bool = False
    others: bool = False
    act: str = ""
    whole: str = ""
    part: str = ""
    about: tuple[str, ...] = ()

    def is_overdue(self, today: date) -> bool:
        return self.due is not None and self.due < today


@dataclass(frozen=True, slots=True)
class NextStep:
    """The reader's most urgent task for one row of a list."""

    task: Task
    is_overdue: bool

    def format_beside(self, name: str) -> str:
        """Return the task's text without the name, which the row already shows."""
        return re.sub(rf"(?: (?:om|av|för|till|i|från))? {re.escape(name)}(?=[ :,]|$)", "", self.task.text, count=1)


tasks: Hook[[Session, Actor, date], list[Task]] = Hook()
"""Subscribers return the tasks that a user can act on, on a given day. Used by Översikt and the lists."""


def sort_tasks(all_tasks: list[Task]) -> list[Task]:
    """Sort the user's own tasks first, then by due date, undated ones last. Drop duplicates, and merge by ``whole``."""
    unique = {(task.text, task.href): task for task in all_tasks}
    ordered = sorted(unique.values(), key=lambda task: (not task.mine, task.due or date.max, task.text))
    groups: dict[tuple[str, str], list[Task]] = {}
    for task in ordered:
        groups.setdefault((task.whole or task.text, task.href), []).append(task)
    return [_merge_tasks(group) for group in groups.values()]


def _merge_tasks(group: list[Task]) -> Task:
    """Return one task with the date and rule of the first, which is the most urgent."""
    first = group[0]
    if len(group) == 1:
        return first
    return replace(first, text=f"{first.whole}: {', '.join(dict.fromkeys(task.part for task in group))}")
