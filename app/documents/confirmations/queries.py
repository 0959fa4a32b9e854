"""Look up which margin notes have been confirmed. Each function runs at most one SQL statement.

A note warns about a value in a document, and a user may answer it by confirming that the value is right. The answer is
stored under a subject (such as "minutes:12"), the note's key and a digest of the value, so it stops applying when the
value changes. A note that has a ``subject`` of its own is looked up under that one instead of the page's.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.confirmations.models import NoteConfirmation
from app.kernel.text.margin_notes import Confirmed, Note, digest_value


def map_with_answers(session: Session, notes_by_subject: Mapping[str, Sequence[Note]]) -> dict[str, list[Note]]:
    """Return all the notes of each subject, with ``confirmed`` set on those whose present value is confirmed."""
    subjects = {
        note.subject or subject
        for subject, notes in notes_by_subject.items()
        for note in notes
        if note.can_be_confirmed
    }
    statement = select(NoteConfirmation).where(NoteConfirmation.subject.in_(sorted(subjects)))
    rows = session.scalars(statement).all() if subjects else ()
    answers = {(row.subject, row.key, row.digest): Confirmed(row.confirmed_by, row.confirmed_at) for row in rows}

    def add_answer(subject: str, note: Note) -> Note:
        if not note.can_be_confirmed:
            return note
        return replace(note, confirmed=answers.get((note.subject or subject, note.key, note.digest)))

    return {subject: [add_answer(subject, note) for note in notes] for subject, notes in notes_by_subject.items()}


def list_with_answers(session: Session, subject: str, notes: Sequence[Note]) -> list[Note]:
    """Return the notes as a page needs them: the answered ones too, so that an answer can be undone."""
    return map_with_answers(session, {subject: notes})[subject]


def list_open(session: Session, subject: str, notes: Sequence[Note]) -> list[Note]:
    return [note for note in list_with_answers(session, subject, notes) if note.is_open]


def is_confirmed(session: Session, subject: str, key: str, value: str) -> bool:
    statement = select(NoteConfirmation.id).filter_by(subject=subject, key=key, digest=digest_value(value))
    return session.scalar(statement) is not None
