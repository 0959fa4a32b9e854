"""Queries on who is convened, sent summonses, their delivery and who has opened them."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, datetime
from itertools import groupby
from typing import NamedTuple

from sqlalchemy import (
    ColumnElement,
    Text,
    and_,
    case,
    cast,
    exists,
    func,
    literal,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.accounts.models import Person
from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain import REGULAR_SEATS, ROLE_WORDS
from app.association.organisation.models import Seat
from app.association.organisation.queries import SeatRow
from app.documents.files.models import FileVersion
from app.kernel.core.actor import OFFICE_ROLES, Role
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry, StateChange
from app.kernel.database.db import Statement, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain import UNSENT, InviteePart, MeetingEvent, MeetingState, SummonsKind
from app.meetings.agenda.models import (
    AgendaItem,
    Invitee,
    Meeting,
    Summons,
    SummonsOpening,
    SummonsRecipient,
)
from app.meetings.agenda.queries.addresses import SENT_AGAIN
from app.meetings.agenda.queries.agenda import AUTOSAVED
from app.meetings.agenda.queries.meetings import (
    Convened,
    Convenee,
    MeetingWhole,
    RecipientRow,
    Story,
    StoryRow,
    SummonsRow,
    meetings,
)
from app.meetings.agenda.queries.sent import papers

EVENTS_SHOWN = 60
# Recipient and delivery columns, in the order of RecipientRow's fields.
_GOT = (
    SummonsRecipient.person_id,
    SummonsRecipient.name,
    func.coalesce(OutboxMessage.recipient, SummonsRecipient.email).label("email"),
    OutboxMessage.id.label("message_id"),
    OutboxMessage.sent_at.label("gone_at"),
    OutboxMessage.failed_at,
    OutboxMessage.last_error,
)


class InvitedRow(NamedTuple):
    """Somebody outside the body who gets the summons, with the seat in the office if any."""

    part: InviteePart
    person_id: int
    name: str
    title: str
    organisation: str
    email: str
    office_role: Role | None


def convened(session: Session, meeting: Meeting) -> Convened:
    """Return who is called to the meeting: the body's seats of that day and the invited."""
    seats = organisation_queries.list_seats_on(
        session, body_id=meeting.body_id, day=meeting.held_on
    )
    called: set[int] = set()
    regulars = tuple(_seated(seats, called, regular=True))
    substitutes = tuple(_seated(seats, called, regular=False))
    invited = invitees(session, meeting)
    others = tuple(_invited(invited, called, InviteePart.OTHER))
    informed = tuple(_invited(invited, called, InviteePart.FOR_INFORMATION))
    return Convened(regulars, substitutes, others, informed)


def _seated(seats: Iterable[SeatRow], called: set[int], *, regular: bool) -> Iterator[Convenee]:
    """Yield each person once; members of a preparatory body count as its regulars."""
    for seat in seats:
        sits = seat.role in REGULAR_SEATS or seat.role is Role.MEMBER
        if sits is not regular or seat.person_id in called:
            continue
        called.add(seat.person_id)
        plain = seat.role in {Role.REGULAR, Role.SUBSTITUTE, Role.MEMBER}
        role = "" if plain else seat.role_word
        organisation = seat.member_organisation or ""
        yield Convenee(seat.person_id, seat.name, role, organisation, seat.email, regular)


def _invited(
    invited: Iterable[InvitedRow], called: set[int], part: InviteePart
) -> Iterator[Convenee]:
    for row in invited:
        if row.part is not part or row.person_id in called:
            continue
        called.add(row.person_id)
        role = row.title or (ROLE_WORDS[row.office_role] if row.office_role else "")
        required = part is InviteePart.OTHER
        yield Convenee(row.person_id, row.name, role, row.organisation, row.email, required)


def invitees(session: Session, meeting: Meeting) -> list[InvitedRow]:
    """Return who outside the body gets the summons, in the order they were added."""
    return db.fetch_all(
        session, InvitedRow, _invitees(meeting_id=meeting.id, held_on=meeting.held_on)
    )


@prepared
def _invitees(*, meeting_id: int, held_on: date) -> Statement:
    ended = Seat.valid_to
    office = (
        select(func.max(Seat.role))  # the director before the administrators
        .where(
            Seat.person_id == Person.id,
            Seat.role.in_(sorted(OFFICE_ROLES)),
            Seat.valid_from <= held_on,
            or_(ended.is_(None), ended >= held_on),
        )
        .scalar_subquery()
    )
    return (
        select(
            Invitee.part,
            Invitee.person_id,
            Person.name.label("name"),
            Person.title,
            Person.organisation,
            Person.email,
            office.label("office_role"),
        )
        .join(Person, Person.id == Invitee.person_id)
        .where(Invitee.meeting_id == meeting_id)
        .order_by(Invitee.id)
    )


