"""Models for minutes: attendance, paragraphs, deliberations, frozen versions, signatures."""

from datetime import date, datetime, time
from typing import Any

from sqlalchemy import (
    JSON,
    CheckConstraint,
    Column,
    ForeignKey,
    ForeignKeyConstraint,
    Index,
    Table,
    UniqueConstraint,
    exists,
    false,
    func,
    literal_column,
    text,
)
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.organisation.domain.offices import Office
from app.association.organisation.models import MemberOrganisation
from app.association.register.models import Case
from app.documents.files.models import FileVersion
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import allow_erasure, append_only, freeze_once_set, reject_unless
from app.kernel.database.db import EMPTY_TEXT, Base, enum_check
from app.kernel.database.holds import Stays
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, is_close
from app.meetings.agenda.models import AgendaItem, Meeting, WaitingMatter
from app.meetings.minutes.domain import terms

_JSON = JSON(none_as_null=True)


class Minutes(Base):
    """What the minutes say about the meeting as a whole."""

    __tablename__ = "minutes"

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), unique=True)
    opened_at: Mapped[time | None]  # as it really was, not as planned
    closed_at: Mapped[time | None]
    closed_on: Mapped[date | None]  # when that is another day than the meeting's
    place: Mapped[str] = mapped_column(default="", info=holds.minuted("Plats i protokollet"))
    attestation_place: Mapped[str] = mapped_column(default="", info=holds.minuted("Plats för justeringen"))
    attestation_on: Mapped[date | None]
    attestation_time: Mapped[time | None]
    kept_at: Mapped[str] = mapped_column(default="", info=holds.minuted("Förvaringsplats för protokollet"))
    # the board's decision on it (F16)
    distance_basis: Mapped[str] = mapped_column(default="", info=holds.minuted("Stöd för deltagande på distans"))
    is_link_unused: Mapped[bool] = mapped_column(default=False)  # somebody has confirmed that nobody was remote
    # Chair, secretary or attesters were changed once settled, and nobody has said that it mended a slip.
    has_unexplained_duties: Mapped[bool] = mapped_column(default=False)
    version_id: Mapped[int] = mapped_column()

    meeting: Mapped[Meeting] = relationship()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class Attendance(Base):
    """One person at one meeting: a default for the whole meeting, exceptions in the changes."""

    __tablename__ = "attendance"
    __table_args__ = (
        enum_check("capacity", terms.Capacity),
        enum_check("mode", terms.Mode),
        enum_check("unsigned_because", terms.SignerAbsence),
        UniqueConstraint("meeting_id", "person_id"),
        CheckConstraint("NOT (chairs AND attests)", name="chair_is_no_attester"),  # rule ATT
        CheckConstraint("replaces_id IS NULL OR capacity = 'substitute'", name="only_substitutes"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    position: Mapped[int]
    capacity: Mapped[terms.Capacity]
    # printed after the name
    title: Mapped[str] = mapped_column(default="", info=holds.minuted("Titel i närvarolistan", personal=True))
    # printed after the title
    organisation: Mapped[str] = mapped_column(
        default="", info=holds.minuted("Organisation i närvarolistan", personal=True)
    )
    member_organisation_id: Mapped[int | None] = mapped_column(ForeignKey("member_organisation.id"))
    present: Mapped[bool]  # the default for the whole meeting
    replaces_id: Mapped[int | None] = mapped_column(ForeignKey("attendance.id"))  # serves whole
    mode: Mapped[terms.Mode] = mapped_column(default=terms.Mode.IN_ROOM)
    # why by sound only (rule F16)
    mode_reason: Mapped[str] = mapped_column(
        default="", info=holds.minuted("Skäl till deltagande med enbart ljud", personal=True)
    )
    chairs: Mapped[bool] = mapped_column(default=False)
    takes_minutes: Mapped[bool] = mapped_column(default=False)
    attests: Mapped[bool] = mapped_column(default=False)
    # Who signs in this person's place, and why. The duties above stay as they were at the meeting.
    signing_stand_in_id: Mapped[int | None] = mapped_column(ForeignKey("attendance.id", ondelete="SET NULL"))
    unsigned_because: Mapped[terms.SignerAbsence | None]

    person: Mapped[Person] = relationship()
    member_organisation: Mapped[MemberOrganisation | None] = relationship()
    replaces: Mapped[Attendance | None] = relationship(remote_side="Attendance.id", foreign_keys=replaces_id)
    changes: Mapped[list[AttendanceChange]] = relationship(
        order_by="AttendanceChange.id", cascade="all, delete-orphan", foreign_keys="AttendanceChange.attendance_id"
    )


class AttendanceChange(Base):
    """An exception from § to §: present, away, serving, leading, writing, or a matter of recusal.

    A recusal that the body has ruled not to be one is kept for the minutes, and takes nobody out.
    """

    __tablename__ = "attendance_change"
    __table_args__ = (
        enum_check("kind", terms.ChangeKind),
        enum_check("ground_kind", terms.RecusalGround),
        enum_check("ruling", terms.Ruling),
        CheckConstraint("kind = 'recused' OR ruling IS NULL", name="only_recusals_are_ruled"),
        CheckConstraint("kind <> 'recused' OR ruling IS NOT NULL", name="recusals_have_ruling"),
        CheckConstraint(
            "kind = 'recused' OR (ground_kind IS NULL AND raised_by_id IS NULL)", name="only_recusals_are_raised"
        ),
        CheckConstraint("raised_by_id <> attendance_id", name="oneself_is_nobody_else"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    attendance_id: Mapped[int] = mapped_column(ForeignKey("attendance.id"), index=True)
    kind: Mapped[terms.ChangeKind]
    from_paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"))
    to_paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id"))  # None: the end
    partly: Mapped[bool] = mapped_column(default=False)  # "del av § 63"
    clock: Mapped[time | None]
    replaces_id: Mapped[int | None] = mapped_column(ForeignKey("attendance.id"))  # when serving
    # of a recusal, in words
    ground: Mapped[str] = mapped_column(default="", info=holds.minuted("Skäl till jäv i protokollet", personal=True))
    ground_kind: Mapped[terms.RecusalGround | None]
    raised_by_id: Mapped[int | None] = mapped_column(ForeignKey("attendance.id"))  # None: oneself
    ruling: Mapped[terms.Ruling | None]
    # set when it applies to only one question of the §
    question: Mapped[str] = mapped_column(default="", info=holds.minuted("Fråga som ett jäv gäller"))

    def copy(self) -> AttendanceChange:
        return AttendanceChange(**{each.key: getattr(self, each.key) for each in self.__table__.c if each.key != "id"})


class Adjournment(Base):
    """A break in the meeting, recorded at the § that it came in or after.

    One that ends earlier on the clock than it began goes on to the next day. One with ``resumes_on``
    is recorded at the first § of that day.
    """

    __tablename__ = "adjournment"
    __table_args__ = (
        CheckConstraint("ends_at <> starts_at OR resumes_on IS NOT NULL", name="takes_some_time"),
        CheckConstraint("(starts_on IS NULL) = (resumes_on IS NULL)", name="both_days_or_none"),
        CheckConstraint("resumes_on > starts_on", name="resumes_later"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), index=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"))
    starts_at: Mapped[time]
    ends_at: Mapped[time]
    starts_on: Mapped[date | None]
    resumes_on: Mapped[date | None]
    planned_ends_on: Mapped[date | None]  # the meeting's ``ends_on`` before it was adjourned to another day
    is_known: Mapped[bool] = mapped_column(default=False)  # those who are called have been told the new day
    # it never resumed, so the meeting ended here
    is_called_off: Mapped[bool] = mapped_column(default=False, server_default=false())

    @property
    def is_expected(self) -> bool:
        """Whether people were notified of the resumption, or have not been notified that it is called off."""
        return self.is_known != self.is_called_off


class Room(Base):
    """Which § is dealt with right now, and since when: what the wall and the timer show."""

    __tablename__ = "room"

    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"))
    since: Mapped[datetime]


class Paragraph(Base):
    """A § of the minutes; its number is given at freezing and never changed (rule NUM)."""

    __tablename__ = "paragraph"
    __table_args__ = (
        enum_check("kind", ItemKind),
        enum_check("standing", StandingPart),
        enum_check("outcome", terms.Outcome),
        CheckConstraint("tabled_until IS NULL OR outcome = 'tabled'", name="only_tabled_waits"),
        UniqueConstraint("meeting_id", "agenda_item_id"),
        UniqueConstraint("series", "number"),
        secrecy.index_marks("paragraph", "behind_closed_doors IS true"),
        CheckConstraint("(series IS NULL) = (number IS NULL)", name="number_in_series"),
        CheckConstraint("heading <> ''", name="has_heading"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), index=True)
    agenda_item_id: Mapped[int | None] = mapped_column(ForeignKey("agenda_item.id"), index=True)
    position: Mapped[int]
    kind: Mapped[ItemKind]
    standing: Mapped[StandingPart] = mapped_column(default=StandingPart.NONE)
    series: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)  # "1:2016": body and year
    number: Mapped[int | None]
    heading: Mapped[str] = mapped_column(info=holds.minuted("Rubrik på en paragraf"))
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), index=True)
    background = RichTextAttribute(Notation.SIMPLE, marked="marked_up")
    background_words: Mapped[str] = mapped_column(
        "background", default="", info=holds.minuted("Bakgrund i en paragraf")
    )
    background_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    marked_up: Mapped[bool] = mapped_column(default=False)  # the background contains markup
    notes = RichTextAttribute(Notation.NONE, marked="notes_marked_up")  # printed after the decision
    notes_words: Mapped[str] = mapped_column("notes", default="", info=holds.minuted("Anteckningar i en paragraf"))
    notes_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    notes_marked_up: Mapped[bool] = mapped_column(default=False)  # the notes contain markup
    dispatch_to: Mapped[str] = mapped_column(default="", info=holds.minuted("Mottagare under Expedieras till"))  # lines
    outcome: Mapped[terms.Outcome] = mapped_column(default=terms.Outcome.NONE)
    # what a referral back is for
    outcome_reason: Mapped[str] = mapped_column(default="", info=holds.minuted("Syfte med en återremiss"))
    tabled_until: Mapped[date | None]  # the meeting that a tabled matter waits for
    behind_closed_doors: Mapped[bool] = mapped_column(default=False)
    at_once: Mapped[bool] = mapped_column(default=False)  # attested at once (rule IMM)
    # Locked after 0.3.0, which called an amended proposal "förslaget" and named motions otherwise.
    names_sides: Mapped[bool] = mapped_column(default=False)
    presented_by: Mapped[str] = mapped_column(
        default="", server_default=EMPTY_TEXT, info=holds.minuted("Föredragande i en paragraf")
    )
    # Of an item with sub-items, or of one of them. The sub-items without a § are then part of the item's.
    is_lettered: Mapped[bool] = mapped_column(default=False, server_default=false())
    from_proposal: Mapped[bool] = mapped_column(default=True)  # the decision is not yet touched
    # ``clauses``, ``ruling`` and the outcome are computed from the draft and the questions, and
    # written by ``services.decisions.store_decision`` alone. Without a draft the § is only text.
    draft: Mapped[dict[str, Any] | None] = mapped_column(_JSON, info=holds.minuted("Förslag i en paragraf"))
    ruling: Mapped[dict[str, Any] | None] = mapped_column(
        _JSON, info=holds.minuted("Beslutets uppgifter i en paragraf")
    )
    # if it was changed since
    summoned_proposal: Mapped[list[Any] | None] = mapped_column(
        _JSON, info=holds.minuted("Kallelsens förslag i en paragraf")
    )
    record_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"), index=True)  # in its case, once signed
    version_id: Mapped[int] = mapped_column()

    case: Mapped[Case | None] = relationship()
    agenda_item: Mapped[AgendaItem | None] = relationship()
    clauses: Mapped[list[DecisionClause]] = relationship(
        order_by="DecisionClause.position", cascade="all, delete-orphan"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def texts(self) -> tuple[str, ...]:
        """Return the att-satser of the decision."""
        return tuple(clause.text for clause in self.clauses)

    @property
    def is_close(self) -> bool:
        return is_close(self, subordinate=self.is_lettered)


class DecisionClause(Base):
    """One att-sats of the decision."""

    __tablename__ = "decision_clause"
    __table_args__ = (UniqueConstraint("paragraph_id", "position"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"))
    position: Mapped[int]
    text: Mapped[str] = mapped_column(info=holds.minuted("Att-sats i protokollet"))


class OfficeElection(Base):
    """The ledamot and the office that an att-sats was written from. It counts only while the § has those words."""

    __tablename__ = "office_election"
    __table_args__ = (enum_check("office", Office), UniqueConstraint("paragraph_id", "clause_digest"))

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id", ondelete="CASCADE"))
    attendance_id: Mapped[int] = mapped_column(ForeignKey("attendance.id", ondelete="CASCADE"))
    office: Mapped[Office]
    first_day: Mapped[date | None]  # None: the day of the meeting, unless ``has_worded_term``
    last_day: Mapped[date | None]
    has_worded_term: Mapped[bool] = mapped_column(default=False)  # the time is given in words alone
    clause_digest: Mapped[str] = mapped_column(info=holds.NO_TEXT)


class QuotedParagraph(Base):
    """An added § whose heading Klubba has written into the decision on the agenda. The heading may change later."""

    __tablename__ = "quoted_paragraph"

    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id", ondelete="CASCADE"), primary_key=True)
    quoted_in_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id", ondelete="CASCADE"), primary_key=True)


class UnsavedText(Base):
    """What somebody has written in a § and could not save: refused, or too late (rule K6)."""

    __tablename__ = "unsaved_text"
    __table_args__ = (UniqueConstraint("paragraph_id", "user_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id", ondelete="CASCADE"))
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    written_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    written_at: Mapped[datetime]
    text: Mapped[str] = mapped_column(info=holds.typed("Osparad text i en paragraf", personal=True))

    paragraph: Mapped[Paragraph] = relationship()


freeze_once_set(Paragraph, "number", "series", "meeting_id")  # rule NUM


motion_mover = Table(
    "motion_mover",
    Base.metadata,
    Column("motion_id", ForeignKey("motion.id", ondelete="CASCADE"), primary_key=True),
    Column("attendance_id", ForeignKey("attendance.id"), primary_key=True),
)


class Motion(Base):
    """What one or several persons moved at a §; a withdrawn one is kept and never printed (K3)."""

    __tablename__ = "motion"
    __table_args__ = (enum_check("kind", terms.MotionKind),)

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), index=True)
    position: Mapped[int]
    kind: Mapped[terms.MotionKind]
    # what follows "yrkar att"; empty for the usual
    text: Mapped[str] = mapped_column(default="", info=holds.minuted("Yrkande"))
    withdrawn: Mapped[bool] = mapped_column(default=False)
    is_fallback: Mapped[bool] = mapped_column(default=False)  # moved "i andra hand"
    part_keys: Mapped[list[Any] | None] = mapped_column(_JSON, info=holds.NO_TEXT)  # of the §'s draft; None is all
    target_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))
    ruling: Mapped[dict[str, Any] | None] = mapped_column(_JSON, info=holds.minuted("Uppgifter i ett yrkande"))
    ending: Mapped[dict[str, Any] | None] = mapped_column(
        _JSON, info=holds.minuted("Uppgifter om hur ett yrkande avslutar ärendet")
    )

    movers: Mapped[list[Attendance]] = relationship(
        secondary=motion_mover, order_by="Attendance.position, Attendance.id"
    )


class MotionMover(Base):
    """A link between a motion and one of its movers, mapped as a row of its own."""

    __table__ = motion_mover


class Proposition(Base):
    """One question as the chair put it, and what the chair found (rule K3)."""

    __tablename__ = "proposition"
    __table_args__ = (enum_check("winner_kind", terms.OptionKind), enum_check("loser_kind", terms.OptionKind))

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), index=True)
    position: Mapped[int]
    # own words, or empty for the standard ones
    asked: Mapped[str] = mapped_column(info=holds.minuted("Ordförandens fråga i beslutsgången"))
    found: Mapped[str] = mapped_column(info=holds.minuted("Vad ordföranden fann i beslutsgången"))
    winner_kind: Mapped[terms.OptionKind | None]
    winner_motion_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))
    loser_kind: Mapped[terms.OptionKind | None]
    loser_motion_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))


