"""Find the people who have handled a payment request, and those who may check or approve it next.

Every payment takes two people, and neither may be on the side of the initiative's owner or recused in its case.
``REVIEW_STEP`` maps each state in which a request can be reviewed to the next step: check, approve or reconfirm. In
other states most facts are not needed, and are left empty.
"""

from collections.abc import Callable

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.seats import SeatRow
from app.decisions.matters.queries.recusals import list_recusals
from app.funding.approvers.queries import find_handlers, find_unconfirmed, list_approvers
from app.funding.initiatives import queries as initiatives
from app.funding.payments import models
from app.funding.payments.domain import requests
from app.funding.payments.domain.requests import RequestEvent, RequestParticipants
from app.funding.payments.models import Payment, PaymentRequest
from app.kernel.core import clock


def load_participants(session: Session, payment_request: PaymentRequest, person_id: int) -> RequestParticipants:
    """Load the facts about who has handled a request, for the state machine's guards."""
    owner_side_ids = initiatives.load_access(session, payment_request.initiative).owner_side
    # An approver is unconfirmed while another person may be able to use her login, such as the one who issued it.
    unconfirmed = find_unconfirmed(session) if payment_request.state in requests.REVIEW_STEP else {}
    writers = _get_writer_ids(session, payment_request)
    owner_writers = writers & owner_side_ids
    # People who issued or changed such a writer's login could have written the request in her name.
    handlers = find_handlers(session, owner_writers) if owner_writers else {}
    login_handlers = frozenset[int]().union(*handlers.values())
    recused = _get_recused_ids(session, payment_request)
    return RequestParticipants(
        person_id, owner_side_ids, writers, payment_request.checked_by_id, unconfirmed, login_handlers, recused
    )


def _get_recused_ids(session: Session, payment_request: PaymentRequest) -> frozenset[int]:
    """Return the ids of the people who are recused in the case of the initiative, or of a change to it."""
    if payment_request.state not in requests.REVIEW_STEP:
        return frozenset()
    return frozenset(recusal.person_id for recusal in list_recusals(session, [payment_request.initiative.case_id]))


def _get_writer_ids(session: Session, payment_request: PaymentRequest) -> frozenset[int]:
    """Return the ids of everyone who saved or sent a request that awaits the association."""
    if payment_request.state not in requests.REVIEW_STEP:
        return frozenset()
    writers = select(models.RequestWriter.person_id).filter_by(request_id=payment_request.id)
    return frozenset({payment_request.written_by_id, *session.scalars(writers)})


def list_presidium(session: Session) -> list[SeatRow]:
    """Return the chair and the vice chairs of the board, not those of a committee."""
    seats = seat_queries.list_seats_on(session, body_id=organisation.get_board(session).id, day=clock.today())
    return [seat for seat in seats if seat.role in requests.PRESIDIUM]


def list_next_approvers(session: Session, payment_request: PaymentRequest) -> list[SeatRow]:
    """List who should check or approve next: the office, or else the chairs."""
    owner_side_ids = initiatives.load_access(session, payment_request.initiative).owner_side
    step = requests.REVIEW_STEP[payment_request.state]
    # A person who wrote the request may check it, but not approve it.
    writers = _get_writer_ids(session, payment_request) if step is not RequestEvent.CHECK else frozenset()
    recused = _get_recused_ids(session, payment_request)

    def can_take_step(person_id: int) -> bool:
        facts = RequestParticipants(person_id, owner_side_ids, writers, payment_request.checked_by_id, recused=recused)
        return not requests.REQUEST_MACHINE.blocking_reasons(payment_request.state, step, facts)

    return _list_eligible_approvers(session, can_take_step)


def map_barred_confirmers(session: Session, payment: Payment) -> dict[int | None, str]:
    """Map the ids of those who may not confirm that a payment is voided or moved to the code of the reason."""
    grants = [payment.initiative]
    if payment.proposed_move:
        grants.append(initiatives.get_initiative(session, payment.proposed_move["initiative_id"]))
    barred: dict[int | None, str] = {}
    for grant in grants:
        barred |= {recusal.person_id: "payment.recused" for recusal in list_recusals(session, [grant.case_id])}
        barred |= dict.fromkeys(initiatives.load_access(session, grant).owner_side, "payment.own")
    return barred | {payment.doubted_by_id: "payment.same_striker"}


def list_void_confirmers(session: Session, payment: Payment) -> list[SeatRow]:
    """List who can confirm that a payment is voided or moved."""
    barred = map_barred_confirmers(session, payment)
    return _list_eligible_approvers(session, lambda person_id: person_id not in barred)


def _list_eligible_approvers(session: Session, is_eligible: Callable[[int], bool]) -> list[SeatRow]:
    """List the eligible office staff whose login is confirmed. If there are none, list such chairs and vice chairs."""
    confirmed_ids = {row.person_id for row in list_approvers(session) if row.is_established}

    def filter_seats(seats: list[SeatRow]) -> list[SeatRow]:
        seat_by_person = {candidate.person_id: candidate for candidate in seats}
        return [
            seat for person_id, seat in seat_by_person.items() if person_id in confirmed_ids and is_eligible(person_id)
        ]

    return filter_seats(seat_queries.list_office_seats(session, clock.today())) or filter_seats(list_presidium(session))
