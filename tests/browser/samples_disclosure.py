"""Sample URLs for published minutes and minutes being prepared for publication."""

from collections.abc import Callable, Iterable, Iterator
from datetime import date
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.decisions.public_minutes.models import PublishedVersion
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.terms import ATTESTED

Values = dict[str, Any]


def _sample_attested_meetings(session: Session) -> Iterator[Values]:
    """One meeting in every state in which its minutes may be published."""
    day_by_state: dict[object, date] = {}
    rows = select(Meeting).where(Meeting.state.in_(sorted(ATTESTED))).order_by(Meeting.held_on)
    for meeting in session.scalars(rows):
        day_by_state.setdefault(meeting.state, meeting.held_on)
    yield from ({"day": day} for day in day_by_state.values())


def _sample_published_days(session: Session) -> Iterator[Values]:
    """Every day with published minutes, and one without."""
    days = session.scalars(select(PublishedVersion.meeting_on).distinct())
    for day in (*sorted(days), date(2014, 1, 1)):
        yield {"year": day.year, "day": day}


def _sample_published_versions(session: Session) -> Iterator[Values]:
    rows = select(PublishedVersion).order_by(PublishedVersion.id)
    for version in session.scalars(rows):
        yield {"year": version.meeting_on.year, "day": version.meeting_on, "number": version.number}


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "disclosure.show": _sample_attested_meetings,
    "disclosure.preview": _sample_attested_meetings,
    "disclosure.unpublish": _sample_attested_meetings,
    "published.newest": _sample_published_days,
    "published.version": _sample_published_versions,
    "published.word": _sample_published_versions,
    "published.pdf": _sample_published_versions,
}
