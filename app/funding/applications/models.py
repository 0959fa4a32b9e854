"""An application and its call, with the completions and rounds that decide who has access."""

from collections.abc import Iterable
from datetime import date, datetime, time
from typing import Any

from sqlalchemy import (
    BigInteger,
    CheckConstraint,
    ForeignKey,
    ForeignKeyConstraint,
    Index,
    UniqueConstraint,
    false,
    text,
)
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body, MemberOrganisation
from app.association.register.domain.matters import DecisionCited
from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.funding.applications.domain import call_form, calls, grant_changes, opinions
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.answers import read_signatory
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.calls import CallDays, CallState
from app.funding.applications.domain.form import BUDGET, LATEST_FORM
from app.funding.applications.domain.group_amounts import Share
from app.funding.applications.domain.opinions import CountedOpinion, Tally
from app.funding.applications.domain.states import (
    DIRECTION_WORDS,
    GRANTED,
    KIND_WORDS,
    ApplicationKind,
    ApplicationOutcome,
    ApplicationState,
    CompletionState,
    InitiativeDirection,
    OpinionState,
    Stance,
    cite_decision,
)
from app.kernel.core import clock
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import REDACTED, append_only, freeze_once_set
from app.kernel.database.db import Base, enum_check
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation
from app.kernel.text.swedish import format_day


def unique_per_application(name: str, where: str) -> Index:
    """Build a partial unique index: one row per application may match the condition."""
    condition = text(where)
    return Index(name, "application_id", unique=True, sqlite_where=condition, postgresql_where=condition)


