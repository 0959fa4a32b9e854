"""Sign-ups: requests for a link to begin an application."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.funding.applications.models import Call
from app.kernel.database import holds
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
    given_name: Mapped[str] = mapped_column(info=holds.typed("Förnamn på den som vill ansöka", personal=True))
    family_name: Mapped[str] = mapped_column(info=holds.typed("Efternamn på den som vill ansöka", personal=True))
    # as it is compared
    email: Mapped[str] = mapped_column(info=holds.typed("E-postadress till den som vill ansöka", personal=True))
    address: Mapped[str] = mapped_column(info=holds.PERSONAL)  # The requester's network address, for the rate limit.
    token_hash: Mapped[str | None] = mapped_column(unique=True, info=holds.NO_TEXT)
    created_at: Mapped[datetime]
    expires_at: Mapped[datetime]
    consumed_at: Mapped[datetime | None]  # set on POST only: mail scanners open links by GET

    call: Mapped[Call] = relationship()
