"""Rows of saved views of the list."""

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds, points
from app.kernel.database.db import Base


class SavedView(Base):
    """A person's own choice of filters for the list of applications."""

    __tablename__ = "application_view"
    __table_args__ = (UniqueConstraint("person_id", "name"), CheckConstraint("name <> ''", name="has_name"))

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OWN)
    name: Mapped[str] = mapped_column(info=holds.typed("Namn på ett sparat urval", personal=True, private=True))
    # the address's query string
    query: Mapped[str] = mapped_column(info=holds.typed("Sökord i ett sparat urval", personal=True, private=True))
