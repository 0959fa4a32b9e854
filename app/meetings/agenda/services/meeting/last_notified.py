"""Store the time and place of a meeting that each channel of recipients was last notified of (ADR 74).

A channel is a pair: an audience, such as the applicants, and whether its recipients are notified by e-mail. A channel
needs a notice when its time or place differs from the meeting's. Without a row, the applicants are assumed to know the
present time and place, and the others those in the summons.
"""

from collections.abc import Iterable
from dataclasses import asdict

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.meetings.agenda.domain.meeting.change_notices import Audience, Channel, Occasion
from app.meetings.agenda.models import Meeting, NotifiedOccasion
from app.meetings.agenda.queries.meeting.notice_recipients import map_recipients
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion


def store_before_change(session: Session, meeting: Meeting) -> None:
    """Store a row for every channel, with the time and place that it is known or assumed to have.

    Call this before a meeting is changed, cancelled or reinstated, since the assumed values would change with it.
    """
    last_notified = {recipient.channel: occasion for recipient, occasion in map_recipients(session, meeting).items()}
    session.execute(delete(NotifiedOccasion).filter_by(meeting_id=meeting.id))
    for channel, occasion in last_notified.items():
        _store(session, meeting, channel, occasion)


def mark_notified(session: Session, meeting: Meeting, channels: Iterable[Channel]) -> None:
    """Record that these channels have been notified of the meeting's present time and place."""
    deletion = delete(NotifiedOccasion).filter_by(meeting_id=meeting.id)
    for audience, is_emailed in channels:
        if audience is Audience.APPLICANTS:
            # No row means up to date, which is also right for people who apply later and see the day in Klubba.
            session.execute(deletion.filter_by(audience=audience, is_emailed=is_emailed))
        else:
            _store(session, meeting, (audience, is_emailed), get_present_occasion(meeting))


def on_summoned(session: Session, meeting: Meeting) -> None:
    """Delete the stored notices that a new summons replaces. Applicants get no summons, so theirs stay."""
    session.execute(
        delete(NotifiedOccasion).where(
            NotifiedOccasion.meeting_id == meeting.id, NotifiedOccasion.audience != Audience.APPLICANTS
        )
    )


def _store(session: Session, meeting: Meeting, channel: Channel, occasion: Occasion) -> None:
    audience, is_emailed = channel
    session.merge(NotifiedOccasion(meeting_id=meeting.id, audience=audience, is_emailed=is_emailed, **asdict(occasion)))
    session.flush()
