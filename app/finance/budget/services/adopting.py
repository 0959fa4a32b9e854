"""Propose and adopt a budget, and update the grant frames and calendar duty to match."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.association.register.domain import AgendaMatter, DecisionRecorded, MatterPaper
from app.association.register.domain.rulings import Verdict
from app.decisions.matters import services as matters
from app.finance.budget import documents, queries
from app.finance.budget.domain import consulting
from app.finance.budget.domain.plan import BudgetPlan, BudgetState
from app.finance.budget.models import Budget, BudgetYear
from app.finance.budget.services import get_or_open_case_id, lock_budget_year, record_change
from app.finance.budget.services.consulting import close_consultation
from app.funding.figures.services import store_as_word
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import frame
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.agenda import services as agenda_services
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind


def _load_decidable_plan(session: Session, budget: Budget) -> BudgetPlan:
    """Load a version's plan, rejecting one that is already adopted or is empty."""
    if budget.state is BudgetState.ADOPTED:
        raise DomainError("budget.changed")
    plan = queries.load_plan(session, budget)
    if not plan.by_line():
        raise DomainError("budget.empty", year=budget.year)
    return plan


def propose_budget(session: Session, *, actor: Actor, budget: Budget, version: int, meeting_id: int) -> None:
    """Lock a version and put it on a meeting's agenda, with the members' views as an annex.

    Raises:
        DomainError: ``budget.empty``, or on ``meeting``.
    """
    budget_year = lock_budget_year(session, budget.year, version)
    plan = _load_decidable_plan(session, budget)
    meeting = next(
        (candidate for candidate in queries.list_open_board_meetings(session) if candidate.meeting_id == meeting_id),
        None,
    )
    if meeting is None:
        raise DomainError("budget.no_meeting", field="meeting")
    case_id = get_or_open_case_id(session, actor, budget_year)
    budget.state, budget.clause, budget.heard = BudgetState.PROPOSED, plan.clause, {}
    document = documents.build_budget_document(session, budget)
    file = store_as_word(session, document, actor=actor, filename=f"{document.title}, förslag.docx")
    content = f"Förslag till budget för {budget.year}, version {budget.number}"
    register.register_record(session, actor=actor, case_id=case_id, content=content, file_version_ids=[file.id])
    papers, background = [MatterPaper(content, file.id)], [budget.comment]
    consultation = queries.find_consultation(session, budget.year)
    if consultation and consultation.budget_id == budget.id:
        views_document = documents.build_member_views_document(session, budget.year)
        is_annex_current = consultation.closed_on and not queries.describe_changes_since_consultation(
            session, consultation
        )
        annex = consultation.annex if is_annex_current else None
        annex = annex or store_as_word(session, views_document, actor=actor, filename=f"{views_document.title}.docx")
        papers.append(MatterPaper(views_document.title, annex.id))
        answers_summary = consulting.summarize_answers([view.answer for view in consultation.views])
        background.append(f"Förslaget har varit på samråd. {answers_summary}")
    board_matter = db.or_404(matters.find_matter(session, case_id))
    matter = AgendaMatter(
        case_id,
        f"{plan.kind} för {budget.year}",
        "\n\n".join(filter(None, [*background, plan.in_short])),
        ruling=board_matter.build_ruling(Verdict.ADOPT, {}),
        papers=tuple(papers),
    )
    agenda_services.take_case_off_agenda(session, actor, case_id)  # with its earlier annexes
    matters.place_on_agenda(board_matter, actor=actor, meeting_id=meeting_id, proposal=matter)
    message = f"lade version {budget.number} på dagordningen för {meeting.held_on}"
    record_change(session, actor, budget_year, "proposed", message)


def withdraw_proposal(session: Session, *, actor: Actor, budget: Budget, version: int) -> None:
    """Turn a proposal back into a draft, and remove it from the agendas that are still open."""
    budget_year = lock_budget_year(session, budget.year, version)
    if budget.state is not BudgetState.PROPOSED:
        raise DomainError("budget.changed")
    if budget.held:
        raise DomainError("budget.held")
    budget.state, budget.clause = BudgetState.DRAFT, ""
    agenda_services.take_case_off_agenda(session, actor, get_or_open_case_id(session, actor, budget_year))
    record_change(session, actor, budget_year, "withdrawn", f"låste upp version {budget.number} för ändring")


def adopt_by_paragraph(session: Session, actor: Actor | None, budget: Budget, decision: DecisionRecorded) -> None:
    """Adopt a budget version by an attested § (rule DEC). Idempotent."""
    budget_year = lock_budget_year(session, budget.year)
    if budget.state is not BudgetState.ADOPTED:
        _mark_adopted(
            session, actor, budget_year, budget, decision.paragraph_label, decision.meeting_on, decision.record_id
        )


def revoke_adoption(session: Session, actor: Actor | None, budget: Budget, audit_message: str) -> None:
    """Turn an adopted version back into a draft, and update frames and calendar duty."""
    budget.state, budget.reference, budget.decided_on = BudgetState.DRAFT, "", None
    budget.adopted_by_id, budget.clause = None, ""
    record_change(session, actor, lock_budget_year(session, budget.year), "taken_back", audit_message)
    if budget.number == 1:
        calendar.unmark_duty(session, actor=actor, year=budget.year - 1, kind=DutyKind.BUDGET)
    for year in queries.load_plan(session, budget).years:
        _update_frame(session, actor, year, budget.year)


