"""The results of comparing a signed paper's scan with the locked text, to see that the right version was signed."""

from datetime import datetime
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.documents.files.models import FileVersion
from app.documents.signed_papers.domain import Outcome, describe_outcome
from app.kernel.core.state_machine import JobState
from app.kernel.database import holds
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base, enum_check


class PaperCheck(Base):
    """The result at upload. A scan without a row was not compared. The two files are kept, so their words are not."""

    __tablename__ = "paper_check"
    __table_args__ = (
        enum_check("outcome", Outcome),
        CheckConstraint("(outcome = 'differs') = (confirmed_by <> '')", name="difference_is_confirmed"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    scan_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), unique=True)
    outcome: Mapped[Outcome]
    paragraphs: Mapped[list[Any]] = mapped_column(info=holds.NO_TEXT)  # the numbers of the §§ that differ
    confirmed_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)  # who accepted a scan that differs

    @property
    def sentence(self) -> str:
        return describe_outcome(self.outcome, tuple(self.paragraphs), self.confirmed_by)


class PaperRecheck(Base):
    """A job that finishes a comparison for which the upload had too little time, and the office's answer to it."""

    __tablename__ = "paper_recheck"
    __table_args__ = (enum_check("state", JobState), enum_check("outcome", Outcome))

    id: Mapped[int] = mapped_column(primary_key=True)
    scan_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), unique=True)
    locked_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))  # the document that the scan should match
    # The columns from here to ``trouble`` are those that the job queue requires.
    state: Mapped[JobState] = mapped_column(default=JobState.QUEUED)
    tries: Mapped[int] = mapped_column(default=0)
    claimed_until: Mapped[datetime]
    finished_at: Mapped[datetime | None]
    failed_because: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    trouble: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    # These three hold the upload's result until the job is done. ``differences`` has the differing words, and is
    # cleared when a user (``settled_by``) has checked the paper and accepted it.
    outcome: Mapped[Outcome]
    paragraphs: Mapped[list[Any]] = mapped_column(info=holds.NO_TEXT)
    differences: Mapped[list[Any]] = mapped_column(info=holds.typed("Skillnad i en skannad handling"))
    settled_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)

    scan: Mapped[FileVersion] = relationship(foreign_keys=[scan_id])
    locked: Mapped[FileVersion] = relationship(foreign_keys=[locked_id])
    check: Mapped[PaperCheck] = relationship(
        primaryjoin="foreign(PaperRecheck.scan_id) == PaperCheck.scan_id", viewonly=True
    )

    @property
    def sentence(self) -> str:
        if self.state is JobState.DONE:
            sentence = describe_outcome(self.outcome, tuple(self.paragraphs))
        elif self.state is JobState.FAILED:
            sentence = f"{self.check.sentence} Jämförelsen gick inte att slutföra."
        else:  # in the past tense, since a signed document may print it and it must stay true after the job is done
            sentence = f"{self.check.sentence} Jämförelsen var inte klar när filen registrerades."
        if self.settled_by:
            sentence += f" {self.settled_by} har kontrollerat papperet och godtagit det."
        return sentence


append_only(PaperCheck)
