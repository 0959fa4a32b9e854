"""The progress of each § while minutes are written, and the room's big screen. Pure.

The screen never shows drafts, notes or the secretary's background. The proposal is the one that was
sent, and a secret ballot shows only its totals.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes.domain.attendance.presence import Quorum, is_recused_in_any_part
from app.meetings.minutes.domain.attendance.roster_text import list_recused_at
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import (
    confirmation_problems,
    decision_problems,
    has_fallen_without_ruling,
)
from app.meetings.minutes.domain.decision.standard_clauses import UNDECIDED
from app.meetings.minutes.domain.facts import ASKS_FOR_DECISION, MinutesFacts, ParagraphFacts, cached_by_paragraph
from app.meetings.minutes.domain.terms import Outcome, Severity
from app.meetings.minutes.domain.voting.ballots import compute_result, describe_ballot_question
from app.meetings.minutes.domain.voting.deliberation_text import check_deliberation
from app.meetings.minutes.domain.voting.motions import motion_sentences
from app.meetings.minutes.domain.voting.question_results import is_settled

_CHANGED_PROPOSAL_LEAD = "Förslaget, ändrat efter kallelsen:"
_FORMALITIES = frozenset({StandingPart.OPENING, StandingPart.CLOSING})
_MAX_MOTIONS_IN_LARGE_TYPE = 2  # however short, each takes a line
_MAX_CHARS_IN_LARGE_TYPE = 420  # characters that fit in large type on a screen of 1080 lines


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
_OUTCOME_LABELS = {
    Outcome.DECIDED: "Beslutat",
    Outcome.TABLED: "Bordlagt",
    Outcome.REFERRED_BACK: "Återremitterat",
    Outcome.WITHDRAWN: "Utgår",
    Outcome.UNTREATED: "Behandlas inte",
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
        ballot_texts = [text for ballot in self.ballots for text in (ballot.about, ballot.outcome)]
        return len(self.motions) > _MAX_MOTIONS_IN_LARGE_TYPE or (
            sum(map(len, [*(self.decision if self.ended else self.proposal), *self.motions, *ballot_texts]))
            > _MAX_CHARS_IN_LARGE_TYPE
        )


def build_wall(facts: MinutesFacts, place: int, reader_id: int | None = None) -> Wall:
    """Build the big screen's view of a §; behind closed doors it shows only that fact.

    A reader (``reader_id``, a person id) who is recused cannot follow the deliberation on their own
    device either (rule K12).
    """
    paragraph = facts.at(place)
    closed_doors = paragraph.behind_closed_doors
    reader_is_recused = any(p.person_id == reader_id and is_recused_in_any_part(p, place) for p in facts.attendees)
    chair = facts.table.chair(place)
    hidden = closed_doors or reader_is_recused or not is_settled(facts, paragraph)
    ended = "" if hidden else _OUTCOME_LABELS.get(paragraph.outcome, "")
    return Wall(
        label=paragraph.label,
        heading=_public_heading(paragraph),
        case_number="" if closed_doors else paragraph.case_number,
        quorum=facts.table.quorum(place),
        closed_doors=closed_doors,
        chair=chair.name if chair else "",
        lead=facts.charter.proposal_words if paragraph.summoned_proposal is None else _CHANGED_PROPOSAL_LEAD,
        proposal=() if closed_doors else paragraph.proposal,
        motions=() if closed_doors or reader_is_recused else tuple(motion_sentences(facts, place)),
        recused=list_recused_names(facts, place),
        ballots=() if closed_doors or reader_is_recused else _build_wall_ballots(facts, paragraph),
        ended=ended,
        decision=paragraph.clauses if ended else (),  # until then it is a draft
        agenda=tuple(
            WallLine(other.label, _public_heading(other), other.place, other is paragraph) for other in facts.paragraphs
        ),
    )


def _public_heading(paragraph: ParagraphFacts) -> str:
    return "" if paragraph.behind_closed_doors else paragraph.heading


def list_recused_names(facts: MinutesFacts, place: int) -> tuple[str, ...]:
    """Return the names of those who are recused at a place (rule K12)."""
    return tuple(f"{person.name}{where}" for person, where in list_recused_at(facts, place))


def _build_wall_ballots(facts: MinutesFacts, paragraph: ParagraphFacts) -> tuple[WallBallot, ...]:
    paragraph_ballots = paragraph.deliberation.ballots
    wall_ballots = (
        WallBallot(
            describe_ballot_question(facts, paragraph.place, held_ballot),
            compute_result(facts, paragraph.place, held_ballot).sentence,
        )
        for held_ballot in paragraph_ballots
    )
    return tuple(ballot for ballot in wall_ballots if ballot.outcome)


@dataclass(frozen=True, slots=True)
class ProgressMark:
    """A §'s status in the list of §§: the kind of icon, and its label."""

    state: str
    word: str


