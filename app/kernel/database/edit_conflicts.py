"""Optimistic locking: when two users edit the same thing, the second one sees both versions."""

from collections.abc import Iterable, Mapping
from datetime import time
from itertools import zip_longest
from types import MappingProxyType
from typing import Protocol, TypedDict
from zlib import crc32

from sqlalchemy.orm import Session

from app.kernel.core.errors import EditConflict
from app.kernel.database import audit_log

ConflictField = tuple[str, str, str, str]  # form field name, Swedish label, mine, theirs


class HasVersion(audit_log.HasIdentity, Protocol):
    """Any mapped object with optimistic locking."""

    version_id: int


def content_version(value: object) -> int:
    """Return a checksum to use as the version of a value that has no version column."""
    return crc32(repr(value).encode())


def ensure_current(
    session: Session, subject: HasVersion, *, version: int, fields: Iterable[ConflictField] = ()
) -> None:
    """Reject a save or an action that is based on an outdated version.

    Raises:
        EditConflict: with the fields, the stored version, and who saved it and when.
    """
    if subject.version_id == version:
        return
    latest = next(iter(audit_log.list_entries(session, subject, limit=1)), None)
    raise EditConflict(
        fields,
        version=subject.version_id,
        other_person=latest.actor_name if latest else "",
        other_time=latest.at if latest else None,
    )


class PreviousValues(TypedDict):
    """The values that a save overwrote, in the form of audit log details."""

    before: dict[str, str]
    replaced: list[tuple[str, str]]  # (label, text), shown under "Händelser"


def save(
    session: Session,
    subject: HasVersion,
    values: Mapping[str, object],
    *,
    version: int,
    labels: Mapping[str, str] = MappingProxyType({}),
    texts: Iterable[ConflictField] = (),
) -> PreviousValues | None:
    """Assign ``values`` to the subject. Return what they replaced, or None if nothing changed.

    ``labels`` names the values that are shown as they are in a conflict. ``texts`` are further
    fields to compare: values shown in another form, or that the caller then writes to other tables.
    A difference in ``texts`` also increments the version.

    Raises:
        EditConflict: if another user saved first. It carries both versions of each field.
    """
    before = {name: getattr(subject, name) for name in values}
    changed = [name for name, value in values.items() if value != before[name]]
    fields = [
        (name, label, format_value(values[name]), format_value(before[name]))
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
    return PreviousValues(before={name: format_value(before[name]) for name in changed}, replaced=replaced)


def pair_clauses(mine: Iterable[str], theirs: Iterable[str]) -> list[ConflictField]:
    """Pair two lists of clauses (att-satser) for a conflict, with ClauseForm's field names."""
    pairs = enumerate(zip_longest(mine, theirs, fillvalue=""))
    return [(f"clauses-{index}", f"Att-sats {index + 1}", *pair) for index, pair in pairs]


def format_value(value: object) -> str:
    """Format a value for the edit conflict page."""
    if value is None:
        return ""
    return value.strftime("%H:%M") if isinstance(value, time) else str(value)