class Call(Base):
    """A call for applications, public or by invitation, with its closing date."""

    __tablename__ = "application_call"
    __table_args__ = (
        CheckConstraint("title <> ''", name="has_title"),
        CheckConstraint("closes_on IS NULL OR closes_on >= opens_on", name="closes_after_opening"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    title: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Rubrik på en utlysning")))
    text = RichTextAttribute(Notation.PASTED)  # what can be applied for
    text_words: Mapped[str] = mapped_column("text", default="", info=holds.typed("Text i en utlysning"))
    text_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    criteria = RichTextAttribute(Notation.PASTED)  # what is weighed
    criteria_words: Mapped[str] = mapped_column(
        "criteria", default="", info=holds.typed("Bedömningsgrunder i en utlysning")
    )
    criteria_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    opens_on: Mapped[date]
    closes_on: Mapped[date | None]  # the last day; None: applications are taken all the time
    open_to_all: Mapped[bool]  # on the public page, or only by invitation
    published_at: Mapped[datetime | None]
    is_called_off: Mapped[bool] = mapped_column(default=False)
    criteria_changed_on: Mapped[date | None]  # the latest change
    # Its customisations of the full form.
    own_form: Mapped[dict[str, Any] | None] = mapped_column(info=holds.typed("Egna frågor i en utlysning"))
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def form(self) -> call_form.TailoredForm:
        """The form that applications begun now will get."""
        return call_form.deserialize_form(LATEST_FORM, self.own_form)

    def state_on(self, day: date) -> CallState:
        """Return the call's state on a date."""
        days = CallDays(self.opens_on, self.closes_on, self.published_at is not None, self.is_called_off)
        return calls.compute_call_state(days, day)

    @property
    def terms(self) -> calls.CallTerms:
        return calls.CallTerms(self.text.words, self.criteria.words, self.opens_on, self.closes_on, self.is_called_off)


class Application(Base):
    """One application for co-financing, from the first draft to its end."""

    __tablename__ = "application"
    __table_args__ = (
        enum_check("state", ApplicationState),
        enum_check("kind", ApplicationKind),
        enum_check("direction", InitiativeDirection),
        enum_check("outcome", ApplicationOutcome),
        CheckConstraint("state IN ('draft', 'withdrawn') OR case_id IS NOT NULL", name="case_once_submitted"),
        # Rule DEC: an outcome, its § and its day come together, and only then is it decided.
        CheckConstraint("(outcome IS NOT NULL) = (state IN ('decided', 'closed'))", name="decided_has_outcome"),
        CheckConstraint("moved_in OR (outcome IS NULL) = (decision_record_id IS NULL)", name="outcome_has_par"),
        CheckConstraint("moved_in OR (outcome IS NULL) = (decided_on IS NULL)", name="outcome_has_day"),
        CheckConstraint("(outcome IS NULL) = (granted_ore IS NULL)", name="outcome_has_amount"),
        # Rule DEC: only a § that the minutes have sent back to this very case decides.
        ForeignKeyConstraint(
            ["case_id", "decision_record_id"],
            ["recorded_decision.case_id", "recorded_decision.record_id"],
            name="fk_application_attested_paragraph",
        ),
        # Rule PART.
        CheckConstraint(
            "outcome <> 'granted_in_part' OR (granted_ore > 0 AND granted_ore < applied_ore)", name="in_part_is_less"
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
    # The application that an extension or a change continues.
    extends_id: Mapped[int | None] = mapped_column(ForeignKey("application.id"), index=True)
    # The application that holds the grant's collaborators and contacts, which an extension or a change does not copy.
    people_from_id: Mapped[int | None] = mapped_column(ForeignKey("application.id"), index=True)
    # A new owner's first day, and whether the change is signed but that day has not come. Earlier releases had no day.
    owner_from: Mapped[date | None]
    awaits_takeover: Mapped[bool] = mapped_column(default=False, server_default=false())
    form_version: Mapped[int]
    # the call's, as it was when this was begun
    own_form: Mapped[dict[str, Any] | None] = mapped_column(info=holds.typed("Utlysningens frågor i en ansökan"))
    # The call's, as they were when this was sent. Null in a draft, and where they are not known.
    criteria = RichTextAttribute(Notation.PASTED)
    criteria_words: Mapped[str | None] = mapped_column(
        "criteria", info=holds.typed("Utlysningens bedömningskriterier i en ansökan")
    )
    criteria_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    state: Mapped[ApplicationState] = mapped_column(default=ApplicationState.DRAFT)
    # What lists and searches ask for; written from the answers by the same service that saves them.
    name: Mapped[str] = mapped_column(default="", info=holds.naming(holds.typed("Namn på en ansökan")))
    organisation: Mapped[str] = mapped_column(default="", info=holds.typed("Sökande organisation"))
    organisation_number: Mapped[str] = mapped_column(default="", info=holds.corrected("Sökandens organisationsnummer"))
    kind: Mapped[ApplicationKind] = mapped_column(default=ApplicationKind.NEW)
    direction: Mapped[InitiativeDirection | None]
    starts_on: Mapped[date | None]
    ends_on: Mapped[date | None]
    applied_ore: Mapped[int] = mapped_column(BigInteger, default=0)  # a change may give back
    on_paper: Mapped[bool] = mapped_column(default=False)  # the office writes for the applicant
    # Nobody has applied: the board has taken up the change or the grant itself. It has no submission and no file.
    is_board_initiated: Mapped[bool] = mapped_column(default=False, server_default=false())
    created_at: Mapped[datetime]
    # For the limits on drafts. No foreign key: an unused login is deleted with its drafts.
    begun_by_user_id: Mapped[int | None] = mapped_column(index=True)
    submitted_at: Mapped[datetime | None]
    reopened_until: Mapped[date | None]  # the office lets it in after the last day, for a reason
    # why one party type is enough (F5)
    parties_override: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl till att en part räcker"))
    reserved: Mapped[bool] = mapped_column(default=False)  # counts as reserved in the frame (FRAME)
    outcome: Mapped[ApplicationOutcome | None]
    granted_ore: Mapped[int | None] = mapped_column(BigInteger)
    paragraph_label: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    decided_on: Mapped[date | None]
    decision_record_id: Mapped[int | None]
    # A body that decides it on the board's delegation.
    delegated_body_id: Mapped[int | None] = mapped_column(ForeignKey("body.id"))
    # When the applicant declined the grant; the money returns to the frame (FRAME).
    declined_on: Mapped[date | None]
    # The office has chosen that this change applies when its decision letter is sent, without a new agreement.
    letter_suffices: Mapped[bool] = mapped_column(default=False, server_default=false())
    # A placeholder for an imported grant; it has no pages of its own.
    moved_in: Mapped[bool] = mapped_column(default=False)
    # The office has edited the proposal, or its agenda item's background, and the source has changed since.
    has_unchecked_proposal: Mapped[bool] = mapped_column(default=False, server_default=false())
    has_unchecked_background: Mapped[bool] = mapped_column(default=False, server_default=false())
    version_id: Mapped[int] = mapped_column()

    case: Mapped[Case | None] = relationship()
    call: Mapped[Call | None] = relationship()
    extends: Mapped[Application | None] = relationship(remote_side="Application.id", foreign_keys=extends_id)
    submissions: Mapped[list[Submission]] = relationship(order_by="Submission.number", viewonly=True)

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    def follow_signatory(self, named: str) -> str:
        """Return the applicant's signatory for an agreement that names this one. A copy of an answer follows it."""
        stated = [read_signatory(version.content["sections"]) for version in self.submissions]
        return stated[-1] if named in stated else named

    @property
    def former_names(self) -> list[str]:
        """The other names that submitted versions have given the initiative."""
        names = (version.content["sections"].get("initiative", {}).get("name") for version in self.submissions)
        return [name for name in dict.fromkeys(names) if name and name != self.name]

    @property
    def form(self) -> call_form.TailoredForm:
        """The tailored form whose questions this application answers."""
        return call_form.deserialize_form(self.form_version, self.own_form)

    @property
    def topic(self) -> grant_changes.Topic | None:
        """The topic of a short-form change; None for any other application."""
        change = self.form.change
        return change.topic if change else None

    @property
    def adds_time(self) -> bool:
        """Whether it is a short-form change with a later end date. ``queries.ADDS_TIME`` is the same in SQL."""
        change = self.form.change
        return bool(change and self.ends_on and self.ends_on > change.before.ends_on)

    @property
    def is_received_file(self) -> bool:
        """Whether a file that the office received is the application. The answers are then only the office's notes."""
        return self.on_paper and self.form.start is call_form.FormPreset.FILE

    @property
    def has_registered_facts(self) -> bool:
        """Whether its answers are those of the office's one-page registration."""
        is_supported = self.extends_id is None or (self.form.change is not None and self.form.change.has_amounts)
        return self.is_received_file and is_supported and not self.is_board_initiated

    @property
    def begun_on(self) -> date:
        """One that the office registers has arrived before its row is created."""
        return clock.local_date(min(self.created_at, self.submitted_at or self.created_at))

    @property
    def applicant(self) -> str:
        """The applying organisation; for a change of owner, the outgoing one."""
        change = self.form.change
        return change.before.owner if change else self.organisation

    @property
    def kind_words(self) -> str:
        """The Swedish label of the change's topic, or else of the application's kind."""
        return (
            grant_changes.get_topic_words(self.topic, adds_time=self.adds_time) if self.topic else KIND_WORDS[self.kind]
        )

    @property
    def direction_words(self) -> str:
        """The Swedish label of the direction; empty when it is not set."""
        return DIRECTION_WORDS[self.direction] if self.direction else ""

    @property
    def case_number(self) -> str:
        """Return the number of its case; nothing for a draft."""
        return self.case.number if self.case else ""

    @property
    def last_day(self) -> date | None:
        """Return the last day to send it: the call's, unless the office has given a later one."""
        return calls.compute_last_day(self.call.closes_on, self.reopened_until) if self.call else self.reopened_until

    @property
    def is_called_off(self) -> bool:
        return self.call is not None and self.call.is_called_off

    @property
    def criteria_status(self) -> calls.CriteriaStatus:
        """How the criteria that it was sent under compare with its call's today."""
        if self.call is None or self.submitted_at is None:
            return calls.CriteriaStatus.SAME
        own_criteria = None if self.criteria_words is None else self.criteria.words
        return calls.compare_criteria(own_criteria, self.call.criteria.words)

    @property
    def criteria_note(self) -> str:
        return calls.CRITERIA_SENTENCES.get(self.criteria_status, "")

    @property
    def title(self) -> str:
        """The name, with a change's topic added to distinguish it from the original."""
        return grant_changes.format_title(self.name, self.topic, adds_time=self.adds_time) or "Ansökan utan namn"

    @property
    def about(self) -> str:
        """The Swedish heading for its subject, such as "Ansökan om förlängning"."""
        return grant_changes.format_subject(self.topic, is_board_initiated=self.is_board_initiated)

    @property
    def noun(self) -> str:
        """What a Swedish sentence calls it."""
        return "förslaget" if self.is_board_initiated else "ansökan"

    @property
    def heading(self) -> str:
        """The heading that its case and its agenda item are given."""
        return f"{self.about}, {self.name}"

    @property
    def decision_words(self) -> str:
        """The decision's § and date; an imported decision may lack its date."""
        return cite_decision(self.paragraph_label, self.decided_on)

    @property
    def decision_cited(self) -> DecisionCited:
        """The reference used to look up a link to the decision."""
        earlier_on = self.decided_on if self.moved_in else None
        return DecisionCited(self.decision_record_id or 0, self.paragraph_label, earlier_on)

    @property
    def people_id(self) -> int:
        """The application that its collaborators are stored with. ``queries.PEOPLE_ID`` is the same in SQL."""
        return self.people_from_id or self.id

    @property
    def is_office_proposal(self) -> bool:
        """Whether nobody has applied and nothing is decided. The owner's side then neither sees it nor hears of it."""
        return self.is_board_initiated and self.outcome is None

    @property
    def names_successor(self) -> bool:
        """Whether it is an unsigned change of owner: it names the new owner, and has the old one's people."""
        return self.topic is grant_changes.Topic.OWNER and self.people_from_id is not None

    @property
    def awaits_agreement(self) -> bool:
        """Say whether it is granted, and neither signed for nor declined."""
        return self.state is ApplicationState.DECIDED and self.outcome in GRANTED


class EarlierCall(Base):
    """A call's terms as they were before a change that concerned this application."""

    __tablename__ = "earlier_call"

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    changed_on: Mapped[date]
    purpose: Mapped[str] = mapped_column(info=holds.typed("Tidigare text i en utlysning"))
    criteria: Mapped[str] = mapped_column(info=holds.typed("Tidigare bedömningskriterier i en utlysning"))
    opens_on: Mapped[date]
    closes_on: Mapped[date | None]
    is_called_off: Mapped[bool]
    # They have been told of the change, or need not be.
    is_settled: Mapped[bool] = mapped_column(default=False)

    application: Mapped[Application] = relationship()

    @property
    def terms(self) -> calls.CallTerms:
        return calls.CallTerms(self.purpose, self.criteria, self.opens_on, self.closes_on, self.is_called_off)


class ApplicationSection(Base):
    """The answers of one page of the form: what is saved, locked and compared as one."""

    __tablename__ = "application_section"
    __table_args__ = (UniqueConstraint("application_id", "key"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    content: Mapped[dict[str, Any]] = mapped_column(info=holds.typed("Svar i en ansökan", personal=True))
    saved_at: Mapped[datetime]
    saved_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class AppliedYear(Base):
    """The amount applied for in one calendar year, from the budget; for sums and charts.

    Negative when a change reduces what has been granted for the year.
    """

    __tablename__ = "applied_year"

    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, index=True)
    ore: Mapped[int] = mapped_column(BigInteger)


class ApplicationPlace(Base):
    """A kommun where the initiative takes place, from the answers; for filters and charts."""

    __tablename__ = "application_place"

    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), primary_key=True)
    municipality: Mapped[str] = mapped_column(primary_key=True, info=holds.corrected("Kommun i en ansökan"))


class Collaborator(Base):
    """Somebody on the applicant's side and what she or he may do with this application."""

    __tablename__ = "application_collaborator"
    __table_args__ = (enum_check("part", WriterPart), UniqueConstraint("application_id", "person_id"))

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True, info=points.OFFICE)
    part: Mapped[WriterPart]
    added_at: Mapped[datetime]
    added_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)

    person: Mapped[Person] = relationship()


class FormerCollaborator(Base):
    """Somebody who left an application or was removed from it, and when that last happened."""

    __tablename__ = "former_collaborator"

    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True, info=points.HISTORY)
    removed_at: Mapped[datetime]


