"""Compute the decision of a §: its att-satser, and its ruling if the § decides an application or a document. Pure.

The secretary's draft consists of *parts*: the ruling, if there is one, and each proposed att-sats. Every part has a
key. A motion or a postponement names the keys that it is about; no keys means the whole matter. Assignments, and
att-satser that were typed beside a rejection or a postponement, are not parts: nothing replaces them.

``compute_decision`` starts from the draft, and changes it in this order:

1. A withdrawn or untreated matter loses all its parts.
2. Postponed parts are replaced with the att-sats that tables them or refers them back.
3. A rejection and the winning amendments replace the parts that remain.
4. Winning additions become conditions of the ruling, or att-satser of their own.
5. A matter that is only noted loses its ruling.
6. The closing att-satser follow: taking note, other typed ones, assignments and omedelbar justering.

Example: the draft grants an application, and has the att-satser A and B. The board tables A and rejects the rest.

    part      draft            after step 2     after step 3
    ruling    "bevilja ..."    "bevilja ..."    "avslå ..."
    A         A                "bordlägga A"    "bordlägga A"    (already replaced, so step 3 leaves it)
    B         B                B                nothing          (one rejection stands for all that it replaces)

Three terms come from other files:

* ``Standing`` says which motions have won, from the chair's questions and the votes.
* ``Outcome`` says what became of any §: decided, noted, tabled and so on. An ``Ending`` adds its day or reason.
* ``Verdict`` belongs to a ruling only: adopt, reject, table or refer back.

No other code puts att-satser and the ruling together (ADR 52).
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

_WHOLE_MATTER = ()  # no keys
_TAKES_NOTE = {Outcome.NOTED: ClauseSource.NOTED, Outcome.FILED: ClauseSource.FILED}
_FREE_TEXT = {ClauseSource.FREE, ClauseSource.MOTION}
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
    """The result of a §, as the minutes print it and the signers sign it."""

    clauses: tuple[Clause, ...]
    ending: Ending  # decided, tabled, withdrawn and so on
    ruling: MatterRuling | None
    entered_ruling: MatterRuling | None  # the ruling without the conditions that additions brought
    postponements: tuple[Postponement, ...]
    standing: Standing  # the winners of the questions that the chair has put
    replaces_all: bool  # the whole matter was rejected, postponed or withdrawn
    has_ruling_part: bool  # the draft has a ruling that an amendment could replace
    unprinted_motions: tuple[MotionFacts, ...]  # winning motions whose own text is no att-sats, and so has no effect
    digest: str  # a hash of the texts and winners; a confirmation holds only while it is unchanged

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
        """Whether any att-sats is free text: the secretary's or a motion's words rather than Klubba's."""
        return not self.sources.isdisjoint(_FREE_TEXT)

    @property
    def has_own_words(self) -> bool:
        """Whether the § may say more than its ruling does, in free text or in an unprinted motion."""
        return self.has_free_text or bool(self.unprinted_motions)

    @property
    def own_words(self) -> list[str]:
        """The texts that :attr:`has_own_words` is about."""
        texts = [clause.text for clause in self.clauses if clause.source in _FREE_TEXT]
        return [*texts, *(motion.text for motion in self.unprinted_motions)]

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
        """Whether the body only takes note of the matter or files it; an empty decision counts as that."""
        if self.postponements or self.ending.outcome in endings.UNDECIDED:
            return False
        return not self.clauses or not self.sources.isdisjoint(_TAKES_NOTE.values())

    @property
    def ruling_motion(self) -> MotionFacts | None:
        """The adopted motion that replaces or postpones the ruling."""
        # If the draft has no ruling, only a motion that brings one of its own concerns the ruling.
        replacing = [motion for motion in self.standing.replacing if self.has_ruling_part or motion.ruling]
        for motion in (*self.standing.postponing, *replacing):
            if motions.overlap(motion.keys, [RULING_KEY]):
                return motion
        return None