class Ballot(Base):
    """One vote at a §: by name or secret, on yes and no or between candidates (rules F14, F15)."""

    __tablename__ = "ballot"
    __table_args__ = (
        enum_check("kind", terms.BallotKind),
        enum_check("majority", terms.Majority),
        enum_check("casting", terms.Choice),
        enum_check("yes_kind", terms.OptionKind),
        enum_check("no_kind", terms.OptionKind),
        CheckConstraint("casting IS NULL OR casting <> 'abstains'", name="casting_decides"),
        CheckConstraint("casting IS NULL OR kind = 'question'", name="lots_in_elections"),
        CheckConstraint("lot_fell_on = '' OR kind = 'election'", name="no_lots_in_questions"),
        CheckConstraint(
            "secret OR (yes_count IS NULL AND no_count IS NULL AND abstain_count IS NULL)",
            name="only_secret_is_counted",
        ),
        CheckConstraint(
            "COALESCE(yes_count, 0) >= 0 AND COALESCE(no_count, 0) >= 0 AND COALESCE(abstain_count, 0) >= 0",
            name="counts_not_negative",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), index=True)
    position: Mapped[int]
    put_before: Mapped[int | None]  # propositions before it; None: all, as before this was kept
    kind: Mapped[terms.BallotKind]
    secret: Mapped[bool] = mapped_column(default=False)
    yes_kind: Mapped[terms.OptionKind | None]
    yes_motion_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))
    no_kind: Mapped[terms.OptionKind | None]
    no_motion_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))
    # own words, or empty for the standard ones
    yes_means: Mapped[str] = mapped_column(default="", info=holds.minuted("Innebörd av ja i en omröstning"))
    no_means: Mapped[str] = mapped_column(default="", info=holds.minuted("Innebörd av nej i en omröstning"))
    majority: Mapped[terms.Majority] = mapped_column(default=terms.Majority.SIMPLE)
    yes_count: Mapped[int | None]  # of a secret ballot; an open one has its votes
    no_count: Mapped[int | None]
    abstain_count: Mapped[int | None]  # blank slips in a secret ballot
    casting: Mapped[terms.Choice | None]  # the chair's casting vote (rule F14)
    # the candidate that lots were drawn for
    lot_fell_on: Mapped[str] = mapped_column(default="", info=holds.minuted("Kandidat som lotten föll på"))
    # of the §, where others take part
    question: Mapped[str] = mapped_column(default="", info=holds.minuted("Fråga i en omröstning"))

    votes: Mapped[list[Vote]] = relationship(cascade="all, delete-orphan", order_by="Vote.attendance_id")
    candidates: Mapped[list[Candidate]] = relationship(cascade="all, delete-orphan", order_by="Candidate.position")


