"""Reports: the editable row, and each version as it was sent."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.documents.files.models import FileVersion
from app.funding.figures.models import FigureBatch
from app.funding.reports.domain.acceptance import Line, Refusal
from app.funding.reports.domain.periods import Period, ReportState
from app.kernel.database import holds
from app.kernel.database.append_only import REDACTED, append_only, freeze_once_set
from app.kernel.database.db import Base, enum_check, from_row


class ProgressReport(Base):
    """A lägesrapport or slutrapport; its days follow the agreements until it is sent or waived."""

    __tablename__ = "progress_report"
    __table_args__ = (
        enum_check("state", ReportState),
        UniqueConstraint("initiative_id", "number"),
        CheckConstraint("ends_on >= starts_on", name="ends_after_start"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    initiative_id: Mapped[int] = mapped_column(ForeignKey("initiative.id"))
    number: Mapped[int]
    starts_on: Mapped[date]
    ends_on: Mapped[date]
    due_on: Mapped[date]
    final: Mapped[bool]
    state: Mapped[ReportState]
    # by the names of Sheet.questions
    answers: Mapped[dict[str, Any]] = mapped_column(info=holds.typed("Svar i en rapport"))
    # why the office returned or waived it
    remark: Mapped[str] = mapped_column(default="", info=holds.typed("Kansliets besked om en rapport"))
    returned_on: Mapped[date | None]
    extended_to: Mapped[date | None]  # a later last day that the office has given
    version_id: Mapped[int] = mapped_column()

    versions: Mapped[list[ReportVersion]] = relationship(order_by="ReportVersion.number")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def period(self) -> Period:
        """Return its days as they were last saved."""
        return from_row(Period, self)


class ReportVersion(Base):
    """A report as it was sent: its answers, its figures and its document."""

    __tablename__ = "report_version"
    __table_args__ = (UniqueConstraint("report_id", "number"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    report_id: Mapped[int] = mapped_column(ForeignKey("progress_report.id"))
    number: Mapped[int]
    answers: Mapped[dict[str, Any]] = mapped_column(info=holds.typed("Svar i en inskickad rapport"))
    batch_id: Mapped[int] = mapped_column(ForeignKey("figure_batch.id"), unique=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    accepted_at: Mapped[datetime | None]

    batch: Mapped[FigureBatch] = relationship(lazy="joined")
    file_version: Mapped[FileVersion] = relationship()
    disallowed_costs: Mapped[list[DisallowedCost]] = relationship(order_by="DisallowedCost.id")
    corrected_years: Mapped[list[CorrectedYear]] = relationship(order_by="CorrectedYear.year")

    @property
    def refusals(self) -> dict[Line, Refusal]:
        """The office's present statement about its costs."""
        refusals: dict[Line, Refusal] = {}
        for row in self.disallowed_costs:
            if not row.replaced_on:
                ore, reason = refusals.get((row.text, row.year), Refusal(0))
                refusals[row.text, row.year] = Refusal(ore + row.ore, f"{reason} {row.reason}".strip())
        return refusals


class CorrectedYear(Base):
    """A finished year whose costs a version corrects, after later reports have repeated them."""

    __tablename__ = "corrected_year"

    id: Mapped[int] = mapped_column(primary_key=True)
    report_version_id: Mapped[int] = mapped_column(ForeignKey("report_version.id"), index=True)
    year: Mapped[int]
    replaces_number: Mapped[int]  # the last report that had been sent by then


class DisallowedCost(Base):
    """What the office does not accept of one line in a report. 0 says that a cost refused earlier is left out."""

    __tablename__ = "disallowed_cost"
    __table_args__ = (CheckConstraint("ore >= 0", name="not_negative"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    report_version_id: Mapped[int] = mapped_column(ForeignKey("report_version.id"), index=True)
    text: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    year: Mapped[int]
    ore: Mapped[int] = mapped_column(BigInteger)
    reason: Mapped[str] = mapped_column(info=holds.typed("Skäl till att en kostnad inte godtas"))
    made_on: Mapped[date]
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    replaced_on: Mapped[date | None]


append_only(ReportVersion, mutable=("accepted_at",), erasable={"answers": REDACTED})
freeze_once_set(ReportVersion, "accepted_at")
