"""Rows that the applicant writes: answers are one JSON per section, money is rows."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from sqlalchemy import (
    BigInteger,
    CheckConstraint,
    ForeignKey,
    ForeignKeyConstraint,
    Index,
    UniqueConstraint,
    text,
)
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.accounts.models import Person
from app.applications import domain
from app.applications.domain import calls, changing, moving_in, tailoring
from app.applications.domain.form import LATEST_FORM
from app.documents.models import FileVersion
from app.kernel.append_only import append_only
from app.kernel.db import Base, in_enum
from app.registry.domain import DecisionCited
from app.registry.models import Case


def one_at_a_time(name: str, where: str) -> Index:
    """Return an index that lets an application have one row of which a condition is true."""
    one = text(where)
    return Index(name, "application_id", unique=True, sqlite_where=one, postgresql_where=one)


class Call(Base):
    """An open call, or an invitation to those whom the office asks, with its last day."""

    __tablename__ = "application_call"
    __table_args__ = (
        CheckConstraint("title <> ''", name="has_title"),
        CheckConstraint("closes_on IS NULL OR closes_on >= opens_on", name="closes_after_opening"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    title: Mapped[str]
    text: Mapped[str] = mapped_column(default="")  # what can be applied for
    criteria: Mapped[str] = mapped_column(default="")  # what is weighed
    opens_on: Mapped[date]
    closes_on: Mapped[date | None]  # the last day; None: applications are taken all the time
    open_to_all: Mapped[bool]  # on the public page, or only by invitation
    published_at: Mapped[datetime | None]
    own_form: Mapped[dict[str, Any] | None]  # what it asks otherwise than the whole form
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def form(self) -> tailoring.TailoredForm:
        """Return what is asked of those who begin now."""
        return tailoring.read(LATEST_FORM, self.own_form)

    def state_on(self, day: date) -> calls.CallState:
        """Return where the call is on a day."""
        days = calls.CallDays(self.opens_on, self.closes_on, self.published_at is not None)
        return calls.call_state(days, day)


class Application(Base):
    """One application for co-financing, from the first draft to its end."""

    __tablename__ = "application"
    __table_args__ = (
        in_enum("state", domain.ApplicationState),
        in_enum("kind", domain.ApplicationKind),
        in_enum("direction", domain.InitiativeDirection),
        in_enum("outcome", domain.ApplicationOutcome),
        CheckConstraint(
            "state IN ('draft', 'withdrawn') OR case_id IS NOT NULL", name="case_once_submitted"
        ),
        # Rule DEC: an outcome, its § and its day come together, and only then is it decided.
        CheckConstraint(
            "(outcome IS NOT NULL) = (state IN ('decided', 'closed'))", name="decided_has_outcome"
        ),
        CheckConstraint(
            "moved_in OR (outcome IS NULL) = (decision_record_id IS NULL)", name="outcome_has_par"
        ),
        CheckConstraint(
            "moved_in OR (outcome IS NULL) = (decided_on IS NULL)", name="outcome_has_day"
        ),
        CheckConstraint("(outcome IS NULL) = (granted_ore IS NULL)", name="outcome_has_amount"),
        # Rule DEC: only a § that the minutes have sent back to this very case decides.
        ForeignKeyConstraint(
            ["case_id", "decision_record_id"],
            ["recorded_decision.case_id", "recorded_decision.record_id"],
            name="fk_application_attested_paragraph",
        ),
        # Rule PART.
        CheckConstraint(
            "outcome <> 'granted_in_part' OR (granted_ore > 0 AND granted_ore < applied_ore)",
            name="in_part_is_less",
        ),
        CheckConstraint("outcome <> 'granted' OR granted_ore = applied_ore", name="granted_is_all"),
        CheckConstraint("outcome <> 'rejected' OR granted_ore = 0", name="rejected_is_nothing"),
        CheckConstraint("declined_on IS NULL OR state = 'closed'", name="declined_is_closed"),
        CheckConstraint("ends_on IS NULL OR ends_on >= starts_on", name="ends_after_start"),
        Index(None, "state", "id"),
        Index(None, "submitted_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), unique=True)
    call_id: Mapped[int | None] = mapped_column(ForeignKey("application_call.id"), index=True)
    # The application that an extension or a change goes on from.
    extends_id: Mapped[int | None] = mapped_column(ForeignKey("application.id"), index=True)
    form_version: Mapped[int]
    own_form: Mapped[dict[str, Any] | None]  # the call's, as it was when this was begun
    state: Mapped[domain.ApplicationState] = mapped_column(default=domain.ApplicationState.DRAFT)
    # What lists and searches ask for; written from the answers by the same service that saves them.
    name: Mapped[str] = mapped_column(default="")
    organisation: Mapped[str] = mapped_column(default="")
    organisation_number: Mapped[str] = mapped_column(default="")
    kind: Mapped[domain.ApplicationKind] = mapped_column(default=domain.ApplicationKind.NEW)
    direction: Mapped[domain.InitiativeDirection | None]
    starts_on: Mapped[date | None]
    ends_on: Mapped[date | None]
    applied_ore: Mapped[int] = mapped_column(BigInteger, default=0)  # a change may give back
    on_paper: Mapped[bool] = mapped_column(default=False)  # the office writes for the applicant
    created_at: Mapped[datetime]
    submitted_at: Mapped[datetime | None]
    reopened_until: Mapped[date | None]  # the office lets it in after the last day, for a reason
    parties_override: Mapped[str] = mapped_column(default="")  # why one party type is enough (F5)
    reserved: Mapped[bool] = mapped_column(default=False)  # counts as reserved in the frame (FRAME)
    outcome: Mapped[domain.ApplicationOutcome | None]
    granted_ore: Mapped[int | None] = mapped_column(BigInteger)
    paragraph_label: Mapped[str] = mapped_column(default="")
    decided_on: Mapped[date | None]
    decision_record_id: Mapped[int | None]
    # The day that the applicant said no to what was granted; the frame has its room back (FRAME).
    declined_on: Mapped[date | None]
    # No application: it carries a grant from before the move, and has no pages of its own.
    moved_in: Mapped[bool] = mapped_column(default=False)
    version_id: Mapped[int] = mapped_column()

    case: Mapped[Case | None] = relationship()
    call: Mapped[Call | None] = relationship()
    extends: Mapped[Application | None] = relationship(remote_side="Application.id")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def form(self) -> tailoring.TailoredForm:
        """Return the questions that it answers."""
        return tailoring.read(self.form_version, self.own_form)

    @property
    def topic(self) -> changing.Topic | None:
        """Return what it would change, when it is a change with a short form."""
        change = self.form.change
        return change.topic if change else None

    @property
    def applicant(self) -> str:
        """Return who applies: for a change of owner, the one who leaves."""
        change = self.form.change
        return change.before.owner if change else self.organisation

    @property
    def kind_words(self) -> str:
        """Return what is applied for, as closely as it is known."""
        return changing.TOPIC_WORDS[self.topic] if self.topic else domain.KIND_WORDS[self.kind]

    @property
    def direction_words(self) -> str:
        """Return its direction in a word, or nothing."""
        return domain.DIRECTION_WORDS[self.direction] if self.direction else ""

    @property
    def case_number(self) -> str:
        """Return the number of its case; nothing for a draft."""
        return self.case.number if self.case else ""

    @property
    def last_day(self) -> date | None:
        """Return the last day to send it: the call's, unless the office has given another."""
        return self.reopened_until or (self.call.closes_on if self.call else None)

    @property
    def title(self) -> str:
        """Return its name, so that a change is told from the application that it changes."""
        return changing.title_of(self.name, self.topic) or "Ansökan utan namn"

    @property
    def about(self) -> str:
        """Return what headings call it: "Ansökan om förlängning"."""
        return f"Ansökan om {changing.about_words(self.topic)}"

    @property
    def decision_words(self) -> str:
        """Return the decision with its day, which may be unknown of one that was moved in."""
        return moving_in.cited(self.paragraph_label, self.decided_on)

    @property
    def decision_cited(self) -> DecisionCited:
        """Return the decision as the way to it is asked for."""
        earlier_on = self.decided_on if self.moved_in else None
        return DecisionCited(self.decision_record_id or 0, self.paragraph_label, earlier_on)

    @property
    def awaits_agreement(self) -> bool:
        """Say whether it is granted, and neither signed for nor declined."""
        return self.state is domain.ApplicationState.DECIDED and self.outcome in domain.GRANTED


