"""Binding outside identities to logins, ending the bindings, and logging in with them."""

from sqlalchemy import update
from sqlalchemy.orm import Session

from app.association.accounts import notifications, queries
from app.association.accounts.domain import names
from app.association.accounts.domain.external_identities import AttemptPurpose, Identity
from app.association.accounts.domain.login_limits import Purpose
from app.association.accounts.domain.providers import Provider, ProviderKind
from app.association.accounts.models import EntryLink, Invitation, LoginSession, OutsideIdentity, PendingLogin, User
from app.association.accounts.services import authentication, sessions
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log


def log_in(
    session: Session, provider: Provider, identity: Identity, *, user_agent: str
) -> sessions.SignedInAs | sessions.SecondStep:
    """Open a session for an accepted identity; a single-factor one may need a second step."""
    binding = queries.find_binding(session, provider.issuer, identity.subject)
    if binding is None or binding.user.closed_at is not None:
        raise DomainError("outside.unknown_eid" if provider.is_eid else "outside.unknown_account")
    if binding.accepted_at is None:
        raise DomainError("outside.awaits_office")
    open_session = sessions.open_session if identity.has_two_factors else sessions.open_session_or_second_step
    return open_session(session, binding.user, user_agent=user_agent, opened_with=provider.kind)


def confirm_owner(session: Session, login: queries.OpenSession, *, password: str, code: str, assertion: str) -> None:
    """Reauthenticate the user before another login method is added."""
    user = queries.get_user(session, login.user_id)
    if user.password_hash is not None:
        authentication.confirm_password(session, actor=sessions.build_actor(user), password=password)
    elif not login.is_fresh(clock.now()):
        raise DomainError("outside.stale_login")
    if queries.has_second_factor(session, user.id):
        authentication.verify_second_factor(session, user, code, assertion, purpose=Purpose.MANAGE)


def add_password(session: Session, *, login: queries.OpenSession, password: str) -> None:
    """Give a first password to a login that has only been opened with an employer's account."""
    user = queries.get_user(session, login.user_id)
    if user.password_hash is not None:
        raise DomainError("outside.has_password")
    if not login.is_fresh(clock.now()):
        raise DomainError("outside.stale_login")
    refuse_closed_password(user)
    user.password_hash = authentication.hash_new_password(password, user.person, user.email)
    sessions.record_audit(session, sessions.build_actor(user), user, "change_password", "valde ett lösenord")


def refuse_closed_password(user: User) -> None:
    """Raise DomainError if the user is bound to a provider that excludes passwords."""
    for provider in queries.list_providers():
        if provider.exclusive and provider.issuer in user.bound_issuers:
            raise DomainError("outside.password_closed", provider=provider.name)


def bind_identity(
    session: Session, user: User, provider: Provider, identity: Identity, origin: AttemptPurpose
) -> OutsideIdentity:
    """Bind an identity and e-mail the user; an e-ID in another name awaits the office."""
    if binding := queries.find_binding(session, provider.issuer, identity.subject):
        if binding.user_id != user.id:
            raise DomainError("outside.identity_taken")
        return binding
    binding = OutsideIdentity(
        user=user,
        kind=provider.kind,
        provider_name=provider.name,
        issuer=provider.issuer,
        subject=identity.subject,
        name=identity.name,
        origin=origin,
        created_at=clock.now(),
    )
    session.add(binding)
    session.flush()
    actor = sessions.build_actor(user)
    if provider.is_eid and not names.matches_certified_name(user.person.name, identity.name):
        sentence = f"bad om att koppla {provider.name}, med ett annat namn än i personregistret"
        sessions.record_audit(session, actor, user.person, "request_identity", sentence)
        notifications.queue_identity_pending(session, binding)
    else:
        _accept_binding(session, binding)
        sentence = f"kopplade {provider.name} till sitt konto"
        sessions.record_audit(session, actor, user.person, "bind_identity", sentence)
    return binding


def _accept_binding(session: Session, binding: OutsideIdentity) -> None:
    """Accept a binding, expire e-mailed links and notify; drop the password if exclusive."""
    user, now = binding.user, clock.now()
    binding.accepted_at = now
    providers = queries.list_providers()
    if any(provider.exclusive and provider.issuer == binding.issuer for provider in providers):
        user.password_hash = None
    # The login may never get a password, and then old e-mails must not get to choose one.
    session.execute(update(EntryLink).filter_by(person_id=user.person_id).values(expires_at=now))
    session.execute(update(Invitation).filter_by(user_id=user.id, consumed_at=None).values(expires_at=now))
    notifications.queue_identity_linked(session, binding)


def approve_binding(session: Session, *, actor: Actor, person_id: int, binding_id: int) -> None:
    """Accept a pending e-ID binding, after the office has compared the two names."""
    binding = queries.get_binding(session, person_id, binding_id)
    if binding.user_id == actor.user_id:
        raise DomainError("outside.cannot_approve_own")
    if binding.accepted_at is None:
        _accept_binding(session, binding)
        person = binding.user.person
        sentence = f"godkände att e-legitimationen för {binding.name} kopplas till {person.name}"
        sessions.record_audit(session, actor, person, "approve_identity", sentence)


def unbind_identity(session: Session, *, actor: Actor, person_id: int, binding_id: int) -> None:
    """End a binding and its sessions, and notify; refuse to end one's own last way in."""
    binding = queries.get_binding(session, person_id, binding_id)
    _end_binding(session, actor, binding)
    if binding.user_id == actor.user_id and not binding.user.is_activated:
        raise DomainError("outside.last_way_in")


def unbind_all(session: Session, actor: Actor | None, user: User) -> None:
    for binding in user.bindings:
        _end_binding(session, actor, binding)


def _end_binding(session: Session, actor: Actor | None, binding: OutsideIdentity) -> None:
    """End a binding, revoke sessions opened with its kind, audit it and e-mail the user."""
    binding.ended_at = clock.now()
    if binding.accepted_at is not None:
        _revoke_sessions(session, binding.user_id, binding.kind)
    person = binding.user.person
    sentence = f"tog bort kopplingen till {binding.provider_name} för {person.name}"
    sessions.record_audit(session, actor, person, "unbind_identity", sentence)
    notifications.queue_identity_unlinked(session, binding, by=actor.name if actor else audit_log.SYSTEM_NAME)


def _revoke_sessions(session: Session, user_id: int, kind: ProviderKind) -> None:
    for model, column in ((LoginSession, "revoked_at"), (PendingLogin, "consumed_at")):
        statement = update(model).filter_by(user_id=user_id, opened_with=kind, **{column: None})
        session.execute(statement.values({column: clock.now()}))
