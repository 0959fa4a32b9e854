"""Queries about seats: who holds which role on a day. Lists of people and every user's rights are built on them."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta
from operator import itemgetter
from typing import Any

import sqlalchemy as sa
from sqlalchemy import ColumnElement, Select, SQLColumnExpression, and_, case, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person, User
from app.association.organisation.domain import bodies, staff_warnings
from app.association.organisation.domain.bodies import BodyKind, PartyType
from app.association.organisation.domain.seats import SeatFacts
from app.association.organisation.models import Body, MemberOrganisation, Seat
from app.association.organisation.queries import not_ended_before
from app.association.organisation.queries.last_days import LAST_DAY, select_last_day
from app.kernel.core import clock
from app.kernel.core.actor import BOARD_ROLES, OFFICE_ROLES, Actor, ComingSeat, Role
from app.kernel.database import db, memo
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text.swedish import format_day


@dataclass(frozen=True, slots=True)
class SeatRow(SeatFacts):
    """One seat with its person, body and member organisation joined in."""

    id: int
    email: str
    title: str
    body_id: int | None
    body_name: str | None
    party_type: PartyType | None
    order_of_call: int
    self_registered: bool
    appointed_by: str

    @property
    def role_word(self) -> str:
        """Return the role in Swedish: "vice ordförande"."""
        return bodies.ROLE_WORDS[self.role]


@dataclass(frozen=True, slots=True)
class SeatWithAccount(SeatRow):
    has_account: bool  # the person has a user account that is not closed


_RANK = {
    Role.DIRECTOR: 0,
    Role.ADMINISTRATOR: 1,
    Role.CHAIR: 2,
    Role.VICE_CHAIR: 3,
    Role.REGULAR: 4,
    Role.SUBSTITUTE: 5,
    Role.MEMBER: 6,
    Role.AUDITOR: 7,
    Role.APPLICANT: 8,
}


def _seat_valid_on(day: date) -> ColumnElement[bool]:
    return and_(Seat.valid_from <= day, not_ended_before(LAST_DAY, day))


def _counts_in_body(day: date) -> ColumnElement[bool]:
    """Join a seat to its own body. The board's chairs also sit in a presidium that nobody else is named to."""
    named, chair, board = Seat.__table__.alias().c, Seat.__table__.alias().c, Body.__table__.alias().c

    def chairs_board(seat: Any) -> ColumnElement[bool]:
        board_ids = select(board.id).where(board.kind == BodyKind.BOARD)
        return and_(seat.role.in_([Role.CHAIR, Role.VICE_CHAIR]), seat.body_id.in_(board_ids))

    chair_ids = select(chair.person_id).where(chairs_board(chair), chair.valid_from <= day)
    chair_ids = chair_ids.where(not_ended_before(chair.valid_to, day))
    is_named = sa.exists().where(
        named.body_id == Body.id,
        named.valid_from <= day,
        not_ended_before(select_last_day(named), day),
        or_(named.person_id == Seat.person_id, named.person_id.not_in(chair_ids)),  # she has a seat, or others have
    )
    is_presidium = and_(Body.kind == BodyKind.PRESIDIUM, not_ended_before(Body.ended_on, day))
    return or_(Body.id == Seat.body_id, and_(is_presidium, chairs_board(Seat), ~is_named.correlate(Body, Seat)))


def _select_seats(
    last_day: SQLColumnExpression[date | None] = LAST_DAY, in_body: ColumnElement[bool] = Body.id == Seat.body_id
) -> Select[*tuple[Any, ...]]:
    """Return the statement behind every list of seats, sorted by role, the substitutes' order of call, and name."""
    return (
        select(
            Person.id.label("person_id"),
            Person.name.label("name"),
            Seat.role,
            Seat.member_organisation_id,
            MemberOrganisation.name.label("member_organisation"),
            Seat.valid_from,
            last_day.label("valid_to"),
            Seat.id,
            Person.email,
            Person.title,
            Body.id.label("body_id"),
            Body.name.label("body_name"),
            MemberOrganisation.party_type,
            Seat.order_of_call,
            Person.self_registered,
            Seat.appointed_by,
        )
        .join(Person, Person.id == Seat.person_id)
        .outerjoin(Body, in_body)
        .outerjoin(MemberOrganisation, MemberOrganisation.id == Seat.member_organisation_id)
        .order_by(case(_RANK, value=Seat.role), Seat.order_of_call, Person.sort_key, Person.id, Seat.id)
    )


