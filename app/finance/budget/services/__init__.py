"""Create, edit and discard the drafts of a year's budget.

Every action takes the year's lock, and states the version that its page showed.
"""

from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.association.register.services import cases as register_cases
from app.decisions.matters import services as matters
from app.finance.activities.services import resolve_activity, set_direction, store_activity
from app.finance.books import queries as books
from app.finance.books.domain.lines import FRAME_LINES, INDIVIDUAL
from app.finance.books.domain.outcome import whole_kronor
from app.finance.budget import queries
from app.finance.budget.domain import ended_projects
from app.finance.budget.domain import plan as rules
from app.finance.budget.domain.plan import YEAR_OFFSETS, ZERO_AMOUNTS, Amounts, BudgetItem, BudgetState
from app.finance.budget.models import Budget, BudgetLine, BudgetYear
from app.finance.ledger.queries import map_committed_by_item
from app.funding.ledger.domain.activities import Activity, build_project_activity
from app.funding.payments.domain.requests import require_no_personal_numbers
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, counters, db, edit_conflicts
from app.kernel.text.swedish import join_words
from app.meetings.minutes.queries import list_open_treatments

_record_audit = audit_log.Recorder("budget")


def lock_year(session: Session, year: int) -> None:
    """Take the lock on a year's budget and contributions, and expire loaded rows."""
    counters.lock(session, f"budget:{queries.require_budget_year(year)}")
    session.expire_all()


def lock_budget_year(session: Session, year: int, version: int | None = None) -> BudgetYear:
    """Lock and return a year's row, creating it if needed; reject a stale ``version``."""
    lock_year(session, year)
    budget_year = queries.find_budget_year(session, year) or BudgetYear(year=year, version_id=0)
    if version not in {None, budget_year.version_id}:
        raise DomainError("budget.changed")
    session.add(budget_year)
    session.flush()
    return budget_year


def record_change(
    session: Session, actor: Actor | None, budget_year: BudgetYear, action: str, message: str, **details: str
) -> None:
    """Write an audit entry and bump the year's version, so that open pages become stale."""
    budget_year.version_id += 1
    _record_audit(session, actor, budget_year, action, message, **details)


def get_or_open_case_id(session: Session, actor: Actor | None, budget_year: BudgetYear) -> int:
    """Return the id of the year's case, which is opened when it is first needed."""
    budget_year.case = budget_year.case or register_cases.open_case(
        session, actor=actor, heading=f"Budget {budget_year.year}"
    )
    session.flush()
    return budget_year.case.id


def _set_amounts(session: Session, budget: Budget, amounts: Amounts) -> None:
    """Replace a version's rows, dropping all-zero ones and storing new activities."""
    budget.lines = [
        BudgetLine(
            line=item.line,
            name=item.name,
            activity_id=store_activity(session, item.activity),
            ore=ore,
            next_ore=next_ore,
            last_ore=last_ore,
        )
        for item, (ore, next_ore, last_ore) in amounts.items()
        if ore or next_ore or last_ore
    ]


def _attach_projects(session: Session, amounts: Amounts) -> Amounts:
    """Give each name-only initiative row an own project, creating it if needed."""

    def resolve(item: BudgetItem) -> BudgetItem:
        if item.activity or not item.is_initiative:
            return item
        activity = resolve_activity(session, build_project_activity(item.name))
        set_direction(session, activity, item.line)
        return item._replace(activity=activity)

    return {resolve(item): years for item, years in amounts.items()}


