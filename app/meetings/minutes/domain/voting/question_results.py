"""Which side won each question at a §, which motions that adopts, and what is left to put. Pure."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import takewhile

from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    MinutesFacts,
    MotionFacts,
    Option,
    ParagraphFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.terms import MotionKind, Outcome
from app.meetings.minutes.domain.voting import majorities, motions, question_wording
from app.meetings.minutes.domain.voting.question_wording import MAIN_QUESTION, PROPOSAL, REJECTION, TODAY, Question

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
    has_lapsed: bool = False  # the proposal has lost on some part, and nothing stands in its place
    put_out: tuple[MotionFacts, ...] = ()  # adopted, and then replaced without losing a question

    @property
    def postponing(self) -> list[MotionFacts]:
        """The adopted motions to table or refer back."""
        return [motion for motion in self.adopted if motion.kind in motions.POSTPONING]

    @property
    def replacing(self) -> list[MotionFacts]:
        """The adopted motions that replace parts of the proposal: amendments and partial rejections."""
        return [motion for motion in self.adopted if motions.replaces_parts(motion)]

    @property
    def additions(self) -> list[MotionFacts]:
        return [motion for motion in self.adopted if motion.kind is MotionKind.ADDITION]


def question_of(paragraph: ParagraphFacts, act: Act) -> Question | None:
    """Return what was put; None for an election, or if it names no question that can be put."""
    sides = (act.yes, act.no) if isinstance(act, BallotFacts) else (act.winner, act.loser)
    return question_wording.find_question(paragraph, *sides)


def find_winner(facts: MinutesFacts, paragraph: ParagraphFacts, act: Act) -> Option | None:
    """Return the side that won a proposition or ballot; None while it is undecided."""
    if isinstance(act, PropositionFacts):
        return act.winner
    passed = majorities.has_passed(facts, paragraph.place, act)
    return None if passed is None else act.yes if passed else act.no


def list_answers(facts: MinutesFacts, paragraph: ParagraphFacts, acts: Sequence[Act] | None = None) -> list[Answer]:
    """List the last answer to each question, in order. A ballot overrides the chair's finding."""
    answers: dict[Question, Answer] = {}
    for answer in _read_acts(facts, paragraph, acts):
        question = answer.question
        was_voted = question in answers and isinstance(answers[question].act, BallotFacts)
        if isinstance(answer.act, BallotFacts) or not was_voted:
            answers.pop(question, None)
            answers[question] = answer
    return list(answers.values())


def _read_acts(facts: MinutesFacts, paragraph: ParagraphFacts, acts: Sequence[Act] | None) -> Iterator[Answer]:
    for act in paragraph.deliberation.in_turn if acts is None else acts:
        question, winner = question_of(paragraph, act), find_winner(facts, paragraph, act)
        if question is not None and question != question_wording.POINT_OF_ORDER and winner is not None:
            yield Answer(question, winner, act)


