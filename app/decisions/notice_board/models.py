"""Rows about the notice board: what was posted, until when, and that it was really shown."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.organisation.models import NoticeBoard
from app.documents.files.models import FileVersion
from app.kernel.database import holds
from app.kernel.database.append_only import append_only, freeze_once_set, reject_when
from app.kernel.database.db import Base
from app.kernel.database.holds import Stays
from app.meetings.minutes.models import MinutesVersion


class Posting(Base):
    """A notice that minutes have been attested; it cannot be edited or removed (rules K18–K20)."""

    __tablename__ = "posting"
    __table_args__ = (
        CheckConstraint("last_day > posted_on", name="appeal_period_follows"),
        CheckConstraint("take_down_on > last_day", name="taken_down_after_last_day"),
        CheckConstraint("posted_on >= attested_on", name="posted_after_attestation"),
        # One notice of a version holds on each board; a broken one is followed by another.
        Index(
            "uq_posting_holds",
            "notice_board_id",
            "minutes_version_id",
            unique=True,
            sqlite_where=text("broken_at IS NULL"),
            postgresql_where=text("broken_at IS NULL"),
        ),
        Index(None, "posted_on"),
        Index(None, "minutes_version_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    notice_board_id: Mapped[int] = mapped_column(ForeignKey("notice_board.id"))
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    body_name: Mapped[str] = mapped_column(info=holds.kept("Organ på ett anslag", Stays.NOTICE))
    meeting_on: Mapped[date]
    paragraphs: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§§ 57–70"
    attested_on: Mapped[date]
    posted_on: Mapped[date]
    posted_at: Mapped[datetime]
    posted_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    # These two are counted from this notice alone. ``AppealPeriod.last_day_up`` gives the day that applies.
    last_day: Mapped[date]
    take_down_on: Mapped[date]
    # where the minutes are kept
    kept_at: Mapped[str] = mapped_column(info=holds.kept("Förvaringsplats på ett anslag", Stays.NOTICE))
    # False on the digital board of an installation without a public address (rule K20).
    reachable: Mapped[bool] = mapped_column(default=True)
    taken_down_at: Mapped[datetime | None]
    # The first day on which it is not known to have been up. ``taken_down_at`` is when that was registered.
    down_on: Mapped[date | None]
    broken_at: Mapped[datetime | None]  # the notice was not shown for the whole time (K20)
    corrected_on: Mapped[date | None]  # when it replaced a row whose ``posted_on`` was mistyped
    # The first proof that names this notice. The boards share it, but earlier releases made one for each.
    proof_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    # Only earlier releases made this proof of how long the notice was up.
    closing_proof_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))

    notice_board: Mapped[NoticeBoard] = relationship()
    minutes_version: Mapped[MinutesVersion] = relationship()
    proof: Mapped[FileVersion | None] = relationship(foreign_keys=[proof_id])
    closing_proof: Mapped[FileVersion | None] = relationship(foreign_keys=[closing_proof_id])


class RequiredNotice(Base):
    """A kommun or region that has to announce attested minutes (rule F7).

    The rows are written when the minutes are first announced. Minutes that an earlier release
    announced have none, and keep the appeal period that their notices told.
    """

    __tablename__ = "required_notice"
    __table_args__ = (UniqueConstraint("minutes_version_id", "member_organisation_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    member_organisation_id: Mapped[int] = mapped_column(ForeignKey("member_organisation.id"))
    attested_on: Mapped[date]


class NotifiedDay(Base):
    """The last day of a notice, as one e-mail gave it to a board's registrar. The newest row applies."""

    __tablename__ = "notified_day"

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    notice_board_id: Mapped[int] = mapped_column(ForeignKey("notice_board.id"))
    last_day: Mapped[date | None]  # None: until further notice


class BoardWatch(Base):
    """A span of time during which the public notice board was seen to answer (rule K20).

    ``longest_pause`` is the longest time between two looks inside it, in seconds.
    """

    __tablename__ = "board_watch"

    id: Mapped[int] = mapped_column(primary_key=True)
    first_seen_at: Mapped[datetime]
    last_seen_at: Mapped[datetime]
    longest_pause: Mapped[int] = mapped_column(default=0)


_SET_ONCE = ("taken_down_at", "down_on", "broken_at", "proof_id", "closing_proof_id")

append_only(RequiredNotice)
append_only(Posting, mutable=_SET_ONCE)
for _column in _SET_ONCE:
    freeze_once_set(Posting, _column)

# A whole notice comes down when its last day is over in Sweden, not before (rules K19, K20).
# SQLite knows no time zones: it lets through what is early by the hours of the summer.
_DOWN = "NEW.taken_down_at IS NOT NULL AND NEW.broken_at IS NULL AND "
_EARLY = {
    "sqlite": _DOWN + "datetime(NEW.taken_down_at) < datetime(NEW.take_down_on, '-2 hours')",
    "postgresql": _DOWN + "NEW.taken_down_at < (NEW.take_down_on::timestamp AT TIME ZONE 'Europe/Stockholm')",
}
reject_when(Posting, "down_too_early", "UPDATE OF taken_down_at", _EARLY)
reject_when(Posting, "never_up", "INSERT", _EARLY)
# The appeal period is three weeks at the least (rule K20).
reject_when(
    Posting,
    "too_short",
    "INSERT",
    {"sqlite": "NEW.last_day < date(NEW.posted_on, '+21 days')", "postgresql": "NEW.last_day < NEW.posted_on + 21"},
)

# What was seen stays seen: a span only grows.
append_only(BoardWatch, mutable=("last_seen_at", "longest_pause"))
_SHRINKS = "NEW.last_seen_at < OLD.last_seen_at OR NEW.longest_pause < OLD.longest_pause"
reject_when(
    BoardWatch, "shrinks", "UPDATE OF last_seen_at, longest_pause", {"sqlite": _SHRINKS, "postgresql": _SHRINKS}
)
