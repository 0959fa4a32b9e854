"""Queries about the mailbox and the messages from it."""

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.inbox.models import InboxMessage, MailboxCursor, TakenMessage
from app.documents.screening.queries.numbers import awaits_scan
from app.kernel.text.emails import Kind

PAGE = 50
CURSOR_ID = 1
_IS_WAITING = InboxMessage.dismissed_at.is_(None)
_IS_AUTOMATIC = InboxMessage.kind == Kind.AUTOMATIC
_OLDEST_FIRST = (InboxMessage.arrived_at, InboxMessage.id)


class Counts(NamedTuple):
    waiting: int
    dismissed: int
    oldest_waiting_at: datetime | None
    automatic: int  # of those that wait


def find_cursor(session: Session, *, lock: bool = False) -> MailboxCursor | None:
    return session.get(MailboxCursor, CURSOR_ID, with_for_update=lock or None)


def is_taken(session: Session, new: TakenMessage) -> bool:
    """Within one pass the server's own numbers tell messages apart, so only equal bytes count there."""
    is_same = TakenMessage.content_hash == new.content_hash
    if new.arrival_hash is not None:
        is_same |= (TakenMessage.arrival_hash == new.arrival_hash) & (TakenMessage.pass_number != new.pass_number)
    return session.scalar(select(TakenMessage.id).where(is_same).limit(1)) is not None


def sum_waiting_sizes(session: Session) -> int:
    return session.scalar(select(func.sum(InboxMessage.size)).where(_IS_WAITING)) or 0


def count_messages(session: Session) -> Counts:
    oldest = func.min(InboxMessage.arrived_at).filter(_IS_WAITING)
    statement = select(
        func.count().filter(_IS_WAITING),
        func.count(InboxMessage.dismissed_at),
        oldest,
        func.count().filter(_IS_WAITING, _IS_AUTOMATIC),
    )
    return Counts(*session.execute(statement).one())


def list_messages(session: Session, *, dismissed: bool, page: int) -> Sequence[InboxMessage]:
    """List one page. Waiting messages come oldest first, so that an answer finds its thread in the register."""
    if dismissed:
        statement = select(InboxMessage).where(~_IS_WAITING).order_by(*(column.desc() for column in _OLDEST_FIRST))
    else:
        statement = select(InboxMessage).where(_IS_WAITING, ~_IS_AUTOMATIC).order_by(*_OLDEST_FIRST)
    return session.scalars(statement.offset((page - 1) * PAGE).limit(PAGE)).all()


def list_automatic_replies(session: Session) -> Sequence[InboxMessage]:
    statement = select(InboxMessage).where(_IS_WAITING, _IS_AUTOMATIC)
    return session.scalars(statement.order_by(*_OLDEST_FIRST).limit(PAGE)).all()


def find_next_id(session: Session, row: InboxMessage) -> int | None:
    """Return the waiting message that follows this one in the list."""
    is_later = (InboxMessage.arrived_at >= row.arrived_at) & (
        (InboxMessage.arrived_at > row.arrived_at) | (InboxMessage.id > row.id)
    )
    statement = select(InboxMessage.id).where(_IS_WAITING, ~_IS_AUTOMATIC, is_later)
    return session.scalar(statement.order_by(*_OLDEST_FIRST).limit(1))


def find_waiting_message(session: Session, message_id: int | None) -> InboxMessage | None:
    return session.scalar(select(InboxMessage).filter_by(id=message_id).where(_IS_WAITING)) if message_id else None


def find_message(session: Session, message_id: int) -> InboxMessage | None:
    return session.get(InboxMessage, message_id)


def list_ids_by_bytes(session: Session, sha256s: Collection[str]) -> Sequence[int]:
    statement = select(InboxMessage.id).where(InboxMessage.sha256.in_(sha256s))
    return session.scalars(statement.order_by(InboxMessage.id)).all()


def list_ids_by_message_id(session: Session, id_hashes: Collection[str]) -> Sequence[int]:
    statement = select(InboxMessage.id).where(InboxMessage.message_id_hash.in_(id_hashes))
    return session.scalars(statement.order_by(InboxMessage.id)).all()


def has_taken_any(session: Session) -> bool:
    return session.scalar(select(TakenMessage.id).limit(1)) is not None


def was_taken(session: Session, message_id: int) -> bool:
    return session.get(TakenMessage, message_id) is not None


def lock_messages(session: Session, message_ids: Collection[int]) -> Sequence[InboxMessage]:
    """Lock those of the messages that are still held."""
    statement = select(InboxMessage).where(InboxMessage.id.in_(message_ids)).order_by(InboxMessage.id)
    return session.scalars(statement.with_for_update().execution_options(populate_existing=True)).all()


def lock_dismissed_before(session: Session, moment: datetime) -> Sequence[InboxMessage]:
    statement = select(InboxMessage).where(InboxMessage.dismissed_at < moment).order_by(InboxMessage.id)
    return session.scalars(statement.with_for_update()).all()


def find_unscreened_message(session: Session) -> InboxMessage | None:
    statement = select(InboxMessage).where(awaits_scan(InboxMessage.sha256))
    return session.scalar(statement.order_by(InboxMessage.id.desc()).limit(1))


def count_with_unread_content(session: Session) -> int:
    """Count the messages that hold more than their text: attachments, or what could not be read."""
    has_more = (InboxMessage.file_count > 0) | ((InboxMessage.problem != "") & InboxMessage.is_whole)
    return session.scalar(select(func.count(InboxMessage.id)).where(has_more)) or 0
