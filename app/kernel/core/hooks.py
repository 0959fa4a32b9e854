"""Hooks that let packages extend each other, and the tasks of the to-do list ("Att göra")."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING, Generic, ParamSpec, TypeVar

from app.kernel.core.actor import Actor

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

P = ParamSpec("P")
R = TypeVar("R")


class Hook(Generic[P, R]):
    """A list of subscribers. Subscribing is idempotent, so the app can be created again."""

    def __init__(self) -> None:
        self._subscribers: list[Callable[P, R]] = []

    def subscribe(self, function: Callable[P, R]) -> Callable[P, R]:
        """Add a subscriber. Can be used as a decorator."""
        if function not in self._subscribers:
            self._subscribers.append(function)
        return function

    def __iter__(self) -> Iterator[Callable[P, R]]:
        return iter(self._subscribers)

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> list[R]:
        """Call the subscribers in subscription order and return their results."""
        return [function(*args, **kwargs) for function in self._subscribers]


@dataclass(frozen=True, slots=True)
class PanelLink:
    """A link to a document or page. ``state`` and ``kind`` are the label and icon of status_tag."""

    text: str
    href: str
    note: str = ""
    state: str = ""
    kind: str = ""


@dataclass(frozen=True, slots=True)
class Task:
    """A to-do item: its text, a link, a due date and the rule that sets that date.

    ``mine``: it waits for this user personally, not just for the office or the board.
    ``others``: another person has to do it, and this user can only remind them.
    ``act``: a button label, for a task that comes before all others.
    ``whole``: tasks with the same ``whole`` and link are listed as one, which names each ``part``.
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

    def is_overdue(self, today: date) -> bool:
        return self.due is not None and self.due < today


tasks: Hook[[Session, Actor, date], list[Task]] = Hook()
"""Subscribers return the tasks that a user can act on, on a given day. Used by ``dashboard``."""


def sort_tasks(all_tasks: list[Task]) -> list[Task]:
    """Sort the user's own tasks first, then by due date, undated ones last. Drops duplicates."""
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
