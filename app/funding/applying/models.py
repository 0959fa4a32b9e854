"""Rows of invitations to write, remarks between writers, and their questions to the office."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Application
from app.funding.applying.domain.invitations import InvitationState
from app.kernel.database import holds, points
from app.kernel.database.db import Base, enum_check


class SectionComment(Base):
    """A comment between an application's writers about one page of the form."""

    __tablename__ = "section_comment"
    __table_args__ = (CheckConstraint("text <> ''", name="has_text"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the section
    text: Mapped[str] = mapped_column(info=holds.typed("Kommentar i en ansökan", personal=True))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    written_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    written_at: Mapped[datetime]
    settled_at: Mapped[datetime | None]


class Question(Base):
    """What the applicant's side asks the office about an application, and the answer."""

    __tablename__ = "application_question"
    __table_args__ = (
        CheckConstraint("text <> ''", name="has_text"),
        CheckConstraint("(answered_at IS NULL) = (answer = '')", name="answered_when"),
        CheckConstraint("given_until IS NULL OR answered_at IS NOT NULL", name="given_by_answer"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    text: Mapped[str] = mapped_column(info=holds.typed("Fråga till kansliet", personal=True))
    # An extension is requested up to and including this date.
    wanted_until: Mapped[date | None]
    asked_by_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    asked_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    asked_at: Mapped[datetime]
    answer: Mapped[str] = mapped_column(default="", info=holds.typed("Kansliets svar på en fråga"))
    given_until: Mapped[date | None]  # the new last day
    answered_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    answered_at: Mapped[datetime | None]

    application: Mapped[Application] = relationship()

    @property
    def registered_text(self) -> str:
        """The question as filed in the case: asker, text and any requested deadline."""
        until = f"\n\nDen sökande ber om tid till och med {self.wanted_until}."
        return f"{self.asked_by}:\n\n{self.text}{until if self.wanted_until else ''}"

    @property
    def registered_answer(self) -> str:
        """The answer as filed in the case: author, text and any new deadline."""
        until = f"\n\nNy sista dag: {self.given_until}."
        return f"{self.answered_by}:\n\n{self.answer}{until if self.given_until else ''}"


class ColleagueInvitation(Base):
    """An offer to work on an application. It names no person until it has been accepted."""

    __tablename__ = "application_invitation"
    __table_args__ = (enum_check("part", WriterPart), enum_check("state", InvitationState))

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    # as the inviter typed it
    given_name: Mapped[str] = mapped_column(info=holds.typed("Förnamn i en inbjudan till en ansökan", personal=True))
    family_name: Mapped[str] = mapped_column(info=holds.typed("Efternamn i en inbjudan till en ansökan", personal=True))
    # lower case
    email: Mapped[str] = mapped_column(
        info=holds.corrected("E-postadress i en inbjudan till en ansökan", personal=True)
    )
    part: Mapped[WriterPart]
    state: Mapped[InvitationState] = mapped_column(default=InvitationState.WAITING)
    token_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    invited_by_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    created_at: Mapped[datetime] = mapped_column(index=True)

    application: Mapped[Application] = relationship()
    invited_by: Mapped[Person] = relationship()

    @property
    def name(self) -> str:
        return f"{self.given_name} {self.family_name}".strip()
