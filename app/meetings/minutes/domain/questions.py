"""Which side won each question at a §, which motions that adopts, and what is left to put. Pure."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from app.meetings.minutes.domain import ballots, motions, options
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    MinutesFacts,
    MotionFacts,
    Option,
    ParagraphFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.options import MAIN_QUESTION, PROPOSAL, REJECTION, TODAY, Question
from app.meetings.minutes.domain.terms import MotionKind

Act = PropositionFacts | BallotFacts


@dataclass(frozen=True, slots=True)
class Answer:
    """The side that won a question, by the chair's finding or by a ballot."""

    question: Question
    winner: Option
    act: Act

    @property
    def loser(self) -> Option:
        return self.question.opposite(self.winner)


@dataclass(frozen=True, slots=True)
class Standing:
    """The state of a § after the questions put so far: answers and adopted motions."""

    answers: tuple[Answer, ...] = ()
    adopted: tuple[MotionFacts, ...] = ()
    rejected: bool = False  # the proposal, as a whole

    @property
    def postponing(self) -> list[MotionFacts]:
        """The adopted motions to table or refer back."""
        return [motion for motion in self.adopted if motion.kind in motions.POSTPONING]

    @property
    def amendments(self) -> list[MotionFacts]:
        """The adopted amendments and partial rejections."""
        return [motion for motion in self.adopted if motions.replaces_parts(motion)]

    @property
    def additions(self) -> list[MotionFacts]:
        return [motion for motion in self.adopted if motion.kind is MotionKind.ADDITION]


def question_of(paragraph: ParagraphFacts, act: Act) -> Question | None:
    """Return what was put; None for an election, or if it names no question that can be put."""
    sides = (act.yes, act.no) if isinstance(act, BallotFacts) else (act.winner, act.loser)
    return options.find_question(paragraph, *sides)


def find_winner(facts: MinutesFacts, paragraph: ParagraphFacts, act: Act) -> Option | None:
    """Return the side that won a proposition or ballot; None while it is undecided."""
    if isinstance(act, PropositionFacts):
        return act.winner
    passed = ballots.compute_result(facts, paragraph.place, act).passed
    return None if passed is None else act.yes if passed else act.no


def list_answers(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Answer]:
    """List the last answer to each question, in order. A ballot overrides the chair's finding."""
    answers: dict[Question, Answer] = {}
    for act in paragraph.deliberation.in_turn:
        question, winner = question_of(paragraph, act), find_winner(facts, paragraph, act)
        if question is None or question == options.POINT_OF_ORDER or winner is None:
            continue
        was_voted = question in answers and isinstance(answers[question].act, BallotFacts)
        if isinstance(act, BallotFacts) or not was_voted:
            answers.pop(question, None)
            answers[question] = Answer(question, winner, act)
    return list(answers.values())


def find_standing(facts: MinutesFacts, paragraph: ParagraphFacts) -> Standing:
    """Work out a §'s adopted motions: the last question on each part decides (rule K3)."""
    answers = list_answers(facts, paragraph)
    adopted: list[MotionFacts] = []
    rejected = False
    for answer in answers:
        won, lost = (options.motion_of(paragraph, side) for side in (answer.winner, answer.loser))
        if answer.question == MAIN_QUESTION:
            rejected = answer.winner == REJECTION
        elif won and motions.replaces_parts(won):
            rejected = False
        if won and _is_defeated(answers, answer.winner):
            won = None  # the question only chose the counter-proposal
        falls = answer.question == MAIN_QUESTION and rejected
        adopted = [
            motion
            for motion in adopted
            if motion != lost
            and not (won and _are_competing(motion, won))
            and not (falls and motion.kind not in motions.POSTPONING)
        ]
        adopted += [won] if won else []
    return Standing(tuple(answers), tuple(adopted), rejected)


def _is_defeated(answers: Sequence[Answer], side: Option) -> bool:
    """Return whether a side has lost, unless the answers form a cycle and the last decides."""
    beaten = _list_beaten(answers, side)
    return any(answer.loser == side and answer.winner not in beaten for answer in answers)


