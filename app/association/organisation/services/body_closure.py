"""Closes a body, such as a committee, when the office sets its last day: ends its seats, cancels later meetings."""

from collections.abc import Callable, Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import queries
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body, Seat
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services.members import edit_body
from app.association.organisation.services.seats import is_seat_used, remove_seat
from app.association.organisation.services.terms import end_seat
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook


class ComingMeeting(NamedTuple):
    held_on: date
    cancel: Callable[[], object]  # also notifies those who were summoned


class OpenWork(NamedTuple):
    """A body's meetings from today on, and the names of the applications that it is preparing."""

    meetings: Sequence[ComingMeeting]
    applications: Sequence[str] = ()


open_work: Hook[[Session, Actor, Body], OpenWork] = Hook()


def load_open_work(session: Session, actor: Actor, body: Body) -> OpenWork:
    meetings: list[ComingMeeting] = []
    applications: list[str] = []
    for work in open_work(session, actor, body):
        meetings += work.meetings
        applications += work.applications
    return OpenWork(meetings, applications)


def list_seats_after(session: Session, body_id: int, day: date) -> list[seat_queries.SeatRow]:
    return [
        seat for seat in seat_queries.list_body_seats(session, body_id=body_id) if (seat.valid_to or date.max) > day
    ]


def require_active(body: Body, held_on: date) -> None:
    """Refuse a meeting after the body's last day."""
    if body.ended_on and held_on > body.ended_on:
        raise DomainError("association.body_ended", field="held_on", body=body.name, day=body.ended_on.isoformat())


def save_body(
    session: Session, *, actor: Actor, body_id: int, name: str, kind: BodyKind, ended_on: date | None
) -> None:
    """Change a body, and end the meetings and seats that would outlast it."""
    edit_body(session, actor=actor, body_id=body_id, name=name, kind=kind, ended_on=ended_on)
    if ended_on is None:
        return
    # Meetings first: the cancellations are sent to the people who still have seats.
    for meeting in load_open_work(session, actor, queries.get_body(session, body_id)).meetings:
        if meeting.held_on > ended_on:
            meeting.cancel()
    for seat in list_seats_after(session, body_id, ended_on):
        if seat.valid_from <= ended_on:
            end_seat(session, actor, seat.id, ended_on)
        # A seat that begins later cannot be shortened. It is removed, unless it has already been used.
        elif not is_seat_used(session, queries.get_row(session, Seat, seat.id)):
            remove_seat(session, actor=actor, seat_id=seat.id)
