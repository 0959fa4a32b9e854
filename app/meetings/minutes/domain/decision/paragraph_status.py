"""Whether a § is done, lacks a decision or needs a quorum, while the minutes are written (rule F13). Pure."""

from collections.abc import Iterator
from dataclasses import dataclass

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.attendance.presence import is_recused_in_any_part
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import (
    confirmation_problems,
    decision_problems,
    has_fallen_without_ruling,
)
from app.meetings.minutes.domain.decision.standard_clauses import UNDECIDED
from app.meetings.minutes.domain.facts import ASKS_FOR_DECISION, MinutesFacts, ParagraphFacts, cached_by_paragraph
from app.meetings.minutes.domain.terms import Outcome, Severity
from app.meetings.minutes.domain.voting.vote_checks import check_deliberation

_FORMALITIES = frozenset({StandingPart.OPENING, StandingPart.CLOSING})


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
