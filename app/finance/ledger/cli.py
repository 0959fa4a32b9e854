"""``klubba ledger YEAR``: every measure of every activity."""

import json
from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

import click
from flask.cli import with_appcontext

from app.finance.budget.domain import FIRST_YEAR
from app.finance.ledger import queries
from app.funding.ledger.domain.activities import Activity
from app.funding.ledger.domain.entries import Ledger, Measure, Stage
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.database import db

_LAST_YEAR = 2100


@click.command("ledger")
@click.argument("year", type=click.IntRange(FIRST_YEAR, _LAST_YEAR))
@click.option(
    "--as-of",
    type=click.DateTime(["%Y-%m-%d"]),
    metavar="DATE",
    help="Count only what had happened by this day, such as 2026-08-31. The default is today.",
)
@click.option(
    "--known-on",
    type=click.DateTime(["%Y-%m-%d"]),
    metavar="DATE",
    help="Count only what had been registered by this day. A past day has no budget, books or forecast. "
    "The default is today.",
)
@click.option("--json", "as_json", is_flag=True, help="Show it as JSON, in öre.")
@with_appcontext
def command(year: int, as_of: datetime | None, known_on: datetime | None, *, as_json: bool) -> None:
    """Show a year's budget, grants, payments, claims, books and forecast for each activity."""
    known_day = known_on.date() if known_on else clock.today()
    if known_day > clock.today():
        raise click.BadParameter(f"{known_day} ligger i framtiden.", param_hint="--known-on")
    with db.new_session(read_only=True) as session:
        ledger = queries.read_ledger_known_on(session, year, as_of.date() if as_of else None, known_day)
    day = ledger.as_of or clock.today()
    if as_json:
        click.echo(json.dumps(_ledger_as_json(ledger, year, day, known_day), ensure_ascii=False, indent=2))
    else:
        click.echo("\n".join(_format_ledger_lines(ledger, year, day)))


def _list_activities(ledger: Ledger, year: int) -> list[Activity]:
    """List the activities with a measure, and those whose approved request has outlived its grant."""
    waiting = (
        activity for activity in ledger.list_activities_at(Stage.APPROVED) if ledger.approved_unpaid(year, activity)
    )
    return sorted({*ledger.list_activities(year), *waiting}, key=lambda activity: activity.sort_key)


def _iter_amounts(ledger: Ledger, year: int, activity: Activity) -> Iterator[tuple[str, str, int | None]]:
    """Yield the JSON key, the heading and the öre of each amount."""
    for measure in Measure:
        yield measure.value, measure.heading(year), ledger.amount(measure, year, activity)
    is_funded = activity.is_funded
    yield "approved_unpaid", "Under utbetalning", ledger.approved_unpaid(year, activity) if is_funded else None
    yield "receivable", "Fordran enligt återkrav", ledger.receivable(year, activity) if is_funded else None


def _ledger_as_json(ledger: Ledger, year: int, day: date, known_on: date) -> dict[str, Any]:
    activities = [
        {
            "name": activity.name,
            **{key: ore for key, _, ore in _iter_amounts(ledger, year, activity)},
            "id": activity.key,
            "kind": activity.kind.value,
        }
        for activity in _list_activities(ledger, year)
    ]
    return {"year": year, "as_of": day.isoformat(), "known_on": known_on.isoformat(), "activities": activities}


def _format_ledger_lines(ledger: Ledger, year: int, day: date) -> Iterator[str]:
    yield f"År {year}, till och med {day}"
    if ledger.known_on:
        yield f"Enligt det som var registrerat {ledger.known_on}. Budget, bokfört och prognos har ingen historik."
    activities = _list_activities(ledger, year)
    if not activities:
        yield "Året har inga belopp."
    for activity in activities:
        yield f"\n{activity.name}"
        for _, heading, ore in _iter_amounts(ledger, year, activity):
            yield f"  {heading:<24}{'–' if ore is None else format_kronor(ore):>16}"
