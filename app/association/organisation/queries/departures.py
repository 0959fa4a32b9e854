"""Queries about people who have left or are about to leave, and so get no more e-mail."""

from collections.abc import Sequence
from datetime import date
from typing import Any

import sqlalchemy as sa
from sqlalchemy import ColumnElement, ColumnExpressionArgument, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.association.accounts.models import Person, User
from app.association.organisation.domain.departures import Outcome
from app.association.organisation.models import Departure, Handover
from app.association.organisation.queries.last_days import holds_seat_after
from app.kernel.core import clock
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, prepared


def has_left(person_id: ColumnExpressionArgument[Any], today: date) -> ColumnElement[bool]:
    """Build the SQL condition that a person's account is closed, or that she has left and has no seat or duty.

    An ended seat alone is not enough: an outgoing justerare still signs, and a group member may be an applicant.
    """
    is_closed = sa.exists().where(User.person_id == person_id, User.closed_at.is_not(None))
    has_departed = sa.exists().where(
        Departure.person_id == person_id,
        Departure.last_day < today,
        ~Departure.keeps_duties,
        ~holds_seat_after(Departure.person_id, Departure.last_day),
    )
    return is_closed.correlate_except(User) | has_departed.correlate_except(Departure)


_TODAY = sa.bindparam("departed_today", callable_=clock.today, type_=sa.Date)  # read anew at each execution


def has_given_up(
    person_id: ColumnExpressionArgument[Any], duty_key: str, *, given_at: InstrumentedAttribute[Any] | None = None
) -> ColumnElement[bool]:
    """Build the SQL condition that a row, such as an assignment, names a person who has resigned from it.

    That is so if her last day has passed, she has no seat after it, and she was not chosen to keep the duty
    ``duty_key``. ``given_at`` is the column that says when she got the row. With it, even a person who has a later seat
    has resigned from the rows that she got before her last day, if the handover covered this duty.
    """
    handovers = sa.exists().where(Handover.departure_id == Departure.id, Handover.duty == duty_key)
    handovers = handovers.correlate_except(Handover)
    has_lost_duty: ColumnElement[bool] = ~holds_seat_after(Departure.person_id, Departure.last_day)
    if given_at is not None:
        has_lost_duty |= handovers & ~(given_at > Departure.last_day)
    departures = sa.exists().where(Departure.person_id == person_id).correlate_except(Departure)
    has_gone = departures.where(Departure.last_day < _TODAY, has_lost_duty)
    keeps_duty = departures.where(handovers.where(Handover.outcome == Outcome.KEEP))
    return has_gone & ~keeps_duty


def list_ids_of_leavers(session: Session) -> set[int]:
    return set(session.scalars(select(Person.id).where(has_left(Person.id, clock.today()))))


def may_email(session: Session, address: str) -> bool:
    """Return whether documents, links, requests and reminders may be sent to an address. Their senders all check this.

    They may not if everybody who has the address has left. A successor who has the same address keeps it open.
    """
    if not address:
        return False
    return address.lower() not in memo.memoize_in_batch(session, "silenced", lambda: _list_silenced(session))


def _list_silenced(session: Session) -> set[str]:
    return {row.address for row in db.fetch_rows(session, _select_silenced(today=clock.today()))}


@prepared
def _select_silenced(*, today: date) -> Statement:
    return select_silenced_addresses(today)


def select_silenced_addresses(today: date) -> sa.CompoundSelect[Any]:
    """Select the addresses that :func:`may_email` refuses, in lower case."""
    address = func.lower(Person.email).label("address")
    is_gone = has_left(Person.id, today)
    addresses = select(address).correlate(None)
    return addresses.where(is_gone).except_(addresses.where(~is_gone))


def list_departures(session: Session, person_id: int) -> Sequence[Departure]:
    """Return a person's departures, the latest first."""
    statement = select(Departure).filter_by(person_id=person_id)
    return session.scalars(statement.order_by(Departure.last_day.desc())).all()


def select_names_with_last_day(person_ids: sa.Select[int]) -> Statement:
    last_day = select(func.max(Departure.last_day)).where(Departure.person_id == Person.id)
    return (
        select(Person.id.label("person_id"), Person.name.label("name"), last_day.scalar_subquery().label("last_day"))
        .where(Person.id.in_(person_ids))
        .order_by(Person.sort_key, Person.id)
    )


def lock_person(session: Session, person_id: int) -> None:
    session.execute(select(Person.id).where(Person.id == person_id).with_for_update())
