"""Store what the office does not accept of a report's costs."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.reports.domain.acceptance import Line, Refusal, validate_nothing_after, validate_statement
from app.funding.reports.models import DisallowedCost, ReportVersion
from app.funding.reports.queries import Schedule
from app.funding.reports.queries.acceptance import Review, describe_claim, find_governing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

costs_stated: Hook[[Session, Actor, Initiative, Collection[int]], None] = Hook()
"""The office has said what it does not accept for these years."""


def save_statement(
    session: Session, actor: Actor, schedule: Schedule, review: Review, statement: Mapping[Line, Refusal]
) -> bool:
    """Validate and store a statement, before its version is accepted or afterwards. Return whether it is news.

    A line that it leaves out stays as it is. An answer of 0 is stored where something was refused earlier.
    """
    validate_statement(review.questions, statement)
    if schedule.initiative.agreed_ends_on and schedule.sent.get(len(schedule.periods)) is review.version:
        validate_nothing_after(schedule.initiative.ends_on, review.questions, statement)
    version = review.version
    _keep_claimed_costs(actor, schedule, review)
    years = {cost.line[1] for cost in review.claimed}
    for question in review.questions:
        if question.line not in statement:
            continue
        refusal = statement[question.line] if statement[question.line].ore else Refusal(0)
        answer = refusal if refusal.ore or question.earlier else None
        if answer == version.refusals.get(question.line):
            continue
        for row in version.disallowed_costs:
            if (row.text, row.year) == question.line:
                row.replaced_on = row.replaced_on or clock.today()
        if answer:
            _add_row(actor, version, question.line, answer)
        years.add(question.line[1])
    if years:
        costs_stated(session, actor, schedule.initiative, years)
    return bool(years)


def _keep_claimed_costs(actor: Actor, schedule: Schedule, review: Review) -> None:
    """Note what claims disallow on the report that is being replaced, so that later ones are asked about it too."""
    _, governing = find_governing(schedule) or (0, None)
    if governing and governing is not review.version:
        for cost in review.claimed:
            if not cost.is_in_doubt:
                _add_row(actor, governing, cost.line, Refusal(cost.ore, describe_claim(cost)))


def _add_row(actor: Actor, version: ReportVersion, line: Line, refusal: Refusal) -> None:
    version.disallowed_costs.append(
        DisallowedCost(
            text=line[0],
            year=line[1],
            ore=refusal.ore,
            reason=refusal.reason,
            made_on=clock.today(),
            made_by=actor.name,
        )
    )
