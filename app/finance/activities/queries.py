"""The stored activities, and those that costs can be placed on."""

from collections import Counter
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.finance.activities.models import StoredActivity
from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain.activities import Activity, project
from app.funding.ledger.queries import activity_of, to_activity, with_activity
from app.kernel.database import db

_YEARS_OF_LATE_BILLS = 2


@db.prepared
def _select_stored() -> db.Statement:
    stored = StoredActivity
    statement = select(stored.id, stored.name, stored.direction).outerjoin_from(
        stored, Application, Application.id == stored.application_id
    )
    return with_activity(statement).order_by(stored.id)


def read_activities(session: Session) -> dict[int, Activity]:
    """Return every stored activity by the id that other rows point at."""

    def load() -> dict[int, Activity]:
        return {
            row.id: to_activity(row)
            if row.first_application_id
            else project(row.name, row.id, row.direction)
            for row in db.fetch_rows(session, _select_stored())
        }

    return db.memoize(session, "activities", load)


def list_projects(session: Session) -> list[Activity]:
    """Return the association's own projects, by name."""
    projects = (activity for activity in read_activities(session).values() if activity.project_id)
    return sorted(projects, key=lambda activity: activity.sort_key)


def list_initiatives(session: Session, year: int) -> list[Activity]:
    """Return the initiatives that can have costs in a year or the one before, by name."""
    initiatives = session.scalars(
        select(Initiative).order_by(Initiative.name, Initiative.starts_on)
    )
    return [
        activity_of(initiative)
        for initiative in initiatives
        if initiative.starts_on.year <= year <= initiative.ends_on.year + _YEARS_OF_LATE_BILLS
    ]


def label_activities(session: Session, activities: Collection[Activity]) -> dict[Activity, str]:
    """Return their names. Namesakes get their first day, or what kind they are."""
    counts = Counter(activity.name for activity in set(activities))

    def label(activity: Activity) -> str:
        if counts[activity.name] == 1:
            return activity.name
        if activity.initiative_id:
            return (
                f"{activity.name} ({session.get_one(Initiative, activity.initiative_id).starts_on})"
            )
        return f"{activity.name} ({'beviljad ansökan' if activity.is_funded else 'eget projekt'})"

    return {activity: label(activity) for activity in activities}
