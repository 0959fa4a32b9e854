"""Queries about commissions, with a deterministic order."""

from collections.abc import Sequence
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, Select, String, cast, exists, func, literal, select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.organisation import queries as organisation
from app.association.organisation.domain import Charter
from app.association.organisation.models import Body
from app.association.register.models import Case
from app.decisions.assignments.domain import AHEAD, CommissionRow
from app.decisions.assignments.models import Commission
from app.kernel.database import audit_log, db
from app.meetings.agenda.models import Meeting, WaitingMatter
from app.meetings.minutes.domain.terms import ATTESTED, format_label
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import is_attested_immediately

_SOURCE = "commission:"
_STANDS: ColumnElement[bool] = Meeting.state.in_(sorted(ATTESTED)) | is_attested_immediately()


def commissions(session: Session, *which: ColumnElement[bool]) -> list[CommissionRow]:
    """List the commissions that match the conditions: unreported first, by due date."""
    return _fetch(session, _select_commissions().where(*which))


def _fetch(session: Session, statement: db.Statement | db.BoundStatement) -> list[CommissionRow]:
    rows = db.fetch_rows(session, statement).mappings()
    charter = organisation.get_charter(session)
    return [_row(charter, **row) for row in rows]


def _select_commissions() -> Select[*tuple[Any, ...]]:
    return (
        select(
            Commission.id,
            Commission.paragraph_id,
            Commission.clause_key,
            Commission.what,
            Commission.to_words,
            Commission.person_id,
            func.coalesce(Person.name, "").label("person"),
            Commission.due_on,
            Commission.reported_on,
            Commission.report,
            Commission.reported_by,
            _STANDS.label("stands"),
            Paragraph.number,
            Paragraph.heading,
            Meeting.body_id,
            Body.name.label("body"),
            Meeting.day,
            Paragraph.case_id,
            func.coalesce(Case.number, "").label("case_number"),
        )
        .join(Paragraph, Paragraph.id == Commission.paragraph_id)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .join(Body, Body.id == Meeting.body_id)
        .outerjoin(Case, Case.id == Paragraph.case_id)
        .outerjoin(Person, Person.id == Commission.person_id)
        .order_by(
            Commission.reported_on.is_not(None),
            Commission.reported_on.desc(),
            Commission.due_on.is_(None),
            Commission.due_on,
            Commission.id,
        )
    )


def _row(
    charter: Charter, *, number: int | None, day: date, body_id: int, **columns: Any
) -> CommissionRow:
    pattern = charter.get_paragraph_pattern(body_id, day.year)
    paragraph = "" if number is None else format_label(pattern, number, day.year)
    return CommissionRow(body_id=body_id, meeting_on=day, paragraph=paragraph, **columns)


def commission(session: Session, commission_id: int) -> CommissionRow:
    """Return one commission; raises NotFound."""
    return db.or_404(next(iter(commissions(session, Commission.id == commission_id)), None))


def given_at(session: Session, paragraph_id: int) -> list[CommissionRow]:
    """List the commissions given in a §."""
    return commissions(session, Commission.paragraph_id == paragraph_id)


def unreported(session: Session) -> list[CommissionRow]:
    """List the attested commissions that are not reported, by due date."""
    return _fetch(session, _select_unreported())


@db.prepared
def _select_unreported() -> db.Statement:
    return _select_commissions().where(Commission.reported_on.is_(None), _STANDS)


def to_bring_up(session: Session, today: date) -> list[CommissionRow]:
    """Return the commissions due before long that have not been put in a queue for a meeting."""
    source = literal(_SOURCE) + cast(Commission.id, String)
    return commissions(
        session,
        Commission.reported_on.is_(None),
        _STANDS,
        Commission.due_on <= today + AHEAD,
        ~exists().where(WaitingMatter.source == source),
    )


def entity(session: Session, commission_id: int) -> Commission:
    """Return a commission's row, locked for this transaction; raises NotFound."""
    wanted = select(Commission).where(Commission.id == commission_id).with_for_update()
    return db.or_404(session.scalar(wanted))


def events(session: Session, commission_id: int) -> Sequence[audit_log.AuditEntry]:
    """List a commission's audit log entries, newest first."""
    return audit_log.list_entries_for_row(session, Commission.__tablename__, commission_id)


def source_of(commission_id: int) -> str:
    """Build the key that identifies a commission in the queue for a meeting."""
    return f"{_SOURCE}{commission_id}"


def given_at_meeting(session: Session, meeting_id: int) -> list[CommissionRow]:
    return commissions(session, Paragraph.meeting_id == meeting_id)