def _fetch_seats(session: Session, *where: ColumnElement[bool]) -> list[SeatRow]:
    return db.fetch_all(session, SeatRow, _select_seats().where(*where))


def list_seats_on(session: Session, *, body_id: int, day: date) -> list[SeatRow]:
    """List the seats in a body on a day (rule F11).

    In order: chair, vice chair, regulars, substitutes (by order of call, then by name), members.
    """
    return db.fetch_all(session, SeatRow, _select_seats_on(body_id=body_id, day=day))


@prepared
def _select_seats_on(*, body_id: int, day: date) -> Statement:
    return _select_seats(in_body=_counts_in_body(day)).where(Body.id == body_id, _seat_valid_on(day))


def list_office_seats(session: Session, day: date) -> list[SeatRow]:
    """Return the director and the administrators on a day."""
    conditions = Seat.role.in_(sorted(OFFICE_ROLES)), _seat_valid_on(day)
    return memo.memoize_in_batch(session, f"office on {day}", lambda: _fetch_seats(session, *conditions))


def list_coming_starts(session: Session, day: date) -> Sequence[date]:
    """Return the later days on which a seat begins, the latest first."""
    starts = select(Seat.valid_from).where(Seat.valid_from > day).distinct()
    return session.scalars(starts.order_by(Seat.valid_from.desc())).all()


def list_all_seats_on(session: Session, day: date) -> list[SeatRow]:
    """Return every seat that is valid on a day, in bodies and outside them."""
    return _fetch_seats(session, _seat_valid_on(day))


def list_seats_now_or_at_meeting(session: Session, today: date, *, body_id: int, held_on: date) -> list[SeatRow]:
    """Return :func:`list_all_seats_on` for today, and the seats that one body had on the day of a meeting."""
    return _fetch_seats(session, _seat_valid_on(today) | ((Seat.body_id == body_id) & _seat_valid_on(held_on)))


def list_body_seats(session: Session, *, body_id: int) -> list[SeatRow]:
    """Return every seat that a body has had, has or will have."""
    return _fetch_seats(session, Seat.body_id == body_id)


def list_entered_seats(session: Session, *, body_id: int) -> list[SeatRow]:
    """Return :func:`list_body_seats` with the last days that were entered, by which locked minutes are judged."""
    return db.fetch_all(session, SeatRow, _select_seats(Seat.valid_to).where(Seat.body_id == body_id))


def list_seat_days(session: Session) -> list[tuple[int, date, date | None]]:
    """Return the holder, first day and last day of every seat in a body."""
    days = select(Seat.person_id, Seat.valid_from, Seat.valid_to).where(Seat.body_id.is_not(None)).order_by(Seat.id)
    return [(row.person_id, row.valid_from, row.valid_to) for row in session.execute(days)]


def list_governing_seats(session: Session, day: date) -> list[SeatWithAccount]:
    """Return all seats ever of the office, the auditors, and the board unless it has ended by a day."""
    return db.fetch_all(session, SeatWithAccount, _select_governing_seats(day=day))


@prepared
def _select_governing_seats(*, day: date) -> Statement:
    has_account = sa.exists().where(User.person_id == Person.id, User.closed_at.is_(None))
    meets = and_(Body.kind == BodyKind.BOARD, not_ended_before(Body.ended_on, day))
    is_outside = Seat.role.in_(sorted({*OFFICE_ROLES, Role.AUDITOR}))
    return _select_seats().add_columns(has_account.label("has_account")).where(or_(meets, is_outside))


def find_last_staffed_day(seats: Sequence[SeatWithAccount], today: date) -> date:
    """Return the last day before the office is first without anybody who can log in."""
    staff = (seat for seat in seats if seat.role in OFFICE_ROLES and seat.has_account)
    return staff_warnings.find_last_unbroken_day(staff, today)


def find_last_staffed_day_without(session: Session, person_id: int, today: date) -> date | None:
    """Return the last staffed day if a person's account were closed; None unless that empties the office soon."""
    seats = list_governing_seats(session, today)
    before = find_last_staffed_day(seats, today)
    after = find_last_staffed_day([seat for seat in seats if seat.person_id != person_id], today)
    return after if staff_warnings.empties_office(before=before, after=after, today=today) else None


def list_seats_outside_bodies(session: Session) -> list[SeatRow]:
    """Return the office's, auditors' and applicants' assignments, past and coming ones too."""
    return _fetch_seats(session, Seat.role.not_in(sorted(bodies.BODY_ROLES)))


