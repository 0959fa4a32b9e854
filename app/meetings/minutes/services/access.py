"""Guards and lookups shared by all minutes services, and hooks for higher packages."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts.queries import map_former_names
from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, secrecy
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections.services import notes as corrections
from app.meetings.minutes import documents, queries
from app.meetings.minutes.domain.attendance.recusal_text import former_recusal_sentences
from app.meetings.minutes.domain.decision.decision_list import ListedDecision
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.signatures.immediate_attestation import (
    list_changes_since_frozen,
    with_attendee_names,
    with_frozen_seats,
)
from app.meetings.minutes.domain.terms import ParagraphNote, ParagraphPanel, Problem
from app.meetings.minutes.models import Attendance, Minutes, MinutesVersion, Paragraph, Room
from app.meetings.minutes.queries import minutes_facts
from app.meetings.minutes.queries.frozen_versions import has_immediate_version, map_immediate_facts
from app.meetings.signing import queries as signing_queries

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting


record_audit = audit_log.Recorder("minutes")
_DELIBERATION = ("yrkanden", "propositionsordning", "omrostningar")


def require_writable(session: Session, meeting: Meeting) -> Minutes:
    """Share-lock the meeting and return its Minutes; refuse unless they are editable.

    Takes a shared lock on the meeting until the commit, so that no text changes after the bytes to
    be signed have been rendered. Writers do not block each other.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    session.refresh(meeting, ["state", "version_id"], with_for_update={"read": True})
    minutes = minutes_facts.find_minutes(session, meeting.id)
    if minutes is None or meeting.state not in WRITING_STATES:
        raise DomainError("minutes.not_open")
    return minutes


def lock_and_refresh_meeting(session: Session, meeting_id: int) -> Meeting:
    """Lock and reload a meeting, so that nobody else freezes or signs it until the commit."""
    agenda_queries.lock_meeting(session, meeting_id)
    meeting = agenda_queries.get_meeting(session, meeting_id)
    session.refresh(meeting)
    return meeting


def build_current_context(session: Session, facts: MinutesFacts) -> documents.Context:
    """Build the context of the whole minutes, as they would be frozen now."""
    labels = {paragraph.id: paragraph.label for paragraph in facts.paragraphs}
    return _build_context_with_differences(session, facts)[0] | build_secrecy_marks(session, labels)


def build_secrecy_marks(session: Session, labels: Mapping[int, str]) -> documents.Context:
    """Return the field that names the secret ones among some §§, given by id; nothing if none is secret (rule O3)."""
    grounds = secrecy.map_grounds(session, Paragraph, labels)
    marks = [{"nummer": label, "grund": grounds[key][0].provision} for key, label in labels.items() if key in grounds]
    return {"sekretess": marks} if marks else {}


def _build_context_with_differences(
    session: Session, facts: MinutesFacts
) -> tuple[documents.Context, dict[int, list[str]]]:
    """Build the minutes' context, and what has changed in each § frozen alone (rule IMM).

    In such a § people keep the names, and the board the seats, that they had when it was frozen.
    """
    association, differences_by_id = organisation.get_association(session), {}
    context: dict[str, Any] = documents.build_minutes_context(facts, association)
    has_immediate = any(paragraph.immediate_version for paragraph in facts.paragraphs)
    for version in queries.list_immediate_versions(session, facts.meeting_id) if has_immediate else ():
        paragraph = facts.by_id(version.paragraph_id or 0)
        # 0.1.0 and 0.2.0 worded motions and questions differently; keep the signed wording.
        signed = version.data["paragrafer"][0]
        signed_fields = {name: signed[name] for name in _DELIBERATION if paragraph.stored_draft is None}
        if signed["forslag"] == list(paragraph.proposal):  # and they printed the whole proposal
            signed_fields |= {name: signed[name] for name in ("forslag", "forslag_inledning")}
        current = context["paragrafer"][paragraph.place - 1]
        for name in ("forslag", "beslut"):  # the office's lead-ins, or the default ones, may have changed since
            if signed[name] == current[name]:
                signed_fields[f"{name}_inledning"] = signed[f"{name}_inledning"]
        if [annex["nr"] for annex in signed["bilagor"]] == [annex["nr"] for annex in current["bilagor"]]:
            signed_fields["bilagor"] = signed["bilagor"]  # one may have been withdrawn or retitled since
        current |= signed_fields
        if list_changes_since_frozen(version.data, context, paragraph.place):
            facts_with_old_names = with_attendee_names(facts, map_former_names(session, version.frozen_at))
            facts_with_old_names = with_frozen_seats(facts_with_old_names, version.data)
            if signed["jav"] == former_recusal_sentences(facts_with_old_names, paragraph.place):
                signed_fields["jav"] = signed["jav"]
            old_names_context: dict[str, Any] = documents.build_minutes_context(facts_with_old_names, association)
            old_names_context["paragrafer"][paragraph.place - 1] |= signed_fields
            context["paragrafer"][paragraph.place - 1] = old_names_context["paragrafer"][paragraph.place - 1]
            quorum = old_names_context["deltagande"]["paragrafer"][paragraph.place - 1]["beslutsforhet"]
            context["deltagande"]["paragrafer"][paragraph.place - 1]["beslutsforhet"] = quorum
            differences_by_id[paragraph.id] = list_changes_since_frozen(
                version.data, old_names_context, paragraph.place
            )
    return context, differences_by_id


def get_meeting_attendance(session: Session, meeting: Meeting, attendance_id: int) -> Attendance:
    """Return one row of this meeting's roster; raises NotFound for another meeting's."""
    attendance = session.get(Attendance, attendance_id)
    if attendance is None or attendance.meeting_id != meeting.id:
        raise NotFound
    return attendance


