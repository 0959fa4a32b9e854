"""What a ruling does to a budget, the grant frames and the calendar duty."""

from collections.abc import Mapping

from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import Terms, Verdict
from app.finance.budget import queries
from app.finance.budget.domain import amendments
from app.finance.budget.domain.plan import BudgetState
from app.finance.budget.models import Budget, BudgetLine, BudgetYear
from app.finance.budget.services import lock_budget_year, record_change
from app.finance.budget.services.consultation import close_consultation
from app.finance.budget.services.standing_initiatives import follow_budget
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import frame
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind
from app.meetings.minutes.queries import list_signed_treatments


def _write_cells(session: Session, budget: Budget, changes: Mapping[str, int]) -> dict[str, int]:
    """Write amounts in some cells, and return what those held. An emptied row stays."""
    cells = amendments.map_cells(queries.load_plan(session, budget))
    for name, ore in changes.items():
        item = cells[name].item
        if not any((row.line, row.name) == (item.line, item.name) for row in budget.lines):
            budget.lines.append(BudgetLine(line=item.line, name=item.name, ore=0, next_ore=0, last_ore=0))
        names = amendments.name_cells(budget.year, ((row.line, row.name) for row in budget.lines))
        row = next(row for row, row_names in zip(budget.lines, names, strict=True) if name in row_names)
        setattr(row, ("ore", "next_ore", "last_ore")[cells[name].year_offset], ore)
    return {name: cells[name].ore for name in changes}


def adopt_by_paragraph(
    session: Session, actor: Actor | None, budget: Budget, decision: DecisionRecorded, terms: Terms | None = None
) -> None:
    """Adopt a budget version by a §, with the amounts that it changes (rule DEC). Idempotent.

    It updates the frames, closes the samråd and marks the duty done. A § from outside Klubba has no record.
    """
    budget_year = lock_budget_year(session, budget.year)
    if budget.state is BudgetState.ADOPTED:
        return
    changes = amendments.find_changes(queries.load_plan(session, budget), terms or {})
    budget.amended_from = _write_cells(session, budget, changes) or None
    reference, day = decision.paragraph_label, decision.meeting_on
    budget.state, budget.reference, budget.decided_on = BudgetState.ADOPTED, reference, day
    budget.adopted_by_id, budget.heard, budget.held = decision.record_id or None, {}, False
    message = f"registrerade att version {budget.number} fastställdes {day}, {reference}"
    record_change(session, actor, budget_year, "adopted", message)
    for plan_year in queries.load_plan(session, budget).years:
        _update_frame(session, actor, plan_year, budget.year)
    follow_budget(session, actor, budget.year, day)
    consultation = queries.find_consultation(session, budget.year)
    if consultation and not consultation.closed_on:
        close_consultation(session, actor=actor, consultation=consultation)
    if budget.number == 1:  # rule F18
        done_on = min(day, clock.today())
        calendar.mark_duty(
            session, actor=actor, year=budget.year - 1, kind=DutyKind.BUDGET, done_on=done_on, reference=reference
        )


def revoke_adoption(session: Session, actor: Actor | None, budget: Budget, audit_message: str) -> None:
    """Turn an adopted version back into a draft, and update frames and calendar duty."""
    decided_on = budget.decided_on or clock.today()
    _write_cells(session, budget, budget.amended_from or {})
    budget.state, budget.reference, budget.decided_on = BudgetState.DRAFT, "", None
    budget.adopted_by_id, budget.clause, budget.amended_from = None, "", None
    record_change(session, actor, lock_budget_year(session, budget.year), "taken_back", audit_message)
    if budget.number == 1:
        calendar.unmark_duty(session, actor=actor, year=budget.year - 1, kind=DutyKind.BUDGET)
    for year in queries.load_plan(session, budget).years:
        _update_frame(session, actor, year, budget.year)
    follow_budget(session, actor, budget.year, decided_on)


def _update_frame(session: Session, actor: Actor | None, year: int, changed_year: int) -> None:
    """Set a year's frame from its budget or latest plan, or remove it (rule FRAME).

    ``changed_year`` is the year whose budget has just been adopted or revoked.
    """
    budget, current_frame = (queries.find_latest_adopted_until(session, year), frame_queries.find_frame(session, year))
    plan = queries.load_plan(session, budget) if budget else None
    if (
        plan
        and plan.year <= changed_year
        and year in plan.planned_years
        and (plan.year == year or plan.for_initiatives(year))
    ):
        source_label = "Budget" if plan.year == year else "Plan i budget"
        ore, source = (plan.frame(year), f"{source_label} {plan.year}, {plan.reference}, {plan.decided_on}")
        version = current_frame.version_id if current_frame else 0
        frame.write_frame(session, actor=actor, year=year, ore=ore, source=source, version=version)
    elif current_frame and current_frame.source.startswith(
        (f"Budget {changed_year},", f"Plan i budget {changed_year},")
    ):
        frame.remove_frame(session, actor=actor, frame=current_frame)


def adopt_with_plan(session: Session, *, actor: Actor | None, budget_id: int, decision: DecisionRecorded) -> None:
    """Adopt a version by the attested § that adopts its verksamhetsplan, unless the board has rejected it since."""
    budget = session.get_one(Budget, budget_id)
    session.flush()  # the lock expires what is loaded
    budget_year = lock_budget_year(session, budget.year)
    if budget.state is not BudgetState.ADOPTED and _is_rejected_after(session, budget_year, budget, decision):
        budget.state, budget.clause, budget.held = BudgetState.DRAFT, "", False
        message = f"låste upp version {budget.number}, som styrelsen senare beslutade att inte fastställa"
        record_change(session, actor, budget_year, "released", message)
    else:
        adopt_by_paragraph(session, actor, budget, decision)


def _is_rejected_after(session: Session, budget_year: BudgetYear, budget: Budget, decision: DecisionRecorded) -> bool:
    treatments = list_signed_treatments(session, budget_year.case_id) if budget_year.case_id else []
    return any(
        treatment.ruling.verdict is Verdict.REJECT and treatment.ruling.version.startswith(f"{budget.number}:")
        for treatment in treatments
        if treatment.ruling
        and treatment.meeting.body_id == decision.body_id
        and treatment.meeting.held_on > decision.meeting_on
    )
