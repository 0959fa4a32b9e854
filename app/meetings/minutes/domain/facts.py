"""An immutable snapshot of one meeting's minutes, which all rules here work on. Pure.

A place is a paragraph's position in the minutes, counted from 1; it is not a § number. People are
identified by the ids of their rows in the roster (``Attendee.id``).
"""

import re
from collections.abc import Callable, Container, Iterable
from dataclasses import dataclass, field
from datetime import date, datetime, time
from enum import StrEnum
from functools import cached_property, wraps
from typing import Any, ClassVar, cast

from app.association.organisation.domain.charter import Charter
from app.association.register.domain.rulings import MatterRuling
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, is_close
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.attendance.presence import Attendee, PresenceTable, build_presence_table, has_recusal
from app.meetings.minutes.domain.decision.decision_draft import Draft, draft_from_text
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.terms import FixLocation, Problem, Severity

_QUESTION_PREFIX = re.compile(r"^(?:i )?(?:frågan )?(?:om )?(?!$)", re.IGNORECASE)


def format_question_suffix(question: str) -> str:
    """Return " i frågan om stödet till Vägen vidare"; empty for the § as a whole."""
    return f" i frågan om {question}" if question else ""


def strip_question_prefix(text: str) -> str:
    """Normalize a typed question by removing a leading "i frågan om" and final full stop."""
    return _QUESTION_PREFIX.sub("", " ".join(text.split())).rstrip(".")


def split_nonblank_lines(text: str) -> list[str]:
    return [line for line in map(str.strip, text.splitlines()) if line]


class ActKind(StrEnum):
    """What a § can hold several of besides its text and its decision."""

    MOTION = "motions"
    PROPOSITION = "propositions"
    BALLOT = "ballots"
    DISSENT = "dissents"
    STATEMENT = "statements"


@dataclass(frozen=True, slots=True)
class MotionFacts:
    """A motion; ``text`` follows "yrkar att" and is empty for the standard wording."""

    part: ClassVar = ActKind.MOTION

    id: int
    kind: terms.MotionKind
    movers: tuple[int, ...]
    text: str = ""
    withdrawn: bool = False
    keys: tuple[int, ...] = ()  # the parts of the proposal that it is about; () is all of it
    target_id: int | None = None  # the motion that it supports or opposes, if not the proposal
    ruling: MatterRuling | None = None  # an amendment's own ruling, or the conditions of an addition
    ending: Ending | None = None  # until when, or what for, it postpones
    is_fallback: bool = False  # it counts only if the movers' other motions lose


@dataclass(frozen=True, slots=True)
class Option:
    """One side of a question."""

    kind: terms.OptionKind
    motion_id: int | None = None

    @property
    def token(self) -> str:
        """The option's identifier in forms and URLs."""
        return f"{self.kind}{self.motion_id or ''}"


@dataclass(frozen=True, slots=True)
class PropositionFacts:
    """A question that the chair put, and which side the chair found had won.

    ``asked`` and ``found`` are custom wordings that replace the standard ones. 0.1.0 and 0.2.0
    stored nothing else.
    """

    part: ClassVar = ActKind.PROPOSITION

    id: int
    asked: str = ""
    found: str = ""
    winner: Option | None = None
    loser: Option | None = None


@dataclass(frozen=True, slots=True)
class CandidateFacts:
    """Somebody who got votes in an election."""

    name: str
    votes: int


