"""The rulings of signed §§, the appeals against decisions, and what the audit of decisions has found."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.association.register.domain.authority import Origin
from app.decisions.matters.domain import AppealCourse, AppealOutcome, FindingKind
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import freeze_once_set
from app.kernel.database.db import Base, enum_check, from_row
from app.kernel.database.holds import Stays
from app.kernel.text.swedish import format_day


class SignedRuling(Base):
    """A ruling of an attested §. Of those applied to a case, the last one is in effect.

    One that is stated waits for a second person. Without ``content`` it says that the § does not
    decide the matter.
    """

    __tablename__ = "signed_ruling"
    __table_args__ = (
        enum_check("origin", Origin),
        CheckConstraint(
            "origin <> 'stated' OR applied_at IS NULL OR "
            "(stated_by_id IS NOT NULL AND confirmed_by_id IS NOT NULL "
            "AND stated_by_id <> confirmed_by_id)",
            name="stated_by_two",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), index=True)
    record_id: Mapped[int] = mapped_column(ForeignKey("record.id"), index=True)
    # None when the case was imported without its minutes.
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id"), index=True)
    origin: Mapped[Origin]
    # a MatterRuling
    content: Mapped[dict[str, Any] | None] = mapped_column(
        JSON(none_as_null=True), info=holds.kept("Beslutets uppgifter", Stays.DECISION)
    )
    # the whole decision, as it reads with this ruling
    clauses: Mapped[list[Any]] = mapped_column(info=holds.kept("Beslutets att-satser", Stays.DECISION))
    stated_at: Mapped[datetime]
    stated_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    stated_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    confirmed_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    confirmed_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    applied_at: Mapped[datetime | None]
    # Only if the case was opened to carry out some att-satser of a § that is not its own (a shared §): their
    # positions in the §, and how many rättelser the § had when they were read.
    clause_positions: Mapped[list[Any] | None] = mapped_column(JSON(none_as_null=True), info=holds.NO_TEXT)
    correction_count: Mapped[int | None]


freeze_once_set(SignedRuling, "applied_at", "case_id", "record_id", "origin", "stated_by_id", "confirmed_by_id")


class EarlierDecision(Base):
    """The file of minutes, a rättelse or a delegated decision that 0.3.0 or earlier stored.

    Those releases let words pass that had no effect, so the audit asks more about them.
    """

    __tablename__ = "earlier_decision"

    id: Mapped[int] = mapped_column(primary_key=True)
    file_version_id: Mapped[int] = mapped_column(unique=True)


class DecisionFinding(Base):
    """A finding as the last check saw it. An open one goes when its cause does; a closed one stays.

    It has no foreign keys: a § that is unlocked may be removed before the next check.
    """

    __tablename__ = "decision_finding"
    __table_args__ = (
        enum_check("kind", FindingKind),
        CheckConstraint("(closed_at IS NULL) = (note = '')", name="closed_with_note"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    kind: Mapped[FindingKind]
    invariant: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    sentence: Mapped[str] = mapped_column(info=holds.typed("Avvikelse i kontrollen av beslut"))
    case_id: Mapped[int | None]
    paragraph_id: Mapped[int | None]
    case_number: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    title: Mapped[str] = mapped_column(info=holds.typed("Ärende i kontrollen av beslut"))
    reference: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§ 5 den 5 januari 2027"; empty when no § is to blame
    found_at: Mapped[datetime]
    closed_at: Mapped[datetime | None]
    closed_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    note: Mapped[str] = mapped_column(default="", info=holds.typed("Anteckning om en avvikelse"))


class RecusalRelease(Base):
    """The office's note that the jäv recorded for a person in a case was a mistake, or has ceased."""

    __tablename__ = "recusal_release"

    id: Mapped[int] = mapped_column(primary_key=True)
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id", ondelete="CASCADE"), index=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    recorded_through: Mapped[date]  # a jäv that is recorded on a later day counts anew
    ceased_on: Mapped[date | None]  # None: a mistake
    reason: Mapped[str] = mapped_column(info=holds.typed("Skäl till att ett jäv inte gäller", personal=True))
    noted_at: Mapped[datetime]
    noted_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)


class Appeal(Base):
    """An appeal (laglighetsprövning) against a signed §, or against a decision between meetings."""

    __tablename__ = "appeal"
    __table_args__ = (
        enum_check("outcome", AppealOutcome),
        CheckConstraint("paragraph_id IS NOT NULL OR record_id IS NOT NULL", name="of_a_decision"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id"))
    # The decision's record and case. A § without a case has neither.
    record_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"))
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), index=True)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    label: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§ 5", "Delegationsbeslut 3/2027"
    decided_on: Mapped[date]
    # The fields of ``AppealCourse``.
    appealed_on: Mapped[date]
    court_case: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "1234-27"; words are refused
    stayed_on: Mapped[date | None]
    stay_lifted_on: Mapped[date | None]
    outcome: Mapped[AppealOutcome]
    final_on: Mapped[date | None]
    remedied_on: Mapped[date | None]
    waiting_matter_id: Mapped[int | None] = mapped_column(ForeignKey("waiting_matter.id", ondelete="SET NULL"))
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def reference(self) -> str:
        return f"{self.label} den {format_day(self.decided_on)}"

    @property
    def course(self) -> AppealCourse:
        return from_row(AppealCourse, self)


secrecy.link(RecusalRelease.case_id, RecusalRelease.id)
secrecy.link(SignedRuling.paragraph_id, SignedRuling.record_id, SignedRuling.clause_positions.is_not(None))
