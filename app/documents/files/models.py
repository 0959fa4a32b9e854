"""Models for stored files. A document is a sequence of immutable versions."""

from datetime import datetime
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.documents.files.domain import ERASED_SHA256, TXT
from app.kernel.database import holds
from app.kernel.database.append_only import REDACTED, append_only
from app.kernel.database.db import Base
from app.kernel.database.storage import FILE_REFERENCE


class Document(Base):
    """A file that may exist in several versions: an annex, a summons, minutes, a scan."""

    __tablename__ = "document"

    id: Mapped[int] = mapped_column(primary_key=True)
    # kallelse, protokoll, protokollsutdrag, anslagsbevis, bilaga, skanning
    kind: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    title: Mapped[str] = mapped_column(info=holds.typed("Namn på ett dokument"))
    message_id_hash: Mapped[str | None] = mapped_column(index=True, info=holds.NO_TEXT)  # of a registered e-mail


class FileVersion(Base):
    """One immutable version of a document; the bytes are stored under their SHA-256."""

    __tablename__ = "file_version"
    __table_args__ = (
        UniqueConstraint("document_id", "number"),
        CheckConstraint("size >= 0", name="size_known"),
        CheckConstraint("length(sha256) = 64", name="sha256_whole"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey("document.id"))
    number: Mapped[int]
    sha256: Mapped[str] = mapped_column(index=True, info=holds.NO_TEXT | {FILE_REFERENCE: True})
    size: Mapped[int]
    media_type: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    filename: Mapped[str] = mapped_column(info=holds.typed("Filnamn"))
    # template context of a generated document
    data: Mapped[dict[str, Any] | None] = mapped_column(info=holds.typed("Text i ett dokument som Klubba har skapat"))
    edited_by_hand: Mapped[bool]  # re-uploaded after a user edited it in Word
    created_at: Mapped[datetime]
    created_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)

    document: Mapped[Document] = relationship()

    @property
    def is_erased(self) -> bool:
        return self.sha256 == ERASED_SHA256


# A generated document that names an erased file gets new bytes and data without the name.
append_only(
    FileVersion,
    erasable={"filename": REDACTED, "media_type": TXT, "sha256": REDACTED, "size": REDACTED, "data": REDACTED},
)


class FileSource(Base):
    """A cell that a text file was written from, so that erasing the file finds it."""

    __tablename__ = "file_source"
    __table_args__ = (Index(None, "table_name", "row_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), index=True)
    table_name: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    row_id: Mapped[int]
    column_name: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # empty if only the row's log and e-mail quote it


class PdfCopy(Base):
    """The PDF that a file is shown and printed from, or the reason why it has none."""

    __tablename__ = "pdf_copy"
    __table_args__ = (CheckConstraint("(pdf_sha256 IS NULL) <> (failure IS NULL)", name="made_or_failed"),)

    source_sha256: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    pdf_sha256: Mapped[str | None] = mapped_column(info=holds.NO_TEXT | {FILE_REFERENCE: True})
    failure: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)  # the code of a ConversionError


class AttachedFile(Base):
    """A file that was taken out of a saved e-mail, which still holds the same bytes."""

    __tablename__ = "attached_file"

    id: Mapped[int] = mapped_column(primary_key=True)
    message_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), index=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), unique=True)


class Stationery(Base):
    """A logotype, a letterhead or a template from the office; the newest of each name applies."""

    __tablename__ = "stationery"

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # logotype, letterhead, or the name of a kind of document
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))  # None: removed
    passed_over: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)  # SHA-256 of an on-disk template to ignore

    file_version: Mapped[FileVersion | None] = relationship()
