"""The model of a packet job."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.documents.files.models import FileVersion
from app.kernel.core.state_machine import JobState
from app.kernel.database import holds, secrecy
from app.kernel.database.db import Base, enum_check
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Summons


class Packet(Base):
    """A job that builds all papers of a meeting into one PDF, requested by the office."""

    __tablename__ = "packet"
    __table_args__ = (
        enum_check("state", JobState),
        CheckConstraint("(state = 'done') = (file_version_id IS NOT NULL)", name="done_has_file"),
        CheckConstraint("(state = 'failed') = (failed_because <> '')", name="failed_says_why"),
        CheckConstraint("done_papers <= total_papers", name="progress_within"),
        Index(None, "meeting_id"),
        Index(None, "state", "claimed_until"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    state: Mapped[JobState] = mapped_column(default=JobState.QUEUED)
    asked_at: Mapped[datetime]
    asked_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    # of what it was made from; the papers may have changed since
    fingerprint: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    of_draft: Mapped[bool]  # the summons was not sent: the office's own (rule O5)
    total_papers: Mapped[int]  # the summons and every annex
    done_papers: Mapped[int] = mapped_column(default=0)
    tries: Mapped[int] = mapped_column(default=0)  # also tells a worker that another took over
    claimed_until: Mapped[datetime]  # a worker that dies leaves it to the next one after this
    finished_at: Mapped[datetime | None]
    pages: Mapped[int] = mapped_column(default=0)
    left_out: Mapped[int] = mapped_column(default=0)  # papers replaced by a placeholder page
    failed_because: Mapped[str] = mapped_column(default="", info=holds.typed("Fel i ett handlingspaket"))
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    trouble: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)  # what it waits for on the server, a sentence

    meeting: Mapped[Meeting] = relationship()
    file_version: Mapped[FileVersion | None] = relationship()


secrecy.link(Summons.id, Packet.file_version_id, Packet.meeting_id == Summons.meeting_id)
secrecy.link(AgendaItem.id, Packet.file_version_id, Packet.meeting_id == AgendaItem.meeting_id)
secrecy.link(Annex.file_version_id, Packet.file_version_id, Packet.meeting_id == Annex.meeting_id)
