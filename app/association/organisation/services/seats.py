"""Adds, edits and removes seats, which give a person a role for a period.

A seat is either in a body, such as the board, or outside bodies: the office's staff, auditors and applicants. No change
may leave the office without staff, since the office manages everybody's access.
"""

from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services import PersonFacts
from app.association.accounts.services.person_lookup import find_or_create_person
from app.association.organisation import models, queries
from app.association.organisation.domain import staff_warnings
from app.association.organisation.domain.bodies import ROLE_WORDS, ROLES_IN, ROLES_OUTSIDE, BodyKind
from app.association.organisation.domain.seats import SeatFacts, check_seat
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services.changes import apply_changes
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db

_record_audit = audit_log.Recorder("association")


seat_used: Hook[[Session, models.Seat], bool] = Hook()
"""Subscribers return whether the holder was summoned to a meeting, or attended one, through this seat."""

seats_changed: Hook[[Session, Actor | None], None] = Hook()
"""Called before the commit, when all of the transaction's changes of seats in bodies have been made."""


@dataclass(frozen=True, slots=True)
class SeatValues:
    """A seat's editable fields. ``body_id`` is None for the office, auditors and applicants."""

    person_id: int
    role: Role
    valid_from: date
    valid_to: date | None = None
    body_id: int | None = None
    member_organisation_id: int | None = None
    appointed_by: str = ""
    order_of_call: int = 0


def add_seat(session: Session, *, actor: Actor | None, values: SeatValues) -> models.Seat:
    """Give a person a seat (rules F9, F11, SUB).

    Raises:
        DomainError: ends before it starts, a role that the body does not have, no member for a
            seat in the board, the person sits there already, or the chair is taken.
    """
    name = _validate_seat(session, values, seat_id=None)
    seat = models.Seat(**asdict(values))
    session.add(seat)
    _announce_change(session, actor, seat)
    holder = "sig" if actor and actor.person_id == values.person_id else name
    sentence = f"registrerade {holder} som {_describe_seat(session, values)} från {values.valid_from}"
    _record_audit(session, actor, seat, "add_seat", sentence)
    return seat


def add_newcomer(
    session: Session, *, actor: Actor, facts: PersonFacts, values: SeatValues, same_as: str = ""
) -> models.Seat:
    """Give a seat to a person whose name was typed in, creating the person unless she exists.

    If existing people resemble her, a DomainError asks which of them she is. ``same_as`` is the office's answer.
    """
    person_id = find_or_create_person(session, actor=actor, facts=facts, answer=same_as, is_typed=True)
    return add_seat(session, actor=actor, values=replace(values, person_id=person_id))


def edit_seat(session: Session, *, actor: Actor, seat_id: int, values: SeatValues) -> None:
    """Change a seat. To end it, set ``valid_to``.

    Raises:
        DomainError: as for ``add_seat``, and when nobody would be left at the office.
    """
    seat = queries.get_row(session, models.Seat, seat_id)
    name = _validate_seat(session, values, seat_id=seat_id)
    staffed_until = _find_last_staffed_day(session) if seat.role in OFFICE_ROLES else None
    _announce_change(session, actor, seat)
    before = apply_changes(seat, asdict(values))
    session.flush()
    if staffed_until:
        _require_office_staff(session, staffed_until, field="valid_to")
    sentence = f"ändrade uppdraget för {name} som {_describe_seat(session, values)}"
    _record_audit(session, actor, seat, "edit_seat", sentence, before=before)


def move_seat_start(session: Session, *, actor: Actor, seat_id: int, day: date) -> None:
    """Change a seat's first day, validated and audited like any seat edit."""
    values = db.from_row(SeatValues, queries.get_row(session, models.Seat, seat_id), valid_from=day)
    edit_seat(session, actor=actor, seat_id=seat_id, values=values)


def _find_last_staffed_day(session: Session) -> date:
    """Return the day until which the office, without a break, has staff who can log in."""
    today = clock.today()
    return seat_queries.find_last_staffed_day(seat_queries.list_governing_seats(session, today), today)


