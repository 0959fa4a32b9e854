"""Models for meetings, agenda items, proposals, annexes and sent summonses."""

from datetime import date, datetime, time
from typing import Any, cast

from sqlalchemy import JSON, BigInteger, CheckConstraint, ForeignKey, Index, Text, UniqueConstraint, exists, false
from sqlalchemy.engine.default import DefaultExecutionContext
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body
from app.association.register.domain.records import RecordDirection
from app.association.register.models import FOLLOWS_RECORD, Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.documents.secrecy.models import spares_published
from app.kernel.core import clock
from app.kernel.core.days import MeetingDate
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base, OccasionType, enum_check
from app.kernel.database.holds import Stays
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation
from app.meetings.agenda.domain.annexes.annex_mentions import Wording
from app.meetings.agenda.domain.annexes.annex_references import CitingText, Numbering, parse_references
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, WaitingReason, is_close
from app.meetings.agenda.domain.meeting.change_notices import Audience, Occasion
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause, describe_cause
from app.meetings.agenda.domain.meeting.states import UNSENT, MeetingState
from app.meetings.agenda.domain.summons.kinds import InviteeOffice, InviteePart, SummonsKind
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideMethod, OutsideSending, build_sending


def _default_day_from_held_on(context: DefaultExecutionContext) -> date:
    """Return ``held_on`` as the column default for ``Meeting.day``."""
    values: dict[str, date] = cast("Any", context).get_current_parameters()
    return values["held_on"]


class Meeting(Base):
    """A meeting of a body; the root of its agenda, summonses and minutes."""

    __tablename__ = "meeting"
    __table_args__ = (
        enum_check("state", MeetingState),
        enum_check("not_held_cause", NotHeldCause),
        CheckConstraint(
            "(ends_on IS NULL AND ends_at > starts_at) OR (ends_on IS NOT NULL AND ends_on > held_on)",
            name="ends_after_start",
        ),
        Index(None, "held_on"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), index=True)  # where its records go
    held_on: Mapped[date]
    # The date as used in URLs and on pages; it tells apart meetings on the same day.
    day: Mapped[MeetingDate] = mapped_column(
        OccasionType, unique=True, default=_default_day_from_held_on, info=holds.NO_TEXT
    )
    starts_at: Mapped[time]
    ends_at: Mapped[time]
    ends_on: Mapped[date | None]  # when that is another day
    resumes_at: Mapped[time | None]  # on ``ends_on``, when the meeting is adjourned to that day
    place: Mapped[str] = mapped_column(info=holds.typed("Plats för ett sammanträde"))
    details: Mapped[str] = mapped_column(default="", info=holds.typed("Upplysningar om ett sammanträde"))
    digital_link: Mapped[str] = mapped_column(default="", info=holds.corrected("Länk till ett sammanträde"))
    is_remote: Mapped[bool] = mapped_column(default=False)  # everybody takes part at a distance (rule F16)
    convener_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.OFFICE)
    state: Mapped[MeetingState] = mapped_column(default=MeetingState.PLANNED)
    cancelled_because: Mapped[str] = mapped_column(
        default="", info=holds.typed("Skäl till att ett sammanträde ställdes in")
    )
    # Set on a cancelled meeting that was not called off, but could not be held. Who came is in its attendance.
    not_held_cause: Mapped[NotHeldCause | None]
    # Whether to remind e-mail recipients who have not opened the summons.
    remind_unopened: Mapped[bool] = mapped_column(default=False)
    calendar_uid: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # the same through updates and cancel
    calendar_sequence: Mapped[int] = mapped_column(default=0)
    # Read from another installation's file, without the effects of its decisions.
    is_imported: Mapped[bool] = mapped_column(default=False)
    version_id: Mapped[int] = mapped_column()

    body: Mapped[Body] = relationship()
    case: Mapped[Case] = relationship()
    convener: Mapped[Person | None] = relationship()
    items: Mapped[list[AgendaItem]] = relationship(
        order_by="AgendaItem.position, AgendaItem.id", back_populates="meeting"
    )
    annexes: Mapped[list[Annex]] = relationship(order_by="Annex.number")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def hours(self) -> Hours:
        """The planned start and end."""
        return Hours(self.held_on, self.starts_at, self.ends_at, self.ends_on, self.resumes_at)

    @property
    def needs_notes(self) -> bool:
        """Whether it is a presidium's and was never summoned. It is then held as a group's meeting, without minutes."""
        return self.state in UNSENT and not self.calendar_sequence and self.body.kind is BodyKind.PRESIDIUM

    @property
    def cancellation_heading(self) -> str:
        """What a page says of a meeting in the cancelled state."""
        return "Sammanträdet kunde inte hållas" if self.not_held_cause else "Sammanträdet är inställt"

    @property
    def cancellation_text(self) -> str:
        """Why it was cancelled, or could not be held."""
        cause = self.not_held_cause
        return describe_cause(cause, self.cancelled_because) if cause else self.cancelled_because

    @property
    def announced_details(self) -> str:
        """The details as the summons gives them. Every template has a field for them, so distance is said here."""
        return f"Alla deltar på distans.\n{self.details}".strip() if self.is_remote else self.details