def find_standing(facts: MinutesFacts, paragraph: ParagraphFacts, acts: Sequence[Act] | None = None) -> Standing:
    """Work out a §'s adopted motions: the last question on each part decides (rule K3).

    ``acts`` are the propositions and ballots that count; by default all.
    """
    answers = list_answers(facts, paragraph, acts)
    if not answers:
        return Standing()
    results = {(answer.question, answer.winner) for answer in answers}
    valid = [answer for answer in _read_acts(facts, paragraph, acts) if (answer.question, answer.winner) in results]
    parts = paragraph.draft.parts
    fatal = {
        answer.question
        for turn, answer in enumerate(valid, start=1)
        if _rejects_matter(paragraph, answer)
        and any(_find_loss(paragraph, valid[:turn], key) is answer for key in parts)
    }
    adopted: list[MotionFacts] = []
    displaced: list[MotionFacts] = []  # put out by a rival that it never met, since the last main question
    put_out: list[MotionFacts] = []  # the same, until it is in a question again or the matter is rejected
    rejected = False
    for turn, answer in enumerate(answers):
        won, lost = (question_wording.motion_of(paragraph, side) for side in (answer.winner, answer.loser))
        others = [motion for motion in adopted if motion != lost]
        is_main = answer.question == MAIN_QUESTION or (
            answer.question in fatal
            and not any(is_main_amendment(motion) or (lost and _are_competing(motion, lost)) for motion in others)
        )
        is_defeated = won not in put_out and _is_defeated(_list_bearing(paragraph, answers, turn), answer.winner)
        # A motion that has lost returns only against what stands.
        is_aside = lost and lost not in adopted and any(each.loser == answer.winner for each in answers[:turn])
        if won and ((rejected and lost) or is_defeated or is_aside):
            won = None  # the question only chose the counter-proposal
        if is_main:
            rejected, displaced = answer.winner == REJECTION, []
        elif lost and answer.winner == REJECTION and _was_approved(facts, paragraph, answers[:turn], lost):
            displaced = [*displaced, lost]  # the main question approved this, and not the proposal
        elif won and motions.replaces_parts(won):
            rejected = False
            unmet = [motion for motion in adopted if motion not in (won, lost) and _are_competing(motion, won)]
            displaced, put_out = [*displaced, *unmet], [*put_out, *unmet]
        put_out = [motion for motion in put_out if motion not in (won, lost) and not rejected]
        adopted = [
            motion
            for motion in adopted
            if motion != lost
            and not (won and _are_competing(motion, won))
            and not (is_main and rejected and motion.kind not in motions.POSTPONING)
        ]
        adopted += [won] if won else []
    taken = [motion.keys for motion in adopted if motion.kind is not MotionKind.ADDITION]
    taken += [postponement.keys for postponement in paragraph.draft.postponements]
    left = (key for key in parts if not any(motions.overlap(keys, [key]) for keys in taken))
    has_lapsed = not rejected and any(
        _find_loss(paragraph, valid, key) or any(motions.overlap(motion.keys, [key]) for motion in displaced)
        for key in left
    )
    return Standing(tuple(answers), tuple(adopted), rejected, has_lapsed, tuple(put_out))


def _was_approved(
    facts: MinutesFacts, paragraph: ParagraphFacts, answers: Sequence[Answer], motion: MotionFacts
) -> bool:
    """Return whether the main question is among the answers, and was about this amendment."""
    before = [answer.act for answer in takewhile(lambda answer: answer.question != MAIN_QUESTION, answers)]
    was_put = len(before) < len(answers)
    return was_put and motion in find_standing(facts, paragraph, before).replacing


def _list_bearing(paragraph: ParagraphFacts, answers: Sequence[Answer], turn: int) -> list[Answer]:
    """List the answers that can keep the winner of one of them from standing.

    A later main question is about what stood then. A win over the proposal undoes an earlier avslag.
    What became of a motion about other att-satser brings back no amendment of the ruling.
    """
    winner, loser = answers[turn].winner, answers[turn].loser
    won = question_wording.motion_of(paragraph, winner)

    def is_unrelated(answer: Answer) -> bool:
        sides = answer.question.sides
        others = [
            side for side in sides if (m := question_wording.motion_of(paragraph, side)) and not is_main_amendment(m)
        ]
        return bool(others) and winner not in sides and (REJECTION in sides or loser not in others)

    beats_proposal = loser == PROPOSAL
    earlier = [answer for answer in answers[:turn] if not (beats_proposal and answer.winner == REJECTION)]
    bearing = [*earlier, *(answer for answer in answers[turn:] if answer.question != MAIN_QUESTION)]
    return [answer for answer in bearing if not is_unrelated(answer)] if won and is_main_amendment(won) else bearing


def is_main_amendment(motion: MotionFacts) -> bool:
    """Return whether a motion replaces the whole proposal or its ruling."""
    return motion.kind is MotionKind.AMENDMENT and motions.overlap(motion.keys, [RULING_KEY])


def _replaces_part(paragraph: ParagraphFacts, key: int, side: Option) -> bool:
    motion = question_wording.motion_of(paragraph, side)
    return motion is not None and motions.replaces_parts(motion) and motions.overlap(motion.keys, [key])


