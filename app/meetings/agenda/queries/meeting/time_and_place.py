"""Read the time and place that a meeting has, and those that its recipients were last notified of (ADR 74).

A sent summons never changes, but a later notice can announce another time or place. Pages and reminders that quote the
summons use ``get_announced_time``, which includes such notices but no change that is still unannounced. A channel is an
audience, together with whether it is notified by e-mail or by the office.
"""

from collections.abc import Mapping

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.agenda.domain.meeting.change_notices import Audience, Channel, Occasion
from app.meetings.agenda.domain.meeting.hours import format_day_with_weekday
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting, NotifiedOccasion


def get_present_occasion(meeting: Meeting) -> Occasion:
    return Occasion(
        day=format_day_with_weekday(meeting.held_on),
        hours=meeting.hours.text,
        place=meeting.place,
        link=meeting.digital_link,
        is_remote=meeting.is_remote,
        is_cancelled=meeting.state is MeetingState.CANCELLED,
    )


def map_last_notified(session: Session, meeting: Meeting) -> dict[Channel, Occasion]:
    """Map each channel that has a stored notice to the occasion in that notice."""
    if not meeting.calendar_sequence:  # nothing has changed since the first summons
        return {}
    rows = session.scalars(select(NotifiedOccasion).filter_by(meeting_id=meeting.id))
    return {(row.audience, row.is_emailed): row.occasion for row in rows}


def get_announced_time(
    session: Session, meeting: Meeting, sent_time: Mapping[str, str], audience: Audience = Audience.SUMMONED
) -> Mapping[str, str]:
    """Return a summons's time and place (``sent_time``), updated with any change that the audience was notified of."""

    def matches_summons(time: Mapping[str, str]) -> bool:
        return time.items() <= sent_time.items()  # a subset, since ``sent_time`` may have more keys

    present = get_present_occasion(meeting).as_time()
    if matches_summons(present):
        return sent_time
    notified_changes = []
    for (channel_audience, _), occasion in map_last_notified(session, meeting).items():
        if channel_audience is audience and not matches_summons(occasion.as_time()):
            notified_changes.append(occasion.as_time())
    if not notified_changes:
        return {**sent_time}
    # An audience's two channels may have got different notices. The one that is up to date wins.
    change = present if present in notified_changes else notified_changes[0]
    return {**sent_time, **change}
