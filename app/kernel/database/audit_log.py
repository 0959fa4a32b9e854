"""The append-only audit log, and the history of every state machine (rule O4).

No sentence or detail is sealed: they are stored in ``audit_text``, and the entry holds their salted hash (ADR 66).
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from itertools import takewhile
from typing import Any, Protocol, cast

from sqlalchemy import ColumnElement, Index, func, insert, select
from sqlalchemy.orm import Mapped, Session, column_property, mapped_column

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.core.state_machine import StateMachine
from app.kernel.database import holds
from app.kernel.database.append_only import append_only
from app.kernel.database.audit_text import DETAILS, SENTENCE, AuditText, prepare_text, store_texts
from app.kernel.database.db import Base, get_table
from app.kernel.database.erasure_log import ERASED_NAME, ERASED_TEXT
from app.kernel.database.prepared_statements import Statement, execute, prepared


def _read_text(name: str, entry_id: Any, sealed: Any) -> Any:
    """Map a column of the entry's text, or else what an earlier release sealed in the entry itself."""
    texts = get_table(AuditText)
    stored = select(texts.c[name]).where(texts.c.id == entry_id).correlate_except(texts).scalar_subquery()
    return column_property(func.coalesce(stored, sealed).label(name))


class AuditEntry(Base):
    """One action, described by a Swedish sentence and by machine-readable details."""

    __tablename__ = "audit_entry"
    __table_args__ = (Index(None, "subject_type", "subject_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(index=True)
    user_id: Mapped[int | None] = mapped_column(index=True)
    actor_name: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    action: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    subject_type: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    subject_id: Mapped[int]
    # Only 0.1.0–0.3.0 wrote in these two.
    sealed_sentence: Mapped[str] = mapped_column("sentence", default="", deferred=True, info=SENTENCE)
    sealed_details: Mapped[dict[str, Any]] = mapped_column("details", default=dict, deferred=True, info=DETAILS)
    text_sha256: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)

    sentence: Mapped[str] = _read_text("sentence", id, sealed_sentence)  # noqa: A003 -- the column
    details: Mapped[dict[str, Any]] = _read_text("details", id, sealed_details)  # noqa: A003 -- the column


class StateChange(Base):
    """One state machine transition: the object, its old and new state, when and by whom."""

    __tablename__ = "state_change"
    __table_args__ = (Index(None, "subject_type", "subject_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    at: Mapped[datetime]
    user_id: Mapped[int | None]
    subject_type: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    subject_id: Mapped[int]
    source: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    event: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    target: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    # Only 0.1.0–0.3.0 wrote here. The note is now a detail of the entry.
    note: Mapped[str] = mapped_column(default="", info=holds.typed("Anteckning till en händelse"))


append_only(AuditEntry, erasable={"actor_name": ERASED_NAME, "sentence": ERASED_TEXT, "details": "{}"})
append_only(StateChange, erasable={"note": ERASED_TEXT})

SYSTEM_NAME = "Klubba"
_BATCH, _INSERTED_IDS = "audit_log.batch", "audit_log.inserted_ids"  # keys of session.info
_INSERT_ENTRIES = insert(get_table(AuditEntry)).returning(*get_table(AuditEntry).c["id", "text_sha256"])


class HasIdentity(Protocol):
    """Any mapped object with a table and an id."""

    __tablename__: str
    id: Any


class HasState(HasIdentity, Protocol):
    """Any mapped object whose ``state`` is governed by a state machine."""

    state: Any


# Called with each new entry and its subject, in the same transaction.
recorded: Hook[[Session, AuditEntry, object], None] = Hook()


def record(
    session: Session, *, actor: Actor | None, action: str, subject: HasIdentity, sentence: str, **details: Any
) -> None:
    """Add an audit log entry (rule O4) and call the ``recorded`` hook.

    ``actor`` is None for the system's own actions. In a ``batch``, both happen at its end. The
    detail ``replaced`` holds [label, previous text] pairs, which event lists display.
    """
    values = {
        "user_id": actor.user_id if actor else None,
        "actor_name": actor.name if actor else SYSTEM_NAME,
        "action": action,
        "sentence": sentence,
        "details": details,
    }
    _add(session, AuditEntry, subject, values)
    if _BATCH not in session.info:
        recorded(session, AuditEntry(subject_id=subject.id, **values), subject)


def _add(session: Session, model: type[Base], subject: HasIdentity, values: dict[str, Any]) -> None:
    """Add a timestamped log row about the subject, or queue it if a batch is open."""
    values |= {"at": clock.now(), "subject_type": subject.__tablename__}
    if _BATCH in session.info:
        session.info[_BATCH][model].append((subject, values))
        return
    session.flush()  # gives a new subject its id
    if model is AuditEntry:
        _insert_entries(session, [values | {"subject_id": subject.id}])
    else:
        session.add(model(subject_id=subject.id, **values))


@contextmanager
def batch(session: Session) -> Iterator[None]:
    """Write the block's entries and state changes together at its end, in the same order.

    Outside a batch every entry flushes the session, which is most of the cost of a long import.
    """
    pending: dict[type[Base], list[tuple[HasIdentity, dict[str, Any]]]]
    session.info[_BATCH] = pending = {StateChange: [], AuditEntry: []}
    try:
        yield
    finally:
        del session.info[_BATCH]
    session.flush()
    changes, entries = ([values | {"subject_id": subject.id} for subject, values in rows] for rows in pending.values())
    if changes:
        session.execute(insert(get_table(StateChange)), changes)
    if entries:
        _insert_entries(session, entries)
    for subject, values in pending[AuditEntry]:
        recorded(session, AuditEntry(subject_id=subject.id, **values), subject)


def _insert_entries(session: Session, entries: list[dict[str, Any]]) -> None:
    """Insert entries and their texts, in two statements however many they are."""
    texts = {}
    for values in entries:
        text = prepare_text(values.pop("sentence"), values.pop("details"))
        values["text_sha256"] = text.sha256
        texts[values["text_sha256"]] = text
    inserted = session.connection().execute(_INSERT_ENTRIES, entries).all()
    store_texts(session, [(entry_id, texts[sha256]) for entry_id, sha256 in inserted])
    get_inserted_ids(session).extend(sorted(entry_id for entry_id, _ in inserted))


def get_inserted_ids(session: Session) -> list[int]:
    """Return the ids of the entries that the session has inserted. No flush sees them."""
    return cast("list[int]", session.info.setdefault(_INSERTED_IDS, []))


@dataclass(frozen=True, slots=True)
class Recorder:
    """A shorthand for :func:`record` that prefixes every action with ``part``."""

    part: str

    def __call__(
        self, session: Session, actor: Actor | None, subject: HasIdentity, action: str, sentence: str, **details: Any
    ) -> None:
        """Record an entry; with the part "agenda", the action "edited" is "agenda.edited"."""
        action = f"{self.part}.{action}"
        record(session, actor=actor, action=action, subject=subject, sentence=sentence, **details)


def transition[S: StrEnum, E: StrEnum, F](
    session: Session,
    *,
    actor: Actor | None,
    subject: HasState,
    machine: StateMachine[S, E, F],
    event: E,
    facts: F,
    sentence: str,
    note_text: str = "",
    **details: Any,
) -> S:
    """Apply an event: set the new state, and add a ``StateChange`` and an audit log entry.

    ``details`` go in the audit log entry, as in :func:`record`, and so does ``note_text``, as ``note``.

    Raises:
        DomainError: if there is no such transition or a guard rejects it. Nothing is changed.
    """
    source = cast("S", subject.state)
    target = machine.next_state(source, event, facts)
    subject.state = target
    change = {"source": source, "event": event, "target": target}
    _add(session, StateChange, subject, {"user_id": actor.user_id if actor else None, **change})
    action = f"{machine.name}.{event}"
    if note_text:
        details["note"] = note_text
    record(session, actor=actor, action=action, subject=subject, sentence=sentence, **details)
    return target


@dataclass(frozen=True, slots=True)
class Transitioner[S: StrEnum, E: StrEnum, F]:
    """A shorthand for :func:`transition` on one machine. Pass ``facts`` if it has guards."""

    machine: StateMachine[S, E, F]

    def __call__(
        self,
        session: Session,
        actor: Actor | None,
        subject: HasState,
        event: E,
        sentence: str,
        facts: F | None = None,
        **details: Any,
    ) -> None:
        arguments = {"machine": self.machine, "event": event, "facts": facts, **details}
        transition(session, actor=actor, subject=subject, sentence=sentence, **arguments)


def list_entries(session: Session, subject: HasIdentity, *, limit: int = 100) -> Sequence[AuditEntry]:
    """Return the subject's audit log entries, newest first."""
    return list_entries_for_row(session, subject.__tablename__, subject.id, limit=limit)


def list_entries_for_row(session: Session, table: str, row_id: int, *, limit: int = 100) -> Sequence[AuditEntry]:
    """Return the audit log entries for a table row, newest first.

    SQLite may reuse a deleted row's id, so an entry with the detail ``gone=True`` marks where the
    previous row's entries end.
    """
    entries = execute(session, _select_entries(limit, table=table, row_id=row_id)).scalars().all()
    return list(takewhile(lambda entry: not entry.details.get("gone"), entries)) or entries


@prepared
def _select_entries(limit: int, *, table: str, row_id: int) -> Statement:
    return (
        select(AuditEntry)
        .where(AuditEntry.subject_type == table, AuditEntry.subject_id == row_id)
        .order_by(AuditEntry.id.desc())
        .limit(limit)
    )


def find_latest_id(session: Session) -> int | None:
    """Return the highest id of any entry, or None if the log is empty."""
    entry_id: int | None = execute(session, _select_latest_id()).scalar()
    return entry_id


@prepared
def _select_latest_id() -> Statement:
    return select(func.max(AuditEntry.id))


def in_year(year: int) -> tuple[ColumnElement[bool], ...]:
    """Return the conditions that select a calendar year's entries, in Swedish time."""
    start, end = (datetime(number, 1, 1, tzinfo=clock.STOCKHOLM) for number in (year, year + 1))
    return AuditEntry.at >= start, AuditEntry.at < end


def list_state_changes(session: Session, subject: HasIdentity) -> Sequence[StateChange]:
    """Return the subject's state changes, oldest first."""
    return session.scalars(
        select(StateChange)
        .where(StateChange.subject_type == subject.__tablename__, StateChange.subject_id == subject.id)
        .order_by(StateChange.id)
    ).all()
