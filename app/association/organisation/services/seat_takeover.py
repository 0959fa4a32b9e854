"""Lets a substitute from the same member organisation take over the seat of a ledamot who resigns (rule F12)."""

from dataclasses import replace
from datetime import date
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.domain.board_size import ONE_DAY
from app.association.organisation.domain.charter import compute_term
from app.association.organisation.domain.seat_takeover import list_entitled_substitutes
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services.seats import SeatValues, add_seat
from app.association.organisation.services.terms import end_seat
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import db


class SteppingIn(NamedTuple):
    """An offer to let the substitute who is next in line take over an ended seat from ``first_day``."""

    seat: SeatRow
    substitute: SeatRow
    first_day: date


def _list_entitled(session: Session, seat_id: int, last_day: date) -> list[SeatRow]:
    seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    seat = next((row for row in seats if row.id == seat_id), None)
    return (
        list_entitled_substitutes(seat, last_day, seats, settings_queries.get_board_register(session)) if seat else []
    )


def propose_substitute(session: Session, *, seat_id: int, last_day: date) -> SeatRow | None:
    """Return the seat of the substitute who is next in line, if ending this seat on ``last_day`` leaves a vacancy."""
    return next(iter(_list_entitled(session, seat_id, last_day)), None)


def propose_substitute_for_leaver(session: Session, *, seat_id: int, last_day: date) -> SeatRow | None:
    """Like :func:`propose_substitute`, for a person who leaves altogether, so their later seats are ignored."""
    seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    seat = next((row for row in seats if row.id == seat_id), None)
    if seat is None:
        return None
    register = settings_queries.get_board_register(session)
    # The register's ``tenures`` are the periods in which people hold seats. They decide whether a vacancy arises.
    remaining = tuple(row for row in register.tenures if row.person_id != seat.person_id or row.first_day <= last_day)
    return next(iter(list_entitled_substitutes(seat, last_day, seats, replace(register, tenures=remaining))), None)


def list_offers(session: Session, seats: list[SeatRow], today: date) -> list[SteppingIn]:
    """List the resignations in this term that nobody has stepped in for. ``seats`` are all the board's."""
    register = settings_queries.get_board_register(session)
    term_start = compute_term(today, register.charter).first_day
    ended = [(seat.valid_to, seat) for seat in seats if seat.valid_to and seat.valid_to >= term_start]
    offers: dict[int | None, SteppingIn] = {}  # by member organisation; its earliest vacancy is offered first
    for last_day, seat in sorted(ended, key=lambda pair: pair[0]):
        entitled = list_entitled_substitutes(seat, last_day, seats, register)
        if substitute := next((row for row in entitled if (row.valid_to or today) >= today), None):
            offers.setdefault(seat.member_organisation_id, SteppingIn(seat, substitute, last_day + ONE_DAY))
    return list(offers.values())


def step_in(session: Session, *, actor: Actor, seat_id: int, substitute_seat_id: int) -> models.Seat:
    """Make a substitute a ledamot from the day after a seat's last, for the rest of her own term.

    She never inherits the chair, which the board elects (rule F10).

    Raises:
        DomainError: ``association.no_stepping_in``.
    """
    last_day = queries.get_row(session, models.Seat, seat_id).valid_to
    if last_day is None or substitute_seat_id not in {row.id for row in _list_entitled(session, seat_id, last_day)}:
        raise DomainError("association.no_stepping_in")
    substitute_seat = queries.get_row(session, models.Seat, substitute_seat_id)
    # Copy the substitute's seat before it is ended, so that the new seat gets its original last day.
    regular_seat = db.from_row(SeatValues, substitute_seat, role=Role.REGULAR, valid_from=last_day + ONE_DAY)
    end_seat(session, actor, substitute_seat.id, last_day)
    return add_seat(session, actor=actor, values=regular_seat)
