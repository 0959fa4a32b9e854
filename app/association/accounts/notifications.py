"""E-mails to users about their own accounts."""

import re

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.models import Invitation, OutsideIdentity, User
from app.kernel.core import clock
from app.kernel.core.settings import absolute_url
from app.kernel.mail.templates import Email, queue_rendered, render_email


def _queue(session: Session, email: Email, about: User | Invitation, *, address: str = "") -> None:
    """Queue an e-mail to the account's owner; ``address`` overrides the account's own."""
    user = about if isinstance(about, User) else about.user
    queue_rendered(
        session,
        email,
        sender=queries.get_sender_name(session),
        address=address or user.email,
        name=user.person.name,
        subject_type=about.__tablename__,
        subject_id=about.id,
    )


def build_invitation_url(token: str) -> str:
    return absolute_url(f"/inbjudan/{token}")


def replace_token(body: str, token: str) -> str:
    """Put a new token in the one-time link of a queued invitation."""
    return re.sub(r"(?<=/inbjudan/)[\w-]+", token, body)


def queue_invitation(session: Session, invitation: Invitation, *, link: str, by: str, offers_factor: bool) -> None:
    """Queue the invitation e-mail, which holds the only copy of the link."""
    email = render_email(
        "association/accounts/email/invitation.txt",
        association=queries.get_sender_name(session),
        inviter=by,
        offers_factor=offers_factor,
        providers=queries.describe_password_alternatives(invitation.user),
        link=link,
        last_day=clock.local_date(invitation.expires_at),
    )
    _queue(session, email, invitation)


def queue_password_reset(session: Session, invitation: Invitation, token: str) -> None:
    """Queue the password reset e-mail, which holds the only copy of the link."""
    email = render_email(
        "association/accounts/email/password_reset.txt",
        association=queries.get_sender_name(session),
        link=build_invitation_url(token),
    )
    _queue(session, email, invitation)


def queue_factors_reset(session: Session, user: User, *, by: str) -> None:
    email = render_email(
        "association/accounts/email/factors_reset.txt", association=queries.get_sender_name(session), editor=by
    )
    _queue(session, email, user)


def queue_address_changed(session: Session, user: User, *, to: str, by: str) -> None:
    """Warn the former address, ``to``, that the account now has another one."""
    email = render_email(
        "association/accounts/email/address_changed.txt",
        association=queries.get_sender_name(session),
        editor=by,
        address=user.email,
    )
    _queue(session, email, user, address=to)


def queue_identity_linked(session: Session, identity: OutsideIdentity) -> None:
    email = render_email(
        "association/accounts/email/identity_linked.txt",
        association=queries.get_sender_name(session),
        identity=identity,
    )
    _queue(session, email, identity.user)


def queue_identity_pending(session: Session, identity: OutsideIdentity) -> None:
    email = render_email(
        "association/accounts/email/identity_pending.txt",
        association=queries.get_sender_name(session),
        identity=identity,
    )
    _queue(session, email, identity.user)


def queue_identity_unlinked(session: Session, identity: OutsideIdentity, *, by: str) -> None:
    email = render_email(
        "association/accounts/email/identity_unlinked.txt",
        association=queries.get_sender_name(session),
        identity=identity,
        editor=by,
    )
    _queue(session, email, identity.user)


def queue_no_password(session: Session, user: User, providers: list[str]) -> None:
    """Queue an e-mail saying that the login has no password, naming its providers."""
    email = render_email(
        "association/accounts/email/no_password.txt", association=queries.get_sender_name(session), providers=providers
    )
    _queue(session, email, user)
