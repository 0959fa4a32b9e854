"""The office's forecasts and joins during the year. They change no budget, so need no §."""

from sqlalchemy.orm import Session

from app.finance.activities import services as activities
from app.finance.activities.queries import read_activities
from app.finance.budget import queries
from app.finance.budget.domain.plan import BudgetItem
from app.finance.budget.models import OwnForecast
from app.finance.budget.services import lock_budget_year, record_change, standing_initiatives
from app.finance.ledger.domain.forecast import is_booked_advance
from app.finance.ledger.domain.rows import LedgerRow
from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Stage
from app.funding.payments.domain.requests import require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import db


def set_own_forecast(
    session: Session, *, actor: Actor | None, year: int, row: LedgerRow, ore: int | None, why: str
) -> None:
    """Set the office's full-year forecast for a row; None restores the computed one.

    Raises:
        DomainError: on ``ore`` or ``why``.
    """
    budget_year, activity = lock_budget_year(session, year), row.item.activity
    stored_activities = read_activities(session)
    previous_forecasts = [
        forecast
        for forecast in queries.list_own_forecasts(session, year)
        if stored_activities.resolve(forecast.activity_id, year) == activity
        and (activity or forecast.line == row.line.key)
    ]
    if ore is None:
        for forecast in previous_forecasts:
            session.delete(forecast)
        if previous_forecasts:
            record_change(session, actor, budget_year, "expected", f"tog bort sin prognos för {row.label}")
        return
    booked_ore = 0 if is_booked_advance(row) else max(row.sum(Stage.BOOKED) or 0, 0)
    if ore < booked_ore:
        raise DomainError("forecast.low", field="ore", least=format_kronor(booked_ore))
    if not why:
        raise DomainError("forecast.why", field="why")
    require_no_personal_numbers(why=why)
    latest = previous_forecasts[-1] if previous_forecasts else None
    # Saving it again on a later day renews a forecast that a decision has outdated.
    if latest is None or (latest.ore, latest.why, latest.made_on) != (ore, why, clock.today()):
        activity_id = activities.store_activity(session, activity)
        session.add(
            OwnForecast(year=year, line=row.line.key, activity_id=activity_id, ore=ore, why=why, made_on=clock.today())
        )
        message = f"bedömde att {row.label} blir {format_kronor(ore)} under {year}: {why}"
        record_change(session, actor, budget_year, "expected", message)


def join_budget_item(
    session: Session,
    *,
    actor: Actor,
    year: int,
    item: BudgetItem,
    other_activity: Activity | None,
    is_standing: bool = False,
) -> None:
    """Join a budgeted own project to another activity from a year on; None separates them."""
    budget_year = lock_budget_year(session, year)
    project_id = db.or_404(item.activity.project_id if item.activity else None)
    partner = read_activities(session).find_partner(project_id, year)
    if partner != other_activity:
        if partner and partner.budgeted_from:
            raise DomainError("standing.joined", name=partner.name)
        activities.join_project(session, project_id, year, other_activity)
        description = f"samma insats som {other_activity.name}" if other_activity else "en insats för sig"
        record_change(session, actor, budget_year, "tied", f"angav att budgetens rad {item.name} är {description}")
        standing_initiatives.follow_all_budgets(session, actor)
    if is_standing and other_activity:
        standing_initiatives.make_standing(session, actor=actor, year=year, activity=other_activity)
