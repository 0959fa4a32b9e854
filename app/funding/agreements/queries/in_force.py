"""An initiative's current terms, and what blocks an application to change them."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sqlalchemy.orm import Session

from app.funding.agreements.domain.terms import Terms, merge_terms
from app.funding.agreements.queries import carry_overs, list_changes_under_way
from app.funding.applications import queries
from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.budget import ApplicationBudget, read_budget
from app.funding.applications.domain.grant_changes import CHANGE_GRACE_PERIOD, Change, Grant, Line, Topic
from app.funding.applications.models import Application, Collaborator
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import FINISHED_STATES, InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import queries as payments
from app.funding.reports.queries import schedules
from app.funding.reports.queries.acceptance import load_reported_costs
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import db, memo
from app.kernel.text.swedish import join_words


@dataclass(frozen=True, slots=True)
class InForce:
    """An initiative's state after all its signed agreements.

    ``applications`` are those of the agreements, in order. The amounts are öre by line: ``paid``
    cannot be removed by a change, ``moved`` was moved by the office since the last agreement,
    ``used`` is from the last report, and ``released`` has been returned to the frame.
    """

    grant: Grant
    terms: Terms
    paid: Mapping[Line, int]
    moved: Mapping[Line, int]
    used: Mapping[Line, int]
    released: Mapping[Line, int]
    # What each line has gained or lost at New Year, by extensions that carry unused money.
    carried: Mapping[Line, int]
    applications: Sequence[Application]
    # Those whose agreements no later one has replaced.
    agreed_applications: Sequence[Application]
    people: Sequence[Collaborator]
    # The initiative has left the agreed state, or has reported costs.
    begun: bool
    # The initiative is in a finished state.
    over: bool
    is_standing: bool = False

    @property
    def carries_from(self) -> int:
        """The first year whose unused money an extension that is begun today may carry."""
        return min(clock.today(), self.grant.ends_on).year

    def moved_since(self, change: Change) -> dict[Line, int]:
        """Return the öre per line that the office has moved since the change was begun."""
        moves = Counter(self.moved)
        moves.subtract(dict(change.moved))
        return {line: ore for line, ore in moves.items() if ore}

    def compute_minimum_amounts(self, change: Change, after: Grant) -> dict[Line, int]:
        """Compute the least öre each line must keep, allowing for the office's later moves."""
        late_moves = self.moved_since(change)
        advances = Counter(self.paid) - Counter(self.released)
        minimums = Counter(
            grant_changes.reallocate_advances(
                advances, change.before.plus(late_moves), after.plus(late_moves), self.used
            )
        )
        # Released money cannot be moved. Ending the initiative replaces a release on an unpaid
        # line.
        ends_initiative = change.topic in {Topic.END, Topic.CANCEL}
        minimums.update({line: ore for line, ore in self.released.items() if line in self.paid or not ends_initiative})
        minimums.subtract(late_moves)
        return minimums

    def sum_moved_advances(self, change: Change, after: Grant) -> dict[int, int]:
        """Sum the paid öre that a change brings to each year; negative for a year that they leave."""
        late_moves = self.moved_since(change)
        before = change.before.plus(late_moves)
        advances = (Counter(self.paid) - Counter(self.released)) & Counter(before.amounts)
        moved = Counter(grant_changes.reallocate_advances(advances, before, after.plus(late_moves), self.used))
        moved.subtract(advances)
        return grant_changes.sum_by_year(moved)

    def list_shortfalls(self, change: Change, after: Grant) -> list[dict[str, Any]]:
        """List the details of each line that a change would leave below what it must keep."""
        minimums = self.compute_minimum_amounts(change, after)
        return list(grant_changes.list_lines_below_paid(change.before.amounts, after.amounts, minimums))

    def is_written_by(self, actor: Actor) -> bool:
        """Return whether the actor is one of the owner's writers, not just a commenter."""
        writers = (collaborator for collaborator in self.people if collaborator.part is not WriterPart.COMMENT)
        return any(collaborator.person_id == actor.person_id for collaborator in writers)


def find_in_force_in_chain(session: Session, application: Application) -> InForce | None:
    """Return the current terms of the initiative an application belongs to or continues."""
    for earlier in queries.list_application_chain(session, application):
        if current := find_in_force(session, earlier.id):
            return current
    return None


def find_in_force(session: Session, application_id: int) -> InForce | None:
    """Return the current terms of the application's own initiative, or None. Memoized."""
    initiative = initiatives.find_initiative_for_application(session, application_id)
    if initiative is None:
        return None
    return memo.memoize(session, f"in force {initiative.id}", lambda: _build_in_force(session, initiative))


