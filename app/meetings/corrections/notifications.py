"""The e-mail that asks for a signature on a rättelse."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.association.organisation.queries import SeatRow
from app.association.organisation.services import get_association_name
from app.kernel.mail.templating import queue_rendered, render_email
from app.meetings.corrections.models import CorrectionProposal


def queue_signature_requests(
    session: Session, proposal: CorrectionProposal, seats: Iterable[SeatRow], *, heading: str, link: str
) -> None:
    email = render_email("meetings/corrections/email/sign.txt", heading=heading, link=link)
    for seat in seats:
        if seat.email:
            queue_rendered(
                session,
                email,
                sender=get_association_name(session),
                address=seat.email,
                name=seat.name,
                subject_type=CorrectionProposal.__tablename__,
                subject_id=proposal.id,
            )
