"""What is proposed, decided, written and agreed about one application."""

from collections.abc import Sequence
from datetime import date
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.applications import domain, models
from app.applications.domain import ApplicationKind, DecisionKind, Stage, changing, form, granting
from app.applications.domain.budget import budget_of
from app.applications.domain.changing import Change, Grant
from app.applications.domain.differences import FieldChange, asked_otherwise
from app.applications.models import Agreement, Application, ApplicationDecision, RecordedDecision
from app.applications.queries import answers, counting_answers, section_row
from app.kernel import db

_ROUND_ENDS = (DecisionKind.REFER_BACK, DecisionKind.TABLE)


IN_EFFECT = ApplicationDecision.record_id.is_not(None) | ApplicationDecision.moved_in
"""Holds for decisions that an attested § carries (rule DEC), here or from before the move."""


def current_round(session: Session, application_id: int) -> int:
    """Return the round: 1, and one more for each time the board referred it back or tabled it."""
    ended = (
        one.record_id is not None and one.kind in _ROUND_ENDS
        for one in rulings(session, application_id)
    )
    return sum(ended) + 1


def rulings(session: Session, application_id: int) -> Sequence[ApplicationDecision]:
    """Return every proposal and decision, the latest round first and its proposal first.

    They are a handful; a page that only reads asks for them once.
    """
    asked = (
        select(ApplicationDecision)
        .where(ApplicationDecision.application_id == application_id)
        .options(selectinload(ApplicationDecision.lines))
        .order_by(ApplicationDecision.round.desc(), ApplicationDecision.stage.desc())
    )
    return db.remembered(
        session, f"rulings of {application_id}", lambda: session.scalars(asked).all()
    )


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


def case_id_of(application: Application) -> int:
    """Return the id of the application's case; raises NotFound before it has one."""
    return db.required(application.case_id)


def ruling_of(row: ApplicationDecision) -> granting.Ruling:
    """Return a row as a value."""
    return granting.Ruling(
        kind=row.kind,
        amounts={(line.year, line.position): line.ore for line in row.lines},
        conditions=tuple(row.conditions.splitlines()),
        reasons=row.reasons,
        refer_to=row.refer_to,
        table_to=row.table_to,
        ends_on=row.ends_on,
    )


def matter_of(application: Application) -> granting.Matter:
    """Return what a ruling about the application names."""
    return db.part(granting.Matter, application, change=application.form.change)


def lines_of(session: Session, application_id: int) -> tuple[granting.AppliedLine, ...]:
    """Return what is applied for, by line and year; a page that only reads asks once."""
    return db.remembered(
        session, f"lines of {application_id}", lambda: _lines(session, application_id)
    )


def _lines(session: Session, application_id: int) -> tuple[granting.AppliedLine, ...]:
    if change := session.get_one(Application, application_id).form.change:
        after = changing.asked_for(change, counting_answers(session, application_id))
        return granting.changed_lines(changing.difference(change.before, after))
    section = section_row(session, application_id, form.BUDGET)
    budget = budget_of(section.content if section else None)
    lines = granting.applied_lines(budget)
    if (lines[-1].position == granting.SHARED or budget.is_all_ours) and _ruled_in_one(
        session, application_id
    ):
        return granting.applied_lines(budget, in_one=True)
    return lines


def after_change(session: Session, application: Application, change: Change) -> Grant:
    """Return what holds by the § that granted a change."""
    row = next(one for one in rulings(session, application.id) if one.record_id)
    lines = lines_of(session, application.id)
    return granting.granted_after(change, matter_of(application), ruling_of(row), lines)


def _ruled_in_one(session: Session, application_id: int) -> bool:
    """Say whether a proposal or a decision already gives the whole amount as one line."""
    ruled = select(models.GrantLine.id).join(
        ApplicationDecision, models.GrantLine.decision_id == ApplicationDecision.id
    )
    ruled = ruled.where(
        ApplicationDecision.application_id == application_id,
        models.GrantLine.position == 0,
        models.GrantLine.text == granting.WHOLE_AMOUNT,
    )
    return session.scalar(ruled.limit(1)) is not None


def recorded(session: Session, case_id: int) -> Sequence[RecordedDecision]:
    """Return the §§ about a case that attested minutes have sent back, the latest first."""
    return session.scalars(
        select(RecordedDecision)
        .where(RecordedDecision.case_id == case_id)
        .order_by(RecordedDecision.meeting_on.desc(), RecordedDecision.id.desc())
    ).all()


def recorded_by(session: Session, record_id: int) -> RecordedDecision | None:
    """Return the § of a record, or None."""
    return session.scalar(select(RecordedDecision).where(RecordedDecision.record_id == record_id))