def list_person_seats(session: Session, person_id: int) -> list[SeatRow]:
    """Return every seat that a person has had, has or will have."""
    return _fetch_seats(session, Seat.person_id == person_id)


def describe_term_gap(session: Session, person_id: int, day: date) -> str:
    """Describe when a person's last seat ended and the next begins; empty if seated."""
    seats = list_person_seats(session, person_id)
    ends = [(seat.valid_to, seat) for seat in seats if seat.valid_to and seat.valid_to < day]
    starts = [(seat.valid_from, seat) for seat in seats if seat.valid_from > day]
    has_current_seat = len(ends) + len(starts) < len(seats)
    if has_current_seat:
        return ""
    sentences = []
    if ends:
        sentences.append(_describe_term("Ditt", "gällde till och med", *max(ends, key=itemgetter(0))))
    if starts:
        determiner = "Ditt nästa" if ends else "Ditt"
        sentences.append(_describe_term(determiner, "börjar", *min(starts, key=itemgetter(0))))
    return " ".join(sentences)


def _describe_term(determiner: str, verb: str, day: date, seat: SeatRow) -> str:
    where = f" i {bodies.format_mid_sentence(seat.body_name)}" if seat.body_name else ""
    return f"{determiner} uppdrag som {seat.role_word}{where} {verb} den {format_day(day)}."


def get_person_roles(session: Session, person_id: int, day: date) -> frozenset[tuple[Role, int | None]]:
    """Return the person's (role, body id) pairs of a day."""
    return load_seats(session, Actor(0, person_id, ""), day).seats


def load_seats(session: Session, actor: Actor, day: date) -> Actor:
    """Return a copy of the actor with a day's seats, coming board seats and committees.

    All rights follow from these, and one statement loads them. Every seat in a preparatory group
    counts as a plain member's, so its chair is no chair of the board.
    """
    current_seats, coming_seats, committee_ids, presidium_ids = set(), set(), set(), set()
    for row in db.fetch_rows(session, _select_person_seats(person_id=actor.person_id, day=day)):
        role = Role.MEMBER if row.kind is BodyKind.PREPARATORY else row.role
        if row.kind in bodies.COMMITTEES:
            committee_ids.add(row.body_id)
        if row.valid_from <= day:
            current_seats.add((role, row.body_id))
            if row.kind is BodyKind.PRESIDIUM:
                presidium_ids.add(row.body_id)
        elif role in BOARD_ROLES:
            coming_seats.add(ComingSeat(row.body_id, row.valid_from, row.valid_to))
    return replace(
        actor,
        seats=frozenset(current_seats),
        coming_seats=frozenset(coming_seats),
        committee_ids=frozenset(committee_ids),
        presidium_ids=frozenset(presidium_ids),
    )


@prepared
def _select_person_seats(*, person_id: int, day: date) -> Statement:
    """Select a person's current and future seats as of a day."""
    return (
        select(Seat.role, Body.id.label("body_id"), Body.kind, Seat.valid_from, LAST_DAY.label("valid_to"))
        .outerjoin_from(Seat, Body, _counts_in_body(day))
        .where(Seat.person_id == person_id, not_ended_before(LAST_DAY, day))
        .where(not_ended_before(Body.ended_on, day))  # earlier releases closed a body without ending its seats
    )


def describe_assignments(session: Session, day: date) -> dict[int, list[str]]:
    """Map each person id to Swedish labels of the roles they hold on a day."""
    labels_by_person: dict[int, list[str]] = {}
    for row in list_all_seats_on(session, day):
        where = f" i {row.body_name}" if row.body_name else ""
        labels_by_person.setdefault(row.person_id, []).append(f"{row.role_word}{where}")
    return labels_by_person


def has_acted_during_seat(session: Session, seat: Seat) -> bool:
    """Check whether the seat's holder has any audit log entry during its term."""
    begins = datetime.combine(seat.valid_from, time(), clock.STOCKHOLM)
    entries = (
        select(AuditEntry.id)
        .join(User, User.id == AuditEntry.user_id)
        .where(User.person_id == seat.person_id, AuditEntry.at >= begins)
    )
    if seat.valid_to is not None:
        ends = datetime.combine(seat.valid_to + timedelta(days=1), time(), clock.STOCKHOLM)
        entries = entries.where(AuditEntry.at < ends)
    return session.scalar(entries.limit(1)) is not None
