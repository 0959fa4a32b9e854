"""Rows of figures and goals, in batches that never change, and the association's breakdowns."""

from datetime import date, datetime

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.funding.figures.domain.goals import GoalVerdict
from app.funding.figures.domain.measures import Common, Gender, Listing, Measure
from app.kernel.database import holds
from app.kernel.database.append_only import REDACTED, append_only
from app.kernel.database.db import Base, enum_check
from app.kernel.database.erasure_log import ERASED_TEXT


class Breakdown(Base):
    """An association's own breakdown option, or its edited version of a default one."""

    __tablename__ = "breakdown"
    __table_args__ = (
        enum_check("listing", Listing),
        enum_check("common", Common),
        CheckConstraint("last_year >= first_year", name="ends_after_start"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    listing: Mapped[Listing]
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Namn på en uppdelning av deltagare")))
    common: Mapped[Common]
    first_year: Mapped[int | None]
    last_year: Mapped[int | None]


class FigureBatch(Base):
    """Figures that somebody gave at one time about one subject; a correction is a new batch."""

    __tablename__ = "figure_batch"
    __table_args__ = (
        Index(None, "subject_type", "subject_id"),
        CheckConstraint("replaces_id IS NULL OR reason <> ''", name="says_why"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    subject_type: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    subject_id: Mapped[int]
    source: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "Lägesrapport 2"
    given_at: Mapped[datetime]
    given_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    replaces_id: Mapped[int | None] = mapped_column(ForeignKey("figure_batch.id"), unique=True)
    reason: Mapped[str] = mapped_column(info=holds.typed("Skäl till en rättelse av siffror"))


class Figure(Base):
    """One number: of what, when, about whom."""

    __tablename__ = "figure"
    __table_args__ = (
        enum_check("measure", Measure),
        enum_check("gender", Gender),
        UniqueConstraint("batch_id", "measure", "starts_on", "ends_on", "breakdown", "gender", name="uq_figure_once"),
        CheckConstraint("ends_on >= starts_on", name="ends_after_start"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    batch_id: Mapped[int] = mapped_column(ForeignKey("figure_batch.id"))
    measure: Mapped[Measure]
    starts_on: Mapped[date]
    ends_on: Mapped[date] = mapped_column(index=True)
    breakdown: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    gender: Mapped[Gender]
    value: Mapped[int] = mapped_column(BigInteger)


class Goal(Base):
    """A goal as it was worded when its result was reported."""

    __tablename__ = "goal"
    __table_args__ = (
        enum_check("verdict", GoalVerdict),
        CheckConstraint("value <= whole", name="part_of_whole"),  # rule SHARE
        CheckConstraint("verdict <> 'missed' OR comment <> ''", name="says_why"),  # rule GOAL
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    batch_id: Mapped[int] = mapped_column(ForeignKey("figure_batch.id"), index=True)
    text: Mapped[str] = mapped_column(info=holds.typed("Mål i en rapport"))
    indicator: Mapped[str] = mapped_column(info=holds.typed("Indikator i en rapport"))
    target: Mapped[str] = mapped_column(info=holds.typed("Målvärde i en rapport"))
    measure: Mapped[str] = mapped_column(info=holds.typed("Mätmetod i en rapport"))
    result: Mapped[str] = mapped_column(info=holds.typed("Resultat för ett mål i en rapport"))
    value: Mapped[int | None]
    whole: Mapped[int | None]
    verdict: Mapped[GoalVerdict]
    comment: Mapped[str] = mapped_column(info=holds.typed("Kommentar till ett mål i en rapport"))


append_only(FigureBatch, erasable={"reason": ERASED_TEXT})
append_only(Figure)
append_only(
    Goal,
    erasable={"result": ERASED_TEXT, "comment": ERASED_TEXT}
    | dict.fromkeys(("text", "indicator", "target", "measure"), REDACTED),
)
