"""The register of people, and how a person gets and loses a login."""

import secrets
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from datetime import timedelta

from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from app.association.accounts import notifications, queries
from app.association.accounts.domain import login_limits
from app.association.accounts.domain.names import normalize_email, sort_key
from app.association.accounts.models import EntryLink, Invitation, Person, User
from app.association.accounts.services import authentication, identities, quotas
from app.association.accounts.services.sessions import (
    SecondStep,
    SignedInAs,
    build_actor,
    open_session_or_second_step,
    record_audit,
    revoke_all_sessions,
)
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import BOARD_ROLES, Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, edit_conflicts
from app.kernel.database.db import Base
from app.kernel.mail import outbox

# Called when a person's name has been changed in the register, with the former name by person id.
person_renamed: Hook[[Session, Actor, dict[int, str]], None] = Hook()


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
    _require_family_name(facts)
    person = Person(**asdict(facts), sort_key=sort_key(facts.family_name, facts.given_name))
    person.self_registered = self_registered
    session.add(person)
    record_audit(session, actor, person, "create_person", f"lade till {facts.name} i personregistret")
    return person


def edit_person(session: Session, *, actor: Actor, person_id: int, version: int, facts: PersonFacts) -> None:
    """Update a person and their login's address.

    Pending and undelivered e-mails get the new address, unless somebody else shares the old one.
    The user is notified of the change at the former address.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: empty family name, or an address that is another's login (field ``email``).
    """
    _require_family_name(facts)
    person = queries.get_person_entity(session, person_id)
    old_name = person.name
    changes = edit_conflicts.save(session, person, asdict(facts), version=version, labels=_LABELS)
    if changes is None:
        return
    person.sort_key = sort_key(facts.family_name, facts.given_name)
    old_email = changes["before"].get("email", "")
    has_new_email = old_email.lower() != facts.email.lower() and "" not in {old_email, facts.email}
    is_sole_holder = has_new_email and not queries.is_email_shared(session, old_email, person_id)
    # Done before the notice to the former address is queued, which must not be redirected.
    messages = outbox.change_recipient(session, old=old_email, new=facts.email) if is_sole_holder else ()
    if person.user is not None:
        invitations = queries.list_unused_invitations(session, person.user.id)
        lifetimes = {invitation.id: invitation.expires_at - clock.now() for invitation in invitations}
        _set_login_email(session, actor, person.user, facts.email)
        for message in (queued for queued in messages if queued.subject_type == Invitation.__tablename__):
            if (lifetime := lifetimes.get(message.subject_id, timedelta())) > timedelta():
                token, new_invitation = _create_invitation(session, person.user, lifetime)  # the former link is void
                message.subject_id, message.body = (new_invitation.id, notifications.replace_token(message.body, token))
    sentence = f"ändrade uppgifterna om {facts.name}"
    record_audit(session, actor, person, "edit_person", sentence, **changes)
    if changes["before"].keys() & {"given_name", "family_name"}:
        person_renamed(session, actor, {person.id: old_name})


def _require_family_name(facts: PersonFacts) -> None:
    if not facts.family_name.strip():
        raise DomainError("accounts.name_missing", field="family_name")


def _set_login_email(session: Session, actor: Actor | None, user: User, email: str) -> None:
    """Set a login's e-mail, expire its invitations, and warn an active user's old address.

    Raises DomainError if the address is empty or taken.
    """
    address = normalize_email(email)
    if not address:
        raise DomainError("accounts.email_missing", field="email")
    with session.no_autoflush:  # a new login has no address yet
        holder = queries.find_user_by_email(session, address)
    if holder is not None and holder.id != user.id:
        raise DomainError("accounts.email_taken", field="email", name=holder.person.name)
    old_email, user.email = user.email, address
    if old_email in {"", user.email}:
        return
    expire_invitations(session, user)  # they were sent to the former mailbox
    if not user.is_activated:
        return
    actor_name = actor.name if actor else audit_log.SYSTEM_NAME
    notifications.queue_address_changed(session, user, to=old_email, by=actor_name)
    sentence = f"bytte adressen som {user.person.name} loggar in med"
    record_audit(session, actor, user.person, "change_address", sentence, before=old_email)


