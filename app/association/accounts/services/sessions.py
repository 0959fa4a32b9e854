"""Logging in and out in one or two steps, sessions, and password changes."""

import secrets
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain import login_limits, names, second_factors
from app.association.accounts.domain.providers import ProviderKind
from app.association.accounts.models import LoginAttempt, LoginSession, PasskeyChallenge, PendingLogin, User
from app.association.accounts.services import authentication, passkeys
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

_RETENTION = timedelta(days=90)  # lapsed sessions and counted failures are of no use after that
_MAX_USER_AGENT_LENGTH = 300  # characters
_OPENED_WITH: dict[ProviderKind | None, str] = {
    ProviderKind.EID: " (e-legitimation)",
    ProviderKind.ENTRA: " (arbetsgivarens konto)",
}

record_audit = audit_log.Recorder("accounts")


@dataclass(frozen=True, slots=True)
class SignedInAs:
    """A new session: the token for the cookie, and who it is."""

    token: str
    user_id: int


@dataclass(frozen=True, slots=True)
class SecondStep:
    """A right password that waits for its second factor: the token for the cookie; no session."""

    token: str


def login(
    session: Session,
    *,
    email: str,
    password: str,
    address: str,
    user_agent: str,
    browser: login_limits.KnownBrowser | None = None,
) -> SignedInAs | SecondStep:
    """Check the password under failure limits, then open a session or start step two.

    ``address`` is the machine's, ``browser`` the one that it may be known by.

    Raises:
        DomainError: ``accounts.wrong_login``, the same for an unknown, closed or not yet used
            login; ``accounts.too_many_failures`` after 5 tries per login or 20 per address, in a
            browser that the login has been opened with after 5 there; ``accounts.published_login``.
    """
    if authentication.is_barred(password):
        raise DomainError("accounts.published_login", field="password")
    user = queries.find_user_by_email(session, email)
    limits = authentication.build_login_limits(names.normalize_email(email), address, user, browser)
    authentication.require_below_failure_limit(session, limits)
    if not authentication.verify_password(user, password) or user is None:
        authentication.record_failure(session, limits)
        raise DomainError("accounts.wrong_login")
    authentication.rehash_if_needed(user, password)
    authentication.clear_failures(session, limits)
    return open_session_or_second_step(session, user, user_agent=user_agent)


def open_session_or_second_step(
    session: Session, user: User, *, user_agent: str, opened_with: ProviderKind | None = None
) -> SignedInAs | SecondStep:
    """After the first factor, open a session or require the second, as the settings say."""
    rule = settings_queries.get_login_factor(session)
    enrolled = queries.has_second_factor(session, user.id)
    if second_factors.needs_second_factor(rule, enrolled=enrolled):
        return _create_pending_login(session, user, opened_with)
    seats = seat_queries.get_person_roles(session, user.person_id, clock.today())
    is_office_user = any(role in OFFICE_ROLES for role, _ in seats)
    limited = second_factors.must_enrol(rule, enrolled=enrolled, office=is_office_user)
    return open_session(session, user, user_agent=user_agent, limited=limited, opened_with=opened_with)


def _create_pending_login(session: Session, user: User, opened_with: ProviderKind | None) -> SecondStep:
    token = secrets.token_urlsafe(32)
    session.add(
        PendingLogin(
            user=user, token_hash=login_limits.hash_token(token), created_at=clock.now(), opened_with=opened_with
        )
    )
    session.flush()
    return SecondStep(token)


def get_pending_login(session: Session, token: str) -> PendingLogin:
    """Return the login that awaits its second factor; raise if it is expired or used.

    Raises:
        DomainError: ``accounts.pending_lapsed`` ten minutes after the password, or when used.
    """
    pending_login = queries.find_pending_login(session, token, now=clock.now())
    if pending_login is None:
        raise DomainError("accounts.pending_lapsed")
    return pending_login


def begin_second_step(session: Session, *, token: str) -> str:
    """Return the JSON passkey assertion options for a pending login."""
    pending_login = get_pending_login(session, token)
    return passkeys.begin_assertion(session, pending_login.user_id, login_limits.Purpose.LOGIN)


