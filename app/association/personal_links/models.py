"""Tables of revoked personal links, and of files still to be searched for such links.

A personal link is a URL with a secret key that works without a login. It is revoked ("returned") when incoming mail
quotes it, since others can read that mail.
"""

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
    attempts: Mapped[int]  # searches begun; a file that keeps crashing the worker is given up
    leased_until: Mapped[datetime | None]  # a worker is searching it, and no other takes it before this time
