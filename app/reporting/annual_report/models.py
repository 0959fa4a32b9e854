"""Models for year documents: sections, signatures, sendings and the members' answers."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint, ForeignKey, Index, UniqueConstraint, select, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.register.models import Case
from app.documents.files.models import FileVersion
from app.documents.secrecy.models import PUBLISHED_FILES
from app.finance.statements.domain.tables import PaperKind
from app.kernel.database import holds, points
from app.kernel.database.append_only import append_only, freeze_once_set
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.rich.notation import Notation
from app.reporting.annual_report.domain import states
from app.reporting.annual_report.domain.outline import is_own_annex
from app.reporting.annual_report.domain.states import DocumentState, SignatureAnswer

_CURRENT = text("replaced_on IS NULL")


class YearDocument(Base):
    """An årsredovisning, a delårsrapport or a verksamhetsplan och budget."""

    __tablename__ = "year_document"
    __table_args__ = (
        enum_check("kind", PaperKind),
        enum_check("state", DocumentState),
        Index(
            "uq_year_document_current", "kind", "year", unique=True, sqlite_where=_CURRENT, postgresql_where=_CURRENT
        ),
        CheckConstraint("state = 'drafting' OR frozen_id IS NOT NULL", name="frozen_has_file"),
        CheckConstraint("(state IN ('drafting', 'proposed')) = (adopted_on IS NULL)", name="adopted_some_day"),
        CheckConstraint("adopted_on IS NULL OR record_id IS NOT NULL", name="adopted_by_paragraph"),
        CheckConstraint("published_on IS NULL OR final_id IS NOT NULL", name="published_is_final"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[PaperKind]
    year: Mapped[int]  # The year that it is about.
    state: Mapped[DocumentState] = mapped_column(default=DocumentState.DRAFTING)
    # the last day of a delårsrapport's books; newer books do not change it
    until: Mapped[date | None]
    in_thousands: Mapped[bool] = mapped_column(default=False)  # its tables are in tkr
    annexes: Mapped[list[str]] = mapped_column(JSON, info=holds.NO_TEXT)  # the keys of those chosen, in order
    # By the key of the failed check.
    explanations: Mapped[dict[str, str]] = mapped_column(
        JSON, info=holds.typed("Förklaring i årets dokument", stays=Stays.ANNUAL_REPORT, once="year_document.frozen_id")
    )
    # By ``WrittenText.key``: the figures that the text was last written or confirmed for.
    confirmed_figures: Mapped[dict[str, Any] | None] = mapped_column(info=holds.NO_TEXT)
    # By initiative id: the checksum of the owner's words that the office read, and its edits.
    initiative_reviews: Mapped[dict[str, Any]] = mapped_column(
        default=dict,
        info=holds.typed(
            "Text om en insats i årets dokument", stays=Stays.ANNUAL_REPORT, once="year_document.frozen_id"
        ),
    )
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), unique=True)
    frozen_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))  # the latest
    # as frozen, in JSON
    chapters: Mapped[str] = mapped_column(
        default="", deferred=True, info=holds.kept("Låst text i årets dokument", Stays.ANNUAL_REPORT, is_json=True)
    )
    figures_sha256: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)  # tells when the books have changed
    budget_id: Mapped[int | None]  # the version of the budget that a plan was frozen with
    meeting_on: Mapped[date | None]  # when the frozen file stands on an agenda
    # The attested §: the one that adopted it, or one that waits for the office to read it.
    record_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"))
    paragraph_label: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    clauses: Mapped[list[str]] = mapped_column(
        JSON,
        info=holds.typed("Att-satser om årets dokument", stays=Stays.ANNUAL_REPORT, once="year_document.frozen_id"),
    )
    adopted_on: Mapped[date | None]
    final_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))  # what is sealed
    signed_on: Mapped[date | None]
    # The newest file among ``audits``. A recipient of that one was sent them all.
    audit_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    audited_on: Mapped[date | None]
    published_on: Mapped[date | None]
    times_unpublished: Mapped[int] = mapped_column(default=0)
    # The day a correction was started; from then on, this version is only in the register.
    replaced_on: Mapped[date | None]
    replaces: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)  # "§ 7 den 24 mars 2025" of the one before

    case: Mapped[Case | None] = relationship()
    frozen: Mapped[FileVersion | None] = relationship(foreign_keys=[frozen_id])
    final: Mapped[FileVersion | None] = relationship(foreign_keys=[final_id])
    audits: Mapped[list[AuditReport]] = relationship(order_by="AuditReport.id", cascade="all, delete-orphan")
    pictures: Mapped[list[YearPicture]] = relationship(order_by="YearPicture.position", cascade="all, delete-orphan")
    sections: Mapped[list[YearSection]] = relationship(order_by="YearSection.position", cascade="all, delete-orphan")
    signatures: Mapped[list[YearSignature]] = relationship(order_by="YearSignature.id")
    sendings: Mapped[list[YearSending]] = relationship(order_by="YearSending.id")
    discharges: Mapped[list[Discharge]] = relationship(order_by="Discharge.id", cascade="all, delete-orphan")

    @property
    def body_sections(self) -> list[YearSection]:
        """The sections that are not annexes."""
        return [section for section in self.sections if not is_own_annex(section.key)]

    @property
    def title(self) -> str:
        """Return "Årsredovisning 2024"."""
        return states.format_title(self.kind, self.year)

    @property
    def path(self) -> str:
        """The URL path of the document's page."""
        return states.document_path(self.kind, self.year)


