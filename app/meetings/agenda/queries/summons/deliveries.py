"""Queries on who is convened, sent summonses, their delivery and who has opened them."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, datetime
from itertools import groupby
from typing import NamedTuple

from sqlalchemy import ColumnElement, Text, and_, case, cast, exists, func, or_, select
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.accounts.models import Person
from app.association.organisation.domain.bodies import REGULAR_SEATS, ROLE_WORDS
from app.association.organisation.models import Seat
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.seats import SeatRow
from app.documents.files.models import FileVersion
from app.kernel.core.actor import Role
from app.kernel.database import db, memo
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.meeting.states import UNSENT, MeetingState
from app.meetings.agenda.domain.summons.kinds import InviteePart, SummonsKind
from app.meetings.agenda.models import AgendaItem, Invitee, Meeting, Summons, SummonsOpening, SummonsRecipient
from app.meetings.agenda.queries.items.agenda import AUTOSAVED
from app.meetings.agenda.queries.meeting.meetings import (
    Convened,
    Convenee,
    MeetingWhole,
    RecipientRow,
    StoryRow,
    SummonsRow,
    list_meetings_where,
)
from app.meetings.agenda.queries.summons.addresses import SENT_AGAIN
from app.meetings.agenda.queries.summons.guests import select_invited, select_office, select_part
from app.meetings.agenda.queries.summons.sent_papers import load_papers

EVENTS_SHOWN = 60
# Recipient and delivery columns, in the order of RecipientRow's fields.
_RECIPIENT_COLUMNS = (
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


def load_convened(session: Session, meeting: Meeting) -> Convened:
    """Return who is called to the meeting: the body's seats of that day and the invited."""
    return memo.memoize(
        session, f"convened to {meeting.id} on {meeting.held_on}", lambda: _load_convened(session, meeting)
    )


def _load_convened(session: Session, meeting: Meeting) -> Convened:
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    seen_ids: set[int] = set()
    regulars = tuple(_iter_seated_convenees(seats, seen_ids, regular=True))
    substitutes = tuple(_iter_seated_convenees(seats, seen_ids, regular=False))
    invited = list_invitees(session, meeting)
    others = tuple(_iter_invited_convenees(invited, seen_ids, InviteePart.OTHER))
    informed = tuple(_iter_invited_convenees(invited, seen_ids, InviteePart.FOR_INFORMATION))
    return Convened(regulars, substitutes, others, informed)


def _iter_seated_convenees(seats: Iterable[SeatRow], seen_ids: set[int], *, regular: bool) -> Iterator[Convenee]:
    """Yield the regulars or the substitutes not in ``seen_ids``, and add them to it.

    Members of a preparatory body count as its regulars.
    """
    for seat in seats:
        is_regular = seat.role in REGULAR_SEATS or seat.role is Role.MEMBER
        if is_regular is not regular or seat.person_id in seen_ids:
            continue
        seen_ids.add(seat.person_id)
        has_ordinary_role = seat.role in {Role.REGULAR, Role.SUBSTITUTE, Role.MEMBER}
        role = "" if has_ordinary_role else seat.role_word
        organisation = seat.member_organisation or ""
        yield Convenee(seat.person_id, seat.name, role, organisation, seat.email, regular)


def _iter_invited_convenees(invited: Iterable[InvitedRow], seen_ids: set[int], part: InviteePart) -> Iterator[Convenee]:
    """Yield the invitees of one column who are not in ``seen_ids``, and add them to it."""
    for row in invited:
        if row.part is not part or row.person_id in seen_ids:
            continue
        seen_ids.add(row.person_id)
        role = row.title or (ROLE_WORDS[row.office_role] if row.office_role else "")
        required = part is InviteePart.OTHER
        yield Convenee(row.person_id, row.name, role, row.organisation, row.email, required)


def list_invitees(session: Session, meeting: Meeting) -> list[InvitedRow]:
    """Return who outside the body gets the summons, in the order they were added."""
    return db.fetch_all(session, InvitedRow, _select_invitees(meeting_id=meeting.id))


@prepared
def _select_invitees(*, meeting_id: int) -> Statement:
    return select_invited(
        meeting_id,
        select_part(Person.id).label("part"),
        Person.id.label("person_id"),
        Person.name.label("name"),
        Person.title,
        Person.organisation,
        Person.email,
        select_office(Person.id).label("office_role"),
    )


