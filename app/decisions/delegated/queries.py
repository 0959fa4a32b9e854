"""Queries about decisions outside meetings, with a deterministic order."""

from collections.abc import Collection, Sequence
from datetime import date, timedelta

from sqlalchemy import ColumnElement, Select, exists, select
from sqlalchemy.orm import Session, joinedload

from app.association.organisation import queries as organisation
from app.association.organisation.domain.offices import covers
from app.association.organisation.queries import seats as seat_queries
from app.decisions.delegated.domain import DecisionKind
from app.decisions.delegated.models import DelegatedDecision
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.models import WaitingMatter

_LATE_REGISTRATION = timedelta(days=180)  # how long somebody who has left is still offered


def list_deciding_seats(session: Session) -> list[seat_queries.SeatRow]:
    """List every seat, at any time, that the board may delegate to: the office's and its own (FinsamL 10 §)."""
    office = [seat for seat in seat_queries.list_seats_outside_bodies(session) if seat.role in OFFICE_ROLES]
    return [*office, *seat_queries.list_body_seats(session, body_id=organisation.get_board(session).id)]


def map_deciders(session: Session, day: date | None = None) -> dict[int, str]:
    """Label, by person id, those who may decide today, and then those who could lately or on ``day``."""
    today = clock.today()
    seats = list_deciding_seats(session)
    labels: dict[int, str] = {}
    for seat in seats:
        if covers(seat, today):
            labels.setdefault(seat.person_id, f"{seat.name}, {seat.role_word}")
    for seat in sorted(seats, key=lambda seat: seat.valid_from, reverse=True):
        has_left = seat.valid_to is not None and seat.valid_to < today
        if has_left and (db.require(seat.valid_to) >= today - _LATE_REGISTRATION or (day and covers(seat, day))):
            labels.setdefault(seat.person_id, f"{seat.name}, {seat.role_word} till och med {seat.valid_to}")
    return labels


def get_decision(session: Session, decision_id: int) -> DelegatedDecision:
    """Return one decision with its case and document; raises NotFound."""
    options = (joinedload(DelegatedDecision.case), joinedload(DelegatedDecision.file_version))
    return db.or_404(session.get(DelegatedDecision, decision_id, options=options))


def list_decisions(session: Session, *, year: int, with_unreported: bool = False) -> Sequence[DelegatedDecision]:
    """Return a year's decisions, the latest first; ``with_unreported``, also the unreported ones of other years."""
    is_of_year = DelegatedDecision.year == year
    statement = (
        select(DelegatedDecision)
        .where(is_of_year | _is_unreported() if with_unreported else is_of_year)
        .order_by(DelegatedDecision.decided_on.desc(), DelegatedDecision.kind, DelegatedDecision.number.desc())
        .options(joinedload(DelegatedDecision.case), joinedload(DelegatedDecision.replacement))
    )
    return session.scalars(statement).all()


def find_duplicate(session: Session, decision: DelegatedDecision) -> DelegatedDecision | None:
    """Return a registered decision by the same person on the same day in the same words, unless it is replaced."""
    columns = ["kind", "decided_on", "decided_by_id", "heading", "background_words"]
    if decision.replaces_id:  # a correction may change only these
        columns += ["ground", "urgency", "case_id"]
    statement = select(DelegatedDecision).filter_by(**{name: getattr(decision, name) for name in columns})
    statement = statement.where(~DelegatedDecision.replacement.has())
    return next((candidate for candidate in session.scalars(statement) if candidate.clauses == decision.clauses), None)


def list_unreported(session: Session) -> Sequence[DelegatedDecision]:
    """List the decisions that no attested § has notified, oldest first (rules F17/K16)."""
    return session.scalars(_select_unreported()).all()


def list_unscheduled(session: Session) -> Sequence[DelegatedDecision]:
    """List the unreported decisions that are on no agenda, oldest first."""
    return execute(session, _select_unscheduled()).scalars().all()


@prepared
def _select_unscheduled() -> Statement:
    placed = exists().where(
        WaitingMatter.delegated_decision_id == DelegatedDecision.id, WaitingMatter.agenda_item_id.is_not(None)
    )
    return _select_unreported().where(~placed)


def _is_unreported() -> ColumnElement[bool]:
    return DelegatedDecision.notified_in.is_(None) & ~DelegatedDecision.replacement.has()


def _select_unreported() -> Select[DelegatedDecision]:
    return (
        select(DelegatedDecision).where(_is_unreported()).order_by(DelegatedDecision.decided_on, DelegatedDecision.id)
    )


def list_kinds_and_years(session: Session) -> list[tuple[DecisionKind, int]]:
    rows = session.execute(select(DelegatedDecision.kind, DelegatedDecision.year).distinct())
    return [(row.kind, row.year) for row in rows]


def list_for_case(session: Session, case_id: int) -> Sequence[DelegatedDecision]:
    """Return the decisions in a case, the latest first."""
    return session.scalars(
        select(DelegatedDecision)
        .where(DelegatedDecision.case_id == case_id)
        .order_by(DelegatedDecision.decided_on.desc(), DelegatedDecision.id.desc())
        .options(joinedload(DelegatedDecision.replacement))
    ).all()


def list_decisions_by_ids(session: Session, ids: Collection[int]) -> Sequence[DelegatedDecision]:
    statement = select(DelegatedDecision).where(DelegatedDecision.id.in_(ids))
    return session.scalars(statement.order_by(DelegatedDecision.id)).all()
