"""The record of who has confirmed an approver's login."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import points
from app.kernel.database.db import Base


class ApproverConfirmation(Base):
    """A confirmation that a login was used by its own person, as of an audit log entry."""

    __tablename__ = "approver_confirmation"

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True, info=points.OWN)
    # None for the first approver, for those from before an upgrade, and for the operator's command.
    confirmed_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    confirmed_at: Mapped[datetime]
    last_entry_id: Mapped[int]
