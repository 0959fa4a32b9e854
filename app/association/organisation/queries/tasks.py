"""A user's tasks in the features that are turned on: for Översikt, and as the next step on a list's rows."""

from datetime import date
from pathlib import PurePosixPath
from urllib.parse import urlsplit

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.kernel.core import clock, todo
from app.kernel.core.actor import Actor
from app.kernel.core.features import filter_shown
from app.kernel.core.todo import NextStep, Task


def list_tasks(session: Session, actor: Actor, today: date, packages: tuple[str, ...] = ("app",)) -> list[Task]:
    """List the tasks that the given packages have for the user, unsorted."""
    tasks = []
    for subscriber in filter_shown(todo.tasks, get_hidden_features(session)):
        if subscriber.__module__.startswith(packages):
            tasks += subscriber(session, actor, today)
    return tasks


def map_next_steps(session: Session, actor: Actor, *packages: str) -> dict[str, NextStep]:
    """Map the URL of each thing to the user's most urgent task for it. A list looks up its rows' URLs.

    A task belongs to every URL above its link, or above its ``about``. Another person's task counts once it is
    overdue, as on Översikt. Only ``packages``, such as "app.funding", are asked, since each costs statements.
    """
    today = clock.today()
    tasks = list_tasks(session, actor, today, packages)
    steps: dict[str, NextStep] = {}
    for task in sorted(tasks, key=lambda task: (task.due or date.max, not task.mine, task.text)):
        if task.others and not task.is_overdue(today):
            continue
        for url in (task.href, *task.about):
            path = PurePosixPath(urlsplit(url).path)
            for parent in (path, *path.parents):
                steps.setdefault(str(parent), NextStep(task, task.is_overdue(today)))
    return steps
