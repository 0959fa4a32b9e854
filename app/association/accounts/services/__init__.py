"""The register of people, and how a person gets and loses a login."""

import secrets
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from datetime import timedelta

from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from app.association.accounts import domain, notifications, queries
from app.association.accounts.models import EntryLink, Invitation, Person, User
from app.association.accounts.services import identities, quotas, strong
from app.association.accounts.services.sessions import (
    SecondStep,
    SignedInAs,
    actor_of,
    admit,
    note,
    revoke_all,
)
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, editing
from app.kernel.database.db import Base
from app.kernel.mail import outbox


@dataclass(frozen=True, slots=True)
class PersonFacts:
    """What the register keeps about a person."""

    given_name: str
    family_name: str
    email: str = ""
    telephone: str = ""
    title: str = ""
    organisation: str = ""

    @property
    def name(self) -> str:
        """Return the name as it is printed."""
        return f"{self.given_name} {self.family_name}".strip()


_LABELS = {
    "given_name": "Förnamn",
    "family_name": "Efternamn",
    "email": "E-postadress",
    "telephone": "Telefon",
    "title": "Titel",
    "organisation": "Arbetsplats",
}


def create_person(
    session: Session, *, actor: Actor | None, facts: PersonFacts, self_registered: bool = False
) -> Person:
    """Add a person to the register; raises DomainError when the family name is empty."""
    _check_name(facts)
    person = Person(**asdict(facts), sort_key=domain.sort_key(facts.family_name, facts.given_name))
    person.self_registered = self_registered
    session.add(person)
    note(session, actor, person, "create_person", f"lade till {facts.name} i personregistret")
    return person


def edit_person(
    session: Session, *, actor: Actor, person_id: int, version: int, facts: PersonFacts
) -> bool:
    """Update a person's details; the login follows the person's e-mail address.

    The user is notified of the change at the former address.

    Returns whether any undelivered e-mails were given the new address.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: empty family name, or an address that is another's login (field ``email``).
    """
    _check_name(facts)
    person = queries.person_entity(session, person_id)
    earlier = editing.save(session, person, asdict(facts), version=version, labels=_LABELS)
    if earlier is None:
        return False
    person.sort_key = domain.sort_key(facts.family_name, facts.given_name)
    left = earlier["before"].get("email", "")
    moved = left.lower() != facts.email.lower() and "" not in {left, facts.email}
    alone = moved and not queries.others_at(session, left, person_id)
    # Done before the notice to the former address is queued, which must not be redirected.
    letters = outbox.change_recipient(session, old=left, new=facts.email) if alone else ()
    if person.user is not None:
        links = queries.waiting_invitations(session, person.user.id)
        lives = {one.id: one.expires_at - clock.now() for one in links}
        _give_address(session, actor, person.user, facts.email)
        for one in (each for each in letters if each.subject_type == Invitation.__tablename__):
            if (life := lives.get(one.subject_id, timedelta())) > timedelta():
                token, made = _new_invitation(session, person.user, life)  # the former link is void
                one.subject_id, one.body = made.id, notifications.replace_token(one.body, token)
    sentence = f"ändrade uppgifterna om {facts.name}"
    note(session, actor, person, "edit_person", sentence, **earlier)
    return any(one.failed_at for one in letters)


def _check_name(facts: PersonFacts) -> None:
    if not facts.family_name.strip():
        raise DomainError("accounts.name_missing", field="family_name")


def _give_address(session: Session, actor: Actor | None, user: User, email: str) -> None:
    """Set a login's e-mail unless it is taken, and notify an active user at the old one."""
    address = domain.fold_email(email)
    if not address:
        raise DomainError("accounts.email_missing", field="email")
    with session.no_autoflush:  # a new login has no address yet
        other = queries.user_by_email(session, address)
    if other is not None and other.id != user.id:
        raise DomainError("accounts.email_taken", field="email", name=other.person.name)
    before, user.email = user.email, address
    if before in {"", user.email}:
        return
    void_links(session, user)  # they were sent to the former mailbox
    if not user.is_activated:
        return
    by = actor.name if actor else audit_log.SYSTEM_NAME
    notifications.queue_address_changed(session, user, to=before, by=by)
    sentence = f"bytte adressen som {user.person.name} loggar in med"
    note(session, actor, user.person, "change_address", sentence, before=before)