def create_draft(session: Session, *, actor: Actor | None, year: int) -> Budget:
    """Create a year's next draft, from its adopted version or else from known figures.

    An own project gets nothing for the years after its last day.

    Raises:
        DomainError: ``budget.open``, ``matter.adoption_locked``, ``budget.rejection_unsigned``.
    """
    budget_year = lock_budget_year(session, year)
    if queries.find_open_version(session, year):
        raise DomainError("budget.open", year=year)
    matters.require_no_locked_adoption(session, budget_year.case_id)
    require_no_unsigned_rejection(session, budget_year)
    latest_adopted = queries.find_latest_adopted_until(session, year)
    if latest_adopted and latest_adopted.year == year:
        number, amounts = (latest_adopted.number + 1, queries.load_plan(session, latest_adopted).amounts)
    else:
        initial_amounts = rules.roll_forward(queries.load_plan(session, latest_adopted), year) if latest_adopted else {}
        initial_amounts = rules.apply_grants(
            initial_amounts or _build_first_amounts(session, year), map_committed_by_item(session, year)
        )
        number, amounts = 1, initial_amounts
    amounts = rules.apply_contributions(amounts, queries.sum_decided_by_line(session, year))
    draft = Budget(year=year, number=number, state=BudgetState.DRAFT)
    amounts, draft.reserved = rules.apply_new_names(amounts, latest_adopted.reserved if latest_adopted else [])
    _set_amounts(session, draft, amounts)
    _set_amounts(session, draft, ended_projects.leave_out(queries.load_plan(session, draft)).amounts)
    session.add(draft)
    record_change(session, actor, budget_year, "begun", f"påbörjade version {number} av budgeten för {year}")
    return draft


def _build_first_amounts(session: Session, year: int) -> Amounts:
    """Build the amounts of a first budget from last year's books and the entered frames."""
    last_outcome = books.find_outcome(session, year - 1)
    ore_by_line = last_outcome.lines if last_outcome and last_outcome.whole_year else {}
    amounts = {
        BudgetItem(key): tuple(max(whole_kronor(ore_by_line.get(key, 0)), 0) * 100 for _ in YEAR_OFFSETS)
        for key in rules.filter_budget_lines(books.load_lines(session))
    }
    frames = {frame.year: whole_kronor(frame.ore) * 100 for frame in frame_queries.list_frames(session)}
    if year in frames:
        amounts |= {BudgetItem(key): ZERO_AMOUNTS for key in FRAME_LINES}
        amounts[BudgetItem(INDIVIDUAL)] = tuple(frames.get(year + offset, frames[year]) for offset in YEAR_OFFSETS)
    return amounts


def sync_draft_contributions(session: Session, actor: Actor | None, year: int) -> None:
    """Update a year's draft, if any, with the members' current contributions."""
    draft = queries.find_open_version(session, year)
    if draft is None or not is_editable(session, draft):
        return
    decided_by_line = queries.sum_decided_by_line(session, year)
    _set_amounts(session, draft, rules.apply_contributions(queries.load_plan(session, draft).amounts, decided_by_line))
    message = f"registrerade medlemmarnas bidrag i version {draft.number}"
    record_change(session, actor, lock_budget_year(session, year), "written", message)


def rename_project_rows(session: Session, actor: Actor, project: Activity) -> None:
    """Give a project's new name to its rows in the drafts. What is proposed or adopted keeps its words."""
    has_row = Budget.lines.any(BudgetLine.activity_id == project.project_id)
    for draft in session.scalars(select(Budget).where(has_row).filter_by(state=BudgetState.DRAFT)).all():
        update_draft_names(session, actor, draft)


def update_draft_names(session: Session, actor: Actor | None, budget: Budget) -> None:
    """Give the rows of a version that is a draft their projects' present names."""
    session.flush()  # the lock expires what is loaded
    budget_year = lock_budget_year(session, budget.year)
    amounts = queries.load_plan(session, budget).amounts
    if is_editable(session, budget) and any(item != item.renamed for item in amounts):
        amounts, budget.reserved = rules.apply_new_names(amounts, budget.reserved)
        _set_amounts(session, budget, amounts)
        record_change(session, actor, budget_year, "written", f"bytte namn på ett projekt i version {budget.number}")
        session.flush()


def is_editable(session: Session, budget: Budget) -> bool:
    """Whether a version is a draft that no locked § adopts."""
    case_id = db.require(queries.find_budget_year(session, budget.year)).case_id
    return budget.state is BudgetState.DRAFT and not matters.list_locked_adoptions(session, case_id)


def require_editable(session: Session, budget: Budget) -> None:
    if not is_editable(session, budget):
        raise DomainError("matter.adoption_locked" if budget.state is BudgetState.DRAFT else "budget.locked")