class ApplicationFile(Base):
    """An attachment to the application; the row stays when it is removed."""

    __tablename__ = "application_file"

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)
    title: Mapped[str] = mapped_column(info=holds.typed("Namn på en bilaga till en ansökan"))
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    added_at: Mapped[datetime]
    added_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    removed_at: Mapped[datetime | None]

    file_version: Mapped[FileVersion] = relationship()
    detachment: Mapped[DetachedAttachment | None] = relationship(cascade="all, delete-orphan", passive_deletes=True)


class DetachedAttachment(Base):
    """An attachment that the office has taken off the application, also where a submission lists it."""

    __tablename__ = "detached_attachment"

    application_file_id: Mapped[int] = mapped_column(
        ForeignKey("application_file.id", ondelete="CASCADE"), primary_key=True
    )
    was_removed: Mapped[bool]  # by the applicant, in a completion that was not yet sent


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
    # an idea answers other questions than what it became
    own_form: Mapped[dict[str, Any] | None] = mapped_column(
        info=holds.typed("Utlysningens frågor i en inskickad ansökan")
    )
    # {"sections": …, "files": [{"title", "sha256", "filename"}]}. A version that the office has typed also has
    # "received_on" (a completion) or "correction": {"is_known_to_groups"}.
    content: Mapped[dict[str, Any]] = mapped_column(info=holds.typed("Svar i en inskickad ansökan", personal=True))
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # of the content in canonical JSON
    submitted_at: Mapped[datetime]
    submitted_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))  # the Word document

    file_version: Mapped[FileVersion] = relationship()

    @property
    def form(self) -> call_form.TailoredForm:
        """The tailored form as it was when this submission was sent."""
        return call_form.deserialize_form(self.form_version, self.own_form)

    @property
    def is_correction(self) -> bool:
        return "correction" in self.content

    @property
    def is_known_to_groups(self) -> bool:
        """Whether it only corrects the office's notes to what the groups had already read in the file."""
        return self.is_correction and bool(self.content["correction"]["is_known_to_groups"])

    @property
    def arrived_on(self) -> date:
        day = self.content.get("received_on")
        return date.fromisoformat(day) if day else clock.local_date(self.submitted_at)

    @property
    def applied_years(self) -> dict[int, int]:
        """The öre that this version asks for, without the years that it asks nothing for."""
        answers = self.content["sections"]
        if change := self.form.change:
            years = grant_changes.sum_applied_by_year(change, answers)
        else:
            years = dict(read_budget(answers.get(BUDGET)).applied)
        return {year: ore for year, ore in sorted(years.items()) if ore}

    @property
    def applied_ore(self) -> int:
        return sum(self.applied_years.values())


