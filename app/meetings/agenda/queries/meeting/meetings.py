"""Meeting queries, and the immutable row types that this package's queries return."""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, time
from itertools import chain, combinations, count
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, and_, func, or_, select
from sqlalchemy.orm import Session, contains_eager, joinedload

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body
from app.documents.files.domain import choose_annex_title, format_size
from app.documents.word import parse_prose
from app.kernel.core.days import MeetingDate, date_slug
from app.kernel.core.errors import NotFound
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.mail.statuses import DeliveryStatus, derive_status
from app.kernel.text import json_notation, sensitive_content
from app.meetings.agenda.domain.annexes.annex_mentions import Wording, may_mention
from app.meetings.agenda.domain.annexes.annex_references import CitingText, Numbering, Reference, Remark
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, StandingPart, describe_election, is_close
from app.meetings.agenda.domain.meeting import states as state_rules
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.kinds import SummonsKind
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideMethod, OutsideSending, build_sending
from app.meetings.agenda.models import AgendaItem, FormerMeetingDay, Meeting, NotifiedOccasion, Summons


class MeetingRow(NamedTuple):
    """One meeting in a list."""

    id: int
    held_on: date
    starts_at: time
    ends_at: time
    place: str
    state: state_rules.MeetingState
    body_name: str
    calendar_sequence: int
    ends_on: date | None = None
    body_id: int | None = None
    not_held_cause: NotHeldCause | None = None
    resumes_at: time | None = None

    @property
    def hours(self) -> Hours:
        """The planned start and end."""
        return Hours(self.held_on, self.starts_at, self.ends_at, self.ends_on, self.resumes_at)


class AnnexRow(NamedTuple):
    """One annex with the file behind it; ``size`` in bytes."""

    id: int
    number: int
    title: str
    item_id: int | None
    file_version_id: int
    filename: str
    media_type: str
    size: int
    sha256: str
    secrecy: str = ""  # the provision that may apply, else empty
    is_withdrawn: bool = False  # only the office reads it

    @property
    def size_words(self) -> str:
        """Return the size in words: "1,2 MB"."""
        return format_size(self.size)


class ItemRow(NamedTuple):
    """One agenda item with its number, proposal and annexes."""

    label: str  # "6" or "6 a"
    clauses: tuple[str, ...]
    annexes: tuple[AnnexRow, ...]
    id: int
    position: int
    kind: ItemKind
    standing: StandingPart
    heading: str
    background: str
    presenter: str
    case_number: str
    sent_as: str  # the number in the summons, empty for an item that is not in it
    details: ItemDetails
    subordinate: bool = False
    added_late: bool = False
    case_id: int | None = None
    version: int = 0
    secrecy: str = ""  # the provision by which it is secret, whatever the source, else empty
    frozen: bool = False  # read from a summons: the background is blocks as JSON, see `blocks`
    at: str = ""  # "ca kl. 10.15", as a summons says it
    references: tuple[Reference, ...] = ()
    ruled: int = 0  # how many of the first att-satser come from a proposed ruling
    settled: str = ""  # of an item in a summons: the decision or withdrawal that has taken it off the agenda since
    is_withdrawn: bool = False
    is_taken_off: bool = False  # an application that is neither withdrawn nor settled

    @property
    def newer_annexes(self) -> dict[int, AnnexRow]:
        """Map an annex's number to a later one with the same filename and no title of its own: a likely new version."""
        return {
            annex.number: later
            for annex, later in combinations(self.annexes, 2)
            if later.filename == annex.filename and later.title in {annex.title, choose_annex_title("", later.filename)}
        }

    @property
    def is_close(self) -> bool:
        return is_close(self, subordinate=self.subordinate)

    @property
    def settled_word(self) -> str:
        if self.is_taken_off:
            return "Utgår"
        return "Återtagen, utgår" if self.is_withdrawn else "Redan avgjort"

    @property
    def numbering(self) -> Numbering:
        return {annex.id: annex.number for annex in self.annexes}

    @property
    def citing_text(self) -> CitingText:
        wording = Wording(self.background, self.clauses[self.ruled :], (self.heading, *self.clauses[: self.ruled]))
        return CitingText.read(wording, self.references, self.numbering)

    @property
    def remarks(self) -> list[Remark]:
        """What to tell the writer about the annex numbers in the text."""
        is_citing = may_mention(self.background, self.heading, *self.clauses)
        return self.citing_text.list_remarks(self.numbering) if is_citing else []

    @property
    def blocks(self) -> list[Any]:
        """Return the background as the blocks that a template lays out."""
        if not self.frozen:
            return parse_prose(self.background)
        return json.loads(self.background) if self.background else []

    @property
    def numbers(self) -> tuple[str, ...]:
        """Anything that looks like a personnummer in the heading, which is shown publicly."""
        return sensitive_content.list_numbers_and_masks(self.heading)

    @property
    def secret(self) -> tuple[str, ...]:
        """Return the provisions on secrecy that may apply to the item or its annexes, each once."""
        provisions = (self.secrecy, *(annex.secrecy for annex in self.annexes))
        return tuple(dict.fromkeys(filter(None, provisions)))

    @property
    def election(self) -> str:
        """What the election is for, in Swedish; empty if the item is no election."""
        if self.frozen:
            return self.details.election_of
        if self.kind is not ItemKind.ELECTION:
            return ""
        return describe_election(self.details)


