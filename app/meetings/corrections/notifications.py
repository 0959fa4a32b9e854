"""The e-mails that ask for a signature on a rättelse, and that say that it is registered or called off."""

from collections.abc import Iterable
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.queries import PersonRow
from app.association.accounts.services import entry_links
from app.association.organisation.queries.departures import may_email
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services.association import get_association_name
from app.kernel.core.actor import Actor
from app.kernel.mail.templates import Email, queue_rendered, render_email
from app.meetings.corrections.models import CorrectionProposal


def queue_signature_requests(
    session: Session, actor: Actor, proposal: CorrectionProposal, seats: Iterable[SeatRow], *, heading: str, path: str
) -> None:
    """Ask for signatures, with a link that also works for somebody who has only signed on paper."""
    for seat in seats:
        link = entry_links.issue_link(session, actor=actor, person_id=seat.person_id, target=path)
        email = render_email("meetings/corrections/email/sign.txt", heading=heading, link=link)
        _queue(session, proposal, [seat], email)


def queue_registered(
    session: Session, proposal: CorrectionProposal, people: Iterable[SeatRow], *, heading: str, by: str, signed_on: date
) -> None:
    email = render_email("meetings/corrections/email/registered.txt", heading=heading, by=by, signed_on=signed_on)
    _queue(session, proposal, people, email)


def queue_called_off(
    session: Session,
    proposal: CorrectionProposal,
    people: Iterable[PersonRow],
    *,
    paragraph: str,
    by: str,
    is_replaced: bool,
    link: str,
) -> None:
    email = render_email(
        "meetings/corrections/email/called_off.txt", paragraph=paragraph, by=by, is_replaced=is_replaced, link=link
    )
    _queue(session, proposal, people, email)


def _queue(session: Session, proposal: CorrectionProposal, people: Iterable[SeatRow | PersonRow], email: Email) -> None:
    for person in people:
        if may_email(session, person.email):
            queue_rendered(
                session,
                email,
                sender=get_association_name(session),
                address=person.email,
                name=person.name,
                subject_type=CorrectionProposal.__tablename__,
                subject_id=proposal.id,
            )
