"""Text extracted from imported minutes. The registered file is the record; these are not.

So the rows can be removed again, and they never give rise to reminders as meetings do.
"""

from datetime import date, time
from typing import Any

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.organisation.models import Body
from app.association.register.models import Case
from app.kernel.database import holds
from app.kernel.database.db import Base
from app.kernel.database.edit_conflicts import content_version
from app.kernel.database.holds import Stays
from app.meetings.legacy_minutes.domain import format_decision_lines


class EarlierMinutes(Base):
    """One meeting from before Klubba."""

    __tablename__ = "earlier_minutes"

    id: Mapped[int] = mapped_column(primary_key=True)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), unique=True)  # has the files
    held_on: Mapped[date] = mapped_column(index=True)
    opened_at: Mapped[time | None]
    closed_at: Mapped[time | None]
    place: Mapped[str] = mapped_column(info=holds.kept("Plats i ett äldre protokoll", Stays.MINUTES))
    # each ``domain.EarlierAttendee``; only 0.1.0 and 0.2.0 saved any
    attendance: Mapped[list[Any]] = mapped_column(info=holds.kept("Närvarande i ett äldre protokoll", Stays.MINUTES))
    attested_on: Mapped[date | None]  # as the file says; nobody has attested anything here
    posted_on: Mapped[date | None]
    # as EarlierFacts
    outside: Mapped[dict[str, Any]] = mapped_column(
        default=dict, deferred=True, info=holds.kept("Text utanför paragraferna i ett äldre protokoll", Stays.MINUTES)
    )

    body: Mapped[Body] = relationship()
    case: Mapped[Case] = relationship()
    paragraphs: Mapped[list[EarlierParagraph]] = relationship(
        order_by="EarlierParagraph.number", cascade="all, delete-orphan", back_populates="minutes"
    )


class EarlierParagraph(Base):
    """A § of imported minutes; some offices have begun with § 1 at every meeting."""

    __tablename__ = "earlier_paragraph"
    __table_args__ = (UniqueConstraint("minutes_id", "number"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_id: Mapped[int] = mapped_column(ForeignKey("earlier_minutes.id"))
    number: Mapped[int]
    heading: Mapped[str] = mapped_column(info=holds.kept("Rubrik i ett äldre protokoll", Stays.MINUTES))
    # as written: the case may come later
    case_number: Mapped[str] = mapped_column(
        index=True, info=holds.kept("Diarienummer i ett äldre protokoll", Stays.MINUTES)
    )
    # the text as written
    blocks: Mapped[list[Any]] = mapped_column(
        default=list, info=holds.kept("Paragraf i ett äldre protokoll", Stays.MINUTES)
    )
    # lines that may be the decision
    suggestion: Mapped[list[Any]] = mapped_column(
        default=list, info=holds.kept("Möjligt beslut i ett äldre protokoll", Stays.MINUTES)
    )
    # The decision, without "att" unless it is ``plain``. Earlier releases saved it unconfirmed.
    clauses: Mapped[list[Any]] = mapped_column(
        default=list, info=holds.kept("Beslut i ett äldre protokoll", Stays.MINUTES)
    )
    plain: Mapped[bool] = mapped_column(default=False)
    confirmed: Mapped[bool] = mapped_column(default=False)
    withheld: Mapped[bool]
    # What earlier releases saved instead of ``blocks``.
    background: Mapped[str] = mapped_column(
        default="", info=holds.kept("Bakgrund i ett äldre protokoll", Stays.MINUTES)
    )
    dispatch_to: Mapped[list[Any]] = mapped_column(
        default=list, info=holds.kept("Expediering i ett äldre protokoll", Stays.MINUTES)
    )
    tables: Mapped[list[Any]] = mapped_column(
        default=list, info=holds.kept("Tabell i ett äldre protokoll", Stays.MINUTES)
    )

    minutes: Mapped[EarlierMinutes] = relationship(back_populates="paragraphs")

    @property
    def decision_lines(self) -> tuple[str, ...]:
        """The decision's lines for display, or else the suggested ones."""
        return format_decision_lines(self.clauses, plain=self.plain) or tuple(self.suggestion)

    @property
    def version(self) -> int:
        """A checksum of the editable fields, for detecting edit conflicts."""
        return content_version((self.heading, self.case_number, self.decision_lines, self.confirmed))
