"""The row that a budget row, a forecast or a placement points at to say what money is for."""

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database.db import Base


class StoredActivity(Base):
    """Only a number: it points at a grant's application, or an own project's initiative points at it (ADR 54)."""

    __tablename__ = "activity"

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int | None] = mapped_column(ForeignKey("application.id", ondelete="SET NULL"), unique=True)


class ActivityJoin(Base):
    """From a year on, an own project counts as another activity, or with no target as itself."""

    __tablename__ = "activity_join"
    __table_args__ = (UniqueConstraint("activity_id", "year"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    activity_id: Mapped[int] = mapped_column(ForeignKey("activity.id"))
    year: Mapped[int]
    target_id: Mapped[int | None] = mapped_column(ForeignKey("activity.id"))
