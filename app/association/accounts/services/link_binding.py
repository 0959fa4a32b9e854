"""Binding an outside identity with the link in an e-mail, in place of choosing a password."""

from sqlalchemy.orm import Session

from app.association.accounts import queries, services
from app.association.accounts.domain.external_identities import AttemptPurpose, Identity
from app.association.accounts.domain.providers import Provider
from app.association.accounts.models import OutsideIdentity, User
from app.association.accounts.services import entry_links, identities, sessions
from app.kernel.core import clock


def find_login_with_second_factor(session: Session, kind: AttemptPurpose, token: str) -> User | None:
    """Return the link's login if it has a second factor. Refuses a link that cannot be used."""
    user: User | None
    if kind is AttemptPurpose.INVITATION:
        user = services.get_usable_invitation(session, token).user
    else:
        user = entry_links.get_usable_link(session, token).person.user
    return user if user and queries.has_second_factor(session, user.id) else None


def bind_with_link(
    session: Session, kind: AttemptPurpose, token: str, provider: Provider, identity: Identity
) -> OutsideIdentity:
    """Consume an e-mailed link to bind an identity, and close the login's other sessions."""
    if kind is AttemptPurpose.INVITATION:
        invitation = services.get_usable_invitation(session, token)
        invitation.consumed_at, user = clock.now(), invitation.user
    else:
        link = entry_links.lock_usable_link(session, token)
        link.expires_at, user = clock.now(), services.ensure_login(session, link.person)
    binding = identities.bind_identity(session, user, provider, identity, kind)
    sessions.revoke_all_sessions(session, user.id)
    sentence = f"använde sin inbjudan med {provider.name}"
    sessions.record_audit(session, sessions.build_actor(user), user, "use_invitation", sentence)
    return binding
