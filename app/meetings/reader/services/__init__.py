"""One person's reading: what has been read, and own notes. Nothing of it is logged."""

from collections.abc import Mapping
from types import MappingProxyType
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries.departures import lock_person
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import EditConflict
from app.meetings.reader import queries
from app.meetings.reader.domain.read_state import Digests
from app.meetings.reader.models import PrivateNote, ReadMark

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

GONE = "Ärende som har utgått"
_OTHER_DEVICE = "En annan av dina enheter"


def mark_read(session: Session, *, actor: Actor, meeting: Meeting, item_digests: Digests) -> None:
    """Store the digests of what a person has read, so that later changes can be marked.

    Called when the person asks, and the first time that the papers are opened.
    """
    key = {"meeting_id": meeting.id, "person_id": actor.person_id}
    row = session.get(ReadMark, key)
    if row is None:
        row = ReadMark(**key)
        session.add(row)
    row.read_at = clock.now()
    row.digests = {item_id: dict(parts) for item_id, parts in item_digests.items()}
    session.flush()


def save_note(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    item_id: int,
    text: str,
    version: int,
    sent: Mapping[int, str] = MappingProxyType({}),
) -> int:
    """Save a person's private note on an item, and return its new version.

    A text that is already stored counts as saved whatever its version, so a save whose response was
    lost can be repeated. A note on an item that has been removed meanwhile is stored under the
    meeting, by the item's heading in the summons: ``sent`` has those headings by item id. Never
    logged: nobody else may know that there is a note.

    Raises:
        EditConflict: another of the person's devices has saved another text since.
    """
    text = text.strip()
    lock_person(session, actor.person_id)  # so that two devices cannot create the same row
    owner_filter = {"meeting_id": meeting.id, "person_id": actor.person_id}
    row = queries.find_note(session, person_id=actor.person_id, agenda_item_id=item_id)
    if row is None and item_id in sent:
        row = queries.find_note(session, **owner_filter, agenda_item_id=None, heading=sent[item_id])
    if row is None:
        return _create_note(session, owner_filter, item_id, text, sent.get(item_id))
    return _update_note(session, row, text, version)


def save_paragraph_note(
    session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, heading: str, text: str, version: int
) -> int:
    """Save a private note on a § that has no agenda item, as :func:`save_note` does."""
    lock_person(session, actor.person_id)  # so that two devices cannot create the same row
    owner_filter = {"meeting_id": meeting.id, "person_id": actor.person_id, "paragraph_id": paragraph_id}
    row = queries.find_note(session, **owner_filter)
    if row is None:
        row = PrivateNote(**owner_filter, heading=heading, text=text.strip(), written_at=clock.now())
        session.add(row)
        session.flush()
    return _update_note(session, row, text.strip(), version)


def _update_note(session: Session, row: PrivateNote, text: str, version: int) -> int:
    if row.text == text:
        return row.version_id
    if row.version_id != version:
        raise EditConflict(
            [("text", f"Din anteckning: {row.heading}", text, row.text)],
            version=row.version_id,
            other_person=_OTHER_DEVICE,
            other_time=row.written_at,
        )
    row.text, row.written_at = text, clock.now()
    session.flush()
    return row.version_id


def _create_note(
    session: Session, owner_filter: Mapping[str, int], item_id: int, text: str, sent_heading: str | None
) -> int:
    """Create a note and return its version; 0 if it is empty or its item is unknown.

    A note on an unknown item is still stored, once, under a placeholder heading.
    """
    current_heading = queries.find_item_heading(session, meeting_id=owner_filter["meeting_id"], item_id=item_id)
    heading = current_heading if current_heading is not None else sent_heading
    if not text:
        return 0
    if heading is None and queries.find_note(session, **owner_filter, agenda_item_id=None, text=text):
        return 0
    row = PrivateNote(
        **owner_filter,
        agenda_item_id=item_id if current_heading is not None else None,
        heading=heading if heading is not None else GONE,
        text=text,
        written_at=clock.now(),
    )
    session.add(row)
    session.flush()
    return row.version_id if heading is not None else 0
