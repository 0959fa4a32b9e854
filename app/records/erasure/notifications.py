"""The e-mail that notifies the chair of an erasure."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database.erasure_log import Erasure
from app.kernel.mail.templates import queue_rendered, render_email
from app.records.erasure.domain.grounds import Ground, GroundKind


def list_recipients(session: Session) -> dict[str, str]:
    """Return {address: name} of the board's chair, or of the vice chairs if the chair has none."""
    seats = seat_queries.list_seats_on(session, body_id=organisation.get_board(session).id, day=clock.today())
    for role in (Role.CHAIR, Role.VICE_CHAIR):
        if names := {seat.email: seat.name for seat in seats if seat.role is role and seat.email}:
            return names
    return {}


def notify_chair(session: Session, erasures: Sequence[Erasure]) -> None:
    """Queue one e-mail about one or more erasures that a person has just made."""
    association = organisation.get_association(session).name
    email = render_email(
        "records/erasure/email/erasure.txt",
        association=association,
        first=erasures[0],
        erased=[(erasure.subject, Ground(GroundKind(erasure.ground), erasure.reference).words) for erasure in erasures],
    )
    for address, name in list_recipients(session).items():
        queue_rendered(
            session,
            email,
            sender=association,
            address=address,
            name=name,
            subject_type=Erasure.__tablename__,
            subject_id=erasures[0].id,
        )
