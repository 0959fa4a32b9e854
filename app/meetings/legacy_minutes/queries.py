"""Queries on minutes imported from before Klubba, in deterministic order."""

import hashlib
from collections.abc import Collection, Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import ColumnElement, Row, Select, and_, func, select
from sqlalchemy.orm import Session

from app.association.organisation.models import Body
from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import BoundStatement, Statement, prepared
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.legacy_minutes.domain import MARKED_AS_READ, NO_HEADING, SEE_FILE, WITHHELD, format_decision_lines
from app.meetings.legacy_minutes.models import EarlierMinutes, EarlierParagraph


class MinutesRow(NamedTuple):
    """One meeting in a list, with its lowest and its highest §."""

    id: int
    body_id: int
    body_name: str
    held_on: date
    place: str
    first: int | None
    last: int | None


class EarlierDecisionRow(NamedTuple):
    """One § in a list; ``case_id`` is there when the register has its number."""

    minutes_id: int
    number: int
    held_on: date
    body_id: int
    body_name: str
    heading: str
    case_id: int | None
    case_number: str
    clauses: tuple[str, ...]


def get_minutes(session: Session, minutes_id: int) -> EarlierMinutes:
    """Return imported minutes by id; raises NotFound."""
    return db.or_404(session.get(EarlierMinutes, minutes_id))


def get_open_paragraph(session: Session, minutes_id: int, number: int) -> EarlierParagraph:
    """Return a § that is not withheld; raises NotFound."""
    statement = select(EarlierParagraph).filter_by(minutes_id=minutes_id, number=number, withheld=False)
    return db.or_404(session.scalar(statement))


def list_paragraphs(session: Session, ids: Collection[int]) -> Sequence[EarlierParagraph]:
    statement = select(EarlierParagraph).where(EarlierParagraph.id.in_(ids))
    return session.scalars(statement.order_by(EarlierParagraph.id)).all()


def list_minutes_on_day(session: Session, body_id: int, day: date) -> Sequence[EarlierMinutes]:
    """Return a body's minutes of one day."""
    conditions = EarlierMinutes.body_id == body_id, EarlierMinutes.held_on == day
    return session.scalars(select(EarlierMinutes).where(*conditions).order_by(EarlierMinutes.id)).all()


def list_days(session: Session, body_id: int) -> Sequence[date]:
    """List the days of a body's imported minutes."""
    return session.scalars(select(EarlierMinutes.held_on).filter_by(body_id=body_id)).all()


def find_previous_file(session: Session, body_id: int, day: date) -> Row[date, int] | None:
    """Return ``held_on`` and the newest ``file_version_id`` of the body's last minutes before a day, if imported."""
    held_since = select(Meeting.id).filter_by(body_id=body_id).where(Meeting.state != MeetingState.CANCELLED)
    held_since = held_since.where(Meeting.held_on >= EarlierMinutes.held_on, Meeting.held_on < day)
    statement = (
        select(EarlierMinutes.held_on, RecordFile.file_version_id)
        .join(Record, Record.case_id == EarlierMinutes.case_id)
        .join(Record.files)
        .where(EarlierMinutes.body_id == body_id, EarlierMinutes.held_on < day, ~held_since.exists())
        .where(Record.moved_in, Record.struck_at.is_(None))
    )
    return session.execute(statement.order_by(EarlierMinutes.held_on.desc(), Record.id.desc()).limit(1)).first()


def find_minutes_by_case(session: Session, case_id: int) -> EarlierMinutes | None:
    """Return the minutes whose files a case holds."""
    return session.scalar(select(EarlierMinutes).where(EarlierMinutes.case_id == case_id))


def find_minutes_by_file_content(session: Session, content: bytes) -> EarlierMinutes | None:
    """Return the minutes that have a file with these very bytes."""
    statement = (
        select(EarlierMinutes)
        .join(Record, Record.case_id == EarlierMinutes.case_id)
        .join(Record.files)
        .join(RecordFile.file_version)
        .where(Record.struck_at.is_(None), FileVersion.sha256 == hashlib.sha256(content).hexdigest())
    )
    return session.scalar(statement.order_by(EarlierMinutes.id).limit(1))


def list_registered_case_numbers(session: Session, minutes: EarlierMinutes) -> set[str]:
    """Return the case numbers in the minutes that exist in the register."""
    is_named = Case.number.in_({paragraph.case_number for paragraph in minutes.paragraphs})
    return set(session.scalars(select(Case.number).where(is_named, Case.struck_at.is_(None))))


def select_minutes_case_ids() -> Select[int]:
    """Select the ids of the cases that hold the files of imported minutes."""
    return select(EarlierMinutes.case_id)


