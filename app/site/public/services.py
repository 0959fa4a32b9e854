"""E-mail subscriptions to new decisions: request, confirm, unsubscribe and send.

The audit log is permanent, so nothing here is logged: an address is kept only as long as its owner
wants the e-mails.
"""

import secrets

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.domain import normalize_email
from app.association.accounts.services import quotas
from app.association.organisation import queries as organisation
from app.decisions.notice_board import queries as notice_board
from app.decisions.notice_board.services.proving import get_board_url
from app.kernel.core import clock, settings
from app.kernel.core.errors import DomainError, LimitReached
from app.kernel.database import db
from app.kernel.mail import outbox
from app.site.public import domain, notifications, queries
from app.site.public.models import Subscription

PATH = "/beslut/med-e-post/{key}"


def ask(session: Session, *, email: str, place: str) -> None:
    """Send a confirmation e-mail to an address that asks to subscribe to decisions.

    The caller cannot tell whether the address has asked before or has reached its limit: the result
    is the same. ``network`` is the network address of the request.

    Raises:
        DomainError: ``decisions.by_mail_off``, ``decisions.asked_too_often``.
    """
    if not organisation.get_charter(session).decisions_by_mail:
        raise DomainError("decisions.by_mail_off")
    now = clock.now()
    since = now - domain.ASKING_WINDOW
    if queries.asked_since(session, since, place=place) >= domain.ASKED_PER_PLACE:
        raise LimitReached("decisions.asked_too_often")
    folded = normalize_email(email)
    found = queries.subscription_of(session, folded)
    quotas.spend(session, domain.FOLLOWS_PER_NETWORK, place)
    quotas.spend(session, domain.FOLLOWS_IN_ALL, quotas.EVERYBODY)
    if found is None:
        found = Subscription(email=folded, key=secrets.token_urlsafe(32), told_until=None)
        session.add(found)
    elif found.asked_at >= since or not quotas.try_spend(
        session, domain.FOLLOWS_PER_EMAIL, found.key
    ):
        return  # Do not let anyone flood another person's mailbox
    found.asked_at = now
    found.place = place if found.told_until is None else ""
    session.flush()
    name = organisation.get_association(session).name
    notifications.queue_confirmation_request(session, found, link=_link(found), association=name)


def _link(subscription: Subscription) -> str:
    return settings.absolute_url(PATH.format(key=subscription.key))


def confirm(session: Session, *, key: str) -> None:
    """Activate the subscription with this key; raise NotFound if there is none."""
    found = db.or_404(queries.subscription(session, key))
    if found.told_until is None:
        found.told_until, found.place = clock.now(), ""


def leave(session: Session, *, key: str) -> None:
    """Delete a subscription and the e-mails sent to it; raise NotFound if there is none."""
    session.delete(db.or_404(queries.subscription(session, key)))
    _forget_letters(session)


def _forget_letters(session: Session) -> None:
    session.flush()
    left = select(Subscription.id)
    outbox.delete_orphans(session, subject_type=Subscription.__tablename__, existing_ids=left)


def tidy(session: Session) -> None:
    """Delete unconfirmed and undeliverable subscriptions. Run by the worker.

    Deletes all of them if the association no longer sends decisions by e-mail.
    """
    wanted = organisation.get_charter(session).decisions_by_mail
    for one in queries.lapsed(session, clock.now() - domain.ASKING_LASTS if wanted else None):
        session.delete(one)
    _forget_letters(session)


def queue_letters(session: Session) -> None:
    """Queue an e-mail about each new notice to every subscriber. Run by the worker."""
    waiting = queries.behind(session)
    if not waiting:
        return
    notices = sorted(
        notice_board.list_public_notices(session, clock.today()), key=lambda one: one.posted_at
    )
    name = organisation.get_association(session).name
    for one in waiting:
        since = one.told_until or clock.now()
        for notice in notices:
            if notice.posted_at > since:
                address = f"{get_board_url()}/{notice.id}"
                notifications.queue_notice(
                    session, one, notice, address=address, link=_link(one), association=name
                )
        one.told_until = max([since, *(notice.posted_at for notice in notices)])
