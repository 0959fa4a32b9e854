"""Propose and check the person who signs an agreement for the association.

The signatory is free text, such as "Gun Berg, ordförande", so a person is recognised by her full name in it.
"""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.offices import covers, list_named_offices
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.seats import SeatRow
from app.funding.agreements import queries
from app.funding.applications.models import Application
from app.funding.rulings.queries import list_application_recusals
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import memo
from app.kernel.text.swedish import mentions_name

_SIGNING_ROLES = (Role.CHAIR, Role.VICE_CHAIR, Role.DIRECTOR)


def propose_signatory(session: Session, application: Application, earlier: str = "") -> str:
    """Return the text to prefill the field with, or "" if nobody can be proposed.

    Start from the previous signatory: ``earlier``, or else that of the last agreement. Find her role, such as chair,
    and propose the person who has that role today and is not recused. A vice chair stands in for the chair. Without a
    previous signatory, propose the director. A text that names no known officer is kept, unless its person is recused.
    """
    previous = earlier or queries.get_last_signatory(session)
    seats = _list_signing_seats(session)
    recusals = list_application_recusals(session, application)
    role = _find_role(previous, seats) if previous else Role.DIRECTOR
    if role is None:
        return "" if any(mentions_name(previous, recusal.name) for recusal in recusals) else previous
    recused_ids = {recusal.person_id for recusal in recusals}
    roles = (role, Role.VICE_CHAIR) if role is Role.CHAIR else (role,)
    available = [
        seat
        for seat in seats
        if seat.role in roles and covers(seat, clock.today()) and seat.person_id not in recused_ids
    ]
    if any(seat.role is role and mentions_name(previous, seat.name) for seat in available):
        return previous  # she still has the role, so keep the office's own wording
    return _format_signatory(available[0]) if available else ""


def check_signatory(session: Session, application: Application, text: str) -> list[DomainError]:
    """Refuse a signatory who is recused, or who is given a title, such as "ordförande", that she has had and left."""
    if recused := describe_recused_signatory(session, application, text):
        return [DomainError("recusal.recorded", field="our_signatory", recorded=recused)]
    for office in list_named_offices(text):
        seats = [
            seat for seat in _list_signing_seats(session) if seat.role is office.role and mentions_name(text, seat.name)
        ]
        if seats and all(seat.valid_to and seat.valid_to < clock.today() for seat in seats):
            return [
                DomainError("agreement.former_signatory", field="our_signatory", name=seats[0].name, office=office.word)
            ]
    return []


def describe_recused_signatory(session: Session, application: Application, text: str) -> str:
    recusals = list_application_recusals(session, application)
    return " ".join(recusal.sentence for recusal in recusals if mentions_name(text, recusal.name))


def _list_signing_seats(session: Session) -> list[SeatRow]:
    """List the seats, at any time, of chairs, vice chairs and directors, in that order."""
    return memo.memoize_in_batch(session, "signing seats", lambda: _load_signing_seats(session))


def _load_signing_seats(session: Session) -> list[SeatRow]:
    board = seat_queries.list_body_seats(session, body_id=organisation.get_board(session).id)
    return [seat for seat in (*board, *seat_queries.list_seats_outside_bodies(session)) if seat.role in _SIGNING_ROLES]


def _find_role(text: str, seats: Sequence[SeatRow]) -> Role | None:
    """Return the role in which a named person signed: the one that the text gives, or else her latest."""
    her_seats = [seat for seat in seats if seat.valid_from <= clock.today() and mentions_name(text, seat.name)]
    named_roles = {office.role for office in list_named_offices(text)}
    seat = max(her_seats, key=lambda seat: (seat.role in named_roles, seat.valid_from), default=None)
    return seat.role if seat else None


def _format_signatory(seat: SeatRow) -> str:
    title = seat.title if seat.role is Role.DIRECTOR else ""
    return f"{seat.name}, {title or seat.role_word}"
