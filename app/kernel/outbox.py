"""The outbox: mail is a row in the same transaction, and leaves only after the commit."""

import uuid
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any

import sqlalchemy as sa
from sqlalchemy import CheckConstraint, ColumnElement, Index, Select, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from app.kernel import clock, mail_states, storage
from app.kernel.db import Base
from app.kernel.hiding import LetterText

LEASE = timedelta(minutes=45)  # longer than the slowest server may take for one letter
KEPT_UP = timedelta(days=60)  # what did not arrive longer ago concerns nobody any more
RETRY_AFTER = (1, 5, 15, 60, 240, 720, 1440)  # minutes


class OutboxMessage(Base):
    """One mail to one person; Message-ID is fixed here, so a repeated sending can be recognised."""

    __tablename__ = "outbox_message"
    __table_args__ = (
        CheckConstraint("sent_at IS NULL OR failed_at IS NULL", name="sent_or_failed"),
        Index("ix_outbox_message_waiting", "next_try_at"),
        Index(None, "subject_type", "subject_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    message_id: Mapped[str] = mapped_column(unique=True)
    recipient: Mapped[str]
    heading: Mapped[str]
    body: Mapped[str] = mapped_column(LetterText)
    attachments: Mapped[list[Any]] = mapped_column(  # [{"sha256", "filename", "media_type"}]
        info={storage.NAMES_FILES: True}
    )
    # An iCalendar object, sent as text/calendar.
    calendar: Mapped[str | None] = mapped_column(LetterText)
    calendar_method: Mapped[str | None]
    subject_type: Mapped[str]
    subject_id: Mapped[int]
    created_at: Mapped[datetime]
    next_try_at: Mapped[datetime]
    attempts: Mapped[int] = mapped_column(default=0)
    last_error: Mapped[str | None]
    sent_at: Mapped[datetime | None]
    failed_at: Mapped[datetime | None]


def attachment(file: Any) -> dict[str, str]:
    """Return a stored file as a mail names what is attached to it."""
    return {"sha256": file.sha256, "filename": file.filename, "media_type": file.media_type}


def queue_mail(
    session: Session,
    *,
    recipient: str,
    heading: str,
    body: str,
    subject_type: str,
    subject_id: int,
    attachments: Sequence[dict[str, str]] = (),
    calendar: str | None = None,
    calendar_method: str | None = None,
) -> OutboxMessage:
    """Put one mail in the outbox; attachments name stored bytes by sha256, filename, media_type."""
    now = clock.now()
    message = OutboxMessage(
        message_id=f"<{uuid.uuid4()}@klubba>",
        recipient=recipient,
        heading=heading,
        body=body,
        attachments=list(attachments),
        calendar=calendar,
        calendar_method=calendar_method,
        subject_type=subject_type,
        subject_id=subject_id,
        created_at=now,
        next_try_at=now,
    )
    session.add(message)
    return message


def letter_of(message: OutboxMessage) -> mail_states.LetterState:
    """Return how far a letter has come, as pages show it."""
    return mail_states.letter_state(message.sent_at, message.failed_at, message.last_error)


def _waiting() -> tuple[ColumnElement[bool], ...]:
    return OutboxMessage.sent_at.is_(None), OutboxMessage.failed_at.is_(None)


def _due(now: datetime) -> tuple[ColumnElement[bool], ...]:
    return *_waiting(), OutboxMessage.next_try_at <= now


def any_due(session: Session) -> bool:
    """Say whether some letter should leave now."""
    return session.scalar(select(OutboxMessage.id).where(*_due(clock.now())).limit(1)) is not None


def claim(session: Session) -> OutboxMessage | None:
    """Take one due mail under a lease; a worker that dies leaves it to the next one.

    Two workers never get the same row: the UPDATE repeats the condition that the row is due.
    """
    now = clock.now()
    first = session.scalar(
        select(OutboxMessage.id)
        .where(*_due(now))
        .order_by(OutboxMessage.next_try_at, OutboxMessage.id)
        .limit(1)
        .with_for_update(skip_locked=True)
    )
    if first is None:
        return None
    return session.scalar(
        update(OutboxMessage)
        .where(OutboxMessage.id == first, *_due(now))
        .values(next_try_at=now + LEASE, attempts=OutboxMessage.attempts + 1)
        .returning(OutboxMessage)
    )


def mark_sent(message: OutboxMessage, *, kept: bool = False) -> None:
    """Note that the mail has left, or that it was ``kept`` as a file instead."""
    message.sent_at = clock.now()
    message.last_error = mail_states.KEPT if kept else None


def mark_refused(message: OutboxMessage, error: str) -> None:
    """Give the letter up: nothing but a person's help makes it arrive."""
    message.last_error = error
    message.failed_at = clock.now()


def mark_failed(message: OutboxMessage, error: str) -> None:
    """Plan the next try, or give up after the last one."""
    if message.attempts > len(RETRY_AFTER):
        mark_refused(message, error)
        return
    message.last_error = _kept_in_mind(message, error)
    message.next_try_at = clock.now() + timedelta(minutes=RETRY_AFTER[message.attempts - 1])


def release(message: OutboxMessage, error: str, *, rest: timedelta) -> None:
    """Take the claim back: the letter was not to blame, and the try does not count."""
    message.attempts -= 1
    message.last_error = _kept_in_mind(message, error or None)
    message.next_try_at = clock.now() + rest


def _kept_in_mind(message: OutboxMessage, error: str | None) -> str | None:
    """Return what is told of a letter that waits: that it may have arrived outlasts the rest."""
    return mail_states.UNCERTAIN if message.last_error == mail_states.UNCERTAIN else error


def postpone(session: Session, error: str, *, until: datetime) -> None:
    """Let every due letter wait for the installation; no try is counted."""
    session.execute(
        update(OutboxMessage)
        .where(*_due(clock.now()))
        .values(
            last_error=sa.case(
                (OutboxMessage.last_error == mail_states.UNCERTAIN, mail_states.UNCERTAIN),
                else_=mail_states.STANDS_STILL + error,
            ),
            next_try_at=until,
        )
    )


def at_rest(session: Session) -> tuple[str, datetime] | None:
    """Return why nothing is sent now and until when, or None when letters may be tried."""
    row = session.execute(
        select(OutboxMessage.last_error, OutboxMessage.next_try_at)
        .where(*_postponed(), OutboxMessage.next_try_at > clock.now())
        .order_by(OutboxMessage.next_try_at)
        .limit(1)
    ).first()
    return (
        (str(row.last_error).removeprefix(mail_states.STANDS_STILL), row.next_try_at)
        if row
        else None
    )


def _postponed() -> tuple[ColumnElement[bool], ...]:
    return *_waiting(), OutboxMessage.last_error.startswith(mail_states.STANDS_STILL)


def wake(session: Session) -> None:
    """Let what waits for the installation be tried at once: it may have been mended."""
    session.execute(update(OutboxMessage).where(*_postponed()).values(next_try_at=clock.now()))


def send_again(message: OutboxMessage) -> None:
    """Let a letter leave at once, with all its tries before it."""
    message.attempts, message.last_error, message.failed_at = 0, None, None
    message.next_try_at = clock.now()


def set_aside(message: OutboxMessage) -> bool:
    """Note that a refused letter is not needed; returns whether that was news."""
    noted = message.last_error or ""
    if message.failed_at is None or noted.startswith(mail_states.SET_ASIDE):
        return False
    message.last_error = mail_states.SET_ASIDE + noted
    return True


def undelivered() -> tuple[ColumnElement[bool], ...]:
    """Hold for letters that did not arrive and that somebody has to decide about."""
    set_aside = func.coalesce(OutboxMessage.last_error, "").startswith(mail_states.SET_ASIDE)
    return OutboxMessage.failed_at > clock.now() - KEPT_UP, sa.not_(set_aside)


def readdress(session: Session, *, old: str, new: str) -> Sequence[OutboxMessage]:
    """Let waiting and refused letters follow somebody to a corrected address, and return them.

    The refused ones are not sent by that.
    """
    theirs = func.lower(OutboxMessage.recipient) == func.lower(old)
    return session.scalars(
        update(OutboxMessage)
        .where(sa.and_(*undelivered()) | sa.and_(*_waiting()), theirs)
        .values(recipient=new)
        .returning(OutboxMessage)
    ).all()


def messages_about(
    session: Session, *, subject_type: str, subject_id: int
) -> Sequence[OutboxMessage]:
    """Return the mails about one object, in the order they were written."""
    return session.scalars(
        select(OutboxMessage)
        .where(OutboxMessage.subject_type == subject_type, OutboxMessage.subject_id == subject_id)
        .order_by(OutboxMessage.id)
    ).all()


def forget(session: Session, *, subject_type: str, left: Select[*tuple[int]]) -> None:
    """Remove the letters about what is no longer there: ``left`` selects the ids that are.

    One that is under way right now is left for the next time.
    """
    under_way = sa.and_(*_waiting(), OutboxMessage.attempts > 0)
    session.execute(
        sa.delete(OutboxMessage).where(
            OutboxMessage.subject_type == subject_type,
            OutboxMessage.subject_id.not_in(left),
            sa.not_(under_way),
        )
    )
