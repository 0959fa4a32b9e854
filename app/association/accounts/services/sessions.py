"""Logging in and out in one or two steps, sessions, and password changes."""

import secrets
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.association.accounts import domain, queries
from app.association.accounts.domain.providers import ProviderKind
from app.association.accounts.models import (
    LoginAttempt,
    LoginSession,
    PasskeyChallenge,
    PendingLogin,
    User,
)
from app.association.accounts.services import passkeys, strong
from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

_KEPT = timedelta(days=90)  # lapsed sessions and counted failures are of no use after that
_AGENT = 300  # characters
_OPENED_WITH: dict[ProviderKind | None, str] = {
    ProviderKind.EID: " (e-legitimation)",
    ProviderKind.ENTRA: " (arbetsgivarens konto)",
}

note = audit_log.Recorder("accounts")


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
    browser: domain.KnownBrowser | None = None,
) -> SignedInAs | SecondStep:
    """Check the e-mail and password, then open a session or start the second step.

    ``address`` is the machine's, ``browser`` the one that it may be known by.

    Raises:
        DomainError: ``accounts.wrong_login``, the same for an unknown, closed or not yet used
            login; ``accounts.too_many_failures`` after 5 tries per login or 20 per address, in a
            browser that the login has been opened with after 5 there.
    """
    user = queries.user_by_email(session, email)
    allowed = strong.login_limits(domain.fold_email(email), address, user, browser)
    strong.refuse_too_many(session, allowed)
    if not strong.fits(user, password) or user is None:
        strong.count_failure(session, allowed)
        raise DomainError("accounts.wrong_login")
    strong.renew(user, password)
    strong.forget_failures(session, allowed)
    return admit(session, user, user_agent=user_agent)


def admit(
    session: Session, user: User, *, user_agent: str, opened_with: ProviderKind | None = None
) -> SignedInAs | SecondStep:
    """After the first factor, open a session or require the second, as the settings say."""
    rule = organisation.login_factor(session)
    enrolled = queries.has_second_factor(session, user.id)
    if domain.second_factor_needed(rule, enrolled=enrolled):
        return _pend(session, user, opened_with)
    seats = organisation.seats_of_person(session, user.person_id, clock.today())
    office = any(role in OFFICE_ROLES for role, _ in seats)
    limited = domain.must_enrol(rule, enrolled=enrolled, office=office)
    return open_for(session, user, user_agent=user_agent, limited=limited, opened_with=opened_with)


def _pend(session: Session, user: User, opened_with: ProviderKind | None) -> SecondStep:
    token = secrets.token_urlsafe(32)
    session.add(
        PendingLogin(
            user=user,
            token_hash=domain.hash_token(token),
            created_at=clock.now(),
            opened_with=opened_with,
        )
    )
    session.flush()
    return SecondStep(token)


def waiting_login(session: Session, token: str) -> PendingLogin:
    """Return the login that waits for its second factor, with its person.

    Raises:
        DomainError: ``accounts.pending_lapsed`` ten minutes after the password, or when used.
    """
    found = queries.pending_login(session, token, now=clock.now())
    if found is None:
        raise DomainError("accounts.pending_lapsed")
    return found


def begin_second_step(session: Session, *, token: str) -> str:
    """Return the JSON passkey assertion options for a pending login."""
    waiting = waiting_login(session, token)
    return passkeys.begin_assertion(session, waiting.user_id, domain.Purpose.LOGIN)


def finish_login(
    session: Session, *, token: str, user_agent: str, code: str = "", assertion: str = ""
) -> SignedInAs:
    """Open the session that waited for a second factor: a code, a recovery code or a passkey.

    Raises:
        DomainError: ``accounts.pending_lapsed``; what :func:`second_factor` raises.
    """
    waiting = waiting_login(session, token)
    user = waiting.user
    how = strong.second_factor(session, user, code, assertion, purpose=domain.Purpose.LOGIN)
    waiting.consumed_at = clock.now()
    strong.forget_failures(session, strong.own_limits(user, "second-step"))
    if how == "recovery":
        sentence = "använde en reservkod för att logga in"
        note(session, actor_of(user), user, "recovery_code", sentence)
    return open_for(session, user, user_agent=user_agent, opened_with=waiting.opened_with)