def invite(
    session: Session,
    *,
    actor: Actor | None,
    person_id: int,
    email: str,
    build_link: Callable[[str], str] = notifications.build_invitation_url,
    send_email: bool = True,
) -> str:
    """E-mail a one-time link, creating or reopening the person's login; return the link.

    ``build_link`` makes a link from a token. Earlier links stop working; a closed login is
    reopened, without its old password. Leave out the e-mail only for somebody who has just
    followed a secret link that was sent to this address, and is taken straight to the new one.

    Raises:
        DomainError: the address is empty or another's login (field ``email``).
    """
    person = queries.get_person_entity(session, person_id)
    is_reinvitation = person.user is not None and (person.user.is_activated or bool(person.user.identities))
    user = _create_or_reopen_login(session, person, email, actor)
    token, invitation = _create_invitation(session, user)
    link = build_link(token)
    actor_name = actor.name if actor else ""
    if send_email:
        offers_factor = is_offered_second_factor(session, user)
        notifications.queue_invitation(session, invitation, link=link, by=actor_name, offers_factor=offers_factor)
    action = "invite_again" if is_reinvitation else "invite"
    record_audit(session, actor, person, action, f"bjöd in {person.name} att logga in", email=user.email)
    return link


def is_offered_second_factor(session: Session, user: User) -> bool:
    """Return whether an invitation leads on to a passkey or an app: a new board member may soon have to sign."""
    if user.is_activated:
        return False
    actor = seat_queries.load_seats(session, build_actor(user), clock.today())
    is_board_member = bool(actor.coming_seats) or any(role in BOARD_ROLES for role, _ in actor.seats)
    return is_board_member and not queries.has_second_factor(session, user.id)


def invite_all(session: Session, *, actor: Actor, person_ids: Sequence[int]) -> list[tuple[str, str]]:
    """Invite several people at their own addresses, all or none; returns names and links.

    Raises:
        DomainError: ``accounts.address_shared``, when two would log in with the same address.
    """
    links = []
    for person in (queries.get_person(session, person_id) for person_id in person_ids):
        email = person.login_email or person.email
        holder = queries.find_user_by_email(session, email)
        if holder is not None and holder.id != person.user_id:
            raise DomainError("accounts.address_shared", name=person.name, other=holder.person.name)
        links.append((person.name, invite(session, actor=actor, person_id=person.id, email=email)))
    return links


def _create_or_reopen_login(session: Session, person: Person, email: str, actor: Actor | None) -> User:
    """Create or update a login with this address; a closed one reopens without password."""
    user = person.user or User(person=person, email="", created_at=clock.now())
    _set_login_email(session, actor, user, email)
    if user.closed_at is not None:
        user.closed_at, user.password_hash = None, None
    if not person.email:
        person.email = email.strip()
    session.add(user)
    session.flush()
    return user


def request_password_reset(session: Session, *, email: str, network: str = "") -> None:
    """E-mail a password reset link to an open login, within the rate limits.

    The requester is never told whether the login exists. A login with only outside identities gets
    a notice instead of a link. Second factors are left unchanged.

    Raises:
        LimitReached: after many requests from the same network, whatever addresses they named.
    """
    quotas.spend(session, login_limits.RESETS_PER_NETWORK, network)
    user = queries.find_user_by_email(session, email)
    if user is None or user.closed_at is not None:
        return
    unused_invitations = queries.list_unused_invitations(session, user.id)
    if any(clock.now() - pending.created_at < login_limits.MIN_LINK_INTERVAL for pending in unused_invitations):
        return
    if not quotas.try_spend(session, login_limits.RESETS_PER_LOGIN, user.id):
        return
    providers = queries.list_providers() if user.password_hash is None else ()
    if names := [provider.name for provider in providers if provider.issuer in user.bound_issuers]:
        # A link would let anyone with access to the mailbox bypass the e-ID.
        notifications.queue_no_password(session, user, names)
        return
    token, invitation = _create_invitation(session, user, login_limits.NEW_PASSWORD_LIFE)
    notifications.queue_password_reset(session, invitation, token)
    sentence = f"skickade {user.person.name} en länk till ett nytt lösenord"
    record_audit(session, None, user.person, "forgot_password", sentence)


def expire_invitations(session: Session, user: User) -> None:
    for invitation in queries.list_unused_invitations(session, user.id):
        invitation.expires_at = min(invitation.expires_at, clock.now())


def _create_invitation(
    session: Session, user: User, lifetime: timedelta = login_limits.INVITATION_LIFE
) -> tuple[str, Invitation]:
    """Expire the login's earlier invitations, and return a new one with its token."""
    expire_invitations(session, user)
    now = clock.now()
    token, expires_at = secrets.token_urlsafe(32), now + lifetime
    invitation = Invitation(user=user, token_hash=login_limits.hash_token(token), created_at=now, expires_at=expires_at)
    session.add(invitation)
    session.flush()
    return token, invitation