class FormerMeetingDay(Base):
    """The day in a meeting's URLs before it was moved. Those URLs lead to the new day."""

    __tablename__ = "former_meeting_day"

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), index=True)
    day: Mapped[MeetingDate] = mapped_column(OccasionType, info=holds.NO_TEXT)
    was_shared: Mapped[bool]  # a summons has the URL, so no other meeting may take it


class NotifiedOccasion(Base):
    """The time and place that a group of recipients was last notified of. Without a row, the summons says (ADR 74)."""

    __tablename__ = "told_occasion"
    __table_args__ = (enum_check("audience", Audience),)

    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id", ondelete="CASCADE"), primary_key=True)
    audience: Mapped[Audience] = mapped_column(primary_key=True)
    is_emailed: Mapped[bool] = mapped_column(primary_key=True)
    day: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    hours: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    place: Mapped[str] = mapped_column(info=holds.typed("Plats i ett besked om ett sammanträde"))
    link: Mapped[str] = mapped_column(info=holds.typed("Länk i ett besked om ett sammanträde"))
    is_remote: Mapped[bool]
    is_cancelled: Mapped[bool]

    @property
    def occasion(self) -> Occasion:
        return Occasion(self.day, self.hours, self.place, self.link, self.is_remote, self.is_cancelled)


class AgendaItem(Base):
    """One item of the agenda; its proposal is clauses, each one operative sentence."""

    __tablename__ = "agenda_item"
    __table_args__ = (
        enum_check("kind", ItemKind),
        enum_check("standing", StandingPart),
        CheckConstraint("heading <> ''", name="has_heading"),
        CheckConstraint("planned_minutes > 0", name="takes_some_time"),
        CheckConstraint("election_count > 0", name="elects_somebody"),
        Index(None, "meeting_id", "position"),
        secrecy.index_marks("agenda_item", "secrecy != ''"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    position: Mapped[int]
    kind: Mapped[ItemKind]
    standing: Mapped[StandingPart] = mapped_column(default=StandingPart.NONE)
    heading: Mapped[str] = mapped_column(info=holds.typed("Rubrik på dagordningen"))
    background = RichTextAttribute(Notation.SIMPLE, marked="marked_up")
    background_words: Mapped[str] = mapped_column(
        "background", default="", info=holds.typed("Bakgrund på dagordningen")
    )
    background_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    marked_up: Mapped[bool] = mapped_column(default=False)  # the background contains markup
    presenter: Mapped[str] = mapped_column(default="", info=holds.typed("Föredragande på dagordningen"))
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), index=True)
    subordinate: Mapped[bool] = mapped_column(default=False)  # "13 a", under the item before
    added_late: Mapped[bool] = mapped_column(default=False)  # at the meeting, not summoned to
    planned_minutes: Mapped[int | None]  # how long it is thought to take
    # its number in the summons, which is kept
    sent_as: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)
    # "ersättare i styrelsen"
    election_of: Mapped[str] = mapped_column(default="", info=holds.typed("Uppdrag i ett val på dagordningen"))
    election_count: Mapped[int | None]
    # "för mandatperioden 2019–2022"
    election_term: Mapped[str] = mapped_column(default="", info=holds.typed("Mandatperiod i ett val på dagordningen"))
    # the provision that may apply, else empty
    secrecy: Mapped[str] = mapped_column(default="", info=holds.typed("Sekretessbestämmelse på dagordningen"))
    # The proposed MatterRuling. Its att-satser are the first ones of ``clauses``.
    ruling: Mapped[dict[str, Any] | None] = mapped_column(
        JSON(none_as_null=True), info=holds.typed("Uppgifter i ett förslag till beslut")
    )
    # Which annex each number in the text means; null if it names none, and in text from earlier releases.
    annex_references: Mapped[list[dict[str, Any]] | None] = mapped_column(
        JSON(none_as_null=True), info=holds.typed("Hänvisning till en bilaga")
    )
    version_id: Mapped[int] = mapped_column()

    meeting: Mapped[Meeting] = relationship(back_populates="items")
    case: Mapped[Case | None] = relationship()
    clauses: Mapped[list[ProposalClause]] = relationship(
        order_by="ProposalClause.position", cascade="all, delete-orphan"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def is_close(self) -> bool:
        return is_close(self, subordinate=self.subordinate)

    @property
    def ruling_texts(self) -> tuple[str, ...]:
        """The att-satser that come from the proposed ruling; empty without one."""
        return tuple(self.ruling["clauses"]) if self.ruling else ()

    @property
    def free_texts(self) -> tuple[str, ...]:
        """The att-satser that are edited as text."""
        return tuple(clause.text for clause in self.clauses)[len(self.ruling_texts) :]

    @property
    def wording(self) -> Wording:
        return Wording(self.background, self.free_texts, (self.heading, *self.ruling_texts))

    def read_text(self, numbering: Numbering) -> CitingText:
        """Return the wording with its references. ``numbering`` is the one that it was last stored under."""
        return CitingText.read(self.wording, parse_references(self.annex_references), numbering)


class ItemAuthor(Base):
    """Somebody outside the office who may write an item with it."""

    __tablename__ = "item_author"

    agenda_item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True, index=True, info=points.OFFICE)


