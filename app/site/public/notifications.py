"""E-mails to subscribers to new decisions."""

from sqlalchemy.orm import Session

from app.decisions.notice_board.queries import NoticeRow
from app.kernel.mail.templating import Email, queue_rendered, render_email
from app.site.public.models import Subscription


def queue_confirmation_request(session: Session, subscription: Subscription, *, link: str, association: str) -> None:
    email = render_email("site/public/email/confirm_subscription.txt", association=association, link=link)
    _queue(session, subscription, email, association)


def queue_notice(
    session: Session,
    subscription: Subscription,
    notice: NoticeRow,
    *,
    notice_url: str,
    unsubscribe_url: str,
    association: str,
) -> None:
    """Queue an e-mail about a notice; ``address`` is its URL and ``link`` unsubscribes."""
    email = render_email(
        "site/public/email/notice.txt", notice=notice, link=notice_url, unsubscribe_link=unsubscribe_url
    )
    _queue(session, subscription, email, association)


def _queue(session: Session, subscription: Subscription, email: Email, sender: str) -> None:
    queue_rendered(
        session,
        email,
        sender=sender,
        address=subscription.email,
        subject_type=Subscription.__tablename__,
        subject_id=subscription.id,
    )