def _find_loss(paragraph: ParagraphFacts, answers: Sequence[Answer], key: int) -> Answer | None:
    """Return the last loss of a proposed part or of what beat it, unless the proposal has won since."""
    concerns = partial(_replaces_part, paragraph, key)
    loss: Answer | None = None
    heir: Option | None = None
    for answer in answers:
        if answer.question != MAIN_QUESTION and not any(map(concerns, answer.question.sides)):
            continue
        if answer.winner == PROPOSAL:
            is_return = answer.loser in {REJECTION, heir}  # beating some other motion is none
            loss, heir = None if is_return else loss, None if answer.loser == heir else heir
        elif answer.loser in {PROPOSAL, heir}:
            loss, heir = answer, answer.winner if concerns(answer.winner) else None
    return loss


def _rejects_matter(paragraph: ParagraphFacts, loss: Answer) -> bool:
    """Return whether a loss is avslag on what had taken the place of a proposal with its verdict."""
    motion, proposed = question_wording.motion_of(paragraph, loss.loser), paragraph.draft.ruling
    if loss.winner != REJECTION or motion is None or not is_main_amendment(motion):
        return False
    return motion.ruling is None or proposed is None or motion.ruling.verdict is proposed.verdict


def _is_defeated(answers: Sequence[Answer], side: Option) -> bool:
    """Return whether a side has lost, unless the answers form a cycle and the last decides."""
    beaten = _list_beaten(answers, side)
    return any(answer.loser == side and answer.winner not in beaten for answer in answers)


def find_contradiction(paragraph: ParagraphFacts, standing: Standing) -> Answer | None:
    """Return an answer in a circle, if a part has had more questions than it has sides.

    A meeting can go once round: the proposal is put again when what beat it has fallen. Past that, no side has won.
    """
    for key in paragraph.draft.parts:
        answers = [
            answer
            for answer in standing.answers
            if all(
                side in MAIN_QUESTION.sides or _replaces_part(paragraph, key, side) for side in answer.question.sides
            )
        ]
        circular = [answer for answer in answers if answer.winner in _list_beaten(answers, answer.loser)]
        if circular and len(answers) > len({side for answer in answers for side in answer.question.sides}):
            return circular[0]
    return None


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
    moved = tuple(
        motion
        for motion in paragraph.deliberation.active_motions
        if not any(preferred in standing.adopted for preferred in motions.list_preferred(paragraph, motion))
    )
    answered = {answer.question for answer in standing.answers}
    tried = {side.motion_id for question in answered for side in question.sides}
    postponed = {key for motion in standing.postponing for key in motion.keys}
    postponed |= {key for stated in paragraph.draft.postponements for key in stated.keys}
    untried = [
        motion for motion in moved if motion.id not in tried and not (motion.keys and set(motion.keys) <= postponed)
    ]
    is_disposed = MAIN_QUESTION in answered or _has_rejection_lost(paragraph, standing)
    main_question = replace(MAIN_QUESTION, amended_by=tuple(standing.replacing), is_renewed=standing.has_lapsed)
    main = [main_question] if standing.has_lapsed or not is_disposed else []
    contested = standing.has_lapsed or any(map(question_wording.rejects_proposal, moved))
    amended = any(motions.replaces_parts(motion) and not motion.keys for motion in moved)
    pending = list(_pending_postponements(moved, tried))
    if not standing.rejected:
        unmet = [
            question
            for question, motion in map_unmet(facts, paragraph, standing).items()
            if not (motion.keys and set(motion.keys) <= postponed)
        ]
        pending += [*unmet, *_pending_amendments(paragraph, standing, untried)]
        pending += main if contested and not unmet else []
        additions = [
            motion
            for motion in untried
            if motion.kind is MotionKind.ADDITION and not (motion.ruling and RULING_KEY in postponed)
        ]
        pending += [Question(question_wording.option_of(motion), REJECTION) for motion in additions]
    is_decided = standing.rejected or question_wording.is_rejection_moved(paragraph)
    return pending if contested or amended or is_decided else [*pending, *main]


