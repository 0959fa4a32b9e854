"""The applications that wait: for the board, and for a letter or an agreement after it."""

from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy import Select, exists, func, select
from sqlalchemy.orm import Session, aliased

from app.applications import domain, models
from app.applications.domain import changing
from app.applications.models import Agreement, Application, ApplicationDecision, RecordedDecision
from app.applications.queries import TOPIC
from app.kernel import clock


@dataclass(frozen=True, slots=True)
class WaitingAfterRow:
    """An application, and the § that it waits after."""

    application_id: int
    name: str
    paragraph_label: str
    recorded_on: date


def _rows(session: Session, statement: Select[*tuple[Any, ...]]) -> list[WaitingAfterRow]:
    found = session.execute(
        statement.with_only_columns(
            Application.id,
            Application.name,
            RecordedDecision.paragraph_label,
            RecordedDecision.recorded_at,
        ).order_by(RecordedDecision.id, Application.id)
    )
    return [
        WaitingAfterRow(row.id, row.name, row.paragraph_label, clock.day_of(row.recorded_at))
        for row in found
    ]


@dataclass(frozen=True, slots=True)
class ReadyRow:
    """An application that is ready for the board, and whether the office has proposed anything."""

    case_id: int
    heading: str
    proposed: bool


def ready(session: Session) -> list[ReadyRow]:
    """Return the applications that are ready for the board and stand on no agenda, oldest first."""
    ended = (
        select(func.count())
        .where(
            ApplicationDecision.application_id == Application.id,
            ApplicationDecision.record_id.is_not(None),
            ApplicationDecision.kind.in_(
                (domain.DecisionKind.REFER_BACK, domain.DecisionKind.TABLE)
            ),
        )
        .correlate(Application)
        .scalar_subquery()
    )
    proposal = aliased(ApplicationDecision)
    proposed = exists().where(
        proposal.application_id == Application.id,
        proposal.stage == domain.Stage.PROPOSAL,
        proposal.round == ended + 1,
    )
    rows = session.execute(
        select(Application.case_id, Application.name, TOPIC.label("topic"), proposed.label("made"))
        .where(
            Application.state == domain.ApplicationState.READY_FOR_BOARD,
            Application.case_id.is_not(None),
        )
        .order_by(Application.id)
    )
    return [
        ReadyRow(row.case_id, f"Ansökan om {changing.about_words(row.topic)}, {row.name}", row.made)
        for row in rows
        if row.case_id is not None
    ]


def to_state(session: Session) -> list[WaitingAfterRow]:
    """Return the applications whose attested § the office has not stated the meaning of."""
    applied = exists().where(ApplicationDecision.record_id == RecordedDecision.record_id)
    return _rows(
        session,
        select(Application)
        .join(RecordedDecision, RecordedDecision.case_id == Application.case_id)
        .where(
            Application.state == domain.ApplicationState.ON_AGENDA,
            RecordedDecision.round.is_not(None),
            ~applied,
        ),
    )


def without_letter(session: Session) -> list[WaitingAfterRow]:
    """Return the applications whose decision nobody has told; tabling needs no letter."""
    told = exists().where(models.DecisionLetter.decision_id == ApplicationDecision.id)
    return _rows(
        session,
        _in_effect().where(
            ApplicationDecision.kind != domain.DecisionKind.TABLE,
            Application.declined_on.is_(None),
            ~told,
        ),
    )


def to_agree(session: Session) -> list[WaitingAfterRow]:
    """Return the granted applications whose agreement has not been sent for signature."""
    sent = exists().where(
        Agreement.application_id == Application.id, Agreement.state == domain.AgreementState.OFFERED
    )
    return _rows(
        session,
        _in_effect().where(
            Application.state == domain.ApplicationState.DECIDED,
            Application.outcome.in_(
                (domain.ApplicationOutcome.GRANTED, domain.ApplicationOutcome.GRANTED_IN_PART)
            ),
            ApplicationDecision.record_id == Application.decision_record_id,
            ~sent,
        ),
    )


def _in_effect() -> Select[*tuple[Any, ...]]:
    return (
        select(Application)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .join(RecordedDecision, RecordedDecision.record_id == ApplicationDecision.record_id)
    )
