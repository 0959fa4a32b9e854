"""Queries about commissions, with a deterministic order."""

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, Date, Select, bindparam, case, exists, func, or_, select
from sqlalchemy.orm import Session, aliased

from app.association.accounts.models import Person
from app.association.organisation.domain.charter import Charter
from app.association.organisation.models import Body, Seat
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.departures import has_given_up
from app.association.register.models import Case
from app.decisions.assignments.domain import QUEUE_LEAD_TIME, CommissionRow, is_affected_by
from app.decisions.assignments.models import Commission
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database import audit_log, db, memo, secrecy
from app.kernel.database.prepared_statements import BoundStatement, Statement, prepared
from app.meetings.agenda.models import Meeting, WaitingMatter
from app.meetings.corrections import queries as corrections
from app.meetings.corrections.models import Correction
from app.meetings.minutes.domain.terms import ATTESTED, format_label
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import is_attested_immediately

_IS_ATTESTED: ColumnElement[bool] = Meeting.state.in_(sorted(ATTESTED)) | is_attested_immediately()


def _select_holder_id() -> ColumnElement[int | None]:
    """Select who has a commission: the chosen person or, if it is open and went to her office, its holder today."""
    today = bindparam("commission_today", callable_=clock.today, type_=Date)
    words = func.lower(Commission.to_words)
    office = case(
        (words.like("%förbundschef%"), Role.DIRECTOR.value),
        (words.like("%vice ordförande%"), Role.VICE_CHAIR.value),
        (words.like("%ordförande%"), Role.CHAIR.value),
    )
    seat = Seat.__table__.alias()  # aliased() needs every model, and this runs at import
    is_office = (seat.c.role == office) & (func.coalesce(seat.c.body_id, Meeting.body_id) == Meeting.body_id)
    own_seats = exists().where(seat.c.person_id == Commission.person_id, is_office).correlate_except(seat)
    has_not_ended = or_(seat.c.valid_to.is_(None), seat.c.valid_to >= today)
    holder = select(seat.c.person_id).where(is_office, seat.c.valid_from <= today, has_not_ended)
    holder = holder.order_by(seat.c.valid_from.desc(), seat.c.id).limit(1).correlate_except(seat)
    has_left_office = own_seats.where(seat.c.valid_to >= Meeting.held_on) & ~own_seats.where(has_not_ended)
    is_passed_on = Commission.reported_on.is_(None) & has_left_office
    return case((is_passed_on, holder.scalar_subquery()), else_=Commission.person_id)


_HOLDER_ID = _select_holder_id()


def select_open_by_person(_after: date) -> Select[*tuple[Any, ...]]:
    """Select the unreported commissions, except those that have already passed to the next holder of an office."""
    is_still_own = func.coalesce(_HOLDER_ID, Commission.person_id) == Commission.person_id
    return (
        select(Commission.person_id, Commission.id.label("row_id"), Commission.what)
        .join(Paragraph, Paragraph.id == Commission.paragraph_id)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Commission.reported_on.is_(None), is_still_own)
    )


def list_commissions(session: Session, *conditions: ColumnElement[bool]) -> list[CommissionRow]:
    """List the commissions that match the conditions: unreported first, by due date."""
    return _fetch_commissions(session, _select_commissions().where(*conditions))


def _fetch_commissions(session: Session, statement: Statement | BoundStatement) -> list[CommissionRow]:
    rows = db.fetch_rows(session, statement).mappings().all()
    if not rows:
        return []
    charter = settings_queries.get_charter(session)
    return [_build_row(session, charter, **row) for row in rows]


