"""Tables for governing documents (styrdokument) and their adopted versions."""

from datetime import date

from sqlalchemy import ForeignKey, select
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.register.models import Case, Record
from app.decisions.governing.domain import GoverningKind
from app.decisions.own_duties.models import OwnDuty
from app.documents.files.models import FileVersion
from app.documents.secrecy.models import PUBLISHED_FILES
from app.kernel.database import holds, secrecy
from app.kernel.database.append_only import freeze_once_set
from app.kernel.database.db import Base, enum_check


class GoverningDocument(Base):
    """A governing document. The ``proposed_*`` columns hold a new version that the board has yet to decide on."""

    __tablename__ = "governing_document"
    __table_args__ = (enum_check("kind", GoverningKind),)

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(info=holds.typed("Namn på ett styrdokument"))
    kind: Mapped[GoverningKind]
    case_id: Mapped[int] = mapped_column(ForeignKey(Case.id), unique=True)
    is_public: Mapped[bool]
    repealed_on: Mapped[date | None]  # the first day that it does not apply
    repeal_reference: Mapped[str] = mapped_column(default="", info=holds.typed("Beslut att upphäva ett styrdokument"))
    proposed_file_id: Mapped[int | None] = mapped_column(ForeignKey(FileVersion.id))
    proposed_from: Mapped[date | None]
    meeting_on: Mapped[date | None]  # while the proposal is on the board's agenda
    # A signed § is a record in the document's case, and is referred to by that record's id.
    awaiting_record_id: Mapped[int | None] = mapped_column(ForeignKey(Record.id))  # a § whose outcome is not yet stated
    settled_record_id: Mapped[int | None] = mapped_column(ForeignKey(Record.id))  # the last § to adopt or reject

    case: Mapped[Case] = relationship()
    proposed_file: Mapped[FileVersion | None] = relationship()
    versions: Mapped[list[GoverningVersion]] = relationship(cascade="all, delete-orphan")

    def has_correction(self, version: GoverningVersion) -> bool:
        return any(other.is_correction and other.record_id == version.record_id for other in self.versions)

    def has_other_wording(self, version: GoverningVersion) -> bool:
        """Return whether the file may differ from what the board adopted: it is unchecked, or has been corrected."""
        check = version.wording_check
        return check is not None and (not check.completions or self.has_correction(version))


class GoverningVersion(Base):
    """A version that a signed § adopted (it has a ``record_id``), or that the office registered with a reference."""

    __tablename__ = "governing_version"

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey(GoverningDocument.id), index=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey(FileVersion.id))
    applies_from: Mapped[date]
    decided_on: Mapped[date]
    record_id: Mapped[int | None] = mapped_column(ForeignKey(Record.id))
    paragraph_label: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    reference: Mapped[str] = mapped_column(default="", info=holds.typed("Beslut om ett styrdokument"))
    is_correction: Mapped[bool] = mapped_column(default=False)  # a new file with the amendments made in the same §
    # The office's duty to compare the file with the §, if the board may have amended the text at the meeting.
    wording_check_id: Mapped[int | None] = mapped_column(ForeignKey(OwnDuty.id))

    file: Mapped[FileVersion] = relationship()
    wording_check: Mapped[OwnDuty | None] = relationship()


# A version that a § adopted can be neither changed nor deleted. A corrected file can, since the office added it.
freeze_once_set(
    GoverningVersion,
    "record_id",
    "document_id",
    "file_version_id",
    "applies_from",
    "decided_on",
    unless="is_correction",
)

# A confidentiality mark on the case covers the document, and through it the proposed and the adopted files.
secrecy.link(GoverningDocument.case_id, GoverningDocument.id)
secrecy.link(GoverningDocument.id, GoverningDocument.proposed_file_id)
secrecy.link(GoverningVersion.document_id, GoverningVersion.file_version_id)
PUBLISHED_FILES.append(
    select(GoverningVersion.file_version_id).join(GoverningDocument).where(GoverningDocument.is_public)
)
