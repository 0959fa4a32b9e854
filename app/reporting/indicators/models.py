"""Models for a year's results: figures from outside, comments, and what is public."""

from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation
from app.reporting.indicators.domain.entries import Source


class IndicatorYear(Base):
    """A year with results activity. The audit log of its results is attached to it."""

    __tablename__ = "indicator_year"

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(unique=True)
    public: Mapped[list[Any]] = mapped_column(default=list, info=holds.NO_TEXT)  # the keys of the chosen offers
    times_chosen: Mapped[int] = mapped_column(default=0)  # how often ``public`` has changed


class IndicatorFigure(Base):
    """An ``FigureEntry``: riket's per cent, or own counts that no survey in Klubba has given."""

    __tablename__ = "indicator_figure"
    __table_args__ = (
        enum_check("source", Source),
        UniqueConstraint("year", "source", "key"),
        CheckConstraint("part >= 0 AND part <= whole", name="part_of_whole"),  # rule SHARE
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(ForeignKey("indicator_year.year"))
    source: Mapped[Source]
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    part: Mapped[int]
    whole: Mapped[int | None]
    women_part: Mapped[int | None]
    women_whole: Mapped[int | None]
    men_part: Mapped[int | None]
    men_whole: Mapped[int | None]


class IndicatorComment(Base):
    """The office's comment on one chapter of the year's report."""

    __tablename__ = "indicator_comment"
    __table_args__ = (UniqueConstraint("year", "key"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(ForeignKey("indicator_year.year"))
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    text = RichTextAttribute(Notation.MARKED)
    text_words: Mapped[str] = mapped_column("text", default="", info=holds.typed("Kommentar till indikatorerna"))
    text_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it
