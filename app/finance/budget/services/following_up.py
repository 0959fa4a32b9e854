"""What the office says about a row during the year. It changes no budget, so it needs no §."""

from sqlalchemy.orm import Session

from app.finance.activities.services import resolve_activity, store_activity
from app.finance.books import services as books
from app.finance.budget import queries
from app.finance.budget.models import OwnForecast
from app.finance.budget.services import locked, log
from app.finance.ledger.domain import LedgerRow
from app.funding.ledger.domain import Stage
from app.funding.ledger.domain.activities import Activity, project
from app.funding.payments.domain import refuse_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor


def expect(
    session: Session, *, actor: Actor | None, year: int, row: LedgerRow, ore: int | None, why: str
) -> None:
    """Give a row the office's own forecast for the whole year; None lets Klubba compute it again.

    Raises:
        DomainError: on ``ore`` or ``why``.
    """
    budget_year, activity_id = locked(session, year), store_activity(session, row.item.activity)
    earlier = [
        forecast
        for forecast in queries.own_forecasts(session, year)
        if forecast.activity_id == activity_id and (activity_id or forecast.line == row.line.key)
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
    refuse_personal_numbers(why=why)
    if not earlier or (earlier[-1].ore, earlier[-1].why) != (ore, why):
        about = {"year": year, "line": row.line.key, "activity_id": activity_id}
        session.add(OwnForecast(**about, ore=ore, why=why, made_on=clock.today()))
        sentence = f"bedömde att {row.label} blir {format_kronor(ore)} under {year}: {why}"
        log(session, actor, budget_year, "expected", sentence)


def join(
    session: Session,
    *,
    actor: Actor | None,
    year: int,
    name: str,
    source: Activity,
    target: Activity | None,
) -> None:
    """Point a named row of a year's budget at another activity; None makes it an own project.

    What the year's books and forecasts have on an own project follows it.
    """
    budget_year = locked(session, year)
    sentence = f"angav att budgetens rad {name} är "
    sentence += f"samma insats som {target.name}" if target else "en insats för sig"
    target = target or resolve_activity(session, project(name, direction=source.direction))
    if target == source:
        return
    source_id, target_id = store_activity(session, source), store_activity(session, target)
    for version in queries.versions(session, year):
        for line in version.lines:
            if (line.name, line.activity_id) == (name, source_id):
                line.activity_id = target_id
    if not source.is_funded and source.name == name:
        for forecast in queries.own_forecasts(session, year):
            if forecast.activity_id == source_id:
                forecast.activity_id = target_id
        books.move_activity(session, actor=actor, year=year, source=source, target=target)
    log(session, actor, budget_year, "tied", sentence)