append_only(Submission, erasable={"own_form": REDACTED, "content": REDACTED})


class CompletionRequest(Base):
    """What the office asks the applicant to complete, and by when; one at a time."""

    __tablename__ = "completion_request"
    __table_args__ = (
        enum_check("state", CompletionState),
        UniqueConstraint("application_id", "number"),
        CheckConstraint("(state = 'answered') = (answered_at IS NOT NULL)", name="answered_when"),
        CheckConstraint("(answered_at IS NULL) = (answer_number IS NULL)", name="answered_by"),
        CheckConstraint("answer_number > before_number", name="answer_is_later"),
        CheckConstraint("read_at IS NULL OR state = 'answered'", name="read_once_answered"),
        unique_per_application("uq_completion_request_open", "state = 'open'"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    number: Mapped[int]
    state: Mapped[CompletionState] = mapped_column(default=CompletionState.OPEN)
    due_on: Mapped[date]
    message = RichTextAttribute(Notation.PASTED, shown_as_typed=True)
    message_words: Mapped[str] = mapped_column(
        "message", default="", info=holds.typed("Meddelande i en begäran om komplettering")
    )
    message_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    sent_at: Mapped[datetime]
    sent_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    answered_at: Mapped[datetime | None]
    read_at: Mapped[datetime | None]  # when the office had looked at what was changed
    before_number: Mapped[int]  # the submission that was asked about
    answer_number: Mapped[int | None]  # the submission that answers
    is_answered_by_mail: Mapped[bool | None]  # as the office has recorded; None otherwise
    # what the applicant said beside it
    answer_text: Mapped[str] = mapped_column(default="", info=holds.typed("Svar på en begäran om komplettering"))
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))

    application: Mapped[Application] = relationship()
    file_version: Mapped[FileVersion | None] = relationship()
    points: Mapped[list[CompletionPoint]] = relationship(order_by="CompletionPoint.position")


