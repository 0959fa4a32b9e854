"""What the comparison of each registered scan showed."""

from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.documents.signed_papers.domain import Outcome, describe_outcome
from app.kernel.database import holds
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base, enum_check


class PaperCheck(Base):
    """A scan without a row was not compared. The differing words are not kept, since both files are."""

    __tablename__ = "paper_check"
    __table_args__ = (
        enum_check("outcome", Outcome),
        CheckConstraint("(outcome = 'differs') = (confirmed_by <> '')", name="difference_is_confirmed"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    scan_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), unique=True)
    outcome: Mapped[Outcome]
    paragraphs: Mapped[list[Any]] = mapped_column(info=holds.NO_TEXT)  # the numbers of the §§ that differ
    confirmed_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)

    @property
    def sentence(self) -> str:
        return describe_outcome(self.outcome, tuple(self.paragraphs), self.confirmed_by)


append_only(PaperCheck)
