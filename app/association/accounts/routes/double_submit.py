"""Lets a form that sends e-mail count once, after a double click or from two tabs."""

from flask import has_request_context
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.services import quotas
from app.kernel.core import clock
from app.kernel.core.limits import MINUTE, Limit
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.http.authz import current_actor, require_actor
from app.kernel.http.forms import hash_post
from app.kernel.mail.outbox import OutboxMessage

_ONCE = Limit("mailing", 1, MINUTE, "Det här gjordes nyss, och e-posten är på väg. Inget mer har skickats.")


def note_mail(session: Session, message: OutboxMessage) -> None:
    """Collect a request's recipients. Visitors are left out, since a refusal could reveal that a login exists."""
    if has_request_context() and current_actor():
        if "recipients" not in session.info:
            db.before_commit(session, _refuse_repeat)
        session.info.setdefault("recipients", set()).add(message.recipient)


def _refuse_repeat(session: Session) -> None:
    """Refuse the user's same post to the same addresses within a minute, if nobody has done anything in between."""
    post = repr((require_actor().user_id, hash_post(), sorted(session.info["recipients"])))
    if not db.try_lock(session, post):  # the first click is being committed
        _ONCE.check([clock.now()])
    last_action = select(AuditEntry.id).where(AuditEntry.user_id.is_not(None)).order_by(AuditEntry.id.desc()).limit(1)
    with db.new_session(read_only=True) as committed:
        # A repeat starts from the action that the first post ended with.
        for entry_id in {committed.scalar(last_action), session.scalar(last_action)}:
            quotas.spend(session, _ONCE, (post, entry_id))