def invitee_rows(session: Session, meeting_id: int) -> Sequence[Invitee]:
    """Return a meeting's invitees as ORM entities."""
    return session.scalars(
        select(Invitee).where(Invitee.meeting_id == meeting_id).order_by(Invitee.id)
    ).all()


def summonses(session: Session, meeting_id: int) -> tuple[SummonsRow, ...]:
    """Return a meeting's summonses with recipients and delivery status, newest first."""
    newest = (Summons.version.desc(), SummonsRecipient.id)
    once = func.row_number().over(order_by=newest) == 1  # it is large, and each row has a recipient
    rows = session.execute(
        select(
            Summons.id,
            Summons.version,
            Summons.kind,
            Summons.sent_at,
            Summons.sent_by,
            Summons.late,
            Summons.outside_on,
            Summons.outside_method,
            Summons.file_version_id,
            case((once, func.coalesce(cast(FileVersion.data, Text), "")), else_="").label("data"),
            *_GOT,
        )
        .outerjoin(FileVersion, FileVersion.id == Summons.file_version_id)
        .outerjoin(SummonsRecipient, SummonsRecipient.summons_id == Summons.id)
        .outerjoin(OutboxMessage, OutboxMessage.id == SummonsRecipient.outbox_message_id)
        .where(Summons.meeting_id == meeting_id)
        .order_by(*newest)
    ).all()
    found = []
    for _, lines in groupby(rows, key=lambda row: row.id):
        head, *more = lines
        got = [one for one in (head, *more) if one.person_id is not None]
        who = tuple(db.from_row(RecipientRow, one) for one in got)
        found.append(db.from_row(SummonsRow, head, recipients=who))
    return tuple(found)


def last_summons(session: Session, meeting_id: int, *wanted: ColumnElement[bool]) -> Summons | None:
    """Return the meeting's newest summons that matches the conditions, with its document."""
    return session.scalar(
        select(Summons)
        .where(Summons.meeting_id == meeting_id, *wanted)
        .order_by(Summons.version.desc())
        .limit(1)
        .options(joinedload(Summons.file_version))
    )


def has_sent_from_klubba(session: Session, meeting_id: int) -> bool:
    return last_summons(session, meeting_id, Summons.outside_on.is_(None)) is not None


def last_invitation(session: Session, meeting_id: int) -> str | None:
    """Return the iCalendar text of the newest summons e-mail about the meeting."""
    return session.scalar(
        select(OutboxMessage.calendar)
        .join(SummonsRecipient, SummonsRecipient.outbox_message_id == OutboxMessage.id)
        .join(Summons, Summons.id == SummonsRecipient.summons_id)
        .where(Summons.meeting_id == meeting_id, OutboxMessage.calendar.is_not(None))
        .order_by(Summons.version.desc())
        .limit(1)
    )


def last_document(session: Session, meeting_id: int) -> Summons | None:
    """Return the meeting's newest summons that has a document; a cancellation has none."""
    return last_summons(session, meeting_id, Summons.file_version_id.is_not(None))


def summons(session: Session, *, meeting_id: int, version: int) -> Summons:
    """Return one version of the summons with its document; a cancellation is NotFound."""
    found = last_summons(session, meeting_id, Summons.version == version)
    return db.or_404(found if found and found.file_version else None)


@prepared
def _story(*, meeting_id: int) -> Statement:
    own_items = select(AgendaItem.id).where(AgendaItem.meeting_id == meeting_id)
    about_items = and_(
        AuditEntry.subject_type == AgendaItem.__tablename__,
        AuditEntry.subject_id.in_(own_items),
        AuditEntry.action != AUTOSAVED,
    )
    about_meeting = and_(
        AuditEntry.subject_type == Meeting.__tablename__, AuditEntry.subject_id == meeting_id
    )
    events = (
        select(
            literal(0).label("step"),
            AuditEntry.id.label("id"),
            AuditEntry.at.label("at"),
            AuditEntry.actor_name.label("who"),
            AuditEntry.action.label("action"),
            AuditEntry.sentence.label("sentence"),
        )
        .where(or_(about_meeting, about_items))
        .order_by(AuditEntry.id.desc())
        .limit(EVENTS_SHOWN)
        .subquery()
    )
    steps = select(
        literal(1),
        StateChange.id,
        StateChange.at,
        literal(""),
        StateChange.event,
        literal(""),
    ).where(StateChange.subject_type == Meeting.__tablename__, StateChange.subject_id == meeting_id)
    both = union_all(select(events), steps).subquery()
    return select(both).order_by(both.c.step, both.c.id.desc())


