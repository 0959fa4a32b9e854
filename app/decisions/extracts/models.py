"""Rows about whom a § is to be sent to, and every extract that was sent."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.decisions.extracts.domain import DeliveryMethod
from app.kernel.database import holds
from app.kernel.database.append_only import append_only, freeze_once_set
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.minutes.models import Extract, MinutesVersion, Paragraph


class Dispatch(Base):
    """One certified extract on its way to one address: by mail, or as a letter."""

    __tablename__ = "dispatch"
    __table_args__ = (
        enum_check("way", DeliveryMethod),
        UniqueConstraint("extract_id", "address"),
        CheckConstraint("way <> 'not_needed'", name="goes_somewhere"),
        CheckConstraint("recipient <> '' AND address <> ''", name="has_address"),
        CheckConstraint("(way = 'mail') = (outbox_message_id IS NOT NULL)", name="mail_in_outbox"),
        CheckConstraint("way = 'letter' OR posted_on IS NULL", name="only_letters_are_posted"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    extract_id: Mapped[int] = mapped_column(ForeignKey("extract.id"))
    way: Mapped[DeliveryMethod]
    # as the minutes call them; several are parted by semicolons
    recipient: Mapped[str] = mapped_column(
        info=holds.kept("Mottagare av ett protokollsutdrag", Stays.RECIPIENT, personal=True)
    )
    # of the mail, or what stands on the envelope
    address: Mapped[str] = mapped_column(
        info=holds.kept("Adress för ett protokollsutdrag", Stays.RECIPIENT, personal=True)
    )
    # Whether the address was another than the register's. None if an earlier release sent it.
    is_address_typed: Mapped[bool | None]
    # Another mail takes its place when it is sent again.
    outbox_message_id: Mapped[int | None] = mapped_column(ForeignKey("outbox_message.id"))
    posted_on: Mapped[date | None]  # the day when the letter was posted
    made_at: Mapped[datetime]
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)

    extract: Mapped[Extract] = relationship()
    message: Mapped[OutboxMessage | None] = relationship()


class DispatchRecipient(Base):
    """One line under "Expedieras till" at a §, from the frozen minutes, and what became of it."""

    __tablename__ = "dispatch_recipient"
    __table_args__ = (
        UniqueConstraint("paragraph_id", "name"),
        CheckConstraint("name <> ''", name="has_name"),
        CheckConstraint("dispatch_id IS NULL OR not_needed = ''", name="sent_or_not_needed"),
        Index(
            "ix_dispatch_recipient_open",
            "meeting_id",
            sqlite_where=text("dispatch_id IS NULL AND not_needed = ''"),
            postgresql_where=text("dispatch_id IS NULL AND not_needed = ''"),
        ),
        Index(None, "meeting_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"))
    label: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§ 62", as it was printed
    position: Mapped[int]
    name: Mapped[str] = mapped_column(info=holds.kept("Mottagare under Expedieras till", Stays.MINUTES))
    dispatch_id: Mapped[int | None] = mapped_column(ForeignKey("dispatch.id"), index=True)
    not_needed: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl till att ett utdrag inte behövs"))  # why
    # The line of the minutes that the office added this recipient to. None: the row is such a line itself.
    added_to_id: Mapped[int | None] = mapped_column(ForeignKey("dispatch_recipient.id"))

    paragraph: Mapped[Paragraph] = relationship()
    minutes_version: Mapped[MinutesVersion] = relationship()
    dispatch: Mapped[Dispatch | None] = relationship()
    added_to: Mapped[DispatchRecipient | None] = relationship(remote_side="DispatchRecipient.id")

    @property
    def line(self) -> DispatchRecipient:
        """The row of the line under "Expedieras till" that this recipient belongs to."""
        return self.added_to or self

    @property
    def addressee(self) -> str:
        """The name without the line that it was added to: "Malå kommun" of "Malå kommun, Förbundets medlemmar"."""
        return self.name.removesuffix(f", {self.line.name}")


append_only(Dispatch, mutable=("outbox_message_id", "posted_on"))
freeze_once_set(Dispatch, "posted_on")
append_only(DispatchRecipient, mutable=("dispatch_id", "not_needed"))
