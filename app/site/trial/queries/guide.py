"""Finds the demonstration's application and meetings for the trial's guided tour. A visitor may have removed them."""

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain.demonstration import GROUP_MEMBER, DemoRole
from app.association.organisation import queries as organisation
from app.funding.preparation.queries import RequestedOpinionRow, list_requested_opinions
from app.kernel.core import clock
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meetings import list_meetings_of_body
from app.meetings.minutes.queries import find_current_version

_APPLICATION_NAME = "Ny kurs"
_COMING_STATES = frozenset({MeetingState.PLANNED, MeetingState.DRAFTING, MeetingState.SUMMONED})


def find_opinion(session: Session) -> RequestedOpinionRow | None:
    user = accounts.find_user_by_email(session, GROUP_MEMBER.email)
    if user is None:
        return None
    for opinion in list_requested_opinions(session, user.person_id, clock.today()):
        if opinion.name.startswith(_APPLICATION_NAME):
            return opinion
    return None


def find_latest_and_next_meeting(session: Session) -> tuple[Meeting | None, Meeting | None]:
    """Return the board's latest meeting that has been opened, and the one after it."""
    next_meeting = None
    for meeting in reversed(list_meetings_of_body(session, organisation.get_board(session).id)):  # the latest first
        if meeting.state not in _COMING_STATES:
            return meeting, next_meeting
        next_meeting = meeting
    return None, next_meeting


def has_signed(session: Session, meeting: Meeting, role: DemoRole) -> bool:
    user = accounts.find_user_by_email(session, role.email)
    version = find_current_version(session, meeting.id)
    if user is None or version is None:
        return False
    return version.signature_of(user.person_id) is not None
