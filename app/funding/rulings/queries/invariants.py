"""Checks that an application's grant, agreement and payments agree. Read-only."""

from collections import Counter
from collections.abc import Iterator

from sqlalchemy.orm import Session

from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.queries.carry_overs import sum_carried_by_line
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.grant_changes import sum_by_year
from app.funding.applications.models import Application
from app.funding.initiatives import queries as initiative_queries
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payment_queries
from app.funding.rulings import queries
from app.kernel.core.money import format_kronor


def list_money_violations(session: Session, application: Application) -> list[tuple[str, str]]:
    """Return (invariant, Swedish sentence) for each amount that disagrees with another.

    I1: what is granted is the sum of the grant lines in effect.
    I2: in each year, approved payments ≤ agreement in force ≤ grant, unless an open
    claim covers the excess. An initiative's findings are listed for each of its applications.
    """
    violations = list(_check_application(session, application))
    if initiative := initiative_queries.find_initiative_for_application(session, application.id):
        violations += _check_initiative(session, initiative)
    return violations


def _check_application(session: Session, application: Application) -> Iterator[tuple[str, str]]:
    """Yield violations of the granted sum (I1) and of an offered agreement's (I2)."""
    decided = sum(queries.sum_granted_by_year(session, [application.id]).values())
    granted = application.granted_ore or 0
    if granted != decided:
        yield "I1", _describe_sums("Ansökan", granted, decided)
    agreement = agreement_queries.find_agreement(session, application.id)
    if agreement and agreement.state is AgreementState.OFFERED:
        change = application.form.change
        limit = decided + (change.before.total if change else 0)
        offered = sum(read_budget(agreement.budget).by_period().values())
        if offered > limit:
            yield "I2", _describe_excess("Den skickade överenskommelsen", offered, limit)


def _check_initiative(session: Session, initiative: Initiative) -> Iterator[tuple[str, str]]:
    """Yield years agreed above the grant, and unclaimed excess payments (I2)."""
    granted = Counter(queries.sum_granted_by_year(session, initiative.application_ids))
    granted.update(sum_by_year(sum_carried_by_line(session, initiative)))
    account = payment_queries.get_account(session, initiative)
    excess = 0
    for year in account.years:
        agreed = sum(line.agreed for line in account.list_year_lines(year))
        if agreed > granted.get(year, 0):
            yield ("I2", _describe_excess(f"Överenskommelsen för {year}", agreed, granted.get(year, 0)))
        excess += max(sum(line.taken for line in account.list_year_lines(year)) - agreed, 0)
    claimed = sum(claim.outstanding for claim in payment_queries.list_outstanding_claims(session, initiative))
    excess -= sum(line.waived for line in account.lines)
    if excess > claimed:
        uncovered = format_kronor(excess - claimed)
        yield "I2", f"{uncovered} har attesterats utöver överenskommelsen och är inte återkrävt."


def _describe_sums(subject: str, granted: int, decided: int) -> str:
    return (
        f"{subject} har beviljat belopp {format_kronor(granted)}, men de beslutade beloppen är "
        f"sammanlagt {format_kronor(decided)}."
    )


def _describe_excess(subject: str, agreed: int, granted: int) -> str:
    return f"{subject} gäller {format_kronor(agreed)}, men {format_kronor(granted)} är beviljat."