class Convenee(NamedTuple):
    """Somebody who is called to the meeting, or gets the summons for information."""

    person_id: int
    name: str
    role: str
    organisation: str
    email: str
    required: bool  # a regular, or an invited person whose part is not only information

    @property
    def text(self) -> str:
        """Return name and role on one line."""
        return f"{self.name}, {self.role}" if self.role else self.name


class Convened(NamedTuple):
    """Everybody who gets the summons, in the columns of the document."""

    regulars: tuple[Convenee, ...]
    substitutes: tuple[Convenee, ...]
    others: tuple[Convenee, ...]
    for_information: tuple[Convenee, ...]

    @property
    def everybody(self) -> tuple[Convenee, ...]:
        """The people of all four columns, each once."""
        return (*self.regulars, *self.substitutes, *self.others, *self.for_information)


class RecipientRow(NamedTuple):
    """A recipient of a summons: delivery status, and when they first opened it in Klubba."""

    person_id: int
    name: str
    email: str  # empty for those who get it on paper
    message_id: int | None  # in the outbox
    gone_at: datetime | None
    failed_at: datetime | None
    last_error: str | None
    opened_at: datetime | None = None
    opened_earlier: bool = False  # has opened an earlier sending, but maybe not this one

    @property
    def letter(self) -> DeliveryStatus:
        """The delivery status of the e-mail."""
        return derive_status(self.gone_at, self.failed_at, self.last_error)


class SummonsRow(NamedTuple):
    """One sending with its recipients."""

    id: int
    version: int
    kind: SummonsKind
    sent_at: datetime
    sent_by: str
    late: bool
    file_version_id: int | None
    data: str  # what the newest was made from, as JSON; empty for those before it
    recipients: tuple[RecipientRow, ...]
    outside_on: date | None = None
    outside_method: OutsideMethod | None = None

    @property
    def outside(self) -> OutsideSending | None:
        return build_sending(self.outside_on, self.outside_method)


class StoryRow(NamedTuple):
    """One thing that happened to the meeting or to an item on its agenda."""

    at: datetime
    who: str
    action: str
    sentence: str