def invite(
    session: Session,
    *,
    actor: Actor | None,
    person_id: int,
    email: str,
    link_of: Callable[[str], str] = notifications.build_invitation_url,
) -> str:
    """E-mail a person a one-time link to create a login, and return the link.

    ``link_of`` makes a link from a token. Earlier links stop working; a closed login is reopened,
    without its old password.

    Raises:
        DomainError: the address is empty or another's login (field ``email``).
    """
    person = queries.person_entity(session, person_id)
    again = person.user is not None and (person.user.is_activated or bool(person.user.identities))
    user = _login_for(session, person, email, actor)
    token, invitation = _new_invitation(session, user)
    link = link_of(token)
    by = actor.name if actor else ""
    notifications.queue_invitation(session, invitation, link=link, by=by)
    action = "invite_again" if again else "invite"
    note(session, actor, person, action, f"bjöd in {person.name} att logga in", email=user.email)
    return link


def invite_all(
    session: Session, *, actor: Actor, person_ids: Sequence[int]
) -> list[tuple[str, str]]:
    """Invite several people at their own addresses, all or none; returns names and links.

    Raises:
        DomainError: ``accounts.address_shared``, when two would log in with the same address.
    """
    links = []
    for person in (queries.person(session, one) for one in person_ids):
        email = person.login_email or person.email
        other = queries.user_by_email(session, email)
        if other is not None and other.id != person.user_id:
            raise DomainError("accounts.address_shared", name=person.name, other=other.person.name)
        links.append((person.name, invite(session, actor=actor, person_id=person.id, email=email)))
    return links


def _login_for(session: Session, person: Person, email: str, actor: Actor | None) -> User:
    user = person.user or User(person=person, email="", created_at=clock.now())
    _give_address(session, actor, user, email)
    if user.closed_at is not None:
        user.closed_at, user.password_hash = None, None
    if not person.email:
        person.email = email.strip()
    session.add(user)
    session.flush()
    return user


def forgotten(session: Session, *, email: str, network: str = "") -> None:
    """Send a password reset link if the address belongs to an open login.

    The requester is never told whether it does. Second factors are left unchanged.

    Raises:
        LimitReached: after many requests from the same network, whatever addresses they named.
    """
    quotas.spend(session, domain.RESETS_PER_NETWORK, network)
    user = queries.user_by_email(session, email)
    if user is None or user.closed_at is not None:
        return
    waiting = queries.waiting_invitations(session, user.id)
    if any(clock.now() - one.created_at < domain.BETWEEN_LINKS for one in waiting):
        return
    if not quotas.try_spend(session, domain.RESETS_PER_LOGIN, user.id):
        return
    providers = queries.list_providers() if user.password_hash is None else ()
    if names := [provider.name for provider in providers if provider.issuer in user.bound_issuers]:
        # A link would let anyone with access to the mailbox bypass the e-ID.
        notifications.queue_no_password(session, user, names)
        return
    token, invitation = _new_invitation(session, user, domain.NEW_PASSWORD_LIFE)
    notifications.queue_password_reset(session, invitation, token)
    sentence = f"skickade {user.person.name} en länk till ett nytt lösenord"
    note(session, None, user.person, "forgot_password", sentence)


def void_links(session: Session, user: User) -> None:
    for earlier in queries.waiting_invitations(session, user.id):
        earlier.expires_at = min(earlier.expires_at, clock.now())


def _new_invitation(
    session: Session, user: User, life: timedelta = domain.INVITATION_LIFE
) -> tuple[str, Invitation]:
    void_links(session, user)
    now = clock.now()
    token, last = secrets.token_urlsafe(32), now + life
    made = Invitation(
        user=user, token_hash=domain.hash_token(token), created_at=now, expires_at=last
    )
    session.add(made)
    session.flush()
    return token, made


