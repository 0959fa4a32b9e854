"""``klubba ledger YEAR``: every measure of every activity."""

import json
from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

import click
from flask.cli import with_appcontext

from app.finance.budget.domain import FIRST_YEAR
from app.finance.ledger import queries
from app.funding.ledger.domain import Ledger, Measure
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
@click.option("--json", "as_json", is_flag=True, help="Show it as JSON, in öre.")
@with_appcontext
def command(year: int, as_of: datetime | None, *, as_json: bool) -> None:
    """Show a year's budget, grants, payments, books and forecast for each activity."""
    with db.new_session(read_only=True) as session:
        ledger = queries.read_ledger(session, year, as_of.date() if as_of else None)
    day = ledger.as_of or clock.today()
    if as_json:
        click.echo(json.dumps(_ledger_as_json(ledger, year, day), ensure_ascii=False, indent=2))
    else:
        click.echo("\n".join(_format_ledger_lines(ledger, year, day)))


def _ledger_as_json(ledger: Ledger, year: int, day: date) -> dict[str, Any]:
    activities = [
        {
            "name": activity.name,
            **{measure.value: ledger.amount(measure, year, activity) for measure in Measure},
            "id": activity.key,
            "kind": activity.kind.value,
        }
        for activity in ledger.list_activities(year)
    ]
    return {"year": year, "as_of": day.isoformat(), "activities": activities}


def _format_ledger_lines(ledger: Ledger, year: int, day: date) -> Iterator[str]:
    yield f"År {year}, till och med {day}"
    activities = ledger.list_activities(year)
    if not activities:
        yield "Året har inga belopp."
    for activity in activities:
        yield f"\n{activity.name}"
        for measure in Measure:
            ore = ledger.amount(measure, year, activity)
            yield f"  {measure.heading(year):<20}{'–' if ore is None else format_kronor(ore):>20}"
