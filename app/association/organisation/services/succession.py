"""Asks whom a new ledamot succeeds when the board has no vacant seat, and ends that person's seat (rule F13)."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries
from app.association.organisation.domain.board_size import ONE_DAY
from app.association.organisation.domain.bodies import REGULAR_SEATS
from app.association.organisation.domain.charter import compute_term
from app.association.organisation.domain.offices import Period, covers
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services.offices import change_role
from app.association.organisation.services.seats import SeatValues
from app.association.organisation.services.terms import end_seat
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError

NOBODY = -1  # the answer that the board gets one more ledamot


def map_predecessors(session: Session, new: SeatValues) -> dict[SeatRow, bool]:
    """Map the seats that a new one may replace to whether a substitute has stepped into them. Empty if there is room.

    An unconfirmed number of seats grows as the board is entered, so then only one who stepped in is in the way.
    """
    board_id = queries.get_board(session).id
    if new.body_id != board_id or new.role not in REGULAR_SEATS:
        return {}
    register = settings_queries.get_board_register(session)
    seats = seat_queries.list_body_seats(session, body_id=board_id)
    term = compute_term(new.valid_from, register.charter)
    last_day = min(new.valid_to or date.max, term.last_day)
    substitute_ends = {(seat.person_id, seat.valid_to) for seat in seats if seat.role is Role.SUBSTITUTE}
    regulars = [seat for seat in seats if seat.role in REGULAR_SEATS]
    for day in sorted(
        {new.valid_from, *(seat.valid_from for seat in regulars if new.valid_from < seat.valid_from <= last_day)}
    ):
        size, sitting = register.count_seats(day), [seat for seat in regulars if covers(seat, day)]
        predecessors = {
            seat: seat.valid_from > term.first_day and (seat.person_id, seat.valid_from - ONE_DAY) in substitute_ends
            for seat in sitting
            if seat.member_organisation_id == new.member_organisation_id and seat.person_id != new.person_id
        }
        if predecessors and len(sitting) >= size.seats and (size.is_confirmed or any(predecessors.values())):
            return predecessors
    return {}


def make_room(session: Session, actor: Actor, new: SeatValues, predecessor_id: int | None) -> None:
    """End the seat ``predecessor_id`` before the new one begins. A substitute who had stepped in is one again.

    Raises:
        DomainError: ``association.board_full``, until the question is answered.
    """
    while predecessor_id != NOBODY and (predecessors := map_predecessors(session, new)):
        seat = next((seat for seat in predecessors if seat.id == predecessor_id), None)
        if seat is None:
            raise DomainError("association.board_full", field="predecessor_id")
        if predecessors[seat]:
            change_role(session, actor, seat, Role.SUBSTITUTE, Period(new.valid_from, date.max))
        else:
            end_seat(session, actor, seat.id, new.valid_from - ONE_DAY)
