"""Record that a meeting could not be held, for example for lack of a quorum, and undo that.

The meeting is stored as cancelled with a cause. Any draft minutes are deleted, and its matters are queued for a later
meeting. A meeting whose state is in ``AGENDA_OPEN`` has not been opened, and so has no minutes.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingEvent
from app.meetings.agenda.services.items import requeue
from app.meetings.agenda.services.items.agenda import syncing_previous_minutes
from app.meetings.agenda.services.meeting import planning
from app.meetings.minutes import queries
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services import access
from app.meetings.minutes.services.attendance.roster import build_initial_roster, delete_roster
from app.meetings.minutes.services.lifecycle import undo_opening

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def find_obstacle(session: Session, meeting: Meeting) -> DomainError | None:
    """Return why it cannot be recorded that the meeting could not be held, or None."""
    if meeting.held_on > clock.today() or (meeting.state in AGENDA_OPEN and meeting.hours.begins > clock.now()):
        return DomainError("not_held.ahead" if meeting.state in AGENDA_OPEN else "not_held.opened_ahead")
    if any(row.resumes_on for row in draft_rows.list_adjournments(session, meeting.id)):
        return DomainError("not_held.adjourned")  # adjourned to another day, so a part of it was held
    return None if meeting.state in AGENDA_OPEN else undo_opening.find_obstacle(session, meeting)


def list_expected(session: Session, meeting: Meeting) -> list[Attendance]:
    """List the people who may have come: the meeting's attendance list, or the one that opening it would create."""
    return list(draft_rows.list_attendances(session, meeting.id)) or build_initial_roster(session, meeting)


def record_not_held(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    cause: NotHeldCause,
    came_ids: Iterable[int] = (),
    note: str = "",
    nothing_decided: bool = False,
) -> None:
    """Record why the meeting could not be held and who came, and requeue its matters. Nothing is sent.

    ``came_ids`` are people's ids. ``nothing_decided`` confirms that any decisions in the draft were never made.

    Raises:
        DomainError: from :func:`find_obstacle`; on ``note`` or ``came_ids``; as ``drop_minutes``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    if obstacle := find_obstacle(session, meeting):
        raise obstacle
    person_ids = set(came_ids)
    attendees = [_copy_as_present(row) for row in list_expected(session, meeting) if row.person_id in person_ids]
    if cause is NotHeldCause.OTHER and not note.strip():
        raise DomainError("not_held.no_note", field="note")
    if cause is NotHeldCause.NOBODY_CAME and attendees:
        raise DomainError("not_held.somebody_came", field="came_ids")
    if cause is NotHeldCause.NO_QUORUM and not attendees:
        raise DomainError("not_held.nobody_ticked", field="came_ids")
    case_ids = {row.case_id for row in queries.list_paragraphs(session, meeting.id) if row.case_id}
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        if meeting.state not in AGENDA_OPEN:
            undo_opening.drop_minutes(session, actor, meeting, nothing_decided=nothing_decided)
        agenda_services.transition_meeting(
            session,
            actor=actor,
            meeting=meeting,
            event=MeetingEvent.RECORD_NOT_HELD,
            sentence="registrerade att sammanträdet inte kunde hållas",
            note_text=note.strip(),
            cause=cause,
            came=sorted(row.person_id for row in attendees),
        )
    meeting.not_held_cause = cause
    meeting.cancelled_because = note.strip()
    planning.advance_calendar_sequence(session, meeting)  # so that calendars notice the change
    session.add_all(attendees)
    item_ids = [item.id for item in requeue.list_own_items(session, meeting)]
    requeue.return_matters(session, actor=actor, meeting=meeting, item_ids=item_ids)
    for case_id in sorted(case_ids):
        agenda_services.notify_case_of_agenda_change(session, actor=actor, case_id=case_id)


def _copy_as_present(row: Attendance) -> Attendance:
    """Return a new row that only says who came, since the original is deleted with the draft minutes."""
    columns = ("meeting_id", "person_id", "position", "capacity", "title", "organisation", "member_organisation_id")
    values = {column: getattr(row, column) for column in columns if getattr(row, column) is not None}
    return Attendance(present=True, **values)


def undo_not_held(session: Session, *, actor: Actor | None, meeting: Meeting) -> list[str]:
    """Restore the meeting as not yet opened. Return the headings of its items that other meetings have taken since.

    Raises:
        DomainError: ``not_held.not_recorded``; as ``reinstate_meeting``.
    """
    meeting = access.lock_and_refresh_meeting(session, meeting.id)
    if meeting.not_held_cause is None:
        raise DomainError("not_held.not_recorded")
    delete_roster(session, meeting)
    is_summoned = undo_opening.has_standing_summons(session, meeting)
    event = MeetingEvent.UNDO_NOT_HELD if is_summoned else MeetingEvent.REINSTATE
    planning.advance_calendar_sequence(session, meeting)
    sentence = "ångrade registreringen av att sammanträdet inte kunde hållas"
    return planning.revive_meeting(session, actor=actor, meeting=meeting, event=event, sentence=sentence)
