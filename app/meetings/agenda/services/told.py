"""Keeping track of what those who hold a meeting's day were last told (ADR 74)."""

from collections.abc import Iterable
from dataclasses import asdict

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.meetings.agenda.domain.telling import Audience, Channel, Occasion
from app.meetings.agenda.models import Meeting, ToldOccasion
from app.meetings.agenda.queries.holders import map_holders
from app.meetings.agenda.queries.told import get_present_occasion


def remember_known(session: Session, meeting: Meeting) -> None:
    """Store what everybody knows. Call this before the meeting is changed, cancelled or reinstated."""
    known = {holder.channel: occasion for holder, occasion in map_holders(session, meeting).items()}
    session.execute(delete(ToldOccasion).filter_by(meeting_id=meeting.id))
    for channel, occasion in known.items():
        _store(session, meeting, channel, occasion)


def mark_told(session: Session, meeting: Meeting, channels: Iterable[Channel]) -> None:
    """Store that these channels have the present version."""
    for audience, is_emailed in channels:
        if audience is Audience.APPLICANTS:  # one who comes later gets the day from the application's page
            stored = delete(ToldOccasion).filter_by(meeting_id=meeting.id, audience=audience, is_emailed=is_emailed)
            session.execute(stored)
        else:
            _store(session, meeting, (audience, is_emailed), get_present_occasion(meeting))


def on_summoned(session: Session, meeting: Meeting) -> None:
    """Let a new summons replace what was told before. Applicants do not get it."""
    session.execute(
        delete(ToldOccasion).where(ToldOccasion.meeting_id == meeting.id, ToldOccasion.audience != Audience.APPLICANTS)
    )


def _store(session: Session, meeting: Meeting, channel: Channel, occasion: Occasion) -> None:
    audience, is_emailed = channel
    session.merge(ToldOccasion(meeting_id=meeting.id, audience=audience, is_emailed=is_emailed, **asdict(occasion)))
    session.flush()
