"""A period's attendance, as a basis for fees (arvoden): from signed minutes and meetings that could not be held."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.text.spreadsheets.table_writer import Row
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.attendance_list.domain import HEADER, iter_rows
from app.meetings.corrections.queries import apply_first_page_corrections, list_meeting_corrections
from app.meetings.minutes.domain.terms import ATTESTED, CAPACITY_WORDS
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.queries import load_minutes
from app.meetings.minutes.queries.draft_rows import list_attendances


def list_meetings(session: Session, first: date, last: date, body_id: int) -> Sequence[Meeting]:
    """List the period's meetings, except cancelled ones. A ``body_id`` of 0 means every body."""
    # A meeting that could not be held is stored as cancelled, but people may have come to it.
    is_not_called_off = (Meeting.state != MeetingState.CANCELLED) | Meeting.not_held_cause.is_not(None)
    statement = select(Meeting).where(Meeting.held_on.between(first, last), is_not_called_off)
    if body_id:
        statement = statement.filter_by(body_id=body_id)
    return session.scalars(statement.order_by(Meeting.held_on, Meeting.id)).all()


def list_rows(session: Session, meetings: Sequence[Meeting]) -> list[Row]:
    rows: list[Row] = []
    for meeting in meetings:
        if meeting.state in ATTESTED:
            is_corrected = bool(list_meeting_corrections(session, meeting.id))
            facts = load_minutes(session, meeting.id)
            if is_corrected:
                facts = apply_first_page_corrections(session, facts)
            rows += iter_rows(facts, is_corrected=is_corrected)
        elif meeting.not_held_cause:
            rows += (_build_not_held_row(meeting, attendance) for attendance in list_attendances(session, meeting.id))
    return rows


def _build_not_held_row(meeting: Meeting, attendance: Attendance) -> Row:
    """Build the row of a person who came to a meeting that could not be held. Service and times stay empty."""
    cells: dict[str, date | str] = {
        "Datum": meeting.held_on,
        "Organ": meeting.body.name,
        "Namn": attendance.person.name,
        "Medlem": attendance.member_organisation.name if attendance.member_organisation else "",
        "Roll": CAPACITY_WORDS[attendance.capacity],
        "Anmärkning": "Kom, men sammanträdet kunde inte hållas",
    }
    return tuple(cells.get(heading) for heading in HEADER)


def list_left_out(meetings: Sequence[Meeting]) -> list[Row]:
    """List the meetings that are left out because their minutes are not signed, so that no fee is forgotten."""
    unsigned = (meeting for meeting in meetings if meeting.state not in ATTESTED and not meeting.not_held_cause)
    return [(meeting.held_on, meeting.body.name, "Ingår inte: saknar justerat protokoll") for meeting in unsigned]
