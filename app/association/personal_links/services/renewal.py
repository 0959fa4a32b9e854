"""Issues new personal links in place of those that were revoked because incoming mail quoted them.

A revoked link is called "returned": ``queries.filter_returned`` keeps the keys that have been revoked.
"""

import re

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.accounts.services import quotas
from app.association.personal_links import domain, queries
from app.association.personal_links.services.kinds import Holder, LinkKind, list_kinds
from app.kernel.core.errors import DomainError
from app.kernel.mail.templates import queue_rendered, render_email


def find_holder(session: Session, kind: LinkKind, token: str) -> Holder | None:
    """Return the link's owner, if there is one with an e-mail address."""
    holder = kind.find_holder(session, token) if kind.find_holder else None
    return holder if holder and holder.address else None


def send_new_link(session: Session, *, kind: LinkKind, token: str) -> None:
    """E-mail a new link to the address on file. Anybody who has read the old one may ask for it.

    Raises:
        DomainError: the link has not been revoked, or would not work anyway.
        LimitReached: several have been sent for it today.
    """
    key = domain.get_key(token)
    holder = find_holder(session, kind, token) if queries.filter_returned(session, [key]) else None
    if holder is None:
        raise DomainError("personal_link.lapsed")
    quotas.spend(session, domain.NEW_LINKS, key)
    queue_rendered(
        session,
        render_email("association/personal_links/email/new_link.txt", purpose=kind.purpose, link=holder.renew()),
        sender=get_sender_name(session),
        address=holder.address,
        name=holder.name,
        subject_type=holder.filed_under.__tablename__,
        subject_id=holder.filed_under.id,
    )


def renew_links(session: Session, text: str, address: str) -> str | None:
    """Return an e-mail's text with its revoked links replaced, or None if one cannot be renewed for this address."""
    unique_urls = dict.fromkeys(re.findall(r"https?://\S*[\w-]", text))
    for link in unique_urls:
        for kind in list_kinds():
            # The shape matches the path before the token, and looks ahead to capture the secret key that begins it.
            match = re.search(rf"{kind.shape.pattern}([\w.-]+)", link)
            if match is None:
                continue
            key, token = match.groups()
            if not queries.filter_returned(session, [key]):
                continue
            holder = find_holder(session, kind, token)
            if holder is None or holder.address.lower() != address.lower():  # only the owner may get a new link
                return None
            text = text.replace(link, holder.renew())
    return text
