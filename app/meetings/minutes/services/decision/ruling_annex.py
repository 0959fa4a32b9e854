"""The annex that shows a budget or a document as it is decided, if the proposal's annex does not."""

import hashlib
import json
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling, RuledMatter, Verdict
from app.kernel.core.actor import Actor
from app.meetings.agenda import services as agenda_services
from app.meetings.minutes.domain.facts import ParagraphFacts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def _find_wanted(matter: RuledMatter | None, paragraph: ParagraphFacts, ruling: MatterRuling | None) -> str | None:
    """Return the digest of the ruling if it needs an annex of its own."""
    if matter is None or ruling is None or ruling.verdict is not Verdict.ADOPT or paragraph.agenda_item_id is None:
        return None
    if not matter.needs_annex(ruling, paragraph.proposed_ruling):
        return None
    return hashlib.sha256(json.dumps([ruling.version, ruling.terms], sort_keys=True).encode()).hexdigest()[:16]


def _find_attached(paragraph: ParagraphFacts) -> str | None:
    return next((annex.ruling_digest for annex in paragraph.annexes if annex.ruling_digest), None)


def describe_fault(matter: RuledMatter | None, paragraph: ParagraphFacts, ruling: MatterRuling | None) -> str:
    """Return what is wrong with a §'s annexes for this ruling; empty if they show it."""
    wanted = _find_wanted(matter, paragraph, ruling)
    if wanted == _find_attached(paragraph):
        return ""
    if matter is None or wanted is None:
        return "en bilaga visar ett beslut som inte längre gäller. Välj Uppdatera bilagan, så tas den bort."
    return f"ingen bilaga visar {matter.title} enligt beslutet. Välj Uppdatera bilagan."


def update(
    session: Session,
    actor: Actor,
    meeting: Meeting,
    matter: RuledMatter | None,
    paragraph: ParagraphFacts,
    ruling: MatterRuling | None,
) -> None:
    """Attach, replace or remove the annex, so that it shows this ruling. The proposal's annex stays."""
    wanted = _find_wanted(matter, paragraph, ruling)
    if wanted == _find_attached(paragraph) or paragraph.agenda_item_id is None:
        return
    paper = (*matter.store_annex(actor, ruling), wanted) if matter and ruling and wanted else None
    agenda_services.set_ruling_annex(
        session, actor=actor, meeting=meeting, item_id=paragraph.agenda_item_id, paper=paper
    )
