"""Models for the review before signing: comments, ready marks, refusals and readings."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.kernel.database import holds, points
from app.kernel.database.append_only import REDACTED, append_only
from app.kernel.database.db import Base, enum_check
from app.kernel.text.word_diff import TextPiece, diff_words
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.meetings.review.domain.word_edits import FIELD_LABELS, Target

REMOVED_COMMENT = "(kommentaren är borttagen)"


def _signer_foreign_key(name: str, person: str = "person_id") -> ForeignKeyConstraint:
    """Build a foreign key that admits only signers of that exact version (rule ATT)."""
    return ForeignKeyConstraint(
        ["minutes_version_id", person], ["signer.minutes_version_id", "signer.person_id"], name=f"fk_{name}_signer"
    )


class WordEdit(Base):
    """What a comment that came from a Word file adds: the words before and after, or the passage and its commenter."""

    __tablename__ = "review_word_edit"
    __table_args__ = (enum_check("target", Target),)

    id: Mapped[int] = mapped_column(primary_key=True)
    comment_id: Mapped[int] = mapped_column(ForeignKey("review_comment.id"), unique=True)
    target: Mapped[Target]
    old_text: Mapped[str] = mapped_column(info=holds.typed("Tidigare lydelse i en ändring från Word"))
    new_text: Mapped[str] = mapped_column(info=holds.typed("Ny lydelse i en ändring från Word"))
    author: Mapped[str] = mapped_column(info=holds.typed("Namn vid en kommentar från Word"))  # as the file says
    fingerprint: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the same at every upload of the change
    applied_at: Mapped[datetime | None]
    # The whole field when the file was read, which later changes are merged against. Cleared once applied.
    field_text: Mapped[str | None] = mapped_column(info=holds.typed("Tidigare lydelse i en ändring från Word"))
    replies_to: Mapped[str | None] = mapped_column(info=holds.typed("Namn vid en kommentar från Word"))
    is_resolved_in_word: Mapped[bool] = mapped_column(default=False, server_default=false())

    @property
    def is_remark(self) -> bool:
        return self.target is Target.REMARK

    @property
    def difference(self) -> tuple[tuple[TextPiece, ...], tuple[TextPiece, ...]]:
        return diff_words(self.old_text, self.new_text)


class ReviewComment(Base):
    """What a signer or the office has written about a §, or about the front page."""

    __tablename__ = "review_comment"
    __table_args__ = (
        _signer_foreign_key("review_comment", "signer_id"),
        CheckConstraint("text <> ''", name="says_something"),
        CheckConstraint(
            "(by_office AND signer_id IS NULL) OR (NOT by_office AND signer_id IS NOT NULL AND signer_id = person_id)",
            name="signer_or_office",
        ),
        CheckConstraint("(resolved_at IS NULL) = (resolved_by = '')", name="resolved_by_somebody"),
        Index(None, "minutes_version_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), index=True)
    minutes_version_id: Mapped[int | None] = mapped_column(  # None: on the draft
        ForeignKey(MinutesVersion.id)
    )
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey(Paragraph.id), index=True)
    # a draft's § can be removed
    paragraph_heading: Mapped[str] = mapped_column(default="", info=holds.typed("Paragraf som en kommentar gäller"))
    person_id: Mapped[int] = mapped_column(ForeignKey(Person.id), info=points.HISTORY)
    signer_id: Mapped[int | None]  # the same person, where that person signs
    by_office: Mapped[bool]
    written_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    written_at: Mapped[datetime]
    text: Mapped[str] = mapped_column(info=holds.typed("Kommentar till protokollet", personal=True))
    resolved_at: Mapped[datetime | None]
    resolved_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)

    version: Mapped[MinutesVersion | None] = relationship()
    edit: Mapped[WordEdit | None] = relationship(lazy="joined", cascade="all, delete-orphan")

    @property
    def is_applicable(self) -> bool:
        """Whether it is an open change from Word that can be put into its §."""
        edit = self.edit
        return bool(edit and edit.target in FIELD_LABELS and not edit.applied_at and self.paragraph_id and self.open)

    @property
    def author(self) -> str:
        """The name in the Word file, or else that of the user who wrote or uploaded it."""
        return self.edit.author if self.edit and self.edit.author else self.written_by

    @property
    def version_label(self) -> str:
        return f"version {self.version.number}" if self.version else "utkast"

    def is_removable_by(self, person_id: int) -> bool:
        """Whether the person may take the comment back: her own, on the draft."""
        return self.person_id == person_id and self.minutes_version_id is None and self.text != REMOVED_COMMENT

    @property
    def open(self) -> bool:
        """Whether the comment is still unresolved."""
        return self.resolved_at is None


class DraftRequest(Base):
    """Somebody who led a meeting is asked to read its draft minutes; sending again restarts it."""

    __tablename__ = "review_draft_request"
    __table_args__ = (UniqueConstraint("meeting_id", "person_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey(Person.id), info=points.HISTORY)
    sent_by_id: Mapped[int] = mapped_column(ForeignKey(Person.id), info=points.HISTORY)
    sent_at: Mapped[datetime]
    commented_at: Mapped[datetime | None]  # when the sender was notified of comments
    finished_at: Mapped[datetime | None]

    person: Mapped[Person] = relationship(foreign_keys=[person_id], lazy="joined")


class ReviewMark(Base):
    """A signer has read the version and has no more comments; one each, can be removed."""

    __tablename__ = "review_mark"
    __table_args__ = (_signer_foreign_key("review_mark"), UniqueConstraint("minutes_version_id", "person_id"))

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int]
    person_id: Mapped[int]
    marked_at: Mapped[datetime]


class ReviewRefusal(Base):
    """A signer sent the version back with a reason; it is void from then on (rule UNL)."""

    __tablename__ = "review_refusal"
    __table_args__ = (
        _signer_foreign_key("review_refusal"),
        UniqueConstraint("minutes_version_id"),
        CheckConstraint("reason <> ''", name="has_reason"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int]
    person_id: Mapped[int]
    name: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    reason: Mapped[str] = mapped_column(info=holds.typed("Skäl till att inte justera", personal=True))
    refused_at: Mapped[datetime]


class ReviewReading(Base):
    """A signer's first opening of a version, with a fingerprint of each § as shown."""

    __tablename__ = "review_reading"
    __table_args__ = (_signer_foreign_key("review_reading"), UniqueConstraint("minutes_version_id", "person_id"))

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int]
    person_id: Mapped[int] = mapped_column(index=True)
    read_at: Mapped[datetime]
    fingerprints: Mapped[dict[str, Any]] = mapped_column(JSON, info=holds.NO_TEXT)  # by § number; "0": the front page


class ReviewReminder(Base):
    """A reminder that 0.1.0–0.3.0 sent to a signer. The rows are sealed, so they stay; ``reminder`` has their days."""

    __tablename__ = "review_reminder"
    __table_args__ = (
        _signer_foreign_key("review_reminder"),
        UniqueConstraint("minutes_version_id", "person_id", "sent_on"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int]
    person_id: Mapped[int]
    sent_on: Mapped[date]


append_only(
    ReviewComment,
    mutable=("resolved_at", "resolved_by", "paragraph_id"),
    erasable={"paragraph_heading": REDACTED, "text": REDACTED},
)
append_only(ReviewRefusal, erasable={"reason": REDACTED})
append_only(ReviewReading)
append_only(ReviewReminder)