def waiting_paragraph(session: Session, application: Application) -> RecordedDecision | None:
    """Return an attested § of this round whose decision has not been applied yet, the first one."""
    return session.scalar(
        select(RecordedDecision)
        .where(
            RecordedDecision.case_id == application.case_id,
            RecordedDecision.round == current_round(session, application.id),
            RecordedDecision.record_id.not_in(
                select(ApplicationDecision.record_id).where(
                    ApplicationDecision.record_id.is_not(None)
                )
            ),
        )
        .order_by(RecordedDecision.id)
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


def last_signatory(session: Session) -> str:
    """Return who signed the latest agreement for the association; empty before the first."""
    signed = select(Agreement.our_signatory).where(
        Agreement.signed_on.is_not(None), Agreement.our_signatory != ""
    )
    latest = signed.order_by(Agreement.signed_on.desc(), Agreement.id.desc()).limit(1)
    return session.scalar(latest) or ""


def agreement(session: Session, application_id: int) -> Agreement | None:
    """Return the agreement that holds or is being written, or None."""
    return session.scalar(
        select(Agreement)
        .where(
            Agreement.application_id == application_id,
            Agreement.state != domain.AgreementState.GIVEN_UP,
        )
        .options(
            selectinload(Agreement.reports),
            selectinload(Agreement.payments),
            joinedload(Agreement.file_version),
            joinedload(Agreement.signed_file),
        )
    )


def last_agreement_number(session: Session, application_id: int) -> int:
    """Return the number of the latest agreement, given up or not; 0 before the first."""
    last = select(func.max(Agreement.number)).filter_by(application_id=application_id)
    return session.scalar(last) or 0


def granted_lines() -> Select[*tuple[Any, ...]]:
    """Return the statement of what rulings grant, by year."""
    return (
        select(models.GrantLine.year, func.sum(models.GrantLine.ore))
        .join(ApplicationDecision, ApplicationDecision.id == models.GrantLine.decision_id)
        .where(ApplicationDecision.kind.in_(granting.GRANTING))
        .group_by(models.GrantLine.year)
    )


def by_year(session: Session, statement: Select[*tuple[Any, ...]]) -> dict[int, int]:
    """Return the öre of each year in a statement; years without money are left out."""
    return {year: int(ore) for year, ore in session.execute(statement) if ore}


def granted_by_year(session: Session, application_ids: Sequence[int]) -> dict[int, int]:
    """Return what attested §§ have granted these applications, in öre by calendar year."""
    own = granted_lines().where(ApplicationDecision.application_id.in_(application_ids), IN_EFFECT)
    return by_year(session, own.order_by(models.GrantLine.year))


def chain(session: Session, application: Application) -> list[Application]:
    """Return the application and those that it goes on from, itself first."""
    found = [application]
    while found[-1].extends_id is not None:
        found.append(session.get_one(Application, found[-1].extends_id))
    return found


def last_report_before(session: Session, application: Application) -> date | None:
    """Return the last day of report in the agreements that an application goes on from."""
    earlier = []
    for one in chain(session, application)[1:]:
        earlier.append(one.id)
        if one.topic:  # its agreement took the place of those before it
            break
    days = select(func.max(models.AgreementReport.due_on)).join_from(
        models.AgreementReport, Agreement
    )
    return session.scalar(days.where(Agreement.application_id.in_(earlier)))


def inherited(session: Session, earlier: Application) -> dict[str, dict[str, Any]]:
    """Return the answers that go on from a granted application, with the time that it was given."""
    found = answers(session, earlier.id)
    if earlier.topic:
        days = {"starts_on": str(earlier.starts_on), "ends_on": str(earlier.ends_on)}
        found["initiative"] = found["initiative"] | days
    return {
        key: one
        for key, one in found.items()
        if key not in {form.BUDGET, changing.CHANGE, changing.AMOUNTS}
    }


def changes_nothing(session: Session, application: Application) -> bool:
    """Say whether an extension or a change asks for neither money nor anything else."""
    goes_on = application.extends_id is not None and application.topic is None
    return goes_on and not (application.applied_ore or asked_changes(session, application))


def asked_changes(session: Session, application: Application) -> tuple[FieldChange, ...]:
    """Return what an extension or a change would change in what it goes on from."""
    if application.extends is None or application.topic:
        return ()
    before = inherited(session, application.extends)
    now = answers(session, application.id)
    if application.kind is ApplicationKind.EXTENSION:  # its time begins where the earlier one ends
        starts_on = now.get("initiative", {}).get("starts_on")
        before["initiative"] = {**before.get("initiative", {}), "starts_on": starts_on}
    return asked_otherwise(application.form, before, now)


def any_moved_in(session: Session) -> bool:
    """Say whether there are grants from before the move, which lists of applications lack."""
    return session.scalar(select(Application.id).where(Application.moved_in).limit(1)) is not None
