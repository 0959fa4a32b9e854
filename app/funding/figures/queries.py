"""Queries for figures, goals and breakdowns."""

from collections.abc import Collection
from dataclasses import fields
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.figures.domain.goals import JudgedGoal
from app.funding.figures.domain.measures import BreakdownChoice, FigureCount, merge_with_default_choices
from app.funding.figures.models import Breakdown, Figure, Goal
from app.kernel.database import db, memo


def _list_columns[V: (BreakdownChoice, FigureCount, JudgedGoal)](model: type, value_class: type[V]) -> list[Any]:
    return [getattr(model, field.name) for field in fields(value_class)]


def list_breakdown_choices(session: Session) -> list[BreakdownChoice]:
    """Return the breakdowns of all years, in the order that they are asked for."""

    def load() -> list[BreakdownChoice]:
        query = select(*_list_columns(Breakdown, BreakdownChoice)).order_by(Breakdown.id)
        return merge_with_default_choices(db.fetch_all(session, BreakdownChoice, query))

    return memo.memoize(session, "breakdown choices", load)


def find_breakdown(session: Session, key: str) -> Breakdown | None:
    """Return a breakdown's row; a default one has none until it is edited."""
    return session.scalar(select(Breakdown).where(Breakdown.key == key))


def is_breakdown_used(session: Session, key: str) -> bool:
    """Return whether any stored figure uses this breakdown."""
    return session.scalar(select(Figure.id).where(Figure.breakdown == key).limit(1)) is not None


def map_counts_by_batch(session: Session, batch_ids: Collection[int]) -> dict[int, list[FigureCount]]:
    return _load_by_batch(session, Figure, FigureCount, batch_ids)


def map_goals_by_batch(session: Session, batch_ids: Collection[int]) -> dict[int, list[JudgedGoal]]:
    return _load_by_batch(session, Goal, JudgedGoal, batch_ids)


def _load_by_batch[V: (BreakdownChoice, FigureCount, JudgedGoal)](
    session: Session, model: type[Figure | Goal], value_class: type[V], batch_ids: Collection[int]
) -> dict[int, list[V]]:
    values_by_batch: dict[int, list[V]] = {batch_id: [] for batch_id in batch_ids}
    query = select(model.batch_id, *_list_columns(model, value_class)).where(model.batch_id.in_(batch_ids))
    for batch_id, *values in session.execute(query.order_by(model.id)):
        values_by_batch[batch_id].append(value_class(*values))
    return values_by_batch
