"""Queries on the replies to a summons."""

from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime, time
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, ColumnExpressionArgument, Label, and_, case, exists, func, or_, select, tuple_
from sqlalchemy.orm import InstrumentedAttribute, Session, aliased, joinedload

from app.association.accounts.models import Person
from app.association.organisation.domain.bodies import REGULAR_SEATS, BodyKind
from app.association.organisation.models import Body, Seat
from app.association.organisation.queries.last_days import LAST_DAY
from app.association.organisation.queries.seats import SeatRow
from app.kernel.core.actor import OFFICE_ROLES, Role
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.domain.summons.replies import ReplyAnswer, SummonedPerson
from app.meetings.agenda.models import Meeting, Reply
from app.meetings.agenda.queries.meeting.meetings import Convened
from app.meetings.agenda.queries.summons.guests import select_part


class ReplyRow(NamedTuple):
    """A person asked to reply; ``answer`` is None until they have."""

    person_id: int
    name: str
    telephone: str
    answer: ReplyAnswer | None
    comment: str
    answered_at: datetime | None
    answered_by: str
    serves_for_id: int | None
    serves_for: str | None  # the regular that this substitute is asked to serve for
    moved: bool  # to a time that the person has not been asked about; the row then has no answer
    serves_vacancy: bool = False


_IS_CURRENT = and_(
    Reply.asked_for == Meeting.held_on,
    Reply.asked_starts_at.is_not_distinct_from(Meeting.starts_at),
    tuple_(func.coalesce(Reply.asked_ends_on, Reply.asked_for), Reply.asked_ends_at)
    >= tuple_(func.coalesce(Meeting.ends_on, Meeting.held_on), Meeting.ends_at),
)
"""Whether a reply still counts: the meeting begins as the person was asked, and ends no later.

One that does not is kept, since the move may be taken back.
"""


def _if_current(column: InstrumentedAttribute[Any], otherwise: str | None = None) -> Label[Any]:
    return case((_IS_CURRENT, column), else_=otherwise).label(column.key)


def list_outdated_reply_ids(session: Session, meeting_id: int) -> set[int]:
    """Return the ids of the replies that no longer count, since the meeting is moved or ends later."""
    return set(session.scalars(select(Reply.id).join(Meeting).where(Meeting.id == meeting_id, ~_IS_CURRENT)))


def _is_still_summoned(person_id: ColumnExpressionArgument[Any] = Reply.person_id) -> ColumnElement[bool]:
    """Build the SQL condition that the person still has a seat or an invitation.

    A seat may end after the summons is sent.
    """
    seated = _has_seat(person_id, Seat.body_id == Meeting.body_id)
    return or_(seated, select_part(person_id).is_not_distinct_from(InviteePart.OTHER))


def _has_seat(person_id: ColumnExpressionArgument[Any], is_wanted: ColumnElement[bool]) -> ColumnElement[bool]:
    """Build the SQL condition that the person has such a seat on the day of the meeting."""
    is_valid = (Seat.valid_from <= Meeting.held_on) & or_(LAST_DAY.is_(None), Meeting.held_on <= LAST_DAY)
    return exists().where(Seat.person_id == person_id, is_wanted, is_valid).correlate_except(Seat)


def list_replies(session: Session, meeting_id: int) -> tuple[ReplyRow, ...]:
    """Return the replies of those who still have a seat or an invitation, by name."""
    regular = aliased(Person)
    statement = (
        select(
            Reply.person_id,
            Person.name,
            Person.telephone,
            _if_current(Reply.answer),
            _if_current(Reply.comment, ""),
            _if_current(Reply.answered_at),
            _if_current(Reply.answered_by, ""),
            _if_current(Reply.serves_for_id),
            regular.name.label("serves_for"),
            (~_IS_CURRENT).label("moved"),
            and_(_IS_CURRENT, Reply.serves_vacancy).label("serves_vacancy"),
        )
        .join(Person, Person.id == Reply.person_id)
        .join(Meeting, Meeting.id == Reply.meeting_id)
        .outerjoin(regular, (regular.id == Reply.serves_for_id) & _IS_CURRENT)
        .where(Reply.meeting_id == meeting_id, _is_still_summoned())
        .order_by(Person.sort_key, Person.id)
    )
    return tuple(db.fetch_all(session, ReplyRow, statement))


def list_reply_entities(session: Session, meeting_id: int) -> Sequence[Reply]:
    """Return a meeting's replies as ORM entities, refreshed from the database."""
    return session.scalars(
        select(Reply)
        .where(Reply.meeting_id == meeting_id)
        .order_by(Reply.id)
        .options(joinedload(Reply.person))
        .execution_options(populate_existing=True)
    ).all()


def find_reply(session: Session, **filters: object) -> Reply | None:
    """Return the reply that matches the filters, refreshed, with its related people."""
    return session.scalar(
        select(Reply)
        .filter_by(**filters)
        .options(joinedload(Reply.person), joinedload(Reply.serves_for))
        .execution_options(populate_existing=True)
    )


def get_reply(session: Session, *, meeting_id: int, person_id: int) -> Reply:
    """Return one person's reply; raises NotFound for somebody not asked."""
    return db.or_404(find_reply(session, meeting_id=meeting_id, person_id=person_id))


def list_open_replies_by_address(session: Session, addresses: Collection[str], today: date) -> list[Reply]:
    """List the replies that the holders of these lower-case addresses can still give, the next meeting's first."""
    is_open = Meeting.state == MeetingState.SUMMONED, Meeting.held_on >= today, _IS_CURRENT, _is_still_summoned()
    statement = select(Reply).join(Meeting).where(*is_open).options(joinedload(Reply.person))
    replies = session.scalars(statement.order_by(Meeting.held_on, Reply.id))
    return [reply for reply in replies if reply.person.email.lower() in addresses]


