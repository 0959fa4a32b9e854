"""Save the private notes that the secretary jots down beside each §, and move one into the minutes' text.

A note is never printed. For a § with an agenda item, it is the same note that its author sees beside that item when
reading the meeting's documents (``meetings.reader``). For a § without one, it is stored against the § itself.
"""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.rich.notation import Notation, parse_notation
from app.kernel.text.rich.rich_text import RichText
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.services.access import record_audit
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit
from app.meetings.reader import queries as reader_queries
from app.meetings.reader import services as reader

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def map_notes(session: Session, facts: MinutesFacts, actor: Actor) -> dict[int, reader_queries.NoteRow]:
    """Return the actor's own notes by the id of their §."""
    paragraph_ids_by_item = {each.agenda_item_id: each.id for each in facts.paragraphs if each.agenda_item_id}
    notes = {}
    for note in reader_queries.list_notes(session, meeting_id=facts.meeting_id, person_id=actor.person_id):
        if paragraph_id := note.paragraph_id or paragraph_ids_by_item.get(note.item_id or 0):
            notes[paragraph_id] = note
    return notes


def save_note(
    session: Session, *, actor: Actor, meeting: Meeting, paragraph: ParagraphFacts, text: str, version: int
) -> int:
    """Save the note and return its new version."""
    if item_id := paragraph.agenda_item_id:
        return reader.save_note(session, actor=actor, meeting=meeting, item_id=item_id, text=text, version=version)
    return reader.save_paragraph_note(
        session,
        actor=actor,
        meeting=meeting,
        paragraph_id=paragraph.id,
        heading=paragraph.heading,
        text=text,
        version=version,
    )


def move_into_text(
    session: Session, *, actor: Actor, meeting: Meeting, paragraph: ParagraphFacts, text: str, version: int
) -> None:
    """Append the note to the §'s background, and empty it.

    Raises:
        EditConflict: the note has been changed or moved since ``version``.
        DomainError: ``minutes.note_empty``; as :func:`lock_decision_for_edit`.
    """
    row, _, _ = lock_decision_for_edit(session, meeting, paragraph.id)
    if not text.strip():
        raise DomainError("minutes.note_empty")
    # Saving it first checks the version, so that a repeated submission cannot add the text twice.
    version = save_note(session, actor=actor, meeting=meeting, paragraph=paragraph, text=text, version=version)
    save_note(session, actor=actor, meeting=meeting, paragraph=paragraph, text="", version=version)
    row.background = RichText.from_text(row.background).append(*parse_notation(text, Notation.NONE))
    record_audit(session, actor, row, "saved", f"skrev i paragrafen ”{row.heading}”")
