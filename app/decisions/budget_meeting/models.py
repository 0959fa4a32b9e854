"""How far the announcement of a public meeting has come on each notice board."""

from datetime import date

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base
from app.kernel.database.holds import Stays


class MeetingAnnouncement(Base):
    """One board's announcement of a meeting; a new time or place resets it (rule F19)."""

    __tablename__ = "meeting_announcement"

    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), primary_key=True)
    notice_board_id: Mapped[int] = mapped_column(ForeignKey("notice_board.id"), primary_key=True)
    # the time and place that were announced
    occasion: Mapped[str] = mapped_column(info=holds.kept("Tid och plats i en kungörelse", Stays.NOTICE))
    posted_on: Mapped[date | None]
