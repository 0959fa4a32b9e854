"""Propose a budget to the board, by itself or in a verksamhetsplan."""

from sqlalchemy.orm import Session

from app.association.register.domain.matters import AgendaMatter, MatterPaper
from app.association.register.domain.rulings import Verdict
from app.association.register.services import records as register_records
from app.decisions.matters import services as matters
from app.finance.budget import documents, queries
from app.finance.budget.domain import consultation as consultation_rules
from app.finance.budget.domain.plan import BudgetPlan, BudgetState
from app.finance.budget.models import Budget
from app.finance.budget.services import (
    get_or_open_case_id,
    lock_budget_year,
    record_change,
    require_no_unsigned_rejection,
    update_draft_names,
)
from app.funding.figures.services import store_as_word
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.agenda import services as agenda_services


def load_decidable_plan(session: Session, budget: Budget) -> BudgetPlan:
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
    plan = load_decidable_plan(session, budget)
    meeting = queries.find_open_board_meeting(session, meeting_id)
    if meeting is None:
        raise DomainError("budget.no_meeting", field="meeting")
    case_id = get_or_open_case_id(session, actor, budget_year)
    board_matter = db.require(matters.find_matter(session, case_id))
    if budget.state is BudgetState.DRAFT and not matters.list_deciding(board_matter):
        budget.digest_at_upgrade = None  # nothing open names it in the old way
    ruling = board_matter.build_ruling(Verdict.ADOPT, {})
    budget.state, budget.clause, budget.heard = BudgetState.PROPOSED, ruling.clauses[0], {}
    document = documents.build_budget_document(session, budget)
    file = store_as_word(session, document, actor=actor, filename=f"{document.title}, förslag.docx")
    content = f"Förslag till budget för {budget.year}, version {budget.number}"
    register_records.register_record(session, actor=actor, case_id=case_id, content=content, file_version_ids=[file.id])
    papers, background = [MatterPaper(content, file.id)], [budget.comment]
    consultation = queries.find_consultation(session, budget.year)
    if consultation and consultation.budget_id == budget.id:
        views_document = documents.build_member_views_document(session, budget.year)
        has_changed = queries.describe_changes_since_consultation(session, consultation)
        annex = consultation.annex if consultation.closed_on and not has_changed else None
        annex = annex or store_as_word(session, views_document, actor=actor, filename=f"{views_document.title}.docx")
        papers.append(MatterPaper(views_document.title, annex.id))
        answers_summary = consultation_rules.summarize_answers([view.answer for view in consultation.views])
        background.append(f"Förslaget har varit på samråd. {answers_summary}")
    matter = AgendaMatter(
        case_id,
        f"{plan.kind} för {budget.year}",
        "\n\n".join(filter(None, [*background, plan.in_short])),
        ruling=ruling,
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
    matters.require_no_locked_adoption(session, budget_year.case_id)
    budget.state, budget.clause = BudgetState.DRAFT, ""
    agenda_services.take_case_off_agenda(session, actor, get_or_open_case_id(session, actor, budget_year))
    record_change(session, actor, budget_year, "withdrawn", f"låste upp version {budget.number} för ändring")
    update_draft_names(session, actor, budget)


def hold_open_version(session: Session, *, actor: Actor | None, year: int) -> int | None:
    """Lock the open version for a verksamhetsplan that prints it; return its id, if any."""
    budget_year, budget = lock_budget_year(session, year), queries.find_open_version(session, year)
    if any(ruling.terms for ruling in matters.list_locked_adoptions(session, budget_year.case_id)):
        raise DomainError("budget.amended")
    if budget is None:
        require_no_unsigned_rejection(session, budget_year)
        return None
    load_decidable_plan(session, budget)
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
        update_draft_names(session, actor, budget)
