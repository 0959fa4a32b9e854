"""E-mail subscriptions to new decisions: request, confirm, unsubscribe and send.

The audit log is permanent, so nothing here is logged: an address is kept only as long as its owner
wants the e-mails.
"""

import secrets
from functools import partial

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.domain.names import normalize_email
from app.association.accounts.services import quotas
from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.queries import filter_returned
from app.association.personal_links.services import Holder, LinkKind
from app.decisions.notice_board import queries as notice_board
from app.decisions.notice_board.services.proofs import get_board_url
from app.kernel.core import clock, settings
from app.kernel.core.errors import DomainError, LimitReached
from app.kernel.database import db, write_lock
from app.kernel.mail import outbox
from app.kernel.mail.templates import Email, queue_rendered, render_email
from app.site.public import domain, queries
from app.site.public.models import Subscription

PATH = "/beslut/med-e-post/{key}"


def request_subscription(session: Session, *, email: str, network: str) -> None:
    """Store a subscription request and queue a confirmation, subject to rate limits.

    The caller cannot tell whether the address has asked before or has reached its limit: the result
    is the same. ``network`` is the network address of the request.

    Raises:
        DomainError: ``decisions.by_mail_off``, ``decisions.asked_too_often``.
    """
    if not settings_queries.get_charter(session).decisions_by_mail:
        raise DomainError("decisions.by_mail_off")
    now = clock.now()
    since = now - domain.REQUEST_WINDOW
    if queries.count_subscription_requests(session, since, network=network) >= domain.MAX_REQUESTS_PER_NETWORK:
        raise LimitReached("decisions.asked_too_often")
    folded = normalize_email(email)
    subscription = queries.find_subscription_by_email(session, folded)
    quotas.spend(session, domain.FOLLOWS_PER_NETWORK, network)
    quotas.spend(session, domain.FOLLOWS_IN_ALL, quotas.EVERYBODY)
    if subscription is None:
        subscription = Subscription(email=folded, key=secrets.token_urlsafe(32), told_until=None)
        session.add(subscription)
    elif subscription.asked_at >= since or not quotas.try_spend(session, domain.FOLLOWS_PER_EMAIL, subscription.key):
        return  # Do not let anyone flood another person's mailbox
    subscription.asked_at = now
    subscription.place = network if subscription.told_until is None else ""
    session.flush()
    name = organisation.get_association(session).name
    link = _issue_link(session, subscription)
    request = render_email("site/public/email/confirm_subscription.txt", association=name, link=link)
    _queue(session, subscription, request, name)


def _queue(session: Session, subscription: Subscription, email: Email, sender: str) -> None:
    queue_rendered(
        session,
        email,
        sender=sender,
        address=subscription.email,
        subject_type=Subscription.__tablename__,
        subject_id=subscription.id,
    )


def _issue_link(session: Session, subscription: Subscription) -> str:
    """Return the subscription's link, with a new key if the present one has come back in post."""
    if filter_returned(session, [subscription.key]):
        subscription.key = secrets.token_urlsafe(32)
    return settings.absolute_url(PATH.format(key=subscription.key))


def list_link_kinds() -> list[LinkKind]:
    shape = LinkShape(PATH.format(key="<key>"))
    advice = "Den står i det senaste meddelandet om förbundets beslut."
    return [LinkKind(shape, "till prenumerationen på beslut", _find_subscriber, advice=advice)]


def _find_subscriber(session: Session, key: str) -> Holder | None:
    subscription = queries.find_subscription_by_key(session, key)
    if subscription is None:
        return None
    return Holder("", subscription.email, subscription, partial(_issue_link, session, subscription))


def confirm_subscription(session: Session, *, key: str) -> None:
    """Activate the subscription with this key; raise NotFound if there is none."""
    subscription = db.or_404(queries.find_subscription_by_key(session, key))
    if subscription.told_until is None:
        subscription.told_until, subscription.place = clock.now(), ""


def unsubscribe(session: Session, *, key: str) -> None:
    """Delete a subscription and the e-mails sent to it; raise NotFound if there is none."""
    session.delete(db.or_404(queries.find_subscription_by_key(session, key)))
    _delete_orphaned_emails(session)


def _delete_orphaned_emails(session: Session) -> None:
    session.flush()
    remaining_ids = select(Subscription.id)
    outbox.delete_orphans(session, subject_type=Subscription.__tablename__, existing_ids=remaining_ids)


def delete_lapsed_subscriptions(session: Session) -> None:
    """Delete unconfirmed and undeliverable subscriptions. Run by the worker.

    Deletes all of them if the association no longer sends decisions by e-mail.
    """
    is_enabled = settings_queries.get_charter(session).decisions_by_mail
    for subscription in queries.list_lapsed_subscriptions(
        session, clock.now() - domain.CONFIRMATION_LINK_LIFETIME if is_enabled else None
    ):
        session.delete(subscription)
    _delete_orphaned_emails(session)


def queue_notice_emails(session: Session) -> None:
    """Queue an e-mail about each new notice to every subscriber. Run by the worker."""
    subscriptions = queries.list_subscriptions_to_notify(session)
    if not subscriptions:
        return
    notices = sorted(
        notice_board.list_public_notices(session, clock.today()), key=lambda posted_notice: posted_notice.posted_at
    )
    name = organisation.get_association(session).name
    for subscription in subscriptions:
        since = subscription.told_until or clock.now()
        for notice in notices:
            if notice.posted_at > since:
                link = f"{get_board_url()}/{notice.id}"
                own_link = _issue_link(session, subscription)
                email = render_email(
                    "site/public/email/notice.txt", notice=notice, link=link, unsubscribe_link=own_link
                )
                _queue(session, subscription, email, name)
        subscription.told_until = max([since, *(notice.posted_at for notice in notices)])
        if subscription.told_until > since and write_lock.is_batch_over(session):
            return  # the rest are notified in the next round
