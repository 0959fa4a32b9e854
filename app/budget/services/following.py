"""What the office says of a year under way: which rows are one, and what they will come to."""

from sqlalchemy.orm import Session

from app.budget import queries
from app.budget.domain.outlook import Column, Entry
from app.budget.models import OwnForecast
from app.budget.queries import outlook
from app.budget.services.drafting import locked, log
from app.economy.domain import refuse_personal_numbers
from app.kernel import clock, money
from app.kernel.actor import Actor
from app.kernel.errors import DomainError


def expect(
    session: Session, *, actor: Actor | None, year: int, entry: Entry, ore: int | None, why: str
) -> None:
    """Give a row the office's own forecast for the whole year; None lets Klubba reckon again.

    Raises:
        DomainError: on ``ore`` or ``why``.
    """
    found, item = locked(session, year), entry.item
    had = [
        one
        for one in outlook.own_forecasts(session, year)
        if one.item == item or one.item.is_same(item)
    ]
    if ore is None:
        for one in had:
            session.delete(one)
        if had:
            log(session, actor, found, "expected", f"tog bort sin prognos för {entry.label}")
        return
    if ore < (least := max(entry.sum(Column.BOOKED) or 0, 0)):
        raise DomainError("forecast.low", field="ore", least=money.kronor(least))
    if not why:
        raise DomainError("forecast.why", field="why")
    refuse_personal_numbers(why=why)
    if not had or (had[-1].ore, had[-1].why) != (ore, why):
        row = {"line": item.line, "name": item.name, "initiative_id": item.initiative_id}
        session.add(OwnForecast(year=year, **row, ore=ore, why=why, made_on=clock.today()))
        did = f"bedömde att {entry.label} blir {money.kronor(ore)} under {year}: {why}"
        log(session, actor, found, "expected", did)


def tie(session: Session, *, actor: Actor | None, year: int, name: str, same_as: str) -> None:
    """Say what a planned initiative is called elsewhere; no amount changes, so it needs no §."""
    found = locked(session, year)
    every = (line for one in queries.versions(session, year) for line in one.lines)
    rows = [one for one in every if one.item.is_planned and one.name == name]
    if all(one.same_as == same_as for one in rows):
        return
    for one in rows:
        one.same_as = same_as
    what = f"samma insats som {same_as}" if same_as else "en insats för sig"
    log(session, actor, found, "tied", f"angav att budgetens rad {name} är {what}")
