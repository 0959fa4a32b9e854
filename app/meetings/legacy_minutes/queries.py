"""Queries on minutes imported from before Klubba, in deterministic order."""

import hashlib
from collections.abc import Collection, Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, and_, func, select
from sqlalchemy.orm import Session

from app.association.organisation.models import Body
from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.database import db
from app.kernel.database.db import Statement, prepared
from app.meetings.legacy_minutes.domain import (
    MARKED_AS_READ,
    NO_HEADING,
    SEE_FILE,
    WITHHELD,
    decided,
)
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


def minutes(session: Session, minutes_id: int) -> EarlierMinutes:
    """Return imported minutes by id; raises NotFound."""
    return db.or_404(session.get(EarlierMinutes, minutes_id))


def get_open_paragraph(session: Session, minutes_id: int, number: int) -> EarlierParagraph:
    """Return a § that is not withheld; raises NotFound."""
    statement = select(EarlierParagraph).filter_by(
        minutes_id=minutes_id, number=number, withheld=False
    )
    return db.or_404(session.scalar(statement))


def list_paragraphs(session: Session, ids: Collection[int]) -> Sequence[EarlierParagraph]:
    statement = select(EarlierParagraph).where(EarlierParagraph.id.in_(ids))
    return session.scalars(statement.order_by(EarlierParagraph.id)).all()


def of_day(session: Session, body_id: int, day: date) -> Sequence[EarlierMinutes]:
    """Return a body's minutes of one day."""
    own = EarlierMinutes.body_id == body_id, EarlierMinutes.held_on == day
    return session.scalars(select(EarlierMinutes).where(*own).order_by(EarlierMinutes.id)).all()


def kept_in(session: Session, case_id: int) -> EarlierMinutes | None:
    """Return the minutes whose files a case holds."""
    return session.scalar(select(EarlierMinutes).where(EarlierMinutes.case_id == case_id))


def with_file(session: Session, content: bytes) -> EarlierMinutes | None:
    """Return the minutes that have a file with these very bytes."""
    found = (
        select(EarlierMinutes)
        .join(Record, Record.case_id == EarlierMinutes.case_id)
        .join(Record.files)
        .join(RecordFile.file_version)
        .where(
            Record.struck_at.is_(None), FileVersion.sha256 == hashlib.sha256(content).hexdigest()
        )
    )
    return session.scalar(found.order_by(EarlierMinutes.id).limit(1))


def cases_named(session: Session, found: EarlierMinutes) -> set[str]:
    """Return the case numbers in the minutes that exist in the register."""
    named = Case.number.in_({one.case_number for one in found.paragraphs})
    return set(session.scalars(select(Case.number).where(named, Case.struck_at.is_(None))))


def own_cases() -> Select[int]:
    """Select the ids of the cases that hold the files of imported minutes."""
    return select(EarlierMinutes.case_id)


def marked() -> Select[int]:
    """Select the minutes that the office has marked as secret, where any § may be so (O3)."""
    mark = Record.confidentiality_provision
    files = select(Record.case_id).where(
        Record.moved_in, mark != "", ~mark.startswith(MARKED_AS_READ)
    )
    either = (Case.confidentiality_provision != "") | Case.id.in_(files)
    return select(EarlierMinutes.id).join(EarlierMinutes.case).where(either).correlate(None)


def find_last_headings(
    session: Session, body_id: int, day: date
) -> tuple[date, dict[int, str]] | None:
    """Return the day of a body's last minutes before a day, and its open headings by §."""
    found = session.scalar(
        select(EarlierMinutes)
        .where(EarlierMinutes.body_id == body_id, EarlierMinutes.held_on < day)
        .where(EarlierMinutes.id.not_in(marked()))
        .order_by(EarlierMinutes.held_on.desc(), EarlierMinutes.id.desc())
        .limit(1)
    )
    if found is None:
        return None
    return found.held_on, {
        p.number: p.heading
        for p in found.paragraphs
        if not p.withheld and p.heading not in {SEE_FILE, NO_HEADING}
    }


def listed(session: Session) -> list[MinutesRow]:
    """Return all imported minutes, the latest first."""
    return db.fetch_all(session, MinutesRow, _listed())


@prepared
def _listed() -> Statement:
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


def _in(year: int) -> ColumnElement[bool]:
    return EarlierMinutes.held_on.between(date(year, 1, 1), date(year, 12, 31))


def of_year(session: Session, year: int) -> Sequence[EarlierMinutes]:
    """Return the minutes of a year."""
    return session.scalars(
        select(EarlierMinutes).where(_in(year)).order_by(EarlierMinutes.id)
    ).all()


def numbers(session: Session, body_id: int, year: int) -> set[int]:
    """Return the § numbers used in a body's imported minutes of a year."""
    asked = select(EarlierParagraph.number).join(EarlierParagraph.minutes)
    return set(session.scalars(asked.where(EarlierMinutes.body_id == body_id, _in(year))))


def decisions(session: Session, year: int, *, whole: bool = True) -> list[EarlierDecisionRow]:
    """Return a year's imported §§; unless ``whole``, those of secret minutes lose their text."""
    hidden = () if whole else set(session.scalars(marked()))
    return [
        row._replace(heading=WITHHELD, clauses=()) if row.minutes_id in hidden else row
        for row in _decisions(session, _in(year))
    ]


def about(session: Session, case_number: str) -> list[EarlierDecisionRow]:
    """Return the §§ that name a case."""
    return _decisions(session, EarlierParagraph.case_number == case_number)


def cited(session: Session, days: Collection[date]) -> dict[tuple[date, int], EarlierDecisionRow]:
    """Return the imported §§ of the given days, keyed by (day, § number)."""
    found = _decisions(session, EarlierMinutes.held_on.in_(days)) if days else []
    return {(one.held_on, one.number): one for one in reversed(found)}


def _decisions(session: Session, *among: ColumnElement[bool]) -> list[EarlierDecisionRow]:
    one = EarlierParagraph
    rows = session.execute(
        select(
            one.minutes_id,
            one.number,
            EarlierMinutes.held_on,
            EarlierMinutes.body_id,
            Body.name.label("body_name"),
            one.heading,
            Case.id.label("case_id"),
            one.case_number,
            one.clauses,
            one.plain,
        )
        .join(one.minutes)
        .join(EarlierMinutes.body)
        .outerjoin(Case, and_(Case.number == one.case_number, Case.struck_at.is_(None)))
        .where(*among)
        .order_by(EarlierMinutes.held_on, EarlierMinutes.body_id, one.number, one.id)
    )
    return [
        db.from_row(EarlierDecisionRow, row, clauses=decided(row.clauses, plain=row.plain))
        for row in rows
    ]
