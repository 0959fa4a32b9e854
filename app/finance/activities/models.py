"""The row that a budget row, a forecast or a placement points at to say what money is for."""

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.funding.applications.domain import InitiativeDirection
from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check


class StoredActivity(Base):
    """Points at a grant by its application, or is pointed at by an own project's initiative (ADR 54).

    The name and the direction are the initiative's. The stored ones are what an own project begins
    with, also when a grant was imported by mistake and the import is undone.
    """

    __tablename__ = "activity"
    __table_args__ = (enum_check("direction", InitiativeDirection),)

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Namn på en verksamhet i budgeten")))
    direction: Mapped[InitiativeDirection]
    application_id: Mapped[int | None] = mapped_column(ForeignKey("application.id", ondelete="SET NULL"), unique=True)


class ActivityJoin(Base):
    """From a year on, an own project counts as another activity, or with no target as itself."""

    __tablename__ = "activity_join"
    __table_args__ = (UniqueConstraint("activity_id", "year"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    activity_id: Mapped[int] = mapped_column(ForeignKey("activity.id"))
    year: Mapped[int]
    target_id: Mapped[int | None] = mapped_column(ForeignKey("activity.id"))
