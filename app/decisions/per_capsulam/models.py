"""Rows about decisions per capsulam: the frozen question, who answers, and what they answered."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.organisation.domain.bodies import ROLE_WORDS
from app.association.organisation.models import Body
from app.association.register.models import Case, RecordFile
from app.decisions.per_capsulam.domain import FormAnswer, MatterAnswer, PcState, format_label
from app.documents.files.models import FileVersion
from app.kernel.core.actor import Role
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import append_only, freeze_once_set
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation


class PerCapsulamDecision(Base):
    """A question that every regular answers by herself; decided when all have (rule PC)."""

    __tablename__ = "per_capsulam_decision"
    __table_args__ = (
        enum_check("state", PcState),
        CheckConstraint("heading <> ''", name="has_heading"),
        CheckConstraint("(state = 'decided') = (number IS NOT NULL)", name="decided_has_number"),
        CheckConstraint("(number IS NULL) = (decided_on IS NULL)", name="decided_on_a_day"),
        CheckConstraint("(number IS NULL) = (file_version_id IS NULL)", name="decided_has_document"),
        CheckConstraint("(sent_at IS NULL) = (frozen_sha256 IS NULL)", name="sent_is_frozen"),
        CheckConstraint("sent_at IS NOT NULL OR state IN ('draft', 'withdrawn')", name="asked_is_sent"),
        CheckConstraint("(notified_in IS NULL) = (notified_on IS NULL)", name="notified_some_day"),
        UniqueConstraint("year", "number"),
        UniqueConstraint("id", "frozen_sha256"),
        Index(None, "state"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    state: Mapped[PcState] = mapped_column(default=PcState.DRAFT)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), index=True)
    heading: Mapped[str] = mapped_column(
        info=holds.typed(
            "Rubrik på ett beslut per capsulam", stays=Stays.DECISION, once="per_capsulam_decision.sent_at"
        )
    )
    # why it cannot wait for a meeting
    reason: Mapped[str] = mapped_column(
        info=holds.typed(
            "Skäl till ett beslut per capsulam", stays=Stays.DECISION, once="per_capsulam_decision.sent_at"
        )
    )
    background = RichTextAttribute(Notation.SIMPLE, marked="marked_up")
    background_words: Mapped[str] = mapped_column(
        "background",
        default="",
        info=holds.typed(
            "Bakgrund till ett beslut per capsulam", stays=Stays.DECISION, once="per_capsulam_decision.sent_at"
        ),
    )
    background_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    marked_up: Mapped[bool] = mapped_column(default=False)  # signs in the background mean something
    clauses: Mapped[list[str]] = mapped_column(
        JSON,
        info=holds.typed(
            "Att-satser i ett beslut per capsulam", stays=Stays.DECISION, once="per_capsulam_decision.sent_at"
        ),
    )
    # What it proposes on the matter of its case, or else the office's word that it decides none.
    # a MatterRuling
    ruling: Mapped[dict[str, Any] | None] = mapped_column(
        JSON(none_as_null=True),
        info=holds.typed(
            "Uppgifter i ett beslut per capsulam", stays=Stays.DECISION, once="per_capsulam_decision.sent_at"
        ),
    )
    leaves_matter: Mapped[bool] = mapped_column(default=False)
    deadline: Mapped[date]  # the last day to answer
    created_at: Mapped[datetime]
    created_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    sent_at: Mapped[datetime | None]
    # the question with the papers' SHA-256, as one text
    frozen: Mapped[str | None] = mapped_column(info=holds.kept("Utskickad fråga per capsulam", Stays.DECISION))
    frozen_sha256: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    ended_because: Mapped[str] = mapped_column(
        default="", info=holds.typed("Skäl till att ett beslut per capsulam avbröts")
    )
    year: Mapped[int | None]
    number: Mapped[int | None]
    decided_on: Mapped[date | None]
    carried: Mapped[bool | None]
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    notified_in: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)  # "§ 63"
    notified_on: Mapped[date | None]  # the day of the meeting
    version_id: Mapped[int] = mapped_column()

    body: Mapped[Body] = relationship()
    case: Mapped[Case | None] = relationship()
    file_version: Mapped[FileVersion | None] = relationship()
    papers: Mapped[list[PerCapsulamPaper]] = relationship(order_by="PerCapsulamPaper.id")
    voters: Mapped[list[PerCapsulamVoter]] = relationship(order_by="PerCapsulamVoter.id")
    answers: Mapped[list[PerCapsulamAnswer]] = relationship(
        primaryjoin="PerCapsulamAnswer.decision_id == PerCapsulamDecision.id",
        foreign_keys="PerCapsulamAnswer.decision_id",
        order_by="PerCapsulamAnswer.id",
        viewonly=True,
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def label(self) -> str:
        """Return "Per capsulam 2/2026", or what the question is before there is a decision."""
        return format_label(self.number, self.year) if self.number and self.year else "Fråga per capsulam"

    @property
    def holders(self) -> list[PerCapsulamVoter]:
        """The current voter of each place: those who have not been replaced."""
        replaced_ids = {voter.replaces_id for voter in self.voters}
        return [voter for voter in self.voters if voter.id not in replaced_ids]

    @property
    def counted(self) -> list[PerCapsulamAnswer]:
        """The answers of voters who have not been replaced, in order of arrival."""
        holder_ids = {voter.id for voter in self.holders}
        return [answer for answer in self.answers if answer.voter_id in holder_ids]


class PerCapsulamPaper(Base):
    """A paper that goes with the question; its bytes are named by their SHA-256."""

    __tablename__ = "per_capsulam_paper"

    id: Mapped[int] = mapped_column(primary_key=True)
    decision_id: Mapped[int] = mapped_column(ForeignKey("per_capsulam_decision.id"), index=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    title: Mapped[str] = mapped_column(
        info=holds.typed(
            "Namn på ett underlag per capsulam", stays=Stays.DECISION, once="per_capsulam_decision.sent_at"
        )
    )

    file_version: Mapped[FileVersion] = relationship()


class PerCapsulamVoter(Base):
    """Who is asked: the regulars when the question was sent, and who has taken a place since."""

    __tablename__ = "per_capsulam_voter"
    __table_args__ = (
        UniqueConstraint("decision_id", "id"),
        UniqueConstraint("replaces_id"),  # a place is taken over by one
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    decision_id: Mapped[int] = mapped_column(ForeignKey("per_capsulam_decision.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.AWAITED)
    name: Mapped[str] = mapped_column(info=holds.kept("Tillfrågad ledamot", Stays.DECISION, personal=True))
    role: Mapped[str] = mapped_column(info=holds.PERSONAL)  # in words, as printed
    # member organisation
    member: Mapped[str] = mapped_column(info=holds.kept("Medlem som en tillfrågad ledamot företräder", Stays.DECISION))
    leads: Mapped[bool]  # whose vote would have broken a tie on the day when this person was asked
    replaces_id: Mapped[int | None] = mapped_column(ForeignKey("per_capsulam_voter.id"))

    person: Mapped[Person] = relationship()
    replaces: Mapped[PerCapsulamVoter | None] = relationship(remote_side="PerCapsulamVoter.id")

    @property
    def serves(self) -> bool:
        """Say whether this is a substitute who has been called in."""
        return self.role == ROLE_WORDS[Role.SUBSTITUTE]

    @property
    def successor_of(self) -> PerCapsulamVoter | None:
        """Return the regular who had the place before, past a substitute in between."""
        predecessor = self.replaces
        while predecessor is not None and predecessor.serves:
            predecessor = predecessor.replaces
        return predecessor


class PerCapsulamAnswer(Base):
    """What a regular answered, about the form and about the matter; it is never changed."""

    __tablename__ = "per_capsulam_answer"
    __table_args__ = (
        enum_check("form", FormAnswer),
        CheckConstraint("matter IS NULL OR matter IN ('yes', 'no')", name="matter_known"),
        CheckConstraint("form <> 'yes' OR matter IS NOT NULL", name="answers_the_matter"),
        UniqueConstraint("voter_id"),
        # Everybody answers the same frozen question, and only who was asked it.
        ForeignKeyConstraint(
            ["decision_id", "frozen_sha256"], ["per_capsulam_decision.id", "per_capsulam_decision.frozen_sha256"]
        ),
        ForeignKeyConstraint(["decision_id", "voter_id"], ["per_capsulam_voter.decision_id", "per_capsulam_voter.id"]),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    decision_id: Mapped[int] = mapped_column(index=True)
    voter_id: Mapped[int]
    frozen_sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    form: Mapped[FormAnswer]
    matter: Mapped[MatterAnswer | None]
    statement: Mapped[str] = mapped_column(
        default="", info=holds.kept("Ledamots yttrande per capsulam", Stays.DECISION, personal=True)
    )
    answered_at: Mapped[datetime]
    assurance: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "password_totp": how the person showed who it was

    voter: Mapped[PerCapsulamVoter] = relationship(
        primaryjoin="PerCapsulamAnswer.voter_id == PerCapsulamVoter.id",
        foreign_keys="PerCapsulamAnswer.voter_id",
        viewonly=True,
    )


append_only(PerCapsulamVoter)
append_only(PerCapsulamAnswer)
freeze_once_set(
    PerCapsulamDecision,
    "frozen_sha256",
    "frozen",
    "sent_at",
    "heading",
    "reason",
    "background",
    "background_blocks",
    "marked_up",
    "deadline",
    "ruling",
)
freeze_once_set(PerCapsulamDecision, "number", "year", "decided_on", "carried", "file_version_id")

secrecy.link(PerCapsulamDecision.case_id, PerCapsulamDecision.id)
secrecy.link(PerCapsulamDecision.id, PerCapsulamDecision.file_version_id)
secrecy.link(PerCapsulamPaper.decision_id, PerCapsulamPaper.file_version_id)
secrecy.link(
    RecordFile.record_id,
    PerCapsulamDecision.id,
    PerCapsulamDecision.file_version_id == RecordFile.file_version_id,
    only_own_mark=True,
)
