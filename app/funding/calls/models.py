"""Sign-ups: requests for a link to begin an application."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.funding.applications.models import Call
from app.kernel.database.db import Base


class SignUp(Base):
    """A request to apply; a login is created when the one-time link is used, never before.

    An e-mail address that already has a login leaves a row without a token: it counts towards the
    limits and reveals nothing.
    """

    __tablename__ = "application_sign_up"
    __table_args__ = (
        CheckConstraint("consumed_at IS NULL OR token_hash IS NOT NULL", name="used_by_token"),
        Index(None, "email", "created_at"),
        Index(None, "address", "created_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    call_id: Mapped[int] = mapped_column(ForeignKey("application_call.id"))
    given_name: Mapped[str]
    family_name: Mapped[str]
    email: Mapped[str]  # as it is compared
    address: Mapped[str]  # The requester's network address, for the rate limit.
    token_hash: Mapped[str | None] = mapped_column(unique=True)
    created_at: Mapped[datetime]
    expires_at: Mapped[datetime]
    consumed_at: Mapped[datetime | None]  # set on POST only: mail scanners open links by GET

    call: Mapped[Call] = relationship()
