"""Archival PDF jobs. A stored Word file has at most one sealed and one unsealed PDF."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.documents.files.models import FileVersion
from app.documents.sealing.domain import STATE_LABELS, STATE_STYLES
from app.kernel.core.state_machine import JobState
from app.kernel.database import holds, secrecy
from app.kernel.database.db import Base, enum_check


class PdfExport(Base):
    """A job that converts one file version to PDF/A, with or without the association's seal."""

    __tablename__ = "pdf_export"
    __table_args__ = (
        enum_check("state", JobState),
        UniqueConstraint("source_id", "sealed"),
        CheckConstraint("(state = 'done') = (file_version_id IS NOT NULL)", name="done_has_file"),
        CheckConstraint("(state = 'failed') = (failed_because <> '')", name="failed_says_why"),
        Index(None, "state", "claimed_until"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    source_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    sealed: Mapped[bool]
    state: Mapped[JobState] = mapped_column(default=JobState.QUEUED)
    asked_at: Mapped[datetime]
    is_awaited: Mapped[bool] = mapped_column(default=False)  # by a person, so it goes before the backlog
    tries: Mapped[int] = mapped_column(default=0)  # also shows a worker that it lost its lease
    claimed_until: Mapped[datetime]
    finished_at: Mapped[datetime | None]
    failed_because: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    # message about the server problem that blocks the job
    trouble: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)

    source: Mapped[FileVersion] = relationship(foreign_keys=[source_id])
    file_version: Mapped[FileVersion | None] = relationship(foreign_keys=[file_version_id])

    @property
    def state_word(self) -> str:
        """The state's Swedish label, such as "Skapas"."""
        return STATE_LABELS[self.state]

    @property
    def state_mark(self) -> str:
        """The style of the state's status tag."""
        return STATE_STYLES[self.state]


secrecy.link(PdfExport.source_id, PdfExport.file_version_id)
