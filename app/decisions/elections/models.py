"""Stores the staff's answer to an election of chair or vice chair that was found in signed minutes.

The minutes do not change the register of seats. The staff are asked to enter each election there, or to decline.
"""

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
    is_entered: Mapped[bool]  # False: declined
    answered_at: Mapped[datetime]
