"""Stores whether the staff have entered a signed election of chair or vice chair in the register of seats."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class ElectionAnswer(Base):
    """The answer for one election: entered or declined. ``key`` depends on the wording, so a rättelse asks again."""

    __tablename__ = "election_answer"

    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id", ondelete="CASCADE"), primary_key=True)
    key: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    is_entered: Mapped[bool]
    answered_at: Mapped[datetime]
