"""List a body's coming meetings for the page that dissolves the body, each with a function that cancels it."""

from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.services.body_closure import ComingMeeting, OpenWork
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.settings import absolute_url
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meeting.meetings import list_meetings_of_body
from app.meetings.agenda.services.summons import send_summons

if TYPE_CHECKING:
    from app.association.organisation.models import Body


def load_open_work(session: Session, actor: Actor, body: Body) -> OpenWork:
    meetings = list_meetings_of_body(session, body.id)
    coming = [meeting for meeting in meetings if meeting.state in AGENDA_OPEN and meeting.held_on >= clock.today()]
    return OpenWork([ComingMeeting(meeting.held_on, partial(_cancel, session, actor, meeting)) for meeting in coming])


def _cancel(session: Session, actor: Actor, meeting: Meeting) -> None:
    link = absolute_url(send_summons.MEETING_PATH.format(day=meeting.day.slug))
    send_summons.cancel_meeting(session, actor=actor, meeting=meeting, reason=f"{meeting.body.name} upphör.", link=link)
