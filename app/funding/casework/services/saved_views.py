"""A person's saved filters for the list of applications."""

from sqlalchemy.orm import Session

from app.funding.casework.domain.lists import ApplicationFilter
from app.funding.casework.models import SavedView
from app.funding.casework.queries import lists
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError


def save_view(session: Session, *, actor: Actor, name: str, filters: ApplicationFilter) -> SavedView:
    """Save filters under a name, replacing any earlier view with that name.

    Raises:
        DomainError: on ``name`` when it is empty.
    """
    if not name.strip():
        raise DomainError("application.view_without_name", field="name")
    for earlier in lists.list_saved_views(session, actor.person_id):
        if earlier.name == name.strip():
            earlier.query = filters.query
            return earlier
    new_view = SavedView(person_id=actor.person_id, name=name.strip(), query=filters.query)
    session.add(new_view)
    return new_view


def remove_view(session: Session, *, actor: Actor, view_id: int) -> None:
    """Delete one of the actor's saved views; raises NotFound for another person's."""
    session.delete(lists.get_saved_view(session, person_id=actor.person_id, view_id=view_id))
