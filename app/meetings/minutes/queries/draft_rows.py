"""Queries used while minutes are written: single rows, the room, the § number series."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, time
from typing import Any

from sqlalchemy import ColumnElement, Integer, Subquery, and_, exists, func, literal, null, or_, select, union_all
from sqlalchemy.orm import Session, aliased, contains_eager, joinedload, selectinload

from app.association.accounts.models import Person
from app.association.organisation.models import Seat
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingState
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.models import AgendaItem, Annex, Meeting
from app.meetings.agenda.queries.summons.guests import select_invited, select_part
from app.meetings.minutes import models
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts
from app.meetings.minutes.domain.locking.freeze_checks import Unfinished
from app.meetings.minutes.domain.locking.number_gaps import UnlistedNumber
from app.meetings.minutes.domain.terms import series_of
from app.meetings.minutes.queries.frozen_versions import listed_states, meeting_end_date


def list_agenda_items(session: Session, meeting_id: int) -> Sequence[AgendaItem]:
    """Return the agenda's items in order, with their proposals."""
    return session.scalars(
        select(AgendaItem)
        .where(AgendaItem.meeting_id == meeting_id)
        .order_by(AgendaItem.position, AgendaItem.id)
        .options(selectinload(AgendaItem.clauses))
    ).all()


def map_unfinished_minutes(session: Session, person_id: int | None = None) -> dict[date, date]:
    """Map the day of each meeting whose minutes are being written to the day it ended.

    With ``person_id``, only the meetings where that person is the secretary.
    """
    statement = _select_unfinished(person_id is not None, person_id=person_id)
    return {row.day: row.over_on for row in db.fetch_rows(session, statement)}


@prepared
def _select_unfinished(only_own: bool, /, *, person_id: int | None) -> Statement:  # noqa: FBT001 -- its shape
    statement = (
        select(Meeting.day, meeting_end_date().label("over_on"))
        .outerjoin(models.Minutes, models.Minutes.meeting_id == Meeting.id)
        .where(Meeting.state.in_(WRITING_STATES))
    )
    if only_own:
        own_meeting_ids = select(models.Attendance.meeting_id).where(
            models.Attendance.person_id == person_id, models.Attendance.takes_minutes
        )
        statement = statement.where(Meeting.id.in_(own_meeting_ids))
    return statement.order_by(Meeting.held_on, Meeting.id)


def list_invited_guests(session: Session, meeting_id: int) -> Sequence[Person]:
    """Return who outside the body is called to the meeting, by Swedish alphabet."""
    called = select_invited(meeting_id, Person).where(select_part(Person.id) == InviteePart.OTHER)
    return session.scalars(called.order_by(None).order_by(Person.sort_key, Person.id)).all()


def find_earlier_distance_basis(session: Session, facts: MinutesFacts) -> str:
    """Return the basis for remote attendance in the body's latest earlier minutes (rule F16)."""
    basis = session.scalar(
        select(models.Minutes.distance_basis)
        .join(Meeting, Meeting.id == models.Minutes.meeting_id)
        .where(Meeting.body_id == facts.body_id, Meeting.held_on < facts.held_on, models.Minutes.distance_basis != "")
        .order_by(Meeting.held_on.desc(), Meeting.id.desc())
        .limit(1)
    )
    return basis or ""


def list_paragraphs(session: Session, meeting_id: int) -> Sequence[models.Paragraph]:
    """Return a meeting's Paragraph entities in order."""
    return session.scalars(
        select(models.Paragraph)
        .where(models.Paragraph.meeting_id == meeting_id)
        .order_by(models.Paragraph.position, models.Paragraph.id)
    ).all()


def get_paragraph(session: Session, paragraph_id: int) -> models.Paragraph:
    """Return the row of one §; raises NotFound."""
    return db.or_404(session.get(models.Paragraph, paragraph_id))


def list_attendance_changes(session: Session, meeting_id: int) -> Sequence[models.AttendanceChange]:
    """Return the rows of every exception in the meeting's attendance."""
    return execute(session, _select_changes(meeting_id=meeting_id)).scalars().all()


@prepared
def _select_changes(*, meeting_id: int) -> Statement:
    return (
        select(models.AttendanceChange)
        .join(models.Attendance, models.Attendance.id == models.AttendanceChange.attendance_id)
        .where(models.Attendance.meeting_id == meeting_id)
        .order_by(models.AttendanceChange.id)
    )


def list_attendances(session: Session, meeting_id: int) -> Sequence[models.Attendance]:
    """Return the rows of the roster in order."""
    return session.scalars(
        select(models.Attendance)
        .where(models.Attendance.meeting_id == meeting_id)
        .order_by(models.Attendance.position, models.Attendance.id)
    ).all()


def list_adjournments(session: Session, meeting_id: int) -> Sequence[models.Adjournment]:
    """Return the rows of the meeting's adjournments by time."""
    return execute(session, _select_adjournments(meeting_id=meeting_id)).scalars().all()


