"""Compute the decision of a §: its att-satser, and its ruling if the § decides an application or a document. Pure.

The secretary's draft consists of *parts*: the ruling, if there is one, and each proposed att-sats. Every part has a
key. A motion or a postponement names the keys that it is about; no keys means the whole matter. Assignments, and
att-satser that were typed beside a rejection or a postponement, are not parts: nothing replaces them.

``compute_decision`` starts from the draft, and changes it in this order:

1. A withdrawn or untreated matter loses all its parts.
2. Postponed parts are replaced with the att-sats that tables them or refers them back.
3. A rejection and the winning amendments replace the parts that remain.
4. Winning additions become conditions of the ruling, or att-satser of their own.
5. A matter that is only noted loses the drafted ruling, unless an earlier step has already replaced it.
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

from app.association.register.domain.rulings import CONDITIONS, MatterRuling, Verdict
from app.kernel.text.cleaning import split_att_clauses
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY, Draft, DraftClause, Postponement
from app.meetings.minutes.domain.decision.decision_result import Clause, Decision
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import MinutesFacts, MotionFacts, ParagraphFacts, cached_by_paragraph
from app.meetings.minutes.domain.terms import ClauseSource, MotionKind, Outcome
from app.meetings.minutes.domain.voting import ballot_results, motions, omitted_motions, question_results
from app.meetings.minutes.domain.voting.question_results import Standing

_TAKES_NOTE = {Outcome.NOTED: ClauseSource.NOTED, Outcome.FILED: ClauseSource.FILED}
_NO_PART_KEY = -1  # where att-satser are printed when the draft has no part to replace


@cached_by_paragraph
def compute_decision(facts: MinutesFacts, paragraph: ParagraphFacts) -> Decision:
    """Compute what a § decides, in the steps at the top of this file (rules K3, DEC)."""
    draft = paragraph.draft
    standing = question_results.find_standing(facts, paragraph)
    postponements = _list_postponements(draft, standing)
    is_set_aside = _is_set_aside(draft, postponements)
    parts = _Parts(draft)

    # Step 1: withdrawn or untreated.
    if draft.outcome in standard_clauses.UNDECIDED:
        parts.replace_all(clauses=[], ruling=None)

    # Step 2: postponements.
    for postponement in postponements:
        _postpone(parts, paragraph, postponement)

    # Step 3: a rejection and amendments.
    if not is_set_aside:
        _apply_motions(parts, paragraph, standing)
    entered_ruling = parts.ruling  # what the secretary's form shows, without the conditions of step 4

    # Step 4: additions.
    additions = [] if is_set_aside else _apply_additions(parts, standing)

    # Step 5: only noted.
    if draft.outcome in _TAKES_NOTE:
        parts.replace_named([RULING_KEY], clauses=[], ruling=None)

    # Step 6: closing att-satser.
    clauses = (*parts.list_clauses(), *additions, *_list_closing_clauses(paragraph))

    # "Bifall, om lokalen är klar" wins as a plain approval. The secretary is later asked about such lost words.
    unprinted_motions = omitted_motions.list_unprinted_motions(paragraph, standing, is_set_aside=is_set_aside)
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

    def replace_named(self, keys: Sequence[int], clauses: list[Clause], ruling: MatterRuling | None) -> None:
        """Replace those of the named parts that remain. The new ruling counts only if the drafted one is among them."""
        replaced_keys = [key for key in self.remaining_keys if key in keys]
        if not replaced_keys:
            return
        for key in replaced_keys:
            self.remaining_keys.remove(key)
            self.clauses_by_key[key] = []
        self.clauses_by_key[replaced_keys[0]] = clauses  # printed once, where the first replaced part stood
        if RULING_KEY in replaced_keys:
            self.ruling = ruling

    def replace_all(self, clauses: list[Clause], ruling: MatterRuling | None) -> None:
        """Replace every part that remains. A draft without parts or without a ruling gains them instead."""
        self.replace_named(self.remaining_keys, clauses, ruling)
        # An item without a proposal can also be tabled, for example. It has nothing to replace, so the text is added.
        if not self.draft.parts and not self.list_clauses():
            self.clauses_by_key[_NO_PART_KEY] = clauses
        # Likewise, a matter that was drafted without a ruling takes the first one that it is given.
        if self.draft.ruling is None and self.ruling is None:
            self.ruling = ruling

    def add_conditions(self, ruling: MatterRuling, addition: MatterRuling) -> None:
        """Give the present ruling an addition's conditions, and print it again in the part where it stands."""
        self.ruling = ruling.with_conditions(addition)
        for key, clauses in self.clauses_by_key.items():
            if clauses == _ruling_clauses(ruling):
                self.clauses_by_key[key] = _ruling_clauses(self.ruling)

    def list_clauses(self) -> list[Clause]:
        return [clause for clauses in self.clauses_by_key.values() for clause in clauses]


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
        if postponement.is_of_whole_matter:
            return (postponement,)
    return postponements


