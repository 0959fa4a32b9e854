"""The machine's own record of what was moved, won and signed. It imports nothing of the product."""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple


class Grant(NamedTuple):
    """Öre for the year that is paid from, and in all."""

    first_year: int
    total: int


REJECTED, POSTPONED = Grant(0, 0), "postponed"
PROPOSAL, REJECTION, TODAY = "proposal", "rejection", "today"  # a motion's side is its id
SEATS, QUORUM = 5, 3
Side = int | str
Verdict = Grant | str | None


class BrokenInvariant(AssertionError):  # noqa: N818
    def __init__(self, findings: list[tuple[str, str]]) -> None:
        super().__init__("; ".join(f"{name}: {detail}" for name, detail in findings))
        self.names = {name for name, _ in findings}


@dataclass(eq=False)
class Settlement:
    """A decision that is no § in Klubba. It overtakes the §§ that were signed before it."""

    grant: Grant
    record_id: int | None
    label: str
    day: date
    decider: str
    overtakes: list[Paragraph]


@dataclass(eq=False)
class Case:
    """An application, a change of its grant, or a budget, whose amount is next year's frame."""

    application_id: int | None
    case_id: int
    is_change: bool = False
    proposal: Grant | None = None
    offered_for: tuple[Paragraph, Grant] | None = None  # the decision that the agreement cites
    is_agreed: bool = False
    settlement: Settlement | None = None
    versions: dict[str, Grant] = field(default_factory=dict)  # of a budget

    @property
    def is_budget(self) -> bool:
        return self.application_id is None


@dataclass
class Motion:
    id: int
    kind: str
    verdict: Verdict = None  # what it makes of the ruling if it wins
    withdrawn: bool = False
    words: str = ""


@dataclass
class Answer:
    id: int
    is_ballot: bool
    winner: Side
    loser: Side


@dataclass
class Tenure:
    """A person's time as ledamot or substitute for one of the board's seats."""

    seat: int
    person_id: int
    is_substitute: bool
    first_day: date = date.min
    last_day: date = date.max


def map_holders(tenures: list[Tenure], day: date, *, substitutes: bool = False) -> dict[int, int]:
    """Map each seat that has a ledamot, or else a substitute, on a day to that person."""
    valid = (each for each in tenures if each.is_substitute == substitutes and each.first_day <= day <= each.last_day)
    return dict(sorted((each.seat, each.person_id) for each in valid))


def list_serving(tenures: list[Tenure], day: date, present: set[int]) -> list[int]:
    """List who sits in each seat: its ledamot, or else its substitute. An empty seat still counts among the five."""
    candidates = (map_holders(tenures, day), map_holders(tenures, day, substitutes=True))
    sitting = ([each[seat] for each in candidates if each.get(seat) in present] for seat in range(SEATS))
    return [people[0] for people in sitting if people]


@dataclass(eq=False)
class Meeting:
    id: int
    day: date
    body: str
    decides: bool
    state: str = "planned"
    is_blocked: bool = False  # the last attempt to lock it was refused
    proposals: dict[Case, Grant] = field(default_factory=dict)
    removed: list[tuple[int, Case, Grant | None]] = field(default_factory=list)
    sent: set[Case] = field(default_factory=set)  # the cases that its summons has
    withdrawals: int = 0
    is_public: bool = False
    present: set[int] = field(default_factory=set)
    signers: list[int] = field(default_factory=list)  # chair, secretary and justerare, or who signs instead
    resumed_on: date | None = None  # the day of its cases, after an adjournment
    was_not_held: bool = False
    words_id: int | None = None  # a § without a case that raises the grant in words

    @property
    def decided_on(self) -> date:
        return self.resumed_on or self.day

    def follow(self, case: Case) -> None:
        """An application's item has the office's latest proposal until a summons has sent it."""
        if case.application_id and case.proposal and case in self.proposals and case not in self.sent:
            self.proposals[case] = case.proposal


