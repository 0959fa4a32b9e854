"""Queries about the association, its bodies, seats and settings, in a deterministic order."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta
from functools import cache
from operator import itemgetter
from typing import Any, NamedTuple, TypeVar

import sqlalchemy as sa
from sqlalchemy import ColumnElement, ColumnExpressionArgument, Select, and_, case, func, or_, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.association.accounts.domain import LoginFactor
from app.association.accounts.models import Person, User
from app.association.organisation import domain, models
from app.association.organisation.domain import BodyKind, BodyPattern, Charter, PartyType, staffing
from app.association.organisation.domain.board_size import (
    NO_FIXED_SIZE,
    BoardRegister,
    BoardSize,
    Confirmation,
    Membership,
    Tenure,
)
from app.association.organisation.domain.leaving import Outcome
from app.association.organisation.domain.seats import SeatFacts
from app.association.organisation.models import (
    Association,
    Body,
    Departure,
    Handover,
    MemberOrganisation,
    NoticeBoard,
    Seat,
    Setting,
)
from app.kernel.core import clock
from app.kernel.core.actor import BOARD_ROLES, OFFICE_ROLES, Actor, ComingSeat, Role
from app.kernel.core.features import Feature
from app.kernel.database import db, memo
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.db import Base
from app.kernel.database.prepared import Statement, prepared
from app.kernel.text.swedish import format_day

R = TypeVar("R", bound=Base)


class PageHead(NamedTuple):
    """What every page shows of the association."""

    name: str
    organisation_number: str
    email: str
    telephone: str
    postal_address: str
    hidden_features: list[str]
    shows_first_steps: bool
    disposal_review_year: int | None
    is_demonstration: bool

    @property
    def hidden(self) -> frozenset[Feature]:
        stored = frozenset(map(Feature, self.hidden_features))
        return stored | {Feature.SURVEYS} if Feature.YEAR in stored else stored  # 1.0.0 had one switch for both

    def uses(self, feature: str) -> bool:
        """Return whether a feature is turned on."""
        return Feature(feature) not in self.hidden


class MemberBoard(NamedTuple):
    """A member and its notice board; the board's values are None when it has none."""

    member_id: int
    member_name: str
    party_type: PartyType
    outside_region: bool
    needs_board: bool
    board_id: int | None
    registrar_email: str | None
    email: str

    @property
    def lacks_board(self) -> bool:
        return self.needs_board and self.board_id is None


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
        return domain.ROLE_WORDS[self.role]


@dataclass(frozen=True, slots=True)
class SeatWithAccount(SeatRow):
    has_account: bool  # an open one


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


def find_association(session: Session) -> Association | None:
    """Return the association, or None before the set-up."""
    return session.get(Association, 1)


def find_page_head(session: Session) -> PageHead | None:
    """Return the name and addresses that pages show of the association, or None before set-up."""
    return memo.memoize(session, "page_head", lambda: db.fetch_first(session, PageHead, _select_page_head()))


def get_hidden_features(session: Session) -> frozenset[Feature]:
    """Return the features that are turned off. A page has read them already, for its header."""
    head = find_page_head(session)
    return head.hidden if head else frozenset()


@prepared
def _select_page_head() -> Statement:
    return select(
        Association.name,
        Association.organisation_number,
        Association.email,
        Association.telephone,
        Association.postal_address,
        Association.hidden_features,
        Association.shows_first_steps,
        Association.disposal_review_year,
        User.is_first_from_demonstration().label("is_demonstration"),
    )


def get_row(session: Session, model: type[R], row_id: int) -> R:
    """Return a row of a model by its id; raises NotFound."""
    return db.or_404(session.get(model, row_id))


def get_association(session: Session) -> Association:
    """Return the association; raises NotFound before the set-up."""
    return get_row(session, Association, 1)


def _not_ended_before(last_day: InstrumentedAttribute[date | None], day: date | None) -> ColumnElement[bool]:
    """Build the SQL condition "has not ended before the day"; always true without a day."""
    return sa.true() if day is None else or_(last_day.is_(None), last_day >= day)


def list_members(session: Session, day: date | None = None) -> Sequence[MemberOrganisation]:
    """Return the members in list order; with a day, those that had not left before it."""
    statement = select(MemberOrganisation).where(_not_ended_before(MemberOrganisation.left_on, day))
    return session.scalars(statement.order_by(MemberOrganisation.position, MemberOrganisation.id)).all()


