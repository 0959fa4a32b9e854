"""Export a person's stored data for the office, with an audit log entry."""

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_person_entity
from app.association.organisation import queries as organisation
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log
from app.records.personal_data import queries
from app.records.personal_data.domain import ExportRow

_record_audit = audit_log.Recorder("personal_data")
_EXPORTED_PHRASE = "tog fram en kopia av det som finns lagrat om"


def export_person_data(session: Session, *, actor: Actor, person_id: int) -> list[ExportRow]:
    """Return a person's data for the office to hand over, and log who exported it.

    Raises:
        NotFound: when there is no such person.
    """
    person = get_person_entity(session, person_id)
    export_rows = queries.list_person_data(session, person, is_own_request=False)
    _record_audit(session, actor, person, "copied", f"{_EXPORTED_PHRASE} {person.name}")
    return export_rows


def export_unregistered_person_data(session: Session, *, actor: Actor, name: str, email: str) -> list[ExportRow]:
    """Export and log the data about someone who is only named or e-mailed."""
    export_rows = queries.list_unregistered_person_data(session, name=name, email=email)
    subject_label = ", ".join(filter(None, (name, email)))
    _record_audit(
        session, actor, organisation.get_association(session), "copied", f"{_EXPORTED_PHRASE} {subject_label}"
    )
    return export_rows
