"""Stored disclosures of confidential items. They hold only numbers and dates, never the confidential text."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.kernel.database import holds
from app.kernel.database.db import Base
from app.records.exposure.domain import TITLE_KEY_PREFIX


class Exposure(Base):
    """A confidential item that has been on the web or e-mailed. The row stays if the item's mark is removed."""

    __tablename__ = "exposure"
    __table_args__ = (
        UniqueConstraint("key", "last_version_id"),
        CheckConstraint("(handled_at IS NULL) = (handled_by = '')", name="handled_by_somebody"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # identifies the item from one check to the next
    last_version_id: Mapped[int] = mapped_column(default=0)  # of the last published minutes that showed it, or 0
    reference: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§ 5 den 20 januari 2017"
    # No foreign keys: it is no part of the meeting or the case, and is not exported with them.
    meeting_id: Mapped[int | None]
    case_id: Mapped[int | None]
    on_web_from: Mapped[date | None]
    on_web_until: Mapped[date | None]
    # When it was in the public lists of decisions on applications, which do not wait for published minutes.
    listed_from: Mapped[date | None]
    listed_until: Mapped[date | None]
    found_at: Mapped[datetime]
    handled_at: Mapped[datetime | None]
    handled_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)

    emails: Mapped[list[ExposureEmail]] = relationship(order_by="ExposureEmail.message_id")

    @property
    def is_title(self) -> bool:
        return self.key.startswith(TITLE_KEY_PREFIX)


class ExposureEmail(Base):
    """An e-mail that contained the item."""

    __tablename__ = "exposure_email"

    exposure_id: Mapped[int] = mapped_column(ForeignKey("exposure.id"), primary_key=True)
    message_id: Mapped[int] = mapped_column(ForeignKey("outbox_message.id", ondelete="CASCADE"), primary_key=True)


class ListedApplication(Base):
    """An application that was decided in release 1.0.0 or earlier.

    Those releases listed the decision on the public web unless the application's case was marked confidential.
    """

    __tablename__ = "listed_application"

    application_id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