@cached_by_paragraph
def compute_decision(facts: MinutesFacts, paragraph: ParagraphFacts) -> Decision:
    """Compute what a § decides, in the steps at the top of this file (rules K3, DEC)."""
    draft = paragraph.draft
    standing = questions.find_standing(facts, paragraph)
    postponements = _list_postponements(draft, standing)
    parts = _Parts(draft)

    is_withdrawn = draft.outcome in endings.UNDECIDED
    if is_withdrawn:
        parts.drop_all()
    for postponement in postponements:
        _postpone(parts, paragraph, postponement)
    is_wholly_postponed = any(not each.keys and not each.text_only for each in postponements)
    is_set_aside = is_withdrawn or is_wholly_postponed  # then no motion on the substance counts

    if not is_set_aside:
        _apply_motions(parts, paragraph, standing)
    entered_ruling = parts.ruling
    additions = [] if is_set_aside else _apply_additions(parts, standing)
    if draft.outcome in _TAKES_NOTE:
        parts.drop_ruling()

    clauses = (*parts.list_clauses(), *additions, *_list_closing_clauses(paragraph))
    unprinted_motions = _list_unprinted_motions(paragraph, standing, is_set_aside=is_set_aside)
    return Decision(
        clauses=clauses,
        ending=_find_ending(facts, paragraph, standing, postponements),
        ruling=parts.ruling,
        entered_ruling=entered_ruling if parts.ruling else None,
        postponements=postponements,
        standing=standing,
        replaces_all=is_set_aside or standing.rejected,
        has_ruling_part=draft.ruling is not None,
        unprinted_motions=unprinted_motions,
        digest=_compute_digest(facts, paragraph, clauses, standing, unprinted_motions),
    )


class _Parts:
    """A working copy of the draft's parts. Each part can be replaced once, so the earliest step wins."""

    def __init__(self, draft: Draft) -> None:
        self.draft = draft
        self.ruling = draft.ruling  # what will take effect
        drafted = {clause.key: [_to_printed_clause(clause)] for clause in draft.clauses}
        drafted[RULING_KEY] = _ruling_clauses(draft.ruling)
        self.clauses_by_key = {key: drafted[key] for key in draft.parts}  # what will be printed
        self.remaining_keys = list(draft.parts)  # of the parts that nothing has replaced yet
        self.only_clauses: list[Clause] = []  # the replacement, when the draft has no parts at all

    def drop_all(self) -> None:
        self.replace(_WHOLE_MATTER, clauses=[], ruling=None)

    def drop_ruling(self) -> None:
        self.replace([RULING_KEY], clauses=[], ruling=None)

    def replace(self, keys: Sequence[int], clauses: list[Clause], ruling: MatterRuling | None) -> None:
        """Replace the named parts, or the whole matter if none is named, with other att-satser and another ruling."""
        is_whole_matter = not keys
        replaced_keys = [key for key in self.remaining_keys if is_whole_matter or key in keys]
        for key in replaced_keys:
            self.remaining_keys.remove(key)
            self.clauses_by_key[key] = []

        # The new att-satser are printed once, where the first replaced part stood.
        if replaced_keys:
            self.clauses_by_key[replaced_keys[0]] = clauses
        elif is_whole_matter and not self.draft.parts and not self.only_clauses:
            self.only_clauses = clauses  # an item without a proposal is tabled, for example

        # The new ruling counts if it replaces the draft's, or is the first on a matter that was drafted without one.
        is_first_ruling = is_whole_matter and self.draft.ruling is None and self.ruling is None
        if RULING_KEY in replaced_keys or is_first_ruling:
            self.ruling = ruling

    def add_conditions(self, ruling: MatterRuling, addition: MatterRuling) -> None:
        """Give the present ruling an addition's conditions, and print it again where it stands."""
        self.ruling = ruling.with_conditions(addition)
        for part in (self.only_clauses, *self.clauses_by_key.values()):
            if part == _ruling_clauses(ruling):  # found by its text, since a motion's ruling may stand in any part
                part[:] = _ruling_clauses(self.ruling)

    def list_clauses(self) -> list[Clause]:
        return [*self.only_clauses, *(clause for part in self.clauses_by_key.values() for clause in part)]