class YearSection(Base):
    """A heading with its prose. A standard section's key determines its tables."""

    __tablename__ = "year_section"
    __table_args__ = (CheckConstraint("heading <> ''", name="has_heading"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey("year_document.id"), index=True)
    position: Mapped[int]
    key: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)  # an own section has none, an own annex "annex-1"
    heading: Mapped[str] = mapped_column(
        info=holds.typed("Rubrik i årets dokument", stays=Stays.ANNUAL_REPORT, once="year_document.frozen_id")
    )
    level: Mapped[int]
    text = RichTextAttribute(Notation.MARKED)
    text_words: Mapped[str] = mapped_column(
        "text",
        default="",
        info=holds.typed("Avsnitt i årets dokument", stays=Stays.ANNUAL_REPORT, once="year_document.frozen_id"),
    )
    text_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    from_year: Mapped[int | None]  # The year the text was copied from, until it is reviewed.
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class YearPicture(Base):
    """A picture in a section or, without one, on the cover. Its size is in pixels."""

    __tablename__ = "year_picture"
    __table_args__ = (CheckConstraint("alt_text <> ''", name="has_alt_text"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey("year_document.id"), index=True)
    section_id: Mapped[int | None] = mapped_column(ForeignKey("year_section.id"))
    position: Mapped[int]
    file_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    width: Mapped[int]
    height: Mapped[int]
    alt_text: Mapped[str] = mapped_column(
        info=holds.typed(
            "Beskrivning av en bild i årets dokument", stays=Stays.ANNUAL_REPORT, once="year_document.frozen_id"
        )
    )
    caption: Mapped[str] = mapped_column(
        default="",
        info=holds.typed("Bildtext i årets dokument", stays=Stays.ANNUAL_REPORT, once="year_document.frozen_id"),
    )

    section: Mapped[YearSection | None] = relationship()
    file: Mapped[FileVersion] = relationship(lazy="joined")


class AuditReport(Base):
    """A revisionsberättelse. The members' auditors may write one each, or one together."""

    __tablename__ = "audit_report"

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey("year_document.id"), index=True)
    auditor: Mapped[str] = mapped_column(info=holds.typed("Revisor för en revisionsberättelse"))
    dated_on: Mapped[date]
    file_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    published_on: Mapped[date | None]

    file: Mapped[FileVersion] = relationship(lazy="joined")


class YearSignature(Base):
    """That a regular has signed the frozen årsredovisning, or why she does not (rule F22)."""

    __tablename__ = "year_signature"
    __table_args__ = (
        enum_check("way", SignatureAnswer),
        UniqueConstraint("document_id", "person_id"),
        CheckConstraint("(way = 'paper') = (paper_id IS NOT NULL)", name="paper_has_file"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey("year_document.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    name: Mapped[str] = mapped_column(
        info=holds.kept("Den som undertecknar årsredovisningen", Stays.ANNUAL_REPORT, personal=True)
    )
    function: Mapped[str] = mapped_column(info=holds.PERSONAL)  # in the board, as printed
    member: Mapped[str] = mapped_column(
        info=holds.kept("Medlem vid en underskrift av årsredovisningen", Stays.ANNUAL_REPORT)
    )
    way: Mapped[SignatureAnswer]
    # By ``way``: the login's assurance, who registered the paper, or the excuse.
    how: Mapped[str] = mapped_column(
        info=holds.typed("Anteckning om en underskrift av årsredovisningen", personal=True)
    )
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    signed_on: Mapped[date]
    noted_at: Mapped[datetime]
    paper_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))


class YearSending(Base):
    """One mail with the document, to a member or to an auditor."""

    __tablename__ = "year_sending"

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey("year_document.id"), index=True)
    member_id: Mapped[int | None] = mapped_column(ForeignKey("member_organisation.id"))
    name: Mapped[str] = mapped_column(info=holds.kept("Mottagare av årets dokument", Stays.RECIPIENT, personal=True))
    address: Mapped[str] = mapped_column(
        info=holds.kept("Adress som årets dokument skickades till", Stays.RECIPIENT, personal=True)
    )
    # The newest audit report that was attached.
    audit_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    sent_on: Mapped[date]
    message_id: Mapped[int] = mapped_column(ForeignKey("outbox_message.id"))

    message: Mapped[OutboxMessage] = relationship()


class Discharge(Base):
    """What one member has decided about the board's ansvarsfrihet for a year."""

    __tablename__ = "discharge"
    __table_args__ = (UniqueConstraint("document_id", "member_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    document_id: Mapped[int] = mapped_column(ForeignKey("year_document.id"))
    member_id: Mapped[int] = mapped_column(ForeignKey("member_organisation.id"))
    decided_on: Mapped[date]
    granted: Mapped[bool]
    remark: Mapped[str] = mapped_column(default="", info=holds.typed("Anmärkning i ett beslut om ansvarsfrihet"))
    extract_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))

    extract: Mapped[FileVersion | None] = relationship()


append_only(YearSending)
freeze_once_set(YearDocument, "adopted_on", "frozen_id", "chapters", "record_id", "paragraph_label")
freeze_once_set(YearDocument, "final_id", "signed_on")
PUBLISHED_FILES.append(select(YearDocument.final_id).where(YearDocument.published_on.is_not(None)))