class SentPapers(NamedTuple):
    """The contents of one sent summons, as pages show them."""

    version: int
    time: Mapping[str, str]  # dag, klockslag, plats, detaljer, lank
    convener: str
    convened: Convened
    items: tuple[ItemRow, ...]
    annexes: tuple[AnnexRow, ...]  # also those that belong to no item
    kept_count: int = 0  # how many items of the newest summons are still on the agenda
    withdrawn: tuple[AnnexRow, ...] = ()  # these are in neither ``annexes`` nor ``items``
    round_table: Sequence[Any] = ()  # the applications side by side, as running text


class Papers(NamedTuple):
    """The items and annexes that a user reads, and the summons they come from, if any."""

    items: tuple[ItemRow, ...]
    annexes: tuple[AnnexRow, ...]
    time: Mapping[str, str]
    sent: SentPapers | None = None


@dataclass(frozen=True, slots=True)
class MeetingWhole:
    """Everything that the meeting's page needs."""

    meeting: Meeting
    items: tuple[ItemRow, ...]
    annexes: tuple[AnnexRow, ...]
    time: Mapping[str, str]  # dag, klockslag, plats, detaljer, lank
    sent: SentPapers | None  # what the rest of it is read from, unless it is being written
    convened: Convened
    summonses: tuple[SummonsRow, ...]  # newest first
    events: tuple[StoryRow, ...]  # newest first


def get_meeting(session: Session, meeting_id: int) -> Meeting:
    """Return one meeting with its body, case and convener; raises NotFound."""
    options = (joinedload(Meeting.body), joinedload(Meeting.case), joinedload(Meeting.convener))
    return db.or_404(session.get(Meeting, meeting_id, options=options))


def list_meetings_where(session: Session, *conditions: ColumnElement[bool]) -> Sequence[Meeting]:
    """Return the meetings that match the conditions, with their bodies, by start time."""
    return session.scalars(
        select(Meeting)
        .where(*conditions)
        .order_by(Meeting.held_on, Meeting.starts_at, Meeting.id)
        .options(joinedload(Meeting.body))
    ).all()


class MovedMeeting(NotFound):
    """The meeting once planned for that day has been moved to another."""

    def __init__(self, meeting: Meeting) -> None:
        super().__init__()
        self.meeting = meeting


def get_meeting_on(session: Session, day: date, body_id: int | None = None, *, lock: bool = False) -> Meeting:
    """Return the meeting for a URL's day; raise MovedMeeting if it has been moved.

    A plain date means the board's first meeting. With ``body_id`` it is that body's first meeting
    of the day. ``lock`` keeps others from changing it until the commit.

    Raises:
        MovedMeeting: when one was to be held that day, and has been moved.
        NotFound: when there never was any.
    """
    statement = (
        _select_first_on_day(lock, day=day)
        if body_id is None
        else _select_first_of_body(day=day, body_id=body_id, lock=lock)
    )
    row = execute(session, statement).first()
    if row is None:
        for moved_id, old_day in list_moved_meetings(session):
            if date_slug(old_day) == date_slug(day):
                moved_meeting = get_meeting(session, moved_id)
                if body_id in {None, moved_meeting.body_id}:
                    raise MovedMeeting(moved_meeting)
        raise NotFound
    day_meeting: Meeting = row.Meeting
    memo.memoize(session, f"outline of {day_meeting.id}", lambda: db.from_row(MeetingOutline, row))
    return day_meeting


class MeetingOutline(NamedTuple):
    """What every page of a meeting says of its agenda and its first summons."""

    item_count: int
    summons_sent_at: datetime | None
    summons_outside_on: date | None


def get_outline(session: Session, meeting_id: int) -> MeetingOutline:
    """Return the outline. It costs a page no statement, since ``get_meeting_on`` has brought it along."""

    def load() -> MeetingOutline:
        statement = select(*_list_outline_columns()).select_from(Meeting).where(Meeting.id == meeting_id)
        return MeetingOutline(*session.execute(statement).one())

    return memo.memoize(session, f"outline of {meeting_id}", load)