def open_for(
    session: Session,
    user: User,
    *,
    user_agent: str,
    limited: bool = False,
    opened_with: ProviderKind | None = None,
) -> SignedInAs:
    """Open a session for an authenticated user."""
    token, now = secrets.token_urlsafe(32), clock.now()
    opened = LoginSession(
        user=user,
        token_hash=domain.hash_token(token),
        created_at=now,
        last_seen_at=now,
        user_agent=user_agent[:_AGENT],
        limited=limited,
        opened_with=opened_with,
    )
    session.add(opened)
    sentence = f"loggade in med {domain.device_words(user_agent)}"
    sentence += _OPENED_WITH.get(opened_with, "")
    note(session, actor_of(user), opened, "login", sentence)
    return SignedInAs(token, user.id)


def actor_of(user: User) -> Actor:
    """Build an Actor for a user, without any seats."""
    return Actor(user.id, user.person_id, user.person.name)


def logout(session: Session, *, actor: Actor, token: str) -> None:
    """Close the session that the token belongs to; nothing happens when it is closed already."""
    found = queries.open_session(session, token, now=clock.now())
    if found and found.user_id == actor.user_id:
        _revoke(session, actor, found.id, "loggade ut")


def revoke_session(session: Session, *, actor: Actor, session_id: int) -> None:
    """Close one of the person's own sessions; raises NotFound for anybody else's."""
    found = queries.session_of(session, actor.user_id, session_id)
    words = domain.device_words(found.user_agent)
    _revoke(session, actor, found.id, f"avslutade sin inloggning med {words}")


def _revoke(session: Session, actor: Actor, session_id: int, sentence: str) -> None:
    found = session.get_one(LoginSession, session_id)
    found.revoked_at = found.revoked_at or clock.now()
    note(session, actor, found, "logout", sentence)


def revoke_all(session: Session, user_id: int, *, but: str | None = None) -> None:
    """Close every session of a user, except the one with ``except_token``."""
    statement = update(LoginSession).where(
        LoginSession.user_id == user_id, LoginSession.revoked_at.is_(None)
    )
    if but:
        statement = statement.where(LoginSession.token_hash != domain.hash_token(but))
    session.execute(statement.values(revoked_at=clock.now()))


def change_password(
    session: Session, *, actor: Actor, present: str, password: str, token: str
) -> None:
    """Change one's own password; every other session of the login is closed.

    Raises:
        DomainError: when the present one is wrong (field ``present``) or the new one is weak.
    """
    user = strong.confirm_password(session, actor=actor, password=present, field="present")
    user.password_hash = strong.hash_new(password, user.person, user.email)
    revoke_all(session, user.id, but=token)
    note(session, actor, user, "change_password", "bytte sitt lösenord")


def mark_seen(session: Session, *, session_id: int) -> None:
    """Update a session's last-seen time, unless another request just did."""
    now = clock.now()
    session.execute(
        update(LoginSession)
        .where(LoginSession.id == session_id, LoginSession.last_seen_at <= now - domain.SEEN_EVERY)
        .values(last_seen_at=now)
    )


def tidy(session: Session) -> None:
    """Delete old failed attempts, sessions, pending logins and unused passkey challenges."""
    before = clock.now() - _KEPT
    session.execute(delete(PendingLogin).where(PendingLogin.created_at < before))
    session.execute(
        delete(PasskeyChallenge).where(
            PasskeyChallenge.created_at < before, PasskeyChallenge.used_at.is_(None)
        )
    )
    session.execute(delete(LoginAttempt).where(LoginAttempt.at < before))
    session.execute(delete(LoginSession).where(LoginSession.last_seen_at < before))