def _list_beaten(answers: Sequence[Answer], winner: Option) -> set[Option]:
    """Return the sides that lost to this one, or to one of those."""
    beaten: set[Option] = set()
    for _ in answers:
        beaten |= {answer.loser for answer in answers if answer.winner in {winner, *beaten}}
    return beaten


def _are_competing(motion: MotionFacts, other: MotionFacts) -> bool:
    """Return whether two motions exclude each other."""
    both_replace = motions.replaces_parts(motion) and motions.replaces_parts(other)
    both_postpone = {motion.kind, other.kind} <= motions.POSTPONING.keys()
    return motion == other or ((both_replace or both_postpone) and motions.overlap(motion.keys, other.keys))


def list_pending(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[Question]:
    """List the questions left to put: postponement, amendments, rejection, additions.

    If nothing is moved against the proposal, its plain approval comes last.
    """
    standing = find_standing(facts, paragraph)
    if any(not motion.keys for motion in standing.postponing):
        return []
    moved = paragraph.deliberation.standing_motions
    answered = {answer.question for answer in standing.answers}
    tried = {side.motion_id for question in answered for side in question.sides}
    postponed = {key for motion in standing.postponing for key in motion.keys}
    postponed |= {key for stated in paragraph.draft.postponements for key in stated.keys}
    untried = [
        motion for motion in moved if motion.id not in tried and not (motion.keys and set(motion.keys) <= postponed)
    ]
    main = [] if MAIN_QUESTION in answered else [MAIN_QUESTION]
    contested = options.is_rejection_moved(paragraph)
    amended = any(motions.replaces_parts(motion) and not motion.keys for motion in moved)
    pending = list(_pending_postponements(moved, tried))
    if not standing.rejected:
        pending += _pending_amendments(paragraph, standing, untried)
        pending += main if contested else []
        additions = [motion for motion in untried if motion.kind is MotionKind.ADDITION]
        pending += [Question(options.option_of(motion), REJECTION) for motion in additions]
    return pending if contested or amended else [*pending, *main]


def is_plain_approval(paragraph: ParagraphFacts, question: Question) -> bool:
    """Return whether the question is an unopposed approval, which the minutes may omit."""
    return question == MAIN_QUESTION and not options.is_rejection_moved(paragraph)


def _pending_postponements(moved: tuple[MotionFacts, ...], tried: set[int | None]) -> Iterator[Question]:
    """Yield the postponement questions left; motions of one kind on the same parts are one."""
    for kind in motions.POSTPONING:
        groups_by_keys: dict[tuple[int, ...], list[MotionFacts]] = {}
        for motion in moved:
            if motion.kind is kind:
                groups_by_keys.setdefault(motion.keys, []).append(motion)
        for group in groups_by_keys.values():
            if not any(motion.id in tried for motion in group):
                yield Question(TODAY, options.option_of(group[0]))


def _pending_amendments(
    paragraph: ParagraphFacts, standing: Standing, untried: list[MotionFacts]
) -> Iterator[Question]:
    """Yield the amendment questions left, each against what currently holds for its parts."""
    for motion in filter(motions.replaces_parts, untried):
        holder = next((other for other in standing.amendments if _are_competing(other, motion)), None)
        against = options.option_of(holder) if holder else PROPOSAL
        yield from filter(None, [options.find_question(paragraph, against, options.option_of(motion))])
    is_approval_moved = any(
        motion.kind is MotionKind.APPROVAL and motion.target_id is None
        for motion in paragraph.deliberation.standing_motions
    )
    has_proposal_won = any(
        answer.winner == PROPOSAL and answer.question != MAIN_QUESTION for answer in standing.answers
    )
    if is_approval_moved or has_proposal_won:
        for motion in standing.amendments:
            option = options.option_of(motion)
            if _list_beaten(standing.answers, option).isdisjoint({PROPOSAL, REJECTION}):
                yield Question(PROPOSAL, option)
