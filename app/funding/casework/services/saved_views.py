"""A person's saved filters for the list of applications."""

from sqlalchemy.orm import Session

from app.funding.casework.domain.lists import Wanted
from app.funding.casework.models import SavedView
from app.funding.casework.queries import lists
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError


def save_view(session: Session, *, actor: Actor, name: str, wanted: Wanted) -> SavedView:
    """Save filters under a name, replacing any earlier view with that name.

    Raises:
        DomainError: on ``name`` when it is empty.
    """
    if not name.strip():
        raise DomainError("application.view_without_name", field="name")
    for earlier in lists.views(session, actor.person_id):
        if earlier.name == name.strip():
            kept = lists.view(session, person_id=actor.person_id, view_id=earlier.id)
            kept.query = wanted.query
            return kept
    made = SavedView(person_id=actor.person_id, name=name.strip(), query=wanted.query)
    session.add(made)
    return made


def remove_view(session: Session, *, actor: Actor, view_id: int) -> None:
    """Delete one of the actor's saved views; raises NotFound for another person's."""
    session.delete(lists.view(session, person_id=actor.person_id, view_id=view_id))
