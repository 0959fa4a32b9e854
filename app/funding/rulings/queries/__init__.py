"""Queries for one application's proposals, decisions and decision letters."""

from collections.abc import Sequence
from datetime import date
from typing import Any

from sqlalchemy import Select, exists, func, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.organisation.domain import BodyKind
from app.association.organisation.models import Body
from app.association.register.domain.wording import word_as_release_2
from app.decisions.matters.queries import is_ruled
from app.funding.applications.domain import DecisionKind, changes, form
from app.funding.applications.domain.budget import budget_of
from app.funding.applications.domain.changes import Change, Grant
from app.funding.applications.domain.form import Content, ShownTable
from app.funding.applications.models import Application
from app.funding.applications.queries import counting_answers, section_row
from app.funding.rulings import domain, models
from app.funding.rulings.domain import GRANTING, Ruling, Stage, granted_after
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph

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
    .where(
        Paragraph.record_id == RecordedDecision.record_id,
        Paragraph.draft.is_(None),
        Body.kind != BodyKind.BOARD,
    )
    .exists()
)
"""Holds for a § of a round that has had no ruling. Earlier releases counted any body's §."""


def current_round(session: Session, application_id: int) -> int:
    """Return the round: 1, and one more for each time the board referred it back or tabled it."""
    ended = (
        one.record_id is not None and one.kind in _ROUND_ENDS
        for one in rulings(session, application_id)
    )
    return sum(ended) + 1


def rulings(session: Session, application_id: int) -> Sequence[ApplicationDecision]:
    """List every proposal and decision, including superseded ones, latest round first.

    A round's proposal comes before its decision. Memoized for pages that only read.
    """
    asked = (
        select(ApplicationDecision)
        .where(ApplicationDecision.application_id == application_id)
        .options(selectinload(ApplicationDecision.lines))
        .order_by(ApplicationDecision.round.desc(), ApplicationDecision.stage.desc())
        .order_by(ApplicationDecision.id.desc())
    )
    return db.memoize(session, f"rulings of {application_id}", lambda: session.scalars(asked).all())


def ruling_row(
    session: Session, application_id: int, stage: Stage, number: int = 0
) -> ApplicationDecision | None:
    """Return the proposal or the decision of a round, the present one unless it is given."""
    wanted = (number or current_round(session, application_id), stage)
    found = (one for one in rulings(session, application_id) if (one.round, one.stage) == wanted)
    return next(found, None)


