"""The approvers, and what the audit log shows that others have done to their logins."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import date
from typing import Any

from sqlalchemy import Row, Select, and_, exists, func, or_, select
from sqlalchemy.orm import Session, aliased

from app.association.accounts.domain.second_factors import INTERVENTION_ACTIONS, INTERVENTION_OR_INVITE_ACTIONS
from app.association.accounts.models import Person, User
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Association, Body, Seat
from app.funding.approvers.domain import Approver, is_traceable, list_confirmers
from app.funding.approvers.models import ApproverConfirmation
from app.funding.payments.models import Payment, PaymentRequest
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Role
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, prepared

_Row = Row[*tuple[Any, ...]]

SEAT_ACTIONS = ("association.add_seat", "association.edit_seat")
_SET_UP = "association.set_up"  # counts as the confirmation of whoever did it
# Whoever types the address of a person without a login decides where its first link goes.
_ADDRESS_ACTIONS = ("accounts.create_person", "accounts.edit_person")

_APPROVING_SEAT = or_(
    Seat.role.in_(sorted(OFFICE_ROLES)),
    and_(
        Seat.role.in_((Role.CHAIR, Role.VICE_CHAIR)),
        Seat.body_id.in_(select(Body.id).where(Body.kind == BodyKind.BOARD)),
    ),
)


def list_approvers(session: Session) -> list[Approver]:
    """List the people with a login and a current or future approver's seat, by name."""
    rows = _list_logins(session)
    entries = defaultdict(list)
    for entry in _list_handling_entries(session, [row.person_id for row in rows]) if rows else ():
        entries[entry.person_id].append(entry)
    approvers = [_build_approver(row, entries[row.person_id]) for row in rows]
    confirmed_in = {} if all(row.is_established for row in approvers) else _map_confirmation_entry_ids(session)
    return [
        row
        if is_traceable(row, approvers, confirmed_in)
        else replace(row, possible_users=row.possible_users | _find_managers(session))
        for row in approvers
    ]


def _map_confirmation_entry_ids(session: Session) -> dict[int, int]:
    """Map each person id to the audit entry id of their latest confirmation."""
    rows = session.execute(
        select(AuditEntry.subject_id, func.max(AuditEntry.id))
        .where(AuditEntry.subject_type == Person.__tablename__)
        .where(AuditEntry.action == "approvers.confirm")
        .group_by(AuditEntry.subject_id)
    )
    return dict(rows.all())


def find_handlers(session: Session, person_ids: Collection[int]) -> dict[int, frozenset[int]]:
    """Map each person id to the people who created them, or issued or changed the login."""
    entries = [row for row in _list_handling_entries(session, list(person_ids)) if row.action != _SET_UP]
    return {
        person_id: frozenset(row.handler_id for row in entries if row.person_id == person_id)
        for person_id in person_ids
    }


def _find_managers(session: Session) -> frozenset[int]:
    """Return the person ids of all who have ever given a seat or reset a login."""
    statement = select(User.person_id).join(AuditEntry, AuditEntry.user_id == User.id).distinct()
    actions = (*SEAT_ACTIONS, *INTERVENTION_ACTIONS)
    return frozenset(session.scalars(statement.where(AuditEntry.action.in_(actions))))


def find_unconfirmed(session: Session) -> dict[int, frozenset[int]]:
    """Map each unconfirmed approver's id to the ids of those who could use the login."""
    waiting = (row for row in list_approvers(session) if not row.is_established)
    return {row.person_id: row.possible_users for row in waiting}


def find_confirmers(session: Session, approvers: Collection[Approver]) -> dict[int, list[Approver]]:
    """Map each unconfirmed approver's id to the approvers who may confirm them."""
    waiting = [row for row in approvers if not row.is_established]
    confirmed = set(session.scalars(select(ApproverConfirmation.person_id))) if waiting else set()
    return {row.person_id: list_confirmers(row, approvers, confirmed, clock.today()) for row in waiting}


def has_payments(session: Session) -> bool:
    """Say whether anything has ever been requested or paid."""
    return bool(db.fetch_rows(session, _select_has_payments()).scalar())


@prepared
def _select_has_payments() -> Statement:
    return select(or_(exists().select_from(PaymentRequest), exists().select_from(Payment)))


def get_person_id(subject: object) -> int | None:
    """Return the id of the person that an audit log subject is about, or None."""
    if isinstance(subject, Seat | User):
        return subject.person_id
    return subject.id if isinstance(subject, Person) else None


