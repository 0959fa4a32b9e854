"""The progress of each § while minutes are written, and the room's big screen. Pure.

The screen never shows drafts, notes or the secretary's background. The proposal is the one that was
sent, and a secret ballot shows only its totals.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes.domain.acts import deliberation_problems
from app.meetings.minutes.domain.ballots import introduction, result
from app.meetings.minutes.domain.decision import decide, is_settled
from app.meetings.minutes.domain.decision_checks import confirmation_problems, decision_problems
from app.meetings.minutes.domain.facts import (
    ASKS_FOR_DECISION,
    MinutesFacts,
    ParagraphFacts,
    cached_by_paragraph,
)
from app.meetings.minutes.domain.motions import motion_sentences
from app.meetings.minutes.domain.presence import Quorum, recused_in_part
from app.meetings.minutes.domain.roster import out_at
from app.meetings.minutes.domain.terms import Outcome, Weight

_CHANGED = "Förslaget, ändrat efter kallelsen:"
_FORMALITIES = frozenset({StandingPart.OPENING, StandingPart.CLOSING})
_MOST_MOTIONS = 2  # however short, each takes a line
_LONG = 420  # characters that fit in large type on a screen of 1080 lines


@dataclass(frozen=True, slots=True)
class WallBallot:
    """One ballot as it is read out: what was voted on, and what it came to."""

    about: str
    outcome: str


@dataclass(frozen=True, slots=True)
class WallLine:
    """One § in the screen's list of all §§."""

    label: str
    heading: str
    place: int
    current: bool


# What the room reads of a matter that is settled.
_ENDED = {
    Outcome.DECIDED: "Beslutat",
    Outcome.TABLED: "Bordlagt",
    Outcome.REFERRED_BACK: "Återremitterat",
    Outcome.WITHDRAWN: "Utgår",
    Outcome.FILED: "Lagt till handlingarna",
    Outcome.NOTED: "Antecknat",
}


@dataclass(frozen=True, slots=True)
class Wall:
    """What the room's big screen shows for one §."""

    label: str
    heading: str
    case_number: str
    quorum: Quorum
    closed_doors: bool
    chair: str
    lead: str  # "Styrelsen föreslås besluta"
    proposal: tuple[str, ...]
    motions: tuple[str, ...]
    recused: tuple[str, ...]
    ballots: tuple[WallBallot, ...]
    ended: str = ""  # "Beslutat", once it has been said what became of the matter
    decision: tuple[str, ...] = ()
    agenda: tuple[WallLine, ...] = ()

    @property
    def long(self) -> bool:
        """Whether there is so much text that the screen needs smaller type."""
        told = [text for ballot in self.ballots for text in (ballot.about, ballot.outcome)]
        return len(self.motions) > _MOST_MOTIONS or (
            sum(map(len, [*(self.decision if self.ended else self.proposal), *self.motions, *told]))
            > _LONG
        )


def wall_of(facts: MinutesFacts, place: int, reader_id: int | None = None) -> Wall:
    """Build the big screen's view of a §; behind closed doors it shows only that fact.

    A reader (``reader_id``, a person id) who is recused cannot follow the deliberation on their own
    device either (rule K12).
    """
    paragraph = facts.at(place)
    closed = paragraph.behind_closed_doors
    outside = any(p.person_id == reader_id and recused_in_part(p, place) for p in facts.attendees)
    leader = facts.table.chair(place)
    hidden = closed or outside or not is_settled(facts, paragraph)
    ended = "" if hidden else _ENDED.get(paragraph.outcome, "")
    return Wall(
        label=paragraph.label,
        heading=_heading(paragraph),
        case_number="" if closed else paragraph.case_number,
        quorum=facts.table.quorum(place),
        closed_doors=closed,
        chair=leader.name if leader else "",
        lead=facts.charter.proposal_words if paragraph.summoned_proposal is None else _CHANGED,
        proposal=() if closed else paragraph.proposal,
        motions=() if closed or outside else tuple(motion_sentences(facts, place)),
        recused=recused_at(facts, place),
        ballots=() if closed or outside else _ballots(facts, paragraph),
        ended=ended,
        decision=paragraph.clauses if ended else (),  # until then it is a draft
        agenda=tuple(
            WallLine(one.label, _heading(one), one.place, one is paragraph)
            for one in facts.paragraphs
        ),
    )


