"""What people have been told about a meeting's time and place since its summons (ADR 74)."""

from collections.abc import Mapping

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.agenda.domain import MeetingState, format_day_with_weekday
from app.meetings.agenda.domain.telling import Audience, Channel, Occasion
from app.meetings.agenda.models import Meeting, ToldOccasion


def get_present_occasion(meeting: Meeting) -> Occasion:
    return Occasion(
        day=format_day_with_weekday(meeting.held_on),
        hours=meeting.hours.text,
        place=meeting.place,
        link=meeting.digital_link,
        is_remote=meeting.is_remote,
        is_cancelled=meeting.state is MeetingState.CANCELLED,
    )


def map_told(session: Session, meeting: Meeting) -> dict[Channel, Occasion]:
    """Return what each channel was last told, where that is stored."""
    if not meeting.calendar_sequence:  # nothing has changed since the first summons
        return {}
    rows = session.scalars(select(ToldOccasion).filter_by(meeting_id=meeting.id))
    return {(row.audience, row.is_emailed): row.occasion for row in rows}


def get_announced_time(
    session: Session, meeting: Meeting, sent_time: Mapping[str, str], audience: Audience = Audience.SUMMONED
) -> Mapping[str, str]:
    """Return the time and place of a summons, with the changes that have been told since."""
    present = get_present_occasion(meeting).as_time()
    if present.items() <= sent_time.items():
        return sent_time
    times = [occasion.as_time() for (whom, _), occasion in map_told(session, meeting).items() if whom is audience]
    later = [time for time in times if not time.items() <= sent_time.items()]
    return {**sent_time, **(present if present in later else next(iter(later), {}))}