def is_email_outdated(session: Session, message: OutboxMessage) -> bool:
    """Whether an e-mail about a reply was written for another time, or for a meeting that is no longer to come."""
    if message.subject_type != Reply.__tablename__:
        return False
    holds = Meeting.state == MeetingState.SUMMONED, _IS_CURRENT, Reply.asked_at <= message.created_at
    return session.scalar(select(Reply.id).join(Meeting).where(Reply.id == message.subject_id, *holds)) is None


def is_still_summoned(session: Session, reply: Reply) -> bool:
    """Return whether the person behind a reply still has a seat or an invitation."""
    query = select(Reply.id).join(Meeting, Meeting.id == Reply.meeting_id)
    return session.scalar(query.where(Reply.id == reply.id, _is_still_summoned())) is not None


def list_meetings_with_lapsed_substitutions(session: Session, today: date) -> Sequence[Meeting]:
    """Return the coming meetings where an asked substitute, or the regular, has lost the seat."""
    return execute(session, _select_meetings_with_lapsed_substitutions(today=today)).scalars().all()


@prepared
def _select_meetings_with_lapsed_substitutions(*, today: date) -> Statement:
    has_lost_seat = exists().where(
        Reply.meeting_id == Meeting.id,
        _IS_CURRENT,
        Reply.serves_for_id.is_not(None),
        or_(~_is_still_summoned(), ~_is_still_summoned(Reply.serves_for_id)),
    )
    coming = Meeting.state == MeetingState.SUMMONED, Meeting.held_on >= today
    return select(Meeting).where(*coming, has_lost_seat).order_by(Meeting.id)


def build_summoned_from_seats(seats: Iterable[SeatRow], rows: Iterable[Reply | AheadRow]) -> list[SummonedPerson]:
    """Combine each reply with the person's seat on the day of the meeting."""
    seats_by_person: dict[int, tuple[int, SeatRow]] = {}
    for order, seat in enumerate(seats):
        seats_by_person.setdefault(seat.person_id, (order, seat))
    return [_to_summoned_person(row, *seats_by_person.get(row.person_id, (len(seats_by_person), None))) for row in rows]


def _to_summoned_person(row: Reply | AheadRow, order: int, seat: SeatRow | None) -> SummonedPerson:
    role = seat.role if seat else None
    return SummonedPerson(
        person_id=row.person_id,
        regular=role in REGULAR_SEATS or role is Role.MEMBER,
        substitute=role is Role.SUBSTITUTE,
        member_id=seat.member_organisation_id if seat else None,
        order=order,
        answer=row.answer,
        serves_for=row.serves_for_id,
        serves_vacancy=row.serves_vacancy,
    )


def build_summoned_from_convened(convened: Convened, rows: Iterable[ReplyRow]) -> list[SummonedPerson]:
    """Combine the convened regulars and substitutes with their replies, without a query."""
    by_person = {row.person_id: row for row in rows}
    columns = ((convened.regulars, True), (convened.substitutes, False))
    return [
        SummonedPerson(
            person_id=convenee.person_id,
            regular=regular,
            substitute=not regular,
            order=order,
            answer=row.answer if (row := by_person.get(convenee.person_id)) else None,
            serves_for=row.serves_for_id if row else None,
            serves_vacancy=row.serves_vacancy if row else False,
        )
        for people, regular in columns
        for order, convenee in enumerate(people)
    ]


class AheadRow(NamedTuple):
    """One reply to a summons of a meeting that is still to come."""

    meeting_id: int
    held_on: date
    body_id: int
    person_id: int
    answer: ReplyAnswer | None
    moved: bool  # to a time that nobody has been told yet
    serves_for_id: int | None
    serves_for: str | None
    body_name: str
    body_kind: BodyKind
    ends_on: date | None
    ends_at: time
    serves_vacancy: bool
    is_sender: bool  # the convener, or somebody at the office

    @property
    def is_awaited(self) -> bool:
        """Whether the person owes an answer. A sender owes none, unless she is asked to serve."""
        is_asked = not self.is_sender or self.serves_for_id is not None or self.serves_vacancy
        return is_asked and self.answer is None and not self.moved


def list_upcoming_replies(session: Session, today: date) -> list[AheadRow]:
    """Return the replies to summoned meetings from today on, of people still summoned."""
    return db.fetch_all(session, AheadRow, _select_upcoming_replies(today=today))


@prepared
def _select_upcoming_replies(*, today: date) -> Statement:
    regular = aliased(Person)
    is_at_office = _has_seat(Reply.person_id, Seat.role.in_(sorted(OFFICE_ROLES)))
    return (
        select(
            Meeting.id.label("meeting_id"),
            Meeting.day.label("held_on"),
            Meeting.body_id,
            Reply.person_id,
            _if_current(Reply.answer),
            (~_IS_CURRENT).label("moved"),
            _if_current(Reply.serves_for_id),
            regular.name.label("serves_for"),
            Body.name.label("body_name"),
            Body.kind.label("body_kind"),
            Meeting.ends_on,
            Meeting.ends_at,
            and_(_IS_CURRENT, Reply.serves_vacancy).label("serves_vacancy"),
            or_(Reply.person_id.is_not_distinct_from(Meeting.convener_id), is_at_office).label("is_sender"),
        )
        .join(Reply, Reply.meeting_id == Meeting.id)
        .join(Body, Body.id == Meeting.body_id)
        .outerjoin(regular, (regular.id == Reply.serves_for_id) & _IS_CURRENT)
        .where(Meeting.state == MeetingState.SUMMONED, Meeting.held_on >= today, _is_still_summoned())
        .order_by(Meeting.held_on, Meeting.id, Reply.id)
    )