def _is_set_aside(draft: Draft, postponements: Sequence[Postponement]) -> bool:
    """Check whether the whole matter is withdrawn, untreated or postponed. No motion on its substance then counts."""
    if draft.outcome in standard_clauses.UNDECIDED:
        return True
    return any(each.is_of_whole_matter and not each.text_only for each in postponements)


def _postpone(parts: _Parts, paragraph: ParagraphFacts, postponement: Postponement) -> None:
    """Replace the postponed parts with the att-sats that tables or refers them back."""
    if postponement.text_only:
        return  # an earlier release stored the §, and its own text says what is postponed
    ending = postponement.ending
    source = ClauseSource.TABLING if ending.outcome is Outcome.TABLED else ClauseSource.REFERRAL
    ruling = ending.to_ruling(parts.draft.ruling.version if parts.draft.ruling else "")
    keys = [key for key in postponement.keys if key in parts.remaining_keys]
    if postponement.is_of_whole_matter:
        parts.replace_all([Clause(standard_clauses.outcome_clause(ending), source)], ruling)
    elif keys:
        text = standard_clauses.outcome_clause(ending, motions.list_part_texts(paragraph, keys))
        parts.replace_named(keys, [Clause(text, source)], ruling)


def _apply_motions(parts: _Parts, paragraph: ParagraphFacts, standing: Standing) -> None:
    """Replace parts according to a rejection of the proposal and the winning motions."""
    # If step 2 has postponed the ruling, a motion's ruling is neither used nor printed.
    is_ruling_postponed = parts.draft.ruling is not None and RULING_KEY not in parts.remaining_keys

    if standing.rejected:
        ruling = None if is_ruling_postponed else parts.draft.ruling_if_rejected
        rejection = Clause(standard_clauses.REJECTED_CLAUSE, ClauseSource.REJECTION)
        parts.replace_all(_ruling_clauses(ruling) or [rejection], ruling)

    for motion in standing.replacing:
        if motion.kind is MotionKind.AMENDMENT:  # printed in its ruling's words if it has one, or else in its own
            ruling = None if is_ruling_postponed else motion.ruling
            clauses = _ruling_clauses(ruling) or _motion_clauses(motion)
        else:  # a motion to reject some of the parts
            ruling = None
            rejected_parts = standard_clauses.format_parts(motions.list_part_texts(paragraph, motion.keys))
            clauses = [Clause(standard_clauses.REJECTED_CLAUSE + rejected_parts, ClauseSource.REJECTION)]
        if motion.keys:
            parts.replace_named(motion.keys, clauses, ruling)
        else:
            parts.replace_all(clauses, ruling)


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
        clauses.append(Clause(standard_clauses.outcome_clause(Ending(draft.outcome)), _TAKES_NOTE[draft.outcome]))
    if draft.outcome is not Outcome.UNTREATED:
        others = [_to_printed_clause(clause) for clause in draft.clauses if clause.key not in draft.parts]
        clauses += [clause for clause in others if clause.source is not ClauseSource.ASSIGNMENT]
        clauses += [clause for clause in others if clause.source is ClauseSource.ASSIGNMENT]
    if paragraph.at_once:
        clauses.append(Clause(standard_clauses.IMMEDIATE_CLAUSE, ClauseSource.IMMEDIATE))
    return clauses


def _find_ending(
    facts: MinutesFacts, paragraph: ParagraphFacts, standing: Standing, postponements: Sequence[Postponement]
) -> Ending:
    """Return the §'s outcome: withdrawn, else postponed, else as the secretary chose, else as voted."""
    chosen = paragraph.draft.outcome
    if postponements and chosen not in standard_clauses.UNDECIDED:
        return postponements[0].ending
    if chosen is Outcome.NONE and standing.answers and not question_results.list_pending(facts, paragraph):
        return Ending(Outcome.DECIDED)
    return Ending(chosen)


def _compute_digest(
    facts: MinutesFacts,
    paragraph: ParagraphFacts,
    clauses: Iterable[Clause],
    standing: Standing,
    unprinted_motions: Iterable[MotionFacts],
) -> str:
    """Hash the decision's texts and winners, without motion ids, which change on import.

    When the secretary confirms a doubtful decision, the hash is stored. If it later differs, Klubba asks again.
    """
    incidental = {ClauseSource.ASSIGNMENT, ClauseSource.IMMEDIATE}
    texts = [clause.text for clause in clauses if clause.source not in incidental]
    texts += [motion.text for motion in unprinted_motions]
    winners = [str(answer.winner.kind) for answer in standing.answers]
    elected = [
        ballot_results.compute_result(facts, paragraph.place, ballot).winner
        for ballot in paragraph.deliberation.ballots
        if ballot.candidates
    ]
    return hashlib.sha256(repr((texts, winners, elected)).encode()).hexdigest()[:16]
