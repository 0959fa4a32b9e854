"""Rows of the register: cases and their records (rules O1–O3, O9)."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.register.domain.records import CaseState, RecordDirection
from app.documents.files.models import FileVersion
from app.documents.secrecy.models import spares_published
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays

_O3 = (
    "(confidentiality_provision = '') = (confidentiality_authority = '') AND "
    "(confidentiality_provision = '') = (confidentiality_marked_on IS NULL)"
)
FOLLOWS_RECORD = "follows_record"
"""In the ``info`` of a foreign key that does not bind a record to its case, since it follows a move or a voiding."""

_NOT_VOIDED = text("struck_at IS NULL")


class Case(Base):
    """A matter in the register; agenda items and, later, applications point at it."""

    __tablename__ = "case_file"
    __table_args__ = (
        enum_check("state", CaseState),
        CheckConstraint("heading <> ''", name="has_heading"),
        CheckConstraint(_O3, name="confidentiality_whole"),  # rule O3
        secrecy.index_marks("case_file", "confidentiality_provision != ''"),
        Index("uq_case_file_standing", "number", unique=True, sqlite_where=_NOT_VOIDED, postgresql_where=_NOT_VOIDED),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    # by the association's own pattern (O9)
    number: Mapped[str] = mapped_column(index=True, info=holds.kept("Diarienummer", Stays.EVIDENCE))
    heading: Mapped[str] = mapped_column(info=holds.typed("Ärendemening"))
    counterpart: Mapped[str] = mapped_column(default="", info=holds.typed("Ärendets avsändare eller mottagare"))
    responsible_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.OFFICE)
    state: Mapped[CaseState] = mapped_column(default=CaseState.OPEN)
    opened_on: Mapped[date] = mapped_column(index=True)
    confidentiality_provision: Mapped[str] = mapped_column(
        default="", info=holds.typed("Bestämmelse i ärendets sekretessmarkering")
    )
    confidentiality_authority: Mapped[str] = mapped_column(
        default="", info=holds.typed("Myndighet i ärendets sekretessmarkering")
    )
    confidentiality_marked_on: Mapped[date | None]
    # voided after a mistaken import; only the log shows it
    struck_at: Mapped[datetime | None]
    version_id: Mapped[int] = mapped_column()

    responsible: Mapped[Person | None] = relationship()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class Record(Base):
    """A document that came in, went out or was made, with the four statutory facts (rule O2)."""

    __tablename__ = "record"
    __table_args__ = (
        enum_check("direction", RecordDirection),
        UniqueConstraint("case_id", "serial"),
        CheckConstraint("content <> ''", name="has_content"),  # rule O2
        CheckConstraint("direction = 'internal' OR counterpart <> ''", name="has_counterpart"),
        CheckConstraint(_O3, name="confidentiality_whole"),  # rule O3
        secrecy.index_marks("record", "confidentiality_provision != ''"),
        Index(None, "registered_at"),
        Index(None, "dated", "struck_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"))
    serial: Mapped[int]  # within the case: 2017/0003-2
    direction: Mapped[RecordDirection]
    dated: Mapped[date]  # received, sent or made
    # sender or receiver
    counterpart: Mapped[str] = mapped_column(info=holds.typed("Handlingens avsändare eller mottagare"))
    content: Mapped[str] = mapped_column(info=holds.typed("Handlingens innehåll i diariet"))  # shortly what it is about
    registered_at: Mapped[datetime]
    registered_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    confidentiality_provision: Mapped[str] = mapped_column(
        default="", info=holds.typed("Bestämmelse i handlingens sekretessmarkering")
    )
    confidentiality_authority: Mapped[str] = mapped_column(
        default="", info=holds.typed("Myndighet i handlingens sekretessmarkering")
    )
    confidentiality_marked_on: Mapped[date | None]
    moved_in: Mapped[bool] = mapped_column(default=False)  # first registered elsewhere: never late
    struck_at: Mapped[datetime | None]  # as a case's, or because it was moved
    erased_at: Mapped[datetime | None]  # its content then states the ground (ADR 58)
    # Klubba worded the content, or the office has approved it for the public register.
    is_public: Mapped[bool] = mapped_column(default=False)

    case: Mapped[Case] = relationship()
    files: Mapped[list[RecordFile]] = relationship(order_by="RecordFile.id")

    @property
    def number(self) -> str:
        """Return "2017/0003-2"."""
        return f"{self.case.number}-{self.serial}"


class RecordFile(Base):
    """A file that belongs to a record."""

    __tablename__ = "record_file"
    __table_args__ = (UniqueConstraint("record_id", "file_version_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    record_id: Mapped[int] = mapped_column(ForeignKey("record.id"))
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), index=True)

    file_version: Mapped[FileVersion] = relationship()


class RecordMove(Base):
    """A misfiled record, which is struck, and the record that it became in another case."""

    __tablename__ = "record_move"

    id: Mapped[int] = mapped_column(primary_key=True)
    from_record_id: Mapped[int] = mapped_column(ForeignKey("record.id"), unique=True)
    to_record_id: Mapped[int] = mapped_column(ForeignKey("record.id"), unique=True)


class CaseLink(Base):
    """Two cases that refer to each other. It passes on no secrecy, no right to read and no term of retention."""

    __tablename__ = "case_link"
    __table_args__ = (
        UniqueConstraint("first_case_id", "second_case_id"),
        CheckConstraint("first_case_id < second_case_id", name="in_order"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    first_case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"))
    second_case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), index=True)


# Rule O7: nothing is deleted, and no number is changed; the database itself says no.
_MARK = ("confidentiality_provision", "confidentiality_authority", "confidentiality_marked_on")
append_only(
    Case, mutable=(*_MARK, "heading", "counterpart", "responsible_id", "state", "opened_on", "struck_at", "version_id")
)
append_only(
    Record,
    mutable=(*_MARK, *("direction", "dated", "counterpart", "content"), *("struck_at", "erased_at", "is_public")),
)
append_only(RecordFile)
append_only(RecordMove, sealed=False)  # the sealed log has every move

secrecy.mark(Case.id, Case.confidentiality_provision)
secrecy.mark(Record.id, Record.confidentiality_provision)
secrecy.link(Record.case_id, Record.id)
secrecy.link(
    RecordFile.record_id, RecordFile.file_version_id, unless=spares_published(RecordFile.file_version_id, "record")
)