@dataclass(eq=False)
class Paragraph:
    id: int
    place: int
    meeting: Meeting
    case: Case
    proposed: Grant | None
    entered: Grant | None
    instead: Grant | None = None  # entered after the proposal fell
    is_tabled: bool = False
    is_dropped: bool = False
    is_untreated: bool = False  # for lack of a quorum
    is_text: bool = False  # signed without a ruling, which two people have stated
    corrected: Grant | None = None
    at_once: str = ""  # "locked" or "signed", by itself
    motions: dict[Side, Motion] = field(default_factory=dict)
    answers: list[Answer] = field(default_factory=list)
    read_holder: Callable[[], Side | None] | None = None  # after questions in an unusual order
    assignments: dict[int, tuple[str, int, date]] = field(default_factory=dict)

    @property
    def is_signed(self) -> bool:
        return self.at_once == "signed" or self.meeting.state == "attested"

    @property
    def is_open(self) -> bool:
        return not self.at_once and self.meeting.state in {"in_session", "minutes_drafting"}

    def is_void(self, answer: Answer) -> bool:
        sides = (self.motions.get(side) for side in (answer.winner, answer.loser))
        return any(motion and motion.withdrawn for motion in sides)

    def find_winner(self) -> Side | None:
        """Return the side that holds the ruling after the last question; None if none was put."""
        holder = postponing = None
        last = {frozenset((a.winner, a.loser)): a for a in self.answers if not self.is_void(a)}
        for sides, answer in last.items():
            if sides == {PROPOSAL, REJECTION}:
                keeps_amendment = answer.winner == PROPOSAL and holder in self.motions
                holder = holder if keeps_amendment else answer.winner
            elif TODAY in sides:
                if answer.winner != TODAY and self.motions[answer.winner].verdict:
                    postponing = answer.winner
            elif REJECTION not in sides:  # else an addition
                against_holder = last.get(frozenset((holder, answer.winner)))
                has_lost = against_holder is not None and against_holder.winner == holder
                if not has_lost or holder == REJECTION:
                    holder = answer.winner
        return postponing or (self.read_holder() if self.read_holder else holder)

    def list_results(self) -> list[tuple[Side, Side]]:
        """List the last (winner, loser) of each question between the proposal, avslag and amendments."""
        rivals = {PROPOSAL, REJECTION, *(m.id for m in self.motions.values() if m.kind == "amendment")}
        results = [(a.winner, a.loser) for a in self.answers if {a.winner, a.loser} <= rivals and not self.is_void(a)]
        return [result for turn, result in enumerate(results) if set(result) not in map(set, results[turn + 1 :])]

    def may_be_corrected_to(self, grant: Grant) -> bool:
        was_put = any(TODAY not in {answer.winner, answer.loser} for answer in self.answers)
        return grant == self.verdict if was_put else (grant == REJECTED) == (self.verdict == REJECTED)

    def enter(self, grant: Grant) -> None:
        if self.find_winner() == REJECTION:
            self.instead = grant
        else:
            self.entered = grant
            self.is_tabled = self.is_dropped = self.is_untreated = False

    @property
    def verdict(self) -> Verdict:
        """What the § must say if it is locked."""
        winner = self.find_winner()
        if self.is_dropped or self.is_untreated or not self.meeting.decides:
            return None
        if self.is_tabled:
            return POSTPONED
        if winner in self.motions:
            return self.motions[winner].verdict
        if winner == REJECTION:
            return self.instead
        return (self.proposed if winner == PROPOSAL else None) or self.entered


def is_overturned_by_fall(paragraphs: list[Paragraph], paragraph: Paragraph) -> bool:
    """Tell whether an unsigned § has a ruling though its proposal fell and the matter was decided."""
    effect = find_in_effect(paragraphs, paragraph.case)
    is_decided = effect is not None and not (paragraph.case.is_budget and effect[1] == REJECTED)
    return is_decided and paragraph.find_winner() == REJECTION and isinstance(paragraph.verdict, Grant)


def find_in_effect(paragraphs: list[Paragraph], case: Case) -> tuple[Paragraph | Settlement, Grant] | None:
    """Return the latest signed § or other decision that settles a case, and its amounts after rättelser."""
    settling = [p for p in paragraphs if p.case is case and p.is_signed and isinstance(p.verdict, Grant)]
    latest = max(settling, key=lambda p: (p.meeting.decided_on, p.place), default=None)
    if case.settlement and (latest is None or latest in case.settlement.overtakes):
        return case.settlement, case.settlement.grant
    return latest and (latest, latest.corrected or latest.verdict)
