"""Changing who is chair or vice chair. A seat is split at the day, so that what came before keeps its role."""

from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries
from app.association.organisation.domain import compute_term_end, offices
from app.association.organisation.domain.offices import Office, Period
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services.seats import SeatValues, add_seat, edit_seat
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import db


def give_office(
    session: Session,
    *,
    actor: Actor,
    person_id: int,
    office: Office,
    first_day: date,
    last_day: date | None = None,
    replaces_id: int | None = None,
) -> None:
    """Make a ledamot chair or vice chair, at most for the rest of her term. The earlier holder stays as ledamot.

    A chair always replaces the chair. A vice chair replaces the person ``replaces_id``, if anybody.
    """
    if last_day and last_day < first_day:
        raise DomainError("association.seat_ends_before_start", field="last_day", valid_from=first_day)
    person_seats = _list_unbroken_seats(session, person_id, first_day)
    if not person_seats:
        raise DomainError("association.not_regular", field="person_id", day=first_day.isoformat())
    seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    others_in_office = [seat for seat in seats if seat.person_id != person_id and seat.role is office.role]
    holder_ids = [seat.person_id for seat in offices.list_holders(others_in_office, office, first_day)]
    end_limits = [last_day or date.max, person_seats[-1].valid_to or date.max]
    if office is Office.CHAIR:
        replaces_id = next(iter(holder_ids), None)
        # The period ends before that of a chair who is already registered for later.
        end_limits += [seat.valid_from - offices.ONE_DAY for seat in others_in_office if seat.valid_from > first_day]
    if replaces_id:
        if replaces_id not in holder_ids:
            raise DomainError("association.not_holder", field="replaces_id", day=first_day.isoformat())
        for seat in _list_unbroken_seats(session, replaces_id, first_day):
            if seat.role is not office.role:
                break
            _change_role(session, actor, seat, Role.REGULAR, Period(first_day, date.max))
    for seat in person_seats:
        _change_role(session, actor, seat, office.role, Period(first_day, min(end_limits)))


def _list_unbroken_seats(session: Session, person_id: int, day: date) -> list[SeatRow]:
    seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    return offices.list_unbroken_seats(
        seats, person_id, day, compute_term_end(day, settings_queries.get_charter(session))
    )


def _change_role(session: Session, actor: Actor, seat: SeatRow, role: Role, period: Period) -> None:
    """Give a seat another role during a period. The stored seat becomes the first part, and later parts are added."""
    stored = db.from_row(SeatValues, seat)
    first, *later = (
        replace(stored, role=part_role, valid_from=first_day, valid_to=None if last_day == date.max else last_day)
        for part_role, (first_day, last_day) in offices.split_seat(seat, role, period)
    )
    if first != stored:
        edit_seat(session, actor=actor, seat_id=seat.id, values=first)
    for values in later:
        add_seat(session, actor=actor, values=values)
    session.flush()
