"""What the chair says next at a §, and what follows from what was found. Pure.

The questions are those of ``motions.suggestions``; a vote settles the one it was called on.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from app.meetings.minutes.domain import ballots, motions
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.motions import Suggestion
from app.meetings.minutes.domain.outcomes import RETURNS, matters
from app.meetings.minutes.domain.terms import MotionKind, Outcome

REJECTED = "avslå förslaget"
_PUTS_OFF = {MotionKind.TABLING: Outcome.TABLED, MotionKind.REFERRAL_BACK: Outcome.REFERRED_BACK}


class Side(StrEnum):
    """What was found: the first thing of the question, or the other."""

    YES = "yes"
    NO = "no"


@dataclass(frozen=True, slots=True)
class Spoken:
    """What the chair says to have a matter decided; ``settled`` when a vote has answered it."""

    words: str
    vote: str  # what yes and no mean, should somebody ask for a vote
    question: Suggestion
    settled: Side | None = None

    @property
    def answers(self) -> tuple[tuple[Side, str], ...]:
        """Return what the chair may find, the usual first; after a vote what it gave alone."""
        sides = (self.settled,) if self.settled else (Side.YES, Side.NO)
        return tuple(
            (side, found(self.question, side))
            for side in sides
            if self.settled or side is Side.YES or self.question.found_no
        )


def found(question: Suggestion, side: Side) -> str:
    """Return what the chair finds: "styrelsen avslår förslaget"."""
    if side is Side.YES:
        return question.found_yes
    return question.found_no or question.found_yes.replace("bifaller", "avslår")


@dataclass(frozen=True, slots=True)
class Consequence:
    """What becomes of the matter: an outcome, or none yet, and the decision if it is another."""

    outcome: Outcome = Outcome.NONE
    clauses: tuple[str, ...] | None = None
    by_hand: bool = False  # nobody but the secretary knows how it is to read
    reopens: bool = False  # what had been found no longer holds


@dataclass(frozen=True, slots=True)
class Answer:
    """How one of the usual questions was answered, and by which proposition or ballot."""

    question: Suggestion
    side: Side
    act: PropositionFacts | BallotFacts

    @property
    def voted(self) -> bool:
        """Say whether votes were counted."""
        return isinstance(self.act, BallotFacts)


def next_words(facts: MinutesFacts, place: int) -> Spoken | None:
    """Return the next question of a § in the chair's own words; nothing when all are answered."""
    left, last = unanswered(facts, place), last_answer(facts, place)
    if last and last.voted and (not left or _unwritten(facts.at(place), last)):
        answer = found(last.question, last.side)
        return Spoken(f"Omröstningen gav att {answer}.", "", last.question, last.side)
    if answer_left := unwritten_finding(facts, place):
        answer = found(answer_left.question, answer_left.side)
        return Spoken(f"Jag har funnit att {answer}.", "", answer_left.question, answer_left.side)
    return _spoken(facts, left[0]) if left else None


def unanswered(facts: MinutesFacts, place: int) -> list[Suggestion]:
    """Return the usual questions that have neither been put nor voted on."""
    answered = [one.question for one in _answers(facts, place) if one]
    return [one for one in motions.still_to_put(facts, place) if one not in answered]


def last_answer(facts: MinutesFacts, place: int) -> Answer | None:
    """Return what the last proposition or ballot gave; nothing when it has words of its own."""
    return next(reversed(_answers(facts, place)), None)


def overturned(facts: MinutesFacts, place: int) -> bool:
    """Say whether an amendment or the last answer went against what stands as the decision."""
    if unwritten_amendment(facts, place):
        return True
    last = last_answer(facts, place)
    return last is not None and _unwritten(facts.at(place), last)


def unwritten_finding(facts: MinutesFacts, place: int) -> Answer | None:
    """Return what the chair last found without a vote, while the decision says something else."""
    last = last_answer(facts, place)
    found_only = last is not None and not last.voted and not unwritten_amendment(facts, place)
    return last if found_only and overturned(facts, place) else None


def restores_what_fell(facts: MinutesFacts, place: int, clauses: Sequence[str]) -> bool:
    """Say whether att-satser are the proposal, which was rejected, amended or put off."""
    sides = {one.question.motion: one.side for one in _answers(facts, place) if one}
    fell = any(
        side is Side.NO and (motion is None or motion.kind is not MotionKind.ADDITION)
        for motion, side in sides.items()
    )
    return fell and matters(clauses) == matters(facts.at(place).proposal)


def winning_amendment(facts: MinutesFacts, place: int) -> MotionFacts | None:
    """Return the amendment that won last."""
    sides = {one.question.motion: one.side for one in _answers(facts, place) if one}
    moved = facts.at(place).deliberation.standing_motions
    won = [one for one in moved if one.kind is MotionKind.AMENDMENT and sides.get(one) is Side.NO]
    return won[-1] if won else None


def unwritten_amendment(facts: MinutesFacts, place: int) -> MotionFacts | None:
    """Return that amendment while the decision still holds the whole proposal."""
    paragraph = facts.at(place)
    moved = paragraph.deliberation.standing_motions
    added = {one.text for one in moved if one.kind is MotionKind.ADDITION}
    written = tuple(text for text in matters(paragraph.clauses) if text not in added)
    whole = written == tuple(matters(paragraph.proposal))
    return winning_amendment(facts, place) if whole else None