def record_external_adoption(
    session: Session, *, actor: Actor | None, budget: Budget, version: int, day: date, reference: str
) -> None:
    """Adopt a draft by a decision that was taken outside Klubba.

    Raises:
        DomainError: on ``day`` or ``reference``; when the version is before the board here.
    """
    budget_year = lock_budget_year(session, budget.year, version)
    _load_decidable_plan(session, budget)
    if budget.state is not BudgetState.DRAFT:
        raise DomainError("budget.locked")
    if day > clock.today():
        raise DomainError("budget.future", field="day")
    previous_version = queries.find_adopted_version(session, budget.year)
    if previous_version and previous_version.decided_on and day < previous_version.decided_on:
        raise DomainError("budget.before", field="day", day=previous_version.decided_on)
    reference = reference.strip()
    if not reference:
        raise DomainError("budget.no_reference", field="reference")
    _mark_adopted(session, actor, budget_year, budget, f"§ {reference}" if reference.isdigit() else reference, day)


def undo_external_adoption(session: Session, *, actor: Actor | None, budget: Budget, version: int) -> None:
    """Turn the latest version back into a draft, if the office entered its adoption by hand."""
    lock_budget_year(session, budget.year, version)
    latest = queries.list_versions(session, budget.year)[0]
    if latest is not budget or budget.state is not BudgetState.ADOPTED or budget.adopted_by_id:
        raise DomainError("budget.stands")
    message = (
        f"ångrade registreringen av att version {budget.number} fastställdes {budget.decided_on}, {budget.reference}"
    )
    revoke_adoption(session, actor, budget, message)


def _mark_adopted(
    session: Session,
    actor: Actor | None,
    budget_year: BudgetYear,
    budget: Budget,
    reference: str,
    day: date,
    record_id: int | None = None,
) -> None:
    """Mark a version adopted, update the frames, close the samråd and mark the duty done."""
    budget.state, budget.reference, budget.decided_on = BudgetState.ADOPTED, reference, day
    budget.adopted_by_id, budget.heard, budget.held = record_id, {}, False
    message = f"registrerade att version {budget.number} fastställdes {day}, {reference}"
    record_change(session, actor, budget_year, "adopted", message)
    for plan_year in queries.load_plan(session, budget).years:
        _update_frame(session, actor, plan_year, budget.year)
    consultation = queries.find_consultation(session, budget.year)
    if consultation and not consultation.closed_on:
        close_consultation(session, actor=actor, consultation=consultation)
    if budget.number == 1:  # rule F18
        calendar.mark_duty(
            session,
            actor=actor,
            year=budget.year - 1,
            kind=DutyKind.BUDGET,
            done_on=min(day, clock.today()),
            reference=reference,
        )


def _update_frame(session: Session, actor: Actor | None, year: int, changed_year: int) -> None:
    """Set a year's frame from its budget or latest plan, or remove it (rule FRAME).

    ``changed_year`` is the year whose budget has just been adopted or revoked.
    """
    budget, current_frame = (queries.find_latest_adopted_until(session, year), frame_queries.find_frame(session, year))
    plan = queries.load_plan(session, budget) if budget else None
    if (
        plan
        and plan.year <= changed_year
        and year in plan.planned_years
        and (plan.year == year or plan.for_initiatives(year))
    ):
        source_label = "Budget" if plan.year == year else "Plan i budget"
        ore, source = (plan.frame(year), f"{source_label} {plan.year}, {plan.reference}, {plan.decided_on}")
        version = current_frame.version_id if current_frame else 0
        frame.write_frame(session, actor=actor, year=year, ore=ore, source=source, version=version)
    elif current_frame and current_frame.source.startswith(
        (f"Budget {changed_year},", f"Plan i budget {changed_year},")
    ):
        frame.remove_frame(session, actor=actor, frame=current_frame)


def hold_open_version(session: Session, *, actor: Actor | None, year: int) -> int | None:
    """Lock the open version for a verksamhetsplan that prints it; return its id, if any."""
    budget_year, budget = lock_budget_year(session, year), queries.find_open_version(session, year)
    if budget is None:
        return None
    _load_decidable_plan(session, budget)
    budget.state, budget.held = BudgetState.PROPOSED, True
    record_change(session, actor, budget_year, "held", f"låste version {budget.number} i Verksamhetsplan och budget")
    return budget.id


def release_held_version(session: Session, *, actor: Actor | None, budget_id: int) -> None:
    """Release a budget version that was held by a verksamhetsplan, now unlocked."""
    budget = session.get_one(Budget, budget_id)
    budget_year = lock_budget_year(session, budget.year)
    if budget.held:
        budget.state, budget.held = (BudgetState.PROPOSED if budget.clause else BudgetState.DRAFT, False)
        record_change(session, actor, budget_year, "released", f"tog version {budget.number} ur det låsta dokumentet")


def adopt_with_plan(session: Session, *, actor: Actor | None, budget_id: int, decision: DecisionRecorded) -> None:
    """Adopt a version by the attested § that adopts its verksamhetsplan."""
    adopt_by_paragraph(session, actor, session.get_one(Budget, budget_id), decision)
