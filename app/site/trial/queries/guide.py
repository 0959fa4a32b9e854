"""Finds the application that the demonstration's guide follows. A visitor may have renamed or removed it."""

from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain.demonstration import DemoRole
from app.funding.applications.models import Application
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import find_current_version

_APPLICATION_NAME = "Nästa steg"


class Story(NamedTuple):
    """The application, and the meeting and agenda item at which the board decides on it."""

    application_id: int
    meeting: Meeting
    agenda_item_id: int | None


def find_story(session: Session) -> Story | None:
    row = session.execute(
        select(Application.id, Meeting, Paragraph.agenda_item_id)
        .join(Paragraph, Paragraph.case_id == Application.case_id)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Application.name == _APPLICATION_NAME)
        .order_by(Meeting.held_on)
    ).first()
    return Story(row.id, row.Meeting, row.agenda_item_id) if row else None


def has_signed(session: Session, meeting: Meeting, role: DemoRole) -> bool:
    user = accounts.find_user_by_email(session, role.email)
    version = find_current_version(session, meeting.id)
    if user is None or version is None:
        return False
    return version.signature_of(user.person_id) is not None