def finish_login(session: Session, *, token: str, user_agent: str, code: str = "", assertion: str = "") -> SignedInAs:
    """Open the session that waited for a second factor: a code, a recovery code or a passkey.

    Raises:
        DomainError: ``accounts.pending_lapsed``; what :func:`verify_second_factor` raises.
    """
    pending_login = get_pending_login(session, token)
    user = pending_login.user
    method = authentication.verify_second_factor(session, user, code, assertion, purpose=login_limits.Purpose.LOGIN)
    pending_login.consumed_at = clock.now()
    authentication.clear_failures(session, authentication.build_user_limits(user, "second-step"))
    if method == "recovery":
        sentence = "använde en reservkod för att logga in"
        record_audit(session, build_actor(user), user, "recovery_code", sentence)
    return open_session(session, user, user_agent=user_agent, opened_with=pending_login.opened_with)


def open_session(
    session: Session, user: User, *, user_agent: str, limited: bool = False, opened_with: ProviderKind | None = None
) -> SignedInAs:
    """Open a session for an authenticated user."""
    token, now = secrets.token_urlsafe(32), clock.now()
    login_session = LoginSession(
        user=user,
        token_hash=login_limits.hash_token(token),
        created_at=now,
        last_seen_at=now,
        user_agent=user_agent[:_MAX_USER_AGENT_LENGTH],
        limited=limited,
        opened_with=opened_with,
    )
    session.add(login_session)
    sentence = f"loggade in med {login_limits.describe_device(user_agent)}"
    sentence += _OPENED_WITH.get(opened_with, "")
    record_audit(session, build_actor(user), login_session, "login", sentence)
    return SignedInAs(token, user.id)


def build_actor(user: User) -> Actor:
    """Build an Actor for a user, without any seats."""
    return Actor(user.id, user.person_id, user.person.name)


def logout(session: Session, *, actor: Actor, token: str) -> None:
    """Close the session that the token belongs to; nothing happens when it is closed already."""
    login_session = queries.find_open_session(session, token, now=clock.now())
    if login_session and login_session.user_id == actor.user_id:
        _revoke(session, actor, login_session.id, "loggade ut")


def revoke_session(session: Session, *, actor: Actor, session_id: int) -> None:
    """Close one of the person's own sessions; raises NotFound for anybody else's."""
    login_session = queries.get_login_session(session, actor.user_id, session_id)
    device = login_limits.describe_device(login_session.user_agent)
    _revoke(session, actor, login_session.id, f"avslutade sin inloggning med {device}")


def _revoke(session: Session, actor: Actor, session_id: int, sentence: str) -> None:
    login_session = session.get_one(LoginSession, session_id)
    login_session.revoked_at = login_session.revoked_at or clock.now()
    record_audit(session, actor, login_session, "logout", sentence)


def revoke_all_sessions(session: Session, user_id: int, *, except_token: str | None = None) -> None:
    """Close every session of a user, except the one with ``except_token``."""
    statement = update(LoginSession).where(LoginSession.user_id == user_id, LoginSession.revoked_at.is_(None))
    if except_token:
        statement = statement.where(LoginSession.token_hash != login_limits.hash_token(except_token))
    session.execute(statement.values(revoked_at=clock.now()))


def change_password(session: Session, *, actor: Actor, present: str, password: str, token: str) -> None:
    """Change one's own password; every other session of the login is closed.

    Raises:
        DomainError: when the present one is wrong (field ``present``) or the new one is weak.
    """
    user = authentication.confirm_password(session, actor=actor, password=present, field="present")
    user.password_hash = authentication.hash_new_password(password, user.person, user.email)
    revoke_all_sessions(session, user.id, except_token=token)
    record_audit(session, actor, user, "change_password", "bytte sitt lösenord")


def mark_seen(session: Session, *, session_id: int) -> None:
    """Update a session's last-seen time, unless another request just did."""
    now = clock.now()
    session.execute(
        update(LoginSession)
        .where(LoginSession.id == session_id, LoginSession.last_seen_at <= now - login_limits.LAST_SEEN_INTERVAL)
        .values(last_seen_at=now)
    )


def delete_expired_records(session: Session) -> None:
    """Delete old failed attempts, sessions, pending logins and unused passkey challenges."""
    cutoff = clock.now() - _RETENTION
    session.execute(delete(PendingLogin).where(PendingLogin.created_at < cutoff))
    session.execute(
        delete(PasskeyChallenge).where(PasskeyChallenge.created_at < cutoff, PasskeyChallenge.used_at.is_(None))
    )
    session.execute(delete(LoginAttempt).where(LoginAttempt.at < cutoff))
    session.execute(delete(LoginSession).where(LoginSession.last_seen_at < cutoff))
