"""E-mail subscriptions to new notices; unsubscribing deletes the row."""

from datetime import datetime

from sqlalchemy import CheckConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class Subscription(Base):
    """An address that gets an e-mail for each notice, once its owner has confirmed it.

    ``key`` ends the link in every e-mail. It gives access to nothing but this row and must last as
    long as old e-mails do, so it is stored as it is.
    """

    __tablename__ = "notice_subscription"
    __table_args__ = (CheckConstraint("email <> ''", name="has_address"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    email: Mapped[str] = mapped_column(unique=True, info=holds.corrected("Prenumerants e-postadress", personal=True))
    key: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    asked_at: Mapped[datetime]  # When a confirmation e-mail was last sent
    place: Mapped[str] = mapped_column(default="", info=holds.PERSONAL)  # the network address; empty once confirmed
    # Notices posted until then have been e-mailed; None until the address is confirmed.
    told_until: Mapped[datetime | None]
