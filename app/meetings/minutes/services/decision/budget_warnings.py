"""A warning when the rulings of a meeting grant more than a year's frame has left (rule FRAME)."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import cache

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import FrameUse, MatterRuling, RuledMatter, Verdict
from app.kernel.core.money import format_kronor
from app.meetings.minutes.domain.decision.decision_checks import VERDICT_FIELD
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Problem
from app.meetings.minutes.services.decision.rulings import find_matter


def warn_of_frame(session: Session, facts: MinutesFacts, *paragraphs: ParagraphFacts) -> Iterator[Problem]:
    """Warn of the matters' cautions, and of each frame that the §§ exceed together with the unsigned §§ before them.

    A year gets one warning, at the last § that exceeds its frame, since that § has the whole excess.
    """
    warning_by_year: dict[int, Problem] = {}
    list_uses = cache(lambda place: _list_uses(session, facts, facts.paragraphs[place - 1]))
    for paragraph in paragraphs:
        adoption = _find_adoption(session, facts, paragraph)
        if adoption is None:
            continue
        matter, ruling = adoption
        for sentence in matter.list_cautions(ruling):
            yield replace(paragraph.warning("ruling_caution", sentence), field=VERDICT_FIELD)
        uses = [use for use in list_uses(paragraph.place) if use.ore > 0]
        earlier: Counter[int] = Counter()
        for place in range(1, paragraph.place) if uses else ():
            earlier.update({use.year: use.ore for use in list_uses(place)})
        for use in uses:
            for sentence in describe_excesses([replace(use, left=use.left - earlier[use.year])]):
                warning_by_year[use.year] = replace(paragraph.warning("frame_exceeded", sentence), field=VERDICT_FIELD)
    yield from warning_by_year.values()


def describe_excesses(uses: Iterable[FrameUse]) -> list[str]:
    """Return a sentence for each year in which a ruling takes more than the frame has left."""
    return [
        f"med beslutet överskrids ramen för {use.year} med {format_kronor(use.ore - use.left)}."
        for use in uses
        if use.ore > max(use.left, 0)
    ]


def _find_adoption(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts
) -> tuple[RuledMatter, MatterRuling] | None:
    ruling = paragraph.ruling
    if ruling is None or ruling.verdict is not Verdict.ADOPT:
        return None
    matter = find_matter(session, facts.body_id, paragraph.case_id)
    return (matter, ruling) if matter else None


def _list_uses(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> list[FrameUse]:
    adoption = _find_adoption(session, facts, paragraph)
    return adoption[0].list_frame_uses(adoption[1]) if adoption else []
