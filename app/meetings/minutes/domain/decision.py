"""The decision of a §, computed from its draft and from the questions that were put. Pure.

This is the only place where att-satser and the ruling are put together (ADR 52).
"""

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from app.association.register.domain.funding_cases import states_verdict
from app.association.register.domain.rulings import CONDITIONS, MatterRuling, Verdict
from app.kernel.core.errors import DomainError
from app.kernel.text.cleaning import split_att_clauses
from app.meetings.minutes.domain import ballots, endings, motions, questions
from app.meetings.minutes.domain.drafts import RULING_KEY, Draft, DraftClause, Postponement
from app.meetings.minutes.domain.endings import Ending
from app.meetings.minutes.domain.facts import MinutesFacts, MotionFacts, ParagraphFacts, cached_by_paragraph
from app.meetings.minutes.domain.questions import Standing
from app.meetings.minutes.domain.terms import ClauseSource, MotionKind, Outcome

_TAKES_NOTE = {Outcome.NOTED: ClauseSource.NOTED, Outcome.FILED: ClauseSource.FILED}
_NEEDS_NO_QUORUM = {ClauseSource.TABLING, ClauseSource.NOTED}  # rule F13


@dataclass(frozen=True, slots=True)
class Clause:
    """An att-sats as it is printed; ``key`` is that of the draft's clause, if it is one."""

    text: str
    source: ClauseSource
    key: int | None = None

    @property
    def is_typed(self) -> bool:
        """Whether it is edited as text: a clause of the draft that gives no assignment."""
        return self.key is not None and self.source is not ClauseSource.ASSIGNMENT


@dataclass(frozen=True, slots=True)
class Decision:
    clauses: tuple[Clause, ...]
    ending: Ending
    ruling: MatterRuling | None
    entered_ruling: MatterRuling | None  # before the conditions that additions bring
    postponements: tuple[Postponement, ...]
    standing: Standing
    replaces_all: bool  # a rejection, a postponement or the withdrawal stands for every part
    has_ruling_part: bool  # the draft has a ruling that an amendment could replace
    # Winning motions with words of their own that are no att-sats and so have no effect.
    worded_motions: tuple[MotionFacts, ...]
    # A hash of the texts and winners, which ties a confirmation to this decision.
    digest: str

    @property
    def texts(self) -> tuple[str, ...]:
        """The texts of the att-satser in order, without duplicates."""
        return tuple(dict.fromkeys(clause.text for clause in self.clauses))

    @property
    def typed(self) -> list[Clause]:
        """The att-satser that are edited as text."""
        return [clause for clause in self.clauses if clause.is_typed]

    @property
    def sources(self) -> set[ClauseSource]:
        return {clause.source for clause in self.clauses}

    @property
    def has_free_text(self) -> bool:
        """Whether any att-sats is free text or comes from a motion's text."""
        return not self.sources.isdisjoint({ClauseSource.FREE, ClauseSource.MOTION})

    @property
    def has_own_words(self) -> bool:
        """Whether any text that won may say more than the ruling does."""
        return self.has_free_text or bool(self.worded_motions)

    @property
    def own_words(self) -> list[str]:
        """The texts that :attr:`has_own_words` is about."""
        texts = [clause.text for clause in self.clauses if clause.source in {ClauseSource.FREE, ClauseSource.MOTION}]
        return [*texts, *(motion.text for motion in self.worded_motions)]

    @property
    def second_verdicts(self) -> list[Clause]:
        """The typed att-satser that grant or refuse, beside a ruling that does."""
        if self.ruling is None or self.ruling.verdict.postpones:
            return []
        return [clause for clause in self.typed if clause.source is ClauseSource.FREE and states_verdict(clause.text)]

    @property
    def needs_quorum(self) -> bool:
        """Whether anything is decided besides tabling and taking note (rule F13)."""
        return bool(self.sources - _NEEDS_NO_QUORUM)

    @property
    def takes_note(self) -> bool:
        """Whether what was presented is received as it is."""
        if self.postponements or self.ending.outcome in endings.UNDECIDED:
            return False
        return not self.clauses or not self.sources.isdisjoint(_TAKES_NOTE.values())

    @property
    def ruling_motion(self) -> MotionFacts | None:
        """The adopted motion that replaces or postpones the ruling."""
        amendments = [m for m in self.standing.amendments if self.has_ruling_part or m.ruling]
        candidates = [*self.standing.postponing, *amendments]
        return next((m for m in candidates if motions.overlap(m.keys, [RULING_KEY])), None)


