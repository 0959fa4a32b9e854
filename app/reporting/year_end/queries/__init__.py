"""Queries for a year's progress, audit log and meetings."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, and_, extract, or_, select, union
from sqlalchemy.orm import InstrumentedAttribute, Session, joinedload

from app.association.organisation.queries import settings as settings_queries
from app.finance.books import queries as books
from app.finance.books.models import Book
from app.finance.budget import queries as budget
from app.finance.budget.models import Budget, BudgetYear, Consultation, ContributionYear
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.calendar import queries as calendar
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.models import DutyDone
from app.meetings.legacy_minutes.models import EarlierMinutes
from app.reporting.annual_report import queries as annual_report_queries
from app.reporting.annual_report.models import YearDocument
from app.reporting.year_end.domain.year_steps import DocumentStatus, Facts, duty_year

_MAX_EVENTS = 100


@dataclass(frozen=True, slots=True)
class Year:
    """A year's facts, and the rows that they were read from."""

    facts: Facts
    documents: Mapping[PaperKind, YearDocument]
    budgets: Sequence[Budget]  # the newest first
    consultation: Consultation | None


def _is_in_year(day: InstrumentedAttribute[Any], year: int) -> ColumnElement[bool]:
    return day.between(date(year, 1, 1), date(year, 12, 31))


def _is_discharge_denied(document: YearDocument) -> bool:
    return document.audit_id is not None and not all(discharge.granted for discharge in document.discharges)


def load_year(session: Session, year: int) -> Year:
    """Load the facts on how far a year has come, without computing its tables."""
    documents = annual_report_queries.map_documents_by_kind(session, year)
    budgets = budget.list_versions(session, year)
    consultation = budget.find_consultation(session, year)
    facts = Facts(
        year,
        clock.today(),
        duties={
            duty.kind: duty
            for calendar_year in (year - 1, year + 1)
            for duty in calendar.list_duties(session, calendar_year)
            if duty_year(year, duty.kind) == calendar_year
        },
        documents={
            kind: db.from_row(DocumentStatus, document, denied=_is_discharge_denied(document))
            for kind, document in documents.items()
        },
        wants_interim=settings_queries.get_charter(session).interim_report,
        has_budget=bool(budgets),
        budget_adopted_on=min((version.decided_on for version in budgets if version.decided_on), default=None),
        began_on=calendar.get_start_date(session),
        consulting=consultation is not None,
        booked_to=books.find_last_booked_day(session, year),
    )
    return Year(facts, documents, budgets, consultation)


@prepared
def _select_years() -> Statement:
    booked = select(extract("year", Book.ends_on)).where(Book.ends_on.is_not(None))
    return union(select(YearDocument.year), select(Budget.year), booked)


def list_years(session: Session, *extra_years: int) -> list[int]:
    """Return the years that have something, and those around this one; the latest first."""
    current_year = clock.today().year
    begun = map(int, db.fetch_rows(session, _select_years()).scalars())
    return sorted({*begun, current_year - 1, current_year, current_year + 1, *extra_years}, reverse=True)


def list_audit_entries(session: Session, year: int) -> Sequence[AuditEntry]:
    """Return the 100 latest log entries on a year's budget, books, documents and duties."""
    days = {"first": date(year, 1, 1), "last": date(year, 12, 31)}
    statement = _select_audit_entries(year=year, before=year - 1, after=year + 1, **days)
    return execute(session, statement).scalars().all()


@prepared
def _select_audit_entries(*, year: int, before: int, after: int, first: date, last: date) -> Statement:
    duties = (
        and_(DutyDone.kind == kind, DutyDone.year == (after if duty_year(0, kind) > 0 else before)) for kind in DutyKind
    )
    subject_filters: list[tuple[Any, ColumnElement[bool]]] = [
        (Book, Book.ends_on.between(first, last)),
        (DutyDone, or_(*duties)),
        *((model, model.year == year) for model in (YearDocument, BudgetYear, ContributionYear, Consultation)),
    ]
    conditions = (
        (AuditEntry.subject_type == model.__tablename__) & AuditEntry.subject_id.in_(select(model.id).where(condition))
        for model, condition in subject_filters
    )
    statement = select(AuditEntry).where(or_(*conditions))
    return statement.order_by(AuditEntry.at.desc(), AuditEntry.id.desc()).limit(_MAX_EVENTS)


def list_held_meetings(session: Session, year: int, *, also: date | None) -> Sequence[Meeting]:
    """Return the meetings that have been held in a year, and those of one more day."""
    return execute(session, _select_held_meetings(year, also=also, today=clock.today())).scalars().all()


@prepared
def _select_held_meetings(year: int, /, *, also: date | None, today: date) -> Statement:
    return (
        select(Meeting)
        .where(_is_in_year(Meeting.held_on, year) | (Meeting.held_on == also))
        .where(Meeting.held_on <= today, Meeting.state != MeetingState.CANCELLED)
        .order_by(Meeting.held_on, Meeting.starts_at, Meeting.id)
        .options(joinedload(Meeting.body))
    )


def list_earlier_minutes(session: Session, year: int) -> Sequence[EarlierMinutes]:
    """Return a year's minutes from before the association had its meetings here."""
    return execute(session, _select_earlier_minutes(year)).scalars().all()


@prepared
def _select_earlier_minutes(year: int, /) -> Statement:
    statement = select(EarlierMinutes).where(_is_in_year(EarlierMinutes.held_on, year))
    return statement.options(joinedload(EarlierMinutes.body))
