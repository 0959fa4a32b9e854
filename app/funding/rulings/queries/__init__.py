"""Queries for one application's proposals, decisions and decision letters."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import Any

from sqlalchemy import Select, exists, func, select
from sqlalchemy.orm import Session, joinedload, object_session

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body
from app.association.register.domain.rulings import MatterRuling
from app.association.register.domain.wording import word_as_release_2
from app.decisions.matters.queries import is_by_delegate, is_ruled
from app.decisions.matters.queries.recusals import Recusal, list_recusals
from app.funding.applications.domain import form, grant_changes
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.form import Content, DisplayTable
from app.funding.applications.domain.grant_changes import Change, Grant
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.queries import get_answers, get_effective_answers
from app.funding.rulings import models
from app.funding.rulings.domain import ruling as ruling_rules
from app.funding.rulings.domain import terms
from app.funding.rulings.domain.clauses import build_clauses
from app.funding.rulings.domain.ruling import GRANTING, Ruling, Stage, compute_grant_after
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.database import db, memo
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries.draft_rows import find_adjournment_of

_ROUND_ENDS = (DecisionKind.REFER_BACK, DecisionKind.TABLE)
_STATED_WITHOUT_GROUND = "angav vad styrelsen beslutade"


IN_EFFECT = ApplicationDecision.record_id.is_not(None) | ApplicationDecision.moved_in
"""Holds for decisions that an attested § carries (rule DEC), here or from before the move."""

CARRYING_RECORD = func.coalesce(ApplicationDecision.record_id, ApplicationDecision.former_record_id)
"""The § that carries a decision, or that did until the decision was superseded."""


AWAITS_RULING = ~(
    exists().where(RecordedDecision.record_id == CARRYING_RECORD)
    | is_ruled(RecordedDecision.record_id)
    | select(Paragraph.id)
    .join(Meeting, Meeting.id == Paragraph.meeting_id)
    .join(Body, Body.id == Meeting.body_id)
    .where(Paragraph.record_id == RecordedDecision.record_id, Paragraph.draft.is_(None), Body.kind != BodyKind.BOARD)
    .exists()
)
"""Holds for a § of a round that has had no ruling. Earlier releases counted any body's §."""


def get_current_round(session: Session, application_id: int) -> int:
    """Return the round: 1, and one more for each time the board referred it back or tabled it."""
    ended = (row.record_id is not None and row.kind in _ROUND_ENDS for row in list_rulings(session, application_id))
    return sum(ended) + 1


def list_rulings(session: Session, application_id: int) -> Sequence[ApplicationDecision]:
    """List every proposal and decision, including superseded ones, latest round first.

    A round's proposal comes before its decision. Memoized.
    """
    return memo.memoize(session, f"rulings of {application_id}", lambda: _fetch_rulings(session, [application_id]))


def list_budget_decisions(session: Session, application_id: int) -> list[ApplicationDecision]:
    """List the changes that budgets have made to a standing initiative's grant, oldest first. Each has one line."""
    return [row for row in reversed(list_rulings(session, application_id)) if row.moved_in and row.round > 1]


def _fetch_rulings(session: Session, application_ids: Sequence[int]) -> Sequence[ApplicationDecision]:
    return execute(session, _select_rulings(application_ids=application_ids)).scalars().unique().all()


@prepared
def _select_rulings(*, application_ids: Sequence[int]) -> Statement:
    return (
        select(ApplicationDecision)
        .where(ApplicationDecision.application_id.in_(application_ids))
        .options(joinedload(ApplicationDecision.lines))
        .order_by(ApplicationDecision.round.desc(), ApplicationDecision.stage.desc())
        .order_by(ApplicationDecision.id.desc())
    )


def preload_rulings(session: Session, application_ids: Sequence[int]) -> None:
    """Read the rulings of many applications at once, with their §§ and letters."""
    rulings = _fetch_rulings(session, application_ids)
    by_application = {key: [row for row in rulings if row.application_id == key] for key in application_ids}
    memo.preload(session, "rulings of", by_application)
    is_carrying = RecordedDecision.record_id.in_([row.record_id for row in rulings if row.record_id])
    paragraphs = session.execute(
        select(RecordedDecision, is_by_delegate(RecordedDecision.record_id)).where(is_carrying)
    ).all()
    memo.preload(session, "paragraph of record", {row.record_id: row for row, _ in paragraphs})
    delegates = {row.record_id: row.body_name if is_delegated else None for row, is_delegated in paragraphs}
    memo.preload(session, "delegate of record", delegates)
    letters: dict[int, models.DecisionLetter | None] = dict.fromkeys(row.id for row in rulings)
    sent = execute(session, _select_letters(decision_ids=list(letters))).scalars()
    letters |= {letter.decision_id: letter for letter in sent}
    memo.preload(session, "letter of decision", letters)


