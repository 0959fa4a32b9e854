"""Update an initiative's money when the office has stated which reported costs it refuses."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.payments import queries, services
from app.funding.payments.queries import claimed_costs
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.text.swedish import join_words

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def take_over_claimed_costs(session: Session, actor: Actor, initiative: Initiative, years: Collection[int]) -> None:
    """Log the office's review of these years' costs, and let it replace what old repayment claims say about them.

    In release 1.0.0 the office disallowed costs in a repayment claim, not in the review of a report. Such costs count
    until ``taken_over_on`` is set.
    """
    queries.lock_initiative(session, initiative)
    for part in claimed_costs.list_not_taken_over(session, initiative):
        if part.year in years:
            part.taken_over_on = clock.today()
    log_text = f"tog ställning till de redovisade kostnaderna för {join_words(map(str, sorted(years)))}"
    services.record_account_change(session, actor, initiative, "costs_stated", log_text)