def _list_unsigned_rulings(session: Session, budget_year: BudgetYear) -> list[MatterRuling]:
    treatments = list_open_treatments(session, budget_year.case_id) if budget_year.case_id else []
    return [treatment.ruling for treatment in treatments if treatment.paragraph and treatment.ruling]


def require_no_unsigned_rejection(session: Session, budget_year: BudgetYear) -> None:
    """Refuse to build on the adopted version while a § that may revoke it awaits its signatures."""
    if any(ruling.verdict is Verdict.REJECT for ruling in _list_unsigned_rulings(session, budget_year)):
        raise DomainError("budget.rejection_unsigned")


def save_draft(
    session: Session,
    *,
    actor: Actor | None,
    budget: Budget,
    version: int,
    amounts: Amounts,
    comment: str = "",
    reserved: Collection[str] = (),
) -> None:
    """Replace a draft's amounts; ``reserved`` names the initiatives outside the frame.

    Raises:
        DomainError: ``budget.locked``, or on an amount.
        EditConflict: when somebody else has written other amounts since ``version``.
    """
    budget_year = lock_budget_year(session, budget.year)
    require_editable(session, budget)
    saved_plan = queries.load_plan(session, budget)
    require_no_personal_numbers(comment=" ".join([comment, *(item.name for item in amounts)]))
    rules.require_valid_amounts(amounts, rules.filter_budget_lines(saved_plan.lines))
    amounts, reserved = rules.apply_new_names(_attach_projects(session, amounts), reserved)
    changes = []
    for item in rules.sort_items({*amounts, *saved_plan.amounts}, saved_plan.lines):
        new, old = amounts.get(item, ZERO_AMOUNTS), saved_plan.amounts.get(item, ZERO_AMOUNTS)
        for offset in YEAR_OFFSETS:
            if new[offset] != old[offset]:
                label = f"{item.label(saved_plan.lines)} {budget.year + offset}"
                changes.append((item.field(offset), label, format_kronor(new[offset]), format_kronor(old[offset])))
    if comment != budget.comment:
        changes.append(("comment", "Kommentar", comment, budget.comment))
    reserved_names = sorted({item.name for item in amounts if item.is_planned and item.name in reserved})
    if reserved_names != budget.reserved:
        changes.append(("reserved", "Söks inte", join_words(reserved_names), join_words(budget.reserved)))
    if not edit_conflicts.save(session, budget_year, {}, version=version, texts=changes):
        return
    _set_amounts(session, budget, amounts)
    budget.comment, budget.reserved = comment, reserved_names
    previous_text = "\n".join(f"{label}: {old or '(tomt)'}" for _, label, _, old in changes)
    message = f"ändrade version {budget.number} av budgeten för {budget.year}"
    _record_audit(session, actor, budget_year, "written", message, replaced=[("Före ändringen", previous_text)])


def remove_ended_projects(session: Session, *, actor: Actor | None, budget: Budget, version: int) -> None:
    """Remove what a draft gives own projects after their last day; the log keeps the amounts.

    Raises:
        DomainError: ``budget.changed``, ``budget.locked``.
    """
    lock_budget_year(session, budget.year, version)
    plan = ended_projects.leave_out(queries.load_plan(session, budget))
    amounts = {item: years for item, years in plan.amounts.items() if any(years)}
    save_draft(
        session,
        actor=actor,
        budget=budget,
        version=version,
        amounts=amounts,
        comment=budget.comment,
        reserved=budget.reserved,
    )


def discard_draft(session: Session, *, actor: Actor | None, budget: Budget, version: int) -> None:
    """Delete a draft; raises DomainError if it has been sent to the members, or an unsigned § rules on it."""
    budget_year = lock_budget_year(session, budget.year, version)
    require_editable(session, budget)
    consultation = queries.find_consultation(session, budget.year)
    if consultation and consultation.budget_id == budget.id:
        raise DomainError("budget.consulted")
    if any(ruling.version.startswith(f"{budget.number}:") for ruling in _list_unsigned_rulings(session, budget_year)):
        raise DomainError("budget.in_minutes")
    session.delete(budget)
    record_change(session, actor, budget_year, "discarded", f"tog bort utkastet till version {budget.number}")
