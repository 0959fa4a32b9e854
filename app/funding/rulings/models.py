"""Rows of what the board grants: the frame, decisions with their lines, and letters."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import (
    BigInteger,
    CheckConstraint,
    ColumnElement,
    ForeignKey,
    Index,
    UniqueConstraint,
    exists,
    or_,
    text,
)
from sqlalchemy.orm import Mapped, mapped_column, relationship, synonym

from app.decisions.matters.models import SignedRuling
from app.decisions.public_minutes.models import is_shown
from app.documents.files.models import FileVersion
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.funding.rulings.domain.ruling import Stage
from app.kernel.database import holds, secrecy
from app.kernel.database.append_only import append_only
from app.kernel.database.db import EMPTY_TEXT, Base, enum_check
from app.kernel.database.holds import Stays
from app.meetings.agenda.models import AgendaItem
from app.meetings.minutes.models import Paragraph

_CURRENT = text("stage <> 'superseded'")


class FundFrame(Base):
    """The year's frame for initiatives (rule FRAME)."""

    __tablename__ = "fund_frame"
    __table_args__ = (CheckConstraint("ore >= 0", name="not_negative"),)

    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    id: Mapped[int] = synonym("year")  # by which the log names it
    ore: Mapped[int] = mapped_column(BigInteger)
    source: Mapped[str] = mapped_column(default="", info=holds.typed("Källa för årets ram"))  # "Budget 2017, § 62/2016"
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class ApplicationDecision(Base):
    """What is proposed to the board, or what the board decided, in a form that can be counted.

    A round has one proposal and at most one decision; a decision takes effect when the § is
    attested (rule DEC), which sets ``record_id``. A decision that is revised stays as a superseded
    row with its lines and its letter, and a new row with a ``cause`` takes effect in its round.
    """

    __tablename__ = "application_decision"
    __table_args__ = (
        enum_check("stage", Stage),
        enum_check("kind", DecisionKind),
        Index(
            "uq_application_decision_current",
            "application_id",
            "round",
            "stage",
            unique=True,
            sqlite_where=_CURRENT,
            postgresql_where=_CURRENT,
        ),
        CheckConstraint("stage = 'decision' OR record_id IS NULL", name="only_decisions_take_effect"),
        CheckConstraint("kind <> 'reject' OR reasons <> ''", name="rejection_has_reasons"),  # A5
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    round: Mapped[int]
    stage: Mapped[Stage]
    kind: Mapped[DecisionKind]
    # one a line
    conditions: Mapped[str] = mapped_column(
        default="",
        info=holds.typed(
            "Villkor i ett beslut om en ansökan", stays=Stays.DECISION, once="application_decision.record_id"
        ),
    )
    reasons: Mapped[str] = mapped_column(
        default="",
        info=holds.typed(
            "Skäl i ett beslut om en ansökan", stays=Stays.DECISION, once="application_decision.record_id"
        ),
    )
    # for what, when it is referred back
    refer_to: Mapped[str] = mapped_column(
        default="",
        info=holds.typed(
            "Syfte med en återremiss av en ansökan", stays=Stays.DECISION, once="application_decision.record_id"
        ),
    )
    table_to: Mapped[date | None]  # the meeting that it is tabled to
    ends_on: Mapped[date | None]  # when the board gives another than was asked
    # Only a revision that corrects the applicant, the start or the sum applied for has these. The application follows.
    organisation: Mapped[str] = mapped_column(
        default="",
        server_default=EMPTY_TEXT,
        info=holds.typed("Sökande i ett ändrat beslut", stays=Stays.DECISION, once="application_decision.record_id"),
    )
    starts_on: Mapped[date | None]
    applied: Mapped[dict[str, Any] | None] = mapped_column(info=holds.NO_TEXT)  # öre by year
    meeting_on: Mapped[date | None]  # the meeting whose agenda it is on
    record_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"))
    written_at: Mapped[datetime]
    written_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    # Imported: in effect by minutes from before Klubba. Also one that a budget makes, which ``reasons`` cites.
    moved_in: Mapped[bool] = mapped_column(default=False)
    # Only a revision has these: why it replaced a decision, and the att-satser of its § by then.
    cause: Mapped[str] = mapped_column(
        default="",
        info=holds.typed(
            "Orsak till ett ändrat beslut om en ansökan", stays=Stays.DECISION, once="application_decision.record_id"
        ),
    )
    clauses: Mapped[list[Any] | None] = mapped_column(
        info=holds.typed("Att-satser om en ansökan", stays=Stays.DECISION, once="application_decision.record_id")
    )
    # Only a superseded row has these: the § that carried it, and whether an agreement was signed
    # while it was in effect.
    former_record_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"))
    signed_for: Mapped[bool] = mapped_column(default=False)
    # The application's day of decline, moved here when a revision left no grant to decline.
    declined_on: Mapped[date | None]
    version_id: Mapped[int] = mapped_column()

    application: Mapped[Application] = relationship()
    lines: Mapped[list[GrantLine]] = relationship(
        order_by="GrantLine.year, GrantLine.position", cascade="all, delete-orphan"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class RecordedDecision(Base):
    """An attested § about a case, recorded from the minutes; nothing else decides (rule DEC)."""

    __tablename__ = "recorded_decision"
    __table_args__ = (UniqueConstraint("case_id", "record_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"))
    record_id: Mapped[int] = mapped_column(ForeignKey("record.id"), unique=True)
    round: Mapped[int | None]  # the application's round when it came; None: not on the agenda
    meeting_on: Mapped[date]
    body_name: Mapped[str] = mapped_column(info=holds.kept("Organ som har beslutat", Stays.DECISION))
    paragraph_label: Mapped[str] = mapped_column(info=holds.kept("Paragraf för ett beslut", Stays.DECISION))
    # att-satser without the word "att", as they were attested
    clauses: Mapped[list[Any]] = mapped_column(info=holds.kept("Att-satser i ett beslut", Stays.DECISION))
    recorded_at: Mapped[datetime]


class GrantLine(Base):
    """An amount granted (or proposed) for one budget line in one calendar year.

    Negative when a change reduces an earlier grant; the sum is the current grant.
    """

    __tablename__ = "grant_line"
    __table_args__ = (UniqueConstraint("decision_id", "year", "position"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    decision_id: Mapped[int] = mapped_column(ForeignKey("application_decision.id"))
    year: Mapped[int] = mapped_column(index=True)
    position: Mapped[int]  # the line of the budget; 0 when the whole amount is one line
    # the line in words
    text: Mapped[str] = mapped_column(
        default="",
        info=holds.naming(
            holds.typed(
                "Budgetrad i ett beslut om en ansökan", stays=Stays.DECISION, once="application_decision.record_id"
            )
        ),
    )
    ore: Mapped[int] = mapped_column(BigInteger)


class DecisionLetter(Base):
    """The letter that tells the applicant what was decided."""

    __tablename__ = "decision_letter"

    id: Mapped[int] = mapped_column(primary_key=True)
    decision_id: Mapped[int] = mapped_column(ForeignKey("application_decision.id"), unique=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    sent_at: Mapped[datetime | None]
    sent_to: Mapped[str] = mapped_column(
        default="", info=holds.kept("Mottagare av ett beslutsbrev", Stays.RECIPIENT, personal=True)
    )

    decision: Mapped[ApplicationDecision] = relationship()
    file_version: Mapped[FileVersion] = relationship()


append_only(RecordedDecision)


def _is_reviewed(ground: Any) -> ColumnElement[bool]:
    return or_(is_shown(ground), ground.table == "masking")


# An application is secret with the item that proposes a ruling on it, until the § is signed.
secrecy.link(
    AgendaItem.id,
    Application.id,
    Application.case_id == AgendaItem.case_id,
    AgendaItem.ruling.is_not(None),
    ~exists()
    .where(Paragraph.agenda_item_id == AgendaItem.id, Paragraph.record_id.is_not(None))
    .correlate_except(Paragraph),
)
# A decision in a secret § waits for the review of the minutes. After that, what they mask is left out by its text.
secrecy.link(
    Paragraph.id,
    Application.id,
    Application.case_id == Paragraph.case_id,
    (Application.decision_record_id == Paragraph.record_id)
    | exists()
    .where(ApplicationDecision.application_id == Application.id)
    .where(ApplicationDecision.former_record_id == Paragraph.record_id)
    .correlate_except(ApplicationDecision),
    unless=_is_reviewed,
)
# Likewise with a § that its case was opened from.
secrecy.link(
    SignedRuling.paragraph_id,
    Application.id,
    Application.case_id == SignedRuling.case_id,
    SignedRuling.clause_positions.is_not(None),
    unless=_is_reviewed,
)
