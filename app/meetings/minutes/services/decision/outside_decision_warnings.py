"""Warnings of what has happened to the matter of a § outside the meeting (rule DEC)."""

from collections.abc import Iterator
from dataclasses import replace

from sqlalchemy.orm import Session

from app.kernel.text.clauses import join_clauses
from app.meetings.minutes.domain.decision.decision_checks import VERDICT_FIELD
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Problem
from app.meetings.minutes.services.decision.rulings import find_matter


def warn_of_decisions_between(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    is_ruling = paragraph.ruling or paragraph.proposed_ruling
    matter = find_matter(session, facts.body_id, paragraph.case_id) if is_ruling else None
    for sentence in matter.describe_between_meetings() if matter else ():
        yield replace(paragraph.warning("between_meetings", sentence), field=VERDICT_FIELD)


def warn_of_changed_proposal(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Warn if the office now proposes something else than the agenda does, unless the § decides just that."""
    is_open = paragraph.proposed_ruling and paragraph.immediate_version is None
    matter = find_matter(session, facts.body_id, paragraph.case_id) if is_open else None
    changed = matter.find_changed_proposal() if matter else None
    if changed and not changed.has_same_effect(paragraph.ruling):
        clauses = join_clauses(text.removesuffix(".") for text in changed.clauses)
        sentence = (
            f"kansliet har ändrat sitt förslag efter kallelsen och föreslår nu {clauses}. "
            "Paragrafen utgår från förslaget på dagordningen. Kontrollera vad som beslutades."
        )
        yield replace(paragraph.warning("proposal_changed", sentence), field=VERDICT_FIELD)