def select_secret_minutes_ids() -> Select[int]:
    """Select the minutes that the office has marked as secret, where any § may be so (O3)."""
    grounds = secrecy.select_grounds(Record)
    marked_ids = select(grounds.c.id).where(~grounds.c.provision.startswith(MARKED_AS_READ))
    marked_case_ids = select(Record.case_id).where(Record.moved_in, Record.id.in_(marked_ids))
    is_marked = secrecy.is_secret(EarlierMinutes.case_id) | EarlierMinutes.case_id.in_(marked_case_ids)
    return select(EarlierMinutes.id).where(is_marked).correlate(None)


def find_last_headings(session: Session, body_id: int, day: date) -> tuple[date, dict[int, str]] | None:
    """Return the day and public headings by § of the last non-secret minutes before a day."""
    last_minutes = session.scalar(
        select(EarlierMinutes)
        .where(EarlierMinutes.body_id == body_id, EarlierMinutes.held_on < day)
        .where(EarlierMinutes.id.not_in(select_secret_minutes_ids()))
        .order_by(EarlierMinutes.held_on.desc(), EarlierMinutes.id.desc())
        .limit(1)
    )
    if last_minutes is None:
        return None
    return last_minutes.held_on, {
        p.number: p.heading
        for p in last_minutes.paragraphs
        if not p.withheld and p.heading not in {SEE_FILE, NO_HEADING}
    }


def list_minutes(session: Session) -> list[MinutesRow]:
    """Return all imported minutes, the latest first."""
    return db.fetch_all(session, MinutesRow, _select_minutes_rows())


@prepared
def _select_minutes_rows() -> Statement:
    return (
        select(
            EarlierMinutes.id,
            EarlierMinutes.body_id,
            Body.name.label("body_name"),
            EarlierMinutes.held_on,
            EarlierMinutes.place,
            func.min(EarlierParagraph.number).label("first"),
            func.max(EarlierParagraph.number).label("last"),
        )
        .join(EarlierMinutes.body)
        .outerjoin(EarlierMinutes.paragraphs)
        .group_by(EarlierMinutes.id, Body.name)
        .order_by(EarlierMinutes.held_on.desc(), EarlierMinutes.id.desc())
    )


def _held_in_year(year: int) -> ColumnElement[bool]:
    return EarlierMinutes.held_on.between(date(year, 1, 1), date(year, 12, 31))


def list_minutes_of_year(session: Session, year: int) -> Sequence[EarlierMinutes]:
    """Return the minutes of a year."""
    return session.scalars(select(EarlierMinutes).where(_held_in_year(year)).order_by(EarlierMinutes.id)).all()


def list_paragraph_numbers(session: Session, body_id: int, year: int) -> set[int]:
    """Return the § numbers used in a body's imported minutes of a year."""
    statement = select(EarlierParagraph.number).join(EarlierParagraph.minutes)
    return set(session.scalars(statement.where(EarlierMinutes.body_id == body_id, _held_in_year(year))))


def list_decisions(session: Session, year: int, *, whole: bool = True) -> list[EarlierDecisionRow]:
    """Return a year's imported §§; unless ``whole``, those of secret minutes lose their text."""
    secret_ids = () if whole else set(session.scalars(select_secret_minutes_ids()))
    return [
        row._replace(heading=WITHHELD, clauses=()) if row.minutes_id in secret_ids else row
        for row in _list_decisions(session, _select_decisions(_held_in_year(year)))
    ]


def list_decisions_about_case(session: Session, case_number: str) -> list[EarlierDecisionRow]:
    """Return the §§ that name a case."""
    return _list_decisions(session, _select_decisions(EarlierParagraph.case_number == case_number))


def map_decisions_by_citation(session: Session, days: Collection[date]) -> dict[tuple[date, int], EarlierDecisionRow]:
    """Return the imported §§ of the given days, keyed by (day, § number)."""
    rows = _list_decisions(session, _select_decisions_on(days=[*days])) if days else []
    return {(row.held_on, row.number): row for row in reversed(rows)}


@prepared
def _select_decisions_on(*, days: list[date]) -> Statement:
    return _select_decisions(EarlierMinutes.held_on.in_(days))


def _select_decisions(*conditions: ColumnElement[bool]) -> Statement:
    paragraph = EarlierParagraph
    return (
        select(
            paragraph.minutes_id,
            paragraph.number,
            EarlierMinutes.held_on,
            EarlierMinutes.body_id,
            Body.name.label("body_name"),
            paragraph.heading,
            Case.id.label("case_id"),
            paragraph.case_number,
            paragraph.clauses,
            paragraph.plain,
        )
        .join(paragraph.minutes)
        .join(EarlierMinutes.body)
        .outerjoin(Case, and_(Case.number == paragraph.case_number, Case.struck_at.is_(None)))
        .where(*conditions)
        .order_by(EarlierMinutes.held_on, EarlierMinutes.body_id, paragraph.number, paragraph.id)
    )


def _list_decisions(session: Session, statement: Statement | BoundStatement) -> list[EarlierDecisionRow]:
    return [
        db.from_row(EarlierDecisionRow, row, clauses=format_decision_lines(row.clauses, plain=row.plain))
        for row in db.fetch_rows(session, statement)
    ]