@cached_by_paragraph
def compute_progress_mark(facts: MinutesFacts, paragraph: ParagraphFacts) -> ProgressMark:
    """Return a §'s status mark: the most urgent thing that it lacks, or that it is done."""
    if frozen := paragraph.immediate_version:  # by itself, so nothing is missing (rule IMM)
        return ProgressMark("done", "justerad" if frozen.attested_on else "låst")
    return next(_iter_missing_marks(facts, paragraph), _build_done_mark(facts, paragraph))


def _iter_missing_marks(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[ProgressMark]:
    """Yield a status mark for each thing that a § lacks, the most urgent first."""
    if paragraph.standing is StandingPart.ATTESTERS and not facts.attesters:
        yield ProgressMark("missing", "justerare saknas")
    if lacks_decision(paragraph):
        yield ProgressMark("missing", "beslut saknas")
    if needs_quorum(facts, paragraph) and not facts.table.quorum(paragraph.place).reached:
        yield ProgressMark("warning", "inte beslutsför")
    if any(problem.weight is Severity.ERROR for problem in check_deliberation(facts, paragraph)):
        yield ProgressMark("missing", "yrkande eller omröstning")
    if _has_decision_error(facts, paragraph):
        yield ProgressMark("missing", "beslutet behöver rättas")
    decision = compute_decision(facts, paragraph)
    needs_confirmation = paragraph.draft.ruling and decision.has_own_words
    if not paragraph.draft.confirmation and (needs_confirmation or any(confirmation_problems(paragraph, decision))):
        yield ProgressMark("missing", "fråga att besvara")
    if is_unread(facts, paragraph):
        yield ProgressMark("draft", "från dagordningen")


def is_unread(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Return whether a § is unreviewed since the agenda, and is not a mere formality."""
    if paragraph.standing is StandingPart.ATTESTERS and facts.attesters:
        return paragraph.from_proposal and paragraph.clauses == paragraph.proposal
    is_formality = paragraph.standing in _FORMALITIES and not paragraph.clauses
    return paragraph.from_proposal and not is_formality


def _build_done_mark(facts: MinutesFacts, paragraph: ParagraphFacts) -> ProgressMark:
    if any(is_recused_in_any_part(person, paragraph.place) for person in facts.attendees):
        return ProgressMark("done", "klar, med jäv")
    return ProgressMark("done", "klar, med omröstning" if paragraph.deliberation.ballots else "klar")


def _has_decision_error(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    if has_fallen_without_ruling(compute_decision(facts, paragraph)) and not paragraph.draft.confirmation:
        return True
    return any(problem.weight is Severity.ERROR for problem in decision_problems(facts, paragraph))


def needs_quorum(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Return whether the § has a decision that needs a quorum (rule F13)."""
    return compute_decision(facts, paragraph).needs_quorum


def lacks_decision(paragraph: ParagraphFacts) -> bool:
    """Return whether a § that needs a decision has none yet; a withdrawn or untreated matter needs none."""
    return paragraph.kind in ASKS_FOR_DECISION and not paragraph.clauses and paragraph.outcome not in UNDECIDED


def list_undecided(facts: MinutesFacts) -> list[ParagraphFacts]:
    """Return the unreviewed §§ that await an outcome, and those with a faulty decision."""
    return [
        paragraph
        for paragraph in facts.paragraphs
        if (is_unread(facts, paragraph) and paragraph.outcome is Outcome.NONE and paragraph.kind in ASKS_FOR_DECISION)
        or _has_decision_error(facts, paragraph)
    ]
