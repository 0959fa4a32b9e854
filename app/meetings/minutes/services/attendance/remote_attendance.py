"""Records remote attendance for the minutes: that everybody was remote, who was, or that nobody was (rule F16).

Each attendee has a ``Mode``, such as in the room or by video. ``Meeting.is_remote`` overrides "in the room" for all.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes.domain.terms import Mode
from app.meetings.minutes.services import access
from app.meetings.minutes.services.attendance.roll_call import ModeMark, set_distance

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def set_wholly_remote(session: Session, *, actor: Actor | None, meeting: Meeting, is_remote: bool) -> None:
    """Set whether everybody is remote. Each person's own mode stays stored, and applies again if this is unset."""
    access.lock_and_refresh_meeting(session, meeting.id)
    access.require_writable(session, meeting)
    if meeting.is_remote == is_remote:
        return
    meeting.is_remote = is_remote
    sentence = "angav att alla deltar på distans" if is_remote else "angav att inte alla deltar på distans"
    access.audit_roster_change(session, actor, meeting, "distance", sentence)


def save_distance(
    session: Session, *, actor: Actor | None, meeting: Meeting, is_remote: bool, basis: str, marks: Sequence[ModeMark]
) -> None:
    """Save whether everybody is remote, the decision that allows remote attendance (``basis``), and each mode."""
    was_remote = access.lock_and_refresh_meeting(session, meeting.id).is_remote
    is_anybody_in_room = any(mark.mode is Mode.IN_ROOM for mark in marks)
    # The form of a wholly remote meeting shows the default mode, IN_ROOM, as VIDEO. A person who comes back as IN_ROOM
    # was therefore chosen by the user, and the modes are meant as shown. Otherwise VIDEO stands for the default.
    if was_remote and is_remote and is_anybody_in_room:
        raise DomainError("attendance.all_are_remote", field="is_remote")
    if was_remote and not is_anybody_in_room:
        marks = [ModeMark(mark.attendance_id, Mode.IN_ROOM) if mark.mode is Mode.VIDEO else mark for mark in marks]
    set_wholly_remote(session, actor=actor, meeting=meeting, is_remote=is_remote)
    set_distance(session, actor=actor, meeting=meeting, basis=basis, marks=marks)


def confirm_nobody_remote(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Record that everybody was in the room, although the meeting has a video link, so that Klubba stops asking."""
    minutes = access.require_writable(session, meeting)
    if not minutes.is_link_unused:
        minutes.is_link_unused = True
        access.record_audit(session, actor, meeting, "distance", "angav att ingen deltog på distans")
