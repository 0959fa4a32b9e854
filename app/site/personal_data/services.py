"""Export a person's stored data for the office, with an audit log entry."""

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_person_entity
from app.association.organisation import queries as organisation
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log
from app.site.personal_data import queries
from app.site.personal_data.domain import Told

_note = audit_log.Recorder("personal_data")
_TOOK = "tog fram en kopia av det som finns lagrat om"


def copy_for(session: Session, *, actor: Actor, person_id: int) -> list[Told]:
    """Return a person's data for the office to hand over, and log who exported it.

    Raises:
        NotFound: when there is no such person.
    """
    person = get_person_entity(session, person_id)
    told = queries.about(session, person, themselves=False)
    _note(session, actor, person, "copied", f"{_TOOK} {person.name}")
    return told


def copy_for_others(session: Session, *, actor: Actor, name: str, email: str) -> list[Told]:
    """Export and log the data about someone who is only named or e-mailed."""
    told = queries.about_others(session, name=name, email=email)
    who = ", ".join(filter(None, (name, email)))
    _note(session, actor, organisation.get_association(session), "copied", f"{_TOOK} {who}")
    return told