class ItemCopy(Base):
    """An item that was copied from another meeting's, and is secret while that one is."""

    __tablename__ = "item_copy"

    agenda_item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id", ondelete="CASCADE"), primary_key=True)
    original_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id", ondelete="CASCADE"), index=True)


class WaitingMatter(Base):
    """A matter waiting for a meeting of a body, such as one tabled or to be notified."""

    __tablename__ = "waiting_matter"
    __table_args__ = (
        enum_check("reason", WaitingReason),
        enum_check("kind", ItemKind),
        CheckConstraint("heading <> ''", name="has_heading"),
        UniqueConstraint("source"),
        # The same thing never waits twice.
        UniqueConstraint("paragraph_id", "part"),
        UniqueConstraint("commission_id", "part"),
        UniqueConstraint("own_duty_id", "part"),
        UniqueConstraint("delegated_decision_id"),
        UniqueConstraint("per_capsulam_id"),
        UniqueConstraint("correction_id"),
        UniqueConstraint("minutes_version_id"),
        UniqueConstraint("record_id"),
        UniqueConstraint("wished_for_id", "wished_by_id", "checksum"),
        Index(None, "body_id", "agenda_item_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    reason: Mapped[WaitingReason]
    kind: Mapped[ItemKind]
    heading: Mapped[str] = mapped_column(info=holds.typed("Rubrik på ett väntande ärende"))
    background = RichTextAttribute(Notation.SIMPLE, marked="marked_up")
    background_words: Mapped[str] = mapped_column(
        "background", default="", info=holds.typed("Bakgrund till ett väntande ärende")
    )
    background_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    marked_up: Mapped[bool] = mapped_column(default=False)  # the background contains markup
    clauses: Mapped[list[str]] = mapped_column(JSON, default=list, info=holds.typed("Att-satser i ett väntande ärende"))
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), index=True)
    presenter: Mapped[str] = mapped_column(default="", info=holds.typed("Föredragande för ett väntande ärende"))
    not_before: Mapped[date | None]  # the day that it was tabled until
    # where it comes from: "§ 63, 24 februari 2017"
    told: Mapped[str] = mapped_column(default="", info=holds.typed("Ursprung till ett väntande ärende"))
    # How 0.1.0–0.3.0 wrote the origin: "paragraph:12". It is neither read nor written.
    source: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    # The fields of ``Origin``.
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id", ondelete="SET NULL"))
    commission_id: Mapped[int | None] = mapped_column(ForeignKey("commission.id", ondelete="SET NULL"))
    own_duty_id: Mapped[int | None] = mapped_column(ForeignKey("own_duty.id"))
    delegated_decision_id: Mapped[int | None] = mapped_column(ForeignKey("delegated_decision.id"))
    per_capsulam_id: Mapped[int | None] = mapped_column(ForeignKey("per_capsulam_decision.id"))
    correction_id: Mapped[int | None] = mapped_column(ForeignKey("correction.id"))
    minutes_version_id: Mapped[int | None] = mapped_column(ForeignKey("minutes_version.id"))
    record_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"), info={FOLLOWS_RECORD: True})
    wished_for_id: Mapped[int | None] = mapped_column(ForeignKey("meeting.id", ondelete="SET NULL"))
    wished_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    checksum: Mapped[int | None] = mapped_column(BigInteger)
    part: Mapped[int] = mapped_column(default=1)
    earlier_item_id: Mapped[int | None] = mapped_column(ForeignKey("agenda_item.id"))  # put off or carried over
    added_at: Mapped[datetime]
    added_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    agenda_item_id: Mapped[int | None] = mapped_column(ForeignKey("agenda_item.id"))  # taken up at
    dropped_at: Mapped[datetime | None]
    dropped_because: Mapped[str] = mapped_column(
        default="", info=holds.typed("Skäl till att ett väntande ärende togs bort")
    )

    body: Mapped[Body] = relationship()
    case: Mapped[Case | None] = relationship()
    record: Mapped[Record | None] = relationship()
    earlier_item: Mapped[AgendaItem | None] = relationship(foreign_keys=[earlier_item_id])

    @property
    def waits(self) -> bool:
        """Whether the matter is neither on an agenda nor dropped."""
        return self.agenda_item_id is None and self.dropped_at is None

    @property
    def is_carried(self) -> bool:
        """Whether the matter stands for ``earlier_item``, an item of a meeting that was not held."""
        return self.reason is WaitingReason.WISHED and self.earlier_item_id is not None


