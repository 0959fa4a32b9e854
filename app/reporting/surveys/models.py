"""Models for surveys. No single answer is stored, only counts (rule ANON)."""

from datetime import date
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.reporting.surveys.domain.counts import count_forms, max_web_answers
from app.reporting.surveys.domain.survey import AskedQuestion, Group, SurveyState

_OWNED = "all, delete-orphan"


class Survey(Base):
    """Questions to some groups in one year."""

    __tablename__ = "survey"
    __table_args__ = (enum_check("state", SurveyState), UniqueConstraint("year", "title"))

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int]
    title: Mapped[str] = mapped_column(info=holds.typed("Rubrik på en enkät"))
    intro: Mapped[str] = mapped_column(default="", info=holds.typed("Inledning till en enkät"))
    last_day: Mapped[date | None]  # to answer on
    state: Mapped[SurveyState] = mapped_column(default=SurveyState.DRAFT)
    # the fields of each Group
    group_list: Mapped[list[Any]] = mapped_column(default=list, info=holds.typed("Grupper i en enkät"))
    # By language: {Swedish text: translation}. A text that is changed has none until it gets one.
    translations: Mapped[dict[str, Any]] = mapped_column(default=dict, info=holds.typed("Översättning av en enkät"))
    version_id: Mapped[int] = mapped_column()

    question_rows: Mapped[list[SurveyQuestion]] = relationship(order_by="SurveyQuestion.place", cascade=_OWNED)
    invitations: Mapped[list[SurveyInvitation]] = relationship(
        order_by="SurveyInvitation.id", back_populates="survey", cascade=_OWNED
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def groups(self) -> dict[str, Group]:
        """Return its groups by their keys."""
        return {group_fields["key"]: Group(**group_fields) for group_fields in self.group_list}

    @property
    def questions(self) -> list[AskedQuestion]:
        """Return its questions, in their order."""
        return [row.question for row in self.question_rows]


class SurveyQuestion(Base):
    """One question to one group. It is fixed once the survey opens."""

    __tablename__ = "survey_question"
    __table_args__ = (UniqueConstraint("survey_id", "key"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    survey_id: Mapped[int] = mapped_column(ForeignKey("survey.id"))
    place: Mapped[int]
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    group: Mapped[str] = mapped_column("group_key", info=holds.NO_TEXT)
    text: Mapped[str] = mapped_column(info=holds.typed("Fråga i en enkät"))
    answers: Mapped[list[Any]] = mapped_column(info=holds.typed("Svarsalternativ i en enkät"))
    positive: Mapped[int]
    indicator: Mapped[int | None]
    help: Mapped[str] = mapped_column(info=holds.typed("Hjälptext i en enkät"))

    @property
    def question(self) -> AskedQuestion:
        """The question as a domain object."""
        answers = tuple(self.answers)
        return AskedQuestion(self.key, self.group, self.text, answers, self.positive, self.indicator, self.help)


class SurveyInvitation(Base):
    """The link of a group, or of a group in one initiative, with the counts of its answers.

    All counts are in this one row: with a row each, PostgreSQL's own stamps on the rows would
    tell which of them the latest answer added to.
    """

    __tablename__ = "survey_invitation"
    __table_args__ = (
        UniqueConstraint("survey_id", "group_key", "name"),
        CheckConstraint("asked >= 0", name="asked_not_negative"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    survey_id: Mapped[int] = mapped_column(ForeignKey("survey.id"))
    group: Mapped[str] = mapped_column("group_key", info=holds.NO_TEXT)
    initiative_id: Mapped[int | None] = mapped_column(ForeignKey("initiative.id", ondelete="SET NULL"), index=True)
    # of the initiative; empty for the whole group
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Insats i en enkät")))
    code: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # the last segment of its URL
    asked: Mapped[int | None]
    # The office's own last number, which sets the ceiling. The initiative's owner cannot change it.
    asked_by_office: Mapped[int | None]
    left_out_on: Mapped[date | None]  # its answers no longer count
    # Its counts with the bundles, kept at the first change after the closing (rule SMALL).
    counts_at_closing: Mapped[dict[str, Any] | None] = mapped_column(deferred=True, info=holds.NO_TEXT)
    counts: Mapped[dict[str, Any]] = mapped_column(default=dict, deferred=True, info=holds.NO_TEXT)
    # Hashes of the latest forms' tickets, to detect a form that is submitted twice.
    marks: Mapped[str] = mapped_column(default="", deferred=True, info=holds.NO_TEXT)

    survey: Mapped[Survey] = relationship(back_populates="invitations")
    bundles: Mapped[list[SurveyBundle]] = relationship(
        order_by="SurveyBundle.number", back_populates="invitation", cascade=_OWNED
    )

    @property
    def max_web_answers(self) -> int:
        return max_web_answers(self.asked_by_office)

    @property
    def paper_forms(self) -> int:
        """The number of forms in its bundles."""
        return sum(count_forms(bundle.counts) for bundle in self.bundles)

    @property
    def label(self) -> str:
        """Return "Personal – Steget fram"."""
        return " – ".join(filter(None, [self.survey.groups[self.group].name, self.name]))


class SurveyBundle(Base):
    """The counts of some paper forms, as the office typed them."""

    __tablename__ = "survey_bundle"
    __table_args__ = (UniqueConstraint("invitation_id", "number"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    invitation_id: Mapped[int] = mapped_column(ForeignKey("survey_invitation.id"))
    number: Mapped[int]
    counts: Mapped[dict[str, Any]] = mapped_column(info=holds.NO_TEXT)
    version_id: Mapped[int] = mapped_column()

    invitation: Mapped[SurveyInvitation] = relationship(back_populates="bundles")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it
