"""Tables for the office's own duties and their completed occurrences. Open occurrences are computed, not stored."""

from datetime import date

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.register.models import Case, Record
from app.decisions.own_duties.domain import Recurrence, Schedule
from app.kernel.database import holds, points, secrecy
from app.kernel.database.db import Base, enum_check
from app.meetings.agenda.models import WaitingMatter


class OwnDuty(Base):
    """A deadline that the office tracks, once or recurring. With a ``body_id``, that body's decision completes it."""

    __tablename__ = "own_duty"
    __table_args__ = (enum_check("recurrence", Recurrence),)

    id: Mapped[int] = mapped_column(primary_key=True)
    heading: Mapped[str] = mapped_column(info=holds.typed("Rubrik på en egen uppgift"))
    note: Mapped[str] = mapped_column(default="", info=holds.typed("Anteckning om en egen uppgift"))
    # Occurrences are numbered from 1. Number ``anchor_number`` is due on ``due_on``; the others are computed from it.
    anchor_number: Mapped[int] = mapped_column(default=1)
    due_on: Mapped[date]
    recurrence: Mapped[Recurrence]
    responsible_id: Mapped[int | None] = mapped_column(ForeignKey(Person.id), info=points.OFFICE)
    case_id: Mapped[int | None] = mapped_column(ForeignKey(Case.id), index=True)
    body_id: Mapped[int | None] = mapped_column(ForeignKey("body.id"))
    proposal: Mapped[str] = mapped_column(default="", info=holds.typed("Stående förslag i en egen uppgift"))
    ended_on: Mapped[date | None]

    responsible: Mapped[Person | None] = relationship()
    case: Mapped[Case | None] = relationship()
    completions: Mapped[list[OwnDutyDone]] = relationship(cascade="all, delete-orphan")
    matters: Mapped[list[WaitingMatter]] = relationship(viewonly=True)  # its entries in the queue for agendas

    @property
    def schedule(self) -> Schedule:
        return Schedule(self.anchor_number, self.due_on, self.recurrence)

    def map_open_days(self, through: date) -> dict[int, date]:
        return self.schedule.map_open_days({done.number for done in self.completions}, through)

    @property
    def next_occurrence(self) -> tuple[int, date]:
        """The number and due day of the first open occurrence, or of the last one if all are done."""
        first_open = self.map_open_days(through=date.min)  # stops after the first one, so it has at most one entry
        return next(iter(first_open.items()), (self.anchor_number, self.due_on))


class OwnDutyDone(Base):
    """A completed occurrence: decided in a signed §, or marked as done by the office."""

    __tablename__ = "own_duty_done"
    __table_args__ = (UniqueConstraint("duty_id", "number"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    duty_id: Mapped[int] = mapped_column(ForeignKey(OwnDuty.id))
    number: Mapped[int]
    due_on: Mapped[date]
    done_on: Mapped[date]
    done_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)  # empty if a § completed it
    note: Mapped[str] = mapped_column(default="", info=holds.typed("Resultat av en egen uppgift"))
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id"))
    record_id: Mapped[int | None] = mapped_column(ForeignKey(Record.id))

    record: Mapped[Record | None] = relationship()


# A duty is confidential while its case is, and so are its entries in the queue.
secrecy.link(OwnDuty.case_id, OwnDuty.id)
secrecy.link(WaitingMatter.own_duty_id, WaitingMatter.id)
