"""Two people who edit the same thing: the second one is told, and sees both texts."""

from collections.abc import Iterable, Mapping
from datetime import time
from itertools import zip_longest
from types import MappingProxyType
from typing import Protocol, TypedDict
from zlib import crc32

from sqlalchemy.orm import Session

from app.kernel import history
from app.kernel.errors import EditConflict

Both = tuple[str, str, str, str]  # form field name, Swedish label, mine, theirs


class HasVersion(history.HasIdentity, Protocol):
    """Any mapped object with optimistic locking."""

    version_id: int


def mark(value: object) -> int:
    """Return a number that changes with a value: the version of what has none of its own."""
    return crc32(repr(value).encode())


def ensure_current(
    session: Session, subject: HasVersion, *, version: int, fields: Iterable[Both] = ()
) -> None:
    """Refuse a save or an act that builds on an older version than the stored one.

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
    labels: Mapping[str, str] = MappingProxyType({}),
    texts: Iterable[Both] = (),
) -> Earlier | None:
    """Put values in the place of the stored ones; return what stood there, None when nothing did.

    ``labels`` are of the values that people compare as they stand. ``texts`` are what they compare
    in other words, or what the caller then writes in rows of other tables: a new version too.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
    """
    before = {name: getattr(subject, name) for name in values}
    changed = [name for name, value in values.items() if value != before[name]]
    fields = [
        (name, label, shown(values[name]), shown(before[name]))
        for name, label in labels.items()
        if name in values
    ]
    fields += texts
    replaced = [(label, theirs) for _, label, mine, theirs in fields if mine != theirs]
    if not changed and not replaced:
        return None
    if subject not in session.new:  # a new row has no version yet
        ensure_current(session, subject, version=version, fields=fields)
        if not changed:
            subject.version_id += 1
    for name in changed:
        setattr(subject, name, values[name])
    return Earlier(before={name: shown(before[name]) for name in changed}, replaced=replaced)


def both_clauses(mine: Iterable[str], theirs: Iterable[str]) -> list[Both]:
    """Return two lists of att-satser side by side, named as a ClauseForm has them."""
    pairs = enumerate(zip_longest(mine, theirs, fillvalue=""))
    return [(f"clauses-{n}", f"Att-sats {n + 1}", *both) for n, both in pairs]


def shown(value: object) -> str:
    """Return a value as it stands beside another on the page with both texts."""
    if value is None:
        return ""
    return value.strftime("%H:%M") if isinstance(value, time) else str(value)
