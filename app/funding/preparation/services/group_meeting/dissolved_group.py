"""List the coming meetings and open applications of a preparatory group, for the page that closes the group down."""

from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.services.body_closure import ComingMeeting, OpenWork
from app.funding.preparation import queries
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.group_meeting.send_summons import cancel_meeting
from app.kernel.core import clock
from app.kernel.core.actor import Actor

if TYPE_CHECKING:
    from app.association.organisation.models import Body


def load_open_work(session: Session, actor: Actor, body: Body) -> OpenWork:
    """Return the group's unfinished work. Nothing is cancelled here: each meeting only gets a function to cancel it."""
    meetings = [
        ComingMeeting(meeting.held_on, partial(cancel_meeting, session, actor=actor, meeting_id=meeting.id))
        for meeting in meeting_queries.list_meetings_since(session, [body.id], clock.today())
    ]
    names = [round_.application.name for round_ in queries.list_open_rounds(session) if round_.body_id == body.id]
    return OpenWork(meetings, applications=names)
