"""Guards and lookups shared by all minutes services, and hooks for higher packages."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts.queries import map_former_names
from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections import services as corrections
from app.meetings.minutes import documents, queries
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.immediate import differences, named
from app.meetings.minutes.domain.terms import ParagraphNote, ParagraphPanel, Problem
from app.meetings.minutes.models import Attendance, Minutes, MinutesVersion, Paragraph, Room
from app.meetings.minutes.queries import whole
from app.meetings.minutes.queries.frozen import has_immediate_version, immediate_facts
from app.meetings.signing import queries as signing_queries

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting


note = audit_log.Recorder("minutes")
_DELIBERATION = ("yrkanden", "propositionsordning", "omrostningar")


def writable(session: Session, meeting: Meeting) -> Minutes:
    """Return the Minutes row; refuse before the meeting is opened and after freezing.

    Takes a shared lock on the meeting until the commit, so that no text changes after the bytes to
    be signed have been rendered. Writers do not block each other.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    session.refresh(meeting, ["state", "version_id"], with_for_update={"read": True})
    minutes = whole.minutes_of(session, meeting.id)
    if minutes is None or meeting.state not in WRITING_STATES:
        raise DomainError("minutes.not_open")
    return minutes


def locked_meeting(session: Session, meeting_id: int) -> Meeting:
    """Lock and reload a meeting, so that nobody else freezes or signs it until the commit."""
    agenda_queries.lock_meeting(session, meeting_id)
    found = agenda_queries.meeting(session, meeting_id)
    session.refresh(found)
    return found


def whole_context(session: Session, facts: MinutesFacts) -> documents.Context:
    """Build the context of the whole minutes, as they would be frozen now."""
    return _compared(session, facts)[0]


def _compared(
    session: Session, facts: MinutesFacts
) -> tuple[documents.Context, dict[int, list[str]]]:
    """Build the minutes' context, and what has changed in each § frozen alone (rule IMM).

    In such a § people keep the names that they had when it was frozen.
    """
    head, found = organisation.get_association(session), {}
    now: dict[str, Any] = documents.minutes_context(facts, head)
    immediate = any(one.immediate_version for one in facts.paragraphs)
    for version in queries.immediate_versions(session, facts.meeting_id) if immediate else ():
        one = facts.by_id(version.paragraph_id or 0)
        # Releases 1 and 2 worded motions and questions differently; keep the signed wording.
        signed = version.data["paragrafer"][0]
        kept = {name: signed[name] for name in _DELIBERATION if one.stored_draft is None}
        if signed["forslag"] == list(one.proposal):  # and they printed the whole proposal
            kept |= {name: signed[name] for name in ("forslag", "forslag_inledning")}
        now["paragrafer"][one.place - 1] |= kept
        if differences(version.data, now, one.place):
            as_then = named(facts, map_former_names(session, version.frozen_at))
            then: dict[str, Any] = documents.minutes_context(as_then, head)
            then["paragrafer"][one.place - 1] |= kept
            now["paragrafer"][one.place - 1] = then["paragrafer"][one.place - 1]
            found[one.id] = differences(version.data, then, one.place)
    return now, found


def own_attendance(session: Session, meeting: Meeting, attendance_id: int) -> Attendance:
    """Return one row of this meeting's roster; raises NotFound for another meeting's."""
    found = session.get(Attendance, attendance_id)
    if found is None or found.meeting_id != meeting.id:
        raise NotFound
    return found


def own_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> Paragraph:
    """Return one § of this meeting; raises NotFound for another meeting's."""
    found = session.get(Paragraph, paragraph_id)
    if found is None or found.meeting_id != meeting.id:
        raise NotFound
    return found


