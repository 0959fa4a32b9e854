"""The row that a budget row, a forecast or a placement points at to say what money is for."""

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.funding.applications.domain import InitiativeDirection
from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check


class StoredActivity(Base):
    """An own project, or with ``application_id`` a granted initiative (ADR 54).

    A granted initiative takes its name and direction from its grant. The stored ones apply again if
    the grant was imported by mistake and the import is undone.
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
