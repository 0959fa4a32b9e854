"""Personal links to a round of preparation, and the groups' reports in the board's queue."""

from datetime import datetime

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds, points
from app.kernel.database.db import Base
from app.kernel.database.holds import Stays


class OpinionLink(Base):
    """One round that the link in an e-mail opens to one person. A reminder adds a link; the earlier ones still work."""

    __tablename__ = "opinion_link"
    __table_args__ = (UniqueConstraint("token_hash", "preparation_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    preparation_id: Mapped[int] = mapped_column(ForeignKey("preparation.id"), index=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OWN)
    # correcting a wrong address ends the links that went to it
    email: Mapped[str] = mapped_column(
        info=holds.kept("Adress som en begäran om yttrande skickades till", Stays.RECIPIENT, personal=True)
    )
    token_hash: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    created_at: Mapped[datetime]


class ReportMatter(Base):
    """The place of a group meeting's report among the matters that wait for the board."""

    __tablename__ = "group_report_matter"

    group_meeting_id: Mapped[int] = mapped_column(ForeignKey("group_meeting.id"), primary_key=True)
    waiting_matter_id: Mapped[int] = mapped_column(ForeignKey("waiting_matter.id", ondelete="CASCADE"), unique=True)
