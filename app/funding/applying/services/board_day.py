"""What a summoned meeting and the applicants before it must learn of each other."""

from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.models import Case
from app.funding.applications import notifications
from app.funding.applications.domain import ApplicationState
from app.funding.applications.models import Application
from app.kernel.core.actor import Actor
from app.kernel.mail.templating import render_email
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.domain.telling import Audience, Channel, Holder
from app.meetings.agenda.models import AgendaItem, Meeting


def _list_applications(session: Session, meeting: Meeting) -> list[Application]:
    """List the applications that are before the meeting, or wait again since it was cancelled."""
    is_cancelled = meeting.state is MeetingState.CANCELLED
    state = ApplicationState.READY_FOR_BOARD if is_cancelled else ApplicationState.ON_AGENDA
    case_ids = select(AgendaItem.case_id).where(AgendaItem.meeting_id == meeting.id, AgendaItem.ruling.is_not(None))
    statement = select(Application).where(Application.case_id.in_(case_ids), Application.state == state)
    return list(session.scalars(statement.order_by(Application.id)))


def list_holders(session: Session, meeting: Meeting) -> list[Holder]:
    return [
        Holder(
            Audience.APPLICANTS,
            f"sökanden för {application.name}",
            is_emailed=any(recipient.email for recipient in notifications.list_recipients(session, application)),
        )
        for application in _list_applications(session, meeting)
    ]


def list_withdrawn_cases(session: Session, case_numbers: Collection[str]) -> list[str]:
    withdrawn_ids = select(Application.case_id).where(Application.state == ApplicationState.WITHDRAWN)
    return list(session.scalars(select(Case.number).where(Case.number.in_(case_numbers), Case.id.in_(withdrawn_ids))))


def on_told(session: Session, _actor: Actor | None, meeting: Meeting, channel: Channel) -> None:
    if channel != (Audience.APPLICANTS, True):
        return
    for application in _list_applications(session, meeting):
        email = render_email(
            "funding/applying/email/board_day.txt",
            application=application,
            day=meeting.held_on,
            is_cancelled=meeting.state is MeetingState.CANCELLED,
            link=notifications.build_application_url(application),
        )
        notifications.queue_emails(session, application, email)
