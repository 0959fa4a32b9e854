"""Hand over a contact person's applications and initiatives to a successor when she leaves.

The page *Någon slutar* lists everything that depends on a person. Each package describes its share as a ``Duty``.
"""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.domain.departures import Outcome
from app.association.organisation.services.duties import Duty
from app.funding.applications import notifications
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Application, Collaborator, FormerCollaborator
from app.funding.applications.services import Colleague, add_collaborator
from app.funding.applying.services.collaborators import notify_added_collaborator
from app.funding.initiatives.queries import select_live_collaborations
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink


def _find_collaborator(session: Session, application_id: int, person_id: int) -> Collaborator | None:
    statement = select(Collaborator).filter_by(application_id=application_id, person_id=person_id)
    return session.scalar(statement.where(Collaborator.part != WriterPart.FORMER))


class _CollaboratorSlot:
    """Reads and sets a person's role (``part``) in the application ``row_id``. None means that she has no role."""

    def get(self, session: Session, row_id: int, person_id: int) -> str | None:
        collaborator = _find_collaborator(session, row_id, person_id)
        return collaborator.part.value if collaborator else None

    def put(self, session: Session, actor: Actor | None, row_id: int, person_id: int, part: str | None, /) -> None:
        collaborator = _find_collaborator(session, row_id, person_id)
        if collaborator and part:  # change her role
            collaborator.part = WriterPart(part)
        elif collaborator:  # remove her
            session.delete(collaborator)
            session.merge(FormerCollaborator(application_id=row_id, person_id=person_id, removed_at=clock.now()))
        elif part:  # add her, and notify her
            application = session.get_one(Application, row_id)
            person = accounts.get_person_entity(session, person_id)
            add_collaborator(session, actor, application, person, WriterPart(part))
            colleague = Colleague(
                given_name=person.given_name, family_name=person.family_name, email=person.email, part=WriterPart(part)
            )
            url = notifications.build_application_url(application)
            notify_added_collaborator(session, application, person, colleague, url, actor=actor)


def list_duties() -> list[Duty]:
    return [
        Duty(
            key="applications",
            heading="Ansökningar och insatser",
            select_open=select_live_collaborations,
            describe=lambda row: PanelLink(row.name or "Ansökan utan namn", f"/ansokningar/{row.row_id}/byt-kontakt"),
            column=Collaborator.person_id,
            advice="Den som tar över får ett meddelande. Öppna en rad för att bjuda in en ny kontakt.",
            slot=_CollaboratorSlot(),
            subject=Application,
            top_part=WriterPart.SUBMIT,  # this role replaces any that the successor already has
            outcomes=(Outcome.WAIT, Outcome.KEEP),  # not DROP: an application needs a person who can submit
            needs_login=True,
            is_by_seat=False,  # being a contact person does not depend on having a seat
        )
    ]
