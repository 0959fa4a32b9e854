"""Seats that depend on a seat in the board, and the places to fill in a new term. Pure."""

from collections.abc import Iterable
from datetime import date, timedelta

from app.association.organisation.domain.seats import SeatFacts

ASK_AHEAD = timedelta(days=30)  # before a board seat ends, about the seats that go on


def find_earlier_board_end(seat: SeatFacts, board_seats: Iterable[SeatFacts]) -> date | None:
    """Return the holder's last day in the board, if this seat began by then and goes on."""
    ends = [
        other.valid_to or date.max
        for other in board_seats
        if other.person_id == seat.person_id and other.meets(seat)
    ]
    last_day = max(ends, default=date.max)
    return last_day if last_day < (seat.valid_to or date.max) else None
