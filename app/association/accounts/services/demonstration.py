"""Logs a visitor in to a demonstration's sample accounts, whose password and authenticator secret are public."""

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.demonstration import DIRECTOR, PUBLISHED_APP_SECRET
from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.models import User
from app.association.accounts.services import authentication, published_password, sessions
from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import db, memo


def is_open(session: Session) -> bool:
    """Return whether the role switcher, the guide and the signing code are offered.

    They are offered while the director's login still has the published password and authenticator secret. Anybody can
    then log in as the director anyway, so they reveal nothing more.
    """
    if not settings().is_trial:
        return False
    head = organisation.find_page_head(session)
    if head is None or not head.is_demonstration:
        return False
    return memo.memoize(
        session, "open_demonstration", lambda: find_published_login(session, DIRECTOR.email) is not None
    )


def find_published_login(session: Session, email: str) -> User | None:
    """Return the user if the account is open and still has the published password and authenticator secret."""
    if email not in queries.list_logins_with_published_app(session):
        return None
    user = db.require(queries.find_user_by_email(session, email))
    return user if published_password.has_published_password(user) else None


def log_in_as(session: Session, email: str, *, user_agent: str) -> sessions.SignedInAs:
    user = find_published_login(session, email)
    if user is None:
        raise DomainError("accounts.demonstration_login_changed", email=email)
    return sessions.open_session(session, user, user_agent=user_agent)


def compute_code(factors: queries.SecondFactors) -> str:
    """Return a code of the published app that is valid now, or "" if the user has another app."""
    if factors.totp is None or not factors.totp.is_published:
        return ""
    counter = compute_totp_counter(clock.now())
    if factors.totp.last_counter >= counter:  # a code works once, and the next one is accepted early
        counter += 1
    return authentication.compute_totp_code(PUBLISHED_APP_SECRET, counter)
