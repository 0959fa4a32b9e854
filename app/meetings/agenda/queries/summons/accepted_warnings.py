"""Look up the warnings that the office has accepted on the summons page, so that other pages do not repeat them.

Each problem with an agenda (a ``Lack``) is shown as a note beside the summons. Accepting the note stores a
confirmation, which is looked up by building the same note again.
"""

from dataclasses import replace

from sqlalchemy.orm import Session

from app.documents.confirmations.queries import list_with_answers
from app.kernel.text.margin_notes import Note, NoteKind
from app.meetings.agenda.domain.meeting import progress
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN


def build_question(lack: progress.Lack) -> Note:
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


def add_answers(session: Session, meeting_id: int, facts: progress.AgendaFacts) -> progress.AgendaFacts:
    """Return the facts with the keys of the accepted warnings, which the checks then skip."""
    if facts.state not in AGENDA_OPEN:  # no more summonses can be sent
        return facts
    warnings = [build_question(lack) for lack in progress.check_before_sending(facts) if lack.kind == "warning"]
    notes = list_with_answers(session, f"summons:{meeting_id}", warnings)
    return replace(facts, answered={note.key for note in notes if not note.is_open})
