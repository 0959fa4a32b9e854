"""Who wants new notices by mail; a row is gone as soon as somebody leaves."""

from datetime import datetime

from sqlalchemy import CheckConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database.db import Base


class Subscription(Base):
    """An address that gets a letter for each notice, once its owner has confirmed it.

    ``key`` ends the link in every letter. It opens nothing but this row, and has to last as long as
    old letters do, so it is kept as it is.
    """

    __tablename__ = "notice_subscription"
    __table_args__ = (CheckConstraint("email <> ''", name="has_address"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    email: Mapped[str] = mapped_column(unique=True)
    key: Mapped[str] = mapped_column(unique=True)
    asked_at: Mapped[datetime]  # when a letter that asks was last sent
    place: Mapped[str] = mapped_column(default="")  # the network address; empty once confirmed
    # Notices put up until then are told of; None until the address is confirmed.
    told_until: Mapped[datetime | None]
