"""Add the costs that repayment claims from release 1.0.0 disallow to an initiative's account.

The office disallows costs line by line when it reviews a report. Release 1.0.0 instead stored one disallowed amount for
each year of a claim (``ClaimYear.disallowed_ore``), so the lines have to be guessed. Such an amount counts until the
office reviews that year's costs, which "takes it over".
"""

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace

from sqlalchemy import ColumnElement, Exists, exists, select
from sqlalchemy.orm import Session

from app.funding.initiatives.models import Initiative
from app.funding.payments.domain.account import Key
from app.funding.payments.models import ClaimYear, RepaymentClaim
from app.funding.reports.domain.acceptance import (
    ClaimedCost,
    Line,
    ReportedCosts,
    count_claimed_cost,
    place_claimed_cost,
)


def _build_filter(initiative: Initiative) -> ColumnElement[bool]:
    is_own = (RepaymentClaim.initiative_id == initiative.id) & (ClaimYear.claim_id == RepaymentClaim.id)
    return is_own & ClaimYear.taken_over_on.is_(None)


def select_whether_any(initiative: Initiative) -> Exists:
    """Build the SQL condition that the initiative has such an amount, which no review has taken over."""
    return exists().where(_build_filter(initiative), ClaimYear.disallowed_ore > 0)


def add_claimed_costs(
    session: Session, initiative: Initiative, costs: ReportedCosts, paid: Mapping[Key, int]
) -> tuple[ReportedCosts, list[ClaimedCost]]:
    """Return ``costs`` with the claims' disallowed amounts added, and those amounts by line.

    An amount is listed but not added if it is in doubt, which means that a later report may already leave it out.
    """
    statement = select(RepaymentClaim, ClaimYear).where(_build_filter(initiative), ClaimYear.disallowed_ore > 0)
    claimed = []
    for claim, claim_year in session.execute(statement.order_by(ClaimYear.id)).all():
        repaid = _sum_repaid_by_line(claim, claim_year.year)
        # The costs of a voided claim (``struck_on``) count only as far as they have been repaid.
        claimed_ore = 0 if claim.struck_on else claim_year.ore
        ore = count_claimed_cost(claim_year.disallowed_ore or 0, claimed_ore, repaid.total())
        lines = [key for key in paid if key.year == claim_year.year]
        # The amount fills the lines up to each of these limits in turn, the likeliest guess first. The likeliest line
        # is one on which the owner has repaid money although the report's cost covers it. ``paid`` is net of that.
        limits: list[dict[Line, int]] = [
            {key: min(repaid[key], costs.get_accepted(key) - paid[key]) for key in lines},  # repaid, yet accepted
            {key: min(paid[key] + repaid[key], costs.get_accepted(key)) for key in lines},  # ever paid, and accepted
            {key: costs.get_accepted(key) for key in lines},  # accepted
            {key: repaid[key] for key in lines},  # repaid
            {key: ore for key in lines if paid[key] or repaid[key]},  # any line with a payment takes the rest
        ]
        placed = place_claimed_cost(ore, limits)
        is_in_doubt = bool(claim_year.is_in_doubt)
        claimed += [ClaimedCost(line, share, claim.made_on, is_in_doubt) for line, share in placed.items()]
        if not is_in_doubt:
            costs = replace(costs, disallowed=Counter(costs.disallowed) + placed)
    return costs, claimed


def _sum_repaid_by_line(claim: RepaymentClaim, year: int) -> Counter[Line]:
    repaid = Counter[Line]()
    for payment in claim.payments:
        if payment.struck_on:
            continue
        for part in payment.parts:
            if part.year == year:
                repaid[part.key] -= part.ore  # a repayment is a negative payment
    return repaid


def list_not_taken_over(session: Session, initiative: Initiative) -> list[ClaimYear]:
    """List the claims' years that may disallow costs, and that no review has taken over."""
    # A claim from before 1.0.0 has NULL, since it does not say how much of it is for disallowed costs.
    disallows = ClaimYear.disallowed_ore.is_(None) | (ClaimYear.disallowed_ore > 0)
    return list(session.scalars(select(ClaimYear).where(_build_filter(initiative), disallows)))