IS_CARRIED = (WaitingMatter.reason == WaitingReason.WISHED) & WaitingMatter.earlier_item_id.is_not(None)


class RequeuedMatter(Base):
    """A matter that left an item without being dealt with. It returns if a cancellation of the meeting is undone."""

    __tablename__ = "requeued_matter"

    agenda_item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id", ondelete="CASCADE"), primary_key=True)
    waiting_matter_id: Mapped[int] = mapped_column(ForeignKey("waiting_matter.id"), primary_key=True)


class QuotedMatter(Base):
    """A matter whose words an item was given. The item keeps them when the matter waits again."""

    __tablename__ = "quoted_matter"

    waiting_matter_id: Mapped[int] = mapped_column(
        ForeignKey("waiting_matter.id", ondelete="CASCADE"), primary_key=True
    )
    agenda_item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id", ondelete="CASCADE"), primary_key=True)


class LeftMark(Base):
    """The mark of a removed item, or of one of its annexes, until the matter or case is on an agenda again."""

    __tablename__ = "left_mark"

    id: Mapped[int] = mapped_column(primary_key=True)
    waiting_matter_id: Mapped[int | None] = mapped_column(ForeignKey("waiting_matter.id", ondelete="CASCADE"))
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id", ondelete="CASCADE"))
    annex_title: Mapped[str | None] = mapped_column(info=holds.typed("Namn på en borttagen bilaga"))  # None: the item
    document_id: Mapped[int | None] = mapped_column(ForeignKey("document.id", ondelete="SET NULL"))
    provision: Mapped[str] = mapped_column(info=holds.typed("Sekretessbestämmelse för ett borttaget ärende"))


class ProposalClause(Base):
    """One att-sats of the proposed decision."""

    __tablename__ = "proposal_clause"
    __table_args__ = (UniqueConstraint("agenda_item_id", "position"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    agenda_item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id"))
    position: Mapped[int]
    text: Mapped[str] = mapped_column(info=holds.typed("Förslag till beslut på dagordningen"))


class Annex(Base):
    """A paper to the meeting, numbered per meeting."""

    __tablename__ = "annex"
    __table_args__ = (UniqueConstraint("meeting_id", "number"), secrecy.index_marks("annex", "secrecy != ''"))

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    agenda_item_id: Mapped[int | None] = mapped_column(ForeignKey("agenda_item.id"), index=True)
    number: Mapped[int]
    title: Mapped[str] = mapped_column(info=holds.typed("Namn på en bilaga"))
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), index=True)
    # the provision that may apply, else empty
    secrecy: Mapped[str] = mapped_column(default="", info=holds.typed("Sekretessbestämmelse för en bilaga"))
    # of the ruling that it shows, if it was added in the minutes
    ruling_digest: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    # the § that it was added to at the meeting; that § may have no agenda item
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id"), index=True)

    file_version: Mapped[FileVersion] = relationship()