def _build_in_force(session: Session, initiative: Initiative) -> InForce:
    agreements = grant_queries.list_signed_agreements(session, initiative)
    lines = tuple(((line.text, line.year), line.ore) for line in grant_queries.list_granted_lines(session, initiative))
    organisation_number = initiatives.get_current_owner_application(initiative).organisation_number
    moves = payments.map_moved_by_line(session, initiative)
    used = _without_zeros(schedules.map_used_so_far(session, initiative))
    applications = [initiative.first_application, *(extension.application for extension in initiative.extensions)]
    agreed_ids = {agreement.application_id for agreement in agreements}
    return InForce(
        grant=Grant(initiative.owner, organisation_number, initiative.starts_on, initiative.ends_on, lines).plus(moves),
        terms=Terms(
            budget=ApplicationBudget(
                costs=tuple(cost for agreement in agreements for cost in read_budget(agreement.budget).costs)
            ),
            reports=tuple(grant_queries.list_initiative_report_days(session, initiative)),
            payments=tuple(grant_queries.list_planned_payments(session, initiative)),
            terms=merge_terms([agreement.terms for agreement in agreements]),
            our_signatory=agreements[-1].our_signatory,
            early_reason=next((each.early_reason for each in reversed(agreements) if each.early_reason), ""),
        ),
        paid=payments.map_committed_by_line(session, initiative),
        moved=moves,
        used=used,
        released=_without_zeros(payments.map_released_by_line(session, initiative)),
        carried=carry_overs.sum_carried_by_line(session, initiative),
        applications=applications,
        agreed_applications=[application for application in applications if application.id in agreed_ids],
        people=initiatives.list_owner_side(session, initiative),
        begun=initiative.state is not InitiativeState.AGREED or bool(used),
        over=initiative.state in FINISHED_STATES,
        is_standing=initiative.budgeted_from is not None,
    )


def _without_zeros(amounts: Mapping[Line, int]) -> dict[Line, int]:
    return {line: ore for line, ore in amounts.items() if ore}


def describe_money_left_behind(session: Session, current: InForce, grant: Grant, carries_from: int) -> str:
    """Warn of the money that ``grant`` leaves unused in years that no extension carries; empty if there is none."""
    initiative = db.require(initiatives.find_initiative_for_application(session, current.applications[0].id))
    costs = load_reported_costs(session, initiative)
    carried_years = carry_overs.map_carrying_years(session, initiative)
    unused = Counter(grant.amounts)
    unused.subtract(costs.reported)
    unused.subtract(current.released)
    amounts = []
    for year, ore in grant_changes.sum_by_year(unused).items():
        if ore > 0 and year < carries_from and year not in carried_years:
            amount = f"{format_kronor(ore)} för {year}"
            amounts.append(amount if costs.covers(year) else f"högst {amount} (året är inte färdigrapporterat)")
    if not amounts:
        return ""
    return (
        f"oförbrukade medel från tidigare år följer inte med förlängningen: {join_words(amounts)}. "
        "Ska de användas behöver ändringen sänka det årets belopp och höja ett senare års lika mycket. "
        "Styrelsen kan också flytta dem senare."
    )


def describe_change_leaving_money(session: Session, current: InForce, change: Change, after: Grant) -> str:
    """Return :func:`describe_money_left_behind` for an extension without new money, and "" for other changes."""
    if change.topic is not Topic.TIME or change.carries_from is None:
        return ""
    return describe_money_left_behind(session, current, after, change.carries_from)


def find_replacing_change(session: Session, application: Application) -> Application | None:
    """Return the latest change whose agreement has replaced this application's."""
    current = find_in_force_in_chain(session, application)
    later = [other for other in (current.applications if current else ()) if other.id > application.id]
    return next((other for other in reversed(later) if other.topic and not other.letter_suffices), None)


def check_change_allowed(session: Session, earlier: Application, current: InForce | None) -> DomainError | None:
    """Return the error that blocks beginning or submitting a change today, or None.

    One change is handled at a time, so that its baseline is still valid when it is signed.
    """
    if current.over if current else earlier.declined_on:
        return DomainError("change.over")
    if current and current.is_standing:
        return DomainError("initiative.standing")
    if current and (last := current.applications[-1]).awaits_takeover:
        return DomainError("change.awaits_takeover", day=last.owner_from)
    ends_on = current.grant.ends_on if current else earlier.ends_on
    if ends_on and ends_on < clock.today() - CHANGE_GRACE_PERIOD:
        return DomainError("change.too_late", day=ends_on.isoformat())
    signed_ids = [application.id for application in (current.applications if current else [earlier])]
    for other in list_changes_under_way(session, signed_ids):
        return DomainError("change.under_way", number=other.case and other.case.number)
    return None