class ApplicationSection(Base):
    """The answers of one page of the form: what is saved, locked and compared as one."""

    __tablename__ = "application_section"
    __table_args__ = (UniqueConstraint("application_id", "key"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    key: Mapped[str]
    content: Mapped[dict[str, Any]]
    saved_at: Mapped[datetime]
    saved_by: Mapped[str]
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class AppliedYear(Base):
    """What is applied for in one calendar year, from the budget's answers; for sums and charts.

    Less than nothing when a change takes from what has been granted for the year.
    """

    __tablename__ = "applied_year"

    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, index=True)
    ore: Mapped[int] = mapped_column(BigInteger)


class ApplicationPlace(Base):
    """A kommun where the initiative takes place, from the answers; for filters and charts."""

    __tablename__ = "application_place"

    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), primary_key=True)
    municipality: Mapped[str] = mapped_column(primary_key=True)


class Collaborator(Base):
    """Somebody on the applicant's side and what she or he may do with this application."""

    __tablename__ = "application_collaborator"
    __table_args__ = (
        in_enum("part", domain.WriterPart),
        UniqueConstraint("application_id", "person_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    part: Mapped[domain.WriterPart]
    added_at: Mapped[datetime]
    added_by: Mapped[str]

    person: Mapped[Person] = relationship()


class SectionComment(Base):
    """A remark between those who write, about one page of the form."""

    __tablename__ = "section_comment"
    __table_args__ = (CheckConstraint("text <> ''", name="has_text"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    key: Mapped[str]  # the section
    text: Mapped[str]
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    written_by: Mapped[str]
    written_at: Mapped[datetime]
    settled_at: Mapped[datetime | None]


class ApplicationFile(Base):
    """An attachment to the application; taking it off keeps the row and the bytes."""

    __tablename__ = "application_file"

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    title: Mapped[str]
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    added_at: Mapped[datetime]
    added_by: Mapped[str]
    removed_at: Mapped[datetime | None]

    file_version: Mapped[FileVersion] = relationship()


class Submission(Base):
    """The application as it was sent: a frozen snapshot with its hash, one per sending."""

    __tablename__ = "application_submission"
    __table_args__ = (
        UniqueConstraint("application_id", "number"),
        CheckConstraint("length(sha256) = 64", name="sha256_whole"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    number: Mapped[int]
    form_version: Mapped[int]
    own_form: Mapped[dict[str, Any] | None]  # an idea answers other questions than what it became
    content: Mapped[dict[str, Any]]  # {"sections": …, "files": [{"title", "sha256", "filename"}]}
    sha256: Mapped[str]  # of the content in canonical JSON
    submitted_at: Mapped[datetime]
    submitted_by: Mapped[str]
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))  # the Word document

    file_version: Mapped[FileVersion] = relationship()

    @property
    def form(self) -> tailoring.TailoredForm:
        """Return the questions that were answered."""
        return tailoring.read(self.form_version, self.own_form)


class SavedView(Base):
    """A person's own choice of filters for the list of applications."""

    __tablename__ = "application_view"
    __table_args__ = (
        UniqueConstraint("person_id", "name"),
        CheckConstraint("name <> ''", name="has_name"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    name: Mapped[str]
    query: Mapped[str]  # the address's query string


append_only(Submission)


class SignUp(Base):
    """Somebody's wish to apply; a login is made when the one-time link is used, never before.

    An address that has a login already leaves a row without a token: it counts for the limits and
    tells nobody anything.
    """

    __tablename__ = "application_sign_up"
    __table_args__ = (
        CheckConstraint("consumed_at IS NULL OR token_hash IS NOT NULL", name="used_by_token"),
        Index(None, "email", "created_at"),
        Index(None, "address", "created_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    call_id: Mapped[int] = mapped_column(ForeignKey("application_call.id"))
    given_name: Mapped[str]
    family_name: Mapped[str]
    email: Mapped[str]  # as it is compared
    address: Mapped[str]  # where the question came from; for the limit
    token_hash: Mapped[str | None] = mapped_column(unique=True)
    created_at: Mapped[datetime]
    expires_at: Mapped[datetime]
    consumed_at: Mapped[datetime | None]  # set on POST only: mail scanners open links by GET

    call: Mapped[Call] = relationship()
