"""Store activities on first use, and join own projects to other activities."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.finance.activities import queries
from app.finance.activities.models import ActivityJoin, StoredActivity
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.initiatives import services as initiatives
from app.funding.ledger.domain.activities import Activity
from app.kernel.database import counters


def store_activity(session: Session, activity: Activity | None) -> int | None:
    """Store an activity unless it is already stored, and return its id.

    A name that an own project has, or has had, means that project.
    """
    if activity is None or activity.project_id:
        return activity.project_id if activity else None
    counters.lock(session, "activities")
    if activity.is_funded:
        existing_id = session.scalar(select(StoredActivity.id).filter_by(application_id=activity.application_id))
    else:
        namesakes = (project for project in queries.list_projects(session) if project.is_called(activity.name))
        existing_id = next((project.project_id for project in namesakes), None)
    if existing_id:
        return existing_id
    row = StoredActivity(application_id=activity.application_id)
    session.add(row)
    session.flush()
    if not activity.is_funded:
        initiatives.create_own_project(session, activity_id=row.id, name=activity.name, direction=activity.direction)
    return row.id


def resolve_activity(session: Session, activity: Activity) -> Activity:
    """Store the activity if it is a new own project, and return the stored version."""
    if activity.is_funded or activity.project_id:
        return activity
    activity_id = store_activity(session, activity)
    return queries.read_activities(session).by_id[activity_id or 0]


def set_direction(session: Session, activity: Activity | None, line: str | None) -> None:
    """Set an own project's direction from the report line that it was last placed on, until it is described."""
    if activity and activity.project_id and line in set(InitiativeDirection):
        initiatives.suggest_own_direction(session, activity_id=activity.project_id, direction=InitiativeDirection(line))


def join_project(session: Session, project_id: int, year: int, other_activity: Activity | None) -> None:
    """Count an own project and another activity as one from a year on; None separates them.

    A project counts as the grant that it is joined with. Another project counts as this one.
    """
    counters.lock(session, "activities")
    partner = queries.read_activities(session).find_partner(project_id, year)
    if partner and partner.project_id:
        _set_join_target(session, partner.project_id, year, None)
    if other_activity and other_activity.project_id:
        _set_join_target(session, other_activity.project_id, year, project_id)
    is_granted = other_activity is not None and other_activity.is_funded
    _set_join_target(session, project_id, year, store_activity(session, other_activity) if is_granted else None)


def redirect_project(session: Session, project_id: int, year: int, grant: Activity) -> None:
    """Count an own project as a grant from a year on, along with any project that is joined to it."""
    _set_join_target(session, project_id, year, store_activity(session, grant))


def _set_join_target(session: Session, project_id: int, year: int, target_id: int | None) -> None:
    """Create or update a project's join from a year on; no target ends the join."""
    row = session.scalar(select(ActivityJoin).filter_by(activity_id=project_id, year=year))
    row = row or ActivityJoin(activity_id=project_id, year=year)
    row.target_id = target_id
    session.add(row)
    session.flush()