def _to_printed_clause(clause: DraftClause) -> Clause:
    return Clause(clause.text, clause.source, clause.key)


def _ruling_clauses(ruling: MatterRuling | None) -> list[Clause]:
    return [Clause(text, ClauseSource.RULING) for text in (ruling.clauses if ruling else ())]


def _motion_clauses(motion: MotionFacts) -> list[Clause]:
    return [Clause(text, ClauseSource.MOTION) for text in split_att_clauses([motion.text])]


def _list_postponements(draft: Draft, standing: Standing) -> tuple[Postponement, ...]:
    """List the postponements, adopted motions first. One of the whole matter makes the others needless."""
    moved = [Postponement(motions.ending_of(motion), motion.keys) for motion in standing.postponing]
    postponements = (*moved, *draft.postponements)
    for postponement in postponements:
        if not postponement.keys:
            return (postponement,)
    return postponements


def _postpone(parts: _Parts, paragraph: ParagraphFacts, postponement: Postponement) -> None:
    """Replace the postponed parts with the att-sats that tables or refers them back."""
    if postponement.text_only:
        return  # the §'s own text says what is postponed
    keys = [key for key in postponement.keys if key in parts.remaining_keys]
    if postponement.keys and not keys:
        return  # an earlier step has replaced all its parts
    ending = postponement.ending
    source = ClauseSource.TABLING if ending.outcome is Outcome.TABLED else ClauseSource.REFERRAL
    text = endings.outcome_clause(ending, motions.list_part_texts(paragraph, keys))
    version = parts.draft.ruling.version if parts.draft.ruling else ""
    parts.replace(keys, [Clause(text, source)], ending.to_ruling(version))


def _apply_motions(parts: _Parts, paragraph: ParagraphFacts, standing: Standing) -> None:
    """Replace parts according to a rejection of the proposal and the winning amendments.

    A motion that has a ruling is printed in that ruling's words. No motion brings back a postponed ruling.
    """
    is_ruling_postponed = parts.draft.ruling is not None and RULING_KEY not in parts.remaining_keys
    if standing.rejected:
        ruling = None if is_ruling_postponed else parts.draft.ruling_if_rejected
        rejection = Clause(endings.REJECTED_CLAUSE, ClauseSource.REJECTION)
        parts.replace(_WHOLE_MATTER, _ruling_clauses(ruling) or [rejection], ruling)
    for motion in standing.replacing:
        if motion.kind is MotionKind.AMENDMENT:
            ruling = None if is_ruling_postponed else motion.ruling
            parts.replace(motion.keys, _ruling_clauses(ruling) or _motion_clauses(motion), ruling)
        else:  # a motion to reject some of the parts
            rejected_parts = endings.format_parts(motions.list_part_texts(paragraph, motion.keys))
            rejection = Clause(endings.REJECTED_CLAUSE + rejected_parts, ClauseSource.REJECTION)
            parts.replace(motion.keys, [rejection], None)


def _apply_additions(parts: _Parts, standing: Standing) -> list[Clause]:
    """Add the winning additions to the ruling as conditions, and return the others as att-satser."""
    clauses = []
    for motion in standing.additions:
        if motion.ruling is None or parts.ruling is None:  # the motion is only text, or the § has no ruling
            clauses += _motion_clauses(motion)
        elif parts.ruling.verdict is not Verdict.ADOPT:  # nothing is granted, so the conditions lapse
            continue
        elif CONDITIONS in parts.ruling.terms:
            parts.add_conditions(parts.ruling, motion.ruling)
        else:  # this kind of matter has no conditions
            clauses += _motion_clauses(motion)
    return clauses


