"""Rows of agreements, with their report days and payment plans."""

from datetime import date
from typing import Any

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.documents.files.models import FileVersion
from app.funding.agreements.domain.states import AgreementState, SignedBy
from app.funding.applications.domain.grant_changes import Line
from app.funding.applications.models import Application, unique_per_application
from app.kernel.database import holds
from app.kernel.database.append_only import freeze_once_set
from app.kernel.database.db import EMPTY_TEXT, Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation


class Agreement(Base):
    """The agreement with the initiative's owner: budget, report dates, payment plan (rule AGR)."""

    __tablename__ = "agreement"
    __table_args__ = (
        enum_check("state", AgreementState),
        enum_check("signed_by", SignedBy),
        UniqueConstraint("application_id", "number"),
        UniqueConstraint("id", "signed_on"),  # what an initiative points at (rule AGR)
        CheckConstraint("(state = 'signed') = (signed_on IS NOT NULL)", name="signed_when"),
        CheckConstraint("moved_in OR (signed_on IS NULL) = (signed_by IS NULL)", name="signed_how"),
        unique_per_application("uq_agreement_living", "state <> 'given_up'"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    number: Mapped[int]
    state: Mapped[AgreementState] = mapped_column(default=AgreementState.DRAFT)
    # the revised budget, as the form's section holds it
    budget: Mapped[dict[str, Any]] = mapped_column(
        info=holds.naming(holds.typed("Budget i en överenskommelse", stays=Stays.AGREEMENT, once="agreement.signed_on"))
    )
    # Its budget, report dates and payments replace those of all earlier agreements.
    restates: Mapped[bool] = mapped_column(default=False)
    terms = RichTextAttribute(Notation.PASTED, shown_as_typed=True)
    terms_words: Mapped[str] = mapped_column(
        "terms",
        default="",
        info=holds.typed("Villkor i en överenskommelse", stays=Stays.AGREEMENT, once="agreement.signed_on"),
    )
    terms_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    owner_signatory: Mapped[str] = mapped_column(
        default="",
        info=holds.typed(
            "Insatsägarens företrädare i en överenskommelse", stays=Stays.AGREEMENT, once="agreement.signed_on"
        ),
    )
    our_signatory: Mapped[str] = mapped_column(
        default="",
        info=holds.typed(
            "Förbundets företrädare i en överenskommelse", stays=Stays.AGREEMENT, once="agreement.signed_on"
        ),
    )
    # Why the plan pays a later year's money early. It is not printed.
    early_reason: Mapped[str] = mapped_column(
        default="", server_default=EMPTY_TEXT, info=holds.typed("Skäl till förskott i en överenskommelse")
    )
    # The öre that the terms name beside the ruling, and that the office has said do not change it.
    confirmed_amounts: Mapped[list[Any] | None] = mapped_column(info=holds.NO_TEXT)
    # Whether a person has saved the part. Until then it is Klubba's proposal, unless it differs from that.
    payments_chosen: Mapped[bool | None]
    reports_chosen: Mapped[bool | None]
    signatory_chosen: Mapped[bool | None]
    signed_on: Mapped[date | None]
    signed_by: Mapped[SignedBy | None]
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))  # as offered
    # While the agreement is offered, the copy that the owner has handed in for the office to confirm.
    signed_file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    # Imported, not signed in Klubba: holds a grant made before the import, from ``signed_on``.
    moved_in: Mapped[bool] = mapped_column(default=False)
    # What a revised decision has taken from the signed budget: öre by cost, then calendar year.
    cuts: Mapped[dict[str, Any] | None] = mapped_column(
        info=holds.typed("Minskningar i en överenskommelse", stays=Stays.AGREEMENT, once="agreement.signed_on")
    )
    version_id: Mapped[int] = mapped_column()

    application: Mapped[Application] = relationship()
    file_version: Mapped[FileVersion | None] = relationship(foreign_keys=[file_version_id])
    signed_file: Mapped[FileVersion | None] = relationship(foreign_keys=[signed_file_version_id])
    reports: Mapped[list[AgreementReport]] = relationship(
        order_by="AgreementReport.due_on", cascade="all, delete-orphan"
    )
    payments: Mapped[list[AgreementPayment]] = relationship(
        order_by="AgreementPayment.due_on", cascade="all, delete-orphan"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def is_handed_in(self) -> bool:
        """Whether the owner's copy waits for the office."""
        return self.state is AgreementState.OFFERED and self.signed_file_version_id is not None

    @property
    def cuts_by_line(self) -> dict[Line, int]:
        return {(text, int(year)): ore for text, years in (self.cuts or {}).items() for year, ore in years.items()}


class AgreementReport(Base):
    """A due date for a report from the owner."""

    __tablename__ = "agreement_report"
    __table_args__ = (UniqueConstraint("agreement_id", "due_on"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    agreement_id: Mapped[int] = mapped_column(ForeignKey("agreement.id"))
    due_on: Mapped[date]
    final: Mapped[bool] = mapped_column(default=False)


class AgreementPayment(Base):
    """A planned payment."""

    __tablename__ = "agreement_payment"
    __table_args__ = (CheckConstraint("ore > 0", name="positive"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    agreement_id: Mapped[int] = mapped_column(ForeignKey("agreement.id"), index=True)
    due_on: Mapped[date]
    ore: Mapped[int] = mapped_column(BigInteger)


# Rule AGR: a signed agreement can be neither changed nor recalled. Its registered day and scan can be corrected.
freeze_once_set(
    Agreement, "signed_by", "state", "application_id", "terms", "terms_blocks", "file_version_id", unless="moved_in"
)
