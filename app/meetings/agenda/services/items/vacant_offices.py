"""Suggest an election for the agenda while the board has no chair or vice chair (FinsamL 17 §).

An ``Office`` is one of those two positions. The suggestion is shown among the waiting matters, but is computed
from the seats and never stored.
"""

from itertools import takewhile

from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.domain.offices import Office, list_named_offices
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, StandingPart
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda

_FIRST_PARTS = (StandingPart.OPENING, StandingPart.ATTESTERS, StandingPart.AGENDA, StandingPart.PREVIOUS_MINUTES)


def format_heading(office: Office) -> str:
    return f"Val av {office.word}"


def list_offices_to_elect(session: Session, meeting: Meeting) -> list[Office]:
    """List the offices that are vacant on the meeting's day, except those whose election is already planned."""
    if meeting.body.kind is not BodyKind.BOARD:
        return []
    roles = {seat.role for seat in seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)}
    # A board without any seats on that day has not been entered yet, so nothing is known to be vacant.
    vacant = [office for office in Office if roles and office.role not in roles]
    if not vacant:
        return []
    waiting = queries.list_waiting_matters(session, body_id=meeting.body_id, day=meeting.day)
    texts = [matter.heading for matter in waiting if matter.kind is ItemKind.ELECTION]
    texts += item_queries.list_unsigned_election_texts(session, meeting)
    planned = {office for text in texts for office in list_named_offices(text)}
    return [office for office in vacant if office not in planned]


def take_up_election(session: Session, *, actor: Actor, meeting: Meeting, office: Office) -> None:
    """Add the election right after the opening items, so that the person elected can lead the rest of the meeting."""
    queries.lock_meeting(session, meeting.id)
    if office not in list_offices_to_elect(session, meeting):
        raise DomainError("waiting.gone")
    items = item_queries.list_item_entities(session, meeting.id)
    leading = list(takewhile(_stays_first, items))
    details = ItemDetails(election_of=office.word)
    election = agenda.add_item(
        session, actor=actor, meeting=meeting, heading=format_heading(office), kind=ItemKind.ELECTION, details=details
    )
    order = [item.id for item in (*leading, election, *items[len(leading) :])]
    agenda.order_items(session, actor=actor, meeting=meeting, order=order)


def _stays_first(item: AgendaItem) -> bool:
    """Sub-items stay under their item. The chair's election also stays, so that the vice chair's follows it."""
    return item.standing in _FIRST_PARTS or item.subordinate or item.election_of == Office.CHAIR.word