def _list_logins(session: Session) -> list[_Row]:
    """List one row per approver with an active login, for their earliest seat."""
    rows = db.fetch_rows(session, _select_logins(today=clock.today()))
    return list({row.person_id: row for row in rows}.values())  # each one's earliest seat


@prepared
def _select_logins(*, today: date) -> Statement:
    """Select active logins with a current or future approver's seat, a row per seat."""
    confirmer, earlier = aliased(Person), aliased(ApproverConfirmation)
    latest = select(func.max(earlier.id)).where(earlier.person_id == Person.id).scalar_subquery()
    return (
        select(
            Seat.person_id,
            Seat.role,
            Seat.valid_from,
            Person.name.label("name"),
            User.email,
            User.created_at,
            ApproverConfirmation.last_entry_id,
            ApproverConfirmation.confirmed_at,
            confirmer.name.label("confirmed_by"),
        )
        .join(Person, Person.id == Seat.person_id)
        .join(User, User.person_id == Person.id)
        .outerjoin(ApproverConfirmation, ApproverConfirmation.id == latest)
        .outerjoin(confirmer, confirmer.id == ApproverConfirmation.confirmed_by_id)
        .where(_APPROVING_SEAT, or_(Seat.valid_to.is_(None), Seat.valid_to >= today))
        .where(User.closed_at.is_(None), User.is_activated)
        .order_by(Person.sort_key, Person.id, Seat.valid_from.desc())
    )


def _list_handling_entries(session: Session, person_ids: Sequence[int]) -> Sequence[_Row]:
    """List the audit entries in which somebody handled these people or their seats."""
    return db.fetch_rows(session, _select_handling(person_ids=person_ids)).all()


@prepared
def _select_handling(*, person_ids: Sequence[int]) -> Statement:
    """Select audit entries on these people's logins and seats, and the initial set-up."""
    entries = select(
        AuditEntry.id, AuditEntry.at, AuditEntry.action, AuditEntry.actor_name, User.person_id.label("handler_id")
    ).join(User, User.id == AuditEntry.user_id)
    about_people = entries.add_columns(AuditEntry.subject_id.label("person_id")).where(
        AuditEntry.subject_type == Person.__tablename__,
        AuditEntry.subject_id.in_(person_ids),
        AuditEntry.action.in_((*INTERVENTION_OR_INVITE_ACTIONS, *_ADDRESS_ACTIONS)),
    )
    about_seats = (
        entries.add_columns(Seat.person_id)
        .join(Seat, Seat.id == AuditEntry.subject_id)
        .where(AuditEntry.subject_type == Seat.__tablename__, AuditEntry.action.in_(SEAT_ACTIONS))
        .where(Seat.person_id.in_(person_ids))
    )
    set_up = entries.add_columns(User.person_id).where(
        AuditEntry.subject_type == Association.__tablename__, AuditEntry.action == _SET_UP
    )
    return about_people.union_all(about_seats, set_up)


def _build_approver(login: _Row, entries: Sequence[_Row]) -> Approver:
    """Build an Approver, noting who has handled the login since its last confirmation."""
    confirmed_through = login.last_entry_id
    if confirmed_through is None:
        confirmed_through = next((row.id for row in entries if row.action == _SET_UP), None)

    def is_relevant_handling(entry: _Row) -> bool:
        if entry.action in SEAT_ACTIONS:  # a new term of office does not change who it is
            return confirmed_through is None
        if entry.handler_id == login.person_id:
            return False
        if confirmed_through is not None:
            return entry.action in INTERVENTION_OR_INVITE_ACTIONS and entry.id > confirmed_through
        return entry.action in INTERVENTION_OR_INVITE_ACTIONS or bool(entry.at <= login.created_at)

    handling = list(filter(is_relevant_handling, entries))
    return Approver(
        person_id=login.person_id,
        name=login.name,
        email=login.email,
        role=login.role,
        seated_from=login.valid_from,
        handled_by={row.handler_id: row.actor_name for row in handling},
        last_entry_id=max((row.id for row in entries), default=0),
        confirmed_on=login.confirmed_at and clock.local_date(login.confirmed_at),
        confirmed_by=login.confirmed_by or "",
        possible_users=frozenset(row.handler_id for row in handling),
        first_entry_ids={row.handler_id: row.id for row in sorted(handling, key=lambda entry: -entry.id)},
        handled_on=max((clock.local_date(row.at) for row in handling), default=None),
    )


def select_confirmed_by_person(_after: date) -> Select[*tuple[Any, ...]]:
    person_id = ApproverConfirmation.person_id
    return (
        select(person_id, person_id.label("row_id"))
        .join(User, User.person_id == person_id)
        .where(User.closed_at.is_(None))
    )