@dataclass(frozen=True, slots=True)
class BallotFacts:
    """One vote: by name with ``votes``, or secret with counts only."""

    part: ClassVar = ActKind.BALLOT
    id: int
    kind: terms.BallotKind = terms.BallotKind.QUESTION
    secret: bool = False
    yes_means: str = ""
    no_means: str = ""
    majority: terms.Majority = terms.Majority.SIMPLE
    votes: tuple[tuple[int, terms.Choice], ...] = ()
    yes_count: int | None = None
    no_count: int | None = None
    abstain_count: int | None = None
    casting: terms.Choice | None = None
    lot_fell_on: str = ""
    candidates: tuple[CandidateFacts, ...] = ()
    question: str = ""  # a question in the § with other participants than the rest
    yes: Option | None = None  # ``yes_means`` and ``no_means`` only label these two
    no: Option | None = None
    # How many propositions had been put before it; None means all. It is left out of comparisons,
    # so that a changed order causes no edit conflict.
    put_before: int | None = field(default=None, compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class DissentFacts:
    """Somebody's dissent; ``motion_id`` is the motion that it speaks for."""

    part: ClassVar = ActKind.DISSENT
    id: int
    attendee_id: int
    motion_id: int | None = None
    motivation: str = ""
    is_for_proposal: bool = False


@dataclass(frozen=True, slots=True)
class StatementFacts:
    """What is noted after the decision, for somebody or for the body."""

    part: ClassVar = ActKind.STATEMENT
    id: int
    kind: terms.StatementKind
    text: str
    attendee_id: int | None = None


ActFacts = MotionFacts | PropositionFacts | BallotFacts | DissentFacts | StatementFacts


@dataclass(frozen=True, slots=True)
class Deliberation:
    """All that happened at one § besides the decision itself."""

    motions: tuple[MotionFacts, ...] = ()
    propositions: tuple[PropositionFacts, ...] = ()
    ballots: tuple[BallotFacts, ...] = ()
    not_taking_part: tuple[int, ...] = ()
    dissents: tuple[DissentFacts, ...] = ()
    statements: tuple[StatementFacts, ...] = ()

    def find(self, part: ActKind, row_id: int) -> Any:
        """Return the act of a kind with this id, or None."""
        return next((act for act in getattr(self, part) if act.id == row_id), None)

    @property
    def active_motions(self) -> tuple[MotionFacts, ...]:
        """Return the motions that were not withdrawn (rule K3)."""
        return tuple(motion for motion in self.motions if not motion.withdrawn)

    @property
    def in_turn(self) -> tuple[PropositionFacts | BallotFacts, ...]:
        """The propositions and ballots in the order they took place (rule K3)."""
        proposition_count = len(self.propositions)
        acts: list[PropositionFacts | BallotFacts] = list(self.propositions)
        for ballot in reversed(self.ballots):
            acts.insert(proposition_count if ballot.put_before is None else ballot.put_before, ballot)
        return tuple(acts)


NO_DELIBERATION = Deliberation()


WRITING_STATES = frozenset({MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING})

ASKS_FOR_DECISION = frozenset({ItemKind.DECISION, ItemKind.ELECTION})


@dataclass(frozen=True, slots=True)
class AnnexFacts:
    """A paper to the meeting."""

    id: int
    number: int
    title: str
    file_version_id: int
    filename: str = ""
    ruling_digest: str | None = None  # of the ruling that it shows, if not the proposed one
    paragraph_id: int | None = None  # if it was uploaded in the minutes
    is_withdrawn: bool = False

    @property
    def printed_title(self) -> str:
        return f"{self.title} (återkallad)" if self.is_withdrawn else self.title


@dataclass(frozen=True, slots=True)
class ImmediateFacts:
    """The frozen version of a § that is attested by itself (rule IMM)."""

    version_id: int
    attested_on: date | None = None  # the day of the last signature, when everybody has signed


@dataclass(frozen=True)
class ParagraphFacts:
    """One § in its current state, with the proposal and details of its agenda item."""

    id: int
    place: int  # 1, 2, 3 …
    kind: ItemKind
    heading: str
    number: int = 0  # preliminary until the minutes are frozen (rule NUM)
    numbered: bool = False  # the number is final
    label: str = ""  # "§ 57"
    standing: StandingPart = StandingPart.NONE
    agenda_item_id: int | None = None
    agenda_position: int | None = None  # the item's order on the agenda
    agenda_number: str = ""  # "7", known when the §§ have another order than the agenda
    added: bool = False  # at the meeting or late: not on the agenda that was sent
    case_id: int | None = None
    case_number: str = ""
    background: str = ""  # a RichText when it comes from a row, as are the notes
    clauses: tuple[str, ...] = ()  # the decision, without the word "att"
    proposal: tuple[str, ...] = ()  # the agenda's proposed decision
    presenter: str = ""
    notes: str = ""
    dispatch_to: str = ""  # lines
    from_proposal: bool = False  # the decision has not been touched
    annexes: tuple[AnnexFacts, ...] = ()
    version: int = 0
    outcome: terms.Outcome = terms.Outcome.NONE
    outcome_reason: str = ""
    tabled_until: date | None = None
    behind_closed_doors: bool = False
    at_once: bool = False  # attested at once (rule IMM)
    names_sides: bool = False  # see ``MinutesFacts.keeps_old_wording``
    immediate_version: ImmediateFacts | None = None  # the § cannot be edited while it has one
    deliberation: Deliberation = NO_DELIBERATION
    stored_draft: Draft | None = None
    ruling: MatterRuling | None = None  # what takes effect when the § is attested
    proposed_ruling: MatterRuling | None = None
    summoned_proposal: tuple[str, ...] | None = None  # when the proposal was changed after it
    presented_by: str = ""  # printed; ``presenter`` is what the agenda planned
    sub_items: tuple[tuple[int, str], ...] = ()  # (id, heading) of the agenda's sub-items that share it
    is_lettered: bool = False  # its item has sub-items, or is one

    @property
    def is_close(self) -> bool:
        return is_close(self, subordinate=self.is_lettered)

    @property
    def has_text(self) -> bool:
        """Whether anything is written in it. The subheadings of its sub-items do not count."""
        blocks = self.background.blocks if isinstance(self.background, RichText) else [{}]
        has_background = self.background.strip() and not all("mellanrubrik" in block for block in blocks)
        return bool(has_background or self.notes.strip())

    @cached_property
    def draft(self) -> Draft:
        """The stored draft, or one rebuilt from the text of a § that has none."""
        ending = Ending(self.outcome, self.outcome_reason, self.tabled_until)
        return self.stored_draft or draft_from_text(self.clauses, ending, proposal=self.proposal, at_once=self.at_once)

    def problem(
        self, code: str, sentence: str, place: FixLocation = FixLocation.PARAGRAPH, weight: Severity = Severity.ERROR
    ) -> Problem:
        """Build a problem about this §; by default an error that stops the freezing."""
        return Problem(f"freeze.{code}", self.place, f"{self.label}: {sentence}", place, weight)

    def warning(self, code: str, sentence: str, place: FixLocation = FixLocation.PARAGRAPH) -> Problem:
        """Build a warning about this §, which does not stop the freezing."""
        return self.problem(code, sentence, place, Severity.WARNING)


@dataclass(frozen=True, slots=True)
class Break:
    """An adjournment, recorded at the § during which it began."""

    id: int
    place: int
    starts_at: time
    ends_at: time

    @property
    def over_night(self) -> bool:
        """Whether the meeting resumed the next day."""
        return self.ends_at < self.starts_at


@dataclass(frozen=True, slots=True)
class DayBreak:
    """An adjournment to another day; ``place`` is that of the first § of the new day."""

    id: int
    place: int
    starts_on: date
    starts_at: time
    resumes_on: date
    ends_at: time
    is_called_off: bool = False


@dataclass(frozen=True)  # no slots, so that cached_property works
class MinutesFacts:
    """The whole minutes of one meeting."""

    meeting_id: int
    minutes_id: int
    version: int  # of the minutes row: place, times, attestation
    state: MeetingState
    body_id: int
    body_name: str
    held_on: date
    starts_at: time  # as planned
    ends_at: time
    opened_at: time | None  # as it was
    closed_at: time | None
    place: str
    case_id: int
    case_number: str
    charter: Charter
    seats: int  # ordinary seats, vacant ones included (rule F13)
    series: str  # "1:2016", the § numbers' series
    ends_on: date | None = None  # as planned, when that is another day
    closed_on: date | None = None  # as it was, likewise
    attestation_place: str = ""
    attestation_on: date | None = None
    attestation_time: time | None = None
    kept_at: str = ""
    distance_basis: str = ""  # the board's decision that allows distance (rule F16)
    seats_are_proposed: bool = False  # the office has not confirmed their number
    vacant_member_ids: tuple[int, ...] = ()  # whose seats are vacant
    is_remote: bool = False  # everybody takes part at a distance
    has_link: bool = False
    is_link_unused: bool = False
    has_unexplained_duties: bool = False
    breaks: tuple[Break, ...] = ()
    day_breaks: tuple[DayBreak, ...] = ()  # in the order of the §§
    called_off: DayBreak | None = None  # an adjournment that the meeting never resumed after; not among the others
    attendees: tuple[Attendee, ...] = ()
    paragraphs: tuple[ParagraphFacts, ...] = ()

    @cached_property
    def table(self) -> PresenceTable:
        """The table of who attended and who served at every §."""
        return build_presence_table(self.attendees, len(self.paragraphs), self.seats)

    @cached_property
    def computed(self) -> dict[tuple[object, int], Any]:
        """The cache that ``cached_by_paragraph`` fills."""
        return {}

    @cached_property
    def is_in_agenda_order(self) -> bool:
        positions = [p.agenda_position for p in self.paragraphs if p.agenda_position is not None]
        return positions == sorted(set(positions))

    @property
    def planned(self) -> Hours:
        """Return the hours as they were planned."""
        return Hours(self.held_on, self.starts_at, self.ends_at, self.ends_on)

    @property
    def hours(self) -> Hours:
        """The actual hours of the meeting; the planned end until it has been closed."""
        return self.planned.with_actual_times(self.opened_at, self.closed_at, self.closed_on)

    @property
    def lacks_quorum(self) -> bool:
        """Whether some § has no quorum (rule F13)."""
        return not all(self.table.quorum(place).reached for place in self.table.every)

    def day_of(self, place: int) -> date:
        """Return the day on which the § at a place is decided."""
        return next((each.resumes_on for each in reversed(self.day_breaks) if each.place <= place), self.held_on)

    def is_never_reached(self, place: int) -> bool:
        """Return whether the § at a place was adjourned to a day when the meeting did not resume."""
        return self.called_off is not None and self.called_off.place <= place

    def suggest_closing(self, now: datetime) -> dict[str, date | time | None]:
        """Return the values of a form that closes the meeting.

        It has ``opened_at`` only if the noted opening is later today, since no closing could then be accepted.
        """
        if self.called_off:
            last_day = self.called_off.starts_on
            return {"closed_at": self.called_off.starts_at, "closed_on": last_day if last_day > self.held_on else None}
        hours, minute = self.hours.until(now), now.replace(second=0, microsecond=0)
        if hours.held_on == now.date() and minute <= hours.begins:
            return {"opened_at": hours.starts_at, "closed_at": minute.time()}
        return {"closed_at": hours.ends_at, "closed_on": hours.last_day if self.planned.several_days else None}

    @property
    def writable(self) -> bool:
        """Whether the minutes can be edited: the meeting is opened and they are not frozen."""
        return self.state in WRITING_STATES

    def keeps_old_wording(self, paragraph: ParagraphFacts) -> bool:
        """Return whether 0.3.0 or earlier locked a §, whose questions then read as they were signed."""
        return not paragraph.names_sides and (not self.writable or paragraph.immediate_version is not None)

    @property
    def span(self) -> str:
        """The range of all §§, such as "§§ 57–70"; empty if there are none."""
        return self.span_of(1, len(self.paragraphs))

    @property
    def chair(self) -> Attendee | None:
        """The meeting's chair, who leads every § for which nobody else is chosen."""
        return next((person for person in self.attendees if person.chairs), None)

    @property
    def secretary(self) -> Attendee | None:
        """Return who takes the minutes."""
        return next((person for person in self.attendees if person.takes_minutes), None)

    @property
    def attesters(self) -> tuple[Attendee, ...]:
        """Return the elected attesters."""
        return tuple(person for person in self.attendees if person.attests)

    def attesters_at(self, place: int) -> list[Attendee]:
        """Return who attests a §: the meeting's attesters and any for that § alone, unless recused (rule ATT)."""
        return [
            person
            for person in self.attendees
            if person.attests or any(c.kind is terms.ChangeKind.ATTESTING and c.covers(place) for c in person.changes)
            if not has_recusal(person, place)
        ]

    def attendee(self, attendee_id: int | None) -> Attendee | None:
        """Return one person of the roster."""
        return next((person for person in self.attendees if person.id == attendee_id), None)

    def by_person(self, person_id: int) -> Attendee:
        """Return the attendee of a person who is known to be on the roster."""
        return next(person for person in self.attendees if person.person_id == person_id)

    def names(self, ids: Container[int]) -> list[str]:
        """Return the names of some people, in the order of the roster."""
        return [person.name for person in self.attendees if person.id in ids]

    def paragraph(self, paragraph_id: int) -> ParagraphFacts | None:
        """Return one § by its id, or None when it is gone."""
        return next((row for row in self.paragraphs if row.id == paragraph_id), None)

    def by_id(self, paragraph_id: int) -> ParagraphFacts:
        """Return a § that is known to be in these minutes."""
        return next(row for row in self.paragraphs if row.id == paragraph_id)

    def at(self, place: int) -> ParagraphFacts:
        """Return the § at a place, counted from 1."""
        return self.paragraphs[place - 1]

    def beside(self, paragraph: ParagraphFacts, step: int) -> ParagraphFacts | None:
        """Return the § ``step`` places from another, or None past either end."""
        return self.at(paragraph.place + step) if paragraph.place + step in self.table.every else None

    @property
    def pattern(self) -> str:
        """The format of this body's § numbers for the year (rule NUM)."""
        return self.charter.get_paragraph_pattern(self.body_id, self.held_on.year)

    def span_of(self, first: int, last: int) -> str:
        """Return "§§ 61–70" or "§ 63" for the places from first to last."""
        return self.spans(range(first, last + 1))

    def spans(self, places: Iterable[int]) -> str:
        """Return "§§ 57–63, 65–70" for some places."""
        numbers = {self.at(place).number for place in places}
        return terms.format_runs_label(self.pattern, terms.group_into_runs(numbers), self.held_on.year)


def cached_by_paragraph[T](
    compute: Callable[[MinutesFacts, ParagraphFacts], T],
) -> Callable[[MinutesFacts, ParagraphFacts], T]:
    """Compute something about a § once for these facts. A changed copy of the § is not cached."""

    @wraps(compute)
    def cached(facts: MinutesFacts, paragraph: ParagraphFacts) -> T:
        at_place = facts.paragraphs[paragraph.place - 1 : paragraph.place]
        if not at_place or at_place[0] is not paragraph:
            return compute(facts, paragraph)
        key = (compute, paragraph.place)
        if key not in facts.computed:
            facts.computed[key] = compute(facts, paragraph)
        return cast("T", facts.computed[key])

    return cached