def list_invitee_entities(session: Session, meeting_id: int) -> Sequence[Invitee]:
    """Return a meeting's invitees as ORM entities."""
    return session.scalars(select(Invitee).where(Invitee.meeting_id == meeting_id).order_by(Invitee.id)).all()


@prepared
def _select_summonses(*, meeting_id: int) -> Statement:
    newest_first = (Summons.version.desc(), SummonsRecipient.id)
    is_first_row = func.row_number().over(order_by=newest_first) == 1  # it is large, and each row has a recipient
    return (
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
            case((is_first_row, func.coalesce(cast(FileVersion.data, Text), "")), else_="").label("data"),
            *_RECIPIENT_COLUMNS,
        )
        .outerjoin(FileVersion, FileVersion.id == Summons.file_version_id)
        .outerjoin(SummonsRecipient, SummonsRecipient.summons_id == Summons.id)
        .outerjoin(OutboxMessage, OutboxMessage.id == SummonsRecipient.outbox_message_id)
        .where(Summons.meeting_id == meeting_id)
        .order_by(*newest_first)
    )


def list_summonses(session: Session, meeting_id: int) -> tuple[SummonsRow, ...]:
    """Return a meeting's summonses with recipients and delivery status, newest first."""
    rows = db.fetch_tuples(session, _select_summonses(meeting_id=meeting_id))
    summons_rows = []
    for _, group in groupby(rows, key=lambda row: row.id):
        own_rows = list(group)
        recipients = tuple(db.from_row(RecipientRow, row) for row in own_rows if row.person_id is not None)
        summons_rows.append(db.from_row(SummonsRow, own_rows[0], recipients=recipients))
    return tuple(summons_rows)


def find_last_summons(session: Session, meeting_id: int, *conditions: ColumnElement[bool]) -> Summons | None:
    """Return the meeting's newest summons that matches the conditions, with its document."""
    return session.scalar(
        select(Summons)
        .where(Summons.meeting_id == meeting_id, *conditions)
        .order_by(Summons.version.desc())
        .limit(1)
        .options(joinedload(Summons.file_version))
    )


def has_sent_from_klubba(session: Session, meeting_id: int) -> bool:
    """Return whether Klubba itself has sent any summons or cancellation for a meeting."""
    return find_last_summons(session, meeting_id, Summons.outside_on.is_(None)) is not None


def find_last_calendar_invitation(session: Session, meeting_id: int) -> str | None:
    """Return the iCalendar text of the newest summons e-mail about the meeting."""
    return session.scalar(
        select(OutboxMessage.calendar)
        .join(SummonsRecipient, SummonsRecipient.outbox_message_id == OutboxMessage.id)
        .join(Summons, Summons.id == SummonsRecipient.summons_id)
        .where(Summons.meeting_id == meeting_id, OutboxMessage.calendar.is_not(None))
        .order_by(Summons.version.desc())
        .limit(1)
    )


def find_last_summons_with_document(session: Session, meeting_id: int) -> Summons | None:
    """Return the meeting's newest summons that has a document; a cancellation has none."""
    return find_last_summons(session, meeting_id, Summons.file_version_id.is_not(None))


def get_summons(session: Session, *, meeting_id: int, version: int) -> Summons:
    """Return one version of the summons with its document; a cancellation is NotFound."""
    matching_summons = find_last_summons(session, meeting_id, Summons.version == version)
    return db.or_404(matching_summons if matching_summons and matching_summons.file_version else None)


@prepared
def _select_history(*, meeting_id: int) -> Statement:
    """Select a meeting's latest audit entries."""
    own_items = select(AgendaItem.id).where(AgendaItem.meeting_id == meeting_id)
    about_items = and_(
        AuditEntry.subject_type == AgendaItem.__tablename__,
        AuditEntry.subject_id.in_(own_items),
        AuditEntry.action != AUTOSAVED,
    )
    about_meeting = and_(AuditEntry.subject_type == Meeting.__tablename__, AuditEntry.subject_id == meeting_id)
    return (
        select(AuditEntry.at, AuditEntry.actor_name.label("who"), AuditEntry.action, AuditEntry.sentence)
        .where(or_(about_meeting, about_items))
        .order_by(AuditEntry.id.desc())
        .limit(EVENTS_SHOWN)
    )


def load_history(session: Session, meeting: Meeting) -> tuple[StoryRow, ...]:
    """Return a meeting's latest audit events; one query."""
    return tuple(db.fetch_all(session, StoryRow, _select_history(meeting_id=meeting.id)))


