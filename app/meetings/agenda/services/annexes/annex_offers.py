"""Klubba's own documents, offered as annexes by the packages that hold them."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import db
from app.meetings.agenda import queries
from app.meetings.agenda.domain.annexes.annex_offers import (
    AnnexOffer,
    OfferButton,
    OfferOutcome,
    ReportOffer,
    build_dated_title,
    says_the_same,
)
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.annexes.annex_files import attach_stored_files
from app.meetings.agenda.services.items.agenda import ensure_agenda_open

if TYPE_CHECKING:
    from app.meetings.agenda.models import Annex

annex_offers: Hook[[Session, Meeting, Sequence[ItemRow]], Sequence[AnnexOffer | ReportOffer]] = Hook()
"""Answers with the documents that suit the meeting's items, attached already or not."""


def list_offers(
    session: Session, meeting: Meeting, items: Sequence[ItemRow], open_id: int | None = None
) -> list[OfferButton]:
    """Return a button for each stored document that is not yet attached, and for each report."""
    attached = {(item.id, annex.file_version_id) for item in items for annex in item.annexes}
    buttons, reports = [], []
    for offer in (offer for offers in annex_offers(session, meeting, items) for offer in offers):
        if isinstance(offer, ReportOffer):
            reports += [offer] if offer.is_suggested or offer.item_id == open_id else []
        elif (offer.item_id, offer.file_version_id) not in attached:
            buttons.append(OfferButton(offer.item_id, offer.key, offer.title, secrecy=offer.secrecy))
    item_ids = {offer.item_id for offer in reports} & {item_id for item_id, _ in attached}
    annexes = agenda.list_generated_annexes(session, item_ids) if item_ids else ()
    return [*buttons, *(_build_report_button(offer, _find_attached(offer, annexes)) for offer in reports)]


def _find_attached(offer: ReportOffer, annexes: Sequence[Annex]) -> Annex | None:
    for annex in annexes:
        version = annex.file_version
        is_same_type = (version.data or {}).get("dokumenttyp") == offer.document_type
        if annex.agenda_item_id == offer.item_id and version.document.kind == offer.kind.name and is_same_type:
            return annex
    return None


def _build_report_button(offer: ReportOffer, annex: Annex | None) -> OfferButton:
    title = f"{offer.title} {offer.year}" if offer.year else offer.title
    if annex is None:
        return OfferButton(offer.item_id, offer.key, title)
    try:
        is_current = says_the_same(db.require(annex.file_version.data), offer.build(offer.year))
    except DomainError:  # its figures are gone, which a press will say
        is_current = False
    return OfferButton(
        offer.item_id, offer.key, title if is_current else f"{title} (uppgifterna har ändrats)", "Uppdatera"
    )


def accept_offer(session: Session, *, actor: Actor | None, meeting: Meeting, key: str) -> OfferOutcome:
    """Attach the offered version, or today's report; a second click changes nothing.

    Raises:
        DomainError: ``agenda.offer_gone``, ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    items = agenda.load_agenda(session, meeting.id, agenda.list_annexes(session, meeting.id))
    offers = {offer.key: offer for package_offers in annex_offers(session, meeting, items) for offer in package_offers}
    if key not in offers:
        raise DomainError("agenda.offer_gone")
    offer = offers[key]
    if isinstance(offer, ReportOffer):
        return _attach_report(session, actor, meeting, offer)
    papers = [(offer.title, offer.file_version_id, offer.secrecy)]
    attach_stored_files(session, actor=actor, meeting=meeting, item_id=offer.item_id, papers=papers)
    return OfferOutcome.ATTACHED


def _attach_report(session: Session, actor: Actor | None, meeting: Meeting, offer: ReportOffer) -> OfferOutcome:
    """Store the report, as a new version of the one that the item has. A sent summons keeps the version it had."""
    ensure_agenda_open(session, actor, meeting)
    data = offer.build(offer.year)
    annex = _find_attached(offer, agenda.list_generated_annexes(session, [offer.item_id]))
    earlier = annex.file_version if annex else None
    if earlier and says_the_same(db.require(earlier.data), data):
        return OfferOutcome.UNCHANGED
    title = build_dated_title(data)
    filename = f"{offer.name}-{data['datum']}.docx"
    version = files.render_and_store(session, offer.kind, data, actor=actor, filename=filename, after=earlier)
    if annex and earlier and annex.title == build_dated_title(db.require(earlier.data)):  # else the office has named it
        annex.title = title
    attach_stored_files(session, actor=actor, meeting=meeting, item_id=offer.item_id, papers=[(title, version.id, "")])
    return OfferOutcome.RENEWED if annex else OfferOutcome.ATTACHED