def _require_office_staff(session: Session, staffed_until: date, field: str | None = None) -> None:
    """Reject a change that leaves nobody in the office, today or soon. ``staffed_until`` is from before the change."""
    today = clock.today()
    if not seat_queries.list_office_seats(session, today):
        raise DomainError("association.nobody_left", field=field)
    if staff_warnings.empties_office(before=staffed_until, after=_find_last_staffed_day(session), today=today):
        raise DomainError("association.nobody_left_soon", field=field)


def is_seat_used(session: Session, seat: models.Seat) -> bool:
    """Return whether a seat was used at a meeting. One outside bodies is also used if its holder has acted in it."""
    acted = seat.body_id is None and seat_queries.has_acted_during_seat(session, seat)
    return acted or any(seat_used(session, seat))


def list_used_seat_holders(session: Session, seat_ids: Sequence[int]) -> list[str]:
    """List the holders' names for those of the seats that have been used, and so cannot be removed.

    A seat outside bodies is skipped if its holder also has an office seat that is not among ``seat_ids``, since that
    seat accounts for her actions.
    """
    office = seat_queries.list_office_seats(session, clock.today())
    other_office_ids = {office_seat.person_id for office_seat in office if office_seat.id not in seat_ids}
    seats = (seat for seat_id in seat_ids if (seat := session.get(models.Seat, seat_id)))
    to_check = (seat for seat in seats if seat.body_id or seat.person_id not in other_office_ids)
    return [seat.person.name for seat in to_check if is_seat_used(session, seat)]


def remove_seat(session: Session, *, actor: Actor, seat_id: int) -> None:
    """Remove a seat that was entered by mistake and has never been used.

    Raises:
        DomainError: ``association.seat_used``, or nobody would be left at the office.
    """
    seat = queries.get_row(session, models.Seat, seat_id)
    name = seat.person.name
    if is_seat_used(session, seat):
        raise DomainError("association.seat_used", name=name)
    sentence = f"tog bort uppdraget för {name}, som hade lagts till av misstag"
    before = {field: str(getattr(seat, field)) for field in SeatValues.__dataclass_fields__}
    _record_audit(session, actor, seat, "remove_seat", sentence, before=before, gone=True)
    delete_seat(session, seat)


def delete_seat(session: Session, seat: models.Seat) -> None:
    """Delete a seat, unless nobody would be left at the office. The caller logs why."""
    staffed_until = _find_last_staffed_day(session) if seat.role in OFFICE_ROLES else None
    _announce_change(session, None, seat)
    session.delete(seat)
    session.flush()
    if staffed_until:
        _require_office_staff(session, staffed_until)


def _announce_change(session: Session, actor: Actor | None, seat: models.Seat) -> None:
    def announce(session: Session) -> None:
        seats_changed(session, actor)

    if seat.body_id is not None:
        db.before_commit(session, announce)


def _describe_seat(session: Session, values: SeatValues) -> str:
    role = ROLE_WORDS[values.role]
    return f"{role} i {queries.get_body(session, values.body_id).name}" if values.body_id else role


def _validate_seat(session: Session, values: SeatValues, *, seat_id: int | None) -> str:
    """Check a seat's role, member and overlap with others; return the holder's name."""
    person = accounts.get_person(session, values.person_id)
    if values.body_id is None:
        others = seat_queries.list_seats_outside_bodies(session)
        others = [row for row in others if row.role is values.role]
        _require_allowed_role(values.role, ROLES_OUTSIDE, "förbundet")
    else:
        body = queries.get_body(session, values.body_id)
        others = seat_queries.list_body_seats(session, body_id=body.id)
        _require_allowed_role(values.role, ROLES_IN[body.kind], body.name)
        if body.kind is BodyKind.BOARD and values.member_organisation_id is None:
            raise DomainError("association.seat_needs_member", field="member_organisation_id")
    new_seat = db.from_row(SeatFacts, values, name=person.name, member_organisation=None)
    check_seat(new_seat, [row for row in others if row.id != seat_id])
    return person.name


def _require_allowed_role(role: Role, allowed: tuple[Role, ...], body: str) -> None:
    if role not in allowed:
        raise DomainError("association.role_not_here", field="role", body=body)
