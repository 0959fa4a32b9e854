"""Personal links in e-mails that ask for something that needs a login.

Somebody who has never chosen a password gets a personal link, chooses one there and goes straight
on. Everybody else gets the page's own address. A link can only create a first password: it never
signs anybody in to an existing login, and it never touches a second factor.
"""

import secrets

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.accounts import queries, services
from app.association.accounts.domain import login_limits, names
from app.association.accounts.models import EntryLink, Person
from app.association.accounts.services import sessions
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import absolute_url
from app.kernel.mail.templates import render_text

PATH = "/svara/konto"  # the proxy does not log /svara/ (docs/operations/security.md)
_TOKEN_BYTES = 32  # the length that the outbox recognises and encrypts


def _may_create_login(session: Session, person: Person) -> bool:
    """Return whether the login is open but unactivated, or absent with its address free."""
    if person.user is not None:
        return not person.user.is_activated and person.user.closed_at is None
    return queries.find_user_by_email(session, person.email) is None


def issue_link(session: Session, *, actor: Actor | None, person_id: int, target: str) -> str:
    """Return link text for an e-mail; store a personal link if the person cannot log in.

    A personal link is logged as an invitation, except in automatic reminders after the first.
    """
    person = queries.get_person_entity(session, person_id)
    if not person.email or not _may_create_login(session, person):
        return absolute_url(target)
    # Logged as an invitation, since an approval of a payment names who gave its author a login.
    # An automatic reminder must not replace that name.
    is_first = session.scalar(select(EntryLink.id).filter_by(person_id=person.id).limit(1)) is None
    if actor is not None or (is_first and person.user is None):
        sentence = f"skickade {person.name} en länk för att skapa ett konto"
        sessions.record_audit(session, actor, person, "invite", sentence, email=person.email)
    token, now = secrets.token_urlsafe(_TOKEN_BYTES), clock.now()
    session.add(
        EntryLink(
            person_id=person.id,
            email=names.normalize_email(person.email),
            token_hash=login_limits.hash_token(token),
            target=target,
            created_at=now,
            expires_at=now + login_limits.INVITATION_LIFE,
        )
    )
    link = absolute_url(f"{PATH}/{token}")
    return render_text("association/accounts/email/_first_login.txt", link=link)


def issue_link_by_address(session: Session, *, email: str, target: str, actor: Actor | None = None) -> str:
    """Return the URL for an address with a login, a personal link if its sole holder may create one, or else ""."""
    if queries.has_login(session, email):
        return absolute_url(target)
    owners = session.scalars(select(Person).where(func.lower(Person.email) == names.normalize_email(email))).all()
    if len(owners) != 1 or not _may_create_login(session, owners[0]):
        return ""
    return issue_link(session, actor=actor, person_id=owners[0].id, target=target)


def find_link(session: Session, token: str) -> EntryLink | None:
    return session.scalar(select(EntryLink).filter_by(token_hash=login_limits.hash_token(token)))


def get_usable_link(session: Session, token: str) -> EntryLink:
    """Return the link if it can still create a login.

    Raises:
        DomainError: ``accounts.invitation_unknown``, ``accounts.invitation_expired``.
    """
    link = find_link(session, token)
    if (
        link is None
        or link.email != names.normalize_email(link.person.email)
        or not _may_create_login(session, link.person)
    ):
        raise DomainError("accounts.invitation_unknown")
    if link.expires_at <= clock.now():
        raise DomainError("accounts.invitation_expired")
    return link


def lock_usable_link(session: Session, token: str) -> EntryLink:
    """Lock the link's person, and return the link if it can still create a login."""
    link = get_usable_link(session, token)
    # Of two simultaneous uses, the second must see what the first one did.
    session.refresh(link.person, with_for_update=True)
    session.expire(link, ["expires_at"])
    if link.person.user is not None:
        session.refresh(link.person.user)
    return get_usable_link(session, token)


def use_link(
    session: Session, *, token: str, password: str, user_agent: str
) -> sessions.SignedInAs | sessions.SecondStep:
    """Create the login with its first password, and sign in.

    Raises:
        DomainError: the link cannot be used, or the password is weak (field ``password``).
    """
    person = lock_usable_link(session, token).person
    user = services.set_first_password(session, person, password)
    sentence = "valde ett lösenord med en länk i ett e-postmeddelande"
    sessions.record_audit(session, sessions.build_actor(user), user, "use_invitation", sentence)
    return sessions.open_session_or_second_step(session, user, user_agent=user_agent)
