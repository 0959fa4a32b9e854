"""Leaving the board, and a new term of office."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.domain import terms
from app.association.organisation.services import SeatValues, edit_seat
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db


def _end_seat(session: Session, actor: Actor, seat_id: int, last_day: date) -> None:
    values = db.from_row(SeatValues, queries.one(session, models.Seat, seat_id), valid_to=last_day)
    edit_seat(session, actor=actor, seat_id=seat_id, values=values)


def edit_seat_with_committees(
    session: Session, *, actor: Actor, seat_id: int, values: SeatValues
) -> None:
    """Change a board seat, and end its holder's committee seats on their last day in the board."""
    person_id = queries.one(session, models.Seat, seat_id).person_id
    edit_seat(session, actor=actor, seat_id=seat_id, values=values)
    board_seats = queries.seats_in(session, body_id=queries.board(session).id)
    for seat in queries.list_committee_seats(session, person_id, clock.today()):
        if last_day := terms.find_earlier_board_end(seat, board_seats):
            _end_seat(session, actor, seat.id, last_day)
