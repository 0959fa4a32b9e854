"""From approved to paid: the list for the accounting firm, and its word that the money has left."""

from datetime import date

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.applications.domain.differences import day_words
from app.economy import notifications, queries
from app.economy.domain import RequestEvent, RequestState, refuse_personal_numbers
from app.economy.models import Payment, PaymentList, PaymentRequest
from app.economy.services import advance, lock_request
from app.kernel import clock, counters, history
from app.kernel.actor import Actor
from app.kernel.errors import DomainError

_note = history.Noting("payment_request")


def _lock_all(session: Session, rows: list[PaymentRequest]) -> None:
    for row in sorted(rows, key=lambda one: one.initiative_id):  # one order, so no deadlock
        queries.lock(session, row.initiative)


def _payment(row: PaymentRequest) -> Payment:
    if row.payment is None:
        raise DomainError("transition.not_allowed")
    return row.payment


def can_be_listed(session: Session, row: PaymentRequest) -> bool:
    """Say whether it is approved, on no list, and still fits what is granted (rule PAY)."""
    waits = row.state is RequestState.APPROVED and _payment(row).list_id is None
    return waits and not queries.faults(session, row)


def make_list(session: Session, *, actor: Actor) -> PaymentList:
    """Put what can be paid on a new list; raises DomainError when there is nothing."""
    rows = list(queries.requests_in(session, {RequestState.APPROVED}))
    _lock_all(session, rows)
    rows = [one for one in rows if can_be_listed(session, one)]
    if not rows:
        raise DomainError("payment.none_to_list")
    number = counters.take(session, "payment_list")
    made = PaymentList(number=number, made_on=clock.today(), made_by=actor.name)
    session.add(made)
    for row in rows:
        _payment(row).listed = made
        flag_modified(row, "state")  # a page that showed it as unlisted is out of date
        _note(session, actor, row, "listed", f"satte upp den på utbetalningslista {number}")
    return made


def mark_paid(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, day: date
) -> None:
    """Note that the money has left, and tell the owner; raises DomainError on ``day``."""
    lock_request(session, row, version)
    _paid(session, actor, row, day)


def mark_list_paid(session: Session, *, actor: Actor, listed: PaymentList, day: date) -> None:
    """Note that what is left of a list has been paid.

    Raises:
        DomainError: on ``day``; when nothing is left; when one of them is not to be paid.
    """
    rows = [one.request for one in listed.payments if one.request]
    _lock_all(session, rows)
    rows = [one for one in rows if one.state is RequestState.APPROVED]
    if not rows:
        raise DomainError("payment.changed")
    for row in rows:
        if queries.faults(session, row):
            raise DomainError("payment.held", number=row.number, name=row.initiative.name)
        _paid(session, actor, row, day)


def _paid(session: Session, actor: Actor, row: PaymentRequest, day: date) -> None:
    payment = _payment(row)
    if day > clock.today():
        raise DomainError("payment.future", field="day")
    if day < payment.made_on:
        raise DomainError("payment.before_approval", field="day", day=payment.made_on)
    advance(session, actor, row, RequestEvent.PAY, f"antecknade att den betalades {day}")
    payment.paid_on = day
    told = f"Pengarna betalades till {row.giro.lower()} den {day_words(day)}."
    notifications.mail_about_request(session, row, "är utbetald", told)


def mark_unpaid(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str
) -> None:
    """Take back the word that it was paid, as when the bank refused it; it stays on its list."""
    lock_request(session, row, version)
    refuse_personal_numbers(note=note)
    advance(session, actor, row, RequestEvent.UNPAY, f"antecknade att den inte är betald: {note}")
    _payment(row).paid_on = None
    for line in queries.account(session, row.initiative).lines:
        if line.paid < 0:
            raise DomainError("payment.needed", line=line.key)
    notifications.mail_about_request(
        session, row, "är inte utbetald", f"Förbundet skriver:\n\n{note}"
    )