def _list_outline_columns() -> list[ColumnElement[Any]]:
    items = select(func.count(AgendaItem.id)).where(AgendaItem.meeting_id == Meeting.id, ~AgendaItem.subordinate)
    first_summons = (
        select(Summons.sent_at)
        .where(Summons.meeting_id == Meeting.id, Summons.kind != SummonsKind.CANCELLATION)
        .order_by(Summons.version)
        .limit(1)
    )
    return [
        items.scalar_subquery().label("item_count"),
        first_summons.scalar_subquery().label("summons_sent_at"),
        first_summons.with_only_columns(Summons.outside_on).scalar_subquery().label("summons_outside_on"),
    ]


@prepared
def _select_first_on_day(lock: bool, *, day: date) -> Statement:  # noqa: FBT001 -- it shapes the statement
    return _select_first_meeting(lock=lock).where(Meeting.day == day)


def _select_first_of_body(*, day: date, body_id: int, lock: bool) -> Statement:
    return _select_first_meeting(lock=lock).where(Meeting.held_on == day, Meeting.body_id == body_id)


def _select_first_meeting(*, lock: bool) -> Select[*tuple[Any, ...]]:
    statement: Select[*tuple[Any, ...]] = (
        select(Meeting, *_list_outline_columns())
        .join(Meeting.body)
        .order_by(Meeting.starts_at, Meeting.id)
        .limit(1)
        .options(contains_eager(Meeting.body), joinedload(Meeting.case), joinedload(Meeting.convener))
    )
    if not lock:
        return statement
    return statement.with_for_update(read=True, of=Meeting).execution_options(populate_existing=True)


def list_moved_meetings(session: Session, *, only_summoned: bool = False) -> list[tuple[int, MeetingDate]]:
    """Return (meeting id, old day) for every move of a meeting, the latest first.

    ``only_summoned`` keeps the moves made after the summons, whose e-mails have the old URL.
    """
    moves = session.scalars(select(FormerMeetingDay).order_by(FormerMeetingDay.id.desc()))
    return [(move.meeting_id, move.day) for move in moves if move.was_shared or not only_summoned]


def allocate_meeting_date(session: Session, body: Body, held_on: date, own_id: int | None = None) -> MeetingDate:
    """Return an unused URL date for a body's meeting; the board's first gets the plain date.

    A URL that has been e-mailed for another meeting stays reserved, even after a move.
    """
    other_days = session.scalars(select(Meeting.day).where(Meeting.held_on == held_on, Meeting.id != (own_id or 0)))
    used_slugs = {other_day.slug for other_day in other_days}
    used_slugs |= {
        old_day.slug for meeting_id, old_day in list_moved_meetings(session, only_summoned=True) if meeting_id != own_id
    }
    name = "" if body.kind is BodyKind.BOARD else re.sub(r"-(?=\d+$)", "", json_notation.unique_slugs([body.name])[0])
    stem = "-".join(filter(None, (held_on.isoformat(), name)))
    numbered_slugs = (f"{stem}-{suffix}" for suffix in count(2))
    return MeetingDate.from_slug(next(slug for slug in chain([stem], numbered_slugs) if slug not in used_slugs))


def select_meeting_case_ids() -> Select[int]:
    """Select the ids of the cases that hold the meetings' own records."""
    return select(Meeting.case_id)


def find_meeting_of_case(session: Session, case_id: int) -> Meeting | None:
    """Return the meeting whose own records are in a case, with its body, or None."""
    return next(iter(list_meetings_where(session, Meeting.case_id == case_id)), None)


def lock_meeting(session: Session, meeting_id: int) -> None:
    """Lock the meeting's row, so that two people cannot number or send at the same time."""
    session.execute(select(Meeting.id).where(Meeting.id == meeting_id).with_for_update())


def find_meeting_id_on_day(session: Session, *, body_id: int, day: date) -> int | None:
    """Return the id of the body's first meeting on a day, if there is one."""
    return next((day_meeting.id for day_meeting in list_meetings_on_day(session, body_id=body_id, day=day)), None)