def proposal(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the office's proposal of the present round, or None."""
    return ruling_row(session, application_id, Stage.PROPOSAL)


def decision(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return what the board decided in the present round, or None; see ``record_id`` for effect."""
    return ruling_row(session, application_id, Stage.DECISION)


def board_day(session: Session, application_id: int) -> date | None:
    """Return the day of the board's meeting whose agenda the application has been put on."""
    proposals = (one for one in rulings(session, application_id) if one.stage is Stage.PROPOSAL)
    return next((one.meeting_on for one in proposals), None)


def latest_in_effect(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the latest decision that an attested § carries, or None (rule DEC)."""
    found = (one for one in rulings(session, application_id) if one.record_id is not None)
    return next(found, None)


def effect(
    session: Session, application_id: int
) -> tuple[ApplicationDecision, RecordedDecision] | None:
    """Return the latest decision in effect with the attested § that carries it, or None."""
    row = latest_in_effect(session, application_id)
    if row is None:
        return None
    carried = select(RecordedDecision).where(RecordedDecision.record_id == row.record_id)
    return row, session.scalars(carried).one()


def get_clauses(decision: ApplicationDecision, paragraph: RecordedDecision) -> list[str]:
    """Return the att-satser of a decision's § as they read now, after any rättelse."""
    return list(paragraph.clauses if decision.clauses is None else decision.clauses)


def find_agreed_decision(session: Session, application_id: int) -> ApplicationDecision | None:
    """Return the decision that the agreement was signed for, or else the one in effect."""
    superseded = (row for row in rulings(session, application_id) if row.signed_for)
    return next(superseded, None) or latest_in_effect(session, application_id)


def get_correction(session: Session, application_id: int) -> str:
    """Return the cause of a revision that kept the same §; empty if there is none."""
    current = latest_in_effect(session, application_id)
    former_records = {row.former_record_id for row in rulings(session, application_id)}
    return current.cause if current and current.record_id in former_records else ""


def get_cause_since_signing(session: Session, application_id: int) -> str:
    """Return why the decision was revised after its agreement was signed; empty if it was not."""
    current = latest_in_effect(session, application_id)
    is_agreed = find_agreed_decision(session, application_id) is current
    return "" if current is None or is_agreed else current.cause


def find_ground(session: Session, decision: ApplicationDecision) -> str:
    """Return the audit log's text about a decision that release 2 let differ from its §.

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
    clauses = domain.clauses(
        ruling_of(decision),
        matter_of(decision.application),
        lines_of(session, decision.application_id),
    )
    is_this_one = entry.details.get("clauses") == list(word_as_release_2(clauses, decision.reasons))
    return f"{entry.actor_name} {entry.sentence}" if is_this_one else ""


def find_replaced_letter(
    session: Session, decision: ApplicationDecision
) -> models.DecisionLetter | None:
    """Return the latest letter about the decisions that a revision has replaced."""
    return session.scalar(
        select(models.DecisionLetter)
        .join(ApplicationDecision)
        .filter_by(
            application_id=decision.application_id, round=decision.round, stage=Stage.SUPERSEDED
        )
        .order_by(ApplicationDecision.id.desc())
        .limit(1)
    )


def ruling_of(row: ApplicationDecision) -> domain.Ruling:
    """Convert a proposal or decision row to a Ruling value."""
    return domain.Ruling(
        kind=row.kind,
        amounts={(line.year, line.position): line.ore for line in row.lines},
        conditions=tuple(row.conditions.splitlines()),
        reasons=row.reasons,
        refer_to=row.refer_to,
        table_to=row.table_to,
        ends_on=row.ends_on,
    )


def matter_of(application: Application) -> domain.Matter:
    """Build the facts about an application that a ruling's wording names."""
    return db.from_row(domain.Matter, application, change=application.form.change)


def lines_of(session: Session, application_id: int) -> tuple[domain.AppliedLine, ...]:
    """Return the lines applied for, with öre by year; memoized."""
    return db.memoize(
        session, f"lines of {application_id}", lambda: _lines(session, application_id)
    )


def _lines(session: Session, application_id: int) -> tuple[domain.AppliedLine, ...]:
    if change := session.get_one(Application, application_id).form.change:
        after = changes.asked_for(change, counting_answers(session, application_id))
        return domain.changed_lines(changes.difference(change.before, after))
    section = section_row(session, application_id, form.BUDGET)
    budget = budget_of(section.content if section else None)
    lines = domain.applied_lines(budget)
    if (lines[-1].position == domain.SHARED or budget.is_all_ours) and _ruled_in_one(
        session, application_id
    ):
        return domain.applied_lines(budget, in_one=True)
    return lines


def after_change(session: Session, application: Application, change: Change) -> Grant:
    """Return the grant as a change's § leaves it, and as its agreement has or will have it."""
    row = find_agreed_decision(session, application.id)
    if row is None:
        raise RuntimeError(f"The change {application.id} has no decision in effect")
    lines = lines_of(session, application.id)
    return domain.granted_after(change, matter_of(application), ruling_of(row), lines)


def _ruled_in_one(session: Session, application_id: int) -> bool:
    """Say whether a proposal or a decision already gives the whole amount as one line."""
    ruled = select(models.GrantLine.id).join(
        ApplicationDecision, models.GrantLine.decision_id == ApplicationDecision.id
    )
    ruled = ruled.where(
        ApplicationDecision.application_id == application_id,
        models.GrantLine.position == 0,
        models.GrantLine.text == domain.WHOLE_AMOUNT,
    )
    return session.scalar(ruled.limit(1)) is not None


def recorded_by(session: Session, record_id: int) -> RecordedDecision | None:
    """Return the § of a record, or None."""
    return session.scalar(select(RecordedDecision).where(RecordedDecision.record_id == record_id))


def waiting_paragraph(session: Session, application: Application) -> RecordedDecision | None:
    """Return the last attested § of this round that has had no ruling yet."""
    return session.scalar(
        select(RecordedDecision)
        .where(
            RecordedDecision.case_id == application.case_id,
            RecordedDecision.round == current_round(session, application.id),
            AWAITS_RULING,
        )
        .order_by(RecordedDecision.id.desc())
        .limit(1)
    )


def letter(session: Session, decision_id: int) -> models.DecisionLetter | None:
    """Return the letter about a decision, or None."""
    return session.scalar(
        select(models.DecisionLetter)
        .where(models.DecisionLetter.decision_id == decision_id)
        .options(joinedload(models.DecisionLetter.file_version))
    )


def sent_letter(session: Session, application_id: int) -> models.DecisionLetter | None:
    """Return the letter about the latest decision in effect, once it has been sent."""
    row = latest_in_effect(session, application_id)
    found = letter(session, row.id) if row else None
    return found if found and found.sent_at else None


def granted_lines() -> Select[*tuple[Any, ...]]:
    """Select the öre that granting rulings sum to, by year."""
    return (
        select(models.GrantLine.year, func.sum(models.GrantLine.ore))
        .join(ApplicationDecision, ApplicationDecision.id == models.GrantLine.decision_id)
        .where(ApplicationDecision.kind.in_(domain.GRANTING))
        .group_by(models.GrantLine.year)
    )


def select_granted_years() -> Select[*tuple[int]]:
    return select(models.GrantLine.year).join(ApplicationDecision).where(IN_EFFECT)


def by_year(session: Session, statement: Select[*tuple[Any, ...]]) -> dict[int, int]:
    """Run a (year, öre) query into a dict, omitting years without money."""
    return {year: int(ore) for year, ore in session.execute(statement) if ore}


def granted_by_year(session: Session, application_ids: Sequence[int]) -> dict[int, int]:
    """Sum the öre that attested §§ have granted these applications, by calendar year."""
    own = granted_lines().where(ApplicationDecision.application_id.in_(application_ids), IN_EFFECT)
    return by_year(session, own.order_by(models.GrantLine.year))


def comparison(
    session: Session,
    application: Application,
    *,
    ruling: Ruling | None = None,
    content: Content | None = None,
) -> ShownTable | None:
    """Build a change's before/after table: as ruled or granted, or else as applied for.

    None for an application that is no change.
    """
    change = application.form.change
    if change is None:
        return None
    if ruling is None and (row := latest_in_effect(session, application.id)):
        ruling = ruling_of(row)
    if ruling and ruling.kind in GRANTING:
        lines = lines_of(session, application.id)
        after = granted_after(change, matter_of(application), ruling, lines)
    else:
        after = changes.asked_for(change, content or counting_answers(session, application.id))
    return changes.side_by_side(change, after)
