"""Update a § that is being written, when the facts of its matter are corrected."""

from collections.abc import Callable
from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.domain.rulings import CONDITIONS, MatterRuling
from app.meetings.agenda.services.items.agenda import write_proposal_clauses
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.models import Motion, Paragraph
from app.meetings.minutes.services.decision.decision_clauses import store_decision


def reword_rulings(
    session: Session, row: Paragraph, draft: Draft, reword: Callable[[MatterRuling], MatterRuling]
) -> None:
    """Reword what is proposed, moved and decided in a §, so that all still compare as they did."""
    if (item := row.agenda_item) and (proposed := MatterRuling.from_json(item.ruling)):
        proposed = reword(proposed)
        write_proposal_clauses(session, item, (*proposed.clauses, *item.free_texts))
        item.ruling = proposed.to_json()
    for motion in session.scalars(select(Motion).filter_by(paragraph_id=row.id)):
        moved = MatterRuling.from_json(motion.ruling)
        if moved and moved.terms.keys() != {CONDITIONS}:  # an added condition names nothing
            motion.ruling = reword(moved).to_json()
    ruling, if_rejected = (each and reword(each) for each in (draft.ruling, draft.ruling_if_rejected))
    store_decision(session, row, replace(draft, ruling=ruling, ruling_if_rejected=if_rejected), touches=False)