def get_meeting_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> Paragraph:
    """Return one § of this meeting; raises NotFound for another meeting's."""
    paragraph = session.get(Paragraph, paragraph_id)
    if paragraph is None or paragraph.meeting_id != meeting.id:
        raise NotFound
    return paragraph


def set_current_paragraph(session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int) -> Room:
    """Make a § the one being dealt with; if it already is, its start time is kept.

    Nothing is logged: which § was on the screen says nothing about what was done.

    Raises:
        DomainError: ``minutes.not_open``. NotFound: for a § of another meeting.
    """
    del actor  # may write the minutes, as the page has made sure; see above about the log
    # concurrent first calls must create only one row
    agenda_queries.lock_meeting(session, meeting.id)
    require_writable(session, meeting)
    paragraph = get_meeting_paragraph(session, meeting, paragraph_id)
    room = session.get(Room, meeting.id, populate_existing=True)
    if room is None:
        room = Room(meeting_id=meeting.id, paragraph_id=paragraph.id, since=clock.now())
        session.add(room)
    elif room.paragraph_id != paragraph.id:
        room.paragraph_id, room.since = paragraph.id, clock.now()
    session.flush()
    return room


def clear_current_paragraph(session: Session, paragraph_id: int) -> None:
    """Delete the Room row that points at a § about to be removed."""
    session.execute(delete(Room).where(Room.paragraph_id == paragraph_id))


paragraph_panels: Hook[[Session, MinutesFacts, ParagraphFacts, Actor], ParagraphPanel] = Hook()
"""Answers with what stands at a § on the page where a person writes it."""

decisions_between_meetings: Hook[[Session, Actor, int], list[ListedDecision]] = Hook()
"""Subscribers return a year's decisions for the list of decisions, and the unfinished ones of any year."""

decision_years: Hook[[Session], set[tuple[str, int]]] = Hook()
"""Subscribers return each kind and year that has such decisions."""

lock_checks: Hook[[Session, MinutesFacts], list[Problem]] = Hook()
"""Answers with what other packages find wrong in the §§ before they are locked."""

paragraph_autosaved: Hook[[Session, int], None] = Hook()
"""Called before the commit when a § (its id) is saved as it is typed: more will soon follow."""

paragraph_leaving: Hook[[Session, int], None] = Hook()
"""Called before a § (its id) is removed; whoever still needs it raises a DomainError."""


unlocked: Hook[[Session, Actor | None, MinutesVersion], None] = Hook()
"""Called in the same transaction when a version is voided, with its signatures (rule UNL)."""


def get_display_file(session: Session, version: MinutesVersion) -> FileVersion:
    """Return the document with the signatures in, or the frozen one until everybody has signed."""
    return signing_queries.find_attested_document(session, version.id) or version.file_version


def map_notes_by_paragraph(session: Session, paragraph_ids: Sequence[int]) -> dict[int, tuple[ParagraphNote, ...]]:
    """Return the corrections made after attestation, by the id of their § (rule UNL)."""
    notes_by_id: dict[int, tuple[ParagraphNote, ...]] = {}
    for note in corrections.list_paragraph_notes(session, paragraph_ids) if paragraph_ids else ():
        notes_by_id[note.paragraph_id] = (*notes_by_id.get(note.paragraph_id, ()), note)
    return notes_by_id


def get_editable_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> Paragraph:
    """Return one § of this meeting that may be written (rule IMM).

    Raises:
        DomainError: ``immediate.frozen`` or ``immediate.attested`` while it is frozen by itself.
        NotFound: for another meeting's §.
    """
    paragraph = get_meeting_paragraph(session, meeting, paragraph_id)
    if has_immediate_version(session, paragraph.id):
        facts = queries.load_minutes(session, meeting.id)
        raise build_frozen_error(facts.by_id(paragraph.id))
    return paragraph


def build_frozen_error(paragraph: ParagraphFacts) -> DomainError:
    """Build the error for editing a § that is frozen by itself, or already attested."""
    is_attested = paragraph.immediate_version is not None and paragraph.immediate_version.attested_on is not None
    return DomainError("immediate.attested" if is_attested else "immediate.frozen", label=paragraph.label)


def map_immediate_differences(session: Session, facts: MinutesFacts) -> dict[int, list[str]]:
    """Return what has changed since freezing, by the id of each § that is frozen by itself."""
    has_immediate = any(paragraph.immediate_version for paragraph in facts.paragraphs)
    return _build_context_with_differences(session, facts)[1] if has_immediate else {}


def require_frozen_unchanged(session: Session, meeting: Meeting) -> None:
    """Refuse what has just been changed if it alters a § frozen by itself (rule IMM).

    Raises:
        DomainError: ``immediate.would_change``.
    """
    session.flush()
    if map_immediate_facts(session, meeting.id):
        facts = queries.load_minutes(session, meeting.id)
        for paragraph_id, changed_parts in map_immediate_differences(session, facts).items():
            if changed_parts:
                label, changed_text = facts.by_id(paragraph_id).label, " och ".join(changed_parts)
                raise DomainError("immediate.would_change", label=label, what=changed_text)


def audit_roster_change(session: Session, actor: Actor | None, meeting: Meeting, action: str, sentence: str) -> None:
    """Log a change of attendance, unless :func:`require_frozen_unchanged` refuses it."""
    require_frozen_unchanged(session, meeting)
    record_audit(session, actor, meeting, action, sentence)
