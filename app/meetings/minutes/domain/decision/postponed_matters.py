"""The matters that a § has postponed, and that a later meeting must therefore take up. Pure."""

from dataclasses import dataclass

from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.domain.voting import motions


@dataclass(frozen=True, slots=True)
class ReturningMatter:
    """A postponed matter that returns to a later meeting, with the proposals still open."""

    ending: Ending
    clauses: tuple[str, ...] = ()
    partly: bool = False


def list_returning(facts: MinutesFacts, paragraph: ParagraphFacts) -> list[ReturningMatter]:
    """List the matters that were tabled or referred back. A whole referral needs a new proposal."""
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