@prepared
def _select_adjournments(*, meeting_id: int) -> Statement:
    return (
        select(models.Adjournment)
        .where(models.Adjournment.meeting_id == meeting_id)
        .order_by(models.Adjournment.starts_at, models.Adjournment.id)
    )


def list_day_adjournments(session: Session, meeting_ids: Collection[int]) -> Sequence[models.Adjournment]:
    """List these meetings' adjournments to another day, the earliest first, except one that is called off."""
    row = models.Adjournment
    statement = select(row).where(row.meeting_id.in_(meeting_ids), row.resumes_on.is_not(None), ~row.is_called_off)
    return session.scalars(statement.order_by(row.resumes_on)).all() if meeting_ids else ()


def list_unannounced_resumptions(session: Session, today: date) -> Sequence[tuple[date, models.Adjournment]]:
    """List the meeting's day and the adjournment, where people have not been told of it or that it is called off."""
    row = models.Adjournment
    statement = (
        select(Meeting.day, row)
        .join(Meeting, Meeting.id == row.meeting_id)
        .where((Meeting.state == MeetingState.IN_SESSION) | row.is_called_off, row.resumes_on > today, ~row.is_known)
    )
    return [(day, adjournment) for day, adjournment in session.execute(statement.order_by(row.id))]


def find_day_of_paragraph(session: Session, meeting: Meeting, paragraph: models.Paragraph) -> date:
    """Return the day on which a § was decided, as ``MinutesFacts.day_of`` does."""
    if meeting.ends_on is None:
        return meeting.day
    resumed = (
        select(func.max(models.Adjournment.resumes_on))
        .join(models.Paragraph, models.Paragraph.id == models.Adjournment.paragraph_id)
        .where(models.Paragraph.meeting_id == meeting.id, models.Paragraph.position <= paragraph.position)
        .where(~models.Adjournment.is_called_off)
    )
    return session.scalar(resumed) or meeting.day


def find_called_off(session: Session, meeting_id: int) -> models.Adjournment | None:
    """Return the adjournment that the meeting never resumed after, if there is one."""
    return session.scalar(select(models.Adjournment).filter_by(meeting_id=meeting_id, is_called_off=True))


def find_adjournment_of(session: Session, *conditions: ColumnElement[bool]) -> models.Adjournment | None:
    """Return the last adjournment to another day that a matching § comes after, unless it is called off."""
    row = models.Adjournment
    first = aliased(models.Paragraph)
    statement = (
        select(row)
        .join(first, first.id == row.paragraph_id)
        .join(models.Paragraph, models.Paragraph.meeting_id == row.meeting_id)
        .where(*conditions, first.position <= models.Paragraph.position)
        .where(row.resumes_on.is_not(None), ~row.is_called_off)
    )
    return session.scalar(statement.order_by(row.resumes_on.desc()).limit(1))


def was_on_roster_during_seat(session: Session, seat: Seat) -> bool:
    """Return whether the seat's holder is on the roster of a meeting within its term."""
    statement = (
        select(models.Attendance.id)
        .join(Meeting, Meeting.id == models.Attendance.meeting_id)
        .where(
            models.Attendance.person_id == seat.person_id,
            Meeting.body_id == seat.body_id,
            Meeting.held_on >= seat.valid_from,
        )
    )
    if seat.valid_to is not None:
        statement = statement.where(Meeting.held_on <= seat.valid_to)
    return session.scalar(statement.limit(1)) is not None


def list_unsaved_texts(session: Session, meeting_id: int) -> Sequence[models.UnsavedText]:
    """Return what people have written in the minutes and could not save, by §."""
    return session.scalars(
        select(models.UnsavedText)
        .join(models.UnsavedText.paragraph)
        .where(models.Paragraph.meeting_id == meeting_id)
        .order_by(models.Paragraph.position, models.UnsavedText.written_at, models.UnsavedText.id)
        .options(contains_eager(models.UnsavedText.paragraph))
    ).all()


def find_room(session: Session, meeting_id: int) -> models.Room | None:
    """Return the row for the § currently being dealt with, or None before the first."""
    return session.get(models.Room, meeting_id)


def map_planned_minutes(session: Session, meeting_id: int) -> dict[int, int]:
    """Return how many minutes the agenda gives each §, by the §'s id; those without are left out.

    Sub-items that were merged into the § above are not counted.
    """
    rows = session.execute(
        select(models.Paragraph.id, AgendaItem.planned_minutes)
        .join(models.Paragraph.agenda_item)
        .where(models.Paragraph.meeting_id == meeting_id)
    )
    return {paragraph_id: minutes for paragraph_id, minutes in rows if minutes is not None}