def map_unmet(facts: MinutesFacts, paragraph: ParagraphFacts, standing: Standing) -> dict[Question, MotionFacts]:
    """Return the question that each winner needs which was put out, and is no part of what stands.

    A § that is locked keeps its decision, and has no such question.
    """
    if not standing.put_out or not facts.writable or paragraph.immediate_version is not None:
        return {}
    answered, unmet = {answer.question for answer in standing.answers}, {}
    for motion in standing.put_out:
        holder = next((other for other in standing.replacing if _are_competing(other, motion)), None)
        against = question_wording.option_of(holder) if holder else REJECTION
        question = question_wording.find_question(paragraph, question_wording.option_of(motion), against)
        if question and question not in answered and not (holder and _includes(holder, motion)):
            unmet[question] = motion
    return unmet


def _includes(motion: MotionFacts, other: MotionFacts) -> bool:
    """Return whether an amendment has every term of another, as one that joins two changes of a budget has."""
    whole, part = motion.ruling, other.ruling
    if whole is None or part is None or not part.terms or set(other.keys) != set(motion.keys):
        return False
    return (whole.verdict, whole.version) == (part.verdict, part.version) and part.terms.items() <= whole.terms.items()


def _has_rejection_lost(paragraph: ParagraphFacts, standing: Standing) -> bool:
    """Return whether a motion to reject was put against an amendment, and lost to what now stands."""
    holder = next((question_wording.option_of(m) for m in standing.replacing if is_main_amendment(m)), PROPOSAL)
    in_line = {holder, *_list_beaten(standing.answers, holder)}
    active_motions = paragraph.deliberation.active_motions
    opposed_ids = {motion.target_id for motion in active_motions if motion.kind is MotionKind.REJECTION}
    winners = (answer.winner for answer in standing.answers if answer.loser == REJECTION and answer.winner in in_line)
    return question_wording.is_rejection_moved(paragraph) and any(
        (motion := question_wording.motion_of(paragraph, winner))
        and is_main_amendment(motion)
        and motion.id not in opposed_ids
        for winner in winners
    )


def is_plain_approval(paragraph: ParagraphFacts, question: Question) -> bool:
    """Return whether the question is an unopposed approval, which the minutes may omit."""
    return question == MAIN_QUESTION and not (question_wording.is_rejection_moved(paragraph) or question.is_renewed)


def _pending_postponements(moved: tuple[MotionFacts, ...], tried: set[int | None]) -> Iterator[Question]:
    """Yield the postponement questions left; motions of one kind on the same parts are one."""
    for kind in motions.POSTPONING:
        groups_by_keys: dict[tuple[int, ...], list[MotionFacts]] = {}
        for motion in moved:
            if motion.kind is kind:
                groups_by_keys.setdefault(motion.keys, []).append(motion)
        for group in groups_by_keys.values():
            if not any(motion.id in tried for motion in group):
                yield Question(TODAY, question_wording.option_of(group[0]))


def _pending_amendments(
    paragraph: ParagraphFacts, standing: Standing, untried: list[MotionFacts]
) -> Iterator[Question]:
    """Yield the amendment questions left, each against what currently holds for its parts."""
    for motion in filter(motions.replaces_parts, untried):
        holder = next((other for other in standing.replacing if _are_competing(other, motion)), None)
        against = question_wording.option_of(holder) if holder else PROPOSAL
        yield from filter(
            None, [question_wording.find_question(paragraph, against, question_wording.option_of(motion))]
        )
    is_approval_moved = any(
        motion.kind is MotionKind.APPROVAL and motion.target_id is None
        for motion in paragraph.deliberation.active_motions
    )
    has_proposal_won = any(
        answer.winner == PROPOSAL and answer.question != MAIN_QUESTION for answer in standing.answers
    )
    if is_approval_moved or has_proposal_won:
        # Avslag on an amendment stands for the proposal, unless somebody has moved avslag on that too.
        rivals = {PROPOSAL} if _has_rejection_lost(paragraph, standing) else {PROPOSAL, REJECTION}
        for motion in standing.replacing:
            option = question_wording.option_of(motion)
            if _list_beaten(standing.answers, option).isdisjoint(rivals):
                yield Question(PROPOSAL, option)


def is_settled(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Return whether a § has a stated outcome, or no question left for the chair to put."""
    draft = paragraph.draft
    is_stated = draft.outcome is not Outcome.NONE or bool(draft.postponements)
    return is_stated or not list_pending(facts, paragraph)
