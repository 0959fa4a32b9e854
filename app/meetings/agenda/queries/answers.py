"""Look up the warnings that the office has accepted on the summons page, so that other pages do not repeat them.

Each problem with an agenda (a ``Lack``) is shown as a note beside the summons. Accepting the note stores a
confirmation, which is looked up by building the same note again.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import chain

from sqlalchemy.orm import Session

from app.documents.confirmations.queries import list_with_answers
from app.kernel.text.notes import Note, NoteKind
from app.meetings.agenda.domain import AGENDA_OPEN, journey
from app.meetings.agenda.domain.references import Remark
from app.meetings.agenda.queries.meetings import ItemRow


def build_question(lack: journey.Lack) -> Note:
    """Build the note for a problem with the agenda. The caller adds its links and its position on the page."""
    place = lack.place.partition(":")[0]  # where the problem is: "item" from "item:12", "agenda" …
    if lack.kind in {"missing", "late"}:
        confirm_label = ""  # a note without this label cannot be accepted
    elif place == "item":
        confirm_label = "Låt det stå"
    else:
        confirm_label = "Det stämmer"
    return Note(
        lack.key,
        NoteKind.WARNING,
        lack.text,
        confirm_label=confirm_label,
        value=lack.basis or lack.text,  # the office is asked again when this changes
    )


def _list_answered_keys(session: Session, meeting_id: int, lacks: Iterable[journey.Lack]) -> set[str]:
    notes = list_with_answers(session, f"summons:{meeting_id}", [build_question(lack) for lack in lacks])
    return {note.key for note in notes if not note.is_open}


def add_answers(session: Session, meeting_id: int, facts: journey.AgendaFacts) -> journey.AgendaFacts:
    """Return the facts with the keys of the accepted warnings, which the checks then skip."""
    if facts.state not in AGENDA_OPEN:  # no more summonses can be sent
        return facts
    warnings = [lack for lack in journey.check_before_sending(facts) if lack.kind == "warning"]
    return replace(facts, answered=_list_answered_keys(session, meeting_id, warnings))


def map_accepted_remarks(session: Session, meeting_id: int, items: Sequence[ItemRow]) -> dict[int, list[Remark]]:
    """Map each item's id to the accepted remarks on its references to annexes. One warning can cover several."""
    warnings_by_item = {item.id: journey.map_doubtful_references(item.id, item.label, item.remarks) for item in items}
    answered = _list_answered_keys(session, meeting_id, chain.from_iterable(warnings_by_item.values()))
    accepted: dict[int, list[Remark]] = {item.id: [] for item in items}
    for item_id, remarks_by_lack in warnings_by_item.items():
        for lack, remarks in remarks_by_lack.items():
            if lack.key in answered:
                accepted[item_id] += remarks
    return accepted
