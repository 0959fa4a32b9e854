"""Two people who edit the same thing: the second one is told, and sees both texts."""

from collections.abc import Iterable, Mapping
from datetime import time
from typing import Protocol, TypedDict
from zlib import crc32

from sqlalchemy.orm import Session

from app.kernel import history
from app.kernel.errors import EditConflict
from app.kernel.history import HasIdentity


class HasVersion(HasIdentity, Protocol):
    """Any mapped object with optimistic locking."""

    version_id: int


def mark(value: object) -> int:
    """Return a number that changes with a value: the version of what has none of its own."""
    return crc32(repr(value).encode())


def ensure_current(
    session: Session,
    subject: HasVersion,
    *,
    version: int,
    fields: Iterable[tuple[str, str, str, str]],
) -> None:
    """Refuse a save that builds on an older version than the stored one.

    ``fields`` holds (form field name, Swedish label, mine, theirs), as EditConflict wants them.

    Raises:
        EditConflict: with the fields, the stored version, and who saved it when.
    """
    if subject.version_id == version:
        return
    latest = next(iter(history.events(session, subject, limit=1)), None)
    raise EditConflict(
        fields,
        version=subject.version_id,
        other_person=latest.actor_name if latest else "",
        other_time=latest.at if latest else None,
    )


class Earlier(TypedDict):
    """What a save took the place of, as the log keeps it."""

    before: dict[str, str]
    replaced: list[tuple[str, str]]  # (label, text), which "Händelser" lets people read


def save(
    session: Session,
    subject: HasVersion,
    values: Mapping[str, object],
    *,
    version: int,
    labels: Mapping[str, str],
) -> Earlier | None:
    """Put values in the place of the stored ones; return what stood there, None when nothing did.

    ``labels`` are of the fields whose texts people compare.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
    """
    before = {name: getattr(subject, name) for name in values}
    changed = [name for name, value in values.items() if value != before[name]]
    if not changed:
        return None
    fields = [
        (name, label, shown(values[name]), shown(before[name]))
        for name, label in labels.items()
        if name in values
    ]
    ensure_current(session, subject, version=version, fields=fields)
    for name in changed:
        setattr(subject, name, values[name])
    return Earlier(
        before={name: shown(before[name]) for name in changed},
        replaced=[(label, theirs) for name, label, _, theirs in fields if name in changed],
    )


def shown(value: object) -> str:
    """Return a value as it stands beside another on the page with both texts."""
    if value is None:
        return ""
    return value.strftime("%H:%M") if isinstance(value, time) else str(value)