def list_meetings_on_day(session: Session, *, body_id: int, day: date) -> Sequence[Meeting]:
    """Return the body's meetings on a day in the order of their hours, cancelled ones too."""
    return list_meetings_where(session, Meeting.body_id == body_id, Meeting.held_on == day)


def find_latest_meeting(session: Session, *, body_id: int) -> Meeting | None:
    """Return the body's latest meeting by day, whose hours and place the next one often has."""
    return session.scalar(select(Meeting).where(Meeting.body_id == body_id).order_by(Meeting.held_on.desc()).limit(1))


def find_last_planned_meeting(session: Session, body_id: int) -> Meeting | None:
    """Return the body's most recently created meeting, which has the office's latest choices."""
    own_meetings = select(Meeting).where(Meeting.body_id == body_id, ~Meeting.is_imported)
    return session.scalar(own_meetings.order_by(Meeting.id.desc()).limit(1))


def has_sent_summons(session: Session, body_id: int) -> bool:
    summoned = select(Summons.id).join(Meeting, Meeting.id == Summons.meeting_id).where(Meeting.body_id == body_id)
    return session.scalar(summoned.limit(1)) is not None


def list_meetings_in_states(session: Session, states: Iterable[MeetingState]) -> Sequence[Meeting]:
    return list_meetings_where(session, Meeting.state.in_(states))


def list_meetings_of_body(session: Session, body_id: int) -> Sequence[Meeting]:
    """Return the meetings of a body in the order of their days, cancelled ones left out."""
    return list_meetings_where(session, Meeting.body_id == body_id, Meeting.state != state_rules.MeetingState.CANCELLED)


def find_present_day(session: Session, body_id: int, day: date) -> date | None:
    """Return the day of the meeting that is, or once was, planned for a day. None if it is cancelled or unknown."""
    days = {meeting.id: meeting.held_on for meeting in list_meetings_of_body(session, body_id)}
    former_days = session.scalars(select(FormerMeetingDay).order_by(FormerMeetingDay.id))
    moved = {row.day.isoformat(): days[row.meeting_id] for row in former_days if row.meeting_id in days}
    return next((held_on for held_on in days.values() if held_on == day), moved.get(day.isoformat()))


def _select_meeting_rows() -> Select[*tuple[Any, ...]]:
    return (
        select(
            Meeting.id,
            Meeting.day.label("held_on"),
            Meeting.starts_at,
            Meeting.ends_at,
            Meeting.place,
            Meeting.state,
            Body.name.label("body_name"),
            Meeting.calendar_sequence,
            Meeting.ends_on,
            Meeting.body_id,
            Meeting.not_held_cause,
            Meeting.resumes_at,
        )
        .join(Body, Body.id == Meeting.body_id)
        .order_by(Meeting.held_on, Meeting.starts_at, Meeting.id)
    )


def list_meeting_rows(session: Session) -> list[MeetingRow]:
    return db.fetch_all(session, MeetingRow, _select_meeting_rows())


def list_meetings_to_summon(session: Session, until: date, today: date) -> list[MeetingRow]:
    """Return the unsummoned meetings up to a day, all summoned ones, and coming ones that have been cancelled."""
    return db.fetch_all(session, MeetingRow, _select_meetings_to_summon(until=until, today=today))


@prepared
def _select_meetings_to_summon(*, until: date, today: date) -> Statement:
    unsent = and_(Meeting.state.in_(state_rules.UNSENT), Meeting.held_on <= until)
    summoned = Meeting.state == state_rules.MeetingState.SUMMONED
    was_told = Meeting.id.in_(select(NotifiedOccasion.meeting_id)) & (Meeting.held_on >= today)
    called_off = Meeting.state.in_(sorted(state_rules.UNSENT | {MeetingState.CANCELLED})) & was_told
    return _select_meeting_rows().where(or_(unsent, summoned, called_off))
