"""The stored activities, and those that costs can be placed on."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from sqlalchemy import case, extract, select
from sqlalchemy.orm import Session, aliased, joinedload

from app.finance.activities.domain import Activities
from app.finance.activities.models import ActivityJoin, StoredActivity
from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain.activities import Activity, build_project_activity
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import add_activity_columns, build_initiative_activity, read_grants, to_activity
from app.kernel.core.lazy import LazyMapping
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared

_YEARS_OF_LATE_BILLS = 2


@prepared
def _select_stored_activities() -> Statement:
    """Select the activities with their grant columns: one row per join, at least one."""
    stored, join, own = StoredActivity, ActivityJoin, aliased(Initiative)
    ends_on = case((own.case_id.is_not(None), own.ends_on)).label("ends_on")  # only a described one has a period
    statement = (
        select(stored.id, own.name, own.former_names, own.direction, ends_on, join.year, join.target_id)
        .outerjoin_from(stored, join, join.activity_id == stored.id)
        .outerjoin(own, own.activity_id == stored.id)
        .outerjoin(Application, Application.id == stored.application_id)
    )
    return add_activity_columns(statement).order_by(stored.id)


def _build_activity(row: Any) -> Activity:
    if row.first_application_id:
        return to_activity(row)
    return build_project_activity(row.name, row.id, row.direction, row.former_names, row.ends_on)


def read_activities(session: Session) -> Activities:
    """Load all stored activities and their joins, memoized on the session."""

    def load() -> Activities:
        rows = db.fetch_tuples(session, _select_stored_activities())
        joins: dict[int, dict[int, int | None]] = {}
        for row in rows:
            if row.year:
                joins.setdefault(row.id, {})[row.year] = row.target_id
        # Each is built when it is first asked for, since a year uses few of all that there have been.
        return Activities(LazyMapping({row.id: row for row in rows}, _build_activity), joins)

    return memo.memoize(session, "activities", load)


def list_projects(session: Session) -> list[Activity]:
    """Return the association's own projects, by name."""
    projects = (activity for activity in read_activities(session).by_id.values() if activity.project_id)
    return sorted(projects, key=lambda activity: activity.sort_key)


def list_counted_project_ids(session: Session, uses: Iterable[tuple[int | None, int]]) -> list[int]:
    """List the own projects that some (activity id, year) count as, after their joins."""
    activities = read_activities(session)
    counted = (activities.resolve(activity_id, year) for activity_id, year in uses)
    return [activity.project_id for activity in counted if activity and activity.project_id]


@prepared
def _select_initiatives_with_possible_costs(*, year: int) -> Statement:
    """Select the granted initiatives begun by a year and ended at most two years before it."""
    return (
        select(Initiative)
        .where(Initiative.application_id.is_not(None))
        .where(extract("year", Initiative.starts_on) <= year)
        .where(extract("year", Initiative.ends_on) + _YEARS_OF_LATE_BILLS >= year)
        .options(joinedload(Initiative.case))
    )


def list_granted_activities(session: Session, year: int) -> list[Activity]:
    """Return the granted initiatives that can have costs in a year or the one before, by name."""
    initiatives = execute(session, _select_initiatives_with_possible_costs(year=year)).scalars()
    signed = [
        replace(build_initiative_activity(initiative), case_number=initiative.case_number) for initiative in initiatives
    ]
    granted = read_grants(session, [year]).list_activities(year, [Measure.GRANTED])
    unsigned = (activity for activity in granted if not activity.initiative_id)
    return sorted([*signed, *unsigned], key=lambda activity: activity.sort_key)
