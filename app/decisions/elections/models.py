"""What the office has done about a signed election."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class ElectionAnswer(Base):
    """An election has been entered among the seats, or declined. A rättelse of its words gives it another key."""

    __tablename__ = "election_answer"

    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id", ondelete="CASCADE"), primary_key=True)
    key: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    is_entered: Mapped[bool]
    answered_at: Mapped[datetime]
