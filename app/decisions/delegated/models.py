"""Rows about decisions outside meetings, and the § that notified each."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.organisation.models import Body
from app.association.register.models import Case, RecordFile
from app.decisions.delegated.domain import DecisionKind, format_label
from app.documents.files.models import FileVersion
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation


class DelegatedDecision(Base):
    """A decision on delegation, or the chair's urgent one; it is never changed (rules F17/K16)."""

    __tablename__ = "delegated_decision"
    __table_args__ = (
        enum_check("kind", DecisionKind),
        CheckConstraint("heading <> ''", name="has_heading"),
        CheckConstraint("number > 0", name="number_counts_from_one"),
        CheckConstraint("(notified_in IS NULL) = (notified_on IS NULL)", name="notified_some_day"),
        UniqueConstraint("kind", "year", "number"),
        Index(None, "decided_on"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[DecisionKind]
    year: Mapped[int]
    number: Mapped[int]
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))  # that it is notified to
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), index=True)
    decided_on: Mapped[date]
    decided_by_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    decided_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)  # name and role as printed
    heading: Mapped[str] = mapped_column(info=holds.kept("Rubrik på ett delegationsbeslut", Stays.DECISION))
    background = RichTextAttribute(Notation.MARKED)
    background_words: Mapped[str] = mapped_column(
        "background", default="", info=holds.kept("Bakgrund till ett delegationsbeslut", Stays.DECISION)
    )
    background_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    clauses: Mapped[list[str]] = mapped_column(
        JSON, info=holds.kept("Att-satser i ett delegationsbeslut", Stays.DECISION)
    )
    ground: Mapped[str] = mapped_column(info=holds.kept("Stöd för ett delegationsbeslut", Stays.DECISION))
    # why it could not wait
    urgency: Mapped[str] = mapped_column(default="", info=holds.kept("Skäl till ett brådskande beslut", Stays.DECISION))
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    registered_at: Mapped[datetime]
    registered_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    # The decision without a ruling that this one corrects. A ruling's corrections follow from the signed rulings.
    replaces_id: Mapped[int | None] = mapped_column(ForeignKey("delegated_decision.id"), unique=True)
    notified_in: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)  # "§ 63"
    notified_on: Mapped[date | None]  # the day of the meeting

    body: Mapped[Body] = relationship()
    case: Mapped[Case] = relationship()
    person: Mapped[Person] = relationship()
    file_version: Mapped[FileVersion] = relationship()
    replacement: Mapped[DelegatedDecision | None] = relationship(viewonly=True)

    @property
    def label(self) -> str:
        """Return "Delegationsbeslut 3/2017"."""
        return format_label(self.kind, self.number, self.year)


append_only(DelegatedDecision, mutable=("notified_in", "notified_on"))

secrecy.link(DelegatedDecision.case_id, DelegatedDecision.id)
secrecy.link(DelegatedDecision.id, DelegatedDecision.file_version_id)
secrecy.link(
    RecordFile.record_id,
    DelegatedDecision.id,
    DelegatedDecision.file_version_id == RecordFile.file_version_id,
    only_own_mark=True,
)
