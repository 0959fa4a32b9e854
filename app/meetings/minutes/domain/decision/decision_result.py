"""The decision of a §, as ``compute_decision`` returns it, with the properties that checks and pages read. Pure."""

from dataclasses import dataclass

from app.association.register.domain.funding_cases import states_verdict
from app.association.register.domain.rulings import MatterRuling
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY, Postponement
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import MotionFacts
from app.meetings.minutes.domain.terms import ClauseSource
from app.meetings.minutes.domain.voting import motions
from app.meetings.minutes.domain.voting.question_results import Standing

_FREE_TEXT = {ClauseSource.FREE, ClauseSource.MOTION}
_NEEDS_NO_QUORUM = {ClauseSource.TABLING, ClauseSource.NOTED}  # rule F13
_TAKING_NOTE = {ClauseSource.NOTED, ClauseSource.FILED}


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
        if self.postponements or self.ending.outcome in standard_clauses.UNDECIDED:
            return False
        return not self.clauses or not self.sources.isdisjoint(_TAKING_NOTE)

    @property
    def ruling_motion(self) -> MotionFacts | None:
        """The adopted motion that replaces or postpones the ruling."""
        # If the draft has no ruling, only a motion that brings one of its own concerns the ruling.
        replacing = [motion for motion in self.standing.replacing if self.has_ruling_part or motion.ruling]
        for motion in (*self.standing.postponing, *replacing):
            if motions.overlap(motion.keys, [RULING_KEY]):
                return motion
        return None