def may_undo(facts: MinutesFacts, place: int) -> bool:
    """Say whether the chair found something that can be taken back; a vote cannot."""
    paragraph, last = facts.at(place), last_answer(facts, place)
    if paragraph.deliberation.in_turn:
        return last is not None and not last.voted
    return paragraph.outcome is not Outcome.NONE


def _spoken(facts: MinutesFacts, question: Suggestion) -> Spoken:
    body = motions.body_words(facts)
    asked = (
        f"Kan {body} besluta enligt förslaget?"
        if question.asked == motions.ON_THE_PROPOSAL
        else f"Jag ställer proposition på {question.asked}."
    )
    finds = " Eller: ".join(f"Jag finner att {one}." for one in question.findings)
    vote = f"Begärs votering: ja är {question.yes_means}, nej är {question.no_means}."
    return Spoken(f"{asked} … {finds}", vote, question)


def _answers(facts: MinutesFacts, place: int) -> list[Answer | None]:
    """Return what each proposition and ballot of a § gave, in their order."""
    questions = motions.suggestions(facts, place)
    answers: list[Answer | None] = []
    for act in facts.at(place).deliberation.in_turn:
        if isinstance(act, BallotFacts):
            likely = _likeliest_first(questions, answers, act)
            answers.append(_voted(likely, ballots.result(facts, place, act).winner, act))
        else:
            ways = (Answer(one, side, act) for one in questions for side in Side)
            put = (act.asked, act.found)
            same = (a for a in ways if (a.question.asked, found(a.question, a.side)) == put)
            answers.append(next(same, None))
    return answers


def _likeliest_first(
    questions: list[Suggestion], before: list[Answer | None], ballot: BallotFacts
) -> list[Suggestion]:
    """Order by what a ballot can be about: its own words, what was just put, what is left."""
    means = {ballot.yes_means, ballot.no_means}
    answered = [one.question for one in before if one]
    just_put = [one.question for one in before[-1:] if one and not one.voted]
    return sorted(
        questions,
        key=lambda q: ({q.yes_means, q.no_means} != means, q not in just_put, q in answered),
    )


def _voted(questions: list[Suggestion], winner: str | None, ballot: BallotFacts) -> Answer | None:
    for one in questions:
        if winner in {one.yes_means, one.no_means}:
            return Answer(one, Side.YES if winner == one.yes_means else Side.NO, ballot)
    return None


def _unwritten(paragraph: ParagraphFacts, answer: Answer) -> bool:
    """Say whether the § lacks what follows from an answer; the secretary's own words stand."""
    follows = consequence(paragraph, answer.question, answer.side)
    if follows.outcome in RETURNS:
        return paragraph.outcome is not follows.outcome
    if follows.reopens:
        return True
    written = tuple(matters(paragraph.clauses))
    if follows.by_hand:
        return written == tuple(matters(paragraph.proposal))
    moved = {one.text for one in paragraph.deliberation.standing_motions}
    own_words = set(written) - {*paragraph.proposal, *moved, REJECTED}
    return follows.clauses not in {None, written} and not own_words


def consequence(paragraph: ParagraphFacts, question: Suggestion, side: Side) -> Consequence:
    """Return what follows from an answer, before it is known whether anything is left to ask."""
    motion = question.motion
    adds = motion is not None and motion.kind is MotionKind.ADDITION
    if side is (Side.NO if adds else Side.YES):
        return taken_back(paragraph, question)
    if motion is None:
        return Consequence(Outcome.DECIDED, (REJECTED,))
    if adds:
        return Consequence(clauses=tuple(dict.fromkeys((*matters(paragraph.clauses), motion.text))))
    return _instead(paragraph, motion)


def taken_back(paragraph: ParagraphFacts, question: Suggestion) -> Consequence:
    """Return what makes a § read as if a question had changed nothing."""
    motion, written = question.motion, tuple(matters(paragraph.clauses))
    if motion is not None and motion.kind in _PUTS_OFF:
        return Consequence(reopens=paragraph.outcome is _PUTS_OFF[motion.kind])
    text = motion.text if motion else REJECTED
    if text not in written or text in paragraph.proposal:
        return Consequence()
    if motion is not None and motion.kind is MotionKind.ADDITION:
        return Consequence(clauses=tuple(one for one in written if one != text))
    moved = paragraph.deliberation.standing_motions
    amended = any(one.kind is MotionKind.AMENDMENT and one != motion for one in moved)
    # With other amendments about, what stood before may have been one of them.
    return Consequence(clauses=paragraph.proposal, by_hand=amended, reopens=True)


def _instead(paragraph: ParagraphFacts, motion: MotionFacts) -> Consequence:
    """Return what follows when a motion wins over the proposal, or over a decision today."""
    if motion.kind is MotionKind.TABLING:
        return Consequence(Outcome.TABLED)
    if motion.kind is MotionKind.REFERRAL_BACK:
        return Consequence(Outcome.REFERRED_BACK, by_hand=True)
    if len(matters(paragraph.clauses)) > 1:
        return Consequence(by_hand=True)
    return Consequence(clauses=(motion.text,))