def get_usable_invitation(session: Session, token: str) -> Invitation:
    """Return the invitation behind a link that can still be used.

    Raises:
        DomainError: the link is unknown, has been used, or has expired.
    """
    invitation = queries.find_invitation(session, token)
    if invitation is None or invitation.user.closed_at is not None:
        raise DomainError("accounts.invitation_unknown")
    if invitation.consumed_at is not None:
        raise _explain_used_invitation(invitation.user)
    if invitation.expires_at <= clock.now():
        raise DomainError("accounts.invitation_expired")
    return invitation


def _explain_used_invitation(user: User) -> DomainError:
    if not user.has_only_bindings:
        return DomainError("accounts.invitation_used")
    if names := [binding.provider_name for binding in user.bindings if binding.accepted_at]:
        return DomainError("outside.invitation_used", providers=" eller med ".join(names))
    return DomainError("outside.invitation_waits")


def use_invitation(session: Session, *, token: str, password: str, user_agent: str) -> SignedInAs | SecondStep:
    """Set a password by one-time link, close other sessions, and log in or go to step two.

    Called on POST only, since mail scanners open links.

    Raises:
        DomainError: the link cannot be used, or the password is weak (field ``password``).
    """
    invitation = get_usable_invitation(session, token)
    user = invitation.user
    identities.refuse_closed_password(user)
    user.password_hash = authentication.hash_new_password(password, user.person, user.email)
    authentication.clear_password_failures(session, user)
    invitation.consumed_at = clock.now()
    revoke_all_sessions(session, user.id)
    sentence = "valde ett lösenord med sin inbjudan"
    record_audit(session, build_actor(user), user, "use_invitation", sentence)
    return open_session_or_second_step(session, user, user_agent=user_agent)


def create_first_login(session: Session, *, facts: PersonFacts, password: str) -> User:
    """Make the first person with a login, when the association is set up.

    Raises:
        DomainError: no e-mail address (field ``email``) or a weak password.
    """
    return set_first_password(session, create_person(session, actor=None, facts=facts), password)


def ensure_login(session: Session, person: Person) -> User:
    """Return the person's login, even a closed one, or create one without a password."""
    return person.user or _create_or_reopen_login(session, person, person.email, None)


def set_first_password(session: Session, person: Person, password: str) -> User:
    """Give a person who has no password a login with this one; waiting invitations end."""
    user = ensure_login(session, person)
    user.password_hash = authentication.hash_new_password(password, person, user.email)
    authentication.clear_password_failures(session, user)
    expire_invitations(session, user)
    return user


def expire_entry_links(session: Session, person_id: int) -> None:
    session.execute(update(EntryLink).filter_by(person_id=person_id).values(expires_at=clock.now()))


def close_user(session: Session, *, actor: Actor | None, person_id: int) -> None:
    """Close a person's login, ending its sessions, entry links and outside identities.

    The person stays in the register.

    Raises:
        DomainError: there is no open login, or it is one's own.
    """
    person = queries.get_person_entity(session, person_id)
    user = person.user
    if user is None or user.closed_at is not None:
        raise DomainError("accounts.no_login")
    if actor is not None and user.id == actor.user_id:
        raise DomainError("accounts.cannot_close_own")
    user.closed_at = clock.now()
    # A login that is opened again has no password, and old e-mails must not get to choose one.
    expire_entry_links(session, person.id)
    revoke_all_sessions(session, user.id)
    identities.unbind_all(session, actor, user)
    record_audit(session, actor, person, "close_user", f"stängde kontot för {person.name}")


def is_person_referenced(session: Session, person_id: int) -> bool:
    """Check whether any table other than the logins refers to the person."""
    columns = [
        key.parent
        for table in Base.metadata.sorted_tables
        for key in table.foreign_keys
        if key.column is Person.__table__.c.id and table is not User.__table__
    ]
    statements = (select(exists().where(column == person_id)) for column in columns)
    return any(session.scalar(statement) for statement in statements)


def remove_person(session: Session, *, actor: Actor, person_id: int) -> None:
    """Remove a person whom nothing refers to, with a login that has never been used.

    Raises:
        DomainError: ``accounts.login_used``, ``accounts.referred_to``.
    """
    person = queries.get_person_entity(session, person_id)
    user = person.user
    if user is not None and (user.is_activated or user.identities):
        raise DomainError("accounts.login_used", name=person.name)
    if is_person_referenced(session, person.id):
        raise DomainError("accounts.referred_to", name=person.name)
    sentence = "tog bort en person som hade lagts till av misstag"
    record_audit(session, actor, person, "remove_person", sentence, gone=True)
    if user is not None:
        session.execute(delete(Invitation).where(Invitation.user_id == user.id))
        session.delete(user)
        session.flush()
    session.delete(person)