def find_ruling_row(session: Session, application_id: int, stage: Stage, number: int = 0) -> ApplicationDecision | None:
    """Return the proposal or the decision of a round, the present one unless it is given."""
    round_and_stage = (number or get_current_round(session, application_id), stage)
    matches = (row for row in list_rulings(session, application_id) if (row.round, row.stage) == round_and_stage)
    return next(matches, None)


def find_proposal(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the office's proposal of the present round, or None."""
    return find_ruling_row(session, application_id, Stage.PROPOSAL)


def find_decision(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the current round's decision, or None; it may not be in effect yet."""
    return find_ruling_row(session, application_id, Stage.DECISION)


def find_treatment_day(session: Session, application: Application) -> date | None:
    """Return the day when the board is to treat the application: its meeting's, or the one that is adjourned to."""
    day = find_board_day(session, application.id)
    if day is None or day > clock.today():  # not begun, so not adjourned
        return day
    of_that_day = Paragraph.meeting_id.in_(select(Meeting.id).where(Meeting.held_on == day))
    adjournment = find_adjournment_of(session, Paragraph.case_id == application.case_id, of_that_day)
    return adjournment.resumes_on if adjournment else day


def find_board_day(session: Session, application_id: int) -> date | None:
    """Return the day of the board's meeting whose agenda the application has been put on."""
    proposals = (row for row in list_rulings(session, application_id) if row.stage is Stage.PROPOSAL)
    return next((row.meeting_on for row in proposals), None)


def find_decision_in_effect(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the latest decision that an attested § carries, or None (rule DEC)."""
    in_effect = (row for row in list_rulings(session, application_id) if row.record_id is not None)
    return next(in_effect, None)


def find_decision_with_paragraph(
    session: Session, application_id: int
) -> tuple[ApplicationDecision, RecordedDecision] | None:
    """Return the latest decision in effect with the attested § that carries it, or None."""
    decision_row = find_decision_in_effect(session, application_id)
    if decision_row is None:
        return None
    return decision_row, db.require(find_recorded_decision(session, db.require(decision_row.record_id)))


def get_decision_with_paragraph(session: Session, application_id: int) -> tuple[ApplicationDecision, RecordedDecision]:
    effect = find_decision_with_paragraph(session, application_id)
    if effect is None:
        raise DomainError("agreement.nothing_decided")
    return effect


def get_clauses(decision: ApplicationDecision, paragraph: RecordedDecision) -> list[str]:
    """Return the att-satser of a decision's § as they read now, after any rättelse."""
    return list(paragraph.clauses if decision.clauses is None else decision.clauses)


def find_agreed_decision(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the decision that the agreement was signed for, or else the one in effect."""
    superseded = (row for row in list_rulings(session, application_id) if row.signed_for)
    return next(superseded, None) or find_decision_in_effect(session, application_id)


def get_correction(session: Session, application_id: int) -> str:
    """Return the cause of a revision that kept the same §; empty if there is none."""
    current = find_decision_in_effect(session, application_id)
    former_records = {row.former_record_id for row in list_rulings(session, application_id)}
    return current.cause if current and current.record_id in former_records else ""


def get_cause_since_signing(session: Session, application_id: int) -> str:
    """Return why the decision was revised after its agreement was signed; empty if it was not."""
    current = find_decision_in_effect(session, application_id)
    is_agreed = find_agreed_decision(session, application_id) is current
    return "" if current is None or is_agreed else current.cause


def find_ground(session: Session, decision: ApplicationDecision) -> str:
    """Return the audit log's text about a decision that 0.2.0 let differ from its §.

    The ground was stored nowhere else: it was appended to an otherwise fixed sentence.
    """
    entry = session.scalar(
        select(AuditEntry)
        .filter_by(subject_type=Application.__tablename__, subject_id=decision.application_id)
        .filter_by(action="application.decision_stated")
        .order_by(AuditEntry.id.desc())
        .limit(1)
    )
    if entry is None or entry.sentence == _STATED_WITHOUT_GROUND:
        return ""
    clauses = build_clauses(
        read_ruling(decision), build_subject(decision.application), list_applied_lines(session, decision.application_id)
    )
    is_this_one = entry.details.get("clauses") == list(word_as_release_2(clauses, decision.reasons))
    return f"{entry.actor_name} {entry.sentence}" if is_this_one else ""


def find_replaced_letter(session: Session, decision: ApplicationDecision) -> models.DecisionLetter | None:
    """Return the latest letter about the decisions that a revision has replaced."""
    return session.scalar(
        select(models.DecisionLetter)
        .join(ApplicationDecision)
        .filter_by(application_id=decision.application_id, round=decision.round, stage=Stage.SUPERSEDED)
        .order_by(ApplicationDecision.id.desc())
        .limit(1)
    )


def read_ruling(row: ApplicationDecision) -> ruling_rules.Ruling:
    """Convert a proposal or decision row to a Ruling value."""
    return ruling_rules.Ruling(
        kind=row.kind,
        amounts={(line.year, line.position): line.ore for line in row.lines},
        conditions=tuple(row.conditions.splitlines()),
        reasons=row.reasons,
        refer_to=row.refer_to,
        table_to=row.table_to,
        ends_on=row.ends_on,
        organisation=row.organisation,
        starts_on=row.starts_on,
        applied={int(year): ore for year, ore in (row.applied or {}).items()},
    )


def build_subject(application: Application) -> ruling_rules.Subject:
    """Build the facts about an application that a ruling's wording names."""
    subject = db.from_row(ruling_rules.Subject, application, change=application.form.change)
    return subject if subject.change else replace(subject, ends_on=find_applied_end(application))


def find_applied_end(application: Application) -> date | None:
    """Return the end that is applied for. The application's own column takes over the end that a ruling grants."""
    session = object_session(application)
    if session is None or application.outcome is None:
        return application.ends_on
    rows = list_rulings(session, application.id)
    if not any(row.ends_on for row in rows if row.stage is not Stage.PROPOSAL):
        return application.ends_on
    day = get_effective_answers(session, application.id).get("initiative", {}).get("ends_on")
    return date.fromisoformat(day) if day else application.ends_on


def build_matter_ruling(session: Session, application: Application, ruling: Ruling) -> MatterRuling:
    """Convert a normalised ruling to the form that an agenda item or a § holds."""
    return terms.to_matter_ruling(ruling, build_subject(application), list_applied_lines(session, application.id))


def list_applied_lines(session: Session, application_id: int) -> tuple[ruling_rules.AppliedLine, ...]:
    """Return the lines applied for, with öre by year; memoized."""
    return memo.memoize(session, f"lines of {application_id}", lambda: _load_applied_lines(session, application_id))


def _load_applied_lines(session: Session, application_id: int) -> tuple[ruling_rules.AppliedLine, ...]:
    if change := session.get_one(Application, application_id).form.change:
        after = grant_changes.compute_requested_grant(change, get_effective_answers(session, application_id))
        return ruling_rules.build_change_lines(grant_changes.compute_difference(change.before, after))
    budget = read_budget(get_answers(session, application_id).get(form.BUDGET))
    lines = ruling_rules.build_applied_lines(budget)
    if (lines[-1].position == ruling_rules.SHARED or budget.is_all_ours) and _is_ruled_as_one_line(
        session, application_id
    ):
        return ruling_rules.build_applied_lines(budget, in_one=True)
    return lines


def get_grant_after_change(session: Session, application: Application, change: Change) -> Grant:
    """Return the grant as a change's § leaves it, and as its agreement has or will have it."""
    decision_row = find_agreed_decision(session, application.id)
    if decision_row is None:
        raise RuntimeError(f"The change {application.id} has no decision in effect")
    lines = list_applied_lines(session, application.id)
    return ruling_rules.compute_grant_after(change, build_subject(application), read_ruling(decision_row), lines)


def _is_ruled_as_one_line(session: Session, application_id: int) -> bool:
    """Say whether a proposal or a decision already gives the whole amount as one line."""
    query = select(models.GrantLine.id).join(ApplicationDecision)
    query = query.where(
        ApplicationDecision.application_id == application_id,
        models.GrantLine.position == 0,
        models.GrantLine.text == ruling_rules.WHOLE_AMOUNT,
    )
    return session.scalar(query.limit(1)) is not None


def find_recorded_decision(session: Session, record_id: int) -> RecordedDecision | None:
    """Return the § of a record, or None."""
    key = f"paragraph of record {record_id}"
    return memo.memoize(session, key, lambda: execute(session, _select_recorded_decision(record_id=record_id)).scalar())


@prepared
def _select_recorded_decision(*, record_id: int) -> Statement:
    return select(RecordedDecision).filter_by(record_id=record_id)


def find_delegate(session: Session, record_id: int | None) -> str | None:
    """Return who made a decision for the board: "Förbundschef Maj Ek". None if a body made it."""
    query = select(RecordedDecision.body_name).filter_by(record_id=record_id)
    key = f"delegate of record {record_id}"
    return memo.memoize(session, key, lambda: session.scalar(query.where(is_by_delegate(RecordedDecision.record_id))))


def find_paragraph_awaiting_ruling(session: Session, application: Application) -> RecordedDecision | None:
    """Return the last attested § of this round that has had no ruling yet."""
    statement = _select_awaiting(case_id=application.case_id, number=get_current_round(session, application.id))
    return memo.memoize(session, f"awaiting in {application.id}", lambda: execute(session, statement).scalar())


@prepared
def _select_awaiting(*, case_id: int | None, number: int) -> Statement:
    of_round = select(RecordedDecision).filter_by(case_id=case_id, round=number)
    return of_round.where(AWAITS_RULING).order_by(RecordedDecision.id.desc()).limit(1)


def find_letter(session: Session, decision_id: int) -> models.DecisionLetter | None:
    """Return the letter about a decision, or None."""
    key = f"letter of decision {decision_id}"
    return memo.memoize(session, key, lambda: execute(session, _select_letters(decision_ids=[decision_id])).scalar())


@prepared
def _select_letters(*, decision_ids: Sequence[int]) -> Statement:
    return (
        select(models.DecisionLetter)
        .where(models.DecisionLetter.decision_id.in_(decision_ids))
        .options(joinedload(models.DecisionLetter.file_version))
    )


def find_sent_letter(session: Session, application_id: int) -> models.DecisionLetter | None:
    """Return the letter about the latest decision in effect, once it has been sent."""
    decision_row = find_decision_in_effect(session, application_id)
    decision_letter = find_letter(session, decision_row.id) if decision_row else None
    return decision_letter if decision_letter and decision_letter.sent_at else None


def select_granted_by_year() -> Select[*tuple[Any, ...]]:
    """Select the öre per year of all granting rows, including proposals and superseded."""
    return (
        select(models.GrantLine.year, func.sum(models.GrantLine.ore))
        .join(ApplicationDecision, ApplicationDecision.id == models.GrantLine.decision_id)
        .where(ApplicationDecision.kind.in_(ruling_rules.GRANTING))
        .group_by(models.GrantLine.year)
    )


def select_granted_years() -> Select[*tuple[int]]:
    """Select the year of each grant line in effect, one row per line."""
    return select(models.GrantLine.year).join(ApplicationDecision).where(IN_EFFECT)


def fetch_ore_by_year(session: Session, statement: Select[*tuple[Any, ...]]) -> dict[int, int]:
    """Run a (year, öre) query into a dict, omitting years without money."""
    return {year: int(ore) for year, ore in session.execute(statement) if ore}


def sum_granted_by_year(session: Session, application_ids: Sequence[int]) -> dict[int, int]:
    """Sum the öre that attested §§ have granted these applications, by calendar year."""
    query = select_granted_by_year().where(ApplicationDecision.application_id.in_(application_ids), IN_EFFECT)
    return fetch_ore_by_year(session, query.order_by(models.GrantLine.year))


def sum_application_grant(session: Session, application_id: int) -> dict[int, int]:
    """Return :func:`sum_granted_by_year` for one application; memoized."""
    return memo.memoize(session, f"granted to {application_id}", lambda: sum_granted_by_year(session, [application_id]))


def build_comparison(
    session: Session, application: Application, *, ruling: Ruling | None = None, content: Content | None = None
) -> DisplayTable | None:
    """Build a change's before/after table: as ruled or granted, or else as applied for.

    None for an application that is no change.
    """
    change = application.form.change
    if change is None:
        return None
    if ruling is None and (row := find_decision_in_effect(session, application.id)):
        ruling = read_ruling(row)
    if ruling and ruling.kind in GRANTING:
        lines = list_applied_lines(session, application.id)
        after = compute_grant_after(change, build_subject(application), ruling, lines)
    else:
        after = grant_changes.compute_requested_grant(change, content or get_effective_answers(session, application.id))
    return grant_changes.build_comparison_table(change, after)


def list_application_recusals(session: Session, application: Application) -> list[Recusal]:
    key = f"recusals in application {application.id}"
    return memo.memoize(session, key, lambda: list_recusals(session, [application.case_id]))