def _heading(paragraph: ParagraphFacts) -> str:
    return "" if paragraph.behind_closed_doors else paragraph.heading


def recused_at(facts: MinutesFacts, place: int) -> tuple[str, ...]:
    """Return the names of those who are recused at a place (rule K12)."""
    return tuple(f"{person.name}{where}" for person, where in out_at(facts, place))


def _ballots(facts: MinutesFacts, paragraph: ParagraphFacts) -> tuple[WallBallot, ...]:
    held = paragraph.deliberation.ballots
    found = (
        WallBallot(
            introduction(facts, paragraph.place, one), result(facts, paragraph.place, one).sentence
        )
        for one in held
    )
    return tuple(ballot for ballot in found if ballot.outcome)


@dataclass(frozen=True, slots=True)
class Mark:
    """A §'s status in the list of §§: the kind of icon, and its label."""

    state: str
    word: str


@cached_by_paragraph
def mark_of(facts: MinutesFacts, paragraph: ParagraphFacts) -> Mark:
    """Return a §'s status mark: the most urgent thing that it lacks, or that it is done."""
    if frozen := paragraph.immediate_version:  # by itself, so nothing is missing (rule IMM)
        return Mark("done", "justerad" if frozen.attested_on else "låst")
    return next(_lacking(facts, paragraph), _done(facts, paragraph))


def _lacking(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Mark]:
    if paragraph.standing is StandingPart.ATTESTERS and not facts.attesters:
        yield Mark("missing", "justerare saknas")
    if lacks_decision(paragraph):
        yield Mark("missing", "beslut saknas")
    if decides(facts, paragraph) and not facts.table.quorum(paragraph.place).reached:
        yield Mark("warning", "inte beslutsför")
    if any(one.weight is Weight.ERROR for one in deliberation_problems(facts, paragraph)):
        yield Mark("missing", "yrkande eller omröstning")
    if _disagrees(facts, paragraph):
        yield Mark("missing", "beslutet behöver rättas")
    decision = decide(facts, paragraph)
    is_asked = paragraph.draft.ruling and decision.has_free_text
    if not paragraph.draft.confirmation and (
        is_asked or any(confirmation_problems(paragraph, decision))
    ):
        yield Mark("missing", "fråga att besvara")
    if is_unread(facts, paragraph):
        yield Mark("draft", "från dagordningen")


def is_unread(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Return whether a § is unreviewed since the agenda, and is not a mere formality."""
    if paragraph.standing is StandingPart.ATTESTERS and facts.attesters:
        return paragraph.from_proposal and paragraph.clauses == paragraph.proposal
    is_formality = paragraph.standing in _FORMALITIES and not paragraph.clauses
    return paragraph.from_proposal and not is_formality


def _done(facts: MinutesFacts, paragraph: ParagraphFacts) -> Mark:
    if any(recused_in_part(person, paragraph.place) for person in facts.attendees):
        return Mark("done", "klar, med jäv")
    return Mark("done", "klar, med omröstning" if paragraph.deliberation.ballots else "klar")


def _disagrees(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    return any(problem.weight is Weight.ERROR for problem in decision_problems(facts, paragraph))


def decides(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Return whether the § has a decision that needs a quorum (rule F13)."""
    return decide(facts, paragraph).needs_quorum


def lacks_decision(paragraph: ParagraphFacts) -> bool:
    """Return whether a § that needs a decision has none yet; a withdrawn matter needs none."""
    withdrawn = paragraph.outcome is Outcome.WITHDRAWN
    return paragraph.kind in ASKS_FOR_DECISION and not paragraph.clauses and not withdrawn


def undecided(facts: MinutesFacts) -> list[ParagraphFacts]:
    """Return the §§ still as proposed with no outcome, or contradicting their last vote."""
    return [
        one
        for one in facts.paragraphs
        if (is_unread(facts, one) and one.outcome is Outcome.NONE and one.kind in ASKS_FOR_DECISION)
        or _disagrees(facts, one)
    ]
