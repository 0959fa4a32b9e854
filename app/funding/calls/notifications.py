"""The e-mail with the link that starts an application."""

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.funding.calls.models import SignUp
from app.funding.calls.queries import mask_call
from app.kernel.core import clock
from app.kernel.mail.templates import queue_rendered, render_email


def queue_sign_up(session: Session, sign_up: SignUp, *, link: str, has_account: bool) -> None:
    """Send the only copy of the one-time link, or the login page to an existing account."""
    email = render_email(
        "funding/calls/email/sign_up.txt",
        title=mask_call(session, sign_up.call).title,
        has_account=has_account,
        link=link,
        last_day=clock.local_date(sign_up.expires_at),
    )
    queue_rendered(
        session,
        email,
        sender=get_sender_name(session),
        address=sign_up.email,
        subject_type=SignUp.__tablename__,
        subject_id=sign_up.id,
    )
