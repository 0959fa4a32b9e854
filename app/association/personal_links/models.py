"""Personal links that were revoked because incoming mail quoted them, and files still to be searched for links."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class ReturnedLink(Base):
    """The hash of a link's key that appeared in incoming mail. The link never works again; the row is never deleted."""

    __tablename__ = "returned_link"

    id: Mapped[int] = mapped_column(primary_key=True)
    key_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    returned_at: Mapped[datetime]


class UncheckedPost(Base):
    """A stored message or file that the worker has yet to search for personal links."""

    __tablename__ = "unchecked_post"

    sha256: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)  # does not keep the file from erasure
    # True for a file from before this check existed. All personal links are blocked while such a row remains.
    stops_links: Mapped[bool]
    attempts: Mapped[int]
    leased_until: Mapped[datetime | None]
