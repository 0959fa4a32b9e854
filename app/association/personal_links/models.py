"""The links that have come back, and the files that have not been looked through yet."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class ReturnedLink(Base):
    """A key that has stood in received post. It never opens anything again, and the row is never deleted."""

    __tablename__ = "returned_link"

    id: Mapped[int] = mapped_column(primary_key=True)
    key_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    returned_at: Mapped[datetime]


class UncheckedPost(Base):
    """Stored bytes that the worker has yet to look through for links."""

    __tablename__ = "unchecked_post"

    sha256: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)  # does not keep the file from erasure
    # Stored by a release that did not look. No personal link opens while there is such a row.
    stops_links: Mapped[bool]
    attempts: Mapped[int]
    leased_until: Mapped[datetime | None]
