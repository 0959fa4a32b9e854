"""Queries for figures, goals and breakdowns."""

from collections.abc import Collection
from dataclasses import fields
from typing import Any, TypeVar

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.figures.domain import BreakdownChoice, FigureCount, with_usual
from app.funding.figures.domain.goals import JudgedGoal
from app.funding.figures.models import Breakdown, Figure, Goal
from app.kernel.database import db

V = TypeVar("V", BreakdownChoice, FigureCount, JudgedGoal)


def _columns(model: type, value: type[V]) -> list[Any]:
    return [getattr(model, one.name) for one in fields(value)]


def choices(session: Session) -> list[BreakdownChoice]:
    """Return the breakdowns of all years, in the order that they are asked for."""
    rows = select(*_columns(Breakdown, BreakdownChoice)).order_by(Breakdown.id)
    return with_usual(db.fetch_all(session, BreakdownChoice, rows))


def breakdown(session: Session, key: str) -> Breakdown | None:
    """Return a breakdown's row; a default one has none until it is edited."""
    return session.scalar(select(Breakdown).where(Breakdown.key == key))


def is_used(session: Session, key: str) -> bool:
    """Return whether any stored figure uses this breakdown."""
    return session.scalar(select(Figure.id).where(Figure.breakdown == key).limit(1)) is not None


def counts(session: Session, batch_ids: Collection[int]) -> dict[int, list[FigureCount]]:
    return _by_batch(session, Figure, FigureCount, batch_ids)


def goals(session: Session, batch_ids: Collection[int]) -> dict[int, list[JudgedGoal]]:
    return _by_batch(session, Goal, JudgedGoal, batch_ids)


def _by_batch(
    session: Session, model: type[Figure | Goal], value: type[V], batch_ids: Collection[int]
) -> dict[int, list[V]]:
    found: dict[int, list[V]] = {one: [] for one in batch_ids}
    rows = select(model.batch_id, *_columns(model, value)).where(model.batch_id.in_(batch_ids))
    for row in session.execute(rows.order_by(model.id)):
        found[row.batch_id].append(db.from_row(value, row))
    return found
