"""Models for meeting plans and their days, completed yearly duties and calendar feeds."""

from datetime import date, datetime, time

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.organisation.models import Body
from app.kernel.database import holds, points
from app.kernel.database.db import Base, enum_check
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.calendar.domain import DutyKind, PlanState


class MeetingPlan(Base):
    """A body's meetings of one year: a proposal until it is adopted."""

    __tablename__ = "meeting_plan"
    __table_args__ = (
        enum_check("state", PlanState),
        UniqueConstraint("body_id", "year"),
        CheckConstraint("(state = 'adopted') = (adopted_at IS NOT NULL)", name="adopted_some_day"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    year: Mapped[int]
    state: Mapped[PlanState] = mapped_column(default=PlanState.PROPOSED)
    adopted_at: Mapped[datetime | None]
    version_id: Mapped[int] = mapped_column()

    body: Mapped[Body] = relationship()
    days: Mapped[list[PlannedMeeting]] = relationship(
        order_by="PlannedMeeting.held_on, PlannedMeeting.starts_at", cascade="all, delete-orphan"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class PlannedMeeting(Base):
    """One day of a plan; it follows the meeting once it has become one."""

    __tablename__ = "planned_meeting"
    __table_args__ = (
        UniqueConstraint("meeting_id"),
        CheckConstraint(
            "(ends_on IS NULL AND ends_at > starts_at) OR (ends_on IS NOT NULL AND ends_on > held_on)",
            name="ends_after_start",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    plan_id: Mapped[int] = mapped_column(ForeignKey("meeting_plan.id"), index=True)
    held_on: Mapped[date]
    starts_at: Mapped[time]
    ends_at: Mapped[time]
    ends_on: Mapped[date | None]  # when that is another day
    place: Mapped[str] = mapped_column(info=holds.typed("Plats i årsplanen"))
    meeting_id: Mapped[int | None] = mapped_column(ForeignKey("meeting.id"))

    meeting: Mapped[Meeting | None] = relationship()

    @property
    def hours(self) -> Hours:
        """The start and end; the meeting's own once it exists."""
        if self.meeting is not None:
            return self.meeting.hours
        return Hours(self.held_on, self.starts_at, self.ends_at, self.ends_on)

    @property
    def cancelled(self) -> bool:
        """Whether the day has become a meeting that is cancelled."""
        return self.meeting is not None and self.meeting.state is MeetingState.CANCELLED


class DutyDone(Base):
    """A completed yearly duty: when it was done, and where that is recorded (F18, F20)."""

    __tablename__ = "duty_done"
    __table_args__ = (
        enum_check("kind", DutyKind),
        UniqueConstraint("year", "kind"),
        CheckConstraint("reference <> ''", name="has_reference"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int]
    kind: Mapped[DutyKind]
    done_on: Mapped[date]
    reference: Mapped[str] = mapped_column(info=holds.typed("Hänvisning för en uppgift i årshjulet"))


class CalendarFeed(Base):
    """A person's secret calendar URL; only the hash of its token is stored."""

    __tablename__ = "calendar_feed"
    __table_args__ = (UniqueConstraint("person_id"), UniqueConstraint("token_hash"))

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OWN)
    token_hash: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    made_at: Mapped[datetime]
