"""An initiative's current terms, and what blocks an application to change them."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.funding.agreements import domain
from app.funding.agreements.queries import list_changes_under_way
from app.funding.applications import queries
from app.funding.applications.domain import WriterPart, changes
from app.funding.applications.domain.budget import ApplicationBudget, budget_of
from app.funding.applications.domain.changes import STILL_CHANGED, Change, Grant, Line, Topic
from app.funding.applications.models import Application, Collaborator
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import OVER, InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payments
from app.funding.reports import queries as reports
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db


@dataclass(frozen=True, slots=True)
class InForce:
    """An initiative's state after all its signed agreements.

    ``applications`` are those of the agreements, in order. The amounts are öre by line: ``paid``
    cannot be removed by a change, ``moved`` was moved by the office since the last agreement,
    ``used`` is from the last report, and ``released`` has been returned to the frame.
    """

    grant: Grant
    terms: domain.Terms
    paid: Mapping[Line, int]
    moved: Mapping[Line, int]
    used: Mapping[Line, int]
    released: Mapping[Line, int]
    applications: Sequence[Application]
    people: Sequence[Collaborator]
    begun: bool
    over: bool

    def moved_since(self, change: Change) -> dict[Line, int]:
        """Return the öre per line that the office has moved since the change was begun."""
        found = Counter(self.moved)
        found.subtract(dict(change.moved))
        return {line: ore for line, ore in found.items() if ore}

    def least(self, change: Change, after: Grant) -> dict[Line, int]:
        """Compute the least öre each line must keep, allowing for the office's later moves."""
        late = self.moved_since(change)
        advances = Counter(self.paid) - Counter(self.released)
        found = Counter(changes.following(advances, change.before.plus(late), after.plus(late)))
        # Released money cannot be moved. Ending the initiative replaces a release on an unpaid
        # line.
        ends = change.topic in {Topic.END, Topic.CANCEL}
        found.update(
            {line: ore for line, ore in self.released.items() if line in self.paid or not ends}
        )
        found.subtract(late)
        return found

    def is_written_by(self, actor: Actor) -> bool:
        """Return whether the actor is one of the owner's writers, not just a commenter."""
        writing = (one for one in self.people if one.part is not WriterPart.COMMENT)
        return any(one.person_id == actor.person_id for one in writing)


def in_force(session: Session, application: Application) -> InForce | None:
    """Return the current terms of the initiative an application belongs to or continues."""
    for earlier in queries.chain(session, application):
        if now := find_in_force(session, earlier.id):
            return now
    return None


def find_in_force(session: Session, application_id: int) -> InForce | None:
    """Return the current terms of the application's own initiative, or None. Memoized."""
    found = initiatives.initiative_of(session, application_id)
    if found is None:
        return None
    return db.memoize(session, f"in force {found.id}", lambda: _build_in_force(session, found))


def _build_in_force(session: Session, found: Initiative) -> InForce:
    signed = initiatives.list_signed_agreements(session, found)
    lines = tuple(
        ((one.text, one.year), one.ore) for one in initiatives.granted_lines(session, found)
    )
    number = initiatives.owners_application(found).organisation_number
    paid = _without_zeros(payments.committed_by_line(session, found))
    moves = _without_zeros(payments.moved_by_line(session, found))
    used = _without_zeros(reports.used_so_far(session, found))
    released = _without_zeros(payments.released_by_line(session, found))
    return InForce(
        grant=Grant(found.owner, number, found.starts_on, found.ends_on, lines).plus(moves),
        terms=domain.Terms(
            budget=ApplicationBudget(
                costs=tuple(c for one in signed for c in budget_of(one.budget).costs)
            ),
            reports=tuple(
                domain.PlannedReport(one.due_on, one.final)
                for one in initiatives.report_days(session, found)
            ),
            payments=tuple(
                domain.PlannedPayment(p.due_on, p.ore)
                for p in initiatives.planned_payments(session, found)
            ),
            terms="\n\n".join(dict.fromkeys(p for one in signed for p in one.terms.split("\n\n"))),
            our_signatory=signed[-1].our_signatory,
        ),
        paid=paid,
        moved=moves,
        used=used,
        released=released,
        applications=[found.application, *(one.application for one in found.extensions)],
        people=initiatives.owner_side(session, found),
        begun=found.state is not InitiativeState.AGREED or bool(used),
        over=found.state in OVER,
    )


def _without_zeros(amounts: Mapping[Line, int]) -> dict[Line, int]:
    return {line: ore for line, ore in amounts.items() if ore}


def replaced_by(session: Session, application: Application) -> Application | None:
    """Return the latest change whose agreement has replaced this application's."""
    now = in_force(session, application)
    later = [one for one in (now.applications if now else ()) if one.id > application.id]
    return next((one for one in reversed(later) if one.topic), None)


def obstacle(session: Session, earlier: Application, now: InForce | None) -> DomainError | None:
    """Return the error that blocks beginning or submitting a change today, or None.

    One change is handled at a time, so that its baseline is still valid when it is signed.
    """
    if now.over if now else earlier.declined_on:
        return DomainError("change.over")
    ends_on = now.grant.ends_on if now else earlier.ends_on
    if ends_on and ends_on < clock.today() - STILL_CHANGED:
        return DomainError("change.too_late", day=ends_on.isoformat())
    signed_ids = [one.id for one in (now.applications if now else [earlier])]
    for other in list_changes_under_way(session, signed_ids):
        return DomainError("change.under_way", number=other.case and other.case.number)
    return None