def story(session: Session, meeting: Meeting) -> Story:
    """Return a meeting's audit events and the latest time of each state change; one query."""
    happened: list[StoryRow] = []
    taken: dict[MeetingEvent, datetime] = {}
    for row in db.fetch_rows(session, _story(meeting_id=meeting.id)):
        if row.step:
            taken.setdefault(MeetingEvent(row.action), row.at)
        else:
            happened.append(StoryRow(row.at, row.who, row.action, row.sentence))
    return Story(tuple(happened), taken)


def meeting_whole(session: Session, meeting: Meeting, *, written: bool = True) -> MeetingWhole:
    """Return everything that the meeting's page needs, in at most eight statements.

    ``as_draft`` gives the agenda as it is being written rather than as it was sent.
    """
    return MeetingWhole(
        meeting,
        *papers(session, meeting, written=written),
        convened=convened(session, meeting),
        summonses=summonses(session, meeting.id) if meeting.state not in UNSENT else (),
        story=story(session, meeting),
    )


def called_by_seat(session: Session, seat: Seat) -> bool:
    """Return whether the seat's holder has been summoned to a meeting within its term."""
    within = [Meeting.held_on >= seat.valid_from]
    if seat.valid_to is not None:
        within.append(Meeting.held_on <= seat.valid_to)
    return _has_got(session, seat.person_id, Meeting.body_id == seat.body_id, *within)


def was_called(session: Session, meeting_id: int, person_id: int) -> bool:
    """Return whether a person has been sent a summons to a meeting."""
    return _has_got(session, person_id, Meeting.id == meeting_id)


def _has_got(session: Session, person_id: int, *wanted: ColumnElement[bool]) -> bool:
    found = (
        select(SummonsRecipient.id)
        .join(Summons, Summons.id == SummonsRecipient.summons_id)
        .join(Meeting, Meeting.id == Summons.meeting_id)
        .where(SummonsRecipient.person_id == person_id, *wanted)
        .limit(1)
    )
    return session.scalar(found) is not None


def _newest_message_id() -> ColumnElement[int | None]:
    """Select a recipient's e-mail: the one to a corrected address, if there is one."""
    again = aliased(OutboxMessage)
    newest = (
        select(func.max(again.id))
        .where(again.subject_type == SENT_AGAIN, again.subject_id == SummonsRecipient.id)
        .correlate(SummonsRecipient)
    )
    return func.coalesce(newest.scalar_subquery(), SummonsRecipient.outbox_message_id)


def deliveries(session: Session, summons_id: int) -> list[RecipientRow]:
    """Return a summons's recipients with delivery and opening status, in document order."""
    earlier, opened = aliased(Summons), aliased(SummonsOpening)
    before = exists().where(
        earlier.meeting_id == Summons.meeting_id,
        earlier.version < Summons.version,
        opened.summons_id == earlier.id,
        opened.person_id == SummonsRecipient.person_id,
    )
    statement = (
        select(
            *_GOT,
            SummonsOpening.first_at.label("opened_at"),
            before.label("opened_earlier"),
        )
        .join(Summons, Summons.id == SummonsRecipient.summons_id)
        .outerjoin(OutboxMessage, OutboxMessage.id == _newest_message_id())
        .outerjoin(
            SummonsOpening,
            and_(
                SummonsOpening.summons_id == SummonsRecipient.summons_id,
                SummonsOpening.person_id == SummonsRecipient.person_id,
            ),
        )
        .where(SummonsRecipient.summons_id == summons_id)
        .order_by(SummonsRecipient.id)
    )
    return db.fetch_all(session, RecipientRow, statement)


def opened_at(session: Session, *, summons_id: int, person_id: int) -> datetime | None:
    """Return when a person first opened a summons, or None."""
    opened = session.get(SummonsOpening, (summons_id, person_id))
    return opened.first_at if opened else None


def read_before(
    session: Session, *, sent: Summons, person_id: int
) -> tuple[Summons, datetime] | tuple[None, None]:
    """Return the last earlier summons that a person has opened, and when they did."""
    row = session.execute(
        select(Summons, SummonsOpening.first_at)
        .join(SummonsOpening, SummonsOpening.summons_id == Summons.id)
        .where(
            Summons.meeting_id == sent.meeting_id,
            Summons.version < sent.version,
            Summons.kind != SummonsKind.CANCELLATION,
            SummonsOpening.person_id == person_id,
        )
        .order_by(Summons.version.desc())
        .limit(1)
        .options(joinedload(Summons.file_version))
    ).first()
    return (row.Summons, row.first_at) if row else (None, None)


def to_remind(session: Session, *, first: date, last: date) -> Sequence[Meeting]:
    """Return the summoned meetings of these days whose office wants a reminder, oldest first."""
    summoned = Meeting.state == MeetingState.SUMMONED
    wanted = Meeting.remind_unopened.is_(True)
    return meetings(session, wanted, summoned, Meeting.held_on.between(first, last))
