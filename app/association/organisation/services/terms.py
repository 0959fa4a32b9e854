"""Leaving the board, and a new term of office."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.association.accounts.services import PersonFacts, person_lookup
from app.association.organisation import models, queries
from app.association.organisation.domain import terms
from app.association.organisation.domain.bodies import COMMITTEES, ROLE_WORDS
from app.association.organisation.domain.seats import MOST_HOLDERS
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services.seats import SeatValues, add_seat, edit_seat
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import db


def end_seat(session: Session, actor: Actor, seat_id: int, last_day: date) -> None:
    values = db.from_row(SeatValues, queries.get_row(session, models.Seat, seat_id), valid_to=last_day)
    edit_seat(session, actor=actor, seat_id=seat_id, values=values)


@dataclass(frozen=True, slots=True)
class Place:
    """A place in the board: who has it now, and who has already been entered to follow."""

    key: str  # the prefix of its fields
    member_id: int | None
    member_name: str
    role: Role
    holder: SeatRow | None = None
    successor: SeatRow | None = None


def list_places(session: Session) -> list[Place]:
    """Return the board's places, vacant ones too, in the order of the members."""
    today = clock.today()
    seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    outgoing = terms.select_outgoing(seats, today)
    first_day = terms.suggest_first_day(outgoing, settings_queries.get_charter(session), today)
    # Somebody who only serves out the old term is no successor.
    coming = [seat for seat in seats if seat.valid_from > today and (seat.valid_to or date.max) >= first_day]
    places = []
    for holder, successor in terms.pair_successors(outgoing, coming):
        seat = db.require(holder or successor)
        member = seat.member_organisation_id, seat.member_organisation or ""
        places.append(Place(f"seat{seat.id}", *member, seat.role, holder, successor))
    members = {member.id: member.name for member in queries.list_members(session, today)}
    for member_id, role in terms.list_vacancies(members, [*outgoing, *coming]):
        places.append(Place(f"{role}{member_id}", member_id, members[member_id], role))
    order: dict[int | None, int] = {member_id: n for n, member_id in enumerate(members)}
    return sorted(places, key=lambda place: (order.get(place.member_id, len(order)), place.role is Role.SUBSTITUTE))


@dataclass(frozen=True, slots=True)
class Appointment:
    """Who gets a place in the new term: somebody in the register by id, or a typed name."""

    place: Place
    person: int | PersonFacts
    role: Role
    order_of_call: int = 0
    same_as: str = ""


@dataclass(frozen=True, slots=True)
class TermChange:
    leaving: list[SeatRow]
    continuing: list[SeatRow]
    joining: list[SeatRow]
    # Seats that continue into the new term, which the office may end.
    other_seats: list[SeatRow]


def start_term(
    session: Session,
    *,
    actor: Actor,
    first_day: date,
    last_day: date,
    appointments: Sequence[Appointment],
    ending_seat_ids: Collection[int] = (),
) -> TermChange:
    """End the board's seats on the day before ``first_day`` and seat the new board (rule F11).

    Raises:
        DomainError: on ``first_day``, ``last_day``, or a field of a place, "<key>-person".
    """
    board_id, eve = queries.get_board(session).id, first_day - timedelta(days=1)
    outgoing = [place.holder for place in list_places(session) if place.holder]
    if last_day < first_day:
        code = "association.seat_ends_before_start"
        raise DomainError(code, field="last_day", valid_from=first_day)
    for seat in outgoing:
        if seat.valid_from > eve:
            code = "association.term_too_early"
            raise DomainError(code, field="first_day", name=seat.name, day=seat.valid_from)
        if (seat.valid_to or date.max) > eve:
            end_seat(session, actor, seat.id, eve)
    unsaved: list[models.Seat] = []
    for appointment in appointments:
        term = first_day, last_day
        unsaved.append(_appoint(session, actor, appointment, board_id, term, unsaved=unsaved))
    change = _build_term_change(session, outgoing, board_id, first_day)
    for seat in change.other_seats:
        if seat.id in ending_seat_ids:
            end_seat(session, actor, seat.id, eve)
    return change


def _appoint(
    session: Session,
    actor: Actor,
    appointment: Appointment,
    board_id: int,
    term: tuple[date, date],
    *,
    unsaved: Sequence[models.Seat],
) -> models.Seat:
    """Seat one appointee, creating the person if typed; errors point at its place."""
    person = appointment.person
    try:
        if isinstance(person, PersonFacts):
            answer = appointment.same_as
            person = person_lookup.find_or_create_person(
                session, actor=actor, facts=person, answer=answer, is_typed=True
            )
        values = SeatValues(
            person,
            appointment.role,
            *term,
            body_id=board_id,
            member_organisation_id=appointment.place.member_id,
            order_of_call=appointment.order_of_call,
        )
        _refuse_duplicate(values, unsaved)
        return add_seat(session, actor=actor, values=values)
    except DomainError as error:
        name = error.field if error.field in {"role", person_lookup.FIELD} else "person"
        error.field = f"{appointment.place.key}-{name}"
        raise


def _refuse_duplicate(values: SeatValues, unsaved: Sequence[models.Seat]) -> None:
    """Reject a person or chair that is chosen twice in the same form, and a third vice chair.

    The error from ``add_seat`` would speak of a stored seat.
    """
    for seat in unsaved:
        if seat.person_id == values.person_id:
            raise DomainError("association.term_person_twice", name=seat.person.name)
    holders = [seat.person.name for seat in unsaved if seat.role is values.role]
    if len(holders) == MOST_HOLDERS.get(values.role):
        raise DomainError(
            "association.term_role_twice", field="role", name=" och ".join(holders), role=ROLE_WORDS[values.role]
        )


def _build_term_change(session: Session, outgoing: Sequence[SeatRow], board_id: int, first_day: date) -> TermChange:
    """Sort the board into leaving, continuing and joining; list other seats to review."""
    seats = seat_queries.list_body_seats(session, body_id=board_id)
    incoming = [seat for seat in seats if (seat.valid_to or date.max) >= first_day]
    outgoing_ids = {seat.person_id for seat in outgoing}
    leaving_ids = outgoing_ids - {seat.person_id for seat in incoming}
    bodies = queries.list_bodies(session, first_day)
    committee_ids = {body.id for body in bodies if body.kind in COMMITTEES}
    # A presidium or committee is re-elected, so continuing board members may leave it too.
    other_seats = [
        seat
        for seat in seat_queries.list_all_seats_on(session, first_day)
        if seat.valid_from < first_day
        and seat.person_id in (outgoing_ids if seat.body_id in committee_ids else leaving_ids)
    ]
    return TermChange(
        leaving=[seat for seat in outgoing if seat.person_id in leaving_ids],
        continuing=[seat for seat in incoming if seat.person_id in outgoing_ids],
        joining=[seat for seat in incoming if seat.person_id not in outgoing_ids],
        other_seats=other_seats,
    )
