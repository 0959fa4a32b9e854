"""What happens to an initiative's money when the office says which costs it does not accept."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.payments import queries, services
from app.funding.payments.queries import claimed_costs
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import join_words

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def on_costs_stated(session: Session, actor: Actor, initiative: Initiative, years: Collection[int]) -> None:
    queries.lock_initiative(session, initiative)
    for part in claimed_costs.list_not_taken_over(session, initiative):
        if part.year in years:
            part.taken_over_on = clock.today()
    log_text = f"tog ställning till de redovisade kostnaderna för {join_words(map(str, sorted(years)))}"
    services.record_account_change(session, actor, initiative, "costs_stated", log_text)


def require_ground_for_waivers(session: Session, initiative: Initiative) -> None:
    """Refuse costs that leave a waiver without its debt, since it would swallow the next one."""
    queries.lock_initiative(session, initiative)
    for line in queries.get_account(session, initiative).lines:
        if line.waived > line.excess:
            amount = format_kronor(line.waived - line.excess)
            raise DomainError("payment.waiver_groundless", line=line.key, amount=amount)
