"""Queries for changes to a grant: the money that a change cannot touch, and cuts that are not yet signed.

A change is a later application that continues an earlier one (``extends_id``), and raises or cuts its budget lines. The
board decides it, and then a new agreement is signed. A line is a pair: the name of a cost, and a year.
"""

from collections.abc import Mapping
from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.domain.states import AgreementState
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Key
from app.funding.payments.queries.balances import get_account
from app.funding.payments.queries.entries import list_line_changes
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.funding.rulings.queries import IN_EFFECT
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared


def map_committed_by_line(session: Session, initiative: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre per line that no change may remove: paid, approved, or released to the funding budget."""
    return dict(rules.compute_committed(get_account(session, initiative)).items())


def map_moved_by_line(session: Session, initiative: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre per line that the office has moved and no agreement includes yet."""
    # The account is expensive, and is not needed unless the office has moved or released money.
    lines = get_account(session, initiative).lines if list_line_changes(session, initiative) else ()
    return {line.key: line.moved for line in lines if line.moved}


def map_released_by_line(session: Session, initiative: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre per line that the office has released, that is, given back to the funding budget."""
    lines = get_account(session, initiative).lines if list_line_changes(session, initiative) else ()
    return {line.key: line.released for line in lines}


def sum_already_returned_by_year(
    session: Session, application_id: int, change: Mapping[tuple[str, int], int]
) -> dict[int, int]:
    """Return the öre per year that the office has released, and that a change's cut would release a second time.

    ``application_id`` is the application that the change continues. ``change`` has each line's increase or decrease.
    """
    initiative = initiatives.find_initiative_for_application(session, application_id)
    if initiative is None or not list_line_changes(session, initiative):
        return {}
    return rules.sum_overruled_releases(
        get_account(session, initiative), {Key(*line): ore for line, ore in change.items()}
    )


def has_offered_change_agreement(session: Session, initiative: Initiative) -> bool:
    """Return whether a change's agreement, with a new budget, is waiting to be signed."""
    changes = agreement_queries.list_changes_under_way(session, initiative.application_ids)
    # Only a change that was applied for on the short form for changes has a ``topic``.
    agreements = (agreement_queries.find_agreement(session, change.id) for change in changes if change.topic)
    return any(agreement and agreement.state is AgreementState.OFFERED for agreement in agreements)


def find_last_ruling_day(session: Session, initiative: Initiative) -> date | None:
    """Return the day of the latest ruling on an initiative, also on a change that is not yet signed."""
    ids = initiative.application_ids
    last_day = select(func.max(Application.decided_on))
    return session.scalar(last_day.where(Application.id.in_(ids) | Application.extends_id.in_(ids)))


def list_lowered_initiatives(session: Session, case_id: int | None = None) -> list[Initiative]:
    """List the initiatives with a decided cut whose agreement is not yet signed."""
    cuts = _select_cuts()
    if case_id:
        cuts = cuts.where(Application.case_id == case_id)
    application_ids = set(filter(None, db.fetch_rows(session, cuts).scalars()))
    lowered = [initiatives.find_initiative_for_application(session, each) for each in sorted(application_ids)]
    return [initiative for initiative in lowered if initiative]


@prepared
def _select_cuts() -> Statement:
    """Select the application continued by each unsigned cut, one row per lowered line."""
    return (
        select(Application.extends_id)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .join(GrantLine)
        .where(Application.state == ApplicationState.DECIDED, IN_EFFECT, GrantLine.ore < 0)
    )


def map_lowering_changes(session: Session, initiative: Initiative) -> dict[Application, set[int]]:
    """Map each pending change to the years in which it would lower a line."""
    years_by_change = {}
    for change in agreement_queries.list_changes_under_way(session, initiative.application_ids):
        lines = ruling_queries.list_applied_lines(session, change.id)
        years_by_change[change] = {year for line in lines for year, ore in line.years.items() if ore < 0}
    return years_by_change
