"""Store the office's statement on a report: the amount that it refuses on each budget line, and the reason.

A ``Line`` is (name of the cost, year). Release 1.0.0 refused costs with a repayment claim instead of a statement.
``review.claimed`` has the costs that such claims still disallow, and saving a statement replaces them.
"""

from collections.abc import Mapping

from sqlalchemy.orm import Session

from app.association.outgoing.services import check_typed_text
from app.funding.payments.services import disallowed_costs
from app.funding.reports.domain import acceptance
from app.funding.reports.domain.acceptance import Line, Refusal
from app.funding.reports.models import DisallowedCost, ReportVersion
from app.funding.reports.queries.acceptance import Review, describe_claim, find_governing
from app.funding.reports.queries.schedules import Schedule
from app.kernel.core import clock
from app.kernel.core.actor import Actor


def save_statement(
    session: Session, actor: Actor, schedule: Schedule, review: Review, statement: Mapping[Line, Refusal]
) -> bool:
    """Validate and store a statement, before or after the report is accepted. Return whether anything changed.

    A line that the statement leaves out stays as it is.
    """
    version = review.version
    acceptance.validate_statement(review.questions, statement)
    reasons = {acceptance.name_reason_field(line): refusal.reason for line, refusal in statement.items()}
    check_typed_text(session, schedule.initiative, **reasons)
    is_final_report = schedule.sent.get(len(schedule.periods)) is version
    if is_final_report and schedule.initiative.agreed_ends_on:  # set only when the initiative was ended early
        acceptance.validate_nothing_after(schedule.initiative.ends_on, review.questions, statement)
    _keep_claimed_costs(actor, schedule, review)
    claimed_lines = [cost.line for cost in review.claimed]
    changed_years = {year for _, year in claimed_lines}
    for question in review.questions:
        if question.line not in statement:
            continue
        answer: Refusal | None = statement[question.line]
        if not statement[question.line].ore:  # 0 is stored only where it overrides an earlier refusal
            answer = Refusal(0) if question.earlier else None
        if answer == version.refusals.get(question.line):
            continue
        for row in version.disallowed_costs:  # earlier answers are kept, and marked as replaced
            if (row.text, row.year) == question.line:
                row.replaced_on = row.replaced_on or clock.today()
        if answer:
            _add_row(actor, version, question.line, answer)
        _, year = question.line
        changed_years.add(year)
    if changed_years:
        disallowed_costs.take_over_claimed_costs(session, actor, schedule.initiative, changed_years)
    return bool(changed_years)


def _keep_claimed_costs(actor: Actor, schedule: Schedule, review: Review) -> None:
    """Store the costs that repayment claims from 1.0.0 disallow as refusals on the previously accepted report.

    This statement stops those claims from counting, but later reviews must still ask about their costs.
    """
    _, governing = find_governing(schedule) or (0, None)  # the latest accepted report
    if governing and governing is not review.version:
        for cost in review.claimed:
            if not cost.is_in_doubt:  # in doubt: nobody has said whether a later accepted report includes it
                _add_row(actor, governing, cost.line, Refusal(cost.ore, describe_claim(cost)))


def _add_row(actor: Actor, version: ReportVersion, line: Line, refusal: Refusal) -> None:
    cost_name, year = line
    version.disallowed_costs.append(
        DisallowedCost(
            text=cost_name, year=year, ore=refusal.ore, reason=refusal.reason, made_on=clock.today(), made_by=actor.name
        )
    )