class CompletionPoint(Base):
    """One thing to complete: which page of the form, what is missing and why."""

    __tablename__ = "completion_point"
    __table_args__ = (UniqueConstraint("request_id", "position"), CheckConstraint("text <> ''", name="has_text"))

    id: Mapped[int] = mapped_column(primary_key=True)
    request_id: Mapped[int] = mapped_column(ForeignKey("completion_request.id"))
    position: Mapped[int]
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # the section
    text = RichTextAttribute(Notation.PASTED, shown_as_typed=True)
    text_words: Mapped[str] = mapped_column("text", info=holds.typed("Punkt i en begäran om komplettering"))
    text_blocks: Mapped[dict[str, Any] | None] = blocks_column()


class GroupMeeting(Base):
    """A preparatory group's meeting, with its notes and report. One that the board holds is a medlemssamråd."""

    __tablename__ = "group_meeting"
    __table_args__ = (UniqueConstraint("body_id", "held_on"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    held_on: Mapped[date]
    place: Mapped[str] = mapped_column(default="", info=holds.typed("Plats för en beredningsgrupps möte"))
    # one name a line
    present: Mapped[str] = mapped_column(default="", info=holds.typed("Närvarande på en beredningsgrupps möte"))
    # one name a line
    absent: Mapped[str] = mapped_column(default="", info=holds.typed("Frånvarande på en beredningsgrupps möte"))
    other_points = RichTextAttribute(Notation.PASTED, shown_as_typed=True)
    other_points_words: Mapped[str] = mapped_column(
        "other_points", default="", info=holds.typed("Övriga frågor på en beredningsgrupps möte")
    )
    other_points_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    version_id: Mapped[int] = mapped_column()
    starts_at: Mapped[time | None]
    ends_at: Mapped[time | None]
    digital_link: Mapped[str] = mapped_column(default="", info=holds.typed("Länk till en grupps möte"))
    is_cancelled: Mapped[bool] = mapped_column(default=False, server_default=false())
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), index=True)
    calendar_uid: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    calendar_sequence: Mapped[int] = mapped_column(default=0, server_default="0")  # 0 until it is summoned
    is_summoned_elsewhere: Mapped[bool] = mapped_column(default=False, server_default=false())  # not through Klubba
    calendar_organiser: Mapped[str] = mapped_column(
        default="", info=holds.kept("Avsändare av en grupps kalenderinbjudan", holds.Stays.RECIPIENT)
    )

    body: Mapped[Body] = relationship()
    case: Mapped[Case | None] = relationship()
    file_version: Mapped[FileVersion | None] = relationship()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def is_consultation(self) -> bool:
        return self.body.kind is BodyKind.BOARD

    @property
    def name(self) -> str:
        return "Medlemssamråd" if self.is_consultation else self.body.name

    @property
    def case_number(self) -> str:
        return self.case.number if self.case else ""

    @property
    def is_summons_due(self) -> bool:
        """Whether it is still to come, and the group is still to be summoned through Klubba."""
        is_handled = self.calendar_sequence or self.is_summoned_elsewhere or self.is_cancelled
        return self.held_on > clock.today() and not is_handled

    @property
    def hours(self) -> str:
        return f"kl. {self.starts_at:%H.%M}–{self.ends_at:%H.%M}" if self.starts_at else ""

    @property
    def when(self) -> str:
        day = format_day(self.held_on, "EEEE 'den' d MMMM y")
        return f"{day} {self.hours}".strip()