class Invitee(Base):
    """Somebody outside the body who gets the summons. Ask ``queries.summons.guests`` who is summoned."""

    __tablename__ = "invitee"
    __table_args__ = (
        enum_check("part", InviteePart),
        enum_check("office", InviteeOffice),
        UniqueConstraint("meeting_id", "person_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OFFICE)
    part: Mapped[InviteePart]
    office: Mapped[InviteeOffice | None]  # the row counts only if she holds it on the day; None for a guest

    person: Mapped[Person] = relationship()


class UninvitedOfficial(Base):
    """Somebody at the office whom it has chosen not to summon to a meeting."""

    __tablename__ = "uninvited_official"

    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True, info=points.OWN)


class Summons(Base):
    """One sending of the summons: frozen, registered, never changed (rule SUM).

    With ``outside_on`` the office sent it outside Klubba, and ``sent_at`` and ``sent_by`` say when
    and by whom that was recorded. It has no document if it was recorded after the meeting.
    """

    __tablename__ = "summons"
    __table_args__ = (
        enum_check("kind", SummonsKind),
        UniqueConstraint("meeting_id", "version"),
        CheckConstraint(
            "(kind = 'cancellation') = (file_version_id IS NULL) OR outside_on IS NOT NULL",
            name="document_unless_cancelled",
        ),
        enum_check("outside_method", OutsideMethod),
        CheckConstraint("(outside_on IS NULL) = (outside_method IS NULL)", name="outside_in_full"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    version: Mapped[int]
    kind: Mapped[SummonsKind]
    sent_at: Mapped[datetime]
    sent_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    late: Mapped[bool]  # sent later than the rules of procedure ask
    outside_on: Mapped[date | None]
    outside_method: Mapped[OutsideMethod | None]

    file_version: Mapped[FileVersion | None] = relationship()
    recipients: Mapped[list[SummonsRecipient]] = relationship(order_by="SummonsRecipient.id")

    @property
    def sent_on(self) -> date:
        return self.outside_on or clock.local_date(self.sent_at)

    @property
    def outside(self) -> OutsideSending | None:
        """When and how the summons was sent outside Klubba, or None."""
        return build_sending(self.outside_on, self.outside_method)

    @property
    def data(self) -> dict[str, Any]:
        """The context that the document was rendered from; empty for a cancellation."""
        return (self.file_version.data if self.file_version else None) or {}


class SummonsRecipient(Base):
    """A recipient of one summons, with the e-mail address and outbox message used."""

    __tablename__ = "summons_recipient"
    __table_args__ = (UniqueConstraint("summons_id", "person_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    summons_id: Mapped[int] = mapped_column(ForeignKey("summons.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    name: Mapped[str] = mapped_column(info=holds.kept("Mottagare av en kallelse", Stays.RECIPIENT, personal=True))
    # empty when the person gets it on paper, or outside Klubba
    email: Mapped[str] = mapped_column(
        info=holds.kept("Adress som en kallelse skickades till", Stays.RECIPIENT, personal=True)
    )
    outbox_message_id: Mapped[int | None] = mapped_column(ForeignKey("outbox_message.id"))

    person: Mapped[Person] = relationship()


class SummonsOpening(Base):
    """When somebody first opened one sending of the summons in the tool."""

    __tablename__ = "summons_opening"

    summons_id: Mapped[int] = mapped_column(ForeignKey("summons.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True, info=points.HISTORY)
    first_at: Mapped[datetime]


class Reply(Base):
    """A person's reply to a summons, or to a request to serve as substitute (rule SUB).

    ``answer`` is None until the person has answered. The token is in the e-mail's link; only its
    hash is stored.
    """

    __tablename__ = "reply"
    __table_args__ = (
        enum_check("answer", ReplyAnswer),
        UniqueConstraint("meeting_id", "person_id"),
        UniqueConstraint("token_hash"),
        CheckConstraint("(answer IS NULL) = (answered_at IS NULL)", name="answered_some_day"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True, info=points.HISTORY)
    token_hash: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    asked_at: Mapped[datetime]
    # The day and hours that the person was asked about. The answer counts while the meeting keeps to them.
    asked_for: Mapped[date]
    asked_starts_at: Mapped[time | None]
    asked_ends_at: Mapped[time | None]
    asked_ends_on: Mapped[date | None]
    answer: Mapped[ReplyAnswer | None]
    comment: Mapped[str] = mapped_column(
        default="", info=holds.typed("Kommentar i ett svar på en kallelse", personal=True)
    )
    answered_at: Mapped[datetime | None]
    answered_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    serves_for_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)  # asked to serve
    serves_vacancy: Mapped[bool] = mapped_column(
        default=False, server_default=false()
    )  # asked to serve in a vacant seat
    version_id: Mapped[int] = mapped_column()

    person: Mapped[Person] = relationship(foreign_keys=[person_id])
    serves_for: Mapped[Person | None] = relationship(foreign_keys=[serves_for_id])

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class WithdrawnAnnex(Base):
    """A file of a meeting that only the office may read there. The register keeps it as it was sent."""

    __tablename__ = "withdrawn_annex"

    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), primary_key=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"), primary_key=True)


append_only(Summons)
append_only(SummonsRecipient)

ANNEX_ITSELF = "annex_itself"
"""An annex that is secret whatever its item is. Its title is then secret too."""

secrecy.mark(AgendaItem.id, AgendaItem.secrecy)
secrecy.mark(Annex.id, Annex.secrecy, kind=ANNEX_ITSELF)
_NAMES_ANNEX = (
    # Such an annex is named after the file that came, or after the record that is reported.
    (Record.direction == RecordDirection.IN) | exists().where(WaitingMatter.record_id == Record.id).correlate(Record),
    RecordFile.record_id == Record.id,
    Annex.file_version_id == RecordFile.file_version_id,
)
secrecy.link(Record.id, Annex.id, *_NAMES_ANNEX, target=ANNEX_ITSELF, only_own_mark=True)
secrecy.link(Record.case_id, Annex.id, *_NAMES_ANNEX, target=ANNEX_ITSELF)
secrecy.link(Annex.id, Annex.id, source=ANNEX_ITSELF)
secrecy.link(AgendaItem.case_id, AgendaItem.id)
_SUB_ITEM = AgendaItem.__table__.alias("sub_item")
_BETWEEN = AgendaItem.__table__.alias("item_between")
secrecy.link(
    AgendaItem.id,
    _SUB_ITEM.c.id,
    ~AgendaItem.subordinate,
    _SUB_ITEM.c.meeting_id == AgendaItem.meeting_id,
    _SUB_ITEM.c.position > AgendaItem.position,
    ~exists()
    .where(_BETWEEN.c.meeting_id == AgendaItem.meeting_id, ~_BETWEEN.c.subordinate)
    .where(_BETWEEN.c.position > AgendaItem.position, _BETWEEN.c.position <= _SUB_ITEM.c.position)
    .correlate_except(_BETWEEN),
)
secrecy.link(ItemCopy.original_id, ItemCopy.agenda_item_id)
secrecy.link(Annex.agenda_item_id, Annex.id)
secrecy.link(Annex.paragraph_id, Annex.id)
secrecy.link(Annex.id, Annex.file_version_id, unless=spares_published(Annex.file_version_id, "annex", "record"))
secrecy.link(WaitingMatter.case_id, WaitingMatter.id)
secrecy.link(WaitingMatter.earlier_item_id, WaitingMatter.id, IS_CARRIED)
secrecy.link(WaitingMatter.paragraph_id, WaitingMatter.id)
secrecy.link(WaitingMatter.commission_id, WaitingMatter.id)
secrecy.link(WaitingMatter.correction_id, WaitingMatter.id)
secrecy.link(WaitingMatter.delegated_decision_id, WaitingMatter.id)
secrecy.link(WaitingMatter.per_capsulam_id, WaitingMatter.id)
secrecy.link(WaitingMatter.record_id, WaitingMatter.id)
secrecy.link(QuotedMatter.waiting_matter_id, QuotedMatter.agenda_item_id)
secrecy.link(Meeting.case_id, Summons.id, Summons.meeting_id == Meeting.id)
secrecy.link(
    AgendaItem.id,
    Summons.id,
    Meeting.id == AgendaItem.meeting_id,
    Summons.meeting_id == Meeting.id,
    FileVersion.id == Summons.file_version_id,
    # An imported summons has the ids of another installation.
    Meeting.is_imported | secrecy.json_list_has(FileVersion.data, "arenden", "id", AgendaItem.id),
)
_ANNEXED = FileVersion.__table__.alias("annexed")
secrecy.link(
    Annex.id,
    Summons.id,
    _ANNEXED.c.id == Annex.file_version_id,
    Summons.meeting_id == Annex.meeting_id,
    FileVersion.id == Summons.file_version_id,
    FileVersion.data.cast(Text).contains(_ANNEXED.c.sha256),
)
secrecy.link(Summons.id, Summons.file_version_id)
