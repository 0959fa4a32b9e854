"""Create, edit and discard the drafts of a year's budget.

Every action takes the year's lock, and states the version that its page showed.
"""

from collections.abc import Collection

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.finance.activities.services import resolve_activity, set_direction, store_activity
from app.finance.books import queries as books
from app.finance.books.domain.lines import FRAME_LINES, INDIVIDUAL
from app.finance.books.domain.outcome import whole_kronor
from app.finance.budget import queries
from app.finance.budget.domain import plan as rules
from app.finance.budget.domain.plan import NOTHING, YEARS, Amounts, BudgetItem, BudgetState
from app.finance.budget.models import Budget, BudgetLine, BudgetYear, OwnForecast
from app.finance.ledger.queries import committed_by_item
from app.funding.ledger.domain.activities import build_project_activity
from app.funding.payments.domain import require_no_personal_numbers
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, counters, editing
from app.kernel.text.swedish import join_words

_note = audit_log.Recorder("budget")


def wait_for(session: Session, year: int) -> None:
    """Take the lock on a year's budget and contributions, and expire loaded rows."""
    counters.lock(session, f"budget:{queries.known_year(year)}")
    session.expire_all()


def locked(session: Session, year: int, version: int | None = None) -> BudgetYear:
    """Lock and return a year's row, creating it if needed; reject a stale ``version``."""
    wait_for(session, year)
    found = queries.budget_year(session, year) or BudgetYear(year=year, version_id=0)
    if version not in {None, found.version_id}:
        raise DomainError("budget.changed")
    session.add(found)
    session.flush()
    return found


def log(
    session: Session, actor: Actor | None, year: BudgetYear, action: str, did: str, **details: str
) -> None:
    """Write an audit entry and bump the year's version, so that open pages become stale."""
    year.version_id += 1
    _note(session, actor, year, action, did, **details)


def case_of(session: Session, actor: Actor | None, year: BudgetYear) -> int:
    """Return the id of the year's case, which is opened when it is first needed."""
    year.case = year.case or register.open_case(session, actor=actor, heading=f"Budget {year.year}")
    session.flush()
    return year.case.id


def _put(session: Session, row: Budget, amounts: Amounts) -> None:
    lines = [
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
    row.lines = lines


def _with_projects(session: Session, amounts: Amounts) -> Amounts:
    """Create an own project for each initiative row that was entered by name only."""

    def resolve(item: BudgetItem) -> BudgetItem:
        if item.activity or not item.is_initiative:
            return item
        activity = resolve_activity(session, build_project_activity(item.name))
        set_direction(session, activity, item.line)
        return item._replace(activity=activity)

    return {resolve(item): years for item, years in amounts.items()}


def begin(session: Session, *, actor: Actor | None, year: int) -> Budget:
    """Create a year's next draft, from its adopted version or else from known figures.

    Raises:
        DomainError: ``budget.open``.
    """
    found = locked(session, year)
    if queries.open_version(session, year):
        raise DomainError("budget.open", year=year)
    before = queries.latest_until(session, year)
    if before and before.year == year:
        number, amounts = before.number + 1, queries.plan_of(session, before).amounts
    else:
        start = rules.rolled(queries.plan_of(session, before), year) if before else {}
        start = rules.with_granted(start or _first(session, year), committed_by_item(session, year))
        number, amounts = 1, rules.with_contributions(start, queries.decided_by_line(session, year))
    made = Budget(year=year, number=number, state=BudgetState.DRAFT)
    made.reserved = before.reserved if before else []
    _put(session, made, amounts)
    session.add(made)
    log(session, actor, found, "begun", f"påbörjade version {number} av budgeten för {year}")
    return made


def _first(session: Session, year: int) -> Amounts:
    """Build the amounts of a first budget from last year's books and the entered frames."""
    booked = books.outcome(session, year - 1)
    lines = booked.lines if booked and booked.whole_year else {}
    found = {
        BudgetItem(key): tuple(max(whole_kronor(lines.get(key, 0)), 0) * 100 for _ in YEARS)
        for key in rules.budgeted(books.lines(session))
    }
    frames = {one.year: whole_kronor(one.ore) * 100 for one in frame_queries.list_frames(session)}
    if year in frames:
        found |= {BudgetItem(key): NOTHING for key in FRAME_LINES}
        found[BudgetItem(INDIVIDUAL)] = tuple(frames.get(year + at, frames[year]) for at in YEARS)
    return found


def follow_contributions(session: Session, actor: Actor | None, year: int) -> None:
    """Update a year's draft, if any, with the members' current contributions."""
    row = queries.open_version(session, year)
    if row is None or row.state is not BudgetState.DRAFT:
        return
    paid = queries.decided_by_line(session, year)
    _put(session, row, rules.with_contributions(queries.plan_of(session, row).amounts, paid))
    did = f"registrerade medlemmarnas bidrag i version {row.number}"
    log(session, actor, locked(session, year), "written", did)


def _draft(row: Budget) -> None:
    if row.state is not BudgetState.DRAFT:
        raise DomainError("budget.locked")


def write(
    session: Session,
    *,
    actor: Actor | None,
    row: Budget,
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
    year = locked(session, row.year)
    _draft(row)
    before = queries.plan_of(session, row)
    require_no_personal_numbers(comment=" ".join([comment, *(item.name for item in amounts)]))
    rules.check(amounts, rules.budgeted(before.lines))
    amounts = _with_projects(session, amounts)
    changes = [
        (
            item.field(at),
            f"{item.label(before.lines)} {row.year + at}",
            format_kronor(new),
            format_kronor(old),
        )
        for item in rules.in_order({*amounts, *before.amounts}, before.lines)
        for at in YEARS
        if (new := amounts.get(item, NOTHING)[at]) != (old := before.amounts.get(item, NOTHING)[at])
    ]
    if comment != row.comment:
        changes.append(("comment", "Kommentar", comment, row.comment))
    outside = sorted({one.name for one in amounts if one.is_planned and one.name in reserved})
    if outside != row.reserved:
        changes.append(("reserved", "Söks inte", join_words(outside), join_words(row.reserved)))
    if not editing.save(session, year, {}, version=version, texts=changes):
        return
    _put(session, row, amounts)
    row.comment, row.reserved = comment, outside
    were = "\n".join(f"{label}: {old or '(tomt)'}" for _, label, _, old in changes)
    did = f"ändrade version {row.number} av budgeten för {row.year}"
    _note(session, actor, year, "written", did, replaced=[("Före ändringen", were)])


def discard(session: Session, *, actor: Actor | None, row: Budget, version: int) -> None:
    """Delete a draft; raises DomainError if it has been sent to the members."""
    year = locked(session, row.year, version)
    _draft(row)
    consulted = queries.consultation(session, row.year)
    if consulted and consulted.budget_id == row.id:
        raise DomainError("budget.consulted")
    session.delete(row)
    log(session, actor, year, "discarded", f"tog bort utkastet till version {row.number}")
