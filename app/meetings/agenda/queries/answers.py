"""The office's answers at the summons, for the other pages that would ask the same."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import chain

from sqlalchemy.orm import Session

from app.documents.confirmations.domain import ASSOCIATION
from app.documents.confirmations.queries import list_with_answers
from app.kernel.text.notes import Note, NoteKind
from app.meetings.agenda.domain import AGENDA_OPEN, journey
from app.meetings.agenda.domain.references import Remark
from app.meetings.agenda.queries.meetings import ItemRow


def build_question(lack: journey.Lack) -> Note:
    """Build the note that asks about a lack, without its place on a page."""
    place = lack.place.partition(":")[0]
    confirm_label = "Låt det stå" if place == "item" else "Det stämmer"
    return Note(
        lack.key,
        NoteKind.WARNING,
        lack.text,
        confirm_label="" if lack.kind in {"missing", "late"} else confirm_label,
        value=lack.basis or lack.text,
        subject=ASSOCIATION if place == "person" else "",
    )


def _list_answered_keys(session: Session, meeting_id: int, lacks: Iterable[journey.Lack]) -> set[str]:
    notes = list_with_answers(session, f"summons:{meeting_id}", [build_question(lack) for lack in lacks])
    return {note.key for note in notes if not note.is_open}


def add_answers(session: Session, meeting_id: int, facts: journey.AgendaFacts) -> journey.AgendaFacts:
    """Return facts whose checks leave out the lacks that are answered."""
    if facts.state not in AGENDA_OPEN:
        return facts
    warnings = [lack for lack in journey.check_before_sending(facts) if lack.kind == "warning"]
    return replace(facts, answered=_list_answered_keys(session, meeting_id, warnings))


def map_accepted_remarks(session: Session, meeting_id: int, items: Sequence[ItemRow]) -> dict[int, list[Remark]]:
    """Return by item id the doubtful annex numbers that the office has let stand."""
    questions = {item.id: journey.map_doubtful_references(item.id, item.label, item.remarks) for item in items}
    answered = _list_answered_keys(session, meeting_id, chain.from_iterable(questions.values()))
    accepted: dict[int, list[Remark]] = {item.id: [] for item in items}
    for item_id, remarks_by_lack in questions.items():
        for lack, remarks in remarks_by_lack.items():
            if lack.key in answered:
                accepted[item_id] += remarks
    return accepted