class _Parts:
    """The parts of a draft in order, as they are replaced one group at a time."""

    def __init__(self, draft: Draft) -> None:
        self.draft, self.ruling = draft, draft.ruling
        typed = {clause.key: [_to_printed_clause(clause)] for clause in draft.clauses}
        typed[RULING_KEY] = _ruling_clauses(draft.ruling)
        self.clauses = {key: typed[key] for key in draft.parts}
        self.open = list(draft.parts)
        self.leading: list[Clause] = []  # of a § without any part

    def replace(self, keys: Sequence[int], clauses: list[Clause], ruling: MatterRuling | None) -> None:
        """Replace those of the given parts that are open with clauses, at the first one."""
        replaced_keys = [key for key in self.open if not keys or key in keys]
        if not keys and not self.clauses and not self.leading:
            self.leading = clauses
        for key in replaced_keys:
            self.clauses[key] = clauses if key == replaced_keys[0] else []
            self.open.remove(key)
        if RULING_KEY in replaced_keys or (not keys and self.draft.ruling is None and not self.ruling):
            self.ruling = ruling

    def add_conditions(self, added: MatterRuling | None) -> bool:
        """Add conditions to a grant and its att-satser, or drop them if nothing is granted; else return False."""
        if added and self.ruling and self.ruling.verdict is not Verdict.ADOPT:
            return True
        if added is None or self.ruling is None or CONDITIONS not in self.ruling.terms:
            return False
        before, self.ruling = _ruling_clauses(self.ruling), self.ruling.with_conditions(added)
        for part in (self.leading, *self.clauses.values()):
            if part == before:
                part[:] = _ruling_clauses(self.ruling)
        return True

    def list_clauses(self) -> list[Clause]:
        return [*self.leading, *(clause for part in self.clauses.values() for clause in part)]


@cached_by_paragraph
def compute_decision(facts: MinutesFacts, paragraph: ParagraphFacts) -> Decision:
    """Compute what a § decides. It follows the winner of each question (rules K3, DEC)."""
    draft, standing = paragraph.draft, questions.find_standing(facts, paragraph)
    postponements = _list_postponements(draft, standing)
    parts = _Parts(draft)
    withdrawn = draft.outcome in endings.UNDECIDED
    if withdrawn:
        parts.replace((), [], None)
    for postponement in postponements:
        _postpone(parts, paragraph, postponement)
    set_aside = withdrawn or any(not p.keys and not p.text_only for p in postponements)
    added: list[Clause] = []
    if not set_aside:
        _apply_motions(parts, paragraph, standing)
    entered_ruling = parts.ruling
    for motion in () if set_aside else standing.additions:
        if not parts.add_conditions(motion.ruling):
            added += _motion_clauses(motion)
    if source := _TAKES_NOTE.get(draft.outcome):
        parts.replace([RULING_KEY], [], None)
        added.append(Clause(endings.outcome_clause(Ending(draft.outcome)), source))
    trailing_clauses = [_to_printed_clause(clause) for clause in draft.clauses if clause.key not in draft.parts]
    if draft.outcome is Outcome.UNTREATED:
        trailing_clauses = []
    trailing_clauses.sort(key=lambda clause: clause.source is ClauseSource.ASSIGNMENT)
    immediate = [Clause(endings.IMMEDIATE_CLAUSE, ClauseSource.IMMEDIATE)] * paragraph.at_once
    clauses = (*parts.list_clauses(), *added, *trailing_clauses, *immediate)
    worded = _list_worded_motions(paragraph, standing, set_aside=set_aside)
    return Decision(
        clauses=clauses,
        ending=_find_ending(facts, paragraph, standing, postponements),
        ruling=parts.ruling,
        entered_ruling=entered_ruling if parts.ruling else None,
        postponements=postponements,
        standing=standing,
        replaces_all=set_aside or standing.rejected,
        has_ruling_part=draft.ruling is not None,
        worded_motions=worded,
        digest=_compute_digest(facts, paragraph, clauses, standing, worded),
    )


