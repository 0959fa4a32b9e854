"""Sample URLs for the association's goals, gender measures, examples and SCB's files."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.reporting.goals.domain import GoalDocument
from app.reporting.goals.models import EquivalentsFile, GoalYear, GoodExample

Maker = Callable[[Session], Iterable[dict[str, Any]]]


def _sample_per_goal_year(values: Callable[[GoalYear], Iterable[dict[str, Any]]]) -> Maker:
    def make(session: Session) -> Iterable[dict[str, Any]]:
        plans = session.scalars(select(GoalYear).order_by(GoalYear.year)).all()[:-1]  # next year's is a copy
        return [{"year": plan.year, **arguments} for plan in plans for arguments in values(plan)]

    return make


def _sample_examples(session: Session) -> Iterable[dict[str, Any]]:
    return [{"year": example.year, "example_id": example.id} for example in session.scalars(select(GoodExample))]


def _sample_files(session: Session) -> Iterable[dict[str, Any]]:
    return [{"year": 2017, "file_id": file_id} for file_id in session.scalars(select(EquivalentsFile.id))]


def _sample_goal_of_each_kind(plan: GoalYear) -> list[dict[str, Any]]:
    goal_by_kind = {(goal.aim.yardstick.scale, bool(goal.indicator)): goal for goal in plan.goals}
    return [{"goal_id": goal.id} for goal in goal_by_kind.values()]


def _chain_samplers(*makers: Maker) -> Maker:
    return lambda session: [values for make in makers for values in make(session)]


_YEARS = _sample_per_goal_year(lambda _plan: [{}])
_DOCUMENTS = _sample_per_goal_year(lambda _plan: [{"name": document.value} for document in GoalDocument])

BY_ENDPOINT: dict[str, Maker] = {
    "social_accounts.area": _sample_per_goal_year(lambda plan: [{}, {"area_id": plan.areas[0].id}]),
    "social_accounts.goal": _sample_per_goal_year(lambda plan: [{}, {"goal_id": plan.goals[0].id}]),
    "social_accounts.result": _sample_per_goal_year(_sample_goal_of_each_kind),
    "social_accounts.intro": _YEARS,
    "social_accounts.make_final": _YEARS,
    "social_accounts.reopen": _YEARS,
    "social_documents.page": _DOCUMENTS,
    "social_documents.word": _DOCUMENTS,
    "social_documents.excel": _DOCUMENTS,
    "social_documents.public_word": lambda _session: [],  # no year is final in that demonstration
    "social_documents.picture": lambda _session: [],
    "social_pictures.index": _YEARS,
    "social_figures.measure": _sample_per_goal_year(lambda plan: [{}, {"measure_id": plan.measures[0].id}]),
    "social_figures.scb_excel": _YEARS,
    "social_figures.read_file": _YEARS,
    "social_figures.file": _sample_files,
    "good_examples.write": _chain_samplers(_YEARS, _sample_examples),
    "good_examples.example": _sample_examples,
    "good_examples.remove": _sample_examples,
}
