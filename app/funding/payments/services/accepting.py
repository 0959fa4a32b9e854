"""What happens to an initiative's money when the office says which costs it does not accept."""

from collections.abc import Collection

from sqlalchemy.orm import Session

from app.funding.initiatives.models import Initiative
from app.funding.payments import claimed_costs, queries, services
from app.kernel.core.actor import Actor
from app.kernel.text.swedish import join_words


def on_costs_stated(session: Session, actor: Actor, initiative: Initiative, years: Collection[int]) -> None:
    queries.lock_initiative(session, initiative)
    claimed_costs.mark_taken_over(session, initiative, years)
    log_text = f"tog ställning till de redovisade kostnaderna för {join_words(map(str, sorted(years)))}"
    services.record_account_change(session, actor, initiative, "costs_stated", log_text)