def go_to(session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int) -> Room:
    """Make a § the one being dealt with; if it already is, its start time is kept.

    Nothing is logged: which § was on the screen says nothing about what was done.

    Raises:
        DomainError: ``minutes.not_open``. NotFound: for a § of another meeting.
    """
    del actor  # may write the minutes, as the page has made sure; see above about the log
    # concurrent first calls must create only one row
    agenda_queries.lock_meeting(session, meeting.id)
    writable(session, meeting)
    paragraph = own_paragraph(session, meeting, paragraph_id)
    room = session.get(Room, meeting.id, populate_existing=True)
    if room is None:
        room = Room(meeting_id=meeting.id, paragraph_id=paragraph.id, since=clock.now())
        session.add(room)
    elif room.paragraph_id != paragraph.id:
        room.paragraph_id, room.since = paragraph.id, clock.now()
    session.flush()
    return room


def leave(session: Session, paragraph_id: int) -> None:
    """Delete the Room row that points at a § about to be removed."""
    session.execute(delete(Room).where(Room.paragraph_id == paragraph_id))


paragraph_panels: Hook[[Session, MinutesFacts, ParagraphFacts, Actor], ParagraphPanel] = Hook()
"""Answers with what stands at a § on the page where a person writes it."""

lock_checks: Hook[[Session, MinutesFacts], list[Problem]] = Hook()
"""Answers with what other packages find wrong in the §§ before they are locked."""

paragraph_autosaved: Hook[[Session, int], None] = Hook()
"""Called before the commit when a § (its id) is saved as it is typed: more will soon follow."""

paragraph_leaving: Hook[[Session, int], None] = Hook()
"""Called before a § (its id) is removed; whoever still needs it raises a DomainError."""


unlocked: Hook[[Session, Actor | None, MinutesVersion], None] = Hook()
"""Called in the same transaction when a version is voided, with its signatures (rule UNL)."""


def file_to_read(session: Session, version: MinutesVersion) -> FileVersion:
    """Return the document with the signatures in, or the frozen one until everybody has signed."""
    return signing_queries.attested_document(session, version.id) or version.file_version


def notes_of(session: Session, ids: Sequence[int]) -> dict[int, tuple[ParagraphNote, ...]]:
    """Return the corrections made after attestation, by the id of their § (rule UNL)."""
    found: dict[int, tuple[ParagraphNote, ...]] = {}
    for note in corrections.list_paragraph_notes(session, ids) if ids else ():
        found[note.paragraph_id] = (*found.get(note.paragraph_id, ()), note)
    return found


def open_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> Paragraph:
    """Return one § of this meeting that may be written (rule IMM).

    Raises:
        DomainError: ``immediate.frozen`` or ``immediate.attested`` while it is frozen by itself.
        NotFound: for another meeting's §.
    """
    found = own_paragraph(session, meeting, paragraph_id)
    if has_immediate_version(session, found.id):
        facts = queries.minutes_whole(session, meeting.id)
        raise locked(facts.by_id(found.id))
    return found


def locked(one: ParagraphFacts) -> DomainError:
    """Build the error for editing a § that is frozen by itself, or already attested."""
    done = one.immediate_version is not None and one.immediate_version.attested_on is not None
    return DomainError("immediate.attested" if done else "immediate.frozen", label=one.label)


def differing(session: Session, facts: MinutesFacts) -> dict[int, list[str]]:
    """Return what has changed since freezing, by the id of each § that is frozen by itself."""
    immediate = any(one.immediate_version for one in facts.paragraphs)
    return _compared(session, facts)[1] if immediate else {}


def note_roster(
    session: Session, actor: Actor | None, meeting: Meeting, action: str, sentence: str
) -> None:
    """Log a change of attendance; refuse it if it alters a § frozen by itself (rule IMM).

    Raises:
        DomainError: ``immediate.would_change``.
    """
    session.flush()
    if immediate_facts(session, meeting.id):
        facts = queries.minutes_whole(session, meeting.id)
        for key, words in differing(session, facts).items():
            if words:
                label, what = facts.by_id(key).label, " och ".join(words)
                raise DomainError("immediate.would_change", label=label, what=what)
    note(session, actor, meeting, action, sentence)