class Vote(Base):
    """How one person voted in an open ballot; to abstain is a vote that counts for neither."""

    __tablename__ = "vote"
    __table_args__ = (enum_check("choice", terms.Choice),)

    ballot_id: Mapped[int] = mapped_column(ForeignKey("ballot.id", ondelete="CASCADE"), primary_key=True)
    attendance_id: Mapped[int] = mapped_column(ForeignKey("attendance.id"), primary_key=True)
    choice: Mapped[terms.Choice]


class Candidate(Base):
    """Somebody who got votes in an election."""

    __tablename__ = "candidate"
    __table_args__ = (
        UniqueConstraint("ballot_id", "position"),
        CheckConstraint("votes >= 0", name="votes_not_negative"),
        CheckConstraint("name <> ''", name="has_name"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    ballot_id: Mapped[int] = mapped_column(ForeignKey("ballot.id", ondelete="CASCADE"))
    position: Mapped[int]
    name: Mapped[str] = mapped_column(info=holds.minuted("Kandidat i ett val"))
    votes: Mapped[int]


class NonParticipation(Base):
    """Somebody who does not take part in the decision of a §: another thing than abstaining."""

    __tablename__ = "non_participation"

    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), primary_key=True)
    attendance_id: Mapped[int] = mapped_column(ForeignKey("attendance.id"), primary_key=True)


