"""A warning when the matter of a § has been asked about or decided on between meetings (rule DEC)."""

from collections.abc import Iterator
from dataclasses import replace

from sqlalchemy.orm import Session

from app.meetings.minutes.domain.decision_checks import VERDICT_FIELD
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Problem
from app.meetings.minutes.services.rulings import find_matter


def warn_of_decisions_between(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    is_ruling = paragraph.ruling or paragraph.proposed_ruling
    matter = find_matter(session, facts.body_id, paragraph.case_id) if is_ruling else None
    for sentence in matter.describe_between_meetings() if matter else ():
        yield replace(paragraph.warning("between_meetings", sentence), field=VERDICT_FIELD)
