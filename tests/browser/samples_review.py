"""Sample URLs for the review of minutes before signing."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import MinutesVersion

Values = dict[str, Any]


def _sample_versions(session: Session) -> Iterator[Values]:
    """The first version that was frozen of all, and the latest: attested and waiting."""
    rows = (
        select(Meeting.held_on, MinutesVersion.id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(MinutesVersion.paragraph_id.is_(None))
        .limit(1)
    )
    for order in (MinutesVersion.id, MinutesVersion.id.desc()):
        for held_on, version_id in session.execute(rows.order_by(order)):
            yield {"day": held_on, "version_id": version_id}


def _sample_days(session: Session) -> Iterator[Values]:
    for values in _sample_versions(session):
        yield {"day": values["day"]}


def _sample_draft_minutes(session: Session) -> Iterator[Values]:
    days = select(Meeting.held_on).filter_by(state=MeetingState.MINUTES_DRAFTING)
    for held_on in session.scalars(days.order_by(Meeting.held_on).limit(1)):
        yield {"day": held_on}


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "review.draft": _sample_draft_minutes,
    "review.newest": _sample_days,
    "review.review": _sample_versions,
}