class Dissent(Base):
    """Somebody's dissent from the decision, notified before the meeting closed (rule K2)."""

    __tablename__ = "dissent"
    __table_args__ = (UniqueConstraint("paragraph_id", "attendance_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), index=True)
    attendance_id: Mapped[int] = mapped_column(ForeignKey("attendance.id"))
    motion_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))  # "till förmån för"
    is_for_proposal: Mapped[bool] = mapped_column(default=False, server_default=false())  # instead of a motion
    notified_at: Mapped[time | None]  # neither asked for nor printed; older rows and imported files have it
    # may come until attestation
    motivation: Mapped[str] = mapped_column(default="", info=holds.minuted("Reservation", personal=True))


class Statement(Base):
    """A särskilt yttrande or a note for the minutes."""

    __tablename__ = "statement"
    __table_args__ = (enum_check("kind", terms.StatementKind), CheckConstraint("text <> ''", name="said"))

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey("paragraph.id"), index=True)
    attendance_id: Mapped[int | None] = mapped_column(ForeignKey("attendance.id"))
    position: Mapped[int]
    kind: Mapped[terms.StatementKind]
    text: Mapped[str] = mapped_column(info=holds.minuted("Särskilt yttrande eller protokollsanteckning", personal=True))


def _partial_unique_index(name: str, *columns: str, where: str) -> Index:
    """Build a unique index over the rows that match a condition."""
    condition = text(where)
    return Index(
        f"uq_minutes_version_{name}", *columns, unique=True, sqlite_where=condition, postgresql_where=condition
    )


