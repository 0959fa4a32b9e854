"""Queries about undelivered e-mails."""

from collections.abc import Iterable
from datetime import datetime

from sqlalchemy import func, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.statuses import STOPPED_NOTE


def list_undelivered(session: Session, *, limit: int) -> list[OutboxMessage]:
    """List the undelivered e-mails that await a decision, newest first."""
    statement = select(OutboxMessage).where(*outbox.undelivered_filters())
    newest_first = statement.order_by(OutboxMessage.failed_at.desc(), OutboxMessage.id.desc())
    return list(session.scalars(newest_first.limit(limit)))


def count_undelivered(session: Session) -> tuple[int, int]:
    """Count the recent undelivered e-mails that await a decision: all, and those that a mark has stopped."""
    statement = _select_undelivered_count(since=clock.now() - outbox.UNDELIVERED_MAX_AGE)
    total, stopped = db.fetch_rows(session, statement).one()
    return total, stopped


@db.prepared
def _select_undelivered_count(*, since: datetime) -> db.Statement:
    stopped = func.count().filter(OutboxMessage.last_error == STOPPED_NOTE)
    return select(func.count(), stopped).select_from(OutboxMessage).where(*outbox.undelivered_filters(since))


def lock_message(session: Session, message_id: int) -> OutboxMessage:
    """Return an outbox message, locked until the transaction ends; raises NotFound."""
    return db.or_404(session.get(OutboxMessage, message_id, with_for_update=True))


def map_people_by_email(session: Session, addresses: Iterable[str]) -> dict[str, tuple[int, str]]:
    """Map each lower-cased address to the (id, name) of its holder in the register."""
    lowered_addresses = {address.lower() for address in addresses}
    # Lowered in Python too: SQLite leaves Å as it is.
    has_address = or_(Person.email.in_(lowered_addresses), func.lower(Person.email).in_(lowered_addresses))
    rows = session.scalars(select(Person).where(has_address).order_by(Person.id.desc()))
    return {person.email.lower(): (person.id, person.name) for person in rows}
