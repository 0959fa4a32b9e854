"""A budget that the board adopted in minutes that are kept outside Klubba."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain.authority import OutsideDecision
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import Verdict
from app.decisions.matters.services import gate
from app.finance.budget import queries
from app.finance.budget.models import Budget
from app.finance.budget.services import lock_budget_year, require_editable
from app.finance.budget.services.matter import BudgetMatter
from app.finance.budget.services.proposal import load_decidable_plan
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError


def record_external_adoption(
    session: Session, *, actor: Actor | None, budget: Budget, version: int, day: date, reference: str
) -> None:
    """Adopt a draft by a decision that was taken outside Klubba.

    Raises:
        DomainError: on ``day`` or ``reference``; when the version is before the board here.
    """
    matter = _lock_matter(session, budget, version)
    load_decidable_plan(session, budget)
    require_editable(session, budget)
    if day > clock.today():
        raise DomainError("budget.future", field="day")
    previous_version = queries.find_adopted_version(session, budget.year)
    if previous_version and previous_version.decided_on and day < previous_version.decided_on:
        raise DomainError("budget.before", field="day", day=previous_version.decided_on)
    reference = reference.strip()
    if not reference:
        raise DomainError("budget.no_reference", field="reference")
    decision = _cite(matter, day, f"§ {reference}" if reference.isdigit() else reference)
    gate.put_into_effect(matter, matter.build_ruling(Verdict.ADOPT, {}), OutsideDecision(), decision, actor=actor)


def undo_external_adoption(session: Session, *, actor: Actor | None, budget: Budget, version: int) -> None:
    """Turn the latest version back into a draft, if the office entered its adoption by hand."""
    matter = _lock_matter(session, budget, version)
    if matter.row is not budget or budget.decided_on is None or budget.adopted_by_id:
        raise DomainError("budget.stands")
    gate.put_into_effect(
        matter, None, OutsideDecision(), _cite(matter, budget.decided_on, budget.reference), actor=actor
    )


def _lock_matter(session: Session, budget: Budget, version: int) -> BudgetMatter:
    """Return the budget as a matter. One that has never been on an agenda has no case."""
    budget_year = lock_budget_year(session, budget.year, version)
    return BudgetMatter(session, budget_year.case_id or 0, budget_year)


def _cite(matter: BudgetMatter, day: date, reference: str) -> DecisionRecorded:
    board = organisation.get_board(matter.session)
    return DecisionRecorded(matter.case_id, 0, day, board.id, board.name, reference, clauses=())
