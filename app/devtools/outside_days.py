"""Days for invented decisions from outside Klubba, which cannot be those of its own meetings."""

from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_board
from app.meetings.agenda.queries import list_meetings_on_day


def find_day_without_meeting(session: Session, day: date) -> date:
    """Return this day, or the nearest earlier one on which the board has no meeting."""
    while list_meetings_on_day(session, body_id=get_board(session).id, day=day):
        day -= timedelta(days=1)
    return day