def usable_invitation(session: Session, token: str) -> Invitation:
    """Return the invitation behind a link that can still be used.

    Raises:
        DomainError: the link is unknown, has been used, or has expired.
    """
    found = queries.invitation(session, token)
    if found is None or found.user.closed_at is not None:
        raise DomainError("accounts.invitation_unknown")
    if found.consumed_at is not None:
        raise _explain_used_invitation(found.user)
    if found.expires_at <= clock.now():
        raise DomainError("accounts.invitation_expired")
    return found


def _explain_used_invitation(user: User) -> DomainError:
    if not user.has_only_bindings:
        return DomainError("accounts.invitation_used")
    if names := [binding.provider_name for binding in user.bindings if binding.accepted_at]:
        return DomainError("outside.invitation_used", providers=" eller med ".join(names))
    return DomainError("outside.invitation_waits")


def use_invitation(
    session: Session, *, token: str, password: str, user_agent: str
) -> SignedInAs | SecondStep:
    """Set a password through a one-time link and log in, possibly with a second step.

    Called on POST only, since mail scanners open links. Other sessions of the login are closed.

    Raises:
        DomainError: the link cannot be used, or the password is weak (field ``password``).
    """
    invitation = usable_invitation(session, token)
    user = invitation.user
    identities.refuse_closed_password(user)
    user.password_hash = strong.hash_new(password, user.person, user.email)
    invitation.consumed_at = clock.now()
    revoke_all(session, user.id)
    sentence = "valde ett lösenord med sin inbjudan"
    note(session, actor_of(user), user, "use_invitation", sentence)
    return admit(session, user, user_agent=user_agent)


def create_first_login(session: Session, *, facts: PersonFacts, password: str) -> User:
    """Make the first person with a login, when the association is set up.

    Raises:
        DomainError: no e-mail address (field ``email``) or a weak password.
    """
    return set_first_password(session, create_person(session, actor=None, facts=facts), password)


def ensure_login(session: Session, person: Person) -> User:
    return person.user or _login_for(session, person, person.email, None)


def set_first_password(session: Session, person: Person, password: str) -> User:
    """Give a person who has no password a login with this one; waiting invitations end."""
    user = ensure_login(session, person)
    user.password_hash = strong.hash_new(password, person, user.email)
    void_links(session, user)
    return user


def close_user(session: Session, *, actor: Actor, person_id: int) -> None:
    """Close a person's login at once; the person stays in the register.

    Raises:
        DomainError: there is no open login, or it is one's own.
    """
    person = queries.person_entity(session, person_id)
    user = person.user
    if user is None or user.closed_at is not None:
        raise DomainError("accounts.no_login")
    if user.id == actor.user_id:
        raise DomainError("accounts.cannot_close_own")
    user.closed_at = clock.now()
    # A login that is opened again has no password, and old e-mails must not get to choose one.
    session.execute(
        update(EntryLink).filter_by(person_id=person.id).values(expires_at=user.closed_at)
    )
    revoke_all(session, user.id)
    identities.unbind_all(session, actor, user)
    note(session, actor, person, "close_user", f"stängde kontot för {person.name}")


def referred_to(session: Session, person_id: int) -> bool:
    """Check whether any table other than the logins refers to the person."""
    columns = [
        key.parent
        for table in Base.metadata.sorted_tables
        for key in table.foreign_keys
        if key.column is Person.__table__.c.id and table is not User.__table__
    ]
    named = (select(exists().where(column == person_id)) for column in columns)
    return any(session.scalar(one) for one in named)


def remove_person(session: Session, *, actor: Actor, person_id: int) -> None:
    """Remove a person whom nothing refers to, with a login that has never been used.

    Raises:
        DomainError: ``accounts.login_used``, ``accounts.referred_to``.
    """
    person = queries.person_entity(session, person_id)
    user = person.user
    if user is not None and (user.is_activated or user.identities):
        raise DomainError("accounts.login_used", name=person.name)
    if referred_to(session, person.id):
        raise DomainError("accounts.referred_to", name=person.name)
    sentence = "tog bort en person som hade lagts till av misstag"
    note(session, actor, person, "remove_person", sentence, gone=True)
    if user is not None:
        session.execute(delete(Invitation).where(Invitation.user_id == user.id))
        session.delete(user)
        session.flush()
    session.delete(person)