def _list_closing_clauses(paragraph: ParagraphFacts) -> list[Clause]:
    """List the att-satser that no motion can replace, in their printed order."""
    draft = paragraph.draft
    clauses = []
    if draft.outcome in _TAKES_NOTE:
        clauses.append(Clause(endings.outcome_clause(Ending(draft.outcome)), _TAKES_NOTE[draft.outcome]))
    if draft.outcome is not Outcome.UNTREATED:
        others = [_to_printed_clause(clause) for clause in draft.clauses if clause.key not in draft.parts]
        clauses += [clause for clause in others if clause.source is not ClauseSource.ASSIGNMENT]
        clauses += [clause for clause in others if clause.source is ClauseSource.ASSIGNMENT]
    if paragraph.at_once:
        clauses.append(Clause(endings.IMMEDIATE_CLAUSE, ClauseSource.IMMEDIATE))
    return clauses


def _list_unprinted_motions(
    paragraph: ParagraphFacts, standing: Standing, *, is_set_aside: bool
) -> tuple[MotionFacts, ...]:
    """List the motions on the winning side whose text is not printed as an att-sats.

    "Bifall, om lokalen är klar" wins as a plain approval, so the secretary is asked about its words.
    """
    worded = [motion for motion in paragraph.deliberation.active_motions if motion.text]
    if is_set_aside:
        worded = [motion for motion in worded if motion.kind in motions.POSTPONING]
    return tuple(motion for motion in worded if _has_won_unprinted(motion, standing))


def _has_won_unprinted(motion: MotionFacts, standing: Standing) -> bool:
    """Check whether a motion has won, while the decision is worded without its text."""
    if motion.kind is MotionKind.ADDITION:
        return False  # its text is printed, as a condition or an att-sats
    if motion.kind is MotionKind.AMENDMENT and motion.ruling is None:
        return False  # its text is printed in the place of the parts that it amends
    return _has_won(motion, standing)


def _has_won(motion: MotionFacts, standing: Standing) -> bool:
    """Check whether the board has done what a motion asked for."""
    adopted_ids = {adopted.id for adopted in standing.adopted}
    if motion.kind in motions.POSTPONING or motion.kind is MotionKind.AMENDMENT:
        return motion.id in adopted_ids
    is_approval = motion.kind is MotionKind.APPROVAL
    if motion.target_id is not None:  # it approves or rejects another motion, and so shares or opposes its fate
        is_target_adopted = motion.target_id in adopted_ids
        return is_target_adopted if is_approval else not is_target_adopted
    if is_approval:  # it approves the proposal, whose ruling must then be left as it was
        is_ruling_replaced = any(motions.overlap(each.keys, [RULING_KEY]) for each in standing.replacing)
        return not standing.rejected and not is_ruling_replaced
    return standing.rejected or motion.id in adopted_ids  # it rejects the proposal, or parts of it


def _find_ending(
    facts: MinutesFacts, paragraph: ParagraphFacts, standing: Standing, postponements: Sequence[Postponement]
) -> Ending:
    """Return the §'s outcome: withdrawn, else postponed, else as the secretary chose, else as voted."""
    chosen = paragraph.draft.outcome
    if postponements and chosen not in endings.UNDECIDED:
        return postponements[0].ending
    if chosen is Outcome.NONE and standing.answers and not questions.list_pending(facts, paragraph):
        return Ending(Outcome.DECIDED)
    return Ending(chosen)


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
        part_texts = tuple(motions.list_part_texts(paragraph, postponement.keys))
        if part_texts:
            returning.append(ReturningMatter(ending, part_texts, partly=True))
        elif ending.outcome is Outcome.TABLED:
            returning.append(ReturningMatter(ending, paragraph.proposal))
        else:
            returning.append(ReturningMatter(ending))
    return returning


def with_ruling(draft: Draft, decision: Decision, ruling: MatterRuling | None) -> Draft:
    """Return the draft after the secretary has saved the ruling's fields. No other att-sats is touched.

    Raises:
        DomainError: ``decision.set_by_motion``, if a winning motion has replaced or postponed the ruling.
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
