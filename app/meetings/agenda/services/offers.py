"""Klubba's own documents, offered as annexes by the packages that hold them."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.meetings.agenda import queries
from app.meetings.agenda.domain import AnnexOffer
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import ItemRow, agenda
from app.meetings.agenda.services.annexes import attach_stored_files

annex_offers: Hook[[Session, Meeting, Sequence[ItemRow]], list[AnnexOffer]] = Hook()
"""Answers with the documents that suit the meeting's items, attached already or not."""


def list_offers(session: Session, meeting: Meeting, items: Sequence[ItemRow]) -> list[AnnexOffer]:
    """Return the offered documents that are not yet annexes to their items."""
    attached = {(item.id, annex.file_version_id) for item in items for annex in item.annexes}
    return [
        offer
        for offers in annex_offers(session, meeting, items)
        for offer in offers
        if (offer.item_id, offer.file_version_id) not in attached
    ]


def accept_offer(session: Session, *, actor: Actor | None, meeting: Meeting, key: str) -> None:
    """Attach the offered version; a second click changes nothing.

    Raises:
        DomainError: ``agenda.offer_gone``, ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    items = agenda.load_agenda(session, meeting.id, agenda.list_annexes(session, meeting.id))
    offers = {offer.key: offer for package_offers in annex_offers(session, meeting, items) for offer in package_offers}
    if key not in offers:
        raise DomainError("agenda.offer_gone")
    offer = offers[key]
    papers = [(offer.title, offer.file_version_id, offer.secrecy)]
    attach_stored_files(session, actor=actor, meeting=meeting, item_id=offer.item_id, papers=papers)