class PositionYear(Base):
    """What a group would give an application in one calendar year, as it was entered at its meeting."""

    __tablename__ = "position_year"
    __table_args__ = (CheckConstraint("ore >= 0", name="amount_not_negative"),)

    preparation_id: Mapped[int] = mapped_column(ForeignKey("preparation.id"), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    ore: Mapped[int] = mapped_column(BigInteger)


class Preparation(Base):
    """One round in a preparatory group: opinions by organisation, then the group's position."""

    __tablename__ = "preparation"
    __table_args__ = (
        enum_check("position", Stance),
        enum_check("chosen_stance", Stance),
        UniqueConstraint("application_id", "number"),
        CheckConstraint("(position IS NULL) = (position_at IS NULL)", name="position_when"),
        CheckConstraint(
            "(position_ore IS NOT NULL) = (position IS NOT NULL AND position = 'grant_in_part')", name="amount_in_part"
        ),
        CheckConstraint("position_ore IS NULL OR position_ore > 0", name="amount_positive"),
        unique_per_application("uq_preparation_open", "closed_at IS NULL"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"))
    number: Mapped[int]  # the round; a case that is referred back gets a new one
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    meeting_id: Mapped[int | None] = mapped_column(ForeignKey("group_meeting.id"), index=True)
    due_on: Mapped[date | None]  # the last day for opinions
    is_due_day_untold: Mapped[bool] = mapped_column(
        default=False, server_default=false()
    )  # changed since they were asked
    awaits_summons: Mapped[bool] = mapped_column(default=False, server_default=false())  # nobody has been asked yet
    has_lost_meeting: Mapped[bool] = mapped_column(default=False, server_default=false())  # until the office replans
    meeting_only: Mapped[bool] = mapped_column(default=False)  # nobody is asked for an opinion
    assigned_at: Mapped[datetime]
    notes = RichTextAttribute(Notation.PASTED)  # what was said in the group's meeting
    notes_words: Mapped[str] = mapped_column("notes", default="", info=holds.typed("Anteckningar från beredningen"))
    notes_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    position: Mapped[Stance | None]
    position_ore: Mapped[int | None] = mapped_column(BigInteger)
    position_text = RichTextAttribute(Notation.PASTED, shown_as_typed=True)
    position_text_words: Mapped[str] = mapped_column(
        "position_text", default="", info=holds.typed("Beredningsgruppens ställningstagande")
    )
    position_text_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    position_at: Mapped[datetime | None]
    chosen_stance: Mapped[Stance | None]  # with position_years, what the position follows from
    closed_at: Mapped[datetime | None]
    version_id: Mapped[int] = mapped_column()

    application: Mapped[Application] = relationship()
    body: Mapped[Body] = relationship()
    meeting: Mapped[GroupMeeting | None] = relationship()
    opinions: Mapped[list[Opinion]] = relationship(
        primaryjoin="and_(Preparation.id == Opinion.preparation_id, Opinion.replaced_at.is_(None))",
        order_by="Opinion.position, Opinion.id",
    )
    position_years: Mapped[list[PositionYear]] = relationship(
        order_by="PositionYear.year", cascade="all, delete-orphan"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def group(self) -> str:
        """Return the name of the group."""
        return self.body.name

    @property
    def meets_on(self) -> date | None:
        """Return the day of the group's meeting, when it is known."""
        return self.meeting.held_on if self.meeting else None

    @property
    def share(self) -> Share:
        """What was entered at the meeting; a draft until there is a position."""
        return Share({row.year: row.ore for row in self.position_years}, self.chosen_stance)

    @property
    def reasons(self) -> str:
        """The reasons for the position; empty while they are only the office's draft."""
        return self.position_text if self.position else ""

    @property
    def opinion_givers(self) -> list[str]:
        return [opinion.given_by for opinion in self.opinions if opinion.state is OpinionState.SENT]

    @property
    def stance_counts(self) -> str:
        """The opinions in a line: "2 tillstyrker, 1 delvis, 1 jäv"."""
        return opinions.describe_stances(self._voices, expects_more=self.expects_opinions)

    @property
    def _voices(self) -> list[CountedOpinion]:
        return [CountedOpinion(opinion.state, opinion.stance, opinion.ore) for opinion in self.opinions]

    @property
    def tally(self) -> Tally:
        """Return the opinions counted."""
        return opinions.tally_opinions(self._voices)

    @property
    def expects_opinions(self) -> bool:
        """Whether a member organisation that has not answered counts as missing."""
        return not self.meeting_only and (self.position is None or self.tally.answered > 0)

    @property
    def listed_opinions(self) -> list[Opinion]:
        """The opinions to display; unanswered ones are included only while expected."""
        if self.expects_opinions:
            return self.opinions
        return [row for row in self.opinions if row.state is not OpinionState.OPEN]

    @property
    def summary(self) -> str:
        """A Swedish phrase on the opinions: the tally, or that none were asked for."""
        if self.expects_opinions:
            return self.tally.summary
        return "lämnade utan begäran" if self.tally.answered else "inga skriftliga yttranden"

    @property
    def proposed(self) -> tuple[Stance | None, int | None]:
        """The stance and öre that most sent opinions support, or (None, None)."""
        return opinions.propose_position(self._voices)

    @property
    def earlier_version(self) -> Submission | None:
        """The version that the group had, if the application has changed since.

        That is the last one sent both by the day of the meeting and before the position was entered: the office
        may enter a position days later. A meeting before the registration had the first version.
        """
        if not self.application.submissions:
            return None
        seen, *completed = self.application.submissions
        for version in completed:
            is_after_position = self.position_at and version.submitted_at > self.position_at
            is_after_meeting = self.meets_on and clock.local_date(version.submitted_at) > self.meets_on
            if (is_after_position or is_after_meeting) and not version.is_known_to_groups:
                break
            seen = version
        return None if seen.sha256 == self.application.submissions[-1].sha256 else seen

    @property
    def seen_ore(self) -> int:
        """The amount applied for in the version that the group had."""
        return (self.earlier_version or self.application).applied_ore

    @property
    def seen_answers(self) -> dict[str, Any]:
        if not self.application.submissions:
            return {}
        version = self.earlier_version or self.application.submissions[-1]
        return dict(version.content["sections"])

    @property
    def awaits_board(self) -> bool:
        """Whether it has ended with a position, on an application that the board has yet to decide."""
        states = (ApplicationState.READY_FOR_BOARD, ApplicationState.ON_AGENDA)
        return self.position is not None and not self.open and self.application.state in states

    @property
    def is_outdated(self) -> bool:
        """Whether the group has taken a position on a version that is no longer the application."""
        return self.position is not None and self.earlier_version is not None

    @property
    def sentence(self) -> str:
        """The group's position in Swedish, which never claims a version that the group has not seen."""
        if self.position and self.is_outdated:
            position = opinions.describe_past_position(self.group, self.position, self.position_ore, self.seen_ore)
            return f"{position} {self.describe_unseen_version()}"
        return opinions.describe_position(self.group, self.position, self.position_ore)

    def describe_unseen_version(self) -> str:
        seen = self.earlier_version
        unseen = [version for version in self.application.submissions if seen and version.number > seen.number]
        subject = "det rättade beloppet" if all(each.is_correction for each in unseen) else "den kompletterade ansökan"
        return f"{self.group} har inte tagit ställning till {subject}."

    def describe_early_opinions(self, completions: Iterable[CompletionRequest]) -> str:
        """Say which opinions were given before the latest completion, or correction of the file or the amount."""
        verbs = {row.answered_at: "kompletterades" for row in completions if row.answered_at}
        for version in self.application.submissions if self.application.is_received_file else ():
            if "received_on" in version.content:  # a completion may come without a request
                verbs[version.submitted_at] = "kompletterades"
            elif version.is_correction and not version.is_known_to_groups:
                verbs[version.submitted_at] = "rättades"
        if not verbs:
            return ""
        changed_at = max(verbs)
        sent = [row for row in self.opinions if row.state is OpinionState.SENT]
        early = [row.organisation for row in sent if row.was_given_before(changed_at)]
        return opinions.describe_early_opinions(early, clock.local_date(changed_at), verbs[changed_at])

    @property
    def by_when(self) -> date | None:
        """Return the last day for opinions, or else the day of the group's meeting."""
        return self.due_on or self.meets_on

    @property
    def open(self) -> bool:
        """Whether the round is still open."""
        return self.closed_at is None

    @property
    def is_in_progress(self) -> bool:
        """Whether the group is preparing the application. A withdrawal leaves a round ``open``, to be resumed."""
        return self.open and self.application.state is ApplicationState.IN_PREPARATION

    def awaits_group(self, today: date) -> bool:
        """Say whether the office can only wait: for outstanding opinions, or for the meeting."""
        if self.meeting_only:
            return self.position is None and (self.meets_on or today) > today
        is_outstanding = any(row.state is OpinionState.OPEN for row in self.opinions)
        has_time = self.by_when is None or self.by_when > today
        return self.position is None and is_outstanding and has_time


class Opinion(Base):
    """One member organisation's opinion, given by any of its people (rule PREP)."""

    __tablename__ = "opinion"
    __table_args__ = (
        enum_check("state", OpinionState),
        enum_check("stance", Stance),
        enum_check("received_via", opinions.Channel),
        Index(
            "uq_opinion_current",
            "preparation_id",
            "member_organisation_id",
            unique=True,
            sqlite_where=text("replaced_at IS NULL"),
            postgresql_where=text("replaced_at IS NULL"),
        ),
        CheckConstraint("(state = 'open') = (sent_at IS NULL)", name="sent_when"),
        CheckConstraint("state <> 'sent' OR stance IS NOT NULL", name="sent_has_stance"),
        CheckConstraint("state <> 'recused' OR stance IS NULL", name="recused_has_none"),
        CheckConstraint("state <> 'recused' OR ground <> ''", name="recused_has_ground"),
        CheckConstraint("ore IS NULL OR ore > 0", name="amount_positive"),
        CheckConstraint("state <> 'sent' OR ((stance = 'grant_in_part') = (ore IS NOT NULL))", name="amount_in_part"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    preparation_id: Mapped[int] = mapped_column(ForeignKey("preparation.id"))
    member_organisation_id: Mapped[int] = mapped_column(ForeignKey("member_organisation.id"))
    position: Mapped[int]  # the order of the members
    state: Mapped[OpinionState] = mapped_column(default=OpinionState.OPEN)
    stance: Mapped[Stance | None]
    ore: Mapped[int | None] = mapped_column(BigInteger)
    text = RichTextAttribute(Notation.NONE, shown_as_typed=True)
    text_words: Mapped[str] = mapped_column("text", default="", info=holds.typed("Yttrande", personal=True))
    text_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    # of the recusal (rule K12)
    ground: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl till jäv i ett yttrande", personal=True))
    given_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    given_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    sent_at: Mapped[datetime | None]
    awaits_receipt: Mapped[bool] = mapped_column(default=False, server_default=false())  # it was sent by link
    by_office: Mapped[bool] = mapped_column(default=False)  # then the next two are set
    received_via: Mapped[opinions.Channel | None]
    received_on: Mapped[date | None]
    # Reopening leaves what was sent as it is, and gives the member a new row, with a reason if the office did it.
    replaced_at: Mapped[datetime | None]
    reopened_for: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl till att ett yttrande öppnades igen"))
    version_id: Mapped[int] = mapped_column()

    member_organisation: Mapped[MemberOrganisation] = relationship()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def organisation(self) -> str:
        """Return the name of the member."""
        return self.member_organisation.name

    def was_given_before(self, moment: datetime) -> bool:
        entered_before = self.sent_at is not None and self.sent_at < moment
        return entered_before or (self.received_on is not None and self.received_on < clock.local_date(moment))

    @property
    def receipt(self) -> str:
        """How and when it reached the office; empty when the member sent it in Klubba."""
        if self.received_via is None or self.received_on is None:
            return ""
        return opinions.format_receipt(self.received_via, self.received_on, self.given_by)


# Rule PREP: what has been sent is locked by the database. The office can undo its own entry.
freeze_once_set(
    Opinion,
    "sent_at",
    "preparation_id",
    "member_organisation_id",
    "state",
    "stance",
    "ore",
    "given_by_id",
    "given_by",
    unless="by_office",
    erasable=("text", "text_blocks", "ground"),
)

APPLICATION_PAPERS = "application_papers"
"""What a group reads about an application. One marked record in its case makes the whole of that secret."""

secrecy.link(Application.case_id, Application.id)
secrecy.link(Application.extends_id, Application.id)
secrecy.link(Application.id, Record.id, Record.case_id == Application.case_id)
secrecy.link(ApplicationFile.application_id, ApplicationFile.file_version_id)
secrecy.link(Submission.application_id, Submission.file_version_id)
secrecy.link(Application.id, Application.id, target=APPLICATION_PAPERS)
secrecy.link(Record.id, Application.id, Application.case_id == Record.case_id, target=APPLICATION_PAPERS)
secrecy.link(Application.extends_id, Application.id, source=APPLICATION_PAPERS, target=APPLICATION_PAPERS)
secrecy.link(Preparation.application_id, Preparation.id, source=APPLICATION_PAPERS)
secrecy.link(
    Application.id,
    GroupMeeting.file_version_id,
    Record.case_id == Application.case_id,
    RecordFile.record_id == Record.id,
    GroupMeeting.file_version_id == RecordFile.file_version_id,
    source=APPLICATION_PAPERS,
)
