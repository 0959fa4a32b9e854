"""The links of the accounts package, which stands below this one."""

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
            _find_invited,
            advice="Annars kan du be om ett nytt lösenord vid inloggningen.",
        ),
        LinkKind(LinkShape(f"{entry_links.PATH}/<token>"), "för att skapa ett konto", _find_entrant, _find_target),
    ]


def _find_invited(session: Session, token: str) -> Holder | None:
    try:
        invitation = accounts.get_usable_invitation(session, token)
    except DomainError:
        return None
    user = invitation.user
    return Holder(user.person.name, user.email, invitation, partial(replace_token, _INVITATION_PATH, invitation))


def _find_entrant(session: Session, token: str) -> Holder | None:
    try:
        link = entry_links.get_usable_link(session, token)
    except DomainError:
        return None
    return Holder(link.person.name, link.email, link.person, partial(replace_token, entry_links.PATH, link))


def _find_target(session: Session, token: str, _actor: Actor | None) -> str:
    """Once there is a login, the link only leads to a page that asks for it."""
    link = entry_links.find_link(session, token)
    return link.target if link and link.person.user and link.person.user.is_activated else ""
