"""The model for rättelser: signed notes on §§ of attested minutes, which never change."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.register.domain.authority import CorrectorRole
from app.association.register.models import RecordFile
from app.documents.files.models import FileVersion
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import append_only, reject_unless
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.meetings.agenda.models import Meeting
from app.meetings.corrections.domain.correction import FIRST_PAGE
from app.meetings.minutes.models import WORDS_OF_PARAGRAPH, MinutesVersion, Paragraph


class Correction(Base):
    """A rättelse of one § (rule UNL, FL 36 §): what it said, what it should say, and why.

    ``minutes_version_id`` is the attested version that contains the §; it stays unchanged.
    A rättelse of the first page is filed under the first §, and has a ``FirstPageChange`` in ``first_page``.
    """

    __tablename__ = "correction"
    __table_args__ = (
        UniqueConstraint("meeting_id", "number"),
        CheckConstraint("number > 0", name="numbered"),
        CheckConstraint("was <> '' AND should_be <> '' AND reason <> ''", name="says_it_all"),
        CheckConstraint("was <> should_be", name="changes_something"),
        CheckConstraint("length(sha256) = 64", name="sha256_whole"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), index=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    number: Mapped[int]  # in a series per meeting
    was: Mapped[str] = mapped_column(info=holds.kept("Tidigare lydelse i en rättelse", Stays.MINUTES))
    should_be: Mapped[str] = mapped_column(info=holds.kept("Ny lydelse i en rättelse", Stays.MINUTES))
    reason: Mapped[str] = mapped_column(info=holds.kept("Skäl till en rättelse", Stays.MINUTES))
    made_by_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    # the name and the role as printed: "Bo Almqvist, ordförande"
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    made_at: Mapped[datetime]
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # of the bytes that were signed
    assurance: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # how the signer authenticated
    first_page: Mapped[dict[str, Any] | None] = mapped_column(
        JSON(none_as_null=True), info=holds.kept("Närvaro, plats och tid i en rättelse", Stays.MINUTES)
    )
    # Of one that was signed on paper. ``made_at`` is then when it was registered.
    scan_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    signed_on: Mapped[date | None]

    meeting: Mapped[Meeting] = relationship()
    paragraph: Mapped[Paragraph] = relationship()
    minutes_version: Mapped[MinutesVersion] = relationship()
    person: Mapped[Person] = relationship()
    file_version: Mapped[FileVersion] = relationship(foreign_keys=[file_version_id])
    scan: Mapped[FileVersion | None] = relationship(foreign_keys=[scan_id])


class CorrectionProposal(Base):
    """A rättelse that waits for signatures: on paper, or of the chair and a justerare.

    It is closed when it is made, replaced or called off.
    """

    __tablename__ = "correction_proposal"

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), index=True)
    # a MatterRuling; empty if text is corrected
    ruling: Mapped[dict[str, Any]] = mapped_column(
        JSON, info=holds.kept("Uppgifter i en föreslagen rättelse", Stays.MINUTES)
    )
    was: Mapped[str] = mapped_column(info=holds.kept("Tidigare lydelse i en föreslagen rättelse", Stays.MINUTES))
    should_be: Mapped[str] = mapped_column(info=holds.kept("Ny lydelse i en föreslagen rättelse", Stays.MINUTES))
    reason: Mapped[str] = mapped_column(info=holds.kept("Skäl till en föreslagen rättelse", Stays.MINUTES))
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # of the wording, which every signature is bound to
    closed_at: Mapped[datetime | None]
    correction_id: Mapped[int | None] = mapped_column(ForeignKey("correction.id"))
    first_page: Mapped[dict[str, Any] | None] = mapped_column(
        JSON(none_as_null=True), info=holds.kept("Närvaro, plats och tid i en föreslagen rättelse", Stays.MINUTES)
    )
    printout_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))  # the document to sign on paper
    is_minor: Mapped[bool] = mapped_column(default=False)  # it touches no decision, so the director or the chair signs

    paragraph: Mapped[Paragraph] = relationship()
    printout: Mapped[FileVersion | None] = relationship()
    signatures: Mapped[list[CorrectionSignature]] = relationship(order_by="CorrectionSignature.id")

    @property
    def target(self) -> int:
        """The number of the corrected §, or ``FIRST_PAGE``."""
        return FIRST_PAGE if self.first_page else self.paragraph.number or 0


class CorrectionSignature(Base):
    """One person's signature on a proposed rättelse."""

    __tablename__ = "correction_signature"
    __table_args__ = (enum_check("role", CorrectorRole), UniqueConstraint("proposal_id", "person_id"))

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("correction_proposal.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    name: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    role: Mapped[CorrectorRole]
    signed_at: Mapped[datetime]
    assurance: Mapped[str] = mapped_column(info=holds.NO_TEXT)


append_only(CorrectionProposal, mutable=("closed_at", "correction_id"))
append_only(CorrectionSignature)
append_only(Correction)
reject_unless(
    Correction,
    "of_attested_minutes",
    """EXISTS (
    SELECT 1 FROM minutes_version AS v JOIN paragraph AS p ON p.meeting_id = v.meeting_id
    WHERE v.id = NEW.minutes_version_id AND p.id = NEW.paragraph_id
    AND v.meeting_id = NEW.meeting_id AND v.voided_at IS NULL
    AND (v.paragraph_id IS NULL OR v.paragraph_id = p.id)
    AND EXISTS (SELECT 1 FROM signer AS s WHERE s.minutes_version_id = v.id)
    AND NOT EXISTS (SELECT 1 FROM signer AS s LEFT JOIN attestation AS a
    ON a.minutes_version_id = s.minutes_version_id AND a.person_id = s.person_id
    WHERE s.minutes_version_id = v.id AND a.id IS NULL)
)""",
)

secrecy.link(Correction.paragraph_id, Correction.id)
secrecy.link(Correction.paragraph_id, Correction.id, source=WORDS_OF_PARAGRAPH)
secrecy.link(Correction.id, Correction.file_version_id)
secrecy.link(Correction.id, Correction.scan_id)
secrecy.link(CorrectionProposal.paragraph_id, CorrectionProposal.printout_id)
secrecy.link(
    RecordFile.record_id, Correction.id, Correction.file_version_id == RecordFile.file_version_id, only_own_mark=True
)
