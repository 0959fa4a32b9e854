"""Turn a budget row into a standing initiative, and keep its grant equal to that row.

A standing initiative is funded without an application: each year's adopted budget is the decision to grant it money.
"""

from datetime import date

from sqlalchemy.orm import Session

from app.finance.activities.services import redirect_project
from app.finance.budget import queries
from app.finance.budget.domain.plan import BudgetState
from app.finance.budget.services import lock_budget_year, record_change
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import FINISHED_STATES
from app.funding.initiatives.services import is_only_registered
from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.queries import build_initiative_activity
from app.funding.reports.services import mark_past_reports_imported
from app.funding.rulings.services import standing_grants as grants
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db


def make_standing(session: Session, *, actor: Actor, year: int, activity: Activity, owner: str = "") -> int:
    """Make an activity a standing initiative from ``year`` on, and return the initiative's id.

    The activity is either an imported grant that no application in Klubba changes, or one of the association's own
    projects, which ``owner`` takes over. ``budgeted_from`` is what marks an initiative as standing.
    """
    budget_year = lock_budget_year(session, year)
    _require_outside_frames(session, year, activity)
    plan = db.or_404(queries.find_plan(session, year))
    if activity.project_id:  # an own project is replaced by a grant to ``owner``, which its accounts then count as
        if not (plan.adopted and plan.sum_for(activity)):
            raise DomainError("standing.not_adopted", year=year)
        project = db.require(initiatives.find_own_project(session, activity.project_id))
        initiative = grants.hand_over_project(session, actor=actor, project=project, owner=owner, year=year)
        redirect_project(session, activity.project_id, year, build_initiative_activity(initiative))
    else:
        initiative = initiatives.get_initiative(session, db.require(activity.initiative_id))
    if initiative.budgeted_from or initiative.state in FINISHED_STATES or not is_only_registered(session, initiative):
        raise DomainError("initiative.cannot_stand")
    initiative.budgeted_from = year
    # End the own projects whose budget rows count as this activity, since the grant takes over their money.
    for item in plan.amounts:
        project_id = item.activity.project_id if item.activity else None
        if project_id and item.counts_as == activity:
            grants.end_project_before(session, db.require(initiatives.find_own_project(session, project_id)), year)
    record_change(session, actor, budget_year, "tied", f"gjorde {initiative.name} till en stående insats från {year}")
    follow_all_budgets(session, actor)
    if activity.project_id:
        mark_past_reports_imported(session, initiative)
    return initiative.id


def _require_outside_frames(session: Session, year: int, activity: Activity) -> None:
    """Refuse if the row is part of a proposed or adopted funding budget (frame) from ``year`` on.

    Standing initiatives are not charged to the funding budget, so the row's money would seem free to grant again.
    """
    for budget_year in range(year, max(queries.list_years(session)) + 1):
        for budget in (
            queries.find_adopted_version(session, budget_year),
            queries.find_open_version(session, budget_year),
        ):
            if budget is None or budget.state is BudgetState.DRAFT:
                continue
            plan = queries.load_plan(session, budget)
            if any(item.counts_as == activity and plan.is_in_frame(item) for item in plan.amounts):
                raise DomainError("standing.in_frame", year=budget_year)


def follow_all_budgets(session: Session, actor: Actor | None) -> None:
    for year, plan in sorted(queries.map_plans_by_year(session).items()):
        if plan.decided_on:
            follow_budget(session, actor, year, plan.decided_on)


def follow_budget(session: Session, actor: Actor | None, year: int, day: date) -> None:
    """Grant each standing initiative its amount in the year's adopted budget, with effect from ``day``. Idempotent.

    A budget also plans the two following years. Those grant nothing until their own budgets are adopted.
    """
    budget = queries.find_adopted_version(session, year)
    for initiative in initiatives.list_standing(session, year):
        ore = None  # without an adopted budget, any grant from an earlier adoption for this year is undone
        cited = f"Budget {year}, inte längre fastställd"
        if budget:
            plan = queries.load_plan(session, budget)
            ore = plan.sum_for(build_initiative_activity(initiative))
            cited = f"{plan.kind} {year}, {plan.reference}, {plan.decided_on}"
        grants.set_granted(session, actor, initiative, year=year, ore=ore, cited=cited, day=day)
        # A budget for the year after its last funded one has left it out, so the initiative is ending.
        is_dropped = queries.find_adopted_version(session, initiative.ends_on.year + 1) is not None
        grants.plan_reports(session, initiative, is_dropped=is_dropped)
