"""Limits on acts that send e-mail or leave records, counted in the table of login attempts."""

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.models import LoginAttempt
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import LimitReached
from app.kernel.core.limits import Limit

EVERYBODY = ""  # for a limit on the whole installation


def spend(session: Session, limit: Limit, subject: object) -> None:
    """Count one use of a rate limit, within the transaction; raises LimitReached."""
    key, now = f"{limit.name}:{hash_token(str(subject))}", clock.now()
    limit.check(queries.list_failure_times(session, key, since=now - limit.window))
    session.add(LoginAttempt(key=key, at=now))


def try_spend(session: Session, limit: Limit, subject: object) -> bool:
    """Count one use and return False at the limit, where an error would reveal a login."""
    try:
        spend(session, limit, subject)
    except LimitReached:
        return False
    return True


def spend_unless_office(session: Session, limit: Limit, actor: Actor) -> None:
    if not is_office(actor, None):
        spend(session, limit, actor.person_id)
