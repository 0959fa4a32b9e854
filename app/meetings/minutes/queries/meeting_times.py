"""When and where meetings were held. Once a meeting is opened its minutes say so, with any rättelse of them."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import time
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.domain.meeting.states import OPENED
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meeting.meetings import MeetingRow
from app.meetings.corrections.models import Correction
from app.meetings.minutes.models import Minutes


class TimeAndPlace(NamedTuple):
    hours: Hours
    place: str


def map_time_and_place(session: Session, meetings: Iterable[Meeting | MeetingRow]) -> dict[int, TimeAndPlace]:
    """Map each meeting's id to the time and place to show. For one that is not opened, that is the planned ones."""
    meetings = list(meetings)
    shown = {meeting.id: TimeAndPlace(meeting.hours, meeting.place) for meeting in meetings}
    opened_ids = [meeting.id for meeting in meetings if meeting.state in OPENED]
    statement = (
        select(Minutes, Correction.first_page)
        .outerjoin(Correction, Correction.meeting_id == Minutes.meeting_id)
        .where(Minutes.meeting_id.in_(opened_ids))
        .order_by(Correction.number)
    )
    held: dict[int, TimeAndPlace] = {}
    for minutes, first_page in session.execute(statement) if opened_ids else ():
        hours, place = held.get(minutes.meeting_id) or _read_minutes(minutes, shown[minutes.meeting_id])
        corrected = first_page or {}
        if opened_at := corrected.get("opened_at"):
            hours = replace(hours, starts_at=time.fromisoformat(opened_at))
        if closed_at := corrected.get("closed_at"):
            hours = replace(hours, ends_at=time.fromisoformat(closed_at))
        held[minutes.meeting_id] = TimeAndPlace(hours, corrected.get("place") or place)
    return shown | held


def _read_minutes(minutes: Minutes, planned: TimeAndPlace) -> TimeAndPlace:
    hours = planned.hours.with_actual_times(minutes.opened_at, minutes.closed_at, minutes.closed_on)
    if hours.ends < hours.begins:  # opened after its planned end, and not closed yet
        hours = replace(hours, ends_at=hours.starts_at)
    resumes_at = planned.hours.resumes_at if hours.ends_on else None
    return TimeAndPlace(replace(hours, resumes_at=resumes_at), minutes.place or planned.place)
