"""The attendance of a period, from signed minutes only."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.text.table_writer import Row
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.attendance_list.domain import iter_rows
from app.meetings.corrections.queries import list_meeting_corrections
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.queries import load_minutes


def list_meetings(session: Session, first: date, last: date, body_id: int) -> Sequence[Meeting]:
    """List the period's meetings that are not called off; with 0 for the body, those of all."""
    statement = select(Meeting).where(Meeting.held_on.between(first, last), Meeting.state != MeetingState.CANCELLED)
    if body_id:
        statement = statement.filter_by(body_id=body_id)
    return session.scalars(statement.order_by(Meeting.held_on, Meeting.id)).all()


def list_rows(session: Session, meetings: Sequence[Meeting]) -> list[Row]:
    rows: list[Row] = []
    for meeting in meetings:
        if meeting.state in ATTESTED:
            is_corrected = bool(list_meeting_corrections(session, meeting.id))
            rows += iter_rows(load_minutes(session, meeting.id), is_corrected=is_corrected)
    return rows


def list_left_out(meetings: Sequence[Meeting]) -> list[Row]:
    """Name the meetings whose minutes are not signed, so that nobody's arvode is forgotten."""
    unsigned = (meeting for meeting in meetings if meeting.state not in ATTESTED)
    return [(meeting.held_on, meeting.body.name, "Ingår inte: saknar justerat protokoll") for meeting in unsigned]
