"""Sample URLs for the association's goals, gender measures, examples and SCB's files."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.reporting.goals.domain import GoalDocument
from app.reporting.goals.models import EquivalentsFile, GoalYear, GoodExample

Maker = Callable[[Session], Iterable[dict[str, Any]]]


def _of_years(values: Callable[[GoalYear], Iterable[dict[str, Any]]]) -> Maker:
    def make(session: Session) -> Iterable[dict[str, Any]]:
        plans = session.scalars(select(GoalYear))
        return [{"year": plan.year, **one} for plan in plans for one in values(plan)]

    return make


def _examples(session: Session) -> Iterable[dict[str, Any]]:
    return [
        {"year": one.year, "example_id": one.id} for one in session.scalars(select(GoodExample))
    ]


def _files(session: Session) -> Iterable[dict[str, Any]]:
    return [{"year": 2017, "file_id": one} for one in session.scalars(select(EquivalentsFile.id))]


def _of_each_kind(plan: GoalYear) -> list[dict[str, Any]]:
    kinds = {(one.aim.yardstick.scale, bool(one.indicator)): one for one in plan.goals}
    return [{"goal_id": one.id} for one in kinds.values()]


def _each(*makers: Maker) -> Maker:
    return lambda session: [values for make in makers for values in make(session)]


_YEARS = _of_years(lambda _plan: [{}])
_DOCUMENTS = _of_years(lambda _plan: [{"name": one.value} for one in GoalDocument])

BY_ENDPOINT: dict[str, Maker] = {
    "social_accounts.area": _of_years(lambda plan: [{}, {"area_id": plan.areas[0].id}]),
    "social_accounts.goal": _of_years(lambda plan: [{}, {"goal_id": plan.goals[0].id}]),
    "social_accounts.result": _of_years(_of_each_kind),
    "social_accounts.intro": _YEARS,
    "social_accounts.make_final": _YEARS,
    "social_accounts.reopen": _YEARS,
    "social_documents.page": _DOCUMENTS,
    "social_documents.word": _DOCUMENTS,
    "social_documents.excel": _DOCUMENTS,
    "social_documents.public_word": lambda _session: [],  # no year is final in that demonstration
    "social_figures.measure": _of_years(lambda plan: [{}, {"measure_id": plan.measures[0].id}]),
    "social_figures.scb_excel": _YEARS,
    "social_figures.read_file": _YEARS,
    "social_figures.file": _files,
    "good_examples.write": _each(_YEARS, _examples),
    "good_examples.example": _examples,
    "good_examples.remove": _examples,
}
