"""Queues the e-mail that gives a person a new personal link, in place of one that was revoked."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.kernel.mail.templating import queue_rendered, render_email

if TYPE_CHECKING:
    from app.kernel.database.audit_log import HasIdentity


def queue_new_link(
    session: Session, *, name: str, address: str, purpose: str, link: str, filed_under: HasIdentity
) -> None:
    """``purpose`` says in Swedish what the link is for. ``filed_under`` is the row that the e-mail is about."""
    queue_rendered(
        session,
        render_email("association/personal_links/email/new_link.txt", purpose=purpose, link=link),
        sender=accounts.get_sender_name(session),
        address=address,
        name=name,
        subject_type=filed_under.__tablename__,
        subject_id=filed_under.id,
    )