def _to_printed_clause(clause: DraftClause) -> Clause:
    return Clause(clause.text, clause.source, clause.key)


def _ruling_clauses(ruling: MatterRuling | None) -> list[Clause]:
    return [Clause(text, ClauseSource.RULING) for text in (ruling.clauses if ruling else ())]


def _motion_clauses(motion: MotionFacts) -> list[Clause]:
    return [Clause(text, ClauseSource.MOTION) for text in split_att_clauses([motion.text])]


def _list_postponements(draft: Draft, standing: Standing) -> tuple[Postponement, ...]:
    """List the postponements, adopted motions first; one of the whole matter excludes others."""
    moved = [Postponement(motions.ending_of(m), m.keys) for m in standing.postponing]
    all_postponements = (*moved, *draft.postponements)
    whole = [postponement for postponement in all_postponements if not postponement.keys]
    return tuple(whole[:1]) or all_postponements


def _postpone(parts: _Parts, paragraph: ParagraphFacts, postponement: Postponement) -> None:
    """Replace the postponed parts with the att-sats that tables or refers them back."""
    if postponement.text_only:
        return
    ending, proposed = postponement.ending, parts.draft.ruling
    keys = [key for key in postponement.keys if key in parts.open]
    if postponement.keys and not keys:
        return
    source = ClauseSource.TABLING if ending.outcome is Outcome.TABLED else ClauseSource.REFERRAL
    text = endings.outcome_clause(ending, motions.list_part_texts(paragraph, keys))
    parts.replace(keys, [Clause(text, source)], ending.to_ruling(proposed.version if proposed else ""))


def _apply_motions(parts: _Parts, paragraph: ParagraphFacts, standing: Standing) -> None:
    """Replace parts according to a rejection of the proposal and the winning amendments."""
    is_ruling_postponed = parts.draft.ruling is not None and RULING_KEY not in parts.open
    instead = None if is_ruling_postponed else parts.draft.ruling_if_rejected
    if standing.rejected:
        rejection = [Clause(endings.REJECTED_CLAUSE, ClauseSource.REJECTION)]
        parts.replace((), _ruling_clauses(instead) or rejection, instead)
    for motion in standing.amendments:
        if motion.kind is MotionKind.AMENDMENT:
            ruling = None if is_ruling_postponed else motion.ruling
            parts.replace(motion.keys, _ruling_clauses(ruling) or _motion_clauses(motion), ruling)
        else:
            rejected = endings.format_parts(motions.list_part_texts(paragraph, motion.keys))
            clause = Clause(endings.REJECTED_CLAUSE + rejected, ClauseSource.REJECTION)
            parts.replace(motion.keys, [clause], None)


def _list_worded_motions(paragraph: ParagraphFacts, standing: Standing, *, set_aside: bool) -> tuple[MotionFacts, ...]:
    """List the motions on the winning side whose text is not printed as an att-sats."""
    is_replaced = any(motions.overlap(motion.keys, [RULING_KEY]) for motion in standing.amendments)
    adopted_ids = {motion.id for motion in standing.adopted}

    def counts(motion: MotionFacts) -> bool:
        if motion.kind in motions.POSTPONING:
            return motion.id in adopted_ids
        if set_aside or motion.kind is MotionKind.ADDITION:
            return False
        if motion.kind is MotionKind.AMENDMENT:
            return motion.id in adopted_ids and motion.ruling is not None
        approves = motion.kind is MotionKind.APPROVAL
        if motion.target_id is not None:
            return (motion.target_id in adopted_ids) == approves
        if approves:
            return not (standing.rejected or is_replaced)
        return standing.rejected or motion.id in adopted_ids

    return tuple(motion for motion in paragraph.deliberation.standing_motions if motion.text and counts(motion))


