"""Find the meetings at which a person is recorded as serving, to warn if that is after the person's last day."""

from datetime import date
from typing import Any

from sqlalchemy import Select, func, or_, select

from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.terms import SEATED, ChangeKind
from app.meetings.minutes.models import Attendance, AttendanceChange


def select_served_after(day: date) -> Select[*tuple[Any, ...]]:
    """Select a row for each person who served at a meeting that ended after ``day``."""
    # ``Attendance`` applies to the whole meeting, and its ``changes`` are the exceptions for some §§.
    attended = Attendance.present | Attendance.changes.any(
        AttendanceChange.kind.in_([ChangeKind.ARRIVED, ChangeKind.LEFT, ChangeKind.PRESENT])
    )
    # A regular member, or a substitute who replaces one for the whole meeting.
    has_seat = Attendance.capacity.in_(sorted(SEATED)) | Attendance.replaces_id.is_not(None)
    serves = or_(attended & has_seat, Attendance.changes.any(AttendanceChange.kind == ChangeKind.SERVING))
    return (
        select(Attendance.person_id, Meeting.id.label("row_id"), Meeting.held_on, Meeting.day)
        .join(Meeting, Meeting.id == Attendance.meeting_id)
        .where(serves, func.coalesce(Meeting.ends_on, Meeting.held_on) > day)
    )