def _select_commissions() -> Select[*tuple[Any, ...]]:
    return (
        select(
            Commission.id,
            Commission.paragraph_id,
            Commission.clause_key,
            Commission.what,
            Commission.to_words,
            Person.id.label("person_id"),
            func.coalesce(Person.name, "").label("person"),
            Commission.due_on,
            Commission.reported_on,
            Commission.report,
            Commission.reported_by,
            _IS_ATTESTED.label("stands"),
            has_given_up(Person.id, "commissions").label("is_given_up"),
            Commission.named_person_id,
            Commission.correction_id,
            exists().where(Correction.paragraph_id == Commission.paragraph_id).label("has_corrections"),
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
        .outerjoin(Person, Person.id == _HOLDER_ID)
        .order_by(
            Commission.reported_on.is_not(None),
            Commission.reported_on.desc(),
            Commission.due_on.is_(None),
            Commission.due_on,
            Commission.id,
        )
    )


def _build_row(
    session: Session, charter: Charter, *, number: int | None, day: date, has_corrections: bool, **columns: Any
) -> CommissionRow:
    pattern = charter.get_paragraph_pattern(columns["body_id"], day.year)
    paragraph = "" if number is None else format_label(pattern, number, day.year)
    row = CommissionRow(meeting_on=day, paragraph=paragraph, **columns)
    return _add_pending_corrections(session, row) if has_corrections and row.reported_on is None else row


def _add_pending_corrections(session: Session, row: CommissionRow) -> CommissionRow:
    """Add the rättelser of the commission's att-sats that the office has not yet entered."""
    in_paragraph = corrections.map_corrections_by_paragraph(session, [row.paragraph_id]).get(row.paragraph_id, [])
    pending = [each for each in in_paragraph if each.id > (row.correction_id or 0) and is_affected_by(row, each.was)]
    if not pending:
        return row
    text = " ".join(f"Rättelse {each.number}: ”{each.was}” ska vara ”{each.should_be}”." for each in pending)
    return replace(row, pending_correction_id=pending[-1].id, pending_correction=text)


def get_commission(session: Session, commission_id: int) -> CommissionRow:
    """Return one commission; raises NotFound."""
    return db.or_404(next(iter(list_commissions(session, Commission.id == commission_id)), None))


def list_for_paragraph(session: Session, paragraph_id: int) -> list[CommissionRow]:
    """List the commissions given in a §."""
    return list_commissions(session, Commission.paragraph_id == paragraph_id)


def list_unreported(session: Session) -> list[CommissionRow]:
    """List the attested commissions that are not reported, by due date."""
    return _fetch_commissions(session, _select_unreported())


@prepared
def _select_unreported() -> Statement:
    return _select_commissions().where(Commission.reported_on.is_(None), _IS_ATTESTED)


def list_open_to(session: Session, name: str) -> list[CommissionRow]:
    """List the attested, unreported commissions that the decision gives to a name. Secret ones are left out.

    Either part of a name such as "Lokala samverkansgruppen (LSG)" is enough.
    """
    names = "|".join(re.escape(part.strip()) for part in re.split(r"[()]", name) if part.strip())
    rows = [row for row in list_unreported(session) if re.search(rf"(?i)\b({names})(e?n)?\b", row.to_words)]
    secret_ids = secrecy.map_grounds(session, Commission, [row.id for row in rows])
    return [row for row in rows if row.id not in secret_ids]


def list_due_unqueued(session: Session, today: date) -> list[CommissionRow]:
    """List the attested, unreported commissions due within 21 days and not yet queued.

    One whose rättelse is not yet entered waits, since its wording and its day may be wrong.
    """
    rows = _fetch_commissions(session, _select_unqueued(due_by=today + QUEUE_LEAD_TIME))
    return [row for row in rows if not row.pending_correction]


def list_misnamed(session: Session) -> list[CommissionRow]:
    """List the commissions that are not attested, and name a person who has since been renamed."""
    named = aliased(Person)
    is_renamed = exists().where(named.id == Commission.named_person_id, named.name != Commission.to_words)
    return list_commissions(session, is_renamed, ~_IS_ATTESTED)


@prepared
def _select_unqueued(*, due_by: date) -> Statement:
    is_queued = exists().where(WaitingMatter.commission_id == Commission.id)
    is_due = Commission.due_on <= due_by
    return _select_commissions().where(Commission.reported_on.is_(None), _IS_ATTESTED, is_due, ~is_queued)


def lock_commission(session: Session, commission_id: int) -> Commission:
    """Return a commission's row, locked for this transaction; raises NotFound."""
    statement = select(Commission).where(Commission.id == commission_id).with_for_update()
    return db.or_404(session.scalar(statement))


def list_history(session: Session, commission_id: int) -> Sequence[audit_log.AuditEntry]:
    """List a commission's audit log entries, newest first."""
    return audit_log.list_entries_for_row(session, Commission.__tablename__, commission_id)


def list_for_meeting(session: Session, meeting_id: int) -> list[CommissionRow]:
    """List the commissions given at a meeting; memoized."""
    key = f"commissions of meeting {meeting_id}"
    return memo.memoize(session, key, lambda: _fetch_commissions(session, _select_for_meeting(meeting_id=meeting_id)))


@prepared
def _select_for_meeting(*, meeting_id: int) -> Statement:
    return _select_commissions().where(Paragraph.meeting_id == meeting_id)
