"""Applications that wait after the meeting for a stated decision, letter or agreement."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from sqlalchemy import ColumnElement, ScalarSelect, Select, case, exists, func, literal_column, select, union_all
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.register.models import Record, RecordFile
from app.decisions.matters.queries.shared_paragraphs import holds_record
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.models import Agreement
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.rulings.domain.ruling import GRANTING
from app.funding.rulings.models import ApplicationDecision, DecisionLetter, RecordedDecision
from app.funding.rulings.queries import AWAITS_RULING
from app.kernel.core import clock
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, prepared
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph

_RULING, _LETTER, _AGREEMENT = range(3)  # what an application waits for
_IS_REVISION = ApplicationDecision.cause != ""
# Tabling needs no letter, nor does anything but a grant if nobody has applied. What replaces another decision does.
_NEEDS_LETTER = _IS_REVISION | case(
    (Application.is_board_initiated, ApplicationDecision.kind.in_(sorted(GRANTING))),
    else_=ApplicationDecision.kind != DecisionKind.TABLE,
)
_IN_EFFECT_SINCE = case((_IS_REVISION, ApplicationDecision.written_at), else_=RecordedDecision.recorded_at)
_IS_OFFERED = exists().where(Agreement.application_id == Application.id, Agreement.state == AgreementState.OFFERED)
_IS_HANDED_IN = _IS_OFFERED.where(Agreement.signed_file_version_id.is_not(None))


def _select_meeting_day() -> ScalarSelect[Any]:
    return (
        select(Meeting.day)
        .join(Paragraph, Paragraph.meeting_id == Meeting.id)
        .where(holds_record(RecordedDecision.record_id))
        .correlate(RecordedDecision)
        .limit(1)
        .scalar_subquery()
    )


@dataclass(frozen=True, slots=True)
class WaitingAfterRow:
    """An application, and the § that it waits after."""

    application_id: int
    name: str
    paragraph_label: str
    recorded_on: date
    is_handed_in: bool  # the owner has handed in its agreement
    meeting_day: date | None  # None if it was not decided at a meeting in Klubba


def _fetch_waiting_rows(session: Session, step: int) -> list[WaitingAfterRow]:
    rows = memo.memoize(session, "waiting after decision", lambda: db.fetch_rows(session, _select_all_waiting()).all())
    return [
        WaitingAfterRow(
            row.id,
            row.name,
            row.paragraph_label,
            clock.local_date(row.recorded_at),
            bool(row.is_handed_in),
            row.meeting_day,
        )
        for row in rows
        if row.step == step
    ]


@prepared
def _select_all_waiting() -> Statement:
    """Select for all three steps at once, since a page that asks for one asks for the others."""
    selects = {
        _RULING: _select_awaiting_stated_decision(),
        _LETTER: _select_awaiting_letter(),
        _AGREEMENT: _select_awaiting_agreement(),
    }
    waiting = union_all(
        *(rows.add_columns(literal_column(str(step)).label("step")) for step, rows in selects.items())
    ).subquery()
    return select(waiting).order_by(waiting.c.recorded_id, waiting.c.id)


def _select_waiting_columns(
    statement: Select[*tuple[Any, ...]], since: ColumnElement[Any] = _IN_EFFECT_SINCE
) -> Select[*tuple[Any, ...]]:
    return statement.with_only_columns(
        Application.id,
        Application.name,
        RecordedDecision.paragraph_label,
        since.label("recorded_at"),
        _IS_HANDED_IN.label("is_handed_in"),
        _select_meeting_day().label("meeting_day"),
        RecordedDecision.id.label("recorded_id"),
    )


def list_awaiting_stated_decision(session: Session) -> list[WaitingAfterRow]:
    """List applications with an attested § whose decision the office has not entered."""
    return _fetch_waiting_rows(session, _RULING)


def _select_awaiting_stated_decision() -> Select[*tuple[Any, ...]]:
    return _select_waiting_columns(
        select(Application)
        .join(RecordedDecision, RecordedDecision.case_id == Application.case_id)
        .where(Application.state == ApplicationState.ON_AGENDA, RecordedDecision.round.is_not(None), AWAITS_RULING),
        since=RecordedDecision.recorded_at.expression,
    )


def list_awaiting_letter(session: Session) -> list[WaitingAfterRow]:
    """List the applications whose decision letter has not been sent.

    Only the latest decision can get a letter.
    """
    return _fetch_waiting_rows(session, _LETTER)


def _select_awaiting_letter() -> Select[*tuple[Any, ...]]:
    has_letter = exists().where(DecisionLetter.decision_id == ApplicationDecision.id)
    later = aliased(ApplicationDecision)
    is_overtaken = exists().where(
        later.application_id == Application.id, later.round > ApplicationDecision.round, later.record_id.is_not(None)
    )
    return _select_waiting_columns(
        _select_with_effective_decision().where(
            _NEEDS_LETTER, Application.declined_on.is_(None), ~has_letter, ~is_overtaken
        )
    )


def list_awaiting_agreement(session: Session) -> list[WaitingAfterRow]:
    """Return the granted applications whose agreement has not been sent for signature, or is handed in."""
    return _fetch_waiting_rows(session, _AGREEMENT)


def _select_awaiting_agreement() -> Select[*tuple[Any, ...]]:
    return _select_waiting_columns(
        _select_with_effective_decision().where(
            Application.state == ApplicationState.DECIDED,
            Application.outcome.in_((ApplicationOutcome.GRANTED, ApplicationOutcome.GRANTED_IN_PART)),
            ApplicationDecision.record_id == Application.decision_record_id,
            ~_IS_OFFERED | _IS_HANDED_IN,
            ~Application.letter_suffices,
        )
    )


def list_decisions_of_meeting(session: Session, meeting_id: int) -> Sequence[ApplicationDecision]:
    """List the decisions on applications that the meeting's attested §§ carry, in the order of the minutes."""
    return session.scalars(
        select(ApplicationDecision)
        .join(Paragraph, holds_record(ApplicationDecision.record_id))
        .where(Paragraph.meeting_id == meeting_id)
        .options(joinedload(ApplicationDecision.application).joinedload(Application.case))
        .order_by(Paragraph.number, ApplicationDecision.id)
    ).all()


def _select_with_effective_decision() -> Select[*tuple[Any, ...]]:
    """Select applications joined to their attested decisions, one row per decision."""
    return (
        select(Application)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .join(RecordedDecision, RecordedDecision.record_id == ApplicationDecision.record_id)
    )


def find_registered_at(session: Session, file_version_id: int) -> datetime | None:
    """Return when a file was first registered, which is the last step of sending it."""
    statement = select(func.min(Record.registered_at)).join(RecordFile, RecordFile.record_id == Record.id)
    return session.scalar(statement.where(RecordFile.file_version_id == file_version_id))