class MinutesVersion(Base):
    """Frozen minutes, or one § attested at once: a file, its SHA-256, whether it is void.

    ``paragraph_id`` is the § of an immediate attestation (rule IMM), None for the whole minutes.
    For each, only one version is valid at a time (rule UNL).
    """

    __tablename__ = "minutes_version"
    __table_args__ = (
        UniqueConstraint("id", "sha256"),
        _partial_unique_index("version_of_minutes", "meeting_id", "number", where="paragraph_id IS NULL"),
        _partial_unique_index("version_of_paragraph", "paragraph_id", "number", where="paragraph_id IS NOT NULL"),
        _partial_unique_index("minutes_hold", "meeting_id", where="paragraph_id IS NULL AND voided_at IS NULL"),
        _partial_unique_index("paragraph_holds", "paragraph_id", where="voided_at IS NULL"),
        CheckConstraint("(voided_at IS NULL) = (void_reason = '')", name="void_has_reason"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    meeting_id: Mapped[int] = mapped_column(ForeignKey("meeting.id"), index=True)
    paragraph_id: Mapped[int | None] = mapped_column(ForeignKey("paragraph.id"))
    number: Mapped[int]
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    frozen_at: Mapped[datetime]
    frozen_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    is_transcript: Mapped[bool] = mapped_column(default=False)  # retyped from minutes that were signed outside Klubba
    voided_at: Mapped[datetime | None]
    void_reason: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl till att protokollet låstes upp"))

    meeting: Mapped[Meeting] = relationship()
    file_version: Mapped[FileVersion] = relationship()
    signers: Mapped[list[Signer]] = relationship(order_by="Signer.id")
    attestations: Mapped[list[Attestation]] = relationship(order_by="Attestation.id", viewonly=True)

    @property
    def data(self) -> dict[str, Any]:
        """The context that the document was rendered from."""
        return self.file_version.data or {}

    @property
    def paragraph_number(self) -> int | None:
        """Return the number of a § that is frozen by itself, None for the whole minutes."""
        return self.data["paragrafer"][0]["tal"] if self.paragraph_id else None

    @property
    def original_id(self) -> int | None:
        """The signed file that a transcript was retyped from, once it is registered."""
        return self.attestations[-1].scan_id if self.is_transcript and self.attestations else None

    @property
    def signatures(self) -> list[Attestation | None]:
        """Each signer's attestation, or None, in the order of the signers."""
        return [self.signature_of(signer.person_id) for signer in self.signers]

    @property
    def waiting(self) -> list[Signer]:
        """The signers who have not signed yet."""
        return [signer for signer in self.signers if self.signature_of(signer.person_id) is None]

    def signature_of(self, person_id: int) -> Attestation | None:
        """Return a person's attestation of this version, or None."""
        return next((attestation for attestation in self.attestations if attestation.person_id == person_id), None)

    def is_signer(self, person_id: int) -> bool:
        """Return whether a person is one of this version's signers (rule ATT)."""
        return any(signer.person_id == person_id for signer in self.signers)

    def waits_for(self, person_id: int) -> bool:
        """Return whether a person is a signer who has not signed yet."""
        return any(signer.person_id == person_id for signer in self.waiting)


class Signer(Base):
    """A person who must sign this frozen version; nobody is listed twice (rule ATT)."""

    __tablename__ = "signer"
    __table_args__ = (
        enum_check("role", terms.SignerRole),
        enum_check("replaced_because", terms.SignerAbsence),
        UniqueConstraint("minutes_version_id", "person_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True, info=points.AWAITED)
    role: Mapped[terms.SignerRole]
    name: Mapped[str] = mapped_column(info=holds.kept("Den som justerar ett protokoll", Stays.MINUTES, personal=True))
    # Of somebody who signs in the place of another, whose role it is.
    replaced_name: Mapped[str] = mapped_column(
        default="", info=holds.kept("Den som någon annan justerar i stället för", Stays.MINUTES)
    )
    replaced_because: Mapped[terms.SignerAbsence | None]

    person: Mapped[Person] = relationship()

    @property
    def title(self) -> str:
        """What stands after the name: the role, or whose place the person signs in and why."""
        return terms.format_signer_title(self.role, self.replaced_name, self.replaced_because)


class Attestation(Base):
    """One signature on a frozen version's exact bytes; the database enforces rule ATT."""

    __tablename__ = "attestation"
    __table_args__ = (
        enum_check("method", terms.AttestationMethod),
        UniqueConstraint("minutes_version_id", "person_id"),
        ForeignKeyConstraint(
            ["minutes_version_id", "person_id"],
            ["signer.minutes_version_id", "signer.person_id"],
            name="fk_attestation_signer",
        ),
        ForeignKeyConstraint(
            ["minutes_version_id", "sha256"],
            ["minutes_version.id", "minutes_version.sha256"],
            name="fk_attestation_same_bytes",
        ),
        CheckConstraint("(method = 'on_paper') = (scan_id IS NOT NULL)", name="paper_has_scan"),
        CheckConstraint("(method IN ('remote', 'uploaded')) = (evidence_id IS NOT NULL)", name="outside_has_evidence"),
        CheckConstraint("method <> 'in_tool' OR assurance <> ''", name="in_tool_says_how"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int]
    person_id: Mapped[int]
    sha256: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    method: Mapped[terms.AttestationMethod]
    attested_on: Mapped[date]
    registered_at: Mapped[datetime]
    registered_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    scan_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    assurance: Mapped[str] = mapped_column(default="", info=holds.NO_TEXT)  # how the signer authenticated
    evidence_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))  # a signature


class Extract(Base):
    """A certified extract that was taken of attested minutes."""

    __tablename__ = "extract"

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"), index=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    paragraphs: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # "§ 62"
    made_at: Mapped[datetime]
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)

    file_version: Mapped[FileVersion] = relationship()


append_only(MinutesVersion, mutable=("voided_at", "void_reason"))
# A fully signed version is never voided, and a voided one is never restored (rule UNL).
reject_unless(
    MinutesVersion,
    "signed_by_all_holds",
    """OLD.voided_at IS NULL AND EXISTS (
    SELECT 1 FROM signer AS s LEFT JOIN attestation AS a
    ON a.minutes_version_id = s.minutes_version_id AND a.person_id = s.person_id
    WHERE s.minutes_version_id = OLD.id AND a.id IS NULL
) OR OLD.voided_at IS NOT NULL AND NEW.voided_at IS NOT NULL AND NEW.voided_at = OLD.voided_at AND """  # noqa: S608 -- no input
    + allow_erasure(MinutesVersion, "void_reason"),
    operation="UPDATE OF voided_at, void_reason",
)
append_only(Signer)
# The signers are fixed at freezing: none is added after the first signature (rule ATT).
reject_unless(
    Signer,
    "before_signatures",
    """NOT EXISTS (
    SELECT 1 FROM attestation AS a WHERE a.minutes_version_id = NEW.minutes_version_id
)""",
)
# Nobody signs a § by itself that they were recused from (rules ATT, IMM).
reject_unless(
    Signer,
    "not_recused",
    """NOT EXISTS (
    SELECT 1 FROM minutes_version AS v JOIN paragraph AS p ON p.id = v.paragraph_id
    JOIN attendance AS t ON t.meeting_id = v.meeting_id AND t.person_id = NEW.person_id
    JOIN attendance_change AS c ON c.attendance_id = t.id
    AND c.kind = 'recused' AND c.ruling <> 'not_recused'
    JOIN paragraph AS f ON f.id = c.from_paragraph_id
    LEFT JOIN paragraph AS u ON u.id = c.to_paragraph_id
    WHERE v.id = NEW.minutes_version_id AND p.position >= f.position
    AND (u.id IS NULL OR p.position <= u.position)
)""",
)
append_only(Attestation)
# A voided version cannot be signed (rule UNL).
reject_unless(
    Attestation,
    "of_holding_version",
    """EXISTS (
    SELECT 1 FROM minutes_version AS v WHERE v.id = NEW.minutes_version_id AND v.voided_at IS NULL
)""",
)
append_only(Extract)

WORDS_OF_PARAGRAPH = "words_of_paragraph"
_DOORS_CLOSED = Paragraph.behind_closed_doors.is_(literal_column("true"))  # SQLite needs the index's own words
secrecy.mark(Paragraph.id, secrecy.CLOSED_DOORS, _DOORS_CLOSED)
secrecy.link(Paragraph.case_id, Paragraph.id)
secrecy.link(Paragraph.agenda_item_id, Paragraph.id)
secrecy.link(Paragraph.id, Paragraph.agenda_item_id)
secrecy.link(Paragraph.id, Paragraph.record_id)
secrecy.link(Paragraph.record_id, Paragraph.id, only_own_mark=True)
_ABOVE = AgendaItem.__table__.alias("item_above")
_LATER_ITEM = AgendaItem.__table__.alias("later_item")
_OTHER = Paragraph.__table__.alias("other_paragraph")
# Information under another item has no § of its own. It is part of the nearest § above it,
# other than the lettered § of another sub-item.
secrecy.link(
    AgendaItem.id,
    Paragraph.id,
    AgendaItem.subordinate & (AgendaItem.kind == ItemKind.INFORMATION),
    _ABOVE.c.meeting_id == AgendaItem.meeting_id,
    _ABOVE.c.position < AgendaItem.position,
    Paragraph.agenda_item_id == _ABOVE.c.id,
    ~(_ABOVE.c.subordinate & Paragraph.is_lettered),
    ~exists()
    .where(_LATER_ITEM.c.meeting_id == AgendaItem.meeting_id, _OTHER.c.agenda_item_id == _LATER_ITEM.c.id)
    .where(_LATER_ITEM.c.position > _ABOVE.c.position, _LATER_ITEM.c.position <= AgendaItem.position)
    .where((_LATER_ITEM.c.id == AgendaItem.id) | ~(_LATER_ITEM.c.subordinate & _OTHER.c.is_lettered))
    .correlate_except(_LATER_ITEM, _OTHER),
)
secrecy.link(QuotedParagraph.paragraph_id, QuotedParagraph.quoted_in_id)
# The same, where a person or an earlier release has quoted the heading.
secrecy.link(
    Paragraph.id,
    _OTHER.c.id,
    _OTHER.c.meeting_id == Paragraph.meeting_id,
    _OTHER.c.standing == StandingPart.AGENDA,
    DecisionClause.paragraph_id == _OTHER.c.id,
    func.replace(DecisionClause.text, "”" + Paragraph.heading + "”", "") != DecisionClause.text,
)
secrecy.link(
    Paragraph.id,
    MinutesVersion.id,
    MinutesVersion.meeting_id == Paragraph.meeting_id,
    MinutesVersion.paragraph_id.is_(None) | (MinutesVersion.paragraph_id == Paragraph.id),
)
secrecy.link(MinutesVersion.id, MinutesVersion.file_version_id)
secrecy.link(Attestation.minutes_version_id, Attestation.scan_id)
secrecy.link(Attestation.minutes_version_id, Attestation.evidence_id)
secrecy.link(
    Paragraph.id,
    Extract.id,
    MinutesVersion.meeting_id == Paragraph.meeting_id,
    Extract.minutes_version_id == MinutesVersion.id,
    FileVersion.id == Extract.file_version_id,
    secrecy.json_list_has(FileVersion.data, "paragrafer", "tal", Paragraph.number),
)
secrecy.link(Extract.id, Extract.file_version_id)
# A mark on the meeting's own case covers the minutes as a whole, and so what is taken out of any §.
secrecy.link(Meeting.case_id, Paragraph.id, Paragraph.meeting_id == Meeting.id, target=WORDS_OF_PARAGRAPH)
secrecy.link(WaitingMatter.paragraph_id, WaitingMatter.id, source=WORDS_OF_PARAGRAPH)
