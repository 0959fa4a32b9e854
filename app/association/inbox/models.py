"""How far the mailbox has been read, which messages have been taken, and those that are still held."""

from datetime import date, datetime

from sqlalchemy import BigInteger, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.inbox.domain import Outcome
from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.kernel.database.storage import FILE_REFERENCE
from app.kernel.text.emails import Kind


class MailboxCursor(Base):
    """The one row that says where fetching goes on."""

    __tablename__ = "mailbox_cursor"

    id: Mapped[int] = mapped_column(primary_key=True)
    since: Mapped[date]  # older mail that was in the folder when the pass began is left there
    # A pass goes through one numbering of one folder. ``source`` is a hash of those and of ``since``.
    pass_number: Mapped[int] = mapped_column(default=0)
    source: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    last_old_uid: Mapped[int] = mapped_column(BigInteger, default=0)  # the highest when the pass began
    last_uid: Mapped[int] = mapped_column(BigInteger, default=0)  # all up to this one are dealt with
    failed_uid: Mapped[int] = mapped_column(BigInteger, default=0)
    failures: Mapped[int] = mapped_column(default=0)  # in a row, of that message
    trouble: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    trouble_since: Mapped[datetime | None]
    paused_until: Mapped[datetime | None]  # at the server's request
    unread_junk: Mapped[int | None]  # messages in the junk folder; None if the server does not say
    # 1.0.0 kept no UID of what it gave up on. Up to this one, the folder is still to be searched for those.
    last_unsearched_uid: Mapped[int | None] = mapped_column(BigInteger)


class TakenMessage(Base):
    """A message that must never be taken again. It holds no text, and is never deleted."""

    __tablename__ = "taken_message"
    __table_args__ = (enum_check("outcome", Outcome),)

    id: Mapped[int] = mapped_column(primary_key=True)
    content_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    arrival_hash: Mapped[str | None] = mapped_column(index=True, info=holds.NO_TEXT)
    pass_number: Mapped[int]
    outcome: Mapped[Outcome | None]
    is_withheld: Mapped[bool] = mapped_column(default=False)  # the server has yet to hand it out
    # While it is withheld and its place in this pass is known:
    uid: Mapped[int | None] = mapped_column(BigInteger)
    retry_at: Mapped[datetime | None] = mapped_column(index=True)
    retries: Mapped[int] = mapped_column(default=0)


class InboxMessage(Base):
    """A message that waits or has been dismissed. The row goes when it is registered or erased."""

    __tablename__ = "inbox_message"
    __table_args__ = (enum_check("kind", Kind),)

    id: Mapped[int] = mapped_column(ForeignKey("taken_message.id"), primary_key=True)
    arrived_at: Mapped[datetime] = mapped_column(index=True)  # at the server
    dismissed_at: Mapped[datetime | None]
    size: Mapped[int]  # of the stored bytes
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT | {FILE_REFERENCE: True})
    message_id_hash: Mapped[str | None] = mapped_column(index=True, info=holds.NO_TEXT)
    is_whole: Mapped[bool]  # otherwise at most its headers are stored
    was_registered: Mapped[bool] = mapped_column(default=False)  # without a file, while it was withheld
    newer_id: Mapped[int | None]  # a later message with the same Message-ID, sender and subject
    file_count: Mapped[int]
    scan_attempts: Mapped[int] = mapped_column(default=0)  # begun and not finished
    problem: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # why it is unreadable
    kind: Mapped[Kind] = mapped_column(default=Kind.LETTER)
    sender: Mapped[str] = mapped_column(info=holds.received("Avsändare av e-post som inte är diarieförd"))
    subject: Mapped[str] = mapped_column(info=holds.received("Ämne i e-post som inte är diarieförd"))
    text: Mapped[str] = mapped_column(deferred=True, info=holds.received("Text i e-post som inte är diarieförd"))

    taken: Mapped[TakenMessage] = relationship()

    @property
    def heading(self) -> str:
        return self.subject or "Meddelande utan ämne"
