"""The interface by which packages declare what must be handed over when a person leaves (*Någon slutar*).

A duty is one kind of responsibility, such as open cases or meetings to convene. A package subscribes to ``duties`` with
one :class:`Duty` for each column that names who is responsible (``points.OFFICE``) or who must still act, as by signing
(``points.AWAITED``). A person's *part* is her role in one such row, such as a guest's at a meeting. This module lists
one person's open duties, and finds the people who have left with duties that nobody has taken over.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple, Protocol

from sqlalchemy import ColumnElement, Row, Select, exists, false, func, literal, or_, select, true, union_all
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.association.organisation.domain.departures import Outcome
from app.association.organisation.models import Departure, Handover, Seat
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries.last_days import LAST_DAY
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared

_NO_END = literal(date.max)
HELD = "held"
"""The part to use for a duty that has no distinct roles."""


class Slot(Protocol):
    """Reads and sets a person's part in one row. None means that she has no part in it."""

    def get(self, session: Session, row_id: int, person_id: int) -> str | None: ...

    def put(self, session: Session, actor: Actor | None, row_id: int, person_id: int, part: str | None, /) -> None: ...


@dataclass(frozen=True, slots=True)
class SoleHolder:
    """The slot for a column that names one person. It never overwrites a different person."""

    column: InstrumentedAttribute[int | None]

    def get(self, session: Session, row_id: int, person_id: int) -> str | None:
        row = session.get(self.column.parent.mapper, row_id)
        return HELD if getattr(row, self.column.key) == person_id else None

    def put(self, session: Session, _actor: Actor | None, row_id: int, person_id: int, part: str | None, /) -> None:
        row = session.get(self.column.parent.mapper, row_id)
        if getattr(row, self.column.key) in {None, person_id}:
            setattr(row, self.column.key, person_id if part else None)


@dataclass(frozen=True, slots=True)
class Duty:
    """One kind of responsibility that a person can have, and how to hand it over."""

    key: str  # stored in ``Handover.duty``
    heading: str
    # Selects the rows that are open after a day, which may be a bind parameter. The columns are ``person_id``,
    # ``row_id``, ``held_on`` if the row has a date, and ``is_taken_over`` if it can pass to a successor by itself.
    select_open: Callable[[date], Select[*tuple[Any, ...]]]
    describe: Callable[[Row[*tuple[Any, ...]]], PanelLink]
    column: InstrumentedAttribute[Any] | None = None  # the person column that this duty covers
    advice: str = ""
    # Without ``slot`` and ``subject`` it cannot be handed over, and ``advice`` says what to do instead.
    slot: Slot | None = None
    subject: type[Any] | None = None  # the model of ``row_id``, in whose audit log the handover is written
    top_part: str = ""  # the highest role in a row; only it replaces a part that the successor already has
    outcomes: Sequence[Outcome] = (Outcome.WAIT, Outcome.DROP, Outcome.KEEP)  # the first is the fallback
    needs_login: bool = False  # the successor must have an account
    is_by_seat: bool = True  # it needs a successor as soon as the person's last seat ends
    is_task: bool = True  # the office gets a task while it lacks a successor
    is_dated: bool = False  # its rows are meetings after the last day, so it is handed over at once
    is_still_open: Callable[[Session, int], bool] = lambda _session, _row_id: True  # checked before an undo


duties: Hook[[], Sequence[Duty]] = Hook()


def list_duties() -> list[Duty]:
    """List every kind, those that can be handed over first."""
    return sorted((duty for answer in duties() for duty in answer), key=lambda duty: duty.slot is None)


def fetch_open(session: Session, duty: Duty, person_id: int, last_day: date) -> Sequence[Row[*tuple[Any, ...]]]:
    rows = duty.select_open(last_day).subquery()
    statement = select(rows).where(rows.c.person_id == person_id).distinct()
    return session.execute(statement.order_by(rows.c.get("held_on", rows.c.row_id), rows.c.row_id)).all()


class OpenDuty(NamedTuple):
    duty: Duty
    links: list[PanelLink]


def list_open_duties(session: Session, person_id: int, last_day: date) -> list[OpenDuty]:
    """List the duties that a person still has after her last day, each with links to its rows."""
    open_duties = []
    for duty in list_duties():
        rows = fetch_open(session, duty, person_id, last_day)
        if rows:
            open_duties.append(OpenDuty(duty, [duty.describe(row) for row in rows]))
    return open_duties


class Stranded(NamedTuple):
    """A person who has left, or is leaving, with duties that nobody has taken over."""

    person_id: int
    name: str
    last_day: date | None


def list_stranded(session: Session, today: date) -> list[Stranded]:
    return db.fetch_all(session, Stranded, _select_stranded(len(list_duties()), today=today))


@prepared
def _select_stranded(_kind_count: int, *, today: date) -> Statement:
    """Select the people with an open duty who have left, have lost their last seat, or await a successor.

    A duty that the person was chosen to keep does not count. ``_kind_count`` is only part of the statement's cache key.
    """
    kinds = [duty for duty in list_duties() if duty.is_task]
    holder = union_all(*(_select_holders(duty, today) for duty in kinds)).subquery().c

    def has_outcome(outcome: Outcome) -> ColumnElement[bool]:
        """Whether this outcome was chosen for the duty, at a departure before the duty's day."""
        handover = exists().where(
            Departure.person_id == holder.person_id,
            Departure.last_day < holder.held_on,
            Handover.departure_id == Departure.id,
            Handover.duty == holder.duty,
            Handover.outcome == outcome,
        )
        return handover.correlate_except(Departure, Handover)

    seats_end = select(func.max(func.coalesce(LAST_DAY, _NO_END))).where(Seat.person_id == holder.person_id)
    has_lost_seat = holder.is_by_seat & (seats_end.correlate_except(Seat).scalar_subquery() < today)
    is_gone = or_(departure_queries.has_left(holder.person_id, today), has_outcome(Outcome.WAIT), has_lost_seat)
    return departure_queries.select_names_with_last_day(
        select(holder.person_id).where(is_gone, ~has_outcome(Outcome.KEEP))
    )


def _select_holders(duty: Duty, today: date) -> Select[*tuple[Any, ...]]:
    """Select the people who have this duty: once for each day if it is dated, or else once with the day date.max."""
    row = duty.select_open(today).subquery().c
    holders = select(
        row.person_id,
        (row.held_on if duty.is_dated else _NO_END).label("held_on"),
        literal(duty.key).label("duty"),
        (true() if duty.is_by_seat else false()).label("is_by_seat"),
    )
    return holders.where(~row.get("is_taken_over", false())).distinct()