def _find_ending(
    facts: MinutesFacts, paragraph: ParagraphFacts, standing: Standing, postponements: Sequence[Postponement]
) -> Ending:
    """Return the §'s outcome: withdrawn, else postponed, else as chosen or as voted."""
    chosen = paragraph.draft.outcome
    if postponements and chosen not in endings.UNDECIDED:
        return postponements[0].ending
    is_answered = bool(standing.answers) and not questions.list_pending(facts, paragraph)
    return Ending(Outcome.DECIDED if chosen is Outcome.NONE and is_answered else chosen)


def _compute_digest(
    facts: MinutesFacts,
    paragraph: ParagraphFacts,
    clauses: Iterable[Clause],
    standing: Standing,
    worded: Iterable[MotionFacts],
) -> str:
    """Hash the decision's texts and winners, without motion ids, which change on import."""
    incidental = {ClauseSource.ASSIGNMENT, ClauseSource.IMMEDIATE}
    texts = [clause.text for clause in clauses if clause.source not in incidental]
    texts += [motion.text for motion in worded]
    winners = [str(answer.winner.kind) for answer in standing.answers]
    elected = [
        ballots.compute_result(facts, paragraph.place, ballot).winner
        for ballot in paragraph.deliberation.ballots
        if ballot.candidates
    ]
    return hashlib.sha256(repr((texts, winners, elected)).encode()).hexdigest()[:16]


def is_settled(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Return whether a § has a stated outcome, or no question left for the chair to put."""
    draft = paragraph.draft
    is_stated = draft.outcome is not Outcome.NONE or bool(draft.postponements)
    return is_stated or not questions.list_pending(facts, paragraph)


@dataclass(frozen=True, slots=True)
class ReturningMatter:
    """A postponed matter that returns to a later meeting, with the proposals still open."""

    ending: Ending
    clauses: tuple[str, ...] = ()
    partly: bool = False


def list_returning(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[ReturningMatter]:
    """List what was tabled or referred back. A whole referral needs a new proposal."""
    returning = []
    for postponement in compute_decision(facts, paragraph).postponements:
        ending = postponement.ending
        whole = paragraph.proposal if ending.outcome is Outcome.TABLED else ()
        parts = tuple(motions.list_part_texts(paragraph, postponement.keys))
        returning.append(ReturningMatter(ending, parts or whole, partly=bool(parts)))
    return returning


def with_ruling(draft: Draft, decision: Decision, ruling: MatterRuling | None) -> Draft:
    """Return the draft after the ruling's fields were saved. No other att-sats is touched.

    Raises:
        DomainError: ``decision.set_by_motion``.
    """
    if decision.ruling_motion is not None:
        raise DomainError("decision.set_by_motion")
    if decision.standing.rejected:
        return replace(draft, ruling_if_rejected=ruling)
    if ruling and ruling.verdict.postpones and not ruling.has_same_effect(draft.ruling):
        return draft.with_postponement(Ending.from_ruling(ruling))
    generated = ruling.clauses if ruling else ()
    return replace(
        draft,
        ruling=ruling,
        outcome=draft.outcome if draft.outcome is Outcome.DECIDED else Outcome.NONE,
        postponements=tuple(each for each in draft.postponements if not motions.overlap(each.keys, [RULING_KEY])),
        # A § that was stored as text may hold the very sentences that the ruling generates.
        clauses=tuple(clause for clause in draft.clauses if clause.text not in generated),
    )
