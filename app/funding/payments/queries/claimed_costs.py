"""Costs that a claim disallows, as claims did in 1.0.0. They count until a statement on a report takes them over."""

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
    return exists().where(_build_filter(initiative), ClaimYear.disallowed_ore > 0)


def add_claimed_costs(
    session: Session, initiative: Initiative, costs: ReportedCosts, paid: Mapping[Key, int]
) -> tuple[ReportedCosts, list[ClaimedCost]]:
    """Return the costs with what claims disallow, and those claimed costs. One in doubt is not deducted.

    The year's amount is put on the lines where it was repaid, then on those that are paid.
    """
    statement = select(RepaymentClaim, ClaimYear).where(_build_filter(initiative), ClaimYear.disallowed_ore > 0)
    claimed = []
    for claim, part in session.execute(statement.order_by(ClaimYear.id)).all():
        repaid = Counter[Line]()
        for payment in claim.payments:
            for share in () if payment.struck_on else payment.parts:
                repaid[share.key] -= share.ore if share.year == part.year else 0
        ore = count_claimed_cost(part.disallowed_ore or 0, 0 if claim.struck_on else part.ore, repaid.total())
        lines = [key for key in paid if key.year == part.year]
        rooms: list[dict[Line, int]] = [
            {key: min(repaid[key], costs.get_accepted(key) - paid[key]) for key in lines},
            {key: min(paid[key] + repaid[key], costs.get_accepted(key)) for key in lines},
            {key: costs.get_accepted(key) for key in lines},
            {key: repaid[key] for key in lines},
            {key: ore for key in lines if paid[key] or repaid[key]},
        ]
        placed = place_claimed_cost(ore, rooms)
        claimed += [ClaimedCost(line, share, claim.made_on, bool(part.is_in_doubt)) for line, share in placed.items()]
        if not part.is_in_doubt:
            costs = replace(costs, disallowed=Counter(costs.disallowed) + placed)
    return costs, claimed


def list_not_taken_over(session: Session, initiative: Initiative) -> list[ClaimYear]:
    """List the years of claims that disallow costs, or leave it unsaid, and that no statement has replaced."""
    disallows = ClaimYear.disallowed_ore.is_(None) | (ClaimYear.disallowed_ore > 0)
    return list(session.scalars(select(ClaimYear).where(_build_filter(initiative), disallows)))
