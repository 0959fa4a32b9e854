"""Declares the two personal links for accounts: the invitation to choose a password, and the link to sign up.

A personal link is a secret URL. It is revoked if it turns up in incoming mail, and its owner can then get a new one.
Each ``LinkKind`` has a function that finds that owner from the token, as a ``Holder`` that can also renew the link.

These two are declared here because this package imports ``accounts``, which therefore cannot import it.
"""

from functools import partial

from sqlalchemy.orm import Session

from app.association.accounts import services as accounts
from app.association.accounts.services import entry_links
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services.kinds import Holder, LinkKind, replace_token
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError

_INVITATION_PATH = "/inbjudan"


def list_link_kinds() -> list[LinkKind]:
    return [
        LinkKind(
            LinkShape(f"{_INVITATION_PATH}/<token>"),
            "för att välja lösenord",
            _find_invitation_holder,
            advice="Annars kan du be om ett nytt lösenord vid inloggningen.",
        ),
        LinkKind(
            LinkShape(f"{entry_links.PATH}/<token>"), "för att skapa ett konto", _find_entry_link_holder, _find_target
        ),
    ]


def _find_invitation_holder(session: Session, token: str) -> Holder | None:
    try:
        invitation = accounts.get_usable_invitation(session, token)
    except DomainError:
        return None
    user = invitation.user
    return Holder(user.person.name, user.email, invitation, partial(replace_token, _INVITATION_PATH, invitation))


def _find_entry_link_holder(session: Session, token: str) -> Holder | None:
    try:
        link = entry_links.get_usable_link(session, token)
    except DomainError:
        return None
    return Holder(link.person.name, link.email, link.person, partial(replace_token, entry_links.PATH, link))


def _find_target(session: Session, token: str, _actor: Actor | None) -> str:
    """Return where a revoked sign-up link redirects: its target page if the person can log in by now, or else ""."""
    link = entry_links.find_link(session, token)
    return link.target if link and link.person.user and link.person.user.is_activated else ""