def get_wall_stamp(session: Session, meeting_id: int) -> tuple[Any, ...]:
    """Return a tuple that changes whenever the big screen may need refreshing; one query.

    Every action writes an audit entry, except moving to another § and repeated saves in one editing
    session. Of those, only the § and its heading appear on the screen.
    """
    statement = (
        select(
            Meeting.state,
            models.Minutes.version_id,
            models.Room.paragraph_id,
            models.Room.since,
            models.Paragraph.heading,
            models.Paragraph.behind_closed_doors,
            select(func.max(AuditEntry.id)).scalar_subquery().label("logged"),
        )
        .outerjoin(models.Minutes, models.Minutes.meeting_id == Meeting.id)
        .outerjoin(models.Room, models.Room.meeting_id == Meeting.id)
        .outerjoin(models.Paragraph, models.Paragraph.id == models.Room.paragraph_id)
        .where(Meeting.id == meeting_id)
    )
    return session.execute(statement).first() or ()


@dataclass(frozen=True, slots=True)
class TreatmentRow:
    """One § or item about a case; the number is None until the minutes are frozen."""

    meeting: Meeting
    heading: str
    number: int | None


def list_case_treatments(session: Session, case_id: int) -> list[TreatmentRow]:
    """Return a case's §§, and its agenda items that have no §, the latest meeting first."""
    mentions = _select_case_mentions(case_id)
    rows = session.execute(
        select(Meeting, mentions.c.heading, mentions.c.number)
        .join(mentions, mentions.c.meeting_id == Meeting.id)
        .order_by(Meeting.held_on.desc(), Meeting.id.desc(), mentions.c.of_item, mentions.c.position)
        .options(joinedload(Meeting.body))
    )
    return [TreatmentRow(row.Meeting, row.heading, row.number) for row in rows]


def _select_case_mentions(case_id: int) -> Subquery:
    """Select a case's §§, and its agenda items that have no §."""
    paragraphs = select(
        models.Paragraph.meeting_id,
        literal(0).label("of_item"),
        models.Paragraph.position,
        models.Paragraph.heading,
        models.Paragraph.number,
    ).where(models.Paragraph.case_id == case_id)
    items = (
        select(AgendaItem.meeting_id, literal(1), AgendaItem.position, AgendaItem.heading, null().cast(Integer))
        .outerjoin(models.Paragraph, models.Paragraph.agenda_item_id == AgendaItem.id)
        .where(AgendaItem.case_id == case_id, models.Paragraph.id.is_(None))
    )
    return union_all(paragraphs, items).subquery("on_the_table")


def list_numbered_series(session: Session) -> list[tuple[int, int]]:
    """Return the (body id, year) of every series in which a § has got a number (rule NUM)."""
    rows = session.scalars(select(models.Paragraph.series).where(models.Paragraph.series.is_not(None)).distinct())
    series_parts = [str(series).split(":") for series in rows]
    return sorted((int(body), int(year)) for body, year in series_parts)


def list_used_numbers(session: Session, body_id: int, year: int) -> set[int]:
    """Return the numbers that a body's §§ of a year have (rule NUM)."""
    statement = select(models.Paragraph.number).where(models.Paragraph.series == series_of(body_id, year))
    return {number for number in session.scalars(statement) if number}


def list_unfinished_before(session: Session, body_id: int, day: date, starts_at: time) -> list[Unfinished]:
    """Return the year's earlier meetings that were never held, or have §§ without number (NUM)."""
    unnumbered = exists().where(models.Paragraph.meeting_id == Meeting.id, models.Paragraph.number.is_(None))
    rows = session.execute(
        select(Meeting.day, Meeting.state)
        .where(
            Meeting.body_id == body_id,
            Meeting.held_on >= date(day.year, 1, 1),
            or_(Meeting.held_on < day, and_(Meeting.held_on == day, Meeting.starts_at < starts_at)),
            Meeting.state != MeetingState.CANCELLED,
            or_(Meeting.state.in_(AGENDA_OPEN), unnumbered),
        )
        .order_by(Meeting.held_on, Meeting.starts_at)
    )
    return [Unfinished(day, was_held=state not in AGENDA_OPEN) for day, state in rows]


def list_unlisted_numbers(session: Session, *, year: int, attested_only: bool) -> list[UnlistedNumber]:
    """Return the numbers given in a year to §§ that its list of decisions does not show."""
    unlocked = exists().where(
        models.MinutesVersion.meeting_id == Meeting.id,
        models.MinutesVersion.paragraph_id.is_(None),
        models.MinutesVersion.voided_at.is_not(None),
    )
    statement = (
        select(
            Meeting.body_id,
            models.Paragraph.number,
            Meeting.day.label("held_on"),
            Meeting.state,
            unlocked.label("unlocked"),
        )
        .join(Meeting, Meeting.id == models.Paragraph.meeting_id)
        .where(
            Meeting.state.not_in(listed_states(attested_only=attested_only)),
            Meeting.held_on.between(date(year, 1, 1), date(year, 12, 31)),
            models.Paragraph.number.is_not(None),
        )
        .order_by(Meeting.body_id, models.Paragraph.number)
    )
    return db.fetch_all(session, UnlistedNumber, statement)


def list_added_files(session: Session, paragraph_id: int) -> Sequence[Annex]:
    """List the annexes that were uploaded to a §."""
    return session.scalars(select(Annex).filter_by(paragraph_id=paragraph_id).order_by(Annex.number)).all()
