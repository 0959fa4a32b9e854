"""The office's forecasts and joins during the year. They change no budget, so need no §."""

from sqlalchemy.orm import Session

from app.finance.activities import services as activities
from app.finance.activities.queries import read_activities
from app.finance.budget import queries
from app.finance.budget.domain.plan import BudgetItem
from app.finance.budget.models import OwnForecast
from app.finance.budget.services import locked, log
from app.finance.ledger.domain import LedgerRow
from app.funding.ledger.domain import Stage
from app.funding.ledger.domain.activities import Activity
from app.funding.payments.domain import require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import db


def expect(
    session: Session, *, actor: Actor | None, year: int, row: LedgerRow, ore: int | None, why: str
) -> None:
    """Set the office's full-year forecast for a row; None restores the computed one.

    Raises:
        DomainError: on ``ore`` or ``why``.
    """
    budget_year, activity = locked(session, year), row.item.activity
    known = read_activities(session)
    earlier = [
        forecast
        for forecast in queries.own_forecasts(session, year)
        if known.resolve(forecast.activity_id, year) == activity
        and (activity or forecast.line == row.line.key)
    ]
    if ore is None:
        for forecast in earlier:
            session.delete(forecast)
        if earlier:
            log(session, actor, budget_year, "expected", f"tog bort sin prognos för {row.label}")
        return
    if ore < (least := max(row.sum(Stage.BOOKED) or 0, 0)):
        raise DomainError("forecast.low", field="ore", least=format_kronor(least))
    if not why:
        raise DomainError("forecast.why", field="why")
    require_no_personal_numbers(why=why)
    if not earlier or (earlier[-1].ore, earlier[-1].why) != (ore, why):
        about = {
            "year": year,
            "line": row.line.key,
            "activity_id": activities.store_activity(session, activity),
        }
        session.add(OwnForecast(**about, ore=ore, why=why, made_on=clock.today()))
        sentence = f"bedömde att {row.label} blir {format_kronor(ore)} under {year}: {why}"
        log(session, actor, budget_year, "expected", sentence)


def join(
    session: Session, *, actor: Actor | None, year: int, item: BudgetItem, other: Activity | None
) -> None:
    """Join a budgeted own project to another activity from a year on; None separates them."""
    budget_year = locked(session, year)
    project_id = db.or_404(item.activity.project_id if item.activity else None)
    if read_activities(session).find_partner(project_id, year) != other:
        activities.join(session, project_id, year, other)
        outcome = f"samma insats som {other.name}" if other else "en insats för sig"
        log(
            session, actor, budget_year, "tied", f"angav att budgetens rad {item.name} är {outcome}"
        )