def list_bodies(session: Session, day: date | None = None) -> Sequence[Body]:
    """Return the bodies, the board first; with a day, those that exist on it."""
    rank = case({BodyKind.BOARD: 0, BodyKind.PREPARATORY: 2}, value=Body.kind, else_=1)
    statement = select(Body).where(_not_ended_before(Body.ended_on, day))
    return session.scalars(statement.order_by(rank, Body.name, Body.id)).all()


def find_preparatory_group(session: Session, day: date) -> Body | None:
    return next((body for body in list_bodies(session, day) if body.kind is BodyKind.PREPARATORY), None)


def get_body(session: Session, body_id: int) -> Body:
    """Return one body; raises NotFound."""
    return get_row(session, Body, body_id)


def get_board(session: Session) -> Body:
    """Return the association's board; raises NotFound before the set-up."""
    return db.or_404(memo.memoize(session, "board", lambda: session.scalar(_select_board())))


@cache
def _select_board() -> Select[Body]:
    return select(Body).where(Body.kind == BodyKind.BOARD).order_by(Body.ended_on.is_not(None), Body.id).limit(1)


def _seat_valid_on(day: date) -> ColumnElement[bool]:
    return and_(Seat.valid_from <= day, _not_ended_before(Seat.valid_to, day))


def _select_seats() -> Select[*tuple[Any, ...]]:
    """Return the statement behind every list of seats: rank, order of call, name."""
    return (
        select(
            Person.id.label("person_id"),
            Person.name.label("name"),
            Seat.role,
            Seat.member_organisation_id,
            MemberOrganisation.name.label("member_organisation"),
            Seat.valid_from,
            Seat.valid_to,
            Seat.id,
            Person.email,
            Person.title,
            Seat.body_id,
            Body.name.label("body_name"),
            MemberOrganisation.party_type,
            Seat.order_of_call,
            Person.self_registered,
            Seat.appointed_by,
        )
        .join(Person, Person.id == Seat.person_id)
        .outerjoin(Body, Body.id == Seat.body_id)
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
    return _select_seats().where(Seat.body_id == body_id, _seat_valid_on(day))


def list_office_seats(session: Session, day: date) -> list[SeatRow]:
    """Return the director and the administrators on a day."""
    return _fetch_seats(session, Seat.role.in_(sorted(OFFICE_ROLES)), _seat_valid_on(day))


def list_coming_starts(session: Session, day: date) -> Sequence[date]:
    """Return the later days on which a seat begins, the latest first."""
    starts = select(Seat.valid_from).where(Seat.valid_from > day).distinct()
    return session.scalars(starts.order_by(Seat.valid_from.desc())).all()


def list_all_seats_on(session: Session, day: date) -> list[SeatRow]:
    """Return every seat that is valid on a day, in bodies and outside them."""
    return _fetch_seats(session, _seat_valid_on(day))


def list_body_seats(session: Session, *, body_id: int) -> list[SeatRow]:
    """Return every seat that a body has had, has or will have."""
    return _fetch_seats(session, Seat.body_id == body_id)


def list_seat_days(session: Session) -> list[tuple[int, date, date | None]]:
    """Return the holder, first day and last day of every seat in a body."""
    days = select(Seat.person_id, Seat.valid_from, Seat.valid_to).where(Seat.body_id.is_not(None)).order_by(Seat.id)
    return [(row.person_id, row.valid_from, row.valid_to) for row in session.execute(days)]


def list_governing_seats(session: Session, day: date) -> list[SeatWithAccount]:
    """Return all seats ever of the office, the auditors, and the board and committees that have not ended by a day."""
    return db.fetch_all(session, SeatWithAccount, _select_governing_seats(day=day))


@prepared
def _select_governing_seats(*, day: date) -> Statement:
    has_account = sa.exists().where(User.person_id == Person.id, User.closed_at.is_(None))
    meets = and_(Body.kind.in_(sorted(domain.MEETS)), _not_ended_before(Body.ended_on, day))
    is_outside = Seat.role.in_(sorted({*OFFICE_ROLES, Role.AUDITOR}))
    return _select_seats().add_columns(has_account.label("has_account")).where(or_(meets, is_outside))


def find_last_staffed_day(seats: Sequence[SeatWithAccount], today: date) -> date:
    """Return the last day before the office is first without anybody who can log in."""
    staff = (seat for seat in seats if seat.role in OFFICE_ROLES and seat.has_account)
    return staffing.find_last_unbroken_day(staff, today)


def find_last_staffed_day_without(session: Session, person_id: int, today: date) -> date | None:
    """Return the last staffed day if a person's account were closed; None unless that empties the office soon."""
    seats = list_governing_seats(session, today)
    before = find_last_staffed_day(seats, today)
    after = find_last_staffed_day([seat for seat in seats if seat.person_id != person_id], today)
    return after if staffing.empties_office(before=before, after=after, today=today) else None


def list_committee_seats(session: Session, person_id: int, day: date) -> list[SeatRow]:
    """Return a person's seats in presidium and committees that have not ended before a day."""
    in_committee = Body.kind.in_(sorted(domain.COMMITTEES))
    return _fetch_seats(session, Seat.person_id == person_id, in_committee, _not_ended_before(Seat.valid_to, day))


def list_seats_outside_bodies(session: Session) -> list[SeatRow]:
    """Return the office's, auditors' and applicants' assignments, past and coming ones too."""
    return _fetch_seats(session, Seat.role.not_in(sorted(domain.BODY_ROLES)))


def list_person_seats(session: Session, person_id: int) -> list[SeatRow]:
    """Return every seat that a person has had, has or will have."""
    return _fetch_seats(session, Seat.person_id == person_id)


def describe_term_gap(session: Session, person_id: int, day: date) -> str:
    """Describe when a person's last seat ended and the next begins; empty if seated."""
    seats = list_person_seats(session, person_id)
    ends = [(seat.valid_to, seat) for seat in seats if seat.valid_to and seat.valid_to < day]
    starts = [(seat.valid_from, seat) for seat in seats if seat.valid_from > day]
    if len(ends) + len(starts) < len(seats):
        return ""
    sentences = []
    if ends:
        sentences.append(_describe_term("Ditt", "gällde till och med", *max(ends, key=itemgetter(0))))
    if starts:
        determiner = "Ditt nästa" if ends else "Ditt"
        sentences.append(_describe_term(determiner, "börjar", *min(starts, key=itemgetter(0))))
    return " ".join(sentences)


def _describe_term(determiner: str, verb: str, day: date, seat: SeatRow) -> str:
    where = f" i {domain.format_mid_sentence(seat.body_name)}" if seat.body_name else ""
    return f"{determiner} uppdrag som {seat.role_word}{where} {verb} den {format_day(day)}."


def get_person_roles(session: Session, person_id: int, day: date) -> frozenset[tuple[Role, int | None]]:
    """Return the person's (role, body id) pairs of a day."""
    return load_seats(session, Actor(0, person_id, ""), day).seats


def load_seats(session: Session, actor: Actor, day: date) -> Actor:
    """Return a copy of the actor with a day's seats, coming board seats and committees.

    All rights follow from these, and one statement loads them. Every seat in a preparatory group
    counts as a plain member's, so its chair is no chair of the board.
    """
    current_seats, coming_seats, committee_ids = set(), set(), set()
    for row in db.fetch_rows(session, _select_person_seats(person_id=actor.person_id, day=day)):
        role = Role.MEMBER if row.kind is BodyKind.PREPARATORY else row.role
        if row.kind in domain.COMMITTEES:
            committee_ids.add(row.body_id)
        if row.valid_from <= day:
            current_seats.add((role, row.body_id))
        elif role in BOARD_ROLES:
            coming_seats.add(ComingSeat(row.body_id, row.valid_from, row.valid_to))
    return replace(
        actor,
        seats=frozenset(current_seats),
        coming_seats=frozenset(coming_seats),
        committee_ids=frozenset(committee_ids),
    )


@prepared
def _select_person_seats(*, person_id: int, day: date) -> Statement:
    """Select a person's current and future seats as of a day."""
    return (
        select(Seat.role, Seat.body_id, Body.kind, Seat.valid_from, Seat.valid_to)
        .outerjoin(Body, Body.id == Seat.body_id)
        .where(Seat.person_id == person_id, _not_ended_before(Seat.valid_to, day))
        .where(_not_ended_before(Body.ended_on, day))  # earlier releases closed a body without ending its seats
    )


def describe_assignments(session: Session, day: date) -> dict[int, list[str]]:
    """Map each person id to Swedish labels of the roles they hold on a day."""
    labels_by_person: dict[int, list[str]] = {}
    for row in list_all_seats_on(session, day):
        where = f" i {row.body_name}" if row.body_name else ""
        labels_by_person.setdefault(row.person_id, []).append(f"{row.role_word}{where}")
    return labels_by_person


def list_notice_boards(session: Session, day: date | None = None) -> Sequence[NoticeBoard]:
    """Return the boards on which the association announces (rule F7), the digital one first."""
    statement = select(NoticeBoard).where(_not_ended_before(NoticeBoard.ended_on, day))
    return session.scalars(statement.order_by(NoticeBoard.digital.desc(), NoticeBoard.id)).all()


def list_members_with_board_duty(session: Session, day: date) -> list[MemberOrganisation]:
    """Return the kommuner and regions that are members on a day (rule F7)."""
    statement = select(MemberOrganisation).where(has_board_duty(day))
    return list(session.scalars(statement.order_by(MemberOrganisation.position, MemberOrganisation.id)))


def has_board_duty(day: date | InstrumentedAttribute[date]) -> ColumnElement[bool]:
    """Build the SQL condition that a row is a kommun or region and a member on a day."""
    joined_on, left_on = MemberOrganisation.joined_on, MemberOrganisation.left_on
    return and_(
        MemberOrganisation.party_type.in_(domain.PARTIES_WITH_BOARD),
        or_(joined_on.is_(None), joined_on <= day),
        or_(left_on.is_(None), left_on >= day),
    )


def list_member_boards(session: Session, day: date) -> list[MemberBoard]:
    """Return the members that remain on a day, each with its notice board if it has one."""
    return db.fetch_all(session, MemberBoard, _select_member_boards(day=day))


@prepared
def _select_member_boards(*, day: date) -> Statement:
    in_force = and_(
        NoticeBoard.member_organisation_id == MemberOrganisation.id, _not_ended_before(NoticeBoard.ended_on, day)
    )
    return (
        select(
            MemberOrganisation.id.label("member_id"),
            MemberOrganisation.name.label("member_name"),
            MemberOrganisation.party_type,
            MemberOrganisation.outside_region,
            has_board_duty(day).label("needs_board"),
            NoticeBoard.id.label("board_id"),
            NoticeBoard.registrar_email,
            MemberOrganisation.email,
        )
        .outerjoin(NoticeBoard, in_force)
        .where(_not_ended_before(MemberOrganisation.left_on, day))
        .order_by(MemberOrganisation.position, MemberOrganisation.id, NoticeBoard.id)
    )


def get_last_member_position(session: Session) -> int:
    """Return the position of the last member organisation in lists, or 0."""
    return session.scalar(select(func.max(MemberOrganisation.position))) or 0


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


_SETTINGS_COLUMNS: dict[str, Any] = {
    "name": sa.Text,
    "value": sa.JSON,
    "changed_at": Setting.changed_at.type,
    "id": sa.Integer,
    "owner_id": sa.Integer,
    "number": sa.Integer,
    "first_day": sa.Date,
    "last_day": sa.Date,
}


def _select_settings_part(kind: str, **columns: Any) -> Select[*tuple[Any, ...]]:
    padded = (columns.get(name, sa.cast(sa.null(), type_)).label(name) for name, type_ in _SETTINGS_COLUMNS.items())
    return select(sa.literal(kind).label("kind"), *padded)


@prepared
def _select_settings() -> Statement:
    """Select the settings, the bodies' § patterns and what the board's size follows from, in a single statement."""
    pattern = models.ParagraphPattern
    size = models.ConfirmedBoardSize
    member = MemberOrganisation
    is_ordinary = and_(
        Seat.body_id == Body.id, Body.kind == BodyKind.BOARD, Seat.role.in_(sorted(domain.REGULAR_SEATS))
    )
    return _select_settings_part(
        "setting", name=Setting.name, value=Setting.value, changed_at=Setting.changed_at
    ).union_all(
        _select_settings_part(
            "pattern", name=pattern.pattern, id=pattern.id, owner_id=pattern.body_id, number=pattern.from_year
        ),
        _select_settings_part("size", number=size.seats, first_day=size.valid_from),
        _select_settings_part("member", id=member.id, first_day=member.joined_on, last_day=member.left_on),
        _select_settings_part(
            "seat",
            id=Seat.person_id,
            owner_id=Seat.member_organisation_id,
            first_day=Seat.valid_from,
            last_day=Seat.valid_to,
        ).where(is_ordinary),
    )


def get_charter(session: Session) -> Charter:
    """Return the association's settings, cached in sessions that do not write."""
    return get_board_register(session).charter


def get_board_register(session: Session) -> BoardRegister:
    """Return the settings with the board's seats over time, cached in sessions that do not write."""
    return memo.memoize(session, "charter", lambda: _load_board_register(session))


def count_board_seats(session: Session, day: date) -> BoardSize:
    return get_board_register(session).count_seats(day)


def count_body_seats(session: Session, kind: BodyKind, day: date) -> BoardSize:
    """Return the seats that a body's quorum is counted against, if more than are filled (rule F13)."""
    return count_board_seats(session, day) if kind is BodyKind.BOARD else NO_FIXED_SIZE


def _load_board_register(session: Session) -> BoardRegister:
    rows: dict[str, list[Any]] = defaultdict(list)
    for row in db.fetch_rows(session, _select_settings()):
        rows[row.kind].append(row)
    values = {row.name: row.value for row in rows["setting"] if row.name in domain.SETTING_NAMES}
    patterns = [BodyPattern(row.owner_id, row.number, row.name, row.id) for row in rows["pattern"]]
    patterns.sort(key=lambda pattern: (pattern.body_id, pattern.from_year))
    saved_at = next((row.changed_at for row in rows["setting"] if row.name == "board_seats"), None)
    return BoardRegister(
        Charter(**values, paragraph_patterns=tuple(patterns)),
        tuple(Membership(row.id, row.first_day or date.min, row.last_day or date.max) for row in rows["member"]),
        tuple(Tenure(row.owner_id, row.id, row.first_day, row.last_day or date.max) for row in rows["seat"]),
        tuple(Confirmation(*pair) for pair in sorted((row.first_day, row.number) for row in rows["size"])),
        clock.local_date(saved_at) if saved_at else None,
    )


def get_login_factor(session: Session) -> LoginFactor:
    """Return when a login asks for a second factor, as the charter has it."""
    return LoginFactor(get_charter(session).login_second_factor)


def list_stored_settings(session: Session) -> Sequence[Setting]:
    """Return the settings that differ from their defaults."""
    return session.scalars(select(Setting).order_by(Setting.name)).all()


def holds_seat_after(person_id: ColumnExpressionArgument[Any], day: Any) -> ColumnElement[bool]:
    """Build the SQL condition that a person has a seat on some day after a day or a column."""
    is_later = or_(Seat.valid_to.is_(None), Seat.valid_to > day)
    return sa.exists().where(Seat.person_id == person_id, is_later).correlate_except(Seat)


def has_left(person_id: ColumnExpressionArgument[Any], today: date) -> ColumnElement[bool]:
    """Build the SQL condition that a person's account is closed, or that she has left and kept nothing.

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


_TODAY = sa.bindparam("departed_today", callable_=clock.today, type_=sa.Date)


def has_given_up(
    person_id: ColumnExpressionArgument[Any], duty_key: str, *, given_at: InstrumentedAttribute[Any] | None = None
) -> ColumnElement[bool]:
    """Build the SQL condition that a person's last day has passed and that she did not keep a kind of duty.

    Somebody who stays or comes back has the rows that she has been given since. Without ``given_at`` she has all that
    still name her.
    """
    seat = Seat.__table__.alias()  # aliased() needs every model, and modules call this as they are imported
    own_seats = sa.exists().where(seat.c.person_id == Departure.person_id).correlate_except(seat)
    later_seats = own_seats.where(or_(seat.c.valid_to.is_(None), seat.c.valid_to > Departure.last_day))
    answers = sa.exists().where(Handover.departure_id == Departure.id, Handover.duty == duty_key)
    answers = answers.correlate_except(Handover)
    is_lost: ColumnElement[bool] = ~later_seats
    if given_at is not None:
        is_lost |= answers & ~(given_at > Departure.last_day)
    departures = sa.exists().where(Departure.person_id == person_id).correlate_except(Departure)
    has_gone = departures.where(Departure.last_day < _TODAY, is_lost)
    return has_gone & ~departures.where(answers.where(Handover.outcome == Outcome.KEEP))


def list_ids_of_leavers(session: Session) -> set[int]:
    return set(session.scalars(select(Person.id).where(has_left(Person.id, clock.today()))))


def may_email(session: Session, address: str) -> bool:
    """Tell whether papers, links, requests and reminders may go to an address. Every such sender asks this.

    They may not if everybody who has the address has left. A successor may have inherited it.
    """
    return bool(address) and address.lower() not in memo.memoize(session, "silenced", lambda: _list_silenced(session))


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