def load_meeting_whole(session: Session, meeting: Meeting, *, as_draft: bool = True) -> MeetingWhole:
    """Return everything that the meeting's page needs, in at most eight statements.

    ``as_draft`` gives the agenda as it is being written rather than as it was sent.
    """
    return MeetingWhole(
        meeting,
        *load_papers(session, meeting, as_draft=as_draft),
        convened=load_convened(session, meeting),
        summonses=list_summonses(session, meeting.id) if meeting.state not in UNSENT else (),
        events=load_history(session, meeting),
    )


def was_summoned_during_seat(session: Session, seat: Seat) -> bool:
    """Return whether the seat's holder has been summoned to a meeting within its term."""
    in_term = [Meeting.held_on >= seat.valid_from]
    if seat.valid_to is not None:
        in_term.append(Meeting.held_on <= seat.valid_to)
    return _has_received_summons(session, seat.person_id, Meeting.body_id == seat.body_id, *in_term)


def was_summoned(session: Session, meeting_id: int, person_id: int) -> bool:
    """Return whether a person has been sent a summons to a meeting."""
    return _has_received_summons(session, person_id, Meeting.id == meeting_id)


def _has_received_summons(session: Session, person_id: int, *conditions: ColumnElement[bool]) -> bool:
    statement = (
        select(SummonsRecipient.id)
        .join(Summons, Summons.id == SummonsRecipient.summons_id)
        .join(Meeting, Meeting.id == Summons.meeting_id)
        .where(SummonsRecipient.person_id == person_id, *conditions)
        .limit(1)
    )
    return session.scalar(statement) is not None


def _newest_message_id() -> ColumnElement[int | None]:
    """Select the id of a recipient's newest e-mail: a resent one, else the original."""
    resent = aliased(OutboxMessage)
    newest = (
        select(func.max(resent.id))
        .where(resent.subject_type == SENT_AGAIN, resent.subject_id == SummonsRecipient.id)
        .correlate(SummonsRecipient)
    )
    return func.coalesce(newest.scalar_subquery(), SummonsRecipient.outbox_message_id)


def list_deliveries(session: Session, summons_id: int) -> list[RecipientRow]:
    """Return a summons's recipients with delivery and opening status, in document order."""
    earlier, opened = aliased(Summons), aliased(SummonsOpening)
    opened_earlier = exists().where(
        earlier.meeting_id == Summons.meeting_id,
        earlier.version < Summons.version,
        opened.summons_id == earlier.id,
        opened.person_id == SummonsRecipient.person_id,
    )
    statement = (
        select(*_RECIPIENT_COLUMNS, SummonsOpening.first_at.label("opened_at"), opened_earlier.label("opened_earlier"))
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


def find_opened_at(session: Session, *, summons_id: int, person_id: int) -> datetime | None:
    """Return when a person first opened a summons, or None."""
    opening = session.get(SummonsOpening, (summons_id, person_id))
    return opening.first_at if opening else None


def find_previously_opened_summons(
    session: Session, *, current_summons: Summons, person_id: int
) -> tuple[Summons, datetime] | tuple[None, None]:
    """Return the last earlier summons that a person has opened, and when they did."""
    row = session.execute(
        select(Summons, SummonsOpening.first_at)
        .join(SummonsOpening, SummonsOpening.summons_id == Summons.id)
        .where(
            Summons.meeting_id == current_summons.meeting_id,
            Summons.version < current_summons.version,
            Summons.kind != SummonsKind.CANCELLATION,
            SummonsOpening.person_id == person_id,
        )
        .order_by(Summons.version.desc())
        .limit(1)
        .options(joinedload(Summons.file_version))
    ).first()
    return (row.Summons, row.first_at) if row else (None, None)


def list_summons_entities(session: Session, meeting_id: int) -> Sequence[Summons]:
    """Return a meeting's summonses and cancellations with their documents, newest first."""
    newest_first = select(Summons).filter_by(meeting_id=meeting_id).order_by(Summons.version.desc())
    return session.scalars(newest_first.options(joinedload(Summons.file_version))).all()


def list_summoned_meetings(session: Session, *, first: date, last: date) -> Sequence[Meeting]:
    """Return the summoned meetings of these days, oldest first."""
    summoned = Meeting.state == MeetingState.SUMMONED
    return list_meetings_where(session, summoned, Meeting.held_on.between(first, last))
