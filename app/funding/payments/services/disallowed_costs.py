"""Update an initiative's money when the office, reviewing a report, has stated which costs it disallows."""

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

    Release 1.0.0 stored disallowed costs on a repayment claim, as one amount for each year. Such an amount counts until
    its ``taken_over_on`` is set here. Otherwise the same costs would be deducted twice.
    """
    queries.lock_initiative(session, initiative)
    for claim_year in claimed_costs.list_not_taken_over(session, initiative):
        if claim_year.year in years:
            claim_year.taken_over_on = clock.today()
    log_text = f"tog ställning till de redovisade kostnaderna för {join_words(map(str, sorted(years)))}"
    services.record_account_change(session, actor, initiative, "costs_stated", log_text)
