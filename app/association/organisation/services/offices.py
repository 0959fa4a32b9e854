"""Changes who is the board's chair or vice chair. Those two roles are the "offices" here.

The role is stored on the person's seat. So that earlier meetings keep their roles, a seat is not overwritten but split
into consecutive seats: before, during and after the period in office.
"""

from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries
from app.association.organisation.domain import offices
from app.association.organisation.domain.charter import compute_term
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
    """Make a ledamot chair or vice chair, at most for the rest of her term. Her predecessor stays as ledamot.

    A new chair always replaces the sitting one. There can be two vice chairs, so a new one replaces only the person
    ``replaces_id``, if that is given.
    """
    if last_day and last_day < first_day:
        raise DomainError("association.seat_ends_before_start", field="last_day", valid_from=first_day)
    person_seats = _list_unbroken_seats(session, person_id, first_day)
    if not person_seats:
        raise DomainError("association.not_regular", field="person_id", day=first_day.isoformat())
    seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    others_in_office = [seat for seat in seats if seat.person_id != person_id and seat.role is office.role]
    incumbent_ids = [seat.person_id for seat in offices.list_holders(others_in_office, office, first_day)]
    end_limits = [last_day or date.max, person_seats[-1].valid_to or date.max]
    if office is Office.CHAIR:
        replaces_id = next(iter(incumbent_ids), None)
        # The period ends before that of a chair who is already registered for later.
        end_limits += [seat.valid_from - offices.ONE_DAY for seat in others_in_office if seat.valid_from > first_day]
    if replaces_id:
        if replaces_id not in incumbent_ids:
            raise DomainError("association.not_holder", field="replaces_id", day=first_day.isoformat())
        for seat in _list_unbroken_seats(session, replaces_id, first_day):
            if seat.role is not office.role:
                break
            change_role(session, actor, seat, Role.REGULAR, Period(first_day, date.max))
    for seat in person_seats:
        change_role(session, actor, seat, office.role, Period(first_day, min(end_limits)))


def _list_unbroken_seats(session: Session, person_id: int, day: date) -> list[SeatRow]:
    """List a ledamot's board seat on the day, and her seats that follow it without a gap in the same term."""
    seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    return offices.list_unbroken_seats(
        seats, person_id, day, compute_term(day, settings_queries.get_charter(session)).last_day
    )


def change_role(session: Session, actor: Actor, seat: SeatRow, role: Role, period: Period) -> None:
    """Give a seat another role during a period. The stored seat becomes the first part, and later parts are added."""
    stored = db.from_row(SeatValues, seat)
    parts = []
    for part_role, (first_day, last_day) in offices.split_seat(seat, role, period):
        valid_to = None if last_day == date.max else last_day
        parts.append(replace(stored, role=part_role, valid_from=first_day, valid_to=valid_to))
    first, *later = parts
    if first != stored:
        edit_seat(session, actor=actor, seat_id=seat.id, values=first)
    for values in later:
        add_seat(session, actor=actor, values=values)
    session.flush()
